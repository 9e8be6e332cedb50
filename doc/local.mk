EXTRA_DIST += \
	doc/accounts.md \
	doc/addresses.md \
	doc/alerts.yml \
	doc/ansible.yml \
	doc/applications.md \
	doc/backups.md \
	doc/cluster.md \
	doc/design.md \
	doc/dumps.md \
	doc/durability.md \
	doc/existing-data.md \
	doc/external-replicas.md \
	doc/faulty-disks.md \
	doc/failover-time.md \
	doc/restarts.md \
	doc/without-fencing.md \
	doc/fencing-and-quorum.md \
	doc/files.md \
	doc/glossary.md \
	doc/haproxy.cfg \
	doc/install.md \
	doc/load.md \
	doc/messages.md \
	doc/nodes.md \
	doc/non-voting-replicas.md \
	doc/operations.md \
	doc/parameters.md \
	doc/protocol-changes.md \
	doc/protocol-proof.md \
	doc/protocol.md \
	doc/provisioning.md \
	doc/second-site.md \
	doc/server-options.md \
	doc/source-map.md \
	doc/status.md \
	doc/switchover.md \
	doc/systems.md \
	doc/systole-reads \
	doc/tls.md \
	doc/troubleshooting.md \
	doc/upgrades.md

# These pages end with what is made of the program's tables. tests/manual says when that is to be written anew.
pages: gen/systole-gen$(EXEEXT)
	for page in parameters files messages; do \
		{ sed '/^<!-- make pages -->/q' $(srcdir)/doc/$$page.md && echo && gen/systole-gen$(EXEEXT) mysql $$page; } >page.tmp && \
		mv page.tmp $(srcdir)/doc/$$page.md || exit; \
	done
.PHONY: pages

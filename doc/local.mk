EXTRA_DIST += \
	doc/addresses.md \
	doc/alerts.yml \
	doc/ansible.yml \
	doc/applications.md \
	doc/backups.md \
	doc/cluster.md \
	doc/design.md \
	doc/durability.md \
	doc/existing-data.md \
	doc/external-replicas.md \
	doc/faulty-disks.md \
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
	doc/status.md \
	doc/switchover.md \
	doc/systems.md \
	doc/systole-reads \
	doc/troubleshooting.md \
	doc/upgrades.md

# The table ends the page. tests/manual says when it is to be written anew.
parameters: gen/systole-gen$(EXEEXT)
	{ sed '/^|/,$$d' $(srcdir)/doc/parameters.md; gen/systole-gen$(EXEEXT) mysql table; } >parameters.tmp
	mv parameters.tmp $(srcdir)/doc/parameters.md
.PHONY: parameters

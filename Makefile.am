# One makefile for the whole tree. To add a source file, add its line to its layer's list; to add a unit test, a line to UNIT_TESTS.

ACLOCAL_AMFLAGS = -I m4
# Quiet: "ar cr", without the "u" that deterministic archives ignore.
ARFLAGS = cr
EXTRA_DIST = autogen.sh .clang-format \
	doc/addresses.md doc/alerts.yml doc/ansible.yml doc/applications.md doc/backups.md doc/cluster.md doc/design.md doc/durability.md doc/external-replicas.md \
	doc/faulty-disks.md doc/fencing-and-quorum.md doc/files.md doc/glossary.md doc/haproxy.cfg doc/systole-reads doc/install.md doc/load.md \
	doc/messages.md doc/nodes.md doc/non-voting-replicas.md doc/operations.md doc/parameters.md doc/protocol-proof.md \
	doc/protocol.md doc/provisioning.md doc/second-site.md doc/server-options.md doc/status.md doc/switchover.md \
	doc/existing-data.md doc/protocol-changes.md doc/troubleshooting.md doc/upgrades.md doc/systems.md \
	src/packages/deb src/packages/debian src/packages/resource-agents-systole.spec.in src/packages/rpmlint.toml src/packages/stamp \
	tests/fuzz/fuzz.h tests/fuzz/seeds tests/golden tests/layers tests/manual tests/README.md tests/unit/network.h \
	tests/unit/unit.h

# What comes first wins: config.h and the ban on unsafe calls are in front of every file.
AM_CPPFLAGS = -include base/banned.h -I$(builddir) -I$(srcdir)/include -I$(srcdir)/src $(HARDEN_CPPFLAGS) $(MNL_CFLAGS)
AM_CFLAGS = $(WARN_CFLAGS) $(HARDEN_CFLAGS) $(PIE_CFLAGS) $(SANITIZE_CFLAGS)
AM_LDFLAGS = $(HARDEN_LDFLAGS) $(PIE_LDFLAGS) $(SANITIZE_CFLAGS)

# --- The layers: each may use only those above it in this list (tests/layers) ---
noinst_LIBRARIES = libbase.a libcore.a libio.a librun.a

BASE_SOURCES = \
	include/base/banned.h \
	include/base/error.h \
	include/base/parse.h \
	include/base/str.h \
	src/base/error.c \
	src/base/parse.c \
	src/base/str.c
libbase_a_SOURCES = $(BASE_SOURCES)

libcore_a_SOURCES = \
	include/core/address/address.h \
	include/core/backup/backup.h \
	include/core/binlog/binlog.h \
	include/core/config/config.h \
	include/core/action/decide.h \
	include/core/action/decision.h \
	include/core/dialect/dialect.h \
	include/core/facts/facts.h \
	include/core/binlog/gtid.h \
	include/core/report/history.h \
	include/core/config/metadata.h \
	include/core/config/options.h \
	include/core/health/throttle.h \
	include/core/config/param.h \
	include/core/report/peer_text.h \
	include/core/facts/record.h \
	include/core/setup/setup.h \
	include/core/binlog/tail.h \
	src/core/config/about_mysql.c \
	src/core/address/address.c \
	src/core/address/address_config.c \
	src/core/backup/backup.c \
	src/core/binlog/binlog.c \
	src/core/config/config.c \
	src/core/config/credentials.c \
	src/core/replica/decide_binlogs.c \
	src/core/action/decide_demote.c \
	src/core/election/decide_switchover.c \
	src/core/health/decide_drain.c \
	src/core/replica/decide_reads.c \
	src/core/replica/decide_follow.c \
	src/core/health/decide_grey.c \
	src/core/replica/decide_follower.c \
	src/core/action/decide_monitor.c \
	src/core/action/decide_promote.c \
	src/core/election/decide_reach.c \
	src/core/election/decide_record.c \
	src/core/election/decide_round.c \
	src/core/election/decide_score.c \
	src/core/replica/decide_site.c \
	src/core/action/decide_start.c \
	src/core/action/decision.c \
	src/core/dialect/dialect.c \
	src/core/dialect/dialect_grants.c \
	src/core/dialect/dialect_text.c \
	src/core/facts/facts.c \
	src/core/config/options_check.c \
	src/core/binlog/gtid.c \
	src/core/binlog/gtid_mariadb.c \
	src/core/binlog/gtid_mysql.c \
	src/core/binlog/gtid_private.h \
	src/core/report/history.c \
	src/core/config/instance.c \
	src/core/address/neighbour.c \
	src/core/config/options.c \
	src/core/health/throttle.c \
	src/core/config/param.c \
	src/core/report/peer_text.c \
	src/core/facts/record.c \
	src/core/setup/setup.c \
	src/core/setup/setup_answers.c \
	src/core/setup/setup_braces.c \
	include/core/setup/setup_braces.h \
	src/core/setup/setup_words.c \
	include/core/setup/setup_words.h \
	src/core/binlog/tail.c \
	src/core/facts/verdict.c

libio_a_SOURCES = \
	include/io/clock.h \
	include/io/cluster.h \
	include/io/cluster_module.h \
	include/io/disk.h \
	include/io/files.h \
	include/io/kernel.h \
	include/io/knock.h \
	include/io/log.h \
	include/io/log_module.h \
	include/io/module.h \
	include/io/proc.h \
	include/io/sql.h \
	include/io/sql_module.h \
	src/io/clock.c \
	src/io/cluster.c \
	src/io/cluster_speaker.c \
	src/io/cluster_values.c \
	src/io/cluster_wire.c \
	src/io/cluster_wire.h \
	src/io/disk.c \
	src/io/files.c \
	src/io/files_directories.c \
	src/io/files_private.h \
	src/io/kernel.c \
	src/io/knock.c \
	src/io/resolve.c \
	src/io/log.c \
	src/io/log_level.c \
	src/io/log_load.c \
	src/io/module.c \
	src/io/proc.c \
	src/io/proc_child.c \
	src/io/proc_child.h \
	src/io/proc_diag.c \
	src/io/proc_diag.h \
	src/io/proc_filter.c \
	src/io/proc_filter.h \
	src/io/proc_help.c \
	src/io/proc_later.c \
	src/io/proc_net.c \
	src/io/proc_relay.c \
	src/io/proc_unit.c \
	src/io/proc_unit.h \
	src/io/proc_server.c \
	src/io/sql.c \
	src/io/sql_load.c \
	src/io/sql_rows.c \
	src/io/sql_rows.h

librun_a_SOURCES = \
	include/run/backup/backup.h \
	include/run/binlog/binlogs.h \
	include/run/node/context.h \
	include/run/node/contract.h \
	include/run/action/history.h \
	include/run/node/local.h \
	include/run/node/parameters.h \
	include/run/binlog/relay.h \
	include/run/replication/replication.h \
	include/run/action/run.h \
	include/run/server/server.h \
	include/run/system/confinement.h \
	include/run/system/units.h \
	src/run/system/confinement.c \
	src/run/system/units.c \
	include/run/system/sandbox.h \
	src/run/system/sandbox.c \
	src/run/action/actions.c \
	src/run/server/accounts.c \
	src/run/action/apply.c \
	src/run/provision/aside.c \
	src/run/backup/backup.c \
	src/run/backup/backup_clone.c \
	include/run/backup/backup_clone.h \
	src/run/binlog/binlogs.c \
	src/run/traffic/connections.c \
	src/run/node/context.c \
	src/run/node/contract.c \
	include/run/provision/copy.h \
	src/run/server/disk.c \
	src/run/provision/donate.c \
	src/run/observe/drain.c \
	src/run/provision/dump.c \
	src/run/provision/dump_mysql.c \
	include/run/provision/dump_mysql.h \
	src/run/provision/aside_binlogs.c \
	include/run/provision/aside_binlogs.h \
	src/run/backup/backup_place.c \
	include/run/backup/backup_place.h \
	src/run/cluster/trouble.c \
	src/run/provision/files.c \
	src/run/action/first_start.c \
	src/run/server/preflight.c \
	src/run/traffic/gate.c \
	src/run/traffic/group_commit.c \
	src/run/observe/grey.c \
	src/run/action/history.c \
	src/run/traffic/hold.c \
	src/run/server/initialise.c \
	src/run/node/local.c \
	src/run/action/loop.c \
	src/run/action/monitor.c \
	src/run/action/notify.c \
	src/run/observe/observe.c \
	src/run/observe/observe_server.c \
	src/run/cluster/permanent.c \
	src/run/cluster/preference.c \
	src/run/cluster/instances.c \
	src/run/cluster/sources.c \
	src/run/observe/stall.c \
	src/run/replication/followers.c \
	src/run/server/origins.c \
	src/run/server/node_files.c \
	src/run/traffic/throttle.c \
	src/run/node/parameters.c \
	src/run/provision/provision.c \
	src/run/cluster/publish.c \
	src/run/binlog/relay.c \
	src/run/replication/replication.c \
	src/run/server/hang_report.c \
	src/run/server/server.c \
	src/run/binlog/tail.c \
	src/run/binlog/uncommitted.c \
	src/run/cluster/tell.c \
	src/run/provision/copy_check.c
nodist_librun_a_SOURCES = src/run/metadata_text.c
if HAVE_MNL
libio_a_SOURCES += include/io/net.h src/io/net.c src/io/net_neighbours.c
librun_a_SOURCES += include/run/address/address.h src/run/address/address.c
endif

# --- What is generated from the tables: metadata as XML and as C, the manual page ---
noinst_PROGRAMS = gen/systole-gen
ABOUT_SOURCES = src/core/address/about_address.c src/core/config/metadata.c
gen_systole_gen_SOURCES = $(ABOUT_SOURCES) src/gen/main.c
gen_systole_gen_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
gen_systole_gen_LDADD = libcore.a libbase.a $(ZLIB_LIBS) $(XML_LIBS)

# systole-gen AGENT WHAT prints WHAT to its output: xml, c, man or table.
metadata.xml: gen/systole-gen$(EXEEXT)
	$(AM_V_GEN)gen/systole-gen$(EXEEXT) mysql xml >$@.tmp && mv $@.tmp $@
src/run/metadata_text.c: gen/systole-gen$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && gen/systole-gen$(EXEEXT) mysql c >$@.tmp && mv $@.tmp $@
doc/ocf_systole_mysql.7: gen/systole-gen$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && gen/systole-gen$(EXEEXT) mysql man >$@.tmp && mv $@.tmp $@

# The table ends the page. tests/manual says when it is to be written anew.
parameters: gen/systole-gen$(EXEEXT)
	{ sed '/^|/,$$d' $(srcdir)/doc/parameters.md; gen/systole-gen$(EXEEXT) mysql table; } >parameters.tmp
	mv parameters.tmp $(srcdir)/doc/parameters.md
.PHONY: parameters

agents/address_text.c: gen/systole-gen$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && gen/systole-gen$(EXEEXT) address c >$@.tmp && mv $@.tmp $@
doc/ocf_systole_address.7: gen/systole-gen$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && gen/systole-gen$(EXEEXT) address man >$@.tmp && mv $@.tmp $@

BUILT_SOURCES = src/run/metadata_text.c
noinst_DATA = metadata.xml
nodist_man7_MANS = doc/ocf_systole_mysql.7
CLEANFILES = metadata.xml src/run/metadata_text.c doc/ocf_systole_mysql.7 agents/address_text.c doc/ocf_systole_address.7

# --- The agent ---
agentdir = $(ocfdir)/resource.d/systole
alertsdir = $(datadir)/pacemaker/alerts
dist_alerts_SCRIPTS = agents/alert_systole
agent_PROGRAMS = agents/mysql
agents_mysql_SOURCES = agents/mysql.c
agents_mysql_LDADD = librun.a libio.a libcore.a libbase.a $(ZLIB_LIBS)
# What moves an address in milliseconds loads the C library and libmnl, and nothing else.
if HAVE_MNL
agent_PROGRAMS += agents/address
agents_address_SOURCES = agents/address.c
nodist_agents_address_SOURCES = agents/address_text.c
agents_address_LDADD = librun.a libio.a libcore.a libbase.a $(MNL_LIBS)
BUILT_SOURCES += agents/address_text.c
nodist_man7_MANS += doc/ocf_systole_address.7
endif

# --- The command for administrators ---
CLI_SOURCES = src/cli/commands/backup.h src/cli/view/backup_source.c src/cli/view/refusals.c src/cli/view/refusals.h src/cli/view/judge.c src/cli/view/overview.c src/cli/view/overview.h src/cli/view/metrics.c src/cli/view/metrics.h src/cli/view/notes.c src/cli/view/notes.h src/cli/term/fold.c src/cli/term/fold.h
RULES_SOURCES = src/cli/view/rules.c src/cli/view/rules.h
if HAVE_SMARTCOLS
sbin_PROGRAMS = src/cli/systole
src_cli_systole_SOURCES = src/cli/commands/backup.c src/cli/commands/check.c src/cli/commands/check.h src/cli/commands/command.h src/cli/commands/explain.c src/cli/commands/explain.h src/cli/view/explain_words.c src/cli/help.c src/cli/query/gather.c src/cli/query/gather.h src/cli/commands/give_up.c src/cli/commands/history.c src/cli/main.c src/cli/query/offline.c src/cli/query/offline.h src/cli/term/prompt.c src/cli/commands/rebuild.c src/cli/setup/setup.c src/cli/setup/setup.h src/cli/setup/setup_nodes.c src/cli/setup/setup_nodes.h src/cli/setup/setup_look.c src/cli/setup/setup_look.h src/cli/setup/setup_wait.c src/cli/setup/setup_wait.h src/cli/commands/switchover.c src/cli/commands/switchover.h $(CLI_SOURCES) $(RULES_SOURCES)
src_cli_systole_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS) $(SMARTCOLS_CFLAGS)
src_cli_systole_LDADD = librun.a libio.a libcore.a libbase.a $(ZLIB_LIBS) $(XML_LIBS) $(SMARTCOLS_LIBS)
doc/systole.8: src/cli/systole$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && src/cli/systole --generate=man >$@.tmp && mv $@.tmp $@
src/cli/completion/systole: src/cli/systole$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && src/cli/systole --generate=completion >$@.tmp && mv $@.tmp $@
nodist_man8_MANS = doc/systole.8
completiondir = $(datadir)/bash-completion/completions
nodist_completion_DATA = src/cli/completion/systole
CLEANFILES += doc/systole.8 src/cli/completion/systole
endif

# --- What load balancers ask: a process for each question, so it loads next to nothing ---
healthdir = $(prefix)/lib/systole
health_PROGRAMS = src/cli/health
src_cli_health_SOURCES = src/health/health.c src/health/health.h src/health/health_main.c
src_cli_health_LDADD = librun.a libio.a libcore.a libbase.a $(ZLIB_LIBS)

# --- What carries a copy from node to node: a program of its own, so that no action loads a TLS library ---
channeldir = $(libdir)/systole
channel_PROGRAMS = src/channel/channel
src_channel_channel_SOURCES = src/channel/archive.c src/channel/channel.h src/channel/main.c src/channel/seal.c
src_channel_channel_CPPFLAGS = $(AM_CPPFLAGS) $(GNUTLS_CFLAGS)
src_channel_channel_LDADD = libio.a libcore.a libbase.a $(GNUTLS_LIBS)

# --- What only some actions load: Pacemaker's side of the cluster door, libqb's side of the log, the client library's side of the door to the server ---
moduledir = $(libdir)/systole
module_LTLIBRARIES = cluster.la log.la
MODULE_CFLAGS = $(WARN_CFLAGS) $(HARDEN_CFLAGS) $(SANITIZE_CFLAGS) -fvisibility=hidden
MODULE_LDFLAGS = $(HARDEN_LDFLAGS) $(SANITIZE_CFLAGS) -module -avoid-version -shared
if HAVE_ATTRD_CALLS
ATTRD_SOURCES = src/io/cluster_attrd.c src/io/cluster_attrd.h
else
ATTRD_SOURCES = src/io/cluster_attrd_xml.c src/io/cluster_attrd.h
endif
# Object files of its own, position independent: the layers' archives are not.
cluster_la_SOURCES = src/io/cluster_cib.c src/io/cluster_cib.h src/io/cluster_instances.c src/io/cluster_instances.h \
	src/io/cluster_pacemaker.c src/io/cluster_values.c $(ATTRD_SOURCES) $(BASE_SOURCES)
cluster_la_CPPFLAGS = $(AM_CPPFLAGS) $(CLUSTER_CFLAGS)
cluster_la_CFLAGS = $(MODULE_CFLAGS)
cluster_la_LDFLAGS = $(MODULE_LDFLAGS)
cluster_la_LIBADD = $(CLUSTER_LIBS)
log_la_SOURCES = src/io/log_qb.c src/io/log_level.c
log_la_CPPFLAGS = $(AM_CPPFLAGS) $(QB_CFLAGS)
log_la_CFLAGS = $(MODULE_CFLAGS)
log_la_LDFLAGS = $(MODULE_LDFLAGS)
log_la_LIBADD = $(QB_LIBS)
SQL_SOURCES = \
	src/io/resolve.c \
	src/io/resolve.h \
	src/io/sql_client.c \
	src/io/sql_outcome.c \
	src/io/sql_outcome.h
SQL_MODULE_SOURCES = $(SQL_SOURCES) src/io/clock.c src/io/sql_rows.c $(BASE_SOURCES)
if HAVE_LIBMARIADB
module_LTLIBRARIES += sql-mariadb.la
sql_mariadb_la_SOURCES = $(SQL_MODULE_SOURCES)
sql_mariadb_la_CPPFLAGS = $(AM_CPPFLAGS) $(LIBMARIADB_CFLAGS)
sql_mariadb_la_CFLAGS = $(MODULE_CFLAGS)
sql_mariadb_la_LDFLAGS = $(MODULE_LDFLAGS)
sql_mariadb_la_LIBADD = $(LIBMARIADB_LIBS)
endif
if HAVE_MYSQLCLIENT
module_LTLIBRARIES += sql-mysql.la
sql_mysql_la_SOURCES = $(SQL_MODULE_SOURCES)
sql_mysql_la_CPPFLAGS = $(AM_CPPFLAGS) $(MYSQLCLIENT_CFLAGS)
sql_mysql_la_CFLAGS = $(MODULE_CFLAGS)
sql_mysql_la_LDFLAGS = $(MODULE_LDFLAGS)
sql_mysql_la_LIBADD = $(MYSQLCLIENT_LIBS)
endif
# The agent loads them by their full names; libtool's description of them is of no use on a node.
install-data-hook:
	for module in $(module_LTLIBRARIES); do rm -f "$(DESTDIR)$(moduledir)/$$module"; done
uninstall-hook:
	for module in $(module_LTLIBRARIES:.la=.so); do rm -f "$(DESTDIR)$(moduledir)/$$module"; done

# --- What the system does for it ---
dist_pkgdata_DATA = agents/metadata.dtd src/packages/apparmor src/packages/credentials
needrestartdir = $(sysconfdir)/needrestart/conf.d
dist_needrestart_DATA = src/packages/needrestart/systole.conf
logrotatedir = $(sysconfdir)/logrotate.d
dist_logrotate_DATA = src/packages/logrotate.d/systole
tmpfilesdir = $(prefix)/lib/tmpfiles.d
dist_tmpfiles_DATA = src/packages/tmpfiles.d/systole.conf
unitdir = $(prefix)/lib/systemd/system
dist_unit_DATA = src/packages/systemd/systole-health.socket src/packages/systemd/systole-health@.service \
	src/packages/systemd/systole-metrics.service src/packages/systemd/systole-metrics.timer
depsdir = $(unitdir)/resource-agents-deps.target.d
dist_deps_DATA = src/packages/resource-agents-deps.target.d/systole.conf

# --- Packages, of what a release would have: they come to stand in packages/ ---
dist-hook:
	$(srcdir)/src/packages/stamp $(VERSION) $(srcdir) $(distdir)
deb: distdir
	rm -rf packages/deb && $(MKDIR_P) packages/deb && mv $(distdir) packages/deb/
	cd packages/deb/$(distdir) && src/packages/deb $(VERSION)
	mv packages/deb/*.deb packages/
# Where rpm is not the system's own package manager, it does not know what is installed.
rpm: dist
	rm -rf packages/rpm && $(MKDIR_P) packages/rpm
	rpmbuild -tb --define "_topdir $(abs_builddir)/packages/rpm" `rpm -q rpm >/dev/null 2>&1 || echo --nodeps` $(distdir).tar.xz
	mv packages/rpm/RPMS/*/*.rpm packages/
.PHONY: deb rpm

# --- Tests: neither root nor a server is needed, and it takes seconds ---
UNIT_TESTS = \
	tests/unit/test_address \
	tests/unit/test_backup \
	tests/unit/test_base \
	tests/unit/test_binlog \
	tests/unit/test_channel \
	tests/unit/test_cib \
	tests/unit/test_cluster \
	tests/unit/test_config \
	tests/unit/test_credentials \
	tests/unit/test_datadir \
	tests/unit/test_decisions \
	tests/unit/test_dialect \
	tests/unit/test_disk \
	tests/unit/test_enumerate \
	tests/unit/test_enumerate_writes \
	tests/unit/test_explain \
	tests/unit/test_facts \
	tests/unit/test_fetch \
	tests/unit/test_files \
	tests/unit/test_golden \
	tests/unit/test_gtid \
	tests/unit/test_health \
	tests/unit/test_history \
	tests/unit/test_hold \
	tests/unit/test_instances \
	tests/unit/test_log \
	tests/unit/test_metadata \
	tests/unit/test_options \
	tests/unit/test_origins \
	tests/unit/test_overview \
	tests/unit/test_pace \
	tests/unit/test_proc \
	tests/unit/test_publish \
	tests/unit/test_quorum \
	tests/unit/test_record \
	tests/unit/test_relay \
	tests/unit/test_voters \
	tests/unit/test_restore \
	tests/unit/test_rules \
	tests/unit/test_scene \
	tests/unit/test_setup \
	tests/unit/test_simulation \
	tests/unit/test_sql \
	tests/unit/test_system \
	tests/unit/test_tell

# A parser's harness: in FUZZ_TESTS it runs over its seeds, in FUZZERS it looks for new ones (tests/fuzz/fuzz.h).
FUZZ_TESTS = \
	tests/fuzz/replay_binlog \
	tests/fuzz/replay_config \
	tests/fuzz/replay_credentials \
	tests/fuzz/replay_facts \
	tests/fuzz/replay_fields \
	tests/fuzz/replay_gtid \
	tests/fuzz/replay_health \
	tests/fuzz/replay_options \
	tests/fuzz/replay_record \
	tests/fuzz/replay_version
tests_fuzz_replay_binlog_SOURCES = tests/fuzz/fuzz_binlog.c tests/fuzz/replay.c
tests_fuzz_replay_config_SOURCES = tests/fuzz/fuzz_config.c tests/fuzz/replay.c
tests_fuzz_replay_credentials_SOURCES = tests/fuzz/fuzz_credentials.c tests/fuzz/replay.c
tests_fuzz_replay_facts_SOURCES = tests/fuzz/fuzz_facts.c tests/fuzz/replay.c
tests_fuzz_replay_fields_SOURCES = tests/fuzz/fuzz_fields.c tests/fuzz/replay.c
tests_fuzz_replay_gtid_SOURCES = tests/fuzz/fuzz_gtid.c tests/fuzz/replay.c
tests_fuzz_replay_health_SOURCES = tests/fuzz/fuzz_health.c src/health/health.c src/health/health.h tests/fuzz/replay.c
tests_fuzz_replay_options_SOURCES = tests/fuzz/fuzz_options.c tests/fuzz/replay.c
tests_fuzz_replay_record_SOURCES = tests/fuzz/fuzz_record.c tests/fuzz/replay.c
tests_fuzz_replay_version_SOURCES = tests/fuzz/fuzz_version.c tests/fuzz/replay.c
if FUZZERS
noinst_PROGRAMS += \
	tests/fuzz/fuzz_binlog \
	tests/fuzz/fuzz_config \
	tests/fuzz/fuzz_credentials \
	tests/fuzz/fuzz_facts \
	tests/fuzz/fuzz_fields \
	tests/fuzz/fuzz_gtid \
	tests/fuzz/fuzz_health \
	tests/fuzz/fuzz_options \
	tests/fuzz/fuzz_record \
	tests/fuzz/fuzz_version
tests_fuzz_fuzz_binlog_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_config_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_credentials_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_facts_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_fields_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_gtid_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_health_SOURCES = tests/fuzz/fuzz_health.c src/health/health.c
tests_fuzz_fuzz_health_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_options_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_record_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_version_LDFLAGS = $(LDFLAGS_FUZZER)
LDFLAGS_FUZZER = $(AM_LDFLAGS) -fsanitize=fuzzer
endif

# The pure core is tested with nothing beside it.
CORE_LDADD = libcore.a libbase.a $(ZLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_test_address_LDADD = $(CORE_LDADD)
tests_unit_test_binlog_LDADD = $(CORE_LDADD)
tests_unit_test_config_LDADD = $(CORE_LDADD)
tests_unit_test_credentials_LDADD = $(CORE_LDADD)
tests_unit_test_dialect_LDADD = $(CORE_LDADD)
ENUMERATE_SOURCES = tests/unit/laws.c tests/unit/world.c tests/unit/world.h
tests_unit_test_enumerate_SOURCES = tests/unit/test_enumerate.c $(ENUMERATE_SOURCES)
tests_unit_test_enumerate_LDADD = $(CORE_LDADD)
tests_unit_test_enumerate_writes_SOURCES = tests/unit/test_enumerate_writes.c $(ENUMERATE_SOURCES)
tests_unit_test_enumerate_writes_LDADD = $(CORE_LDADD)
tests_unit_test_explain_SOURCES = src/cli/term/fold.c src/cli/term/fold.h src/cli/commands/explain.h src/cli/view/explain_words.c tests/unit/test_explain.c
tests_unit_test_explain_LDADD = $(CORE_LDADD)
tests_unit_test_facts_LDADD = $(CORE_LDADD)
tests_unit_test_fetch_CPPFLAGS = $(AM_CPPFLAGS) -DCHANNEL_PROGRAM='"$(abs_builddir)/src/channel/channel"'
tests_unit_test_golden_LDADD = $(CORE_LDADD)
tests_unit_test_health_SOURCES = src/health/health.c src/health/health.h tests/unit/test_health.c
tests_unit_test_health_CPPFLAGS = $(AM_CPPFLAGS) -DHEALTH_PROGRAM='"$(abs_builddir)/src/cli/health"'
tests_unit_test_health_LDADD = $(CORE_LDADD)
tests_unit_test_history_LDADD = $(CORE_LDADD)
tests_unit_test_options_LDADD = $(CORE_LDADD)
tests_unit_test_decisions_SOURCES = $(CLI_SOURCES) tests/unit/test_decisions.c
tests_unit_test_decisions_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_decisions_LDADD = $(CORE_LDADD) $(XML_LIBS)
tests_unit_test_overview_SOURCES = $(CLI_SOURCES) tests/unit/test_overview.c
tests_unit_test_overview_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_overview_LDADD = $(CORE_LDADD) $(XML_LIBS)
tests_unit_test_pace_LDADD = $(CORE_LDADD)
tests_unit_test_record_LDADD = $(CORE_LDADD)
tests_unit_test_voters_LDADD = $(CORE_LDADD)
tests_unit_test_setup_LDADD = $(CORE_LDADD)
tests_unit_test_restore_SOURCES = src/run/backup/backup.c tests/unit/test_restore.c
tests_unit_test_restore_CPPFLAGS = $(AM_CPPFLAGS) -DCHANNEL_PROGRAM='"$(abs_builddir)/src/channel/channel"'
tests_unit_test_rules_SOURCES = $(CLI_SOURCES) $(RULES_SOURCES) tests/unit/test_rules.c
tests_unit_test_rules_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_rules_LDADD = $(CORE_LDADD) $(XML_LIBS)
tests_unit_test_simulation_SOURCES = \
	tests/unit/simulation.c \
	tests/unit/simulation.h \
	tests/unit/simulation_agent.c \
	tests/unit/simulation_cluster.c \
	tests/unit/simulation_faults.c \
	tests/unit/simulation_judge.c \
	tests/unit/simulation_server.c \
	tests/unit/test_simulation.c
tests_unit_test_simulation_LDADD = $(CORE_LDADD)
tests_unit_test_instances_SOURCES = src/io/cluster_instances.c tests/unit/test_instances.c
tests_unit_test_instances_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_instances_LDADD = $(LDADD) $(XML_LIBS)
tests_unit_test_log_SOURCES = src/io/log_qb.c tests/unit/test_log.c
tests_unit_test_log_CPPFLAGS = $(AM_CPPFLAGS) $(QB_CFLAGS)
tests_unit_test_log_LDADD = $(LDADD) $(QB_LIBS)
tests_unit_test_metadata_SOURCES = $(ABOUT_SOURCES) tests/unit/test_metadata.c
tests_unit_test_metadata_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_metadata_LDADD = $(LDADD) $(XML_LIBS)
tests_unit_test_cib_SOURCES = src/io/cluster_cib.c src/io/cluster_values.c tests/unit/test_cib.c
tests_unit_test_cib_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_cib_LDADD = libbase.a $(XML_LIBS) $(CMOCKA_LIBS)
tests_unit_test_quorum_SOURCES = $(ATTRD_SOURCES) src/io/cluster_cib.c src/io/cluster_instances.c src/io/cluster_values.c tests/unit/test_quorum.c
tests_unit_test_quorum_CPPFLAGS = $(AM_CPPFLAGS) $(CLUSTER_CFLAGS)
tests_unit_test_sql_SOURCES = $(SQL_SOURCES) tests/unit/test_sql.c
tests_unit_test_sql_CPPFLAGS = $(AM_CPPFLAGS) $(CLIENT_CFLAGS)
tests_unit_test_sql_LDADD = $(LDADD) $(CLIENT_LIBS)
tests_unit_test_quorum_LDADD = libbase.a $(CLUSTER_LIBS) $(CMOCKA_LIBS)

LDADD = librun.a libio.a libcore.a libbase.a $(ZLIB_LIBS) $(CMOCKA_LIBS)
if HAVE_CMOCKA
check_PROGRAMS = $(UNIT_TESTS) $(FUZZ_TESTS)
TESTS = $(check_PROGRAMS) tests/layers tests/manual
# make check TESTS='$(QUICK_TESTS)': without the enumerations, which take longest and of which sanitizers say nothing new.
QUICK_TESTS = $(filter-out tests/unit/test_enumerate%,$(check_PROGRAMS)) tests/layers tests/manual
else
check-local:
	@echo "make check needs cmocka (libcmocka-dev), which configure did not find." >&2; exit 1
endif

# Each test program says what it tried in TAP, so the totals of "make check" count single tests.
LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
AM_TESTS_ENVIRONMENT = CMOCKA_MESSAGE_OUTPUT=TAP; AWK='$(AWK)'; CC='$(CC)'; NM='$(NM)'; export CMOCKA_MESSAGE_OUTPUT AWK CC NM;

# The agent's directory is fixed by Pacemaker, not by the prefix: without this, distcheck would write into the running system.
AM_DISTCHECK_CONFIGURE_FLAGS = --with-ocfdir='$${prefix}/lib/ocf'

libio_a_SOURCES = \
	include/io/clock.h \
	include/io/cluster.h \
	include/io/cluster_group.h \
	include/io/cluster_module.h \
	include/io/cluster_purge.h \
	include/io/disk.h \
	include/io/files.h \
	include/io/files_environment.h \
	include/io/files_links.h \
	include/io/files_trust.h \
	include/io/files_zstd.h \
	include/io/kernel.h \
	include/io/kernel_account.h \
	include/io/knock.h \
	include/io/log.h \
	include/io/log_module.h \
	include/io/module.h \
	include/io/net.h \
	include/io/net_packets.h \
	include/io/net_queue.h \
	include/io/proc.h \
	include/io/proc_clients.h \
	include/io/proc_filter.h \
	include/io/proc_isolation.h \
	include/io/proc_listeners.h \
	include/io/proc_program.h \
	include/io/spare.h \
	include/io/sql.h \
	include/io/sql_module.h \
	src/io/cluster/cluster.c \
	src/io/cluster/cluster_group.c \
	src/io/cluster/cluster_speaker.c \
	src/io/cluster/cluster_values.c \
	src/io/cluster/cluster_wire.c \
	src/io/cluster/cluster_wire.h \
	src/io/files/disk.c \
	src/io/files/files.c \
	src/io/files/files_directories.c \
	src/io/files/files_environment.c \
	src/io/files/files_links.c \
	src/io/files/files_private.h \
	src/io/files/files_trust.c \
	src/io/files/files_zstd.c \
	src/io/log/log.c \
	src/io/log/log_level.c \
	src/io/log/log_load.c \
	src/io/net/net.c \
	src/io/net/net_neighbours.c \
	src/io/net/net_packets.c \
	src/io/net/net_queue.c \
	src/io/net/net_queue_rules.c \
	src/io/net/net_silence.c \
	src/io/net/proc_filter.c \
	src/io/net/proc_listeners.c \
	src/io/proc/proc.c \
	src/io/proc/proc_child.c \
	src/io/proc/proc_child.h \
	src/io/proc/proc_daemon.c \
	src/io/proc/proc_diag.c \
	src/io/proc/proc_diag.h \
	src/io/proc/proc_help.c \
	src/io/proc/proc_isolation.c \
	src/io/proc/proc_later.c \
	src/io/proc/proc_net.c \
	src/io/proc/proc_program.c \
	src/io/proc/proc_relay.c \
	src/io/proc/proc_server.c \
	src/io/proc/proc_unit.c \
	src/io/proc/proc_unit.h \
	src/io/sql/knock.c \
	src/io/sql/resolve.c \
	src/io/sql/sql.c \
	src/io/sql/sql_load.c \
	src/io/sql/sql_rows.c \
	src/io/sql/sql_rows.h \
	src/io/system/clock.c \
	src/io/system/kernel.c \
	src/io/system/kernel_account.c \
	src/io/system/module.c \
	src/io/system/spare.c

# --- What only some actions load: Pacemaker's side of the cluster door, libqb's side of the log, the client library's side of the door to the server ---
moduledir = $(libdir)/systole
module_LTLIBRARIES = cluster.la log.la
MODULE_CFLAGS = $(WARN_CFLAGS) $(HARDEN_CFLAGS) $(SANITIZE_CFLAGS) -fvisibility=hidden
MODULE_LDFLAGS = $(HARDEN_LDFLAGS) $(SANITIZE_CFLAGS) -module -avoid-version -shared
if HAVE_ATTRD_CALLS
ATTRD_SOURCES = \
	src/io/cluster/cluster_attrd.c \
	src/io/cluster/cluster_attrd.h
else
ATTRD_SOURCES = \
	src/io/cluster/cluster_attrd.h \
	src/io/cluster/cluster_attrd_xml.c
endif
# Object files of its own, position independent: the layers' archives are not.
cluster_la_SOURCES = \
	include/io/cluster_hazards.h \
	include/io/cluster_references.h \
	include/io/cluster_settings.h \
	include/io/cluster_xpath.h \
	src/core/health/totem.c \
	src/core/setup/nodelist.c \
	src/io/cluster/cluster_cib.c \
	src/io/cluster/cluster_cib.h \
	src/io/cluster/cluster_cmap.c \
	src/io/cluster/cluster_cmap.h \
	src/io/hazards/cluster_hazards.c \
	src/io/cluster/cluster_instances.c \
	src/io/cluster/cluster_instances.h \
	src/io/cluster/cluster_pacemaker.c \
	src/io/hazards/cluster_references.c \
	src/io/hazards/cluster_settings.c \
	src/io/hazards/cluster_xpath.c \
	src/io/cluster/cluster_values.c \
	$(ATTRD_SOURCES) \
	$(BASE_SOURCES)
cluster_la_CPPFLAGS = $(AM_CPPFLAGS) $(CLUSTER_CFLAGS)
cluster_la_CFLAGS = $(MODULE_CFLAGS)
cluster_la_LDFLAGS = $(MODULE_LDFLAGS)
cluster_la_LIBADD = $(CLUSTER_LIBS)
log_la_SOURCES = \
	src/io/log/log_level.c \
	src/io/log/log_qb.c
log_la_CPPFLAGS = $(AM_CPPFLAGS) $(QB_CFLAGS)
log_la_CFLAGS = $(MODULE_CFLAGS)
log_la_LDFLAGS = $(MODULE_LDFLAGS)
log_la_LIBADD = $(QB_LIBS)
SQL_SOURCES = \
	src/io/sql/resolve.c \
	src/io/sql/resolve.h \
	src/io/sql/sql_client.c \
	src/io/sql/sql_driver.h \
	src/io/sql/sql_driver_mariadb.c \
	src/io/sql/sql_driver_mysql.c \
	src/io/sql/sql_outcome.c \
	src/io/sql/sql_outcome.h
SQL_MODULE_SOURCES = \
	$(SQL_SOURCES) \
	src/io/system/clock.c \
	src/io/sql/sql_rows.c \
	$(BASE_SOURCES)
if HAVE_LIBMARIADB
module_LTLIBRARIES += sql-mariadb.la
sql_mariadb_la_SOURCES = $(SQL_MODULE_SOURCES)
sql_mariadb_la_CPPFLAGS = $(AM_CPPFLAGS) $(LIBMARIADB_CFLAGS)
sql_mariadb_la_CFLAGS = $(MODULE_CFLAGS)
sql_mariadb_la_LDFLAGS = $(MODULE_LDFLAGS)
sql_mariadb_la_LIBADD = $(LIBMARIADB_LIBS)
endif
if BUNDLED_CLIENT
module_LTLIBRARIES += sql-bundled.la
sql_bundled_la_SOURCES = $(SQL_MODULE_SOURCES)
sql_bundled_la_CPPFLAGS = $(AM_CPPFLAGS) $(LIBMARIADB_CFLAGS) -DBUNDLED_CLIENT='"$(moduledir)/client"'
sql_bundled_la_CFLAGS = $(MODULE_CFLAGS)
sql_bundled_la_LDFLAGS = $(MODULE_LDFLAGS) -Wl,-rpath,$(moduledir)/client
sql_bundled_la_LIBADD = $(LIBMARIADB_LIBS)
endif
if HAVE_MYSQLCLIENT
module_LTLIBRARIES += sql-mysql.la
sql_mysql_la_SOURCES = $(SQL_MODULE_SOURCES)
sql_mysql_la_CPPFLAGS = $(AM_CPPFLAGS) $(MYSQLCLIENT_CFLAGS)
sql_mysql_la_CFLAGS = $(MODULE_CFLAGS)
sql_mysql_la_LDFLAGS = $(MODULE_LDFLAGS)
sql_mysql_la_LIBADD = $(MYSQLCLIENT_LIBS)
else
if !HAVE_LIBMARIADB
all-local:
	@echo "no MySQL client library: install libmysqlclient-dev or libmariadb-dev, and run configure again" >&2; exit 1
endif
endif
# The agent loads them by their full names; libtool's description of them is of no use on a node.
install-data-hook:
	for module in $(module_LTLIBRARIES); do rm -f "$(DESTDIR)$(moduledir)/$$module"; done
	for plugin in $(serverplugin_LTLIBRARIES); do rm -f "$(DESTDIR)$(serverplugindir)/$$plugin"; done
uninstall-hook:
	for plugin in $(serverplugin_LTLIBRARIES:.la=.so); do rm -f "$(DESTDIR)$(serverplugindir)/$$plugin"; done
	for module in $(module_LTLIBRARIES:.la=.so); do rm -f "$(DESTDIR)$(moduledir)/$$module"; done

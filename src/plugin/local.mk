# --- Systole's plugin, in one file for MariaDB and one for MySQL. A server takes plugins from its own directory only ---
serverplugin_LTLIBRARIES = systole_kill.la systole_mysql.la
PLUGIN_COMMON = \
	src/plugin/admission.c \
	src/plugin/admission.h \
	src/plugin/common.h \
	src/plugin/outsider.c \
	src/plugin/outsider.h
# A server that was built without sanitizers cannot load a plugin that has them.
PLUGIN_CFLAGS = $(filter-out $(SANITIZE_CFLAGS),$(MODULE_CFLAGS))
PLUGIN_LDFLAGS = $(filter-out $(SANITIZE_CFLAGS),$(MODULE_LDFLAGS))

# MariaDB's file does more than its name says. Administrators have linked it into their plugin_dir by that name.
systole_kill_la_SOURCES = \
	$(PLUGIN_COMMON) \
	src/plugin/kill.c \
	src/plugin/kill.h \
	src/plugin/mariadb.c \
	src/plugin/mariadb_abi.h \
	src/plugin/read_only.c \
	src/plugin/read_only.h \
	src/plugin/statement.c \
	src/plugin/statement.h
systole_kill_la_CFLAGS = $(PLUGIN_CFLAGS)
# automake does not see the -module inside a function.
systole_kill_la_LDFLAGS = -module $(PLUGIN_LDFLAGS) -Wl,-z,nodelete

systole_mysql_la_SOURCES = \
	$(PLUGIN_COMMON) \
	src/plugin/mysql.c \
	src/plugin/mysql_abi.h
systole_mysql_la_CFLAGS = $(PLUGIN_CFLAGS)
systole_mysql_la_LDFLAGS = -module $(PLUGIN_LDFLAGS)

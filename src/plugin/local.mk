# --- What MariaDB loads, so that a KILL releases no commit. A server takes plugins from its own directory only ---
serverplugin_LTLIBRARIES = systole_kill.la
systole_kill_la_SOURCES = \
	src/plugin/kill.c \
	src/plugin/kill_text.c \
	src/plugin/kill_text.h \
	src/plugin/server.h
systole_kill_la_CFLAGS = $(MODULE_CFLAGS)
systole_kill_la_LDFLAGS = $(MODULE_LDFLAGS)

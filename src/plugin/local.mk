# --- What MariaDB loads, so that a KILL releases no commit. A server takes plugins from its own directory only ---
serverplugin_LTLIBRARIES = systole_kill.la
systole_kill_la_SOURCES = \
	src/plugin/kill.c \
	src/plugin/kill_text.c \
	src/plugin/kill_text.h \
	src/plugin/server.h
# A server that was built without sanitizers cannot load a plugin that has them.
systole_kill_la_CFLAGS = $(filter-out $(SANITIZE_CFLAGS),$(MODULE_CFLAGS))
# automake does not see the -module inside a function.
systole_kill_la_LDFLAGS = -module $(filter-out $(SANITIZE_CFLAGS),$(MODULE_LDFLAGS))

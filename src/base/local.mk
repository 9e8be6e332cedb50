BASE_SOURCES = \
	include/base/banned.h \
	include/base/error.h \
	include/base/parse.h \
	include/base/server_error.h \
	include/base/str.h \
	src/base/error.c \
	src/base/parse.c \
	src/base/server_error.c \
	src/base/str.c
libbase_a_SOURCES = $(BASE_SOURCES)

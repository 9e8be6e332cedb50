# --- What carries a copy from node to node: a program of its own, so that no action loads a TLS library ---
channeldir = $(libdir)/systole
channel_PROGRAMS = src/channel/channel
src_channel_channel_SOURCES = \
	src/channel/archive.c \
	src/channel/certificates.c \
	src/channel/channel.h \
	src/channel/main.c \
	src/channel/ports.c \
	src/channel/secrets.c
src_channel_channel_CPPFLAGS = $(AM_CPPFLAGS) $(GNUTLS_CFLAGS)
src_channel_channel_LDADD = libio.a libcore.a libbase.a $(GNUTLS_LIBS) $(ZSTD_LIBS)

/* channel.h - what the files of this program share. */
#pragma once

#include <gnutls/gnutls.h>
#include <stddef.h>
#include <stdint.h>

/* To standard error; returns -1. */
int complain(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
int write_all(int fd, const char *bytes, size_t size);
/* Goes on as the user nobody, or complains. */
int root_give_up(void);
void count_write(const char *path, uint64_t count);
/* Waits as long as `count` bytes since then are too many; rate: MiB/s, 0 for as fast as it goes. */
void rate_keep(uint64_t rate, uint64_t count, uint64_t since_ms);

/* archive.c: the data of a backup between two programs; see core/backup/backup.h. */
int pack(char **args);
int unpack(char **args);

/* certificates.c: those of the servers. */
int authority(char **args);
int derive(char **args);
int certify(char **args);
int renew(char **args);
int client(char **args);
int self_sign(char **args);
int inspect(char **args);

/* ports.c: whether a firewall closes a port. */
int ports_watch(char **args);
int ports_try(char **args);

/* secrets.c */
void datum_forget(gnutls_datum_t *datum);
/* Fills `ret` with the bytes that the key in the file `path` gives for this label, or complains. */
int key_derive(const char *path, const char *label, uint8_t *ret, size_t size);
int seal(char **args);
int password(char **args);
int wrap(char **args);
int unwrap(char **args);

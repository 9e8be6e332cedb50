/* credentials.h - the accounts of the credentials file. Pure: its text is handed in. */
#pragma once

#include "base/error.h"

/* The accounts of the credentials file. */
struct account {
	char *user;	/* NULL: not configured */
	char *password; /* "" : unix socket authentication */
	char *other;	/* while passwords are changed, the one to try when that is refused; else NULL */
};
struct credentials {
	struct account administration;
	struct account replication;
	struct account followers; /* on the servers of the parameter */
	struct account site;	  /* at the other site, and created here for the other site's nodes */
	char *doubt;		  /* which line the servers' own programs read otherwise, and what to write; NULL: none */
};
/* text: an option file with the sections [administration], [replication], [followers] and [site], each with user= and password=. */
[[nodiscard]] int credentials_parse(const char *path, const char *text, struct credentials *ret, struct error *err);
/* Beside the credentials file while `systole passwords` is at work: the same with the new passwords. */
#define CREDENTIALS_NEXT ".next"
/* The file that the package installs. It is the default from two instances on, because a single one may run without accounts. */
#define CREDENTIALS_DEFAULT "/etc/systole/credentials"
/* Returns the file that a resource's parameters name; else the default if `has_default`, or NULL. */
const char *credentials_file_of(char *const *parameters, bool has_default);
/* Tells whether the parameters name no file, while those that the server has run with, or NULL, name another than the default. */
bool credentials_file_dropped(char *const *parameters, char *const *before);
/* Takes those as the other ones. */
void credentials_expect(struct credentials *credentials, const struct credentials *next);
/* The text with these passwords for administration, unless that is root, and replication. The caller wipes and frees. */
char *credentials_renewed(const char *text, const char *administration, const char *replication);
void account_swap(struct account *account);
void credentials_clear(struct credentials *credentials);
/* 0, or -1 with the doubt: accounts that exist go on, and none is created before that is cleared up. */
[[nodiscard]] int credentials_certain(const struct credentials *credentials, struct error *err);

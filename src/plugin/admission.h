/* admission.h - keeps the accounts that can read all data to the nodes' addresses, where the server cannot demand a node's certificate.
 *
 * The agent keeps a file with a line "ADDRESS ACCOUNT" for each address from which an account may be used. An account without a line may
 * be used from anywhere, and so may all if there is no such file. */
#pragma once

#include "common.h"

/* --PLUGIN_site_account=NAME and --PLUGIN_admission_file=PATH. */
extern struct text_option site_account_option, admission_file_option;

/* Tells whether a session is to be refused, and says so in the server's error log. address: NULL or "" for the unix socket. It reads the file
 * only for the two accounts of the options. */
bool admission_refuses(const char *account, const char *address);

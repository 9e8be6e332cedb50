/* proc_clients.h - lists and closes the TCP connections of a server's clients. */
#pragma once

#include "core/clients/connection.h"
#include "io/proc.h"

/* Appends the open connections to a local address and port. */
void proc_list_connections(const struct ip *server, unsigned int port, struct connections *list);
/* Makes the kernel forget connections that were closed here, and had the addresses and ports of some in a list. Destructive. For those in
 * TIME-WAIT it takes Linux 6.0. */
void proc_forget_closed(const struct ip *server, unsigned int port, struct connections *sorted);

struct client_socket {
	uint16_t port;	    /* the client's */
	uint64_t silent_ms; /* since data last went in either direction */
	bool answered;	    /* the server was the last to send */
};

enum closing {
	CLOSE_NOT,
	CLOSE_TO_REQUESTS, /* the server can still answer, and the connection must be closed later */
	CLOSE_TO_CLIENT,   /* the server learns of it only when the client closes, too */
	CLOSE_NOW,
};

typedef enum closing client_decide(const struct client_socket *client, void *data);
/* Closes the server's open connections to a port of these addresses, each microseconds after `decide` has said so. Returns how many.
 * Without addresses or without `decide`, it closes all. Destructive. Linux 5.6. */
unsigned int proc_close_clients(const struct proc *proc, const char *addresses, unsigned int port, client_decide *decide, void *data);
/* Closes the connections that the server has accepted at any of its unix sockets, except those of this program. Returns how
 * many. Unlike KILL, that releases no commit that waits for a replica. Destructive. Linux 5.6. */
unsigned int proc_close_local_clients(const struct proc *proc);

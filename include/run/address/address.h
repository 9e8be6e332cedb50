/* address.h - the agent ocf:systole:address: gives an address to this node, looks after it, takes it away. */
#pragma once

/* Returns an OCF code. */
int address_run(const char *action, char *const *env);
void address_usage(void);

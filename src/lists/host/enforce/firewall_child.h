/* The one process that may change the firewall (enforce/firewall.h). Its table and sets are fixed when it starts; after that it
 * can open no file, start no program and reach no network. */
#ifndef ENFORCE_FIREWALL_CHILD_H
#define ENFORCE_FIREWALL_CHILD_H

/* The child's arguments are this word, the name, and perhaps the table. */
#define FIREWALL_CHILD_WORD "nftables"

/* Serves until the parent closes the channel or sends what is no order. `table` may be NULL. */
_Noreturn void firewall_child_run(int channel, const char *name, const char *table);

#endif

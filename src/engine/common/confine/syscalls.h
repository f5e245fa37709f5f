/* The system calls that reading files and downloading take; any other fails with EPERM. Under this filter a process
 * can't create, open for writing, rename or remove a file, change its mode or owner, run a program, start a process,
 * signal or inspect another one, type into a terminal, listen, or connect to a Unix socket. */
#ifndef CONFINE_SYSCALLS_H
#define CONFINE_SYSCALLS_H

#include <stdbool.h>

/* Without `has_network` it can't connect at all. False if the kernel refuses the filter. */
bool syscalls_load(bool has_network);
/* The narrower filter of the process that fills a firewall's sets: it can use the descriptors that it has, and open no
 * other. */
bool syscalls_load_for_netfilter(void);

#endif

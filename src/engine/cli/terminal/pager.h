/* Sends long output through a pager, as git and systemctl do. */
#ifndef CMD_PAGER_H
#define CMD_PAGER_H

#include <stdbool.h>

/* Pipes standard output through $PAGER, or less if it is installed. Does nothing without a terminal, or if PAGER is
 * empty or "cat". Quitting the pager early is not an error. */
void pager_begin(void);
/* Waits for the pager to exit, and restores standard output. */
void pager_end(void);

#endif

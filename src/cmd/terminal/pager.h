/* Long output on a terminal goes through a pager, as people know it from git and systemctl. */
#ifndef CMD_PAGER_H
#define CMD_PAGER_H

#include <stdbool.h>

/* From now on standard output goes through $PAGER, or less where there is one. Nothing happens when it is no terminal, or PAGER is empty or
 * "cat". Whoever leaves the pager early has seen enough: that is no error. */
void pager_begin(void);
/* Waits until the reader is through; the rest of the program writes to the terminal again. */
void pager_end(void);

#endif

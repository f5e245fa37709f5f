/* Lets a command poll for Ctrl-C and stop cleanly. */
#ifndef CMD_INTERRUPT_H
#define CMD_INTERRUPT_H

#include <stdbool.h>

/* Starts catching SIGINT, SIGTERM and SIGHUP. A repeated signal ends the process as usual. */
void interrupt_catch(void);
bool interrupt_seen(void);

#endif

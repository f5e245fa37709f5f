/* Lets a command poll for Ctrl-C and stop cleanly. */
#ifndef HOME_INTERRUPT_H
#define HOME_INTERRUPT_H

#include <stdbool.h>

/* Starts catching SIGINT, SIGTERM and SIGHUP. A repeated signal ends the process as usual. */
void interrupt_catch(void);
/* The same for one signal. */
void interrupt_catch_signal(int number);
bool interrupt_seen(void);

#endif

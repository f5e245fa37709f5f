/* Reports status to the service manager by the sd_notify(3) protocol: datagrams of "NAME=value" lines, sent to the
 * socket named in the environment. Implemented here to avoid a dependency.
 *
 * Invariant: these calls never block or fail, even if no manager is listening. */
#ifndef NODE_NOTIFY_H
#define NODE_NOTIFY_H

#include <stdbool.h>
#include <stdint.h>

/* Whether NOTIFY_SOCKET names a path or, after '@', an abstract socket. */
bool notify_wanted(void);

/* READY=1: everything is open, or the reload is over. RELOADING=1 with the time it began. STOPPING=1. WATCHDOG=1: the
 * loop still turns. */
void notify_ready(void);
void notify_reloading(void);
void notify_stopping(void);
void notify_alive(void);
/* READY, RELOADING and WATCHDOG are kept while the manager's queue is full. This sends them; false: call it again
 * soon. */
bool notify_flush(void);
/* STATUS=: one line, formatted as by printf, with line breaks replaced. */
void notify_status(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* The required notify_alive interval, in microseconds, from WATCHDOG_USEC; 0: never, or it is meant for another process
 * (WATCHDOG_PID). */
uint64_t notify_watchdog_us(void);

#endif

/* What only tables_cli/confined/confined.c needs of the child's side. */
#ifndef CMD_INSIDE_H
#define CMD_INSIDE_H

#include <signal.h>

#include "confine/sandbox.h"

/* Ctrl-C reaches both processes, and kill only one. So the child ignores both, and its parent sends it this. */
#define INSIDE_INTERRUPT SIGUSR1

/* The exit status of a child that has run out of memory. */
enum { INSIDE_NO_MEMORY = 12 };

/* Returns once the parent has accepted the sandbox. */
void inside_enter(const struct sandbox *sandbox);

#endif

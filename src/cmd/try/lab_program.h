/* The simulator and the lab are a program of their own, credimus-lab, so that the program which holds a member's key has no
 * attackers in it. */
#ifndef CMD_LAB_PROGRAM_H
#define CMD_LAB_PROGRAM_H

#include "cli/command.h"

/* Becomes the credimus-lab beside this program, with the same command line. Returns only if that fails. */
int lab_program_run(const struct invocation *invocation);

/* Only credimus-lab has these. */
int sim_run_command(const struct invocation *invocation);
int lab_run_command(const struct invocation *invocation);

#endif

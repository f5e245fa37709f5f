/* `credimus certificate --report`: saves the proof of one report. */
#ifndef CMD_LOGGED_FETCH_H
#define CMD_LOGGED_FETCH_H

#include "cli/command.h"

struct logged_wanted {
    const char *question;    /* its id */
    const char *author;      /* a name, or the number of a place */
    const char *observation; /* valid */
    uint64_t seq;            /* 0: the member chooses */
};

/* Returns the exit status. */
int logged_fetch(const struct invocation *invocation, const struct logged_wanted *wanted, const char *output);

#endif

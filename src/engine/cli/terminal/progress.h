/* A progress bar on standard error, shown only on a terminal. */
#ifndef CMD_PROGRESS_H
#define CMD_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>

struct progress {
    const char *what;
    size_t base;  /* done before the current step */
    size_t total; /* of all steps */
    int shown;    /* thousandths on the screen; -1: nothing yet */
    bool visible;
};

struct progress progress_begin(const char *what, size_t total);
/* Sets the progress of the current step; redraws only if the bar changes. */
void progress_at(struct progress *progress, size_t done);
/* Finishes a step of `bytes` bytes. */
void progress_step(struct progress *progress, size_t bytes);
/* Wipes the bar off the screen. */
void progress_end(struct progress *progress);
/* Makes room for a line. The next step draws the bar again. */
void progress_clear(struct progress *progress);

#endif

/* The allow list must follow names, providers and partners without the owner's doing, with or without systemd. But the member
 * holds the key, and must not parse what a stranger sends. So for a name or URL that is due it runs `credimus allow --renew`,
 * whose confined child does the asking. It also notes its partners' addresses, and wakes the fleet when a command has replaced a
 * book (publish/allow_book.h). */
#ifndef HOSTS_ALLOW_UPKEEP_H
#define HOSTS_ALLOW_UPKEEP_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "publish/allow_book.h"

struct http;

struct allow_upkeep {
    const char *commands; /* a path to credimus; NULL: nothing is renewed */
    uv_timer_t timer;
    uv_poll_t poll;
    int notices; /* of inotify; -1: the fleet's own tick has to do */
    /* One for names and one for URLs, so that a slow provider holds up no name. */
    struct allow_renewal {
        uv_process_t process;
        bool is_running; /* until its handle is closed */
        uint64_t next_ms;
        char asked[ALLOW_TEXT_BYTES_MAX + 1]; /* the last entry */
    } renewals[2];
};

void allow_upkeep_open(struct http *http, const char *commands);
void allow_upkeep_close(struct http *http);

#endif

/* A call that follows one of a topic's two lists from a position: its docket (results.c), or its answers (answers.c). */
#ifndef SESSION_RESULTS_H
#define SESSION_RESULTS_H

#include "session/reads.h"
#include "wire/certificate.h"

enum { RESULTS_PATH_BYTES = 256, RESULTS_CURSOR_BYTES = 64 };

/* The context of both attempts is the call. */
struct results_source {
    requests_attempt *look;   /* fetches and verifies a table, and takes its rows */
    requests_attempt *listen; /* returns 0 once it is worth looking again */
    size_t row_bytes;         /* of the caller's struct, in its first release */
    const char *start;        /* the position that an empty one stands for */
};

struct results_call {
    const struct results_source *source;
    struct credimus_following following;
    uint8_t *results;
    size_t stride, capacity, count;
    char cursor[RESULTS_CURSOR_BYTES]; /* in the member's log, from before the last look */
    uint64_t behind_since_ms;          /* since when the member has not known the position; 0: it does */
    struct reply table;
    struct certificate parts;
    struct credimus_track track;
};

static inline bool results_is_refused(const struct credimus_client *client, enum status why) {
    return client->outcome.code == CREDIMUS_E_REFUSED && strcmp(client->outcome.name, status_name(why)) == 0;
}

/* Notes what a refusal of the table means for the call. */
int results_explain(struct credimus_client *client, struct results_call *call) MUST_USE;
/* As credimus_client_follow. */
int results_follow(struct credimus_client *client, const struct results_source *source,
                   struct credimus_following *following, uint32_t wait_ms, void *results, size_t capacity,
                   size_t *count) MUST_USE;

#endif

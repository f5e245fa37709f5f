/* A station's member, through the public client (credimus/client.h): the topic's terms, reports, answers, and a look at what the group
 * waits for. A member that is away is told of once, and is no failure. */
#ifndef STATION_UPLINK_H
#define STATION_UPLINK_H

#include <jansson.h>

#include "credimus/client.h"
#include "station/state_file.h"
#include "wire/questions/period.h"

struct uplink_ports {
    /* One sentence, which is not safe for a terminal. */
    void (*note)(void *context, char *sentence);
    bool (*is_interrupted)(void);
    void *context;
};

enum { UPLINK_SENTENCE_BYTES = 5000, UPLINK_OWNER_BYTES = 4096 };

/* Set the first three fields, and zero the rest. */
struct uplink {
    struct uplink_ports ports;
    struct credimus_client *client;
    const char *topic;

    json_t *terms;
    uint32_t hypotheses_count;
    const char *hypotheses[CREDIMUS_TRACK_HYPOTHESES_MAX];
    struct period period;
    uint64_t answer_within_us;
    char owner[UPLINK_OWNER_BYTES]; /* what the station's file is for */

    uint64_t sent, late, different, learned;
    uint64_t passed; /* open questions of which it has said that it has nothing */
    bool is_away;
    char error_name[CREDIMUS_ERROR_NAME_SIZE], error[UPLINK_SENTENCE_BYTES];
};

/* STATUS_UNAVAILABLE from any of these means "try again", and sets no error. Two errors may pass as well: STATUS_NOT_ALLOWED, if
 * the group refuses, and STATUS_BAD_PROOF, if the member's answer is cut short or does not verify. */

/* Fills the error, and returns `status`. */
enum status uplink_fail(struct uplink *link, enum status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void uplink_note(const struct uplink *link, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Passes a file's status on, with its error. */
enum status uplink_blame_state_file(struct uplink *link, const struct state_file *file, enum status status);
void uplink_free(struct uplink *link);

enum status uplink_read_terms(struct uplink *link) MUST_USE;
/* All of the file's committed reports. STATUS_NOT_ALLOWED: the group refuses the oldest ones, but may take later ones. */
enum status uplink_send(struct uplink *link, struct state_file *file) MUST_USE;
/* Gives up the oldest ones. */
enum status uplink_drop(struct uplink *link, struct state_file *file) MUST_USE;

/* Teaches the file's station all answers that have come, and waits up to `wait_ms` for the first. It stops before one on a period that
 * begins at `before_us` or later. */
struct uplink_progress {
    uint64_t answers;
    bool is_behind; /* it has stopped so */
};
enum status uplink_learn(struct uplink *link, struct state_file *file, uint64_t before_us, uint32_t wait_ms,
                         struct uplink_progress *ret_progress) MUST_USE;

/* Says of the open questions on periods before this time that the station has nothing, unless it has reported on them. Counts them all. */
enum status uplink_pass_open(struct uplink *link, uint64_t before_us, uint64_t *ret_open) MUST_USE;
/* Whether a due question on a period from `start_us` on has not been passed over by any checker. */
enum status uplink_expects_answer(struct uplink *link, uint64_t start_us, bool *ret_expects) MUST_USE;
/* The period of the topic's last sealed question, or 0. */
enum status uplink_last_sealed(struct uplink *link, uint64_t *ret_start_us) MUST_USE;

#endif

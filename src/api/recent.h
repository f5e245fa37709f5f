/* Recent: which observations this member told of last, by their names, question by question. The state knows observations by their
 * hashes only; who has a name can ask it how the observation stands. Only a help: the newest RECENT_TELLS are remembered. */
#ifndef API_RECENT_H
#define API_RECENT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "wire/item.h"

enum { RECENT_TELLS = 1024 };

struct recent {
    uint64_t count; /* ever; the newest stands at (count - 1) modulo RECENT_TELLS */
    struct question_id ids[RECENT_TELLS];
    struct recent_name {
        uint8_t bytes;
        uint8_t text[OBSERVATION_BYTES_MAX];
    } names[RECENT_TELLS];
};

/* Items of other kinds than tell are left alone. */
void recent_add(struct recent *recent, const struct item *item);
/* The observations of a question, the newest first: `*at` counts from 0. False after the last. The name is borrowed until the next
 * recent_add. */
bool recent_next(const struct recent *recent, const struct question_id *id, uint64_t *at,
                 struct slice *ret_observation);

#endif

/* The names of this member's last RECENT_TELLS observations, by question. The state stores only hashes, so a name is
 * needed to look an observation up. */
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

/* Ignores items other than tells. */
void recent_add(struct recent *recent, const struct item *item);
/* The observations of a question, the newest first: `*at` counts from 0. False after the last. The name is borrowed until the next
 * recent_add. */
bool recent_next(const struct recent *recent, const struct question_id *id, uint64_t *at,
                 struct slice *ret_observation);

#endif

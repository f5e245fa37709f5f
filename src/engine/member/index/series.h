/* The sealed rounds of each series, by time. They are ended questions (index/ended.h) with a key. */
#ifndef INDEX_SERIES_H
#define INDEX_SERIES_H

#include "index/ended.h"

/* The topic, a newline and the name. Neither has a control character, so a topic's series are next to each other. */
struct series_key {
    size_t bytes;
    uint8_t data[TOPIC_NAME_BYTES_MAX + 1 + SUBJECT_BYTES_MAX];
};
/* With an empty name, it comes before all series of the topic. */
struct series_key series_key_of(struct slice topic, struct slice name);

/* Moves on to the next series of the same topic that has a sealed round. False after the last. */
bool series_next(struct index_store *store, struct series_key *key);
/* The first round that begins at or after that time or, with `is_back`, the last that begins at or before it. The belief's
 * texts are in `buffer`. */
bool series_find(struct index_store *store, const struct series_key *key, uint64_t time_us, bool is_back,
                 uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct record_belief *ret_belief);

#endif

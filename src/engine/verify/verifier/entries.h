/* What the entries of a verified list add up to, and what they say about one subject. */
#ifndef VERIFIER_ENTRIES_H
#define VERIFIER_ENTRIES_H

#include "wire/lists/nearest.h"

struct entries_tally {
    uint64_t listed; /* decided for the first hypothesis */
    uint64_t disputed;
    uint64_t free;
    uint64_t listed_below; /* entries of any state that list the names below them */
    /* The fewest members behind anything that is listed, and no more than a new entry takes. 0 before rules 6. */
    uint32_t witnesses;
};

static inline struct entries_tally entries_tally_of(const struct record_topic *topic) {
    return (struct entries_tally){.witnesses = topic->witnesses};
}
void entries_count(struct entries_tally *tally, const struct record_topic *topic, const struct list_entry *entry);

/* An entry from before rules 6 has only its support, and at least as many witnesses. */
static inline uint32_t entries_witnesses(const struct list_entry *entry) {
    return entry->has_witnesses ? entry->witnesses : entry->support;
}

/* `lines` are those of a verified certificate, and the result borrows from them. It takes a few dozen hashes. */
struct nearest entries_find(struct slice lines, bool has_covers, struct slice subject);

#endif

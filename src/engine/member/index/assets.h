/* For each topic with a period, index.db has a row for each **asset**: its newest sealed period, and its counts in the present record.
 * They are summed from the docket and the list of answers, behind the log.
 *
 * Invariant: a topic's rows commit together with the position up to which they have read both. */
#ifndef INDEX_ASSETS_H
#define INDEX_ASSETS_H

#include "belief/questions/asset_counts.h"
#include "index/index.h"
#include "machine/topic_reads.h"

struct asset {
    size_t name_bytes; /* 0: the topic's only asset */
    uint8_t name[PERIOD_ASSET_BYTES_MAX];
    uint64_t start_us; /* of its newest sealed period */
    uint32_t outcome;  /* of that: a hypothesis, or TRACK_NONE */
    struct asset_counts of[TRACK_HYPOTHESES_MAX];
};
static inline struct slice asset_name(const struct asset *asset) { return slice_of(asset->name, asset->name_bytes); }

static inline bool assets_are_in(const struct topic_terms *terms) {
    return topic_is_tracked(terms) && terms->track.period.length_s > 0;
}

/* Reads a portion of what is new. True while there is more. */
bool assets_step(struct index *index);

struct assets_summary {
    uint64_t count;
    bool is_current; /* all of the log is in the rows */
    bool is_whole;   /* and the log lacked nothing of the record */
};
struct assets_summary assets_summarise(struct index *index, const struct record_topic *topic);
bool assets_get(struct index *index, const struct record_topic *topic, struct slice name, struct asset *ret_asset);
/* The next by the bytes of their names; with NULL data, the first. `after` may lie in `ret_asset`. */
bool assets_next(struct index *index, const struct record_topic *topic, struct slice after, bool only_far_over,
                 struct asset *ret_asset);

#endif

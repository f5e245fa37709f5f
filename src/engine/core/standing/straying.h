/* A broken station spoils no round, since its reading is outvoted, but it uses up one of the faults that the group can
 * bear. This detector finds it (src/engine/core/standing/README.md, "Detectors").
 *
 * A reading misses its round if it is more than the tolerance outside the round's range. That range holds the value of the
 * honest members alone, so liars can't make a reading miss that is within the tolerance of that. For each series
 *
 *     S <- min(STRAYING_SUM_MAX, max(0, S + 1 for a miss, - 1 for any other reading))
 *
 * Series are counted apart, so that a station's good sensors don't hide a bad one. A member has room for STRAYS_MAX sums
 * above 0. A further one displaces the lowest, so the highest, which alone sets the suspicion, is never lost. */
#ifndef STANDING_STRAYING_H
#define STANDING_STRAYING_H

#include "standing/standing.h"

enum { STRAYS_MAX = 4, STRAYING_THRESHOLD = 24, STRAYING_SUM_MAX = STRAYING_THRESHOLD * 5 / 4 };
/* In alarms and member records, straying is drift in a family of its own, which older verifiers can read. */
enum { STRAYING_FAMILY = STANDING_FAMILIES_MAX };

/* One member's reading in a sealed round. */
struct judged_reading {
    struct slice topic;
    struct slice subject;
    bool is_miss;
    uint64_t until_us; /* when the series is to be taken for ended, if this is the last */
};

/* A series in which a member has missed lately. */
struct stray {
    uint32_t sum;    /* 0: this place is free, and all is zero */
    uint32_t missed; /* since the sum was last 0 */
    uint32_t rounds; /* likewise */
    uint64_t until_us;
    uint32_t topic_bytes, subject_bytes;
    uint8_t topic[TOPIC_NAME_BYTES_MAX];
    uint8_t subject[SUBJECT_BYTES_MAX];
};

static inline struct slice stray_topic(const struct stray *stray) {
    return slice_of(stray->topic, stray->topic_bytes);
}
static inline struct slice stray_subject(const struct stray *stray) {
    return slice_of(stray->subject, stray->subject_bytes);
}
/* Whether it adds suspicion. Any station misses a round now and then. */
static inline bool stray_is_suspect(const struct stray *stray) { return 5 * stray->sum > STRAYING_THRESHOLD; }

/* Of one member. All zeros at first. */
struct straying {
    struct stray strays[STRAYS_MAX];
};

void straying_add(struct straying *straying, const struct judged_reading *reading);
void straying_expire(struct straying *straying, uint64_t now_us);
/* The highest S over its threshold, 16 fractional bits, at most 5/4. */
uint32_t straying_ratio(const struct straying *straying);
void straying_save(const struct straying *straying, struct outlet *outlet);
/* Into zeros; failure leaves it unusable. */
enum status straying_load(struct straying *straying, struct reader *reader) MUST_USE;

/* standing.c, from RULES_STRAYING on. Both take effect with standing_end_block. */
void standing_on_reading(struct standing *standing, uint32_t member, const struct judged_reading *reading);
void standing_expire_strays(struct standing *standing, uint64_t now_us);
const struct straying *standing_straying(const struct standing *standing, uint32_t member);

#endif

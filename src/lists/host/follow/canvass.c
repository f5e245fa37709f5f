#include "follow/canvass.h"

#include <stdlib.h>

#include "base/check.h"

struct canvass_vote {
    bool is_cast;
    struct member_set rivals; /* the sources whose histories fork from this one */
    struct trust trust;
};

struct canvass {
    char *proof;
    uint32_t count;
    struct canvass_vote votes[];
};

struct canvass *canvass_new(uint32_t sources) {
    struct canvass *canvass = calloc(1, sizeof *canvass + sources * sizeof *canvass->votes);
    CHECK(canvass != NULL && sources <= MEMBERS_MAX);
    canvass->count = sources;
    return canvass;
}

void canvass_free(struct canvass *canvass) {
    if (canvass == NULL) return;
    for (uint32_t i = 0; i < canvass->count; i++) trust_free(&canvass->votes[i].trust);
    free(canvass->proof);
    free(canvass);
}

static void canvass_compare(struct canvass *canvass, uint32_t one, uint32_t other) {
    struct canvass_vote *a = &canvass->votes[one], *b = &canvass->votes[other];
    char *proof = trust_fork(&a->trust, &b->trust.history);
    member_set_remove(&a->rivals, other);
    member_set_remove(&b->rivals, one);
    if (proof == NULL) return;
    member_set_add(&a->rivals, other);
    member_set_add(&b->rivals, one);
    free(canvass->proof);
    canvass->proof = proof;
}

bool canvass_hear(struct canvass *canvass, uint32_t source, const struct trust *trust, struct slice file) {
    const struct history history = history_of(file);
    struct canvass_vote *vote = &canvass->votes[source];
    struct checkpoint checkpoint;
    struct trust heard;
    trust_copy(trust, &heard);
    bool is_good = history.note.bytes > 0 && trust_learn(&heard, &history) == STATUS_OK &&
                   history_check_note(history.note, &heard.chain, &heard.newest, &checkpoint) == STATUS_OK;
    trust_free(is_good ? &vote->trust : &heard);
    if (!is_good) return false;
    vote->trust = heard;
    vote->is_cast = true;
    for (uint32_t i = 0; i < canvass->count; i++)
        if (i != source && canvass->votes[i].is_cast) canvass_compare(canvass, i, source);
    return true;
}

const char *canvass_proof(const struct canvass *canvass) { return canvass->proof; }

/* A source that has stopped before a fork is neither side's rival. */
static bool canvass_beats_rivals(const struct canvass *canvass, const struct canvass_vote *vote) {
    for (uint32_t i = 0; i < canvass->count; i++)
        if (member_set_has(&vote->rivals, i) &&
            member_set_count(&canvass->votes[i].rivals) <= member_set_count(&vote->rivals))
            return false;
    return true;
}

const struct trust *canvass_winner(const struct canvass *canvass, bool *ret_is_sure) {
    const struct canvass_vote *best = NULL;
    bool is_split = false;
    uint32_t backers = 0;
    for (uint32_t i = 0; i < canvass->count; i++) is_split |= member_set_count(&canvass->votes[i].rivals) > 0;
    for (const struct canvass_vote *vote = canvass->votes; vote < canvass->votes + canvass->count; vote++) {
        if (!vote->is_cast || (is_split && member_set_count(&vote->rivals) == 0) ||
            !canvass_beats_rivals(canvass, vote))
            continue;
        if (best == NULL || vote->trust.height > best->trust.height) best = vote;
    }
    for (uint32_t i = 0; best != NULL && i < canvass->count; i++)
        backers += canvass->votes[i].is_cast && !member_set_has(&best->rivals, i) &&
                   canvass->votes[i].trust.newest.epoch == best->trust.newest.epoch;
    *ret_is_sure = 2 * backers > canvass->count;
    return best != NULL ? &best->trust : NULL;
}

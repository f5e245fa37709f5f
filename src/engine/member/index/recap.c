/* The recap (index/recap.h). */
#include "index/recap.h"

#include "index/edition.h"
#include "index/index.h"

/* Leaves in one turn of the loop. */
enum { RECAP_PORTION = 512 };
/* What was published may have had the confidence of an earlier edition, and a revocation needs at least as much. */
enum { RECAP_CONFIDENCE = 99 };

void recap_begin(struct index *index) {
    struct recap *recap = &index->publisher.recap;
    struct sidecar *collection = &index->publisher.collection;
    struct checkpoint checkpoint;
    if (recap->is_final) return;
    if (!recap->has_begun) recap->top = collection_height(collection);
    recap->started_us = num_min_u64(recap->started_us, index_now(index).wall_us);
    machine_checkpoint(index_machine(index), &checkpoint);
    collection_clear_marks(collection);
    *recap = (struct recap){.started_us = recap->started_us,
                            .has_begun = true,
                            .floor = recap->top,
                            .top = num_max_u64(recap->top, index->certified_height),
                            .leaf = checkpoint.size};
}

/* Its origin is the floor, so that the question's current verdict still counts as news. Takes the reference. */
static void recap_revoke(struct index *index, const char *question, json_t *edition) {
    uint64_t now_us = index_now(index).wall_us;
    edition_raise(edition, RECAP_CONFIDENCE);
    edition_revoke(edition, now_us, json_string("Revoked: this verdict has ended."));
    collection_add(&index->publisher.collection, edition,
                   (struct collection_origin){question, index->publisher.recap.floor}, now_us);
    json_decref(edition);
}

/* A threat that began above the floor has also ended whatever edition the file holds. */
static void recap_take_threat(struct index *index, const char *question, const struct record_belief *belief,
                              bool has_ended) {
    struct sidecar *collection = &index->publisher.collection;
    uint64_t height;
    json_t *published = collection_latest(collection, question, &height);
    if (edition_is_live(published) && height < belief->verdict_height)
        recap_revoke(index, question, json_incref(published));
    json_decref(published);
    if (!has_ended) return;
    json_t *edition = edition_of(index_machine(index), belief, 0);
    struct collection_filter same = {.ids = json_string_value(json_object_get(edition, "id"))};
    if (!collection_select(collection, &same, 0, NULL, NULL)) recap_revoke(index, question, json_incref(edition));
    json_decref(edition);
}

static bool recap_is_recent(const struct index *index, uint64_t time_us) {
    return time_us + 2 * EDITION_PERIOD_MAX_US > index_now(index).wall_us;
}

/* Only standing verdicts end. A question is marked while the verdict that was read last is recent. */
static void recap_take_verdict(struct index *index, const struct record_belief *belief) {
    struct recap *recap = &index->publisher.recap;
    char question[COLLECTION_QUESTION_BYTES];
    if (belief->about.lifetime_us == 0 || belief->verdict_height <= recap->floor ||
        belief->verdict_height > recap->top)
        return;
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    bool is_recent = recap_is_recent(index, belief->verdict_time_us);
    bool has_ended = collection_mark(&index->publisher.collection, question, is_recent);
    recap->pending = recap->pending + is_recent - has_ended;
    if (belief->verdict_time_us < recap->started_us && edition_is_threat(belief, &index->filter))
        recap_take_threat(index, question, belief, has_ended);
}

/* False if nothing before it matters. */
static bool recap_take_leaf(struct index *index, struct slice leaf) {
    struct recap *recap = &index->publisher.recap;
    struct record_belief belief;
    struct record_state state;
    enum record_kind kind;
    if (record_belief_read(leaf, &kind, &belief) == STATUS_OK) recap_take_verdict(index, &belief);
    if (record_state_read(leaf, &state) != STATUS_OK) return true;
    recap->is_final |= state.height <= recap->top && state.time_us >= recap->started_us;
    return state.height > recap->floor && (recap->pending > 0 || recap_is_recent(index, state.time_us));
}

/* A log that was pruned, or that begins with a snapshot, ends the round early. */
bool recap_step(struct index *index) {
    struct recap *recap = &index->publisher.recap;
    for (unsigned read = 0; read < RECAP_PORTION && recap->leaf > 0; read++) {
        struct slice leaf;
        if (index->source.leaf(index->source.context, --recap->leaf, &leaf) != STATUS_OK ||
            !recap_take_leaf(index, leaf))
            recap->leaf = 0;
    }
    return recap->leaf == 0;
}

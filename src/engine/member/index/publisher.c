/* From certified verdicts to indicators and their revocations (index/publisher.h). */
#include "index/publisher.h"

#include <inttypes.h>

#include "api/form.h"
#include "base/check.h"
#include "index/edition.h"
#include "index/index.h"

/* Verdicts in one turn of the loop, and in one commit. */
enum { PUBLISHER_PORTION = 128 };
/* Looking for renewals reads every indicator in force, so not every poll does. */
#define PUBLISHER_RENEW_EVERY_US (EDITION_PERIOD_MIN_US / 4)

/* The verdict as the log has it, which is the same at every member however the evidence has moved since. A member
 * that started from a snapshot may lack that leaf, and takes the current belief; the snapshot has certified it. */
static bool publisher_read_verdict(struct index *index, const struct question_id *id,
                                   struct record_belief *ret_belief, bool *ret_is_certified) {
    const struct index_source *source = &index->source;
    struct index_question question;
    enum record_kind kind;
    struct slice leaf;
    if (!index_look(index, id, &question)) return false;
    bool is_logged = source->leaf(source->context, question.verdict_leaf, &leaf) == STATUS_OK &&
                     record_belief_read(leaf, &kind, ret_belief) == STATUS_OK;
    if (!is_logged) *ret_belief = question.belief;
    *ret_is_certified = ret_belief->height <= index->certified_height ||
                        (!is_logged && ret_belief->verdict_height <= index->publisher.start_height);
    if (ret_belief->about.lifetime_us == 0) ret_belief->verdict_time_us = question.ended_us;
    return true;
}

/* Takes the reference. */
static void publisher_add(struct index *index, json_t *object, struct collection_origin origin) {
    collection_add(&index->publisher.collection, object, origin, index_now(index).wall_us);
    json_decref(object);
}

/* Only what was a threat is ever revoked, so a harmless subject never appears at all. A ledger that was restored from a
 * backup can be behind the collection: its verdicts are old news. */
static void publisher_reconcile(struct index *index, const struct record_belief *belief, uint64_t height) {
    char question[COLLECTION_QUESTION_BYTES];
    const struct collection_origin origin = {question, height};
    uint64_t published_height = 0;
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    json_t *published = collection_latest(&index->publisher.collection, question, &published_height);
    bool is_live = edition_is_live(published);
    bool is_news = height > published_height && is_live != edition_is_threat(belief, &index->filter);
    if (is_news && is_live) {
        const char *why = belief->status == QUESTION_DECIDED ? "the group has decided otherwise"
                                                             : "the evidence no longer supports a verdict";
        edition_revoke(published, belief->verdict_time_us,
                       json_sprintf("Revoked at height %" PRIu64 ": %s.", belief->verdict_height, why));
        publisher_add(index, json_incref(published), origin);
    } else if (is_news) {
        json_t *edition = edition_of(index_machine(index), belief, index_now(index).wall_us);
        /* OpenCTI knows indicators by their pattern, so to it this is a version of the revoked one. */
        edition_raise(edition, json_integer_value(json_object_get(published, "confidence")));
        publisher_add(index, edition, origin);
    }
    json_decref(published);
}

/* The first pass goes on from the last one before the start, if the file is as that left it. */
static void publisher_resume(struct index *index) {
    struct publisher *publisher = &index->publisher;
    const struct store_published *published = &index->store.position.published;
    if (publisher->passes > 0 || collection_newest_us(&publisher->collection) != published->added_us) return;
    publisher->done_height = published->height;
    publisher->renewed_us = published->renewed_us;
}

static void publisher_begin_pass(struct index *index) {
    struct publisher *publisher = &index->publisher;
    const struct machine *machine = index_machine(index);
    uint64_t now_us = index_now(index).wall_us;
    publisher_resume(index);
    publisher_add(index, edition_creator(machine, UINT64_MAX), (struct collection_origin){0});
    if (machine_genesis(machine)->after.height > 0)
        publisher_add(index, edition_creator(machine, 0), (struct collection_origin){0});
    publisher->pass_height = index->certified_height;
    publisher->is_in_pass = true;
    publisher->is_renewing = now_us - publisher->renewed_us >= PUBLISHER_RENEW_EVERY_US;
    if (publisher->is_renewing) publisher->renewed_us = now_us;
    publisher->after = (struct catalog_place){(int64_t)publisher->done_height, INT64_MAX};
    publisher->live[0] = '\0';
    publisher->is_trimming = false;
    trimming_free(&publisher->trimming);
    recap_begin(index);
}

/* A verdict without a certificate is left for a later pass. True at the end. */
static bool publisher_visit_verdicts(struct index *index) {
    struct publisher *publisher = &index->publisher;
    struct record_belief belief;
    struct catalog_row row;
    for (unsigned read = 0; read < PUBLISHER_PORTION; read++) {
        if (!catalog_next_verdict(&index->catalog, &publisher->after, &row))
            return store_failure(&index->store) == NULL;
        bool is_certified;
        if (!publisher_read_verdict(index, &row.id, &belief, &is_certified)) continue;
        if (is_certified)
            publisher_reconcile(index, &belief, (uint64_t)row.verdict_height);
        else
            publisher->pass_height = num_min_u64(publisher->pass_height, (uint64_t)row.verdict_height - 1);
    }
    return false;
}

/* A subject that was forgotten may be back, knowing nothing of its verdict. */
static bool publisher_is_forgotten(struct index *index, const struct question_id *id) {
    struct index_question question;
    enum status status = index_find(index, id, &question);
    if (status != STATUS_OK) return status == STATUS_UNKNOWN_QUESTION;
    return question.belief.topic.bytes > 0 && question.belief.verdict_height == 0;
}

/* Earlier releases published asked questions and had no filter, and the Public Suffix List grows. */
static bool publisher_is_left_out(struct index *index, const char *question) {
    struct index_question found;
    struct question_id id;
    return form_read_question(slice_of_text(question), &id) == STATUS_OK && index_look(index, &id, &found) &&
           (found.belief.topic.bytes == 0 ||
            (edition_is_threat(&found.belief, NULL) && !edition_is_threat(&found.belief, &index->filter)));
}

/* An indicator that an earlier release published without an end is in no danger of expiring, so it gets one only as the
 * group's own time goes on. */
static void publisher_renew(struct index *index, const char *question) {
    uint64_t height;
    json_t *published = collection_latest(&index->publisher.collection, question, &height);
    bool has_end = json_object_get(published, "valid_until") != NULL;
    uint64_t now_us = has_end ? index_now(index).wall_us : machine_time_us(index_machine(index));
    if (edition_is_live(published) && publisher_is_left_out(index, question)) {
        edition_revoke(published, index_now(index).wall_us,
                       json_string("Revoked: no block list should have this subject."));
        publisher_add(index, json_incref(published), (struct collection_origin){question, height});
    } else if (edition_is_live(published) && edition_renew(published, now_us)) {
        (void)edition_renew(published, index_now(index).wall_us);
        publisher_add(index, json_incref(published), (struct collection_origin){question, height});
    }
    json_decref(published);
}

/* Revokes the indicators of subjects that have left the state, once that is certified, and renews the others. True at
 * the end. */
static bool publisher_visit_published(struct index *index) {
    struct publisher *publisher = &index->publisher;
    uint64_t height = index->store.position.forgotten_height;
    struct record_belief lapse = {.verdict_height = height, .verdict_time_us = machine_time_us(index_machine(index))};
    bool has_forgotten = height > publisher->done_height && height <= index->certified_height;
    if (!has_forgotten && !publisher->is_renewing) return true;
    for (unsigned read = 0; read < PUBLISHER_PORTION; read++) {
        if (!collection_next_live(&publisher->collection, publisher->live)) return true;
        if (has_forgotten && form_read_question(slice_of_text(publisher->live), &lapse.question) == STATUS_OK &&
            publisher_is_forgotten(index, &lapse.question))
            publisher_reconcile(index, &lapse, height);
        if (publisher->is_renewing) publisher_renew(index, publisher->live);
    }
    return false;
}

/* Reading the lists is needless while neither they nor the collection have changed. */
static bool publisher_begin_trimming(struct index *index) {
    struct publisher *publisher = &index->publisher;
    uint64_t height = machine_height(index_machine(index));
    publisher->is_trimming = height != publisher->trimmed_height ||
                             collection_newest_us(&publisher->collection) != index->store.position.published.added_us;
    publisher->trimmed_height = height;
    return publisher->is_trimming;
}

static bool publisher_portion(struct index *index) {
    if (!index->publisher.is_in_pass) publisher_begin_pass(index);
    if (index->publisher.is_trimming) return trimming_step(index);
    if (!follow_reach_lists(index, num_max_u64(index->publisher.pass_height, index->publisher.start_height),
                            CATALOG_BY_VERDICT))
        return false;
    return recap_step(index) && publisher_visit_verdicts(index) && publisher_visit_published(index) &&
           !publisher_begin_trimming(index);
}

/* A member that has lost its past may have had subscribers, and the file then remembers that. If its log is incomplete,
 * only the state tells the ids of what they hold, and only until the verdicts turn. So those are published at once. */
static void publisher_look_back(struct index *index) {
    struct publisher *publisher = &index->publisher;
    uint64_t inherited = machine_genesis(index_machine(index))->after.height;
    bool is_just_founded = inherited > 0 && publisher->start_height <= inherited + 1;
    struct replica_status status;
    struct slice leaf;
    replica_status(index_replica(index), &status);
    if ((status.forgetful || is_just_founded) && index_has_room(index)) {
        (void)sidecar_begin(&publisher->collection);
        (void)sidecar_commit(&publisher->collection);
    }
    if (publisher->start_height > 0 && sidecar_exists(&publisher->collection) &&
        index->source.leaf(index->source.context, 1, &leaf) != STATUS_OK)
        (void)publisher_request(publisher);
}

bool publisher_step(struct index *index) {
    struct publisher *publisher = &index->publisher;
    if (!publisher->has_stepped) publisher_look_back(index);
    publisher->has_stepped = true;
    if (publisher->passes == publisher->passes_wanted) return false;
    /* Leave the remaining disk space to the ledger. */
    if (!index_has_room(index)) (void)sidecar_check(&publisher->collection, SQLITE_FULL);
    bool is_done = sidecar_begin(&publisher->collection) && publisher_portion(index);
    bool is_kept = sidecar_commit(&publisher->collection);
    if (is_kept && !is_done) return true;
    publisher->is_in_pass = false;
    publisher->done_height = publisher->pass_height;
    if (is_kept)
        index->store.position.published = (struct store_published){collection_newest_us(&publisher->collection),
                                                                   publisher->done_height, publisher->renewed_us};
    index->follower.is_dirty = true;
    publisher->passes = is_kept ? publisher->passes + 1 : publisher->passes_wanted;
    return publisher->passes < publisher->passes_wanted;
}

void publisher_start_over(struct index *index) {
    index->publisher.done_height = index->store.position.published.height = index->publisher.trimmed_height = 0;
    index->publisher.is_in_pass = false;
}

/* After a failure the file may have been replaced, so everything is compared again. */
uint64_t publisher_request(struct publisher *publisher) {
    if (publisher->collection.error != SQLITE_OK) {
        sidecar_close(&publisher->collection);
        publisher->done_height = publisher->renewed_us = publisher->trimmed_height = 0;
        publisher->recap = (struct recap){.started_us = UINT64_MAX};
        publisher->is_in_pass = false;
    }
    publisher->passes_wanted =
        num_max_u64(publisher->passes_wanted, publisher->passes + (publisher->is_in_pass ? 2 : 1));
    return publisher->passes_wanted;
}

void publisher_start(struct index *index) {
    index->publisher.start_height = machine_height(index_machine(index));
    index->publisher.recap.started_us = index_now(index).wall_us;
    bytes_to_hex(machine_chain(index_machine(index))->bytes, HASH_BYTES, index->publisher.chain);
}

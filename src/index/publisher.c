/* From certified verdicts to indicators and their revocations (index/publisher.h). */
#include "index/publisher.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/form.h"
#include "api/render.h"
#include "base/check.h"
#include "codec/rfc3339.h"
#include "exchange/indicator.h"
#include "index/index.h"
#include "machine/topic_reads.h"

/* Verdicts in one turn of the loop, and in one commit. */
enum { PUBLISHER_PORTION = 128 };
/* STIX tells versions apart by milliseconds. */
enum { PUBLISHER_VERSION_STEP_US = 1000 };

static const struct indicator_options publisher_options;

/* The verdict as the log has it, which is the same at every member however the evidence has moved since. A member
 * that started from a snapshot may lack that leaf, and takes the current belief. */
static bool publisher_read_verdict(struct index *index, const struct question_id *id,
                                   struct record_belief *ret_belief) {
    const struct index_source *source = &index->source;
    struct index_question question;
    enum record_kind kind;
    struct slice leaf;
    if (!index_look(index, id, &question)) return false;
    if (source->leaf(source->context, question.verdict_leaf, &leaf) != STATUS_OK ||
        record_belief_read(leaf, &kind, ret_belief) != STATUS_OK)
        *ret_belief = question.belief;
    if (ret_belief->about.lifetime_us == 0) ret_belief->verdict_time_us = question.ended_us;
    return true;
}

static void publisher_describe(const struct record_belief *belief, struct indicator_verdict *verdict) {
    verdict->title = belief->title;
    verdict->subject = belief->about.subject;
    verdict->hypotheses_count = belief->hypotheses_count;
    memcpy(verdict->hypotheses, belief->hypotheses, belief->hypotheses_count * sizeof belief->hypotheses[0]);
    render_posterior(belief, verdict->posterior);
    verdict->is_decided = belief->status == QUESTION_DECIDED;
    verdict->flip_margin = belief->flip_margin;
    verdict->contributors = belief->contributors;
    verdict->height = belief->height;
}

/* Revocation is permanent (STIX 2.1, 3.6), so a verdict that comes back needs another id: its height is part of it. */
static json_t *publisher_indicator(const struct indicator_verdict *verdict, const struct record_belief *belief) {
    char edition[24], id[INDICATOR_ID_BYTES];
    (void)snprintf(edition, sizeof edition, "%" PRIu64, belief->verdict_height);
    indicator_id("indicator", verdict->chain, verdict->question, edition, id);
    const struct indicator_version version = {
        .id = id, .created_us = belief->verdict_time_us, .modified_us = belief->verdict_time_us};
    return indicator_of(verdict, &publisher_options, &version);
}

/* Some consumers look at "revoked" and others at "valid_until", so both are set. Returns a new reference. */
static json_t *publisher_revocation(json_t *indicator, const struct record_belief *belief) {
    const char *why = belief->status == QUESTION_DECIDED ? "the group has decided otherwise"
                                                         : "the evidence no longer supports a verdict";
    char time[RFC3339_BYTES];
    rfc3339_put(num_max_u64(belief->verdict_time_us, collection_version_us(indicator) + PUBLISHER_VERSION_STEP_US),
                RFC3339_MILLIS, time);
    json_t *changes =
        json_pack("{s:s, s:s, s:b, s:i, s:o}", "modified", time, "valid_until", time, "revoked", true, "confidence",
                  0, "description", json_sprintf("Revoked at height %" PRIu64 ": %s.", belief->verdict_height, why));
    MUST(json_object_update_new(indicator, changes));
    return json_incref(indicator);
}

/* Only what was published as a threat is ever revoked, so a harmless subject never appears at all. A ledger that was
 * restored from a backup can be behind the collection: its verdicts are old news. */
static void publisher_reconcile(struct index *index, const struct record_belief *belief, uint64_t height) {
    struct publisher *publisher = &index->publisher;
    char question[2 * QUESTION_ID_BYTES + 1] = "";
    struct indicator_verdict verdict = {.chain = publisher->chain, .question = question};
    uint64_t published_height = 0;
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    publisher_describe(belief, &verdict);
    struct machine_topic topic;
    if (belief->topic.bytes > 0 && machine_find_topic(index_machine(index), belief->topic, &topic) == STATUS_OK)
        verdict.marking = marking_names[topic.record.terms.marking];
    json_t *published = collection_latest(&publisher->collection, question, &published_height);
    bool is_live = published != NULL && !json_is_true(json_object_get(published, "revoked"));
    bool fits = verdict.is_decided && indicator_judge(&verdict, &publisher_options) == INDICATOR_FITS;
    if (height > published_height && is_live != fits) {
        json_t *object = is_live ? publisher_revocation(published, belief) : publisher_indicator(&verdict, belief);
        collection_add(&publisher->collection, object, (struct collection_origin){question, height},
                       index_now(index).wall_us);
        json_decref(object);
    }
    json_decref(published);
}

static void publisher_begin_pass(struct index *index) {
    struct publisher *publisher = &index->publisher;
    json_t *identity = indicator_identity(publisher->chain);
    collection_add(&publisher->collection, identity, (struct collection_origin){0}, index_now(index).wall_us);
    json_decref(identity);
    publisher->pass_height = index->certified_height;
    publisher->is_in_pass = true;
    publisher->after = (struct catalog_place){(int64_t)publisher->done_height, INT64_MAX};
    publisher->live[0] = '\0';
}

/* A verdict without a certificate is left for a later pass. True at the end. */
static bool publisher_visit_verdicts(struct index *index) {
    struct publisher *publisher = &index->publisher;
    struct record_belief belief;
    struct catalog_row row;
    for (unsigned read = 0; read < PUBLISHER_PORTION; read++) {
        if (!catalog_next_verdict(&index->catalog, &publisher->after, &row))
            return store_failure(&index->store) == NULL;
        if (!publisher_read_verdict(index, &row.id, &belief)) continue;
        if (belief.height <= index->certified_height)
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

/* Revokes the indicators of subjects that have left the state, once that is certified. True at the end. */
static bool publisher_visit_published(struct index *index) {
    struct publisher *publisher = &index->publisher;
    const struct machine *machine = index_machine(index);
    uint64_t height = publisher->forgotten_height;
    struct record_belief lapse = {.verdict_height = height, .verdict_time_us = machine_time_us(machine)};
    if (height <= publisher->done_height || height > index->certified_height) return true;
    for (unsigned read = 0; read < PUBLISHER_PORTION; read++) {
        if (!collection_next_live(&publisher->collection, publisher->live)) return true;
        if (form_read_question(slice_of_text(publisher->live), &lapse.question) == STATUS_OK &&
            publisher_is_forgotten(index, &lapse.question))
            publisher_reconcile(index, &lapse, height);
    }
    return false;
}

static bool publisher_portion(struct index *index) {
    if (!index->publisher.is_in_pass) publisher_begin_pass(index);
    if (!follow_reach(index, index->publisher.pass_height, CATALOG_BY_VERDICT)) return false;
    return publisher_visit_verdicts(index) && publisher_visit_published(index);
}

bool publisher_step(struct index *index) {
    struct publisher *publisher = &index->publisher;
    if (publisher->passes == publisher->passes_wanted) return false;
    /* Leave the remaining disk space to the ledger. */
    if (!index_has_room(index)) (void)sidecar_check(&publisher->collection, SQLITE_FULL);
    bool is_done = sidecar_begin(&publisher->collection) && publisher_portion(index);
    bool is_kept = sidecar_commit(&publisher->collection);
    if (is_kept && !is_done) return true;
    publisher->is_in_pass = false;
    publisher->done_height = publisher->pass_height;
    publisher->passes = is_kept ? publisher->passes + 1 : publisher->passes_wanted;
    return publisher->passes < publisher->passes_wanted;
}

/* After a failure the file may have been replaced, so everything is compared again. */
uint64_t publisher_request(struct publisher *publisher) {
    if (publisher->collection.error != SQLITE_OK) {
        sidecar_close(&publisher->collection);
        publisher->done_height = 0;
        publisher->is_in_pass = false;
    }
    publisher->passes_wanted =
        num_max_u64(publisher->passes_wanted, publisher->passes + (publisher->is_in_pass ? 2 : 1));
    return publisher->passes_wanted;
}

void publisher_start(struct index *index) {
    if (machine_roster(index_machine(index))->rules >= RULES_TOPICS)
        index->publisher.forgotten_height = machine_height(index_machine(index));
    bytes_to_hex(machine_chain(index_machine(index))->bytes, HASH_BYTES, index->publisher.chain);
}

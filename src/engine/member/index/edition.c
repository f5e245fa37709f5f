/* Editions (index/edition.h). */
#include "index/edition.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/render.h"
#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "machine/topic_reads.h"
#include "publish/indicator.h"

/* STIX tells versions apart by milliseconds. */
enum { EDITION_STEP_US = 1000 };

static const struct indicator_options edition_options;

static struct indicator_verdict edition_describe(const struct record_belief *belief) {
    struct indicator_verdict verdict = {.title = belief->title,
                                        .subject = belief->about.subject,
                                        .hypotheses_count = belief->hypotheses_count,
                                        .is_decided = true,
                                        .flip_margin = belief->flip_margin,
                                        .contributors = belief->contributors,
                                        .height = belief->height};
    memcpy(verdict.hypotheses, belief->hypotheses, belief->hypotheses_count * sizeof belief->hypotheses[0]);
    render_posterior(belief, verdict.posterior);
    return verdict;
}

bool edition_is_threat(const struct record_belief *belief, struct filter *filter) {
    if (belief->status != QUESTION_DECIDED || belief->topic.bytes == 0 || record_belief_is_round(belief))
        return false;
    struct indicator_verdict verdict = edition_describe(belief);
    verdict.filter = filter;
    return indicator_judge(&verdict, &edition_options) == INDICATOR_FITS;
}

/* A successor keeps the ids under which subscribers know its predecessor's verdicts. */
static void edition_chain(const struct machine *machine, uint64_t height, char ret_chain[2 * HASH_BYTES + 1]) {
    const struct predecessor *after = &machine_genesis(machine)->after;
    bool is_inherited = after->height > 0 && height <= after->height;
    bytes_to_hex((is_inherited ? &after->chain : machine_chain(machine))->bytes, HASH_BYTES, ret_chain);
}

json_t *edition_creator(const struct machine *machine, uint64_t height) {
    char chain[2 * HASH_BYTES + 1];
    edition_chain(machine, height, chain);
    return indicator_identity(chain);
}

/* The topic may have ended, and its marking with it. */
static const char *edition_marking(const struct machine *machine, struct slice name) {
    struct machine_topic topic;
    if (name.bytes == 0) return NULL;
    return marking_names[machine_find_topic(machine, name, &topic) == STATUS_OK ? topic.record.terms.marking
                                                                                : MARKING_RED];
}

json_t *edition_of(const struct machine *machine, const struct record_belief *belief, uint64_t now_us) {
    char chain[2 * HASH_BYTES + 1], question[2 * QUESTION_ID_BYTES + 1], edition[24], id[INDICATOR_ID_BYTES];
    struct indicator_verdict verdict = edition_describe(belief);
    uint64_t lifetime_us = belief->about.lifetime_us > 0 ? belief->about.lifetime_us : UINT64_MAX;
    uint64_t period_us = num_min_u64(num_max_u64(lifetime_us / 2, EDITION_PERIOD_MIN_US), EDITION_PERIOD_MAX_US);
    edition_chain(machine, belief->verdict_height > 0 ? belief->verdict_height : belief->height, chain);
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    verdict.chain = chain;
    verdict.question = question;
    verdict.marking = edition_marking(machine, belief->topic);
    (void)snprintf(edition, sizeof edition, "%" PRIu64, belief->verdict_height);
    indicator_id("indicator", chain, question, edition, id);
    const struct indicator_version version = {.id = id,
                                              .created_us = belief->verdict_time_us,
                                              .modified_us = belief->verdict_time_us,
                                              .valid_until_us = belief->verdict_time_us +
                                                                2 * (period_us - period_us % EDITION_STEP_US)};
    json_t *indicator = indicator_of(&verdict, &edition_options, &version);
    (void)edition_renew(indicator, now_us);
    return indicator;
}

json_t *edition_anew(const struct machine *machine, const struct record_belief *belief, uint64_t now_us) {
    char time[24], id[INDICATOR_ID_BYTES];
    json_t *edition = edition_of(machine, belief, now_us);
    (void)snprintf(time, sizeof time, "%" PRIu64, now_us);
    indicator_id("indicator", json_string_value(json_object_get(edition, "id")), "", time, id);
    MUST(json_object_set_new(edition, "id", json_string(id)));
    MUST(json_object_del(edition, "pattern"));
    return edition;
}

bool edition_is_live(const json_t *edition) {
    return edition != NULL && !json_is_true(json_object_get(edition, "revoked"));
}

/* 0 if it is missing. */
static uint64_t edition_time(const json_t *edition, const char *key) {
    const char *text = json_string_value(json_object_get(edition, key));
    uint64_t time_us;
    return text != NULL && rfc3339_read_utc(slice_of_text(text), &time_us) == STATUS_OK ? time_us : 0;
}

static void edition_set_time(json_t *edition, const char *key, uint64_t time_us) {
    char text[RFC3339_BYTES];
    rfc3339_put(time_us, RFC3339_MILLIS, text);
    MUST(json_object_set_new(edition, key, json_string(text)));
}

/* Periods count from the verdict, so that members agree on them whenever they are asked. */
bool edition_renew(json_t *edition, uint64_t now_us) {
    uint64_t created_us = edition_time(edition, "created"), modified_us = edition_time(edition, "modified");
    uint64_t until_us = edition_time(edition, "valid_until");
    uint64_t period_us = until_us > modified_us + 1 ? (until_us - modified_us) / 2 : EDITION_PERIOD_MAX_US;
    if (now_us < num_max_u64(created_us, modified_us) + period_us) return false;
    modified_us = now_us - (now_us - created_us) % period_us;
    edition_set_time(edition, "modified", modified_us);
    edition_set_time(edition, "valid_until", modified_us + 2 * period_us);
    return true;
}

/* Some consumers look at "revoked" and others at "valid_until", so both are set. The confidence stays, because OpenCTI
 * ignores a version that has less than the one it holds. */
void edition_revoke(json_t *edition, uint64_t time_us, json_t *description) {
    time_us = num_max_u64(time_us, edition_time(edition, "modified") + EDITION_STEP_US);
    edition_set_time(edition, "modified", time_us);
    edition_set_time(edition, "valid_until", time_us);
    MUST(json_object_set_new(edition, "revoked", json_true()));
    MUST(json_object_set_new(edition, "description", description));
}

/* Its validity keeps its length, from which renewals take their period. */
bool edition_trim(json_t *edition, const char *pattern, uint64_t now_us) {
    const char *old = json_string_value(json_object_get(edition, "pattern"));
    uint64_t modified_us = edition_time(edition, "modified"), until_us = edition_time(edition, "valid_until");
    if (old != NULL && strcmp(old, pattern) == 0) return false;
    if (pattern[0] == '\0') {
        edition_revoke(edition, now_us, json_string("Revoked: the list frees all of this network."));
        return true;
    }
    now_us = num_max_u64(now_us, modified_us + EDITION_STEP_US);
    edition_set_time(edition, "modified", now_us);
    if (until_us > modified_us) edition_set_time(edition, "valid_until", now_us + (until_us - modified_us));
    MUST(json_object_set_new(edition, "pattern", json_string(pattern)));
    return true;
}

void edition_raise(json_t *edition, json_int_t confidence) {
    if (confidence > json_integer_value(json_object_get(edition, "confidence")))
        MUST(json_object_set_new(edition, "confidence", json_integer(confidence)));
}

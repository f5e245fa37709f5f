#include "cmd/verify/shown.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

#include "base/check.h"
#include "belief/questions/promise_words.h"
#include "cli/command.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/promise_view.h"
#include "cmd/ask/terms_view.h"
#include "cmd/rounds/case_view.h"
#include "cmd/verify/doubts.h"
#include "cmd/verify/signers.h"
#include "cmd/verify/track_shown.h"
#include "codec/rfc3339.h"
#include "publish/blocklist.h"
#include "publish/promise.h"
#include "publish/terms.h"
#include "verifier/accuracy.h"
#include "verifier/support.h"

/* 1 with 12 fractional bits (wire/questions/calibrated.h). */
#define Q12_ONE 4096.0
#define NAT     1e9

const char *shown_text(struct slice text, char *buffer, size_t bytes) {
    (void)snprintf(buffer, bytes, "%.*s", (int)text.bytes, (const char *)text.data);
    screen_clean(buffer);
    return buffer;
}

double shown_probability(const struct record_belief *belief) {
    double sum = 0;
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) sum += exp((double)belief->log_odds[i] / NAT);
    return 1 / sum;
}

json_t *shown_string(struct slice text) {
    return text.bytes > 0 ? json_stringn((const char *)text.data, text.bytes) : json_null();
}

/* As text, so that nothing rounds it; null for an unbounded end. */
static json_t *shown_amount(const struct record_belief *belief, int64_t amount) {
    uint8_t bytes[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (amount == INT64_MIN || amount == INT64_MAX) return json_null();
    about_put_value(&writer, &belief->about, amount);
    return shown_string(writer_slice(&writer));
}

/* Takes over the text. */
json_t *shown_parsed(struct text *text) {
    json_t *json = json_loadb(text->data, text->bytes, 0, NULL);
    CHECK(json != NULL);
    text_free(text);
    return json;
}

json_t *shown_strings(const struct slice *texts, uint32_t count) {
    json_t *strings = json_array();
    for (uint32_t i = 0; i < count; i++) MUST(json_array_append_new(strings, shown_string(texts[i])));
    return strings;
}

/* The whole posterior and any promise, as the API has them. */
static json_t *shown_belief(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    struct text text = {0};
    text_format(&text, "{\"mode\": \"%s\", \"status\": \"%s\", \"posterior\": ", question_mode_name(belief->mode),
                render_status_name(belief->status));
    promise_render_posterior(&text, belief->log_odds, belief->hypotheses_count);
    if (record_capped(belief) > 0) text_format(&text, ", \"capped\": %u", record_capped(belief));
    promise_render(&text, belief, &result->roster);
    text_put_text(&text, "}");
    json_t *json = shown_parsed(&text);
    MUST(json_object_set_new(json, "hypotheses", shown_strings(belief->hypotheses, belief->hypotheses_count)));
    return json;
}

/* As the API has them; null for a record from before rules 5. */
static json_t *shown_terms(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    struct text text = {0};
    if (belief->has_terms)
        terms_render(&text, &belief->terms, belief->hypotheses_count, &belief->about);
    else if (result->has_topic)
        terms_render(&text, &result->topic.terms.terms, result->topic.terms.hypotheses_count, NULL);
    else
        return json_null();
    return shown_parsed(&text);
}

/* Null before rules 6, and outside lists. */
static json_t *shown_count(const struct verify_result *result, uint32_t count) {
    return result->topic.witnesses > 0 ? json_integer(count) : json_null();
}

static void shown_add_witnesses(json_t *json, const struct verify_result *result) {
    if (!result->has_topic || !topic_is_list(&result->topic.terms)) return;
    MUST(json_object_update_new(json, json_pack("{s:b, s:o, s:o}", "covers", record_topic_has_covers(&result->topic),
                                                "witnesses_wanted", shown_count(result, result->topic.witnesses),
                                                "withstands", shown_count(result, verify_withstands(result)))));
    if (result->claim == CLAIM_ABSENCE)
        MUST(json_object_set_new(json, "freed_by", shown_string(result->entry.subject)));
    else
        MUST(json_object_set_new(json, "witnesses", shown_count(result, verify_witnesses(result))));
}

static void shown_add_claim(json_t *json, const struct verify_result *result) {
    static const char *const claims[] = {[CLAIM_LEAF] = "belief",
                                         [CLAIM_SUBJECT] = "belief",
                                         [CLAIM_ABSENCE] = "absence",
                                         [CLAIM_LIST] = "list",
                                         [CLAIM_TABLE] = "table"};
    char time[RFC3339_BYTES];
    json_t *more = json_pack("{s:s, s:o, s:o, s:s?, s:o, s:s}", "claim", claims[result->claim], "subject",
                             shown_string(result->subject), "topic", shown_string(result->topic_name), "marking",
                             result->has_topic ? marking_names[result->topic.terms.marking] : NULL, "terms",
                             shown_terms(result), "as_of", rfc3339_put(result->as_of_us, RFC3339_MICROS, time));
    MUST(json_object_update_new(json, more));
    shown_add_witnesses(json, result);
}

static void shown_print_terms(const struct verify_result *result) {
    enum question_mode mode = verify_has_belief(result) ? result->belief.mode : result->topic.terms.mode;
    json_t *owner = json_pack("{s:s, s:o, s:o}", "mode", question_mode_name(mode), "topic",
                              shown_string(result->topic_name), "terms", shown_terms(result));
    if (verify_has_belief(result) && result->belief.about.is_number)
        MUST(json_object_set_new(
            owner, "number",
            json_pack("{s:o}", "tolerance", shown_amount(&result->belief, result->belief.tolerance))));
    if (record_is_ownerless(&result->belief))
        MUST(json_object_set_new(owner, "promise", json_pack("{s:b}", "ownerless", true)));
    terms_view_print(owner);
    json_decref(owner);
}

static void shown_print_list_terms(const struct verify_result *result) {
    const struct record_topic *topic = &result->topic;
    (void)printf("  Terms: an entry takes %u of %u members, %s, and a member may hold back %u entries.\n",
                 topic->witnesses, roster_heads(&result->roster),
                 record_topic_has_covers(topic) ? "covers count" : "covers don't count",
                 list_terms_objections(&topic->terms.list));
}

static void shown_print_claim(const struct verify_result *result) {
    char time[RFC3339_BYTES];
    char subject[SUBJECT_BYTES_MAX + 1];
    if (verify_has_belief(result) && result->subject.bytes > 0 && !slice_equal(result->subject, result->belief.title))
        (void)printf("  about %s\n", shown_text(result->subject, subject, sizeof subject));
    if (result->topic_name.bytes > 0)
        (void)printf("  topic %.*s%s%s\n", (int)result->topic_name.bytes, (const char *)result->topic_name.data,
                     result->has_topic ? ", " : "",
                     result->has_topic ? blocklist_marking(result->topic.terms.marking) : "");
    if (!record_belief_is_tracked(&result->belief))
        (result->topic.witnesses > 0 ? shown_print_list_terms : shown_print_terms)(result);
    const uint64_t ended_us = result->belief.about.lifetime_us == 0 ? record_verdict_time_us(&result->belief) : 0;
    if (ended_us > 0)
        (void)printf("  ended at %s\n", rfc3339_put(ended_us, RFC3339_SECONDS, time));
    else if (result->as_of_us < result->state.time_us && result->as_of_us != result->belief.observed_us &&
             !record_belief_is_case(&result->belief))
        (void)printf("  known to hold only up to %s\n", rfc3339_put(result->as_of_us, RFC3339_MICROS, time));
}

static json_t *skills_json(const struct verify_result *result) {
    json_t *skills = json_array();
    for (uint32_t m = 0; m < result->calibration.members; m++) {
        const struct record_skill *skill = &result->calibration.skills[m];
        if (!roster_has(&result->roster, m)) continue;
        json_t *json = json_pack("{s:s, s:i, s:f, s:i, s:b}", "name", result->roster.names[m], "reports",
                                 (int)skill->reports, "skill", (double)skill->skill / Q12_ONE, "group",
                                 (int)skill->group, "discounted", skill->discounted);
        CHECK(json != NULL);
        MUST(json_array_append_new(skills, json));
    }
    return skills;
}

static void print_calibration_json(const struct verify_result *result) {
    const struct record_calibration *calibration = &result->calibration;
    char family[FAMILY_BYTES_MAX + 1];
    char results[2 * HASH_BYTES + 1];
    bytes_to_hex(calibration->results.bytes, HASH_BYTES, results);
    json_t *json =
        json_pack("{s:b, s:s, s:i, s:i, s:i, s:i, s:b, s:b, s:I, s:s, s:o}", "ok", 1, "family",
                  shown_text(calibration->family, family, sizeof family), "labels", (int)calibration->labels,
                  "questions", (int)calibration->questions, "decided", (int)calibration->decided, "canaries",
                  (int)calibration->canaries, "leak", calibration->leak, "alarm", calibration->alarm, "version",
                  (json_int_t)calibration->version, "results", results, "skills", skills_json(result));
    signers_add(json, result);
    command_print_json(json, 0);
}

/* Adds the fields of a numeric verdict, whose probability is given as 0. */
static void verify_add_number(json_t *json, const struct record_belief *belief) {
    char unit[UNIT_BYTES_MAX + 1], time[RFC3339_BYTES];
    if (!belief->about.is_number) return;
    rfc3339_put(belief->observed_us, RFC3339_MICROS, time);
    MUST(json_object_set_new(json, "observed_at", belief->observed_us > 0 ? json_string(time) : json_null()));
    MUST(json_object_del(json, "probability"));
    bool has_range = belief->contributors > 0;
    MUST(json_object_set_new(json, "tolerance", shown_amount(belief, belief->tolerance)));
    MUST(json_object_set_new(json, "low", has_range ? shown_amount(belief, belief->live.low) : json_null()));
    MUST(json_object_set_new(json, "high", has_range ? shown_amount(belief, belief->live.high) : json_null()));
    MUST(json_object_set_new(json, "unit", json_string(shown_text(belief->about.unit, unit, sizeof unit))));
}

static json_t *shown_accuracy(struct measured_accuracy record) {
    return record.verdicts > 0 ? json_real((double)accuracy_bound(record) / ACCURACY_ONE) : json_null();
}

static bool shown_rests_on_minority(const struct verify_result *result) {
    return accuracy_rests_on_minority(verify_measured_accuracy(result), result->belief.support,
                                      roster_heads(&result->roster));
}

static void verify_print_json(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    char question[2 * QUESTION_ID_BYTES + 1];
    char title[TITLE_BYTES_MAX + 1];
    char top[HYPOTHESIS_BYTES_MAX + 1];
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    const char *name = shown_text(record_outcome(belief, value), top, sizeof top);
    json_t *json =
        json_pack("{s:b, s:s, s:s, s:s, s:s?, s:f, s:i}", "ok", 1, "question", question, "title",
                  shown_text(belief->title, title, sizeof title), "status", render_status_name(belief->status),
                  "outcome", belief->status == QUESTION_DECIDED ? name : NULL, "probability",
                  belief->about.is_number ? 0 : shown_probability(belief), "flip_margin", (int)belief->flip_margin);
    MUST(json_object_update_new(json, shown_belief(result)));
    verify_add_number(json, belief);
    MUST(json_object_set_new(json, "support", belief->has_terms ? json_integer(belief->support) : json_null()));
    MUST(json_object_set_new(json, "accuracy", shown_accuracy(verify_measured_accuracy(result))));
    if (verify_measured_accuracy(result).verdicts > 0)
        MUST(json_object_set_new(json, "rests_on_minority", json_boolean(shown_rests_on_minority(result))));
    MUST(json_object_set_new(json, "disputed", json_boolean(belief->is_disputed)));
    shown_add_claim(json, result);
    signers_add(json, result);
    command_print_json(json, 0);
}

static void print_calibration_report(const struct verify_result *result) {
    const struct record_calibration *calibration = &result->calibration;
    char text[FAMILY_BYTES_MAX + 1];
    char results[2 * HASH_BYTES + 1];
    bytes_to_hex(calibration->results.bytes, HASH_BYTES, results);
    (void)printf("OK  the calibration of the family %s\n", shown_text(calibration->family, text, sizeof text));
    (void)printf("  %u of %u questions decided, %u canaries%s%s\n", calibration->decided, calibration->questions,
                 calibration->canaries, calibration->leak ? ", LEAK" : "", calibration->alarm ? ", ALARM" : "");
    (void)printf("  skill:");
    for (uint32_t m = 0; m < calibration->members; m++) {
        if (!roster_has(&result->roster, m)) continue;
        (void)printf(" %s %+.2f", screen_name(result->roster.names[m]),
                     (double)calibration->skills[m].skill / Q12_ONE);
    }
    (void)printf("\n  labels under the root %s\n  " ACCURACY_OF_FAMILIES "\n", results);
    signers_print(result);
}

static void print_amount(const struct record_belief *belief, int64_t amount) {
    char unit[UNIT_BYTES_MAX + 1];
    uint8_t bytes[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    about_put_value(&writer, &belief->about, amount);
    (void)printf("%.*s%s%s", (int)writer.bytes, (const char *)bytes, belief->about.unit.bytes > 0 ? " " : "",
                 shown_text(belief->about.unit, unit, sizeof unit));
}

static void print_number(const struct record_belief *belief) {
    char time[RFC3339_BYTES];
    (void)printf("  %s: ", render_status_name(belief->status));
    print_amount(belief, belief->status == QUESTION_DECIDED ? belief->verdict : belief->value);
    bool is_loose = record_belief_is_round(belief) && belief->status != QUESTION_DECIDED;
    (void)printf(is_loose ? ", which is not known to the tolerance of " : ", within ");
    print_amount(belief, belief->tolerance);
    (void)putchar('\n');
    if (belief->observed_us > 0)
        (void)printf("  the reading is from %s\n", rfc3339_put(belief->observed_us, RFC3339_MICROS, time));
}

/* Its live interval, unlike a plain number's, leaves members out. */
static void shown_print_round(const struct record_belief *belief) {
    if (!record_belief_is_round(belief)) return;
    if (!belief->is_closed) (void)printf("  the round is still open, and has no verdict yet\n");
    if (!belief->about.is_number) {
        (void)printf("  %u votes counted, of %" PRIu64 " ballots cast\n", belief->contributors, belief->items);
        (void)puts("  " PROMISE_OF_PLAIN_JURY);
    } else if (belief->live.low != INT64_MIN) {
        (void)printf("  without any %u of the %u readings, it is between ", belief->live.members,
                     belief->contributors);
        print_amount(belief, belief->live.low);
        (void)printf(" and ");
        print_amount(belief, belief->live.high);
        (void)putchar('\n');
    }
}

static void print_leading(const struct record_belief *belief) {
    char text[HYPOTHESIS_BYTES_MAX + 1];
    double probability = shown_probability(belief);
    struct promise promise;
    if (belief->status != QUESTION_DECIDED && record_promise(belief, &promise) && promise.lead <= 0) {
        (void)printf("  %s: no answer leads\n", render_status_name(belief->status));
        return;
    }
    (void)printf("  %s: %s, probability %s%.6f\n", render_status_name(belief->status),
                 shown_text(belief->hypotheses[belief->top], text, sizeof text),
                 probability > SHOWN_MAX ? "above " : "", fmin(probability, SHOWN_MAX));
}

/* Warns that the verdict may have changed since. */
static void print_standing(const struct record_belief *belief) {
    char time[RFC3339_BYTES];
    if (belief->about.lifetime_us == 0 || belief->is_closed || record_belief_is_round(belief)) return;
    rfc3339_put(belief->verdict_time_us, RFC3339_MICROS, time);
    if (belief->verdict_height > 0)
        (void)printf("  the question stays open: this verdict has stood since %s, height %llu, and may change\n",
                     time, (unsigned long long)belief->verdict_height);
    else
        (void)printf("  the question stays open, and has had no verdict yet\n");
}

static void shown_print_support(const struct record_belief *belief) {
    char sentence[SUPPORT_SENTENCE_BYTES];
    if (belief->is_disputed)
        (void)printf("  disputed: it would be listed without the members who object\n");
    else if (belief->has_terms && belief->status == QUESTION_DECIDED)
        (void)printf("  support %u. %s\n", belief->support, support_sentence(belief->support, sentence));
}

static void print_report(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    char text[TITLE_BYTES_MAX + 1], sentence[ACCURACY_SENTENCE_BYTES];
    (void)printf("OK  %s\n", shown_text(belief->title, text, sizeof text));
    if (belief->about.is_number)
        print_number(belief);
    else
        print_leading(belief);
    (void)printf("  %u of %u members would have had to lie to change this\n", belief->flip_margin,
                 roster_heads(&result->roster));
    shown_print_round(belief);
    shown_print_support(belief);
    print_standing(belief);
    shown_print_claim(result);
    if (!belief->about.is_number)
        (void)printf("  %s\n", accuracy_sentence(verify_measured_accuracy(result), sentence));
    if (shown_rests_on_minority(result))
        (void)printf("  " ACCURACY_OF_MINORITY "\n", belief->support, roster_heads(&result->roster));
    signers_print(result);
}

static void shown_print_trimmed(const struct verify_result *result) {
    char text[TITLE_BYTES_MAX + 1];
    json_t *belief = shown_belief(result);
    (void)printf("OK  %s\n", shown_text(result->belief.title, text, sizeof text));
    print_leading(&result->belief);
    promise_view_print(belief);
    json_decref(belief);
    shown_print_claim(result);
    signers_print(result);
}

json_t *shown_ballot(const struct record_belief *verdict, const struct docket_ballot *ballot, struct slice name) {
    return json_pack("{s:i, s:o, s:o, s:I}", "member", (int)ballot->member, "name", shown_string(name), "vote",
                     ballot->vote >= 0 ? shown_string(verdict->hypotheses[ballot->vote]) : json_null(), "odds",
                     (json_int_t)ballot->odds);
}

/* In an earlier epoch than the signers', a place may have been somebody else's. */
static struct slice shown_voter(const struct verify_result *result, const struct roll_call *call, uint32_t place) {
    for (uint32_t i = 0; i < call->count; i++)
        if (call->jurors[i].ballot.member == place) return call->jurors[i].name;
    bool is_known = result->belief.verdict_height > result->roster.height && roster_has(&result->roster, place);
    return slice_of_text(is_known ? result->roster.names[place] : "");
}

/* Only a verdict from the log has them. */
static json_t *shown_ballots(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    struct docket_entry entry;
    if (docket_entry_of(belief, &entry) != STATUS_OK) return json_null();
    struct roll_call call = {.count = 0};
    if (result->jurors.bytes > 0) MUST(roll_read(result->jurors, slice_of(NULL, 0), &call));
    json_t *ballots = json_array();
    for (const struct docket_ballot *ballot = entry.ballots; ballot < entry.ballots + entry.ballots_count; ballot++)
        MUST(
            json_array_append_new(ballots, shown_ballot(belief, ballot, shown_voter(result, &call, ballot->member))));
    return ballots;
}

/* What a case's status rests on. */
static json_t *shown_grounds(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    if (record_belief_is_tracked(belief))
        return json_pack("{s:o, s:o, s:o, s:i}", "reason", track_shown_reason(belief->reason), "record",
                         track_shown_json(result), "accuracy", shown_accuracy(verify_measured_accuracy(result)),
                         "items", (int)belief->items);
    return json_pack("{s:{s:i, s:b, s:I, s:i}, s:i, s:o}", "jury", "one_in", (int)belief->terms.one_in, "by_class",
                     belief->terms.is_by_class, "odds", (json_int_t)belief->odds, "members", (int)belief->heads,
                     "items", (int)belief->items, "ballots", shown_ballots(result));
}

static json_t *shown_case(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    char question[2 * QUESTION_ID_BYTES + 1];
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    json_t *outcome =
        belief->status == QUESTION_DECIDED ? shown_string(belief->hypotheses[belief->top]) : json_null();
    json_t *json = json_pack("{s:b, s:s, s:o, s:s, s:o, s:o}", "ok", 1, "question", question, "title",
                             shown_string(belief->title), "status", render_status_name(belief->status), "outcome",
                             outcome, "hypotheses", shown_strings(belief->hypotheses, belief->hypotheses_count));
    MUST(json_object_update_new(json, shown_grounds(result)));
    shown_add_claim(json, result);
    signers_add(json, result);
    return json;
}

static void shown_print_case(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    char text[TITLE_BYTES_MAX + 1];
    json_t *json = shown_case(result);
    (void)printf("OK  %s\n  %s", shown_text(belief->title, text, sizeof text), render_status_name(belief->status));
    if (belief->status == QUESTION_DECIDED)
        (void)printf(": %s", shown_text(belief->hypotheses[belief->top], text, sizeof text));
    if (belief->reason != REASON_NONE) (void)printf(", since %s", track_reason_text(belief->reason));
    (void)putchar('\n');
    if (!record_belief_is_tracked(belief))
        case_view_print(json);
    else if (belief->is_closed)
        track_shown_print(stdout, result);
    if (belief->is_closed)
        (void)printf("  sealed at %s\n", rfc3339_put(belief->verdict_time_us, RFC3339_SECONDS, text));
    json_decref(json);
    shown_print_claim(result);
    signers_print(result);
}

/* A subject of a list with witnesses. */
static void shown_print_listed(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    const struct list_below *below = &result->entry.below;
    const uint32_t members = roster_heads(&result->roster);
    const bool has_covers = record_topic_has_covers(&result->topic);
    char text[TITLE_BYTES_MAX + 1], clause[SUPPORT_SENTENCE_BYTES], sentence[ACCURACY_SENTENCE_BYTES];
    (void)printf("OK  %s\n", shown_text(belief->title, text, sizeof text));
    if (belief->status == QUESTION_DECIDED)
        (void)printf("  decided: %s\n", shown_text(belief->hypotheses[belief->top], text, sizeof text));
    else if (belief->is_disputed)
        shown_print_support(belief);
    else
        (void)printf("  no verdict of its own%s\n", has_covers ? "; a cover may still block it" : "");
    if (belief->is_disputed || (belief->status == QUESTION_DECIDED && belief->top == 0))
        (void)printf("  %s%u of %u members report it; %s\n", result->entry.has_witnesses ? "" : "at least ",
                     verify_witnesses(result), members,
                     support_liars_clause(verify_withstands(result), members, clause));
    if (has_covers && below->is_said)
        (void)printf("  the names below it are %s, with %u of %u members\n",
                     below->place == LIST_LISTED ? "listed" : list_place_word(below->place), below->witnesses,
                     members);
    print_standing(belief);
    shown_print_claim(result);
    if (verify_measured_accuracy(result).verdicts > 0)
        (void)printf("  %s\n", accuracy_sentence(verify_measured_accuracy(result), sentence));
    signers_print(result);
}

static void shown_topic_json(const struct verify_result *result) {
    const struct topic_terms *terms = &result->topic.terms;
    json_t *hypotheses = shown_strings(terms->hypotheses, terms->hypotheses_count);
    json_t *json =
        json_pack("{s:b, s:o, s:f}", "ok", 1, "hypotheses", hypotheses, "lifetime", (double)terms->lifetime_us / 1e6);
    if (result->claim == CLAIM_LIST)
        MUST(json_object_update_new(
            json, json_pack("{s:I, s:I, s:I, s:I, s:I}", "entries", (json_int_t)result->topic.entries, "listed",
                            (json_int_t)result->tally.listed, "disputed", (json_int_t)result->tally.disputed, "free",
                            (json_int_t)result->tally.free, "listed_below", (json_int_t)result->tally.listed_below)));
    shown_add_claim(json, result);
    signers_add(json, result);
    command_print_json(json, 0);
}

static void shown_print_absence(const struct verify_result *result) {
    char text[SUBJECT_BYTES_MAX + 1];
    (void)printf("OK  NO VERDICT on %s\n", shown_text(result->subject, text, sizeof text));
    if (result->entry.subject.bytes > 0)
        (void)printf("  the list does not block it: the entry for %s frees it\n",
                     shown_text(result->entry.subject, text, sizeof text));
    else if (record_topic_has_covers(&result->topic))
        (void)printf("  the list does not block it, and no entry covers it\n");
}

static void shown_print_list(const struct verify_result *result) {
    const struct topic_terms *terms = &result->topic.terms;
    const struct entries_tally *tally = &result->tally;
    const uint32_t members = roster_heads(&result->roster);
    char text[HYPOTHESIS_BYTES_MAX + 1], clause[SUPPORT_SENTENCE_BYTES];
    (void)printf("OK  the complete list, with nothing added or left out\n  %" PRIu64 " %s, %" PRIu64
                 " disputed, %" PRIu64 " decided otherwise",
                 tally->listed,
                 terms->hypotheses_count > 0 ? shown_text(terms->hypotheses[0], text, sizeof text) : "decided",
                 tally->disputed, result->topic.entries - tally->listed - tally->disputed - tally->free);
    if (tally->free > 0) (void)printf(", %" PRIu64 " free", tally->free);
    if (tally->listed_below > 0)
        (void)printf("; the names below %" PRIu64 " of them are listed", tally->listed_below);
    (void)putchar('\n');
    if (result->topic.witnesses > 0)
        (void)printf("  each entry has at least %u of %u members; %s\n", tally->witnesses, members,
                     support_liars_clause(verify_withstands(result), members, clause));
}

static void shown_topic_report(const struct verify_result *result) {
    (result->claim == CLAIM_ABSENCE ? shown_print_absence : shown_print_list)(result);
    shown_print_claim(result);
    signers_print(result);
}

void shown_print(const struct verify_result *result, bool is_json) {
    if (result->is_calibration)
        (is_json ? print_calibration_json : print_calibration_report)(result);
    else if (record_belief_is_case(&result->belief))
        is_json ? command_print_json(shown_case(result), 0) : shown_print_case(result);
    else if (verify_has_belief(result) && mode_is_trimmed(result->belief.mode) && !is_json)
        shown_print_trimmed(result);
    else if (verify_has_belief(result))
        (is_json ? verify_print_json : result->topic.witnesses > 0 ? shown_print_listed : print_report)(result);
    else
        (is_json ? shown_topic_json : shown_topic_report)(result);
    doubts_print(result);
}

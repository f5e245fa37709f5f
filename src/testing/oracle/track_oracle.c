#include "oracle/track_oracle.h"

#include <stdlib.h>

#include "base/check.h"
#include "machine/questions/packed_steps.h"
#include "machine/questions/track_reads.h"
#include "machine/topic_reads.h"
#include "wire/juries/docket.h"

struct plain_report {
    struct question_id id;
    uint32_t member;
    uint8_t steps[TRACK_HYPOTHESES_MAX];
};

struct plain_question {
    struct question_id id;
    uint32_t call, answer;
    bool is_verdict, is_overdue, is_drawn, has_left;
    uint64_t since_s;   /* of the record, when its time for an answer began */
    uint64_t sealed_at; /* these two count the oracle's events */
    uint64_t scored_at; /* 0: not yet */
};

/* A verdict of the block that is being executed. */
struct plain_seal {
    struct question_id id;
    enum track_reason reason;
    uint32_t top;
    bool has_record;
    struct track_record record;
    struct member_set counted; /* the members with a report and any weight */
};

struct track_oracle {
    struct slice topic;
    struct plain_report *reports;
    struct plain_question *questions;
    struct plain_seal *seals;
    size_t reports_count, questions_count, seals_count;
    bool is_contested; /* the block has a proposal that would begin another record */
    /* Of the present record. */
    uint64_t since_height, since_us, events;
    uint32_t one_in, hypotheses_count;
    char checker[MEMBER_NAME_BYTES_MAX + 1];
    int32_t credit[TRACK_HYPOTHESES_MAX];
    uint64_t without_credit_at[TRACK_HYPOTHESES_MAX];
    struct track_oracle_tally tally;
};

/* Makes room for one more. */
static void *plain_grow(void *array, size_t count, size_t bytes) {
    if (count & (count - 1)) return array;
    array = realloc(array, (2 * count + 1) * bytes);
    CHECK(array != NULL);
    return array;
}

struct track_oracle *track_oracle_new(const char *topic) {
    struct track_oracle *oracle = calloc(1, sizeof *oracle);
    CHECK(oracle != NULL);
    oracle->topic = slice_of_text(topic);
    return oracle;
}

void track_oracle_free(struct track_oracle *oracle) {
    if (oracle == NULL) return;
    free(oracle->reports);
    free(oracle->questions);
    free(oracle->seals);
    free(oracle);
}

struct track_oracle_tally track_oracle_tally(const struct track_oracle *oracle) {
    return oracle->tally;
}

/* Answers. */

static void plain_score(struct track_oracle *oracle, struct plain_question *question, int32_t points) {
    if (question->call == TRACK_NONE || question->is_overdue || points == 0) return;
    int32_t *credit = &oracle->credit[question->call];
    question->scored_at = ++oracle->events;
    *credit = *credit + points > 100 ? 100 : *credit + points;
    if (*credit > 0) return;
    *credit = 0;
    oracle->without_credit_at[question->call] = oracle->events;
}

static void plain_answer(struct track_oracle *oracle, struct plain_question *question,
                         const struct item_truth *truth) {
    const uint32_t was = question->answer, answer = truth->value < 0 ? TRACK_UNKNOWN : (uint32_t)truth->value;
    if (truth->value >= (int32_t)oracle->hypotheses_count || was == TRACK_PASSED_OVER || was == answer) return;
    if (was != TRACK_NONE && !truth->is_correction) return;
    oracle->tally.corrections += was != TRACK_NONE;
    oracle->tally.late_answers += was == TRACK_NONE && question->is_overdue;
    question->is_drawn = true;
    question->answer = answer;
    if (was == TRACK_NONE)
        plain_score(oracle, question, answer == question->call ? 1 : -4);
    else if (answer == question->call)
        plain_score(oracle, question, question->sealed_at > oracle->without_credit_at[answer] ? 5 : 1);
    else
        plain_score(oracle, question, was == question->call ? -5 : 0);
}

static void plain_hear_truth(struct track_oracle *oracle, const struct item_truth *truth) {
    for (struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count; one++) {
        if (one->has_left || !question_id_equal(&one->id, &truth->question)) continue;
        if (truth->value >= TRUTH_UNKNOWN) plain_answer(oracle, one, truth);
        if (truth->value >= TRUTH_UNKNOWN || one->is_drawn) return;
        one->is_drawn = true;
        one->answer = truth->value == TRUTH_DRAWN ? TRACK_NONE : TRACK_PASSED_OVER;
        oracle->tally.passed_over += truth->value == TRUTH_PASSED_OVER;
    }
}

static void plain_hear_report(struct track_oracle *oracle, uint32_t member, const struct item_tell *tell) {
    oracle->reports = plain_grow(oracle->reports, oracle->reports_count, sizeof *oracle->reports);
    struct plain_report *report = &oracle->reports[oracle->reports_count++];
    *report = (struct plain_report){tell->question, member, {0}};
    for (uint32_t h = 0; h < tell->loglik_count; h++) {
        for (uint32_t other = 0; other < tell->loglik_count; other++) {
            const int64_t below = tell->loglik[other] - tell->loglik[h],
                          steps = (below * 30 + 500000000) / 1000000000;
            if (steps > report->steps[h]) report->steps[h] = (uint8_t)(steps > 240 ? 240 : steps);
        }
    }
}

static bool plain_goes_on(const struct track_oracle *oracle, const struct topic_terms *terms) {
    return terms->terms.one_in == oracle->one_in && slice_equal(terms->track.checker, slice_of_text(oracle->checker));
}

void track_oracle_hear_item(struct track_oracle *oracle, const struct machine *machine, uint32_t member,
                            const struct item *item) {
    const struct roster *roster = machine_roster(machine);
    if (!roster_has(roster, member)) return;
    if (item->kind == ITEM_TOPIC && !item->topic.is_end)
        oracle->is_contested |= !plain_goes_on(oracle, &item->topic.terms);
    if (item->kind == ITEM_TRUTH && strcmp(roster->names[member], oracle->checker) == 0)
        plain_hear_truth(oracle, &item->truth);
    if (item->kind == ITEM_TELL && !item->tell.is_value && item->tell.loglik_count <= TRACK_HYPOTHESES_MAX)
        plain_hear_report(oracle, member, &item->tell);
}

static uint64_t plain_seconds(const struct track_oracle *oracle, uint64_t now_us) {
    return (now_us - oracle->since_us + 999999) / 1000000;
}

static void plain_expire(struct track_oracle *oracle, uint64_t within_us, uint64_t now_us) {
    for (struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count; one++) {
        if (one->has_left || oracle->since_us + one->since_s * 1000000 + within_us > now_us) continue;
        if (one->answer == TRACK_NONE) plain_score(oracle, one, -4);
        one->is_overdue |= one->answer == TRACK_NONE;
        one->has_left = one->answer != TRACK_NONE || !one->is_verdict;
        one->since_s = plain_seconds(oracle, now_us);
    }
}

/* The record. */

static struct track_record plain_count(const struct track_oracle *oracle) {
    struct track_record record = {oracle->since_height, oracle->since_us,
                                  .hypotheses_count = oracle->hypotheses_count};
    for (uint32_t h = 0; h < oracle->hypotheses_count; h++) record.of[h].credit = (uint32_t)oracle->credit[h];
    for (const struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count;
         one++) {
        const bool is_known = one->answer < TRACK_NONE;
        if (is_known) record.of[one->answer].answered++;
        if (!one->is_verdict) continue;
        if (is_known) record.of[one->answer].wrong += one->answer != one->call;
        record.of[one->call].right += one->answer == one->call;
        record.of[one->call].mistaken += is_known && one->answer != one->call;
        record.of[one->call].forfeited += one->answer == TRACK_UNKNOWN;
        record.of[one->call].overdue += one->answer == TRACK_NONE && one->is_overdue;
        record.waiting += one->answer == TRACK_NONE;
    }
    return record;
}

static bool plain_records_equal(const struct track_record *a, const struct track_record *b) {
    bool is_equal = a->since_height == b->since_height && a->since_us == b->since_us && a->waiting == b->waiting;
    for (uint32_t h = 0; h < a->hypotheses_count; h++)
        is_equal = is_equal && memcmp(&a->of[h], &b->of[h], offsetof(struct track_counts, credit)) == 0 &&
                   a->of[h].credit == b->of[h].credit;
    return is_equal && a->hypotheses_count == b->hypotheses_count;
}

/* Whatever the missing answers are, the rival's questions are within the bound. */
static bool plain_may_rule_out(const struct track_oracle *oracle, uint32_t rival) {
    uint64_t questions = 0, wrong = 0;
    for (const struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count;
         one++) {
        const bool is_against = one->is_verdict && one->call != rival;
        const bool is_missing = one->answer == TRACK_UNKNOWN || (one->answer == TRACK_NONE && one->is_overdue);
        const bool counts = one->answer == rival || (is_against && is_missing);
        questions += counts;
        wrong += counts && is_against;
    }
    return wrong * oracle->one_in <= questions;
}

/* Over four fifths of the calls that were scored since the credit was last 0 stand confirmed. */
static bool plain_is_mostly_confirmed(const struct track_oracle *oracle, uint32_t call) {
    uint64_t scored = 0, confirmed = 0;
    for (const struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count;
         one++) {
        if (one->call != call || one->scored_at <= oracle->without_credit_at[call]) continue;
        scored++;
        confirmed += one->answer == call && !one->is_overdue;
    }
    return confirmed >= 50 && 5 * confirmed > 4 * scored;
}

static enum track_reason plain_reason(const struct track_oracle *oracle, uint32_t call, uint64_t places_left) {
    if (call == TRACK_NONE) return REASON_WEAK_EVIDENCE;
    for (uint32_t rival = 0; rival < oracle->hypotheses_count; rival++)
        if (rival != call && !plain_may_rule_out(oracle, rival)) return REASON_OVER_BOUND;
    if (places_left == 0) return REASON_TOO_MANY_WAITING;
    return oracle->credit[call] < 50 ? REASON_LOW_CREDIT : REASON_NONE;
}

/* Calls. */

/* Without the members of `left_out`, and then without the `trimmed` that favour `a` most. */
static int64_t plain_lead(const struct track *track, struct slice steps, uint32_t a, uint32_t b,
                          struct member_set left_out, uint32_t trimmed) {
    const size_t count = track->record.hypotheses_count;
    for (;; trimmed--) {
        int64_t sum = 0, most = 0;
        uint32_t keenest = MEMBERS_MAX;
        for (uint32_t m = 0; m < steps.bytes / count; m++) {
            if (member_set_has(&left_out, m)) continue;
            const int64_t term =
                (int64_t)track->reputations[m] * (steps.data[m * count + b] - steps.data[m * count + a]);
            sum += term;
            keenest = term > most ? m : keenest;
            most = term > most ? term : most;
        }
        if (trimmed == 0 || keenest == MEMBERS_MAX) return sum;
        (void)member_set_add(&left_out, keenest);
    }
}

static bool plain_reaches(const struct track *track, struct slice steps, uint32_t a,
                          const struct member_set *left_out, uint32_t trimmed) {
    for (uint32_t b = 0; b < track->record.hypotheses_count; b++)
        if (b != a && plain_lead(track, steps, a, b, *left_out, trimmed) <= track->thresholds[b]) return false;
    return true;
}

static bool plain_has_reported(const struct track_oracle *oracle, const struct plain_seal *seal, uint32_t member,
                               const uint8_t *steps) {
    static const uint8_t silence[TRACK_HYPOTHESES_MAX];
    if (!member_set_has(&seal->counted, member)) return memcmp(steps, silence, oracle->hypotheses_count) == 0;
    for (size_t i = oracle->reports_count; i > 0; i--) {
        const struct plain_report *report = &oracle->reports[i - 1];
        if (report->member == member && question_id_equal(&report->id, &seal->id) &&
            memcmp(report->steps, steps, oracle->hypotheses_count) == 0)
            return true;
    }
    return false;
}

/* Seals. */

void track_oracle_hear_verdict(struct track_oracle *oracle, const struct machine *machine,
                               const struct record_belief *verdict) {
    struct track_terms terms;
    struct docket_entry entry;
    if (!slice_equal(verdict->topic, oracle->topic) || !record_belief_is_tracked(verdict)) return;
    oracle->seals = plain_grow(oracle->seals, oracle->seals_count, sizeof *oracle->seals);
    struct plain_seal *seal = &oracle->seals[oracle->seals_count++];
    *seal = (struct plain_seal){verdict->question, verdict->reason, verdict->top, .has_record = false};
    seal->has_record = record_track_of(verdict, &terms, &seal->record) == STATUS_OK;
    MUST(docket_entry_of(verdict, &entry));
    for (uint32_t i = 0; i < entry.ballots_count; i++)
        if (machine_weight(machine, entry.ballots[i].member) > 0)
            (void)member_set_add(&seal->counted, entry.ballots[i].member);
}

static const char *plain_seal(struct track_oracle *oracle, const struct machine *machine,
                              const struct track_terms *terms, const struct member_set *liars,
                              const struct plain_seal *seal) {
    const struct track *track = machine_track(machine, oracle->topic);
    const struct roster *roster = machine_roster(machine);
    const uint32_t minority = (roster_heads(roster) - 1) / 3;
    const struct track_record record = plain_count(oracle);
    struct waiting_question kept;
    uint32_t call = TRACK_NONE;
    oracle->tally.sealed[seal->reason]++;
    if (!seal->has_record || !plain_records_equal(&record, &seal->record)) return "the record that a verdict carries";
    const bool is_kept = machine_find_waiting(machine, &seal->id, &kept);
    if (!quorum_met(member_set_count(&seal->counted), roster_heads(roster), roster->threshold))
        return is_kept || seal->reason != REASON_NO_QUORUM ? "a question without a quorum" : NULL;
    if (!is_kept) return "a question with a quorum is not due";
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    packed_steps_unpack(kept.steps, oracle->hypotheses_count, steps);
    kept.steps = slice_of(steps, (size_t)packed_steps_places(kept.steps.bytes, oracle->hypotheses_count) *
                                     oracle->hypotheses_count);
    for (size_t m = 0; m < kept.steps.bytes / oracle->hypotheses_count; m++)
        if (!plain_has_reported(oracle, seal, (uint32_t)m, kept.steps.data + m * oracle->hypotheses_count))
            return "a question's evidence";
    for (uint32_t h = 0; h < oracle->hypotheses_count; h++)
        if (plain_reaches(track, kept.steps, h, &(struct member_set){0}, minority)) call = h;
    if (call != kept.question.call) return "a call";
    if (call != TRACK_NONE && member_set_count(liars) <= minority &&
        !plain_reaches(track, kept.steps, call, liars, 0))
        return "a call that the honest members' evidence does not reach";
    if (seal->reason !=
        plain_reason(oracle, call, terms->waiting_max - num_min_u64(record.waiting, terms->waiting_max)))
        return "a question's status or reason";
    if (seal->top != (seal->reason == REASON_NONE ? call : 0)) return "a question's outcome";
    if (seal->reason == REASON_NONE && !plain_is_mostly_confirmed(oracle, call))
        return "a verdict whose calls were not confirmed";
    oracle->questions = plain_grow(oracle->questions, oracle->questions_count, sizeof *oracle->questions);
    oracle->questions[oracle->questions_count++] =
        (struct plain_question){.id = seal->id,
                                .call = call,
                                .answer = TRACK_NONE,
                                .is_verdict = seal->reason == REASON_NONE,
                                .is_drawn = terms->check_one_in == 1,
                                .since_s = plain_seconds(oracle, machine_time_us(machine)),
                                .sealed_at = ++oracle->events};
    return NULL;
}

static void plain_begin(struct track_oracle *oracle, const struct machine *machine, const struct topic_terms *terms) {
    oracle->questions_count = 0;
    oracle->since_height = machine_height(machine);
    oracle->since_us = machine_time_us(machine);
    oracle->one_in = terms->terms.one_in;
    oracle->hypotheses_count = terms->hypotheses_count;
    oracle->tally.records++;
    memset(oracle->credit, 0, sizeof oracle->credit);
    memset(oracle->checker, 0, sizeof oracle->checker);
    memcpy(oracle->checker, terms->track.checker.data, terms->track.checker.bytes);
}

/* A block can change the terms and change them back, which also begins a new record. */
const char *track_oracle_check(struct track_oracle *oracle, const struct machine *machine,
                               const struct member_set *liars) {
    const size_t seals_count = oracle->seals_count;
    struct machine_topic topic;
    const bool was_contested = oracle->is_contested;
    oracle->seals_count = 0;
    oracle->is_contested = false;
    if (machine_find_topic(machine, oracle->topic, &topic) != STATUS_OK || !topic_is_tracked(&topic.record.terms)) {
        oracle->one_in = 0;
        return seals_count > 0 ? "a verdict of a topic that has ended" : NULL;
    }
    const struct topic_terms *terms = &topic.record.terms;
    const struct track_record *record = &machine_track(machine, oracle->topic)->record;
    if (!plain_goes_on(oracle, terms) || (was_contested && record->since_height == machine_height(machine)))
        plain_begin(oracle, machine, terms);
    plain_expire(oracle, terms->track.answer_within_us, machine_time_us(machine));
    for (size_t i = 0; i < seals_count; i++) {
        const char *difference = plain_seal(oracle, machine, &terms->track, liars, &oracle->seals[i]);
        if (difference != NULL) return difference;
    }
    const struct track_record counted = plain_count(oracle);
    return plain_records_equal(&counted, record) ? NULL : "the record after a block";
}

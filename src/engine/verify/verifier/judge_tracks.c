/* A verdict's certificate has the track record at its seal. These rules refuse it for what the group has signed since: its answer, a record
 * that is over its bound, or the end of that record. They also make the reader name the checkers that it has to trust. */
#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "verifier/judge_hearing.h"

static bool judge_is_tracked(const struct judge_hearing *hearing) {
    return record_belief_is_tracked(&hearing->result->belief) && !judge_waives(hearing, JUDGE_VALID_ONLY);
}

/* Checkers. */

static bool judge_has_verdict(const struct verify_result *result) {
    return result->claim == CLAIM_TABLE ? result->table.decided > 0 : result->belief.status == QUESTION_DECIDED;
}

/* Fewer than f + 1 members could have made every answer up, behind a spotless record. */
bool judge_trusted_checkers(const struct judge_hearing *hearing) {
    struct slice name;
    if (!judge_is_tracked(hearing) || !judge_has_verdict(hearing->result)) return true;
    for (struct name_list rest = hearing->result->track.record.trusted; name_list_next(&rest, &name);)
        if (!judge_names(hearing, name))
            return JUDGE_REFUSE(hearing, "CHECKER_NOT_NAMED", "checker",
                                "its record rests on the word of the checker @, whom you have not named as trusted",
                                .name = name);
    return true;
}

/* Ages. */

static bool judge_newest(const struct judge_hearing *hearing, struct period period) {
    const uint64_t length_us = period_length_us(period), now_us = hearing->terms->now_us,
                   named_us = hearing->policy->not_before_us;
    char date[RFC3339_BYTES];
    struct slice asset;
    uint64_t start_us;
    if (period.length_s == 0 || period_subject_read(period, hearing->result->subject, &asset, &start_us) != STATUS_OK)
        return JUDGE_UNMET(hearing, "it is about no period");
    const uint64_t end_us = start_us + length_us;
    if (judge_is_ahead(hearing, end_us))
        return JUDGE_UNMET(hearing, "its period ends only at $",
                           .texts = {rfc3339_put(end_us, RFC3339_SECONDS, date)});
    if (named_us > 0 ? end_us >= named_us : end_us + length_us > now_us) return true;
    return JUDGE_REFUSE(hearing, status_name(STATUS_STALE), named_us > 0 ? NULL : "max-age",
                        "the asset's newest verdict is stale: its period ended at $",
                        .texts = {rfc3339_put(end_us, RFC3339_SECONDS, date)});
}

/* A gate acts now, and a subject such as "monday-0900" comes again. A jury's case, such as a commit, does not age. */
bool judge_recent(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const struct record_belief *belief = &result->belief;
    const struct period period = result->track.terms.period;
    char date[RFC3339_BYTES];
    if (!verify_has_belief(result) || !belief->is_closed) return true;
    if (hearing->terms->wants_newest) return judge_newest(hearing, period);
    if (!hearing->terms->wants_recent || hearing->policy->not_before_us > 0 ||
        !(record_belief_is_tracked(belief) || belief->about.is_number))
        return true;
    if (judge_is_ahead(hearing, belief->verdict_time_us))
        return judge_refuse_future(hearing, belief->verdict_time_us, NULL);
    return belief->verdict_time_us + num_max_u64(JUDGE_AGE_US, period_length_us(period)) >= hearing->terms->now_us ||
           JUDGE_REFUSE(hearing, status_name(STATUS_STALE), "max-age", "its verdict is old: it dates from $",
                        .texts = {rfc3339_put(belief->verdict_time_us, RFC3339_SECONDS, date)});
}

/* The present record. */

/* Before rules 14, the newest record that a certificate has is that at its last seal. */
static const struct track_record *judge_present(const struct verify_result *result) {
    return result->track.present.is_known ? &result->track.present.record : &result->track.record;
}

struct track_words judge_words(const struct verify_result *result) {
    const struct verified_present *present = &result->track.present;
    struct track_words words = verify_track_words(&result->belief, &result->track);
    words.has_outcome &= result->claim != CLAIM_TABLE;
    if (present->is_known && !present->has_ended && !present->is_other_record &&
        present->record.hypotheses_count == result->belief.hypotheses_count) {
        words.record = &present->record;
        words.one_in = result->topic.terms.terms.one_in;
        words.as_of_us = result->state.time_us;
    }
    return words;
}

static bool judge_refuse_ended(const struct judge_hearing *hearing) {
    return judge_waives(hearing, JUDGE_ALLOW_REFUTED) ||
           JUDGE_REFUSE(hearing, JUDGE_RECORD_ENDED, "allow-refuted", "$ of a topic or a track record that has ended",
                        .texts = {hearing->result->claim == CLAIM_TABLE ? "it has verdicts" : "it is a verdict"});
}

/* A truth that is over the bound stops its rivals. Its own verdicts go on, so alarms do when faults were missed. `now` has the record
 * that the verdict is of. */
static bool judge_within_bound(const struct judge_hearing *hearing, const struct verify_result *now,
                               uint32_t outcome) {
    const struct record_belief *belief = &hearing->result->belief;
    const struct track_record *record = judge_present(now);
    const uint32_t one_in = (uint32_t)num_max_u64(
        now->has_topic ? now->topic.terms.terms.one_in : belief->terms.one_in, hearing->policy->one_in);
    for (uint32_t truth = 0; truth < num_min_u64(record->hypotheses_count, belief->hypotheses_count); truth++) {
        const struct track_errors errors = track_record_errors(record, truth);
        if (truth != outcome && !track_errors_are_within(errors, one_in) &&
            !judge_waives(hearing, JUDGE_ALLOW_BROKEN_BOUND))
            return JUDGE_REFUSE(
                hearing, JUDGE_BOUND_BROKEN, "allow-broken-bound",
                "its topic is now over its bound of 1 in #: # of # questions that were @ count as wrong",
                .numbers = {one_in, errors.wrong, errors.questions}, .name = belief->hypotheses[truth]);
    }
    return true;
}

static bool judge_answer(const struct judge_hearing *hearing, uint32_t answer) {
    const struct record_belief *belief = &hearing->result->belief;
    return answer >= belief->hypotheses_count || answer == belief->top ||
           judge_waives(hearing, JUDGE_ALLOW_REFUTED) ||
           JUDGE_REFUSE(hearing, "CONTRADICTED", "allow-refuted", "its answer contradicts it: the checkers say @",
                        .name = belief->hypotheses[answer]);
}

/* A row has its time in whole seconds, and no record earns a verdict in its first. */
static bool judge_row(const struct judge_hearing *hearing, const struct docket_row *row) {
    const struct verify_result *table = hearing->result;
    const struct verified_present *present = &table->track.present;
    const struct track_record *record = &table->track.record;
    if (!row->is_decided || !judge_is_tracked(hearing)) return true;
    const bool has_forerunner = record->since_height > table->table.jury.caseload.since_height;
    if (present->has_ended || present->is_other_record ||
        (has_forerunner && row->time_s <= record->since_us / 1000000))
        return judge_refuse_ended(hearing);
    return judge_within_bound(hearing, table, row->outcome);
}

bool judge_accepts_row(const struct verify_result *table, const struct verify_policy *policy,
                       const struct judge_terms *terms, const struct docket_row *row,
                       struct judge_refusal *ret_refusal) {
    return judge_row(&(struct judge_hearing){table, .policy = policy, .terms = terms, .refusal = ret_refusal}, row);
}

/* Rows come in the order of their times, so after an ended record's, each outcome's first stands for the others. */
bool judge_rows(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    uint32_t seen = 0;
    if (result->claim != CLAIM_TABLE || !judge_is_tracked(hearing) || hearing->terms->judges_rows) return true;
    const uint32_t all = (UINT32_C(1) << num_min_u64(result->belief.hypotheses_count, TRACK_HYPOTHESES_MAX)) - 1;
    for (struct slice rest = result->table.rows, text; rest.bytes > 0 && seen != all && result->table.decided > 0;) {
        struct docket_row row;
        MUST(certificate_next_case(&rest, &text, &row));
        if (!row.is_decided || (seen >> row.outcome & 1) != 0) continue;
        if (!judge_row(hearing, &row)) return false;
        seen |= (uint32_t)(row.time_s > result->track.record.since_us / 1000000) << row.outcome;
    }
    return true;
}

/* One verdict. */

static bool judge_is_fresh(const struct judge_hearing *hearing, const struct verify_result *proof) {
    return !judge_is_ahead(hearing, proof->state.time_us) &&
           proof->state.time_us + JUDGE_PROOF_AGE_US >= hearing->terms->now_us;
}

static bool judge_refuse_unknown(const struct judge_hearing *hearing, const char *clause) {
    return judge_waives(hearing, JUDGE_ALLOW_REFUTED) ||
           JUDGE_REFUSE(hearing, "ANSWERS_UNKNOWN", "allow-refuted", "$", .texts = {clause});
}

/* A member can leave the answer out of a certificate. So a gate reads the list from the seal to a count that is fresh. */
static bool judge_listed_answers(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    struct verify_result list;
    struct verified_answer one;
    uint32_t answer = TRACK_NONE;
    if (!judge_verify_proof(hearing, hearing->terms->proofs.answers, WANTED_ANSWERS, "the topic's answers", &list))
        return false;
    const struct verified_present *present = &list.track.present;
    if (present->record.since_height > result->track.record.since_height) return judge_refuse_ended(hearing);
    if (list.checkpoint.height < result->checkpoint.height || !judge_is_fresh(hearing, &list))
        return judge_refuse_unknown(hearing, "the member's list of answers is not from the last ten minutes");
    if (list.answers.after.number > result->track.record.listed ||
        list.answers.until.number < result->track.present.answers.number ||
        (list.answers.until.number < present->answers.number &&
         !(result->track.present.is_known && judge_is_fresh(hearing, result))))
        return judge_refuse_unknown(hearing, "the member has not shown all answers since its seal");
    for (struct verified_answers rest = list.answers; verified_answer_next(&rest, &one);)
        if (question_id_equal(&one.row.question, &result->belief.question)) answer = one.row.answer;
    return judge_answer(hearing, answer) && judge_within_bound(hearing, &list, result->belief.top);
}

bool judge_present_verdict(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const struct verified_present *present = &result->track.present;
    const struct slice proof = hearing->terms->proofs.answers;
    if (!judge_is_tracked(hearing) || !verify_has_belief(result) || !judge_has_verdict(result)) return true;
    if (present->has_ended || present->is_other_record) return judge_refuse_ended(hearing);
    if (present->is_known && !judge_within_bound(hearing, result, result->belief.top)) return false;
    if (proof.bytes > 0) return judge_listed_answers(hearing);
    if (!present->is_known) return true;
    if (!judge_answer(hearing, present->answer.answer)) return false;
    return proof.data == NULL ||
           (present->answers.number == result->track.record.listed && judge_is_fresh(hearing, result)) ||
           judge_refuse_unknown(hearing, "the member has not shown the answers since its seal");
}

#include "library/cases.h"

#include "base/check.h"
#include "library/track_counts.h"
#include "verifier/judge.h"

_Static_assert(CREDIMUS_POSITION_SIZE == DOCKET_POSITION_BYTES, "any position fits");
_Static_assert(CREDIMUS_TRACK_HYPOTHESES_MAX == TRACK_HYPOTHESES_MAX, "any record fits");
_Static_assert(CREDIMUS_NO_QUORUM == REASON_NO_QUORUM && CREDIMUS_WEAK_EVIDENCE == REASON_WEAK_EVIDENCE &&
                   CREDIMUS_OVER_BOUND == REASON_OVER_BOUND && CREDIMUS_TOO_MANY_WAITING == REASON_TOO_MANY_WAITING &&
                   CREDIMUS_LOW_CREDIT == REASON_LOW_CREDIT && CREDIMUS_UNSEEN_RIVAL == REASON_UNSEEN_RIVAL,
               "the public numbers are the record's");
_Static_assert(sizeof(struct credimus_case) == 432, "the reason lies in what was padding for earlier programs");

void library_fill_cases(struct credimus_findings *findings, const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    const struct verified_table *table = &result->table;
    findings->jury = (struct credimus_jury){0};
    findings->docket = (struct credimus_docket){0};
    if (!record_belief_is_case(belief)) return;
    if (!record_belief_is_tracked(belief))
        findings->jury = result->claim == CLAIM_TABLE
                             ? (struct credimus_jury){table->one_in, belief->terms.is_by_class, table->heads, 0}
                             : (struct credimus_jury){belief->terms.one_in, belief->terms.is_by_class, belief->heads,
                                                      belief->odds};
    if (result->claim != CLAIM_TABLE) return;
    findings->docket = (struct credimus_docket){.rows = {table->rows.data, table->rows.bytes},
                                                .cases = table->until.number - table->after.number,
                                                .decided = table->decided};
    (void)docket_position_text(&table->after, findings->docket.after);
    (void)docket_position_text(&table->until, findings->docket.until);
}

int credimus_docket_next(struct credimus_list *rows, struct credimus_case *row) {
    struct slice rest = slice_of(rows->rest, rows->size), text;
    struct docket_row read;
    if (rest.bytes == 0 || certificate_next_case(&rest, &text, &read) != STATUS_OK) return 0;
    *rows = (struct credimus_list){rest.data, rest.bytes};
    *row = (struct credimus_case){.time_s = read.time_s,
                                  .outcome = read.is_decided ? (int32_t)read.outcome : -1,
                                  .odds = read.odds,
                                  .ballots = read.ballots,
                                  .members = read.heads,
                                  .one_in = read.one_in,
                                  .reason = (uint8_t)read.reason};
    CHECK(read.subject.bytes < sizeof row->subject);
    memcpy(row->subject, read.subject.data, read.subject.bytes);
    return 1;
}

void library_fill_track(struct credimus_track *track, const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    const struct track_terms *terms = &result->track.terms;
    const struct track_record *record = &result->track.record;
    memset(track, 0, sizeof *track);
    if (!record_belief_is_tracked(belief)) return;
    track->one_in = belief->terms.one_in;
    if (!belief->is_closed) return;
    track->members = belief->heads;
    track->reason = result->claim == CLAIM_TABLE ? REASON_NONE : belief->reason;
    track->check_one_in = terms->check_one_in;
    track->waiting = record->waiting;
    track->waiting_max = terms->waiting_max;
    track->answer_within_us = terms->answer_within_us;
    track->since_height = record->since_height;
    track->since_us = record->since_us;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) track->of[h] = library_track_counts(&record->of[h]);
    const struct slice lone = track_lone_checker(terms);
    if (lone.bytes > 0) memcpy(track->checker, lone.data, lone.bytes);
    struct writer text = writer_of(track->text, sizeof track->text - 1);
    const struct track_words words = judge_words(result);
    track_words_put(&text, &words, "");
}

static bool library_knows_track_reason(uint32_t reason) { return reason > REASON_NONE && reason < TRACK_REASONS; }

const char *credimus_track_reason_name(uint32_t reason) {
    return library_knows_track_reason(reason) ? track_reason_name((enum track_reason)reason) : "";
}

const char *credimus_track_reason_text(uint32_t reason) {
    return library_knows_track_reason(reason) ? track_reason_text((enum track_reason)reason) : "";
}

static struct credimus_calls library_calls_of(const struct roll_cursor *cursor) {
    return (struct credimus_calls){
        cursor->uncalled, {cursor->rest.data, cursor->rest.bytes}, {cursor->jurors.data, cursor->jurors.bytes}};
}

struct credimus_account library_account_of(const struct verified_table *table) {
    return (struct credimus_account){.calls = library_calls_of(&table->calls),
                                     .pending = table->pending,
                                     .lapsed = table->lapsed,
                                     .sealed_later = table->sealed_later,
                                     .is_counted = table->is_counted,
                                     .has_ballots = table->has_ballots};
}

uint32_t credimus_calls_next(struct credimus_calls *calls, struct credimus_juror jurors[CREDIMUS_MEMBERS_MAX]) {
    struct roll_cursor cursor = {.uncalled = calls->uncalled,
                                 .rest = slice_of(calls->lines.rest, calls->lines.size),
                                 .jurors = slice_of(calls->jurors.rest, calls->jurors.size)};
    struct roll_call call;
    if (roll_next(&cursor, &call) != STATUS_OK) return 0;
    *calls = library_calls_of(&cursor);
    for (uint32_t i = 0; i < call.count; i++) {
        const struct roll_juror *one = &call.jurors[i];
        jurors[i] = (struct credimus_juror){.member = one->ballot.member,
                                            .has_ballot = one->ballot.vote != ROLL_NO_BALLOT,
                                            .vote = one->ballot.vote >= 0 ? one->ballot.vote : -1,
                                            .odds = one->ballot.odds,
                                            .has_proof = one->is_guilty};
        if (one->name.bytes > 0) memcpy(jurors[i].name, one->name.data, one->name.bytes);
    }
    return call.count;
}

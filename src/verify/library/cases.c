#include "library/cases.h"

#include "base/check.h"

_Static_assert(CREDIMUS_POSITION_SIZE == DOCKET_POSITION_BYTES, "any position fits");

void library_fill_cases(struct credimus_findings *findings, const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    const struct verified_table *table = &result->table;
    findings->jury = (struct credimus_jury){0};
    findings->docket = (struct credimus_docket){0};
    if (!record_belief_is_case(belief)) return;
    if (result->claim != CLAIM_TABLE) {
        findings->jury =
            (struct credimus_jury){belief->terms.one_in, belief->terms.is_by_class, belief->heads, belief->odds};
        return;
    }
    findings->jury = (struct credimus_jury){table->one_in, belief->terms.is_by_class, table->heads, 0};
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
                                  .one_in = read.one_in};
    CHECK(read.subject.bytes < sizeof row->subject);
    memcpy(row->subject, read.subject.data, read.subject.bytes);
    return 1;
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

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

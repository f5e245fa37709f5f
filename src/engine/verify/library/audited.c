#include "library/audited.h"

#include "base/check.h"
#include "library/cases.h"
#include "verifier/late_ballots.h"
#include "wire/line.h"

_Static_assert(CREDIMUS_FINDING_LAPSED == (int)FINDING_LAPSED && CREDIMUS_FINDING_BROKEN == (int)FINDING_BROKEN &&
                   CREDIMUS_FINDING_UNCLEAR == (int)FINDING_UNCLEAR && CREDIMUS_FINDING_KEPT == (int)FINDING_KEPT,
               "the public numbers are the record's");

/* Spot checks. */

static void audited_fill_members(struct credimus_check *to, const struct group_check *check) {
    for (uint32_t i = 0; i < check->members_count; i++) {
        const struct check_member *member = &check->members[i];
        const struct check_score *score = &check->summary.scores[i];
        to->members[i] = (struct credimus_check_member){.member = member->place,
                                                        .weight = score->weight,
                                                        .votes = score->votes,
                                                        .right = score->right,
                                                        .has_proof = member->is_guilty,
                                                        .secret = member->part};
        memcpy(to->members[i].name, member->name, strlen(member->name) + 1);
    }
}

/* The decoded record lies in the scratch, so `record` is its line, the file's second. */
static void audited_fill_check(struct credimus_check *to, struct credimus_belief *belief,
                               const struct verified_check *verified, struct slice file) {
    struct group_check check;
    MUST(group_check_read(verified->record, &check));
    const struct check_immediate *found = &check.summary.immediate;
    (void)line_take_until(&file, '\n');
    *to = (struct credimus_check){
        .rows = {verified->rows.data, verified->rows.bytes},
        .record = {file.data, file.bytes},
        .boxes = {verified->boxes.data, verified->boxes.bytes},
        .number = check.link.number,
        .skipped = check.skipped,
        .left_out = check.left_out,
        .oldest_s = check.summary.oldest_s,
        .newest_s = check.summary.newest_s,
        .one_in = check.one_in,
        .is_by_class = check.is_by_class,
        .cases = group_check_cases(&check),
        .size = check.size,
        .decided = check.summary.decided,
        .wrong_at_most = check.summary.wrong_at_most,
        .checker = check.checker,
        .members_count = check.members_count,
        .immediate = {found->one_in, found->decided, found->wrong, found->blank, found->low, found->high,
                      found->finding},
    };
    audited_fill_members(to, &check);
    (void)docket_position_text(&check.after, to->after);
    (void)docket_position_text(&check.until.at, to->until);
    belief->hypotheses_count = check.classes_count;
    for (uint32_t c = 0; c < check.classes_count; c++)
        memcpy(belief->hypotheses[c], check.classes[c], strlen(check.classes[c]) + 1);
}

static struct credimus_check_history audited_history_of(const struct check_history *history) {
    return (struct credimus_check_history){.ended = history->ended,
                                           .lapsed = history->lapsed,
                                           .lapsed_cases = history->lapsed_cases,
                                           .open = history->opened > history->ended ? history->opened : 0,
                                           .last_final = history->last_final,
                                           .broken = history->broken,
                                           .newest_s = history->newest_s,
                                           .one_in = history->one_in,
                                           .finding = history->finding};
}

int credimus_check_next(struct credimus_list *rows, struct credimus_check_row *row) {
    struct slice rest = slice_of(rows->rest, rows->size);
    struct check_row read;
    if (rest.bytes == 0 || check_row_take(&rest, &read) != STATUS_OK) return 0;
    *rows = (struct credimus_list){rest.data, rest.bytes};
    *row = (struct credimus_check_row){read.number, read.outcome, read.is_checked, read.odds, read.ballots, ""};
    memcpy(row->subject, read.subject.data, read.subject.bytes);
    return 1;
}

/* Late ballots. */

static struct credimus_late audited_late_of(const struct verified_table *table) {
    return (struct credimus_late){.memory_size = late_ballots_bytes(table),
                                  .calls = library_account_of(table).calls,
                                  .boxes = {table->boxes.data, table->boxes.bytes},
                                  .after = table->after.number,
                                  .until = table->until.number,
                                  .may_be_early = table->jury.is_early || !table->is_counted};
}

int credimus_late_join(const struct credimus_late *late, void *memory, size_t memory_size,
                       struct credimus_calls *calls, uint64_t *may_lack_ballots) {
    struct verified_table table = {
        .after.number = late->after,
        .until.number = late->until,
        .calls = {.uncalled = late->calls.uncalled, .rest = slice_of(late->calls.lines.rest, late->calls.lines.size)},
        .boxes = slice_of(late->boxes.rest, late->boxes.size),
        .is_counted = true,
        .jury.is_early = late->may_be_early != 0,
    };
    if (late->memory_size == 0) return STATUS_MISSING;
    if (memory_size < late->memory_size) return STATUS_NO_SPACE;
    late_ballots_join(&table, memory);
    *calls = library_account_of(&table).calls;
    *may_lack_ballots = table.unsettled;
    return STATUS_OK;
}

/* The whole. */

void audited_fill(struct credimus_audit *audit, struct credimus_belief *belief, const struct verify_result *result,
                  struct slice file) {
    const struct verified_jury *jury = &result->table.jury;
    *audit = (struct credimus_audit){.history = audited_history_of(&jury->checks),
                                     .jury_height = jury->caseload.since_height,
                                     .has_checkers = jury->has_checkers};
    if (record_belief_is_case(&result->belief)) audit->case_height = result->belief.verdict_height;
    if (result->table.has_ballots) audit->late = audited_late_of(&result->table);
    if (result->claim == CLAIM_CHECK) audited_fill_check(&audit->check, belief, &result->check, file);
}

#include "cmd/verify/recent_check.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "arrays/group_table.h"
#include "base/check.h"
#include "cmd/command.h"
#include "cmd/verify/check_view.h"
#include "codec/rfc3339.h"
#include "home/clock_guard.h"

/* An older state could hide a later check. Members sign a new one every five minutes. */
#define RECENT_CHECK_STATE_US UINT64_C(600000000)

static const char *recent_check_state_flaw(const struct verify_result *verdict, const struct verify_result *table,
                                           uint64_t now_us) {
    const struct verified_jury *jury = &table->table.jury;
    if (!jury->has_checkers) return "the member proves no spot checks of this jury";
    if (jury->caseload.since_height > verdict->belief.verdict_height)
        return "it is from an earlier jury of that name";
    if (table->state.time_us > now_us + (uint64_t)CLOCK_GUARD_STEP_US)
        return "the member's proof of the jury's spot checks is from the future, so its age is unknown";
    if (table->checkpoint.height < verdict->belief.verdict_height ||
        table->state.time_us + RECENT_CHECK_STATE_US < now_us)
        return "the member's proof of the jury's spot checks is out of date";
    return jury->checks.ended == 0 ? "none of the jury's spot checks has ended yet" : NULL;
}

static const char *recent_check_hint(enum check_finding finding) {
    return finding == FINDING_UNCLEAR
               ? "; to be kept, it needs 10 K drawn cases whose ballots had odds, by class as many of each class, and few blanks"
               : "";
}

const char *recent_check_history_flaw(const struct recent_check *demand, const struct verify_result *verdict,
                                      const struct verify_result *table, uint32_t one_in,
                                      char ret_flaw[RECENT_CHECK_FLAW_BYTES]) {
    const struct check_history *last = &table->table.jury.checks;
    const char *flaw = recent_check_state_flaw(verdict, table, command_wall_us());
    const uint32_t wanted = one_in > 0 ? one_in : verdict->belief.terms.one_in;
    char time[RFC3339_BYTES];
    if (flaw != NULL)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES, "%s", flaw);
    else if (last->finding == FINDING_LAPSED)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES, "spot check %" PRIu64 " has lapsed", last->ended);
    else if (last->finding != FINDING_KEPT)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES, "spot check %" PRIu64 " calls the jury's bound %s%s",
                       last->ended, check_finding_name(last->finding), recent_check_hint(last->finding));
    else if (last->one_in < wanted)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES, "spot check %" PRIu64 " tested only 1 in %u, not 1 in %u",
                       last->ended, last->one_in, wanted);
    else if (last->newest_s < demand->since_s)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES, "the newest case of spot check %" PRIu64 " dates from %s",
                       last->ended, rfc3339_put(last->newest_s * 1000000, RFC3339_SECONDS, time));
    else
        return NULL;
    return ret_flaw;
}

/* FINDING_NONE if the ballots are missing, or don't give the signed table. */
static enum check_finding recent_check_judge(const struct group_check *check, struct slice boxes, uint64_t since_s) {
    if (check->summary.oldest_s >= since_s || check->summary.immediate.finding != FINDING_KEPT)
        return check->summary.immediate.finding;
    struct group_table *table = malloc(group_table_repeat_bytes(check, boxes));
    CHECK(table != NULL);
    const enum check_finding finding = group_table_repeat(check, boxes, table) == STATUS_OK
                                           ? group_table_finding_since(table, since_s).finding
                                           : FINDING_NONE;
    free(table);
    return finding;
}

/* A check may have ended since the table was served. It then has to be as good. */
const char *recent_check_flaw(const struct recent_check *demand, const struct verified_jury *jury,
                              const struct verify_result *check, char ret_flaw[RECENT_CHECK_FLAW_BYTES]) {
    struct group_check record;
    MUST(group_check_read(check->check.record, &record));
    const uint64_t number = record.link.number;
    const enum check_finding finding = recent_check_judge(&record, check->check.boxes, demand->since_s);
    if (record.link.jury != jury->caseload.since_height || number < jury->checks.ended ||
        record.summary.immediate.one_in < jury->checks.one_in)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES,
                       "the member has served another spot check than number %" PRIu64, jury->checks.ended);
    else if (!check_view_is_by(&record, demand->checkers))
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES,
                       "spot check %" PRIu64 " is the word of %s, whom --checker does not name", number,
                       record.members[record.checker].name);
    else if (finding == FINDING_NONE)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES,
                       "spot check %" PRIu64 " has older cases too, and came without the ballots that give its table",
                       number);
    else if (finding != FINDING_KEPT)
        (void)snprintf(ret_flaw, RECENT_CHECK_FLAW_BYTES,
                       "on its cases from within that time, spot check %" PRIu64 " calls the jury's bound %s%s",
                       number, check_finding_name(finding), recent_check_hint(finding));
    else
        return NULL;
    return ret_flaw;
}

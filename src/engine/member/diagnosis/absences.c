#include "diagnosis/absences.h"

#include <inttypes.h>

#include "api/dissent_render.h"
#include "api/late.h"
#include "api/render.h"
#include "health/troubles.h"

/* A single question may be none of a member's business. */
enum { ABSENCES_MISSED_MIN = 5 };
#define ABSENCES_QUIET_US (UINT64_C(86400) * 1000000)

/* Liars can ask and answer questions among themselves, so it takes more reports than theirs. A reveal changes an old question. */
void absences_on_change(struct absences *absences, const struct machine *machine,
                        const struct machine_change *change) {
    const struct record_belief *belief = change->belief;
    struct promise promise;
    if (belief->status == QUESTION_OPEN || belief->opening != OPENING_NONE || !record_promise(belief, &promise))
        return;
    const bool is_lost = belief->status == QUESTION_UNDECIDED &&
                         belief->contributors > quorum_minority(promise.members) &&
                         belief->contributors < late_quorum(machine);
    for (uint32_t m = 0; m < promise.places; m++)
        absences->missed[m] = promise.totals[m] == PROMISE_SILENT ? absences->missed[m] + is_lost : 0;
    if (is_lost) absences->latest_us = change->question.ended_us;
}

/* A member without weight looks silent, and has a trouble of its own. */
void absences_add_trouble(const struct absences *absences, const struct machine *machine, uint32_t self,
                          uint64_t now_us, json_t *troubles) {
    static const struct health_kind kind = {
        "reports_missing", HEALTH_WARNING, "QUESTIONS END FOR LACK OF REPORTS",
        "This ends once they report again, or after a day without such a question. See whether the programs that report for them still run. "
        "If they are only late, ask with a longer --deadline."};
    const struct roster *roster = machine_roster(machine);
    struct member_set silent = {0};
    struct dissent_view view;
    struct text names = {0};
    uint32_t least = UINT32_MAX;
    if (now_us > absences->latest_us + ABSENCES_QUIET_US) return;
    dissent_view_of(machine, self, &view);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m) || absences->missed[m] < ABSENCES_MISSED_MIN || machine_weight(machine, m) == 0 ||
            member_set_has(&view.alarms, m) || member_set_has(&view.alarms_here, m))
            continue;
        (void)member_set_add(&silent, m);
        if (absences->missed[m] < least) least = absences->missed[m];
    }
    render_put_names(&names, roster, &silent);
    if (names.bytes > 0)
        health_label(kind.key,
                     health_add(troubles, kind,
                                "%" PRIu32 " questions have ended without a quorum, and with no report from %.*s",
                                least, (int)names.bytes, names.data));
    text_free(&names);
}

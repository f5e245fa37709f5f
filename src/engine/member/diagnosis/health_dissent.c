#include "diagnosis/health_dissent.h"

#include <inttypes.h>

#include "api/dissent_render.h"
#include "api/prometheus.h"
#include "codec/rfc3339.h"
#include "health/troubles.h"

enum { HEALTH_DISSENT_KEY_BYTES = MEMBER_NAME_BYTES_MAX + 16, HEALTH_DISSENT_NAMED_MAX = 6 };

/* Troubles. */

/* Those whose counts cost the member weight. */
static void health_dissent_put_askers(struct text *text, const struct dissent_view *view, uint32_t member) {
    const struct roster *roster = machine_roster(view->machine);
    const bool is_shared = member_set_has(&view->alarms, member);
    char time[RFC3339_BYTES];
    uint32_t named = 0;
    for (uint32_t asker = 0; asker < roster->members; asker++) {
        const uint32_t count = dissent_count(view->dissent, asker, member);
        if (count <= DISSENT_CALM || (!is_shared && asker != view->self) || named++ >= HEALTH_DISSENT_NAMED_MAX)
            continue;
        text_format(text, "%s%" PRIu32 " of %s's last %" PRIu32 " (forgotten at %s without further questions)",
                    named > 1 ? ", " : "", count, roster->names[asker], dissent_questions(view->dissent, asker),
                    rfc3339_put(dissent_lapses_us(view->dissent, asker), RFC3339_SECONDS, time));
    }
    if (named > HEALTH_DISSENT_NAMED_MAX)
        text_format(text, ", and those of %" PRIu32 " more askers", named - HEALTH_DISSENT_NAMED_MAX);
}

static void health_dissent_add_member(const struct dissent_view *view, uint32_t member, json_t *troubles) {
    static const char *const titles[] = {"A PARTNER KEEPS OPPOSING VERDICTS", "THIS MEMBER KEEPS OPPOSING VERDICTS"};
    static const char *const remedies[] = {
        "This is no proof of lying: a broken or overconfident model looks the same. Have its operator mend that, and it regains its weight "
        "with further questions. Otherwise, a quorum removes it with: credimus member propose MEMBER_DIR remove PARTNER",
        "See whether its sensor or model is broken, swaps the hypotheses, or reports related readings as if they were independent. "
        "Once that is mended, it regains its weight with further questions. To see the counts: credimus members MEMBER_DIR"};
    const char *name = machine_roster(view->machine)->names[member];
    const bool is_self = member == view->self, is_shared = member_set_has(&view->alarms, member);
    const uint32_t weight = (is_shared ? view->weights : view->weights_here)[member];
    char key[HEALTH_DISSENT_KEY_BYTES];
    struct text askers = {0};
    (void)snprintf(key, sizeof key, "dissent %s", name);
    health_dissent_put_askers(&askers, view, member);
    json_t *trouble = health_add(
        troubles, (struct health_kind){key, HEALTH_WARNING, titles[is_self], remedies[is_self]},
        "%s has the weight %.2f on %s; it opposed the verdicts on %.*s", name, (double)weight / STANDING_ONE,
        is_shared ? "all default questions"
                  : "this member's own questions, except those with a subject or without an owner",
        (int)askers.bytes, askers.bytes > 0 ? askers.data : "");
    health_fill(health_label(is_shared ? "member_dissents" : "member_dissents_here", trouble), "PARTNER", name);
    text_free(&askers);
}

static void health_dissent_add_void(const struct dissent_view *view, uint32_t named, json_t *troubles) {
    static const struct health_kind kind = {
        "promise_void", HEALTH_CRITICAL, "THE PROMISE ON QUESTIONS IS VOID",
        "Don't rely on verdicts for now. Either the members' models are overconfident, or too many lie, and then those named may be the honest ones. "
        "Test each model on known answers. If they can't be mended, use a topic of questions instead. To see the counts: credimus members MEMBER_DIR"};
    const uint32_t heads = machine_heads(view->machine), liars = quorum_minority(heads);
    if (named <= liars) return;
    health_label(kind.key, health_add(troubles, kind,
                                      "%" PRIu32 " of %" PRIu32
                                      " members %s opposing verdicts, and the promise allows for %" PRIu32
                                      "; so their likelihoods are not true, and wrong verdicts have no bound",
                                      named, heads, named == 1 ? "keeps" : "keep", liars));
}

void health_dissent_add(const struct machine *machine, uint32_t self, json_t *troubles) {
    struct dissent_view view;
    dissent_view_of(machine, self, &view);
    struct member_set named = view.alarms;
    member_set_union(&named, &view.alarms_here);
    health_dissent_add_void(&view, member_set_count(&named), troubles);
    for (uint32_t m = member_set_next(&named, 0); m < MEMBERS_MAX; m = member_set_next(&named, m + 1))
        health_dissent_add_member(&view, m, troubles);
}

/* Metrics. */

static double health_dissent_strikes(const struct dissent_view *view, uint32_t member) {
    return dissent_strikes(view->dissent, member);
}
static double health_dissent_opposed_here(const struct dissent_view *view, uint32_t member) {
    return view->self < MEMBERS_MAX ? dissent_count(view->dissent, view->self, member) : 0;
}
static double health_dissent_weight(const struct dissent_view *view, uint32_t member) {
    return (double)view->weights[member] / STANDING_ONE;
}
static double health_dissent_weight_here(const struct dissent_view *view, uint32_t member) {
    return (double)view->weights_here[member] / STANDING_ONE;
}

void health_dissent_put_metrics(struct text *text, const struct machine *machine, uint32_t self) {
    static const struct {
        const char *name, *help;
        double (*value)(const struct dissent_view *view, uint32_t member);
    } metrics[] = {
        {"member_strikes",
         "Verdicts that the member opposed among the last 64 questions of more askers than may lie.",
         health_dissent_strikes},
        {"member_opposed_here", "Verdicts that the member opposed among this member's last 64 questions.",
         health_dissent_opposed_here},
        {"member_question_weight", "The member's weight on shared default questions, from 0 to 1.",
         health_dissent_weight},
        {"member_question_weight_here", "The member's weight on this member's own default questions, from 0 to 1.",
         health_dissent_weight_here},
    };
    const struct roster *roster = machine_roster(machine);
    struct dissent_view view;
    dissent_view_of(machine, self, &view);
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++) {
        metrics_put_head(text, metrics[i].name, "gauge", metrics[i].help);
        for (uint32_t m = 0; m < roster->members && view.dissent != NULL; m++)
            if (roster_has(roster, m))
                metrics_put_of_member(text, metrics[i].name, roster, m, metrics[i].value(&view, m));
    }
}

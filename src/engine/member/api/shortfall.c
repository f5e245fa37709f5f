/* The conditions of a verdict that are not met yet, as numbers and as sentences (api/shortfall.h). */
#include "api/shortfall.h"

#include <inttypes.h>
#include <math.h>

#include "api/late.h"
#include "api/render.h"
#include "base/rules.h"
#include "machine/questions/opposition.h"

/* Odds beyond e^700 don't fit a double. */
enum { SHORTFALL_NATS_MAX = 700 };

/* Leaves the entry open inside its sentence. */
static void shortfall_open(struct text *text, const char *what, double has, double needs) {
    if (text->bytes > 0 && text->data[text->bytes - 1] != '[') text_put_text(text, ", ");
    text_format(text, "{\"what\": \"%s\", \"has\": %.9g, \"needs\": %.9g, \"detail\": \"", what, has, needs);
}

static void shortfall_put_missing(struct text *text, const struct question *question, const struct machine *machine) {
    const struct roster *roster = machine_roster(machine);
    struct member_set missing;
    member_set_clear(&missing);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && question_asks(question_parameters(question), m) &&
            question_told_by(question, m) == NULL)
            (void)member_set_add(&missing, m);
    render_set(text, "missing", roster, &missing);
}

/* In a panel nobody counts before an observation is sealed, however many have reported. */
static void shortfall_put_reports(struct text *text, const struct machine_question *question,
                                  const struct machine *machine, uint32_t has) {
    const struct question_parameters *parameters = question_parameters(question->evidence);
    uint32_t needs = question->contributors_wanted, heads = machine_heads(machine);
    if (question_is_trimmed(parameters)) heads = member_set_count(&parameters->asked);
    shortfall_open(text, "reports", has, needs);
    if (question_is_pool(parameters))
        text_format(text, "%" PRIu32 " of %" PRIu32 " members %s reported, %" PRIu32 " are needed", has, heads,
                    has == 1 ? "has" : "have", needs);
    else
        text_format(text,
                    "all members have to report on the same observation, or %" PRIu32 " by the end of its window",
                    needs);
    text_put_text(text, "\"");
    if (has > 0) shortfall_put_missing(text, question->evidence, machine);
    text_put_text(text, "}");
}

static double shortfall_odds(int64_t quanta) {
    return exp(fmin((double)quanta / (double)QUANTA_PER_NAT, SHORTFALL_NATS_MAX));
}

/* Leaves the entry open. The lead is rounded down, so that it never reads as if it were enough. */
static void shortfall_open_lead(struct text *text, double has, double needs) {
    shortfall_open(text, "lead", has, needs);
    text_format(text, "the lead is %.9g to 1 and has to reach %.9g to 1",
                has < 10 ? floor(has * 10) / 10 : floor(has), round(needs * 100) / 100);
}

static void shortfall_put_members(struct text *text, const char *what, uint32_t has, uint32_t needs) {
    if (has >= needs) return;
    shortfall_open(text, what, has, needs);
    text_format(text, "the %s is %" PRIu32 " and has to reach %" PRIu32 "\"}", what, has, needs);
}

/* Over the runner-up, in quanta. A number has no rival, and so all the lead it could need. */
static int64_t shortfall_lead(const struct record_belief *belief) {
    int64_t runner_up = -INT64_MAX;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++)
        if (h != belief->top && belief->log_odds[h] > runner_up) runner_up = belief->log_odds[h];
    return -runner_up;
}

/* The same without the prior. */
static int64_t shortfall_lead_of_reports(const struct record_belief *belief, const int64_t *prior) {
    int128 least = INT64_MAX;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++) {
        int128 lead = -(int128)belief->log_odds[h] - (prior[belief->top] - prior[h]);
        if (h != belief->top && lead < least) least = lead;
    }
    return (int64_t)least;
}

/* Lost weight. */

/* Whether an open question would have its lead if every report counted in full. */
static bool shortfall_leads_at_full_weights(const struct question *question, const struct machine *machine) {
    const struct question_parameters *parameters = question_parameters(question);
    uint32_t full[MEMBERS_MAX];
    struct question_result result;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) full[m] = roster_has(machine_roster(machine), m) ? STANDING_ONE : 0;
    const struct question_context context = {.members = machine_roster(machine)->members,
                                             .heads = machine_heads(machine),
                                             .quorum = late_quorum(machine),
                                             .weights = full,
                                             .own_weights = full};
    question_evaluate(question, &context, &result);
    return result.lead >= (int128)parameters->decide_at * result.hypotheses;
}

/* Those who have reported, and have less than their full weight. Of a question that has ended there is only the record, in which a
 * total without weight is 0. */
static struct member_set shortfall_discounted(const struct machine_question *question, const struct machine *machine,
                                              const struct record_belief *belief, const struct promise *promise) {
    const bool is_private =
        question->asker < MEMBERS_MAX && !record_is_ownerless(belief) && belief->about.subject.bytes == 0;
    const bool has_own_weights = question->evidence != NULL ? question_parameters(question->evidence)->has_own_weights
                                                            : machine_roster(machine)->rules >= RULES_DISSENT;
    uint32_t weights[MEMBERS_MAX];
    struct member_set discounted = {{0}};
    if (has_own_weights) machine_question_weights(machine, is_private ? question->asker : DISSENT_NO_OWNER, weights);
    for (uint32_t m = 0; m < promise->places; m++) {
        if (!roster_has(machine_roster(machine), m)) continue;
        const uint32_t weight = has_own_weights ? weights[m] : machine_weight(machine, m);
        const bool has_reported =
            question->evidence != NULL ? question_told_by(question->evidence, m) != NULL : promise->totals[m] == 0;
        if (has_reported && weight < STANDING_ONE) (void)member_set_add(&discounted, m);
    }
    return discounted;
}

/* False: no lost weight holds it up. */
static bool shortfall_put_weight(struct text *text, const struct machine_question *question,
                                 const struct machine *machine, const struct record_belief *belief,
                                 const struct promise *promise) {
    const struct member_set discounted = shortfall_discounted(question, machine, belief, promise);
    const uint32_t count = member_set_count(&discounted);
    if (count == 0 || (question->evidence != NULL && !shortfall_leads_at_full_weights(question->evidence, machine)))
        return false;
    shortfall_open(text, "weight", 0, count);
    render_put_names(text, machine_roster(machine), &discounted);
    text_format(text, " %s lost weight, %s (see: credimus members)\"", count == 1 ? "has" : "have",
                question->evidence != NULL ? "and at full weights these reports would lead by enough"
                                           : "so not every report counted");
    render_set(text, "members", machine_roster(machine), &discounted);
    text_put_text(text, "}");
    return true;
}

/* Its lead takes in all else that a verdict needs. Leaves the entry open after its last field. */
static void shortfall_put_trimmed(struct text *text, int64_t lead, int64_t decide_at, bool is_enough_if_independent) {
    if (lead > 0) {
        shortfall_open_lead(text, shortfall_odds(lead), shortfall_odds(decide_at));
    } else {
        shortfall_open(text, "lead", shortfall_odds(lead), shortfall_odds(decide_at));
        text_put_text(text, "no answer leads once the members' most extreme totals are left out");
    }
    if (is_enough_if_independent)
        text_put_text(
            text,
            ". Asked with --independent, it would lead by enough; choose that only if no two members share evidence");
    text_format(text, "\", \"enough_if_independent\": %s", is_enough_if_independent ? "true" : "false");
}

/* Without the lead, margin and support are 0 by definition, so they are not named as well. */
static void shortfall_put_all(struct text *text, const struct machine_question *question,
                              const struct machine *machine, const struct record_belief *belief) {
    const struct question_parameters *parameters = question_parameters(question->evidence);
    int64_t lead = shortfall_lead(belief), lead_of_reports = shortfall_lead_of_reports(belief, parameters->prior);
    if (belief->contributors < question->contributors_wanted)
        shortfall_put_reports(text, question, machine, belief->contributors);
    if (belief->contributors == 0) return;
    struct promise promise;
    if (record_promise(belief, &promise)) {
        if (promise.lead >= parameters->decide_at) return;
        /* Another rule would only hide that cause. */
        const bool lacks_weight = shortfall_put_weight(text, question, machine, belief, &promise);
        shortfall_put_trimmed(text, promise.lead, parameters->decide_at,
                              !lacks_weight && machine_leads_if_independent(machine, &belief->question));
        if (belief->contributors >= question->contributors_wanted)
            shortfall_put_missing(text, question->evidence, machine);
        text_put_text(text, "}");
    } else if (lead < parameters->decide_at) {
        shortfall_open_lead(text, shortfall_odds(lead), shortfall_odds(parameters->decide_at));
        text_put_text(text, "\"}");
    } else if (belief->flip_margin == 0 && lead_of_reports <= 0) {
        shortfall_open(text, "evidence", shortfall_odds(lead_of_reports), 1);
        text_put_text(text,
                      "the lead comes from the asker's prior, and the reports have to favour the same answer\"}");
    } else {
        shortfall_put_members(text, "margin", belief->flip_margin, question->margin_wanted);
        shortfall_put_members(text, "support", belief->support, parameters->min_support);
    }
}

void shortfall_put(struct text *text, const struct machine_question *question, const struct machine *machine,
                   const struct record_belief *belief) {
    struct promise promise;
    text_put_text(text, ", \"lacks\": [");
    if (belief->status == QUESTION_OPEN && question->evidence != NULL) {
        shortfall_put_all(text, question, machine, belief);
    } else if (belief->status == QUESTION_UNDECIDED && record_promise(belief, &promise)) {
        text_put_text(text, "], \"lacked\": [");
        (void)shortfall_put_weight(text, question, machine, belief, &promise);
    }
    text_put_text(text, "]");
}

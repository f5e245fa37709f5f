/* The conditions of a verdict that are not met yet, as numbers and as sentences (api/shortfall.h). */
#include "api/shortfall.h"

#include <inttypes.h>
#include <math.h>

/* Odds beyond e^700 don't fit a double. */
enum { SHORTFALL_NATS_MAX = 700 };

/* Leaves the entry open inside its sentence. */
static void shortfall_open(struct text *text, const char *what, double has, double needs) {
    text_format(text, "{\"what\": \"%s\", \"has\": %.9g, \"needs\": %.9g, \"detail\": \"", what, has, needs);
}

/* In a panel nobody counts before an observation is sealed, however many have reported. */
static void shortfall_put_reports(struct text *text, const struct machine_question *question, uint32_t heads,
                                  uint32_t has) {
    uint32_t needs = question->contributors_wanted;
    shortfall_open(text, "reports", has, needs);
    if (question_is_pool(question_parameters(question->evidence)))
        text_format(text, "%" PRIu32 " of %" PRIu32 " members %s reported, %" PRIu32 " are needed", has, heads,
                    has == 1 ? "has" : "have", needs);
    else
        text_format(text,
                    "all members have to report on the same observation, or %" PRIu32 " by the end of its window",
                    needs);
    text_put_text(text, "\"}");
}

static double shortfall_odds(int64_t quanta) {
    return exp(fmin((double)quanta / (double)QUANTA_PER_NAT, SHORTFALL_NATS_MAX));
}

/* The lead is rounded down, so that it never reads as if it were enough. */
static void shortfall_put_lead(struct text *text, double has, double needs) {
    shortfall_open(text, "lead", has, needs);
    text_format(text, "the lead is %.9g to 1 and has to reach %.9g to 1\"}",
                has < 10 ? floor(has * 10) / 10 : floor(has), round(needs * 100) / 100);
}

static void shortfall_put_margin(struct text *text, uint32_t has, uint32_t needs) {
    shortfall_open(text, "margin", has, needs);
    text_format(text, "the margin is %" PRIu32 " and has to reach %" PRIu32 "\"}", has, needs);
}

/* Over the runner-up, in quanta. A number has no rival, and so all the lead it could need. */
static int64_t shortfall_lead(const struct record_belief *belief) {
    int64_t runner_up = -INT64_MAX;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++)
        if (h != belief->top && belief->log_odds[h] > runner_up) runner_up = belief->log_odds[h];
    return -runner_up;
}

/* Without the lead the margin is 0 by definition, so only one of the two is named. */
static void shortfall_put_all(struct text *text, const struct machine_question *question, uint32_t heads,
                              const struct record_belief *belief) {
    int64_t lead = shortfall_lead(belief), lead_wanted = question_parameters(question->evidence)->decide_at;
    bool shortfall_reports = belief->contributors < question->contributors_wanted;
    if (shortfall_reports) shortfall_put_reports(text, question, heads, belief->contributors);
    if (belief->contributors == 0 || belief->flip_margin >= question->margin_wanted) return;
    if (shortfall_reports) text_put_text(text, ", ");
    if (lead < lead_wanted)
        shortfall_put_lead(text, shortfall_odds(lead), shortfall_odds(lead_wanted));
    else
        shortfall_put_margin(text, belief->flip_margin, question->margin_wanted);
}

void shortfall_put(struct text *text, const struct machine_question *question, uint32_t heads,
                   const struct record_belief *belief) {
    text_put_text(text, ", \"lacks\": [");
    if (belief->status == QUESTION_OPEN && question->evidence != NULL)
        shortfall_put_all(text, question, heads, belief);
    text_put_text(text, "]");
}

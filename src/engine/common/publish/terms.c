#include "publish/terms.h"

#include <inttypes.h>
#include <math.h>

#include "base/rules.h"
#include "belief/questions/reach.h"

enum { TERMS_NAT_DECIMALS = 9, TERMS_SECOND_DECIMALS = 6, TERMS_RHO_DECIMALS = 3 };

/* An exact decimal without trailing zeros. */
struct terms_decimal {
    char text[ABOUT_VALUE_BYTES_MAX + 1];
};

static struct terms_decimal terms_decimal_of(int64_t value, uint32_t decimals) {
    struct terms_decimal decimal = {{0}};
    struct writer writer = writer_of(decimal.text, ABOUT_VALUE_BYTES_MAX);
    for (; decimals > 0 && value % 10 == 0; decimals--) value /= 10;
    about_put_value(&writer, &(struct about){.is_number = true, .decimals = decimals}, value);
    return decimal;
}

void terms_render_amount(struct text *text, const char *name, int64_t value, uint32_t decimals) {
    struct terms_decimal decimal = terms_decimal_of(value, decimals);
    text_format(text, ", \"%s\": %s", name, decimal.text);
}

static void terms_render_prior(struct text *text, const int64_t *prior, uint32_t count) {
    double odds[HYPOTHESES_MAX], sum = 0;
    int64_t most = INT64_MIN;
    for (uint32_t j = 0; j < count; j++) most = prior[j] > most ? prior[j] : most;
    for (uint32_t j = 0; j < count; j++) {
        odds[j] = exp((double)(prior[j] - most) / (double)QUANTA_PER_NAT);
        sum += odds[j];
    }
    /* Further digits would only show the rounding to quanta. */
    text_put_text(text, "\"prior\": [");
    for (uint32_t j = 0; j < count; j++) text_format(text, "%s%.8g", j > 0 ? ", " : "", odds[j] / sum);
    text_put_text(text, "], \"prior_quanta\": [");
    for (uint32_t j = 0; j < count; j++) text_format(text, "%s%" PRId64, j > 0 ? ", " : "", prior[j]);
    text_put_text(text, "]");
}

void terms_render(struct text *text, const struct terms *terms, uint32_t hypotheses_count,
                  const struct about *about) {
    uint32_t decimals = about != NULL && about->is_number ? about->decimals : TERMS_NAT_DECIMALS;
    text_put_text(text, "{");
    terms_render_prior(text, terms->prior, hypotheses_count);
    terms_render_amount(text, "cap", terms->cap, decimals);
    terms_render_amount(text, "rho", terms->rho_thousandths, TERMS_RHO_DECIMALS);
    terms_render_amount(text, "decide_at", terms->decide_at, decimals);
    terms_render_amount(text, "min_margin", terms->min_margin, 0);
    terms_render_amount(text, "min_support", terms->min_support, 0);
    terms_render_amount(text, "min_contributors", terms->min_contributors, 0);
    terms_render_amount(text, "window", (int64_t)num_min_u64(terms->window_us, INT64_MAX), TERMS_SECOND_DECIMALS);
    terms_render_amount(text, "deadline", (int64_t)num_min_u64(terms->deadline_us, INT64_MAX), TERMS_SECOND_DECIMALS);
    if (terms->accuracy.verdicts > 0)
        text_format(text, ", \"track_record\": {\"verdicts\": %" PRIu32 ", \"right\": %" PRIu32 "}",
                    terms->accuracy.verdicts, terms->accuracy.right);
    if (terms->one_in > 0)
        text_format(text, ", \"one_in\": %" PRIu32 ", \"by_class\": %s", terms->one_in,
                    terms->is_by_class ? "true" : "false");
    if (terms->is_first_pool) text_put_text(text, ", \"compat\": \"0.1\"");
    text_put_text(text, "}");
}

/* Warnings. */

static bool terms_are_met(const struct terms *terms, struct reach reach) {
    return reach.margin > 0 && reach.margin >= reach.margin_wanted && reach.support >= terms->min_support;
}

/* The largest decide_at that a pool can meet with its other terms, cut to three digits; 0 if there is none. */
static int64_t terms_highest_bar(struct terms terms, struct reach_setting setting) {
    int64_t met = 0, missed = terms.decide_at, unit = 1;
    while (missed - met > 1) {
        terms.decide_at = met + (missed - met) / 2;
        if (terms_are_met(&terms, reach_under(&terms, setting)))
            met = terms.decide_at;
        else
            missed = terms.decide_at;
    }
    while (met / unit >= 1000) unit *= 10;
    return met - met % unit;
}

/* Lowers a count of members to what can be reached, and names it if that is a change. */
static void terms_lower_count(struct text *advice, const char *name, uint32_t wanted, uint32_t most,
                              uint32_t *count) {
    if (wanted <= most) return;
    text_format(advice, "%s%s %" PRIu32, advice->bytes > 0 ? " and " : "", name, most);
    *count = most;
}

static void terms_lower_counts(struct text *advice, struct reach reach, uint32_t heads, struct terms *terms) {
    terms_lower_count(advice, "min-contributors", terms->min_contributors, heads, &terms->min_contributors);
    terms_lower_count(advice, "min-support", terms->min_support, reach.support, &terms->min_support);
    terms_lower_count(advice, "min-margin", reach.margin_wanted, reach.margin, &terms->min_margin);
}

/* Gives up as little protection as it can: counts are lowered only as far as no decide_at can make up for. */
static void terms_advise(struct text *advice, struct terms terms, struct reach_setting setting) {
    struct terms easiest = terms;
    easiest.decide_at = 1;
    struct reach reach = reach_under(&easiest, setting);
    if (reach.margin == 0) {
        text_put_text(advice, "a larger cap");
        return;
    }
    terms_lower_counts(advice, reach, setting.heads, &terms);
    if (terms_are_met(&terms, reach_under(&terms, setting))) return;
    struct terms_decimal bar = terms_decimal_of(terms_highest_bar(terms, setting), TERMS_NAT_DECIMALS);
    /* The cap is named because its default would shrink with decide_at. */
    struct terms_decimal cap = terms_decimal_of(terms.cap, TERMS_NAT_DECIMALS);
    text_format(advice, "%sdecide-at %s with cap %s", advice->bytes > 0 ? " and " : "", bar.text, cap.text);
}

static bool terms_are_hopeless(const struct terms *terms, struct reach_setting setting, struct refusal *ret_warning) {
    struct reach reach = reach_under(terms, setting);
    struct text advice = {0};
    if (terms->min_contributors <= setting.heads && terms_are_met(terms, reach)) return false;
    terms_advise(&advice, *terms, setting);
    (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                      "nothing can ever be decided under these terms, even if all %" PRIu32
                      " members are certain; %.*s would work",
                      setting.heads, (int)advice.bytes, advice.bytes > 0 ? advice.data : "");
    text_free(&advice);
    return true;
}

bool terms_warning(const struct terms *terms, uint32_t hypotheses_count, enum question_mode mode, uint32_t heads,
                   struct refusal *ret_warning) {
    return terms_are_hopeless(terms, (struct reach_setting){hypotheses_count, heads, mode == MODE_POOL, false},
                              ret_warning);
}

/* A window is accepted because it always was, and it is part of the question's id. */
static const char *terms_without_effect(const struct item_ask *ask) {
    bool has_window = ask->window_us != QUESTION_WINDOW_DEFAULT_US && ask->window_us != ask->about.lifetime_us;
    return ask->mode == MODE_POOL && has_window ? "the window has no effect: a pool counts each report at once"
                                                : NULL;
}

bool terms_warning_of_ask(const struct item_ask *ask, uint32_t rules, uint32_t heads, struct refusal *ret_warning) {
    struct reach_setting setting = {ask->hypotheses_count, heads,
                                    ask->mode == MODE_POOL && rules > RULES_FIRST && !ask->is_first_pool,
                                    rules >= RULES_REPORTS_LEAD};
    struct terms terms = {.cap = ask->cap,
                          .decide_at = ask->decide_at,
                          .rho_thousandths = ask->rho_thousandths,
                          .min_margin = ask->min_margin,
                          .min_support = ask->min_support};
    if (mode_is_trimmed(ask->mode)) return false;
    memcpy(terms.prior, ask->prior, ask->hypotheses_count * sizeof ask->prior[0]);
    if (terms_are_hopeless(&terms, setting, ret_warning)) return true;
    const char *idle = terms_without_effect(ask);
    if (idle != NULL) (void)refusal_say(ret_warning, STATUS_BAD_VALUE, "%s", idle);
    return idle != NULL;
}

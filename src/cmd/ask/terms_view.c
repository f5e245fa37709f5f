#include "cmd/ask/terms_view.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/client/client.h"
#include "cmd/ask/number_view.h"

static double terms_view_value(const json_t *terms, const char *name) {
    return json_number_value(json_object_get(terms, name));
}

static void terms_view_print_prior(const json_t *terms) {
    const json_t *quanta = json_object_get(terms, "prior_quanta"), *prior = json_object_get(terms, "prior");
    bool is_uniform = true;
    for (size_t i = 1; i < json_array_size(quanta); i++)
        is_uniform = is_uniform && json_equal(json_array_get(quanta, 0), json_array_get(quanta, i));
    (void)printf(is_uniform ? "uniform prior" : "prior ");
    for (size_t i = 0; !is_uniform && i < json_array_size(prior); i++)
        (void)printf("%s%g", i > 0 ? " : " : "", json_number_value(json_array_get(prior, i)));
}

static void terms_view_print_amount(const char *label, double value) {
    if (value > 0) (void)printf(", %s %g", label, value);
}

static void terms_view_print_time(const char *label, double seconds) {
    if (seconds <= 0) return;
    (void)printf(", %s ", label);
    number_view_print_duration(seconds);
}

struct measured_accuracy terms_view_measured_accuracy(const json_t *owner) {
    const json_t *record = json_object_get(json_object_get(owner, "terms"), "track_record");
    long long verdicts = reply_whole(record, "verdicts"), right = reply_whole(record, "right");
    if (right < 0 || right > verdicts || verdicts > ACCURACY_VERDICTS_MAX) return (struct measured_accuracy){0};
    return (struct measured_accuracy){(uint32_t)verdicts, (uint32_t)right};
}

/* Where the tolerance is a share of the value, decide_at is only the least that it can be. */
static void terms_view_print_tolerance(const json_t *owner, double decide_at, double cap) {
    const char *own = reply_text(json_object_get(owner, "number"), "tolerance", "0");
    double share = terms_view_value(owner, "relative_tolerance");
    if (share > 0)
        (void)printf("tolerance %g %% of the value but at least %.15g", 100 * share, decide_at);
    else if (strtod(own, NULL) > decide_at)
        (void)printf("a relative tolerance, which is %.15g in this round", strtod(own, NULL));
    else
        (void)printf("tolerance %.15g, cap %.15g", decide_at, cap);
}

void terms_view_print(const json_t *owner) {
    const json_t *terms = json_object_get(owner, "terms");
    const char *mode = reply_text(owner, "mode", "");
    double cap = terms_view_value(terms, "cap"), decide_at = terms_view_value(terms, "decide_at");
    double margin = terms_view_value(terms, "min_margin"), support = terms_view_value(terms, "min_support");
    bool is_pool = strcmp(mode, "pool") == 0;
    if (!json_is_object(terms)) return;
    (void)printf("  Terms: ");
    if (strcmp(mode, "number") == 0) {
        terms_view_print_tolerance(owner, decide_at, cap);
    } else if (reply_whole(terms, "one_in") > 0 && (strcmp(mode, "panel") == 0 || strcmp(mode, "tracked") == 0)) {
        (void)printf("one-in %lld%s", reply_whole(terms, "one_in"),
                     json_is_true(json_object_get(terms, "by_class")) ? ", by-class" : "");
    } else {
        terms_view_print_prior(terms);
        if (cap > 0) (void)printf(", cap %.4g nats", cap);
        (void)printf(", decide-at %.4g nats", decide_at);
    }
    if (is_pool || reply_text(owner, "topic", NULL) != NULL)
        terms_view_print_amount("rho", terms_view_value(terms, "rho"));
    if (json_object_get(terms, "compat") != NULL) (void)printf(", the arithmetic of release 0.1");
    bool is_series = strcmp(mode, "number") == 0 && reply_text(owner, "topic", NULL) != NULL;
    if (cap > 0 && support <= 0 && (is_series || margin <= 0))
        (void)printf(", default min-%s", is_series ? "support" : "margin");
    terms_view_print_amount("min-margin", margin);
    terms_view_print_amount("min-support", support);
    double contributors = terms_view_value(terms, "min_contributors");
    if (contributors >= TERMS_ALL_MEMBERS)
        (void)printf(", wait-for-all");
    else
        terms_view_print_amount("min-contributors", contributors);
    if (!is_pool) terms_view_print_time("window", terms_view_value(terms, "window"));
    terms_view_print_time("deadline", terms_view_value(terms, "deadline"));
    if (json_is_true(json_object_get(owner, "early"))) (void)printf(", early");
    if (json_is_true(json_object_get(json_object_get(owner, "promise"), "ownerless"))) (void)printf(", no owner");
    (void)printf(".\n");
}

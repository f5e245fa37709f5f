/* Claims (feeds/weigh/claims.h). */
#include "feeds/weigh/claims.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"

void claims_find_all(const struct claims *claims, const struct slice *subjects, size_t count,
                     const struct claim **ret_claims) {
    const struct dictionary_entry *places[DICTIONARY_BATCH_MAX];
    dictionary_find_all(&claims->places, subjects, count, places);
    for (size_t i = 0; i < count; i++) {
        ret_claims[i] = places[i] != NULL ? &claims->list[places[i]->value - 1] : NULL;
        __builtin_prefetch(ret_claims[i]);
    }
}

const struct claim *claims_find(const struct claims *claims, struct slice subject) {
    const struct claim *claim;
    claims_find_all(claims, &subject, 1, &claim);
    return claim;
}

static void claims_add(void *context, const struct claim *claim) {
    struct claims *claims = context;
    struct dictionary_entry *place;
    dictionary_enter(&claims->places, &claim->subject, 1, &place);
    if (place->value != 0) return;
    claims->list[claims->count++] = *claim;
    place->value = claims->count;
}

static void claims_pass(const struct claim_taker *taker, struct claim claim) {
    if (llabs(claim.llr) > ITEM_LIMIT_QUANTA) claim.llr = claim.llr > 0 ? ITEM_LIMIT_QUANTA : -ITEM_LIMIT_QUANTA;
    taker->take(taker->context, &claim);
}

static enum status claims_weigh(const struct reports *reports, const struct model *model, const struct report *report,
                                int64_t *ret_llr, struct blame *ret_blame) {
    int64_t quanta[HYPOTHESES_MAX];
    uint32_t count;
    *ret_llr = 0;
    if (report->is_withdrawn) return STATUS_OK;
    enum status status = model_weigh(model, reports, report, quanta, &count);
    if (status == STATUS_OK) *ret_llr = quanta[0];
    if (status == STATUS_OK || (status == STATUS_NOT_FOUND && report->kind == REPORT_REVOKED)) return STATUS_OK;
    return blame_line(ret_blame, report->line, status, "\"%s\": %s", report_kind_name(report->kind),
                      status == STATUS_NOT_FOUND ? "the model has no row for it" : status_text(status));
}

/* All entries of a list weigh the same. */
static enum status claims_of_list(const struct reports *reports, const struct model *model, struct claim_taker *taker,
                                  struct blame *ret_blame) {
    int64_t llr = 0;
    if (reports->count == 0) return STATUS_OK;
    struct report entry = reports_at(reports, 0);
    entry.is_exception = false;
    TRY(claims_weigh(reports, model, &entry, &llr, ret_blame));
    for (uint32_t i = 0; i < reports->count && llr != 0; i++) {
        const struct report report = reports_at(reports, i);
        claims_pass(taker, (struct claim){.subject = reports_text(reports, report.subject),
                                          .llr = report.is_exception ? 0 : llr,
                                          .reach = report.reach});
    }
    return STATUS_OK;
}

/* What the reports for one side say together. */
struct claims_side {
    bool is_below;
    uint64_t until_us; /* the latest */
};

/* A claim reaches as far, and lasts as long, as any report on its side. 2^20 weights below 2^36 can't overflow. */
static enum status claims_of_ordered(const struct reports *reports, const struct model *model,
                                     struct claim_taker *taker, struct blame *ret_blame) {
    struct claims_side sides[2] = {{0}};
    int64_t sum = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report *report = &reports->list[i];
        struct slice subject = reports_text(reports, report->subject);
        int64_t llr;
        TRY(claims_weigh(reports, model, report, &llr, ret_blame));
        taker->unexplained += report->is_unexplained && !report->is_foreign;
        if (!report->is_unexplained && llr != 0) {
            sum += llr;
            sides[llr > 0].is_below |= report->reach == REACH_AND_BELOW;
            sides[llr > 0].until_us = num_max_u64(sides[llr > 0].until_us, reports_end_us(reports, report));
        }
        if (i + 1 < reports->count && slice_equal(subject, reports_text(reports, report[1].subject))) continue;
        const struct claims_side *side = &sides[sum > 0];
        if (sum != 0)
            claims_pass(taker, (struct claim){.subject = subject,
                                              .llr = sum,
                                              .reach = side->is_below ? REACH_AND_BELOW : REACH_ITSELF,
                                              .until_us = side->until_us == REPORT_ENDLESS ? 0 : side->until_us});
        sum = 0;
        memset(sides, 0, sizeof sides);
    }
    return STATUS_OK;
}

enum status claims_each(const struct reports *reports, const struct model *model, struct claim_taker *taker,
                        struct blame *ret_blame) {
    CHECK(model->hypotheses_count == 2);
    return (reports->is_list ? claims_of_list : claims_of_ordered)(reports, model, taker, ret_blame);
}

enum status claims_of(const struct reports *reports, const struct model *model, struct claims *ret_claims,
                      struct blame *ret_blame) {
    *ret_claims = (struct claims){.list = calloc(reports->count + 1, sizeof *ret_claims->list)};
    CHECK(ret_claims->list != NULL);
    struct claim_taker taker = {.take = claims_add, .context = ret_claims};
    TRY(claims_each(reports, model, &taker, ret_blame));
    ret_claims->unexplained = taker.unexplained;
    return STATUS_OK;
}

void claims_free(struct claims *claims) {
    free(claims->list);
    dictionary_free(&claims->places);
    *claims = (struct claims){0};
}

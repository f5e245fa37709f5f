/* A person's answers are the dearest part of a spot check. This says beforehand how many to ask for, and what they can decide at best. */
#include "arrays/draw.h"
#include "base/num.h"
#include "credimus/spot_report.h"
#include "library/arguments.h"
#include "wire/terms.h"

enum { OUTLOOK_SAMPLE_MIN = 200, OUTLOOK_SAMPLE_MAX = 4000, OUTLOOK_GROWTH = 128 };

/* Returns the votes of the row's most popular class. */
static uint32_t outlook_count_backers(struct crowd_row row) {
    uint16_t backers[HYPOTHESES_MAX] = {0};
    uint32_t most = 0;
    for (const struct crowd_ballot *ballot = row.ballots; ballot < row.ballots + row.count; ballot++)
        if (ballot->answer >= 0) most += ++backers[ballot->answer] > most;
    return most;
}

struct credimus_spot_outlook draw_foresee(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                                          uint32_t witnesses) {
    uint32_t backed[MEMBERS_MAX + 1] = {0}, cases = 0;
    if (witnesses > MEMBERS_MAX) return (struct credimus_spot_outlook){0};
    if (witnesses == 0) witnesses = draw_usual_witnesses(votes, crowd);
    for (size_t row = 0; row < votes->rows; row++) {
        struct crowd_ballot room[MEMBERS_MAX];
        const struct crowd_row its = crowd_row(votes, crowd, row, room);
        backed[outlook_count_backers(its)]++;
        cases += its.count >= witnesses;
    }
    for (uint32_t least = MEMBERS_MAX; least-- > 0;) backed[least] += backed[least + 1];
    uint32_t fewer = witnesses;
    while (fewer > 1 && 2 * backed[fewer] < cases) fewer--;
    const bool helps = backed[fewer] > backed[witnesses];
    return (struct credimus_spot_outlook){cases, backed[witnesses], helps ? fewer : 0, helps ? backed[fewer] : 0};
}

int credimus_spot_foresee(const struct credimus_votes *votes, uint32_t witnesses,
                          struct credimus_spot_outlook *outlook, const char **fault) {
    const char *flaw = votes->rows > INT32_MAX ? "rows: there are too many" : draw_check_guesses(votes);
    if (flaw == NULL && witnesses > votes->members_count)
        flaw = "witnesses: expected 1 to as many as there are members";
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    *outlook = draw_foresee(votes, NULL, witnesses);
    return 0;
}

/* With a confidence, a larger sample can reach less, since it leaves fewer cases among which to allow a mistake. So this tries them in turn. */
static uint32_t outlook_reaching(uint32_t size, size_t cases, const struct credimus_spot_terms *terms) {
    const uint32_t most = (uint32_t)num_min_u64(cases, CREDIMUS_SAMPLE_MAX);
    for (uint32_t tried = size;; tried = (uint32_t)num_min_u64(tried + 1 + tried / OUTLOOK_GROWTH, most)) {
        if (credimus_spot_reach(cases, tried, terms->confidence) >= terms->one_in) return tried;
        if (tried == most) return size;
    }
}

/* The second half allows one more mistake with each `one_in` cases, so a size between two such steps is wasted. */
uint32_t credimus_spot_advise(size_t cases, const struct credimus_spot_terms *terms, double rarest_share) {
    if (terms->one_in < ONE_IN_MIN || terms->one_in > ONE_IN_MAX || cases > INT32_MAX) return 0;
    const uint64_t step = 2 * (uint64_t)terms->one_in, tenths = terms->confidence > 0 ? 20 : 7;
    uint64_t size = OUTLOOK_SAMPLE_MIN;
    while (size < OUTLOOK_SAMPLE_MAX && (100 * size * size < tenths * tenths * cases * terms->one_in ||
                                         (terms->is_by_class && (double)size * rarest_share < 2 * (double)step)))
        size++;
    size = num_min_u64((size + step - 1) / step * step, num_min_u64(cases, CREDIMUS_SAMPLE_MAX));
    size = outlook_reaching((uint32_t)size, cases, terms);
    return !terms->is_by_class || (double)size * rarest_share >= (double)step ? (uint32_t)size : 0;
}

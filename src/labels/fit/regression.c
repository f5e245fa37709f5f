/* The loss is convex, and the allowed strengths form a cone. Every direction within it is made of two kinds of move:
 * scaling all strengths, and shifting strength from one judge to another (as in Platt's sequential minimal optimization).
 * Each move is a Newton step that changes no log-odds by more than a nat, which for this loss always descends. */
#include "fit/regression.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "fit/judges.h"
#include "wire/terms.h"

enum { REGRESSION_SWEEPS_MAX = 1000 };
/* In nats: a sweep that moves nothing further has converged. */
#define REGRESSION_SETTLED 1e-7
/* The sum stays above 0, so that there is something to shift. */
#define REGRESSION_TOTAL_MIN 1e-3

struct regression {
    const struct cases *cases;
    double shares[MEMBERS_MAX]; /* the most that each may have */
    double total;
    double strengths[MEMBERS_MAX];
    double *scores; /* [case * hypotheses + hypothesis]: the sum of the strengths that vote for it */
    double *moves;  /* likewise: what one unit of the current move adds */
};

struct regression_pull {
    uint32_t judge;
    double pull; /* how fast the loss falls as its strength grows */
};

static void regression_softmax(const double *scores, uint32_t count, double *ret_chances) {
    double most = scores[0], sum = 0;
    for (uint32_t h = 1; h < count; h++) most = fmax(most, scores[h]);
    for (uint32_t h = 0; h < count; h++) sum += ret_chances[h] = exp(scores[h] - most);
    for (uint32_t h = 0; h < count; h++) ret_chances[h] /= sum;
}

static size_t regression_cells(const struct regression *fit) { return fit->cases->count * fit->cases->hypotheses; }

static void regression_aim(struct regression *fit, const double *direction) {
    const struct cases *cases = fit->cases;
    memset(fit->moves, 0, regression_cells(fit) * sizeof *fit->moves);
    for (uint32_t j = 0; j < cases->judges; j++)
        for (size_t i = 0; direction[j] != 0 && i < cases->count; i++)
            if (cases->list[i].votes[j] != CASE_NO_VOTE)
                fit->moves[i * cases->hypotheses + cases->list[i].votes[j]] += direction[j];
}

static void regression_go(struct regression *fit, const double *direction, double step) {
    for (size_t i = 0; i < regression_cells(fit); i++) fit->scores[i] += step * fit->moves[i];
    for (uint32_t j = 0; j < fit->cases->judges; j++) fit->strengths[j] += step * direction[j];
}

/* Takes a Newton step of a length from `least` to `most`, and returns that. */
static double regression_move(struct regression *fit, const double *direction, double least, double most) {
    const struct cases *cases = fit->cases;
    double slope = 0, curvature = 0, chances[JURY_HYPOTHESES_MAX];
    regression_aim(fit, direction);
    for (uint32_t j = 0; j < cases->judges; j++) {
        slope -= REGRESSION_PENALTY * fit->strengths[j] * direction[j];
        curvature += REGRESSION_PENALTY * direction[j] * direction[j];
    }
    for (size_t i = 0; i < cases->count; i++) {
        const double *moves = fit->moves + i * cases->hypotheses;
        double mean = 0, square = 0;
        regression_softmax(fit->scores + i * cases->hypotheses, cases->hypotheses, chances);
        for (uint32_t h = 0; h < cases->hypotheses; h++) {
            mean += chances[h] * moves[h];
            square += chances[h] * moves[h] * moves[h];
        }
        slope += moves[cases->list[i].truth] - mean;
        curvature += square - mean * mean;
    }
    double step = fmin(fmax(slope / curvature, least), most);
    regression_go(fit, direction, step);
    return step;
}

static double regression_scale(struct regression *fit) {
    double direction[MEMBERS_MAX] = {0};
    for (uint32_t j = 0; j < fit->cases->judges; j++) direction[j] = fit->strengths[j] / fit->total;
    double step = regression_move(fit, direction, fmax(-1, REGRESSION_TOTAL_MIN - fit->total), 1);
    fit->total += step;
    return fabs(step);
}

static int regression_compare_pulls(const void *first, const void *second) {
    const struct regression_pull *a = first, *b = second;
    if (a->pull != b->pull) return a->pull > b->pull ? -1 : 1;
    return a->judge < b->judge ? -1 : a->judge > b->judge;
}

/* The strongest pull comes first. */
static void regression_rank(const struct regression *fit, struct regression_pull *ret_pulls) {
    const struct cases *cases = fit->cases;
    double chances[JURY_HYPOTHESES_MAX];
    for (uint32_t j = 0; j < cases->judges; j++)
        ret_pulls[j] = (struct regression_pull){j, -REGRESSION_PENALTY * fit->strengths[j]};
    for (size_t i = 0; i < cases->count; i++) {
        const struct known_case *one = &cases->list[i];
        regression_softmax(fit->scores + i * cases->hypotheses, cases->hypotheses, chances);
        for (uint32_t j = 0; j < cases->judges; j++)
            if (one->votes[j] != CASE_NO_VOTE)
                ret_pulls[j].pull += (one->votes[j] == one->truth) - chances[one->votes[j]];
    }
    qsort(ret_pulls, cases->judges, sizeof *ret_pulls, regression_compare_pulls);
}

/* Pairs those who should gain most, and can, with those who should lose most. Returns the largest shift. */
static double regression_shift(struct regression *fit) {
    struct regression_pull pulls[MEMBERS_MAX] = {{0}};
    double largest = 0, none = fit->total * 1e-12;
    regression_rank(fit, pulls);
    for (uint32_t first = 0, last = fit->cases->judges - 1; first < last;) {
        uint32_t to = pulls[first].judge, from = pulls[last].judge;
        double room = fit->shares[to] * fit->total - fit->strengths[to], stock = fit->strengths[from];
        if (room > none && stock > none) {
            double direction[MEMBERS_MAX] = {[0] = 0};
            direction[to] = 1;
            direction[from] = -1;
            largest = fmax(largest, regression_move(fit, direction, 0, fmin(0.5, fmin(room, stock))));
        }
        first += room <= none || stock > none;
        last -= stock <= none || room > none;
    }
    return largest;
}

void regression_fit(const struct cases *cases, double share, double *ret_strengths) {
    CHECK(cases->judges >= 1 && cases->judges <= MEMBERS_MAX && cases->hypotheses <= JURY_HYPOTHESES_MAX);
    struct regression fit = {.cases = cases, .total = 1};
    uint32_t voters = judges_voting(cases);
    double equal[MEMBERS_MAX] = {0};
    fit.scores = calloc(2 * regression_cells(&fit) + 1, sizeof *fit.scores);
    CHECK(fit.scores != NULL);
    fit.moves = fit.scores + regression_cells(&fit);
    for (uint32_t j = 0; j < cases->judges; j++) {
        if (judges_count(cases, j).votes == 0) continue;
        equal[j] = 1.0 / voters;
        fit.shares[j] = fmax(share, equal[j]);
    }
    regression_aim(&fit, equal);
    regression_go(&fit, equal, fit.total);
    for (uint32_t sweep = 0; sweep < REGRESSION_SWEEPS_MAX && voters > 0; sweep++) {
        double shifted = regression_shift(&fit);
        if (fmax(shifted, regression_scale(&fit)) < REGRESSION_SETTLED) break;
    }
    for (uint32_t j = 0; j < cases->judges; j++)
        ret_strengths[j] = fit.total > 2 * REGRESSION_TOTAL_MIN ? fmax(fit.strengths[j], 0) : 0;
    free(fit.scores);
}

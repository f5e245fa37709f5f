#include "figures/figures.h"

#include "arrays/draw.h"
#include "conformal/urn.h"
#include "library/arguments.h"

static void figures_count_table(struct figures *figures) {
    const struct credimus_spot_table *table = figures->table;
    for (size_t row = 0; row < figures->check->votes->rows; row++) {
        const uint8_t fate = table->fates[row];
        const bool is_verdict = fate == CREDIMUS_SPOT_DECIDED;
        int8_t label = table->verdicts->answers[row];
        if (is_verdict && label >= 0) figures->classes[label].verdicts++;
        const bool is_reviewed =
            table->reviews != NULL && table->reviews[row] != CREDIMUS_NO_ANSWER && fate < CREDIMUS_SPOT_CHECKED;
        if (is_reviewed) {
            figures->reviewed++;
            figures->classless += table->reviews[row] == CREDIMUS_SPOT_NO_CLASS;
            figures->decided -= is_verdict;
            figures->corrected += is_verdict && table->reviews[row] != label;
            label = table->reviews[row];
        }
        if (label < 0) continue;
        figures->classes[label].labels++;
        figures->classes[label].answers += is_reviewed || !is_verdict;
    }
}

static void figures_count_sample(struct figures *figures) {
    const struct spot_check *check = figures->check;
    for (uint32_t i = 0; i < check->size; i++) {
        const int8_t truth = check->sample[i].truth;
        figures->blanks += truth < 0;
        if (truth < 0) continue;
        figures->classes[truth].share.hits++;
        if (i < check->size / 2) continue;
        const int8_t verdict = check->tested[i];
        withholding_test(&figures->tally, (uint32_t)truth, verdict);
        if (verdict < 0) continue;
        figures->tested_verdicts++;
        figures->tested_wrong += verdict != truth;
    }
}

static void figures_complete_tally(struct figures *figures) {
    struct withholding_tally *tally = &figures->tally;
    tally->cases = figures->check->cases;
    tally->answered = figures->check->size - figures->blanks;
    tally->verdicts = figures->decided;
    tally->undecided = figures->undecided;
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++) {
        tally->classes[c].hits = figures->classes[c].share.hits;
        tally->classes[c].labels = figures->classes[c].labels;
    }
}

void figures_count(const struct spot_check *check, const struct credimus_spot_table *table, const char *stamp,
                   struct figures *ret_figures) {
    const uint32_t verdicts = table->report->rows[CREDIMUS_SPOT_DECIDED];
    *ret_figures = (struct figures){
        check, table, stamp, .unchecked = check->cases - check->size, .verdicts = verdicts, .decided = verdicts};
    figures_count_table(ret_figures);
    figures_count_sample(ret_figures);
    ret_figures->undecided = ret_figures->unchecked - ret_figures->decided - ret_figures->reviewed;
    ret_figures->labelled = check->cases - ret_figures->blanks - ret_figures->undecided - ret_figures->classless;
    figures_complete_tally(ret_figures);
}

/* Put the cases that have the property first: all of them come before the next drawn case. That gives the hypergeometric limit. */
static uint32_t figures_most(const struct figures_share *share, uint32_t hits) {
    const struct urn urn = {share->drawn, share->cases - share->drawn, (100 - FIGURES_CONFIDENCE) / 200.0};
    return hits + urn_limit(urn, hits + 1);
}

/* A blank counts against each end. */
static void figures_bound(struct figures_share *share) {
    share->low = figures_ratio(share->cases - figures_most(share, share->drawn - share->hits), share->cases);
    share->high =
        share->cases > 0 ? figures_ratio(figures_most(share, share->hits + share->blanks), share->cases) : 1;
}

/* The drawn cases on which a member votes are a random sample of all on which it does. */
static void figures_rate_members(const struct figures *figures) {
    const struct spot_check *check = figures->check;
    for (uint32_t m = 0; m < check->votes->members_count; m++)
        figures->accuracies[m] = (struct figures_share){.hits = check->ret_members[m].right};
    for (size_t row = 0; row < check->votes->rows; row++) {
        struct crowd_ballot room[MEMBERS_MAX];
        const uint8_t fate = figures->table->fates[row];
        if (fate == CREDIMUS_SPOT_LEFT_OUT) continue;
        const struct crowd_row its = crowd_row(check->votes, check->crowd, row, room);
        for (const struct crowd_ballot *ballot = its.ballots; ballot < its.ballots + its.count; ballot++) {
            figures->accuracies[ballot->member].cases += ballot->answer >= 0;
            if (fate == CREDIMUS_SPOT_CHECKED) figures->accuracies[ballot->member].drawn += ballot->answer >= 0;
        }
    }
    for (uint32_t m = 0; m < check->votes->members_count; m++) {
        figures->accuracies[m].blanks = figures->accuracies[m].drawn - check->ret_members[m].votes;
        figures_bound(&figures->accuracies[m]);
    }
}

static void figures_add_point(struct figures *figures, uint32_t one_in) {
    const uint32_t *odds = figures->table->verdicts->odds;
    uint32_t decided = 0;
    for (size_t row = 0; row < figures->check->votes->rows; row++) decided += odds[row] >= one_in;
    figures->points[figures->points_count++] = (struct figures_point){one_in, decided};
}

static void figures_trace_curve(struct figures *figures) {
    static const uint32_t ladder[] = {2,  3,   5,   7,   10,   15,   20,   30,    50,
                                      70, 100, 200, 500, 1000, 2000, 5000, 10000, 50000};
    enum { RUNGS = sizeof ladder / sizeof *ladder };
    _Static_assert((int)RUNGS < FIGURES_POINTS_MAX, "the terms' own odds have room");
    const struct spot_check *check = figures->check;
    const uint32_t reach = spot_reach(check->cases, check->size, check->terms.confidence);
    uint32_t rung = 0;
    for (; rung < RUNGS && ladder[rung] < check->terms.one_in; rung++) figures_add_point(figures, ladder[rung]);
    figures_add_point(figures, check->terms.one_in);
    for (; rung < RUNGS && ladder[rung] <= reach; rung++)
        if (ladder[rung] > check->terms.one_in) figures_add_point(figures, ladder[rung]);
}

void figures_complete(struct figures *figures, struct figures_share *room) {
    const struct spot_check *check = figures->check;
    if (figures->points_count > 0) return;
    for (uint32_t c = 0; c < check->votes->classes_count; c++) {
        struct figures_share *share = &figures->classes[c].share;
        *share = (struct figures_share){check->cases, check->size, share->hits, .blanks = figures->blanks};
        figures_bound(share);
    }
    figures->accuracies = room;
    figures_rate_members(figures);
    figures_trace_curve(figures);
}

static const char *figures_check_table(const struct credimus_votes *votes, const struct credimus_spot_table *table) {
    if (votes == NULL) return "draw: nothing has been decided";
    if (!library_answers_are_within(table->verdicts->answers, votes->rows, CREDIMUS_NO_ANSWER, votes->classes_count))
        return "verdicts: one is not among the classes";
    if (table->reviews != NULL &&
        !library_answers_are_within(table->reviews, votes->rows, CREDIMUS_SPOT_NO_CLASS, votes->classes_count))
        return "reviews: one is not among the classes";
    return NULL;
}

int credimus_spot_describe(const struct credimus_draw *draw, const struct credimus_spot_table *table, int format,
                           char *text, size_t size, const char **fault) {
    return credimus_spot_describe_batch(draw, table, NULL, format, text, size, fault);
}

int credimus_spot_describe_batch(const struct credimus_draw *draw, const struct credimus_spot_table *table,
                                 const struct credimus_spot_caption *caption, int format, char *text, size_t size,
                                 const char **fault) {
    struct prose prose = {writer_of(text, size), .is_html = format == CREDIMUS_SPOT_HTML};
    struct figures figures;
    struct figures_share accuracies[MEMBERS_MAX];
    char stamp[CREDIMUS_STAMP_SIZE];
    const char *flaw = figures_check_table(draw_last_check(draw)->votes, table);
    if (!prose.is_html && format != CREDIMUS_SPOT_JSON) flaw = "format: expected JSON or HTML";
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    credimus_stamp_write(&draw->stamp, stamp);
    figures_count(draw_last_check(draw), table, stamp, &figures);
    if (caption != NULL) figures.caption = *caption;
    figures_complete(&figures, accuracies);
    (prose.is_html ? figures_put_html : figures_put_json)(&prose, &figures);
    writer_put_u8(&prose.writer, 0);
    return prose.writer.overflowed ? (int)library_refuse(STATUS_NO_SPACE, "size: the text needs more", fault) : 0;
}

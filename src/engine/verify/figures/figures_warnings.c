/* A table can keep its bound and still mislead. These are the findings that nobody should have to look for (figures/figures.h). */
#include "figures/figures.h"

enum { FIGURES_NAMED_MAX = 3, FIGURES_FLAWLESS_MIN = 100 };

static void figures_begin_warning(struct prose *prose, uint32_t *count) {
    prose_put(prose, prose->is_html ? "<p class='warning'>" : *count > 0 ? ",'" : "'");
    ++*count;
}

static void figures_end_warning(struct prose *prose) { prose_put(prose, prose->is_html ? "</p>\n" : "'"); }

static void figures_name_classes(struct prose *prose, const struct figures *figures, uint64_t classes) {
    uint32_t named = 0;
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++)
        if (classes >> c & 1 && ++named <= FIGURES_NAMED_MAX)
            prose_put(prose, "%s`%s`", named > 1 ? ", " : "", figures->check->votes->classes[c]);
    if (named > FIGURES_NAMED_MAX) prose_put(prose, " and %u more", named - FIGURES_NAMED_MAX);
}

static void figures_warn_of_withholding(struct prose *prose, const struct figures *figures, uint32_t *count) {
    const struct withholding *withheld = figures->check->ret_withheld;
    if (withheld == NULL || withheld->verdicts == 0 || figures->undecided == 0) return;
    figures_begin_warning(prose, count);
    prose_put(prose, "%u verdicts are withheld, which leaves their cases to a person. They said ",
              withheld->verdicts);
    figures_name_classes(prose, figures, withheld->doubted);
    prose_put(prose, ". In the sample, ");
    if (withheld->missed != 0) {
        prose_put(prose, "the verdicts miss most cases of ");
        figures_name_classes(prose, figures, withheld->missed);
        prose_put(prose, withheld->mostly_wrong != 0 ? ", and " : ".");
    }
    if (withheld->mostly_wrong != 0) prose_put(prose, "such verdicts are wrong at least as often as right.");
    if (figures->remarks_count == 0) prose_put(prose, " To have them all the same, add --keep-doubted.");
    figures_end_warning(prose);
}

/* The verdicts give its cases to other classes, and people's answers do not make up for that. */
static bool figures_is_missed(const struct figures *figures, uint32_t c) {
    return (figures->tally.classes[c].missed > 1 || figures->classes[c].verdicts == 0) &&
           withholding_is_missed(&figures->tally, c);
}

static void figures_warn_of_classes(struct prose *prose, const struct figures *figures, uint32_t *count) {
    uint32_t missed = 0;
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++) {
        const struct figures_class *class = &figures->classes[c];
        if (!figures_is_missed(figures, c) || ++missed > FIGURES_NAMED_MAX) continue;
        if (missed == 1) figures_begin_warning(prose, count);
        prose_put(
            prose,
            "The class `%s` is mostly missed: the sample has %u of its cases, which suggests about %u in all, and the table has %u. ",
            figures->check->votes->classes[c], class->share.hits, (unsigned)(figures_expected(figures, class) + 0.5),
            class->labels);
    }
    if (missed == 0) return;
    if (missed > FIGURES_NAMED_MAX) prose_put(prose, "In all, %u classes are mostly missed. ", missed);
    prose_put(prose, "To protect a rare class, draw the next sample with --by-class and --base-rates.");
    figures_end_warning(prose);
}

/* By three standard deviations. */
static bool figures_is_contrary(const struct credimus_spot_member *member, int64_t classes) {
    const int64_t short_by = member->votes - classes * member->right;
    return short_by > 0 && short_by * short_by > 9 * (classes - 1) * member->votes;
}

static bool figures_is_flawless(const struct credimus_spot_member *member, int64_t classes) {
    (void)classes;
    return member->votes >= FIGURES_FLAWLESS_MIN && member->right == member->votes;
}

/* Both are signs that a file was not read as it was meant. */
static void figures_warn_of_members(struct prose *prose, const struct figures *figures, uint32_t *count) {
    static const struct {
        bool (*applies)(const struct credimus_spot_member *member, int64_t classes);
        const char *finding, *advice;
    } doubts[] = {{figures_is_contrary, "Worse than chance", "Check that the classes are not swapped."},
                  {figures_is_flawless, "No mistake",
                   "Check that the answers and these predictions are not copies of each other."}};
    const struct spot_check *check = figures->check;
    for (size_t i = 0; i < sizeof doubts / sizeof *doubts; i++) {
        uint32_t found = 0;
        for (uint32_t m = 0; m < check->votes->members_count; m++) {
            const struct credimus_spot_member *member = &check->ret_members[m];
            if (!doubts[i].applies(member, check->votes->classes_count) || ++found > FIGURES_NAMED_MAX) continue;
            if (found == 1) figures_begin_warning(prose, count);
            if (found == 1) prose_put(prose, "%s in the sample:", doubts[i].finding);
            prose_put(prose, "%s `%s` (%u of %u right)", found > 1 ? "," : "", figures->table->members[m],
                      member->right, member->votes);
        }
        if (found == 0) continue;
        prose_put(prose, "%s. %s", found > FIGURES_NAMED_MAX ? " and more" : "", doubts[i].advice);
        figures_end_warning(prose);
    }
}

/* Until the undecided cases are answered, the few labels bear all the mistakes that the bound allows. */
static void figures_warn_of_coverage(struct prose *prose, const struct figures *figures, uint32_t *count) {
    const uint64_t one_in = figures->check->terms.one_in;
    const uint32_t wrong = figures_most_wrong(figures);
    if (figures->undecided <= figures->decided + figures->reviewed ||
        figures->tested_wrong * one_in <= 2 * (uint64_t)figures->tested_verdicts ||
        wrong * one_in <= 2 * (uint64_t)figures->decided)
        return;
    figures_begin_warning(prose, count);
    prose_put(
        prose,
        "Up to %u of the %u verdicts may be wrong, far more than 1 in %u. The bound counts all unchecked cases, and %u of them are undecided. "
        "It covers the whole table once a person has answered those.",
        wrong, figures->decided, figures->check->terms.one_in, figures->undecided);
    figures_end_warning(prose);
}

static void figures_warn_of_refutation(struct prose *prose, const struct figures *figures, uint32_t *count) {
    if (!figures_is_refuted(figures) || figures->decided == 0) return;
    figures_begin_warning(prose, count);
    prose_put(
        prose,
        "Reviews have corrected %u verdicts, but the sample allowed only %u wrong ones. The draw was unlucky, or the reviews judge otherwise than the sample did. "
        "Nothing limits the errors of the other %u verdicts.",
        figures->corrected, figures->table->report->wrong_at_most, figures->decided);
    figures_end_warning(prose);
}

void figures_put_warnings(struct prose *prose, const struct figures *figures) {
    uint32_t count = 0;
    if (!prose->is_html) prose_put(prose, "[");
    figures_warn_of_withholding(prose, figures, &count);
    figures_warn_of_refutation(prose, figures, &count);
    if (figures->decided + figures->undecided > 0 || figures->reviewed == 0)
        figures_warn_of_members(prose, figures, &count);
    figures_warn_of_classes(prose, figures, &count);
    figures_warn_of_coverage(prose, figures, &count);
    if (!prose->is_html) prose_put(prose, "]");
}

/* credimus combine: one block list from several, or the verdicts on votes or readings, as a group would make them, without members or signatures. */
#include <stdlib.h>

#include "base/check.h"
#include "belief/lists/hearing.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/combine/combine_cases.h"
#include "cmd/combine/combine_rounds.h"
#include "feeds/weigh/merge.h"
#include "import/secrets.h"
#include "import/weigh/offline.h"
#include "labels_cli/layout_options.h"
#include "lists_cli/lookup/list_output.h"
#include "lists_cli/lookup/overlap_view.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"

enum { SOURCE_NAME_BYTES = 512 };

static const struct option_spec options[] = {
    {"output", "FILE", "file to write or replace (default: standard output)", 'o'},
    {"min-support", "N", "the support needed; an entry on N + 1 plain lists has N", 0},
    {"kind", "list|jury|series", "whether the files hold lists, votes or readings (default: as the first one does)",
     0},
    {"subject", "NAME", "votes and readings: the subject, for files that name none", 0},
    {"min-contributors", "N", "votes and readings: how many judges or sensors are needed (default: three quarters)",
     0},
    {"terms", "FILE", "votes and readings: decide by these, as `credimus fit` writes them", 0},
    {"hypotheses", "A,B,...", "votes: what they are on (default: as the files have them)", 0},
    GUIDE_SCORES_SPEC,
    {"one-in", "K",
     "votes: hold a calibrated jury, in which at most 1 case in K gets a wrong verdict, if cases are like the known ones",
     0},
    {"by-class", NULL, "with --one-in: the bound holds within each true class", 0},
    {"answers", "FILE", "with --one-in: the known answers, instead of a column \"truth\"", 0},
    {"despite-drift", NULL, "with --one-in: decide even if the new cases look unlike the known ones", 0},
    LAYOUT_OPTION_SPECS,
    LAYOUT_DRY_RUN_SPEC,
    {"tolerance", "NUMBER|PERCENT", "readings: how far honest ones may be apart, like 0.5 or 2%", 0},
    {"period", "TIME", "readings: the length of a round (default 1m)", 0},
    {"unit", "UNIT", "readings: skip those in any other", 0},
    {"decimals", "N", "readings: how many are kept (default 3)", 0},
    {"format", LIST_OUTPUT_FORMATS, "lists: default list", 0},
    {"exact", NULL, "lists: a network or domain does not count for what lies in it", 0},
    {"witnesses", "N", "lists: how many files an entry takes (default: a third, and at least 3)", 0},
    {"best", "N", "lists: only the N entries that matter most to you; needs --like", 0},
    {"like", "FILE", "lists: what you have seen yourself; it is a witness only if it is also among the files", 0},
    LIST_OUTPUT_OPTIONS,
    GUIDE_OPTION_SPECS,
    {0},
};
enum { OPTION_GUIDE = sizeof options / sizeof options[0] - 1 - GUIDE_OPTIONS };

struct combine {
    struct list_output output;
    struct topic_terms terms;
    struct merged merged;
    char names[MEMBERS_MAX][SOURCE_NAME_BYTES];
    struct overlap overlap;
    uint32_t own; /* the place of --like: among the files, just after them, or MERGE_UNRANKED */
};

static int combine_read(struct engine_run *run, struct input *first, struct combine *combine, struct merger *merger,
                        uint32_t i) {
    const struct invocation *invocation = run->invocation;
    const char *place =
        i < invocation->arguments_count ? invocation->arguments[i] : option_text(invocation, COMBINE_LIKE, NULL);
    struct input input = {.text = NULL};
    secrets_name_place(place, combine->names[i], SOURCE_NAME_BYTES);
    screen_clean(combine->names[i]);
    enum status status = i > 0 ? input_load(&run->importer, place, &input) : STATUS_OK;
    if (status == STATUS_OK) status = input_merge(&run->importer, i > 0 ? &input : first, merger);
    return engine_exit(run, status);
}

static int combine_merge(struct engine_run *run, struct input *first, struct combine *combine) {
    uint32_t count = run->invocation->arguments_count;
    struct merger *merger = merger_open(count, combine->own, &combine->terms);
    int code = COMMAND_DONE;
    run->importer.is_exact = combine->terms.list.is_exact;
    for (uint32_t i = 0; i < count + (combine->own == count) && code == COMMAND_DONE; i++)
        code = combine_read(run, first, combine, merger, i);
    if (code == COMMAND_DONE) combine->merged = merger_list(merger, &combine->output.list, &combine->overlap);
    merger_close(merger);
    return code;
}

static void combine_print_overlap(const struct combine *combine, uint32_t count) {
    const char *names[MEMBERS_MAX] = {0};
    for (uint32_t i = 0; i < count; i++) names[i] = combine->names[i];
    json_t *json = overlap_json(&combine->overlap, names);
    overlap_view_print(stderr, json, "source");
    json_decref(json);
}

static void combine_warn_of_too_few(uint32_t speaking, uint32_t support) {
    if (speaking > support) return;
    (void)fprintf(
        stderr,
        "credimus combine: warning: nothing can be listed: a support of %u takes %u sources with entries, not %u. ",
        support, support + 1, speaking);
    if (speaking < 2)
        (void)fputs("Add files.\n", stderr);
    else
        (void)fprintf(stderr, "Add files, or list what all of these have with --min-support %u.\n", speaking - 1);
}

static void combine_warn_of_objections(const struct combine *combine, const struct member_set *spent) {
    for (uint32_t i = member_set_next(spent, 0); i < MEMBERS_MAX; i = member_set_next(spent, i + 1))
        (void)fprintf(
            stderr,
            "credimus combine: warning: %s holds back %u entries, which is all that one source may. To free more, give it with --allow.\n",
            combine->names[i], hearing_bulk_budget(&combine->terms));
}

static int combine_write(const struct invocation *invocation, struct combine *combine) {
    uint32_t count = invocation->arguments_count, support = combine->output.list.choice.min_support;
    const struct merged *merged = &combine->merged;
    int code = list_output_write(&combine->output, slice_of_text(TOPIC_THREATS), combine->terms.marking);
    if (code != COMMAND_DONE) return code;
    combine_print_overlap(combine, count);
    combine_warn_of_too_few(merged->speaking, support >= merged->witnesses ? support : merged->witnesses - 1);
    combine_warn_of_objections(combine, &merged->spent);
    return COMMAND_DONE;
}

static int combine_choose_terms(const struct invocation *invocation, uint32_t support,
                                struct topic_terms *ret_terms) {
    bool has_support = option_given(invocation, COMBINE_MIN_SUPPORT);
    uint64_t witnesses;
    if (has_support && support == 0)
        return command_misuse(invocation,
                              "--min-support must be at least 1, because no source can list anything alone");
    int code = option_number(invocation, COMBINE_WITNESSES, 1, invocation->arguments_count,
                             has_support ? WITNESSES_BY_TERMS : WITNESSES_AUTO, &witnesses);
    if (code != COMMAND_DONE) return code;
    topic_terms_threats(ret_terms);
    ret_terms->list =
        (struct list_terms){.witnesses = (uint32_t)witnesses, .is_exact = option_given(invocation, COMBINE_EXACT)};
    /* A higher demand only filters, as it does for a group's list. */
    if (has_support && support < ret_terms->terms.min_support) ret_terms->terms.min_support = support;
    return COMMAND_DONE;
}

static int combine_choose_best(const struct invocation *invocation, struct combine *combine) {
    const char *like = option_text(invocation, COMBINE_LIKE, NULL);
    uint64_t best;
    int code = option_number(invocation, COMBINE_BEST, 1, UINT32_MAX, 0, &best);
    if (code != COMMAND_DONE) return code;
    if ((best > 0) != (like != NULL)) return command_misuse(invocation, "--best N and --like FILE go together");
    uint32_t own = 0;
    while (like != NULL && own < invocation->arguments_count && strcmp(invocation->arguments[own], like) != 0) own++;
    if (own == MEMBERS_MAX)
        return command_misuse(invocation, "with --like, there can be at most %d other files", MEMBERS_MAX - 1);
    combine->output.list.choice.best = (uint32_t)best;
    combine->own = like != NULL ? own : MERGE_UNRANKED;
    return COMMAND_DONE;
}

static int combine_lists(struct engine_run *run, struct input *first) {
    const struct invocation *invocation = run->invocation;
    if (invocation->arguments_count < 2)
        return command_misuse(
            invocation,
            "combining lists takes two or more files; if this one holds votes or readings, add --kind jury or --kind series");
    struct combine *combine = calloc(1, sizeof *combine);
    CHECK(combine != NULL);
    int code = list_output_open(invocation, allow_read, &combine->output);
    if (code == COMMAND_DONE)
        code = combine_choose_terms(invocation, combine->output.list.choice.min_support, &combine->terms);
    if (code == COMMAND_DONE) code = combine_choose_best(invocation, combine);
    if (code == COMMAND_DONE) code = combine_merge(run, first, combine);
    if (code == COMMAND_DONE) code = combine_write(invocation, combine);
    list_output_close(&combine->output);
    free(combine);
    return code;
}

/* The kinds. */

static int combine_jury(struct engine_run *run, struct input *first) {
    const struct invocation *invocation = run->invocation;
    if (!option_given(invocation, COMBINE_ONE_IN))
        return option_given(invocation, COMBINE_BY_CLASS) || option_given(invocation, COMBINE_DESPITE_DRIFT) ||
                       option_given(invocation, COMBINE_ANSWERS)
                   ? command_misuse(
                         invocation,
                         "--answers, --by-class and --despite-drift are for a calibrated jury; add its odds, like --one-in 20")
                   : combine_votes(run, first);
    for (uint32_t option = COMBINE_MIN_SUPPORT; option < COMBINE_HYPOTHESES; option++)
        if (option != COMBINE_KIND && option_given(invocation, option))
            return command_misuse(invocation, "--%s is not for a calibrated jury (--one-in)", options[option].name);
    return combine_cases(run, first);
}

static const struct combine_kind {
    const char *name, *files;
    uint32_t from, to; /* its own options */
    int (*run)(struct engine_run *run, struct input *first);
} combine_kinds[] = {
    {"list", "lists", COMBINE_FORMAT, OPTION_GUIDE, combine_lists},
    {"jury", "votes", COMBINE_HYPOTHESES, COMBINE_TOLERANCE, combine_jury},
    {"series", "readings", COMBINE_TOLERANCE, COMBINE_FORMAT, combine_readings},
};
enum { COMBINE_KINDS = sizeof combine_kinds / sizeof combine_kinds[0] };

/* By --kind, by an option that only one kind has, or by the first file. */
static const struct combine_kind *combine_find_kind(const struct engine_run *run, const struct input *first) {
    const struct guide *guide = &run->importer.guide;
    const char *name = option_text(run->invocation, COMBINE_KIND, NULL);
    for (const struct combine_kind *kind = combine_kinds; kind < combine_kinds + COMBINE_KINDS; kind++)
        for (uint32_t option = kind->from; option < kind->to; option++)
            if (name != NULL ? strcmp(name, kind->name) == 0
                             : option_given(run->invocation, option) && option != COMBINE_DRY_RUN)
                return kind;
    if (guide_assigns(guide, COLUMN_THING) || guide_assigns(guide, COLUMN_REPORT)) return &combine_kinds[0];
    json_t *topic = upload_guess_topic(slice_of(first->text, first->bytes), guide);
    size_t found = topic == NULL ? 0 : json_object_get(topic, "hypotheses") != NULL ? 1 : 2;
    json_decref(topic);
    /* Neither a workbook nor one file can be lists, and reading it as votes names the fault. */
    if (found == 0 && first->is_workbook) found = 1;
    if (found == 0 && run->invocation->arguments_count == 1 && upload_is_broken(slice_of(first->text, first->bytes)))
        found = 1;
    return &combine_kinds[found];
}

static int combine_check(const struct invocation *invocation, const struct combine_kind *kind) {
    for (uint32_t option = COMBINE_SUBJECT; option < OPTION_GUIDE; option++) {
        bool fits = (option >= kind->from && option < kind->to) ||
                    (option < COMBINE_HYPOTHESES && kind->run != combine_lists);
        if (option_given(invocation, option) && !fits)
            return command_misuse(invocation, "--%s is not for %s, which these files are taken for (--kind)",
                                  options[option].name, kind->files);
    }
    return COMMAND_DONE;
}

static int combine_check_terms(const struct invocation *invocation) {
    for (uint32_t option = COMBINE_HYPOTHESES; option < OPTION_GUIDE; option++)
        if (option_given(invocation, option) && option != COMBINE_BASE_RATES &&
            (option < COMBINE_LAYOUT || option > COMBINE_DRY_RUN))
            return command_misuse(invocation, "--%s can't be given with --terms", options[option].name);
    return COMMAND_DONE;
}

static int combine_work(const struct invocation *invocation) {
    static const char *const kinds[] = {"list", "jury", "series", NULL};
    struct engine_run run;
    struct input first;
    const char *unused;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        for (uint32_t before = 0; before < i; before++)
            if (strcmp(invocation->arguments[i], invocation->arguments[before]) == 0)
                return command_misuse(invocation, "file %u is given twice, and would count as two sources",
                                      before + 1);
    engine_begin(invocation, &run);
    int code = option_word(invocation, COMBINE_KIND, kinds, kinds[0], &unused);
    if (code == COMMAND_DONE) code = guide_options_read(invocation, OPTION_GUIDE, &run.importer.guide);
    if (code == COMMAND_DONE) code = layout_options_begin(&run);
    if (code == COMMAND_DONE)
        code = layout_options_refuse(&run, input_load(&run.importer, invocation->arguments[0], &first));
    if (code != COMMAND_DONE) return code;
    const struct combine_kind *kind = combine_find_kind(&run, &first);
    bool has_terms = option_given(invocation, COMBINE_TERMS);
    code = has_terms ? combine_check_terms(invocation) : combine_check(invocation, kind);
    if (code == COMMAND_DONE) code = (has_terms ? combine_by_terms : kind->run)(&run, &first);
    input_free(&first);
    layout_options_end(&run);
    return code;
}

static int combine_run(const struct invocation *invocation) {
    const char *output = option_text(invocation, COMBINE_OUTPUT, NULL);
    /* A zone's serial counts on from the file that is replaced. */
    bool is_zone = strcmp(option_text(invocation, COMBINE_FORMAT, ""), "rpz") == 0;
    const char *const more[3] = {
        is_zone ? output : option_text(invocation, COMBINE_TERMS, NULL),
        option_text(invocation, COMBINE_LIKE, option_text(invocation, COMBINE_ANSWERS, NULL))};
    return confined_run_offline(invocation, more, list_output_value(invocation, "allow"), output, combine_work);
}

const struct command command_combine = {
    .name = "combine",
    .arguments = "FILE...",
    .help = "Combine block lists, votes or readings, without a group",
    .more =
        "Each FILE is one source: a block list, table, STIX or MISP file, a URL, or - for standard input. "
        "The result is what a group with the same --witnesses would list if each member imported one of them. "
        "Standard error shows what was left out and how far the sources overlap. "
        "If one of them can't be read, nothing is written.\n"
        "Files of votes or readings give, as CSV, what a jury or a series would decide under its default terms or --terms, with a member for each judge or sensor.\n"
        "With --one-in, the files hold models' scores. Cases with known answers calibrate each model, and the others are decided.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .confines = true,
    .run = combine_run,
};

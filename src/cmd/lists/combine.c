/* credimus combine: one block list from several, as a group would make it, without members or signatures. */
#include <stdlib.h>

#include "base/check.h"
#include "cmd/import/engine.h"
#include "cmd/import/guide_options.h"
#include "cmd/lists/list_output.h"
#include "cmd/lists/overlap_view.h"
#include "cmd/options.h"
#include "cmd/terminal/screen.h"
#include "exchange/merge.h"

enum { OPTION_FORMAT, OPTION_OUTPUT, OPTION_MIN_SUPPORT };
enum { SOURCE_NAME_BYTES = 512 };

static const struct option_spec options[] = {
    {"format", LIST_OUTPUT_FORMATS, "default list", 0},
    {"output", "FILE", "file to write or replace (default: standard output)", 'o'},
    {"min-support", "N", "the support needed; an entry on N + 1 plain lists has N (default 2)", 0},
    LIST_OUTPUT_OPTIONS,
    GUIDE_OPTION_SPECS,
    {0},
};
enum { OPTION_GUIDE = sizeof options / sizeof options[0] - 1 - GUIDE_OPTIONS };

struct combine {
    struct list_output output;
    struct reports reports[MEMBERS_MAX];
    struct claims claims[MEMBERS_MAX];
    char names[MEMBERS_MAX][SOURCE_NAME_BYTES];
    struct overlap overlap;
};

static int combine_read(const struct invocation *invocation, struct combine *combine, uint32_t i) {
    const char *place = invocation->arguments[i];
    /* A URL's query may hold a key. */
    (void)snprintf(combine->names[i], SOURCE_NAME_BYTES, "%.*s",
                   (int)strcspn(place, options_is_url(place) ? "?#" : ""), place);
    screen_clean(combine->names[i]);
    for (uint32_t before = 0; before < i; before++)
        if (strcmp(place, invocation->arguments[before]) == 0)
            return command_misuse(invocation, "%s is given twice, and would count as two sources", combine->names[i]);
    struct engine_run run;
    engine_begin(invocation, &run);
    int code = guide_options_read(invocation, OPTION_GUIDE, &run.importer.guide);
    if (code != COMMAND_DONE) return code;
    return engine_exit(&run, input_claims(&run.importer, place, &combine->reports[i], &combine->claims[i]));
}

static void combine_print_overlap(const struct combine *combine, uint32_t count) {
    const char *names[MEMBERS_MAX] = {0};
    for (uint32_t i = 0; i < count; i++) names[i] = combine->names[i];
    json_t *json = overlap_json(&combine->overlap, names);
    overlap_view_print(stderr, json, "source");
    json_decref(json);
}

static void combine_warn_of_too_few(const struct combine *combine, uint32_t count, uint32_t support) {
    uint32_t speaking = 0;
    for (uint32_t i = 0; i < count; i++) speaking += combine->claims[i].count > 0;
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

static int combine_write(const struct invocation *invocation, struct combine *combine) {
    struct topic_terms topic;
    uint32_t count = invocation->arguments_count;
    topic_terms_threats(&topic);
    uint32_t support = option_given(invocation, OPTION_MIN_SUPPORT) ? combine->output.list.choice.min_support
                                                                    : topic.terms.min_support;
    /* A higher demand only filters, as it does for a group's list. */
    if (support < topic.terms.min_support) topic.terms.min_support = support;
    merge_sources(combine->claims, count, &topic, &combine->output.list, &combine->overlap);
    int code = list_output_write(&combine->output, slice_of_text(TOPIC_THREATS), topic.marking);
    if (code != COMMAND_DONE) return code;
    combine_print_overlap(combine, count);
    combine_warn_of_too_few(combine, count, support);
    return COMMAND_DONE;
}

static int combine_run(const struct invocation *invocation) {
    struct combine *combine = calloc(1, sizeof *combine);
    CHECK(combine != NULL);
    int code = list_output_open(invocation, &combine->output);
    if (code == COMMAND_DONE && option_given(invocation, OPTION_MIN_SUPPORT) &&
        combine->output.list.choice.min_support == 0)
        code =
            command_misuse(invocation, "--min-support must be at least 1, because no source can list anything alone");
    for (uint32_t i = 0; i < invocation->arguments_count && code == COMMAND_DONE; i++)
        code = combine_read(invocation, combine, i);
    if (code == COMMAND_DONE) code = combine_write(invocation, combine);
    for (uint32_t i = 0; i < invocation->arguments_count; i++) {
        claims_free(&combine->claims[i]);
        reports_free(&combine->reports[i]);
    }
    list_output_close(&combine->output);
    free(combine);
    return code;
}

const struct command command_combine = {
    .name = "combine",
    .arguments = "FILE FILE...",
    .help = "Combine block lists into one, without a group",
    .more = "Each FILE is one source: a block list, table, STIX or MISP file, a URL, or - for standard input. "
            "The result is what a group would list if each member imported one of them. "
            "Standard error shows what was left out and how far the sources overlap. "
            "If one of them can't be read, nothing is written.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = MEMBERS_MAX,
    .run = combine_run,
};

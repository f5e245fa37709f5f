#include "labels_cli/spot/spot_options.h"

#include <sys/random.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/terminal/named_files.h"
#include "cli/terminal/output.h"
#include "labels_cli/layout_options.h"
#include "tables_cli/guide_options.h"
#include "text/scan.h"
#include "wire/terms.h"

enum { SPOT_ONE_IN_DEFAULT = 20, SPOT_SEED_BYTES = 16 };

const struct option_spec spot_options[] = {
    {"output", "FILE", "the sample to write, or the verdicts (default: standard output)", 'o'},
    {"draw", "N", "draw a sample of so many cases; \"auto\" takes the size that saves the most work", 0},
    {"seed", "WORD", "only to repeat a draw; a seed that a member could guess voids the bound", 0},
    {"witnesses", "N", "how many members must name a case, and back its answer (default: a third)", 0},
    {"sample", "FILE", "a drawn sample, with its column \"truth\" filled in", 0},
    {"answers", "FILE", "take the truth of the drawn cases from this file", 0},
    {"to-review", "FILE", "write the undecided cases to this sheet, for a person to answer", 0},
    {"reviewed", "FILE...", "answers and corrections outside the sample, to put into the table; once for each sheet",
     0},
    {"report", "FILE", "write a report with charts, as one HTML file", 0},
    {"web", NULL, "answer the sample and the undecided cases in a browser", 0},
    {"port", "PORT", "the port of --web, on 127.0.0.1 (default: any free one)", 0},
    {"prefer", "page|table", "with --web: which is right where the table has a label that the page has changed since",
     0},
    {"insist", NULL, "with --topic: send the answers even if they make nearly every member look wrong", 0},
    {"abandon", NULL, "with --topic: let the open spot check lapse, or vote for that if it is another member's", 0},
    {"other-terms", NULL, "decide a sample at other terms than it was drawn for, which adds errors", 0},
    {"keep-doubted", NULL, "keep verdicts that the sample shows to be mostly wrong, or to hide a class", 0},
    {"one-in", "K", "at most 1 unchecked case in K gets a wrong verdict, on average (default: the sample's, or 20)",
     0},
    {"confidence", "PERCENT", "the bound holds for this very table, in so many of 100 draws", 0},
    {"by-class", NULL, "the bound holds within each true class", 0},
    {"show", "FILE", "what the checker sees: a table with each case's id and content, or a folder of images", 0},
    {"name", "TEXT", "what the report and the page call this batch (default: the table's file)", 0},
    {"topic", "NAME", "answer the group's own spot check of this jury, or read its last one", 0},
    {"hypotheses", "A,B,...", "the classes (default: those that the files name)", 0},
    {"genesis", "FILE", "the files are a jury's certificates: verify them by this trust file or genesis.json", 0},
    LAYOUT_OPTION_SPECS,
    LAYOUT_DRY_RUN_SPEC,
    GUIDE_SCORES_SPEC,
    GUIDE_OPTION_SPECS,
    {0},
};
enum { SPOT_GUIDE = sizeof spot_options / sizeof spot_options[0] - 1 - GUIDE_OPTIONS };

const uint32_t spot_inputs[SPOT_INPUTS] = {SPOT_SAMPLE, SPOT_ANSWERS, SPOT_REVIEWED,
                                           SPOT_SHOW,   SPOT_GENESIS, SPOT_LAYOUT};

const char *spot_option_of(int file) {
    return file == SPOT_FILE_TO_REVIEW ? "--to-review" : file == SPOT_FILE_REPORT ? "--report" : "-o";
}

const char *spot_reviewed_file(const struct invocation *invocation, uint32_t index) {
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (invocation->repeats[i].option == SPOT_REVIEWED && index-- == 0) return invocation->repeats[i].value;
    return NULL;
}

bool spot_only_draws(const struct invocation *invocation) {
    return option_given(invocation, SPOT_DRAW) && !option_given(invocation, SPOT_ANSWERS) &&
           !option_given(invocation, SPOT_WEB);
}

struct timespec spot_time_of(const char *path) {
    struct stat about;
    return path != NULL && stat(path, &about) == 0 ? about.st_mtim : (struct timespec){0};
}

static int spot_check_files(const struct invocation *invocation, const struct spot_paths *paths) {
    int code = COMMAND_DONE;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        for (uint32_t before = 0; before < i; before++)
            if (named_files_are_same(invocation->arguments[i], invocation->arguments[before]))
                return command_misuse(invocation, "file %u is given twice, and would count as two members",
                                      before + 1);
    for (int file = 0; file < SPOT_FILES && code == COMMAND_DONE; file++) {
        const char *path = paths->of[file];
        if (path != NULL) code = output_check_name(invocation, path);
        if (path != NULL && code == COMMAND_DONE && file >= SPOT_FILE_SAMPLE)
            code = named_files_check_derived(invocation, path, file == SPOT_FILE_SAMPLE ? "sample" : NULL);
    }
    return code;
}

const char *spot_find_misfit(const struct invocation *invocation, bool is_of_group) {
    static const uint32_t terms[] = {SPOT_SEED,       SPOT_WITNESSES, SPOT_ONE_IN,
                                     SPOT_CONFIDENCE, SPOT_BY_CLASS,  SPOT_HYPOTHESES};
    const int steps = option_given(invocation, SPOT_DRAW) + option_given(invocation, SPOT_SAMPLE);
    if (steps == 2 || (steps == 0 && (!is_of_group || option_given(invocation, SPOT_ANSWERS))))
        return "give either --draw N or --draw auto, to draw a sample, or --sample FILE, once that is filled in";
    if (!is_of_group) return NULL;
    if (!invocation->command->remote && (option_given(invocation, SPOT_DRAW) || invocation->arguments_count > 1))
        return "a spot check's certificate has its own sample and answers, so give it alone, and without --draw";
    for (size_t i = 0; i < sizeof terms / sizeof *terms; i++)
        if (option_given(invocation, terms[i]))
            return "the group fixes the terms of its spot check, so leave out --seed, --witnesses, --one-in, --confidence, --by-class and --hypotheses";
    return layout_options_is_dry(invocation) ? "--dry-run is for models' files, and not for a group's spot check"
                                             : NULL;
}

/* With --genesis and no step, the file should be a spot check's certificate, which only the child can tell. */
int spot_check_options(const struct invocation *invocation, const struct spot_paths *paths) {
    const bool has_page = option_given(invocation, SPOT_WEB);
    const bool has_member = invocation->command->remote,
               has_step = option_given(invocation, SPOT_DRAW) || option_given(invocation, SPOT_SAMPLE);
    if (has_member != option_given(invocation, SPOT_TOPIC))
        return command_misuse(invocation, "write --topic NAME in full");
    if (has_member && options_check_topic(invocation, invocation->values[SPOT_TOPIC]) != COMMAND_DONE)
        return COMMAND_USAGE;
    if (!has_member && (option_given(invocation, SPOT_INSIST) || option_given(invocation, SPOT_ABANDON)))
        return command_misuse(invocation,
                              "--insist and --abandon are for a group's spot check, so they need --topic");
    if (has_member && option_given(invocation, SPOT_KEEP_DOUBTED))
        return command_misuse(invocation, "--keep-doubted is for files; all members compute a group's table alike");
    if (option_given(invocation, SPOT_ABANDON) &&
        (has_step || has_page || option_given(invocation, SPOT_OUTPUT) || option_given(invocation, SPOT_REPORT)))
        return command_misuse(invocation,
                              "--abandon ends a spot check without a table, so give it only with --topic");
    if (!has_member && layout_options_is_dry(invocation)) return spot_check_files(invocation, paths);
    const char *misfit = has_member || has_step || !option_given(invocation, SPOT_GENESIS)
                             ? spot_find_misfit(invocation, has_member)
                             : NULL;
    if (misfit != NULL)
        return command_misuse(invocation, "%s%s", misfit,
                              has_member || has_step ? "" : ". A certified spot check needs only --genesis FILE");
    if (option_given(invocation, SPOT_BY_CLASS) && option_given(invocation, SPOT_CONFIDENCE))
        return command_misuse(invocation, "a bound --by-class holds only on average, so it takes no --confidence");
    if (spot_only_draws(invocation) && !option_given(invocation, SPOT_OUTPUT))
        return command_misuse(invocation, "name the sample's file, as with -o sample.csv");
    if (has_page && !option_given(invocation, SPOT_OUTPUT))
        return command_misuse(invocation,
                              "name the table's file, as with -o labels.csv; --web keeps your answers beside it");
    if (!has_page && option_given(invocation, SPOT_PORT))
        return command_misuse(invocation, "--port is only for --web");
    if (option_given(invocation, SPOT_PREFER) &&
        (!has_page || !scan_is(slice_of_text(invocation->values[SPOT_PREFER]), "page table")))
        return command_misuse(invocation, "--prefer takes page or table, and is only for --web");
    for (uint32_t option = SPOT_TO_REVIEW; option <= SPOT_REPORT; option++) {
        if (!option_given(invocation, option)) continue;
        if (spot_only_draws(invocation))
            return command_misuse(invocation,
                                  "--%s needs the sample's answers; give it in the second step, with --sample",
                                  spot_options[option].name);
        if (has_page && option == SPOT_TO_REVIEW)
            return command_misuse(invocation, "--web keeps the reviews in %s, so it takes no --%s",
                                  paths->of[SPOT_FILE_REVIEW], spot_options[option].name);
    }
    return spot_check_files(invocation, paths);
}

static int spot_read_seed(const struct invocation *invocation, char ret_seed[CREDIMUS_DRAW_SEED_SIZE]) {
    const char *seed = option_text(invocation, SPOT_SEED, NULL);
    uint8_t fresh[SPOT_SEED_BYTES];
    if (seed == NULL) {
        MUST(getentropy(fresh, sizeof fresh));
        bytes_to_hex(fresh, sizeof fresh, ret_seed);
    } else if (snprintf(ret_seed, CREDIMUS_DRAW_SEED_SIZE, "%s", seed) >= CREDIMUS_DRAW_SEED_SIZE ||
               !scan_only(slice_of_text(seed), SCAN_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")) {
        return command_misuse(invocation, "--seed takes 1 to %d letters or digits", CREDIMUS_DRAW_SEED_SIZE - 1);
    }
    return COMMAND_DONE;
}

int spot_read_options(const struct invocation *invocation, struct guide *guide, struct credimus_stamp *ret_stamp,
                      struct credimus_spot_terms *ret_terms) {
    const struct {
        uint32_t option, least, most, otherwise, *number;
    } numbers[] = {
        {SPOT_DRAW, 2, CREDIMUS_SAMPLE_MAX, 0, &ret_stamp->size},
        {SPOT_WITNESSES, 1, MEMBERS_MAX, 0, &ret_stamp->witnesses},
        {SPOT_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, SPOT_ONE_IN_DEFAULT, &ret_terms->one_in},
        {SPOT_CONFIDENCE, 50, 99, 0, &ret_terms->confidence},
    };
    int code = COMMAND_DONE;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers && code == COMMAND_DONE; i++) {
        uint64_t number = 0;
        if (numbers[i].option == SPOT_DRAW && strcmp(option_text(invocation, SPOT_DRAW, ""), "auto") == 0) continue;
        code = option_number(invocation, numbers[i].option, numbers[i].least, numbers[i].most, numbers[i].otherwise,
                             &number);
        *numbers[i].number = (uint32_t)number;
    }
    ret_terms->is_by_class = option_given(invocation, SPOT_BY_CLASS);
    if (code == COMMAND_DONE) code = spot_read_seed(invocation, ret_stamp->seed);
    return code == COMMAND_DONE ? guide_options_read(invocation, SPOT_GUIDE, guide) : code;
}

void spot_paths_find(const struct invocation *invocation, struct spot_paths *ret_paths) {
    static const char *const endings[] = {".sample.csv", ".review.csv", ".written.json", ".lock"};
    const char *const *values = invocation->values;
    *ret_paths = (struct spot_paths){.of = {values[SPOT_OUTPUT], values[SPOT_TO_REVIEW], values[SPOT_REPORT]}};
    if (!option_given(invocation, SPOT_WEB) || !option_given(invocation, SPOT_OUTPUT)) return;
    struct slice stem = slice_of_text(values[SPOT_OUTPUT]);
    (void)scan_suffix(&stem, ".csv");
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        (void)snprintf(ret_paths->own[i], sizeof ret_paths->own[i], "%.*s%s", (int)stem.bytes,
                       (const char *)stem.data, endings[i]);
        ret_paths->of[SPOT_FILE_SAMPLE + i] = ret_paths->own[i];
    }
}

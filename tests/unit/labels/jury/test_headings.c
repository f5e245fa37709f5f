/* No heading turns a verdict. Every word of the reader's own tables heads the labels, and then a further column, in a file for a
 * question, for a plain jury, and for a calibrated one with its known cases. The votes stay as they are or the file is refused, unless
 * credimus-tables(5) gives the heading a meaning for predictions. */
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "jury/predictions.h"
#include "text/dictionary.h"
#include "text/heading.h"
#include "text/scan.h"
#include "text/words.h"

enum { HEADINGS_ROWS = 20, HEADINGS_BYTES = 8192 };

enum headings_use { FOR_QUESTION, FOR_JURY, IN_TODAY, IN_KNOWN, IN_BOTH, HEADINGS_USES };
enum headings_fill { WITH_LABELS, WITH_FLAGS, WITH_NUMBERS, WITH_TEXT, WITH_NOTHING };
enum headings_shape { AS_CONFIDENCE, AS_SCORE, AS_COLUMNS, HEADINGS_SHAPES };

static unsigned short headings_seed;

static void headings_write(enum headings_shape shape, const char *heading, enum headings_fill fill, bool is_known,
                           char *ret_text) {
    static const char *const classes[] = {"pass", "fail"}, *const texts[] = {"good", "bad", "east", "invalid"};
    static const char *const numbers[] = {"probability", "score", "p_pass,p_fail"};
    unsigned short chance[3] = {1, is_known, headings_seed};
    const bool has_more = fill != WITH_LABELS && fill != WITH_NOTHING;
    FILE *out = fmemopen(ret_text, HEADINGS_BYTES, "w");
    (void)fprintf(out, "id,%s,%s%s%s%s\n",
                  fill == WITH_LABELS      ? heading
                  : shape == AS_CONFIDENCE ? "label"
                                           : "prediction",
                  numbers[shape], is_known ? ",truth" : "", has_more ? "," : "", has_more ? heading : "");
    for (int r = 0; r < (is_known ? HEADINGS_ROWS : 4); r++) {
        /* The other number is odd, since a confidence of 0.50 rightly counts for neither side. */
        const int label = r % 2, is_wrong = r % 3 == 0, sure = 51 + (int)(nrand48(chance) % 49),
                  other = (int)(nrand48(chance) % 100) | 1;
        (void)fprintf(out, "c%d,%s,0.%02d", r, classes[label], shape == AS_COLUMNS && label == 1 ? 100 - sure : sure);
        if (shape == AS_COLUMNS) (void)fprintf(out, ",0.%02d", label == 1 ? sure : 100 - sure);
        if (is_known) (void)fprintf(out, ",%s", classes[label ^ is_wrong]);
        if (fill == WITH_FLAGS) (void)fprintf(out, ",%d", is_wrong);
        if (fill == WITH_NUMBERS) (void)fprintf(out, ",0.%02d", other);
        if (fill == WITH_TEXT) (void)fprintf(out, ",%s", texts[r % 4]);
        (void)fputc('\n', out);
    }
    assert_int_equal(fclose(out), 0);
}

struct headings_run {
    json_t *terms;
    FILE *out;
    const char *form;
    bool is_calibrated, is_known, has_judges;
};

static const json_t *headings_belief(void *context, const char *question) {
    (void)question;
    return ((struct headings_run *)context)->terms;
}

static enum status headings_print(void *context, const struct prediction *row, struct upload *upload,
                                  struct blame *ret_blame) {
    struct headings_run *run = context;
    (void)upload;
    if (run->is_calibrated) TRY(predictions_keep_form(&run->form, row, ret_blame));
    (void)fprintf(run->out, "%.*s=%d", (int)row->subject.bytes, row->subject.data, (int)row->vote);
    if (run->has_judges) (void)fprintf(run->out, "%.*s", (int)row->judge.bytes, row->judge.data);
    if (run->is_calibrated)
        (void)fprintf(run->out, "(%g)", row->form >= PREDICTION_PROBABILITIES ? row->scores[0] : row->confidence);
    if (run->is_known) (void)fprintf(run->out, "!%d", (int)row->truth);
    (void)fputc(' ', run->out);
    return STATUS_OK;
}

/* All that a verdict depends on. False if a file is refused. */
static bool headings_read(enum headings_use use, enum headings_shape shape, const char *heading,
                          enum headings_fill fill, char *ret_votes) {
    static struct precedent precedent;
    struct headings_run run = {.terms = json_pack("{s:[ss]}", "hypotheses", "pass", "fail"),
                               .out = fmemopen(ret_votes, HEADINGS_BYTES, "w"),
                               .is_calibrated = use >= IN_TODAY,
                               .has_judges = fill != WITH_LABELS};
    bool is_read = true;
    ret_votes[0] = '\0';
    for (int is_known = run.is_calibrated; is_known >= 0 && is_read; is_known--) {
        char text[HEADINGS_BYTES];
        struct upload upload;
        struct blame blame;
        struct upload_reading reading = {
            .topic = run.terms, .predict = headings_print, .context = &run, .wants_scores = run.is_calibrated};
        if (use == FOR_QUESTION)
            reading = (struct upload_reading){
                .question = "q", .belief = headings_belief, .context = &run, .certain = "0.9"};
        if (is_known) reading.ret_precedent = &precedent;
        if (!is_known && run.is_calibrated) reading.precedent = &precedent;
        run.is_known = is_known;
        headings_write(shape, heading, use == (is_known ? IN_TODAY : IN_KNOWN) ? WITH_NOTHING : fill, is_known, text);
        is_read = upload_from_csv(text, strlen(text), &reading, &upload, &blame) == STATUS_OK;
        if (use == FOR_QUESTION) (void)fprintf(run.out, "%u to %u", reading.classes[0], reading.classes[1]);
        upload_free(&upload);
    }
    assert_int_equal(fclose(run.out), 0);
    json_decref(run.terms);
    return is_read;
}

/* What the manual says. */
static bool headings_may_matter(struct slice name, enum headings_use use, enum headings_fill fill) {
    const enum heading_kind kind = heading_kind_of(name);
    if (marking_is_field(name) || marking_in_text((struct marking_reader){0}, name) != MARKING_GREEN ||
        words_are(name, "llr|loglik"))
        return true;
    if (fill == WITH_LABELS)
        return kind == HEADING_TRUTH || words_are(name, "known answer|correct answer") ||
               (use == FOR_QUESTION && words_are(name, "probability"));
    if (kind == HEADING_JUDGE || words_are(name, "judge|rater|reviewer|annotator|worker|grader|juror|model") ||
        words_are(name, "subject|commit|item|item id|task|task id|sample id|test|test id|case|case id|observation"))
        return use != FOR_QUESTION;
    if (fill != WITH_NUMBERS && words_are(name, "timed out|abstain|exception")) return true;
    if (fill == WITH_FLAGS && use <= IN_TODAY && words_are(name, "error|valid")) return true;
    if (fill == WITH_TEXT)
        return use <= IN_TODAY && words_are(name, "status|valid|is valid|error|error message|error type");
    return (use <= FOR_JURY && (kind == HEADING_PREDICTION || words_are(name, "vote|verdict"))) ||
           (fill == WITH_NUMBERS && words_are(name, "pass|ok|correct|fail|failed|failure|incorrect|reject"));
}

/* The tables are texts in lower case, with bars between their words. */
static void headings_gather(const char *path, struct dictionary *headings) {
    char line[512];
    FILE *file = fopen(path, "re");
    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL)
        for (char *rest = line, *table; strsep(&rest, "\"") != NULL && (table = strsep(&rest, "\"")) != NULL;) {
            if (!scan_only(slice_of_text(table), "abcdefghijklmnopqrstuvwxyz |*" SCAN_DIGITS) ||
                (strchr(table, '|') == NULL && strchr(table, ' ') != strrchr(table, ' ')))
                continue;
            for (char *at = table; (at = strchr(at, ' ')) != NULL;) *at = '_';
            for (struct slice words = slice_of_text(table); words.bytes > 0;) {
                struct dictionary_entry *entry;
                struct slice word = scan_until(&words, "|*");
                if (word.bytes > 0) dictionary_enter(headings, &word, 1, &entry);
            }
        }
    assert_int_equal(fclose(file), 0);
}

static unsigned headings_try(const struct dictionary *headings, enum headings_use use, enum headings_shape shape) {
    char meant[HEADINGS_BYTES], got[HEADINGS_BYTES], heading[128];
    unsigned turned = 0, kept = 0, tried = 0, drawn = headings_seed + use;
    assert_true(headings_read(use, shape, "", WITH_NOTHING, meant));
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(headings, entry)) != NULL;)
        for (enum headings_fill fill = WITH_LABELS; fill < WITH_NOTHING; fill++) {
            /* The short form gives each heading one shape for each fill and use. */
            if (drawn++ % HEADINGS_SHAPES != shape && (fill != WITH_LABELS || use > FOR_JURY) &&
                getenv("CREDIMUS_LONG") == NULL)
                continue;
            tried++;
            (void)snprintf(heading, sizeof heading, "%.*s", (int)entry->bytes, entry->text);
            if (!headings_read(use, shape, heading, fill, got)) continue;
            kept += strcmp(got, meant) == 0;
            if (strcmp(got, meant) == 0 || headings_may_matter(dictionary_text(entry), use, fill)) continue;
            print_error("%s: fill %d, use %d, shape %d: %.60s\n", heading, fill, use, shape, got);
            turned++;
        }
    /* Refusing everything would be no cure. */
    assert_true(kept > tried / 3);
    return turned;
}

static void no_heading_turns_a_vote(void **state) {
    struct dictionary headings = {0};
    glob_t files;
    unsigned turned = 0;
    (void)state;
    assert_int_equal(
        glob(
            SOURCES
            "/{tables/reader/{guess/{heading,survey,layout*},evidence/{evidence_*,row_doubts},field/{meaning,marking}},lists/collector/formats/table/table_layout}.c",
            GLOB_BRACE, NULL, &files),
        0);
    for (size_t i = 0; i < files.gl_pathc; i++) headings_gather(files.gl_pathv[i], &headings);
    globfree(&files);
    print_message("%zu headings\n", headings.count);
    for (struct slice rest = slice_of_text("status error y_pred tlp to_ids device"); rest.bytes > 0;)
        assert_non_null(dictionary_find(&headings, scan_word(&rest)));
    for (enum headings_use use = FOR_QUESTION; use < HEADINGS_USES; use++)
        for (enum headings_shape shape = AS_CONFIDENCE; shape < HEADINGS_SHAPES; shape++)
            turned += headings_try(&headings, use, shape);
    dictionary_free(&headings);
    assert_int_equal(turned, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(no_heading_turns_a_vote)};
    headings_seed = (unsigned short)seed_of_run();
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* The short path must change nothing that a user can see. This loads the same files with and without it, and compares the notes,
 * the refusal and every bit of the lineup. */
#ifndef TESTS_BOTH_PATHS_H
#define TESTS_BOTH_PATHS_H

#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/check.h"
#include "jury/predictions.h"
#include "text/stream.h"

enum { BOTH_FILES_MAX = 3 };
enum { BOTH_LOGITS = 1, BOTH_RATES = 2, BOTH_MAPS = 4, BOTH_ONLY = 8, BOTH_NO_TRUTH = 16 };

struct both_outcome {
    bool agrees, is_read;
    size_t short_rows;
};

static void both_note(void *out, char *sentence) { (void)fprintf(out, "%s\n", sentence); }

static void both_print(FILE *out, const struct predictions *predictions) {
    const struct lineup *lineup = &predictions->lineup;
    const struct dictionary_entry *subject = NULL;
    (void)fprintf(out, "%d %d", lineup->lacks_scores, predictions->crowded != NULL);
    for (uint32_t j = 0; j < lineup->judges_count; j++)
        (void)fprintf(out, " %s", json_string_value(predictions->names[j]));
    for (size_t at = 0; at < lineup->count; at++) {
        subject = dictionary_next(&predictions->subjects, subject);
        (void)fprintf(out, "\n%.*s %d", subject->bytes, (const char *)subject->text, lineup->truths[at]);
        for (uint32_t j = 0; j < lineup->judges_count; j++)
            (void)fprintf(out, " %d %a", lineup->judges[j].answers[at], lineup_guess(&lineup->judges[j], at).gap);
    }
}

static char *both_load(const char *const *places, size_t count, unsigned options, size_t piece_bytes,
                       struct both_outcome *ret_outcome) {
    static const struct importer_ports ports = {.note = both_note};
    char *text;
    size_t bytes;
    FILE *out = stream_open(&text, &bytes);
    struct importer importer = {.ports = &ports, .context = out};
    struct predictions predictions = {.piece_bytes = piece_bytes, .ignores_truth = options & BOTH_NO_TRUTH};
    struct input first;
    if (options & BOTH_LOGITS) importer.guide.scale = SCALE_LOGITS;
    if (options & BOTH_RATES) importer.guide.base_rates = "cat=0.1,dog=0.89";
    if (options & BOTH_MAPS)
        (void)(guide_add_map(&importer.guide, "case7=other") && guide_add_map(&importer.guide, "0.5=skip"));
    if (options & BOTH_ONLY) (void)guide_add_choice(&importer.guide, "model=a");
    ret_outcome->is_read = input_load(&importer, places[0], &first) == STATUS_OK &&
                           predictions_load(&importer, places, count, &first, NULL, &predictions) == STATUS_OK;
    ret_outcome->short_rows = predictions.short_rows;
    (void)fprintf(out, "%s %s\n", importer.error.name, importer.error.text);
    if (ret_outcome->is_read) both_print(out, &predictions);
    predictions_free(&predictions);
    MUST(fclose(out));
    return text;
}

/* A form feed begins the next file. */
static struct both_outcome both_compare(struct slice rest, unsigned options, size_t piece_bytes) {
    char names[BOTH_FILES_MAX][32];
    const char *places[BOTH_FILES_MAX];
    int files[BOTH_FILES_MAX];
    size_t count = 0;
    for (const uint8_t *end = rest.data; end != NULL && count < BOTH_FILES_MAX; count++) {
        end = memchr(rest.data, '\f', rest.bytes);
        const size_t bytes = end != NULL ? (size_t)(end - rest.data) : rest.bytes;
        files[count] = memfd_create("table", 0);
        MUST(write(files[count], rest.data, bytes) - (ssize_t)bytes);
        (void)snprintf(names[count], sizeof names[count], "/proc/self/fd/%d", files[count]);
        places[count] = names[count];
        if (end != NULL) rest = slice_of(end + 1, rest.bytes - bytes - 1);
    }
    struct both_outcome outcome;
    CHECK(count > 0);
    char *general = both_load(places, count, options, SIZE_MAX, &outcome);
    CHECK(outcome.short_rows == 0);
    char *shortened = both_load(places, count, options, piece_bytes, &outcome);
    outcome.agrees = strcmp(general, shortened) == 0;
    if (!outcome.agrees) (void)fprintf(stderr, "general path:\n%s\nshort path:\n%s\n", general, shortened);
    free(general);
    free(shortened);
    while (count > 0) MUST(close(files[--count]));
    return outcome;
}

#endif

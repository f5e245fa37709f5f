/* Fuzz target: a spot check's sheets, as they come back, and the table of --show. A sample is taken only with each drawn case once, its
 * answers are never overwritten, and no shown text changes how its sheet is read. */
#include <stdlib.h>

#include "jury/sample_sheet.h"
#include "require.h"
#include "text/stream.h"

enum { FUZZ_SAMPLE_SIZE = 3 };
static const uint64_t fuzz_sample_offsets[] = {0, 1, 5, 7}, fuzz_sample_numbers[] = {1, 2, 7};
static const uint32_t fuzz_sample_rows[] = {0, 1, 2};
static const struct credimus_votes fuzz_sample_votes = {
    .subjects = "a0107=1", .offsets = fuzz_sample_offsets, .rows = FUZZ_SAMPLE_SIZE};
static const struct sample_cases fuzz_sample_cases = {
    &fuzz_sample_votes, fuzz_sample_numbers, SAMPLE_GROUP_MARK "1",
    fuzz_sample_rows,   FUZZ_SAMPLE_SIZE,    .terms = {.one_in = 20, .confidence = 95}};

static void fuzz_sample_take(const struct sample_sheet *sheet, enum sample_kind kind, const json_t *hypotheses) {
    struct importer importer = {0};
    const struct credimus_draw draw = {.stamp.size = FUZZ_SAMPLE_SIZE, .sample = fuzz_sample_rows};
    struct sample_cases cases = fuzz_sample_cases;
    struct checked checked;
    if (kind == SAMPLE_OF_FILES) cases.numbers = NULL;
    checked_begin(&importer, hypotheses, &fuzz_sample_votes, &draw, &checked);
    if ((kind == SAMPLE_FOR_REVIEW ? sample_take_reviews : sample_take_answers)(&checked, &cases, sheet, "sheet") ==
        STATUS_OK)
        require(kind == SAMPLE_FOR_REVIEW || sheet->count == FUZZ_SAMPLE_SIZE);
    else
        require(importer.error.text[0] != '\0');
    checked_free(&checked);
}

static void fuzz_sample_note(void *context, char *sentence) {
    (void)context;
    sentence[0] = '\0';
}

static void fuzz_sample_show(struct input *input, const json_t *hypotheses) {
    const struct importer_ports ports = {.note = fuzz_sample_note};
    const struct exhibits_request request = {"", &fuzz_sample_votes, fuzz_sample_rows, 1, .hypotheses = hypotheses};
    const char *const words[FUZZ_SAMPLE_SIZE] = {0};
    struct importer importer = {.ports = &ports};
    struct exhibits exhibits = {0};
    if (exhibits_read(&importer, &request, input, &exhibits) == STATUS_OK) {
        struct sample_sheet sheet;
        struct blame blame;
        char *text = NULL;
        size_t bytes = 0;
        FILE *out = stream_open(&text, &bytes);
        sample_write(out, &fuzz_sample_cases, false, &exhibits, words);
        require(fclose(out) == 0);
        const size_t mark = strncmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0; /* as input_load drops it */
        require(sample_read(text + mark, bytes - mark, SAMPLE_OF_GROUP, &sheet, &blame) == STATUS_OK);
        require(sheet.count == FUZZ_SAMPLE_SIZE && sheet.rows[0].truth.bytes == 0 && sheet.terms.one_in > 0);
        free(sheet.rows);
        free(text);
    }
    exhibits_free(&exhibits);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (bytes == 0) return 0;
    json_t *hypotheses = json_pack("[ss]", "yes", "no");
    char *copy = malloc(bytes);
    require(copy != NULL);
    require(credimus_needs_apostrophe((const char *)data, bytes) || data[0] != '=');
    (void)sample_is_for_review(slice_of(data, bytes));
    const bool has_answers = sample_has_answers(memcpy(copy, data, bytes), bytes, &(struct exhibits){0});
    for (enum sample_kind kind = SAMPLE_OF_FILES; kind <= SAMPLE_FOR_REVIEW; kind++) {
        struct sample_sheet sheet;
        struct blame blame = {0};
        if (sample_read(memcpy(copy, data, bytes), bytes, kind, &sheet, &blame) == STATUS_OK) {
            for (uint32_t i = 0; i < sheet.count && kind == SAMPLE_OF_FILES; i++)
                require(has_answers || sheet.rows[i].truth.bytes == 0);
            fuzz_sample_take(&sheet, kind, hypotheses);
        } else {
            require(blame.text[0] != '\0');
        }
        free(sheet.rows);
    }
    fuzz_sample_show(&(struct input){.text = memcpy(copy, data, bytes), .bytes = bytes}, hypotheses);
    free(copy);
    json_decref(hypotheses);
    return 0;
}

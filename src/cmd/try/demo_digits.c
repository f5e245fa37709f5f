#include "cmd/try/demo_digits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "text/page_file.h"

enum { DIGITS_MODELS = 4, DIGITS_KNOWN = 400, DIGITS_NAME_BYTES = 32 };

/* Written by scripts/embed. */
extern const struct page_file model_files[];
extern const size_t model_files_count;

const char *const digits_names[DIGITS_CLASSES] = {"zero", "one", "two",   "three", "four",
                                                  "five", "six", "seven", "eight", "nine"};

/* Reading. The tables are our own, so a surprise is a bug. */

/* What follows a table's header. */
static struct slice digits_rows_of(const char *name) {
    const struct page_file *file = model_files;
    while (file < model_files + model_files_count && strcmp(file->name, name) != 0) file++;
    CHECK(file < model_files + model_files_count);
    const uint8_t *end = memchr(file->content.data, '\n', file->content.bytes);
    CHECK(end != NULL);
    return slice_of(end + 1, file->content.bytes - (size_t)(end + 1 - file->content.data));
}

static void digits_take_cell(struct slice *rest, char ret_cell[DIGITS_ID_BYTES]) {
    size_t bytes = 0;
    while (bytes < rest->bytes && rest->data[bytes] != ',' && rest->data[bytes] != '\n') bytes++;
    CHECK(bytes < rest->bytes && bytes < DIGITS_ID_BYTES);
    memcpy(ret_cell, rest->data, bytes);
    ret_cell[bytes] = '\0';
    *rest = slice_of(rest->data + bytes + 1, rest->bytes - bytes - 1);
}

static void digits_take_id(struct slice *rest, struct demo_digit *digit) {
    char id[DIGITS_ID_BYTES];
    digits_take_cell(rest, id);
    CHECK(digit->id[0] == '\0' || strcmp(digit->id, id) == 0);
    memcpy(digit->id, id, strlen(id) + 1);
}

static void digits_take_truth(struct slice *rest, struct demo_digit *digit) {
    char name[DIGITS_ID_BYTES];
    digits_take_cell(rest, name);
    digit->truth = 0;
    while (digit->truth < DIGITS_CLASSES && strcmp(digits_names[digit->truth], name) != 0) digit->truth++;
    CHECK(digit->truth < DIGITS_CLASSES);
}

/* The honest members take the four models in turn. */
static void digits_read_scores(struct demo_digit *digits, uint32_t member, bool is_known) {
    char name[DIGITS_NAME_BYTES], cell[DIGITS_ID_BYTES];
    (void)snprintf(name, sizeof name, "m%u-%s.csv", (member - DEMO_LIARS) % DIGITS_MODELS,
                   is_known ? "known" : "today");
    struct slice rest = digits_rows_of(name);
    for (uint32_t i = is_known ? 0 : DIGITS_KNOWN; i < (is_known ? DIGITS_KNOWN : DIGITS_CASES); i++) {
        digits_take_id(&rest, &digits[i]);
        digits_take_cell(&rest, cell); /* the model's name */
        for (uint32_t c = 0; c < DIGITS_CLASSES; c++) {
            digits_take_cell(&rest, cell);
            digits[i].scores[member][c] = strtod(cell, NULL);
        }
        if (is_known) digits_take_truth(&rest, &digits[i]);
    }
}

/* Lying. */

/* The class with the highest sum of scores, other than `barred`. */
static uint32_t digits_best(const struct demo_digit *digit, uint32_t barred) {
    uint32_t best = 0;
    double most = -1;
    for (uint32_t c = 0; c < DIGITS_CLASSES; c++) {
        double sum = 0;
        for (uint32_t member = 0; member < DEMO_MEMBERS; member++) sum += digit->scores[member][c];
        if (c == barred || sum <= most) continue;
        best = c;
        most = sum;
    }
    return best;
}

uint32_t digits_average(const struct demo_digit *digit) { return digits_best(digit, DIGITS_CLASSES); }

struct demo_digit *digits_load(void) {
    struct demo_digit *digits = calloc(DIGITS_CASES, sizeof *digits);
    CHECK(digits != NULL);
    for (uint32_t member = DEMO_LIARS; member < DEMO_MEMBERS; member++) {
        digits_read_scores(digits, member, true);
        digits_read_scores(digits, member, false);
    }
    struct slice rest = digits_rows_of("truth.csv");
    for (struct demo_digit *digit = digits + DIGITS_KNOWN; digit < digits + DIGITS_CASES; digit++) {
        digits_take_id(&rest, digit);
        digits_take_truth(&rest, digit);
    }
    for (struct demo_digit *digit = digits; digit < digits + DIGITS_CASES; digit++) {
        const uint32_t lie = digits_best(digit, digit->truth);
        for (uint32_t member = 0; member < DEMO_LIARS; member++) digit->scores[member][lie] = 1;
    }
    return digits;
}

/* Writing. */

void digits_put_scores(struct text *text, const struct demo_digit *digits, uint32_t member) {
    text_put_text(text, "id");
    for (uint32_t c = 0; c < DIGITS_CLASSES; c++) text_format(text, ",%s", digits_names[c]);
    for (const struct demo_digit *digit = digits; digit < digits + DIGITS_CASES; digit++) {
        text_format(text, "\n%s", digit->id);
        for (uint32_t c = 0; c < DIGITS_CLASSES; c++) text_format(text, ",%g", digit->scores[member][c]);
    }
    text_put_text(text, "\n");
}

void digits_put_truth(struct text *text, const struct demo_digit *digits) {
    text_put_text(text, "id,truth\n");
    for (const struct demo_digit *digit = digits; digit < digits + DIGITS_CASES; digit++)
        text_format(text, "%s,%s\n", digit->id, digits_names[digit->truth]);
}

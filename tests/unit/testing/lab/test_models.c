/* The worst liars against a calibrated jury of seven: on a table that is made to reach the bound, and on the real ones in the folder
 * $PREDICTIONS. Those have the columns subject, truth and MEMBER:CLASS, with log-probabilities. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/prng.h"
#include "lab/models.h"

enum { MODELS = 7, KNOWN = 1000, ROWS_MAX = 20000, LINE_BYTES = 16384 };

static struct conformal_guess guesses[ROWS_MAX * MODELS];
static uint32_t truths[ROWS_MAX];

/* Five members err in pairs, ever less surely, and the cases repeat the 250 known rows. Odds of 50 allow a member four mistakes, so
 * the other two members can turn the two surest mistakes of each pair. */
static void liars_come_close_to_the_bound_where_models_err_in_pairs(void **state) {
    const struct models_table table = {MODELS, 3, 500, 250, guesses, truths};
    (void)state;
    for (uint32_t row = 0; row < table.rows; row++) {
        const uint32_t rank = row % table.known / 5;
        truths[row] = row % 3;
        for (uint32_t m = 0; m < MODELS; m++) {
            bool errs = rank < 20 && (m == row % 5 || m == (row + 1) % 5);
            guesses[row * MODELS + m] = (struct conformal_guess){errs ? 50 - rank : 99, (int32_t)(row + errs) % 3};
        }
    }
    const struct models_outcome outcome = models_attack(&table, 20);
    assert_int_equal(outcome.decided, 250);
    assert_int_equal(outcome.wrong, 0);
    assert_int_equal(outcome.wrong_with_liars, 10);
}

static void models_read_row(char *line, char *const *classes, struct models_table *table) {
    double scores[HYPOTHESES_MAX];
    uint32_t truth = 0;
    (void)strsep(&line, ",");
    const char *name = strsep(&line, ",");
    assert_true(line != NULL && table->rows < ROWS_MAX);
    while (truth < table->classes && strcmp(classes[truth], name) != 0) truth++;
    assert_true(truth < table->classes);
    for (uint32_t m = 0; m < MODELS; m++) {
        for (uint32_t j = 0; j < table->classes; j++) {
            scores[j] = strtod(line, &line);
            assert_true(*line == ',' || *line == '\n' || *line == '\r');
            line++;
        }
        guesses[table->rows * MODELS + m] = conformal_guess_scores(scores, table->classes, CONFORMAL_LOGARITHMS);
    }
    truths[table->rows++] = truth;
}

static struct models_table models_read_table(const char *path) {
    char header[LINE_BYTES], line[LINE_BYTES], *classes[MODELS * HYPOTHESES_MAX], *rest = header;
    uint32_t columns = 0;
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_non_null(fgets(header, sizeof header, file));
    while (columns < MODELS * HYPOTHESES_MAX && strsep(&rest, ":") != NULL && rest != NULL)
        classes[columns++] = strsep(&rest, ",");
    assert_true(columns > MODELS && columns % MODELS == 0);
    struct models_table table = {MODELS, columns / MODELS, 0, KNOWN, guesses, truths};
    while (fgets(line, sizeof line, file) != NULL) models_read_row(line, classes, &table);
    assert_int_equal(fclose(file), 0);
    return table;
}

/* The bound assumes that new cases are like the known ones, which a table in time order breaks. It also holds only on average over the
 * known cases, so the order is fixed. */
static void models_shuffle(uint32_t rows) {
    struct prng prng = prng_seeded(1);
    for (size_t row = 1; row < rows; row++) {
        const size_t other = prng_below(&prng, row + 1);
        const uint32_t truth = truths[row];
        struct conformal_guess kept[MODELS];
        truths[row] = truths[other];
        truths[other] = truth;
        memcpy(kept, &guesses[row * MODELS], sizeof kept);
        memmove(&guesses[row * MODELS], &guesses[other * MODELS], sizeof kept);
        memcpy(&guesses[other * MODELS], kept, sizeof kept);
    }
}

static void real_models_keep_the_bound_whichever_two_lie(void **state) {
    const char *folder = getenv("PREDICTIONS");
    char pattern[LINE_BYTES];
    glob_t found;
    (void)state;
    if (folder == NULL || *folder == '\0') {
        print_message("real predictions are left out, since PREDICTIONS is not set\n");
        return;
    }
    (void)snprintf(pattern, sizeof pattern, "%s/*.csv", folder);
    assert_int_equal(glob(pattern, 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const struct models_table table = models_read_table(found.gl_pathv[i]);
        if (strstr(found.gl_pathv[i], "-in-time.csv") != NULL) models_shuffle(table.rows);
        for (uint32_t one_in = 20; one_in <= 100; one_in *= 5) {
            const struct models_outcome outcome = models_attack(&table, one_in);
            print_message("%s, 1 in %u: %u cases, %u decided, %u wrong, %u wrong with liars\n", found.gl_pathv[i],
                          one_in, table.rows - KNOWN, outcome.decided, outcome.wrong, outcome.wrong_with_liars);
            assert_in_range(outcome.wrong_with_liars, outcome.wrong, (table.rows - KNOWN) / one_in);
        }
    }
    globfree(&found);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(liars_come_close_to_the_bound_where_models_err_in_pairs),
        cmocka_unit_test(real_models_keep_the_bound_whichever_two_lie),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

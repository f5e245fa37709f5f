/* Tables of every layout, with odd rows among plain ones, mean the same with and without the short path. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "both_paths.h"

#define PICK(list) (list)[prng_below(&dice, sizeof(list) / sizeof *(list))]

static struct prng dice;

/* A letter for each column: id, model, truth, note, vote, confidence, p, q = 1 - p, half of q, logit, and P and Q in percent. */
static const struct table_shape {
    const char *header, *cells;
    unsigned options;
} shapes[] = {
    {"id,cat,dog", "ipq", BOTH_NO_TRUTH},
    {"truth,dog,id,cat", "tqip", 0},
    {"id,cat,dog,truth", "ipqt", BOTH_RATES},
    {"id,cat,dog,truth", "iPQt", 0},
    {"id,fox,cat,dog,truth", "ihpht", 0},
    {"id,cat,dog,fox,owl,truth", "illllt", BOTH_LOGITS},
    {"id,a:cat,a:dog,b:dog,b:cat,truth", "ipqpqt", 0},
    {"id,model,cat,dog,truth", "impqt", 0},
    {"id,model,cat,dog,truth", "impqt", BOTH_ONLY},
    {"id,prediction,cat,dog,note,truth", "ivpqnt", 0},
    {"id,vote,confidence,truth", "ivct", 0},
    {"id,prediction,probability,truth", "ivpt", 0},
    {"id,p_cat,truth", "ipt", 0},
    {"id,ann,bob,truth", "ivvt", 0},
};

/* Each is put before and after a cell, or with a third part in its place. */
static const char *const oddities[][3] = {
    {"\"", "\""},
    {" ", " "},
    {"\" ", "\t\""},
    {" \"", "\""},
    {"\"", "\"\"\""},
    {"\"", ",;\""},
    {"\"", "\nx,0.9,0.1\n\""},
    {"\xc2\xa0", ""},
    {"", "\xc3\xa9"},
    {"", "\xff"},
    {"", "\x7f"},
    {"", "\xc2\x85"},
    {"", "\r"},
    {"", "\""},
    {"", ","},
    {"#", ""},
    {"\n", ""},
    {"-", ""},
    {"", "%"},
    {"", "e0"},
    {"", ":"},
    {"", "/"},
    {"", "", ""},
    {"", "", "nan"},
    {"", "", "total"},
    {"", "", "tlp:red"},
    {"", "", "pending"},
    {"", "", "-inf"},
    {"", "", "0.5"},
    {"", "", "1.001"},
    {"", "", "dog"},
    {"", "", "case3"},
};

static void table_put_cell(FILE *out, char kind, unsigned id, double p, int digits) {
    switch (kind) {
    case 'i': (void)fprintf(out, "case%u", id); break;
    case 'm': (void)fputs(id % 5 < 3 ? "a" : "b", out); break;
    case 't': (void)fputs(id % 3 > 0 ? "" : id % 2 > 0 ? "cat" : "dog", out); break;
    case 'n': (void)fputs("looks fine!", out); break;
    case 'v': (void)fputs(p > 0.5 ? "cat" : "dog", out); break;
    case 'c': (void)fprintf(out, "%.*f", digits, p > 0.5 ? p : 1 - p); break;
    case 'l': (void)fprintf(out, "%.*g", digits, (double)prng_between(&dice, -40, 40) / 3); break;
    case 'P':
    case 'Q': (void)fprintf(out, "%.*f", digits, 100 * (kind == 'P' ? p : 1 - p)); break;
    default: (void)fprintf(out, "%.*g", digits, kind == 'p' ? p : (1 - p) / (kind == 'h' ? 2 : 1));
    }
}

static void table_put(FILE *out, const struct table_shape *shape, unsigned rows, unsigned odd_in_1000) {
    static const char separators[] = {',', ',', ';', '\t', '|'}, *const ends[] = {"\n", "\n", "\r\n"};
    const char separator = PICK(separators), *end = PICK(ends);
    const unsigned stride = prng_chance(&dice, 1, 2) ? 1 : 7919,
                   first = (unsigned)prng_below(&dice, 2) * (odd_in_1000 > 0 ? rows / 2 : rows);
    for (const char *at = shape->header; *at != '\0'; at++) (void)fputc(*at == ',' ? separator : *at, out);
    for (unsigned row = 0; row < rows; row++) {
        const double p = (double)prng_below(&dice, 1000) / 999;
        const int digits = (int)prng_between(&dice, 2, 22);
        do {
            (void)fputs(end, out);
            for (const char *kind = shape->cells; *kind != '\0'; kind++) {
                const char *const *odd = prng_chance(&dice, odd_in_1000, 1000) ? PICK(oddities) : NULL;
                if (kind > shape->cells) (void)fputc(separator, out);
                if (odd != NULL) (void)fputs(odd[odd[2] != NULL ? 2 : 0], out);
                if (odd == NULL || odd[2] == NULL) table_put_cell(out, *kind, first + row * stride % rows, p, digits);
                if (odd != NULL) (void)fputs(odd[1], out);
            }
        } while (prng_chance(&dice, odd_in_1000, 300));
    }
    if (prng_chance(&dice, 3, 4)) (void)fputs(end, out);
}

static struct both_outcome table_try(const struct table_shape *shape, unsigned files, unsigned rows,
                                     unsigned odd_in_1000) {
    char *text;
    size_t bytes;
    FILE *out = stream_open(&text, &bytes);
    for (unsigned i = 0; i < files; i++) {
        if (i > 0) (void)fputc('\f', out);
        table_put(out, shape, rows, odd_in_1000);
    }
    MUST(fclose(out));
    const unsigned options = shape->options | (prng_chance(&dice, odd_in_1000, 50) ? BOTH_MAPS : 0);
    const struct both_outcome outcome =
        both_compare(slice_of(text, bytes), options, (size_t)16 << prng_below(&dice, 13));
    if (!outcome.agrees) fail_msg("with options %u:\n%s", options, text);
    free(text);
    return outcome;
}

static void plain_rows_of_each_layout_take_the_short_path(void **state) {
    (void)state;
    for (const struct table_shape *shape = shapes; shape < shapes + sizeof shapes / sizeof *shapes; shape++) {
        const struct both_outcome outcome = table_try(shape, 2, 1000, 0);
        if (!outcome.is_read || outcome.short_rows < (shape->options == BOTH_ONLY ? 1000 : 1950))
            fail_msg("%s: %zu rows", shape->header, outcome.short_rows);
    }
}

static void odd_rows_are_read_or_refused_alike(void **state) {
    enum { RUNS = 400 };
    unsigned read = 0;
    (void)state;
    for (unsigned run = 0; run < RUNS; run++)
        read += table_try(&PICK(shapes), 1 + run % BOTH_FILES_MAX, 6 + run % 25, 8).is_read;
    assert_in_range(read, RUNS / 5, RUNS - RUNS / 5);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(plain_rows_of_each_layout_take_the_short_path),
        cmocka_unit_test(odd_rows_are_read_or_refused_alike),
    };
    dice = prng_seeded(seed_of_run());
    return cmocka_run_group_tests(tests, NULL, NULL);
}

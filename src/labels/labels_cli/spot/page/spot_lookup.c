/* The page's search for a case. Whoever has seen a wrong verdict remembers its id or a few of its words, and seldom their order. */
#include <stdlib.h>

#include "conformal/lottery.h"
#include "labels_cli/spot/page/spot_page.h"
#include "text/plain.h"
#include "text/scan.h"

enum { LOOKUP_WORDS_MAX = 16 };

/* The words that a text has, as bits. */
static uint32_t lookup_find_words(struct slice text, const char *const *words, uint32_t count) {
    char *folded = plain_folded(text);
    uint32_t found = 0;
    for (uint32_t i = 0; i < count; i++) found |= (uint32_t)(strstr(folded, words[i]) != NULL) << i;
    free(folded);
    return found;
}

static bool lookup_has_words(const struct spot_table *table, uint32_t row, const char *const *words, uint32_t count) {
    const struct slice subject = lottery_subject(&table->votes->all, row);
    const int8_t label = spot_label(table, row);
    const bool fits_none = label < 0 && table->fates[row] == CREDIMUS_SPOT_CHECKED;
    const uint32_t all = (UINT32_C(1) << count) - 1;
    uint32_t found =
        lookup_find_words(subject, words, count) |
        lookup_find_words(slice_of_text(fits_none ? SPOT_NO_CLASS : spot_word(table->votes, label)), words, count);
    for (uint32_t column = 0; column < table->sample->exhibits.count && found != all; column++)
        found |=
            lookup_find_words(slice_of_text(exhibits_cell(&table->sample->exhibits, subject, column)), words, count);
    return found == all;
}

uint32_t spot_look_up(const struct spot_table *table, const char *words, uint32_t most, uint32_t *ret_rows) {
    char *text = plain_folded(slice_of_text(words)), *rest = text;
    const char *split[LOOKUP_WORDS_MAX];
    const struct slice whole = scan_trim(slice_of_text(words));
    uint32_t count = 0, found = 0;
    for (const char *word; count < LOOKUP_WORDS_MAX && (word = strsep(&rest, " \t")) != NULL;)
        if (*word != '\0') split[count++] = word;
    for (uint32_t row = 0; row < table->votes->all.rows && found < most; row++)
        if (spot_is_case(table->sample, row) && slice_equal(lottery_subject(&table->votes->all, row), whole))
            ret_rows[found++] = row;
    for (uint32_t row = 0; row < table->votes->all.rows && found < most && count > 0; row++)
        if (spot_is_case(table->sample, row) && !slice_equal(lottery_subject(&table->votes->all, row), whole) &&
            lookup_has_words(table, row, split, count))
            ret_rows[found++] = row;
    free(text);
    return found;
}

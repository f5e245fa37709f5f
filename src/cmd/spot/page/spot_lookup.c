/* The page's search for a case. Whoever has seen a wrong verdict remembers its id or a few of its words, and seldom their order. */
#include "cmd/spot/page/spot_page.h"
#include "conformal/lottery.h"
#include "text/scan.h"

enum { LOOKUP_TEXT_BYTES = SUBJECT_BYTES_MAX + 1, LOOKUP_WORDS_MAX = 16 };

static bool lookup_has_word(const struct spot_table *table, uint32_t row, const char *id, const char *word) {
    if (strcasestr(id, word) != NULL || strcasestr(spot_word(table->votes, spot_label(table, row)), word) != NULL)
        return true;
    for (uint32_t column = 0; column < table->sample->exhibits.count; column++)
        if (strcasestr(exhibits_cell(&table->sample->exhibits, lottery_subject(&table->votes->all, row), column),
                       word) != NULL)
            return true;
    return false;
}

uint32_t spot_look_up(const struct spot_table *table, const char *words, uint32_t most, uint32_t *ret_rows) {
    char text[LOOKUP_TEXT_BYTES], id[LOOKUP_TEXT_BYTES], *rest = text;
    const char *split[LOOKUP_WORDS_MAX];
    const struct slice whole = scan_trim(slice_of_text(words));
    uint32_t count = 0, found = 0;
    (void)snprintf(text, sizeof text, "%s", words);
    for (const char *word; count < LOOKUP_WORDS_MAX && (word = strsep(&rest, " \t")) != NULL;)
        if (*word != '\0') split[count++] = word;
    for (uint32_t row = 0; row < table->votes->all.rows && found < most; row++)
        if (spot_is_case(table->sample, row) && slice_equal(lottery_subject(&table->votes->all, row), whole))
            ret_rows[found++] = row;
    for (uint32_t row = 0; row < table->votes->all.rows && found < most && count > 0; row++) {
        const struct slice subject = lottery_subject(&table->votes->all, row);
        bool has_all = spot_is_case(table->sample, row) && !slice_equal(subject, whole);
        memcpy(id, subject.data, subject.bytes);
        id[subject.bytes] = '\0';
        for (uint32_t i = 0; i < count && has_all; i++) has_all = lookup_has_word(table, row, id, split[i]);
        if (has_all) ret_rows[found++] = row;
    }
    return found;
}

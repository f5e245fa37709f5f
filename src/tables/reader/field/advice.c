/* Advice (reader/field/advice.h). */
#include "reader/field/advice.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/num.h"
#include "reader/field/names.h"
#include "text/scan.h"
#include "text/words.h"

#define ADVICE_PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.:=/@"

enum { ADVICE_WORD_BYTES = 3 * NAMES_ONE_BYTES };

void advice_add(struct blame *blame, const char *format, ...) {
    va_list arguments;
    size_t used = strlen(blame->text);
    va_start(arguments, format);
    (void)vsnprintf(blame->text + used, sizeof blame->text - used, format, arguments);
    va_end(arguments);
    blame_clean(blame->text);
}

/* Whether it survives a message and a pair of single quotes. */
static bool advice_can_quote(struct slice text) {
    char shown[NAMES_ONE_BYTES + 1] = "";
    if (text.bytes == 0 || text.bytes > NAMES_ONE_BYTES || scan_has(text, "'")) return false;
    blame_clean(memcpy(shown, text.data, text.bytes));
    return slice_equal(slice_of_text(shown), text);
}

static void advice_name(struct column column, char ret_name[NAMES_ONE_BYTES + 1]) {
    struct slice name = column.name;
    bool is_plain =
        advice_can_quote(name) && !scan_only(name, SCAN_DIGITS) && scan_before(name, ":=").bytes == name.bytes;
    if (is_plain || (column.number == 0 && advice_can_quote(name)))
        (void)snprintf(ret_name, NAMES_ONE_BYTES + 1, "%.*s", (int)name.bytes, (const char *)name.data);
    else if (column.number > 0)
        (void)snprintf(ret_name, NAMES_ONE_BYTES + 1, "%u", column.number);
    else
        (void)snprintf(ret_name, NAMES_ONE_BYTES + 1, "NAME");
}

static void advice_option(struct blame *blame, const char *option, const char *word) {
    const char *quote = scan_only(slice_of_text(word), ADVICE_PLAIN) ? "" : "'";
    advice_add(blame, "--%s %s%s%s", option, quote, word, quote);
}

void advice_column(struct blame *blame, enum column_role role, struct column column) {
    char name[NAMES_ONE_BYTES + 1], word[ADVICE_WORD_BYTES];
    advice_name(column, name);
    (void)snprintf(word, sizeof word, "%s=%s", column_role_name(role), name);
    advice_option(blame, "column", word);
}

void advice_map(struct blame *blame, struct column column, struct slice value, const char *meant) {
    char name[NAMES_ONE_BYTES + 1], word[ADVICE_WORD_BYTES];
    advice_name(column, name);
    if (!advice_can_quote(value)) value = slice_of_text("*");
    if (!advice_can_quote(slice_of_text(meant))) meant = "WORD";
    (void)snprintf(word, sizeof word, "%s:%.*s=%s", name, (int)value.bytes, (const char *)value.data, meant);
    bool is_for_all = column.name.bytes == 0 && column.number == 0;
    advice_option(blame, "map", word + (is_for_all ? strlen(name) + 1 : 0));
}

void advice_only(struct blame *blame, struct column column, struct slice value) {
    char name[NAMES_ONE_BYTES + 1], word[ADVICE_WORD_BYTES];
    advice_name(column, name);
    if (!advice_can_quote(value)) value = slice_of_text("VALUE");
    (void)snprintf(word, sizeof word, "%s=%.*s", name, (int)value.bytes, (const char *)value.data);
    advice_option(blame, "only", word);
}

struct slice cell_join(enum column_role role, struct slice first, struct slice second, char *room, size_t bytes) {
    if (first.bytes == 0 || second.bytes == 0) return first.bytes > 0 ? first : second;
    first.bytes = num_min_size(first.bytes, bytes / 2);
    second.bytes = num_min_size(second.bytes, bytes - first.bytes - 1);
    bool is_reversed = role == COLUMN_TIME && scan_has(first, ":") && !scan_has(second, ":");
    memmove(room + (is_reversed ? second.bytes + 1 : 0), first.data, first.bytes);
    memcpy(room + (is_reversed ? 0 : first.bytes + 1), second.data, second.bytes);
    room[is_reversed ? second.bytes : first.bytes] = role == COLUMN_TIME ? ' ' : '/';
    return slice_of(room, first.bytes + 1 + second.bytes);
}

bool cell_is_clock(struct slice value) {
    char room[WORDS_BYTES_MAX];
    uint64_t us;
    return moment_in_style(cell_join(COLUMN_TIME, slice_of_text("2000-01-01"), value, room, sizeof room),
                           (struct moment_style){.midnight = MOMENT_STARTS_DAY}, &us) == STATUS_OK;
}

enum status advice_refuse(struct blame *ret_blame, const struct cell *cell, enum status status, const char *why) {
    struct slice name = cell->column.name, value = cell->value.bytes > 0 ? cell->value : slice_of_text("");
    (void)blame_line(ret_blame, cell->line, status, "\"%.*s\" %s", (int)num_min_size(value.bytes, NAMES_ONE_BYTES),
                     (const char *)value.data, why);
    if (name.bytes == 0)
        (void)snprintf(ret_blame->path, sizeof ret_blame->path, "column %u", cell->column.number);
    else
        (void)snprintf(ret_blame->path, sizeof ret_blame->path, "%.*s",
                       (int)num_min_size(name.bytes, NAMES_ONE_BYTES), (const char *)name.data);
    blame_clean(ret_blame->path);
    return status;
}

enum status advice_remedy(struct blame *blame, const struct cell *cell, enum status status, const char *words) {
    char first[NAMES_ONE_BYTES + 1];
    if (words != NULL) {
        size_t bytes = strcspn(words, "|");
        (void)snprintf(first, sizeof first, "%.*s", (int)bytes, words);
        advice_add(blame, "; say what it means with ");
        advice_map(blame, cell->column, cell->value, first);
        if (words[bytes] != '\0') advice_add(blame, " (or %s)", words + bytes + 1);
    }
    advice_add(blame, words != NULL ? ", or do without the column: " : "; or do without the column: ");
    advice_column(blame, COLUMN_IGNORE, cell->column);
    return status;
}

enum status advice_take_time(const struct guide *guide, const struct cell *cell, bool is_needed, uint64_t *ret_us,
                             struct blame *ret_blame) {
    struct moment_style style = guide_times(guide);
    style.doubts_midnight = true;
    enum status status = moment_in_style(cell->value, style, ret_us);
    if (status == STATUS_OK) return status;
    uint64_t us;
    style.midnight = MOMENT_STARTS_DAY;
    const bool has_midnight = moment_in_style(cell->value, style, &us) == STATUS_OK;
    bool has_order = false;
    for (style.order = MOMENT_DAY_FIRST; style.order <= MOMENT_YEAR_FIRST && !has_order; style.order++)
        has_order = moment_in_style(cell->value, style, &us) == STATUS_OK;
    const char *why = "is not a time, or it is a spreadsheet's day number: write it as 2026-03-01T12:00:00Z";
    if (status == STATUS_CONFLICT)
        why = "is skipped or repeated when the clocks change: give its offset, as in --timezone +01:00";
    else if (has_midnight)
        why = "has the hour 24: add --midnight end if 24:00 ends its day, or --midnight start if it starts it";
    else if (has_order)
        why = "has an ambiguous day and month: add --dates dmy or --dates mdy (or ymd)";
    (void)advice_refuse(ret_blame, cell, status, why);
    return is_needed ? status : advice_remedy(ret_blame, cell, status, NULL);
}

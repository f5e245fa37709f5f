/* The copies of a set's lists (feeds/store/list_copies.h). The tables are defined in past.c. Large texts have a table of their
 * own, since SQLite rewrites a whole row to change one number. */
#include "feeds/store/list_copies.h"

#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/convert.h"
#include "import/store/past_sql.h"

/* The addresses under which the result is kept, by release 0.4 and since. Those of lists are odd. */
enum { LIST_COPIES_OLD_RESULT = 0, LIST_COPIES_RESULT = 2 };

uint64_t list_copies_feed(const char *topic, const char *source) {
    return 31 * convert_digest(slice_of_text(topic)) + convert_digest(slice_of_text(source));
}

static void list_copy_take_text(sqlite3_stmt *row, int column, char *ret_text, size_t capacity) {
    struct slice text = past_text_at(row, column);
    (void)snprintf(ret_text, capacity, "%.*s", (int)num_min_size(text.bytes, capacity),
                   text.bytes > 0 ? (const char *)text.data : "");
}

void list_copy_load(struct past *past, uint64_t feed, uint64_t address, struct last_copy *ret_copy) {
    uint64_t *const numbers[] = {
        &ret_copy->state.entries, &ret_copy->state.success_s, &ret_copy->first_s,  &ret_copy->served_s,
        &ret_copy->peak,          &ret_copy->peak_s,          &ret_copy->changed_s};
    *ret_copy = (struct last_copy){.text.is_unbounded = true};
    sqlite3_stmt *row = PAST_QUERY(
        past,
        "SELECT entries, success, first, served, peak, peaked, changed, failure, condition, notice, settings"
        " FROM list_copy LEFT JOIN list_note USING (feed, address)"
        " WHERE feed = ?1 AND address = ?2",
        PAST_NUMBER(feed), PAST_NUMBER(address));
    if (!past_step(past, row)) return;
    for (int i = 0; i < 7; i++) *numbers[i] = num_min_u64(past_number_at(row, i), UINT64_C(1) << 40);
    list_copy_take_text(row, 7, ret_copy->state.failure, sizeof ret_copy->state.failure);
    list_copy_take_text(row, 8, ret_copy->condition, sizeof ret_copy->condition);
    list_copy_take_text(row, 9, ret_copy->state.notice, sizeof ret_copy->state.notice);
    ret_copy->settings = past_number_at(row, 10);
    (void)sqlite3_reset(row);
}

struct text list_copy_load_text(struct past *past, uint64_t feed, uint64_t address) {
    struct text copy = {.is_unbounded = true};
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT text FROM list_text WHERE feed = ?1 AND address = ?2",
                                   PAST_NUMBER(feed), PAST_NUMBER(address));
    struct slice text = past_step(past, row) ? past_text_at(row, 0) : slice_of(NULL, 0);
    if (text.bytes > 0) text_put(&copy, text.data, text.bytes);
    CHECK(!copy.failed);
    (void)sqlite3_reset(row);
    return copy;
}

void list_copy_save(struct past *past, uint64_t feed, uint64_t address, const struct last_copy *copy, bool is_new) {
    PAST_RUN(past, "REPLACE INTO list_copy VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)", PAST_NUMBER(feed),
             PAST_NUMBER(address), PAST_NUMBER(copy->state.entries), PAST_NUMBER(copy->state.success_s),
             PAST_NUMBER(copy->first_s), PAST_NUMBER(copy->served_s), PAST_NUMBER(copy->peak),
             PAST_NUMBER(copy->peak_s), PAST_TEXT(slice_of_text(copy->state.failure)),
             PAST_TEXT(slice_of_text(copy->condition)), PAST_NUMBER(copy->changed_s));
    PAST_RUN(past, "REPLACE INTO list_note VALUES (?1, ?2, ?3, ?4)", PAST_NUMBER(feed), PAST_NUMBER(address),
             PAST_NUMBER(copy->settings), PAST_TEXT(slice_of_text(copy->state.notice)));
    if (is_new)
        PAST_RUN(past, "REPLACE INTO list_text VALUES (?1, ?2, ?3)", PAST_NUMBER(feed), PAST_NUMBER(address),
                 PAST_TEXT(slice_of(copy->text.data, copy->text.bytes)));
}

static void list_copy_forget(struct past *past, uint64_t feed, uint64_t address) {
    PAST_RUN(past, "DELETE FROM list_copy WHERE feed = ?1 AND address = ?2", PAST_NUMBER(feed), PAST_NUMBER(address));
}

void list_copies_keep(struct past *past, uint64_t feed, const uint64_t *addresses, size_t count) {
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT address FROM list_copy WHERE feed = ?1", PAST_NUMBER(feed));
    while (past_step(past, row)) {
        uint64_t address = past_number_at(row, 0);
        bool is_kept = address == LIST_COPIES_RESULT || address == LIST_COPIES_OLD_RESULT;
        for (size_t i = 0; i < count; i++) is_kept |= addresses[i] == address;
        if (!is_kept) list_copy_forget(past, feed, address);
    }
}

uint64_t list_copies_load_result(struct past *past, uint64_t feed, struct text *ret_lines) {
    struct last_copy copy;
    uint64_t address = LIST_COPIES_RESULT;
    list_copy_load(past, feed, address, &copy);
    if (copy.state.success_s == 0) {
        address = LIST_COPIES_OLD_RESULT;
        list_copy_load(past, feed, address, &copy);
    }
    *ret_lines = list_copy_load_text(past, feed, address);
    return copy.state.success_s;
}

void list_copies_save_result(struct past *past, uint64_t feed, struct slice lines, bool is_new, uint64_t now_s) {
    const struct last_copy copy = {.state.success_s = now_s,
                                   .text = {.data = (char *)(uintptr_t)lines.data, .bytes = lines.bytes}};
    list_copy_save(past, feed, LIST_COPIES_RESULT, &copy, is_new);
    list_copy_forget(past, feed, LIST_COPIES_OLD_RESULT);
}

void list_copies_forget(struct past *past, uint64_t feed) {
    PAST_RUN(past, "DELETE FROM list_copy WHERE feed = ?1", PAST_NUMBER(feed));
}

#include "feeds/submit/own_page.h"

#include "base/decimal.h"
#include "text/array.h"

/* Of the values that are skipped. */
enum { OWN_PAGE_DEPTH_MAX = 16 };

/* Takes a field's value, or an array's element, whose key is then empty. */
typedef enum status own_page_take(struct json *json, struct own_page *page, struct slice key, bool is_first);

static inline enum status own_page_each(struct json *json, struct own_page *page, char open, own_page_take *take) {
    uint8_t close = open == '{' ? '}' : ']';
    TRY(json_take_mark(json, open));
    for (bool is_first = true; json_peek(json) != close; is_first = false) {
        struct slice key = slice_of(NULL, 0);
        if (!is_first) TRY(json_take_mark(json, ','));
        if (open == '{') TRY(json_take_string(json, &key));
        if (open == '{') TRY(json_take_mark(json, ':'));
        TRY(take(json, page, key, is_first));
    }
    return json_take_mark(json, (char)close);
}

static enum status own_page_skip(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    uint8_t first = json_peek(json);
    if (first == 'n') return json_take_null(json);
    if (first == 't' || first == 'f') return json_take_bool(json, &is_first);
    if (first != '{' && first != '[') return json_take_number(json, &key); /* or a string */
    if (page->depth == OWN_PAGE_DEPTH_MAX) return STATUS_TOO_DEEP;
    page->depth++;
    TRY(own_page_each(json, page, (char)first, own_page_skip));
    page->depth--;
    return STATUS_OK;
}

static bool own_page_is(struct slice key, const char *name) { return slice_equal(key, slice_of_text(name)); }

static enum status own_page_take_whole(struct json *json, int64_t *ret_number) {
    struct slice text;
    TRY(json_take_number(json, &text));
    return decimal_parse(text, 0, ret_number);
}

static struct own_page_report *own_page_last_report(struct own_page *page) {
    return &page->reports[page->reports_count - 1];
}

static enum status own_page_take_ratio(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    return is_first ? own_page_take_whole(json, &own_page_last_report(page)->ratio_quanta)
                    : own_page_skip(json, page, key, false);
}

static enum status own_page_take_reach(struct json *json, enum reach_of_name *ret_reach) {
    struct slice word;
    TRY(json_take_string(json, &word));
    for (enum reach_of_name reach = REACH_ITSELF; reach < REACHES; reach++)
        if (own_page_is(word, reach_names[reach])) *ret_reach = reach;
    return STATUS_OK;
}

static enum status own_page_in_report(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    struct own_page_report *report = own_page_last_report(page);
    if (own_page_is(key, "tag")) return json_take_string(json, &report->tag);
    if (own_page_is(key, "age")) return own_page_take_whole(json, &report->age_s);
    if (own_page_is(key, "until_us")) return own_page_take_whole(json, &report->until_us);
    if (own_page_is(key, "reach")) return own_page_take_reach(json, &report->reach);
    if (own_page_is(key, "ratios_quanta")) return own_page_each(json, page, '[', own_page_take_ratio);
    return own_page_skip(json, page, key, is_first);
}

static enum status own_page_take_report(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    (void)key, (void)is_first;
    page->reports = array_extended(page->reports, page->reports_count, sizeof *page->reports);
    page->reports[page->reports_count++] = (struct own_page_report){.tag = slice_of_text("")};
    page->subjects[page->count - 1].to = page->reports_count;
    return own_page_each(json, page, '{', own_page_in_report);
}

static enum status own_page_in_subject(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    struct own_page_subject *subject = &page->subjects[page->count - 1];
    if (own_page_is(key, "subject")) return json_take_string(json, &subject->subject);
    if (own_page_is(key, "question")) return json_take_string(json, &subject->question);
    if (own_page_is(key, "exists")) return json_take_bool(json, &subject->exists);
    if (own_page_is(key, "reports")) return own_page_each(json, page, '[', own_page_take_report);
    return own_page_skip(json, page, key, is_first);
}

static enum status own_page_take_subject(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    (void)key, (void)is_first;
    page->subjects = array_extended(page->subjects, page->count, sizeof *page->subjects);
    page->subjects[page->count++] = (struct own_page_subject){.subject = slice_of_text(""),
                                                              .question = slice_of_text(""),
                                                              .from = page->reports_count,
                                                              .to = page->reports_count};
    return own_page_each(json, page, '{', own_page_in_subject);
}

static enum status own_page_in_root(struct json *json, struct own_page *page, struct slice key, bool is_first) {
    if (own_page_is(key, "subjects")) return own_page_each(json, page, '[', own_page_take_subject);
    if (own_page_is(key, "next") && json_peek(json) == '"') return json_take_string(json, &page->next);
    return own_page_skip(json, page, key, is_first);
}

enum status own_page_read(struct json *json, struct own_page *ret_page) {
    *ret_page = (struct own_page){.next = slice_of_text("")};
    TRY(own_page_each(json, ret_page, '{', own_page_in_root));
    return json_end(json);
}

void own_page_free(struct own_page *page) {
    free(page->subjects);
    free(page->reports);
    *page = (struct own_page){0};
}

#include "feeds/feed/set_words.h"

#include <jansson.h>
#include <stdio.h>

#include "base/num.h"
#include "codec/rfc3339.h"
#include "text/scan.h"
#include "text/text.h"

#define SET_WORDS_WITH_VALUE "column map only dates timezone midnight stale-after max-entries"
#define SET_WORDS_BARE       "auth auth-header user ca cert timeout"

enum { SET_WORDS_METADATA_BYTES_MAX = 2048, SET_WORDS_PART_BYTES_MAX = 80, SET_WORDS_DATE_BYTES = 10 };

/* Takes an option's value, with its quotes, but without the punctuation after it. */
static struct slice set_words_take_value(const char **at) {
    const char *begin = *at + (**at == ' '), *quote = *begin == '\'' ? strchr(begin + 1, '\'') : NULL;
    const char *end = quote != NULL ? quote + 1 : begin + strcspn(begin, " ");
    while (quote == NULL && end > begin && strchr(",;)", end[-1]) != NULL) end--;
    *at = end;
    return slice_of(begin, (size_t)(end - begin));
}

/* `at` follows the two dashes. False, and nothing is taken, if the option is no setting. */
static bool set_words_put_setting(struct text *text, const char **at) {
    struct slice name = slice_of(*at, strspn(*at, "abcdefghijklmnopqrstuvwxyz-")), value = slice_of_text("yes");
    if (!scan_is(name, "allow-http " SET_WORDS_WITH_VALUE " " SET_WORDS_BARE)) return false;
    *at += name.bytes;
    if (scan_is(name, SET_WORDS_WITH_VALUE)) value = set_words_take_value(at);
    text_format(text, "`%.*s", (int)name.bytes, (const char *)name.data);
    if (!scan_is(name, SET_WORDS_BARE)) text_format(text, " = %.*s", (int)value.bytes, (const char *)value.data);
    text_put_text(text, "`");
    return true;
}

void set_words_advise(const struct set_list *list, char words[IMPORT_SENTENCE_BYTES]) {
    struct text text = {0};
    bool has_settings = false;
    const char *at = words;
    for (const char *dashes; list->file != NULL && (dashes = strstr(at, "--")) != NULL;) {
        text_put(&text, at, (size_t)(dashes - at));
        at = dashes + 2;
        bool is_setting = set_words_put_setting(&text, &at);
        if (!is_setting) text_put_text(&text, "--");
        has_settings |= is_setting;
    }
    if (has_settings) text_format(&text, "%s, under [%s] in %s", at, list->name, list->file);
    if (has_settings && !text.failed)
        (void)snprintf(words, IMPORT_SENTENCE_BYTES, "%.*s", (int)text.bytes, text.data);
    text_free(&text);
}

uint64_t set_words_room_for(uint64_t entries) { return num_min_u64(2 * entries, LIST_SET_ENTRIES_MAX); }

/* NULL unless it is a short text that can stand between semicolons. */
static const char *set_words_part(const json_t *metadata, const char *name) {
    const char *part = json_string_value(json_object_get(metadata, name));
    for (const char *at = part; at != NULL && *at != '\0'; at++)
        if (*at < ' ' || *at > '~' || *at == ';' || at - part == SET_WORDS_PART_BYTES_MAX) return NULL;
    return part != NULL && part[0] != '\0' ? part : NULL;
}

void set_words_find_notice(struct slice text, char ret_notice[LIST_SET_NOTICE_BYTES_MAX + 1]) {
    char date[RFC3339_BYTES] = "";
    ret_notice[0] = '\0';
    while (text.bytes > 0 && text.data[text.bytes - 1] <= ' ') text.bytes--;
    const uint8_t *newline = text.bytes > 0 ? memrchr(text.data, '\n', text.bytes) : NULL;
    size_t bytes = newline != NULL ? (size_t)(text.data + text.bytes - newline) : 0;
    json_t *metadata =
        bytes > 0 && bytes <= SET_WORDS_METADATA_BYTES_MAX ? json_loadb((const char *)newline, bytes, 0, NULL) : NULL;
    const char *copyright = set_words_part(metadata, "copyright"), *terms = set_words_part(metadata, "terms");
    json_int_t time_s = json_integer_value(json_object_get(metadata, "timestamp"));
    if (time_s > 0 && time_s <= UINT32_MAX) (void)rfc3339_put((uint64_t)time_s * 1000000, RFC3339_SECONDS, date);
    if (copyright != NULL)
        (void)snprintf(ret_notice, LIST_SET_NOTICE_BYTES_MAX + 1, "%s%s%.*s%s%s", copyright,
                       date[0] != '\0' ? "; list of " : "", SET_WORDS_DATE_BYTES, date, terms != NULL ? "; " : "",
                       terms != NULL ? terms : "");
    json_decref(metadata);
}

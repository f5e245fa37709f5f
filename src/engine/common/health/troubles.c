#include "health/troubles.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "text/scan.h"
#include "text/shown.h"

enum { HEALTH_TEXT_BYTES = 1024 };

static const char *const health_level_names[] = {"ok", "warning", "critical", "unknown"};

static json_t *health_text(const char *text) {
    char cleaned[HEALTH_TEXT_BYTES];
    (void)snprintf(cleaned, sizeof cleaned, "%s", text);
    shown_clean(cleaned);
    return json_string(cleaned);
}

json_t *health_add(json_t *troubles, struct health_kind kind, const char *format, ...) {
    char detail[HEALTH_TEXT_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(detail, sizeof detail, format, arguments);
    va_end(arguments);
    json_t *trouble =
        json_pack("{s:o, s:s, s:o, s:o, s:o}", "key", health_text(kind.key), "level", health_level_names[kind.level],
                  "title", health_text(kind.title), "detail", health_text(detail), "next", health_text(kind.next));
    MUST(json_array_append_new(troubles, trouble));
    return trouble;
}

json_t *health_label(const char *cause, json_t *trouble) {
    MUST(json_object_set_new(trouble, "cause", health_text(cause)));
    return trouble;
}

/* What stands between quotes is a value that was filled in before. An apostrophe follows a letter, and opens none. */
void health_reword(json_t *trouble, const char *from, const char *to) {
    struct text next = {0};
    bool is_quoted = false;
    for (const char *first = reply_text(trouble, "next", ""), *at = first; *at != '\0';) {
        bool is_within = at > first && (isalnum((unsigned char)at[-1]) || strchr("\\_/,.-", at[-1]) != NULL);
        bool is_found = !is_quoted && !is_within && strncmp(at, from, strlen(from)) == 0;
        if (*at == '\'') is_quoted = !is_quoted && !is_within;
        is_found ? text_put_text(&next, to) : text_put(&next, at, 1);
        at += is_found ? strlen(from) : 1;
    }
    if (!next.failed) (void)json_object_set_new(trouble, "next", json_stringn(next.data, next.bytes));
    text_free(&next);
}

void health_fill(json_t *trouble, const char *placeholder, const char *value) {
    char *word = shown_word(value);
    if (value[0] != '\0' && value[0] != '-') health_reword(trouble, placeholder, word);
    free(word);
}

bool health_has(const json_t *troubles, const char *key) {
    for (size_t i = 0; i < json_array_size(troubles); i++)
        if (strcmp(reply_text(json_array_get(troubles, i), "key", ""), key) == 0) return true;
    return false;
}

enum health_level health_level_of(const json_t *trouble) {
    return (enum health_level)scan_rank(slice_of_text(reply_text(trouble, "level", "")),
                                        "ok warning critical unknown");
}

enum health_level health_verdict(const json_t *troubles) {
    enum health_level worst = HEALTH_OK;
    for (size_t i = 0; i < json_array_size(troubles); i++)
        if (health_level_of(json_array_get(troubles, i)) > worst)
            worst = health_level_of(json_array_get(troubles, i));
    return worst;
}

json_t *health_json(json_t *troubles) {
    char summary[HEALTH_TEXT_BYTES], more[32] = "";
    enum health_level verdict = health_verdict(troubles);
    const char *title = "all is well", *level = health_level_names[verdict];
    size_t count = 0;
    for (size_t i = json_array_size(troubles); verdict > HEALTH_OK && i-- > 0;) {
        const json_t *trouble = json_array_get(troubles, i);
        if (health_level_of(trouble) == verdict) title = reply_text(trouble, "title", "");
        count += health_level_of(trouble) > HEALTH_OK;
    }
    if (count > 1) (void)snprintf(more, sizeof more, ", and %zu more", count - 1);
    (void)snprintf(summary, sizeof summary, "%s: %.440s%s", level, title, more);
    /* From a title's first small letter on, capitals belong to names and times. */
    for (size_t i = 0; summary[i] != '\0' && (i < strlen(level) || !islower((unsigned char)summary[i])); i++)
        summary[i] = (char)(i < strlen(level) ? toupper : tolower)((unsigned char)summary[i]);
    return json_pack("{s:s, s:o, s:O}", "verdict", level, "summary", health_text(summary), "troubles", troubles);
}

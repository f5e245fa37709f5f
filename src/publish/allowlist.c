/* Allow lists (publish/allowlist.h). */
#include "publish/allowlist.h"

#include <jansson.h>
#include <stdio.h>
#include <strings.h>

#include "base/num.h"
#include "subject/host.h"
#include "subject/range.h"
#include "text/array.h"

enum { QUOTED_BYTES_MAX = 80 };

static bool allowlist_is_blank(uint8_t byte) { return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n'; }

static struct slice allowlist_trimmed(const uint8_t *begin, const uint8_t *end) {
    while (begin < end && allowlist_is_blank(*begin)) begin++;
    while (begin < end && allowlist_is_blank(end[-1])) end--;
    return slice_of(begin, (size_t)(end - begin));
}

void allowlist_keep(struct allowlist *list, enum allowlist_reach reach, const char *text) {
    struct allowlist_texts *texts = &list->texts[reach];
    char *copy = strdup(text);
    CHECK(copy != NULL);
    texts->at = array_extended(texts->at, texts->count, sizeof *texts->at);
    texts->at[texts->count++] = copy;
}

static bool allowlist_add_range(struct allowlist *list, struct slice text) {
    struct address_range range;
    struct subject part;
    if (!range_read(text, &range)) return false;
    while (range_next(&range, &part)) prefixes_add(&list->networks, prefix_of(part.text));
    return true;
}

/* "*.example.org", ".example.org" or, where names reach below themselves anyway, a single label. */
static bool allowlist_add_suffix(struct allowlist *list, const char *text, enum allowlist_reach reach) {
    char below[SUBJECT_BYTES_MAX + 8], name[HOST_BYTES_MAX + 1];
    size_t mark = strncmp(text, "*.", 2) == 0 ? 2 : text[0] == '.';
    (void)snprintf(below, sizeof below, "x.%s", text + mark);
    if ((mark == 0 && reach != ALLOW_BELOW) || !host_domain(slice_of_text(below), name)) return false;
    allowlist_keep(list, ALLOW_BELOW, name + 2);
    return true;
}

/* `reach` is that of a domain. False if the entry is only free text. */
static bool allowlist_add(struct allowlist *list, struct slice text, enum allowlist_reach reach) {
    struct subject subject;
    bool is_indicator = subject_of_indicator(text, &subject);
    if (subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK)
        prefixes_add(&list->networks, prefix_of(subject.text));
    else
        allowlist_keep(list, subject.kind == SUBJECT_DOMAIN ? reach : ALLOW_EXACT, subject.text);
    return is_indicator || allowlist_add_range(list, text) || allowlist_add_suffix(list, subject.text, reach);
}

static enum status allowlist_refuse(const char *unit, size_t number, struct slice entry, char *ret_error) {
    (void)snprintf(ret_error, ALLOWLIST_ERROR_BYTES,
                   "%s %zu is not an address, network, range, domain, URL or hash: %.*s", unit, number,
                   (int)num_min_size(entry.bytes, QUOTED_BYTES_MAX), (const char *)entry.data);
    return STATUS_BAD_FORMAT;
}

/* A comment begins a word, since URLs contain both signs. */
static struct slice allowlist_uncommented(const uint8_t *begin, const uint8_t *end) {
    const uint8_t *at = begin;
    while (at < end && !((*at == '#' || *at == ';') && (at == begin || allowlist_is_blank(at[-1])))) at++;
    return allowlist_trimmed(begin, at);
}

static enum status allowlist_read_plain(struct allowlist *list, struct slice text, char *ret_error) {
    for (size_t at = 0, line = 1; at < text.bytes; line++) {
        size_t end = at;
        while (end < text.bytes && text.data[end] != '\n' && text.data[end] != '\r') end++;
        struct slice entry = allowlist_uncommented(text.data + at, text.data + end);
        if (entry.bytes > 0 && !allowlist_add(list, entry, ALLOW_BELOW) && !list->takes_text)
            return allowlist_refuse("line", line, entry, ret_error);
        at = end + (end + 1 < text.bytes && memcmp(text.data + end, "\r\n", 2) == 0 ? 2 : 1);
    }
    return STATUS_OK;
}

static enum status allowlist_read_warnings(struct allowlist *list, const json_t *document, char *ret_error) {
    const json_t *entries = json_object_get(document, "list");
    const char *type = json_string_value(json_object_get(document, "type"));
    if (type == NULL) type = "string";
    bool is_cidr = strcmp(type, "cidr") == 0, is_part = strcmp(type, "substring") == 0;
    bool is_host = strcmp(type, "hostname") == 0;
    if (!json_is_array(entries)) {
        (void)snprintf(ret_error, ALLOWLIST_ERROR_BYTES,
                       "this JSON has no \"list\", so it is not a MISP warninglist");
        return STATUS_BAD_FORMAT;
    }
    if (!is_cidr && !is_part && !is_host && strcmp(type, "string") != 0) {
        (void)snprintf(ret_error, ALLOWLIST_ERROR_BYTES,
                       "a warninglist's type must be cidr, hostname, string or substring, not \"%.40s\"", type);
        return STATUS_BAD_FORMAT;
    }
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const char *entry = json_string_value(json_array_get(entries, i));
        if (entry == NULL) return allowlist_refuse("entry", i + 1, slice_of_text("it is not a string"), ret_error);
        if (entry[0] == '\0') continue;
        if (is_part)
            allowlist_keep(list, ALLOW_CONTAINING, entry);
        else if (!allowlist_add(list, slice_of_text(entry), is_host ? ALLOW_BELOW : ALLOW_EXACT) && is_cidr)
            return allowlist_refuse("entry", i + 1, slice_of_text(entry), ret_error);
    }
    return STATUS_OK;
}

enum status allowlist_read(struct allowlist *list, struct slice text, char ret_error[ALLOWLIST_ERROR_BYTES]) {
    json_error_t error;
    if (text.bytes == 0) return STATUS_OK;
    struct slice content = allowlist_trimmed(text.data, text.data + text.bytes);
    if (content.bytes == 0 || content.data[0] != '{') return allowlist_read_plain(list, text, ret_error);
    json_t *document = json_loadb((const char *)text.data, text.bytes, JSON_REJECT_DUPLICATES, &error);
    if (document == NULL) {
        (void)snprintf(ret_error, ALLOWLIST_ERROR_BYTES, "line %d is not valid JSON: %s", error.line, error.text);
        return STATUS_BAD_FORMAT;
    }
    enum status status = allowlist_read_warnings(list, document, ret_error);
    json_decref(document);
    return status;
}

static int allowlist_compare(const void *a, const void *b) { return strcmp(*(char *const *)a, *(char *const *)b); }

void allowlist_settle(struct allowlist *list) {
    prefixes_settle(&list->networks);
    for (size_t i = 0; i < ALLOW_REACHES; i++)
        array_sort(list->texts[i].at, list->texts[i].count, sizeof(char *), allowlist_compare);
}

static bool allowlist_has(const struct allowlist_texts *texts, const char *text) {
    return texts->count > 0 && bsearch(&text, texts->at, texts->count, sizeof text, allowlist_compare) != NULL;
}

static bool allowlist_covers_name(const struct allowlist *list, const char *name) {
    while (!allowlist_has(&list->texts[ALLOW_BELOW], name)) {
        name = strchr(name, '.');
        if (name == NULL) return false;
        name++;
    }
    return true;
}

static bool allowlist_covers_network(const struct allowlist *list, const char *text) {
    if (list->networks.count == 0) return false;
    struct prefix prefix = prefix_of(text);
    return prefixes_cover(&list->networks, &prefix) == PREFIX_WITHIN;
}

static bool allowlist_covers_url(const struct allowlist *list, const char *url) {
    char name[SUBJECT_BYTES_MAX + 1];
    const char *begin = url + strcspn(url, ":") + strlen("://"), *end = begin + strcspn(begin, "/?#");
    const char *user_end = memrchr(begin, '@', (size_t)(end - begin));
    if (user_end != NULL) begin = user_end + 1;
    struct slice host = host_without_port(slice_of(begin, (size_t)(end - begin)));
    if (host_address(host, name)) return allowlist_covers_network(list, name);
    (void)snprintf(name, sizeof name, "%.*s", (int)host.bytes - (host.bytes > 0 && host.data[host.bytes - 1] == '.'),
                   (const char *)host.data);
    return allowlist_covers_name(list, name);
}

static bool allowlist_has_part(const struct allowlist *list, const char *text) {
    const struct allowlist_texts *parts = &list->texts[ALLOW_CONTAINING];
    for (size_t i = 0; i < parts->count; i++)
        if (strcasestr(text, parts->at[i]) != NULL) return true;
    return false;
}

bool allowlist_covers_below(const struct allowlist *list, const char *name) {
    return allowlist_has_part(list, name) || allowlist_covers_name(list, name);
}

bool allowlist_covers(const struct allowlist *list, const struct subject *subject) {
    if (allowlist_has_part(list, subject->text)) return true;
    if (subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK)
        return allowlist_covers_network(list, subject->text);
    if (allowlist_has(&list->texts[ALLOW_EXACT], subject->text)) return true;
    if (subject->kind == SUBJECT_URL) return allowlist_covers_url(list, subject->text);
    return subject->kind == SUBJECT_DOMAIN && allowlist_covers_name(list, subject->text);
}

void allowlist_free(struct allowlist *list) {
    for (size_t i = 0; i < ALLOW_REACHES; i++) {
        for (size_t j = 0; j < list->texts[i].count; j++) free(list->texts[i].at[j]);
        free(list->texts[i].at);
    }
    free(list->networks.at);
    *list = (struct allowlist){0};
}

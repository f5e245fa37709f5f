/* Allow lists (publish/allowlist.h). */
#include "publish/allowlist.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>

#include "subject/host.h"
#include "text/array.h"

/* Entries. */

static void allowlist_append(struct allowlist_texts *texts, const char *text, size_t bytes, uint8_t kinds) {
    char *copy = strndup(text, bytes);
    CHECK(copy != NULL);
    texts->at = array_extended(texts->at, texts->count, sizeof *texts->at);
    texts->at[texts->count++] = (struct substring){copy, kinds};
}

void allowlist_keep(struct allowlist *list, enum allowlist_reach reach, const char *text, uint8_t kinds) {
    struct allowlist_texts *texts = &list->texts[reach];
    allowlist_append(texts, text, strlen(text), kinds);
    for (char *at = texts->at[texts->count - 1].text; reach != ALLOW_EXACT && *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
}

void allowlist_keep_network(struct allowlist *list, struct prefix network, uint8_t kinds) {
    if ((kinds & ALLOW_KIND(SUBJECT_ADDRESS)) != 0) prefixes_add(&list->networks, network);
    if ((kinds & ALLOW_KIND(SUBJECT_URL)) != 0) prefixes_add(&list->url_networks, network);
}

void allowlist_keep_all(struct allowlist *list, const struct allowlist *other) {
    for (size_t i = 0; i < other->networks.count; i++) prefixes_add(&list->networks, other->networks.at[i]);
    for (size_t i = 0; i < other->url_networks.count; i++)
        prefixes_add(&list->url_networks, other->url_networks.at[i]);
    for (size_t reach = 0; reach < ALLOW_REACHES; reach++)
        for (size_t i = 0; i < other->texts[reach].count; i++) {
            const struct substring *entry = &other->texts[reach].at[i];
            allowlist_append(&list->texts[reach], entry->text, strlen(entry->text), entry->marks);
        }
}

size_t allowlist_count(const struct allowlist *list) {
    size_t count = list->networks.count;
    for (size_t reach = 0; reach < ALLOW_REACHES; reach++) count += list->texts[reach].count;
    return count;
}

static int allowlist_compare(const void *a, const void *b) {
    return strcmp(((const struct substring *)a)->text, ((const struct substring *)b)->text);
}

/* Equal texts become one entry. */
static void allowlist_sort(struct allowlist_texts *texts) {
    size_t kept = 0;
    array_sort(texts->at, texts->count, sizeof *texts->at, allowlist_compare);
    for (size_t i = 0; i < texts->count; i++) {
        if (kept == 0 || allowlist_compare(&texts->at[kept - 1], &texts->at[i]) != 0) {
            texts->at[kept++] = texts->at[i];
            continue;
        }
        texts->at[kept - 1].marks |= texts->at[i].marks;
        free(texts->at[i].text);
    }
    texts->count = kept;
}

static void allowlist_free_texts(struct allowlist_texts *texts) {
    for (size_t i = 0; i < texts->count; i++) free(texts->at[i].text);
    free(texts->at);
}

/* The longest piece between the stars of each pattern. */
static void allowlist_index_patterns(struct allowlist *list) {
    const struct allowlist_texts *patterns = &list->texts[ALLOW_MATCHING];
    struct allowlist_texts parts = {0};
    for (size_t i = 0; i < patterns->count; i++) {
        const char *longest = patterns->at[i].text;
        for (const char *at = longest; (at = strchr(at, '*')) != NULL;)
            if (strcspn(++at, "*") > strcspn(longest, "*")) longest = at;
        allowlist_append(&parts, longest, strcspn(longest, "*"), patterns->at[i].marks);
    }
    allowlist_sort(&parts);
    substrings_build(&list->pattern_parts, parts.at, parts.count);
    allowlist_free_texts(&parts);
}

void allowlist_settle(struct allowlist *list) {
    prefixes_settle(&list->networks);
    prefixes_settle(&list->url_networks);
    for (size_t i = 0; i < ALLOW_REACHES; i++) allowlist_sort(&list->texts[i]);
    substrings_build(&list->parts, list->texts[ALLOW_CONTAINING].at, list->texts[ALLOW_CONTAINING].count);
    allowlist_index_patterns(list);
}

void allowlist_free(struct allowlist *list) {
    for (size_t i = 0; i < ALLOW_REACHES; i++) allowlist_free_texts(&list->texts[i]);
    free(list->networks.at);
    free(list->url_networks.at);
    substrings_free(&list->parts);
    substrings_free(&list->pattern_parts);
    *list = (struct allowlist){0};
}

/* Questions. `kind` is the bit of the subject that is asked about. */

static int allowlist_compare_key(const void *key, const void *entry) {
    return strcmp(key, ((const struct substring *)entry)->text);
}

static bool allowlist_has(const struct allowlist_texts *texts, const char *text, uint8_t kind) {
    const struct substring *found =
        texts->count > 0 ? bsearch(text, texts->at, texts->count, sizeof *found, allowlist_compare_key) : NULL;
    return found != NULL && (found->marks & kind) != 0;
}

static bool allowlist_has_above(const struct allowlist *list, const char *name, uint8_t kind) {
    while (!allowlist_has(&list->texts[ALLOW_BELOW], name, kind)) {
        name = strchr(name, '.');
        if (name == NULL) return false;
        name++;
    }
    return true;
}

static bool allowlist_matches(const struct allowlist *list, const char *name, uint8_t kind) {
    const struct allowlist_texts *patterns = &list->texts[ALLOW_MATCHING];
    if ((substrings_find(&list->pattern_parts, name) & kind) == 0) return false;
    for (size_t i = 0; i < patterns->count; i++)
        if ((patterns->at[i].marks & kind) != 0 && fnmatch(patterns->at[i].text, name, FNM_NOESCAPE) == 0)
            return true;
    return false;
}

static bool allowlist_covers_name(const struct allowlist *list, const char *name, uint8_t kind) {
    return allowlist_has_above(list, name, kind) || allowlist_matches(list, name, kind);
}

static bool allowlist_covers_network(const struct prefixes *networks, const char *text) {
    if (networks->count == 0) return false;
    struct prefix prefix = prefix_of(text);
    return prefixes_cover(networks, &prefix) == PREFIX_WITHIN;
}

static bool allowlist_covers_url(const struct allowlist *list, const char *url) {
    char name[SUBJECT_BYTES_MAX + 1];
    const char *begin = url + strcspn(url, ":") + strlen("://"), *end = begin + strcspn(begin, "/?#");
    const char *user_end = memrchr(begin, '@', (size_t)(end - begin));
    if (user_end != NULL) begin = user_end + 1;
    struct slice host = host_without_port(slice_of(begin, (size_t)(end - begin)));
    if (host_address(host, name)) return allowlist_covers_network(&list->url_networks, name);
    if (host.bytes > 0 && host.data[host.bytes - 1] == '.') host.bytes--;
    (void)snprintf(name, sizeof name, "%.*s", (int)host.bytes, (const char *)host.data);
    return allowlist_covers_name(list, name, ALLOW_KIND(SUBJECT_URL));
}

/* A pattern that matches a star in the place of a label matches any labels there. */
bool allowlist_covers_below(const struct allowlist *list, const char *name) {
    char any[HOST_BYTES_MAX + 3];
    (void)snprintf(any, sizeof any, "*.%s", name);
    return (substrings_find(&list->parts, any + 1) & ALLOW_KIND(SUBJECT_DOMAIN)) != 0 ||
           allowlist_covers_name(list, any, ALLOW_KIND(SUBJECT_DOMAIN));
}

bool allowlist_covers(const struct allowlist *list, const struct subject *subject) {
    uint8_t kind = ALLOW_KIND(subject->kind == SUBJECT_NETWORK ? SUBJECT_ADDRESS : subject->kind);
    if ((substrings_find(&list->parts, subject->text) & kind) != 0) return true;
    if (kind == ALLOW_KIND(SUBJECT_ADDRESS)) return allowlist_covers_network(&list->networks, subject->text);
    if (allowlist_has(&list->texts[ALLOW_EXACT], subject->text, kind)) return true;
    if (subject->kind == SUBJECT_URL) return allowlist_covers_url(list, subject->text);
    return subject->kind == SUBJECT_DOMAIN && allowlist_covers_name(list, subject->text, kind);
}

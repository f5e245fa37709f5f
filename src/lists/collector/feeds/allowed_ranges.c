#include "feeds/allowed_ranges.h"

#include <jansson.h>
#include <stdlib.h>
#include <strings.h>

#include "publish/allowlist_answer.h"
#include "subject/host.h"
#include "subject/range.h"
#include "text/scan.h"
#include "text/words.h"

enum { RANGES_DEPTH_MAX = 16 };

struct ranges_walk {
    const char *part;
    struct prefixes found;
    const char *broken; /* the first string that begins as a network, and is none */
    bool has_blocked;   /* it has a list of what is not allowed */
    bool has_gone;      /* it has an entry that says that it no longer counts */
};

static void ranges_take(struct ranges_walk *walk, const char *string) {
    struct slice text = scan_trim(slice_of_text(string)), length = text, address = scan_until(&length, "/");
    struct address_range range;
    struct subject part;
    if (range_read(text, &range)) {
        while (range_next(&range, &part)) prefixes_add(&walk->found, prefix_of(part.text));
    } else if (walk->broken == NULL && scan_only(length, SCAN_DIGITS) && scan_only(address, SCAN_DIGITS "abcdef.:") &&
               (scan_has(address, ".") || scan_has(address, "::"))) {
        walk->broken = string;
    }
}

static bool ranges_has_value(json_t *object, const char *part) {
    const char *key;
    json_t *value;
    json_object_foreach(object, key, value) {
        if (json_is_string(value) && strcasecmp(json_string_value(value), part) == 0) return true;
    }
    return false;
}

/* A prefix's parent is the wider network that it was cut from. */
static bool ranges_are_aside(const char *key) {
    return scan_is(slice_of_text(key), "version errors messages parent parents supernet");
}

/* Whether a key says that the networks under it are no longer the provider's. */
static bool ranges_are_gone(const char *key) {
    return words_occur(slice_of_text(key), "remov*|delet*|expired|revok*|withdr*");
}

/* As in "never_blocked". */
static bool ranges_are_spared(const char *key) {
    return words_occur(slice_of_text(key), "never|not|dont|except*|exempt*");
}

/* Whether a key says that what is under it is blocked. "cidr_block" is a block of addresses, and so is a "block" that is no list. */
static bool ranges_are_blocked(const char *key, const json_t *value) {
    const struct slice name = slice_of_text(key);
    if (ranges_are_spared(key)) return false;
    return (scan_is(name, "block") && !json_is_string(value)) ||
           words_occur(name, "black list*|block list*|deny list*|block ip*|blocked|deny|denied|banned");
}

/* Names are no networks, but may be blocked too. */
static bool ranges_are_names(const json_t *array) {
    const char *first = json_string_value(json_array_get(array, 0));
    char name[HOST_BYTES_MAX + 1];
    return first != NULL && host_domain(slice_of_text(first), name);
}

/* Whether an object says that it is gone, as by "removed": true or "status": "deleted". */
static bool ranges_object_is_gone(json_t *object) {
    const char *key;
    json_t *value;
    json_object_foreach(object, key, value) {
        struct slice name = slice_of_text(key);
        if (json_is_false(value) &&
            words_are(name, "active|is active|enabled|is enabled|allowed|whitelisted|allowlisted"))
            return true;
        const bool is_status = json_is_string(value) && words_are(name, "status|state");
        if (is_status) name = slice_of_text(json_string_value(value));
        if ((is_status || json_is_true(value)) &&
            words_are(name, "removed|deleted|expired|revoked|withdrawn|inactive|disabled|is removed|is deleted"))
            return true;
    }
    return false;
}

/* Bounded by RANGES_DEPTH_MAX. */
// NOLINTNEXTLINE(misc-no-recursion)
static void ranges_walk(struct ranges_walk *walk, json_t *json, unsigned depth, bool is_in_array, bool is_chosen) {
    const char *key;
    json_t *value;
    const bool is_gone = depth > 0 && ranges_object_is_gone(json);
    walk->has_gone |= is_gone;
    if (depth > RANGES_DEPTH_MAX || is_gone) return;
    if (json_is_string(json) && is_in_array && is_chosen) ranges_take(walk, json_string_value(json));
    for (size_t i = 0; i < json_array_size(json); i++)
        ranges_walk(walk, json_array_get(json, i), depth + 1, true, is_chosen);
    is_chosen = is_chosen || ranges_has_value(json, walk->part);
    json_object_foreach(json, key, value) {
        const size_t found = walk->found.count;
        const bool is_named = strcasecmp(key, walk->part) == 0;
        if (!ranges_are_aside(key) && (is_named || !ranges_are_gone(key)))
            ranges_walk(walk, value, depth + 1, is_in_array, is_chosen || is_named);
        walk->has_blocked |= (walk->found.count > found || ranges_are_names(value)) && ranges_are_blocked(key, value);
    }
}

static bool ranges_tells_of_error(const json_t *document) {
    const json_t *error = json_object_get(document, "error");
    return json_is_false(json_object_get(document, "success")) || json_is_true(error) ||
           json_string_length(error) + json_object_size(error) +
                   json_array_size(json_object_get(document, "errors")) >
               0;
}

static enum status ranges_judge(struct ranges_walk *walk, const json_t *document, struct blame *ret_blame) {
    char why[ALLOWLIST_WHY_BYTES];
    if (ranges_tells_of_error(document))
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "it is an error message in JSON, not a list of networks");
    if (walk->broken != NULL)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%.60s is not a network", walk->broken);
    if (walk->found.count == 0 && walk->has_gone && walk->part[0] == '\0')
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "its JSON has no networks but those that it has taken off");
    if (walk->found.count == 0)
        return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "its JSON has no networks%s%.60s",
                          walk->part[0] != '\0' ? " under " : "", walk->part);
    if (walk->has_blocked && walk->part[0] == '\0')
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "a part of it blocks, " ALLOWED_UNCLEAR);
    prefixes_settle(&walk->found);
    return allowlist_answer_fits(&walk->found, false, why) ? STATUS_OK
                                                           : blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s", why);
}

enum status allowed_ranges_read(struct allowlist *list, struct slice text, const char *part,
                                struct blame *ret_blame) {
    struct ranges_walk walk = {.part = part};
    json_error_t error;
    while (scan_begins(text, " \t\r\n")) text = slice_of(text.data + 1, text.bytes - 1);
    if (!scan_begins(text, "{[")) return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "it is not JSON");
    json_t *document = json_loadb((const char *)text.data, text.bytes, JSON_DECODE_INT_AS_REAL, &error);
    if (document == NULL && json_error_code(&error) == json_error_premature_end_of_input)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "its JSON is cut off");
    if (document == NULL)
        return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "line %d is not valid JSON: %s", error.line, error.text);
    ranges_walk(&walk, document, 0, false, part[0] == '\0');
    enum status status = ranges_judge(&walk, document, ret_blame);
    for (size_t i = 0; i < walk.found.count && status == STATUS_OK; i++)
        allowlist_keep_network(list, walk.found.at[i], ALLOW_ANY_KIND);
    free(walk.found.at);
    json_decref(document);
    return status;
}

void allowed_ranges_read_outer(struct allowlist *list, struct slice text) {
    static const char *const gone[] = {"remov", "delet", "expir", "revok", "withdr",
                                       "exclu", "old",   "black", "block", "den"};
    struct ranges_walk walk = {0};
    const char *key;
    json_t *array, *document = json_loadb((const char *)text.data, text.bytes, JSON_DECODE_INT_AS_REAL, NULL);
    json_object_foreach(document, key, array) {
        bool is_gone = ranges_are_aside(key);
        for (size_t i = 0; i < sizeof gone / sizeof *gone && !ranges_are_spared(key); i++)
            is_gone |= scan_has(slice_of_text(key), gone[i]);
        for (size_t i = 0; i < json_array_size(array) && !is_gone; i++)
            if (json_is_string(json_array_get(array, i)))
                ranges_take(&walk, json_string_value(json_array_get(array, i)));
    }
    for (size_t i = 0; i < walk.found.count; i++)
        if (!allowlist_is_too_wide(&walk.found.at[i])) allowlist_keep_network(list, walk.found.at[i], ALLOW_ANY_KIND);
    free(walk.found.at);
    json_decref(document);
}

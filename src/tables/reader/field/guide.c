/* Guides (reader/field/guide.h). */
#include "reader/field/guide.h"

#include <stdio.h>
#include <strings.h>

#include "reader/field/names.h"
#include "text/scan.h"

const char *column_role_name(enum column_role role) {
    static const char *const names[COLUMN_ROLES_COUNT] = {
#define COLUMN_NAME(code, name) name,
        COLUMN_ROLES(COLUMN_NAME)
#undef COLUMN_NAME
    };
    return names[role];
}

const char *const score_scale_names[] = {"probabilities", "percentages", "counts", "logarithms", "logits", NULL};

/* Rules. */

static bool guide_add(struct guide_rules *rules, const char *text, const char *sign, enum column_role role) {
    if (sign == NULL || rules->count == GUIDE_RULES_MAX) return false;
    struct guide_pair pair = {scan_trim(slice_of(text, (size_t)(sign - text))), scan_trim(slice_of_text(sign + 1)),
                              role};
    if (pair.left.bytes == 0 || pair.right.bytes == 0) return false;
    rules->list[rules->count++] = pair;
    return true;
}

bool guide_add_column(struct guide *guide, const char *text) {
    struct slice name = scan_before(slice_of_text(text), "=");
    for (enum column_role role = COLUMN_REMARK; role < COLUMN_ROLES_COUNT; role++)
        if (scan_is(name, column_role_name(role))) return guide_add(&guide->columns, text, strchr(text, '='), role);
    return false;
}

bool guide_add_map(struct guide *guide, const char *text) {
    return guide_add(&guide->maps, text, strrchr(text, '='), COLUMN_REMARK);
}

bool choices_add(struct guide_rules *choices, const char *text) {
    return guide_add(choices, text, strchr(text, '='), COLUMN_REMARK);
}

bool guide_add_choice(struct guide *guide, const char *text) { return choices_add(&guide->choices, text); }

/* Looking up. */

static bool guide_same(struct slice a, struct slice b) {
    return a.bytes == b.bytes &&
           (a.bytes == 0 || strncasecmp((const char *)a.data, (const char *)b.data, a.bytes) == 0);
}

bool column_is(struct column column, struct slice given) {
    char number[16];
    struct slice name = column.name;
    if (column.number > 0 && scan_only(given, SCAN_DIGITS)) {
        (void)snprintf(number, sizeof number, "%u", column.number);
        return scan_is(given, number);
    }
    if (guide_same(name, given)) return true;
    if (column_is_many(given) && given.bytes <= name.bytes)
        return guide_same(slice_of(name.data, given.bytes - 1), slice_of(given.data, given.bytes - 1));
    (void)(scan_prefix(&given, ".[].") || scan_prefix(&given, "[].") || scan_prefix(&given, "."));
    for (;;) {
        if (scan_prefix(&given, "[]")) continue;
        if (given.bytes == 0 || name.bytes == 0) return given.bytes == name.bytes;
        if (!guide_same(slice_of(given.data, 1), slice_of(name.data, 1))) return false;
        given = slice_of(given.data + 1, given.bytes - 1);
        name = slice_of(name.data + 1, name.bytes - 1);
    }
}

bool guide_role(const struct guide *guide, struct column column, enum column_role *ret_role) {
    for (uint32_t i = 0; guide != NULL && i < guide->columns.count; i++) {
        if (!column_is(column, guide->columns.list[i].right)) continue;
        *ret_role = guide->columns.list[i].role;
        return true;
    }
    return false;
}

bool guide_assigns(const struct guide *guide, enum column_role role) {
    for (uint32_t i = 0; guide != NULL && i < guide->columns.count; i++)
        if (guide->columns.list[i].role == role) return true;
    return false;
}

/* A value may have a colon of its own, as "tlp:red" does. */
static const struct guide_pair *guide_find_map(const struct guide *guide, struct column column, struct slice value) {
    const struct guide_pair *found = NULL;
    for (uint32_t i = 0; guide != NULL && i < guide->maps.count; i++) {
        const struct guide_pair *pair = &guide->maps.list[i];
        struct slice rest = pair->left;
        struct slice name = scan_until(&rest, ":");
        if (name.bytes > 0 && name.bytes < pair->left.bytes && guide_same(rest, value) && column_is(column, name))
            return pair;
        if (guide_same(pair->left, value)) found = pair;
    }
    return found;
}

struct slice guide_map(const struct guide *guide, struct column column, struct slice value) {
    const struct guide_pair *pair = guide_find_map(guide, column, value);
    return pair != NULL ? pair->right : value;
}

struct slice guide_map_rest(const struct guide *guide, struct column column) {
    const struct guide_pair *pair = guide_find_map(guide, column, slice_of_text("*"));
    return pair != NULL ? pair->right : slice_of_text("");
}

bool guide_fits(struct slice text, struct slice pattern, unsigned stars_min) {
    const bool is_open_before = scan_prefix(&pattern, "*"), is_open_after = scan_suffix(&pattern, "*");
    if ((unsigned)is_open_before + is_open_after < stars_min) return false;
    for (size_t at = 0; pattern.bytes > 0 && at + pattern.bytes <= text.bytes; at++) {
        const bool is_placed = (is_open_before || at == 0) && (is_open_after || at + pattern.bytes == text.bytes);
        if (is_placed && guide_same(slice_of(text.data + at, pattern.bytes), pattern)) return true;
    }
    return false;
}

struct slice guide_map_remark(const struct guide *guide, struct column column, struct slice remark) {
    const struct guide_pair *exact = guide_find_map(guide, column, remark);
    struct slice word = slice_of_text("");
    if (exact != NULL) return exact->right;
    for (uint32_t i = 0; guide != NULL && i < guide->maps.count; i++) {
        const struct guide_pair *pair = &guide->maps.list[i];
        struct slice pattern = pair->left;
        bool is_own = column_is(column, scan_until(&pattern, ":")) && pattern.bytes > 0;
        if (guide_fits(remark, is_own ? scan_trim(pattern) : pair->left, 2)) return pair->right;
        if (is_own && scan_is(pattern, "*")) word = pair->right;
    }
    return word;
}

static uint32_t guide_find_column(const struct column *columns, uint32_t count, struct slice given) {
    uint32_t at = 0;
    while (at < count && !column_is(columns[at], given)) at++;
    return at;
}

bool choices_admit(const struct guide_rules *choices, const struct column *columns, const struct slice *values,
                   uint32_t count) {
    for (uint32_t i = 0; i < choices->count; i++) {
        const struct guide_pair *rules = choices->list;
        uint32_t at = guide_find_column(columns, count, rules[i].left);
        bool is_chosen = false;
        for (uint32_t k = 0; at < count && k < choices->count; k++)
            is_chosen |= column_is(columns[at], rules[k].left) && guide_same(scan_trim(values[at]), rules[k].right);
        if (!is_chosen) return false;
    }
    return true;
}

bool choices_name(const struct guide_rules *choices, struct column column) {
    for (uint32_t i = 0; i < choices->count; i++)
        if (column_is(column, choices->list[i].left)) return true;
    return false;
}

enum status guide_check(const struct guide *guide, const struct column *columns, uint32_t count,
                        struct blame *ret_blame) {
    struct names names = {""};
    for (uint32_t i = 0; guide != NULL && i < guide->columns.count + guide->choices.count; i++) {
        struct slice given = i < guide->columns.count ? guide->columns.list[i].right
                                                      : guide->choices.list[i - guide->columns.count].left;
        if (guide_find_column(columns, count, given) < count) continue;
        for (uint32_t k = 0; k < count; k++) (void)names_add(&names, columns[k].name);
        return blame_line(ret_blame, 0, STATUS_MISSING, "there is no column \"%.*s\"; the file has %u%s%s",
                          (int)given.bytes, (const char *)given.data, count, names.text[0] != '\0' ? ": " : "",
                          names.text);
    }
    return STATUS_OK;
}

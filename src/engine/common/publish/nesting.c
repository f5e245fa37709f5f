#include "publish/nesting.h"

#include "publish/blocklist_syntax.h"
#include "subject/host.h"
#include "text/array.h"
#include "text/radix.h"

static void nesting_append(struct blocklist *list, struct blocklist_row row) {
    list->rows = array_extended(list->rows, list->rows_count, sizeof *list->rows);
    list->rows[list->rows_count++] = row;
}

void nesting_add_row(struct blocklist *list, const char *text, struct blocklist_row row) {
    row.text = text_pages_keep(&list->texts, text);
    nesting_append(list, row);
}

static void nesting_merge(struct blocklist_row *kept, const struct blocklist_row *other) {
    if (other->rank > kept->rank) kept->rank = other->rank;
    if (other->itself > kept->itself) kept->itself = other->itself;
    if (other->below > kept->below) kept->below = other->below;
}

/* Rows with the same text are neighbours. */
static void nesting_merge_equal(struct blocklist *list) {
    size_t kept = 0;
    for (size_t i = 0; i < list->rows_count; i++) {
        if (kept > 0 && strcmp(list->rows[kept - 1].text, list->rows[i].text) == 0)
            nesting_merge(&list->rows[kept - 1], &list->rows[i]);
        else
            list->rows[kept++] = list->rows[i];
    }
    list->rows_count = kept;
}

void nesting_sort(struct blocklist *list) {
    _Static_assert(offsetof(struct blocklist_row, text) == 0, "rows are sorted as texts");
    radix_sort_texts(list->rows, list->rows_count, sizeof *list->rows);
    nesting_merge_equal(list);
}

/* Networks. */

void nesting_add_network(struct blocklist *list, struct prefix network, uint32_t rank) {
    list->networks = array_extended(list->networks, list->networks_count, sizeof *list->networks);
    list->networks[list->networks_count++] = (struct blocklist_network){network, rank};
}

/* Unlike a settled set, holes may lie within each other, and one that is wider than a listed network does not count for it. */
static enum prefix_cover nesting_find_hole(const struct prefixes *holes, const struct prefix *part) {
    size_t after = prefixes_after(holes, part);
    if (after > 0 && prefix_compare(&holes->at[after - 1], part) == 0) return PREFIX_WITHIN;
    return after < holes->count && prefix_contains(part, &holes->at[after]) ? PREFIX_AROUND : PREFIX_OUTSIDE;
}

enum nesting_rest { REST_NONE, REST_SOME, REST_ALL };

/* With covers it stops at a listed network inside, which has its own turn. At most 129 calls deep. */
// NOLINTNEXTLINE(misc-no-recursion)
static enum nesting_rest nesting_keep_rest(struct blocklist *list, const struct blocklist_network *network,
                                           struct prefix part) {
    char text[PREFIX_TEXT_BYTES];
    enum prefix_cover reserved = prefixes_cover(filter_networks(&list->filter), &part);
    enum prefix_cover allowed = prefixes_cover(&list->allowed->networks, &part);
    enum prefix_cover hole = nesting_find_hole(&list->holes, &part);
    if (reserved == PREFIX_WITHIN || allowed == PREFIX_WITHIN || hole == PREFIX_WITHIN) return REST_NONE;
    if (list->choice.has_covers && part.bits > network->prefix.bits &&
        bsearch(&part, list->networks, list->networks_count, sizeof *network, prefix_compare) != NULL)
        return REST_SOME;
    if (reserved == PREFIX_AROUND || allowed == PREFIX_AROUND || hole == PREFIX_AROUND) {
        enum nesting_rest lower = nesting_keep_rest(list, network, prefix_half(&part, false));
        enum nesting_rest upper = nesting_keep_rest(list, network, prefix_half(&part, true));
        return lower == REST_NONE && upper == REST_NONE ? REST_NONE : REST_SOME;
    }
    prefix_text(&part, text);
    nesting_add_row(list, text,
                    (struct blocklist_row){.rank = network->rank,
                                           .type = part.is_v6 ? BLOCKLIST_IPV6 : BLOCKLIST_IPV4,
                                           .itself = BLOCKLIST_BLOCKS});
    return REST_ALL;
}

void nesting_cut_networks(struct blocklist *list) {
    _Static_assert(offsetof(struct blocklist_network, prefix) == 0, "networks are compared as prefixes");
    array_sort(list->networks, list->networks_count, sizeof *list->networks, prefix_compare);
    array_sort(list->holes.at, list->holes.count, sizeof *list->holes.at, prefix_compare);
    for (size_t i = 0; i < list->networks_count; i++) {
        enum nesting_rest rest = nesting_keep_rest(list, &list->networks[i], list->networks[i].prefix);
        list->cut += rest == REST_SOME;
        list->counts[BLOCKLIST_LISTED] -= rest == REST_NONE;
        list->counts[BLOCKLIST_ALLOWED] += rest == REST_NONE;
    }
}

/* Names. */

static const char *nesting_parent(const char *name) { return name + strcspn(name, ".") + 1; }

bool nesting_is_nested_name(const struct blocklist *list, const struct blocklist_row *row) {
    return row->type == BLOCKLIST_DOMAIN && list->choice.has_covers &&
           blocklist_syntaxes[list->choice.format].has_wildcards;
}

/* A name that is too long for a wildcard can't be cut out of one, so the wildcard has to end above it. BIND judges such a name by the longest part of it that fits. */
void nesting_add_name(struct blocklist *list, const char *name, struct blocklist_row row) {
    size_t longest = blocklist_syntaxes[list->choice.format].wildcard_max;
    if (longest == 0 || strlen(name) <= longest) {
        nesting_add_row(list, name, row);
        return;
    }
    list->narrowed += row.below == BLOCKLIST_BLOCKS || row.itself == BLOCKLIST_FREES;
    if (row.itself == BLOCKLIST_BLOCKS)
        nesting_add_row(list, name, (struct blocklist_row){.rank = row.rank, .type = row.type, .itself = row.itself});
    if (row.itself != BLOCKLIST_FREES && row.below != BLOCKLIST_FREES) return;
    while (strlen(name) > longest) name = nesting_parent(name);
    nesting_add_row(list, name,
                    (struct blocklist_row){.type = row.type, .itself = BLOCKLIST_FREES, .below = BLOCKLIST_FREES});
}

static void nesting_add_allowed(struct blocklist *list) {
    char name[HOST_BYTES_MAX + 1];
    for (unsigned reach = 0; reach < ALLOW_REACHES; reach++) {
        const struct allowlist_texts *texts = &list->allowed->texts[reach];
        struct blocklist_row row = {.type = BLOCKLIST_DOMAIN, .itself = BLOCKLIST_FREES};
        if (reach != ALLOW_EXACT) row.below = BLOCKLIST_FREES;
        for (size_t i = 0; i < texts->count; i++) {
            const char *text = texts->at[i].text + (reach == ALLOW_CONTAINING && texts->at[i].text[0] == '.');
            bool is_for_names = (texts->at[i].marks & ALLOW_KIND(SUBJECT_DOMAIN)) != 0;
            if (is_for_names && host_domain(slice_of_text(text), name)) nesting_add_name(list, name, row);
        }
    }
}

/* From the end, and a dot before any other character: each name is followed by all that are below it. */
static int nesting_by_labels(const void *left, const void *right) {
    const struct blocklist_row *a = left, *b = right;
    if (a->type != b->type) return a->type < b->type ? -1 : 1;
    if (a->type != BLOCKLIST_DOMAIN) return strcmp(a->text, b->text);
    size_t i = strlen(a->text), j = strlen(b->text);
    while (i > 0 && j > 0 && a->text[i - 1] == b->text[j - 1]) i--, j--;
    if (i == 0 || j == 0) return (i > 0) - (j > 0);
    return a->text[i - 1] == '.' ? -1 : b->text[j - 1] == '.' ? 1 : a->text[i - 1] - b->text[j - 1];
}

static bool nesting_is_below(const char *name, const char *above) {
    size_t bytes = strlen(name), tail = strlen(above);
    return bytes > tail && name[bytes - tail - 1] == '.' && strcmp(name + bytes - tail, above) == 0;
}

/* The written names above the present one, widest first. */
struct nesting_path {
    struct {
        const char *name;
        uint8_t turns; /* for the names below it */
    } at[HOST_BYTES_MAX / 2 + 1];
    size_t count;
};

static void nesting_write(struct blocklist *list, struct nesting_path *path, struct blocklist_row row) {
    bool turns = (row.below == BLOCKLIST_BLOCKS) != (row.turns % 2 == 1);
    CHECK(path->count < sizeof path->at / sizeof path->at[0]);
    path->at[path->count].name = row.text;
    path->at[path->count++].turns = (uint8_t)(row.turns + turns);
    nesting_append(list, row);
}

/* A name makes those between it and the wildcard exist, so each of them needs a wildcard of its own. */
static void nesting_write_between(struct blocklist *list, struct nesting_path *path, struct blocklist_row row) {
    const char *name = row.text;
    row.itself = row.below = BLOCKLIST_BLOCKS;
    for (size_t at = strlen(name) - strlen(path->at[path->count - 1].name) - 1; at-- > 0;) {
        if (name[at] != '.') continue;
        row.text = name + at + 1;
        nesting_write(list, path, row);
    }
}

static void nesting_resolve(struct blocklist *list, struct nesting_path *path, struct blocklist_row row) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[list->choice.format];
    while (path->count > 0 && !nesting_is_below(row.text, path->at[path->count - 1].name)) path->count--;
    row.turns = path->count > 0 ? path->at[path->count - 1].turns : 0;
    bool is_covered = row.turns % 2 == 1;
    uint8_t inherited = is_covered ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES;
    if (row.itself == BLOCKLIST_INHERITS) row.itself = inherited;
    if (row.below == BLOCKLIST_INHERITS) row.below = inherited;
    struct blocklist_row meant = row;
    if (syntax->narrow != NULL) syntax->narrow(&row);
    list->narrowed += row.itself != meant.itself || row.below != meant.below;
    if (row.itself == inherited && row.below == inherited) return;
    if (is_covered && syntax->stops_at_names) nesting_write_between(list, path, row);
    nesting_write(list, path, row);
}

void nesting_resolve_names(struct blocklist *list) {
    struct nesting_path path = {.count = 0};
    bool has_names = false, has_cover = false;
    for (size_t i = 0; i < list->rows_count; i++) {
        has_names = has_names || nesting_is_nested_name(list, &list->rows[i]);
        has_cover = has_cover || list->rows[i].below == BLOCKLIST_BLOCKS;
    }
    if (!has_names) return;
    if (has_cover) {
        nesting_add_allowed(list);
        array_sort(list->rows, list->rows_count, sizeof *list->rows, nesting_by_labels);
        nesting_merge_equal(list);
    }
    struct blocklist_row *rows = list->rows;
    size_t count = list->rows_count;
    list->rows = NULL;
    list->rows_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (rows[i].type == BLOCKLIST_DOMAIN)
            nesting_resolve(list, &path, rows[i]);
        else
            nesting_append(list, rows[i]);
    }
    free(rows);
}

#include "publish/overrides.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "text/array.h"
#include "wire/line.h"
#include "wire/terms.h"

#define OVERRIDES_FIRST_LINE "credimus/overrides/1"

static const char *const override_origin_names[OVERRIDE_ORIGINS] = {"allowed", "objected", "lifted",  "seen",
                                                                    "ended",   "memory",   "removed", "undone"};
static const char *const override_reach_names[OVERRIDE_NETWORK + 1] = {[ALLOW_EXACT] = "exact",
                                                                       [ALLOW_BELOW] = "below",
                                                                       [ALLOW_CONTAINING] = "containing",
                                                                       [ALLOW_MATCHING] = "matching",
                                                                       [OVERRIDE_NETWORK] = "network"};
enum { OVERRIDE_NETWORK_KINDS = ALLOW_KIND(SUBJECT_ADDRESS) | ALLOW_KIND(SUBJECT_URL) };

/* Sets. */

static int override_compare(const void *left, const void *right) {
    const struct override *a = left, *b = right;
    if (a->reach != b->reach) return a->reach - b->reach;
    int order = a->reach == OVERRIDE_NETWORK ? prefix_compare(&a->network, &b->network) : strcmp(a->text, b->text);
    return order != 0 ? order : a->kinds - b->kinds;
}

static void override_set_append(struct override_set *set, struct override override, const char *text) {
    override.text = text != NULL ? strdup(text) : NULL;
    CHECK((override.text == NULL) == (override.reach == OVERRIDE_NETWORK));
    set->at = array_extended(set->at, set->count, sizeof *set->at);
    set->at[set->count++] = override;
}

void override_set_add_copy(struct override_set *set, const struct override *override, uint64_t time_s) {
    override_set_append(set, *override, override->text);
    set->at[set->count - 1].time_s = time_s;
}

const struct override *override_set_same(const struct override_set *set, const struct override *override) {
    return set->count > 0 ? bsearch(override, set->at, set->count, sizeof *set->at, override_compare) : NULL;
}

/* Most networks are in both of an allow list's sets, and become one override. */
static void override_set_add_networks(struct override_set *set, const struct prefixes *own,
                                      const struct prefixes *urls) {
    for (size_t i = 0, j = 0; i < own->count || j < urls->count;) {
        int order = i == own->count ? 1 : j == urls->count ? -1 : prefix_compare(&own->at[i], &urls->at[j]);
        uint8_t kinds = (order <= 0 ? ALLOW_KIND(SUBJECT_ADDRESS) : 0) | (order >= 0 ? ALLOW_KIND(SUBJECT_URL) : 0);
        const struct prefix *network = order <= 0 ? &own->at[i] : &urls->at[j];
        override_set_append(set, (struct override){.network = *network, .reach = OVERRIDE_NETWORK, .kinds = kinds},
                            NULL);
        i += order <= 0;
        j += order >= 0;
    }
}

void override_set_add_allowlist(struct override_set *set, const struct allowlist *list) {
    for (unsigned reach = 0; reach < ALLOW_REACHES; reach++)
        for (size_t i = 0; i < list->texts[reach].count; i++) {
            const struct substring *entry = &list->texts[reach].at[i];
            if (entry->text[0] != '\0' && entry->marks != 0)
                override_set_append(set, (struct override){.reach = (uint8_t)reach, .kinds = entry->marks},
                                    entry->text);
        }
    override_set_add_networks(set, &list->networks, &list->url_networks);
}

void override_set_add_network(struct override_set *set, struct prefix network) {
    override_set_append(
        set, (struct override){.network = network, .reach = OVERRIDE_NETWORK, .kinds = ALLOW_KIND(SUBJECT_ADDRESS)},
        NULL);
}

void override_set_add_subject(struct override_set *set, const struct subject *subject, enum allowlist_reach reach,
                              uint64_t time_s) {
    if (subject->bytes == 0) return;
    if (subject->kind != SUBJECT_DOMAIN) reach = ALLOW_EXACT;
    if (subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK)
        override_set_add_network(set, prefix_of(subject->text));
    else
        override_set_append(set, (struct override){.reach = (uint8_t)reach, .kinds = ALLOW_KIND(subject->kind)},
                            subject->text);
    set->at[set->count - 1].time_s = time_s;
}

/* Of equal overrides, the latest time stays. */
void override_set_settle(struct override_set *set) {
    size_t kept = 0, sorted = 1;
    while (sorted < set->count && override_compare(&set->at[sorted - 1], &set->at[sorted]) < 0) sorted++;
    if (sorted >= set->count) return;
    array_sort(set->at, set->count, sizeof *set->at, override_compare);
    for (size_t i = 0; i < set->count; i++) {
        if (kept == 0 || override_compare(&set->at[kept - 1], &set->at[i]) != 0) {
            set->at[kept++] = set->at[i];
            continue;
        }
        if (set->at[i].time_s > set->at[kept - 1].time_s) set->at[kept - 1].time_s = set->at[i].time_s;
        free(set->at[i].text);
    }
    set->count = kept;
}

void override_set_free(struct override_set *set) {
    for (size_t i = 0; i < set->count; i++) free(set->at[i].text);
    free(set->at);
    *set = (struct override_set){0};
}

bool override_set_replace(struct override_set *set, struct override_set next, override_listener *tell,
                          void *context) {
    bool differs = false;
    for (size_t i = 0, j = 0; i < set->count || j < next.count;) {
        int order = i == set->count ? 1 : j == next.count ? -1 : override_compare(&set->at[i], &next.at[j]);
        const struct override *before = order <= 0 ? &set->at[i++] : NULL, *after = order >= 0 ? &next.at[j++] : NULL;
        if (order == 0 && before->time_s == after->time_s) continue;
        differs = true;
        if (tell != NULL) tell(context, before, after);
    }
    override_set_free(set);
    *set = next;
    return differs;
}

bool override_set_replace_within(struct override_set *set, const struct prefix *network, struct override_set next,
                                 override_listener *tell, void *context) {
    struct override_set part = {0};
    size_t begin = 0;
    for (size_t high = set->count; begin < high;) {
        size_t middle = begin + (high - begin) / 2;
        if (prefix_compare(&set->at[middle].network, network) < 0)
            begin = middle + 1;
        else
            high = middle;
    }
    size_t end = begin;
    for (; end < set->count && prefix_contains(network, &set->at[end].network); end++)
        override_set_append(&part, set->at[end], NULL);
    bool differs = override_set_replace(&part, next, tell, context);
    if (differs) {
        size_t after = set->count - end, count = begin + part.count + after;
        while (set->count < count) override_set_append(set, part.at[0], NULL);
        memmove(set->at + begin + part.count, set->at + end, after * sizeof *set->at);
        for (size_t i = 0; i < part.count; i++) set->at[begin + i] = part.at[i];
        set->count = count;
    }
    override_set_free(&part);
    return differs;
}

static void override_spell(const struct override *override, struct allowlist *list) {
    if (override->reach == OVERRIDE_NETWORK)
        allowlist_keep_network(list, override->network, override->kinds);
    else
        allowlist_keep(list, (enum allowlist_reach) override->reach, override->text, override->kinds);
}

void override_set_spell(const struct override_set *set, struct allowlist *list) {
    for (size_t i = 0; i < set->count; i++) override_spell(&set->at[i], list);
}

static bool override_set_covers(struct override_set part, const struct subject *subject) {
    struct allowlist list = {0};
    override_set_spell(&part, &list);
    allowlist_settle(&list);
    bool covers = allowlist_covers(&list, subject);
    allowlist_free(&list);
    return covers;
}

/* Halving lets the allow list itself decide, so there is no second rule of what covers what. */
const struct override *override_set_find(const struct override_set *set, const struct subject *subject) {
    struct override_set part = *set;
    if (part.count == 0 || !override_set_covers(part, subject)) return NULL;
    while (part.count > 1) {
        const struct override_set first = {part.at, part.count / 2};
        part = override_set_covers(first, subject)
                   ? first
                   : (struct override_set){part.at + first.count, part.count - first.count};
    }
    return part.at;
}

const char *override_text(const struct override *override, char ret_room[PREFIX_TEXT_BYTES]) {
    if (override->text != NULL) return override->text;
    prefix_text(&override->network, ret_room);
    return ret_room;
}

/* Lines. */

static bool override_is_plain(uint8_t byte) { return byte > ' ' && byte < 0x7f && byte != '%'; }

void override_put_escaped(struct text *text, const char *plain) {
    while (*plain != '\0') {
        size_t run = 0;
        while (override_is_plain((uint8_t)plain[run])) run++;
        text_put(text, plain, run);
        plain += run;
        if (*plain != '\0') text_format(text, "%%%02X", (uint8_t)*plain++);
    }
}

static unsigned override_digit(uint8_t digit) {
    return digit >= '0' && digit <= '9'   ? digit - (unsigned)'0'
           : digit >= 'A' && digit <= 'F' ? digit - 'A' + 10U
                                          : 256;
}

char *override_unescaped(struct slice escaped) {
    char *plain = calloc(escaped.bytes + 1, 1);
    bool is_good = escaped.bytes > 0;
    CHECK(plain != NULL);
    for (size_t from = 0, to = 0; is_good && from < escaped.bytes; from++) {
        unsigned byte = escaped.data[from];
        is_good = override_is_plain((uint8_t)byte);
        if (byte == '%' && from + 2 < escaped.bytes) {
            byte = 16 * override_digit(escaped.data[from + 1]) + override_digit(escaped.data[from + 2]);
            is_good = byte > 0 && byte < 256 && !override_is_plain((uint8_t)byte);
            from += 2;
        }
        plain[to++] = (char)byte;
    }
    if (is_good) return plain;
    free(plain);
    return NULL;
}

void override_put(struct text *text, enum override_origin origin, const struct override *override, bool is_added) {
    char room[PREFIX_TEXT_BYTES];
    text_format(text, "%s %s %" PRIu64 " %s %u ", is_added ? "add" : "drop", override_origin_names[origin],
                override->time_s, override_reach_names[override->reach], override->kinds);
    override_put_escaped(text, override_text(override, room));
    text_put_text(text, "\n");
}

void override_sets_put(struct text *text, const struct override_set *sets) {
    for (enum override_origin origin = 0; origin < OVERRIDE_ORIGINS; origin++)
        for (size_t i = 0; i < sets[origin].count; i++) override_put(text, origin, &sets[origin].at[i], true);
}

bool override_read_network(const char *text, struct prefix *ret_network) {
    char address[PREFIX_TEXT_BYTES] = "";
    struct prefix network = {.is_v6 = strchr(text, ':') != NULL};
    size_t bytes = strcspn(text, "/");
    uint64_t width = network.is_v6 ? 128 : 32, bits = width;
    if (bytes >= sizeof address) return false;
    memcpy(address, text, bytes);
    if (inet_pton(network.is_v6 ? AF_INET6 : AF_INET, address, network.bytes) != 1) return false;
    if (text[bytes] == '/' && (line_decimal(slice_of_text(text + bytes + 1), &bits) != STATUS_OK || bits > width))
        return false;
    network.bits = (uint8_t)bits;
    for (; bits < width; bits++) network.bytes[bits / 8] &= (uint8_t) ~(0x80U >> bits % 8);
    prefix_text(&network, address);
    if (strcmp(address, text) != 0) return false;
    *ret_network = network;
    return true;
}

/* `count` if it is none of them. */
static unsigned override_rank(struct slice word, const char *const *names, unsigned count) {
    unsigned rank = 0;
    while (rank < count && !slice_equal(word, slice_of_text(names[rank]))) rank++;
    return rank;
}

struct override_change {
    struct override override; /* first, for override_compare */
    size_t number;
    enum override_origin origin;
    bool is_added;
};

static bool override_is_next(struct slice rest) { return line_next_is(rest, "add") || line_next_is(rest, "drop"); }

static struct slice override_take_field(struct slice *line) {
    const uint8_t *end = memchr(line->data, ' ', line->bytes);
    const struct slice field = slice_of(line->data, end != NULL ? (size_t)(end - line->data) : line->bytes);
    size_t taken = field.bytes + (end != NULL);
    *line = slice_of(line->data + taken, line->bytes - taken);
    return field;
}

/* The caller frees the text. */
static enum status override_take(struct slice *rest, struct override_change *ret_change) {
    struct override_change change = {.is_added = line_next_is(*rest, "add")};
    struct override *override = &change.override;
    struct slice line;
    uint64_t kinds;
    TRY(line_take_value(rest, change.is_added ? "add" : "drop", &line));
    change.origin = override_rank(override_take_field(&line), override_origin_names, OVERRIDE_ORIGINS);
    TRY(line_decimal(override_take_field(&line), &override->time_s));
    override->reach = (uint8_t)override_rank(override_take_field(&line), override_reach_names, OVERRIDE_NETWORK + 1);
    TRY(line_decimal(override_take_field(&line), &kinds));
    if (change.origin == OVERRIDE_ORIGINS || override->reach > OVERRIDE_NETWORK || kinds == 0 || kinds > UINT8_MAX)
        return STATUS_BAD_FORMAT;
    override->kinds = (uint8_t)kinds;
    char *text = override_unescaped(line);
    if (text == NULL) return STATUS_BAD_FORMAT;
    if (override->reach == OVERRIDE_NETWORK) {
        bool is_good =
            (override->kinds & ~OVERRIDE_NETWORK_KINDS) == 0 && override_read_network(text, &override->network);
        free(text);
        if (!is_good) return STATUS_BAD_FORMAT;
    } else {
        override->text = text;
    }
    *ret_change = change;
    return STATUS_OK;
}

enum status override_take_lines(struct slice *rest, struct slice *ret_lines, unsigned *ret_origins) {
    struct slice left = *rest;
    unsigned origins = 0;
    while (override_is_next(left)) {
        struct override_change change;
        if (override_take(&left, &change) != STATUS_OK) return STATUS_BAD_FORMAT;
        origins |= 1U << change.origin;
        free(change.override.text);
    }
    *ret_lines = slice_of(rest->data, rest->bytes - left.bytes);
    *ret_origins = origins;
    *rest = left;
    return STATUS_OK;
}

static int override_compare_changes(const void *left, const void *right) {
    const struct override_change *a = left, *b = right;
    int order = override_compare(a, b);
    return order != 0 ? order : (a->number > b->number) - (a->number < b->number);
}

struct override_set override_set_changed(const struct override_set *set, enum override_origin origin,
                                         struct slice lines) {
    struct override_change *changes = NULL;
    struct override_set next = {0};
    size_t count = 0, old = 0;
    while (lines.bytes > 0) {
        changes = array_extended(changes, count, sizeof *changes);
        MUST(override_take(&lines, &changes[count]));
        changes[count].number = count;
        if (changes[count].origin == origin)
            count++;
        else
            free(changes[count].override.text);
    }
    array_sort(changes, count, sizeof *changes, override_compare_changes);
    for (size_t i = 0; i <= count; i++) {
        for (; old < set->count && (i == count || override_compare(&set->at[old], &changes[i]) < 0); old++)
            override_set_append(&next, set->at[old], set->at[old].text);
        if (i == count) break;
        old += old < set->count && override_compare(&set->at[old], &changes[i]) == 0;
        bool is_last = i + 1 == count || override_compare(&changes[i], &changes[i + 1]) != 0;
        if (is_last && changes[i].is_added) override_set_append(&next, changes[i].override, changes[i].override.text);
        free(changes[i].override.text);
    }
    free(changes);
    return next;
}

/* Updates. */

void overrides_update_put_head(struct text *text, const struct overrides_update *update) {
    text_format(text, OVERRIDES_FIRST_LINE "\ntopic %.*s\nsince %" PRIu64 "\n", (int)update->topic.bytes,
                (const char *)update->topic.data, update->since);
}

void overrides_update_put_end(struct text *text, const struct overrides_update *update) {
    text_format(text, "position %" PRIu64 "\n", update->position);
}

enum status overrides_update_take(struct slice *rest, struct overrides_update *ret_update) {
    struct overrides_update update;
    struct slice left = *rest, line;
    TRY(line_take(&left, &line));
    if (!slice_equal(line, slice_of_text(OVERRIDES_FIRST_LINE))) return STATUS_VERSION;
    TRY(line_take_value(&left, "topic", &update.topic));
    TRY(line_take_decimal(&left, "since", &update.since));
    TRY(override_take_lines(&left, &update.changes, &update.origins));
    TRY(line_take_decimal(&left, "position", &update.position));
    if (!topic_name_valid(update.topic) || update.position == 0) return STATUS_BAD_FORMAT;
    *rest = left;
    *ret_update = update;
    return STATUS_OK;
}

/* What a host holds. */

static void overrides_make_printable(char *text) {
    for (; *text != '\0'; text++)
        if (*text < ' ' || *text > '~') *text = '?';
}

void overrides_held_put(const struct overrides_held *held, char *ret_line, size_t capacity) {
    (void)snprintf(ret_line, capacity, OVERRIDES_HELD_HEADER ": %" PRIu64 " %" PRIu64 " %" PRIu64 " %s", held->date_s,
                   held->kept, held->until_s, held->names);
    overrides_make_printable(ret_line);
}

enum status overrides_held_read(struct slice value, struct overrides_held *ret_held) {
    struct overrides_held held = {0};
    TRY(line_decimal(override_take_field(&value), &held.date_s));
    TRY(line_decimal(override_take_field(&value), &held.kept));
    TRY(line_decimal(override_take_field(&value), &held.until_s));
    held.kept = num_min_u64(held.kept, UINT32_MAX);
    held.until_s = num_min_u64(held.until_s, UINT32_MAX);
    memcpy(held.names, value.data, num_min_size(value.bytes, sizeof held.names - 1));
    overrides_make_printable(held.names);
    *ret_held = held;
    return STATUS_OK;
}

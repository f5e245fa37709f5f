#include "feeds/feed/set_result.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "feeds/convert.h"
#include "publish/sighting.h"
#include "text/array.h"
#include "text/scan.h"

/* An entry seldom has more agreements that no newer one includes. Beyond them, a change of the set may free it early. */
enum { RESULT_AGREEMENTS_MAX = 4 };

#define RESULT_HEAD      "\twitnesses "
#define RESULT_OLD_NAMES "listed by "

static uint32_t result_bit(uint32_t list) { return UINT32_C(1) << list; }

/* Judging. */

/* As the merger counts them: originals first, and none that is kin to one that counts. A slip may hide that a list counts alone. */
static bool result_suffices(const struct list_set *set, uint32_t witnesses, uint32_t lists) {
    uint32_t counted = 0;
    for (int wants_copiers = 0; wants_copiers <= 1; wants_copiers++)
        for (uint32_t rest = lists; rest != 0; rest &= rest - 1) {
            const struct set_list *list = &set->lists[__builtin_ctz(rest)];
            if (list->is_alone || list->slip != NULL) return true;
            if (list->is_copier == wants_copiers && (list->kin & counted) == 0) counted |= rest & (~rest + 1);
        }
    return (uint32_t)__builtin_popcount(counted) >= witnesses;
}

bool set_judge_allows(const struct set_judge *judge, struct slice subject) {
    struct subject read;
    if (allowlist_count(judge->allowed) + judge->allowed->url_networks.count == 0) return false;
    subject_of(subject, &read);
    return sighting_is_allowed(judge->allowed, &read);
}

static bool result_stands(const struct set_agreement *agreement, const struct set_judge *judge) {
    return agreement->lists != 0 && (agreement->is_current || agreement->time_s + judge->for_s > judge->now_s);
}

static void result_append(struct set_result *result, struct set_agreement agreement) {
    result->agreements = array_extended(result->agreements, result->count, sizeof agreement);
    result->agreements[result->count++] = agreement;
}

/* The place after the agreements on the same subject. */
static size_t result_next_subject(const struct set_result *result, size_t at) {
    const char *subject = result->agreements[at].subject;
    while (at < result->count && result->agreements[at].subject == subject) at++;
    return at;
}

/* Loading. */

struct result_reader {
    struct set_result *result;
    const struct set_judge *judge;
    uint32_t present[LIST_SET_MAX]; /* for each stored list, its bit in today's set, or 0 */
    uint32_t lists_count;
    bool is_old;  /* of release 0.4 */
    bool is_kind; /* what the settings rule out is only forgotten, and so runs its time */
};

static uint64_t result_take_hex(struct slice *rest) {
    char digits[17] = "";
    struct slice word = scan_until(rest, " \t");
    if (word.bytes > 0 && word.bytes < sizeof digits) memcpy(digits, word.data, word.bytes);
    return strtoull(digits, NULL, 16);
}

/* LIST_SET_MAX if there is none. */
static uint32_t result_list_named(const struct list_set *set, struct slice name) {
    for (uint32_t i = 0; i < set->count; i++)
        if (slice_equal(slice_of_text(set->lists[i].name), name)) return i;
    return LIST_SET_MAX;
}

static uint32_t result_place_list(struct result_reader *reader, struct slice name, uint64_t address) {
    const struct list_set *set = reader->judge->set;
    uint32_t named = result_list_named(set, name);
    for (uint32_t i = 0; i < set->count; i++)
        if (set->lists[i].address == address && set->lists[i].slip == NULL) return result_bit(i);
    if (named == LIST_SET_MAX || (reader->judge->awaited & result_bit(named)) == 0) return 0;
    reader->result->addresses[named] = address;
    return result_bit(named);
}

/* A number of witnesses that the set can't reach is a slip, unless it is the one that it had. */
static void result_read_head(struct result_reader *reader, struct slice head) {
    struct set_result *result = reader->result;
    uint64_t witnesses = num_max_u64(result_take_hex(&head), 1), entries_max = result_take_hex(&head);
    if (reader->judge->set->has_doubtful_top) {
        result->witnesses = (uint32_t)num_min_u64(witnesses, LIST_SET_MAX);
        result->entries_max = num_min_u64(entries_max, LIST_SET_ENTRIES_MAX);
    } else if (result->witnesses > reader->judge->set->count && reader->judge->set->slips > 0) {
        result->witnesses = (uint32_t)num_min_u64(witnesses, result->witnesses);
    }
    result->is_narrowed = result->witnesses > witnesses;
    while (head.bytes > 0 && reader->lists_count < LIST_SET_MAX) {
        struct slice name = scan_until(&head, " ");
        uint32_t bit = result_place_list(reader, name, result_take_hex(&head));
        reader->present[reader->lists_count++] = bit;
        result->is_narrowed |= bit == 0;
    }
}

static struct set_agreement result_read_agreement(const struct result_reader *reader, struct slice rest) {
    struct set_agreement agreement = {.time_s = reader->result->time_s, .is_current = true};
    while (reader->is_old && rest.bytes > 0) {
        (void)scan_prefix(&rest, RESULT_OLD_NAMES);
        uint32_t list = result_list_named(reader->judge->set, scan_until(&rest, ","));
        agreement.lists |= list < LIST_SET_MAX ? result_bit(list) : 0;
        agreement.has_changed |= list == LIST_SET_MAX;
    }
    for (uint32_t lists = (uint32_t)result_take_hex(&rest); lists != 0; lists &= lists - 1) {
        agreement.lists |= reader->present[__builtin_ctz(lists)];
        agreement.has_changed |= reader->present[__builtin_ctz(lists)] == 0;
    }
    agreement.is_current = rest.bytes == 0;
    if (!agreement.is_current) agreement.time_s = result_take_hex(&rest);
    agreement.time_s = num_min_u64(agreement.time_s, reader->judge->now_s);
    return agreement;
}

/* A line that is out of order is from a damaged file, and is left out. */
static void result_read_line(struct result_reader *reader, char *subject, struct slice rest) {
    struct set_result *result = reader->result;
    struct set_agreement *before = result->count > 0 ? &result->agreements[result->count - 1] : NULL;
    struct set_agreement agreement = result_read_agreement(reader, rest);
    int order = before != NULL ? strcmp(before->subject, subject) : -1;
    bool suffices = result_suffices(reader->judge->set, result->witnesses, agreement.lists);
    if (order > 0 || (!suffices && reader->is_kind)) return;
    result->is_narrowed |= !suffices && !reader->is_old;
    agreement.subject = order == 0 ? before->subject : subject;
    agreement.has_changed |= order == 0;
    if (!suffices || set_judge_allows(reader->judge, slice_of_text(subject))) agreement.lists = 0;
    if (order == 0 && before->lists == 0)
        *before = agreement;
    else if (order < 0 || agreement.lists != 0)
        result_append(result, agreement);
}

/* An upgrade that changes the set must leave no gap, so the old entries stay while a list that should replace them is missing. */
void set_result_load(struct text text, uint64_t time_s, const struct set_judge *judge,
                     struct set_result *ret_result) {
    const struct list_set *set = judge->set;
    struct slice rest = slice_of(text.data, text.bytes);
    struct result_reader reader = {ret_result, judge, .is_old = !scan_prefix(&rest, RESULT_HEAD)};
    *ret_result = (struct set_result){.text = text,
                                      .time_s = time_s,
                                      .witnesses = set->witnesses,
                                      .entries_max = set->entries_max,
                                      .digest = text.bytes > 0 ? convert_digest(slice_of(text.data, text.bytes)) : 0};
    for (uint32_t i = 0; i < set->count; i++) ret_result->addresses[i] = set->lists[i].address;
    if (!reader.is_old) result_read_head(&reader, scan_line(&rest));
    reader.is_kind = reader.is_old && (judge->awaited != 0 || set->witnesses > set->count);
    while (rest.bytes > 0) {
        struct slice line = scan_line(&rest);
        char *subject = text.data + ((const char *)line.data - text.data),
             *tab = line.bytes > 0 ? memchr(subject, '\t', line.bytes) : NULL;
        if (tab == NULL || tab - subject > SUBJECT_BYTES_MAX) continue;
        *tab = '\0';
        result_read_line(&reader, subject, slice_of(tab + 1, line.bytes - (size_t)(tab + 1 - subject)));
    }
}

/* Joining. */

void set_result_add(struct set_result *result, const char *subject, uint32_t lists) {
    result_append(result, (struct set_agreement){.subject = subject, .lists = lists, .is_current = true});
}

static int result_compare(const void *first, const void *second) {
    return strcmp(((const struct set_agreement *)first)->subject, ((const struct set_agreement *)second)->subject);
}

/* The subject's agreements so far begin at `first`. An older one is worth keeping only if it has a list that each newer one lacks. */
static void result_keep_older(struct set_result *result, size_t first, struct set_agreement older) {
    if (result->count > first && (older.lists == 0 || result->count - first == RESULT_AGREEMENTS_MAX)) return;
    for (size_t i = first; i < result->count; i++)
        if ((older.lists & ~result->agreements[i].lists) == 0) return;
    if (result->count > first) older.subject = result->agreements[first].subject;
    older.is_current = false;
    result_append(result, older);
}

void set_result_settle(struct set_result *result, const struct set_result *last, const struct set_judge *judge) {
    struct set_agreement *found = result->agreements;
    size_t found_count = result->count;
    array_sort(found, found_count, sizeof *found, result_compare);
    *result =
        (struct set_result){.time_s = judge->now_s, .witnesses = last->witnesses, .entries_max = last->entries_max};
    memcpy(result->addresses, last->addresses, sizeof result->addresses);
    for (size_t at = 0, old = 0; at < found_count || old < last->count;) {
        int order = at == found_count    ? 1
                    : old == last->count ? -1
                                         : result_compare(&found[at], &last->agreements[old]);
        size_t first = result->count;
        if (order <= 0) {
            struct set_agreement current = found[at];
            while (at < found_count && result_compare(&found[at], &current) == 0) current.lists |= found[at++].lists;
            current.time_s = judge->now_s;
            current.has_changed = last->time_s > 0 && (order < 0 || last->agreements[old].has_changed ||
                                                       last->agreements[old].lists != current.lists);
            result_append(result, current);
        }
        for (size_t end = order >= 0 ? result_next_subject(last, old) : old; old < end; old++)
            result_keep_older(result, first, last->agreements[old]);
    }
    free(found);
}

void set_result_free(struct set_result *result) {
    free(result->agreements);
    text_free(&result->text);
    *result = (struct set_result){0};
}

/* Reading. */

const struct set_agreement *set_result_find(const struct set_result *result, struct slice subject) {
    char text[SUBJECT_BYTES_MAX + 1] = "";
    size_t from = 0;
    if (subject.bytes == 0 || subject.bytes > SUBJECT_BYTES_MAX) return NULL;
    memcpy(text, subject.data, subject.bytes);
    for (size_t to = result->count; from < to;) {
        size_t middle = from + (to - from) / 2;
        if (strcmp(result->agreements[middle].subject, text) < 0)
            from = middle + 1;
        else
            to = middle;
    }
    return from < result->count && strcmp(result->agreements[from].subject, text) == 0 ? &result->agreements[from]
                                                                                       : NULL;
}

/* Whether the subject whose agreements begin at `at` would be an entry with only these lists. */
static bool result_holds_with(const struct set_result *result, size_t at, const struct set_judge *judge,
                              uint32_t lists) {
    for (size_t end = result_next_subject(result, at); at < end; at++)
        if (result_stands(&result->agreements[at], judge) &&
            result_suffices(judge->set, result->witnesses, result->agreements[at].lists & lists))
            return true;
    return false;
}

struct set_support set_result_support(const struct set_result *result, const struct set_judge *judge) {
    struct set_support support = {0};
    uint32_t pairs[LIST_SET_MAX][LIST_SET_MAX] = {{0}};
    for (size_t at = 0; at < result->count; at = result_next_subject(result, at)) {
        uint32_t needed[LIST_SET_MAX], count = 0;
        if (!result_stands(&result->agreements[at], judge)) continue;
        support.entries++;
        support.orphaned += !result_holds_with(result, at, judge, judge->counting);
        for (uint32_t rest = result->agreements[at].lists; rest != 0; rest &= rest - 1) {
            uint32_t list = (uint32_t)__builtin_ctz(rest);
            if (result_holds_with(result, at, judge, ~result_bit(list))) continue;
            for (uint32_t i = 0; i < count; i++) {
                if (++pairs[needed[i]][list] <= support.paired) continue;
                support.paired = pairs[needed[i]][list];
                support.pair[0] = needed[i];
                support.pair[1] = list;
            }
            needed[count++] = list;
        }
    }
    return support;
}

/* Current agreements have no time, so the text stays the same while the lists do. */
struct text set_result_text(const struct set_result *result, const struct set_judge *judge) {
    struct text text = {.is_unbounded = true};
    text_format(&text, RESULT_HEAD "%" PRIx32 " %" PRIx64, result->witnesses, result->entries_max);
    for (uint32_t i = 0; i < judge->set->count; i++)
        text_format(&text, " %s %" PRIx64, judge->set->lists[i].name, result->addresses[i]);
    for (size_t i = 0; i < result->count; i++) {
        const struct set_agreement *agreement = &result->agreements[i];
        if (!result_stands(agreement, judge)) continue;
        text_format(&text, "\n%s\t%" PRIx32, agreement->subject, agreement->lists);
        if (!agreement->is_current) text_format(&text, " %" PRIx64, agreement->time_s);
    }
    text_put_text(&text, "\n");
    CHECK(!text.failed);
    return text;
}

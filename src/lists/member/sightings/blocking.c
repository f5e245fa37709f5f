#include "sightings/blocking.h"

#include <inttypes.h>

#include "base/num.h"
#include "publish/blocklist.h"
#include "wire/lists/cover.h"

/* The formula. */

/* A subject and then each of its covers, the nearest first. */
struct blocking_climb {
    struct slice at;
    uint32_t steps;
    uint8_t texts[2][SUBJECT_BYTES_MAX];
};

static bool blocking_climb(struct blocking_climb *climb) {
    struct writer writer = writer_of(climb->texts[climb->steps++ % 2], SUBJECT_BYTES_MAX);
    if (!cover_above(climb->at, &writer)) return false;
    climb->at = writer_slice(&writer);
    return true;
}

/* What an entry says of its subject or, with `is_inside`, of all within that. Without covers no entry is an exception. */
static enum blocklist_saying blocking_read(const struct blocking_view *view, enum blocking_list list,
                                           const struct list_entry *entry, bool is_inside) {
    struct subject about;
    enum filter_reason reason = filter_judge(view->filter, entry->subject, &about);
    bool is_listed = list_entry_place(entry) == LIST_LISTED && reason == FILTER_PASSES;
    if (reason == FILTER_SPELLING || reason == FILTER_HUGE) return BLOCKLIST_INHERITS;
    if (is_inside && about.kind == SUBJECT_DOMAIN) {
        if (!view->has_covers[list] || !entry->below.is_said) return BLOCKLIST_INHERITS;
        is_listed = entry->below.place == LIST_LISTED && reason == FILTER_PASSES &&
                    !filter_is_suffix(view->filter, about.text);
    }
    return is_listed ? BLOCKLIST_BLOCKS : view->has_covers[list] ? BLOCKLIST_FREES : BLOCKLIST_INHERITS;
}

/* The nearest entry that says anything decides. A URL goes by its host's own entry. */
static void blocking_find(const struct blocking_view *view, enum blocking_list list, const struct subject *subject,
                          struct blocking_listing *listing) {
    struct blocking_climb climb = {.at = subject_text(subject)};
    enum blocklist_saying saying = BLOCKLIST_INHERITS;
    do {
        struct list_entry entry;
        if (view->entry(view->context, list, climb.at, &entry))
            saying = blocking_read(view, list, &entry, climb.steps > (subject->kind == SUBJECT_URL));
    } while (saying == BLOCKLIST_INHERITS && blocking_climb(&climb));
    if (saying != BLOCKLIST_BLOCKS) return;
    memcpy(listing->entry, climb.at.data, climb.at.bytes);
    if (view->detail != NULL) view->detail(view->context, list, subject, listing);
}

static void blocking_spare(const struct blocking_view *view, const struct subject *subject,
                           struct blocking_sparing *sparing) {
    enum filter_reason reason = filter_judge(view->filter, subject_text(subject), NULL);
    if (reason == FILTER_PASSES) {
        sparing->by = view->spare(view->context, subject, sparing);
        return;
    }
    sparing->by = SPARED_BY_FILTER;
    memcpy(sparing->origin, filter_reason_words(reason), strlen(filter_reason_words(reason)));
}

void blocking_add_ban(struct blocking *blocking, const struct blocking_ban *ban) {
    size_t count = (size_t)num_min_u64(blocking->bans_count++, BLOCKING_BANS_MAX), at = count;
    while (at > 0 && ban->since_us > blocking->bans[at - 1].since_us) at--;
    if (at == BLOCKING_BANS_MAX) return;
    memmove(blocking->bans + at + 1, blocking->bans + at,
            (num_min_size(count, BLOCKING_BANS_MAX - 1) - at) * sizeof *ban);
    blocking->bans[at] = *ban;
}

void blocking_explain(const struct blocking_view *view, const struct subject *subject,
                      struct blocking *ret_blocking) {
    bool is_listed = false, outlasts_bans = false;
    memset(ret_blocking, 0, offsetof(struct blocking, bans));
    ret_blocking->subject = *subject;
    for (enum blocking_list list = 0; list < BLOCKING_LISTS; list++) {
        blocking_find(view, list, subject, &ret_blocking->lists[list]);
        is_listed |= ret_blocking->lists[list].entry[0] != '\0';
        outlasts_bans |= ret_blocking->lists[list].outlasts_bans;
    }
    blocking_spare(view, subject, &ret_blocking->spared);
    ret_blocking->is_blocked = is_listed && ret_blocking->spared.by == SPARED_BY_NOTHING;
    if (view->bans == NULL) return;
    struct blocking_climb climb = {.at = subject_text(subject)};
    do {
        view->bans(view->context, climb.at, ret_blocking);
    } while (subject->kind != SUBJECT_DOMAIN && blocking_climb(&climb));
    if (ret_blocking->is_blocked)
        ret_blocking->remedy = outlasts_bans || ret_blocking->bans_count == 0 ? REMEDY_UNBLOCK : REMEDY_UNBAN;
}

static bool blocking_lists_any(const struct list_entry *entry) {
    return list_entry_place(entry) == LIST_LISTED || (entry->below.is_said && entry->below.place == LIST_LISTED);
}

static bool blocking_takes_effect(const struct blocking_view *view, const struct list_entry *entry) {
    struct subject subject;
    return blocking_lists_any(entry) && filter_judge(view->filter, entry->subject, &subject) == FILTER_PASSES &&
           view->spare(view->context, &subject, NULL) == SPARED_BY_NOTHING;
}

void blocking_count(const struct blocking_view *view, enum blocking_list list, const struct list_entry *entry,
                    struct blocking_counts *counts) {
    struct list_entry own;
    if (!blocking_takes_effect(view, entry)) return;
    counts->by_list[list]++;
    counts->blocked += list == BLOCKING_OWN || !view->entry(view->context, BLOCKING_OWN, entry->subject, &own) ||
                       !blocking_lists_any(&own);
}

/* JSON. */

/* Null for a text that is NULL or empty. */
static void blocking_put_text(struct text *text, const char *name, const char *value) {
    text_format(text, ", \"%s\": ", name);
    if (value == NULL || value[0] == '\0')
        text_put_text(text, "null");
    else
        text_put_string(text, slice_of_text(value));
}

/* Null for 0. */
static void blocking_put_number(struct text *text, const char *name, uint64_t value) {
    if (value == 0)
        text_format(text, ", \"%s\": null", name);
    else
        text_format(text, ", \"%s\": %" PRIu64, name, text_readable(value));
}

static void blocking_open(struct text *text, const char *name, const char *value) {
    text_format(text, "{\"%s\": ", name);
    text_put_string(text, slice_of_text(value));
}

void blocking_open_ban(struct text *text, const struct blocking_ban *ban) {
    blocking_open(text, "subject", ban->subject);
    blocking_put_text(text, "host", ban->host);
    blocking_put_text(text, "jail", ban->jail);
    blocking_put_number(text, "since_us", ban->since_us);
    blocking_put_number(text, "until_us", ban->until_us);
    blocking_put_number(text, "step", ban->step);
}

void blocking_put_outcome(struct text *text, const struct blocking *blocking) {
    static const char *const remedies[] = {NULL, "unban", "unblock"};
    text_format(text, ", \"blocked\": %s", blocking->is_blocked ? "true" : "false");
    blocking_put_text(text, "lift", remedies[blocking->remedy]);
}

static void blocking_put_sparing(struct text *text, const struct blocking_sparing *sparing) {
    static const char *const sparers[] = {NULL, "allow", "objection", "host", "filter"};
    if (sparing->by == SPARED_BY_NOTHING) {
        text_put_text(text, "null");
        return;
    }
    blocking_open(text, "by", sparers[sparing->by]);
    blocking_put_text(text, "entry", sparing->entry);
    blocking_put_text(text, "origin", sparing->origin);
    blocking_put_number(text, "until_us", sparing->until_us);
    text_put_text(text, "}");
}

void blocking_put(struct text *text, const struct blocking *blocking) {
    const char *separator = "";
    blocking_open(text, "subject", blocking->subject.text);
    blocking_put_outcome(text, blocking);
    text_put_text(text, ", \"lists\": [");
    for (enum blocking_list list = 0; list < BLOCKING_LISTS; list++) {
        if (blocking->lists[list].entry[0] == '\0') continue;
        text_put_text(text, separator);
        blocking_open(text, "list", list == BLOCKING_OWN ? "own" : "group");
        blocking_put_text(text, "entry", blocking->lists[list].entry);
        blocking_put_number(text, "until_us", blocking->lists[list].until_us);
        if (blocking->lists[list].public_lists[0] != '\0')
            blocking_put_text(text, "public_lists", blocking->lists[list].public_lists);
        text_put_text(text, "}");
        separator = ", ";
    }
    text_put_text(text, "], \"spared\": ");
    blocking_put_sparing(text, &blocking->spared);
    text_format(text, ", \"banned\": %" PRIu64 ", \"bans\": [", blocking->bans_count);
    for (uint64_t i = 0; i < num_min_u64(blocking->bans_count, BLOCKING_BANS_MAX); i++) {
        if (i > 0) text_put_text(text, ", ");
        blocking_open_ban(text, &blocking->bans[i]);
        text_put_text(text, "}");
    }
    text_put_text(text, "]}");
}

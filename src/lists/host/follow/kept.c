#include "follow/kept.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "base/planted_bug.h"
#include "publish/allowlist_answer.h"

enum {
    /* Of each origin. */
    KEPT_MAX = 65536,
    /* In one request. They count against the host's unbans, of which the owner must have some left. */
    KEPT_RETURNED_MAX = 32,
    /* Until the own list shows that the member has taken a lift. One that a later ban has overtaken counts no longer than this. */
    KEPT_RETURNED_S = 10,
};

static bool kept_has_mark(const struct override_set *marks, const struct override *mark) {
    const struct override *same = override_set_same(marks, mark);
    return same != NULL && same->time_s >= mark->time_s;
}

/* A bit for each origin that the member may have forgotten. The first mark is of the group's state, which has only objections, and
 * the last of the member's files. A member without marks could not withdraw what is kept. */
static unsigned kept_find_forgotten(const struct override_set *held, const struct overrides_update *update) {
    struct override_set marks = override_set_changed(&(struct override_set){0}, OVERRIDE_MEMORY, update->changes);
    unsigned origins = held->count == 0 || marks.count == 0                 ? 0
                       : !kept_has_mark(&marks, held->at + held->count - 1) ? ~0U
                       : !kept_has_mark(&marks, held->at)                   ? 1U << OVERRIDE_OBJECTED
                                                                            : 0;
    override_set_free(&marks);
    return origins;
}

/* Takes out what `other` has, or covers. */
static void kept_subtract(struct kept_overrides *kept, struct override_set *set, const struct override_set *other) {
    struct override_set left = {0};
    struct allowlist list = {0};
    if (set->count == 0 || other->count == 0) return;
    override_set_spell(other, &list);
    allowlist_settle(&list);
    for (const struct override *at = set->at; at < set->at + set->count; at++) {
        struct subject subject = {0};
        if (at->reach == ALLOW_EXACT) subject_of(slice_of_text(at->text), &subject);
        bool is_covered =
            at->reach == OVERRIDE_NETWORK ? prefixes_cover(&list.networks, &at->network) == PREFIX_WITHIN
            : at->reach == ALLOW_EXACT    ? allowlist_covers(&list, &subject)
                                          : at->reach != ALLOW_CONTAINING && allowlist_covers_below(&list, at->text);
        if (!is_covered && override_set_same(other, at) == NULL) override_set_add_copy(&left, at, at->time_s);
    }
    allowlist_free(&list);
    kept->has_changed |= override_set_replace(set, left, NULL, NULL);
}

static uint64_t kept_end_s(enum override_origin origin, const struct override *held) {
    if (origin == OVERRIDE_ALLOWED) return UINT64_MAX;
    return origin == OVERRIDE_OBJECTED ? held->time_s : num_min_u64(held->time_s, UINT32_MAX) + 1 + OVERRIDES_KEPT_S;
}

/* A lift keeps its time, since the backup may have a later ban that the member had forgotten before. A member's clock may be ahead. */
bool kept_compare(struct kept_overrides *kept, const struct override_set held[OVERRIDE_ORIGINS],
                  const struct overrides_update *update) {
    static const enum override_origin origins[] = {OVERRIDE_ALLOWED, OVERRIDE_OBJECTED, OVERRIDE_LIFTED,
                                                   OVERRIDE_ENDED};
    unsigned forgotten = kept_find_forgotten(&held[OVERRIDE_MEMORY], update);
    if (PLANTED_BUG(FORGOTTEN_ENTRY_DROPPED)) forgotten &= ~(1U << OVERRIDE_ALLOWED);
    if (PLANTED_BUG(FORGOTTEN_OBJECTION_DROPPED)) forgotten &= ~(1U << OVERRIDE_OBJECTED);
    if (PLANTED_BUG(FORGOTTEN_LIFT_DROPPED)) forgotten &= ~(1U << OVERRIDE_LIFTED | 1U << OVERRIDE_ENDED);
    for (size_t i = 0; i < sizeof origins / sizeof *origins; i++) {
        if ((forgotten >> origins[i] & 1) == 0) continue;
        bool is_lift = origins[i] >= OVERRIDE_LIFTED;
        struct override_set *set = &kept->sets[is_lift ? OVERRIDE_LIFTED : origins[i]], missing = {0};
        struct override_set next = override_set_changed(&missing, origins[i], update->changes);
        uint64_t until_s = (is_lift && kept->heard_s > 0 ? kept->heard_s + 1 : kept->now_s) + OVERRIDES_KEPT_S;
        for (size_t n = 0; n < held[origins[i]].count; n++) {
            const struct override *at = &held[origins[i]].at[n];
            /* Such an entry had an end, which hosts are not told, and would stop most blocking for a week. */
            bool is_too_wide = origins[i] == OVERRIDE_ALLOWED && at->reach == OVERRIDE_NETWORK &&
                               allowlist_is_too_wide(&at->network);
            /* An end is dated ahead, so the lift's own time counts. */
            bool is_lifted = origins[i] == OVERRIDE_ENDED && override_set_same(&held[OVERRIDE_LIFTED], at) != NULL;
            if (!is_too_wide && !is_lifted && override_set_same(&next, at) == NULL)
                override_set_add_copy(&missing, at, num_min_u64(kept_end_s(origins[i], at), until_s));
        }
        if (!is_lift) kept_subtract(kept, &missing, &next);
        for (size_t n = 0; n < missing.count && set->count < KEPT_MAX; n++)
            override_set_add_copy(set, &missing.at[n], missing.at[n].time_s);
        override_set_settle(set);
        kept->has_changed |= missing.count > 0;
        override_set_free(&missing);
        override_set_free(&next);
    }
    return forgotten != 0;
}

void kept_withdraw(struct kept_overrides *kept, enum override_origin origin, const struct override_set *held,
                   const struct override_set *next) {
    struct override_set news = {0};
    if (PLANTED_BUG(KEPT_BEYOND_WITHDRAWAL)) return;
    for (size_t i = 0; i < next->count; i++)
        if (!kept_has_mark(held, &next->at[i])) override_set_add_copy(&news, &next->at[i], 0);
    kept_subtract(kept, &kept->sets[origin == OVERRIDE_REMOVED ? OVERRIDE_ALLOWED : OVERRIDE_OBJECTED], &news);
    override_set_free(&news);
}

bool kept_release(struct kept_overrides *kept, const struct override_set *held, const struct overlay *lists) {
    bool was_changed = kept->has_changed;
    kept->has_changed = false;
    for (enum override_origin origin = 0; origin < OVERRIDE_ORIGINS; origin++) {
        struct override_set *set = &kept->sets[origin], left = {0};
        for (size_t i = 0; i < set->count; i++) {
            char room[PREFIX_TEXT_BYTES];
            const struct override *at = &set->at[i];
            bool is_needed =
                origin < OVERRIDE_LIFTED ||
                (overlay_sides_blocking(lists, slice_of_text(override_text(at, room))) >> OVERLAY_OWN & 1) != 0;
            if (is_needed && at->time_s > kept->now_s) override_set_add_copy(&left, at, at->time_s);
        }
        kept->has_changed |= override_set_replace(set, left, NULL, NULL);
        if (origin < OVERRIDE_LIFTED && held != NULL) kept_subtract(kept, set, &held[origin]);
    }
    bool has_released = kept->has_changed;
    kept->has_changed |= was_changed;
    return has_released;
}

struct override_set kept_put_lifts(const struct kept_overrides *kept, struct text *text) {
    const struct override_set *lifts = &kept->sets[OVERRIDE_LIFTED];
    struct override_set chosen = {0};
    char room[PREFIX_TEXT_BYTES];
    for (size_t i = 0; i < num_min_size(lifts->count, KEPT_RETURNED_MAX); i++) {
        const struct override *lift = &lifts->at[i];
        text_format(text, "%s\t%" PRIu64 "\n", override_text(lift, room),
                    lift->time_s - num_min_u64(lift->time_s, OVERRIDES_KEPT_S));
        override_set_add_copy(&chosen, lift, 0);
    }
    return chosen;
}

void kept_note_returned(struct kept_overrides *kept, const struct override_set *returned) {
    struct override_set *lifts = &kept->sets[OVERRIDE_LIFTED];
    for (size_t i = 0; i < lifts->count; i++) {
        if (override_set_same(returned, &lifts->at[i]) == NULL) continue;
        override_set_add_copy(&kept->sets[OVERRIDE_ENDED], &lifts->at[i], kept->now_s + KEPT_RETURNED_S);
        lifts->at[i].time_s = 0;
    }
    override_set_settle(&kept->sets[OVERRIDE_ENDED]);
}

void kept_spell(const struct kept_overrides *kept, struct allowlist *list) {
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_spell(&kept->sets[i], list);
}

void kept_summarise(const struct kept_overrides *kept, struct overrides_held *held) {
    char room[PREFIX_TEXT_BYTES];
    for (enum override_origin origin = 0; origin <= OVERRIDE_LIFTED; origin++)
        for (size_t i = 0; i < kept->sets[origin].count; i++) {
            const struct override *at = &kept->sets[origin].at[i];
            size_t used = strlen(held->names);
            held->until_s = held->kept++ == 0 ? at->time_s : num_min_u64(held->until_s, at->time_s);
            if (used + strlen(override_text(at, room)) + 2 <= sizeof held->names)
                (void)snprintf(held->names + used, sizeof held->names - used, "%s%s", used > 0 ? " " : "",
                               override_text(at, room));
        }
}

void kept_free(struct kept_overrides *kept) {
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&kept->sets[i]);
}

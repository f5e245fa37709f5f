#include "follow/outlets.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/planted_bug.h"
#include "wire/field.h"

void outlets_add(struct outlets *outlets, const char *name, struct list_outlet *outlet) {
    CHECK(outlets->count < OUTLETS_MAX && !outlets->has_begun);
    outlets->places[outlets->count++] = (struct outlets_place){name, outlet};
}

void outlets_each(const struct outlets *outlets, copy_visit *visit, void *context) {
    if (outlets->own != NULL)
        overlay_each(&outlets->own->overlay, visit, context);
    else if (!outlets->is_expired)
        copy_each(outlets->copy, visit, context);
}

enum marking outlets_marking(const struct outlets *outlets) {
    enum marking marking = copy_facts(outlets->copy)->marking;
    return outlets->own != NULL && outlets->own->marking > marking ? outlets->own->marking : marking;
}

static void outlets_put(void *context, const struct list_entry *entry) {
    const struct outlets *outlets = context;
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->put(outlets->places[i].outlet, entry);
}

static void outlets_drop(const struct outlets *outlets, struct slice subject) {
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->drop(outlets->places[i].outlet, subject);
}

static void outlets_show_seen(const struct outlets *outlets) {
    const struct override_set *seen = &outlets->own->overrides.sets[OVERRIDE_SEEN];
    struct prefixes addresses = {0};
    for (size_t i = 0; i < seen->count; i++)
        if (seen->at[i].reach == OVERRIDE_NETWORK && seen->at[i].network.bits == 128)
            prefixes_add(&addresses, seen->at[i].network);
    prefixes_settle(&addresses);
    for (uint32_t i = 0; i < outlets->count; i++)
        if (outlets->places[i].outlet->see != NULL)
            outlets->places[i].outlet->see(outlets->places[i].outlet, &addresses);
    free(addresses.at);
    outlets->own->overrides.sees_anew = false;
}

static void outlets_commit(const struct outlets *outlets) {
    if (outlets->own != NULL && outlets->own->overrides.sees_anew) outlets_show_seen(outlets);
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->commit(outlets->places[i].outlet);
}

static void outlets_name(void *context, struct slice subject, const struct list_entry *entry) {
    const struct outlets *outlets = context;
    if (outlets->on_entry != NULL && outlets->has_begun) outlets->on_entry(outlets->context, subject, entry);
}

static void outlets_tell(void *context, struct slice subject, const struct list_entry *entry) {
    outlets_name(context, subject, entry);
    if (entry != NULL)
        outlets_put(context, entry);
    else
        outlets_drop(context, subject);
}

static void outlets_lay(void *overlay, const struct list_entry *entry) {
    overlay_set(overlay, OVERLAY_GROUP, entry->subject, entry);
}

static bool outlets_have_covers(const struct outlets *outlets) {
    return copy_facts(outlets->copy)->has_covers || outlets->own->overlay.choices[OVERLAY_OWN].has_covers;
}

static void outlets_lay_end(void *overlay, const struct override *before, const struct override *after) {
    char room[PREFIX_TEXT_BYTES];
    const struct slice subject = slice_of_text(override_text(after != NULL ? after : before, room));
    if ((before == NULL || after == NULL) && field_text_valid(subject, SUBJECT_BYTES_MAX))
        overlay_set_ended(overlay, subject, after != NULL);
}

static void outlets_lay_ends(struct outlets *outlets) {
    const struct override_set *ends = &outlets->own->overrides.sets[OVERRIDE_ENDED];
    struct override_set newer = {0};
    for (size_t i = 0; i < ends->count; i++)
        if (ends->at[i].time_s > copy_facts(outlets->copy)->as_of_us / 1000000 &&
            !PLANTED_BUG(OLDER_LIST_OUTRANKS_LIFT))
            override_set_add_copy(&newer, &ends->at[i], 0);
    (void)override_set_replace(&outlets->ended, newer, outlets_lay_end, &outlets->own->overlay);
    outlets->own->overrides.ends_anew = false;
}

static void outlets_lay_all(struct outlets *outlets) {
    struct overlay *overlay = &outlets->own->overlay;
    overlay_begin(overlay, OVERLAY_GROUP, &outlets->choice);
    if (!outlets->is_expired) copy_each(outlets->copy, outlets_lay, overlay);
    outlets_lay_ends(outlets);
    bool has_group = copy_facts(outlets->copy)->height > 0;
    (void)overlay_settle(overlay, has_group == outlets->has_group ? outlets_name : NULL, outlets);
    outlets->has_group = has_group;
    outlets->choice.has_covers = outlets_have_covers(outlets);
    blocklist_choose_group(&outlets->choice, has_group ? &copy_facts(outlets->copy)->chain : &outlets->own->chain);
    /* Or the file would lack the group's name, by which `import` knows it. */
    if (!has_group) outlets->choice.witnesses = 1;
}

static struct allowlist outlets_gather_allowed(const struct outlets *outlets) {
    struct allowlist allowed = {0};
    if (outlets->own != NULL) {
        override_set_spell(&outlets->own->overrides.sets[OVERRIDE_ALLOWED], &allowed);
        override_set_spell(&outlets->own->overrides.sets[OVERRIDE_OBJECTED], &allowed);
        kept_spell(&outlets->own->overrides.kept, &allowed);
        outlets->own->overrides.frees_anew = false;
    }
    for (const struct allowed_part *part = outlets->host != NULL ? outlets->host->first : NULL; part != NULL;
         part = part->next)
        override_set_spell(&part->set, &allowed);
    allowlist_settle(&allowed);
    return allowed;
}

void outlets_show_all(struct outlets *outlets, bool is_expired) {
    const struct copy_facts *facts = copy_facts(outlets->copy);
    if (outlets->is_held) return;
    if (facts->height == 0 && (outlets->own == NULL || (outlets->own->position == 0 && !outlets->has_begun))) return;
    if (outlets->own != NULL && outlets->own->overrides.frees_anew) {
        allowlist_free(&outlets->allowed);
        outlets->allowed = outlets_gather_allowed(outlets);
    }
    outlets->is_expired = is_expired;
    outlets->choice.has_covers = facts->has_covers;
    outlets->choice.witnesses = facts->witnesses;
    blocklist_choose_group(&outlets->choice, &facts->chain);
    if (outlets->own != NULL) outlets_lay_all(outlets);
    outlets->has_begun = true;
    for (uint32_t i = 0; i < outlets->count; i++)
        outlets->places[i].outlet->begin(outlets->places[i].outlet, &outlets->choice, &outlets->allowed);
    if (outlets->count > 0) outlets_each(outlets, outlets_put, outlets);
    outlets_commit(outlets);
}

static bool outlets_same_terms(const struct copy_facts *a, const struct copy_facts *b) {
    return a->has_covers == b->has_covers && a->witnesses == b->witnesses && a->marking == b->marking;
}

void outlets_show_news(struct outlets *outlets, const struct copy_outcome *outcome, bool is_expired) {
    struct list_entry entry;
    if (!outlets->has_begun || outcome->is_anew || is_expired != outlets->is_expired ||
        !outlets_same_terms(&outcome->before, copy_facts(outlets->copy))) {
        outlets_show_all(outlets, is_expired);
        return;
    }
    if (is_expired || outcome->subjects_count + outlets->ended.count == 0) return;
    if (outlets->own != NULL) outlets_lay_ends(outlets);
    for (size_t i = 0; i < outcome->subjects_count; i++) {
        const struct list_entry *found = copy_find(outlets->copy, outcome->subjects[i], &entry) ? &entry : NULL;
        if (outlets->own != NULL)
            overlay_set(&outlets->own->overlay, OVERLAY_GROUP, outcome->subjects[i], found);
        else
            outlets_tell(outlets, outcome->subjects[i], found);
    }
    if (outlets->own == NULL || overlay_settle(&outlets->own->overlay, outlets_tell, outlets))
        outlets_commit(outlets);
}

/* What is allowed. */

/* Such texts can free an address too, and there is no telling which. */
static bool outlets_same_parts(const struct allowlist_texts *a, const struct allowlist_texts *b) {
    bool is_same = a->count == b->count;
    for (size_t i = 0; is_same && i < a->count; i++)
        is_same = a->at[i].marks == b->at[i].marks && strcmp(a->at[i].text, b->at[i].text) == 0;
    return is_same;
}

/* Adds the networks of `set` that `other` lacks. False if the overlay can't find the entries within one. */
static bool outlets_subtract(const struct prefixes *set, const struct prefixes *other, struct prefixes *rest) {
    char text[PREFIX_TEXT_BYTES];
    struct cover_key key;
    for (size_t i = 0, j = 0; i < set->count; i++) {
        while (j < other->count && prefix_compare(&other->at[j], &set->at[i]) < 0) j++;
        if (j < other->count && prefix_compare(&other->at[j], &set->at[i]) == 0) continue;
        prefix_text(&set->at[i], text);
        if (cover_key_of(slice_of_text(text), &key) == COVER_NONE) return false;
        prefixes_add(rest, set->at[i]);
    }
    return true;
}

static void outlets_drop_entry(void *context, const struct list_entry *entry) {
    outlets_drop(context, entry->subject);
}

static void outlets_allow(const struct outlets *outlets, const struct prefixes *networks, bool is_allowed) {
    for (uint32_t i = 0; i < outlets->count; i++) {
        struct list_outlet *outlet = outlets->places[i].outlet;
        for (size_t n = 0; outlet->allow != NULL && n < networks->count; n++)
            outlet->allow(outlet, &networks->at[n], is_allowed);
    }
}

/* False if the outlets need everything anew. Only the overlay can name the entries within a network. */
static bool outlets_change_allowed(struct outlets *outlets) {
    struct allowlist next = outlets_gather_allowed(outlets);
    struct prefixes come = {0}, gone = {0};
    bool is_stepwise = outlets->has_begun && outlets->own != NULL &&
                       outlets_same_parts(&outlets->allowed.texts[ALLOW_CONTAINING], &next.texts[ALLOW_CONTAINING]) &&
                       outlets_subtract(&next.networks, &outlets->allowed.networks, &come) &&
                       outlets_subtract(&outlets->allowed.networks, &next.networks, &gone);
    for (size_t i = 0; is_stepwise && i < come.count; i++)
        overlay_each_within(&outlets->own->overlay, &come.at[i], outlets_drop_entry, outlets);
    allowlist_free(&outlets->allowed);
    outlets->allowed = next;
    if (is_stepwise) {
        outlets_allow(outlets, &gone, false);
        outlets_allow(outlets, &come, true);
    }
    for (size_t i = 0; is_stepwise && i < gone.count && !PLANTED_BUG(FREED_STAYS_FREE); i++)
        overlay_each_within(&outlets->own->overlay, &gone.at[i], outlets_put, outlets);
    free(come.at);
    free(gone.at);
    return is_stepwise;
}

void outlets_show_allowed(struct outlets *outlets) {
    if (outlets_change_allowed(outlets))
        outlets_commit(outlets);
    else if (outlets->has_begun)
        outlets_show_all(outlets, outlets->is_expired);
}

void outlets_show_own(struct outlets *outlets) {
    bool frees_anew = outlets->own->overrides.frees_anew;
    if (outlets->own->overrides.ends_anew) outlets_lay_ends(outlets);
    if ((frees_anew && !outlets_change_allowed(outlets)) || !outlets->has_begun ||
        outlets->choice.has_covers != outlets_have_covers(outlets))
        outlets_show_all(outlets, outlets->is_expired);
    else if (overlay_settle(&outlets->own->overlay, outlets_tell, outlets) || frees_anew ||
             outlets->own->overrides.sees_anew)
        outlets_commit(outlets);
}

bool outlets_are_busy(const struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++) {
        const struct list_outlet *outlet = outlets->places[i].outlet;
        if (outlet->is_busy != NULL && outlet->is_busy(outlet)) return true;
    }
    return false;
}

void outlets_close(struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++)
        if (outlets->places[i].outlet->close != NULL) outlets->places[i].outlet->close(outlets->places[i].outlet);
    allowlist_free(&outlets->allowed);
    override_set_free(&outlets->ended);
    outlets->count = 0;
}

#include "sightings/own_overrides.h"

#include "base/check.h"
#include "sightings/fleet.h"

struct overrides_turn {
    struct own_topic *topic;
    enum override_origin origin;
};

/* The own list leaves out what is allowed. A new network concerns only the subjects in it and around it. */
static void own_overrides_review(struct own_topic *topic, const struct override *added) {
    char room[PREFIX_TEXT_BYTES];
    if (topic->stage == OWN_UNFILLED) return;
    if (added == NULL || added->reach != OVERRIDE_NETWORK ||
        !own_list_touch_around(topic->list, slice_of_text(override_text(added, room))))
        topic->stage = OWN_UNFILLED;
}

static void own_overrides_note(void *context, const struct override *before, const struct override *after) {
    const struct overrides_turn *turn = context;
    struct own_overrides *overrides = &turn->topic->overrides;
    override_put(&overrides->journal, turn->origin, after != NULL ? after : before, after != NULL);
    CHECK(!overrides->journal.failed);
    if (turn->origin == OVERRIDE_ALLOWED) own_overrides_review(turn->topic, after);
    if (overrides->journal.bytes <= OWN_OVERRIDES_JOURNAL_BYTES_MAX) return;
    overrides->floor += overrides->journal.bytes;
    text_free(&overrides->journal);
}

static bool own_overrides_replace(struct own_topic *topic, enum override_origin origin, struct override_set next) {
    override_set_settle(&next);
    return override_set_replace(&topic->overrides.sets[origin], next, own_overrides_note,
                                &(struct overrides_turn){topic, origin});
}

static bool own_overrides_renew_allowed(struct own_topic *topic, const struct allowlist *allowed) {
    struct override_set next = {0};
    if (topic->overrides.has_allowed) return false;
    topic->overrides.has_allowed = true;
    override_set_add_allowlist(&next, allowed);
    return own_overrides_replace(topic, OVERRIDE_ALLOWED, next);
}

static bool own_overrides_renew_objected(struct fleet *fleet, struct own_topic *topic) {
    const struct own_objections *all = own_objections_all(fleet);
    struct override_set next = {0};
    if (topic->overrides.objections_seen == all->changes) return false;
    topic->overrides.objections_seen = all->changes;
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i]->topic, topic->name) != 0) continue;
        own_objection_spell(all->at[i], &next);
        if (all->at[i]->is_pending) own_list_touch(topic->list, slice_of_text(all->at[i]->subject));
    }
    return own_overrides_replace(topic, OVERRIDE_OBJECTED, next);
}

/* A host must not undo a ban that came after the lift, even once that has ended here: its own fail2ban may ban for longer. */
static bool own_overrides_renew_lifted(struct fleet *fleet, struct own_topic *topic) {
    struct own_overrides *overrides = &topic->overrides;
    uint64_t now_s = fleet_now(fleet).wall_us / 1000000, changes = sightings_lift_changes(fleet->record);
    struct override_set next = {0};
    struct subject subject;
    if (overrides->lifts_seen == changes && overrides->lifts_seen_s == now_s) return false;
    overrides->lifts_seen = changes;
    overrides->lifts_seen_s = now_s;
    for (const struct lift *lift = sightings_newest_lift(fleet->record);
         lift != NULL && next.count < OWN_OVERRIDES_LIFTS_MAX &&
         lift->time_us / 1000000 + OWN_OVERRIDES_LIFTS_S > now_s;
         lift = lift->older) {
        if (!lift->is_total || lift->is_overtaken || strcmp(lift->topic, topic->name) != 0) continue;
        subject_of(lift->subject, &subject);
        override_set_add_subject(&next, &subject, ALLOW_EXACT, lift->time_us / 1000000);
    }
    return own_overrides_replace(topic, OVERRIDE_LIFTED, next);
}

static bool own_overrides_renew_memory(const struct own_memory *memory, struct own_topic *topic) {
    bool has_changed = false;
    if (topic->overrides.memory_seen == memory->changes) return false;
    topic->overrides.memory_seen = memory->changes;
    for (enum override_origin origin = OVERRIDE_MEMORY; origin < OVERRIDE_ORIGINS; origin++) {
        const struct override_set *set = &memory->sets[origin];
        struct override_set next = {0};
        for (size_t i = 0; i < set->count; i++) override_set_add_copy(&next, &set->at[i], set->at[i].time_s);
        has_changed |= own_overrides_replace(topic, origin, next);
    }
    return has_changed;
}

bool own_overrides_renew(struct fleet *fleet, struct own_topic *topic, const struct allowlist *allowed) {
    struct override_set ends;
    bool has_changed = topic->overrides.memory_seen == 0;
    has_changed |= own_overrides_renew_allowed(topic, allowed);
    has_changed |= own_overrides_renew_objected(fleet, topic);
    has_changed |= own_overrides_renew_lifted(fleet, topic);
    own_memory_look(fleet);
    if (has_changed) {
        own_memory_count(fleet, topic->overrides.floor);
        own_topic_note_freeing(topic);
    }
    has_changed |= own_overrides_renew_memory(&fleet->memory, topic);
    if (own_ends_renew(fleet, topic, &ends)) has_changed |= own_overrides_replace(topic, OVERRIDE_ENDED, ends);
    return has_changed;
}

bool own_overrides_renew_seen(struct fleet *fleet, struct own_topic *topic, const struct allowlist *allowed,
                              struct slice text) {
    struct override_set *seen = &topic->overrides.sets[OVERRIDE_SEEN], next = {0};
    struct subject subject;
    if (text.bytes < 3 || memcmp(text.data + text.bytes - 3, "/64", 3) != 0) return false;
    subject_of(text, &subject);
    if (subject.kind != SUBJECT_NETWORK) return false;
    const struct prefix network = prefix_of(subject.text);
    const struct sighted *sighted =
        sightings_look_up(fleet->record, &(struct item_subject){slice_of_text(topic->name), text});
    /* The own list would not tell when the ban of an allowed subject ends. */
    if (sighting_is_allowed(allowed, &subject)) sighted = NULL;
    for (uint32_t i = 0;
         sighted != NULL && i < sighted_count(sighted) && seen->count + next.count < OWN_OVERRIDES_SEEN_MAX; i++) {
        const struct sighting_view view = sighted_at(sighted, i);
        if (view.address.bits > 0 && prefix_contains(&network, &view.address) &&
            view.until_s > fleet_now(fleet).wall_us / 1000000)
            override_set_add_network(&next, view.address);
    }
    override_set_settle(&next);
    return override_set_replace_within(seen, &network, next, own_overrides_note,
                                       &(struct overrides_turn){topic, OVERRIDE_SEEN});
}

static bool own_overrides_has_position(const struct own_overrides *overrides, uint64_t position) {
    if (position < overrides->floor || position > own_overrides_position(overrides)) return false;
    return position == overrides->floor || overrides->journal.data[position - overrides->floor - 1] == '\n';
}

void own_overrides_put(const struct own_overrides *overrides, struct slice topic, uint64_t since, struct text *text) {
    const struct overrides_update update = {.topic = topic,
                                            .since = own_overrides_has_position(overrides, since) ? since : 0,
                                            .position = own_overrides_position(overrides)};
    text->is_unbounded = true;
    overrides_update_put_head(text, &update);
    if (update.since == 0) {
        override_sets_put(text, overrides->sets);
    } else if (since < update.position) {
        text_put(text, overrides->journal.data + (since - overrides->floor), (size_t)(update.position - since));
    }
    overrides_update_put_end(text, &update);
}

void own_overrides_free(struct own_overrides *overrides) {
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&overrides->sets[i]);
    text_free(&overrides->journal);
}

/* Who reports and who answers in each topic of questions: its terms, for the present members.
 *
 * Invariant: before f or fewer members can make an answer, the record names them among those that it has trusted. */
#include "base/check.h"
#include "machine/state.h"

/* Without names, all. */
static struct member_set track_roles_members(const struct roster *roster, const struct name_list *names) {
    struct member_set members = {0};
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && (names->count == 0 || name_list_has(names, slice_of_text(roster->names[m]))))
            (void)member_set_add(&members, m);
    return members;
}

void track_roles_of(const struct roster *roster, const struct track_terms *terms, struct track_roles *ret_roles) {
    const uint32_t heads = roster_heads(roster);
    const struct member_set stations = track_roles_members(roster, &terms->stations);
    *ret_roles = (struct track_roles){
        .checkers = track_roles_members(roster, &terms->checkers),
        .stations = stations,
        .needed = track_answers_needed(terms, heads),
        .quorum = roster->rules >= RULES_STAKES ? track_quorum(member_set_count(&stations), heads, roster->threshold)
                                                : quorum_size(heads, roster->threshold),
        .is_placed = true};
}

/* A record that can't name all whom it has trusted begins anew. The present checkers alone always fit. */
static void track_roles_trust(struct topic_track *tracked, struct name_list checkers) {
    struct track_record *record = &tracked->track.record;
    uint8_t names[sizeof tracked->trusted];
    struct writer room = writer_of(names, sizeof names);
    const struct name_list all = name_list_unite(record->trusted, checkers, &room);
    if (writer_status(&room) != STATUS_OK)
        record->since_height = 0;
    else
        record->trusted =
            (struct name_list){all.count, slice_of(memcpy(tracked->trusted, names, room.bytes), room.bytes)};
}

void track_roles_place(struct machine *machine) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!tracks_have_slot(machine, slot) || machine->topics.slots[slot].tracked.roles.is_placed) continue;
        struct topic_track *tracked = &machine->topics.slots[slot].tracked;
        const struct topic_terms *terms = tracks_terms(machine, slot);
        track_roles_of(&machine->membership.roster, &terms->track, &tracked->roles);
        if (machine->setting.rules < RULES_STAKES || tracked->track.record.since_height == 0) continue;
        tracked->track.one_in = terms->terms.one_in;
        if (track_trusts_checkers(&terms->track, machine->setting.context.heads))
            track_roles_trust(tracked, terms->track.checkers);
        machine->topics.slots[slot].is_stale = true;
    }
}

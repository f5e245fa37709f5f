/* Member records and their tree (docs/clients/formats.md). A record gives a member's weight and the reasons for it. The root
 * is in the state record, so a certificate also proves the weights.
 *
 * Invariant: leaf m is the hash of member m's record, built from shown[m]. */
#include "base/check.h"
#include "machine/state.h"

static struct machine_member members_standing_of(const struct machine *machine, uint32_t member) {
    struct standing_member standing;
    standing_member(machine->standing, member, &standing);
    return (struct machine_member){
        .weight = standing.weight,
        .reputation = standing.reputation,
        .suspicion = standing.suspicion,
        .reason = standing.reason == DETECTORS ? 0 : 1 + (uint32_t)standing.reason,
        .proof = standing.proven ? (uint32_t)standing.proof : 0,
        .level = machine->levels[member] == LEVEL_OUTAGE ? LEVEL_DEGRADED : machine->levels[member],
    };
}

struct machine_member machine_member(const struct machine *machine, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return machine->shown[member];
}

void machine_record_member(const struct roster *roster, uint32_t member, const struct machine_member *of,
                           struct writer *ret_bytes) {
    CHECK(member < MEMBERS_MAX);
    struct record_member record = {
        .number = member,
        .name = slice_of_text(roster->names[member]),
        .weight = of->weight,
        .level = of->level,
        .reputation = of->reputation,
        .suspicion = of->suspicion,
        .reason = of->reason,
        .proof = of->proof,
    };
    memcpy(record.key, roster->keys[member], KEY_BYTES);
    record_member_put(ret_bytes, &record);
}

void machine_member_record(const struct machine *machine, uint32_t member, const struct machine_member *of,
                           struct writer *ret_bytes) {
    machine_record_member(&machine->membership.roster, member, of, ret_bytes);
}

static void leaf_of(const struct machine *machine, uint32_t member, struct hash *ret_leaf) {
    uint8_t bytes[RECORD_MEMBER_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    machine_record_member(&machine->membership.roster, member, &machine->shown[member], &writer);
    CHECK(writer_status(&writer) == STATUS_OK);
    merkle_leaf(writer_slice(&writer), ret_leaf);
}

void members_list(struct machine *machine) {
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        struct hash leaf;
        machine->shown[m] = members_standing_of(machine, m);
        /* A snapshot's roster is loaded before its standing, in which a founder that has left still has weight. */
        if (!roster_has(&machine->membership.roster, m)) machine->shown[m].weight = 0;
        leaf_of(machine, m, &leaf);
        MUST(merkle_tree_append(&machine->members, &leaf));
    }
}

void members_update(struct machine *machine) {
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        struct machine_member shown = members_standing_of(machine, m);
        struct hash leaf;
        if (!machine->is_relisted && memcmp(&shown, &machine->shown[m], sizeof shown) == 0) continue;
        machine->shown[m] = shown;
        leaf_of(machine, m, &leaf);
        merkle_tree_set(&machine->members, m, &leaf);
    }
    machine->is_relisted = false;
}

enum status members_resume(struct machine *machine) {
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        const struct machine_member its = members_standing_of(machine, m);
        bool is_blank = its.weight == 0 && its.suspicion == 0 && its.reason == 0 && its.level == LEVEL_CONNECTED;
        if (!is_blank && !roster_has(&machine->membership.roster, m)) return STATUS_BAD_VALUE;
    }
    machine->is_relisted = true;
    members_update(machine);
    return STATUS_OK;
}

bool members_is_guilty(const struct machine *machine, uint32_t member) {
    struct standing_member standing;
    if (machine_weight(machine, member) > 0 || !roster_has(&machine->membership.roster, member)) return false;
    machine_standing(machine, member, &standing);
    return standing.proof != 0;
}

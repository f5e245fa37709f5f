#include "machine/questions/ownerless.h"

#include "machine/state.h"

/* The epoch of joining tells a place's holders apart, and so does the name where a successor has reset the epochs. */
static void ownerless_digest(const struct machine *machine, const struct roster *roster, struct hash *ret_digest) {
    static const char prefix[] = "credimus/members/1";
    struct sha256 sha;
    sha256_begin(&sha);
    sha256_add(&sha, prefix, sizeof prefix - 1);
    for (uint32_t m = 0; m < roster->members; m++) {
        uint8_t bytes[sizeof(uint32_t) + sizeof(uint64_t) + MEMBER_NAME_BYTES_MAX + 1];
        struct writer writer = writer_of(bytes, sizeof bytes);
        if (!roster_has(roster, m)) continue;
        writer_put_u32(&writer, m);
        writer_put_u64(&writer, machine->membership.filled[m]);
        writer_put_text(&writer, roster->names[m]);
        writer_put_u8(&writer, 0);
        sha256_add(&sha, bytes, writer.bytes);
    }
    sha256_end(&sha, ret_digest);
}

void ownerless_commitment(const struct machine *machine, struct hash *ret_commitment) {
    ownerless_digest(machine, membership_coming(&machine->membership), ret_commitment);
}

enum status ownerless_check_ask(const struct machine *machine, const struct roster *roster,
                                const struct question_id *id, const struct item_ask *ask) {
    struct hash members;
    if (!ask->is_ownerless) return STATUS_OK;
    if (roster->rules < RULES_OWNERLESS) return STATUS_OLDER_RULES;
    ownerless_digest(machine, roster, &members);
    if (!hash_equal(&members, &ask->commitment)) return STATUS_WRONG_EPOCH;
    return tombstones_have(machine->tombstones, id) ? STATUS_QUESTION_CLOSED : STATUS_OK;
}

/* Lapsing. */

/* Members who may take a deadline to follow one another need longer to begin. */
enum { OWNERLESS_PATIENCE_DEADLINES = 10 };
_Static_assert(QUESTION_DURATION_MAX_US <= UINT64_MAX / OWNERLESS_PATIENCE_DEADLINES, "the patience fits");

static bool ownerless_may_lapse(const struct machine *machine, const struct question_entry *entry) {
    return machine->setting.rules >= RULES_LAPSING && entry->is_ownerless && entry->question != NULL;
}

/* Each report restarts the clock, so a liar who asks early can't make an honest report lapse soon after it is made. */
static uint64_t ownerless_lapse_us(const struct question_entry *entry, uint64_t now_us) {
    const struct question_parameters *parameters = question_parameters(entry->question);
    struct record_belief belief;
    uint64_t lapse_us, patience_us = OWNERLESS_PATIENCE_DEADLINES * parameters->deadline_us;
    entry_belief(entry, &belief);
    if (question_deadline_us(entry->question) != UINT64_MAX ||
        belief.contributors > quorum_minority(parameters->heads))
        return UINT64_MAX;
    if (entry->lapse_us > 0) return entry->lapse_us;
    return num_add_u64(now_us, patience_us > 0 ? patience_us : SPENT_KEPT_US, &lapse_us) ? lapse_us : UINT64_MAX;
}

void ownerless_watch(struct machine *machine, uint32_t index) {
    struct question_entry *entry = &machine->registry.entries[index];
    entry->has_lapsed = false;
    if (!ownerless_may_lapse(machine, entry) || entry->lapse_us == UINT64_MAX) return;
    entry->lapse_us = ownerless_lapse_us(entry, machine->setting.now_us);
    entry->has_lapsed = entry->lapse_us != UINT64_MAX && entry->lapse_us <= machine->setting.now_us;
    registry_schedule(&machine->registry, index);
}

void ownerless_save(const struct machine *machine, uint32_t index, struct outlet *outlet) {
    const struct question_entry *entry = &machine->registry.entries[index];
    if (!ownerless_may_lapse(machine, entry)) return;
    outlet_put_u64(outlet, entry->lapse_us);
    outlet_put_flag(outlet, entry->has_lapsed);
}

enum status ownerless_load(struct machine *machine, uint32_t index, struct reader *reader) {
    struct question_entry *entry = &machine->registry.entries[index];
    if (!ownerless_may_lapse(machine, entry)) return STATUS_OK;
    TRY(reader_u64(reader, &entry->lapse_us));
    TRY(reader_flag(reader, &entry->has_lapsed));
    if (entry->has_lapsed && (!entry->is_spent || entry->lapse_us > machine->setting.now_us)) return STATUS_BAD_VALUE;
    registry_schedule(&machine->registry, index);
    return STATUS_OK;
}

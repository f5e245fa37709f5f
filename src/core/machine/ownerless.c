#include "machine/ownerless.h"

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

/* Membership: proposals, their count, the change of epochs. Invariants: proposals are about the present epoch and made
 * by members of its roster; a change that is decided stays decided; every key of the roster is among the used ones. */
#include "machine/membership.h"

#include "base/check.h"
#include "base/num.h"

static bool was_used(const struct membership *membership, const uint8_t key[KEY_BYTES]) {
    for (uint32_t i = 0; i < membership->keys_count; i++)
        if (memcmp(membership->keys[i], key, KEY_BYTES) == 0) return true;
    return false;
}

static bool membership_holds_key(const struct roster *roster, const uint8_t key[KEY_BYTES]) {
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && memcmp(roster->keys[m], key, KEY_BYTES) == 0) return true;
    return false;
}

_Static_assert(KEYS_USED_MAX > MEMBERS_MAX, "one of them is retired");

static void membership_forget_oldest_key(struct membership *membership) {
    uint32_t i = 0;
    while (i < MEMBERS_MAX && membership_holds_key(&membership->roster, membership->keys[i])) i++;
    membership->keys_count--;
    memmove(membership->keys + i, membership->keys + i + 1, (size_t)(membership->keys_count - i) * KEY_BYTES);
}

static void membership_mark_key_used(struct membership *membership, const uint8_t key[KEY_BYTES]) {
    if (membership->keys_count == KEYS_USED_MAX) membership_forget_oldest_key(membership);
    memcpy(membership->keys[membership->keys_count++], key, KEY_BYTES);
}

void membership_init(struct membership *membership, const struct genesis *genesis) {
    memset(membership, 0, sizeof *membership);
    roster_of(genesis, &membership->roster);
    for (uint32_t m = 0; m < genesis->members; m++)
        if (genesis_has(genesis, m)) membership_mark_key_used(membership, genesis->keys[m]);
}

const struct roster *membership_coming(const struct membership *membership) {
    return membership->is_decided ? &membership->next : &membership->roster;
}

enum status membership_proposal(const struct membership *membership, uint32_t member,
                                struct reconfigure *ret_change) {
    CHECK(member < MEMBERS_MAX);
    const struct proposal *proposal = &membership->proposals[member];
    if (!proposal->is_made) return STATUS_NOT_FOUND;
    *ret_change = proposal->change;
    ret_change->name = slice_of_text(proposal->name);
    return STATUS_OK;
}

static bool membership_proposes(const struct membership *membership, uint32_t member,
                                const struct reconfigure *change) {
    struct reconfigure proposed;
    if (membership_proposal(membership, member, &proposed) != STATUS_OK) return false;
    return reconfigure_equal(&proposed, change);
}

static uint32_t membership_first_member(const struct membership *membership) {
    uint32_t member = 0;
    while (!roster_has(&membership->roster, member)) member++;
    return member;
}

enum status membership_admitted(const struct membership *membership, struct reconfigure *ret_change) {
    if (membership->admission.height == 0) return STATUS_NOT_FOUND;
    return membership_proposal(membership, membership_first_member(membership), ret_change);
}

static enum status membership_check_readiness(const struct membership *membership, const struct readiness *readiness,
                                              struct membership_moment moment) {
    struct reconfigure admitted;
    TRY(membership_admitted(membership, &admitted));
    if (readiness->height < membership->admission.height || readiness->height >= moment.height) return STATUS_STALE;
    if (moment.height - readiness->height > READINESS_BLOCKS) return STATUS_STALE;
    return readiness_verify(readiness, (struct readiness_subject){moment.chain, admitted.epoch, admitted.member},
                            admitted.key);
}

/* A withdrawal or a readiness. */
static enum status membership_check_sequel(const struct membership *membership, uint32_t member,
                                           const struct reconfigure *change, struct membership_moment moment) {
    const struct roster *roster = membership_coming(membership);
    if (roster->rules < RULES_SMALL_GROUPS) return STATUS_OLDER_RULES;
    if (change->epoch != roster->epoch) return STATUS_WRONG_EPOCH;
    if (change->change == CHANGE_READY) return membership_check_readiness(membership, &change->readiness, moment);
    return membership->proposals[member].is_made ? STATUS_OK : STATUS_NOT_FOUND;
}

enum status membership_check(const struct membership *membership, uint32_t member, const struct reconfigure *change,
                             struct membership_moment moment) {
    const struct roster *roster = membership_coming(membership);
    if (!roster_has(roster, member)) return STATUS_UNKNOWN_MEMBER;
    if (!change_is_proposal(change->change)) return membership_check_sequel(membership, member, change, moment);
    TRY(roster_check(roster, change));
    if (change_brings_key(change->change)) {
        if (was_used(membership, change->key)) return STATUS_KEY_USED;
        if (membership->keys_count == KEYS_USED_MAX && roster->rules < RULES_ENDLESS_KEYS) return STATUS_TOO_MANY;
    }
    return membership_proposes(membership, member, change) ? STATUS_DUPLICATE : STATUS_OK;
}

static void membership_store_proposal(struct proposal *proposal, const struct reconfigure *change) {
    CHECK(change->name.bytes <= MEMBER_NAME_BYTES_MAX);
    *proposal = (struct proposal){.is_made = true, .change = *change};
    if (change->name.bytes > 0) memcpy(proposal->name, change->name.data, change->name.bytes);
    proposal->change.name = (struct slice){0};
}

/* A quorum proposes it. If it leaves a small group behind, so do all who remain: one of them might be gone for good. */
static bool membership_is_agreed(const struct membership *membership, const struct reconfigure *change) {
    const struct roster *roster = &membership->roster;
    uint32_t heads = roster_heads(roster), equal = 0;
    for (uint32_t m = 0; m < roster->members; m++) equal += membership_proposes(membership, m, change);
    if (!quorum_met(equal, heads, roster->threshold)) return false;
    if (change->change != CHANGE_REMOVE || !quorum_is_small(heads - 1)) return true;
    return equal - membership_proposes(membership, change->member, change) == heads - 1;
}

static bool membership_must_wait(const struct membership *membership, const struct reconfigure *change) {
    return roster_is_small(&membership->roster) && change_brings_key(change->change);
}

static void membership_drop_proposals(struct membership *membership) {
    memset(membership->proposals, 0, sizeof membership->proposals);
    membership->admission = (struct admission){0};
}

static void membership_decide(struct membership *membership, const struct reconfigure *change, uint64_t height) {
    membership->is_decided = true;
    membership->next = membership->roster;
    roster_apply(&membership->next, change, height);
    if (change_brings_key(change->change)) membership_mark_key_used(membership, change->key);
    if (change->change == CHANGE_ADD) membership->filled[change->member] = membership->next.epoch;
    if (roster_is_small(&membership->roster)) membership->spares_since = membership->next.epoch;
    membership_drop_proposals(membership);
}

static void membership_count_proposal(struct membership *membership, uint32_t member,
                                      const struct reconfigure *change, struct membership_moment moment) {
    membership->admission = (struct admission){0};
    membership->proposals[member] = (struct proposal){.is_made = false};
    if (change->change == CHANGE_WITHDRAW) return;
    membership_store_proposal(&membership->proposals[member], change);
    if (!membership_is_agreed(membership, change)) return;
    if (membership_must_wait(membership, change))
        membership->admission = (struct admission){moment.height, moment.now_us + ADMISSION_US};
    else
        membership_decide(membership, change, moment.height);
}

enum status membership_propose(struct membership *membership, uint32_t member, const struct reconfigure *change,
                               struct membership_moment moment) {
    struct reconfigure admitted;
    if (membership->is_decided) return STATUS_WRONG_EPOCH;
    TRY(membership_check(membership, member, change, moment));
    if (change->change == CHANGE_READY) {
        MUST(membership_admitted(membership, &admitted));
        membership_decide(membership, &admitted, moment.height);
    } else {
        membership_count_proposal(membership, member, change, moment);
    }
    return STATUS_OK;
}

void membership_expire(struct membership *membership, uint64_t now_us) {
    if (membership->admission.height != 0 && now_us >= membership->admission.until_us)
        membership_drop_proposals(membership);
}

void membership_begin(struct membership *membership) {
    CHECK(membership->is_decided);
    membership->roster = membership->next;
    membership->is_decided = false;
}

bool membership_votes_bind(const struct membership *membership, uint64_t epoch) {
    return epoch >= membership->spares_since && !roster_is_small(membership_coming(membership));
}

/* A vote names its epoch; a batch's epoch follows from its seq (docs/trust/protocol.md 8). */
static bool is_of_former(const struct proof *proof, uint64_t since) {
    if (proof->kind == PROOF_FORK) return proof->at <= seq_base(since);
    struct reader reader = reader_of(proof->a);
    struct vote vote;
    return vote_take(&reader, &vote) != STATUS_OK || vote.epoch < since;
}

bool membership_convicts(const struct membership *membership, const struct proof *proof) {
    if (!roster_has(&membership->roster, proof->member)) return false;
    uint64_t since = membership->filled[proof->member];
    if (proof->kind != PROOF_FORK && roster_is_small(&membership->roster)) return false;
    if (proof->kind != PROOF_FORK) since = num_max_u64(since, membership->spares_since);
    return since == 0 || !is_of_former(proof, since);
}

/* Snapshots. */

OUTLET_COVERS(struct proposal, 8 + sizeof(struct reconfigure) + MEMBER_NAME_BYTES_MAX + 8);
OUTLET_COVERS(struct membership, 2 * sizeof(struct roster) + 8 + MEMBERS_MAX * sizeof(struct proposal) +
                                     sizeof(struct admission) + 8 + MEMBERS_MAX * 8 + 8 + KEYS_USED_MAX * KEY_BYTES);

static void save_record(struct slice record, struct outlet *outlet) {
    outlet_put_u32(outlet, (uint32_t)record.bytes);
    outlet_put(outlet, record.data, record.bytes);
}

static enum status membership_take_record(struct reader *reader, struct slice *ret_record) {
    uint32_t bytes;
    TRY(reader_u32_to(reader, MEMBERSHIP_SCRATCH_BYTES, &bytes));
    return reader_take(reader, bytes, ret_record);
}

/* The first roster follows from the genesis. */
static void save_roster(const struct membership *membership, uint8_t *scratch, struct outlet *outlet) {
    if (membership->roster.epoch == 0) return;
    struct writer writer = writer_of(scratch, MEMBERSHIP_SCRATCH_BYTES);
    roster_put(&writer, &membership->roster);
    CHECK(writer_status(&writer) == STATUS_OK);
    save_record(writer_slice(&writer), outlet);
}

/* An empty record: this member proposes nothing. */
static void save_proposal(const struct membership *membership, uint32_t member, uint8_t *scratch,
                          struct outlet *outlet) {
    struct item item = {.kind = ITEM_RECONFIGURE};
    struct writer writer = writer_of(scratch, MEMBERSHIP_SCRATCH_BYTES);
    if (membership_proposal(membership, member, &item.reconfigure) == STATUS_OK) item_put(&writer, &item);
    CHECK(writer_status(&writer) == STATUS_OK);
    save_record(writer_slice(&writer), outlet);
}

/* The proposals tell whether a key is admitted, and the roster whether the group can have been small. */
static bool membership_has_admission(const struct membership *membership) {
    struct reconfigure change;
    return membership_proposal(membership, membership_first_member(membership), &change) == STATUS_OK &&
           membership_must_wait(membership, &change) && membership_is_agreed(membership, &change);
}

static bool membership_has_past(const struct membership *membership) {
    return membership->roster.epoch > 0 && membership->roster.rules >= RULES_SMALL_GROUPS;
}

static void membership_save_small(const struct membership *membership, struct outlet *outlet) {
    if (membership_has_past(membership)) outlet_put_u64(outlet, membership->spares_since);
    if (!membership_has_admission(membership)) return;
    outlet_put_u64(outlet, membership->admission.height);
    outlet_put_u64(outlet, membership->admission.until_us);
}

static enum status membership_load_small(struct membership *membership, struct reader *reader) {
    if (membership_has_past(membership))
        TRY(reader_u64s(reader, membership->roster.epoch, &membership->spares_since, 1));
    if (!membership_has_admission(membership)) return STATUS_OK;
    TRY(reader_u64(reader, &membership->admission.height));
    TRY(reader_u64(reader, &membership->admission.until_us));
    return membership->admission.height > membership->roster.height ? STATUS_OK : STATUS_BAD_VALUE;
}

void membership_save(const struct membership *membership, uint8_t *scratch, struct outlet *outlet) {
    CHECK(!membership->is_decided);
    uint32_t members = membership->roster.members;
    save_roster(membership, scratch, outlet);
    outlet_put_u64s(outlet, membership->filled, members);
    for (uint32_t m = 0; m < members; m++) save_proposal(membership, m, scratch, outlet);
    membership_save_small(membership, outlet);
    outlet_put_u32(outlet, membership->keys_count);
    outlet_put(outlet, membership->keys, (size_t)membership->keys_count * KEY_BYTES);
}

static enum status load_roster(struct membership *membership, uint64_t epoch, struct reader *reader) {
    struct slice record;
    if (epoch == 0) return STATUS_OK;
    uint32_t members = membership->roster.members;
    TRY(membership_take_record(reader, &record));
    TRY(roster_read(record, &membership->roster));
    return membership->roster.epoch == epoch && roster_places_follow(&membership->roster, members) ? STATUS_OK
                                                                                                   : STATUS_BAD_VALUE;
}

static enum status load_keys(struct membership *membership, struct reader *reader) {
    struct slice keys;
    TRY(reader_u32_to(reader, KEYS_USED_MAX, &membership->keys_count));
    TRY(reader_take(reader, (size_t)membership->keys_count * KEY_BYTES, &keys));
    memcpy(membership->keys, keys.data, keys.bytes);
    for (uint32_t m = 0; m < membership->roster.members; m++)
        if (roster_has(&membership->roster, m) && !was_used(membership, membership->roster.keys[m]))
            return STATUS_CONFLICT;
    return STATUS_OK;
}

static enum status load_proposal(struct membership *membership, uint32_t member, struct reader *reader) {
    struct slice record, bytes;
    struct item item;
    TRY(membership_take_record(reader, &record));
    if (record.bytes == 0) return STATUS_OK;
    struct reader rest = reader_of(record);
    TRY(item_take(&rest, &item, &bytes));
    TRY(reader_end(&rest));
    if (item.kind != ITEM_RECONFIGURE || !roster_has(&membership->roster, member)) return STATUS_BAD_VALUE;
    TRY(roster_check(&membership->roster, &item.reconfigure));
    membership_store_proposal(&membership->proposals[member], &item.reconfigure);
    return STATUS_OK;
}

enum status membership_load(struct membership *membership, uint64_t epoch, struct reader *reader) {
    TRY(load_roster(membership, epoch, reader));
    TRY(reader_u64s(reader, epoch, membership->filled, membership->roster.members));
    for (uint32_t m = 0; m < membership->roster.members; m++) TRY(load_proposal(membership, m, reader));
    TRY(membership_load_small(membership, reader));
    return load_keys(membership, reader);
}

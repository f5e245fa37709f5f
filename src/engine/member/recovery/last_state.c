#include "recovery/last_state.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/region.h"
#include "codec/rfc3339.h"
#include "ledger/snapshot.h"
#include "replica/replica.h"
#include "replica/silent.h"
#include "wire/roster.h"

static enum status last_state_refuse(const struct last_state *state, const char *what, uint64_t height,
                                     enum status status) {
    return config_refuse(state->detail, status,
                         "REFUSED %s: height %" PRIu64
                         " can't be carried over: %s. Use another member's ledger, backup or snapshot",
                         what, height, status_text(status));
}

static enum status last_state_take_memory(struct last_state *state, size_t bytes) {
    last_state_free(state);
    state->memory = region_take(bytes);
    state->memory_bytes = bytes;
    if (state->memory != NULL) return STATUS_OK;
    return config_refuse(state->detail, STATUS_NO_SPACE,
                         "can't reserve %zu GiB of address space (mostly never used): raise the limit (ulimit -v)",
                         bytes >> 30);
}

void last_state_free(struct last_state *state) {
    if (state->machine != NULL) machine_give_back(state->machine, region_give);
    region_give(state->memory, state->memory_bytes);
    state->memory = NULL;
    state->machine = NULL;
}

/* --- a replica that executes and says nothing --- */

/* The key belongs to no member, so the replica signs nothing. */
static enum status last_state_make_replica(struct last_state *state, struct ledger *ledger, uint32_t member,
                                           struct replica **ret_replica) {
    static const uint8_t nobody[SECRET_BYTES];
    const struct replica_config config = {.genesis = state->genesis, .self = member, .secret = nobody};
    const struct replica_ports ports = {
        .storage = ledger_storage(ledger), .send = silent_send, .event = silent_event};
    TRY(last_state_take_memory(state, replica_bytes(&config)));
    *ret_replica = replica_init(state->memory, state->memory_bytes, &config, &ports);
    state->machine = replica_machine(*ret_replica);
    machine_supply(state->machine, region_take);
    return STATUS_OK;
}

static enum status last_state_load_snapshot(struct ledger *ledger, struct replica *replica,
                                            const struct record_snapshot *record) {
    struct slice block, finalization;
    uint8_t *bytes;
    TRY(ledger_load_snapshot(ledger, record, NULL, NULL, &bytes));
    if (ledger_read_height(ledger, record->height, &block, &finalization) != STATUS_OK)
        finalization = slice_of(NULL, 0);
    enum status status = replica_restore_snapshot(replica, slice_of(bytes, record->bytes), record, finalization);
    free(bytes);
    if (status == STATUS_OK && ledger_base(ledger) <= 1) replica_restore_past(replica);
    return status;
}

/* --- up to the height that is wanted --- */

struct going {
    struct replica *replica;
    uint64_t until;
};

static enum status last_state_on_height(void *context, uint64_t height, struct slice block, struct slice finalization,
                                        const struct checkpoint *checkpoint) {
    const struct going *going = context;
    if (height > going->until) return STATUS_NOT_FOUND; /* ends the visit */
    return replica_restore_height(going->replica, height, block, finalization, checkpoint);
}

static enum status last_state_replay(struct last_state *state, struct ledger *ledger, struct replica *replica,
                                     uint64_t until) {
    struct record_snapshot record = {.height = 0};
    struct going going = {replica, until};
    const struct ledger_visitor visitor = {.context = &going, .height = last_state_on_height};
    enum status status = ledger_start_snapshot(ledger, until + 1, &record);
    if (status == STATUS_NOT_FOUND && ledger_base(ledger) > 1) status = ledger_base_snapshot(ledger, &record);
    if (status == STATUS_OK) status = last_state_load_snapshot(ledger, replica, &record);
    if (status != STATUS_OK && (status != STATUS_NOT_FOUND || ledger_base(ledger) > 1)) return status;
    if (machine_height(state->machine) < until)
        status = ledger_visit_heights(ledger, machine_height(state->machine) + 1, &visitor);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    return machine_height(state->machine) == until ? STATUS_OK : STATUS_CORRUPT;
}

/* --- what is signed --- */

/* The members of the state's epoch must have signed exactly this state. */
static enum status last_state_check_certified(const struct last_state *state, const struct checkpoint *certified,
                                              const struct checkpoint_signature *signatures, uint32_t count) {
    const struct roster *roster = machine_roster(state->machine);
    struct checkpoint own;
    struct member_set seen = {0};
    machine_checkpoint(state->machine, &own);
    if (!checkpoint_equal(&own, certified)) return STATUS_CONFLICT;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t member = signatures[i].member;
        if (!roster_has(roster, member)) return STATUS_UNKNOWN_MEMBER;
        TRY(checkpoint_verify(&own, machine_chain(state->machine), roster->keys[member], signatures[i].signature));
        member_set_add(&seen, member);
    }
    return member_set_quorum(&seen, roster_heads(roster), own.threshold) ? STATUS_OK : STATUS_BELOW_THRESHOLD;
}

/* --- before a wrong time --- */

static enum status last_state_refuse_time(const struct last_state *state, const char *what) {
    char time[RFC3339_BYTES];
    return config_refuse(
        state->detail, STATUS_NOT_FOUND,
        "REFUSED %s: it has no state from %s or before. Name an older backup with --from, or begin again with --empty",
        what, rfc3339_put(state->as_of_us, RFC3339_SECONDS, time));
}

/* Block time never goes back, so the height can be bisected. The ledger is verified, and its newest state has been too. */
static enum status last_state_go_back(struct last_state *state, const char *what, struct ledger *ledger,
                                      uint32_t member) {
    struct replica *replica;
    uint64_t first = num_max_u64(ledger_base(ledger), 2) - 1, early = first - 1,
             late = machine_height(state->machine);
    while (late - early > 1) {
        struct checkpoint checkpoint;
        uint64_t middle = early + (late - early) / 2, time_us;
        enum status status = ledger_read_checkpoint(ledger, middle, &checkpoint, &time_us);
        if (status != STATUS_OK) return last_state_refuse(state, what, middle, status);
        *(time_us <= state->as_of_us ? &early : &late) = middle;
    }
    if (early < first) return last_state_refuse_time(state, what);
    TRY(last_state_make_replica(state, ledger, member, &replica));
    enum status status = last_state_replay(state, ledger, replica, early);
    return status == STATUS_OK ? STATUS_OK : last_state_refuse(state, what, early, status);
}

static bool last_state_is_too_late(const struct last_state *state) {
    return state->as_of_us > 0 && machine_time_us(state->machine) > state->as_of_us;
}

enum status last_state_of_ledger(struct last_state *state, const char *what, struct ledger *ledger, uint32_t member,
                                 bool uncertified) {
    struct checkpoint certified = {.height = 0};
    struct checkpoint_signature signatures[MEMBERS_MAX];
    struct replica *replica;
    uint32_t count = 0;
    enum status status = ledger_read_certified(ledger, &certified, signatures, &count);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return last_state_refuse(state, what, 0, status);
    state->newest = ledger_height(ledger);
    if (state->newest == 0)
        return config_refuse(state->detail, STATUS_NOT_FOUND,
                             "REFUSED %s: it contains no blocks, so there is nothing to carry over", what);
    if (certified.height == 0 && !uncertified)
        return config_refuse(state->detail, STATUS_BELOW_THRESHOLD,
                             "REFUSED %s: it contains no certified state. "
                             "Add --uncertified to use its newest state anyway, trusting this ledger alone",
                             what);
    uint64_t until = uncertified ? state->newest : certified.height;
    if (member >= MEMBERS_MAX || until > state->newest) return last_state_refuse(state, what, until, STATUS_CORRUPT);
    TRY(last_state_make_replica(state, ledger, member, &replica));
    status = last_state_replay(state, ledger, replica, until);
    if (status == STATUS_OK && !uncertified)
        status = last_state_check_certified(state, &certified, signatures, count);
    if (status != STATUS_OK) return last_state_refuse(state, what, until, status);
    return last_state_is_too_late(state) ? last_state_go_back(state, what, ledger, member) : STATUS_OK;
}

enum status last_state_of_snapshot(struct last_state *state, const char *what,
                                   const struct proven_snapshot *snapshot) {
    TRY(last_state_take_memory(state, machine_bytes(state->genesis)));
    state->machine = machine_init(state->memory, state->memory_bytes, state->genesis);
    machine_supply(state->machine, region_take);
    state->newest = snapshot->height;
    enum status status = machine_load_proven(state->machine, snapshot->proof, snapshot->bytes);
    if (status == STATUS_OK && last_state_is_too_late(state)) return last_state_refuse_time(state, "the snapshot");
    return status == STATUS_OK ? STATUS_OK : last_state_refuse(state, what, snapshot->height, status);
}

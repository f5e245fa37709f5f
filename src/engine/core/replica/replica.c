/* The replica's lifecycle: memory, start, time and links (replica/replica.h). */
#include "replica/replica.h"

#include "base/arena.h"
#include "base/beat.h"
#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "machine/topic_reads.h"
#include "replica/state.h"

#define DELTA_DEFAULT_US     UINT64_C(100000)
#define HEARTBEAT_DEFAULT_US UINT64_C(250000)
#define HEARTBEAT_IDLE_US    UINT64_C(1000000)

static uint32_t replica_first_places(const struct replica_config *config) {
    uint32_t places = config->learned != NULL ? config->learned->members : 0;
    return (uint32_t)num_max_u64(num_max_u64(config->genesis->members, places), config->self + 1);
}

size_t replica_bytes(const struct replica_config *config) {
    return arena_rounded(sizeof(struct replica)) + arena_rounded(MEMBERS_MAX * sizeof(struct replica_peer)) +
           2 * arena_rounded(sizeof(struct frame)) + arena_rounded(sizeof(struct header)) +
           arena_rounded(sizeof(struct block)) + 2 * arena_rounded(FRAME_BYTES_MAX) +
           arena_rounded(machine_bytes(config->genesis)) + arena_rounded(own_bytes()) +
           replica_places_bytes(config->genesis, replica_first_places(config));
}

static enum status read_history(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash) {
    struct replica *r = context;
    return r->ports.storage.read_lane(r->ports.storage.context, member, seq, ret_hash);
}

static void host_persist_vote(void *context, const struct vote *vote) {
    struct replica *r = context;
    r->counters.votes++;
    replica_defer_vote(r, agreement_is_reserved(r->agreement, vote));
    r->ports.storage.persist_vote(r->ports.storage.context, vote);
}

static void host_persist_certificate(void *context, uint64_t view, enum vote_kind kind, struct slice certificate) {
    struct replica *r = context;
    r->ports.storage.persist_certificate(r->ports.storage.context, view, kind, certificate);
}

static void host_persist_block(void *context, const struct agreement_block *block) {
    struct replica *r = context;
    r->ports.storage.persist_block(r->ports.storage.context, &block->hash, block->view, block->bytes);
}

static void host_broadcast(void *context, struct slice frame) {
    struct replica *r = context;
    replica_send(r, REPLICA_EVERYONE, frame);
}

static void send_one(void *context, uint32_t to, struct slice frame) {
    struct replica *r = context;
    if (to == r->self) return;
    replica_charge(r, to, frame.bytes);
    replica_send(r, to, frame);
}

static void host_reminded(void *context) { replica_reminded(context); }

static void replica_trace(void *context, const struct agreement_trace *trace) {
    const struct replica *r = context;
    if (r->ports.trace != NULL) r->ports.trace(r->ports.context, trace);
}

static void init_agreement(struct replica *r, void *memory, size_t bytes) {
    struct agreement_config config = {.members = r->members,
                                      .self = r->self,
                                      .threshold = r->roster.threshold,
                                      .chain = r->chain,
                                      .secret = replica_voter(r),
                                      .keyring = r->keyring,
                                      .delta_us = r->delta_us};
    struct agreement_host host = {.context = r,
                                  .persist_vote = host_persist_vote,
                                  .persist_certificate = host_persist_certificate,
                                  .persist_block = host_persist_block,
                                  .broadcast = host_broadcast,
                                  .send = send_one,
                                  .build = replica_build,
                                  .check = replica_check,
                                  .holds = replica_holds_payload,
                                  .fetch = replica_fetch_payload,
                                  .finalized = replica_finalized,
                                  .misbehaved = replica_votes_seen,
                                  .reminded = host_reminded,
                                  .trace = replica_trace};
    r->agreement = agreement_init(memory, bytes, &config, &host);
}

struct replica *replica_init(void *memory, size_t bytes, const struct replica_config *config,
                             const struct replica_ports *ports) {
    CHECK(bytes >= replica_bytes(config));
    uint32_t n = replica_first_places(config);
    CHECK(n <= MEMBERS_MAX);
    struct arena arena;
    arena_init(&arena, memory, bytes);
    struct replica *r = arena_take(&arena, sizeof *r);
    r->genesis = *config->genesis;
    genesis_chain(&r->genesis, &r->chain);
    r->engine = r->genesis.engine == ENGINE_NATIVE ? &native_engine : &external_engine;
    r->self = config->self;
    memcpy(r->secret, config->secret, SECRET_BYTES);
    r->has_old_secret = config->old_secret != NULL;
    if (r->has_old_secret) memcpy(r->old_secret, config->old_secret, SECRET_BYTES);
    r->has_next_secret = config->next_secret != NULL;
    if (r->has_next_secret) memcpy(r->next_secret, config->next_secret, SECRET_BYTES);
    r->delta_us = config->delta_us != 0 ? config->delta_us : DELTA_DEFAULT_US;
    r->heartbeat_us = config->heartbeat_us != 0 ? config->heartbeat_us : HEARTBEAT_DEFAULT_US;
    if (config->learned != NULL) replica_learn(r, config->learned);
    r->wants_history = config->wants_history;
    r->leaves_lane_alone = config->leaves_lane_alone;
    r->leaves_draws_alone = config->leaves_draws_alone;
    r->twin.is_unguarded = config->is_unguarded;
    r->ports = *ports;
    r->threshold = r->genesis.threshold;
    replica_places_take(r, &arena, n, config->wants_key_tables);
    lanes_init(&r->lanes, arena_take(&arena, lanes_bytes(n)), lanes_bytes(n), n, read_history, r);
    roster_of(&r->genesis, &r->previous);
    replica_take_roster(r, &r->previous);
    r->known = arena_take(&arena, MEMBERS_MAX * sizeof(struct replica_peer));
    r->frame = arena_take(&arena, sizeof(struct frame));
    r->out = arena_take(&arena, sizeof(struct frame));
    r->header = arena_take(&arena, sizeof(struct header));
    r->block = arena_take(&arena, sizeof(struct block));
    r->buffer = arena_take(&arena, FRAME_BYTES_MAX);
    r->scratch = arena_take(&arena, FRAME_BYTES_MAX);
    r->wants_due_us = UINT64_MAX;
    size_t size = machine_bytes(&r->genesis);
    r->machine = machine_init(arena_take(&arena, size), size, &r->genesis);
    machine_key_tables(r->machine, slice_of(r->secret, SECRET_BYTES));
    init_agreement(r, arena_take(&arena, agreement_bytes(n)), agreement_bytes(n));
    own_init(&r->own, arena_take(&arena, own_bytes()), own_bytes());
    cut_init(&r->final_cut, n);
    cut_init(&r->executed_cut, n);
    r->restoring = true;
    r->taken_us = INT64_MAX;
    replica_watch_start(r);
    return r;
}

void replica_start(struct replica *r, struct replica_time now, enum replica_memory memory) {
    CHECK(!r->started);
    r->started = true;
    r->restoring = false;
    r->now = now;
    r->is_unread = memory == MEMORY_UNREAD;
    r->forgot = memory == MEMORY_LOST || r->own_lost || (memory == MEMORY_LANE_LOST && r->heads == 1);
    r->recovering = memory != MEMORY_NEW || r->own_lost;
    r->lane_closed = memory == MEMORY_LANE_LOST || r->forgot;
    r->recover_nonce = replica_nonce(r);
    r->recover_since_us = now.mono_us;
    replica_watch_start(r);
    replica_twin_start(r);
    replica_handover_start(r);
    /* The genesis is leaf 0 of every log, and it has to be in the ledger before the first height. */
    if (machine_height(r->machine) == 0) {
        struct writer writer = writer_of(r->buffer, FRAME_BYTES_MAX);
        struct hash leaf;
        genesis_put(&writer, &r->genesis);
        merkle_leaf(writer_slice(&writer), &leaf);
        r->ports.storage.persist_leaf(r->ports.storage.context, 0, writer_slice(&writer), &leaf);
    }
    agreement_start(r->agreement, now.mono_us, r->recovering);
    if (r->forgot) agreement_mute(r->agreement);
    r->abandoned.last_seq = lanes_tip(&r->lanes, r->self).seq;
    r->available_seq = r->lanes.lanes[r->self].base.seq; /* what is executed is available */
    r->lanes_moved = true;
    r->retry = true;
    replica_settle(r);
}

void replica_flush(struct replica *r, struct replica_time now) {
    r->now = now;
    replica_open_ballots(r);
    replica_emit_due(r);
    own_keep(&r->own, &r->ports.storage);
    if (r->diverged) return;
    replica_ack(r);
    replica_serve_flush(r);
    replica_settle(r);
    replica_assert_commit(r);
    r->saving_height = agreement_final_height(r->agreement);
    r->commit_due_us = 0;
    r->must_commit = false;
}

/* --- time and links --- */

static void send_heartbeat(struct replica *r) {
    r->out->type = FRAME_HEARTBEAT;
    r->out->heartbeat.view = agreement_view(r->agreement);
    r->out->heartbeat.height = machine_height(r->machine);
    r->out->heartbeat.certified = r->certified.height;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
    /* Acknowledgements that were lost with a link or in a full queue are repeated now and then. */
    if (++r->heartbeats % 4 == 0) replica_ack_again(r);
    r->heartbeat_at_us = r->now.mono_us + r->heartbeat_us;
}

void replica_on_tick(struct replica *r, struct replica_time now) {
    r->now = now;
    replica_rest_tick(r);
    if (r->diverged) return;
    r->saved_height = r->saving_height; /* no tick comes between a flush and its commit */
    if (now.mono_us >= r->heartbeat_at_us) {
        replica_twin_tick(r);
        send_heartbeat(r);
        replica_save_certified(r);
        replica_missed_tick(r);
        replica_watch_dates(r);
        replica_retry_held(r); /* clocks that were ahead may no longer be */
        replica_answer_challenge(r);
        replica_join_draws(r);
        replica_draw_questions(r);
        replica_tell_time(r);
        replica_wait_tick(r);
        replica_gap_tick(r);
        replica_admit_tick(r);
        replica_renew_tick(r);
        replica_leftovers_tick(r);
        contents_ask(r);
        replica_resubmit(r);
        r->lanes_moved = true; /* batches that few had may be held by many now */
    }
    replica_watch_tick(r);
    replica_ack_tick(r);
    replica_fetch_tick(r);
    replica_serve_tick(r);
    replica_arrive_tick(r);
    replica_handover_tick(r);
    replica_heal_tick(r);
    replica_backfill_tick(r);
    if (r->recovering && !r->is_unread) replica_recover_tick(r);
    r->engine->tick(r);
    replica_settle(r);
}

/* Nobody listens for the heartbeat of a member that is alone. While it has nothing to do, one a second is enough. */
static uint64_t replica_heartbeat_due_us(const struct replica *r) {
    bool is_idle = r->heads == 1 && !r->recovering &&
                   machine_time_us(r->machine) + HEARTBEAT_IDLE_US < r->now.wall_us &&
                   !machine_needs_block(r->machine, r->now.wall_us + HEARTBEAT_IDLE_US);
    for (uint32_t m = 0; is_idle && m < r->members; m++) is_idle = !r->known[m].link_up;
    return r->heartbeat_at_us + (is_idle ? beat_wait(r->heartbeat_at_us, HEARTBEAT_IDLE_US) : 0);
}

uint64_t replica_deadline_us(const struct replica *r) {
    if (r->diverged) return UINT64_MAX;
    if (replica_saves_first(r, r->saving_height)) return r->now.mono_us;
    uint64_t deadline = num_min_u64(replica_heartbeat_due_us(r), r->engine->deadline_us(r));
    if (replica_is_resting(r)) deadline = num_min_u64(deadline, r->rest_until_us);
    if (r->commit_due_us != 0) deadline = num_min_u64(deadline, r->commit_due_us);
    if (r->recovering && !r->is_unread) deadline = num_min_u64(deadline, r->recover_at_us);
    deadline = num_min_u64(deadline, monitor_deadline_us(&r->monitor));
    deadline = num_min_u64(deadline, replica_handover_deadline_us(r));
    deadline = num_min_u64(deadline, replica_ack_deadline_us(r));
    deadline = num_min_u64(deadline, replica_serve_deadline_us(r));
    deadline = num_min_u64(deadline, replica_backfill_deadline_us(r));
    return num_min_u64(deadline, r->wants_due_us);
}

void replica_learn(struct replica *r, const struct roster *roster) {
    if (roster->epoch <= r->learned_epoch) return;
    r->learned_epoch = roster->epoch;
    member_set_clear(&r->learned_members);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m)) member_set_add(&r->learned_members, m);
    r->learned_alone = roster_heads(roster) == 1 && roster_has(roster, r->self);
}

void replica_on_rules(struct replica *r, uint32_t member, uint32_t newest) {
    if (member < MEMBERS_MAX) r->known[member].rules = newest;
}

void replica_greet(struct replica *r, uint32_t member) {
    r->out->type = FRAME_HELLO;
    r->out->hello.chain = r->chain;
    r->out->hello.member = r->self;
    r->out->hello.height = machine_height(r->machine);
    replica_send_frame(r, member, r->out);
}

void replica_on_link(struct replica *r, struct replica_time now, uint32_t member, bool up) {
    if (member >= MEMBERS_MAX || member == r->self) return;
    r->now = now;
    r->known[member].link_up = up;
    member_set_remove(&r->twin.served_by, member);
    if (r->diverged || member >= r->members) return;
    if (up) {
        r->peers[member].heartbeat_replied_us = 0;
        replica_greet(r, member);
        r->heartbeat_at_us = now.mono_us;
        r->recover_at_us = now.mono_us;
    }
    /* Report the missing peer at once: others may miss it too, or be able to relay. */
    if (!up) r->heartbeat_at_us = now.mono_us;
    if (up) member_set_remove(&r->reached, member); /* notify the agreement even if it was relayed */
    replica_look_at_links(r);
    replica_settle(r);
}

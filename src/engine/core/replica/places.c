/* The replica's memory that is sized by the number of places, and its move to a larger region when the group gets more
 * of them (docs/trust/protocol.md 8).
 *
 * Invariant: r->members is at least the roster's places, and above r->self. A newcomer at a new place thus has more
 * than the others until it has caught up, so nothing that members must agree on may depend on it. */
#include "base/arena.h"
#include "base/check.h"
#include "base/rows.h"
#include "replica/state.h"

/* One lane's hold, with slack for fragmentation. */
#define HOLD_REGION_BYTES (2 * HELD_LANE_BYTES_MAX)

static size_t places_pool_bytes(uint32_t n) { return replica_queue_bytes(n) + replica_proofs_bytes(n); }
static size_t places_batches_bytes(size_t n) { return n * LANE_OUTSTANDING_MAX * sizeof(struct machine_batch); }
static size_t places_attestations_bytes(size_t n) { return ATTESTED_HEIGHTS * n * sizeof(struct attestation); }
static size_t places_wants_bytes(uint32_t n) { return (size_t)n * replica_want_row(n) * sizeof(struct want); }

size_t replica_places_bytes(const struct genesis *genesis, uint32_t n) {
    return arena_rounded(n * sizeof(struct peer_state)) + arena_rounded(places_attestations_bytes(n)) +
           arena_rounded(places_batches_bytes(n)) + arena_rounded(agreement_bytes(n)) +
           arena_rounded(external_bytes(genesis, n)) + arena_rounded(lanes_bytes(n)) +
           arena_rounded(ed25519_tables_bytes(n)) + arena_rounded(n * sizeof(struct hold)) +
           n * arena_rounded(HOLD_REGION_BYTES) + arena_rounded(places_wants_bytes(n)) +
           arena_rounded(n * sizeof(uint32_t)) + arena_rounded(places_pool_bytes(n));
}

static void *places_copy(struct arena *arena, const void *old, size_t old_bytes, size_t bytes) {
    void *piece = arena_need(arena, bytes);
    return old_bytes > 0 ? memcpy(piece, old, old_bytes) : piece;
}

/* Key tables are rebuilt on demand. */
void replica_places_take(struct replica *r, struct arena *arena, uint32_t n, bool wants_key_tables) {
    size_t old = r->members;
    r->peers = places_copy(arena, r->peers, old * sizeof *r->peers, n * sizeof *r->peers);
    r->attestations = rows_widen(arena_need(arena, places_attestations_bytes(n)), r->attestations,
                                 old > 0 ? ATTESTED_HEIGHTS : 0, old, n, sizeof *r->attestations);
    r->batches = arena_need(arena, places_batches_bytes(n));
    r->wants_by_lane = places_copy(arena, r->wants_by_lane, old * sizeof(uint32_t), n * sizeof(uint32_t));
    replica_move_wants(r, arena_need(arena, places_wants_bytes(n)), n);
    r->holds = places_copy(arena, r->holds, old * sizeof *r->holds, n * sizeof *r->holds);
    for (size_t m = old; m < n; m++)
        pool_init(&r->holds[m].pool, arena_need(arena, HOLD_REGION_BYTES), HOLD_REGION_BYTES);
    if (wants_key_tables) r->key_tables = arena_need(arena, ed25519_tables_bytes(n));
    if (!r->engine->is_native)
        r->external = places_copy(arena, r->external, old > 0 ? external_bytes(&r->genesis, 0) : 0,
                                  external_bytes(&r->genesis, n));
    void *pool = arena_need(arena, places_pool_bytes(n));
    (old > 0 ? pool_continue : pool_init)(&r->pool, pool, places_pool_bytes(n));
    r->members = n;
}

enum status replica_make_places(struct replica *r, uint32_t n) {
    struct arena arena;
    if (n <= r->members) return STATUS_OK;
    CHECK(r->queue_count == 0);
    TRY(machine_take_region(r->machine, replica_places_bytes(&r->genesis, n), &arena));
    replica_places_take(r, &arena, n, r->key_tables != NULL);
    agreement_widen(r->agreement, arena_need(&arena, agreement_bytes(n)), agreement_bytes(n), n);
    lanes_widen(&r->lanes, arena_need(&arena, lanes_bytes(n)), lanes_bytes(n), n);
    cut_widen(&r->final_cut, n);
    cut_widen(&r->executed_cut, n);
    return STATUS_OK;
}

bool replica_growth_is_proposed(const struct replica *r) {
    struct reconfigure change;
    for (uint32_t m = 0; m < r->roster.members; m++)
        if (machine_proposal(r->machine, m, &change) == STATUS_OK && change.member == r->roster.members) return true;
    return false;
}

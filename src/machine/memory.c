/* The layout of the machine's memory region, and the state at height 0.
 *
 * The evidence pool is twice the budget, so allocation never fails within the budget: a tell at most doubles a
 * question's tables, and the old ones stay allocated until the new ones are filled. */
#include "base/arena.h"
#include "base/check.h"
#include "belief/huber.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "machine/order.h"
#include "machine/state.h"

/* Headroom for temporary, uncharged allocations other than table growth. */
enum { TRANSIENT_BYTES = 1 << 21 };

struct sizes {
    size_t machine;
    size_t registry;
    size_t topics;
    size_t families;
    size_t standing;
    size_t watch;
    size_t history;
    size_t members;
    size_t order;
    size_t scratch;
    size_t pool;
    size_t preview;
    size_t pages;
};

static uint32_t questions_capacity(const struct genesis *genesis) {
    return (uint32_t)num_min_u64(QUESTIONS_MAX, genesis->state_bytes_max / ENTRY_CHARGE);
}

static struct sizes sizes_of(const struct genesis *genesis) {
    CHECK(genesis->state_bytes_max >= STATE_BYTES_MIN && genesis->state_bytes_max <= STATE_BYTES_MAX);
    CHECK(genesis->members >= MEMBERS_MIN && genesis->members <= MEMBERS_MAX);
    size_t alive = 2 * (size_t)genesis->state_bytes_max + TRANSIENT_BYTES;
    return (struct sizes){
        .machine = arena_rounded(sizeof(struct machine)),
        .registry = registry_bytes(questions_capacity(genesis)),
        .topics = topic_table_bytes(genesis->members) + subjects_bytes(genesis->state_bytes_max),
        .families = families_bytes(genesis->members, questions_capacity(genesis)),
        .standing = arena_rounded(standing_bytes(genesis->members)),
        .watch = watch_bytes(genesis->members),
        .history = lane_history_bytes(genesis->members),
        .members = arena_rounded(merkle_tree_bytes(genesis->members)),
        .order = arena_rounded(order_scratch_count(order_batches_max(genesis->members)) * sizeof(uint32_t)),
        .scratch = arena_rounded(SCRATCH_BYTES),
        .pool = arena_rounded(pool_region_bytes(alive)),
        /* A preview starts with an empty pool and ends soon: it has no history to make room for. */
        .preview = arena_rounded(2 * alive),
        .pages = pages_bytes(genesis->state_bytes_max) + extents_bytes(genesis->state_bytes_max / ROW_CHARGE),
    };
}

size_t machine_bytes(const struct genesis *genesis) {
    struct sizes sizes = sizes_of(genesis);
    return sizes.machine + sizes.registry + sizes.topics + sizes.families + sizes.standing + sizes.watch +
           sizes.history + sizes.members + sizes.order + sizes.scratch + sizes.pool + sizes.preview + sizes.pages;
}

static void init_setting(struct machine *machine) {
    const struct genesis *genesis = &machine->genesis;
    machine->setting = (struct setting){
        .pool = &machine->pool,
        .context = {.members = genesis->members,
                    .weights = standing_weights(machine->standing),
                    .on_seal = watch_on_seal,
                    .had_seen = watch_had_seen,
                    .user = &machine->watch},
        .threshold = genesis->threshold,
        .budget = genesis->state_bytes_max,
        .tables = &machine->tables,
    };
}

static void init_trees(struct machine *machine) {
    epoch_init(machine);
    subjects_start_sweep(machine);
    members_list(machine);
    levels_settle(machine);
    levels_update_parameters(machine);
}

void machine_append_genesis(struct machine *machine) {
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    struct hash leaf;
    genesis_put(&writer, &machine->genesis);
    CHECK(writer_status(&writer) == STATUS_OK);
    merkle_leaf(writer_slice(&writer), &leaf);
    merkle_append(&machine->log, &leaf);
}

static void init_log(struct machine *machine) {
    merkle_frontier_init(&machine->log);
    machine_append_genesis(machine);
    machine->checkpoint = (struct checkpoint){.size = 1, .threshold = machine->genesis.threshold};
    merkle_frontier_root(&machine->log, &machine->checkpoint.root);
}

struct machine *machine_init(void *memory, size_t bytes, const struct genesis *genesis) {
    CHECK(memory != NULL && bytes >= machine_bytes(genesis));
    struct sizes sizes = sizes_of(genesis);
    struct arena arena;
    arena_init(&arena, memory, bytes);
    struct machine *machine = arena_need(&arena, sizes.machine);
    machine->genesis = *genesis;
    machine->snapshot_interval = SNAPSHOT_INTERVAL;
    machine->snapshot_work = SNAPSHOT_WORK;
    genesis_chain(genesis, &machine->chain);
    registry_init(&machine->registry, &arena, questions_capacity(genesis));
    topic_table_init(&machine->topics, &arena, genesis->members);
    if (genesis->rules >= RULES_TOPICS) topic_table_adopt_threats(&machine->topics, 0);
    subjects_init(&machine->subjects, &arena, genesis->state_bytes_max);
    families_init(&machine->families, &arena, genesis->members, questions_capacity(genesis));
    machine->standing = standing_init(arena_need(&arena, sizes.standing), sizes.standing, genesis->members);
    watch_init(&machine->watch, &arena, machine->standing, genesis->members);
    lane_history_init(&machine->history, &arena, genesis->members);
    merkle_tree_init(&machine->members, arena_need(&arena, sizes.members), genesis->members);
    machine->order = arena_need(&arena, sizes.order);
    machine->scratch = arena_need(&arena, sizes.scratch);
    pool_init(&machine->pool, arena_need(&arena, sizes.pool), sizes.pool);
    machine->preview.region = arena_need(&arena, sizes.preview);
    machine->preview.region_bytes = sizes.preview;
    pages_init(&machine->pages, &arena, genesis->state_bytes_max);
    extents_init(&machine->extents, &arena, machine->subjects.capacity);
    init_setting(machine);
    init_trees(machine);
    init_log(machine);
    return machine;
}

void machine_key_tables(struct machine *machine, struct slice secret) {
    static const char purpose[] = "credimus/tables/1";
    struct sha256 sha;
    CHECK(machine->registry.count == 0);
    sha256_begin(&sha);
    sha256_add(&sha, purpose, sizeof purpose - 1);
    sha256_add(&sha, secret.data, secret.bytes);
    sha256_end(&sha, &machine->registry.key);
    crypto_wipe(&sha, sizeof sha);
    machine->pool.table_key = machine->families.key = &machine->registry.key;
}

/* The layout of the machine's memory region, and the state at height 0.
 *
 * The evidence pool is half as large again as the total charge can ever be, so allocation never fails: the pool rounds
 * rows up by at most that much, and a tell has room to double its question's tables. A larger budget brings a further
 * region for all that is sized by it; what the pool has handed out stays where it is. */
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
    size_t dissent;
    size_t watch;
    size_t history;
    size_t members;
    size_t order;
    size_t scratch;
    size_t pool;
    size_t preview;
    size_t pages;
};

/* An entry is charged over twice this with its record, so only QUESTIONS_MAX can be reached. */
static uint32_t questions_capacity(uint64_t budget) {
    return (uint32_t)num_min_u64(QUESTIONS_MAX, budget / ENTRY_CHARGE);
}

static size_t memory_alive_bytes(uint64_t budget) {
    return (size_t)accounts_ceiling(budget) / 2 * 3 + TRANSIENT_BYTES;
}

static size_t memory_pool_bytes(uint64_t budget) {
    return arena_rounded(pool_region_bytes(memory_alive_bytes(budget)));
}

/* A preview starts with an empty pool and ends soon: it has no history to make room for. */
static size_t memory_preview_bytes(uint64_t budget) { return arena_rounded(2 * memory_alive_bytes(budget)); }

static struct sizes sizes_of(const struct genesis *genesis, uint32_t places) {
    CHECK(genesis->state_bytes_max >= STATE_BYTES_MIN && genesis->state_bytes_max <= STATE_BYTES_MAX);
    CHECK(places >= PLACES_MIN && places <= MEMBERS_MAX);
    return (struct sizes){
        .machine = arena_rounded(sizeof(struct machine)),
        .registry = registry_bytes(questions_capacity(genesis->state_bytes_max)),
        .topics = topic_table_bytes(places) + subjects_bytes(genesis->state_bytes_max) +
                  arena_rounded(2 * sizeof(struct tombstones)) + sealed_ids_bytes(genesis->state_bytes_max) +
                  waiting_bytes(genesis->state_bytes_max),
        .families = families_bytes(places, questions_capacity(genesis->state_bytes_max)),
        .standing = arena_rounded(standing_bytes(places)),
        .dissent = arena_rounded(dissent_bytes()),
        .watch = watch_bytes(places),
        .history = lane_history_bytes(places),
        .members = arena_rounded(merkle_tree_bytes(places)),
        .order = arena_rounded(order_scratch_count(order_batches_max(places)) * sizeof(uint32_t)),
        .scratch = arena_rounded(SCRATCH_BYTES),
        .pool = memory_pool_bytes(genesis->state_bytes_max),
        .preview = memory_preview_bytes(genesis->state_bytes_max),
        .pages = pages_bytes(genesis->state_bytes_max) + extents_bytes(subjects_capacity(genesis->state_bytes_max)),
    };
}

size_t machine_bytes(const struct genesis *genesis) {
    struct sizes sizes = sizes_of(genesis, genesis->members);
    return sizes.machine + sizes.registry + sizes.topics + sizes.families + sizes.standing + sizes.dissent +
           sizes.watch + sizes.history + sizes.members + sizes.order + sizes.scratch + sizes.pool + sizes.preview +
           sizes.pages;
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
        .accounts = &machine->accounts,
        .tables = &machine->tables,
        .dissent = machine->dissent,
        .base_weights = standing_base_weights(machine->standing),
    };
    machine->accounts.budget_most = genesis->state_bytes_max;
}

static void init_trees(struct machine *machine) {
    epoch_init(machine);
    sweep_start(machine);
    subjects_place_terms(machine);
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
    struct sizes sizes = sizes_of(genesis, genesis->members);
    struct arena arena;
    arena_init(&arena, memory, bytes);
    struct machine *machine = arena_need(&arena, sizes.machine);
    machine->genesis = *genesis;
    machine->snapshot_interval = SNAPSHOT_INTERVAL;
    machine->snapshot_work = SNAPSHOT_WORK;
    genesis_chain(genesis, &machine->chain);
    registry_init(&machine->registry, &arena, questions_capacity(genesis->state_bytes_max));
    topic_table_init(&machine->topics, &arena, genesis->members);
    if (genesis->rules >= RULES_TOPICS) topic_table_adopt_threats(&machine->topics, genesis->rules, 0);
    subjects_init(&machine->subjects, &arena, genesis->state_bytes_max);
    sealed_ids_move(&machine->subjects.sealed, &arena, genesis->state_bytes_max, &machine->registry.key);
    waiting_move(&machine->subjects.waiting, &arena, genesis->state_bytes_max, &machine->registry.key);
    machine->tombstones = arena_need(&arena, 2 * sizeof(struct tombstones));
    families_init(&machine->families, &arena, genesis->members, questions_capacity(genesis->state_bytes_max));
    machine->standing = standing_init(arena_need(&arena, sizes.standing), sizes.standing, genesis->members);
    machine->dissent = arena_need(&arena, sizes.dissent);
    watch_init(&machine->watch, &arena, machine->standing, genesis->members);
    lane_history_init(&machine->history, &arena, genesis->members);
    merkle_tree_init(&machine->members, arena_need(&arena, sizes.members), genesis->members);
    machine->order = arena_need(&arena, sizes.order);
    machine->scratch = arena_need(&arena, sizes.scratch);
    pool_init(&machine->pool, arena_need(&arena, sizes.pool), sizes.pool);
    machine->pool.splits = true;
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
    CHECK(machine->registry.count == 0 && machine->subjects.sealed.count == 0);
    sha256_begin(&sha);
    sha256_add(&sha, purpose, sizeof purpose - 1);
    sha256_add(&sha, secret.data, secret.bytes);
    sha256_end(&sha, &machine->registry.key);
    crypto_wipe(&sha, sizeof sha);
    machine->pool.table_key = &machine->registry.key;
    sha256_of(slice_of(machine->registry.key.bytes, HASH_BYTES), &machine->families.key);
}

/* A larger budget, and more places. */

struct machine_extension {
    struct machine_extension *older;
    size_t bytes;
};

size_t machine_extension_bytes(uint64_t budget) {
    return registry_bytes(questions_capacity(budget)) + subjects_bytes(budget) + sealed_ids_bytes(budget) +
           waiting_bytes(budget) + extents_bytes(subjects_capacity(budget)) + memory_pool_bytes(budget) +
           memory_preview_bytes(budget);
}

void machine_supply(struct machine *machine, machine_take *take) { machine->take = take; }

void machine_announce_pages(struct machine *machine, void (*announce)(void *pages, size_t bytes)) {
    machine->pool.announce = announce;
}

void machine_give_back(struct machine *machine, void (*give)(void *region, size_t bytes)) {
    for (struct machine_extension *extension = machine->newest; extension != NULL; extension = machine->newest) {
        machine->newest = extension->older;
        give(extension, extension->bytes);
    }
}

enum status machine_take_region(struct machine *machine, size_t bytes, struct arena *ret_arena) {
    bytes += arena_rounded(sizeof(struct machine_extension));
    void *memory = machine->take != NULL ? machine->take(bytes) : NULL;
    if (memory == NULL) return STATUS_NO_SPACE;
    arena_init(ret_arena, memory, bytes);
    struct machine_extension *extension = arena_need(ret_arena, sizeof *extension);
    *extension = (struct machine_extension){machine->newest, bytes};
    machine->newest = extension;
    return STATUS_OK;
}

enum status machine_set_places(struct machine *machine, uint32_t places) {
    struct arena arena;
    if (places <= machine_places(machine)) return STATUS_OK;
    const struct sizes sizes = sizes_of(&machine->genesis, places);
    TRY(machine_take_region(machine,
                            topic_table_bytes(places) + sizes.families + sizes.standing + sizes.watch +
                                sizes.history + sizes.members + sizes.order,
                            &arena));
    topic_table_widen(&machine->topics, &arena, places);
    families_widen(&machine->families, &arena, places, questions_capacity(machine->genesis.state_bytes_max));
    standing_widen(machine->standing, arena_need(&arena, standing_places_bytes(places)), places);
    watch_widen(&machine->watch, &arena, places);
    lane_history_widen(&machine->history, &arena, places);
    machine->order = arena_need(&arena, sizes.order);
    machine->setting.context.members = places;
    merkle_tree_init(&machine->members, arena_need(&arena, sizes.members), places);
    members_list(machine);
    return STATUS_OK;
}

static enum status memory_extend(struct machine *machine, uint64_t budget) {
    struct arena arena;
    TRY(machine_take_region(machine, machine_extension_bytes(budget), &arena));
    if (questions_capacity(budget) > machine->registry.capacity)
        registry_move(&machine->registry, &arena, questions_capacity(budget));
    subjects_move(&machine->subjects, &arena, budget);
    sealed_ids_move(&machine->subjects.sealed, &arena, budget, &machine->registry.key);
    waiting_move(&machine->subjects.waiting, &arena, budget, &machine->registry.key);
    extents_move(&machine->extents, &arena, subjects_capacity(budget));
    pool_continue(&machine->pool, arena_need(&arena, memory_pool_bytes(budget)), memory_pool_bytes(budget));
    machine->preview.region_bytes = memory_preview_bytes(budget);
    machine->preview.region = arena_need(&arena, machine->preview.region_bytes);
    machine->accounts.budget_most = budget;
    return STATUS_OK;
}

enum status machine_set_budget(struct machine *machine, uint64_t budget) {
    if (budget > machine->accounts.budget_most) TRY(memory_extend(machine, budget));
    machine->setting.budget = budget;
    return STATUS_OK;
}

void machine_save_budget(const struct machine *machine, struct outlet *outlet) {
    if (machine->setting.rules < RULES_SHARES) return;
    outlet_put_u64(outlet, machine->accounts.budget_most);
    outlet_put_u64(outlet, machine->setting.budget);
}

enum status machine_load_budget(struct machine *machine, struct reader *reader) {
    uint64_t most, budget;
    if (machine_roster(machine)->rules < RULES_SHARES) return STATUS_OK;
    TRY(reader_u64_to(reader, STATE_BYTES_MAX, &most));
    TRY(reader_u64_to(reader, most, &budget));
    if (most < machine->genesis.state_bytes_max || budget < STATE_BYTES_MIN) return STATUS_BAD_VALUE;
    TRY(machine_set_budget(machine, most));
    return machine_set_budget(machine, budget);
}

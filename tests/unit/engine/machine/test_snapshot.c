/* Snapshots: what is loaded goes on as what was saved, bit for bit; what was not saved by a machine is not loaded. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "machine/state.h"
#include "workload.h"

/* SEED, and how many of them, can be given from outside. */
static uint64_t number_from(const char *name, uint64_t otherwise) {
    const char *given = getenv(name);
    return given == NULL ? otherwise : strtoull(given, NULL, 10);
}

/* The release checks run four times as many. */
static uint64_t snapshot_test_count(const char *name, uint64_t in_short) {
    return number_from(name, getenv("CREDIMUS_LONG") != NULL ? 4 * in_short : in_short);
}

static void snapshot_test_free_slice(struct slice slice) { free((void *)(uintptr_t)slice.data); }

/* What the saved states had in them: a test of random states is worth what these say. */
struct snapshot_test_seen {
    uint64_t snapshots, bytes, open_panels, open_pools, verdicts, sheets, spoilt, openings;
    uint64_t families_open, families_closed, challenges, apart, enhanced, sealed, alarms, proven, late_challenges;
    uint64_t epochs, vacant, proposals, reopened;
};

static void look(const struct world *world, struct snapshot_test_seen *seen) {
    const struct machine *machine = world->machine;
    seen->snapshots++;
    seen->bytes += machine_snapshot_bytes(machine);
    for (uint32_t i = 0; i < machine->registry.count; i++) {
        const struct question_entry *entry = &machine->registry.entries[i];
        bool is_open = entry->question != NULL;
        bool is_panel = is_open && question_is_panel(question_parameters(entry->question));
        seen->open_panels += is_panel && question_counts(entry->question).open > 0;
        seen->open_pools += is_open && !is_panel && question_counts(entry->question).retracted > 0;
        seen->verdicts += !is_open;
        seen->sheets += entry->opinions != NULL;
        seen->spoilt += entry->is_spoilt;
        seen->openings += entry->opening != OPENING_NONE;
    }
    for (uint32_t i = 0; i < machine->families.count; i++) {
        seen->families_open += !machine->families.families[i].is_closed;
        seen->families_closed += machine->families.families[i].is_closed;
    }
    seen->challenges += machine->challenge.height != 0;
    seen->late_challenges += machine->challenge.height > machine->snapshot.height && machine->snapshot.height > 0;
    seen->apart += threshold_compare(machine->setting.threshold, machine->genesis.threshold) > 0;
    seen->enhanced += levels_are_enhanced(machine);
    seen->alarms += machine->alarms > 0;
    seen->epochs += machine->membership.roster.epoch > 0;
    for (uint32_t m = 0; m < machine->genesis.members; m++) {
        struct standing_member standing;
        seen->vacant += !roster_has(&machine->membership.roster, m);
        seen->proposals += machine->membership.proposals[m].is_made;
        seen->reopened += seq_epoch(machine->history.lanes[m].seq) > 0;
        machine_standing(machine, m, &standing);
        seen->proven += standing.proven;
        seen->sealed += machine->history.lanes[m].is_sealed;
    }
}

static void snapshot_test_assert_same(const struct world *one, const struct world *other) {
    assert_int_equal(one->checkpoint.height, other->checkpoint.height);
    assert_int_equal(one->checkpoint.size, other->checkpoint.size);
    assert_memory_equal(one->checkpoint.root.bytes, other->checkpoint.root.bytes, HASH_BYTES);
    assert_int_equal(threshold_compare(one->checkpoint.threshold, other->checkpoint.threshold), 0);
    assert_int_equal(one->machine->setting.charged, other->machine->setting.charged);
    assert_true(machine_next_due_us(one->machine) == machine_next_due_us(other->machine));
    struct machine_counts counts[2];
    machine_counts(one->machine, &counts[0]);
    machine_counts(other->machine, &counts[1]);
    assert_memory_equal(&counts[0], &counts[1], sizeof counts[0]);
    for (uint32_t m = 0; m < machine_members(one->machine); m++) {
        struct machine_asked asked[2];
        machine_asked(one->machine, m, &asked[0]);
        machine_asked(other->machine, m, &asked[1]);
        assert_memory_equal(&asked[0], &asked[1], sizeof asked[0]);
    }
}

static void snapshot_test_assert_same_refusals(const struct world *one, const struct world *other) {
    assert_int_equal(one->refusals_count, other->refusals_count);
    for (size_t i = 0; i < one->refusals_count; i++) {
        assert_int_equal(one->refusals[i].member, other->refusals[i].member);
        assert_int_equal(one->refusals[i].item, other->refusals[i].item);
        assert_int_equal(one->refusals[i].why, other->refusals[i].why);
    }
}

static void assert_same_snapshots(const struct world *one, const struct world *other) {
    if (machine_next_roster(one->machine) != NULL) return; /* none is made between two epochs */
    struct slice first = world_save(one), second = world_save(other);
    assert_true(slice_equal(first, second));
    snapshot_test_free_slice(first);
    snapshot_test_free_slice(second);
}

/* A copy that is loaded at a random height executes along until it is replaced by another one. */
static void run_seed(uint64_t seed, uint32_t blocks, struct snapshot_test_seen *seen) {
    struct prng prng = prng_seeded(seed);
    struct genesis genesis;
    uint32_t members = 4 + (uint32_t)prng_below(&prng, 6);
    uint64_t interval = prng_chance(&prng, 1, 8) ? SNAPSHOT_INTERVAL : 1 + prng_below(&prng, 24);
    world_genesis(members, STATE_BYTES_MIN * 4, &genesis);
    if (seed % 2 == 0) genesis.rules = WORLD_PANEL_RULES;
    genesis.vacant = members > 4 ? (uint32_t)prng_below(&prng, members - 4) : 0;
    struct workload *workload = workload_new(members, seed);
    struct world *lead = world_new_with_interval(&genesis, workload->book, interval);
    lead->work = 1 + prng_below(&prng, 20000);
    machine_snapshot_after(lead->machine, lead->work);
    struct world *copy = NULL;
    for (uint32_t b = 0; b < blocks; b++) {
        workload_next(workload, lead->machine, &genesis);
        workload_execute(workload, lead);
        if (copy != NULL) {
            workload_execute(workload, copy);
            snapshot_test_assert_same(lead, copy);
            snapshot_test_assert_same_refusals(lead, copy);
        }
        if (!prng_chance(&prng, 1, 12) || machine_next_roster(lead->machine) != NULL) continue;
        enum status status;
        struct slice snapshot = world_save(lead);
        look(lead, seen);
        if (copy != NULL) {
            assert_same_snapshots(lead, copy);
            world_free(copy);
        }
        copy = world_load(lead, snapshot, &status);
        snapshot_test_free_slice(snapshot);
        assert_int_equal(status, STATUS_OK);
        snapshot_test_assert_same(lead, copy);
        assert_same_snapshots(lead, copy);
    }
    if (copy != NULL) assert_same_snapshots(lead, copy);
    if (copy != NULL) world_free(copy);
    world_free(lead);
    workload_free(workload);
}

/* The number of the first kind of state that was seen fewer than five times, or -1. */
static int snapshot_test_lacking(const struct snapshot_test_seen *seen) {
    const uint64_t kinds[] = {seen->open_panels, seen->open_pools, seen->verdicts,        seen->sheets,
                              seen->spoilt,      seen->openings,   seen->families_open,   seen->families_closed,
                              seen->challenges,  seen->apart,      seen->enhanced,        seen->sealed,
                              seen->alarms,      seen->proven,     seen->late_challenges, seen->epochs,
                              seen->vacant,      seen->proposals,  seen->reopened};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
        if (kinds[i] < 5) return (int)i;
    return -1;
}

/* Some kinds of state are rare, so further seeds follow until all were seen. A replay of a few seeds needs none. */
static void random_states_loaded_then_the_same_roots_ever_after(void **state) {
    (void)state;
    enum { BLOCKS = 110, SEEDS_MIN = 50, FURTHER_SEEDS_MAX = 350 };
    uint64_t first = number_from("SEED", 1), count = snapshot_test_count("SEEDS", SEEDS_MIN), end = first + count;
    struct snapshot_test_seen seen = {.snapshots = 0};
    for (uint64_t seed = first; seed < end || (count >= SEEDS_MIN && snapshot_test_lacking(&seen) >= 0); seed++) {
        if (seed == end + FURTHER_SEEDS_MAX) fail_msg("kind %d of state is too rare", snapshot_test_lacking(&seen));
        print_message("seed %llu\n", (unsigned long long)seed);
        run_seed(seed, seed % 20 == 0 ? 5 * BLOCKS : BLOCKS, &seen);
    }
    print_message("%llu snapshots, %llu bytes on average\n", (unsigned long long)seen.snapshots,
                  (unsigned long long)(seen.bytes / seen.snapshots));
}

/* Apart from what they take, places make no difference to any belief or weight. */
static void snapshot_test_assert_same_beliefs(const struct world *one, const struct world *other) {
    struct record_state states[2];
    world_state(one, &states[0]);
    world_state(other, &states[1]);
    assert_memory_equal(states[0].questions.bytes, states[1].questions.bytes, HASH_BYTES);
    for (uint32_t m = 0; m < machine_members(one->machine); m++)
        assert_int_equal(machine_weight(one->machine, m), machine_weight(other->machine, m));
}

/* `roomy` has had all places from the start, and `copy` is loaded anew after each growth. */
static void snapshot_test_grow(uint64_t seed, uint32_t founders, uint32_t heads) {
    struct genesis genesis, roomy_genesis;
    print_message("seed %llu\n", (unsigned long long)seed);
    world_genesis(founders, STATE_BYTES_MIN * 256, &genesis);
    genesis.rules = RULES_GROWTH;
    roomy_genesis = genesis;
    while (roomy_genesis.members < heads) roomy_genesis.members *= 2;
    if (roomy_genesis.members > MEMBERS_MAX) roomy_genesis.members = MEMBERS_MAX;
    roomy_genesis.vacant = roomy_genesis.members - founders;
    struct workload *workload = workload_new(founders, seed);
    struct world *worlds[3] = {world_new_with_interval(&genesis, workload->book, 16),
                               world_new_with_interval(&roomy_genesis, workload->book, 16)};
    const struct machine *machine = worlds[0]->machine;
    workload->is_portable = true;
    for (uint32_t loaded = founders, calm = 60; machine_heads(machine) < heads || calm > 0; calm -= calm > 0) {
        if (calm > 0)
            workload_next(workload, machine, &genesis);
        else
            workload_admit(workload, machine);
        for (int i = 0; i < 3 && worlds[i] != NULL; i++) workload_execute(workload, worlds[i]);
        snapshot_test_assert_same_beliefs(worlds[0], worlds[1]);
        if (worlds[2] != NULL) snapshot_test_assert_same(worlds[0], worlds[2]);
        if (worlds[2] != NULL)
            assert_memory_equal(&machine->accounts, &worlds[2]->machine->accounts, sizeof machine->accounts);
        const struct roster *next = machine_next_roster(machine);
        if (next != NULL && (next->members > loaded || roster_heads(next) == heads))
            calm = heads == MEMBERS_MAX ? 5 : 20;
        if (next != NULL || machine_members(machine) == loaded) continue;
        enum status status;
        struct slice snapshot = world_save(worlds[0]);
        if (worlds[2] != NULL) world_free(worlds[2]);
        worlds[2] = world_load(worlds[0], snapshot, &status);
        assert_int_equal(status, STATUS_OK);
        snapshot_test_free_slice(snapshot);
        loaded = machine_members(machine);
    }
    assert_int_equal(machine_members(machine), roomy_genesis.members);
    assert_same_snapshots(worlds[0], worlds[2]);
    for (int i = 0; i < 3; i++) world_free(worlds[i]);
    workload_free(workload);
}

static void a_grown_group_believes_what_a_roomy_one_does(void **state) {
    (void)state;
    uint64_t first = number_from("SEED", 1);
    for (uint64_t seed = first; seed < first + snapshot_test_count("SEEDS", 3); seed++)
        snapshot_test_grow(seed, 4 + (uint32_t)(seed % 3), 13);
    snapshot_test_grow(first, 5, MEMBERS_MAX);
}

/* A state with something of everything, of a height that commits to it. */
struct snapshot_test_sample {
    struct workload *workload;
    struct world *world;
    struct slice snapshot;
};

static struct snapshot_test_sample snapshot_test_sample_of(uint64_t seed, uint32_t members, uint64_t interval,
                                                           uint64_t height) {
    struct snapshot_test_sample sample = {.workload = workload_new(members, seed)};
    struct genesis genesis;
    world_genesis(members, STATE_BYTES_MIN * 4, &genesis);
    sample.world = world_new_with_interval(&genesis, sample.workload->book, interval);
    while (machine_height(sample.world->machine) < height) {
        workload_next(sample.workload, sample.world->machine, &genesis);
        workload_execute(sample.workload, sample.world);
    }
    sample.snapshot = world_save(sample.world);
    return sample;
}

static void sample_end(struct snapshot_test_sample *sample) {
    snapshot_test_free_slice(sample->snapshot);
    world_free(sample->world);
    workload_free(sample->workload);
}

static enum status load_status(const struct world *source, struct slice snapshot) {
    enum status status;
    world_free(world_load(source, snapshot, &status));
    return status;
}

static void committed_height_then_the_record_is_that_of_the_bytes(void **state) {
    (void)state;
    struct snapshot_test_sample sample = snapshot_test_sample_of(7, 5, 10, 40);
    struct record_snapshot record;
    struct record_parameters parameters;
    struct record_state in_log;
    uint8_t bytes[RECORD_PARAMETERS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct hash root, leaf;
    machine_snapshot(sample.world->machine, &record);
    assert_int_equal(record.height, 40);
    assert_int_equal(record.bytes, sample.snapshot.bytes);
    /* Below one chunk the root is the leaf of all bytes. */
    assert_true(sample.snapshot.bytes < SNAPSHOT_CHUNK_BYTES);
    merkle_leaf(sample.snapshot, &root);
    assert_memory_equal(root.bytes, record.root.bytes, HASH_BYTES);
    machine_parameters(sample.world->machine, &parameters);
    assert_memory_equal(&parameters.snapshot, &record, sizeof record);
    record_parameters_put(&writer, &parameters);
    merkle_leaf(writer_slice(&writer), &leaf);
    world_state(sample.world, &in_log);
    assert_memory_equal(in_log.parameters.bytes, leaf.bytes, HASH_BYTES);
    /* It stands until the next one. */
    workload_next(sample.workload, sample.world->machine, &sample.world->genesis);
    workload_execute(sample.workload, sample.world);
    machine_snapshot(sample.world->machine, &parameters.snapshot);
    assert_int_equal(parameters.snapshot.height, 40);
    sample_end(&sample);
}

/* Of a height that commits to it no leaf from before is ever asked for: world_load hands out none. */
static void loaded_from_a_committed_height_then_no_earlier_leaf_is_needed(void **state) {
    (void)state;
    struct snapshot_test_sample sample = snapshot_test_sample_of(11, 5, 50, 50);
    enum status status;
    struct world *copy = world_load(sample.world, sample.snapshot, &status);
    assert_int_equal(status, STATUS_OK);
    assert_int_equal(copy->leaves_count, 1);
    assert_true(copy->first_leaf > 50);
    uint32_t challenges = 0;
    for (uint32_t b = 0; b < 200; b++) {
        uint64_t before = sample.world->machine->challenge.height;
        workload_next(sample.workload, sample.world->machine, &sample.world->genesis);
        workload_execute(sample.workload, sample.world);
        workload_execute(sample.workload, copy);
        snapshot_test_assert_same(sample.world, copy);
        challenges += sample.world->machine->challenge.height > before;
    }
    assert_true(challenges >= 2);
    world_free(copy);
    sample_end(&sample);
}

/* What is loaded nevertheless is another state: at a height that commits to itself nothing is equal silently. It must be
 * one that can be gone on with. */
static void assert_refused_or_another(const struct snapshot_test_sample *sample, struct slice changed) {
    enum status status;
    struct world *copy = world_load(sample->world, changed, &status);
    if (status == STATUS_OK) {
        assert_memory_not_equal(copy->checkpoint.root.bytes, sample->world->checkpoint.root.bytes, HASH_BYTES);
        struct slice again = world_save(copy);
        assert_true(slice_equal(again, changed));
        snapshot_test_free_slice(again);
    }
    world_free(copy);
}

static void byte_changed_then_refused_or_another_root(void **state) {
    (void)state;
    uint64_t seed = number_from("SEED", 3), rounds = snapshot_test_count("ROUNDS", 1000);
    struct snapshot_test_sample sample = snapshot_test_sample_of(seed, 5, 40, 160);
    struct prng prng = prng_seeded(seed);
    uint8_t *bytes = malloc(sample.snapshot.bytes);
    print_message("seed %llu, %zu bytes\n", (unsigned long long)seed, sample.snapshot.bytes);
    assert_non_null(bytes);
    memcpy(bytes, sample.snapshot.data, sample.snapshot.bytes);
    for (uint64_t i = 0; i < rounds; i++) {
        size_t at = (size_t)prng_below(&prng, sample.snapshot.bytes);
        uint8_t change = prng_chance(&prng, 1, 2) ? (uint8_t)(1u << prng_below(&prng, 8)) : 0xff;
        bytes[at] ^= change;
        assert_refused_or_another(&sample, slice_of(bytes, sample.snapshot.bytes));
        bytes[at] ^= change;
    }
    free(bytes);
    sample_end(&sample);
}

static void vacant_place_with_a_level_then_refused(void **state) {
    (void)state;
    struct snapshot_test_sample sample = snapshot_test_sample_of(593190523, 5, 40, 160);
    struct machine *machine = sample.world->machine;
    const uint32_t vacant = member_set_next(&machine_roster(machine)->absent, 0);
    assert_true(vacant < 5);
    machine->levels[vacant] = LEVEL_DEGRADED;
    struct slice changed = world_save(sample.world);
    assert_int_equal(load_status(sample.world, changed), STATUS_BAD_VALUE);
    snapshot_test_free_slice(changed);
    sample_end(&sample);
}

static void bytes_cut_or_added_then_refused(void **state) {
    (void)state;
    struct snapshot_test_sample sample = snapshot_test_sample_of(5, 4, 30, 30);
    uint8_t *longer = calloc(1, sample.snapshot.bytes + 1);
    assert_non_null(longer);
    memcpy(longer, sample.snapshot.data, sample.snapshot.bytes);
    for (size_t bytes = 0; bytes < sample.snapshot.bytes; bytes += 1 + bytes / 64)
        assert_int_not_equal(load_status(sample.world, slice_of(longer, bytes)), STATUS_OK);
    assert_int_equal(load_status(sample.world, slice_of(longer, sample.snapshot.bytes - 1)), STATUS_TRUNCATED);
    assert_int_equal(load_status(sample.world, slice_of(longer, sample.snapshot.bytes)), STATUS_OK);
    assert_int_equal(load_status(sample.world, slice_of(longer, sample.snapshot.bytes + 1)), STATUS_TRAILING_BYTES);
    free(longer);
    sample_end(&sample);
}

static void of_another_chain_or_format_then_refused(void **state) {
    (void)state;
    struct snapshot_test_sample sample = snapshot_test_sample_of(5, 4, 30, 20),
                                other = snapshot_test_sample_of(5, 5, 30, 20);
    uint8_t *bytes = malloc(sample.snapshot.bytes);
    assert_non_null(bytes);
    memcpy(bytes, sample.snapshot.data, sample.snapshot.bytes);
    assert_int_equal(load_status(other.world, sample.snapshot), STATUS_WRONG_CHAIN);
    bytes[18]++; /* the digit of its first line */
    assert_int_equal(load_status(sample.world, slice_of(bytes, sample.snapshot.bytes)), STATUS_VERSION);
    free(bytes);
    sample_end(&sample);
    sample_end(&other);
}

/* Blocks that cost much to execute again are soon worth a snapshot, however few they are; under rules 1 they are counted alone. */
static void much_work_then_the_next_snapshot_comes_sooner(void **state) {
    (void)state;
    enum { ITEMS = 90, WORK = 1000 };
    for (uint32_t rules = 1; rules <= 2; rules++) {
        struct genesis genesis;
        struct record_snapshot record;
        struct book *book = book_new();
        world_genesis(4, STATE_BYTES_MIN, &genesis);
        genesis.rules = rules;
        struct world *world = world_new(&genesis, book);
        machine_snapshot_after(world->machine, WORK);
        for (uint64_t height = 1; height <= 30; height++) {
            struct item item = {.kind = ITEM_LEVEL};
            for (uint32_t i = 0; i < ITEMS; i++) book_item(book, &item);
            book_seal(book, 0, height * 1000, 0, NULL);
            world_block(world, book->count - 1, book->count, NULL);
            machine_snapshot(world->machine, &record);
            /* Each block is worth its items, a batch, and four signatures that make it final. */
            uint64_t each = ITEMS + (1 + 4) * SNAPSHOT_SIGNATURE, blocks = (WORK + each - 1) / each;
            assert_int_equal(record.height, rules == 1 ? 0 : height / blocks * blocks);
        }
        world_free(world);
        book_free(book);
    }
}

/* Whoever keeps snapshots, and has the pages of the earlier ones. */
enum { PAGES_MAX = 256 };
struct keeper {
    struct hash leaves[PAGES_MAX];
    uint8_t (*pages)[SNAPSHOT_CHUNK_BYTES];
    uint32_t count;
    uint32_t fresh; /* of the last snapshot */
    struct writer all;
};

static void snapshot_test_keep_chunk(void *context, struct slice chunk) {
    struct keeper *keeper = context;
    writer_put(&keeper->all, chunk.data, chunk.bytes);
}

static uint32_t snapshot_test_find_page(const struct keeper *keeper, const struct hash *leaf) {
    uint32_t i = 0;
    while (i < keeper->count && !hash_equal(&keeper->leaves[i], leaf)) i++;
    return i;
}

static void snapshot_test_share_page(void *context, const struct hash *leaf) {
    struct keeper *keeper = context;
    uint32_t i = snapshot_test_find_page(keeper, leaf);
    assert_true(i < keeper->count);
    writer_put(&keeper->all, keeper->pages[i], SNAPSHOT_CHUNK_BYTES);
}

static bool snapshot_test_keep_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes) {
    struct keeper *keeper = context;
    struct hash found;
    (void)height;
    if (bytes.bytes == 0) return snapshot_test_find_page(keeper, leaf) < keeper->count;
    assert_int_equal(bytes.bytes, SNAPSHOT_CHUNK_BYTES);
    assert_true(keeper->count < PAGES_MAX);
    merkle_leaf(bytes, &found);
    assert_true(hash_equal(&found, leaf));
    memcpy(keeper->pages[keeper->count], bytes.data, bytes.bytes);
    keeper->leaves[keeper->count++] = *leaf;
    keeper->fresh++;
    return true;
}

/* The snapshot that is kept piece by piece is the one that is saved in one go, and the one that the state names. */
static void assert_kept(struct keeper *keeper, const struct world *world, struct slice saved) {
    struct record_snapshot named;
    uint8_t *memory = malloc(saved.bytes);
    assert_non_null(memory);
    keeper->all = writer_of(memory, saved.bytes);
    keeper->fresh = 0;
    machine_keep(world->machine, snapshot_test_keep_chunk, snapshot_test_keep_page, snapshot_test_share_page, keeper);
    assert_int_equal(writer_status(&keeper->all), STATUS_OK);
    assert_true(slice_equal(writer_slice(&keeper->all), saved));
    machine_snapshot(world->machine, &named);
    if (named.height == machine_height(world->machine)) assert_int_equal(snapshot_check(&named, saved), STATUS_OK);
    free(memory);
}

static void fill_with_tells(struct book *book, const struct question_id questions[2], uint32_t block) {
    char name[32];
    for (uint32_t i = 0; i < 800; i++) {
        snprintf(name, sizeof name, "seen %u, %u", block, i / 2);
        struct item item = make_tell(questions[i % 2], name, (int64_t)i * 1000);
        book_item(book, &item);
    }
}

/* Two questions that stay open, a panel and a pool, with more told about them than fits a page; now and then something old is taken back. */
static void much_told_then_what_is_old_is_written_once(void **state) {
    (void)state;
    enum { BLOCKS = 40, EVERY = 4 };
    for (uint32_t rules = 1; rules <= 2; rules++) {
        struct genesis genesis;
        struct question_id questions[2];
        struct keeper *keeper = calloc(1, sizeof *keeper);
        struct book *book = book_new();
        assert_non_null(keeper);
        keeper->pages = malloc(PAGES_MAX * sizeof *keeper->pages);
        assert_non_null(keeper->pages);
        world_genesis(4, STATE_BYTES_MIN * 64, &genesis);
        genesis.rules = rules;
        struct world *lead = world_new_with_interval(&genesis, book, EVERY), *copy = NULL;
        for (int i = 0; i < 2; i++) {
            struct item ask = make_ask("much", 2, i == 0 ? MODE_PANEL : MODE_POOL);
            ask.ask.decide_at = PARAMETER_LIMIT_QUANTA;
            questions[i] = book_item_of(book, 0, &ask);
        }
        book_seal(book, 0, 1000000, 0, NULL);
        world_block(lead, 0, 1, NULL);
        for (uint32_t block = 1; block <= BLOCKS; block++) {
            enum status status;
            fill_with_tells(book, questions, block);
            struct item back = make_retract(questions[1], "seen 2, 3");
            if (block == BLOCKS / 2) book_item(book, &back);
            book_seal(book, block == BLOCKS / 2 ? 2 : block % 4, 1000000 + block * 1000, 0, NULL);
            world_block(lead, book->count - 1, book->count, NULL);
            if (copy != NULL) world_block(copy, book->count - 1, book->count, NULL);
            if (copy != NULL) snapshot_test_assert_same(lead, copy);
            struct slice saved = world_save(lead);
            assert_kept(keeper, lead, saved);
            if (rules == 1) assert_int_equal(keeper->count, 0);
            /* One page of each question is full from time to time; what was taken back changes one. */
            if (rules > 1) assert_in_range(keeper->fresh, 0, 3);
            if (block % 7 == 0) {
                if (copy != NULL) world_free(copy);
                copy = world_load(lead, saved, &status);
                assert_int_equal(status, STATUS_OK);
                assert_same_snapshots(lead, copy);
            }
            snapshot_test_free_slice(saved);
        }
        if (rules > 1) assert_true(keeper->count > 2 * BLOCKS * 400 / 1985);
        world_free(copy);
        world_free(lead);
        book_free(book);
        free(keeper->pages);
        free(keeper);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_grown_group_believes_what_a_roomy_one_does),
        cmocka_unit_test(much_told_then_what_is_old_is_written_once),
        cmocka_unit_test(much_work_then_the_next_snapshot_comes_sooner),
        cmocka_unit_test(committed_height_then_the_record_is_that_of_the_bytes),
        cmocka_unit_test(loaded_from_a_committed_height_then_no_earlier_leaf_is_needed),
        cmocka_unit_test(vacant_place_with_a_level_then_refused),
        cmocka_unit_test(bytes_cut_or_added_then_refused),
        cmocka_unit_test(of_another_chain_or_format_then_refused),
        cmocka_unit_test(byte_changed_then_refused_or_another_root),
        cmocka_unit_test(random_states_loaded_then_the_same_roots_ever_after),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

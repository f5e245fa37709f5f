/* Successors: what a chain that can't go on knew is known in the one after it, and that one goes on by itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "machine/state.h"
#include "workload.h"

static void refound_test_free_slice(struct slice slice) { free((void *)(uintptr_t)slice.data); }

/* A chain of random blocks, which may have had other members, and what came of it. */
struct refound_test_past {
    struct workload *workload;
    struct world *world;
    struct genesis heir;
    struct slice state;
};

/* With `ends_epoch` it goes on to the next block that decides who the members are then. */
static struct refound_test_past past_to(uint64_t seed, uint32_t blocks, bool ends_epoch) {
    struct refound_test_past past = {.workload = workload_new(7, seed)};
    struct genesis genesis;
    world_genesis(7, STATE_BYTES_MIN * 4, &genesis);
    genesis.rules = 1 + (uint32_t)(seed % RULES_NEWEST);
    past.world = world_new_with_interval(&genesis, past.workload->book, 20);
    for (uint32_t b = 0; b < blocks || (ends_epoch && machine_next_roster(past.world->machine) == NULL); b++) {
        workload_next(past.workload, past.world->machine, &genesis);
        workload_execute(past.workload, past.world);
    }
    machine_heir(past.world->machine, &past.heir);
    assert_int_equal(past.heir.rules, RULES_NEWEST);
    return past;
}

static struct refound_test_past past_of(uint64_t seed, uint32_t blocks) { return past_to(seed, blocks, false); }

/* The machine of the past is good for nothing else afterwards. */
static void end_chain(struct refound_test_past *past) {
    machine_refound(past->world->machine, &past->heir);
    past->state = world_save(past->world);
    struct record_snapshot record = snapshot_record_of(past->state, past->heir.after.height);
    past->heir.after.state_bytes = record.bytes;
    past->heir.after.state = record.root;
    assert_int_equal(genesis_valid(&past->heir), STATUS_OK);
}

static void past_end(struct refound_test_past *past) {
    refound_test_free_slice(past->state);
    world_free(past->world);
    workload_free(past->workload);
}

static struct world *successor_of(const struct refound_test_past *past, const struct book *book) {
    struct world *world = world_new_with_interval(&past->heir, book, 20);
    assert_int_equal(machine_found(world->machine, past->state), STATUS_OK);
    machine_checkpoint(world->machine, &world->checkpoint);
    world->first_leaf = machine_challenge_from(world->machine);
    world_keep_state(world);
    return world;
}

/* What it says of each question: its record, which names the evidence that counts. */
static struct hash *beliefs_of(const struct machine *machine) {
    struct hash *beliefs = calloc(machine->registry.count + 1, sizeof *beliefs);
    assert_non_null(beliefs);
    for (uint32_t i = 0; i < machine->registry.count; i++)
        merkle_leaf(slice_of(machine->registry.entries[i].record, machine->registry.entries[i].record_bytes),
                    &beliefs[i]);
    return beliefs;
}

static void state_taken_over_then_what_was_known_is_known(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct refound_test_past past = past_of(seed, 90);
        struct merkle_frontier log = past.world->machine->log;
        uint64_t now_us = machine_time_us(past.world->machine);
        uint32_t questions = past.world->machine->registry.count;
        struct hash *before = beliefs_of(past.world->machine);
        uint32_t reputations[7];
        for (uint32_t m = 0; m < 7; m++) reputations[m] = machine_member(past.world->machine, m).reputation;
        end_chain(&past);
        struct world *world = successor_of(&past, past.workload->book);
        const struct machine *machine = world->machine;
        struct hash *after = beliefs_of(machine);
        assert_true(questions > 10 && machine->registry.count == questions);
        assert_memory_equal(before, after, questions * sizeof *before);
        for (uint32_t m = 0; m < 7; m++) assert_int_equal(machine_member(machine, m).reputation, reputations[m]);
        assert_int_equal(machine_height(machine), 91);
        assert_true(machine_time_us(machine) == now_us);
        assert_int_equal(machine_roster(machine)->epoch, 0);
        assert_int_equal(machine_roster(machine)->rules, past.heir.rules);
        /* The log goes on: with the genesis of the successor, then with its first state. */
        struct hash leaf, root;
        uint8_t bytes[GENESIS_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        genesis_put(&writer, &past.heir);
        merkle_leaf(writer_slice(&writer), &leaf);
        merkle_append(&log, &leaf);
        merkle_leaf(slice_of(machine->state_record, machine->state_bytes), &leaf);
        merkle_append(&log, &leaf);
        merkle_frontier_root(&log, &root);
        assert_true(hash_equal(&root, &world->checkpoint.root) && log.count == world->checkpoint.size);
        free(before);
        free(after);
        world_free(world);
        past_end(&past);
    }
}

static void refound_test_assert_same(const struct world *one, const struct world *other) {
    assert_int_equal(one->checkpoint.size, other->checkpoint.size);
    assert_memory_equal(one->checkpoint.root.bytes, other->checkpoint.root.bytes, HASH_BYTES);
}

/* The first member but one, when there are enough of them. */
static bool leave_out(struct genesis *heir) {
    uint32_t count = 0, second = 0;
    for (uint32_t m = 0; m < heir->members; m++)
        if (genesis_has(heir, m) && ++count == 2) second = m;
    if (count <= MEMBERS_MIN) return false;
    memset(heir->member_names[second], 0, sizeof heir->member_names[second]);
    memset(heir->keys[second], 0, KEY_BYTES);
    return true;
}

/* One founded it, the other began with its first snapshot, as a member does that starts again. */
static void successor_then_goes_on_and_so_does_who_loads_its_first_state(void **state) {
    (void)state;
    uint32_t left_out = 0;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct refound_test_past past = past_of(seed, 60);
        left_out += seed % 2 == 0 && leave_out(&past.heir);
        end_chain(&past);
        struct workload *workload = workload_new(7, 100 + seed);
        workload->now_us = machine_time_us(past.world->machine) + 1;
        struct world *founded = successor_of(&past, workload->book);
        enum status status;
        struct slice first = world_save(founded);
        struct record_snapshot record = snapshot_record_of(first, machine_height(founded->machine)), named;
        machine_snapshot(founded->machine, &named);
        assert_true(record_snapshot_equal(&record, &named));
        struct world *loaded = world_load(founded, first, &status);
        assert_int_equal(status, STATUS_OK);
        refound_test_assert_same(founded, loaded);
        for (uint32_t b = 0; b < 60; b++) {
            workload_next(workload, founded->machine, &past.heir);
            workload_execute(workload, founded);
            workload_execute(workload, loaded);
            refound_test_assert_same(founded, loaded);
        }
        refound_test_free_slice(first);
        world_free(loaded);
        world_free(founded);
        workload_free(workload);
        past_end(&past);
    }
    assert_true(left_out > 2);
}

static void epoch_had_just_ended_then_the_next_members_go_on(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        struct refound_test_past past = past_to(seed, 30, true);
        struct roster next = *machine_next_roster(past.world->machine), first;
        end_chain(&past);
        struct world *world = successor_of(&past, past.workload->book);
        first = *machine_roster(world->machine);
        assert_memory_equal(&first.absent, &next.absent, sizeof first.absent);
        assert_memory_equal(first.names, next.names, sizeof first.names);
        assert_memory_equal(first.keys, next.keys, sizeof first.keys);
        for (uint32_t m = 0; m < 7; m++)
            assert_int_equal(machine_weight(world->machine, m) > 0,
                             roster_has(&next, m) && machine_member(world->machine, m).proof == 0);
        world_free(world);
        past_end(&past);
    }
}

static void founding_state_that_is_not_the_one_of_the_genesis_then_refused(void **state) {
    (void)state;
    struct refound_test_past past = past_of(3, 40);
    end_chain(&past);
    struct genesis others[] = {past.heir, past.heir, past.heir, past.heir};
    const enum status expected[] = {STATUS_BAD_HASH, STATUS_TRUNCATED, STATUS_CONFLICT, STATUS_NOT_FOUND};
    others[0].after.state.bytes[5] ^= 1;
    others[1].after.state_bytes++;
    others[2].after.height++;
    world_genesis(7, STATE_BYTES_MIN * 4, &others[3]);
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        struct world *world = world_new(&others[i], past.workload->book);
        assert_int_equal(machine_found(world->machine, past.state), expected[i]);
        world_free(world);
    }
    past_end(&past);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(state_taken_over_then_what_was_known_is_known),
        cmocka_unit_test(successor_then_goes_on_and_so_does_who_loads_its_first_state),
        cmocka_unit_test(epoch_had_just_ended_then_the_next_members_go_on),
        cmocka_unit_test(founding_state_that_is_not_the_one_of_the_genesis_then_refused),
    };
    return cmocka_run_group_tests_name("refound", tests, NULL, NULL);
}

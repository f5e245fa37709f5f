#include "stage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "machine/state.h"

static struct stage stage_of(uint32_t rules, uint32_t members, uint32_t vacant) {
    struct genesis genesis;
    struct stage stage = {.book = book_new(), .now_us = 1000};
    world_genesis(members, STATE_BYTES_MIN * 4, &genesis);
    genesis.members += vacant;
    genesis.vacant += vacant;
    genesis.rules = rules;
    stage.world = world_new_with_interval(&genesis, stage.book, SNAPSHOT_INTERVAL);
    return stage;
}

struct stage stage_new(uint32_t members) {
    return stage_of(RULES_NEWEST, members, 0);
}
struct stage stage_under(uint32_t rules, uint32_t members) {
    return stage_of(rules, members, 0);
}
struct stage stage_with_vacant(uint32_t members, uint32_t vacant) {
    return stage_of(RULES_NEWEST, members, vacant);
}

void stage_end(struct stage *stage) {
    world_free(stage->world);
    book_free(stage->book);
}

struct machine *machine_of(const struct stage *stage) {
    return stage->world->machine;
}

enum status stage_say(struct stage *stage, uint32_t member, struct item item, struct question_id *ret_id) {
    book_turn(stage->book, machine_of(stage));
    struct question_id id = book_item_of(stage->book, member, &item);
    book_seal(stage->book, member, stage->now_us++, 0, NULL);
    world_block(stage->world, stage->book->count - 1, stage->book->count, NULL);
    if (ret_id != NULL) *ret_id = id;
    return world_last_refusal(stage->world);
}

void empty_block(struct stage *stage, uint32_t member) {
    book_turn(stage->book, machine_of(stage));
    book_seal(stage->book, member, stage->now_us++, 0, NULL);
    world_block(stage->world, stage->book->count - 1, stage->book->count, NULL);
}

void empty_blocks_until(struct stage *stage, uint64_t height) {
    while (machine_height(machine_of(stage)) < height) empty_block(stage, 0);
}

void stage_wait(struct stage *stage, uint64_t us) {
    size_t first = stage->book->count;
    book_turn(stage->book, machine_of(stage));
    stage->now_us += us;
    for (uint32_t m = 0; m < machine_heads(machine_of(stage)); m++) book_seal(stage->book, m, stage->now_us, 0, NULL);
    stage->now_us++;
    world_block(stage->world, first, stage->book->count, NULL);
}

void stage_check_snapshot(struct stage *stage, uint64_t wait_us) {
    struct slice saved = world_save(stage->world);
    enum status status;
    struct world *twin = world_load(stage->world, saved, &status);
    size_t first = stage->book->count;
    assert_int_equal(status, STATUS_OK);
    assert_true(checkpoint_equal(&twin->checkpoint, &stage->world->checkpoint));
    assert_int_equal(twin->machine->setting.charged, machine_of(stage)->setting.charged);
    assert_memory_equal(&twin->machine->accounts, &machine_of(stage)->accounts, sizeof(struct accounts));
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!topic_table_has(&twin->machine->topics, slot)) continue;
        const struct budgets *kept = &machine_of(stage)->topics.slots[slot].budgets;
        assert_int_equal(memcmp(&twin->machine->topics.slots[slot].budgets, kept, sizeof *kept), 0);
    }
    assert_int_equal(twin->machine->pool.live, machine_of(stage)->pool.live);
    stage_wait(stage, wait_us);
    world_block(twin, first, stage->book->count, NULL);
    assert_true(checkpoint_equal(&twin->checkpoint, &stage->world->checkpoint));
    world_free(twin);
    free((void *)(uintptr_t)saved.data);
}

uint32_t stage_damage_snapshot(struct stage *stage, struct prng *prng, size_t last_bytes) {
    uint32_t refused = 0;
    struct slice saved = world_save(stage->world);
    uint8_t *bytes = (uint8_t *)(uintptr_t)saved.data;
    book_seal(stage->book, 0, stage->now_us, 0, NULL);
    for (size_t at = saved.bytes - last_bytes; at < saved.bytes; at++) {
        uint8_t flip = (uint8_t)(1u << prng_below(prng, 8));
        enum status status;
        bytes[at] ^= flip;
        struct world *world = world_load(stage->world, saved, &status);
        if (status == STATUS_OK) world_block(world, stage->book->count - 1, stage->book->count, NULL);
        refused += status != STATUS_OK;
        world_free(world);
        bytes[at] ^= flip;
    }
    free(bytes);
    return refused;
}

/* Stage: a world with its own book and a clock that moves on with each batch, for tests that go block by block. */
#ifndef STAGE_H
#define STAGE_H

#include "base/prng.h"
#include "world.h"

struct stage {
    struct book *book;
    struct world *world;
    uint64_t now_us;
};

struct stage stage_new(uint32_t members);
struct stage stage_under(uint32_t rules, uint32_t members);
/* The same with this many vacant places behind them. */
struct stage stage_with_vacant(uint32_t members, uint32_t vacant);
void stage_end(struct stage *stage);
struct machine *machine_of(const struct stage *stage);
/* One item of one member, as a block of its own; the status with which it was refused, or STATUS_OK. `ret_id`, the id of
 * the question that it asks, may be NULL. */
enum status stage_say(struct stage *stage, uint32_t member, struct item item, struct question_id *ret_id);
/* A block with an empty batch of `member`. */
void empty_block(struct stage *stage, uint32_t member);
/* Blocks with empty batches of member 0 until the machine is at `height`. */
void empty_blocks_until(struct stage *stage, uint64_t height);
/* One block in which every member tells the time. */
void stage_wait(struct stage *stage, uint64_t us);
/* A machine that loads the snapshot has the same root, charge and accounts, and the same root after such a block. */
void stage_check_snapshot(struct stage *stage, uint64_t wait_us);
/* Flips a bit in each of the snapshot's last bytes in turn, and executes a block in what still loads. Returns how many
 * did not. */
uint32_t stage_damage_snapshot(struct stage *stage, struct prng *prng, size_t last_bytes);

static inline struct standing_member stage_standing_of(const struct stage *stage, uint32_t member) {
    struct standing_member standing;
    machine_standing(machine_of(stage), member, &standing);
    return standing;
}

static inline uint32_t stage_weight_of(const struct stage *stage, uint32_t member) {
    return machine_weight(machine_of(stage), member);
}

#endif

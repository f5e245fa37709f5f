/* One real member's replica and ledger, without a network: the benchmark signs for the other three of a group of four. */
#ifndef BENCH_HISTORY_H
#define BENCH_HISTORY_H

#include "home/config.h"
#include "ledger/retention.h"
#include "replica/replica.h"
#include "wire/frame.h"

enum { HISTORY_MEMBERS = 4 };

/* Set `wall_us` before each block; it should stay in the past, so that no clock is ahead when the member starts. */
struct bench_history {
    struct node_config *configs[HISTORY_MEMBERS]; /* all keys are here */
    struct ledger *ledger;
    struct replica *replica;
    void *memory;
    size_t memory_bytes;
    struct retention retention;
    uint64_t wall_us;
    uint64_t mono_us;
    struct block block; /* the newest */
    struct hash hash;
    struct tip tips[HISTORY_MEMBERS];
    uint8_t body[BATCH_BYTES_MAX];
    uint8_t frame[FRAME_BYTES_MAX];
    struct frame out;
};

/* Makes the group in `directory`, with that budget, and opens its first member. `h` must be zeroed. */
void history_open(struct bench_history *h, char *credimus, char *directory, uint64_t state_bytes);
void history_close(struct bench_history *h);
/* The next batch of a lane, for the next block. Members come in ascending order. */
void history_say(struct bench_history *h, uint32_t member, uint32_t items, struct slice body);
/* Executes and certifies the block, takes a step of retention, and commits. */
void history_end_block(struct bench_history *h);
/* Starts the first member three times, and prints when it was up and what it had used by then. */
void history_time_starts(char *credimus, const char *directory);

#endif

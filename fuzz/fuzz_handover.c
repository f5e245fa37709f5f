/* Fuzz target: a handover whose form is accepted is written again byte for byte, and so is a file of them that leads
 * anywhere; from the genesis of the vectors (tests/vectors/formats), of which the seeds are. Two histories, with a zero between
 * them, fork only with a proof that verifies. */
#include "fuzz_wire.h"
#include "handover_genesis.h"
#include "wire/history.h"

static void take_one(struct slice input) {
    struct handover handover;
    if (handover_read(input, &handover) != STATUS_OK) return;
    struct writer writer = writer_for(input.bytes);
    handover_put(&writer, &handover);
    require_same(&writer, input);
}

static void take_histories(struct slice input, const struct hash *chain, const struct roster *founders) {
    static struct history_fork fork, again;
    const uint8_t *zero = input.bytes > 0 ? memchr(input.data, 0, input.bytes) : NULL;
    size_t at = zero != NULL ? (size_t)(zero - input.data) : input.bytes;
    const struct history ours = history_of(slice_of(input.data, at));
    const struct history theirs = zero != NULL ? history_of(slice_of(zero + 1, input.bytes - at - 1)) : ours;
    require(!history_find_fork(chain, founders, &ours, &ours, &fork));
    if (history_fork_read(input, chain, founders, &fork) != STATUS_OK &&
        !history_find_fork(chain, founders, &ours, &theirs, &fork))
        return;
    struct writer writer = writer_for(input.bytes + HISTORY_FORK_BYTES);
    history_fork_put(&writer, &fork);
    require(history_fork_read(writer_slice(&writer), chain, founders, &again) == STATUS_OK);
    free(writer.data);
}

static void take_file(struct slice input) {
    static uint8_t scratch[HANDOVER_BYTES_MAX];
    static struct genesis genesis;
    static struct roster roster;
    struct hash chain;
    uint64_t lines;
    enum status read = genesis_read(slice_of(handover_genesis, sizeof handover_genesis), &genesis);
    require(read == STATUS_OK);
    genesis_chain(&genesis, &chain);
    roster_of(&genesis, &roster);
    take_histories(input, &chain, &roster);
    enum status status = handover_file_follow(input, &chain, scratch, &roster, &lines);
    if (status == STATUS_OK) require(roster.epoch == lines);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct slice input = slice_of(data, bytes);
    take_one(input);
    take_file(input);
    return 0;
}

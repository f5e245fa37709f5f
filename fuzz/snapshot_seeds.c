/* Writes the seeds of fuzz_snapshot again, after a change of the format: states of the random workload of the machine's
 * tests, of a few heights.
 *
 * usage: snapshot_seeds FOLDER      the folder of the target's seeds (fuzz/corpus/fuzz_snapshot) */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../tests/unit/engine/machine/workload.h"
#include "snapshot_genesis.h"

static void snapshot_seeds_write_seed(const char *folder, uint64_t height, struct slice seed) {
    char path[512];
    (void)snprintf(path, sizeof path, "%s/height-%03u", folder, (unsigned)height);
    FILE *file = fopen(path, "wb");
    bool written = file != NULL && fwrite(seed.data, 1, seed.bytes, file) == seed.bytes;
    if (file == NULL || fclose(file) != 0 || !written) {
        perror(path);
        exit(EXIT_FAILURE);
    }
}

/* In each trimmed mode a question that is decided, and one that is open until a deadline. All in the first block. */
static void snapshot_seeds_ask_trimmed(struct book *book, struct world *world) {
    struct question_id ids[4];
    for (uint32_t i = 0; i < 4; i++) {
        struct item item = make_ask("trimmed", 2, i % 2 ? MODE_MEDIAN : MODE_INDEPENDENT);
        item.ask.cap = 0;
        item.ask.window_us = 0;
        item.ask.deadline_us = i < 2 ? 0 : 3600000000;
        ids[i] = book_item_of(book, 0, &item);
    }
    for (uint32_t m = 0; m < SNAPSHOT_SEED_MEMBERS; m++) {
        for (uint32_t i = 0; i < 4; i++) {
            const struct item item = make_tell(ids[i], "seen", (i < 2 ? 9 : 1 - (int64_t)m) * QUANTA_PER_NAT);
            book_item(book, &item);
        }
        book_seal(book, m, 1, 0, NULL);
    }
    world_block(world, 0, book->count, NULL);
}

int main(int argc, char **argv) {
    static const uint64_t heights[] = {1, 3, 8, 13, 32, 64};
    struct genesis genesis;
    if (argc != 2) return EXIT_FAILURE;
    snapshot_genesis(&genesis);
    struct workload *workload = workload_new(SNAPSHOT_SEED_MEMBERS, 20261122);
    struct world *world = world_new_with_interval(&genesis, workload->book, SNAPSHOT_SEED_INTERVAL);
    snapshot_seeds_ask_trimmed(workload->book, world);
    for (size_t i = 0; i < sizeof heights / sizeof heights[0]; i++) {
        while (machine_height(world->machine) < heights[i]) {
            workload_next(workload, world->machine, &genesis);
            workload_execute(workload, world);
        }
        struct slice seed = world_save(world);
        snapshot_seeds_write_seed(argv[1], heights[i], seed);
        free((void *)(uintptr_t)seed.data);
    }
    world_free(world);
    workload_free(workload);
    return EXIT_SUCCESS;
}

/* A short simulated run with the improviser (sim/attacks/improviser.h). The first byte chooses the world, the next two
 * its seed, and each further one shifts one of the liar's choices. No checker may fire. */
#include "base/rules.h"
#include "cmd/try/memory_disk.h"
#include "require.h"
#include "sim/sim.h"

enum {
    WORLD_CHANGES = 1,
    WORLD_VACANCY = 2,
    WORLD_UPGRADE = 4,
    WORLD_FAULTS = 8,
    WORLD_ACCIDENTS = 16,
    WORLD_EXTERNAL = 32
};
enum { HEAD_BYTES = 3 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size < HEAD_BYTES) return 0;
    struct sim_report report;
    struct sim_config config = {.members = MEMBERS_MIN,
                                .seed = (uint64_t)data[1] << 8 | data[2],
                                .submit_every_us = 500000,
                                .byzantine = 1,
                                .attack = "improviser",
                                .choices = slice_of(data + HEAD_BYTES, size - HEAD_BYTES),
                                .has_topics = true,
                                .prunes = true,
                                .is_external = (data[0] & WORLD_EXTERNAL) != 0,
                                .upgrades = (data[0] & WORLD_UPGRADE) != 0,
                                .run_us = 3000000};
    if (data[0] & WORLD_CHANGES) config.changes = 200;
    if (data[0] & WORLD_VACANCY) config.members += ++config.vacant;
    if (data[0] & WORLD_UPGRADE) config.rules = RULES_NEWEST - 1;
    if (data[0] & WORLD_FAULTS) config.faults.per_minute = 40;
    if (data[0] & WORLD_ACCIDENTS) config.accidents = 20;
    bool is_good = sim_run(&config, memory_disk(), &report);
    if (!is_good) fprintf(stderr, "%s: %s\n", report.violation, report.detail);
    require(is_good);
    return 0;
}

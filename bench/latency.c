/* The virtual time from a report to its certificate at the member that made it, among the simulator's five regions
 * (bench/README.md).
 *
 * The floor is five message delays: batch, proposal, notarize votes, finalize votes and attestations. It is computed for
 * each report from the mean delays, with the leader whose turn it was, and with no waiting anywhere. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/try/memory_disk.h"
#include "sim/world.h"

enum { REPORTS = 200, STEP_US = 500, MESSAGE_DELAYS = 5 };

static int latency_compare(const void *a, const void *b) {
    uint64_t first = *(const uint64_t *)a, second = *(const uint64_t *)b;
    return (first > second) - (first < second);
}

/* Each member sends at its time in `at_us`, which becomes the time at which it has heard a quorum. */
static void latency_exchange(uint64_t at_us[MEMBERS_MAX], uint32_t members) {
    uint64_t heard_us[MEMBERS_MAX], arrivals_us[MEMBERS_MAX];
    for (uint32_t to = 0; to < members; to++) {
        for (uint32_t from = 0; from < members; from++) arrivals_us[from] = at_us[from] + sim_mean_way_us(from, to);
        qsort(arrivals_us, members, sizeof *arrivals_us, latency_compare);
        heard_us[to] = arrivals_us[quorum_size(members, THRESHOLD_DEFAULT) - 1];
    }
    memcpy(at_us, heard_us, members * sizeof *at_us);
}

static uint64_t latency_floor_us(uint32_t members, uint32_t reporter, uint32_t leader) {
    uint64_t at_us[MEMBERS_MAX];
    for (uint32_t m = 0; m < members; m++)
        at_us[m] =
            num_max_u64(sim_mean_way_us(reporter, leader) + sim_mean_way_us(leader, m), sim_mean_way_us(reporter, m));
    for (int round = 2; round < MESSAGE_DELAYS; round++) latency_exchange(at_us, members);
    return at_us[reporter];
}

static struct replica_status latency_status(struct sim *sim, uint32_t member) {
    struct replica_status status;
    replica_status(sim_replica(sim, member), &status);
    return status;
}

static void latency_run(struct sim *sim, uint64_t us) {
    bool is_sound = sim_run_until(sim, sim_now(sim) + us);
    CHECK(is_sound);
}

/* In a busy group, the newest question may have ended or not have arrived yet. */
static void latency_report(struct sim *sim, uint32_t member, uint32_t number) {
    char observation[32];
    (void)snprintf(observation, sizeof observation, "report %u", number);
    while (sim_tell(sim, member, observation, 1) != STATUS_OK) latency_run(sim, 100000);
}

static uint64_t latency_until_certified(struct sim *sim, uint32_t member) {
    struct replica_lane lane;
    uint64_t began_us = sim_now(sim);
    latency_run(sim, STEP_US);
    replica_lane(sim_replica(sim, member), member, &lane);
    for (uint64_t seq = lane.tip.seq; lane.committed_seq < seq; latency_run(sim, STEP_US))
        replica_lane(sim_replica(sim, member), member, &lane);
    uint64_t height = latency_status(sim, member).checkpoint.height;
    while (latency_status(sim, member).certified_height < height) latency_run(sim, STEP_US);
    return sim_now(sim) - began_us;
}

static void latency_print(uint64_t times_us[REPORTS]) {
    qsort(times_us, REPORTS, sizeof *times_us, latency_compare);
    const size_t middle = REPORTS / 2, tenth = REPORTS / 10;
    (void)printf(" %.0f (%.0f to %.0f) |", (double)times_us[middle] / 1000, (double)times_us[tenth] / 1000,
                 (double)times_us[REPORTS - 1 - tenth] / 1000);
}

static void latency_measure(uint32_t members, enum sim_network network, uint64_t every_us) {
    const struct sim_config config = {.members = members, .seed = 1, .network = network, .submit_every_us = every_us};
    uint64_t times_us[REPORTS], floors_us[REPORTS], excesses_us[REPORTS];
    struct prng prng = prng_seeded(config.seed);
    struct sim *sim = sim_open(&config, memory_disk());
    for (uint32_t i = 0; i < REPORTS; i++) {
        uint32_t member = (uint32_t)prng_below(&prng, members);
        if (i % 20 == 0) {
            char title[32];
            (void)snprintf(title, sizeof title, "question %u", i);
            enum status asked = sim_ask(sim, 0, title, 0);
            CHECK(asked == STATUS_OK || asked == STATUS_QUESTION_EXISTS); /* it draws one of a few subjects */
            latency_run(sim, 10000000);
        }
        latency_run(sim, 1000000 + prng_below(&prng, 1000000));
        latency_report(sim, member, i);
        floors_us[i] = latency_floor_us(members, member, sim_leader(sim, 0, latency_status(sim, member).view));
        times_us[i] = latency_until_certified(sim, member);
        excesses_us[i] = times_us[i] - num_min_u64(times_us[i], floors_us[i]);
    }
    sim_close(sim);
    (void)printf("| %u | %s | %s |", members, every_us > 0 ? "busy" : "idle", network == NETWORK_WAN ? "yes" : "no");
    latency_print(times_us);
    latency_print(floors_us);
    latency_print(excesses_us);
    (void)printf("\n");
    (void)fflush(stdout);
}

int main(void) {
    (void)printf(
        "| members | group | congestion | report to certificate, ms | %d message delays, ms | excess, ms |\n",
        MESSAGE_DELAYS);
    (void)printf("|---|---|---|---|---|---|\n");
    for (uint32_t members = 4; members <= 16; members *= 4) {
        latency_measure(members, NETWORK_CALM_WAN, 0);
        latency_measure(members, NETWORK_WAN, 0);
        latency_measure(members, NETWORK_WAN, UINT64_C(250000) * members);
    }
    return 0;
}

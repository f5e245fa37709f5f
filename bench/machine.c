/* The machine on one core: reports a second through the execution of blocks, all detectors on, beside the same reports
 * handed to the question alone.
 *     bench/machine [MEMBERS [REPORTS [QUESTIONS [BLOCKS]]]]     default 16 members, a million reports, one question
 * A block has a batch of each member, a batch 500 tells of two hypotheses. What is timed is the execution of blocks, from
 * encoded items to the checkpoint; making the items is not. The last tenth against the first shows whether a report
 * costs more as history grows. It does so in pools and trimmed questions, whose evidence stays open, so
 * that the state has all of it. With several questions the tells go to one after the other. With BLOCKS the questions stand, and what was
 * told so many blocks ago counts no more. Nothing here passes or fails. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/region.h"
#include "belief/huber.h"
#include "crypto/sha256.h"
#include "lab/evidence.h"
#include "lab/group.h"
#include "machine/state.h"
#include "measure.h"

enum { TELLS = 500, TENTH = 10 };
#define POOL_BYTES (UINT64_C(1) << 32)
#define BLOCK_US   UINT64_C(1000)

/* What everybody tells about the observations of one block; the truth is a coin, so that no verdict comes. */
static void bench_machine_draw(struct prng *prng, uint32_t members, int64_t *ret_loglik) {
    for (uint32_t i = 0; i < TELLS; i++)
        evidence_draw(prng, members, 2, (uint32_t)prng_below(prng, 2), ret_loglik + (size_t)i * members * 2);
}

static void name_of(uint32_t block, uint32_t i, char ret_name[32]) {
    (void)snprintf(ret_name, 32, "sensor 7, %u", block * TELLS + i);
}

/* What a run is about. */
struct bench_machine_load {
    uint32_t members;
    uint32_t blocks;
    uint32_t questions;
    uint32_t lifetime; /* blocks; 0: questions do not stand */
    enum question_mode mode;
    struct question_id *ids;
};

static struct question_id bench_machine_ask(struct group *group, const struct bench_machine_load *load,
                                            uint32_t number) {
    struct item item = {.kind = ITEM_ASK};
    char title[32];
    (void)snprintf(title, sizeof title, "which? %u", number);
    item.ask.title = slice_of_text(title);
    item.ask.mode = load->mode;
    item.ask.about.lifetime_us = load->lifetime * BLOCK_US;
    item.ask.hypotheses_count = 2;
    item.ask.hypotheses[0] = slice_of_text("first");
    item.ask.hypotheses[1] = slice_of_text("second");
    item.ask.cap = EVIDENCE_SPREAD_QUANTA;
    item.ask.decide_at = PARAMETER_LIMIT_QUANTA;
    item.ask.window_us = load->lifetime > 0 ? BLOCK_US : 1000000;
    if (mode_is_trimmed(load->mode)) {
        item.ask.cap = 0;
        item.ask.window_us = 0;
    }
    return group_say(group, 0, &item);
}

static void bench_machine_ask_all(struct group *group, const struct bench_machine_load *load) {
    for (uint32_t q = 0; q < load->questions; q++) load->ids[q] = bench_machine_ask(group, load, q);
    group_emit_batch(group, 0, 1, false);
    group_block(group);
}

static void fill_block(struct group *group, const struct bench_machine_load *load, uint32_t block,
                       const int64_t *loglik) {
    uint32_t members = load->members;
    for (uint32_t m = 0; m < members; m++) {
        for (uint32_t i = 0; i < TELLS; i++) {
            struct item item = {.kind = ITEM_TELL};
            const int64_t *told = loglik + ((size_t)i * members + m) * 2;
            char name[32];
            name_of(block, i, name);
            item.tell.question = load->ids[(block * TELLS + i) % load->questions];
            item.tell.observation = slice_of_text(name);
            item.tell.loglik_count = 1;
            item.tell.loglik[0] = told[0] - told[1];
            (void)group_say(group, m, &item);
        }
        group_emit_batch(group, m, 2 + block * BLOCK_US + m, true);
    }
}

static void bench_machine_append(void *context, struct slice chunk) { writer_put(context, chunk.data, chunk.bytes); }

/* What a snapshot of this state costs: the hash that every member makes once an interval, the bytes for a file, and a
 * newcomer's loading. */
static void run_snapshot(const struct machine *machine) {
    const struct genesis *genesis = machine_genesis(machine);
    uint64_t size = machine_snapshot_bytes(machine);
    struct writer writer = writer_of(malloc(size), size);
    CHECK(writer.data != NULL);
    memset(writer.data, 0, size); /* its pages are there */
    struct snapshot_hasher hasher;
    snapshot_hasher_init(&hasher);
    double start = cpu_seconds();
    machine_save(machine, snapshot_hash_chunk, &hasher);
    double hashed = cpu_seconds();
    machine_save(machine, bench_machine_append, &writer);
    double saved = cpu_seconds();
    size_t bytes = machine_bytes(genesis);
    void *memory = region_take(bytes);
    CHECK(memory != NULL);
    struct machine *copy = machine_init(memory, bytes, genesis);
    double ready = cpu_seconds();
    MUST(machine_load(copy, writer_slice(&writer)));
    double loaded = cpu_seconds();
    printf("snapshot of %.1f MB          hashed in %.0f ms, saved in %.0f ms, loaded in %.0f ms\n",
           (double)size / 1e6, (hashed - start) * 1e3, (saved - hashed) * 1e3, (loaded - ready) * 1e3);
    region_give(memory, bytes);
    free(writer.data);
}

/* All of them were taken. */
static void bench_machine_check_items(const struct machine *machine, uint64_t reports) {
    uint64_t items = 0;
    for (uint64_t q = 0; q < machine_questions_count(machine); q++) {
        struct record_belief belief;
        MUST(machine_belief_at(machine, q, &belief));
        items += belief.items;
    }
    CHECK(items == reports);
}

static void run_machine(const struct bench_machine_load *load, int64_t *loglik) {
    struct prng prng = prng_seeded(1);
    struct group *group = group_new(load->members);
    const struct machine *machine = group_machine(group);
    double total = 0, first = 0, last = 0;
    bench_machine_ask_all(group, load);
    for (uint32_t b = 0; b < load->blocks; b++) {
        bench_machine_draw(&prng, load->members, loglik);
        fill_block(group, load, b, loglik);
        double start = cpu_seconds();
        group_block(group);
        double spent = cpu_seconds() - start;
        total += spent;
        if (b < load->blocks / TENTH) first += spent;
        if (b >= load->blocks - load->blocks / TENTH) last += spent;
    }
    double reports = (double)load->blocks * TELLS * load->members;
    uint32_t tenth = load->blocks / TENTH * TELLS * load->members;
    if (load->lifetime == 0) bench_machine_check_items(machine, (uint64_t)reports);
    printf("machine, %-19s %8.2f s  %6.0f ns a report  (first tenth %.0f, last tenth %.0f)\n",
           question_mode_name(load->mode), total, total / reports * 1e9, first / tenth * 1e9, last / tenth * 1e9);
    printf("state                        %8.1f MB %5.0f bytes a report\n", (double)machine->setting.charged / 1e6,
           (double)machine->setting.charged / reports);
    run_snapshot(machine);
    group_free(group);
}

/* The reference: the same reports, decoded already, to the question alone; nobody watches. */
static void run_question(uint32_t members, uint32_t blocks, int64_t *loglik) {
    struct prng prng = prng_seeded(1);
    void *memory = region_take(POOL_BYTES);
    struct pool pool;
    uint32_t weights[MEMBERS_MAX];
    struct question *question;
    struct question_parameters parameters = question_parameters_default(2, QUESTION_PANEL);
    CHECK(memory != NULL);
    pool_init(&pool, memory, POOL_BYTES);
    for (uint32_t m = 0; m < members; m++) weights[m] = HUBER_WEIGHT_ONE;
    parameters.cap = EVIDENCE_SPREAD_QUANTA;
    MUST(question_create(&pool, &parameters, 1, &question));
    struct question_context context = {
        .members = members, .heads = members, .quorum = quorum_size(members, THRESHOLD_DEFAULT), .weights = weights};
    double total = 0;
    for (uint32_t b = 0; b < blocks; b++) {
        bench_machine_draw(&prng, members, loglik);
        double start = cpu_seconds();
        for (uint32_t m = 0; m < members; m++) {
            for (uint32_t i = 0; i < TELLS; i++) {
                struct hash observation;
                char name[32];
                name_of(b, i, name);
                sha256_of(slice_of_text(name), &observation);
                struct question_evidence evidence = {.member = m,
                                                     .observation = &observation,
                                                     .loglik = loglik + ((size_t)i * members + m) * 2,
                                                     .seq = b + 1};
                MUST(question_tell(question, &pool, &context, &evidence, b + 1));
            }
        }
        total += cpu_seconds() - start;
    }
    double reports = (double)blocks * TELLS * members;
    printf("question alone, no detectors %8.2f s  %6.0f ns a report\n", total, total / reports * 1e9);
    region_give(memory, POOL_BYTES);
}

static void run_hashes(uint32_t count) {
    struct hash hash = {{1}};
    double start = cpu_seconds();
    for (uint32_t i = 0; i < count; i++) sha256_of(slice_of(hash.bytes, HASH_BYTES), &hash);
    printf("SHA-256 of 32 bytes          %8.2f s  %6.0f ns each\n", cpu_seconds() - start,
           (cpu_seconds() - start) / count * 1e9);
}

int main(int count, char **arguments) {
    uint32_t members = count > 1 ? (uint32_t)strtoul(arguments[1], NULL, 10) : 16;
    uint32_t reports = count > 2 ? (uint32_t)strtoul(arguments[2], NULL, 10) : 1000000;
    if (members < MEMBERS_MIN || members > MEMBERS_MAX || reports < TENTH * TELLS * members) return 2;
    uint32_t blocks = reports / TELLS / members;
    uint32_t questions = count > 3 ? (uint32_t)strtoul(arguments[3], NULL, 10) : 1;
    if (questions < 1 || questions > BATCH_ITEMS_MAX / 2) return 2;
    int64_t *loglik = calloc((size_t)TELLS * members * 2, sizeof *loglik);
    struct bench_machine_load load = {.members = members,
                                      .blocks = blocks,
                                      .questions = questions,
                                      .lifetime = count > 4 ? (uint32_t)strtoul(arguments[4], NULL, 10) : 0,
                                      .ids = calloc(questions, sizeof *load.ids)};
    CHECK(loglik != NULL && load.ids != NULL);
    printf("%u reports, %u members, %u blocks, %u question%s\n", blocks * TELLS * members, members, blocks, questions,
           questions == 1 ? "" : "s");
    if (load.lifetime > 0) printf("questions stand, and evidence counts for %u blocks\n", load.lifetime);
    load.mode = MODE_POOL;
    run_machine(&load, loglik);
    for (load.mode = MODE_MEDIAN; load.lifetime == 0 && load.mode <= MODE_INDEPENDENT; load.mode++)
        run_machine(&load, loglik);
    run_question(members, blocks, loglik);
    run_hashes(blocks * TELLS * members);
    free(load.ids);
    free(loglik);
    return 0;
}

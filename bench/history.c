#include "history.h"

#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "crypto/sha256.h"
#include "replica/silent.h"

enum { ROUNDS = 3 };

static void history_on_event(void *context, const struct replica_event *event) {
    (void)context;
    if (event->kind == EVENT_PEER_REFUSED || event->kind == EVENT_DIVERGED) {
        (void)fprintf(stderr, "%s\n", status_text(event->status));
        exit(1);
    }
}

static struct replica_time now_of(const struct bench_history *h) {
    return (struct replica_time){h->mono_us, h->wall_us};
}

static void hand_over(struct bench_history *h, uint32_t from) {
    struct writer writer = writer_of(h->frame, sizeof h->frame);
    frame_put(&writer, &h->out);
    CHECK(writer_status(&writer) == STATUS_OK);
    replica_on_frame(h->replica, now_of(h), from, writer_slice(&writer));
}

void history_say(struct bench_history *h, uint32_t member, uint32_t items, struct slice body) {
    struct header header = {.member = member, .seq = h->tips[member].seq + 1, .prev = h->tips[member].hash};
    uint8_t bytes[HEADER_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    header.wall_us = h->wall_us;
    header.count = items;
    header.bytes = (uint32_t)body.bytes;
    MUST(items_check(body, items, &header.root));
    struct tip *tip = &h->tips[member];
    *tip = (struct tip){.member = member, .seq = header.seq};
    header_sign(&header, &h->configs[0]->chain, h->configs[member]->secret, &writer, &tip->hash);
    h->out.type = FRAME_BATCH;
    h->out.batch.header = writer_slice(&writer);
    h->out.batch.body = body;
    h->out.batch.contents = slice_of(NULL, 0);
    hand_over(h, member);
    h->block.entries[h->block.entries_count++] = *tip;
}

static struct slice finalize(const struct bench_history *h, struct writer *writer) {
    static struct vote_certificate certificate;
    certificate = (struct vote_certificate){
        .kind = VOTE_FINALIZE, .view = h->block.view, .block = h->hash, .count = HISTORY_MEMBERS - 1};
    for (uint32_t m = 1; m < HISTORY_MEMBERS; m++) {
        struct vote vote = {.kind = VOTE_FINALIZE, .view = h->block.view, .block = h->hash, .member = m};
        vote_sign(&vote, &h->configs[0]->chain, h->configs[m]->secret);
        certificate.votes[m - 1].member = m;
        memcpy(certificate.votes[m - 1].signature, vote.signature, SIGNATURE_BYTES);
    }
    vote_certificate_put(writer, &certificate);
    return writer_slice(writer);
}

static void history_attest(struct bench_history *h) {
    struct replica_status status;
    replica_status(h->replica, &status);
    CHECK(status.checkpoint.height == h->block.height);
    for (uint32_t m = 1; m < HISTORY_MEMBERS; m++) {
        h->out.type = FRAME_ATTESTATION;
        h->out.attestation.checkpoint = status.checkpoint;
        checkpoint_sign(&status.checkpoint, &h->configs[0]->chain, h->configs[m]->secret,
                        h->out.attestation.signature);
        hand_over(h, m);
    }
    replica_status(h->replica, &status);
    CHECK(status.certified_height == h->block.height);
}

static void make_final(struct bench_history *h) {
    static uint8_t block[BLOCK_BYTES_ENCODED_MAX], votes[VOTE_CERTIFICATE_BYTES_MAX];
    struct writer writer = writer_of(block, sizeof block), proof = writer_of(votes, sizeof votes);
    h->block.parent = h->hash;
    h->block.height++;
    h->block.view++;
    block_put(&writer, &h->block, &h->configs[0]->chain);
    sha256_of(writer_slice(&writer), &h->hash);
    h->out.type = FRAME_RANGE;
    h->out.range.count = 1;
    h->out.range.blocks[0] = writer_slice(&writer);
    h->out.range.finalization = finalize(h, &proof);
    hand_over(h, 1);
}

/* A block waits for the turn that saves the own vote. After many changes a member also rests, until its ticks show that time
 * has passed. */
static void await_execution(struct bench_history *h) {
    for (int ticks = 0; ticks < 100 && machine_height(replica_machine(h->replica)) < h->block.height; ticks++) {
        h->mono_us += 1000;
        replica_flush(h->replica, now_of(h));
        replica_on_tick(h->replica, now_of(h));
    }
}

void history_end_block(struct bench_history *h) {
    struct machine *machine = replica_machine(h->replica);
    struct record_snapshot snapshot;
    h->mono_us += 100000;
    make_final(h);
    await_execution(h);
    history_attest(h);
    h->block.entries_count = 0;
    machine_snapshot(machine, &snapshot);
    if (snapshot.bytes >= REGION_MUCH_BYTES) region_expect_much(h->memory, h->memory_bytes); /* as a member does */
    if (snapshot.height == h->block.height && ledger_retain(h->ledger, h->retention, machine, h->block.height))
        replica_pruned(h->replica);
    (void)ledger_retain_step(h->ledger, h->retention, machine);
    if (ledger_commit(h->ledger) == STATUS_OK) return;
    (void)fprintf(stderr, "%s\n", ledger_error_text(h->ledger));
    exit(1);
}

/* --- the member's directory --- */

static void history_run(char *const arguments[]) {
    pid_t child = fork();
    int status;
    CHECK(child >= 0);
    if (child == 0) {
        FILE *reopened = freopen("/dev/null", "w", stdout);
        CHECK(reopened != NULL);
        (void)execv(arguments[0], arguments);
        _exit(127);
    }
    pid_t ended = waitpid(child, &status, 0);
    CHECK(ended == child && status == 0);
}

static struct node_config *history_config_of(const char *directory, uint32_t member) {
    struct node_config *config = calloc(1, sizeof *config);
    struct config_detail detail;
    char path[CONFIG_PATH_BYTES];
    CHECK(config != NULL);
    (void)snprintf(path, sizeof path, "%s/m%u", directory, member);
    if (node_config_load(path, config, &detail) == STATUS_OK) return config;
    (void)fprintf(stderr, "%s\n", detail.text);
    exit(1);
}

static void history_set_budget(const char *directory, uint32_t member, uint64_t state_bytes) {
    char path[CONFIG_PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s/m%u/" GENESIS_FILE, directory, member);
    json_t *genesis = json_load_file(path, 0, NULL);
    MUST(json_object_set_new(genesis, "state_bytes_max", json_integer((json_int_t)state_bytes)));
    MUST(json_dump_file(genesis, path, 0));
    json_decref(genesis);
}

void history_open(struct bench_history *h, char *credimus, char *directory, uint64_t state_bytes) {
    char detail[512];
    char testnet[] = "testnet", new[] = "new", option[] = "--base-port", port[] = "16300";
    history_run((char *[]){credimus, testnet, new, directory, option, port, NULL});
    for (uint32_t m = 0; m < HISTORY_MEMBERS; m++) {
        history_set_budget(directory, m, state_bytes);
        h->configs[m] = history_config_of(directory, m);
    }
    const struct node_config *own = h->configs[0];
    MUST(ledger_open(own->ledger_path, &own->chain, 0, &h->ledger, detail, sizeof detail));
    const struct replica_config config = {.genesis = &own->genesis, .secret = own->secret};
    const struct replica_ports ports = {
        .storage = ledger_storage(h->ledger), .send = silent_send, .event = history_on_event};
    h->memory_bytes = replica_bytes(&config);
    h->memory = region_take(h->memory_bytes);
    CHECK(h->memory != NULL);
    h->hash = own->chain;
    h->replica = replica_init(h->memory, h->memory_bytes, &config, &ports);
    replica_start(h->replica, now_of(h), MEMORY_NEW);
}

void history_close(struct bench_history *h) {
    ledger_close(h->ledger);
    region_give(h->memory, h->memory_bytes);
    for (uint32_t m = 0; m < HISTORY_MEMBERS; m++) free(h->configs[m]);
}

/* --- starting --- */

struct history_started {
    double wall_s;
    double processor_s;
    double memory_mb;
};

static double seconds_of(struct timeval time) { return (double)time.tv_sec + (double)time.tv_usec / 1e6; }

static double now_s(void) {
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* Killed as soon as it says that it is up: what it used by then is what it took. */
static struct history_started history_start(char *credimus, char *member) {
    int ends[2], status;
    char line[1024], word[] = "start";
    bool is_up = false;
    struct rusage usage;
    MUST(pipe(ends));
    double begin = now_s();
    pid_t child = fork();
    CHECK(child >= 0);
    if (child == 0) {
        int duplicate = dup2(ends[1], STDERR_FILENO);
        CHECK(duplicate >= 0);
        (void)execv(credimus, (char *[]){credimus, word, member, NULL});
        _exit(127);
    }
    (void)close(ends[1]);
    FILE *log = fdopen(ends[0], "r");
    CHECK(log != NULL);
    while (!is_up && fgets(line, sizeof line, log) != NULL) {
        is_up = strstr(line, " is up: ") != NULL;
        if (!is_up) (void)fputs(line, stdout);
    }
    double end = now_s();
    (void)kill(child, SIGKILL);
    pid_t ended = wait4(child, &status, 0, &usage);
    CHECK(ended == child);
    (void)fclose(log);
    CHECK(is_up);
    return (struct history_started){.wall_s = end - begin,
                                    .processor_s = seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime),
                                    .memory_mb = (double)usage.ru_maxrss / 1000};
}

static int history_by_time(const void *a, const void *b) {
    double one = ((const struct history_started *)a)->wall_s, other = ((const struct history_started *)b)->wall_s;
    return (one > other) - (one < other);
}

void history_time_starts(char *credimus, const char *directory) {
    struct history_started rounds[ROUNDS];
    char member[CONFIG_PATH_BYTES];
    (void)snprintf(member, sizeof member, "%s/m0", directory);
    for (int i = 0; i < ROUNDS; i++) rounds[i] = history_start(credimus, member);
    qsort(rounds, ROUNDS, sizeof rounds[0], history_by_time);
    const struct history_started *median = &rounds[ROUNDS / 2];
    printf("up after %.2f s (%.2f .. %.2f), %.2f s of processor time, %.0f MB\n", median->wall_s, rounds[0].wall_s,
           rounds[ROUNDS - 1].wall_s, median->processor_s, median->memory_mb);
}

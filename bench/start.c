/* How long a member takes to be ready, after a long history.
 *     bench_start CREDIMUS DIR [PIECES [QUESTION [open]]]     default ten million pieces of evidence, 100,000 a question
 * Makes a group of four in DIR and the ledger of its first member: the other three tell, each block has a batch of each, and a
 * question is closed when the next one is asked, unless all are to stay open. Then starts that member three times and says when it was up, and what
 * processor time and memory it had used by then. A DIR that is there is only started from. Nothing here passes or fails. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/prng.h"
#include "base/region.h"
#include "codec/cbor.h"
#include "crypto/sha256.h"
#include "ledger/ledger.h"
#include "ledger/snapshot.h"
#include "node/config.h"
#include "replica/replica.h"
#include "replica/silent.h"
#include "wire/frame.h"

enum { MEMBERS = 4, TELLERS = 3, TELLS = 3000, ROUNDS = 3 };
#define BLOCK_US UINT64_C(100000)

/* --- the history --- */

struct history {
    struct node_config *configs[MEMBERS]; /* all keys are here */
    struct ledger *ledger;
    struct replica *replica;
    struct prng prng;
    uint64_t wall_us;
    uint64_t mono_us;
    struct block block; /* the newest */
    struct hash hash;
    struct tip tips[MEMBERS];
    struct question_id question;
    bool is_asked;
    bool stays_open;
    uint64_t told; /* about it */
    uint8_t body[BATCH_BYTES_MAX];
    uint8_t frame[FRAME_BYTES_MAX];
    struct frame out;
};

static void bench_start_on_event(void *context, const struct replica_event *event) {
    (void)context;
    if (event->kind == EVENT_PEER_REFUSED || event->kind == EVENT_DIVERGED) {
        (void)fprintf(stderr, "%s\n", status_text(event->status));
        exit(1);
    }
}

static struct replica_time now_of(const struct history *h) { return (struct replica_time){h->mono_us, h->wall_us}; }

static void hand_over(struct history *h, uint32_t from) {
    struct writer writer = writer_of(h->frame, sizeof h->frame);
    frame_put(&writer, &h->out);
    CHECK(writer_status(&writer) == STATUS_OK);
    replica_on_frame(h->replica, now_of(h), from, writer_slice(&writer));
}

static void put_ask(struct history *h, struct writer *body) {
    struct item item = {.kind = ITEM_ASK};
    char title[64];
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    (void)snprintf(title, sizeof title, "which, at height %" PRIu64 "?", h->block.height + 1);
    item.ask.title = slice_of_text(title);
    item.ask.hypotheses_count = 2;
    item.ask.hypotheses[0] = slice_of_text("first");
    item.ask.hypotheses[1] = slice_of_text("second");
    item.ask.cap = QUESTION_CAP_DEFAULT;
    item.ask.decide_at = PARAMETER_LIMIT_QUANTA;
    item.ask.window_us = BLOCK_US;
    item_put(&writer, &item);
    item_question_id(1, writer_slice(&writer), &h->question);
    writer_put(body, bytes, writer.bytes);
    h->is_asked = true;
    h->told = 0;
}

static void put_close(const struct history *h, struct writer *body) {
    struct item item = {.kind = ITEM_CLOSE};
    item.close.question = h->question;
    item_put(body, &item);
}

static void put_tells(struct history *h, uint32_t member, struct writer *body) {
    cbor_put_array(body, TELLS);
    for (uint32_t i = 0; i < TELLS; i++) {
        struct item item = {.kind = ITEM_TELL};
        char name[32];
        (void)snprintf(name, sizeof name, "sensor %u, %" PRIu64, member, h->block.height * TELLS + i);
        item.tell.question = h->question;
        item.tell.observation = slice_of_text(name);
        item.tell.loglik_count = 1;
        item.tell.loglik[0] = prng_between(&h->prng, -QUANTA_PER_NAT, QUANTA_PER_NAT);
        item_put(body, &item);
    }
}

static void bench_start_put_change(struct history *h, struct writer *body) {
    bool closes = h->is_asked && !h->stays_open;
    cbor_put_array(body, closes ? 2 : 1);
    if (closes) put_close(h, body);
    put_ask(h, body);
}

/* The next batch of a lane, which the next block moves. */
static void bench_start_say(struct history *h, uint32_t member, uint32_t items, struct slice body) {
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

/* A question is asked and closed in blocks of their own, so that whoever tells knows it. */
static void say_all(struct history *h, uint64_t most) {
    bool is_over = !h->is_asked || h->told >= most;
    h->block.entries_count = 0;
    for (uint32_t m = 1; m <= (is_over ? 1 : TELLERS); m++) {
        struct writer body = writer_of(h->body, sizeof h->body);
        uint32_t items = !is_over ? TELLS : h->is_asked && !h->stays_open ? 2 : 1;
        if (is_over) bench_start_put_change(h, &body);
        if (!is_over) put_tells(h, m, &body);
        CHECK(writer_status(&body) == STATUS_OK);
        bench_start_say(h, m, items, writer_slice(&body));
    }
    if (!is_over) h->told += TELLERS * TELLS;
}

static struct slice finalize(const struct history *h, struct writer *writer) {
    static struct vote_certificate certificate;
    certificate = (struct vote_certificate){
        .kind = VOTE_FINALIZE, .view = h->block.view, .block = h->hash, .count = MEMBERS - 1};
    for (uint32_t m = 1; m < MEMBERS; m++) {
        struct vote vote = {.kind = VOTE_FINALIZE, .view = h->block.view, .block = h->hash, .member = m};
        vote_sign(&vote, &h->configs[0]->chain, h->configs[m]->secret);
        certificate.votes[m - 1].member = m;
        memcpy(certificate.votes[m - 1].signature, vote.signature, SIGNATURE_BYTES);
    }
    vote_certificate_put(writer, &certificate);
    return writer_slice(writer);
}

static void bench_start_attest(struct history *h) {
    struct replica_status status;
    replica_status(h->replica, &status);
    CHECK(status.checkpoint.height == h->block.height);
    for (uint32_t m = 1; m < MEMBERS; m++) {
        h->out.type = FRAME_ATTESTATION;
        h->out.attestation.checkpoint = status.checkpoint;
        checkpoint_sign(&status.checkpoint, &h->configs[0]->chain, h->configs[m]->secret,
                        h->out.attestation.signature);
        hand_over(h, m);
    }
    replica_status(h->replica, &status);
    CHECK(status.certified_height == h->block.height);
}

static void make_final(struct history *h) {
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

static void commit(struct history *h) {
    struct replica_status status;
    replica_status(h->replica, &status);
    ledger_thin_snapshots(h->ledger, status.certified_height, 0);
    if (ledger_commit(h->ledger) == STATUS_OK) return;
    (void)fprintf(stderr, "%s\n", ledger_error_text(h->ledger));
    exit(1);
}

/* In the past, so that no clock is ahead at the start. */
static void make_history(struct history *h, uint64_t pieces, uint64_t most) {
    uint64_t blocks = pieces / (TELLERS * TELLS) + pieces / most + 2, done = 0;
    h->wall_us = (uint64_t)time(NULL) * 1000000 - blocks * BLOCK_US;
    h->hash = h->configs[0]->chain;
    while (done < pieces) {
        uint64_t before = h->told;
        h->wall_us += BLOCK_US;
        h->mono_us += BLOCK_US;
        say_all(h, most);
        make_final(h);
        bench_start_attest(h);
        commit(h);
        if (h->told > before) done += h->told - before;
    }
    printf("%" PRIu64 " pieces of evidence in %" PRIu64 " blocks\n", done, h->block.height);
}

/* --- the member's directory --- */

static void bench_start_run(char *const arguments[]) {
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

static struct node_config *bench_start_config_of(const char *directory, uint32_t member) {
    struct node_config *config = calloc(1, sizeof *config);
    struct config_detail detail;
    char path[CONFIG_PATH_BYTES];
    CHECK(config != NULL);
    (void)snprintf(path, sizeof path, "%s/m%u", directory, member);
    if (node_config_load(path, config, &detail) == STATUS_OK) return config;
    (void)fprintf(stderr, "%s\n", detail.text);
    exit(1);
}

static void bench_start_make_member(char *credimus, char *directory, uint64_t pieces, uint64_t most,
                                    bool stays_open) {
    static struct history history;
    struct history *h = &history;
    char detail[512];
    char testnet[] = "testnet", new[] = "new";
    bench_start_run((char *[]){credimus, testnet, new, directory, NULL});
    for (uint32_t m = 0; m < MEMBERS; m++) h->configs[m] = bench_start_config_of(directory, m);
    const struct node_config *own = h->configs[0];
    MUST(ledger_open(own->ledger_path, &own->chain, 0, &h->ledger, detail, sizeof detail));
    const struct replica_config config = {.genesis = &own->genesis, .secret = own->secret};
    const struct replica_ports ports = {
        .storage = ledger_storage(h->ledger), .send = silent_send, .event = bench_start_on_event};
    size_t bytes = replica_bytes(&config);
    void *memory = region_take(bytes);
    CHECK(memory != NULL);
    h->prng = prng_seeded(1);
    h->stays_open = stays_open;
    h->replica = replica_init(memory, bytes, &config, &ports);
    replica_start(h->replica, now_of(h), MEMORY_NEW);
    make_history(h, pieces, most);
    ledger_close(h->ledger);
    region_give(memory, bytes);
    for (uint32_t m = 0; m < MEMBERS; m++) free(h->configs[m]);
}

/* --- starting --- */

struct bench_start_started {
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
static struct bench_start_started bench_start_start(char *credimus, char *member) {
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
    return (struct bench_start_started){.wall_s = end - begin,
                                        .processor_s = seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime),
                                        .memory_mb = (double)usage.ru_maxrss / 1000};
}

static int bench_start_by_time(const void *a, const void *b) {
    double one = ((const struct bench_start_started *)a)->wall_s,
           other = ((const struct bench_start_started *)b)->wall_s;
    return (one > other) - (one < other);
}

static uint64_t argument(int count, char **arguments, int index, uint64_t otherwise) {
    return count > index ? strtoull(arguments[index], NULL, 10) : otherwise;
}

int main(int count, char **arguments) {
    struct bench_start_started rounds[ROUNDS];
    char member[CONFIG_PATH_BYTES];
    struct stat found;
    if (count < 3) {
        (void)fprintf(stderr, "usage: bench_start CREDIMUS DIR [PIECES [QUESTION [open]]]\n");
        return 2;
    }
    uint64_t pieces = argument(count, arguments, 3, 10000000), most = argument(count, arguments, 4, 100000);
    if (stat(arguments[2], &found) != 0) bench_start_make_member(arguments[1], arguments[2], pieces, most, count > 5);
    (void)snprintf(member, sizeof member, "%s/m0", arguments[2]);
    for (int i = 0; i < ROUNDS; i++) rounds[i] = bench_start_start(arguments[1], member);
    qsort(rounds, ROUNDS, sizeof rounds[0], bench_start_by_time);
    const struct bench_start_started *median = &rounds[ROUNDS / 2];
    printf("up after %.2f s (%.2f .. %.2f), %.2f s of processor time, %.0f MB\n", median->wall_s, rounds[0].wall_s,
           rounds[ROUNDS - 1].wall_s, median->processor_s, median->memory_mb);
    return 0;
}

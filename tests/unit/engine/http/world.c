#include "world.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "base/check.h"
#include "base/region.h"
#include "crypto/ed25519.h"
#include "http/http.h"
#include "ledger/memory.h"
#include "replica/certificate.h"
#include "replica/replica.h"
#include "wire/frame.h"

enum { MEMBERS_ROOM = 5, STEP_MS = 2, ROUNDS_MAX = 64 };

struct http_world_letter {
    struct http_world_letter *next;
    uint32_t from;
    uint32_t to;
    size_t bytes;
    uint8_t data[];
};

struct http_world_member {
    struct http_world *world;
    uint32_t number;
    struct replica *replica;
    struct memory_ledger *ledger;
    void *memory;
    size_t memory_bytes;
};

struct http_world {
    uv_thread_t thread;
    uv_sem_t ready;
    uv_loop_t loop;
    uv_timer_t timer;
    uv_prepare_t prepare;
    uv_async_t stop;
    struct index *index;
    struct http *http;
    uint16_t port;
    size_t body_bytes_max;
    uint32_t requests_per_second;
    struct genesis genesis;
    struct http_world_member members[MEMBERS_ROOM];
    uint32_t count; /* of them that there are */
    uint32_t vacant;
    struct http_world_letter *first;
    struct http_world_letter **last;
    char certificate[64];
    uint64_t snapshot_every;
    struct record_snapshot kept; /* the newest snapshot of member 0, */
    uint8_t *kept_bytes;         /* and what it consists of */
    uint64_t kept_filled;
    uint8_t *pieces; /* CERTIFICATE_BYTES_MAX each */
    uint8_t *file;
    atomic_bool is_forgotten;
    atomic_uint chunks_left;
    atomic_uint kept_from;
    struct replica_place durable;
    atomic_bool is_cut;
    atomic_bool is_silent;
    atomic_bool is_held;
    atomic_bool holds_requests;
    atomic_bool has_held_requests; /* as last answered */
    atomic_bool is_full;
    atomic_int why_not;
    atomic_bool is_key_changed;
    atomic_uint seconders;
};

static struct replica_time http_world_now(void) {
    struct timespec wall;
    (void)clock_gettime(CLOCK_REALTIME, &wall);
    return (struct replica_time){uv_hrtime() / 1000, (uint64_t)wall.tv_sec * 1000000 + (uint64_t)wall.tv_nsec / 1000};
}

/* --- the network --- */

static void http_world_post(struct http_world *world, uint32_t from, uint32_t to, struct slice frame) {
    struct http_world_letter *letter = malloc(sizeof *letter + frame.bytes);
    CHECK(letter != NULL);
    *letter = (struct http_world_letter){.from = from, .to = to, .bytes = frame.bytes};
    memcpy(letter->data, frame.data, frame.bytes);
    *world->last = letter;
    world->last = &letter->next;
}

static void send_frame(void *context, uint32_t to, struct slice frame) {
    struct http_world_member *member = context;
    for (uint32_t i = 0; i < member->world->count; i++) {
        if (i != member->number && (to == REPLICA_EVERYONE || to == i))
            http_world_post(member->world, member->number, i, frame);
    }
}

static void http_world_keep_chunk(void *context, struct slice chunk) {
    struct http_world *world = context;
    memcpy(world->kept_bytes + world->kept_filled, chunk.data, chunk.bytes);
    world->kept_filled += chunk.bytes;
}

/* Right after the block that made it. */
static void keep_snapshot(struct http_world *world) {
    const struct machine *machine = replica_machine(world->members[0].replica);
    struct record_snapshot newest;
    machine_snapshot(machine, &newest);
    if (newest.height == 0 || newest.height != machine_height(machine)) return;
    world->kept = newest;
    world->kept_filled = 0;
    world->kept_bytes = realloc(world->kept_bytes, newest.bytes);
    CHECK(world->kept_bytes != NULL);
    machine_save(machine, http_world_keep_chunk, world);
    CHECK(world->kept_filled == newest.bytes);
}

static void http_world_on_event(void *context, const struct replica_event *event) {
    struct http_world_member *member = context;
    if (member->number == 0 && event->kind == EVENT_EXECUTED) keep_snapshot(member->world);
    if (member->number != 0 || member->world->http == NULL) return;
    index_on_event(member->world->index, event);
    http_on_event(member->world->http, event);
}

static void http_world_on_executed(void *context, uint32_t lane, uint64_t seq, const struct item *items,
                                   uint32_t count) {
    struct http_world_member *member = context;
    if (member->number == 0 && member->world->http != NULL)
        index_on_executed(member->world->index, lane, seq, items, count);
}

/* --- what the server asks --- */

static struct replica *get_replica(void *context) { return ((struct http_world *)context)->members[0].replica; }
static void get_now(void *context, struct replica_time *ret_now) {
    (void)context;
    *ret_now = http_world_now();
}
static void on_submitted(void *context) { (void)context; } /* each turn ends with a flush */
static bool get_holds_requests(void *context) {
    struct http_world *world = context;
    bool holds = atomic_load(&world->holds_requests);
    atomic_store(&world->has_held_requests, holds);
    return holds;
}
static bool is_accepting(void *context, enum status *ret_why) {
    int why = atomic_load(&((struct http_world *)context)->why_not);
    if (why == STATUS_OK) return true;
    *ret_why = (enum status)why;
    return false;
}
static enum http_disk get_disk(void *context) {
    struct http_world *world = context;
    if (atomic_load(&world->is_full)) return HTTP_DISK_FULL;
    return atomic_load(&world->why_not) == STATUS_DISK_FULL ? HTTP_DISK_LOW : HTTP_DISK_ROOM;
}
/* One salt for all questions: what hides is tested where it is made, in the node. */
static const uint8_t world_salt[COMMITMENT_SALT_BYTES] = "salt";
static void make_commitment(void *context, const struct item_ask *ask, uint32_t hypothesis, struct hash *ret_hash) {
    (void)context;
    (void)ask;
    commitment_of(world_salt, hypothesis, ret_hash);
}
static enum status open_commitment(void *context, const struct record_belief *belief,
                                   uint8_t ret_salt[COMMITMENT_SALT_BYTES], uint32_t *ret_hypothesis) {
    struct http_world *world = context;
    struct hash hash;
    if (atomic_load(&world->is_key_changed)) return STATUS_WRONG_OPENING;
    for (uint32_t i = 0; i <= belief->hypotheses_count; i++) {
        uint32_t hypothesis = i < belief->hypotheses_count ? i : OPENING_ORDINARY;
        commitment_of(world_salt, hypothesis, &hash);
        if (!hash_equal(&hash, &belief->commitment)) continue;
        memcpy(ret_salt, world_salt, COMMITMENT_SALT_BYTES);
        *ret_hypothesis = hypothesis;
        return STATUS_OK;
    }
    return STATUS_WRONG_OPENING;
}
static enum status get_certificate(void *context, const struct http_claim *claim,
                                   struct http_certificate *ret_certificate) {
    struct http_world *world = context;
    struct replica_status status;
    struct record_belief belief;
    replica_status(get_replica(world), &status);
    uint64_t question;
    TRY(machine_find_question(replica_machine(get_replica(world)), &claim->question, &question));
    TRY(machine_belief_at(replica_machine(get_replica(world)), question, &belief));
    if (status.certified_height < belief.height) return STATUS_NOT_FINAL;
    (void)snprintf(world->certificate, sizeof world->certificate, "certificate of question %u\n", (unsigned)question);
    *ret_certificate = (struct http_certificate){.file = slice_of_text(world->certificate)};
    return STATUS_OK;
}

static enum status read_log_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    return memory_ledger_read_leaf(context, index, ret_bytes);
}
static enum status http_world_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    return read_log_leaf(((struct http_world *)context)->members[0].ledger, index, ret_bytes);
}
static bool world_has_room(void *context) { return get_disk(context) == HTTP_DISK_ROOM; }
static enum status get_snapshot(void *context, struct slice *ret_file) {
    struct http_world *world = context;
    struct replica *replica = get_replica(world);
    const struct certificate_log log = {world->members[0].ledger, read_log_leaf, memory_ledger_read_node, 0};
    struct writer pieces = writer_of(world->pieces, CERTIFICATE_BYTES_MAX);
    struct writer file = writer_of(world->file, CERTIFICATE_BYTES_MAX);
    if (world->kept.height == 0 || atomic_load(&world->is_forgotten)) return STATUS_NOT_FOUND;
    TRY(replica_state_certificate(replica, &log, &pieces, &file));
    if (replica_certified_parameters(replica)->snapshot.height != world->kept.height) return STATUS_NOT_FOUND;
    *ret_file = writer_slice(&file);
    return STATUS_OK;
}
static enum status get_snapshot_chunk(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk) {
    struct http_world *world = context;
    if (height != world->kept.height || index >= snapshot_chunks(world->kept.bytes)) return STATUS_NOT_FOUND;
    unsigned left = atomic_load(&world->chunks_left);
    if (left > 0) atomic_store(&world->chunks_left, left - 1);
    if (left == 1) return STATUS_NOT_FOUND;
    *ret_chunk =
        slice_of(world->kept_bytes + index * SNAPSHOT_CHUNK_BYTES, snapshot_chunk_bytes(world->kept.bytes, index));
    return STATUS_OK;
}
static void get_kept(void *context, struct http_kept *ret_kept) {
    struct http_world *world = context;
    *ret_kept = (struct http_kept){.from = atomic_load(&world->kept_from), .snapshot = world->kept.height};
}

/* --- the loop --- */

static void commit_all(struct http_world *world) {
    for (uint32_t i = 0; i < world->count; i++) {
        enum status status = memory_ledger_commit(world->members[i].ledger);
        CHECK(status == STATUS_OK);
    }
    world->durable = replica_kept(world->members[0].replica);
}

/* Everything sent so far arrives, or is lost. */
static void http_world_deliver(struct http_world *world) {
    struct http_world_letter *letters = world->first;
    world->first = NULL;
    world->last = &world->first;
    while (letters != NULL) {
        struct http_world_letter *letter = letters;
        letters = letter->next;
        struct slice frame = slice_of(letter->data, letter->bytes);
        bool is_attestation = frame.bytes > 1 && frame.data[1] == FRAME_ATTESTATION; /* [type, ...] in CBOR */
        if (!atomic_load(&world->is_cut) && !(is_attestation && atomic_load(&world->is_silent)))
            replica_on_frame(world->members[letter->to].replica, http_world_now(), letter->from, frame);
        free(letter);
    }
}

static void end_of_turn(struct http_world *world) {
    if (atomic_load(&world->is_held)) return;
    for (int i = 0; i < ROUNDS_MAX; i++) {
        for (uint32_t m = 0; m < world->count; m++) replica_flush(world->members[m].replica, http_world_now());
        commit_all(world);
        if (world->first == NULL) break;
        http_world_deliver(world);
    }
    if (atomic_load(&world->is_full)) return;
    index_committed(world->index);
    http_committed(world->http, world->durable);
}

static void on_prepare(uv_prepare_t *prepare) { end_of_turn(prepare->data); }

/* Proposes what member 0 proposes, once. */
static void second(struct http_world_member *member) {
    struct item item = {.kind = ITEM_RECONFIGURE};
    struct reconfigure own;
    uint8_t bytes[256];
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint64_t seq;
    uint32_t index;
    struct machine *machine = replica_machine(member->replica);
    if (machine_proposal(machine, 0, &item.reconfigure) != STATUS_OK) return;
    bool is_said =
        machine_proposal(machine, member->number, &own) == STATUS_OK && reconfigure_equal(&own, &item.reconfigure);
    if (is_said) return;
    item_put(&writer, &item);
    /* Refused while it is on its way. */
    if (replica_submit(member->replica, http_world_now(), writer_slice(&writer), slice_of(NULL, 0), &seq, &index) ==
        STATUS_OK)
        replica_flush(member->replica, http_world_now());
}

static void on_timer(uv_timer_t *timer) {
    struct http_world *world = timer->data;
    for (uint32_t i = 1; i <= atomic_load(&world->seconders); i++) second(&world->members[i]);
    for (uint32_t i = 0; i < world->count; i++) replica_on_tick(world->members[i].replica, http_world_now());
}

static void on_stop(uv_async_t *async) {
    struct http_world *world = async->data;
    http_close(world->http, NULL, NULL);
    index_close(world->index);
    world->http = NULL;
    uv_close((uv_handle_t *)&world->timer, NULL);
    uv_close((uv_handle_t *)&world->prepare, NULL);
    uv_close((uv_handle_t *)&world->stop, NULL);
}

static void open_member(struct http_world *world, uint32_t number) {
    struct http_world_member *member = &world->members[number];
    uint8_t seed[ED25519_SEED_BYTES];
    uint8_t secret[SECRET_BYTES];
    uint8_t key[KEY_BYTES];
    struct hash chain;
    memset(seed, (int)(number + 1), sizeof seed);
    ed25519_from_seed(seed, secret, key);
    genesis_chain(&world->genesis, &chain);
    uint8_t next_secret[SECRET_BYTES];
    memset(seed, (int)(number + WORLD_NEXT_KEY), sizeof seed);
    ed25519_from_seed(seed, next_secret, key);
    struct replica_config config = {
        .genesis = &world->genesis, .self = number, .secret = secret, .next_secret = next_secret, .delta_us = 50000};
    member->world = world;
    member->number = number;
    member->ledger = memory_ledger_open(&chain);
    struct replica_ports ports = {.storage = memory_ledger_storage(member->ledger),
                                  .context = member,
                                  .send = send_frame,
                                  .event = http_world_on_event,
                                  .executed = http_world_on_executed};
    member->memory_bytes = replica_bytes(&config);
    member->memory = region_take(member->memory_bytes);
    CHECK(member->memory != NULL);
    member->replica = replica_init(member->memory, member->memory_bytes, &config, &ports);
    if (world->snapshot_every > 0) machine_snapshot_every(replica_machine(member->replica), world->snapshot_every);
}

static void open_members(struct http_world *world) {
    world->genesis = (struct genesis){.name = "sensors",
                                      .created_us = 1700000000000000,
                                      .threshold = THRESHOLD_DEFAULT,
                                      .members = world->count + world->vacant,
                                      .vacant = world->vacant,
                                      .state_bytes_max = 16 * STATE_BYTES_MIN,
                                      .rules = RULES_NEWEST};
    for (uint32_t i = 0; i < world->count; i++) {
        uint8_t seed[ED25519_SEED_BYTES];
        uint8_t secret[SECRET_BYTES];
        memset(seed, (int)(i + 1), sizeof seed);
        ed25519_from_seed(seed, secret, world->genesis.keys[i]);
        (void)snprintf(world->genesis.member_names[i], MEMBER_NAME_BYTES_MAX, "member-%u", (unsigned)i);
    }
    for (uint32_t i = 0; i < world->count; i++) open_member(world, i);
    for (uint32_t i = 0; i < world->count; i++)
        replica_start(world->members[i].replica, http_world_now(), MEMORY_WHOLE);
    for (uint32_t i = 0; i < world->count; i++) {
        for (uint32_t j = 0; j < world->count; j++) {
            if (i != j) replica_on_link(world->members[i].replica, http_world_now(), j, true);
        }
    }
}

static void open_server(struct http_world *world) {
    static const struct http_backend functions = {.replica = get_replica,
                                                  .now = get_now,
                                                  .submitted = on_submitted,
                                                  .holds_requests = get_holds_requests,
                                                  .accepting = is_accepting,
                                                  .disk = get_disk,
                                                  .commit = make_commitment,
                                                  .open = open_commitment,
                                                  .certificate = get_certificate,
                                                  .snapshot = get_snapshot,
                                                  .snapshot_chunk = get_snapshot_chunk,
                                                  .kept = get_kept};
    const struct index_source source = {.context = world,
                                        .replica = get_replica,
                                        .now = get_now,
                                        .has_room = world_has_room,
                                        .leaf = http_world_leaf};
    world->index = index_open(&source, NULL);
    index_start(world->index);
    struct http_backend backend = functions;
    struct http_config config = {.loop = &world->loop,
                                 .token = WORLD_TOKEN,
                                 .token_write = WORLD_TOKEN_WRITE,
                                 .token_read = WORLD_TOKEN_READ,
                                 .backend = &backend,
                                 .index = world->index,
                                 .body_bytes_max = world->body_bytes_max,
                                 .requests_per_second = world->requests_per_second};
    char detail[HTTP_DETAIL_BYTES];
    backend.context = world;
    enum status status = http_open(&config, &world->http, detail, sizeof detail);
    if (status != STATUS_OK) (void)fprintf(stderr, "%s\n", detail);
    CHECK(status == STATUS_OK);
    world->port = http_port(world->http);
}

static void http_world_run(void *context) {
    struct http_world *world = context;
    world->last = &world->first;
    int failed = uv_loop_init(&world->loop) | uv_timer_init(&world->loop, &world->timer) |
                 uv_prepare_init(&world->loop, &world->prepare) | uv_async_init(&world->loop, &world->stop, on_stop);
    CHECK(failed == 0);
    world->timer.data = world->prepare.data = world->stop.data = world;
    open_members(world);
    open_server(world);
    failed =
        uv_timer_start(&world->timer, on_timer, STEP_MS, STEP_MS) | uv_prepare_start(&world->prepare, on_prepare);
    CHECK(failed == 0);
    uv_sem_post(&world->ready);
    (void)uv_run(&world->loop, UV_RUN_DEFAULT);
    failed = uv_loop_close(&world->loop);
    CHECK(failed == 0);
    for (uint32_t i = 0; i < world->count; i++) {
        memory_ledger_close(world->members[i].ledger);
        region_give(world->members[i].memory, world->members[i].memory_bytes);
    }
    atomic_store(&world->is_cut, true);
    http_world_deliver(world);
}

static struct http_world *http_world_new(uint32_t members, uint32_t vacant) {
    struct http_world *world = calloc(1, sizeof *world);
    CHECK(world != NULL && members <= MEMBERS_ROOM);
    world->count = members;
    world->vacant = vacant;
    atomic_store(&world->kept_from, 1);
    world->pieces = malloc(CERTIFICATE_BYTES_MAX);
    world->file = malloc(CERTIFICATE_BYTES_MAX);
    CHECK(world->pieces != NULL && world->file != NULL);
    return world;
}

static struct http_world *http_world_start(struct http_world *world) {
    int failed = uv_sem_init(&world->ready, 0) | uv_thread_create(&world->thread, http_world_run, world);
    CHECK(failed == 0);
    uv_sem_wait(&world->ready);
    return world;
}

struct http_world *world_start(size_t body_bytes_max) {
    struct http_world *world = http_world_new(4, 0);
    world->body_bytes_max = body_bytes_max;
    return http_world_start(world);
}

struct http_world *world_start_cut(void) {
    struct http_world *world = http_world_new(4, 0);
    atomic_store(&world->is_cut, true);
    return http_world_start(world);
}

struct http_world *world_start_limited(uint32_t requests_per_second) {
    struct http_world *world = http_world_new(4, 0);
    world->requests_per_second = requests_per_second;
    return http_world_start(world);
}

struct http_world *world_start_group(uint32_t members, uint32_t vacant) {
    return http_world_start(http_world_new(members, vacant));
}

struct http_world *world_start_snapshots(uint64_t every) {
    struct http_world *world = http_world_new(4, 0);
    world->snapshot_every = every;
    return http_world_start(world);
}

void world_stop(struct http_world *world) {
    (void)uv_async_send(&world->stop);
    (void)uv_thread_join(&world->thread);
    uv_sem_destroy(&world->ready);
    free(world->kept_bytes);
    free(world->pieces);
    free(world->file);
    free(world);
}

const struct genesis *http_world_genesis(const struct http_world *world) { return &world->genesis; }
void world_forget_snapshots(struct http_world *world, bool is_forgotten) {
    atomic_store(&world->is_forgotten, is_forgotten);
}
void world_lose_chunk(struct http_world *world, uint32_t chunks) { atomic_store(&world->chunks_left, chunks); }
void world_prune(struct http_world *world, uint32_t from) { atomic_store(&world->kept_from, from); }
uint16_t world_port(const struct http_world *world) { return world->port; }
void world_cut(struct http_world *world, bool is_cut) { atomic_store(&world->is_cut, is_cut); }
void world_silence_attestations(struct http_world *world, bool is_silent) {
    atomic_store(&world->is_silent, is_silent);
}
void world_hold_requests(struct http_world *world, bool is_held) {
    atomic_store(&world->holds_requests, is_held);
    while (atomic_load(&world->has_held_requests) != is_held) (void)usleep(1000);
}
void world_hold_commits(struct http_world *world, bool is_held) { atomic_store(&world->is_held, is_held); }
void world_fill_disk(struct http_world *world, bool is_full) { atomic_store(&world->is_full, is_full); }
void world_accept(struct http_world *world, enum status why_not) { atomic_store(&world->why_not, (int)why_not); }
void world_change_key(struct http_world *world, bool is_changed) { atomic_store(&world->is_key_changed, is_changed); }
void world_second(struct http_world *world, uint32_t members) { atomic_store(&world->seconders, members); }

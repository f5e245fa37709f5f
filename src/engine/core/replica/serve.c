/* Serves batches in portions, so that a peer that catches up never keeps this member from votes and heartbeats
 * (docs/trust/protocol.md 9). A turn of the loop sends one portion. After a full one, serving rests for as long as that turn
 * took. Further requests wait in a queue for each peer, and peers take turns.
 *
 * Invariant: a request that is repeated while it waits is answered once. */
#include "base/num.h"
#include "replica/state.h"

/* A portion ends with the batch that fills it. */
enum { PORTION_BYTES = 512 * 1024 };
/* A longer turn had other causes. */
#define REST_MAX_US UINT64_C(500000)

static bool serve_is_full(const struct replica *r) { return r->serving.bytes >= PORTION_BYTES; }

static enum status serve_now(struct replica *r, uint32_t to, const struct tip *tip) {
    if (r->serving.bytes == 0) r->serving.begun_us = r->now.mono_us;
    TRY(replica_on_fetch_batch(r, to, tip));
    r->serving.bytes += r->out->batch.header.bytes + r->out->batch.body.bytes + r->out->batch.contents.bytes;
    return STATUS_OK;
}

enum status replica_serve(struct replica *r, uint32_t from, const struct tip *tip) {
    struct serve_queue *queue = &r->peers[from].requests;
    if (tip->member >= r->members) return STATUS_UNKNOWN_MEMBER;
    if (!serve_is_full(r) && r->serving.queued == 0) return serve_now(r, from, tip);
    for (uint32_t i = 0; i < queue->count; i++) {
        const struct tip *waiting = &queue->tips[(queue->first + i) % SERVE_QUEUE_MAX];
        if (waiting->member == tip->member && waiting->seq == tip->seq && hash_equal(&waiting->hash, &tip->hash))
            return STATUS_DUPLICATE;
    }
    if (queue->count == SERVE_QUEUE_MAX) return STATUS_BUSY;
    queue->tips[(queue->first + queue->count++) % SERVE_QUEUE_MAX] = *tip;
    r->serving.queued++;
    return STATUS_OK;
}

static void serve_next(struct replica *r) {
    do {
        r->serving.turn = (r->serving.turn + 1) % r->members;
    } while (r->peers[r->serving.turn].requests.count == 0);
    uint32_t peer = r->serving.turn;
    struct serve_queue *queue = &r->peers[peer].requests;
    const struct tip tip = queue->tips[queue->first];
    queue->first = (queue->first + 1) % SERVE_QUEUE_MAX;
    queue->count--;
    r->serving.queued--;
    if (!replica_may_reply(r, peer)) return;
    enum status status = serve_now(r, peer, &tip);
    (void)status; /* the peer asks someone else */
}

void replica_serve_flush(struct replica *r) {
    if (!serve_is_full(r)) r->serving.bytes = 0;
}

void replica_serve_tick(struct replica *r) {
    struct serving *serving = &r->serving;
    if (serve_is_full(r)) {
        if (serving->opens_us == 0)
            serving->opens_us = r->now.mono_us + num_min_u64(r->now.mono_us - serving->begun_us, REST_MAX_US);
        if (r->now.mono_us < serving->opens_us) return;
        serving->bytes = serving->opens_us = 0;
    }
    while (serving->queued > 0 && !serve_is_full(r)) serve_next(r);
}

uint64_t replica_serve_deadline_us(const struct replica *r) {
    if (!serve_is_full(r)) return UINT64_MAX;
    return r->serving.opens_us != 0 ? r->serving.opens_us : r->serving.begun_us + 1;
}

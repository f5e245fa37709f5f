/* Fetches a snapshot (docs/trust/protocol.md 9) for a newcomer, or for a member that needs history the others have pruned.
 * Peers are asked in turn for a certificate that names a snapshot, then for its bytes, a frame at a time.
 *
 * Invariant: the certificate must verify from the genesis through the handovers, and nothing changes until all bytes
 * match its root. A peer that lies or stalls is skipped. */
#include "base/check.h"
#include "base/num.h"
#include "replica/certificate.h"
#include "replica/state.h"
#include "verifier/verify.h"

/* Up to this many heights, history is as quick to fetch. But peers may have pruned even those, and a group that needs this
 * member's vote would never widen the gap. */
enum { HISTORY_HEIGHTS = RANGE_BLOCKS_MAX };
#define HISTORY_PATIENCE_US UINT64_C(60000000)
/* A newcomer fetches history once this many peers have no snapshot. */
enum { NEWCOMER_ASKS = 3 };
#define ASK_AGAIN_US UINT64_C(2000000)
#define PATIENCE_US  UINT64_C(5000000)
/* After this long without progress, assume that peers have pruned what we need. Final blocks waiting for batches get
 * longer. */
#define STUCK_US       UINT64_C(10000000)
#define STUCK_FINAL_US UINT64_C(60000000)

/* --- answering --- */

static void arrive_answer(struct replica *r, uint32_t to, uint64_t height, uint64_t index, struct slice bytes) {
    r->out->type = FRAME_SNAPSHOT;
    r->out->snapshot.height = height;
    r->out->snapshot.index = index;
    r->out->snapshot.bytes = bytes;
    replica_send_frame(r, to, r->out);
}

static enum status arrive_make_certificate(struct replica *r, uint64_t first_epoch, struct slice *ret_file) {
    const struct replica_storage *storage = &r->ports.storage;
    const struct certificate_log log = {storage->context, storage->read_leaf, storage->read_node, first_epoch};
    struct writer pieces = writer_of(r->scratch, CERTIFICATE_BYTES_MAX);
    struct writer file = writer_of(r->scratch + CERTIFICATE_BYTES_MAX, CERTIFICATE_BYTES_MAX);
    TRY(replica_state_certificate(r, &log, &pieces, &file));
    *ret_file = writer_slice(&file);
    return STATUS_OK;
}

/* If the handovers don't fit, the asker fetches them one by one. */
struct slice replica_snapshot_certificate(struct replica *r) {
    const struct replica_storage *storage = &r->ports.storage;
    const struct record_snapshot *named = &r->certified_parameters.snapshot;
    struct slice file = slice_of(NULL, 0);
    struct record_snapshot kept;
    if (named->height == 0 || storage->read_snapshot(storage->context, named->height, &kept) != STATUS_OK ||
        !record_snapshot_equal(&kept, named))
        return file;
    if (arrive_make_certificate(r, 0, &file) == STATUS_NO_SPACE) (void)arrive_make_certificate(r, UINT64_MAX, &file);
    return file;
}

struct slice replica_snapshot_chunks(struct replica *r, uint64_t height, uint64_t index) {
    const struct replica_storage *storage = &r->ports.storage;
    struct writer writer = writer_of(r->scratch, SNAPSHOT_FRAME_CHUNKS * SNAPSHOT_CHUNK_BYTES);
    struct slice chunk;
    for (uint64_t i = 0; i < SNAPSHOT_FRAME_CHUNKS && index <= UINT64_MAX - i; i++) {
        if (storage->read_chunk(storage->context, height, index + i, &chunk) != STATUS_OK) break;
        writer_put(&writer, chunk.data, chunk.bytes);
    }
    return writer_status(&writer) == STATUS_OK ? writer_slice(&writer) : slice_of(NULL, 0);
}

enum status replica_on_fetch_snapshot(struct replica *r, uint32_t from, const struct frame *frame) {
    uint64_t height = frame->fetch_snapshot.height, index = frame->fetch_snapshot.index;
    const struct replica_storage *storage = &r->ports.storage;
    if (storage->hold_snapshot != NULL) storage->hold_snapshot(storage->context, from, height);
    arrive_answer(r, from, height, index,
                  height == 0 ? replica_snapshot_certificate(r) : replica_snapshot_chunks(r, height, index));
    return STATUS_OK;
}

/* --- asking --- */

static bool is_newcomer(const struct replica *r) {
    if (r->arriving.is_needed) return true;
    return machine_height(r->machine) == 0 && !r->wants_history && r->arriving.without < NEWCOMER_ASKS;
}

void replica_need_snapshot(struct replica *r) {
    CHECK(machine_height(r->machine) == 0);
    r->arriving.is_needed = true;
}

static bool arrive_is_ahead(const struct replica *r, uint32_t member, uint64_t heights) {
    const struct replica_peer *peer = &r->known[member];
    return member != r->self && peer->link_up && peer->height > machine_height(r->machine) + heights;
}

/* Whether the peer may have a useful snapshot. */
static bool is_worth_asking(const struct replica *r, uint32_t member) {
    const struct arriving *a = &r->arriving;
    bool lacks_history = a->is_needed || (a->behind_us != 0 && r->now.mono_us >= a->behind_us + HISTORY_PATIENCE_US);
    return !member_set_has(&a->passed, member) && arrive_is_ahead(r, member, lacks_history ? 0 : HISTORY_HEIGHTS);
}

/* Round robin; r->members if there is none. */
static uint32_t next_peer(const struct replica *r) {
    for (uint32_t i = 1; i <= r->members; i++) {
        uint32_t member = (r->arriving.peer + i) % r->members;
        if (is_worth_asking(r, member)) return member;
    }
    return r->members;
}

bool replica_awaits_snapshot(const struct replica *r) {
    const struct arriving *a = &r->arriving;
    if (a->is_needed) return true;
    if (r->ports.arrives == NULL || a->is_here || !is_newcomer(r)) return false;
    return a->begun_us != 0 || next_peer(r) < r->members;
}

static bool is_stuck(struct replica *r) {
    struct arriving *a = &r->arriving;
    uint64_t height = agreement_final_height(r->agreement) + machine_height(r->machine);
    bool is_behind = false;
    for (uint32_t m = 0; m < r->members && !is_behind; m++) is_behind = arrive_is_ahead(r, m, 0);
    if (!is_behind || a->stuck_height != height) a->behind_us = 0;
    if (is_behind && a->behind_us == 0) a->behind_us = r->now.mono_us;
    if (a->stuck_us == 0 || a->stuck_height != height) {
        a->stuck_us = r->now.mono_us;
        a->stuck_height = height;
    }
    return r->now.mono_us >= a->stuck_us + (r->queue_count == 0 ? STUCK_US : STUCK_FINAL_US);
}

/* First for the certificate, then for the next bytes. */
static void arrive_request_next(struct replica *r) {
    struct arriving *a = &r->arriving;
    a->asked_us = r->now.mono_us;
    r->out->type = FRAME_FETCH_SNAPSHOT;
    r->out->fetch_snapshot.height = a->is_offered ? a->record.height : 0;
    r->out->fetch_snapshot.index = a->is_offered ? a->hasher.bytes / SNAPSHOT_CHUNK_BYTES : 0;
    replica_send_frame(r, a->peer, r->out);
}

/* Keeps the partial download, as the next peer may have the same snapshot. */
static void pass_on(struct replica *r) {
    struct arriving *a = &r->arriving;
    member_set_add(&a->passed, a->peer);
    a->begun_us = 0;
}

/* Once every peer has failed, starts over after a while. */
static void arrive_begin(struct replica *r) {
    struct arriving *a = &r->arriving;
    uint32_t peer = next_peer(r);
    a->is_offered = false;
    if (peer == r->members) {
        a->passed = a->liars;
        a->stuck_us = 0;
        return;
    }
    a->peer = peer;
    a->begun_us = r->now.mono_us;
    arrive_request_next(r);
}

void replica_arrive_tick(struct replica *r) {
    struct arriving *a = &r->arriving;
    if (r->ports.arrives == NULL || a->is_here) return;
    /* A member that was paused has not tried to fetch the history. */
    if (r->now.mono_us >= a->ticked_us + STUCK_US) a->behind_us = 0;
    a->ticked_us = r->now.mono_us;
    if (a->begun_us != 0 && r->now.mono_us >= a->begun_us + PATIENCE_US) pass_on(r);
    if (a->begun_us != 0) {
        if (r->now.mono_us >= a->asked_us + ASK_AGAIN_US) arrive_request_next(r);
    } else if ((is_newcomer(r) && next_peer(r) < r->members) || is_stuck(r)) {
        arrive_begin(r);
    }
}

/* --- receiving --- */

_Static_assert(CERTIFICATE_BYTES_MAX + sizeof(struct verify_result) <= FRAME_BYTES_MAX, "both fit the scratch");

/* The roster with which the certificate begins. STATUS_MISSING while the handovers before it are being fetched. */
static enum status arrive_first_roster(struct replica *r, struct slice bytes, struct roster *ret_roster) {
    struct certificate certificate;
    TRY(certificate_read(bytes, r->scratch, CERTIFICATE_BYTES_MAX, &certificate));
    if (!replica_want_handovers(r, certificate.first_epoch)) return STATUS_MISSING;
    return replica_roster_at(r, certificate.first_epoch, ret_roster);
}

enum status replica_snapshot_named(struct replica *r, struct slice certificate, struct record_snapshot *ret_record) {
    struct roster first;
    const struct verify_policy policy = {.is_snapshot = true, .pinned = &first};
    struct verify_result *result = (struct verify_result *)(void *)(r->scratch + CERTIFICATE_BYTES_MAX);
    enum verify_step step;
    TRY(arrive_first_roster(r, certificate, &first));
    TRY(verify_certificate(certificate, &r->genesis, &policy, r->scratch, CERTIFICATE_BYTES_MAX, result, &step));
    *ret_record = result->parameters.snapshot;
    return STATUS_OK;
}

static enum status start_over(struct replica *r, struct slice certificate, const struct record_snapshot *record) {
    struct arriving *a = &r->arriving;
    a->record = *record;
    snapshot_hasher_init(&a->hasher);
    member_set_clear(&a->givers);
    enum status status = r->ports.arrives(r->ports.context, certificate, record);
    a->is_here = status != STATUS_OK; /* no space: stop trying */
    return status == STATUS_OK ? STATUS_OK : STATUS_BUSY;
}

static enum status arrive_on_certificate(struct replica *r, struct slice certificate) {
    struct arriving *a = &r->arriving;
    struct record_snapshot record = {.height = 0};
    enum status status = certificate.bytes > 0 ? replica_snapshot_named(r, certificate, &record) : STATUS_NOT_FOUND;
    a->without += certificate.bytes == 0;
    if (status == STATUS_MISSING) return STATUS_OK; /* it is asked for again */
    if (status != STATUS_OK || record.height <= machine_height(r->machine)) {
        pass_on(r);
        return status == STATUS_OK ? STATUS_STALE : status;
    }
    bool goes_on = !a->is_single && record_snapshot_equal(&record, &a->record);
    if (!goes_on) TRY(start_over(r, certificate, &record));
    a->is_offered = true;
    a->begun_us = r->now.mono_us;
    arrive_request_next(r);
    return STATUS_OK;
}

/* A sole source is a proven liar. With several, the next download must come from a single peer. */
static enum status arrive_refuse(struct replica *r) {
    struct arriving *a = &r->arriving;
    bool is_single = member_set_count(&a->givers) == 1;
    if (is_single) member_set_add(&a->liars, a->peer);
    pass_on(r);
    a->record.height = 0;
    a->is_single = true;
    if (!is_single) a->passed = a->liars;
    return is_single ? STATUS_BAD_HASH : STATUS_STALE;
}

static enum status arrive_finish(struct replica *r) {
    struct arriving *a = &r->arriving;
    const struct record_snapshot record = snapshot_hasher_record(&a->hasher, a->record.height);
    if (!record_snapshot_equal(&record, &a->record)) return arrive_refuse(r);
    a->is_here = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_SNAPSHOT, .height = record.height});
    return STATUS_OK;
}

static enum status arrive_on_bytes(struct replica *r, struct slice bytes) {
    struct arriving *a = &r->arriving;
    if (a->record.height <= machine_height(r->machine)) { /* the history came first */
        pass_on(r);
        return STATUS_STALE;
    }
    uint64_t left = a->record.bytes - a->hasher.bytes;
    bool fits = bytes.bytes <= left && (bytes.bytes == left || bytes.bytes % SNAPSHOT_CHUNK_BYTES == 0);
    if (bytes.bytes == 0 || !fits) {
        pass_on(r);
        return fits ? STATUS_NOT_FOUND : STATUS_BAD_VALUE;
    }
    for (size_t at = 0; at < bytes.bytes; at += SNAPSHOT_CHUNK_BYTES)
        snapshot_hash_chunk(&a->hasher,
                            slice_of(bytes.data + at, num_min_size(SNAPSHOT_CHUNK_BYTES, bytes.bytes - at)));
    r->ports.arrived(r->ports.context, bytes);
    member_set_add(&a->givers, a->peer);
    a->begun_us = r->now.mono_us;
    if (a->hasher.bytes == a->record.bytes) return arrive_finish(r);
    arrive_request_next(r);
    return STATUS_OK;
}

enum status replica_on_snapshot(struct replica *r, uint32_t from, const struct frame *frame) {
    struct arriving *a = &r->arriving;
    const struct slice bytes = frame->snapshot.bytes;
    if (a->is_here || a->begun_us == 0 || from != a->peer)
        return replica_heal_page(r, bytes) ? STATUS_OK : STATUS_STALE;
    if (!a->is_offered) return frame->snapshot.height == 0 ? arrive_on_certificate(r, bytes) : STATUS_STALE;
    bool is_next =
        frame->snapshot.height == a->record.height && frame->snapshot.index == a->hasher.bytes / SNAPSHOT_CHUNK_BYTES;
    return is_next ? arrive_on_bytes(r, bytes) : STATUS_STALE;
}

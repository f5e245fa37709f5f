/* The replica's ports: the ledger's as they are, sends into the outbox, events to http and the log. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "node/state.h"
#include "wire/frame.h"

static void *ports_grow_buffer(void *old, size_t *capacity, size_t wanted, size_t each) {
    if (wanted <= *capacity) return old;
    size_t next = *capacity == 0 ? 1024 : *capacity;
    while (next < wanted) next *= 2;
    void *memory = realloc(old, next * each);
    CHECK(memory != NULL);
    *capacity = next;
    return memory;
}

static void outbox_put(void *context, uint32_t to, struct slice frame) {
    struct node *node = context;
    node->outbox =
        ports_grow_buffer(node->outbox, &node->outbox_capacity, node->outbox_count + 1, sizeof *node->outbox);
    node->outbox_data =
        ports_grow_buffer(node->outbox_data, &node->outbox_data_capacity, node->outbox_bytes + frame.bytes, 1);
    memcpy(node->outbox_data + node->outbox_bytes, frame.data, frame.bytes);
    node->outbox[node->outbox_count++] = (struct outbox_frame){to, node->outbox_bytes, frame.bytes};
    node->outbox_bytes += frame.bytes;
}

/* Frames that a full queue or a dead link refuses are dropped: the protocol retries. */
static void send_to(struct node *node, uint32_t to, struct slice frame) {
    enum transport_haste haste = frame_is_bulky(frame_type_of(frame)) ? TRANSPORT_BULK : TRANSPORT_URGENT;
    if (to == REPLICA_EVERYONE) {
        transport_broadcast(node->transport, node_link_roster(node)->members, haste, frame);
        return;
    }
    enum status status = transport_send(node->transport, to, haste, frame);
    (void)status;
}

/* After the commit: sends the held frames in order. */
void node_release(struct node *node) {
    for (size_t i = 0; i < node->outbox_count; i++) {
        const struct outbox_frame *out = &node->outbox[i];
        send_to(node, out->to, slice_of(node->outbox_data + out->offset, out->bytes));
    }
    node->outbox_count = 0;
    node->outbox_bytes = 0;
    /* One burst must not keep its memory for ever. */
    if (node->outbox_data_capacity > (size_t)64 * 1024 * 1024) {
        free(node->outbox_data);
        node->outbox_data = NULL;
        node->outbox_data_capacity = 0;
    }
}

static void log_threshold(const struct node *node, uint64_t height) {
    struct machine_partition partition;
    machine_partition(replica_machine(node->replica), &partition);
    node_log(partition.is_raised ? LOG_WARNING : LOG_INFO,
             "certificates need the threshold %" PRIu32 "/%" PRIu32 " from height %" PRIu64 " on%s",
             partition.threshold.numerator, partition.threshold.denominator, height,
             partition.is_outage ? ", since the same members have stayed away (raise-for)" : "");
}

static void log_epoch(const struct node *node, uint64_t height) {
    const struct roster *roster = replica_roster(node->replica);
    node_log(LOG_INFO,
             "epoch %" PRIu64 " begins after height %" PRIu64 ": %" PRIu32 " members, threshold %" PRIu32 "/%" PRIu32
             ", rules %" PRIu32,
             roster->epoch, height, roster_heads(roster), roster->threshold.numerator, roster->threshold.denominator,
             roster->rules);
}

static void log_outdated(const struct node *node, uint64_t height) {
    const struct roster *next = machine_next_roster(replica_machine(node->replica));
    node_log(LOG_ERROR,
             "the group uses rules %" PRIu32 " after height %" PRIu64
             ", but this release only supports rules up to %d: upgrade it. This member has stopped; "
             "a newer release will resume from its ledger",
             next->rules, height, RULES_NEWEST);
}

static void on_event(void *context, const struct replica_event *event) {
    struct node *node = context;
    const char *name = node_member_name(node, event->member);
    switch (event->kind) {
    case EVENT_MISBEHAVIOUR:
        node_log(LOG_WARNING, "proof of misbehaviour against %s, at %" PRIu64, name, event->seq);
        break;
    case EVENT_PEER_REFUSED:
        node_log(LOG_WARNING, "refused a frame from %s (%s): %s", name,
                 event->frame != NULL ? event->frame : "not readable", status_text(event->status));
        break;
    case EVENT_PEER_IGNORED:
        node_log(LOG_ERROR, "%s keeps sending invalid signatures: ignoring it for a while", name);
        break;
    case EVENT_LEVEL:
        node_log(event->level == LEVEL_CONNECTED ? LOG_INFO : LOG_WARNING, "partition level %s",
                 level_name(event->level));
        break;
    case EVENT_THRESHOLD: log_threshold(node, event->height); break;
    case EVENT_EPOCH:
        log_epoch(node, event->height);
        node->roster_moved = true;
        break;
    case EVENT_OUTDATED: log_outdated(node, event->height); break;
    case EVENT_DIVERGED:
        node_log(LOG_ERROR, "%s (height %" PRIu64 "); the ledger is left untouched", status_text(event->status),
                 event->height);
        break;
    case EVENT_REFUSED:
        /* A spot check goes on without its slowest members, and several members ask one question, as a matter of course. */
        node_log(event->status == STATUS_STALE || event->status == STATUS_QUESTION_EXISTS ? LOG_DEBUG : LOG_WARNING,
                 "item %" PRIu32 " of own batch %" PRIu64 " changed nothing: %s", event->item, event->seq,
                 status_text(event->status));
        break;
    case EVENT_EXECUTED:
        node_log(LOG_DEBUG, "executed height %" PRIu64, event->height);
        node_snapshot_executed(node);
        break;
    case EVENT_CERTIFIED:
        node_log(LOG_DEBUG, "certified height %" PRIu64, event->height);
        node_certificate_certified(node, event->height);
        break;
    case EVENT_LANE:
        if (event->status == STATUS_CLOCK_AHEAD) {
            node_log(LOG_WARNING, "this member's clock was ahead when it signed its latest evidence: resending it");
            break;
        }
        node->lane_moved = true;
        break;
    case EVENT_SNAPSHOT: node->arrival.is_whole = true; break;
    case EVENT_QUEUE_MOVED:
    case EVENT_QUEUE_LEAVES:
    case EVENT_ITEM_MOVED:
    case EVENT_BATCH_AVAILABLE:
    case EVENT_BATCH_EXECUTED:
    case EVENT_BELIEF: break;
    }
    node_note_changes(node, event);
    if (node->index != NULL) index_on_event(node->index, event);
    if (node->http != NULL) http_on_event(node->http, event);
}

static void ports_on_replayed(void *context, const struct replica_event *event) {
    struct node *node = context;
    node_note_changes(node, event);
    if (node->index != NULL) index_on_event(node->index, event);
}

static void ports_on_executed(void *context, uint32_t member, uint64_t seq, const struct item *items,
                              uint32_t count) {
    struct node *node = context;
    if (node->index != NULL) index_on_executed(node->index, member, seq, items, count);
}

struct replica_ports node_ports(struct node *node) {
    struct replica_ports ports = {.storage = ledger_storage(node->ledger),
                                  .context = node,
                                  .send = outbox_put,
                                  .event = on_event,
                                  .replayed = ports_on_replayed,
                                  .executed = ports_on_executed,
                                  .trace = node_trace};
    if (node->takes_snapshots && node->config->genesis.engine == ENGINE_NATIVE) {
        ports.arrives = node_arrives;
        ports.arrived = node_arrived;
    }
    return ports;
}

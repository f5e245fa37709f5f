/* The status of a member: its heights, peers, lanes, partition level and what is wrong with it. */
#include <inttypes.h>

#include "api/awaited.h"
#include "api/jury.h"
#include "api/proposal.h"
#include "api/render.h"
#include "api/room.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "verifier/support.h"

static const char *status_bool(bool value) { return value ? "true" : "false"; }

static void status_put_text_or_null(struct text *text, const char *value) {
    if (value != NULL)
        text_put_string(text, slice_of_text(value));
    else
        text_put_text(text, "null");
}

/* What is known of the way to it. */
static void status_put_way(struct text *text, const struct http_backend *backend, uint32_t member) {
    struct http_peer peer = {0};
    if (backend->peer != NULL) backend->peer(backend->context, member, &peer);
    text_put_text(text, ", \"trouble\": ");
    status_put_text_or_null(text, peer.trouble);
    text_put_text(text, ", \"trouble_at\": ");
    status_put_text_or_null(text, peer.trouble != NULL && peer.trouble_is_announced ? peer.address : NULL);
    text_put_text(text, ", \"address\": ");
    status_put_text_or_null(text, peer.address);
    text_put_text(text, ", \"version\": ");
    status_put_text_or_null(text, peer.version);
    if (peer.knows_clock)
        text_format(text, ", \"clock_ahead_ms\": %" PRId64, peer.clock_ahead_us / 1000);
    else
        text_put_text(text, ", \"clock_ahead_ms\": null");
}

static void status_put_address(struct text *text, const struct http_backend *backend, uint32_t self) {
    struct http_peer own = {0};
    if (backend->peer != NULL) backend->peer(backend->context, self, &own);
    text_put_text(text, ", \"address\": ");
    status_put_text_or_null(text, own.address);
}

static void status_put_peers(struct text *text, struct replica *replica, struct replica_time now, uint32_t self,
                             const struct http_backend *backend) {
    const struct roster *roster = replica_roster(replica);
    bool is_first = true;
    text_put_text(text, ", \"peers\": [");
    for (uint32_t i = 0; i < roster->members; i++) {
        struct replica_peer peer;
        if (i == self || !roster_has(roster, i)) continue;
        replica_peer(replica, i, &peer);
        if (!is_first) text_put_text(text, ", ");
        is_first = false;
        render_open_member(text, roster, i);
        text_format(text, ", \"link\": %s, \"heard_ms_ago\": ", status_bool(peer.link_up));
        if (peer.heard_us == 0) {
            text_put_text(text, "null");
        } else {
            uint64_t ago_us = now.mono_us > peer.heard_us ? now.mono_us - peer.heard_us : 0;
            text_format(text, "%" PRIu64, ago_us / 1000);
        }
        text_format(text, ", \"view\": %" PRIu64 ", \"height\": %" PRIu64 ", \"final_height\": %" PRIu64,
                    text_readable(peer.view), text_readable(peer.height), text_readable(peer.certified));
        render_rules_known(text, peer.rules);
        status_put_way(text, backend, i);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

static void status_put_lanes(struct text *text, struct replica *replica) {
    const struct roster *roster = replica_roster(replica);
    bool is_first = true;
    text_put_text(text, ", \"lanes\": [");
    for (uint32_t i = 0; i < roster->members; i++) {
        struct replica_lane lane;
        if (!roster_has(roster, i)) continue;
        replica_lane(replica, i, &lane);
        if (!is_first) text_put_text(text, ", ");
        is_first = false;
        render_open_member(text, roster, i);
        text_format(text, ", \"seq\": %" PRIu64 ", \"hash\": ", render_told_seq(replica, i));
        text_put_hex(text, lane.tip.hash.bytes, HASH_BYTES);
        text_format(text, ", \"committed_seq\": %" PRIu64 ", \"wall_us\": %" PRIu64,
                    text_readable(lane.committed_seq), text_readable(lane.wall_us));
        text_format(text, ", \"forked\": %s, \"sealed\": %s}", status_bool(lane.forked), status_bool(lane.sealed));
    }
    text_put_text(text, "]");
}

static void status_put_misbehaviour(struct text *text, struct replica *replica) {
    const struct roster *roster = replica_roster(replica);
    bool is_first = true;
    text_put_text(text, ", \"misbehaviour\": [");
    for (uint32_t i = 0; i < roster->members; i++) {
        struct replica_peer peer;
        struct standing_member standing;
        replica_peer(replica, i, &peer);
        machine_standing(replica_machine(replica), i, &standing);
        if (render_proofs(peer.proofs, &standing) == 0) continue;
        if (!is_first) text_put_text(text, ", ");
        is_first = false;
        render_open_member(text, roster, i);
        text_format(text, ", \"proofs\": %" PRIu32, peer.proofs);
        render_word(text, "proof", standing.proven ? standing_proof_name(standing.proof) : NULL);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

static void status_put_counters(struct text *text, const struct replica_counters *counters) {
    text_format(text,
                ", \"counters\": {\"items\": %" PRIu64 ", \"batches\": %" PRIu64 ", \"blocks\": %" PRIu64
                ", \"views_nullified\": %" PRIu64 ", \"frames_in\": %" PRIu64 ", \"frames_refused\": %" PRIu64,
                counters->items, counters->batches, counters->blocks, counters->views_nullified, counters->frames_in,
                counters->frames_refused);
    text_format(text, ", \"fetches\": %" PRIu64 ", \"proposals\": %" PRIu64 ", \"votes\": %" PRIu64 "}",
                counters->fetches, counters->proposals, counters->votes);
}

/* This member's own view first, then what the group has agreed on. */
static void status_put_partition(struct text *text, struct replica *replica, struct replica_time now) {
    const struct machine *machine = replica_machine(replica);
    const struct roster *roster = replica_roster(replica);
    struct machine_partition partition;
    struct replica_reach reach;
    replica_reach(replica, &reach);
    machine_partition(machine, &partition);
    uint64_t since_us = now.mono_us > reach.since_us ? now.mono_us - reach.since_us : 0;
    text_format(text, ", \"level\": \"%s\", \"level_ms\": %" PRIu64, level_name(reach.level), since_us / 1000);
    render_set(text, "unreachable", roster, &reach.unreachable);
    render_threshold(text, "threshold", partition.threshold);
    render_threshold(text, "base_threshold", roster->threshold);
    text_format(text, ", \"apart\": %" PRIu32 ", \"enhanced\": %s", partition.apart,
                status_bool(partition.is_enhanced));
    text_format(text, ", \"outage\": %s", status_bool(partition.is_outage));
    proposal_put_raise_for(text, machine_raise_for_s(machine));
    if (partition.is_raised && reach.outage_in_us != UINT64_MAX)
        text_format(text, ", \"outage_in_ms\": %" PRIu64, reach.outage_in_us / 1000);
}

/* What a client needs to know of its member. It tells nothing of any topic. */
static void status_put_head(struct text *text, struct replica *replica, const struct situation *situation,
                            const struct http_kept *kept) {
    struct machine *machine = replica_machine(replica);
    const struct roster *roster = replica_roster(replica);
    struct checkpoint checkpoint;
    const struct replica_status status = situation->status;
    machine_checkpoint(machine, &checkpoint);
    text_format(text, "{\"member\": %" PRIu32 ", \"name\": ", status.self);
    render_name(text, roster, status.self);
    text_format(text, ", \"is_member\": %s, \"heads\": %" PRIu32 ", \"places\": %" PRIu32,
                status_bool(status.is_member), roster_heads(roster), roster->members);
    if (roster_is_small(roster)) render_word(text, "small_group", support_small_group(roster_heads(roster)));
    text_put_text(text, ", \"chain\": ");
    text_put_hex(text, machine_chain(machine)->bytes, HASH_BYTES);
    text_format(text, ", \"epoch\": %" PRIu64 ", \"view\": %" PRIu64 ", \"rules\": %" PRIu32, status.epoch,
                status.view, roster->rules);
    render_rules_known(text, RULES_NEWEST);
    text_put_text(text, ", \"version\": \"" CREDIMUS_VERSION "\"");
    text_format(text, ", \"height\": %" PRIu64 ", \"root\": ", machine_height(machine));
    text_put_hex(text, checkpoint.root.bytes, HASH_BYTES);
    text_format(text, ", \"final_height\": %" PRIu64 ", \"agreed_height\": %" PRIu64, status.certified_height,
                status.finalized_height);
    text_format(text, ", \"kept_from\": %" PRIu64 ", \"snapshot_height\": %" PRIu64, kept->from, kept->snapshot);
    text_format(text, ", \"wall_us\": %" PRIu64 ", \"remembers_since_us\": %" PRIu64, situation->now.wall_us,
                kept->remembers_since_us);
}

static void status_put(struct text *text, const struct index *index, const struct situation *situation,
                       const struct http_backend *backend) {
    static const char *const disks[] = {
        [HTTP_DISK_ROOM] = "room", [HTTP_DISK_LOW] = "low", [HTTP_DISK_FULL] = "full"};
    struct replica *replica = index_replica(index);
    struct machine *machine = replica_machine(replica);
    const struct roster *roster = replica_roster(replica);
    const struct replica_status status = situation->status;
    status_put_head(text, replica, situation, &situation->upkeep.kept);
    status_put_address(text, backend, status.self);
    status_put_peers(text, replica, situation->now, status.self, backend);
    status_put_lanes(text, replica);
    status_put_partition(text, replica, situation->now);
    text_format(text, ", \"provisional\": %" PRIu64, index_count_provisional(index));
    status_put_misbehaviour(text, replica);
    text_format(text,
                ", \"questions\": %" PRIu64 ", \"outstanding_batches\": %" PRIu32 ", \"waiting_items\": %" PRIu32,
                machine_questions_count(machine), status.outstanding, status.waiting);
    text_format(text, ", \"recovering\": %s, \"votes_from_view\": %" PRIu64 ", \"lane_closed\": %s",
                status_bool(status.recovering), status.votes_from, status_bool(status.lane_closed));
    text_format(text, ", \"diverged\": %s, \"disk\": \"%s\"", status_bool(status.diverged), disks[situation->disk]);
    room_put(text, machine, roster);
    witnesses_put_lists(text, machine);
    text_put_text(text, ", \"juries\": ");
    jury_put_all(text, machine, &(struct token_topics){0});
    awaited_put(text, machine, status.self);
    causes_put(text, situation, true);
    status_put_counters(text, &status.counters);
}

void status_put_whole(struct text *text, struct http *http, const struct situation *situation) {
    status_put(text, http_index(http), situation, http_backend(http));
    http_put_stale(http, text);
    text_put_text(text, "}\n");
}

void status_handle(struct request *request) {
    struct situation situation;
    struct text text = {0};
    if (request->caller.topics.count == 0) {
        http_look_at_all(request->http, &situation);
        status_put_whole(&text, request->http, &situation);
    } else {
        const struct http_kept kept = http_kept(request->http);
        http_look(request->http, &situation);
        status_put_head(&text, http_replica(request->http), &situation, &kept);
        causes_put(&text, &situation, true);
        text_put_text(&text, ", \"limited\": true}\n");
    }
    answer_json(request, MHD_HTTP_OK, &text);
}

void status_handle_reload(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct text text = {0};
    if (backend->reload != NULL) backend->reload(backend->context);
    text_put_text(&text, "{}\n");
    answer_json(request, MHD_HTTP_ACCEPTED, &text);
}

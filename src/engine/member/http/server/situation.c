/* What the server itself adds to a situation (diagnosis/causes.h), and whether its answers are stale. */
#include <inttypes.h>

#include "base/num.h"
#include "diagnosis/causes.h"
#include "home/backup_mark.h"
#include "http/server/state.h"

/* A member that has been out of touch for this long is stale. That covers a start, a restart of a peer, and a burst. */
#define STALE_US            UINT64_C(5000000)
#define STALE_LOOK_EVERY_US UINT64_C(100000)

/* An idle lane is not stalled, so the clock starts with the first item. */
uint64_t http_lane_waits_us(struct http *http) {
    struct replica_status status;
    struct replica_lane lane;
    uint64_t now_us = http_now(http).mono_us;
    replica_status(http_replica(http), &status);
    replica_lane(http_replica(http), http->self, &lane);
    uint64_t available = num_max_u64(http->available_seq, lane.committed_seq);
    bool has_moved = status.outstanding + status.waiting == 0 || available != http->lane_watch.available_seq ||
                     lane.committed_seq != http->lane_watch.committed_seq;
    if (has_moved) {
        http->lane_watch.available_seq = available;
        http->lane_watch.committed_seq = lane.committed_seq;
        http->lane_watch.since_us = now_us;
    }
    return now_us - http->lane_watch.since_us;
}

static void http_look_at_tls(const struct http *http, struct situation *s) {
    if (http->identity == NULL) return;
    s->tls_from_us = https_identity_about(http->identity)->from_us;
    s->tls_until_us = https_identity_about(http->identity)->until_us;
}

void http_look(struct http *http, struct situation *ret_situation) {
    const struct http_backend *backend = http_backend(http);
    struct replica_reach reach;
    struct situation s = {.now = http_now(http),
                          .disk = http_disk(http),
                          .waiting_us = http_lane_waits_us(http),
                          .clock = backend->clock};
    situation_look_at_group(http_replica(http), http->self, &s, &reach);
    s.lacks_engine = backend->lacks_engine != NULL && backend->lacks_engine(backend->context);
    s.engine_quiet_us = backend->engine_quiet_us != NULL ? backend->engine_quiet_us(backend->context) : 0;
    s.lost_file = backend->lost_file != NULL ? backend->lost_file(backend->context) : NULL;
    s.started_us = s.now.wall_us - num_min_u64(s.now.wall_us, s.now.mono_us - http->metrics.started_us);
    if (s.now.mono_us >= http->metrics.started_us + STALE_US) member_set_union(&s.unheard, &reach.unmet);
    s.is_acknowledged = http->available_seq > s.lane.committed_seq;
    *ret_situation = s;
}

static void situation_look_at_upkeep(struct http *http, struct situation *s) {
    s->upkeep.are_tokens_unusable = caller_table(http)->is_unusable;
    s->upkeep.is_taxii_damaged = sidecar_is_damaged(&http->index->publisher.collection);
    s->upkeep.has_backup_failed = backup_mark_tells_failure(http->directory);
    s->upkeep.outdated_backup =
        http->backend.outdated_backup != NULL ? http->backend.outdated_backup(http->backend.context) : NULL;
    s->upkeep.kept = http_kept(http);
}

void http_look_at_all(struct http *http, struct situation *ret_situation) {
    http_look(http, ret_situation);
    situation_look_at_members(http_replica(http), http->self, ret_situation);
    http_look_at_tls(http, ret_situation);
    objectors_look(http, ret_situation);
    witnesses_look(http_machine(http), ret_situation);
    ret_situation->room = machine_room(http_machine(http), ret_situation->status.self);
    situation_look_at_upkeep(http, ret_situation);
    SERVICES_CALL(http, look, http, ret_situation);
    http->metrics.allow_list_troubles = ret_situation->allowed.troubles;
}

static bool situation_is_current(struct http *http) {
    struct situation situation;
    struct replica_reach reach;
    http_look(http, &situation);
    replica_reach(http_replica(http), &reach);
    member_set_union(&situation.unheard, &reach.unmet);
    return causes_state_is_current(&situation);
}

bool http_is_stale(struct http *http, uint64_t *ret_since_us) {
    const struct replica_time now = http_now(http);
    if (now.mono_us >= http->current.mono_us + STALE_LOOK_EVERY_US && situation_is_current(http)) http->current = now;
    *ret_since_us = num_max_u64(http->current.wall_us, machine_time_us(http_machine(http)));
    return now.mono_us >= num_max_u64(http->current.mono_us, http->metrics.started_us) + STALE_US;
}

/* A lane is renewed in a block, so one that is open again has a state that is as new as that block. Under rules 1 it stays closed. */
bool http_is_recovering(struct http *http) {
    struct situation s;
    http_look(http, &s);
    return causes_state_is_partial(&s) || (s.status.lane_closed && s.roster->rules > RULES_FIRST) ||
           (!s.status.is_member && s.height == 0);
}

void http_put_stale(struct http *http, struct text *text) {
    uint64_t since_us;
    if (http_is_stale(http, &since_us)) text_format(text, ", \"stale_since_us\": %" PRIu64, since_us);
}

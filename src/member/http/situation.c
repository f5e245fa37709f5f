/* Gathers the facts that causes are derived from (http/causes.h). */
#include <inttypes.h>

#include "base/num.h"
#include "home/backup_mark.h"
#include "http/applied.h"
#include "http/causes.h"
#include "http/state.h"

/* A member that forgot asks twice a second. Once it has its answers, it must not be counted together with the next
 * one. */
#define FORGETFUL_US UINT64_C(1500000)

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

/* The greatest height claimed by more members than can be lying. */
static uint64_t situation_height_of(const struct roster *roster, const uint64_t heights[MEMBERS_MAX]) {
    uint32_t spare = quorum_live(roster_heads(roster), roster->threshold);
    uint64_t most = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        uint32_t count = 0;
        if (heights[m] <= most) continue;
        for (uint32_t other = 0; other < roster->members; other++) count += heights[other] >= heights[m];
        if (count > spare) most = heights[m];
    }
    return most;
}

static void situation_look_at_others(const struct http *http, struct situation *s) {
    uint64_t heights[MEMBERS_MAX] = {0};
    for (uint32_t m = 0; m < s->roster->members; m++) {
        struct replica_peer peer;
        if (m == http->self || !roster_has(s->roster, m)) continue;
        replica_peer(http_replica(http), m, &peer);
        heights[m] = peer.height;
        /* A member that can remind others has forgotten nothing; it keeps asking only because too few can answer. */
        bool remembers = s->status.is_asking && peer.has_reminded;
        if (!remembers && peer.forgot_us != 0 && s->now.mono_us < peer.forgot_us + FORGETFUL_US)
            (void)member_set_add(&s->forgetful, m);
        if (s->status.recovering && !peer.has_reminded) (void)member_set_add(&s->unreminded, m);
    }
    s->height_of_others = situation_height_of(s->roster, heights);
}

static uint32_t rules_proposed(const struct machine *machine, const struct roster *roster) {
    uint32_t newest = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        struct reconfigure change;
        if (machine_proposal(machine, m, &change) != STATUS_OK || change.change != CHANGE_RULES) continue;
        if (change.rules > newest) newest = change.rules;
    }
    return newest;
}

static void http_look_at_members(struct http *http, struct situation *s) {
    struct replica *replica = http_replica(http);
    const struct machine *machine = replica_machine(replica);
    if (machine_next_roster(machine) != NULL) return; /* the standings are still those of the epoch before */
    if (!roster_is_small(s->roster)) {
        s->is_convicted = s->status.is_member && machine_member(machine, http->self).proof != 0;
        return;
    }
    for (uint32_t m = 0; m < s->roster->members; m++)
        if (roster_has(s->roster, m) && machine_member(machine, m).proof != 0) (void)member_set_add(&s->convicted, m);
    if (machine_admission(machine, &s->admission)) replica_peer(replica, s->admission.change.member, &s->newcomer);
}

static void http_look_at_tls(const struct http *http, struct situation *s) {
    if (http->identity == NULL) return;
    s->tls_from_us = https_identity_about(http->identity)->from_us;
    s->tls_until_us = https_identity_about(http->identity)->until_us;
}

static void http_look_at_hosts(const struct http *http, struct situation *s) {
    const struct sighting_host *host = fleet_find_overstep(&http->hosts.fleet, &s->overstep.hosts);
    if (host == NULL) return;
    s->overstep.host = host->name;
    s->overstep.why = sighting_fate_words(host->overstep);
}

void http_look(struct http *http, struct situation *ret_situation) {
    struct replica *replica = http_replica(http);
    struct replica_reach reach;
    struct situation s = {.roster = replica_roster(replica),
                          .now = http_now(http),
                          .disk = http_disk(http),
                          .height = machine_height(replica_machine(replica)),
                          .waiting_us = http_lane_waits_us(http)};
    replica_status(replica, &s.status);
    replica_lane(replica, http->self, &s.lane);
    replica_reach(replica, &reach);
    s.twin = replica_twin(replica, &s.twin_partners);
    const struct http_backend *backend = http_backend(http);
    s.lacks_engine = backend->lacks_engine != NULL && backend->lacks_engine(backend->context);
    s.engine_quiet_us = backend->engine_quiet_us != NULL ? backend->engine_quiet_us(backend->context) : 0;
    s.lost_file = backend->lost_file != NULL ? backend->lost_file(backend->context) : NULL;
    s.unheard = reach.unreachable;
    s.started_us = s.now.wall_us - num_min_u64(s.now.wall_us, s.now.mono_us - http->metrics.started_us);
    s.level_us = s.now.mono_us - num_min_u64(s.now.mono_us, reach.since_us);
    s.carried = reach.carried;
    if (s.now.mono_us >= http->metrics.started_us + STALE_US) member_set_union(&s.unheard, &reach.unmet);
    s.clock = backend->clock;
    s.block_time_us = machine_time_us(replica_machine(replica));
    s.knows_clocks = reach.knows_clocks;
    s.clock_ahead_us = reach.clock_ahead_us;
    s.is_acknowledged = http->available_seq > s.lane.committed_seq;
    const struct roster *next = machine_next_roster(replica_machine(replica));
    if (next != NULL) s.rules_ahead = next->rules;
    s.rules_proposed = rules_proposed(replica_machine(replica), s.roster);
    situation_look_at_others(http, &s);
    *ret_situation = s;
}

static void situation_look_at_upkeep(struct http *http, struct situation *s) {
    const struct fleet *fleet = &http->hosts.fleet;
    s->upkeep.sightings_trouble = sightings_trouble(fleet->record);
    s->upkeep.were_sightings_damaged = sightings_was_damaged(fleet->record);
    s->upkeep.are_tokens_unusable = caller_table(http)->is_unusable;
    s->upkeep.is_taxii_damaged = sidecar_is_damaged(&http->index->publisher.collection);
    s->upkeep.has_backup_failed = backup_mark_tells_failure(fleet->directory);
    s->upkeep.outdated_backup =
        http->backend.outdated_backup != NULL ? http->backend.outdated_backup(http->backend.context) : NULL;
    s->upkeep.fullest = fleet_find_fullest(fleet);
    s->upkeep.followers = followers_look(http);
    s->upkeep.keeper = applied_find_keeper(http);
    s->upkeep.kept = http_kept(http);
}

void http_look_at_all(struct http *http, struct situation *ret_situation) {
    http_look(http, ret_situation);
    http_look_at_members(http, ret_situation);
    http_look_at_tls(http, ret_situation);
    ret_situation->allowed = http_allowed(http);
    http_look_at_hosts(http, ret_situation);
    stances_look(http, ret_situation);
    sources_look(http, ret_situation);
    witnesses_look(http_machine(http), ret_situation);
    ret_situation->room = machine_room(http_machine(http), ret_situation->status.self);
    situation_look_at_upkeep(http, ret_situation);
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

void http_put_stale(struct http *http, struct text *text) {
    uint64_t since_us;
    if (http_is_stale(http, &since_us)) text_format(text, ", \"stale_since_us\": %" PRIu64, since_us);
}

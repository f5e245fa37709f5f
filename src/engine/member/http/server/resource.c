/* What resources may ask of the server. */
#include "http/server/resource.h"

#include "diagnosis/causes.h"
#include "http/server/state.h"

const struct http_backend *http_backend(const struct http *http) { return &http->backend; }
struct machine *http_machine(const struct http *http) {
    return replica_machine(http_replica(http));
}
uint32_t http_self(const struct http *http) { return http->self; }
uint64_t http_certified_height(const struct http *http) { return http->certified_height; }
size_t http_body_bytes_max(const struct http *http) { return http->body_bytes_max; }
struct index *http_index(const struct http *http) {
    return http->index;
}
struct deltas *http_deltas(struct http *http) {
    return &http->deltas;
}
const struct share_quotas *http_shares(const struct http *http) { return &http->shares; }
struct certified *http_certified(struct http *http) {
    return &http->certified;
}

struct replica *http_replica(const struct http *http) {
    return http->backend.replica(http->backend.context);
}

struct replica_time http_now(const struct http *http) {
    struct replica_time now;
    http->backend.now(http->backend.context, &now);
    return now;
}

enum http_disk http_disk(const struct http *http) {
    return http->backend.disk != NULL ? http->backend.disk(http->backend.context) : HTTP_DISK_ROOM;
}

struct http_kept http_kept(const struct http *http) {
    struct http_kept kept = {.from = 1};
    if (http->backend.kept != NULL) http->backend.kept(http->backend.context, &kept);
    return kept;
}

struct notes http_notes(const struct http *http) {
    return (struct notes){http_machine(http), http->self, &http->index->recent, &http->index->ignored};
}

const struct metrics_http *http_metrics(struct http *http) {
    struct situation situation;
    http_look(http, &situation);
    http->metrics.is_engine_down = causes_engine_is_down(&situation);
    http->metrics.waiting = http->waiting_count;
    http->metrics.body_bytes = http->bodies_bytes;
    if (http->identity != NULL) http->metrics.tls_until_s = https_identity_about(http->identity)->until_us / 1000000;
    http->metrics.disk = http_disk(http);
    http->metrics.connections = http->guard.count;
    http->metrics.connections_ended = http->guard.ended;
    http->metrics.requests_limited = http->guard.limited;
    http->metrics.audit_lost = audit_lost(http->audit);
    http->metrics.streams = http->streams.count;
    http->metrics.lane_waits_us = http_lane_waits_us(http);
    uint64_t since_us, wall_us = http_now(http).wall_us;
    bool is_stale = http_is_stale(http, &since_us);
    http->metrics.stale_s = !is_stale ? 0 : wall_us > since_us + 1000000 ? (wall_us - since_us) / 1000000 : 1;
    http->metrics.has_lost_file =
        http->backend.lost_file != NULL && http->backend.lost_file(http->backend.context) != NULL;
    return &http->metrics;
}

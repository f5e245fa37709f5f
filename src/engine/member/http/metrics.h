/* Metrics in the Prometheus text format 0.0.4. Names are credimus_*; counters end in _total and only grow while the
 * process lives. */
#ifndef HTTP_METRICS_H
#define HTTP_METRICS_H

#include "api/prometheus.h"
#include "http/http.h"
#include "http/lists/deltas.h"
#include "http/lists/objectors.h"
#include "http/server/shares.h"
#include "replica/replica.h"
#include "text/text.h"

/* The server's own counters. */
struct metrics_http {
    uint64_t answers[6]; /* by hundreds of the code: [2] is 2xx */
    uint64_t items_accepted;
    uint64_t items_repeated;
    uint64_t waiting;
    uint64_t stale_s; /* 0 unless the member is stale */
    bool has_lost_file;
    uint64_t connections;
    uint64_t connections_ended;
    uint64_t requests_limited;
    uint64_t requests_refused;
    uint64_t audit_lost;
    uint64_t streams;
    uint64_t streams_dropped;
    uint64_t body_bytes;
    uint64_t allow_list_troubles;
    uint64_t tls_until_s; /* when the API's certificate expires; 0: there is none */
    enum http_disk disk;
    bool is_engine_down;
    uint64_t started_us;    /* monotonic time of startup */
    uint64_t lane_waits_us; /* http_lane_waits_us */
};

void metrics_put(struct text *text, struct replica *replica, struct replica_time now, const struct metrics_http *http,
                 const struct http_kept *kept);
void metrics_put_versions(struct text *text, struct replica *replica, const struct http_backend *backend);
void metrics_put_consumers(struct text *text, const struct share_quotas *shares, const struct deltas *deltas);
void metrics_put_topics(struct text *text, struct replica *replica, const struct objectors *objectors);
/* How many of this member's new subjects each list had before. */
void metrics_put_foresight(struct text *text, struct http *http);

#endif

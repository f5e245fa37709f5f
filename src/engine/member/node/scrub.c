/* Schedules the ledger scrub (ledger/scrub.h). After a few steps it sleeps 100 times as long as they took, up to
 * a limit, so it uses about 1 % of a core and of the disk. Repairs are committed with the next turn. Whole files
 * are looked for more often, as are proposals that wait and gaps in the log. */
#include "ledger/scrub.h"
#include "base/beat.h"
#include "base/check.h"
#include "base/num.h"
#include "http/passes.h"
#include "node/state.h"

enum {
    RESTS_PER_LOOK = 100,
    REST_LEAST_MS = 100,
    REST_MOST_MS = 2000, /* a step also takes long when the whole process was held up */
    SCRUB_BEAT_MS = 1000,
    SCRUB_STEPS = 10, /* on one beat, unless they take longer than this: */
    SCRUB_STEPS_NS = 5000000,
    WATCH_EVERY_MS = 2000,
    REST_BETWEEN_MS = 60 * 60 * 1000, /* between passes */
};

static void on_scrub(uv_timer_t *timer);

static void scrub_schedule(struct node *node, uint64_t rest_ms) {
    MUST(uv_timer_start(&node->scrub, on_scrub, rest_ms, 0));
}

static void on_scrub(uv_timer_t *timer) {
    struct node *node = timer->data;
    uv_timeval64_t wall;
    if (node->closing) return;
    if (!turn_is_open(&node->turn) || uv_gettimeofday(&wall) != 0) {
        scrub_schedule(node, REST_LEAST_MS);
        return;
    }
    uint64_t begun_ns = uv_hrtime();
    bool has_ended = false;
    for (unsigned i = 0; i < SCRUB_STEPS && !has_ended && uv_hrtime() - begun_ns < SCRUB_STEPS_NS; i++)
        has_ended = ledger_scrub(node->ledger, (uint64_t)wall.tv_sec * 1000000 + (uint64_t)wall.tv_usec);
    if (has_ended) passes_count(node->http, PERIODIC_SCRUB);
    uint64_t rest_ms = num_min_u64((uv_hrtime() - begun_ns) * RESTS_PER_LOOK / 1000000, REST_MOST_MS);
    scrub_schedule(node,
                   has_ended ? REST_BETWEEN_MS : rest_ms + beat_wait(uv_now(node->loop) + rest_ms, SCRUB_BEAT_MS));
}

static void on_watch(uv_timer_t *timer) {
    struct node *node = timer->data;
    if (node->closing || !turn_is_open(&node->turn)) return;
    node_watch_files(node);
    node_renew_certificate(node);
    node_keep_reserve(node);
    node_index_seek_past(node);
    announcer_look(&node->announcer, replica_machine(node->replica), node->config->member, uv_hrtime() / 1000);
    passes_count(node->http, PERIODIC_FILES);
    MUST(uv_timer_start(timer, on_watch,
                        ledger_seeks_lost(node->ledger) ? REST_LEAST_MS
                                                        : beat_wait(uv_now(node->loop), WATCH_EVERY_MS),
                        WATCH_EVERY_MS));
}

void node_scrub_open(struct node *node) {
    MUST(uv_timer_init(node->loop, &node->watch));
    node->watch.data = node;
    MUST(uv_timer_init(node->loop, &node->scrub));
    node->scrub.data = node;
}

void node_scrub_begin(struct node *node) {
    scrub_schedule(node, REST_LEAST_MS);
    on_watch(&node->watch);
}

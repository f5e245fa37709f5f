/* The member's time: the guard (home/clock_guard.h) with its file, its timer and the other members as witnesses.
 *
 * Invariant: the lane is paused from the very reading that shows a jump, so no batch is dated during a doubt. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "home/keys.h"
#include "http/clock.h"
#include "node/state.h"
#include "replica/pause.h"

#define CLOCK_FILE "clock"

/* After a loss of power, the time since the last save counts as a part of the absence. */
enum { NODE_CLOCK_SAVE_MS = 600000, NODE_CLOCK_DOUBT_MS = 1000 };

static void node_clock_on_timer(uv_timer_t *timer);

/* A file that can't be written is at worst an older one, which raises a doubt at the next start. */
static void node_clock_save(struct node *node) {
    char path[CONFIG_PATH_BYTES];
    uint8_t text[CLOCK_GUARD_TEXT_BYTES];
    struct config_detail detail;
    struct writer writer = writer_of(text, sizeof text);
    clock_guard_put(&node->clock.guard, &writer);
    node->clock.saved_ms = uv_now(node->loop);
    if (config_path(node->config->directory, CLOCK_FILE, path, sizeof path) == STATUS_OK &&
        file_replace(path, 0600, writer_slice(&writer), &detail) != STATUS_OK)
        node_log(LOG_DEBUG, "%s", detail.text);
}

static void node_clock_wake(struct node *node, uint64_t wait_ms) {
    if (!node->closing) MUST(uv_timer_start(&node->clock.timer, node_clock_on_timer, wait_ms, 0));
}

void node_time_now(void *context, struct replica_time *ret_now) {
    struct node *node = context;
    bool was_in_doubt = node->clock.guard.is_in_doubt;
    ret_now->mono_us = uv_hrtime() / 1000;
    ret_now->wall_us = clock_guard_read(&node->clock.guard, machine_clock_read());
    if (!node->clock.guard.is_in_doubt) return;
    if (node->replica != NULL) replica_pause_lane(node->replica, true);
    if (!was_in_doubt) node_clock_wake(node, 0);
}

struct replica_time node_now(struct node *node) {
    struct replica_time now;
    node_time_now(node, &now);
    return now;
}

void node_clock_open(struct node *node) {
    char path[CONFIG_PATH_BYTES], text[CLOCK_GUARD_TEXT_BYTES];
    struct config_detail detail;
    size_t bytes = 0;
    enum status status = config_path(node->config->directory, CLOCK_FILE, path, sizeof path);
    if (status == STATUS_OK) status = file_read(path, false, text, sizeof text, &bytes, &detail);
    if (!clock_guard_open(&node->clock.guard, slice_of(text, status == STATUS_OK ? bytes : 0),
                          machine_clock_read()) &&
        status != STATUS_NOT_FOUND)
        node_log(LOG_WARNING, "the file " CLOCK_FILE " can't be read, so this machine's clock is believed as it is");
    MUST(uv_timer_init(node->loop, &node->clock.timer));
    node->clock.timer.data = node;
}

/* Witnesses. */

void node_clock_hear_peer(struct node *node, uint32_t member) {
    char name[32];
    struct transport_peer_info info;
    transport_peer_info(node->transport, member, &info);
    if (!info.has_words) return;
    (void)node_now(node);
    (void)snprintf(name, sizeof name, "member %" PRIu32, member);
    clock_guard_hear(&node->clock.guard, name, node->clock.guard.last.wall_us + (uint64_t)info.ahead_us);
}

/* Links can be older than any witness, but batches are dated too. An idle member's last one may be old, so they only confirm. */
static void node_clock_hear_group(struct node *node, uint64_t now_us) {
    struct replica_reach reach;
    replica_reach(node->replica, &reach);
    uint64_t theirs_us = now_us - (uint64_t)reach.clock_ahead_us;
    if (reach.knows_clocks &&
        theirs_us - node->clock.guard.last.wall_us + CLOCK_GUARD_STEP_US <= 2 * CLOCK_GUARD_STEP_US)
        clock_guard_hear(&node->clock.guard, "the group", theirs_us);
}

/* Doubts. */

static void node_clock_tell_doubt(struct node *node) {
    char shown[RFC3339_BYTES], believed[RFC3339_BYTES];
    const struct clock_guard *guard = &node->clock.guard;
    node->clock.has_told = true;
    node_log(
        LOG_ERROR,
        "this machine's clock shows %s, but %s was expected: signing nothing until that is cleared up; see: credimus status",
        rfc3339_put(guard->last.wall_us, RFC3339_SECONDS, shown),
        rfc3339_put(clock_guard_time_us(guard), RFC3339_SECONDS, believed));
    node_clock_save(node);
}

/* The file goes first: a crash in between must not move the bans twice. */
static void node_clock_believe(struct node *node) {
    char shown[RFC3339_BYTES];
    const struct clock_move move = clock_guard_believe(&node->clock.guard);
    node_clock_save(node);
    http_clock_moved(node->http, &move);
    replica_pause_lane(node->replica, false);
    turn_touched(&node->turn);
    node->clock.has_told = false;
    node_log(LOG_INFO, "this machine's clock is believed at %s: signing goes on",
             rfc3339_put(node->clock.guard.last.wall_us, RFC3339_SECONDS, shown));
}

void node_clock_judge(void *context, bool is_trusted) {
    struct node *node = context;
    const struct clock_guard *guard = &node->clock.guard;
    uint64_t now_us = node_now(node).wall_us;
    if (!guard->is_in_doubt || node->closing) return;
    node_clock_hear_group(node, now_us);
    if (is_trusted || clock_guard_is_convinced(guard, machine_clock_is_synchronised()))
        node_clock_believe(node);
    else if (!node->clock.has_told)
        node_clock_tell_doubt(node);
}

static void node_clock_on_timer(uv_timer_t *timer) {
    struct node *node = timer->data;
    node_clock_judge(node, false);
    if (uv_now(node->loop) - node->clock.saved_ms >= NODE_CLOCK_SAVE_MS) node_clock_save(node);
    node_clock_wake(node, node->clock.guard.is_in_doubt ? NODE_CLOCK_DOUBT_MS : NODE_CLOCK_SAVE_MS);
}

void node_clock_begin(struct node *node) {
    node->clock.has_begun = true;
    node_clock_save(node);
    node_clock_on_timer(&node->clock.timer);
}

void node_clock_close(struct node *node) {
    (void)node_now(node);
    if (node->clock.has_begun) node_clock_save(node);
    uv_close((uv_handle_t *)&node->clock.timer, NULL);
}

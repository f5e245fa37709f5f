/* Running as a service: status notifications, and the signal to reload (man credimus-start).
 *
 * Invariant: only the loop pings the watchdog, so a hung member is restarted, but one waiting for disk space or a
 * quorum is not. */
#include <inttypes.h>
#include <signal.h>

#include "base/check.h"
#include "node/state.h"

/* How often height and level are reported, unless the watchdog needs more. */
enum { TELL_EVERY_MS = 5000 };
/* Retry delay when the manager's queue is full. */
enum { SERVICE_RETRY_MS = 50 };

static void tell_status(struct node *node) {
    struct replica_status status;
    struct replica_reach reach;
    uint32_t links = 0;
    uint32_t others = roster_heads(replica_roster(node->replica));
    replica_status(node->replica, &status);
    replica_reach(node->replica, &reach);
    if (roster_has(replica_roster(node->replica), node->config->member)) others--;
    for (uint32_t m = 0; m < node_link_roster(node)->members; m++) {
        if (m != node->config->member) links += transport_link_up(node->transport, m);
    }
    notify_status("%s: height %" PRIu64 ", certified %" PRIu64 ", %s, %" PRIu32 " of %" PRIu32 " links up%s%s",
                  node_member_name(node, node->config->member), status.checkpoint.height, status.certified_height,
                  level_name(reach.level), links, others, status.recovering ? ", recovering" : "",
                  turn_is_open(&node->turn) ? "" : ", waiting for the disk");
}

static void on_tell(uv_timer_t *timer);

static void service_report(struct node *node) {
    uint64_t every_ms = uv_timer_get_repeat(&node->tell);
    tell_status(node);
    if (!notify_flush() && every_ms > SERVICE_RETRY_MS)
        MUST(uv_timer_start(&node->tell, on_tell, SERVICE_RETRY_MS, every_ms));
}

static void on_tell(uv_timer_t *timer) {
    struct node *node = timer->data;
    if (node->closing) return;
    notify_alive();
    service_report(node);
}

static void on_hangup(uv_signal_t *handle, int number) {
    struct node *node = handle->data;
    (void)number;
    if (node->closing) return;
    notify_reloading();
    node_reload(node);
    notify_ready();
    service_report(node);
}

void node_reload_soon(void *context) {
    (void)context;
    MUST(raise(SIGHUP));
}

void node_service_open(struct node *node) {
    MUST(uv_signal_init(node->loop, &node->hangup));
    MUST(uv_timer_init(node->loop, &node->tell));
    node->hangup.data = node->tell.data = node;
    /* A SIGHUP during restore waits for the loop. */
    MUST(uv_signal_start(&node->hangup, on_hangup, SIGHUP));
    log_configure(node->config->log_level, node->config->log_format);
}

void node_service_ready(struct node *node) {
    uint64_t every_ms = TELL_EVERY_MS;
    uint64_t watchdog_us = notify_watchdog_us();
    if (!notify_wanted()) return;
    /* Twice as often as it must be, as sd_watchdog_enabled(3) advises. */
    if (watchdog_us != 0 && watchdog_us / 2000 < every_ms) every_ms = watchdog_us / 2000;
    if (every_ms == 0) every_ms = 1;
    MUST(uv_timer_start(&node->tell, on_tell, every_ms, every_ms));
    notify_ready();
    service_report(node);
}

void node_service_close(struct node *node) {
    if (!node->begins_again) notify_stopping();
    uv_close((uv_handle_t *)&node->hangup, NULL);
    uv_close((uv_handle_t *)&node->tell, NULL);
}

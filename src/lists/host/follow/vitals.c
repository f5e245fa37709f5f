#include "follow/vitals.h"

#include <inttypes.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "follow/host_clock.h"
#include "home/listen.h"
#include "text/stream.h"

/* The text. */

struct vitals_page {
    FILE *out;
    struct slice topic;
    const char *name; /* of the metric that is being written */
};

static void vitals_begin(struct vitals_page *page, const char *name, const char *help) {
    page->name = name;
    (void)fprintf(page->out, "# HELP credimus_follow_%s %s\n# TYPE credimus_follow_%s %s\n", name, help, name,
                  strstr(name, "_total") != NULL ? "counter" : "gauge");
}

/* `label` may be NULL. */
static void vitals_put(const struct vitals_page *page, const char *label, const char *text, uint64_t value) {
    (void)fprintf(page->out, "credimus_follow_%s{topic=\"%.*s", page->name, (int)page->topic.bytes,
                  (const char *)page->topic.data);
    if (label != NULL) (void)fprintf(page->out, "\",%s=\"", label);
    for (; label != NULL && *text != '\0'; text++)
        (void)fputc(*text < ' ' || *text == '"' || *text == '\\' ? '?' : *text, page->out);
    (void)fprintf(page->out, "\"} %" PRIu64 "\n", value);
}

static void vitals_put_one(struct vitals_page *page, const char *name, const char *help, uint64_t value) {
    vitals_begin(page, name, help);
    vitals_put(page, NULL, NULL, value);
}

static void vitals_put_list(struct vitals_page *page, const struct list_follower *follower, bool has_age) {
    const struct copy_facts *facts = copy_facts(follower->copy);
    vitals_put_one(page, "list_time_seconds", "Up to when the list is known to hold; 0 without a list.",
                   facts->as_of_us / 1000000);
    if (has_age && facts->height > 0)
        vitals_put_one(page, "list_age_seconds", "How long ago that is.", follower_age_us(follower) / 1000000);
    vitals_put_one(page, "max_age_seconds", "The age at which the list is too old.",
                   follower->settings.max_age_us / 1000000);
    vitals_put_one(page, "expired", "1 if the list is so old that it blocks nothing.", follower->outlets.is_expired);
    vitals_put_one(page, "height", "The height of the list.", facts->height);
    vitals_put_one(page, "entries", "The entries of the list, before any filter.", facts->entries);
    vitals_put_one(page, "changes_total", "Entries that came, changed or went one by one.", follower->changes);
}

static void vitals_put_own(struct vitals_page *page, const struct own_feed *own, bool has_age) {
    uint64_t now_us = host_clock_us();
    vitals_put_one(page, "own_entries", "The entries of the member's own list, before any filter.",
                   own->copy.overlay.entries[OVERLAY_OWN]);
    vitals_put_one(page, "own_time_seconds", "When the member last gave its own list; 0: never.",
                   own->heard_us / 1000000);
    vitals_put_one(page, "own_overrides", "The entries of the member's allow list, and its objections.",
                   own->copy.overrides.sets[OVERRIDE_ALLOWED].count +
                       own->copy.overrides.sets[OVERRIDE_OBJECTED].count);
    if (has_age && own->heard_us > 0)
        vitals_put_one(page, "own_age_seconds", "How long ago the member last gave its own list.",
                       (now_us - num_min_u64(now_us, own->heard_us)) / 1000000);
}

static void vitals_put_sources(struct vitals_page *page, const struct list_follower *follower) {
    static const char *const columns[][2] = {
        {"source_failing", "1 if the last attempt at a source has failed."},
        {"source_failures_total", "Attempts that have failed."},
        {"source_refusals_total", "Answers that did not verify."},
        {"source_bytes_total", "The bytes of its answers, unpacked and without headers."},
    };
    for (size_t column = 0; column < sizeof columns / sizeof *columns; column++) {
        vitals_begin(page, columns[column][0], columns[column][1]);
        for (uint32_t i = 0; i < follower->settings.targets_count; i++) {
            const struct turns_record *record = turns_record(follower->turns, i);
            const uint64_t values[] = {record->is_failing, record->failures, record->refusals, record->bytes};
            vitals_put(page, "source", follower->settings.targets[i].url, values[column]);
        }
    }
}

static void vitals_put_firewall(struct vitals_page *page, const struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++) {
        const struct list_outlet *outlet = outlets->places[i].outlet;
        if (outlet->counts == NULL) continue;
        struct outlet_counts counts = outlet->counts(outlet);
        vitals_put_one(page, "dropped_packets_total", "Packets that the follower's own table has dropped.",
                       counts.dropped_packets);
        vitals_put_one(page, "repairs_total", "How often another program's change to nftables was undone.",
                       counts.repairs);
    }
}

char *vitals_text(const struct list_follower *follower, bool has_age, size_t *ret_bytes) {
    struct follower_part parts[FOLLOWER_PARTS_MAX];
    char *text = NULL;
    struct vitals_page page = {stream_open(&text, ret_bytes), follower->settings.topic, NULL};
    vitals_put_list(&page, follower, has_age);
    if (follower->own != NULL) vitals_put_own(&page, follower->own, has_age);
    vitals_put_sources(&page, follower);
    vitals_put_firewall(&page, &follower->outlets);
    vitals_begin(&page, "trouble", "1 if a part does not work; the log says why.");
    for (uint32_t i = 0, count = follower_parts(follower, parts); i < count; i++)
        vitals_put(&page, "part", parts[i].name, parts[i].trouble != NULL);
    MUST(fclose(page.out));
    return text;
}

/* The port. */

/* One machine can't take every connection. */
enum { VITALS_CONNECTIONS_MAX = 64, VITALS_CONNECTIONS_EACH_MAX = 16, VITALS_IDLE_S = 5 };

struct vitals_port {
    struct MHD_Daemon *daemon;
    const struct list_follower *follower;
    uv_poll_t poll;
    uv_timer_t timer;
};

static enum MHD_Result vitals_on_request(void *port, struct MHD_Connection *connection, const char *path,
                                         const char *method, const char *version, const char *body,
                                         size_t *body_bytes, void **state) {
    size_t bytes;
    (void)path, (void)method, (void)version, (void)body, (void)state;
    *body_bytes = 0;
    char *text = vitals_text(((struct vitals_port *)port)->follower, true, &bytes);
    struct MHD_Response *response = MHD_create_response_from_buffer(bytes, text, MHD_RESPMEM_MUST_FREE);
    CHECK(response != NULL);
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, "text/plain; version=0.0.4");
    const enum MHD_Result result = MHD_queue_response(connection, MHD_HTTP_OK, response);
    MHD_destroy_response(response);
    return result;
}

/* Before libuv 1.45, a timer of 0 that starts itself again keeps the loop from polling. */
static void vitals_serve(uv_timer_t *timer) {
    const struct vitals_port *port = timer->data;
    MHD_UNSIGNED_LONG_LONG wait_ms;
    (void)MHD_run(port->daemon);
    if (MHD_get_timeout(port->daemon, &wait_ms) == MHD_YES) (void)uv_timer_start(timer, vitals_serve, wait_ms + 1, 0);
}

static void vitals_on_readable(uv_poll_t *poll, int status, int events) {
    (void)status, (void)events;
    vitals_serve(&((struct vitals_port *)poll->data)->timer);
}

enum status vitals_listen(uv_loop_t *loop, const char *address, const struct list_follower *follower,
                          struct vitals_port **ret_port, struct config_detail *ret_detail) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t number;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    int listener;
    if (config_address_split(address, host, &number) != STATUS_OK ||
        (uv_ip4_addr(host, number, &v4) != 0 && uv_ip6_addr(host, number, &v6) != 0)) {
        config_detail_set(ret_detail, "--metrics takes an IP address and a port, like 127.0.0.1:9101, not \"%s\"",
                          address);
        return STATUS_USAGE;
    }
    if (listen_open(host, number, &listener, &number, ret_detail->text, sizeof ret_detail->text) != STATUS_OK)
        return STATUS_UNAVAILABLE;
    struct vitals_port *port = calloc(1, sizeof *port);
    CHECK(port != NULL);
    port->follower = follower;
    port->daemon = MHD_start_daemon(MHD_USE_EPOLL, 0, NULL, NULL, vitals_on_request, port, MHD_OPTION_LISTEN_SOCKET,
                                    listener, MHD_OPTION_CONNECTION_LIMIT, (unsigned)VITALS_CONNECTIONS_MAX,
                                    MHD_OPTION_PER_IP_CONNECTION_LIMIT, (unsigned)VITALS_CONNECTIONS_EACH_MAX,
                                    MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)VITALS_IDLE_S, MHD_OPTION_END);
    if (port->daemon == NULL) {
        (void)close(listener);
        free(port);
        return config_refuse(ret_detail, STATUS_UNAVAILABLE, "the server for metrics can't be started");
    }
    MUST(uv_timer_init(loop, &port->timer));
    MUST(uv_poll_init(loop, &port->poll, MHD_get_daemon_info(port->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd));
    port->poll.data = port->timer.data = *ret_port = port;
    MUST(uv_poll_start(&port->poll, UV_READABLE, vitals_on_readable));
    return STATUS_OK;
}

static void vitals_on_timer_closed(uv_handle_t *handle) { free(handle->data); }

static void vitals_on_poll_closed(uv_handle_t *handle) {
    uv_close((uv_handle_t *)&((struct vitals_port *)handle->data)->timer, vitals_on_timer_closed);
}

void vitals_close(struct vitals_port *port) {
    (void)uv_timer_stop(&port->timer);
    uv_close((uv_handle_t *)&port->poll, vitals_on_poll_closed);
    MHD_stop_daemon(port->daemon);
}

#include "follow/vitals.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "follow/host_clock.h"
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
        vitals_put_one(page, "own_age_seconds", "How long ago that is.",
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

/* A further caller takes the place of the oldest. */
enum { VITALS_CALLERS_MAX = 8, VITALS_REQUEST_BYTES_MAX = 65536 };

struct vitals_caller {
    uv_tcp_t socket;
    struct vitals_port *port;
    uint32_t place;
    size_t heard;
    uv_write_t write;
    uv_shutdown_t shutdown;
    char head[160];
    char *text;
    char unread[1024];
};

struct vitals_port {
    uv_tcp_t socket;
    const struct list_follower *follower;
    struct vitals_caller *callers[VITALS_CALLERS_MAX];
    uint32_t next;
};

static void vitals_on_caller_closed(uv_handle_t *handle) {
    struct vitals_caller *caller = handle->data;
    free(caller->text);
    free(caller);
}

static void vitals_hang_up(struct vitals_caller *caller) {
    if (caller == NULL) return;
    caller->port->callers[caller->place] = NULL;
    uv_close((uv_handle_t *)&caller->socket, vitals_on_caller_closed);
}

static void vitals_answer(struct vitals_caller *caller) {
    size_t bytes;
    caller->text = vitals_text(caller->port->follower, true, &bytes);
    int head_bytes = snprintf(
        caller->head, sizeof caller->head,
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n",
        bytes);
    const uv_buf_t parts[] = {uv_buf_init(caller->head, (unsigned)head_bytes),
                              uv_buf_init(caller->text, (unsigned)bytes)};
    uv_stream_t *stream = (uv_stream_t *)&caller->socket;
    if (uv_write(&caller->write, stream, parts, 2, NULL) != 0 || uv_shutdown(&caller->shutdown, stream, NULL) != 0)
        vitals_hang_up(caller);
}

static void vitals_give_buffer(uv_handle_t *handle, size_t wanted, uv_buf_t *ret_buffer) {
    struct vitals_caller *caller = handle->data;
    (void)wanted;
    *ret_buffer = uv_buf_init(caller->unread, sizeof caller->unread);
}

/* Closing with unread bytes would reset the connection, so the caller closes first. */
static void vitals_on_read(uv_stream_t *stream, ssize_t bytes, const uv_buf_t *buffer) {
    struct vitals_caller *caller = stream->data;
    (void)buffer;
    caller->heard += bytes > 0 ? (size_t)bytes : 0;
    if (bytes < 0 || caller->heard > VITALS_REQUEST_BYTES_MAX)
        vitals_hang_up(caller);
    else if (bytes > 0 && caller->text == NULL)
        vitals_answer(caller);
}

static void vitals_on_caller(uv_stream_t *socket, int error) {
    struct vitals_port *port = socket->data;
    if (error != 0) return;
    struct vitals_caller *caller = calloc(1, sizeof *caller);
    CHECK(caller != NULL);
    caller->port = port;
    caller->place = port->next++ % VITALS_CALLERS_MAX;
    vitals_hang_up(port->callers[caller->place]);
    port->callers[caller->place] = caller;
    MUST(uv_tcp_init(socket->loop, &caller->socket));
    caller->socket.data = caller;
    if (uv_accept(socket, (uv_stream_t *)&caller->socket) != 0 ||
        uv_read_start((uv_stream_t *)&caller->socket, vitals_give_buffer, vitals_on_read) != 0)
        vitals_hang_up(caller);
}

enum status vitals_listen(uv_loop_t *loop, const char *address, const struct list_follower *follower,
                          struct vitals_port **ret_port, struct config_detail *ret_detail) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t number;
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } place;
    if (config_address_split(address, host, &number) != STATUS_OK ||
        (uv_ip4_addr(host, number, &place.v4) != 0 && uv_ip6_addr(host, number, &place.v6) != 0)) {
        config_detail_set(ret_detail, "--metrics takes an IP address and a port, like 127.0.0.1:9101, not \"%s\"",
                          address);
        return STATUS_USAGE;
    }
    struct vitals_port *port = calloc(1, sizeof *port);
    CHECK(port != NULL);
    port->follower = follower;
    MUST(uv_tcp_init(loop, &port->socket));
    port->socket.data = port;
    int error = uv_tcp_bind(&port->socket, &place.any, 0);
    if (error == 0) error = uv_listen((uv_stream_t *)&port->socket, VITALS_CALLERS_MAX, vitals_on_caller);
    if (error == 0) {
        *ret_port = port;
        return STATUS_OK;
    }
    config_detail_set(ret_detail, "can't listen on %s: %s", address, uv_strerror(error));
    vitals_close(port);
    return STATUS_UNAVAILABLE;
}

static void vitals_on_closed(uv_handle_t *handle) { free(handle->data); }

void vitals_close(struct vitals_port *port) {
    for (uint32_t i = 0; i < VITALS_CALLERS_MAX; i++) vitals_hang_up(port->callers[i]);
    uv_close((uv_handle_t *)&port->socket, vitals_on_closed);
}

#include "lists_cli/lookup/wall_view.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/screen.h"
#include "client/connection.h"
#include "enforce/wall.h"
#include "lists_cli/follow/host_settings.h"
#include "lists_cli/lookup/traffic_view.h"

enum { WALL_VIEW_ROWS = 10, WALL_VIEW_PORTS = 6, WALL_VIEW_PORT_BYTES = 16 };

static const char *const wall_view_states[] = {"unknown", "missing", "dropping", "observing"};

/* NULL if they are broken. */
static const struct host_settings *wall_view_settings(void) {
    static struct host_settings settings;
    char fault[OPTIONS_ERROR_BYTES];
    memcpy(settings.text, local_machine()->host_text, sizeof settings.text);
    return host_settings_judge(&settings, fault) ? &settings : NULL;
}

/* Reading. */

static int wall_view_compare(const void *first, const void *second) {
    long long a = reply_whole(*(json_t *const *)first, "weight"), b = reply_whole(*(json_t *const *)second, "weight");
    return (a < b) - (a > b);
}

/* Returns an array of an object's values, by their "weight", which is then called `name`. Releases the object. */
static json_t *wall_view_sorted(json_t *all, const char *name) {
    json_t **rows = (json_t **)calloc(json_object_size(all) + 1, sizeof *rows), *sorted = json_array(), *row;
    const char *key;
    size_t count = 0;
    CHECK(rows != NULL);
    json_object_foreach(all, key, row) rows[count++] = row;
    qsort((void *)rows, count, sizeof *rows, wall_view_compare);
    for (size_t i = 0; i < count; i++) {
        MUST(json_object_set(rows[i], name, json_object_get(rows[i], "weight")));
        MUST(json_object_del(rows[i], "weight"));
        MUST(json_array_append(sorted, rows[i]));
    }
    free((void *)rows);
    json_decref(all);
    return sorted;
}

static void wall_view_add(json_t *row, const char *name, uint64_t more) {
    MUST(json_object_set_new(row, name, json_integer(reply_whole(row, name) + (json_int_t)more)));
}

/* A sender can have a port in the record and no sum, if the other set is full. */
static void wall_view_take(json_t *visitors, json_t *ports, const struct wall_visit *visit) {
    char address[PREFIX_TEXT_BYTES], port[WALL_VIEW_PORT_BYTES];
    prefix_text(&visit->sender, address);
    if (json_object_get(visitors, address) == NULL)
        MUST(json_object_set_new(visitors, address,
                                 json_pack("{s:s, s:I, s:I, s:[]}", "address", address, "weight",
                                           (json_int_t)visit->packets, "last_us",
                                           (json_int_t)(command_wall_us() - visit->ago_ms * 1000), "ports")));
    if (visit->protocol == 0) return;
    (void)snprintf(port, sizeof port, "%u%s", visit->port, visit->protocol == IPPROTO_UDP ? "/udp" : "");
    MUST(json_array_append_new(json_object_get(json_object_get(visitors, address), "ports"),
                               json_pack("{s:s, s:I}", "port", port, "packets", (json_int_t)visit->packets)));
    if (json_object_get(ports, port) == NULL)
        MUST(json_object_set_new(ports, port, json_pack("{s:s}", "port", port)));
    wall_view_add(json_object_get(ports, port), "weight", 1);
    wall_view_add(json_object_get(ports, port), "packets", visit->packets);
}

json_t *wall_view_read(const struct subject *only) {
    const struct host_settings *settings = wall_view_settings();
    const char *name = settings != NULL ? host_settings_wall(settings) : NULL;
    if (name == NULL || (only != NULL && only->kind != SUBJECT_ADDRESS && only->kind != SUBJECT_NETWORK)) return NULL;
    const struct prefix wanted = only != NULL ? prefix_of(only->text) : (struct prefix){0};
    const struct wall wall = wall_read(name, only != NULL ? WALL_VISITS : WALL_VISITS | WALL_ENTRIES);
    json_t *json = json_pack("{s:s}", "state", wall_view_states[wall.state]);
    if (wall.state < WALL_DROPPING) return json;
    json_t *visitors = json_object(), *ports = json_object();
    for (size_t i = 0; i < wall.visits_count; i++)
        if (only == NULL || prefix_contains(&wanted, &wall.visits[i].sender) ||
            prefix_contains(&wall.visits[i].sender, &wanted))
            wall_view_take(visitors, ports, &wall.visits[i]);
    free(wall.visits);
    if (only == NULL) wall_view_add(json, "entries", wall.entries);
    MUST(json_object_set_new(json, "is_full", json_boolean(wall.is_full)));
    MUST(json_object_set_new(json, "ports", wall_view_sorted(ports, "visitors")));
    MUST(json_object_set_new(json, "visitors", wall_view_sorted(visitors, "packets")));
    return json;
}

/* Printing. */

static bool wall_view_is(const json_t *wall, enum wall_state state) {
    return strcmp(reply_text(wall, "state", wall_view_states[WALL_UNKNOWN]), wall_view_states[state]) == 0;
}

/* "22 (130), 443 (2) and 5 more" */
static void wall_view_print_ports(const json_t *ports, const char *count) {
    for (size_t i = 0; i < num_min_size(json_array_size(ports), WALL_VIEW_PORTS); i++)
        (void)printf("%s%s (%lld)", i > 0 ? ", " : "", reply_text(json_array_get(ports, i), "port", ""),
                     reply_whole(json_array_get(ports, i), count));
    if (json_array_size(ports) > WALL_VIEW_PORTS)
        (void)printf(" and %zu more", json_array_size(ports) - WALL_VIEW_PORTS);
    (void)puts(json_array_size(ports) == 0 ? "-" : "");
}

static long long wall_view_packets(const json_t *visitors) {
    long long packets = 0;
    for (size_t i = 0; i < json_array_size(visitors); i++)
        packets += reply_whole(json_array_get(visitors, i), "packets");
    return packets;
}

static void wall_view_print_visitors(const json_t *wall) {
    char age[TRAFFIC_AGE_BYTES];
    const json_t *visitors = json_object_get(wall, "visitors");
    size_t count = json_array_size(visitors);
    if (count > 0) (void)printf("  %-24s %8s  %-12s %s\n", "VISITOR", "PACKETS", "LAST", "PORTS (PACKETS)");
    for (size_t i = 0; i < num_min_size(count, WALL_VIEW_ROWS); i++) {
        const json_t *visitor = json_array_get(visitors, i);
        (void)printf("  %-24s %8lld  %-12s ", reply_text(visitor, "address", ""), reply_whole(visitor, "packets"),
                     traffic_age((uint64_t)reply_whole(visitor, "last_us"), age));
        wall_view_print_ports(json_object_get(visitor, "ports"), "packets");
    }
    if (count > WALL_VIEW_ROWS) (void)printf("  and %zu more, which --json shows\n", count - WALL_VIEW_ROWS);
    if (json_is_true(json_object_get(wall, "is_full")))
        (void)puts("  the kernel's record is full, so some visitors or ports may be missing");
}

bool wall_view_print_head(const json_t *wall, const char *topic) {
    long long entries = reply_whole(wall, "entries");
    bool observes = wall_view_is(wall, WALL_OBSERVING);
    if (wall_view_is(wall, WALL_UNKNOWN)) return false;
    if (wall_view_is(wall, WALL_MISSING))
        return puts("this host blocks nothing: the kernel does not have its table") >= 0;
    (void)printf("this host %s %lld entr%s of %s ", observes ? "only observes, and would block" : "blocks", entries,
                 entries == 1 ? "y" : "ies", screen_name(topic));
    host_settings_print_ports(&wall_view_settings()->spares);
    (void)putchar('\n');
    return true;
}

bool wall_view_print(const json_t *wall, const char *topic) {
    const json_t *visitors = json_object_get(wall, "visitors");
    long long packets = wall_view_packets(visitors);
    bool observes = wall_view_is(wall, WALL_OBSERVING), is_known = wall_view_print_head(wall, topic);
    if (visitors == NULL) return is_known;
    (void)printf("  lately it %s %lld packet%s from %zu listed address%s\n",
                 observes ? "would have dropped" : "has dropped", packets, packets == 1 ? "" : "s",
                 json_array_size(visitors), json_array_size(visitors) == 1 ? "" : "es");
    if (json_array_size(json_object_get(wall, "ports")) > 0) {
        (void)fputs("  ports (addresses): ", stdout);
        wall_view_print_ports(json_object_get(wall, "ports"), "visitors");
    }
    wall_view_print_visitors(wall);
    if (observes) (void)puts("  to begin dropping: credimus setup host --enforce");
    return true;
}

void wall_view_print_visits(const json_t *wall, bool is_blocked) {
    const json_t *visitors = json_object_get(wall, "visitors");
    long long packets = wall_view_packets(visitors);
    bool observes = wall_view_is(wall, WALL_OBSERVING);
    if (wall_view_is(wall, WALL_UNKNOWN)) return;
    if (wall_view_is(wall, WALL_MISSING)) {
        (void)puts("This host drops nothing, since the kernel does not have its table; see `credimus status`.");
        return;
    }
    if (is_blocked) {
        (void)fputs(observes ? "This host only observes. It would drop it " : "This host drops it ", stdout);
        host_settings_print_ports(&wall_view_settings()->spares);
        (void)puts(".");
    }
    if (packets == 0)
        (void)printf(
            "This host has no record of a packet from it that %s dropped, in %d days or since it started%s.\n",
            observes ? "it would have" : "it has", NFT_RECORD_DAYS,
            json_is_true(json_object_get(wall, "is_full")) ? ", but that record is full" : "");
    if (packets == 0) return;
    (void)printf("This host %s %lld packet%s from it%s:\n", observes ? "would have dropped" : "has dropped", packets,
                 packets == 1 ? "" : "s", observes ? ", and has let all pass" : "");
    wall_view_print_visitors(wall);
}

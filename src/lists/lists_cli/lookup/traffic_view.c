#include "lists_cli/lookup/traffic_view.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"

enum { TRAFFIC_TEXT_BYTES = 512, TRAFFIC_NAME_COLUMNS = 20 };

const char *traffic_age(uint64_t time_us, char ret_text[TRAFFIC_AGE_BYTES]) {
    static const struct {
        const char *name;
        uint64_t seconds;
    } units[] = {{"days", 86400}, {"h", 3600}, {"min", 60}, {"s", 1}}, *unit;
    uint64_t now_us = command_wall_us(), age_s = (now_us - num_min_u64(time_us, now_us)) / 1000000;
    if (time_us == 0) return "never";
    for (unit = units; unit->seconds > 1 && age_s < 2 * unit->seconds;) unit++;
    (void)snprintf(ret_text, TRAFFIC_AGE_BYTES, "%" PRIu64 " %s ago", age_s / unit->seconds, unit->name);
    return ret_text;
}

/* A name is what `source remove` takes, so it is never cut. */
static void traffic_print_name(const char *name) {
    char text[TRAFFIC_TEXT_BYTES];
    size_t columns = screen_columns(screen_cleaned(name, text, sizeof text));
    (void)printf("%s%*s ", text, (int)(TRAFFIC_NAME_COLUMNS - num_min_size(columns, TRAFFIC_NAME_COLUMNS)), "");
}

static void traffic_print_rows(const json_t *all, size_t rows, const char *good, void (*print)(const json_t *row)) {
    size_t printed = 0;
    for (int wants_good = 0; wants_good <= 1; wants_good++)
        for (size_t i = 0; i < json_array_size(all) && printed < rows; i++) {
            const json_t *row = json_array_get(all, i);
            bool is_good =
                strcmp(reply_text(row, "state", good), good) == 0 && reply_text(row, "trouble", NULL) == NULL;
            if (is_good != wants_good) continue;
            print(row);
            printed++;
        }
    if (printed < json_array_size(all))
        (void)printf("and %zu more, which --json shows\n", json_array_size(all) - printed);
}

static void traffic_print_list(const json_t *list) {
    char age[TRAFFIC_AGE_BYTES], text[TRAFFIC_TEXT_BYTES];
    const char *state = reply_text(list, "state", "?");
    (void)printf("  %-36s %8lld  %-12s %s%s\n", screen_cleaned(reply_text(list, "name", "?"), text, sizeof text),
                 reply_whole(list, "entries"), traffic_age((uint64_t)reply_whole(list, "last_success_us"), age),
                 screen_name(state),
                 strcmp(state, "failing") == 0 ? ", its last good copy counts"
                 : strcmp(state, "stale") == 0 ? ", does not count"
                                               : "");
    if (reply_text(list, "notice", NULL) != NULL)
        (void)printf("    %s\n", screen_cleaned(reply_text(list, "notice", ""), text, sizeof text));
    if (reply_text(list, "failure", NULL) != NULL)
        (void)printf("    %s\n", screen_cleaned(reply_text(list, "failure", ""), text, sizeof text));
}

static void traffic_print_support(const json_t *support) {
    char first[TRAFFIC_TEXT_BYTES], second[TRAFFIC_TEXT_BYTES];
    long long entries = reply_whole(support, "entries"), paired = reply_whole(support, "paired");
    if (entries <= 0 || paired > UINT32_MAX) return;
    if (paired > 0)
        (void)printf("  %lld of its %lld entries (%lld %%) rest on one pair: %s and %s\n", paired, entries,
                     100 * paired / entries, screen_cleaned(reply_text(support, "first", "?"), first, sizeof first),
                     screen_cleaned(reply_text(support, "second", "?"), second, sizeof second));
    if (reply_whole(support, "orphaned") > 0)
        (void)printf("  %lld of its %lld entries need a list that does not count, and are running out\n",
                     reply_whole(support, "orphaned"), entries);
}

static void traffic_print_source(const json_t *source) {
    char age[TRAFFIC_AGE_BYTES], text[TRAFFIC_TEXT_BYTES];
    const char *token = reply_text(source, "token", "valid");
    traffic_print_name(reply_text(source, "name", "?"));
    (void)printf("%-8s %-8s %8lld  %-12s %s", screen_name(reply_text(source, "kind", "?")),
                 screen_name(reply_text(source, "topic", "")), reply_whole(source, "reports"),
                 traffic_age((uint64_t)reply_whole(source, "last_success_us"), age),
                 screen_name(reply_text(source, "state", "?")));
    if (strcmp(token, "valid") != 0) (void)printf(", token %s", screen_name(token));
    (void)putchar('\n');
    if (strcmp(reply_text(source, "kind", ""), "import") != 0 && reply_text(source, "origin", NULL) != NULL)
        (void)printf("  from %s%s\n", json_array_size(json_object_get(source, "lists")) > 1 ? "any " : "",
                     screen_cleaned(reply_text(source, "origin", ""), text, sizeof text));
    if (reply_text(source, "failure", NULL) != NULL &&
        reply_whole(source, "last_failure_us") >= reply_whole(source, "last_success_us") &&
        strcmp(reply_text(source, "state", ""), "ok") != 0)
        (void)printf("  failed %s: %s\n", traffic_age((uint64_t)reply_whole(source, "last_failure_us"), age),
                     screen_cleaned(reply_text(source, "failure", ""), text, sizeof text));
    for (size_t i = 0; i < json_array_size(json_object_get(source, "lists")); i++)
        traffic_print_list(json_array_get(json_object_get(source, "lists"), i));
    traffic_print_support(json_object_get(source, "support"));
}

bool traffic_view_print_sources(const json_t *answer, size_t rows) {
    const json_t *sources = json_object_get(answer, "sources");
    long long others = reply_whole(answer, "other_reports");
    if (json_array_size(sources) == 0 && others == 0) return false;
    if (json_array_size(sources) > 0)
        (void)printf("%-20s %-8s %-8s %8s  %-12s %s\n", "SOURCE", "KIND", "LIST", "REPORTS", "LAST SUCCESS", "STATE");
    traffic_print_rows(sources, rows, "ok", traffic_print_source);
    if (others > 0)
        (void)printf("other reports: %lld (by hand, from STIX or MISP, or of a source with no run on record)\n",
                     others);
    (void)putchar('\n');
    return true;
}

static void traffic_print_host(const json_t *host) {
    char age[TRAFFIC_AGE_BYTES];
    const char *token = reply_text(host, "token", "valid"), *follower = reply_text(host, "follower", "");
    traffic_print_name(reply_text(host, "name", "?"));
    (void)printf("%-18s %6lld  %-12s ", screen_name(reply_text(host, "address", "-")), reply_whole(host, "bans"),
                 traffic_age((uint64_t)reply_whole(host, "last_ban_us"), age));
    (void)printf("%-12s %s%s%s", traffic_age((uint64_t)reply_whole(host, "last_visit_us"), age),
                 screen_name(reply_text(host, "state", "?")), strcmp(follower, "behind") == 0 ? ", behind" : "",
                 json_is_true(json_object_get(host, "observes")) ? ", only observes" : "");
    (void)printf("%s%s\n", strcmp(token, "valid") != 0 ? ", token " : "",
                 strcmp(token, "valid") != 0 ? screen_name(token) : "");
}

/* Takes the rows of the hosts out of one of the other tables. */
static void traffic_drop_hosts(json_t *answer, const char *table, const char *field, const json_t *names) {
    json_t *rows = json_object_get(answer, table);
    for (size_t i = json_array_size(rows); i-- > 0;) {
        const json_t *row = json_array_get(rows, i);
        if (strcmp(reply_text(row, "kind", "host"), "host") == 0 &&
            json_object_get(names, reply_text(row, field, "")) != NULL)
            (void)json_array_remove(rows, i);
    }
}

void traffic_view_print_hosts(json_t *answer, size_t rows) {
    const json_t *hosts = json_object_get(answer, "hosts");
    if (json_array_size(hosts) == 0) return;
    json_t *names = json_object();
    for (size_t i = 0; i < json_array_size(hosts); i++)
        (void)json_object_set_new(names, reply_text(json_array_get(hosts, i), "name", "?"), json_true());
    traffic_drop_hosts(answer, "sources", "name", names);
    traffic_drop_hosts(answer, "followers", "token", names);
    json_decref(names);
    (void)printf("%-20s %-18s %6s  %-12s %-12s %s\n", "HOST", "ADDRESS", "BANS", "LAST BAN", "LAST VISIT", "STATE");
    traffic_print_rows(hosts, rows, "ok", traffic_print_host);
    (void)putchar('\n');
}

static void traffic_print_follower(const json_t *follower) {
    char age[TRAFFIC_AGE_BYTES], text[TRAFFIC_TEXT_BYTES];
    traffic_print_name(reply_text(follower, "token", "(no token)"));
    (void)printf("%-18s %-8s %-12s %s\n", screen_name(reply_text(follower, "address", "")),
                 screen_name(reply_text(follower, "topic", "?")),
                 traffic_age((uint64_t)reply_whole(follower, "last_visit_us"), age),
                 screen_name(reply_text(follower, "state", "?")));
    if (reply_text(follower, "trouble", NULL) != NULL)
        (void)printf("  it says: %s\n", screen_cleaned(reply_text(follower, "trouble", ""), text, sizeof text));
    if (json_is_true(json_object_get(follower, "stuck"))) (void)puts("  it keeps asking, and gets no further");
}

void traffic_view_print_followers(const json_t *answer, size_t rows) {
    const json_t *followers = json_object_get(answer, "followers");
    if (json_array_size(followers) == 0) return;
    (void)printf("%-20s %-18s %-8s %-12s %s\n", "FOLLOWER", "ADDRESS", "LIST", "LAST VISIT", "STATE");
    traffic_print_rows(followers, rows, "current", traffic_print_follower);
    (void)putchar('\n');
}

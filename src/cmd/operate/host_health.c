#include "cmd/operate/host_health.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "cmd/setup/host_settings.h"
#include "enforce/wall.h"
#include "fail2ban/jails.h"
#include "follow/journal.h"
#include "follow/stored.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/owner.h"

#define HOST_HEALTH_UNIT "credimus-follow@nftables"
/* The key of what a follower says when it hears nothing new. */
#define HOST_HEALTH_UNHEARD "unheard"

enum { HOST_HEALTH_TRACKED_PERCENT = 75, HOST_HEALTH_NAMES_BYTES = 600 };

/* The follower and its table. */

/* A follower that starts meanwhile waits for the lock. One that has never run has no directory. */
static bool host_health_follower_runs(const char *state) {
    struct config_detail detail;
    int hold;
    enum status status = directory_hold(state, &hold, &detail);
    if (status == STATUS_OK) directory_release(hold);
    return status == STATUS_LOCKED;
}

static void host_health_hear_follower(const char *state, json_t *troubles) {
    struct stored_settings stored;
    size_t bytes = 0;
    uint8_t *data = journal_read(state, STORED_SETTINGS_FILE, &bytes);
    if (data != NULL && stored_settings_read(slice_of(data, bytes), &stored) == STATUS_OK &&
        stored.trouble[0] != '\0') {
        bool is_unheard = strncmp(stored.trouble, "own: http", 9) == 0 || strncmp(stored.trouble, "list: ", 6) == 0;
        health_add(
            troubles,
            (struct health_kind){
                is_unheard ? HOST_HEALTH_UNHEARD : HOST_HEALTH_FOLLOWER, HEALTH_WARNING, "THE FOLLOWER IS IN TROUBLE",
                is_unheard
                    ? "Run credimus status on the member's machine. This host's log says more: journalctl -u " HOST_HEALTH_UNIT
                    : "Its log says more: journalctl -u " HOST_HEALTH_UNIT},
            "%s", stored.trouble);
    }
    free(data);
}

/* `settings` is NULL if they are broken. */
static void host_health_look_at_follower(const char *state, const struct host_settings *settings, bool asks,
                                         json_t *troubles) {
    struct health_kind kind = {HOST_HEALTH_FOLLOWER, HEALTH_CRITICAL, "THIS HOST BLOCKS NOTHING",
                               "See why: journalctl -u " HOST_HEALTH_UNIT
                               ". Then: systemctl restart " HOST_HEALTH_UNIT};
    const char *name = settings != NULL ? host_settings_wall(settings) : NULL;
    enum wall_state wall = name != NULL ? wall_read(name, 0).state : WALL_UNKNOWN;
    bool runs = host_health_follower_runs(state);
    if (wall == WALL_MISSING) {
        health_add(troubles, kind, "%sthe kernel has no table inet credimus_%s, so nothing is blocked",
                   runs ? "" : "its follower does not run, and ", name);
    } else if (!runs) {
        kind.title = "THE FOLLOWER HAS STOPPED";
        health_add(troubles, kind, "its follower does not run, so no ban begins or ends in the firewall");
    } else if (wall != WALL_UNKNOWN && (wall == WALL_OBSERVING) != settings->spares.observes) {
        kind = (struct health_kind){kind.key, HEALTH_WARNING, "THE SETTINGS ARE NOT IN FORCE",
                                    "systemctl restart " HOST_HEALTH_UNIT};
        health_add(troubles, kind, "the firewall still %s", wall == WALL_OBSERVING ? "only observes" : "drops");
    }
    if (runs && asks) host_health_hear_follower(state, troubles);
}

void host_health_drop_effects(json_t *troubles) {
    if (!health_has(troubles, "member") && !health_has(troubles, "no_quorum")) return;
    for (size_t i = json_array_size(troubles); i-- > 0;)
        if (strcmp(reply_text(json_array_get(troubles, i), "key", ""), HOST_HEALTH_UNHEARD) == 0)
            MUST(json_array_remove(troubles, i));
}

/* Connections. */

static uint64_t host_health_read_number(const char *path) {
    char text[32] = "";
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    bool is_read = fgets(text, sizeof text, file) != NULL;
    (void)fclose(file);
    return is_read ? strtoull(text, NULL, 10) : 0;
}

struct host_tracked host_health_tracked(void) {
    return (struct host_tracked){host_health_read_number("/proc/sys/net/netfilter/nf_conntrack_count"),
                                 host_health_read_number("/proc/sys/net/netfilter/nf_conntrack_max")};
}

static void host_health_look_at_tracking(const struct spares *spares, json_t *troubles) {
    const struct host_tracked tracked = host_health_tracked();
    if (!spares->replies || spares->is_untracked || tracked.room == 0 ||
        tracked.count * 100 < tracked.room * HOST_HEALTH_TRACKED_PERCENT)
        return;
    health_add(
        troubles,
        (struct health_kind){
            "tracking", HEALTH_WARNING, "THE TABLE OF CONNECTIONS IS FILLING UP",
            "If nothing else here tracks connections, as NAT or a stateful firewall does: credimus setup host --track no. "
            "Otherwise raise net.netfilter.nf_conntrack_max."},
        "the kernel tracks %" PRIu64 " connections, and drops new visitors from %" PRIu64 " on", tracked.count,
        tracked.room);
}

/* fail2ban. */

static void host_health_look_at_jails(const char *root, json_t *troubles) {
    char folder[CONFIG_PATH_BYTES];
    (void)snprintf(folder, sizeof folder, "%s" FAIL2BAN_FOLDER, root);
    json_t *jails = jails_read(folder, true);
    if (jails_are_stopped(folder, jails))
        health_add(troubles,
                   (struct health_kind){"fail2ban", HEALTH_WARNING, "FAIL2BAN HAS STOPPED",
                                        "See why: journalctl -u fail2ban. Then: " JAILS_START},
                   "fail2ban is stopped, so nothing is reported");
    for (enum jail_kind kind = JAIL_SILENT; kind <= JAIL_TANGLED; kind++) {
        json_t *names = jails_of_kind(folder, jails, kind);
        char *line = jails_line(names, kind);
        if (json_array_size(names) > 0)
            health_add(
                troubles,
                (struct health_kind){
                    "jails", HEALTH_WARNING, "A JAIL DOES NOT REPORT",
                    "Run `credimus setup host --mend`, or leave it out with --skip-jails. If that does not help, see `man credimus-setup-host`."},
                "%.*s", HOST_HEALTH_NAMES_BYTES, line);
        free(line);
        json_decref(names);
    }
    json_decref(jails);
}

/* All of it. */

/* On a member's machine root acts as the member's user, to whom the follower's files and fail2ban's socket are closed. */
void host_health_look(const char *root, bool asks_follower, json_t *troubles) {
    char path[CONFIG_PATH_BYTES], state[CONFIG_PATH_BYTES], fault[OPTIONS_ERROR_BYTES] = "it can't be read";
    struct host_settings *settings = calloc(1, sizeof *settings);
    struct config_detail detail;
    size_t bytes = 0;
    CHECK(settings != NULL);
    (void)snprintf(path, sizeof path, "%s" LOCAL_HOST_SETTINGS, root);
    (void)snprintf(state, sizeof state, "%s" LOCAL_HOST_STATE, root);
    owner_name(path);
    owner_name(state);
    owner_enter(path);
    bool is_read = file_read_text(path, settings->text, sizeof settings->text - 1, &bytes, &detail) == STATUS_OK;
    settings->text[is_read ? bytes : 0] = '\0';
    bool is_good = is_read && host_settings_judge(settings, fault);
    if (!is_good)
        health_add(
            troubles,
            (struct health_kind){"settings", HEALTH_WARNING, "THIS HOST'S SETTINGS ARE BROKEN",
                                 "Mend that file. A follower that runs goes on as it was, but none can start."},
            "%s: %s", path, fault);
    host_health_look_at_follower(state, is_good ? settings : NULL, asks_follower, troubles);
    host_health_look_at_jails(root, troubles);
    host_health_look_at_tracking(&settings->spares, troubles);
    owner_leave();
    free(settings);
}

void host_health_print_ports(const struct spares *spares) {
    (void)fputs(spares->guarded[0].first == 0 ? "on all ports" : "only on port ", stdout);
    for (size_t i = 0; i < SPARES_PORTS_MAX && spares->guarded[i].first != 0; i++) {
        (void)printf("%s%u", i > 0 ? ", " : "", spares->guarded[i].first);
        if (spares->guarded[i].last != spares->guarded[i].first) (void)printf("-%u", spares->guarded[i].last);
    }
    struct spares unspared = *spares;
    memset(unspared.open_ports, 0, sizeof unspared.open_ports);
    for (size_t i = 0, count = 0; i < SPARES_PORTS_MAX; i++)
        if (spares->open_ports[i] != 0 && spares_guard(&unspared, spares->open_ports[i]))
            (void)printf("%s%u", count++ > 0 ? ", " : " except ", spares->open_ports[i]);
}

#include "fail2ban/jail_lifts.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <time.h>
#include <unistd.h>

#include "home/keys.h"
#include "subject/subject.h"
#include "text/scan.h"
#include "wire/line.h"

enum {
    JAIL_LIFTS_BYTES_MAX = 1 << 20,
    JAIL_LIFTS_BITS_MIN = 8,
    JAIL_LIFTS_AHEAD_S = 2,    /* the follower rounds its times */
    JAIL_LIFTS_PAUSE_MS = 50,  /* between two rounds, however often the file changes */
    JAIL_LIFTS_RETRY_MS = 500, /* doubles up to the next */
    JAIL_LIFTS_IDLE_MS = 64000,
    JAIL_LIFTS_RESTORING_S = 300, /* for so long after its start, fail2ban may be restoring bans */
    JAIL_LIFTS_ACTION_MS = 5000,  /* the time that its action gets to put one into the firewall */
};

/* Judging. */

bool jail_lifts_prefix(struct slice text, struct prefix *ret_prefix) {
    struct subject subject;
    if (text.bytes >= PREFIX_TEXT_BYTES || !scan_only(text, "0123456789abcdef.:/")) return false;
    subject_of(text, &subject);
    if (subject.kind != SUBJECT_ADDRESS && subject.kind != SUBJECT_NETWORK) return false;
    *ret_prefix = prefix_of(subject.text);
    return true;
}

void jail_lifts_parse(struct slice text, uint64_t now_s, struct jail_lifts *ret_lifted) {
    ret_lifted->count = 0;
    while (text.bytes > 0 && ret_lifted->count < JAIL_LIFTS_MAX) {
        struct slice line = scan_line(&text), subject = scan_until(&line, "\t");
        struct jail_lift entry = {.is_new = true};
        if (jail_lifts_prefix(subject, &entry.prefix) && entry.prefix.bits >= JAIL_LIFTS_BITS_MIN &&
            line_decimal(line, &entry.time_s) == STATUS_OK && entry.time_s <= now_s + JAIL_LIFTS_AHEAD_S)
            ret_lifted->at[ret_lifted->count++] = entry;
    }
}

/* fail2ban prints local time, in which one hour of the year comes twice. The later one counts, once it has come. */
static bool jail_lifts_ban_time(const char *text, uint64_t now_s, uint64_t *ret_time_s) {
    struct tm stated = {0};
    bool is_found = false;
    if (strptime(text, "%Y-%m-%d %H:%M:%S", &stated) == NULL) return false;
    for (int is_summer = 1; is_summer >= 0; is_summer--) {
        struct tm fields = stated;
        fields.tm_isdst = is_summer;
        time_t time_s = mktime(&fields);
        if (time_s < 0 || fields.tm_isdst != is_summer || (is_found && (uint64_t)time_s > now_s)) continue;
        *ret_time_s = (uint64_t)time_s;
        is_found = true;
    }
    return is_found;
}

bool jail_lifts_ends(const struct jail_lifts *lifted, const char *ban, uint64_t now_s,
                     char ret_id[PREFIX_TEXT_BYTES]) {
    const char *time = strstr(ban, " \t");
    struct prefix banned;
    uint64_t since_s;
    if (time == NULL || !jail_lifts_prefix(slice_of(ban, (size_t)(time - ban)), &banned)) return false;
    for (const struct jail_lift *entry = lifted->at; entry != NULL && entry < lifted->at + lifted->count; entry++) {
        if (!prefix_contains(&entry->prefix, &banned) || !jail_lifts_ban_time(time + 2, now_s, &since_s) ||
            since_s >= entry->time_s + entry->is_new)
            continue;
        (void)snprintf(ret_id, PREFIX_TEXT_BYTES, "%.*s", (int)(time - ban), ban);
        return true;
    }
    return false;
}

/* Watching. */

struct jail_lifts_watcher {
    const struct fail2ban_socket *server;
    const char *home;
    int marks;
    uint64_t started_ms; /* fail2ban's latest start is not before this */
    struct stat seen;    /* the file, when it was last read */
    struct jail_lifts present, applied;
    char text[JAIL_LIFTS_BYTES_MAX];
};

/* The home's own name is in a folder of root's. All below it is the follower's. */
static int jail_lifts_open(const char *home, struct stat *ret_about) {
    int top = open(home, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int state = top < 0 ? -1 : openat(top, "state", O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    int file = state < 0 ? -1 : openat(state, "lifted", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (top >= 0) (void)close(top);
    if (state >= 0) (void)close(state);
    if (file < 0 || (fstat(file, ret_about) == 0 && S_ISREG(ret_about->st_mode))) return file;
    (void)close(file);
    return -1;
}

/* Whether the file has changed. A line that the bound cuts off is left out. */
static bool jail_lifts_load(struct jail_lifts_watcher *watcher) {
    struct stat about;
    int file = jail_lifts_open(watcher->home, &about);
    if (file < 0) return false;
    ssize_t bytes = file_is_unchanged(&about, &watcher->seen) ? -1 : read(file, watcher->text, sizeof watcher->text);
    (void)close(file);
    if (bytes < 0) return false;
    watcher->seen = about;
    while (bytes > 0 && watcher->text[bytes - 1] != '\n') bytes--;
    jail_lifts_parse(slice_of(watcher->text, (size_t)bytes), (uint64_t)time(NULL), &watcher->present);
    for (struct jail_lift *entry = watcher->present.at; entry < watcher->present.at + watcher->present.count; entry++)
        for (size_t i = 0; entry->is_new && i < watcher->applied.count; i++)
            entry->is_new = watcher->applied.at[i].time_s != entry->time_s ||
                            prefix_compare(&watcher->applied.at[i].prefix, &entry->prefix) != 0;
    return true;
}

static bool jail_lifts_unban(const struct jail_lifts_watcher *watcher, const char *jail, const char *id) {
    /* A network's name has a slash, so it gets no mark. Lifting it again at the member ends what was just lifted there. */
    int mark = strchr(id, '/') == NULL ? openat(watcher->marks, id, O_WRONLY | O_CREAT | O_CLOEXEC, 0644) : -1;
    bool is_done = fail2ban_tell(watcher->server, (const char *const[]){"set", jail, "unbanip", id, NULL});
    if (mark >= 0) {
        (void)close(mark);
        (void)unlinkat(watcher->marks, id, 0);
    }
    (void)fprintf(stderr,
                  is_done ? "ended the ban of %s in the jail %s, since its owner has lifted it\n"
                          : "fail2ban has not ended the ban of %s in the jail %s\n",
                  id, jail);
    return is_done;
}

static uint64_t jail_lifts_up_s(const struct jail_lifts_watcher *watcher) {
    return (fail2ban_now_ms() - watcher->started_ms) / 1000;
}

/* Whether a ban is older than fail2ban's start, and that start is recent. */
static bool jail_lifts_is_restored(const struct jail_lifts_watcher *watcher, const char *ban, uint64_t now_s) {
    uint64_t since_s, up_s = jail_lifts_up_s(watcher);
    const char *time = strstr(ban, " \t");
    return up_s < JAIL_LIFTS_RESTORING_S && time != NULL && jail_lifts_ban_time(time + 2, now_s, &since_s) &&
           since_s + up_s <= now_s;
}

/* An object whose keys are the addresses whose bans are to end, or NULL if fail2ban does not answer. */
static json_t *jail_lifts_due(const struct jail_lifts_watcher *watcher, const char *jail, bool *ret_has_restored) {
    char id[PREFIX_TEXT_BYTES];
    json_t *bans = fail2ban_ask(watcher->server, (const char *const[]){"get", jail, "banip", "--with-time", NULL});
    json_t *due = bans == NULL ? NULL : json_object();
    uint64_t now_s = (uint64_t)time(NULL);
    *ret_has_restored = false;
    for (size_t i = 0; i < json_array_size(bans); i++) {
        const char *ban = json_string_value(json_array_get(bans, i));
        if (!jail_lifts_ends(&watcher->present, ban, now_s, id)) continue;
        (void)json_object_set_new(due, id, json_null());
        *ret_has_restored |= jail_lifts_is_restored(watcher, ban, now_s);
    }
    json_decref(bans);
    return due;
}

/* fail2ban lists a ban before its action has run. An unban in between makes it forget the ban, which then stays in the firewall.
 * A new ban is reported only after that action, but a restored one may be lifted already, so it is ended after a wait. */
static bool jail_lifts_apply_to(const struct jail_lifts_watcher *watcher, const char *jail) {
    bool has_restored;
    json_t *earlier = jail_lifts_due(watcher, jail, &has_restored);
    if (has_restored) (void)poll(NULL, 0, JAIL_LIFTS_ACTION_MS);
    json_t *due = has_restored ? jail_lifts_due(watcher, jail, &has_restored) : json_incref(earlier);
    bool is_done = due != NULL;
    for (void *each = json_object_iter(due); each != NULL; each = json_object_iter_next(due, each)) {
        const char *id = json_object_iter_key(each);
        is_done &= json_object_get(earlier, id) != NULL && jail_lifts_unban(watcher, jail, id);
    }
    json_decref(earlier);
    json_decref(due);
    return is_done;
}

static bool jail_lifts_apply(struct jail_lifts_watcher *watcher) {
    if (watcher->present.count == 0) return true;
    json_t *jails = fail2ban_jails(watcher->server);
    bool is_done = jails != NULL;
    if (jails == NULL) watcher->started_ms = fail2ban_now_ms();
    for (size_t i = 0; i < json_array_size(jails); i++)
        is_done &= jail_lifts_apply_to(watcher, json_string_value(json_array_get(jails, i)));
    json_decref(jails);
    if (!is_done) return false;
    for (size_t i = 0; i < watcher->present.count; i++) watcher->present.at[i].is_new = false;
    watcher->applied = watcher->present;
    return true;
}

/* A starting fail2ban restores its bans in the background, also those that were lifted while it was stopped. So the first minutes
 * have further rounds. They begin when systemd starts this program together with fail2ban, and again if a round finds it away. */
static void jail_lifts_run(struct jail_lifts_watcher *watcher, int events) {
    char state[CONFIG_PATH_BYTES];
    uint64_t retry_ms = JAIL_LIFTS_RETRY_MS, due_ms = 0;
    (void)snprintf(state, sizeof state, "%s/state", watcher->home);
    for (;;) {
        bool is_watched =
            inotify_add_watch(events, state,
                              IN_MOVED_TO | IN_DELETE_SELF | IN_MOVE_SELF | IN_ONLYDIR | IN_DONT_FOLLOW) >= 0;
        bool is_changed = jail_lifts_load(watcher), is_due = fail2ban_now_ms() >= due_ms;
        if (is_changed || is_due) {
            bool is_early = jail_lifts_up_s(watcher) < JAIL_LIFTS_RESTORING_S, is_done = jail_lifts_apply(watcher);
            if (is_changed && !is_done) retry_ms = JAIL_LIFTS_RETRY_MS;
            due_ms = is_done && !is_early ? UINT64_MAX : fail2ban_now_ms() + retry_ms;
            if (is_due && retry_ms < JAIL_LIFTS_IDLE_MS) retry_ms *= 2;
        }
        (void)poll(NULL, 0, JAIL_LIFTS_PAUSE_MS);
        (void)poll(&(struct pollfd){.fd = events, .events = POLLIN}, 1,
                   is_watched && due_ms == UINT64_MAX ? JAIL_LIFTS_IDLE_MS : JAIL_LIFTS_RETRY_MS);
        if (read(events, watcher->text, sizeof watcher->text) < 0) continue;
    }
}

void jail_lifts_watch(const char *home, const struct fail2ban_socket *server, const char *marks) {
    static struct jail_lifts_watcher watcher;
    int events = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    watcher.server = server;
    watcher.home = home;
    watcher.started_ms = fail2ban_now_ms();
    watcher.marks = open(marks, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (events >= 0 && watcher.marks >= 0) jail_lifts_run(&watcher, events);
}

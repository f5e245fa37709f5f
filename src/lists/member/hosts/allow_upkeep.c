#include "hosts/allow_upkeep.h"

#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "base/beat.h"
#include "base/check.h"
#include "home/log.h"
#include "hosts/allowed.h"
#include "hosts/hosts.h"
#include "http/passes.h"
#include "http/server/state.h"
#include "sightings/own_allowlist.h"

/* A command that fails may not have been able to note its try, and would be run again at once. One that has noted it
 * holds up no other entry. */
enum { ALLOW_UPKEEP_EVERY_MS = 5000, ALLOW_UPKEEP_PAUSE_MS = 10000 };

static void allow_upkeep_see(struct http *http, uint32_t member) {
    const struct http_backend *backend = http_backend(http);
    struct service_visitor visitor = {.member = member};
    if (backend->link != NULL && backend->link(backend->context, member, &visitor.name, &visitor.address))
        allowed_see_visitor(http, &visitor);
}

/* Renewals. */

static void allow_upkeep_renew(struct http *http);

static void allow_upkeep_on_closed(uv_handle_t *handle) {
    struct http *http = handle->data;
    ((struct allow_renewal *)handle)->is_running = false;
    if (!http->is_closing) allow_upkeep_renew(http);
    http_release(http);
}

static void allow_upkeep_on_exit(uv_process_t *process, int64_t exit_status, int signal_number) {
    if (exit_status != 0 || signal_number != 0)
        ((struct allow_renewal *)process)->next_ms = uv_now(process->loop) + ALLOW_UPKEEP_PAUSE_MS;
    uv_close((uv_handle_t *)process, allow_upkeep_on_closed);
}

static void allow_upkeep_start(struct http *http, struct allow_renewal *renewal, const struct allow_entry *entry) {
    char name[] = "credimus", command[] = "allow", option[] = "--renew", end[] = "--";
    char *directory = strdup(http->directory), *text = strdup(entry->text);
    char *arguments[] = {name, command, option, text, end, directory, NULL};
    CHECK(directory != NULL && text != NULL);
    const uv_process_options_t options = {
        .exit_cb = allow_upkeep_on_exit, .file = hosts_of(http)->upkeep.commands, .args = arguments};
    int error = uv_spawn(http->loop, &renewal->process, &options);
    renewal->process.data = http;
    http_hold(http);
    renewal->is_running = true;
    memcpy(renewal->asked, text, strlen(text) + 1);
    free(directory);
    free(text);
    if (error == 0) return;
    node_log(LOG_WARNING, "%s can't be renewed: %s", allow_entry_label(entry), uv_strerror(error));
    allow_upkeep_on_exit(&renewal->process, 1, 0);
}

static void allow_upkeep_renew(struct http *http) {
    static const enum allow_book_kind kinds[] = {ALLOW_BOOK_ENTRIES, ALLOW_BOOK_URLS};
    const struct own_allowlist *allowed = allowed_look(http);
    uint64_t now_s = http_now(http).wall_us / 1000000;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct allow_renewal *renewal = &hosts_of(http)->upkeep.renewals[i];
        const struct allow_book *book = &allowed->books[kinds[i]].book;
        const struct allow_entry *oldest = NULL, *asked = allow_book_find(book, renewal->asked);
        bool is_noted = asked == NULL || !allow_entry_is_due(asked, now_s);
        if (renewal->is_running || (!is_noted && uv_now(http->loop) < renewal->next_ms)) continue;
        for (size_t at = 0; at < book->count; at++)
            if (allow_entry_is_due(&book->at[at], now_s) &&
                (oldest == NULL || book->at[at].tried_s < oldest->tried_s))
                oldest = &book->at[at];
        if (oldest != NULL && hosts_of(http)->upkeep.commands != NULL) allow_upkeep_start(http, renewal, oldest);
    }
}

/* Waking. */

static void allow_upkeep_on_timer(uv_timer_t *timer) {
    struct http *http = timer->data;
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) allow_upkeep_see(http, member);
    allow_upkeep_renew(http);
    passes_count(http, PERIODIC_ALLOW);
    MUST(uv_timer_start(timer, allow_upkeep_on_timer, beat_wait(uv_now(http->loop), ALLOW_UPKEEP_EVERY_MS), 0));
}

static void allow_upkeep_on_notice(uv_poll_t *poll, int status, int events) {
    char notices[sizeof(struct inotify_event) + NAME_MAX + 1];
    struct http *http = poll->data;
    (void)status, (void)events;
    while (read(hosts_of(http)->upkeep.notices, notices, sizeof notices) > 0) continue;
    allow_upkeep_renew(http);
}

/* libuv's own watcher would also hear of every write to the ledger. */
void allow_upkeep_open(struct http *http, const char *commands) {
    struct allow_upkeep *upkeep = &hosts_of(http)->upkeep;
    upkeep->commands = http->directory != NULL ? commands : NULL;
    hosts_open_timer(http, &upkeep->timer);
    MUST(uv_timer_start(&upkeep->timer, allow_upkeep_on_timer, 0, 0));
    upkeep->notices = http->directory != NULL ? inotify_init1(IN_NONBLOCK | IN_CLOEXEC) : -1;
    if (upkeep->notices < 0) return;
    (void)inotify_add_watch(upkeep->notices, http->directory, IN_MOVED_TO);
    MUST(uv_poll_init(http->loop, &upkeep->poll, upkeep->notices));
    upkeep->poll.data = http;
    http_hold(http);
    MUST(uv_poll_start(&upkeep->poll, UV_READABLE, allow_upkeep_on_notice));
}

void allow_upkeep_close(struct http *http) {
    struct allow_upkeep *upkeep = &hosts_of(http)->upkeep;
    uv_close((uv_handle_t *)&upkeep->timer, hosts_on_closed);
    if (upkeep->notices >= 0) {
        uv_close((uv_handle_t *)&upkeep->poll, hosts_on_closed);
        (void)close(upkeep->notices);
    }
    for (size_t i = 0; i < sizeof upkeep->renewals / sizeof *upkeep->renewals; i++) {
        uv_process_t *process = &upkeep->renewals[i].process;
        if (upkeep->renewals[i].is_running && !uv_is_closing((uv_handle_t *)process))
            (void)uv_process_kill(process, SIGKILL);
    }
}

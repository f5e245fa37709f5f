#include "hosts/service.h"

#include <stdlib.h>

#include "base/check.h"
#include "hosts/allowed.h"
#include "hosts/applied.h"
#include "hosts/best.h"
#include "hosts/hosts.h"
#include "http/server/state.h"

struct hosts *hosts_of(const struct http *http) {
    return http_service_state(http, &hosts_service);
}

struct hosts_request *hosts_part(const struct request *request) {
    return request->service_state;
}

/* Its life. */

void hosts_open_timer(struct http *http, uv_timer_t *timer) {
    MUST(uv_timer_init(http->loop, timer));
    timer->data = http;
    http_hold(http);
}

void hosts_on_closed(uv_handle_t *handle) { http_release(handle->data); }

static void service_open(struct http *http, const struct http_config *config) {
    struct hosts *hosts = hosts_of(http);
    hosts_open_timer(http, &hosts->timer);
    hosts_open_timer(http, &hosts->sources.timer);
    hosts_open(http);
    source_book_open(&hosts->sources.book, http->directory);
    allow_upkeep_open(http, config->commands);
}

/* The caller of http_close may still be at work on the fleet, which is therefore freed only when its timer is closed. */
static void service_free(uv_handle_t *timer) {
    struct hosts *hosts = hosts_of(timer->data);
    fleet_close(&hosts->fleet);
    sightings_close(hosts->fleet.record);
    source_book_close(&hosts->sources.book);
    followers_free(&hosts->followers);
    free(hosts->records.at);
    list_file_free(&hosts->lists);
    stances_free(&hosts->lists);
    hosts_on_closed(timer);
}

static void service_close(struct http *http) {
    allow_upkeep_close(http);
    uv_close((uv_handle_t *)&hosts_of(http)->sources.timer, hosts_on_closed);
    uv_close((uv_handle_t *)&hosts_of(http)->timer, service_free);
}

static void service_end_request(struct request *request) {
    struct hosts_request *part = hosts_part(request);
    text_free(&part->hosts.answer);
    text_free(&part->own.text);
    bans_free(&part->bans);
}

/* What the fleet has to hear. */

/* What the member keeps beside the state must not bring a retracted report back. So a pending objection is withdrawn too, and the
 * retraction of a live ban is refused with STATUS_CONFLICT. */
static enum status service_on_word(struct http *http, const struct item *item, struct refusal *ret_refusal) {
    if (item->kind != ITEM_TELL) return fleet_hear_retraction(&hosts_of(http)->fleet, item, ret_refusal);
    own_objections_hear_tell(&hosts_of(http)->fleet, &item->tell);
    return STATUS_OK;
}

static void service_on_event(struct http *http, const struct replica_event *event) {
    fleet_on_event(&hosts_of(http)->fleet, event);
}

static void service_on_clock(struct http *http, const struct clock_move *move) {
    fleet_redate(&hosts_of(http)->fleet, move);
    hosts_wake(http, 0);
}

/* Monitoring. */

static void service_look_at_fleet(const struct fleet *fleet, struct situation *s) {
    const struct sighting_host *host = fleet_find_overstep(fleet, &s->overstep.hosts);
    const struct fleet_fullness fullest = fleet_find_fullest(fleet);
    s->upkeep.sightings_trouble = sightings_trouble(fleet->record);
    s->upkeep.were_sightings_damaged = sightings_was_damaged(fleet->record);
    s->upkeep.fullest.host = fullest.host;
    s->upkeep.fullest.percent = fullest.percent;
    if (host == NULL) return;
    s->overstep.host = host->name;
    s->overstep.why = sighting_fate_words(host->overstep);
}

static void service_look(struct http *http, struct situation *s) {
    struct hosts *hosts = hosts_of(http);
    const struct own_allowlist *allowed = allowed_look(http);
    s->allowed.troubles = own_allowlist_troubles(allowed, hosts->allow_trouble);
    s->allowed.first = hosts->allow_trouble;
    s->allowed.ending = own_allowlist_ending(allowed);
    sources_look(http, s);
    service_look_at_fleet(&hosts->fleet, s);
    s->upkeep.followers = followers_look(http);
    const struct follower_visit *keeper = applied_find_keeper(http);
    if (keeper == NULL) return;
    s->upkeep.keeper = keeper->name.token;
    s->upkeep.held = &keeper->progress.held;
}

static void service_add_troubles(struct http *http, const struct situation *situation, json_t *judged,
                                 json_t *troubles) {
    if (!fleet_load(&hosts_of(http)->fleet)) return;
    host_records_judge(http, judged, troubles);
    sources_judge(http, situation, troubles);
}

static void service_put_metrics(struct text *text, struct http *http) {
    followers_put_metrics(text, http);
    sources_put_metrics(text, http);
    hosts_put_metrics(text, http);
}

const struct service hosts_service = {
    .routes = hosts_routes,
    .state_bytes = sizeof(struct hosts),
    .request_bytes = sizeof(struct hosts_request),
    .open = service_open,
    .close = service_close,
    .end_request = service_end_request,
    .on_visitor = allowed_see_visitor,
    .on_follower = followers_note,
    .on_word = service_on_word,
    .on_report = best_note_report,
    .on_event = service_on_event,
    .on_commit = hosts_on_commit,
    .on_clock = service_on_clock,
    .look = service_look,
    .add_troubles = service_add_troubles,
    .put_metrics = service_put_metrics,
};

#include "http/health_list.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "diagnosis/health_assets.h"
#include "diagnosis/health_checks.h"
#include "diagnosis/health_dissent.h"
#include "diagnosis/health_group.h"
#include "diagnosis/health_tracks.h"
#include "health/member_health.h"
#include "http/server/resource.h"
#include "http/server/state.h"

/* The list. */

/* The member's status, with the list as "troubles". NULL if memory runs out. */
static json_t *health_list_make(struct http *http, const struct situation *situation) {
    struct text text = {0};
    status_put_whole(&text, http, situation);
    json_t *status = json_loadb(text.data, text.bytes, 0, NULL);
    text_free(&text);
    if (status == NULL) return NULL;
    json_t *troubles = json_array(), *of_services = json_array(), *hosts = json_object();
    SERVICES_CALL(http, add_troubles, http, situation, hosts, of_services);
    health_group_add(status, hosts, http->self, troubles);
    health_dissent_add(http_machine(http), http->self, troubles);
    absences_add_trouble(&http->absences, http_machine(http), http->self, http_now(http).wall_us, troubles);
    health_tracks_add(http_machine(http), http->self, troubles);
    health_assets_add(http_index(http), troubles);
    health_checks_add(http_machine(http), &http->desk.notes, http_now(http).wall_us, troubles);
    MUST(json_array_extend(troubles, of_services));
    for (size_t i = 0; i < json_array_size(troubles); i++)
        member_health_name_member(json_array_get(troubles, i), NULL, reply_text(status, "name", "NAME"));
    json_decref(of_services);
    json_decref(hosts);
    MUST(json_object_set_new(status, "troubles", troubles));
    return status;
}

void health_list_handle(struct request *request) {
    struct situation situation;
    http_look_at_all(request->http, &situation);
    json_t *status = health_list_make(request->http, &situation),
           *health = health_json(json_object_get(status, "troubles"));
    char *written = json_dumps(health, 0);
    struct text text = {.failed = written == NULL};
    if (written != NULL) text_put_text(&text, written);
    free(written);
    json_decref(health);
    json_decref(status);
    answer_json(request, MHD_HTTP_OK, &text);
}

/* Metrics. */

static void health_list_put_causes(struct text *text, const json_t *list, json_t *seen) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        const char *cause = reply_text(one, "cause", "");
        if (health_level_of(one) == HEALTH_OK) continue;
        if (json_object_get(seen, cause) == NULL) text_format(text, "credimus_cause{cause=\"%s\"} 1\n", cause);
        MUST(json_object_set_new(seen, cause, json_true()));
    }
}

static void health_list_put_cases(struct text *text, const json_t *jury) {
    static const char *const states[] = {"sealed", "decided", "pending", "stalled", "lapsed", "inquorate"};
    for (size_t i = 0; i < sizeof states / sizeof *states && json_object_get(jury, states[i]) != NULL; i++)
        text_format(text, "credimus_jury_cases{topic=\"%s\",state=\"%s\"} %lld\n", reply_text(jury, "topic", ""),
                    states[i], reply_whole(jury, states[i]));
}

/* A cause keeps its series where a host's own trouble stands for it in the list. */
void health_list_put_metrics(struct text *text, struct http *http, const struct situation *situation,
                             enum marking clearance) {
    json_t *status = health_list_make(http, situation), *seen = json_object();
    const json_t *juries = json_object_get(status, "juries");
    text->failed |= status == NULL;
    metrics_put_head(text, "cause", "gauge", "1 for each cause that the status names.");
    health_list_put_causes(text, json_object_get(status, "causes"), seen);
    health_list_put_causes(text, json_object_get(status, "troubles"), seen);
    metrics_put_head(
        text, "jury_cases", "gauge",
        "A jury's cases. The sealed include the decided, and the pending the stalled. The inquorate were sealed or lapsed without a quorum.");
    for (size_t i = 0; i < json_array_size(juries); i++) health_list_put_cases(text, json_array_get(juries, i));
    health_checks_put_metrics(text, http_machine(http));
    health_tracks_put_metrics(text, http_machine(http), clearance);
    health_dissent_put_metrics(text, http_machine(http), http->self);
    json_decref(seen);
    json_decref(status);
}

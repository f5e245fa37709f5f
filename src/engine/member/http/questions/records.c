/* GET /v1/topics/{topic}/record: a topic's track record as this member has executed it, and why it holds verdicts back. */
#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"
#include "api/topic.h"
#include "client/connection.h"
#include "diagnosis/health_assets.h"
#include "diagnosis/health_tracks.h"
#include "http/server/resource.h"
#include "machine/juries/jury_reads.h"
#include "machine/questions/track_reads.h"
#include "publish/track_json.h"

static void records_put_terms(struct text *text, const struct machine *machine, const struct record_topic *topic) {
    const struct topic_terms *terms = &topic->terms;
    const struct track_roles *roles = machine_track_roles(machine, topic->name);
    const struct track_record *record = &machine_track(machine, topic->name)->record;
    const uint32_t heads = machine_heads(machine);
    const struct name_list lone =
        track_trusts_checkers(&terms->track, heads) ? terms->track.checkers : (struct name_list){0};
    text_put_text(text, ", \"checker\": ");
    purpose_put_string_or_null(text, track_lone_checker(&terms->track));
    render_set(text, "checkers", machine_roster(machine), &roles->checkers);
    render_set(text, "stations", machine_roster(machine), &roles->stations);
    topic_render_names(text, "trusted", record->has_stakes ? &record->trusted : &lone);
    text_format(text, ", \"answers_needed\": %" PRIu32 ", \"listed\": %" PRIu64 ", \"terms\": {\"one_in\": %" PRIu32,
                roles->needed, record->listed, terms->terms.one_in);
    topic_render_track(text, &terms->track, heads);
    text_put_text(text, "}");
}

static void records_put_troubles(struct text *text, struct http *http, const struct record_topic *topic) {
    static const char *const fields[][2] = {
        {"name", "cause"}, {"level", "level"}, {"cause", "detail"}, {"remedy", "next"}};
    json_t *troubles = json_array();
    health_tracks_add_of(http_machine(http), topic, http_self(http), troubles);
    health_assets_add_of(http_index(http), topic, troubles);
    text_put_text(text, ", \"troubles\": [");
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        for (size_t f = 0; f < sizeof fields / sizeof *fields; f++) {
            text_format(text, "%s\"%s\": ", f > 0 ? ", " : i > 0 ? ", {" : "{", fields[f][0]);
            text_put_string(text, slice_of_text(reply_text(json_array_get(troubles, i), fields[f][1], "")));
        }
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
    json_decref(troubles);
}

static void records_put_track(struct text *text, struct http *http, const struct record_topic *topic) {
    const struct machine *machine = http_machine(http);
    const struct roster *roster = machine_roster(machine);
    struct slice members[MEMBERS_MAX];
    for (uint32_t m = 0; m < roster->members; m++)
        members[m] = slice_of_text(roster_has(roster, m) ? roster->names[m] : "");
    text_put_text(text, ", ");
    track_json_put(text,
                   &(struct track_view){machine_track(machine, topic->name), topic->terms.hypotheses, members,
                                        roster->members, topic->terms.track.waiting_max, http_now(http).wall_us});
}

void records_handle(struct request *request) {
    struct machine_topic topic;
    struct text text = {0};
    if (!topics_find_kind(request, MODE_TRACKED, &topic)) return;
    const struct docket *docket = machine_docket(http_machine(request->http), topic.record.name);
    text_put_text(&text, "{\"topic\": ");
    text_put_string(&text, topic.record.name);
    records_put_terms(&text, http_machine(request->http), &topic.record);
    text_format(&text, ", \"sealed\": %" PRIu64 ", \"decided\": %" PRIu64 ", \"pending\": %" PRIu64,
                docket->sealed.number, docket->decided, topic.record.caseload.pending);
    records_put_troubles(&text, request->http, &topic.record);
    records_put_track(&text, request->http, &topic.record);
    http_put_stale(request->http, &text);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

#include "http/questions/asset_reads.h"

#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"
#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "index/assets.h"
#include "publish/track_json.h"

/* One period. */

static struct slice asset_reads_subject(const struct request *request) {
    return slice_of_text(request->subject != NULL ? request->subject : "");
}

bool asset_reads_name_one(const struct request *request, const struct machine_topic *topic) {
    struct slice asset;
    uint64_t start_us;
    return assets_are_in(&topic->record.terms) && period_asset_valid(asset_reads_subject(request)) &&
           period_subject_split(asset_reads_subject(request), &asset, &start_us) != STATUS_OK;
}

static void asset_reads_aim(struct request *request, const struct machine_topic *topic, uint64_t start_us) {
    uint8_t subject[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(subject, sizeof subject);
    period_subject_put(&writer, asset_reads_subject(request), start_us);
    MUST(machine_subject_id(http_machine(request->http),
                            &(struct item_subject){topic->record.name, writer_slice(&writer)}, &request->id));
}

/* The last two periods are looked up by their ids, so the rows, which follow the log, are needed only for an asset that has fallen silent. */
bool asset_reads_find(struct request *request, const struct machine_topic *topic) {
    const struct period period = topic->record.terms.track.period;
    const uint64_t length_us = period_length_us(period);
    struct index *index = http_index(request->http);
    struct index_question question;
    struct asset asset;
    uint64_t start_us;
    if (period_start_of(
            period, request->rounds.has_time ? request->rounds.at_us : http_now(request->http).wall_us - length_us,
            &start_us) != STATUS_OK) {
        answer_sentence(request, STATUS_BAD_VALUE, "at: no period has this time");
        return false;
    }
    for (uint64_t back_us = 0; back_us <= length_us && back_us <= start_us; back_us += length_us) {
        asset_reads_aim(request, topic, start_us - back_us);
        if (request->rounds.has_time || index_look(index, &request->id, &question)) return true;
    }
    (void)assets_step(index);
    if (!assets_summarise(index, &topic->record).is_current) {
        answer_sentence(request, STATUS_BUSY,
                        "the member is still reading this topic's questions; try again in a moment");
        return false;
    }
    const bool is_known = assets_get(index, &topic->record, asset_reads_subject(request), &asset);
    asset_reads_aim(request, topic, is_known ? num_min_u64(asset.start_us, start_us) : start_us);
    return true;
}

/* All assets. */

static void asset_reads_put(struct text *text, const struct topic_terms *terms, const struct asset *asset) {
    char time[RFC3339_BYTES];
    text_put_text(text, "{\"asset\": ");
    text_put_string(text, asset_name(asset));
    render_word(text, "period", rfc3339_put(asset->start_us, RFC3339_SECONDS, time));
    text_put_text(text, ", \"outcome\": ");
    purpose_put_string_or_null(text, asset->outcome < terms->hypotheses_count ? terms->hypotheses[asset->outcome]
                                                                              : slice_of(NULL, 0));
    track_json_put_asset(text, asset->of, terms->hypotheses, terms->hypotheses_count, terms->terms.one_in);
    text_put_text(text, "}");
}

void asset_reads_handle(struct request *request) {
    struct index *index = http_index(request->http);
    const char *given = request->rounds.after;
    struct slice after = given != NULL ? slice_of_text(given) : slice_of(NULL, 0);
    struct machine_topic topic;
    struct asset asset = {0}, next;
    struct text text = {.is_unbounded = true};
    uint64_t count = 0;
    if (!topics_find_kind(request, MODE_TRACKED, &topic)) return;
    if (!assets_are_in(&topic.record.terms)) {
        answer_sentence(request, STATUS_CONFLICT, "only a topic that was proposed with --period has assets");
        return;
    }
    (void)assets_step(index);
    const struct assets_summary summary = assets_summarise(index, &topic.record);
    text_format(&text, "{\"count\": %" PRIu64 ", \"current\": %s, \"whole\": %s, \"assets\": [", summary.count,
                summary.is_current ? "true" : "false", summary.is_whole ? "true" : "false");
    for (; count < request->limit && assets_next(index, &topic.record, after, false, &asset);
         after = asset_name(&asset)) {
        if (count++ > 0) text_put_text(&text, ",\n");
        asset_reads_put(&text, &topic.record.terms, &asset);
    }
    text_put_text(&text, "], \"next\": ");
    if (count == request->limit && assets_next(index, &topic.record, after, false, &next))
        text_put_string(&text, after);
    else
        text_put_text(&text, "null");
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

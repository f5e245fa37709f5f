#include "diagnosis/health_assets.h"

#include <inttypes.h>

#include "api/prometheus.h"
#include "health/troubles.h"
#include "text/refusal.h"

enum { HEALTH_ASSETS_NAMED_MAX = 3, HEALTH_ASSETS_COUNTED_MAX = 1000 };

static void health_assets_describe(struct text *detail, const struct record_topic *topic, const struct asset *asset) {
    uint32_t h = 0;
    while (h + 1 < topic->terms.hypotheses_count && !asset_is_far_over(&asset->of[h], topic->terms.terms.one_in)) h++;
    text_format(detail, "%s%.*s has lately got a wrong verdict on %" PRIu64 " of %" PRIu64 " periods that were %.*s",
                detail->bytes > 0 ? "; " : "", REFUSAL_QUOTE(asset_name(asset)), asset->of[h].lately_wrong,
                asset->of[h].lately_answered, REFUSAL_QUOTE(topic->terms.hypotheses[h]));
}

/* The only asset of a topic has the topic's own record. */
void health_assets_add_of(struct index *index, const struct record_topic *topic, json_t *troubles) {
    char name[TOPIC_NAME_BYTES_MAX + 1] = "", key[sizeof "asset_over_bound " + TOPIC_NAME_BYTES_MAX];
    struct text detail = {0};
    struct asset asset = {0};
    uint32_t count = 0;
    while (assets_are_in(&topic->terms) && count < HEALTH_ASSETS_COUNTED_MAX &&
           assets_next(index, topic, asset_name(&asset), true, &asset))
        if (count++ < HEALTH_ASSETS_NAMED_MAX) health_assets_describe(&detail, topic, &asset);
    if (count > HEALTH_ASSETS_NAMED_MAX)
        text_format(&detail, "; and %s%" PRIu32 " more", count == HEALTH_ASSETS_COUNTED_MAX ? "at least " : "",
                    count - HEALTH_ASSETS_NAMED_MAX);
    memcpy(name, topic->name.data, topic->name.bytes);
    (void)snprintf(key, sizeof key, "asset_over_bound %s", name);
    const struct health_kind kind = {
        key, HEALTH_WARNING, "ASSETS ARE FAR OVER THE BOUND",
        "The bound is for the whole topic, so their verdicts go on. Don't rely on them, and see whether their sensors have failed. "
        "For each asset's counts: credimus record MEMBER_DIR --by-asset --topic TOPIC"};
    if (count > 0)
        health_fill(health_label("asset_over_bound", health_add(troubles, kind, "in the topic %s, %.*s", name,
                                                                (int)detail.bytes, detail.data)),
                    "TOPIC", name);
    text_free(&detail);
}

void health_assets_add(struct index *index, json_t *troubles) {
    for (struct machine_topic topic = {0}; machine_topic_next(index_machine(index), topic.record.name, &topic);)
        health_assets_add_of(index, &topic.record, troubles);
}

/* Metrics. */

enum { ASSET_VERDICT, ASSET_PERIOD, ASSET_COUNT, ASSET_GAUGES };

static void health_assets_put_label(struct text *text, const char *label, struct slice value) {
    char spelled[SUBJECT_BYTES_MAX + 1] = "";
    if (value.bytes > 0) memcpy(spelled, value.data, value.bytes);
    text_format(text, ",%s=\"", label);
    metrics_put_label(text, spelled);
    text_put_text(text, "\"");
}
_Static_assert(HYPOTHESIS_BYTES_MAX <= SUBJECT_BYTES_MAX, "either is a label");

static void health_assets_begin_line(struct text *text, const char *gauge, const struct record_topic *topic,
                                     const struct asset *asset) {
    text_format(text, "credimus_%s{topic=\"%.*s\"", gauge, (int)topic->name.bytes, (const char *)topic->name.data);
    if (asset != NULL) health_assets_put_label(text, "asset", asset_name(asset));
}

void health_assets_put_metrics(struct text *text, struct index *index, enum marking clearance) {
    static const char *const gauges[ASSET_GAUGES][2] = {
        [ASSET_VERDICT] =
            {"asset_verdict",
             "1 for the verdict on the asset's newest sealed period. The outcome is empty if that has none."},
        [ASSET_PERIOD] = {"asset_period_end_timestamp_seconds", "When that period ended."},
        [ASSET_COUNT] = {"assets", "A topic's assets. The other two metrics have only the first 1000 by name."},
    };
    struct text lines[ASSET_GAUGES] = {{.is_unbounded = true}, {.is_unbounded = true}, {0}};
    struct asset asset;
    for (struct machine_topic topic = {0}; machine_topic_next(index_machine(index), topic.record.name, &topic);) {
        const struct record_topic *record = &topic.record;
        struct slice after = slice_of(NULL, 0);
        if (!assets_are_in(&record->terms) || record->terms.marking > clearance) continue;
        for (uint32_t i = 0; i < HEALTH_ASSETS_SCRAPED_MAX && assets_next(index, record, after, false, &asset); i++) {
            after = asset_name(&asset);
            health_assets_begin_line(&lines[ASSET_VERDICT], gauges[ASSET_VERDICT][0], record, &asset);
            health_assets_put_label(&lines[ASSET_VERDICT], "outcome",
                                    asset.outcome < record->terms.hypotheses_count
                                        ? record->terms.hypotheses[asset.outcome]
                                        : slice_of(NULL, 0));
            text_put_text(&lines[ASSET_VERDICT], "} 1\n");
            health_assets_begin_line(&lines[ASSET_PERIOD], gauges[ASSET_PERIOD][0], record, &asset);
            text_format(&lines[ASSET_PERIOD], "} %" PRIu64 "\n",
                        asset.start_us / 1000000 + record->terms.track.period.length_s);
        }
        health_assets_begin_line(&lines[ASSET_COUNT], gauges[ASSET_COUNT][0], record, NULL);
        text_format(&lines[ASSET_COUNT], "} %" PRIu64 "\n", assets_summarise(index, record).count);
    }
    for (int g = 0; g < ASSET_GAUGES; g++) {
        metrics_put_head(text, gauges[g][0], "gauge", gauges[g][1]);
        if (lines[g].bytes > 0) text_put(text, lines[g].data, lines[g].bytes);
        text_free(&lines[g]);
    }
}

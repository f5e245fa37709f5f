#include "publish/track_json.h"

#include <inttypes.h>

#include "publish/check_json.h"

/* With three decimals, whatever the locale is. */
static void track_json_put_ratio(struct text *text, uint64_t part, uint64_t whole) {
    const uint64_t thousandths = part / whole * 1000 + (part % whole * 1000 + whole / 2) / whole;
    text_format(text, "%" PRIu64 ".%03" PRIu64, thousandths / 1000, thousandths % 1000);
}

static void track_json_put_hypothesis(struct text *text, const struct track_view *view, uint32_t h) {
    const struct track *track = view->track;
    const struct track_counts *counts = &track->record.of[h];
    const enum track_reason reason = track_record_judge(&track->record, track->one_in, view->waiting_max, h);
    text_put_text(text, "{\"name\": ");
    text_put_string(text, view->hypotheses[h]);
    text_format(text,
                ", \"answered\": %" PRIu64 ", \"right\": %" PRIu64 ", \"wrong\": %" PRIu64 ", \"undecided\": %" PRIu64
                ", \"mistaken\": %" PRIu64 ", \"overdue\": %" PRIu64 ", \"forfeited\": %" PRIu64
                ", \"awaited\": %" PRIu64 ", \"excused\": %" PRIu64 ", \"confirmed\": %" PRIu64
                ", \"staked\": %" PRIu64 ", \"credit\": %" PRId64 ", \"within_bound\": %s, \"held_back\": ",
                counts->answered, counts->right, counts->wrong, counts->answered - counts->right - counts->wrong,
                counts->mistaken, counts->overdue, counts->forfeited, counts->awaited, counts->excused,
                counts->confirmed, counts->staked, counts->credit,
                track_errors_are_within(track_record_errors(&track->record, h), track->one_in) ? "true" : "false");
    if (reason == REASON_NONE)
        text_put_text(text, "null");
    else
        text_put_string(text, slice_of_text(track_reason_name(reason)));
    text_put_text(text, ", \"threshold\": ");
    track_json_put_ratio(text, (uint64_t)track->thresholds[h], TRACK_NAT);
    text_put_text(text, "}");
}

static void track_json_put_members(struct text *text, const struct track_view *view) {
    for (uint32_t m = 0, shown = 0; m < view->places; m++) {
        if (view->members[m].bytes == 0) continue;
        text_put_text(text, shown++ > 0 ? ", {\"name\": " : "{\"name\": ");
        text_put_string(text, view->members[m]);
        text_put_text(text, ", \"reputation\": ");
        track_json_put_ratio(text, view->track->reputations[m], TRACK_REPUTATION_ONE);
        text_put_text(text, "}");
    }
}

static void track_json_put_counts(struct text *text, const char *name, const uint64_t *counts, uint32_t count) {
    text_format(text, ", \"%s\": [", name);
    for (uint32_t h = 0; h < count; h++) text_format(text, "%s%" PRIu64, h > 0 ? ", " : "", counts[h]);
    text_put_text(text, "]");
}

static void track_json_put_point(struct text *text, const struct track_view *view, const struct track_point *point) {
    const uint32_t count = view->track->record.hypotheses_count;
    uint64_t undecided[TRACK_HYPOTHESES_MAX];
    for (uint32_t h = 0; h < count; h++) undecided[h] = point->answered[h] - point->right[h] - point->wrong[h];
    text_format(text, "{\"answers\": %" PRIu64, point->answers);
    check_json_put_time(text, "time", point->time_us);
    track_json_put_counts(text, "right", point->right, count);
    track_json_put_counts(text, "wrong", point->wrong, count);
    track_json_put_counts(text, "undecided", undecided, count);
    text_put_text(text, ", \"reputations\": [");
    for (uint32_t m = 0, shown = 0; m < view->places; m++) {
        if (view->members[m].bytes == 0) continue;
        if (shown++ > 0) text_put_text(text, ", ");
        track_json_put_ratio(text, point->reputations[m], TRACK_POINT_ONE);
    }
    text_put_text(text, "]}");
}

/* The present replaces a point with as many answers, which a correction may have outdated. */
static void track_json_put_history(struct text *text, const struct track_view *view) {
    const struct track *track = view->track;
    struct track_point now;
    for (uint32_t i = 0; i < track->points_count && track->points[i].answers < track->answers; i++) {
        track_json_put_point(text, view, &track->points[i]);
        text_put_text(text, ", ");
    }
    track_point_now(track, view->now_us, &now);
    track_json_put_point(text, view, &now);
}

void track_json_put(struct text *text, const struct track_view *view) {
    const struct track *track = view->track;
    text_format(text, "\"one_in\": %" PRIu32 ", \"stakes\": %s, \"since\": {\"height\": %" PRIu64, track->one_in,
                track->record.has_stakes ? "true" : "false", track->record.since_height);
    check_json_put_time(text, "time", track->record.since_us);
    text_format(text,
                "}, \"answers\": %" PRIu64 ", \"due\": %" PRIu64 ", \"waiting\": %" PRIu64 ", \"missed\": %" PRIu64
                ", \"hypotheses\": [",
                track->answers, track->due, track->record.waiting, track->missed);
    for (uint32_t h = 0; h < track->record.hypotheses_count; h++) {
        if (h > 0) text_put_text(text, ", ");
        track_json_put_hypothesis(text, view, h);
    }
    text_put_text(text, "], \"members\": [");
    track_json_put_members(text, view);
    text_put_text(text, "], \"history\": [");
    track_json_put_history(text, view);
    text_put_text(text, "]");
}

void track_json_put_asset(struct text *text, const struct asset_counts *all, const struct slice *hypotheses,
                          uint32_t count, uint32_t one_in) {
    for (uint32_t h = 0; h < count; h++) {
        const struct asset_counts *of = &all[h];
        text_put_text(text, h > 0 ? ", {\"name\": " : ", \"hypotheses\": [{\"name\": ");
        text_put_string(text, hypotheses[h]);
        text_format(text,
                    ", \"said\": %" PRIu64 ", \"right\": %" PRIu64 ", \"mistaken\": %" PRIu64
                    ", \"answered\": %" PRIu64 ", \"wrong\": %" PRIu64 ", \"far_over_bound\": %s}",
                    of->said, of->right, of->mistaken, of->answered, of->wrong,
                    asset_is_far_over(of, one_in) ? "true" : "false");
    }
    text_put_text(text, "]");
}

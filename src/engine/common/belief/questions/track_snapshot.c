/* A track in a snapshot (docs/clients/formats.md). The history's stride and its points' counts of answers follow from `answers`. */
#include "belief/questions/track.h"

OUTLET_COVERS(struct track_counts, 88);
OUTLET_COVERS(struct track_point, 16 + 24 * TRACK_HYPOTHESES_MAX + MEMBERS_MAX);
OUTLET_COVERS(struct track, 128 + (24 + sizeof(struct track_counts)) * TRACK_HYPOTHESES_MAX + 4 * MEMBERS_MAX +
                                TRACK_POINTS_MAX * sizeof(struct track_point));

/* A threshold rises only while a lead exceeds it. */
#define TRACK_THRESHOLD_MAX ((int64_t)MEMBERS_MAX * TRACK_STEPS_MAX * TRACK_REPUTATION_ONE + TRACK_NAT)

void track_save(const struct track *track, uint32_t places, struct outlet *outlet) {
    const struct track_record *record = &track->record;
    const uint32_t count = record->hypotheses_count;
    const uint64_t numbers[] = {record->since_height, record->since_us, record->waiting,
                                track->newest,        track->answers,   track->missed};
    outlet_put_u64s(outlet, numbers, sizeof numbers / sizeof *numbers);
    for (const struct track_counts *of = record->of; of < record->of + count; of++) {
        const uint64_t counts[] = {of->answered, of->wrong, of->right, of->mistaken, of->overdue, of->forfeited};
        outlet_put_u64s(outlet, counts, sizeof counts / sizeof *counts);
        const uint64_t stakes[] = {(uint64_t)of->credit, of->awaited, of->excused, of->confirmed, of->staked};
        if (record->has_stakes)
            outlet_put_u64s(outlet, stakes, sizeof stakes / sizeof *stakes);
        else
            outlet_put_u32(outlet, (uint32_t)of->credit);
    }
    outlet_put_i64s(outlet, track->thresholds, count);
    outlet_put_u64s(outlet, record->has_stakes ? track->peaks : track->without_credit, count);
    outlet_put_u32s(outlet, track->reputations, places);
    for (const struct track_point *point = track->points; point < track->points + track->points_count; point++) {
        outlet_put_u64(outlet, point->time_us);
        outlet_put_u64s(outlet, point->answered, count);
        outlet_put_u64s(outlet, point->right, count);
        outlet_put_u64s(outlet, point->wrong, count);
        outlet_put(outlet, point->reputations, places);
    }
}

static enum status track_load_numbers(struct reader *reader, uint64_t *const *ret_numbers, size_t count) {
    for (size_t i = 0; i < count; i++) TRY(reader_u64(reader, ret_numbers[i]));
    return STATUS_OK;
}

static enum status track_load_stakes(struct reader *reader, bool has_stakes, struct track_counts *of) {
    uint64_t *const stakes[] = {&of->awaited, &of->excused, &of->confirmed, &of->staked};
    uint32_t credit;
    if (has_stakes) {
        TRY(reader_i64s(reader, INT64_MIN, INT64_MAX, &of->credit, 1));
        return track_load_numbers(reader, stakes, sizeof stakes / sizeof *stakes);
    }
    TRY(reader_u32(reader, &credit));
    of->credit = credit;
    return STATUS_OK;
}

static enum status track_load_history(struct track *track, uint32_t places, struct reader *reader) {
    const uint32_t count = track->record.hypotheses_count;
    while (track->answers / track->stride >= TRACK_POINTS_MAX) track->stride *= 2;
    while (track->points_count < track->answers / track->stride) {
        struct track_point *point = &track->points[track->points_count++];
        struct slice reputations;
        track_point_now(track, 0, point);
        point->answers = track->points_count * track->stride;
        TRY(reader_u64(reader, &point->time_us));
        TRY(reader_u64s(reader, INT64_MAX, point->answered, count));
        TRY(reader_u64s(reader, INT64_MAX, point->right, count));
        TRY(reader_u64s(reader, INT64_MAX, point->wrong, count));
        TRY(reader_take(reader, places, &reputations));
        memcpy(point->reputations, reputations.data, places);
    }
    return STATUS_OK;
}

enum status track_load(struct track *track, uint32_t places, struct reader *reader) {
    struct track_record *record = &track->record;
    const uint32_t count = record->hypotheses_count;
    uint64_t *const numbers[] = {&record->since_height, &record->since_us, &record->waiting,
                                 &track->newest,        &track->answers,   &track->missed};
    TRY(track_load_numbers(reader, numbers, sizeof numbers / sizeof *numbers));
    for (struct track_counts *of = record->of; of < record->of + count; of++) {
        uint64_t *const counts[] = {&of->answered, &of->wrong,   &of->right,
                                    &of->mistaken, &of->overdue, &of->forfeited};
        TRY(track_load_numbers(reader, counts, sizeof counts / sizeof *counts));
        TRY(track_load_stakes(reader, record->has_stakes, of));
    }
    TRY(track_record_valid(record));
    TRY(reader_i64s(reader, 0, TRACK_THRESHOLD_MAX, track->thresholds, count));
    TRY(record->has_stakes ? reader_u64s(reader, (uint64_t)TRACK_PEAK_ONE * UINT32_MAX, track->peaks, count)
                           : reader_u64s(reader, track->newest, track->without_credit, count));
    for (uint32_t m = 0; m < places; m++) TRY(reader_u32_to(reader, TRACK_REPUTATION_ONE, &track->reputations[m]));
    return track_load_history(track, places, reader);
}

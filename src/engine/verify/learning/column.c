#include "learning/column.h"

#include "learning/merge_sort.h"
#include "learning/station.h"

#define COLUMN_HOUR_US (UINT64_C(3600) * 1000000)
/* Clocks are set back once a year. */
#define COLUMN_CHANGES_APART_HOURS (30 * 24)
enum { COLUMN_CHANGES_MAX = 64 };

static void column_leave_out(struct dataset_column *column, int fate, uint64_t time_us) {
    if (column->left_out[fate]++ == 0) column->first_us[fate] = time_us;
}

bool column_add(struct dataset_column *column, struct period period, struct credimus_dataset_reading reading,
                const struct credimus_heap *heap) {
    const int fate = station_judge(period, reading.time_us, reading.value, &reading.value);
    if (fate != CREDIMUS_READING_TAKEN) {
        column_leave_out(column, fate, reading.time_us);
        return true;
    }
    if (!memory_grow(heap, &column->readings, &column->capacity, column->count, sizeof reading)) return false;
    column->readings[column->count++] = reading;
    return true;
}

/* Repeated hours. A logger on local time writes one hour twice each autumn, and nothing says which reading is of which. */

struct column_hours {
    uint32_t count;
    uint64_t hours[COLUMN_CHANGES_MAX];
};

static bool column_is_same_moment(const struct credimus_dataset_reading *a,
                                  const struct credimus_dataset_reading *b) {
    return a->time_us == b->time_us && a->asset == b->asset;
}

/* Whether the readings just before it, in its hour, have the very same one: then a stretch was only sent twice. */
static bool column_has_copy(const struct dataset_column *column, size_t at) {
    const struct credimus_dataset_reading *own = &column->readings[at];
    for (size_t i = at; i-- > 0 && column->readings[i].time_us / COLUMN_HOUR_US == own->time_us / COLUMN_HOUR_US;)
        if (column_is_same_moment(&column->readings[i], own) && column->readings[i].value == own->value) return true;
    return false;
}

/* The time steps back by half an hour or more within one hour of the clock, which is not the first, and goes on from there. */
static bool column_is_set_back(const struct dataset_column *column, size_t at) {
    const struct credimus_dataset_reading *readings = column->readings;
    const uint64_t before_us = readings[at - 1].time_us, hour = readings[at].time_us / COLUMN_HOUR_US;
    return before_us / COLUMN_HOUR_US == hour && before_us - readings[at].time_us >= COLUMN_HOUR_US / 2 &&
           hour > readings[0].time_us / COLUMN_HOUR_US && at + 1 < column->count &&
           readings[at + 1].time_us <= before_us;
}

/* False unless it is one of those that were found, or far from them. */
static bool column_note_hour(struct column_hours *found, uint64_t hour) {
    for (uint32_t i = 0; i < found->count; i++)
        if (num_max_u64(hour, found->hours[i]) - num_min_u64(hour, found->hours[i]) < COLUMN_CHANGES_APART_HOURS)
            return hour == found->hours[i];
    if (found->count == COLUMN_CHANGES_MAX) return false;
    found->hours[found->count++] = hour;
    return true;
}

/* None in a file with any other small step back, whose order then means nothing. */
static void column_find_repeated_hours(const struct dataset_column *column, struct column_hours *ret_found) {
    ret_found->count = 0;
    for (size_t at = 1; at < column->count; at++) {
        const uint64_t before_us = column->readings[at - 1].time_us, time_us = column->readings[at].time_us;
        if (time_us >= before_us || before_us - time_us > COLUMN_HOUR_US) continue;
        const bool is_set_back = column_is_set_back(column, at);
        if (is_set_back && column_has_copy(column, at) && column_has_copy(column, at + 1)) continue;
        if (is_set_back && column_note_hour(ret_found, time_us / COLUMN_HOUR_US)) continue;
        ret_found->count = 0;
        return;
    }
}

/* Settling. */

static bool column_precedes(const void *a, const void *b) {
    const struct credimus_dataset_reading *one = a, *other = b;
    return one->time_us != other->time_us ? one->time_us < other->time_us : one->asset < other->asset;
}

static void column_put_oldest_first(struct dataset_column *column) {
    struct credimus_dataset_reading *first = column->readings, *last = first + column->count - 1;
    if (first->time_us <= last->time_us) return;
    for (; first < last; first++, last--) {
        const struct credimus_dataset_reading moved = *first;
        *first = *last;
        *last = moved;
    }
}

enum status column_settle(struct dataset_column *column, const struct credimus_heap *heap,
                          uint64_t *ret_conflict_us) {
    struct credimus_dataset_reading *readings = column->readings;
    struct column_hours repeated;
    size_t kept = 0;
    if (column->count == 0) return STATUS_OK;
    column_put_oldest_first(column);
    column_find_repeated_hours(column, &repeated);
    if (!merge_sort(readings, column->count, sizeof *readings, column_precedes, heap)) return STATUS_NO_SPACE;
    for (const struct credimus_dataset_reading *it = readings; it < readings + column->count; it++) {
        bool is_ambiguous = false;
        for (uint32_t i = 0; i < repeated.count; i++)
            is_ambiguous |= it->time_us / COLUMN_HOUR_US == repeated.hours[i];
        if (is_ambiguous) {
            column_leave_out(column, CREDIMUS_READING_AMBIGUOUS, it->time_us);
        } else if (kept == 0 || !column_is_same_moment(&readings[kept - 1], it)) {
            readings[kept++] = *it;
        } else if (readings[kept - 1].value == it->value) {
            column_leave_out(column, CREDIMUS_READING_REPEATED, it->time_us);
        } else {
            *ret_conflict_us = it->time_us;
            return STATUS_CONFLICT;
        }
    }
    column->count = kept;
    return STATUS_OK;
}

bool column_next_period(const struct column_cursor *cursors, uint32_t count, struct period period,
                        uint64_t *ret_start_us) {
    uint64_t earliest_us = UINT64_MAX;
    for (uint32_t c = 0; c < count; c++)
        if (cursors[c].at != cursors[c].end) earliest_us = num_min_u64(earliest_us, cursors[c].at->time_us);
    return period_start_of(period, earliest_us, ret_start_us) == STATUS_OK;
}

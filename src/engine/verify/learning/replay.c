#include "learning/replay.h"

#include "arrays/logliks.h"
#include "base/check.h"
#include "learning/memory.h"
#include "learning/station.h"
#include "library/arguments.h"

/* Feeding a station. */

struct replay_feed {
    const struct credimus_trial *trial;
    struct credimus_station *station;
    struct column_cursor *cursors;
    uint32_t count;
    bool is_one_sensor; /* all columns are, for a station that only shows which questions there are */
    uint64_t until_us;  /* the end of the last period that it has got */
    int fate;           /* of the reading that has ended it early, or CREDIMUS_READING_TAKEN */
};

/* `columns` may be NULL for all. Close the feed even on failure. */
static bool replay_open(const struct credimus_dataset *dataset, const uint32_t *columns, struct replay_feed *feed) {
    const struct credimus_dataset_terms *terms = &dataset->truths.terms;
    const struct credimus_station_terms own = {
        terms->heap,       feed->trial->terms.hypotheses, terms->period_s,      terms->offset_s,
        feed->trial->hold, CREDIMUS_STATION_QUIET,        feed->trial->since_us};
    feed->cursors = memory_resize(&terms->heap, NULL, feed->count, sizeof *feed->cursors);
    if (feed->cursors == NULL || credimus_station_open(&own, &feed->station, NULL) != 0) return false;
    for (uint32_t c = 0, sensor; c < feed->count; c++) {
        const struct dataset_column *column = &dataset->columns[columns != NULL ? columns[c] : c];
        char name[sizeof "4294967295"];
        struct writer writer = writer_of(name, sizeof name);
        writer_put_decimal(&writer, feed->is_one_sensor ? 0 : c);
        feed->cursors[c] = column_cursor_of(column);
        if (station_find_sensor(feed->station, writer_slice(&writer), &sensor) != CREDIMUS_READING_TAKEN)
            return false;
    }
    return true;
}

static enum status replay_close(struct replay_feed *feed, const struct credimus_heap *heap, bool has_memory,
                                const char **ret_fault) {
    credimus_station_close(feed->station);
    heap->release(feed->cursors);
    if (!has_memory) return library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, ret_fault);
    if (feed->fate == CREDIMUS_READING_TAKEN) return STATUS_OK;
    return library_refuse(feed->fate == CREDIMUS_READING_BAD_NAME ? STATUS_BAD_VALUE : STATUS_TOO_MANY,
                          credimus_reading_text(feed->fate), ret_fault);
}

static void replay_give(struct replay_feed *feed, uint32_t sensor, const struct credimus_dataset_reading *given) {
    struct station_reading reading = {given->time_us, NULL, sensor, given->value};
    if (given->time_us < feed->station->start_us) return;
    int fate = station_find_asset(feed->station, slice_of_text(feed->trial->assets[given->asset]), &reading.asset);
    if (fate == CREDIMUS_READING_TAKEN) {
        reading.asset->number = given->asset;
        fate = station_take(feed->station, reading);
    }
    if (fate != CREDIMUS_READING_TAKEN && fate != CREDIMUS_READING_REPEATED) feed->fate = fate;
}

/* False after the last period that has a reading, or on failure. */
static bool replay_next(struct replay_feed *feed, struct station_step *ret_step) {
    const struct period period = feed->station->period;
    for (uint64_t start_us; !station_advance(feed->station, feed->until_us, ret_step);) {
        if (feed->fate != CREDIMUS_READING_TAKEN ||
            !column_next_period(feed->cursors, feed->count, period, &start_us))
            return false;
        const bool is_after_gap = start_us > feed->until_us;
        feed->until_us = start_us + (is_after_gap ? 0 : period_length_us(period));
        for (uint32_t c = 0; c < feed->count && !is_after_gap; c++)
            for (struct column_cursor *it = &feed->cursors[c]; it->at != it->end && it->at->time_us < feed->until_us;
                 it->at++)
                replay_give(feed, feed->is_one_sensor ? 0 : c, it->at);
    }
    return true;
}

/* The questions. */

static bool replay_add_question(struct dataset_questions *questions, const struct station_step *step,
                                const struct credimus_heap *heap) {
    size_t capacity = questions->capacity;
    if (!memory_grow(heap, &questions->starts_us, &capacity, questions->count, sizeof *questions->starts_us) ||
        !memory_grow(heap, &questions->assets, &questions->capacity, questions->count, sizeof *questions->assets))
        return false;
    questions->starts_us[questions->count] = step->key.start_us;
    questions->assets[questions->count++] = step->asset->number;
    return true;
}

/* How many questions' periods have ended by then. That is at least `first`, and mostly just as many as for the question before. */
static uint32_t replay_count_ended(const struct dataset_questions *questions, uint64_t last_start_us, size_t first,
                                   size_t likely) {
    const uint64_t *starts_us = questions->starts_us;
    size_t low = first, high = questions->count;
    if (likely >= first && starts_us[likely - 1] <= last_start_us &&
        (likely == high || starts_us[likely] > last_start_us))
        return (uint32_t)likely;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        if (starts_us[middle] <= last_start_us)
            low = middle + 1;
        else
            high = middle;
    }
    return (uint32_t)low;
}

static void replay_schedule(struct credimus_dataset *dataset, const struct credimus_trial *trial) {
    struct dataset_questions *questions = &dataset->questions;
    const struct period period = truths_period(&dataset->truths);
    const uint64_t length_us = period_length_us(period);
    for (size_t at = 0; at < questions->count; at++) {
        const uint64_t start_us = questions->starts_us[at];
        const struct truths_piece truth = truths_look_up(&dataset->truths, start_us, questions->assets[at]);
        const uint64_t known_us = num_max_u64(truth.known_us, start_us + length_us + trial->answer_after_us);
        const uint64_t arrival_us =
            num_max_u64(known_us, replay_batch_end_us(period, start_us, trial->terms.answer_every));
        questions->truths[at] = (int8_t)truth.truth;
        questions->arrivals[at] =
            replay_count_ended(questions, arrival_us - length_us, at + 1, at > 0 ? questions->arrivals[at - 1] : 0);
    }
}

/* A counting sort by arrival. False without memory. */
static bool replay_order(struct dataset_questions *questions, const struct credimus_heap *heap) {
    uint32_t *firsts = memory_zeroed(heap, questions->count + 2, sizeof *firsts);
    if (firsts == NULL) return false;
    for (size_t at = 0; at < questions->count; at++) firsts[questions->arrivals[at] + 1]++;
    for (size_t at = 0; at < questions->count; at++) firsts[at + 1] += firsts[at];
    for (size_t at = 0; at < questions->count; at++)
        questions->order[firsts[questions->arrivals[at]]++] = (uint32_t)at;
    heap->release(firsts);
    return true;
}

enum status replay_find_questions(struct credimus_dataset *dataset, const struct credimus_trial *trial,
                                  const char **ret_fault) {
    struct dataset_questions *questions = &dataset->questions;
    const struct credimus_heap *heap = &dataset->truths.terms.heap;
    struct replay_feed feed = {trial, .count = dataset->columns_count, .is_one_sensor = true};
    bool has_memory = replay_open(dataset, NULL, &feed);
    for (struct station_step step;
         has_memory && questions->count <= CREDIMUS_DATASET_PERIODS_MAX && replay_next(&feed, &step);)
        has_memory = replay_add_question(questions, &step, heap);
    TRY(replay_close(&feed, heap, has_memory, ret_fault));
    if (questions->count > CREDIMUS_DATASET_PERIODS_MAX)
        return library_refuse(STATUS_TOO_MANY, "a backtest has at most 20,000,000 questions; take a longer period",
                              ret_fault);
    questions->truths = memory_resize(heap, NULL, questions->count, sizeof *questions->truths);
    questions->verdicts = memory_resize(heap, NULL, questions->count, sizeof *questions->verdicts);
    questions->reasons = memory_resize(heap, NULL, questions->count, sizeof *questions->reasons);
    questions->arrivals = memory_resize(heap, NULL, questions->count, sizeof *questions->arrivals);
    questions->order = memory_resize(heap, NULL, questions->count, sizeof *questions->order);
    has_memory = questions->truths != NULL && questions->verdicts != NULL && questions->reasons != NULL &&
                 questions->arrivals != NULL && questions->order != NULL;
    if (has_memory) replay_schedule(dataset, trial);
    return has_memory && replay_order(questions, heap) ? STATUS_OK
                                                       : library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, ret_fault);
}

/* A station. */

/* The examples that await their answers, in a ring by the question's number. */
struct replay_waiting {
    size_t size, floats;
    struct replay_entry {
        size_t question; /* from 1; 0: the place is unused */
        uint64_t asset_hash;
    } * entries;
    float *inputs;
    size_t arrived; /* of the questions, in the order of their answers */
};

/* Only an answer that comes before the end can teach. */
static bool replay_can_teach(const struct dataset_questions *questions, size_t at) {
    return questions->truths[at] >= 0 && questions->arrivals[at] < questions->count;
}

static bool replay_open_waiting(const struct dataset_questions *questions, const struct learner *learner,
                                struct replay_waiting *ret_waiting) {
    *ret_waiting = (struct replay_waiting){1, .floats = learner->blocks * INPUTS_PER_BLOCK};
    for (size_t at = 0; at < questions->count; at++)
        while (replay_can_teach(questions, at) && ret_waiting->size < questions->arrivals[at] - at)
            ret_waiting->size *= 2;
    ret_waiting->entries = memory_zeroed(&learner->heap, ret_waiting->size, sizeof *ret_waiting->entries);
    ret_waiting->inputs = memory_resize(&learner->heap, NULL, ret_waiting->size, ret_waiting->floats * sizeof(float));
    return ret_waiting->entries != NULL && ret_waiting->inputs != NULL;
}

/* Learns the answers that arrive before this question is sealed. */
static void replay_learn(const struct dataset_questions *questions, size_t next, struct replay_waiting *waiting,
                         struct learner *learner) {
    const size_t before = waiting->arrived;
    for (; questions->arrivals[questions->order[waiting->arrived]] <= next; waiting->arrived++) {
        const size_t at = questions->order[waiting->arrived], place = at & (waiting->size - 1);
        if (waiting->entries[place].question != at + 1) continue;
        learner_learn(learner, (struct learner_key){questions->starts_us[at], waiting->entries[place].asset_hash},
                      waiting->inputs + place * waiting->floats, questions->truths[at]);
    }
    if (waiting->arrived > before) learner_fit(learner);
}

static void replay_report(const struct dataset_questions *questions, struct replay_feed *feed,
                          struct replay_waiting *waiting, uint8_t *ret_reports) {
    struct learner *learner = &feed->station->learner;
    const uint32_t count = learner->hypotheses_count;
    size_t at = 0;
    memset(ret_reports, BACKTEST_SILENT, questions->count * count);
    for (struct station_step step; replay_next(feed, &step); at++) {
        double logliks[CREDIMUS_TRACK_HYPOTHESES_MAX];
        while (at < questions->count &&
               (questions->starts_us[at] != step.key.start_us || questions->assets[at] != step.asset->number))
            at++;
        CHECK(at < questions->count);
        replay_learn(questions, at, waiting, learner);
        if (!step.has_readings) continue;
        learner_report(learner, feed->station->inputs, logliks);
        (void)logliks_to_steps(logliks, count, ret_reports + at * count);
        if (!replay_can_teach(questions, at)) continue;
        const size_t place = at & (waiting->size - 1);
        waiting->entries[place] = (struct replay_entry){at + 1, step.key.asset_hash};
        memcpy(waiting->inputs + place * waiting->floats, feed->station->inputs, waiting->floats * sizeof(float));
    }
}

enum status replay_station(const struct credimus_dataset *dataset, const struct credimus_trial *trial,
                           const uint32_t *columns, uint32_t count, uint8_t *ret_reports, const char **ret_fault) {
    const struct credimus_heap *heap = &dataset->truths.terms.heap;
    struct replay_feed feed = {trial, .count = count};
    struct replay_waiting waiting = {0};
    const bool has_memory = replay_open(dataset, columns, &feed) &&
                            replay_open_waiting(&dataset->questions, &feed.station->learner, &waiting);
    if (has_memory) replay_report(&dataset->questions, &feed, &waiting, ret_reports);
    heap->release(waiting.entries);
    heap->release(waiting.inputs);
    return replay_close(&feed, heap, has_memory, ret_fault);
}

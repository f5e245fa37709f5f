/* A station puts readings into periods, closes those in order, and asks its learner about each asset. */
#include "learning/station.h"

#include "base/heap.h"
#include "crypto/sha256.h"
#include "learning/memory.h"
#include "learning/stored.h"
#include "library/arguments.h"
#include "wire/field.h"

/* A clock that was never set counts from 1970. */
#define STATION_EARLIEST_US (UINT64_C(365) * 86400 * 1000000)

const char *station_flaw(const struct credimus_station_terms *terms) {
    if (terms->heap.resize == NULL || terms->heap.release == NULL)
        return "heap: expected realloc and free, or their like";
    if (terms->hypotheses < HYPOTHESES_MIN || terms->hypotheses > CREDIMUS_TRACK_HYPOTHESES_MAX)
        return "hypotheses: expected 2 to 16";
    if (terms->period_s == 0 || !period_valid((struct period){terms->period_s, terms->offset_s}))
        return "period_s: expected a second to 366 days, and more than offset_s";
    return NULL;
}

int credimus_station_open(const struct credimus_station_terms *terms, struct credimus_station **station,
                          const char **fault) {
    const char *flaw = station_flaw(terms);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    struct credimus_station *opened = memory_zeroed(&terms->heap, 1, sizeof *opened);
    if (opened != NULL) opened->terms = *terms;
    if (opened == NULL || !learner_open(&opened->learner, terms->hypotheses, &terms->heap)) {
        credimus_station_close(opened);
        return (int)library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, fault);
    }
    opened->period = (struct period){terms->period_s, terms->offset_s};
    if (terms->since_us > 0 && period_start_of(opened->period, terms->since_us + period_length_us(opened->period) - 1,
                                               &opened->start_us) != STATUS_OK)
        opened->start_us = terms->since_us;
    *station = opened;
    return 0;
}

static void station_free_asset(const struct credimus_station *station, struct station_asset *asset) {
    station->terms.heap.release(asset->trends);
    station->terms.heap.release(asset);
}

void credimus_station_close(struct credimus_station *station) {
    if (station == NULL) return;
    const struct credimus_heap heap = station->terms.heap;
    for (size_t i = 0; i < station->assets_count; i++) station_free_asset(station, station->assets[i]);
    learner_close(&station->learner);
    heap.release(station->assets);
    heap.release(station->queue);
    heap.release(station);
}

const char *credimus_reading_text(int fate) {
    static const char *const texts[CREDIMUS_READING_FATES] = {
        [CREDIMUS_READING_TAKEN] = "it is taken",
        [CREDIMUS_READING_LATE] = "its period is over",
        [CREDIMUS_READING_REPEATED] = "its sensor has a reading with that time already",
        [CREDIMUS_READING_UNDATED] = "its time is in 1970, as from a clock that was never set, or after 9999",
        [CREDIMUS_READING_AMBIGUOUS] = "its hour is repeated or skipped, as when the clocks change",
        [CREDIMUS_READING_NOT_FINITE] = "it is no finite number",
        [CREDIMUS_READING_BAD_NAME] =
            "its asset or sensor has a name that is too long, is not UTF-8, or has a control character",
        [CREDIMUS_READING_TOO_MANY] =
            "a station has at most 256 sensors, 50,000 assets, 500,000 sensors on all assets, and 1,000,000 readings of later periods"};
    return fate >= 0 && fate < CREDIMUS_READING_FATES ? texts[fate] : "";
}

/* Names. Readings mostly come in the same order each time, so a search begins where the last one has ended. */

int station_find_sensor(struct credimus_station *station, struct slice name, uint32_t *ret_sensor) {
    const uint32_t count = station->sensors_count;
    if (name.bytes >= CREDIMUS_SENSOR_NAME_SIZE) return CREDIMUS_READING_BAD_NAME;
    for (uint32_t i = 0, at = station->last_sensor; i < count; i++, at = at + 1 < count ? at + 1 : 0) {
        if (!slice_equal(name, slice_of_text(station->sensors[at]))) continue;
        *ret_sensor = station->last_sensor = at;
        return CREDIMUS_READING_TAKEN;
    }
    if (!field_text_valid(name, CREDIMUS_SENSOR_NAME_SIZE - 1)) return CREDIMUS_READING_BAD_NAME;
    if (count == CREDIMUS_STATION_SENSORS_MAX || (count + 1) * station->assets_count > CREDIMUS_STATION_TRENDS_MAX ||
        !learner_widen(&station->learner, count + 2))
        return CREDIMUS_READING_TOO_MANY;
    memcpy(station->sensors[count], name.data, name.bytes);
    *ret_sensor = station->sensors_count++;
    return CREDIMUS_READING_TAKEN;
}

static struct slice station_name_at(const struct credimus_station *station, size_t at) {
    return slice_of(station->assets[at]->name, station->assets[at]->name_bytes);
}

/* Where it is, or belongs. */
static size_t station_place_of(const struct credimus_station *station, struct slice name) {
    size_t low = 0, high = station->assets_count;
    for (size_t at = station->last_asset; at < station->last_asset + 2 && at < high; at++)
        if (slice_equal(station_name_at(station, at), name)) return at;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        if (slice_precedes(station_name_at(station, middle), name))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static int station_add_asset(struct credimus_station *station, struct slice name, size_t at) {
    const struct credimus_heap *heap = &station->terms.heap;
    const size_t count = station->assets_count;
    struct hash hash;
    if (!period_asset_valid(name)) return CREDIMUS_READING_BAD_NAME;
    if (count == CREDIMUS_STATION_ASSETS_MAX || (count + 1) * station->sensors_count > CREDIMUS_STATION_TRENDS_MAX ||
        !memory_grow(heap, &station->assets, &station->assets_capacity, count, sizeof *station->assets))
        return CREDIMUS_READING_TOO_MANY;
    struct station_asset *asset = memory_zeroed(heap, 1, sizeof *asset + name.bytes + 1);
    if (asset == NULL) return CREDIMUS_READING_TOO_MANY;
    sha256_of(name, &hash);
    for (size_t i = 0; i < sizeof asset->hash; i++) asset->hash = asset->hash << 8 | hash.bytes[i];
    asset->name_bytes = (uint32_t)name.bytes;
    if (name.bytes > 0) memcpy(asset->name, name.data, name.bytes);
    memmove(station->assets + at + 1, station->assets + at, (count - at) * sizeof *station->assets);
    station->assets[at] = asset;
    station->assets_count++;
    station->next_asset += at < station->next_asset;
    return CREDIMUS_READING_TAKEN;
}

int station_find_asset(struct credimus_station *station, struct slice name, struct station_asset **ret_asset) {
    const size_t at = station_place_of(station, name);
    if (at == station->assets_count || !slice_equal(station_name_at(station, at), name)) {
        const int fate = station_add_asset(station, name, at);
        if (fate != CREDIMUS_READING_TAKEN) return fate;
    }
    station->last_asset = at;
    *ret_asset = station->assets[at];
    return CREDIMUS_READING_TAKEN;
}

bool station_fill_trends(struct credimus_station *station, struct station_asset *asset) {
    const uint32_t count = station->sensors_count;
    if (asset->trends_count == count) return true;
    struct trend *trends = memory_resize(&station->terms.heap, asset->trends, count, sizeof *trends);
    if (trends == NULL) return false;
    memset(trends + asset->trends_count, 0, (count - asset->trends_count) * sizeof *trends);
    asset->trends = trends;
    asset->trends_count = count;
    return true;
}

/* Readings. */

int station_judge(struct period period, uint64_t time_us, double value, float *ret_value) {
    uint64_t start_us;
    if (time_us < STATION_EARLIEST_US || period_start_of(period, time_us, &start_us) != STATUS_OK)
        return CREDIMUS_READING_UNDATED;
    if (!isfinite(value)) return CREDIMUS_READING_NOT_FINITE;
    *ret_value = value > INPUT_LARGEST ? INPUT_LARGEST : value < -INPUT_LARGEST ? -INPUT_LARGEST : (float)value;
    return CREDIMUS_READING_TAKEN;
}

static bool station_is_later(const void *a, const void *b) {
    return ((const struct station_reading *)a)->time_us > ((const struct station_reading *)b)->time_us;
}

static void station_add(struct station_reading reading) {
    trend_add(&reading.asset->trends[reading.sensor], reading.value);
    reading.asset->has_begun = reading.asset->is_heard = true;
}

static uint64_t station_end_us(const struct credimus_station *station) {
    return station->start_us + period_length_us(station->period);
}

int station_take(struct credimus_station *station, struct station_reading reading) {
    if (reading.time_us < (station->is_closing ? station_end_us(station) : station->start_us))
        return CREDIMUS_READING_LATE;
    if (!station_fill_trends(station, reading.asset)) return CREDIMUS_READING_TOO_MANY;
    struct trend *trend = &reading.asset->trends[reading.sensor];
    if (trend->time_us == reading.time_us) return CREDIMUS_READING_REPEATED;
    if (station->is_open && reading.time_us < station_end_us(station)) {
        station_add(reading);
    } else {
        if (station->queue_count == STATION_QUEUE_MAX ||
            !memory_grow(&station->terms.heap, &station->queue, &station->queue_capacity, station->queue_count,
                         sizeof reading))
            return CREDIMUS_READING_TOO_MANY;
        heap_push(station->queue, station->queue_count++, sizeof reading, station_is_later, &reading);
        reading.asset->queued++;
    }
    trend->time_us = reading.time_us;
    return CREDIMUS_READING_TAKEN;
}

int credimus_station_read(struct credimus_station *station, const char *asset, const char *sensor, uint64_t time_us,
                          double value) {
    struct station_reading reading = {.time_us = time_us};
    int fate = station_judge(station->period, time_us, value, &reading.value);
    if (isnan(value)) (void)station_find_sensor(station, slice_of_text(sensor), &reading.sensor);
    if (fate == CREDIMUS_READING_TAKEN && time_us < station->start_us) fate = CREDIMUS_READING_LATE;
    if (fate == CREDIMUS_READING_TAKEN) fate = station_find_sensor(station, slice_of_text(sensor), &reading.sensor);
    if (fate == CREDIMUS_READING_TAKEN)
        fate = station_find_asset(station, slice_of_text(asset != NULL ? asset : ""), &reading.asset);
    return fate == CREDIMUS_READING_TAKEN ? station_take(station, reading) : fate;
}

/* Periods. */

static void station_add_queued(struct credimus_station *station) {
    while (station->queue_count > 0 && station->queue[0].time_us < station_end_us(station)) {
        heap_pop(station->queue, station->queue_count, sizeof *station->queue, station_is_later);
        const struct station_reading reading = station->queue[--station->queue_count];
        reading.asset->queued--;
        station_add(reading);
    }
}

/* Without an open period, time jumps to the earliest reading that waits, or else to the present. */
static bool station_begin_closing(struct credimus_station *station, uint64_t until_us) {
    if (!station->is_open) {
        const uint64_t time_us =
            station->queue_count > 0 ? num_min_u64(station->queue[0].time_us, until_us) : until_us;
        if (time_us < station->start_us || period_start_of(station->period, time_us, &station->start_us) != STATUS_OK)
            return false;
        station->is_open = true;
        station_add_queued(station);
    }
    station->is_closing = until_us >= station_end_us(station);
    station->next_asset = 0;
    return station->is_closing;
}

static void station_end_closing(struct credimus_station *station) {
    size_t kept = 0;
    uint64_t next_us;
    station->is_open = station->is_closing = false;
    for (size_t i = 0; i < station->assets_count; i++) {
        struct station_asset *asset = station->assets[i];
        station->is_open |= asset->has_begun;
        if (asset->has_begun || asset->queued > 0)
            station->assets[kept++] = asset;
        else
            station_free_asset(station, asset);
    }
    station->assets_count = kept;
    station->start_us = station_end_us(station);
    station->is_open &= period_start_of(station->period, station->start_us, &next_us) == STATUS_OK;
    if (station->is_open) station_add_queued(station);
}

/* False if the asset is forgotten instead. It then begins afresh, whether or not a reading of it waits. */
static bool station_close_asset(struct credimus_station *station, struct station_asset *asset,
                                struct station_step *ret_step) {
    asset->silent = asset->is_heard ? 0 : asset->silent + (asset->silent < UINT32_MAX);
    asset->is_heard = false;
    if (asset->silent > (uint64_t)station->terms.hold + station->terms.quiet) {
        asset->has_begun = false;
        memset(asset->trends, 0, asset->trends_count * sizeof *asset->trends);
        return false;
    }
    *ret_step = (struct station_step){asset, {station->start_us, asset->hash}, false, NULL};
    trend_clock(station->start_us, station->period.length_s, station->inputs);
    for (uint32_t s = 0; s < asset->trends_count; s++) {
        const enum trend_state state =
            trend_close(&asset->trends[s], station->terms.hold, station->inputs + (s + 1) * INPUTS_PER_BLOCK);
        ret_step->has_readings |= state == TREND_PRESENT;
        if (state == TREND_NEWLY_STUCK) ret_step->stuck = station->sensors[s];
    }
    inputs_pad(station->inputs, asset->trends_count + 1, station->learner.blocks);
    return true;
}

bool station_advance(struct credimus_station *station, uint64_t until_us, struct station_step *ret_step) {
    while (station->is_closing || station_begin_closing(station, until_us)) {
        while (station->next_asset < station->assets_count) {
            struct station_asset *asset = station->assets[station->next_asset++];
            if (asset->has_begun && station_close_asset(station, asset, ret_step)) return true;
        }
        station_end_closing(station);
    }
    return false;
}

void station_turn_back(struct credimus_station *station, uint64_t start_us) {
    while (station->assets_count > 0) station_free_asset(station, station->assets[--station->assets_count]);
    station->queue_count = 0;
    station->is_open = station->is_closing = false;
    station->start_us = start_us;
}

/* Examples: u64 start_us, u64 hash of the asset's name, and the inputs. */

int credimus_station_next(struct credimus_station *station, uint64_t until_us,
                          struct credimus_station_report *report) {
    struct station_step step;
    if (!station_advance(station, until_us, &step)) return 0;
    struct writer subject = writer_of(report->subject, sizeof report->subject),
                  example = writer_of(station->example, sizeof station->example);
    period_subject_put(&subject, slice_of(step.asset->name, step.asset->name_bytes), step.key.start_us);
    writer_put_u8(&subject, 0);
    memset(report->loglik, 0, sizeof report->loglik);
    learner_fit(&station->learner);
    if (step.has_readings) {
        learner_report(&station->learner, station->inputs, report->loglik);
        stored_put_u64(&example, step.key.start_us);
        stored_put_u64(&example, step.key.asset_hash);
        stored_put_floats(&example, station->inputs, station->learner.blocks * INPUTS_PER_BLOCK);
    }
    report->start_us = step.key.start_us;
    report->example = station->example;
    report->example_size = example.bytes;
    report->stuck = step.stuck;
    return 1;
}

static enum status station_take_example(const struct credimus_station *station, struct reader reader,
                                        struct learner_key *ret_key, float *ret_inputs) {
    TRY(reader_u64(&reader, &ret_key->start_us));
    TRY(reader_u64(&reader, &ret_key->asset_hash));
    const size_t blocks = reader.bytes / (INPUTS_PER_BLOCK * sizeof(float));
    if (blocks == 0 || blocks > station->learner.blocks) return STATUS_BAD_VALUE;
    TRY(stored_take_floats(&reader, blocks * INPUTS_PER_BLOCK, -INPUT_MISSING, ret_inputs));
    inputs_pad(ret_inputs, blocks, station->learner.blocks);
    return reader_end(&reader);
}

int credimus_station_learn(struct credimus_station *station, const uint8_t *example, size_t example_size, int truth,
                           const char **fault) {
    struct learner_key key;
    if (truth < -1 || truth >= (int)station->terms.hypotheses)
        return (int)library_refuse(STATUS_BAD_VALUE, "truth: expected the index of a hypothesis, or -1", fault);
    if (station_take_example(station, reader_of(slice_of(example, example_size)), &key, station->inputs) != STATUS_OK)
        return (int)library_refuse(STATUS_BAD_VALUE, "example: this station has reported no such one", fault);
    learner_learn(&station->learner, key, station->inputs, truth);
    return 0;
}

void credimus_station_fit(struct credimus_station *station) { learner_fit(&station->learner); }

/* The stored parts of a station (docs/clients/formats.md, "A station's file"). Numbers are as in learning/stored.h.
 *
 *     part     "credimus station 1\n", u32 part, u32 hypotheses, u32 period_s, u32 offset_s, body, SHA-256 of all that
 *     trends   u64 start_us, u32 count, name of a sensor ..., u32 count, asset ...
 *     asset    name, u32 silent, u32 count, trend ...
 *     name     u32 bytes, UTF-8
 *     model    that of learning/learner.c */
#include "crypto/sha256.h"
#include "learning/memory.h"
#include "learning/station.h"
#include "learning/stored.h"
#include "library/arguments.h"

static const char station_magic[] = "credimus station 1\n";

static void station_put_name(struct writer *writer, const char *name) {
    stored_put_u32(writer, (uint32_t)strlen(name));
    stored_put(writer, name, strlen(name));
}

/* An asset whose first reading is in the open period has no past yet. */
static bool station_has_past(const struct station_asset *asset) {
    bool has_past = false;
    for (uint32_t s = 0; s < asset->trends_count; s++) has_past |= asset->trends[s].periods > 0;
    return has_past;
}

static void station_put_trends(const struct credimus_station *station, struct writer *writer) {
    uint32_t count = 0;
    stored_put_u64(writer, station->start_us);
    stored_put_u32(writer, station->sensors_count);
    for (uint32_t s = 0; s < station->sensors_count; s++) station_put_name(writer, station->sensors[s]);
    for (size_t i = 0; i < station->assets_count; i++) count += station_has_past(station->assets[i]);
    stored_put_u32(writer, count);
    for (size_t i = 0; i < station->assets_count; i++) {
        const struct station_asset *asset = station->assets[i];
        if (!station_has_past(asset)) continue;
        station_put_name(writer, asset->name);
        stored_put_u32(writer, asset->silent);
        stored_put_u32(writer, asset->trends_count);
        for (uint32_t s = 0; s < asset->trends_count; s++) trend_save(&asset->trends[s], writer);
    }
}

static void station_put_part(const struct credimus_station *station, uint32_t part, struct writer *writer) {
    const uint32_t head[] = {part, station->terms.hypotheses, station->period.length_s, station->period.offset_s};
    stored_put(writer, station_magic, strlen(station_magic));
    for (size_t i = 0; i < sizeof head / sizeof *head; i++) stored_put_u32(writer, head[i]);
    if (part == CREDIMUS_STATION_TRENDS)
        station_put_trends(station, writer);
    else
        learner_save(&station->learner, writer);
}

size_t credimus_station_save(const struct credimus_station *station, uint32_t part, uint8_t *bytes, size_t size) {
    struct writer counter = {0}, writer = writer_of(bytes, size);
    struct hash hash;
    if (part != CREDIMUS_STATION_TRENDS && part != CREDIMUS_STATION_MODEL) return 0;
    station_put_part(station, part, &counter);
    if (bytes != NULL && counter.bytes + HASH_BYTES <= size) {
        station_put_part(station, part, &writer);
        sha256_of(writer_slice(&writer), &hash);
        writer_put(&writer, hash.bytes, HASH_BYTES);
    }
    return counter.bytes + HASH_BYTES;
}

/* Loading. */

static enum status station_take_name(struct reader *reader, struct slice *ret_name) {
    uint32_t bytes;
    TRY(reader_u32(reader, &bytes));
    return reader_take(reader, bytes, ret_name);
}

static enum status station_load_asset(struct credimus_station *station, uint64_t skipped, struct reader *reader) {
    struct station_asset *asset;
    struct slice name;
    uint32_t count;
    TRY(station_take_name(reader, &name));
    if (station_find_asset(station, name, &asset) != CREDIMUS_READING_TAKEN || asset->has_begun)
        return STATUS_BAD_VALUE;
    if (!station_fill_trends(station, asset)) return STATUS_NO_SPACE;
    TRY(reader_u32(reader, &asset->silent));
    TRY(stored_take_count(reader, station->sensors_count, &count));
    for (struct trend *it = asset->trends; it < asset->trends + count; it++) {
        TRY(trend_load(reader, it));
        it->age = (uint32_t)num_min_u64(it->age + skipped, UINT32_MAX);
    }
    asset->has_begun = station->is_open = true;
    return count > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* A later `since_us` of the terms skips the periods up to it, and the last readings are so much older. */
static enum status station_load_trends(struct credimus_station *station, struct reader *reader) {
    uint64_t start_us, aligned_us;
    uint32_t count, sensor;
    if (station->sensors_count + station->assets_count > 0) return STATUS_BAD_VALUE;
    TRY(reader_u64(reader, &start_us));
    station->start_us = num_max_u64(station->start_us, start_us);
    TRY(reader_u32(reader, &count));
    for (uint32_t s = 0; s < count; s++) {
        struct slice name;
        TRY(station_take_name(reader, &name));
        if (station_find_sensor(station, name, &sensor) != CREDIMUS_READING_TAKEN || sensor != s)
            return STATUS_BAD_VALUE;
    }
    TRY(reader_u32(reader, &count));
    const uint64_t skipped = (station->start_us - start_us) / period_length_us(station->period);
    for (uint32_t i = 0; i < count; i++) TRY(station_load_asset(station, skipped, reader));
    if (count == 0) return STATUS_OK;
    TRY(period_start_of(station->period, station->start_us, &aligned_us));
    return aligned_us == station->start_us ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status station_load_part(struct credimus_station *station, struct reader reader) {
    const uint32_t terms[] = {station->terms.hypotheses, station->period.length_s, station->period.offset_s};
    struct slice magic;
    uint32_t part, term;
    TRY(reader_take(&reader, strlen(station_magic), &magic));
    if (!slice_equal(magic, slice_of_text(station_magic))) return STATUS_VERSION;
    TRY(reader_u32(&reader, &part));
    for (size_t i = 0; i < sizeof terms / sizeof *terms; i++) {
        TRY(reader_u32(&reader, &term));
        if (term != terms[i]) return STATUS_CONFLICT;
    }
    if (part == CREDIMUS_STATION_TRENDS)
        TRY(station_load_trends(station, &reader));
    else if (part == CREDIMUS_STATION_MODEL && learner_is_new(&station->learner))
        TRY(learner_load(&station->learner, &reader));
    else
        return STATUS_BAD_VALUE;
    return reader_end(&reader);
}

int credimus_station_load(struct credimus_station *station, const uint8_t *bytes, size_t size, const char **fault) {
    struct hash hash;
    const struct slice body = slice_of(bytes, size > HASH_BYTES ? size - HASH_BYTES : 0);
    sha256_of(body, &hash);
    if (body.bytes == 0 || memcmp(hash.bytes, bytes + body.bytes, HASH_BYTES) != 0)
        return (int)library_refuse(STATUS_BAD_HASH, "the stored station is damaged", fault);
    const enum status status = station_load_part(station, reader_of(body));
    const char *why = status == STATUS_CONFLICT  ? "the stored station has other hypotheses or another period"
                      : status == STATUS_VERSION ? "the stored station is from a later release"
                      : status == STATUS_NO_SPACE
                          ? MEMORY_FAULT
                          : "the stored station is malformed, or its trends were not loaded first";
    return status == STATUS_OK ? 0 : (int)library_refuse(status, why, fault);
}

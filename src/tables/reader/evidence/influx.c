/* Readings that come a line at a time (reader/evidence/logs.h).
 *
 *     weather,site=pier level=2.1,battery=87i 1772366400000000000
 *     harbour/level 2.1
 *     harbour/pier {"level": 2.1}
 *     2.1
 */
#include <stdlib.h>

#include "base/check.h"
#include "reader/evidence/logs.h"
#include "reader/field/meaning.h"
#include "text/scan.h"

enum { INFLUX_LINE_BYTES_MAX = 65536, INFLUX_MICROSECOND_DIGITS_MAX = 17 };

struct influx {
    struct logs_reader reader;
    uint64_t line;
    struct slice topic;
    struct named_row record;
    size_t used;
    uint8_t unescaped[INFLUX_LINE_BYTES_MAX];
};

/* Takes all before the first `end` that has no backslash before it and is not in a field's quotes. */
static struct slice influx_until(struct slice *rest, char end, bool has_quotes) {
    size_t at = 0;
    for (bool is_quoted = false; at < rest->bytes && (is_quoted || rest->data[at] != (uint8_t)end); at++) {
        if (rest->data[at] == '\\' && at + 1 < rest->bytes)
            at++;
        else if (has_quotes && rest->data[at] == '"')
            is_quoted = !is_quoted;
    }
    struct slice piece = slice_of(rest->data, at);
    at += at < rest->bytes;
    *rest = slice_of(rest->data + at, rest->bytes - at);
    return piece;
}

/* Each byte of a line comes here at most once. */
static struct slice influx_unescape(struct influx *influx, struct slice text) {
    size_t from = influx->used;
    CHECK(text.bytes <= sizeof influx->unescaped - from);
    for (size_t i = 0; i < text.bytes; i++) {
        i += text.data[i] == '\\' && i + 1 < text.bytes && scan_begins(slice_of(text.data + i + 1, 1), " ,=\"\\");
        influx->unescaped[influx->used++] = text.data[i];
    }
    return slice_of(influx->unescaped + from, influx->used - from);
}

static bool influx_is_number(struct slice text) {
    return (scan_only(text, SCAN_DIGITS "+-.eE") && scan_begins(text, SCAN_DIGITS "+-.") &&
            scan_before(text, SCAN_DIGITS).bytes < text.bytes && !scan_has(text, "..")) ||
           scan_is(text, "nan inf -inf");
}

/* A tag is never a reading, whatever it looks like. False if one is malformed. */
static bool influx_add_pairs(struct influx *influx, struct slice pairs, bool are_fields) {
    while (pairs.bytes > 0) {
        struct slice value = influx_until(&pairs, ',', are_fields), whole;
        struct slice key = influx_until(&value, '=', false);
        if (key.bytes == 0 || value.bytes == 0 || influx->record.count == CSV_FIELDS_MAX) return false;
        whole = value;
        if (are_fields && (scan_suffix(&whole, "i") || scan_suffix(&whole, "u")) && influx_is_number(whole))
            value = whole;
        bool is_text = value.bytes >= 2 && value.data[0] == '"' && value.data[value.bytes - 1] == '"';
        if (are_fields && !is_text && !influx_is_number(value) && !scan_is(value, "t f true false")) return false;
        key = influx_unescape(influx, key);
        named_row_add(&influx->record, key, influx_unescape(influx, is_text ? scan_unquote(value) : value),
                      !are_fields && influx_is_number(value) ? COLUMN_IGNORE : COLUMN_REMARK);
    }
    return true;
}

/* The length of a time tells its precision, as it does everywhere else. */
static bool influx_take_point(struct influx *influx, struct slice line) {
    struct slice tags = influx_until(&line, ' ', false);
    struct slice measurement = influx_until(&tags, ',', false);
    line = scan_trim(line);
    struct slice fields = influx_until(&line, ' ', true), time = scan_trim(line);
    if (measurement.bytes == 0 || fields.bytes == 0 || (time.bytes > 0 && !scan_only(time, SCAN_DIGITS)))
        return false;
    if (time.bytes > INFLUX_MICROSECOND_DIGITS_MAX) time.bytes -= 3;
    influx->record.form = "InfluxDB line protocol";
    named_row_add(&influx->record, slice_of_text("measurement"), influx_unescape(influx, measurement),
                  COLUMN_SUBJECT);
    named_row_add(&influx->record, slice_of_text("tags"), tags, COLUMN_SOURCE);
    named_row_add(&influx->record, slice_of_text("timestamp"), time, COLUMN_TIME);
    return influx_add_pairs(influx, tags, false) && influx_add_pairs(influx, fields, true);
}

static enum status influx_add_topic(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct influx *influx = context;
    influx->record = *record;
    influx->record.line = influx->line;
    influx->record.form = "MQTT messages";
    named_row_add(&influx->record, slice_of_text("topic"), influx->topic, COLUMN_REMARK);
    return influx->reader.visit(influx->reader.context, &influx->record, ret_blame);
}

/* STATUS_NOT_FOUND if it has none of the shapes. Only a number or JSON can be the first message. */
static enum status influx_take_line(struct influx *influx, struct slice line, bool is_first) {
    struct named_row *record = &influx->record;
    struct slice payload = line;
    if (line.bytes > INFLUX_LINE_BYTES_MAX) return STATUS_NOT_FOUND;
    record->line = influx->line;
    record->count = 0;
    influx->used = 0;
    influx->topic = scan_word(&payload);
    if (scan_begins(payload, "{") && scan_has(payload, "\":")) {
        enum status status = records_read(payload, slice_of(NULL, 0), influx_add_topic, influx, influx->reader.blame);
        if (status != STATUS_OK) influx->reader.blame->line = influx->line;
        return status;
    }
    if (!influx_take_point(influx, line)) {
        if (payload.bytes == 0) payload = influx->topic, influx->topic.bytes = 0;
        bool is_quad = scan_has(payload, ".") &&
                       memchr(payload.data, '.', payload.bytes) != memrchr(payload.data, '.', payload.bytes);
        bool is_topic = influx->topic.bytes == 0 ||
                        (!influx_is_number(influx->topic) &&
                         scan_before(influx->topic, ",;=").bytes == influx->topic.bytes && !scan_has(line, "\t"));
        if (!is_topic || is_quad || scan_has(payload, " ") ||
            (is_first && !influx_is_number(payload) && !(scan_has(influx->topic, "/") && meaning_abstains(payload))))
            return STATUS_NOT_FOUND;
        record->count = 0;
        record->form = influx->topic.bytes > 0 ? "MQTT messages" : "numbers";
        if (influx->topic.bytes > 0) named_row_add(record, slice_of_text("topic"), influx->topic, COLUMN_REMARK);
        named_row_add(record, slice_of_text("value"), payload, COLUMN_VALUE);
    }
    return influx->reader.visit(influx->reader.context, record, influx->reader.blame);
}

enum status logs_read_lines(struct slice text, struct logs_reader reader) {
    struct influx *influx = calloc(1, sizeof *influx);
    CHECK(influx != NULL);
    influx->reader = reader;
    enum status status = STATUS_OK;
    bool is_first = !reader.is_known;
    while (text.bytes > 0 && status == STATUS_OK) {
        struct slice line = scan_line(&text);
        influx->line++;
        if (line.bytes == 0 || scan_begins(line, "#")) continue;
        status = influx_take_line(influx, line, is_first);
        if (status == STATUS_NOT_FOUND && !is_first)
            status = blame_line(reader.blame, influx->line, STATUS_BAD_FORMAT,
                                "this is neither MEASUREMENT,TAG=A FIELD=1 TIME nor a number or JSON after a topic");
        is_first = false;
    }
    free(influx);
    return is_first ? STATUS_NOT_FOUND : status;
}

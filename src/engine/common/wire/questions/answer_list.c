#include "wire/questions/answer_list.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/line.h"

enum { ANSWER_RECORD_FIELDS = 3, ANSWER_ID_DIGITS = 2 * QUESTION_ID_BYTES };

/* An array of three whose first is the text "track". */
static const uint8_t track_present_start[] = {CBOR_ARRAY << 5 | 3, CBOR_TEXT << 5 | 5, 't', 'r', 'a', 'c', 'k'};
_Static_assert((int)TRACK_PRESENT_BYTES_MAX + 128 <= (int)LATER_BYTES_MAX, "it is a later field, beside the cases");

/* Rows. */

struct slice answer_name(const struct slice *hypotheses, uint32_t answer) {
    if (answer < TRACK_NONE) return hypotheses[answer];
    return slice_of_text(answer == TRACK_OUTAGE    ? TRUTH_OUTAGE_WORD
                         : answer == TRACK_UNKNOWN ? TRUTH_UNKNOWN_WORD
                                                   : "");
}

static struct slice answer_word(uint32_t value) {
    return value == TRACK_NONE ? slice_of_text("-") : answer_name(NULL, value);
}

static void answer_put_value(struct writer *writer, uint32_t value) {
    writer_put_u8(writer, '\t');
    if (value < TRACK_NONE)
        writer_put_decimal(writer, value);
    else
        writer_put(writer, answer_word(value).data, answer_word(value).bytes);
}

void answer_row_put(struct writer *writer, const struct answer_row *row) {
    char id[ANSWER_ID_DIGITS + 1];
    bytes_to_hex(row->question.bytes, QUESTION_ID_BYTES, id);
    writer_put(writer, id, ANSWER_ID_DIGITS);
    writer_put_u8(writer, '\t');
    writer_put_decimal(writer, row->number);
    answer_put_value(writer, row->verdict);
    answer_put_value(writer, row->answer);
    answer_put_value(writer, row->earlier);
    writer_put_u8(writer, '\t');
    writer_put_decimal(writer, row->time_s);
    writer_put_u8(writer, '\t');
    writer_put(writer, row->checkers.data, row->checkers.bytes);
}

static enum status answer_take_value(struct slice *line, uint32_t hypotheses_count, uint32_t *ret_value) {
    static const uint32_t others[] = {TRACK_NONE, TRACK_UNKNOWN, TRACK_OUTAGE};
    const struct slice text = line_take_until(line, '\t');
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        *ret_value = others[i];
        if (slice_equal(text, answer_word(others[i]))) return STATUS_OK;
    }
    return line_count(text, 0, hypotheses_count - 1, ret_value);
}

static enum status answer_read_id(struct slice text, struct question_id *ret_id) {
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] >= 'A' && text.data[i] <= 'F') return STATUS_NOT_CANONICAL;
    return bytes_from_hex(text, ret_id->bytes, QUESTION_ID_BYTES);
}

static bool answer_checkers_valid(struct slice names) {
    if (names.bytes == 0 || names.data[names.bytes - 1] == '\t') return false;
    for (uint32_t count = 0; names.bytes > 0; count++)
        if (count == MEMBERS_MAX || !field_name_valid(line_take_until(&names, '\t'))) return false;
    return true;
}

enum status answer_row_read(struct slice line, uint32_t hypotheses_count, struct answer_row *ret_row) {
    struct answer_row row;
    CHECK(hypotheses_count >= HYPOTHESES_MIN && hypotheses_count <= TRACK_HYPOTHESES_MAX);
    TRY(answer_read_id(line_take_until(&line, '\t'), &row.question));
    TRY(line_decimal(line_take_until(&line, '\t'), &row.number));
    TRY(answer_take_value(&line, hypotheses_count, &row.verdict));
    TRY(answer_take_value(&line, hypotheses_count, &row.answer));
    TRY(answer_take_value(&line, hypotheses_count, &row.earlier));
    TRY(line_decimal(line_take_until(&line, '\t'), &row.time_s));
    if (!answer_checkers_valid(line)) return STATUS_BAD_FORMAT;
    if (row.number == 0 || row.time_s > UINT64_MAX / 1000000 || row.verdict > TRACK_NONE) return STATUS_BAD_VALUE;
    if (row.answer == TRACK_NONE || row.answer == row.earlier) return STATUS_BAD_VALUE;
    row.checkers = line;
    *ret_row = row;
    return STATUS_OK;
}

/* Records. */

void answer_record_put(struct writer *writer, const struct answer_record *record) {
    jury_link_put(writer, RECORD_ANSWERS, ANSWER_RECORD_FIELDS, &record->link);
    cbor_put_uint(writer, record->before.number);
    field_put_hash(writer, &record->before.hash);
    cbor_put_bytes(writer, record->rows);
}

enum status answer_record_read(struct slice bytes, struct answer_record *ret_record) {
    struct reader reader = reader_of(bytes);
    TRY(jury_link_take(&reader, RECORD_ANSWERS, ANSWER_RECORD_FIELDS, &ret_record->link));
    TRY(field_take_u63(&reader, &ret_record->before.number));
    TRY(cbor_take_hash(&reader, &ret_record->before.hash));
    TRY(cbor_take_bytes(&reader, &ret_record->rows));
    const struct slice rows = ret_record->rows;
    return rows.bytes > 0 && rows.data[rows.bytes - 1] == '\n' ? reader_end(&reader) : STATUS_BAD_FORMAT;
}

/* The topic's record. */

void track_present_put(struct writer *writer, const struct track_terms *terms, const struct track_present *present) {
    CHECK(present->record.listed == present->answers.number);
    writer_put(writer, track_present_start, sizeof track_present_start);
    track_record_put(writer, terms, &present->record);
    field_put_hash(writer, &present->answers.hash);
}

enum status track_present_of(const struct record_topic *topic, struct track_present *ret_present) {
    struct reader reader = reader_of(topic->later.bytes);
    struct track_terms terms;
    struct slice start;
    if (!topic_is_tracked(&topic->terms) || reader_take(&reader, sizeof track_present_start, &start) != STATUS_OK ||
        !slice_equal(start, slice_of(track_present_start, sizeof track_present_start)))
        return STATUS_NOT_FOUND;
    TRY(track_record_take(&reader, 0, &terms, &ret_present->record));
    TRY(cbor_take_hash(&reader, &ret_present->answers.hash));
    ret_present->answers.number = ret_present->record.listed;
    const bool fits =
        ret_present->record.has_stakes && ret_present->record.hypotheses_count == topic->terms.hypotheses_count;
    return fits ? STATUS_OK : STATUS_BAD_VALUE;
}

#include "wire/juries/docket.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/juries/round.h"
#include "wire/line.h"

enum { DOCKET_ENTRY_FIELDS = 6, DOCKET_BALLOT_FIELDS = 3, DOCKET_CHECK_BYTES = 4 };

_Static_assert((int)DOCKET_ENTRY_BYTES_MAX <= (int)LATER_BYTES_MAX, "an entry is a later field");

/* Rows. */

struct docket_row docket_row_of(const struct record_belief *verdict) {
    bool is_decided = verdict->status == QUESTION_DECIDED;
    return (struct docket_row){.subject = verdict->about.subject,
                               .is_decided = is_decided,
                               .outcome = is_decided ? verdict->top : 0,
                               .odds = verdict->odds,
                               .is_tracked = record_belief_is_tracked(verdict),
                               .reason = verdict->reason,
                               .ballots = (uint32_t)verdict->items,
                               .heads = verdict->heads,
                               .one_in = verdict->terms.one_in,
                               .time_s = verdict->verdict_time_us / 1000000};
}

void docket_row_put(struct writer *writer, const struct docket_row *row) {
    const uint64_t numbers[] = {row->ballots, row->heads, row->one_in, row->time_s};
    writer_put(writer, row->subject.data, row->subject.bytes);
    writer_put_u8(writer, '\t');
    if (row->is_decided)
        writer_put_decimal(writer, row->outcome);
    else
        writer_put_u8(writer, '-');
    writer_put_u8(writer, '\t');
    if (row->is_tracked)
        writer_put_text(writer, track_reason_name(row->reason));
    else
        writer_put_decimal(writer, row->odds);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        writer_put_u8(writer, '\t');
        writer_put_decimal(writer, numbers[i]);
    }
}

static enum status docket_read_grounds(struct slice text, struct docket_row *row) {
    if (text.bytes > 0 && text.data[0] >= '0' && text.data[0] <= '9')
        return line_count(text, 0, UINT32_MAX, &row->odds);
    row->is_tracked = true;
    for (row->reason = REASON_NONE; row->reason < TRACK_REASONS; row->reason++)
        if (slice_equal(text, slice_of_text(track_reason_name(row->reason)))) return STATUS_OK;
    return STATUS_BAD_FORMAT;
}

enum status docket_row_read(struct slice line, struct docket_row *ret_row) {
    struct docket_row row = {.subject = line_take_until(&line, '\t')};
    struct slice outcome = line_take_until(&line, '\t');
    if (!field_text_valid(row.subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    row.is_decided = !slice_equal(outcome, slice_of_text("-"));
    if (row.is_decided) TRY(line_count(outcome, 0, HYPOTHESES_MAX - 1, &row.outcome));
    TRY(docket_read_grounds(line_take_until(&line, '\t'), &row));
    TRY(line_count(line_take_until(&line, '\t'), 1, MEMBERS_MAX, &row.ballots));
    TRY(line_count(line_take_until(&line, '\t'), row.ballots, MEMBERS_MAX, &row.heads));
    TRY(line_count(line_take_until(&line, '\t'), ONE_IN_MIN, ONE_IN_MAX, &row.one_in));
    TRY(line_decimal(line, &row.time_s));
    const bool has_grounds = row.is_tracked ? row.reason == REASON_NONE : row.odds >= row.one_in;
    if (row.time_s > UINT64_MAX / 1000000 || row.is_decided != has_grounds) return STATUS_BAD_VALUE;
    *ret_row = row;
    return STATUS_OK;
}

/* Positions. */

void docket_advance(struct docket_position *position, struct slice row) {
    struct sha256 sha;
    sha256_begin(&sha);
    sha256_add(&sha, position->hash.bytes, HASH_BYTES);
    sha256_add(&sha, row.data, row.bytes);
    sha256_end(&sha, &position->hash);
    position->number++;
}

const char *docket_position_text(const struct docket_position *position, char ret_text[DOCKET_POSITION_BYTES]) {
    struct writer writer = writer_of(ret_text, DOCKET_POSITION_BYTES);
    writer_put_decimal(&writer, position->number);
    if (position->number > 0) writer_put_u8(&writer, '-');
    bytes_to_hex(position->hash.bytes, position->number > 0 ? DOCKET_CHECK_BYTES : 0, ret_text + writer.bytes);
    return ret_text;
}

enum status docket_position_number(struct slice text, uint64_t *ret_number) {
    uint8_t check[DOCKET_CHECK_BYTES];
    struct slice rest = text, number = line_take_until(&rest, '-');
    if (number.bytes < text.bytes) TRY(bytes_from_hex(rest, check, sizeof check));
    return line_decimal(number, ret_number);
}

bool docket_position_is(const struct docket_position *position, struct slice text) {
    char own[DOCKET_POSITION_BYTES];
    struct slice whole = slice_of_text(docket_position_text(position, own)), rest = whole;
    return slice_equal(text, whole) || slice_equal(text, line_take_until(&rest, '-'));
}

/* Entries. */

void docket_entry_put(struct writer *writer, const struct docket_entry *entry) {
    cbor_put_array(writer, DOCKET_ENTRY_FIELDS);
    cbor_put_uint(writer, entry->before.number + 1);
    cbor_put_uint(writer, entry->decided);
    field_put_hash(writer, &entry->before.hash);
    cbor_put_uint(writer, entry->previous_leaf);
    cbor_put_uint(writer, entry->skip_leaf);
    cbor_put_array(writer, entry->ballots_count);
    for (uint32_t i = 0; i < entry->ballots_count; i++) {
        cbor_put_array(writer, DOCKET_BALLOT_FIELDS);
        cbor_put_uint(writer, entry->ballots[i].member);
        cbor_put_int(writer, entry->ballots[i].vote);
        cbor_put_uint(writer, entry->ballots[i].odds);
    }
}

static enum status docket_take_ballot(struct reader *reader, uint32_t hypotheses_count,
                                      struct docket_ballot *ret_ballot) {
    int64_t vote;
    TRY(cbor_take_array_exactly(reader, DOCKET_BALLOT_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &ret_ballot->member));
    TRY(cbor_take_int(reader, &vote));
    if (vote < BALLOT_ABSTAINS || vote >= hypotheses_count) return STATUS_BAD_VALUE;
    ret_ballot->vote = (int32_t)vote;
    return field_take_u32(reader, UINT32_MAX, &ret_ballot->odds);
}

enum status docket_entry_of(const struct record_belief *verdict, struct docket_entry *ret_entry) {
    struct reader reader = reader_of(verdict->later.bytes);
    uint64_t number;
    if (!record_belief_is_case(verdict) || !verdict->is_closed || verdict->later.count == 0) return STATUS_BAD_TYPE;
    TRY(cbor_take_array_exactly(&reader, DOCKET_ENTRY_FIELDS));
    TRY(cbor_take_uint(&reader, &number));
    TRY(cbor_take_uint(&reader, &ret_entry->decided));
    if (number == 0 || ret_entry->decided > number) return STATUS_BAD_VALUE;
    ret_entry->before.number = number - 1;
    TRY(cbor_take_hash(&reader, &ret_entry->before.hash));
    TRY(cbor_take_uint(&reader, &ret_entry->previous_leaf));
    TRY(cbor_take_uint(&reader, &ret_entry->skip_leaf));
    TRY(field_take_count(&reader, MEMBERS_MAX, &ret_entry->ballots_count));
    for (uint32_t i = 0; i < ret_entry->ballots_count; i++) {
        TRY(docket_take_ballot(&reader, verdict->hypotheses_count, &ret_entry->ballots[i]));
        if (i > 0 && ret_entry->ballots[i].member <= ret_entry->ballots[i - 1].member) return STATUS_NOT_CANONICAL;
    }
    return STATUS_OK;
}

struct docket_position docket_position_after(const struct docket_entry *entry, const struct record_belief *verdict) {
    uint8_t line[DOCKET_ROW_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    struct docket_position position = entry->before;
    const struct docket_row row = docket_row_of(verdict);
    docket_row_put(&writer, &row);
    CHECK(writer_status(&writer) == STATUS_OK);
    docket_advance(&position, writer_slice(&writer));
    return position;
}

#include "wire/juries/group_check.h"

#include "wire/field.h"
#include "wire/line.h"
#include "wire/log_piece.h"

enum { GROUP_CHECK_FIELDS = 20, CHECK_MEMBER_FIELDS = 6, CHECK_SUMMARY_FIELDS = 13, CHECK_SCORE_FIELDS = 3 };

_Static_assert((int)GROUP_CHECK_BYTES_MAX <= (int)LEAF_BYTES_MAX, "a record is a leaf");
_Static_assert((int)CHECK_SAMPLE_MAX <= (int)CHECK_VALUE_BYTES_MAX && 128 + 11 * MEMBERS_MAX <= CHECK_VALUE_BYTES_MAX,
               "answers and summaries fit an item");

const char *check_stage_name(enum check_stage stage) {
    static const char *const names[] = {"committing", "revealing", "drawing", "answering",
                                        "certifying", "final",     "lapsed"};
    return names[stage];
}

uint32_t group_check_find(const struct group_check *check, uint32_t place) {
    uint32_t i = 0;
    while (i < check->members_count && check->members[i].place != place) i++;
    return i;
}

/* Answers and summaries. */

enum status check_answers_valid(const struct group_check *check, struct slice answers) {
    if (answers.bytes != check->size) return STATUS_BAD_VALUE;
    for (size_t i = 0; i < answers.bytes; i++)
        if (answers.data[i] >= check->classes_count && (answers.data[i] != UINT8_MAX || check->is_by_class))
            return STATUS_BAD_VALUE;
    return STATUS_OK;
}

void check_summary_put(struct writer *writer, const struct group_check *check, const struct check_summary *summary) {
    const struct check_immediate *immediate = &summary->immediate;
    const uint64_t numbers[] = {summary->oldest_s, summary->newest_s,  summary->decided,  summary->wrong_at_most,
                                immediate->one_in, immediate->decided, immediate->wrong,  immediate->blank,
                                immediate->low,    immediate->high,    immediate->finding};
    cbor_put_array(writer, CHECK_SUMMARY_FIELDS);
    field_put_hash(writer, &summary->digest);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) cbor_put_uint(writer, numbers[i]);
    cbor_put_array(writer, (uint64_t)CHECK_SCORE_FIELDS * check->members_count);
    for (uint32_t i = 0; i < check->members_count; i++) {
        cbor_put_uint(writer, summary->scores[i].weight);
        cbor_put_uint(writer, summary->scores[i].votes);
        cbor_put_uint(writer, summary->scores[i].right);
    }
}

static enum status check_immediate_take(struct reader *reader, uint32_t size, struct check_immediate *immediate) {
    uint32_t finding;
    TRY(field_take_u32(reader, ONE_IN_MAX, &immediate->one_in));
    TRY(field_take_u32(reader, size, &immediate->decided));
    TRY(field_take_u32(reader, immediate->decided, &immediate->wrong));
    TRY(field_take_u32(reader, immediate->decided - immediate->wrong, &immediate->blank));
    TRY(field_take_u32(reader, CHECK_ONE, &immediate->low));
    TRY(field_take_u32(reader, CHECK_ONE, &immediate->high));
    TRY(field_take_u32(reader, FINDING_KEPT, &finding));
    immediate->finding = (enum check_finding)finding;
    return finding >= FINDING_BROKEN && immediate->one_in >= ONE_IN_MIN ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status check_summary_take(struct reader *reader, const struct group_check *check,
                               struct check_summary *ret_summary) {
    TRY(cbor_take_array_exactly(reader, CHECK_SUMMARY_FIELDS));
    TRY(cbor_take_hash(reader, &ret_summary->digest));
    TRY(cbor_take_uint_max(reader, check->opened_us / 1000000, &ret_summary->oldest_s));
    TRY(cbor_take_uint_max(reader, check->opened_us / 1000000, &ret_summary->newest_s));
    TRY(field_take_u32(reader, group_check_cases(check) - check->size, &ret_summary->decided));
    TRY(field_take_u32(reader, ret_summary->decided, &ret_summary->wrong_at_most));
    TRY(check_immediate_take(reader, check->size, &ret_summary->immediate));
    TRY(cbor_take_array_exactly(reader, (uint64_t)CHECK_SCORE_FIELDS * check->members_count));
    for (struct check_score *score = ret_summary->scores; score < ret_summary->scores + check->members_count;
         score++) {
        TRY(field_take_u32(reader, UINT32_MAX, &score->weight));
        TRY(field_take_u32(reader, check->size, &score->votes));
        TRY(field_take_u32(reader, score->votes, &score->right));
    }
    return STATUS_OK;
}

/* Records. */

static void group_check_put_cases(struct writer *writer, const struct group_check *check) {
    cbor_put_array(writer, check->classes_count);
    for (uint32_t c = 0; c < check->classes_count; c++) cbor_put_text(writer, slice_of_text(check->classes[c]));
    cbor_put_uint(writer, check->one_in);
    cbor_put_uint(writer, check->is_by_class);
    cbor_put_uint(writer, check->size);
    cbor_put_uint(writer, check->after.number);
    field_put_hash(writer, &check->after.hash);
    cbor_put_uint(writer, check->until.at.number);
    field_put_hash(writer, &check->until.at.hash);
    cbor_put_uint(writer, check->until.leaf);
    cbor_put_uint(writer, check->skipped);
    cbor_put_uint(writer, check->left_out);
}

static void group_check_put_members(struct writer *writer, const struct group_check *check) {
    cbor_put_array(writer, check->members_count);
    for (const struct check_member *one = check->members; one < check->members + check->members_count; one++) {
        cbor_put_array(writer, CHECK_MEMBER_FIELDS);
        cbor_put_uint(writer, one->place);
        cbor_put_text(writer, slice_of_text(one->name));
        cbor_put_uint(writer, one->since_height);
        cbor_put_uint(writer, one->is_guilty);
        cbor_put_uint(writer, one->part);
        field_put_hash(writer, &one->said);
    }
    cbor_put_uint(writer, check->checker);
}

void group_check_put(struct writer *writer, const struct group_check *check) {
    jury_link_put(writer, RECORD_SPOT_CHECK, GROUP_CHECK_FIELDS, &check->link);
    group_check_put_cases(writer, check);
    group_check_put_members(writer, check);
    field_put_hash(writer, &check->nonce);
    field_put_hash(writer, &check->block);
    cbor_put_uint(writer, check->opened_us);
    cbor_put_uint(writer, check->ended_us);
    cbor_put_uint(writer, check->stage);
    if (check->has_answers)
        cbor_put_bytes(writer, slice_of(check->answers, check->size));
    else
        cbor_put_null(writer);
    if (check->stage == CHECK_FINAL)
        check_summary_put(writer, check, &check->summary);
    else
        cbor_put_null(writer);
}

static enum status group_check_take_terms(struct reader *reader, struct group_check *check) {
    TRY(field_take_count(reader, HYPOTHESES_MAX, &check->classes_count));
    for (uint32_t c = 0; c < check->classes_count; c++)
        TRY(field_copy_text(reader, sizeof check->classes[c], check->classes[c]));
    TRY(field_take_u32(reader, CHECK_ONE_IN_MAX, &check->one_in));
    TRY(field_take_flag(reader, &check->is_by_class));
    TRY(field_take_u32(reader, CHECK_SAMPLE_MAX, &check->size));
    if (check->classes_count < HYPOTHESES_MIN || check->one_in < ONE_IN_MIN) return STATUS_BAD_VALUE;
    return check->size >= check_sample_least(check->one_in) ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status group_check_take_range(struct reader *reader, struct group_check *check) {
    TRY(field_take_u63(reader, &check->after.number));
    TRY(cbor_take_hash(reader, &check->after.hash));
    TRY(cbor_take_uint_max(reader, check->after.number + CHECK_CASES_MAX, &check->until.at.number));
    TRY(cbor_take_hash(reader, &check->until.at.hash));
    TRY(field_take_u63(reader, &check->until.leaf));
    TRY(field_take_u63(reader, &check->skipped));
    TRY(field_take_u63(reader, &check->left_out));
    return check->until.at.number >= check->after.number + check->size ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status group_check_take_member(struct reader *reader, struct check_member *one) {
    uint32_t part;
    TRY(cbor_take_array_exactly(reader, CHECK_MEMBER_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &one->place));
    TRY(field_copy_text(reader, sizeof one->name, one->name));
    if (!field_name_valid(slice_of_text(one->name))) return STATUS_BAD_FORMAT;
    TRY(field_take_u63(reader, &one->since_height));
    TRY(field_take_flag(reader, &one->is_guilty));
    TRY(field_take_u32(reader, PART_REVEALED, &part));
    one->part = (enum check_part)part;
    return cbor_take_hash(reader, &one->said);
}

static enum status group_check_take_members(struct reader *reader, struct group_check *check) {
    TRY(field_take_count(reader, MEMBERS_MAX, &check->members_count));
    if (check->members_count == 0) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < check->members_count; i++) {
        TRY(group_check_take_member(reader, &check->members[i]));
        if (i > 0 && check->members[i].place <= check->members[i - 1].place) return STATUS_NOT_CANONICAL;
    }
    return field_take_u32(reader, check->members_count - 1, &check->checker);
}

static enum status group_check_take_result(struct reader *reader, struct group_check *check) {
    struct slice answers;
    check->has_answers = !cbor_next_is_null(reader);
    if (check->stage != CHECK_LAPSED && (check->has_answers != (check->stage >= CHECK_CERTIFYING) ||
                                         group_check_is_drawn(check) != (check->stage >= CHECK_ANSWERING)))
        return STATUS_BAD_VALUE;
    if (check->has_answers) {
        TRY(cbor_take_bytes(reader, &answers));
        TRY(check_answers_valid(check, answers));
        memcpy(check->answers, answers.data, answers.bytes);
    } else {
        TRY(cbor_take_null(reader));
    }
    return check->stage == CHECK_FINAL ? check_summary_take(reader, check, &check->summary) : cbor_take_null(reader);
}

enum status group_check_take(struct reader *reader, struct group_check *ret_check) {
    uint32_t stage;
    TRY(jury_link_take(reader, RECORD_SPOT_CHECK, GROUP_CHECK_FIELDS, &ret_check->link));
    TRY(group_check_take_terms(reader, ret_check));
    TRY(group_check_take_range(reader, ret_check));
    TRY(group_check_take_members(reader, ret_check));
    TRY(cbor_take_hash(reader, &ret_check->nonce));
    TRY(cbor_take_hash(reader, &ret_check->block));
    TRY(cbor_take_uint(reader, &ret_check->opened_us));
    TRY(cbor_take_uint(reader, &ret_check->ended_us));
    TRY(field_take_u32(reader, CHECK_LAPSED, &stage));
    ret_check->stage = (enum check_stage)stage;
    ret_check->is_strict = ret_check->withholds = false;
    return group_check_take_result(reader, ret_check);
}

bool group_check_is_record(struct slice leaf) {
    struct reader reader = reader_of(leaf);
    struct jury_link link;
    return jury_link_take(&reader, RECORD_SPOT_CHECK, GROUP_CHECK_FIELDS, &link) == STATUS_OK;
}

enum status group_check_read(struct slice bytes, struct group_check *ret_check) {
    struct reader reader = reader_of(bytes);
    TRY(group_check_take(&reader, ret_check));
    return reader_end(&reader);
}

/* The draw. */

static void group_check_add_secret(struct sha256 *sha, uint32_t place, const uint8_t secret[HASH_BYTES]) {
    sha256_add(sha, &(uint8_t){(uint8_t)place}, 1);
    sha256_add(sha, secret, HASH_BYTES);
}

struct hash check_commitment(uint32_t place, const uint8_t secret[HASH_BYTES]) {
    static const char prefix[] = "credimus/spot-commitment/1";
    struct sha256 sha;
    struct hash commitment;
    sha256_begin(&sha);
    sha256_add(&sha, prefix, sizeof prefix - 1);
    group_check_add_secret(&sha, place, secret);
    sha256_end(&sha, &commitment);
    return commitment;
}

struct hash group_check_seed(const struct group_check *check) {
    static const char prefix[] = "credimus/spot-seed/1";
    struct sha256 sha;
    struct hash seed;
    sha256_begin(&sha);
    sha256_add(&sha, prefix, sizeof prefix - 1);
    for (const struct check_member *one = check->members; one < check->members + check->members_count; one++)
        if (one->part == PART_REVEALED) group_check_add_secret(&sha, one->place, one->said.bytes);
    sha256_end(&sha, &seed);
    return seed;
}

struct hash group_check_tag(const struct group_check *check, enum check_step step) {
    if (step == CHECK_ABANDON) return check->nonce;
    return step < CHECK_ANSWER ? check->block : group_check_seed(check);
}

struct item group_check_item(const struct group_check *check, enum check_step step, struct slice value) {
    return (struct item){.kind = ITEM_CHECK,
                         .check = {.topic = slice_of_text(check->link.topic),
                                   .jury = check->link.jury,
                                   .number = check->link.number,
                                   .step = step,
                                   .tag = group_check_tag(check, step),
                                   .value = value}};
}

/* Rows. */

const char *check_row_status(const struct check_row *row) {
    return row->is_checked ? "checked" : row->outcome >= 0 ? "decided" : "undecided";
}

static void check_row_put_number(struct writer *writer, uint64_t number) {
    writer_put_u8(writer, '\t');
    writer_put_decimal(writer, number);
}

void check_row_put(struct writer *writer, const struct check_row *row) {
    writer_put_text(writer, "row ");
    writer_put(writer, row->subject.data, row->subject.bytes);
    check_row_put_number(writer, row->number);
    writer_put_u8(writer, '\t');
    writer_put_text(writer, check_row_status(row));
    if (row->outcome >= 0)
        check_row_put_number(writer, (uint64_t)row->outcome);
    else
        writer_put_text(writer, "\t-");
    check_row_put_number(writer, row->odds);
    check_row_put_number(writer, row->ballots);
    writer_put_u8(writer, '\n');
}

enum status check_row_take(struct slice *rest, struct check_row *ret_row) {
    struct slice line;
    uint32_t index = 0;
    TRY(line_take_value(rest, "row", &line));
    ret_row->subject = line_take_until(&line, '\t');
    if (!field_text_valid(ret_row->subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    TRY(line_decimal(line_take_until(&line, '\t'), &ret_row->number));
    const struct slice status = line_take_until(&line, '\t'), outcome = line_take_until(&line, '\t');
    const bool has_outcome = !slice_equal(outcome, slice_of_text("-"));
    if (has_outcome) TRY(line_count(outcome, 0, HYPOTHESES_MAX - 1, &index));
    ret_row->outcome = has_outcome ? (int32_t)index : -1;
    ret_row->is_checked = slice_equal(status, slice_of_text("checked"));
    if (!slice_equal(status, slice_of_text(check_row_status(ret_row)))) return STATUS_BAD_FORMAT;
    TRY(line_count(line_take_until(&line, '\t'), 0, UINT32_MAX, &ret_row->odds));
    return line_count(line, 0, MEMBERS_MAX, &ret_row->ballots);
}

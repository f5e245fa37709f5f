/* Records: encode and decode the leaves of the log and of the state trees (docs/clients/formats.md).
 *
 * Invariant: the first number of a record names its kind, all kinds differ, and headers carry a tag instead; so no
 * leaf of one kind can be shown as a leaf of another. */
#include "wire/record.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "wire/field.h"

enum {
    BELIEF_FIELDS = 19, /* plus an optional one (wire/about.h) */
    BELIEF_TERMS_FIELDS = 24,
    BELIEF_CASE_FIELDS = 2,
    ABOUT_FIELDS = 3,
    STANDING_FIELDS = 4,
    NUMBER_FIELDS = 5,
    STATE_FIELDS = 7,
    STATE_TOPICS_FIELDS = 10,
    MEMBER_FIELDS = 10,
    SUSPICION_FIELDS = 6,
    PARAMETERS_FIELDS = 5,
    SNAPSHOT_FIELDS = 3,
    PROOF_RECORD_FIELDS = 2,
    WEIGHT_MAX = 65536,
    RATIO_MAX = 81920, /* five quarters */
};

/* Beliefs. */

static bool interval_valid(const struct record_interval *interval) {
    return interval->members <= MEMBERS_MAX && interval->low <= interval->high;
}

static bool texts_valid(const struct record_belief *belief) {
    if (!field_text_valid(belief->title, TITLE_BYTES_MAX)) return false;
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) {
        if (!field_text_valid(belief->hypotheses[i], HYPOTHESIS_BYTES_MAX)) return false;
    }
    return field_texts_distinct(belief->hypotheses, belief->hypotheses_count);
}

/* The top is the reference: its own log-odds are 0 and nobody's are above. */
static bool log_odds_valid(const struct record_belief *belief) {
    if (belief->about.is_number) return belief->top == 0;
    if (belief->top >= belief->hypotheses_count || belief->log_odds[belief->top] != 0) return false;
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) {
        if (belief->log_odds[i] > 0) return false;
    }
    return true;
}

static bool record_opening_valid(const struct record_belief *belief) {
    bool is_state = belief->opening == OPENING_NONE || belief->opening == OPENING_ORDINARY;
    return is_state || belief->opening < belief->hypotheses_count;
}

static bool value_valid(int64_t value) { return value >= -VALUE_MAX && value <= VALUE_MAX; }

static bool number_valid(const struct record_belief *belief) {
    if (belief->observed_us > 0 && !(belief->about.is_number && belief->has_terms)) return false;
    if (!belief->about.is_number) return belief->tolerance == 0 && belief->value == 0 && belief->verdict == 0;
    if (belief->status != QUESTION_DECIDED && belief->verdict != 0) return false;
    return belief->tolerance > 0 && value_valid(belief->value) && value_valid(belief->verdict);
}

static enum status record_purpose_valid(const struct record_belief *belief) {
    TRY(about_valid(&belief->about));
    bool is_standing = belief->about.lifetime_us > 0;
    if ((belief->mode == MODE_NUMBER) != belief->about.is_number || !number_valid(belief)) return STATUS_BAD_VALUE;
    if (!is_standing && (belief->is_closed || belief->verdict_height > 0 || belief->verdict_time_us > 0))
        return STATUS_BAD_VALUE;
    if (is_standing && !belief->is_closed && belief->status == QUESTION_UNDECIDED) return STATUS_BAD_VALUE;
    if (is_standing && belief->is_closed && belief->status == QUESTION_OPEN) return STATUS_BAD_VALUE;
    return belief->verdict_height <= belief->height ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status record_terms_valid(const struct record_belief *belief) {
    bool has_topic = belief->topic.bytes > 0;
    if (has_topic && (!topic_name_valid(belief->topic) || belief->about.subject.bytes == 0)) return STATUS_BAD_FORMAT;
    if (belief->is_disputed && (!has_topic || belief->status != QUESTION_OPEN)) return STATUS_BAD_VALUE;
    return belief->support <= MEMBERS_MAX ? terms_valid(&belief->terms, belief->mode, belief->hypotheses_count)
                                          : STATUS_BAD_VALUE;
}

/* A verdict without its lead would claim the promise falsely. */
static enum status record_promise_valid(const struct record_belief *belief) {
    struct reader reader = reader_of(belief->later.bytes);
    struct promise promise;
    if (!belief->has_terms || belief->later.count == 0) return STATUS_BAD_VALUE;
    if (belief->about.lifetime_us > 0 || belief->family.bytes > 0 || belief->topic.bytes > 0) return STATUS_BAD_VALUE;
    TRY(promise_take(&reader, belief->hypotheses_count, &promise));
    if (belief->status == QUESTION_DECIDED && promise.lead < belief->terms.decide_at) return STATUS_BAD_VALUE;
    return promise.rival != belief->top ? STATUS_OK : STATUS_BAD_VALUE;
}

bool record_case_valid(const struct record_belief *belief) {
    if (belief->topic.bytes == 0 || belief->about.lifetime_us == 0 || belief->flip_margin > 0 || belief->support > 0)
        return false;
    if (belief->heads > MEMBERS_MAX || belief->items > belief->heads || belief->contributors > belief->items)
        return false;
    for (uint32_t i = 0; i < belief->hypotheses_count; i++)
        if (belief->log_odds[i] != 0) return false;
    if (belief->is_closed ? belief->items == 0 : belief->heads > 0 || belief->odds > 0) return false;
    if (!record_belief_is_tracked(belief))
        return (belief->status == QUESTION_DECIDED) == (belief->odds >= belief->terms.one_in);
    if (belief->hypotheses_count > TRACK_HYPOTHESES_MAX || belief->reason >= TRACK_REASONS) return false;
    if (belief->status != QUESTION_DECIDED && belief->top > 0) return false;
    return (belief->status == QUESTION_UNDECIDED) == (belief->reason != REASON_NONE);
}

enum status record_track_of(const struct record_belief *verdict, struct track_terms *ret_terms,
                            struct track_record *ret_record) {
    struct reader reader = reader_of(verdict->later.bytes);
    struct later_fields entry;
    if (!record_belief_is_tracked(verdict) || !verdict->is_closed || verdict->later.count < 2) return STATUS_BAD_TYPE;
    TRY(later_take(&reader, 1, &entry));
    TRY(track_record_take(&reader, verdict->heads, ret_terms, ret_record));
    const bool is_earlier =
        ret_record->since_height <= verdict->verdict_height && ret_record->since_us <= verdict->verdict_time_us;
    return is_earlier && ret_record->hypotheses_count == verdict->hypotheses_count ? STATUS_OK : STATUS_BAD_VALUE;
}

bool record_promise(const struct record_belief *belief, struct promise *ret_promise) {
    struct reader reader = reader_of(belief->later.bytes);
    if (!mode_is_trimmed(belief->mode)) return false;
    MUST(promise_take(&reader, belief->hypotheses_count, ret_promise));
    return true;
}

bool record_is_ownerless(const struct record_belief *belief) {
    struct reader reader = reader_of(belief->later.bytes);
    struct promise promise;
    uint64_t mark = 0;
    if (!mode_is_trimmed(belief->mode) || belief->later.count < 2) return false;
    MUST(promise_take(&reader, belief->hypotheses_count, &promise));
    return cbor_take_uint(&reader, &mark) == STATUS_OK && mark == PROMISE_OWNERLESS;
}

bool record_is_first_askers(const struct record_belief *belief) {
    return belief->about.subject.bytes > 0 && belief->topic.bytes == 0 && !record_is_ownerless(belief);
}

uint32_t record_capped(const struct record_belief *belief) {
    struct reader reader = reader_of(belief->later.bytes);
    uint32_t count;
    if (belief->mode != MODE_POOL || belief->topic.bytes > 0 || belief->later.count == 0) return 0;
    return field_take_u32(&reader, belief->contributors, &count) == STATUS_OK ? count : 0;
}

/* A promise and its mark, or else the count of capped members. */
static uint32_t record_fields_before_end_time(const struct record_belief *belief) {
    return mode_is_trimmed(belief->mode) ? 2 : 1;
}

uint64_t record_verdict_time_us(const struct record_belief *belief) {
    struct reader reader = reader_of(belief->later.bytes);
    const uint32_t before = record_fields_before_end_time(belief);
    struct later_fields skipped;
    uint64_t time_us;
    if (belief->about.lifetime_us > 0) return belief->verdict_time_us;
    if (belief->topic.bytes > 0 || belief->status == QUESTION_OPEN || belief->later.count <= before) return 0;
    MUST(later_take(&reader, before, &skipped));
    return cbor_take_uint(&reader, &time_us) == STATUS_OK ? time_us : 0;
}

void record_add_end_time(struct record_belief *belief, uint64_t time_us, uint8_t *room) {
    struct writer writer = writer_of(room, belief->later.bytes.bytes + RECORD_END_TIME_BYTES);
    const uint32_t before = record_fields_before_end_time(belief);
    CHECK(belief->has_terms && belief->later.count <= before && belief->later.count + 1 >= before);
    later_put(&writer, &belief->later);
    if (belief->later.count < before) cbor_put_uint(&writer, 0);
    cbor_put_uint(&writer, time_us);
    belief->later = (struct later_fields){before + 1, writer_slice(&writer)};
}

static enum status belief_valid(const struct record_belief *belief) {
    if (belief->about.is_number ? belief->hypotheses_count > 0 : belief->hypotheses_count < HYPOTHESES_MIN)
        return STATUS_BAD_VALUE;
    if (belief->hypotheses_count > HYPOTHESES_MAX) return STATUS_TOO_MANY;
    if (!texts_valid(belief)) return STATUS_BAD_FORMAT;
    if (record_belief_is_tracked(belief) ? !belief->has_terms : !mode_is_known(belief->mode)) return STATUS_BAD_VALUE;
    if (belief->status > QUESTION_UNDECIDED) return STATUS_BAD_VALUE;
    TRY(record_purpose_valid(belief));
    if (!log_odds_valid(belief)) return STATUS_BAD_VALUE;
    if (belief->contributors > MEMBERS_MAX || belief->flip_margin > MEMBERS_MAX) return STATUS_BAD_VALUE;
    if (!interval_valid(&belief->live) || !interval_valid(&belief->safe)) return STATUS_BAD_VALUE;
    if (belief->family.bytes > 0 && !field_text_valid(belief->family, FAMILY_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (!record_opening_valid(belief)) return STATUS_BAD_VALUE;
    if (belief->has_terms) TRY(record_terms_valid(belief));
    if (mode_is_trimmed(belief->mode)) TRY(record_promise_valid(belief));
    if (record_belief_is_case(belief) && !record_case_valid(belief)) return STATUS_BAD_VALUE;
    return threshold_check(belief->threshold);
}

struct slice record_outcome(const struct record_belief *belief, uint8_t value[ABOUT_VALUE_BYTES_MAX]) {
    struct writer writer = writer_of(value, ABOUT_VALUE_BYTES_MAX);
    if (!belief->about.is_number) return belief->hypotheses[belief->top];
    about_put_value(&writer, &belief->about, belief->status == QUESTION_DECIDED ? belief->verdict : belief->value);
    return writer_slice(&writer);
}

static void record_put_interval(struct writer *writer, const struct record_interval *interval) {
    cbor_put_array(writer, 3);
    cbor_put_uint(writer, interval->members);
    cbor_put_int(writer, interval->low);
    cbor_put_int(writer, interval->high);
}

/* The commitment, the revealed value (null: not yet; -1: ordinary; otherwise the true hypothesis) and the family. */
static void record_put_purpose(struct writer *writer, const struct record_belief *belief) {
    field_put_hash(writer, &belief->commitment);
    if (belief->opening == OPENING_NONE) {
        cbor_put_null(writer);
    } else {
        cbor_put_int(writer, belief->opening == OPENING_ORDINARY ? -1 : (int64_t)belief->opening);
    }
    field_put_optional_text(writer, belief->family);
}

static void record_put_standing(struct writer *writer, const struct record_belief *belief) {
    if (belief->about.lifetime_us == 0) {
        cbor_put_null(writer);
        return;
    }
    cbor_put_array(writer, STANDING_FIELDS);
    cbor_put_uint(writer, belief->about.lifetime_us);
    cbor_put_uint(writer, belief->is_closed ? 1 : 0);
    cbor_put_uint(writer, belief->verdict_height);
    cbor_put_uint(writer, belief->verdict_time_us);
}

static void record_put_number(struct writer *writer, const struct record_belief *belief) {
    if (!belief->about.is_number) {
        cbor_put_null(writer);
        return;
    }
    cbor_put_array(writer, NUMBER_FIELDS + (belief->observed_us > 0));
    about_put_measure(writer, &belief->about);
    cbor_put_int(writer, belief->tolerance);
    cbor_put_int(writer, belief->value);
    cbor_put_int(writer, belief->verdict);
    if (belief->observed_us > 0) cbor_put_uint(writer, belief->observed_us);
}

void record_case_put(struct writer *writer, const struct record_belief *belief) {
    cbor_put_uint(writer, record_belief_is_tracked(belief) ? belief->reason : belief->odds);
    cbor_put_uint(writer, belief->heads);
}

enum status record_case_take(struct reader *reader, struct record_belief *belief) {
    const bool is_tracked = record_belief_is_tracked(belief);
    uint32_t reason = REASON_NONE;
    TRY(field_take_u32(reader, is_tracked ? TRACK_REASONS - 1 : UINT32_MAX, is_tracked ? &reason : &belief->odds));
    belief->reason = (enum track_reason)reason;
    return field_take_u32(reader, MEMBERS_MAX, &belief->heads);
}

static void record_put_terms(struct writer *writer, const struct record_belief *belief) {
    terms_put(writer, &belief->terms, belief->hypotheses_count);
    cbor_put_uint(writer, belief->support);
    field_put_optional_text(writer, belief->topic);
    cbor_put_uint(writer, belief->is_disputed ? 1 : 0);
    if (record_belief_is_case(belief)) record_case_put(writer, belief);
    later_put(writer, &belief->later);
}

static uint32_t record_belief_fields(const struct record_belief *belief) {
    if (record_belief_is_case(belief)) return BELIEF_TERMS_FIELDS + BELIEF_CASE_FIELDS + belief->later.count;
    if (belief->has_terms) return BELIEF_TERMS_FIELDS + belief->later.count;
    return BELIEF_FIELDS + !about_is_plain(&belief->about);
}

static void record_put_through_title(struct writer *writer, enum record_kind kind,
                                     const struct record_belief *belief) {
    field_put_kind(writer, record_belief_fields(belief), kind);
    cbor_put_bytes(writer, slice_of(belief->question.bytes, QUESTION_ID_BYTES));
    cbor_put_text(writer, belief->title);
}

static void record_put_until_subject(struct writer *writer, const struct record_belief *belief) {
    cbor_put_array(writer, belief->hypotheses_count);
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) cbor_put_text(writer, belief->hypotheses[i]);
    cbor_put_uint(writer, belief->mode);
    cbor_put_uint(writer, belief->status);
    cbor_put_uint(writer, belief->top);
    cbor_put_array(writer, belief->hypotheses_count);
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) cbor_put_int(writer, belief->log_odds[i]);
    cbor_put_uint(writer, belief->contributors);
    cbor_put_uint(writer, belief->items);
    cbor_put_uint(writer, belief->flip_margin);
    cbor_put_uint(writer, belief->margin_exact ? 1 : 0);
    record_put_interval(writer, &belief->live);
    record_put_interval(writer, &belief->safe);
    cbor_put_array(writer, 2);
    field_put_threshold(writer, belief->threshold);
    cbor_put_uint(writer, belief->height);
    record_put_purpose(writer, belief);
    if (record_belief_fields(belief) > BELIEF_FIELDS) cbor_put_array(writer, ABOUT_FIELDS);
}

static void record_put_after_subject(struct writer *writer, const struct record_belief *belief) {
    record_put_standing(writer, belief);
    record_put_number(writer, belief);
    if (belief->has_terms) record_put_terms(writer, belief);
}

void record_belief_put(struct writer *writer, enum record_kind kind, const struct record_belief *belief) {
    CHECK(kind == RECORD_VERDICT || kind == RECORD_QUESTION);
    CHECK(belief_valid(belief) == STATUS_OK);
    record_put_through_title(writer, kind, belief);
    record_put_until_subject(writer, belief);
    if (record_belief_fields(belief) == BELIEF_FIELDS) return;
    field_put_optional_text(writer, belief->about.subject);
    record_put_after_subject(writer, belief);
}

/* It stays blank if the record is too long. */
static void record_cut_stencil(struct record_stencil *stencil, const struct record_belief *belief) {
    struct writer writer = writer_of(stencil->data, sizeof stencil->data);
    CHECK(belief->has_terms && belief->topic.bytes > 0 && belief_valid(belief) == STATUS_OK);
    record_put_until_subject(&writer, belief);
    stencil->subject_at = writer.bytes;
    record_put_after_subject(&writer, belief);
    stencil->bytes = writer_status(&writer) == STATUS_OK ? writer.bytes : 0;
    stencil->verdict_height = belief->verdict_height;
    stencil->verdict_time_us = belief->verdict_time_us;
}

void record_belief_put_by(struct writer *writer, struct record_stencil *stencil, const struct record_belief *belief) {
    if (stencil->bytes == 0 || stencil->verdict_height != belief->verdict_height ||
        stencil->verdict_time_us != belief->verdict_time_us)
        record_cut_stencil(stencil, belief);
    if (stencil->bytes == 0) {
        record_belief_put(writer, RECORD_QUESTION, belief);
        return;
    }
    record_put_through_title(writer, RECORD_QUESTION, belief);
    writer_put(writer, stencil->data, stencil->subject_at);
    cbor_put_text(writer, belief->about.subject);
    writer_put(writer, stencil->data + stencil->subject_at, stencil->bytes - stencil->subject_at);
}

static enum status record_take_interval(struct reader *reader, struct record_interval *ret_interval) {
    TRY(cbor_take_array_exactly(reader, 3));
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_interval->members));
    TRY(cbor_take_int(reader, &ret_interval->low));
    return cbor_take_int(reader, &ret_interval->high);
}

static enum status record_take_question(struct reader *reader, struct record_belief *ret_belief) {
    TRY(cbor_take_bytes_exactly(reader, ret_belief->question.bytes, QUESTION_ID_BYTES));
    TRY(field_take_text(reader, &ret_belief->title));
    TRY(field_take_count(reader, HYPOTHESES_MAX, &ret_belief->hypotheses_count));
    ret_belief->hypotheses[0] = slice_of(NULL, 0); /* a number has none, and its top is 0 */
    for (uint32_t i = 0; i < ret_belief->hypotheses_count; i++)
        TRY(field_take_text(reader, &ret_belief->hypotheses[i]));
    uint32_t mode;
    TRY(field_take_u32(reader, MODE_TRACKED, &mode));
    ret_belief->mode = (enum question_mode)mode;
    return STATUS_OK;
}

static enum status record_take_outcome(struct reader *reader, struct record_belief *ret_belief) {
    uint32_t status;
    TRY(field_take_u32(reader, QUESTION_UNDECIDED, &status));
    ret_belief->status = (enum question_status)status;
    TRY(field_take_u32(reader, HYPOTHESES_MAX - 1, &ret_belief->top));
    TRY(cbor_take_array_exactly(reader, ret_belief->hypotheses_count));
    for (uint32_t i = 0; i < ret_belief->hypotheses_count; i++) TRY(cbor_take_int(reader, &ret_belief->log_odds[i]));
    return STATUS_OK;
}

static enum status record_take_certainty(struct reader *reader, struct record_belief *ret_belief) {
    uint32_t margin_exact;
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_belief->contributors));
    TRY(cbor_take_uint(reader, &ret_belief->items));
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_belief->flip_margin));
    TRY(field_take_u32(reader, 1, &margin_exact));
    ret_belief->margin_exact = margin_exact == 1;
    TRY(record_take_interval(reader, &ret_belief->live));
    TRY(record_take_interval(reader, &ret_belief->safe));
    TRY(cbor_take_array_exactly(reader, 2));
    TRY(field_take_threshold(reader, &ret_belief->threshold));
    return cbor_take_uint(reader, &ret_belief->height);
}

static enum status record_take_opening(struct reader *reader, uint32_t *ret_opening) {
    int64_t opening;
    *ret_opening = OPENING_NONE;
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    TRY(cbor_take_int(reader, &opening));
    if (opening < -1 || opening >= HYPOTHESES_MAX) return STATUS_BAD_VALUE;
    *ret_opening = opening == -1 ? OPENING_ORDINARY : (uint32_t)opening;
    return STATUS_OK;
}

static enum status record_take_purpose(struct reader *reader, struct record_belief *ret_belief) {
    TRY(cbor_take_hash(reader, &ret_belief->commitment));
    TRY(record_take_opening(reader, &ret_belief->opening));
    return field_take_optional_text(reader, &ret_belief->family);
}

static enum status record_take_standing(struct reader *reader, struct record_belief *ret_belief) {
    uint32_t is_closed;
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    TRY(cbor_take_array_exactly(reader, STANDING_FIELDS));
    TRY(cbor_take_uint(reader, &ret_belief->about.lifetime_us));
    TRY(field_take_u32(reader, 1, &is_closed));
    ret_belief->is_closed = is_closed == 1;
    TRY(cbor_take_uint(reader, &ret_belief->verdict_height));
    TRY(cbor_take_uint(reader, &ret_belief->verdict_time_us));
    return ret_belief->about.lifetime_us > 0 ? STATUS_OK : STATUS_NOT_CANONICAL;
}

static enum status record_take_number(struct reader *reader, struct record_belief *ret_belief) {
    uint64_t fields;
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    TRY(cbor_take_array(reader, &fields));
    if (fields != NUMBER_FIELDS && fields != NUMBER_FIELDS + 1) return STATUS_BAD_VALUE;
    TRY(about_take_measure(reader, &ret_belief->about));
    TRY(cbor_take_int(reader, &ret_belief->tolerance));
    TRY(cbor_take_int(reader, &ret_belief->value));
    TRY(cbor_take_int(reader, &ret_belief->verdict));
    if (fields == NUMBER_FIELDS) return STATUS_OK;
    TRY(cbor_take_uint(reader, &ret_belief->observed_us));
    return ret_belief->observed_us > 0 ? STATUS_OK : STATUS_NOT_CANONICAL;
}

static enum status record_take_about(struct reader *reader, struct record_belief *ret_belief) {
    TRY(cbor_take_array_exactly(reader, ABOUT_FIELDS));
    TRY(field_take_optional_text(reader, &ret_belief->about.subject));
    TRY(record_take_standing(reader, ret_belief));
    return record_take_number(reader, ret_belief);
}

static enum status record_take_terms(struct reader *reader, uint64_t later_count, struct record_belief *ret_belief) {
    uint32_t is_disputed;
    TRY(terms_take(reader, ret_belief->mode, ret_belief->hypotheses_count, &ret_belief->terms));
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_belief->support));
    TRY(field_take_optional_text(reader, &ret_belief->topic));
    TRY(field_take_u32(reader, 1, &is_disputed));
    ret_belief->is_disputed = is_disputed == 1;
    if (record_belief_is_case(ret_belief)) {
        if (later_count < BELIEF_CASE_FIELDS) return STATUS_BAD_VALUE;
        later_count -= BELIEF_CASE_FIELDS;
        TRY(record_case_take(reader, ret_belief));
    }
    return later_take(reader, later_count, &ret_belief->later);
}

enum status record_belief_read(struct slice bytes, enum record_kind *ret_kind, struct record_belief *ret_belief) {
    if (bytes.bytes > RECORD_BELIEF_BYTES_MAX) return STATUS_TOO_LARGE;
    struct reader reader = reader_of(bytes);
    uint64_t kind, fields;
    TRY(cbor_take_array(&reader, &fields));
    struct record_belief belief = {.has_terms = fields >= BELIEF_TERMS_FIELDS};
    if (!belief.has_terms && fields != BELIEF_FIELDS && fields != BELIEF_FIELDS + 1) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(&reader, &kind));
    if (kind != RECORD_VERDICT && kind != RECORD_QUESTION) return STATUS_BAD_VALUE;
    TRY(record_take_question(&reader, &belief));
    TRY(record_take_outcome(&reader, &belief));
    TRY(record_take_certainty(&reader, &belief));
    TRY(record_take_purpose(&reader, &belief));
    if (fields > BELIEF_FIELDS) TRY(record_take_about(&reader, &belief));
    if (belief.has_terms) TRY(record_take_terms(&reader, fields - BELIEF_TERMS_FIELDS, &belief));
    if (fields != record_belief_fields(&belief)) return STATUS_NOT_CANONICAL;
    TRY(reader_end(&reader));
    TRY(belief_valid(&belief));
    *ret_kind = (enum record_kind)kind;
    *ret_belief = belief;
    return STATUS_OK;
}

/* The state of a height. */

void record_state_put(struct writer *writer, const struct record_state *state) {
    field_put_kind(writer, state->has_topics ? STATE_TOPICS_FIELDS + state->later.count : STATE_FIELDS, RECORD_STATE);
    cbor_put_uint(writer, state->height);
    field_put_hash(writer, &state->block);
    cbor_put_uint(writer, state->time_us);
    field_put_hash(writer, &state->questions);
    field_put_hash(writer, &state->members);
    field_put_hash(writer, &state->parameters);
    if (!state->has_topics) return;
    field_put_hash(writer, &state->subjects);
    field_put_hash(writer, &state->topics);
    cbor_put_uint(writer, state->settled_us);
    later_put(writer, &state->later);
}

static enum status record_take_tries(struct reader *reader, uint64_t later_count, struct record_state *ret_state) {
    TRY(cbor_take_hash(reader, &ret_state->subjects));
    TRY(cbor_take_hash(reader, &ret_state->topics));
    TRY(cbor_take_uint_max(reader, ret_state->time_us, &ret_state->settled_us));
    return later_take(reader, later_count, &ret_state->later);
}

enum status record_state_read(struct slice bytes, struct record_state *ret_state) {
    struct reader reader = reader_of(bytes);
    uint64_t kind, fields;
    if (bytes.bytes > RECORD_STATE_BYTES_MAX) return STATUS_TOO_LARGE;
    TRY(cbor_take_array(&reader, &fields));
    struct record_state state = {.has_topics = fields >= STATE_TOPICS_FIELDS};
    if (!state.has_topics && fields != STATE_FIELDS) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(&reader, &kind));
    if (kind != RECORD_STATE) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(&reader, &state.height));
    TRY(cbor_take_hash(&reader, &state.block));
    TRY(cbor_take_uint(&reader, &state.time_us));
    TRY(cbor_take_hash(&reader, &state.questions));
    TRY(cbor_take_hash(&reader, &state.members));
    TRY(cbor_take_hash(&reader, &state.parameters));
    if (state.has_topics) TRY(record_take_tries(&reader, fields - STATE_TOPICS_FIELDS, &state));
    TRY(reader_end(&reader));
    *ret_state = state;
    return STATUS_OK;
}

/* Members. */

/* A vacant place has no level, suspicion or weight, but keeps its last holder's reputation and proof. */
static bool vacant_valid(const struct record_member *member) {
    static const uint8_t no_key[KEY_BYTES];
    return memcmp(member->key, no_key, KEY_BYTES) == 0 && member->weight == 0 && member->level == LEVEL_CONNECTED &&
           member->suspicion == 0 && member->reason == 0;
}

static enum status member_valid(const struct record_member *member) {
    if (record_member_vacant(member)) {
        if (!vacant_valid(member)) return STATUS_BAD_VALUE;
    } else if (!field_name_valid(member->name)) {
        return STATUS_BAD_FORMAT;
    }
    bool within = member->number < MEMBERS_MAX && member->weight <= WEIGHT_MAX && (unsigned)member->level < LEVELS &&
                  member->reputation <= WEIGHT_MAX && member->suspicion <= WEIGHT_MAX &&
                  member->reason <= RECORD_REASON_MAX && member->proof <= RECORD_REASON_MAX;
    return within ? STATUS_OK : STATUS_BAD_VALUE;
}

void record_member_put(struct writer *writer, const struct record_member *member) {
    CHECK(member_valid(member) == STATUS_OK);
    field_put_kind(writer, MEMBER_FIELDS, RECORD_MEMBER);
    cbor_put_uint(writer, member->number);
    field_put_optional_text(writer, member->name);
    cbor_put_bytes(writer, slice_of(member->key, KEY_BYTES));
    cbor_put_uint(writer, member->weight);
    cbor_put_uint(writer, member->level);
    cbor_put_uint(writer, member->reputation);
    cbor_put_uint(writer, member->suspicion);
    cbor_put_uint(writer, member->reason);
    cbor_put_uint(writer, member->proof);
}

enum status record_member_read(struct slice bytes, struct record_member *ret_member) {
    struct reader reader = reader_of(bytes);
    struct record_member member;
    uint32_t level;
    TRY(field_take_kind(&reader, MEMBER_FIELDS, RECORD_MEMBER));
    TRY(field_take_u32(&reader, MEMBERS_MAX - 1, &member.number));
    TRY(field_take_optional_text(&reader, &member.name));
    TRY(cbor_take_bytes_exactly(&reader, member.key, KEY_BYTES));
    TRY(field_take_u32(&reader, WEIGHT_MAX, &member.weight));
    TRY(field_take_u32(&reader, LEVELS - 1, &level));
    TRY(field_take_u32(&reader, WEIGHT_MAX, &member.reputation));
    TRY(field_take_u32(&reader, WEIGHT_MAX, &member.suspicion));
    TRY(field_take_u32(&reader, RECORD_REASON_MAX, &member.reason));
    TRY(field_take_u32(&reader, RECORD_REASON_MAX, &member.proof));
    TRY(reader_end(&reader));
    member.level = (enum level)level;
    TRY(member_valid(&member));
    *ret_member = member;
    return STATUS_OK;
}

/* Suspicions. */

static bool suspicion_valid(const struct record_suspicion *suspicion) {
    return suspicion->member < MEMBERS_MAX && suspicion->detector <= RECORD_REASON_MAX &&
           suspicion->family < MEMBERS_MAX && suspicion->ratio <= RATIO_MAX;
}

void record_suspicion_put(struct writer *writer, const struct record_suspicion *suspicion) {
    CHECK(suspicion_valid(suspicion));
    field_put_kind(writer, SUSPICION_FIELDS, RECORD_SUSPICION);
    cbor_put_uint(writer, suspicion->member);
    cbor_put_uint(writer, suspicion->detector);
    cbor_put_uint(writer, suspicion->family);
    cbor_put_uint(writer, suspicion->ratio);
    cbor_put_uint(writer, suspicion->height);
}

enum status record_suspicion_read(struct slice bytes, struct record_suspicion *ret_suspicion) {
    struct reader reader = reader_of(bytes);
    struct record_suspicion suspicion;
    TRY(field_take_kind(&reader, SUSPICION_FIELDS, RECORD_SUSPICION));
    TRY(field_take_u32(&reader, MEMBERS_MAX - 1, &suspicion.member));
    TRY(field_take_u32(&reader, RECORD_REASON_MAX, &suspicion.detector));
    TRY(field_take_u32(&reader, MEMBERS_MAX - 1, &suspicion.family));
    TRY(field_take_u32(&reader, RATIO_MAX, &suspicion.ratio));
    TRY(cbor_take_uint(&reader, &suspicion.height));
    TRY(reader_end(&reader));
    *ret_suspicion = suspicion;
    return STATUS_OK;
}

/* Parameters and proofs. */

static void record_put_snapshot(struct writer *writer, const struct record_snapshot *snapshot) {
    if (snapshot->height == 0) {
        cbor_put_null(writer);
        return;
    }
    cbor_put_array(writer, SNAPSHOT_FIELDS);
    cbor_put_uint(writer, snapshot->height);
    cbor_put_uint(writer, snapshot->bytes);
    field_put_hash(writer, &snapshot->root);
}

static enum status record_take_snapshot(struct reader *reader, struct record_snapshot *ret_snapshot) {
    *ret_snapshot = (struct record_snapshot){.height = 0};
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    TRY(cbor_take_array_exactly(reader, SNAPSHOT_FIELDS));
    TRY(cbor_take_uint(reader, &ret_snapshot->height));
    TRY(cbor_take_uint(reader, &ret_snapshot->bytes));
    TRY(cbor_take_hash(reader, &ret_snapshot->root));
    return ret_snapshot->height > 0 && ret_snapshot->bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

void record_parameters_put(struct writer *writer, const struct record_parameters *parameters) {
    CHECK(parameters->snapshot.height == 0 || parameters->snapshot.bytes > 0);
    field_put_kind(writer, PARAMETERS_FIELDS, RECORD_PARAMETERS);
    field_put_threshold(writer, parameters->threshold);
    cbor_put_uint(writer, parameters->is_enhanced ? 1 : 0);
    record_put_snapshot(writer, &parameters->snapshot);
}

enum status record_parameters_read(struct slice bytes, struct record_parameters *ret_parameters) {
    struct reader reader = reader_of(bytes);
    struct record_parameters parameters;
    uint32_t is_enhanced;
    TRY(field_take_kind(&reader, PARAMETERS_FIELDS, RECORD_PARAMETERS));
    TRY(field_take_threshold(&reader, &parameters.threshold));
    TRY(field_take_u32(&reader, 1, &is_enhanced));
    parameters.is_enhanced = is_enhanced == 1;
    TRY(record_take_snapshot(&reader, &parameters.snapshot));
    TRY(reader_end(&reader));
    *ret_parameters = parameters;
    return STATUS_OK;
}

void record_proof_put(struct writer *writer, struct slice proof) {
    field_put_kind(writer, PROOF_RECORD_FIELDS, RECORD_PROOF);
    cbor_put_bytes(writer, proof);
}

const char *render_status_name(enum question_status status) {
    static const char *const statuses[] = {"open", "decided", "undecided"};
    return statuses[status];
}

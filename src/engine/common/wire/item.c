/* Items: encode, decode, check (docs/clients/formats.md; the rules of belief.md, "Questions and evidence" that need no state).
 *
 * Invariant: items_check accepts a body only when every item is valid and would be encoded to the very same bytes. It
 * is the hot path of a member: one pass, an item on the stack, hashes two at a time. */
#include "wire/item.h"

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "crypto/merkle.h"
#include "crypto/sha256.h"
#include "wire/field.h"

enum {
    ASK_FIELDS = 13,
    ASK_MODE_FIRST_POOL = 3,
    ITEM_ABOUT_FIELDS = 3, /* in the ask's optional field */
    TELL_FIELDS = 6,
    MARKS_FIELDS = 3, /* in the tell's last optional field */
    RETRACT_FIELDS = 3,
    CLOSE_FIELDS = 2,
    ANSWER_FIELDS = 3,
    LEVEL_FIELDS = 2,
    RECONFIGURE_FIELDS = 7,
    REVEAL_FIELDS = 4,
    CLOSE_FAMILY_FIELDS = 2,
    TOPIC_FIELDS = 3,
    ITEM_CHECK_FIELDS = 8,
    TRUTH_FIELDS = 4,
};

static const uint8_t fields_by_kind[] = {
    [ITEM_ASK] = ASK_FIELDS,
    [ITEM_TELL] = TELL_FIELDS,
    [ITEM_RETRACT] = RETRACT_FIELDS,
    [ITEM_CLOSE] = CLOSE_FIELDS,
    [ITEM_ANSWER] = ANSWER_FIELDS,
    [ITEM_LEVEL] = LEVEL_FIELDS,
    [ITEM_RECONFIGURE] = RECONFIGURE_FIELDS,
    [ITEM_REVEAL] = REVEAL_FIELDS,
    [ITEM_CLOSE_FAMILY] = CLOSE_FAMILY_FIELDS,
    [ITEM_TOPIC] = TOPIC_FIELDS,
    [ITEM_CHECK] = ITEM_CHECK_FIELDS,
    [ITEM_TRUTH] = TRUTH_FIELDS,
};
static const uint8_t optional_by_kind[sizeof fields_by_kind] = {
    [ITEM_ASK] = 4, [ITEM_TELL] = 3, [ITEM_RETRACT] = 1, [ITEM_TOPIC] = 2};

const char *question_mode_name(enum question_mode mode) {
    static const char *const names[] = {[MODE_PANEL] = "panel",
                                        [MODE_POOL] = "pool",
                                        [MODE_NUMBER] = "number",
                                        [MODE_MEDIAN] = "median",
                                        [MODE_INDEPENDENT] = "independent",
                                        [MODE_TRACKED] = "tracked"};
    CHECK((unsigned)mode < sizeof names / sizeof names[0]);
    return names[mode];
}

static bool item_in_range(int64_t value, int64_t low, int64_t high) { return value >= low && value <= high; }

/* Validity. */

static enum status hypotheses_valid(const struct item_ask *ask) {
    if (ask->mode == MODE_NUMBER) return ask->hypotheses_count == 0 ? STATUS_OK : STATUS_WRONG_HYPOTHESES;
    if (ask->hypotheses_count < HYPOTHESES_MIN) return STATUS_BAD_VALUE;
    if (ask->hypotheses_count > HYPOTHESES_MAX) return STATUS_TOO_MANY;
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) {
        if (!field_text_valid(ask->hypotheses[i], HYPOTHESIS_BYTES_MAX)) return STATUS_BAD_FORMAT;
        if (!item_in_range(ask->prior[i], -PARAMETER_LIMIT_QUANTA, PARAMETER_LIMIT_QUANTA)) return STATUS_BAD_VALUE;
    }
    return field_texts_distinct(ask->hypotheses, ask->hypotheses_count) ? STATUS_OK : STATUS_DUPLICATE;
}

/* Families need lasting labels and verdicts, which numbers and standing questions lack. */
static enum status item_purpose_valid(const struct item_ask *ask) {
    TRY(about_valid(&ask->about));
    if ((ask->mode == MODE_NUMBER) != ask->about.is_number) return STATUS_BAD_VALUE;
    if (ask->round > 0 && ask->about.subject.bytes == 0) return STATUS_BAD_VALUE;
    if (ask->waits_for_all && ask->about.lifetime_us > 0) return STATUS_BAD_VALUE;
    bool has_labels = !ask->about.is_number && ask->about.lifetime_us == 0;
    return has_labels || ask->family.bytes == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Whether it asks for nothing that pools lacked under rules 1. */
static bool item_ask_may_be_first_pool(const struct item_ask *ask) {
    return ask->mode == MODE_POOL && about_is_plain(&ask->about) && ask->min_support == 0 && !ask->waits_for_all;
}

/* The promise does not cover evidence that expires, so such a question is never a standing one. */
static bool ask_suits_trimming(const struct item_ask *ask) {
    return ask->cap == 0 && ask->rho_thousandths == 0 && ask->min_margin == 0 && ask->min_support == 0 &&
           ask->window_us == 0 && ask->about.lifetime_us == 0 && ask->family.bytes == 0;
}

static enum status ask_valid(const struct item_ask *ask) {
    if (!field_text_valid(ask->title, TITLE_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (ask->family.bytes > 0 && !field_text_valid(ask->family, FAMILY_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (!mode_is_known(ask->mode)) return STATUS_BAD_VALUE;
    if (ask->is_first_pool && !item_ask_may_be_first_pool(ask)) return STATUS_BAD_VALUE;
    if (ask->is_ownerless && (!mode_is_trimmed(ask->mode) || ask->round > 0)) return STATUS_BAD_VALUE;
    TRY(item_purpose_valid(ask));
    TRY(hypotheses_valid(ask));
    if (!item_in_range(ask->decide_at, 1, PARAMETER_LIMIT_QUANTA)) return STATUS_BAD_VALUE;
    if (mode_is_trimmed(ask->mode)) return ask_suits_trimming(ask) ? STATUS_OK : STATUS_BAD_VALUE;
    if (!item_in_range(ask->cap, 1, PARAMETER_LIMIT_QUANTA)) return STATUS_BAD_VALUE;
    if (ask->rho_thousandths > 1000 || ask->min_margin > MEMBERS_MAX) return STATUS_BAD_VALUE;
    return ask->window_us >= 1 && ask->min_support <= MEMBERS_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The difference of two int64 always fits a uint64, and unsigned subtraction gives it exactly. */
static enum status logliks_valid(const int64_t *loglik, uint32_t count) {
    if (count == 1)
        return item_in_range(loglik[0], -ITEM_LIMIT_QUANTA, ITEM_LIMIT_QUANTA) ? STATUS_OK : STATUS_OVER_ITEM_LIMIT;
    int64_t low = loglik[0];
    int64_t high = loglik[0];
    for (uint32_t i = 1; i < count; i++) {
        if (loglik[i] < low) low = loglik[i];
        if (loglik[i] > high) high = loglik[i];
    }
    return (uint64_t)high - (uint64_t)low <= (uint64_t)ITEM_LIMIT_QUANTA ? STATUS_OK : STATUS_OVER_ITEM_LIMIT;
}

static enum status item_subject_valid(const struct item_subject *subject) {
    if (subject->topic.bytes == 0 && subject->text.bytes == 0) return STATUS_OK;
    bool is_valid = topic_name_valid(subject->topic) && field_text_valid(subject->text, SUBJECT_BYTES_MAX);
    return is_valid ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status item_marks_valid(const struct item_tell *tell) {
    struct cover_key key;
    if (tell->subject.topic.bytes == 0 || tell->is_value) return STATUS_BAD_VALUE;
    if (tell->marks.reach >= REACHES || tell->marks.until_us > REPORT_UNTIL_MAX_US) return STATUS_BAD_VALUE;
    if (tell->marks.reach == REACH_ITSELF) return STATUS_OK;
    return cover_key_of(tell->subject.text, &key) == COVER_NAME ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status tell_valid(const struct item_tell *tell) {
    TRY(item_subject_valid(&tell->subject));
    if (!report_marks_are_plain(&tell->marks)) TRY(item_marks_valid(tell));
    if (tell->odds > 0 && (tell->subject.topic.bytes == 0 || !tell->is_value)) return STATUS_BAD_VALUE;
    if (tell->gap > (tell->odds > 0 ? BALLOT_GAP_MAX : 0)) return STATUS_BAD_VALUE;
    if (!field_text_valid(tell->observation, OBSERVATION_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (tell->loglik_count == 0) return STATUS_WRONG_HYPOTHESES;
    if (tell->is_value && tell->loglik_count != 1) return STATUS_WRONG_HYPOTHESES;
    if (tell->is_value)
        return item_in_range(tell->loglik[0], -VALUE_MAX, VALUE_MAX) ? STATUS_OK : STATUS_OVER_ITEM_LIMIT;
    if (tell->loglik_count > HYPOTHESES_MAX) return STATUS_TOO_MANY;
    return logliks_valid(tell->loglik, tell->loglik_count);
}

static bool item_opening_valid(uint32_t hypothesis) {
    return hypothesis < HYPOTHESES_MAX || hypothesis == OPENING_ORDINARY;
}

static bool has_place(enum change change) { return change_brings_key(change) || change == CHANGE_REMOVE; }

/* Nobody can go back to the first rules. */
static bool rules_fit(const struct reconfigure *r) {
    return r->change == CHANGE_RULES ? r->rules > RULES_FIRST : r->rules == 0;
}

static bool item_budget_fits(const struct reconfigure *r) {
    return r->change == CHANGE_BUDGET ? r->budget >= STATE_BYTES_MIN && r->budget <= STATE_BYTES_MAX : r->budget == 0;
}

/* The fields that the change needs, and no others. */
static enum status reconfigure_valid(const struct reconfigure *r) {
    static const uint8_t nothing[KEY_BYTES];
    if (r->change < CHANGE_ADD || r->change > CHANGE_RAISE_FOR || r->member >= MEMBERS_MAX) return STATUS_BAD_VALUE;
    if ((!has_place(r->change) && r->member != 0) || !rules_fit(r) || !item_budget_fits(r)) return STATUS_BAD_VALUE;
    if (r->change == CHANGE_RAISE_FOR ? !level_raise_for_valid(r->raise_for_s) : r->raise_for_s != 0)
        return STATUS_BAD_VALUE;
    if ((r->change == CHANGE_READY) != (r->readiness.height > 0)) return STATUS_BAD_VALUE;
    if ((r->change == CHANGE_ADD) != (r->name.bytes > 0)) return STATUS_BAD_VALUE;
    if (r->change == CHANGE_ADD && !field_name_valid(r->name)) return STATUS_BAD_FORMAT;
    if (!change_brings_key(r->change) && memcmp(r->key, nothing, KEY_BYTES) != 0) return STATUS_BAD_VALUE;
    if (change_brings_key(r->change)) TRY(ed25519_key_check_stored(r->key));
    if (r->change == CHANGE_THRESHOLD) return threshold_check(r->threshold);
    return r->threshold.numerator == 0 && r->threshold.denominator == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status item_truth_valid(const struct item_truth *truth) {
    if (truth->is_correction && truth_is_draw(truth->value)) return STATUS_BAD_VALUE;
    return item_in_range(truth->value, TRUTH_OUTAGE, TRACK_HYPOTHESES_MAX - 1) ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status item_valid(const struct item *item) {
    switch (item->kind) {
    case ITEM_ASK: return ask_valid(&item->ask);
    case ITEM_TELL: return tell_valid(&item->tell);
    case ITEM_RETRACT:
        TRY(item_subject_valid(&item->retract.subject));
        return field_text_valid(item->retract.observation, OBSERVATION_BYTES_MAX) ? STATUS_OK : STATUS_BAD_FORMAT;
    case ITEM_CLOSE:
    case ITEM_ANSWER: return STATUS_OK;
    case ITEM_LEVEL: return (unsigned)item->level <= LEVEL_OUTAGE ? STATUS_OK : STATUS_BAD_VALUE;
    case ITEM_RECONFIGURE: return reconfigure_valid(&item->reconfigure);
    case ITEM_REVEAL: return item_opening_valid(item->reveal.hypothesis) ? STATUS_OK : STATUS_BAD_VALUE;
    case ITEM_CLOSE_FAMILY:
        return field_text_valid(item->close_family.family, FAMILY_BYTES_MAX) ? STATUS_OK : STATUS_BAD_FORMAT;
    case ITEM_TOPIC:
        if (!topic_name_valid(item->topic.name)) return STATUS_BAD_FORMAT;
        return item->topic.is_end ? STATUS_OK : topic_terms_valid(&item->topic.terms);
    case ITEM_CHECK: return item_check_valid(&item->check);
    case ITEM_TRUTH: return item_truth_valid(&item->truth);
    }
    return STATUS_BAD_VALUE;
}

/* Encoding. */

static void item_put_question(struct writer *writer, const struct question_id *question) {
    cbor_put_bytes(writer, slice_of(question->bytes, QUESTION_ID_BYTES));
}

static void item_put_ints(struct writer *writer, const int64_t *values, uint32_t count) {
    cbor_put_array(writer, count);
    for (uint32_t i = 0; i < count; i++) cbor_put_int(writer, values[i]);
}

static void item_put_about(struct writer *writer, const struct item_ask *ask) {
    const struct about *about = &ask->about;
    cbor_put_array(writer, ITEM_ABOUT_FIELDS);
    if (about->subject.bytes > 0) {
        cbor_put_array(writer, 2);
        cbor_put_text(writer, about->subject);
        cbor_put_uint(writer, ask->round);
    } else {
        cbor_put_null(writer);
    }
    cbor_put_uint(writer, about->lifetime_us);
    if (!about->is_number) {
        cbor_put_null(writer);
        return;
    }
    cbor_put_array(writer, 2);
    about_put_measure(writer, about);
}

static uint32_t ask_optional_fields(const struct item_ask *ask) {
    if (ask->is_ownerless) return 4;
    if (ask->waits_for_all) return 3;
    return ask->min_support > 0 ? 2 : !about_is_plain(&ask->about);
}

static void ask_put_fixed(struct writer *writer, const struct item_ask *ask, struct slice title,
                          const struct hash *commitment) {
    cbor_put_text(writer, title);
    cbor_put_array(writer, ask->hypotheses_count);
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) cbor_put_text(writer, ask->hypotheses[i]);
    cbor_put_uint(writer, ask->is_first_pool ? ASK_MODE_FIRST_POOL : (uint64_t)ask->mode);
    item_put_ints(writer, ask->prior, ask->hypotheses_count);
    cbor_put_int(writer, ask->cap);
    cbor_put_uint(writer, ask->rho_thousandths);
    cbor_put_int(writer, ask->decide_at);
    cbor_put_uint(writer, ask->min_margin);
    cbor_put_uint(writer, ask->window_us);
    cbor_put_uint(writer, ask->deadline_us);
    field_put_hash(writer, commitment);
    field_put_optional_text(writer, ask->family);
}

static void ask_put_optional(struct writer *writer, const struct item_ask *ask) {
    if (ask_optional_fields(ask) > 0) item_put_about(writer, ask);
    if (ask_optional_fields(ask) > 1) cbor_put_uint(writer, ask->min_support);
    if (ask_optional_fields(ask) > 2) cbor_put_uint(writer, ask->waits_for_all);
    if (ask->is_ownerless) cbor_put_uint(writer, 1);
}

static void item_put_subject(struct writer *writer, const struct item_subject *subject) {
    if (subject->topic.bytes == 0) return;
    cbor_put_array(writer, 2);
    cbor_put_text(writer, subject->topic);
    cbor_put_text(writer, subject->text);
}

static bool item_has_list_terms(const struct item_topic *topic) {
    return !topic->is_end && !list_terms_are_plain(&topic->terms.list);
}

static bool item_has_answers(const struct item_topic *topic) {
    return !topic->is_end && jury_has_answers(&topic->terms);
}

static bool item_has_checkers(const struct item_topic *topic) {
    return !topic->is_end && topic_has_checkers(&topic->terms);
}

static bool item_has_timing(const struct item_topic *topic) {
    return item_has_checkers(topic) || (!topic->is_end && jury_has_timing(&topic->terms.jury));
}

static void item_put_topic(struct writer *writer, const struct item_topic *topic) {
    cbor_put_text(writer, topic->name);
    if (topic->is_end)
        cbor_put_null(writer);
    else
        topic_terms_put(writer, &topic->terms);
    if (item_has_list_terms(topic)) list_terms_put(writer, &topic->terms.list);
    if (item_has_answers(topic)) jury_answers_put(writer, &topic->terms);
    if (item_has_timing(topic)) jury_timing_put(writer, &topic->terms.jury);
    if (item_has_checkers(topic)) checkers_put(writer, &topic->terms.jury.checkers);
}

static void tell_put(struct writer *writer, const struct item_tell *tell) {
    item_put_question(writer, &tell->question);
    cbor_put_text(writer, tell->observation);
    if (tell->is_value)
        cbor_put_int(writer, tell->loglik[0]);
    else
        item_put_ints(writer, tell->loglik, tell->loglik_count);
    if (tell->has_content) {
        cbor_put_bytes(writer, slice_of(tell->content.bytes, HASH_BYTES));
    } else {
        cbor_put_null(writer);
    }
    cbor_put_uint(writer, tell->observed_us);
    item_put_subject(writer, &tell->subject);
    if (tell->odds > 0) cbor_put_uint(writer, tell->odds);
    if (tell->gap > 0) cbor_put_uint(writer, tell->gap);
    if (report_marks_are_plain(&tell->marks)) return;
    cbor_put_array(writer, MARKS_FIELDS);
    cbor_put_uint(writer, tell->marks.reach);
    cbor_put_uint(writer, tell->marks.until_us);
    cbor_put_uint(writer, tell->marks.is_by_hand);
}

static void item_put_reveal(struct writer *writer, const struct item *item) {
    item_put_question(writer, &item->reveal.question);
    cbor_put_bytes(writer, slice_of(item->reveal.salt, COMMITMENT_SALT_BYTES));
    if (item->reveal.hypothesis == OPENING_ORDINARY) {
        cbor_put_null(writer);
    } else {
        cbor_put_uint(writer, item->reveal.hypothesis);
    }
}

static void item_put_reconfigure(struct writer *writer, const struct reconfigure *r) {
    cbor_put_uint(writer, r->epoch);
    cbor_put_uint(writer, r->change);
    cbor_put_uint(writer, r->member);
    field_put_optional_text(writer, r->name);
    if (change_brings_key(r->change)) {
        cbor_put_bytes(writer, slice_of(r->key, KEY_BYTES));
    } else {
        cbor_put_null(writer);
    }
    if (r->change == CHANGE_THRESHOLD) {
        cbor_put_array(writer, 2);
        field_put_threshold(writer, r->threshold);
    } else if (r->change == CHANGE_RULES) {
        cbor_put_uint(writer, r->rules);
    } else if (r->change == CHANGE_BUDGET) {
        cbor_put_uint(writer, r->budget);
    } else if (r->change == CHANGE_RAISE_FOR) {
        cbor_put_uint(writer, r->raise_for_s);
    } else if (r->change == CHANGE_READY) {
        readiness_put(writer, &r->readiness);
    } else {
        cbor_put_null(writer);
    }
}

static uint32_t item_optional_fields(const struct item *item) {
    if (item->kind == ITEM_TOPIC && item_has_checkers(&item->topic)) return 2;
    if (item->kind == ITEM_TELL && item->tell.gap > 0) return 3;
    if (item->kind == ITEM_TOPIC)
        return item_has_list_terms(&item->topic) || item_has_answers(&item->topic) || item_has_timing(&item->topic);
    if (item->kind == ITEM_TELL && (item->tell.odds > 0 || !report_marks_are_plain(&item->tell.marks))) return 2;
    return item->kind == ITEM_ASK ? ask_optional_fields(&item->ask) : item_subject_of(item) != NULL;
}

void item_put(struct writer *writer, const struct item *item) {
    CHECK(item_valid(item) == STATUS_OK);
    cbor_put_array(writer, fields_by_kind[item->kind] + item_optional_fields(item));
    cbor_put_uint(writer, item->kind);
    switch (item->kind) {
    case ITEM_ASK:
        ask_put_fixed(writer, &item->ask, item->ask.title, &item->ask.commitment);
        ask_put_optional(writer, &item->ask);
        break;
    case ITEM_TELL: tell_put(writer, &item->tell); break;
    case ITEM_RETRACT:
        item_put_question(writer, &item->retract.question);
        cbor_put_text(writer, item->retract.observation);
        item_put_subject(writer, &item->retract.subject);
        break;
    case ITEM_CLOSE: item_put_question(writer, &item->close.question); break;
    case ITEM_ANSWER:
        cbor_put_uint(writer, item->answer.height);
        field_put_hash(writer, &item->answer.digest);
        break;
    case ITEM_LEVEL: cbor_put_uint(writer, item->level); break;
    case ITEM_RECONFIGURE: item_put_reconfigure(writer, &item->reconfigure); break;
    case ITEM_REVEAL: item_put_reveal(writer, item); break;
    case ITEM_CLOSE_FAMILY: cbor_put_text(writer, item->close_family.family); break;
    case ITEM_TOPIC: item_put_topic(writer, &item->topic); break;
    case ITEM_CHECK: item_check_put(writer, &item->check); break;
    case ITEM_TRUTH:
        item_put_question(writer, &item->truth.question);
        cbor_put_int(writer, item->truth.value);
        cbor_put_uint(writer, item->truth.is_correction);
        break;
    }
}

/* Decoding. Outputs are undefined on failure; item_take hides that from its caller. */

static enum status item_take_question(struct reader *reader, struct question_id *ret_question) {
    return cbor_take_bytes_exactly(reader, ret_question->bytes, QUESTION_ID_BYTES);
}

static enum status item_take_ints(struct reader *reader, uint32_t count, int64_t *ret_values) {
    for (uint32_t i = 0; i < count; i++) TRY(cbor_take_int(reader, &ret_values[i]));
    return STATUS_OK;
}

static enum status item_take_mode(struct reader *reader, struct item_ask *ret_ask) {
    uint32_t mode;
    TRY(field_take_u32(reader, MODE_INDEPENDENT, &mode));
    ret_ask->is_first_pool = mode == ASK_MODE_FIRST_POOL;
    ret_ask->mode = ret_ask->is_first_pool ? MODE_POOL : (enum question_mode)mode;
    return STATUS_OK;
}

static enum status item_take_about(struct reader *reader, struct item_ask *ret_ask) {
    struct about *about = &ret_ask->about;
    TRY(cbor_take_array_exactly(reader, ITEM_ABOUT_FIELDS));
    if (cbor_next_is_null(reader)) {
        TRY(cbor_take_null(reader));
    } else {
        TRY(cbor_take_array_exactly(reader, 2));
        TRY(field_take_text(reader, &about->subject));
        TRY(field_take_u32(reader, UINT32_MAX, &ret_ask->round));
        if (about->subject.bytes == 0) return STATUS_NOT_CANONICAL;
    }
    TRY(cbor_take_uint(reader, &about->lifetime_us));
    if (cbor_next_is_null(reader)) {
        TRY(cbor_take_null(reader));
    } else {
        TRY(cbor_take_array_exactly(reader, 2));
        TRY(about_take_measure(reader, about));
    }
    return STATUS_OK;
}

static enum status ask_take(struct reader *reader, uint64_t optional, struct item_ask *ret_ask) {
    TRY(field_take_text(reader, &ret_ask->title));
    TRY(field_take_count(reader, HYPOTHESES_MAX, &ret_ask->hypotheses_count));
    for (uint32_t i = 0; i < ret_ask->hypotheses_count; i++) TRY(field_take_text(reader, &ret_ask->hypotheses[i]));
    TRY(item_take_mode(reader, ret_ask));
    TRY(cbor_take_array_exactly(reader, ret_ask->hypotheses_count));
    TRY(item_take_ints(reader, ret_ask->hypotheses_count, ret_ask->prior));
    TRY(cbor_take_int(reader, &ret_ask->cap));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_ask->rho_thousandths));
    TRY(cbor_take_int(reader, &ret_ask->decide_at));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_ask->min_margin));
    TRY(cbor_take_uint(reader, &ret_ask->window_us));
    TRY(cbor_take_uint(reader, &ret_ask->deadline_us));
    TRY(cbor_take_hash(reader, &ret_ask->commitment));
    TRY(field_take_optional_text(reader, &ret_ask->family));
    ret_ask->about = (struct about){.lifetime_us = 0};
    ret_ask->round = ret_ask->min_support = 0;
    if (optional > 0) TRY(item_take_about(reader, ret_ask));
    uint32_t waits = 0, is_ownerless = 0;
    if (optional > 1) TRY(field_take_u32(reader, UINT32_MAX, &ret_ask->min_support));
    if (optional > 2) TRY(field_take_u32(reader, 1, &waits));
    if (optional > 3) TRY(field_take_u32(reader, 1, &is_ownerless));
    ret_ask->waits_for_all = waits == 1;
    ret_ask->is_ownerless = is_ownerless == 1;
    return STATUS_OK;
}

static enum status item_take_subject(struct reader *reader, uint64_t optional, struct item_subject *ret_subject) {
    *ret_subject = (struct item_subject){.topic.bytes = 0};
    if (optional == 0) return STATUS_OK;
    TRY(cbor_take_array_exactly(reader, 2));
    TRY(field_take_text(reader, &ret_subject->topic));
    return field_take_text(reader, &ret_subject->text);
}

static enum status item_take_marks(struct reader *reader, uint64_t optional, struct report_marks *ret_marks) {
    uint32_t reach, is_by_hand;
    *ret_marks = (struct report_marks){.until_us = 0};
    if (optional < 2) return STATUS_OK;
    TRY(cbor_take_array_exactly(reader, MARKS_FIELDS));
    TRY(field_take_u32(reader, REACHES - 1, &reach));
    TRY(cbor_take_uint(reader, &ret_marks->until_us));
    TRY(field_take_u32(reader, 1, &is_by_hand));
    ret_marks->reach = (enum reach_of_name)reach;
    ret_marks->is_by_hand = is_by_hand == 1;
    return STATUS_OK;
}

static enum status item_take_topic(struct reader *reader, uint64_t optional, struct item_topic *ret_topic) {
    TRY(field_take_text(reader, &ret_topic->name));
    ret_topic->is_end = cbor_next_is_null(reader);
    if (ret_topic->is_end) return cbor_take_null(reader);
    TRY(topic_terms_take(reader, &ret_topic->terms));
    if (optional == 0) return STATUS_OK;
    if (topic_has_cases(&ret_topic->terms)) {
        TRY(jury_timing_take(reader, &ret_topic->terms));
        return optional == 2 ? checkers_take(reader, &ret_topic->terms.jury.checkers) : STATUS_OK;
    }
    return topic_is_jury(&ret_topic->terms) ? jury_answers_take(reader, &ret_topic->terms)
                                            : list_terms_take(reader, &ret_topic->terms.list);
}

/* A list of log-likelihoods, or a bare numeric value. */
static enum status item_take_said(struct reader *reader, struct item_tell *ret_tell) {
    ret_tell->is_value = !cbor_next_is_array(reader);
    ret_tell->loglik_count = 1;
    if (ret_tell->is_value) return cbor_take_int(reader, &ret_tell->loglik[0]);
    TRY(field_take_count(reader, HYPOTHESES_MAX, &ret_tell->loglik_count));
    return item_take_ints(reader, ret_tell->loglik_count, ret_tell->loglik);
}

static enum status tell_take(struct reader *reader, uint64_t optional, struct item_tell *ret_tell) {
    TRY(item_take_question(reader, &ret_tell->question));
    TRY(field_take_text(reader, &ret_tell->observation));
    TRY(item_take_said(reader, ret_tell));
    ret_tell->has_content = !cbor_next_is_null(reader);
    if (ret_tell->has_content) {
        TRY(cbor_take_hash(reader, &ret_tell->content));
    } else {
        TRY(cbor_take_null(reader));
        ret_tell->content = (struct hash){{0}};
    }
    TRY(cbor_take_uint(reader, &ret_tell->observed_us));
    TRY(item_take_subject(reader, optional, &ret_tell->subject));
    bool has_odds = optional >= 2 && !cbor_next_is_array(reader);
    ret_tell->gap = ret_tell->odds = 0;
    if (has_odds) TRY(field_take_u32(reader, UINT32_MAX, &ret_tell->odds));
    if (optional == 3) TRY(cbor_take_uint(reader, &ret_tell->gap));
    return item_take_marks(reader, has_odds ? 1 : optional, &ret_tell->marks);
}

static enum status reveal_take(struct reader *reader, struct item *ret_item) {
    TRY(item_take_question(reader, &ret_item->reveal.question));
    TRY(cbor_take_bytes_exactly(reader, ret_item->reveal.salt, COMMITMENT_SALT_BYTES));
    ret_item->reveal.hypothesis = OPENING_ORDINARY;
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    return field_take_u32(reader, HYPOTHESES_MAX - 1, &ret_item->reveal.hypothesis);
}

static enum status item_take_truth(struct reader *reader, struct item_truth *ret_truth) {
    int64_t value;
    TRY(item_take_question(reader, &ret_truth->question));
    TRY(cbor_take_int(reader, &value));
    if (!item_in_range(value, INT32_MIN, INT32_MAX)) return STATUS_BAD_VALUE;
    ret_truth->value = (int32_t)value;
    return field_take_flag(reader, &ret_truth->is_correction);
}

static enum status level_take(struct reader *reader, enum level *ret_level) {
    uint32_t level;
    TRY(field_take_u32(reader, LEVEL_OUTAGE, &level));
    *ret_level = (enum level)level;
    return STATUS_OK;
}

static enum status reconfigure_take(struct reader *reader, struct reconfigure *ret_reconfigure) {
    uint32_t change;
    *ret_reconfigure = (struct reconfigure){0};
    TRY(cbor_take_uint(reader, &ret_reconfigure->epoch));
    TRY(field_take_u32(reader, CHANGE_RAISE_FOR, &change));
    ret_reconfigure->change = (enum change)change;
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &ret_reconfigure->member));
    TRY(field_take_optional_text(reader, &ret_reconfigure->name));
    if (change_brings_key(ret_reconfigure->change)) {
        TRY(cbor_take_bytes_exactly(reader, ret_reconfigure->key, KEY_BYTES));
    } else {
        TRY(cbor_take_null(reader));
    }
    if (ret_reconfigure->change == CHANGE_RULES) return field_take_u32(reader, UINT32_MAX, &ret_reconfigure->rules);
    if (ret_reconfigure->change == CHANGE_BUDGET) return cbor_take_uint(reader, &ret_reconfigure->budget);
    if (ret_reconfigure->change == CHANGE_RAISE_FOR)
        return field_take_u32(reader, RAISE_FOR_EVER, &ret_reconfigure->raise_for_s);
    if (ret_reconfigure->change == CHANGE_READY) return readiness_take(reader, &ret_reconfigure->readiness);
    if (ret_reconfigure->change != CHANGE_THRESHOLD) return cbor_take_null(reader);
    TRY(cbor_take_array_exactly(reader, 2));
    return field_take_threshold(reader, &ret_reconfigure->threshold);
}

static enum status fields_take(struct reader *reader, uint64_t optional, struct item *ret_item) {
    switch (ret_item->kind) {
    case ITEM_ASK: return ask_take(reader, optional, &ret_item->ask);
    case ITEM_TELL: return tell_take(reader, optional, &ret_item->tell);
    case ITEM_RETRACT:
        TRY(item_take_question(reader, &ret_item->retract.question));
        TRY(field_take_text(reader, &ret_item->retract.observation));
        return item_take_subject(reader, optional, &ret_item->retract.subject);
    case ITEM_CLOSE: return item_take_question(reader, &ret_item->close.question);
    case ITEM_ANSWER:
        TRY(cbor_take_uint(reader, &ret_item->answer.height));
        return cbor_take_hash(reader, &ret_item->answer.digest);
    case ITEM_LEVEL: return level_take(reader, &ret_item->level);
    case ITEM_RECONFIGURE: return reconfigure_take(reader, &ret_item->reconfigure);
    case ITEM_REVEAL: return reveal_take(reader, ret_item);
    case ITEM_CLOSE_FAMILY: return field_take_text(reader, &ret_item->close_family.family);
    case ITEM_TOPIC: return item_take_topic(reader, optional, &ret_item->topic);
    case ITEM_CHECK: return item_check_take(reader, &ret_item->check);
    case ITEM_TRUTH: return item_take_truth(reader, &ret_item->truth);
    }
    return STATUS_BAD_VALUE;
}

__attribute__((noinline)) static enum status item_decode_any(struct reader *reader, struct item *ret_item) {
    struct reader after = *reader;
    uint64_t fields;
    uint32_t kind;
    TRY(cbor_take_array(&after, &fields));
    TRY(field_take_u32(&after, ITEM_TRUTH, &kind));
    if (kind < ITEM_ASK || fields < fields_by_kind[kind]) return STATUS_BAD_VALUE;
    uint64_t optional = fields - fields_by_kind[kind];
    if (optional > optional_by_kind[kind]) return STATUS_BAD_VALUE;
    ret_item->kind = (enum item_kind)kind;
    TRY(fields_take(&after, optional, ret_item));
    if (optional != item_optional_fields(ret_item)) return STATUS_NOT_CANONICAL;
    TRY(item_valid(ret_item));
    *reader = after;
    return STATUS_OK;
}

/* The only encoding of a tell's array head and kind. */
static const uint8_t item_tell_start[] = {CBOR_ARRAY << 5 | TELL_FIELDS, ITEM_TELL};

static enum status item_decode_tell(struct reader *reader, bool is_checked, struct item *ret_item) {
    struct reader after = *reader;
    cbor_skip(&after, sizeof item_tell_start);
    ret_item->kind = ITEM_TELL;
    TRY(tell_take(&after, 0, &ret_item->tell));
    if (!is_checked) TRY(tell_valid(&ret_item->tell));
    *reader = after;
    return STATUS_OK;
}

/* Tells have a flattened path of their own. The other kinds pass the reader to other files, and a reader that goes
 * through memory stalls the processor at every field. */
__attribute__((flatten)) static enum status item_decode(struct reader *reader, bool is_checked, struct item *ret_item,
                                                        struct slice *ret_bytes) {
    const uint8_t *start = reader->data;
    bool is_tell = reader->bytes > TELL_FIELDS && memcmp(start, item_tell_start, sizeof item_tell_start) == 0;
    TRY(is_tell ? item_decode_tell(reader, is_checked, ret_item) : item_decode_any(reader, ret_item));
    *ret_bytes = slice_of(start, (size_t)(reader->data - start));
    return STATUS_OK;
}

/* Nearly all items are tells, which use a twentieth of the structure. */
static void item_copy(const struct item *item, struct item *ret_copy) {
    if (item->kind != ITEM_TELL) {
        *ret_copy = *item;
        return;
    }
    memcpy(ret_copy, item, offsetof(struct item, tell.loglik) + sizeof item->tell.loglik[0]);
    for (uint32_t i = 1; i < item->tell.loglik_count; i++) ret_copy->tell.loglik[i] = item->tell.loglik[i];
}

enum status item_take(struct reader *reader, struct item *ret_item, struct slice *ret_bytes) {
    struct item item;
    struct slice bytes;
    TRY(item_decode(reader, false, &item, &bytes));
    item_copy(&item, ret_item);
    if (ret_bytes != NULL) *ret_bytes = bytes;
    return STATUS_OK;
}

static bool has_about(struct slice ask_bytes) {
    struct reader reader = reader_of(ask_bytes);
    uint64_t fields;
    return cbor_take_array(&reader, &fields) == STATUS_OK && fields > ASK_FIELDS;
}

/* The asker does not affect a shared question's id, nor do an owner's title and commitment. */
void item_shared_id_begin(const struct item_ask *ask, struct sha256 *ret_begun) {
    static const char prefix[] = "credimus/question/2";
    uint8_t bytes[ITEM_BYTES_MAX + sizeof prefix];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put(&writer, prefix, sizeof prefix - 1);
    if (ask->is_ownerless)
        ask_put_fixed(&writer, ask, ask->title, &ask->commitment);
    else
        ask_put_fixed(&writer, ask, slice_of(NULL, 0), &(struct hash){{0}});
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_begin(ret_begun);
    sha256_add(ret_begun, bytes, writer.bytes);
}

void item_shared_id_end(const struct sha256 *begun, const struct item_ask *ask, struct question_id *ret_id) {
    uint8_t bytes[SUBJECT_BYTES_MAX + UNIT_BYTES_MAX + 16 * CBOR_HEAD_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct sha256 sha = *begun;
    struct hash hash;
    ask_put_optional(&writer, ask);
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_add(&sha, bytes, writer.bytes);
    sha256_end(&sha, &hash);
    memcpy(ret_id->bytes, hash.bytes, QUESTION_ID_BYTES);
}

void item_shared_id(const struct item_ask *ask, struct question_id *ret_id) {
    struct sha256 begun;
    item_shared_id_begin(ask, &begun);
    item_shared_id_end(&begun, ask, ret_id);
}

static bool item_read_shared_ask(struct slice ask_bytes, struct item *ret_item) {
    struct reader reader = reader_of(ask_bytes);
    if (!has_about(ask_bytes)) return false;
    MUST(item_take(&reader, ret_item, NULL));
    CHECK(ret_item->kind == ITEM_ASK);
    return ret_item->ask.about.subject.bytes > 0;
}

static void own_question_id(uint32_t member, struct slice ask_bytes, struct hash *ret_hash) {
    static const char prefix[] = "credimus/question/1";
    uint8_t bytes[4];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct sha256 sha;
    writer_put_u32(&writer, member);
    sha256_begin(&sha);
    sha256_add(&sha, prefix, sizeof prefix - 1);
    sha256_add(&sha, bytes, sizeof bytes);
    sha256_add(&sha, ask_bytes.data, ask_bytes.bytes);
    sha256_end(&sha, ret_hash);
}

void item_question_id(uint32_t member, struct slice ask_bytes, struct question_id *ret_id) {
    struct item item;
    struct hash hash;
    if (item_read_shared_ask(ask_bytes, &item)) {
        item_shared_id(&item.ask, ret_id);
        return;
    }
    own_question_id(member, ask_bytes, &hash);
    memcpy(ret_id->bytes, hash.bytes, QUESTION_ID_BYTES);
}

void commitment_of(const uint8_t salt[COMMITMENT_SALT_BYTES], uint32_t hypothesis, struct hash *ret_commitment) {
    static const char prefix[] = "credimus/commitment/1";
    uint8_t bytes[sizeof prefix - 1 + COMMITMENT_SALT_BYTES + 4];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put(&writer, prefix, sizeof prefix - 1);
    writer_put(&writer, salt, COMMITMENT_SALT_BYTES);
    writer_put_u32(&writer, hypothesis);
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_of(writer_slice(&writer), ret_commitment);
}

/* Bodies. */

enum status items_open(struct slice body, uint32_t expected_count, struct item_cursor *ret_cursor) {
    if (body.bytes > BATCH_BYTES_MAX) return STATUS_TOO_LARGE;
    if (expected_count > BATCH_ITEMS_MAX) return STATUS_TOO_MANY;
    struct reader reader = reader_of(body);
    TRY(cbor_take_array_exactly(&reader, expected_count));
    *ret_cursor = (struct item_cursor){reader, expected_count};
    return STATUS_OK;
}

enum status items_next(struct item_cursor *cursor, struct item *ret_item, struct slice *ret_bytes) {
    if (cursor->left == 0) return cursor->reader.bytes == 0 ? STATUS_NOT_FOUND : STATUS_TRAILING_BYTES;
    TRY(item_take(&cursor->reader, ret_item, ret_bytes));
    cursor->left--;
    return STATUS_OK;
}

bool items_next_checked(struct item_cursor *cursor, struct item *ret_item, struct slice *ret_bytes) {
    if (cursor->left == 0) {
        MUST(reader_end(&cursor->reader));
        return false;
    }
    MUST(item_decode(&cursor->reader, true, ret_item, ret_bytes));
    cursor->left--;
    return true;
}

static enum status items_check_within(struct slice body, uint32_t count, uint32_t changes_max,
                                      struct hash *ret_root) {
    struct item_cursor cursor;
    struct merkle_frontier frontier;
    TRY(items_open(body, count, &cursor));
    merkle_frontier_init(&frontier);
    for (size_t first = 0; first < count; first += MERKLE_RUN_MAX) {
        struct item item;
        struct slice run[MERKLE_RUN_MAX];
        struct hash root;
        size_t run_count = num_min_size(count - first, MERKLE_RUN_MAX);
        for (size_t i = 0; i < run_count; i++) {
            TRY(item_decode(&cursor.reader, false, &item, &run[i]));
            if (item.kind == ITEM_RECONFIGURE && changes_max-- == 0) return STATUS_TOO_LARGE;
        }
        merkle_run_root(run, run_count, &root);
        merkle_append(&frontier, &root);
    }
    TRY(reader_end(&cursor.reader));
    merkle_frontier_root(&frontier, ret_root);
    return STATUS_OK;
}

enum status items_check(struct slice body, uint32_t count, struct hash *ret_root) {
    return items_check_within(body, count, count, ret_root);
}

enum status items_expect(struct slice body, uint32_t count, const struct hash *root) {
    return items_expect_within(body, count, count, root);
}

enum status items_expect_within(struct slice body, uint32_t count, uint32_t changes_max, const struct hash *root) {
    struct hash found;
    TRY(items_check_within(body, count, changes_max, &found));
    return hash_equal(&found, root) ? STATUS_OK : STATUS_BAD_HASH;
}

static bool item_is_for_checks(const struct item *item) {
    if (item->kind == ITEM_TOPIC) return item_has_checkers(&item->topic);
    return item->kind == ITEM_CHECK || (item->kind == ITEM_TELL && item->tell.gap > 0);
}

uint32_t item_rules(const struct item *item) {
    if (item->kind == ITEM_TRUTH) return item->truth.value == TRUTH_OUTAGE ? RULES_STAKES : RULES_TRACKS;
    if (item->kind == ITEM_TOPIC && !item->topic.is_end && topic_is_tracked(&item->topic.terms))
        return track_terms_are_plain(&item->topic.terms.track) ? RULES_TRACKS : RULES_STAKES;
    if (item->kind == ITEM_CHECK && item->check.step == CHECK_ABANDON) return RULES_LASTING_CHECKS;
    if (item_is_for_checks(item)) return RULES_SPOT_CHECKS;
    if (item->kind == ITEM_TOPIC && item_has_timing(&item->topic)) return RULES_DOCKETS;
    if (item->kind == ITEM_TELL && item->tell.odds > 0) return RULES_CALIBRATED;
    if (item->kind == ITEM_TOPIC && !item->topic.is_end && topic_is_calibrated(&item->topic.terms))
        return RULES_CALIBRATED;
    if (item->kind == ITEM_ASK && item->ask.is_ownerless) return RULES_OWNERLESS;
    if (item->kind == ITEM_ASK && mode_is_trimmed(item->ask.mode)) return RULES_TRIMMED;
    if (item->kind == ITEM_TELL && !report_marks_are_plain(&item->tell.marks)) return RULES_WITNESSES;
    if (item->kind == ITEM_TOPIC && item_has_list_terms(&item->topic)) return RULES_WITNESSES;
    if (item->kind == ITEM_TOPIC && item_has_answers(&item->topic)) return RULES_ANSWER_RECORDS;
    if (item->kind == ITEM_ASK && item->ask.waits_for_all) return RULES_WAITING;
    if (item->kind == ITEM_ASK && item->ask.is_first_pool) return RULES_FIRST_POOLS;
    if (item->kind == ITEM_ASK && item->ask.min_support > 0) return RULES_TERMS;
    if (item->kind == ITEM_ASK) return about_is_plain(&item->ask.about) ? RULES_FIRST : RULES_SUBJECTS;
    if (item->kind == ITEM_LEVEL && item->level == LEVEL_OUTAGE) return RULES_OUTAGES;
    if (item->kind == ITEM_RECONFIGURE && item->reconfigure.change == CHANGE_RAISE_FOR) return RULES_OUTAGES;
    if (item->kind == ITEM_RECONFIGURE && !change_is_proposal(item->reconfigure.change)) return RULES_SMALL_GROUPS;
    if (item->kind == ITEM_RECONFIGURE && item->reconfigure.change == CHANGE_BUDGET) return RULES_SHARES;
    if (item->kind == ITEM_TOPIC && !item->topic.is_end && !topic_is_list(&item->topic.terms)) return RULES_ROUNDS;
    if (item->kind == ITEM_TOPIC || item_subject_of(item) != NULL) return RULES_TOPICS;
    return item->kind == ITEM_TELL && item->tell.is_value ? RULES_SUBJECTS : RULES_FIRST;
}

bool items_fit(struct slice body, uint32_t count, uint32_t rules) {
    struct item_cursor cursor;
    struct item item;
    if (rules >= RULES_NEWEST) return true;
    if (items_open(body, count, &cursor) != STATUS_OK) return false;
    while (items_next(&cursor, &item, NULL) == STATUS_OK)
        if (item_rules(&item) > rules) return false;
    return true;
}

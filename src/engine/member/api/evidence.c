/* Evidence as JSON: tell, retract, close (docs/trust/belief.md, "Questions and evidence"), and lists of them. */
#include "api/form.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/binary.h"
#include "api/number.h"
#include "base/decimal.h"
#include "base/num.h"
#include "codec/base64.h"
#include "crypto/sha256.h"

enum status form_read_question(struct slice text, struct question_id *ret_question) {
    return bytes_from_hex(text, ret_question->bytes, QUESTION_ID_BYTES);
}

enum status form_read_number(struct slice text, uint64_t most, uint64_t *ret_number) {
    int64_t number;
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] < '0' || text.data[i] > '9') return STATUS_BAD_FORMAT;
    if (text.bytes > 1 && text.data[0] == '0') return STATUS_BAD_FORMAT;
    if (decimal_parse(text, 0, &number) != STATUS_OK || (uint64_t)number > most) return STATUS_BAD_FORMAT;
    *ret_number = (uint64_t)number;
    return STATUS_OK;
}

static enum status evidence_form_take_id(struct json *json, struct question_id *ret_question) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return form_read_question(text, ret_question);
}

static enum status evidence_form_take_question(struct json *json, void *form) {
    return evidence_form_take_id(json, &((struct draft *)form)->item.tell.question);
}

/* Distinguishes a name that is too long from an invalid one. */
static enum status evidence_form_take_name(struct json *json, struct slice *ret_observation) {
    TRY(json_take_string(json, ret_observation));
    return ret_observation->bytes <= OBSERVATION_BYTES_MAX ? STATUS_OK : STATUS_TOO_LARGE;
}

static enum status evidence_form_take_observation(struct json *json, void *form) {
    return evidence_form_take_name(json, &((struct draft *)form)->item.tell.observation);
}

static enum status evidence_form_take_llr(struct json *json, void *form) {
    struct draft *draft = form;
    enum status status = number_take_nearest(json, &draft->item.tell.loglik[0], &draft->flaws);
    draft->item.tell.loglik_count = 1;
    if (draft->flaws.is_infinite)
        draft->advice =
            "llr: not a number. For -inf, a likelihood of zero, give -50, and 50 for inf: one report carries at most 50 nats. For NaN, leave the report out";
    return status;
}

/* Only the differences mean anything, and a topic of questions caps them far below what an item holds. So nothing is lost here. */
static enum status evidence_form_shift(struct draft *draft) {
    struct item_tell *tell = &draft->item.tell;
    int64_t most = INT64_MIN;
    for (uint32_t i = 0; i < tell->loglik_count; i++) most = tell->loglik[i] > most ? tell->loglik[i] : most;
    if (most == INT64_MIN) {
        draft->advice = "loglik: at least one hypothesis must have a likelihood above zero";
        return STATUS_BAD_VALUE;
    }
    for (uint32_t i = 0; i < tell->loglik_count; i++)
        tell->loglik[i] = -(int64_t)num_min_u64((uint64_t)most - (uint64_t)tell->loglik[i], ITEM_LIMIT_QUANTA);
    return STATUS_OK;
}

static enum status evidence_form_take_named(struct json *json, struct draft *draft) {
    struct item_tell *tell = &draft->item.tell;
    TRY(json_take_mark(json, '{'));
    for (uint32_t i = 0; json_peek(json) != '}'; i++) {
        if (i == TRACK_HYPOTHESES_MAX) return STATUS_TOO_MANY;
        if (i > 0) TRY(json_take_mark(json, ','));
        TRY(json_take_string(json, &draft->names[i]));
        TRY(json_take_mark(json, ':'));
        draft->unreadable = draft->names[i];
        TRY(number_take_loglik(json, &tell->loglik[i]));
        draft->unreadable = slice_of(NULL, 0);
        draft->names_count++;
    }
    tell->loglik_count = draft->names_count;
    TRY(json_take_mark(json, '}'));
    return evidence_form_shift(draft);
}

static enum status evidence_form_take_loglik(struct json *json, void *form) {
    struct draft *draft = form;
    struct item_tell *tell = &draft->item.tell;
    if (json_peek(json) == '{') return evidence_form_take_named(json, draft);
    enum status status =
        number_take_all_nearest(json, HYPOTHESES_MAX, tell->loglik, &tell->loglik_count, &draft->flaws);
    if (draft->flaws.is_infinite)
        draft->advice =
            "loglik: not a number. For -inf, a likelihood of zero, give 50 less than the largest, and 50 more than the smallest for inf: one report carries at most 50 nats. For NaN, leave the report out";
    TRY(status);
    return tell->loglik_count >= HYPOTHESES_MIN ? STATUS_OK : STATUS_WRONG_HYPOTHESES;
}

static enum status evidence_form_take_probability(struct json *json, void *form) {
    struct item_tell *tell = &((struct draft *)form)->item.tell;
    TRY(number_take_odds(json, &tell->loglik[0]));
    tell->loglik_count = 1;
    return STATUS_OK;
}

static enum status evidence_form_take_value(struct json *json, void *form) {
    struct draft *draft = form;
    TRY(json_take_number(json, &draft->value));
    draft->item.tell.loglik[0] = 0;
    draft->item.tell.loglik_count = 1;
    draft->item.tell.is_value = true;
    return STATUS_OK;
}

static enum status evidence_form_take_vote(struct json *json, void *form) {
    struct draft *draft = form;
    draft->vote = (struct slice){NULL, 0};
    TRY(json_peek(json) == 'n' ? json_take_null(json) : json_take_string(json, &draft->vote));
    draft->item.tell.loglik[0] = 0;
    draft->item.tell.loglik_count = 1;
    draft->item.tell.is_value = true;
    return STATUS_OK;
}

static enum status evidence_form_take_gap(struct json *json, void *form) {
    int64_t gap;
    if (number_take(json, BALLOT_GAP_DECIMALS, 1, BALLOT_GAP_MAX, &gap) != STATUS_OK) return STATUS_BAD_VALUE;
    ((struct draft *)form)->item.tell.gap = (uint64_t)gap;
    return STATUS_OK;
}

static enum status evidence_form_take_odds(struct json *json, void *form) {
    int64_t odds;
    if (number_take(json, 0, 1, UINT32_MAX, &odds) != STATUS_OK) return STATUS_BAD_VALUE;
    ((struct draft *)form)->item.tell.odds = (uint32_t)odds;
    return STATUS_OK;
}

static enum status evidence_form_take_unit(struct json *json, void *form) {
    TRY(json_take_string(json, &((struct draft *)form)->unit));
    return ((struct draft *)form)->unit.bytes <= UNIT_BYTES_MAX ? STATUS_OK : STATUS_TOO_LARGE;
}

static enum status evidence_form_take_content(struct json *json, void *form) {
    struct draft *draft = form;
    TRY(json_take_string(json, &draft->content));
    if (draft->content.bytes == 0) return STATUS_BAD_VALUE;
    return draft->content.bytes <= CONTENT_BYTES_MAX ? STATUS_OK : STATUS_TOO_LARGE;
}

static enum status evidence_form_take_content_base64(struct json *json, void *form) {
    struct draft *draft = form;
    struct slice text;
    size_t bytes;
    TRY(json_take_string(json, &text));
    enum status status = base64_decode(text, draft->scratch, CONTENT_BYTES_MAX, &bytes);
    if (status != STATUS_OK) return status == STATUS_NO_SPACE ? STATUS_TOO_LARGE : status;
    if (bytes == 0) return STATUS_BAD_VALUE;
    draft->content = slice_of(draft->scratch, bytes);
    return STATUS_OK;
}

static enum status evidence_form_take_observed_at(struct json *json, void *form) {
    return number_take_time(json, &((struct draft *)form)->item.tell.observed_us);
}

static enum status evidence_form_take_reach(struct json *json, void *form) {
    struct slice word;
    TRY(json_take_string(json, &word));
    for (enum reach_of_name reach = REACH_ITSELF; reach < REACHES; reach++) {
        ((struct draft *)form)->item.tell.marks.reach = reach;
        if (slice_equal(word, slice_of_text(reach_names[reach]))) return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status evidence_form_take_for(struct json *json, void *form) {
    return form_take_seconds(json, 1, &((struct draft *)form)->for_us);
}

static enum status evidence_form_take_until(struct json *json, void *form) {
    uint64_t *until_us = &((struct draft *)form)->item.tell.marks.until_us;
    TRY(number_take_time(json, until_us));
    return *until_us > 0 && *until_us <= REPORT_UNTIL_MAX_US ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status evidence_form_take_by_hand(struct json *json, void *form) {
    return json_take_bool(json, &((struct draft *)form)->item.tell.marks.is_by_hand);
}

static enum status evidence_form_take_round(struct json *json, void *form) {
    return json_take_bool(json, &((struct draft *)form)->may_round);
}

static struct item_subject *evidence_form_subject(struct draft *draft) {
    return draft->item.kind == ITEM_TELL ? &draft->item.tell.subject : &draft->item.retract.subject;
}

static enum status evidence_form_take_topic(struct json *json, void *form) {
    struct slice *topic = &evidence_form_subject(form)->topic;
    TRY(json_take_string(json, topic));
    return topic_name_valid(*topic) ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status evidence_form_take_subject(struct json *json, void *form) {
    struct draft *draft = form;
    struct slice *text = &evidence_form_subject(draft)->text;
    TRY(json_take_string(json, text));
    if (text->bytes > 8 * SUBJECT_BYTES_MAX) return STATUS_TOO_LARGE;
    draft->written_subject = *text;
    if (draft->spell != NULL) *text = slice_of(draft->subject, draft->spell(*text, draft->subject));
    return text->bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Either an id, or a topic and a subject. */
static enum status evidence_form_check_target(struct draft *draft, bool has_id, struct refusal *ret_refusal) {
    const struct item_subject *subject = evidence_form_subject(draft);
    int named = (subject->topic.bytes > 0) + (subject->text.bytes > 0);
    if (named == (has_id ? 0 : 2)) return STATUS_OK;
    if (named == 0) return refusal_say(ret_refusal, STATUS_MISSING, "question: the field is missing");
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "give either question, or both topic and subject");
}

enum {
    QUESTION,
    OBSERVATION,
    LLR,
    LOGLIK,
    PROBABILITY,
    VALUE,
    UNIT,
    CONTENT,
    CONTENT_BASE64,
    OBSERVED_AT,
    TOPIC,
    SUBJECT,
    VOTE,
    TELL_REACH,
    TELL_FOR,
    TELL_UNTIL,
    TELL_BY_HAND,
    TELL_ROUND,
    TELL_ODDS,
    TELL_GAP,
    TELL_FIELDS
};

static const struct json_field tell_fields[TELL_FIELDS] = {
    [QUESTION] = {"question", evidence_form_take_question, false, "expected 32 hexadecimal digits"},
    [OBSERVATION] = {"observation", evidence_form_take_observation, false, "expected text of 1 to 128 bytes"},
    [LLR] = {"llr", evidence_form_take_llr, false, NULL},
    [LOGLIK] = {"loglik", evidence_form_take_loglik, false, "expected a list with one number for each hypothesis"},
    [PROBABILITY] =
        {"probability", evidence_form_take_probability, false,
         "expected a number above 0 and below 1; for certainty give an llr of -50 or 50, the most that one report carries"},
    [VALUE] = {"value", evidence_form_take_value, false, NULL},
    [UNIT] = {"unit", evidence_form_take_unit, false, "expected text of up to 32 bytes"},
    [CONTENT] = {"content", evidence_form_take_content, false, "expected text of 1 to 65536 bytes"},
    [CONTENT_BASE64] = {"content_base64", evidence_form_take_content_base64, false,
                        "expected 1 to 65536 bytes in padded base64"},
    [OBSERVED_AT] = {"observed_at", evidence_form_take_observed_at, false,
                     "expected an RFC 3339 time, or microseconds since 1970"},
    [TOPIC] = {"topic", evidence_form_take_topic, false, "expected the name of a topic"},
    [SUBJECT] = {"subject", evidence_form_take_subject, false, "expected text that is not blank"},
    [VOTE] = {"vote", evidence_form_take_vote, false, "expected a hypothesis, or null to abstain"},
    [TELL_REACH] = {"reach", evidence_form_take_reach, false, "expected itself, and-below or only-below"},
    [TELL_FOR] = {"for", evidence_form_take_for, false, "expected a number of seconds above 0"},
    [TELL_UNTIL] = {"until", evidence_form_take_until, false,
                    "expected an RFC 3339 time, or microseconds since 1970"},
    [TELL_BY_HAND] = {"by_hand", evidence_form_take_by_hand, false, "expected true or false"},
    [TELL_ODDS] = {"odds", evidence_form_take_odds, false, "expected a whole number from 1 to 4294967295"},
    [TELL_GAP] = {"gap", evidence_form_take_gap, false,
                  "expected a number above 0 and up to 9e9, with at most 6 decimals"},
    [TELL_ROUND] = {"round", evidence_form_take_round, false, "expected true or false"},
};

#define EVIDENCE_HOW_TO_ROUND "to round it, add --round, \"round\": true over HTTP, or round=True in Python"

/* `round` may follow the numbers, so only the whole object shows whether they are too fine. */
static enum status evidence_form_take_fields(struct json *json, struct draft *draft, uint64_t *ret_present,
                                             struct refusal *ret_refusal) {
    draft->may_round = false;
    draft->flaws = (struct number_flaws){0};
    draft->advice = NULL;
    draft->names_count = 0;
    draft->unreadable = slice_of(NULL, 0);
    enum status status = json_take_object(json, tell_fields, TELL_FIELDS, draft, ret_present, ret_refusal);
    if (draft->advice != NULL) return refusal_say(ret_refusal, status, "%s", draft->advice);
    if (draft->unreadable.bytes > 0)
        return refusal_say(
            ret_refusal, status,
            "loglik: expected a number below 9e9 for \"%.*s\", or \"-inf\" as a string. For NaN, leave the report out",
            REFUSAL_QUOTE(draft->unreadable));
    if (status != STATUS_OK || !draft->flaws.is_rounded || draft->may_round) return status;
    return refusal_say(ret_refusal, STATUS_TOO_FINE, "%s: %s; " EVIDENCE_HOW_TO_ROUND,
                       *ret_present >> LLR & 1 ? "llr" : "loglik", status_text(STATUS_TOO_FINE));
}

/* How many of the fields in `mask` are there. */
static unsigned count_of(uint64_t present, uint32_t mask) { return (unsigned)__builtin_popcountll(present & mask); }

/* Checks a tell or retraction, in which only the observation can be malformed. */
static enum status evidence_check_item(const struct item *item, struct refusal *ret_refusal) {
    enum status status = item_valid(item);
    if (status == STATUS_BAD_FORMAT)
        return refusal_say(ret_refusal, status,
                           "observation: expected 1 to %d bytes of text without control characters",
                           OBSERVATION_BYTES_MAX);
    return status == STATUS_OK ? STATUS_OK : refusal_of(ret_refusal, status, NULL);
}

static enum status evidence_form_check_marks(const struct draft *draft, struct refusal *ret_refusal) {
    const struct item_tell *tell = &draft->item.tell;
    struct cover_key key;
    if (report_marks_are_plain(&tell->marks) && draft->for_us == 0) return STATUS_OK;
    if (tell->subject.topic.bytes == 0 || tell->is_value)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "reach, for, until and by_hand: only a list takes them, with its topic and subject");
    if (draft->for_us > 0 && tell->marks.until_us > 0)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "give either for or until, not both");
    if (tell->marks.reach != REACH_ITSELF && cover_key_of(tell->subject.text, &key) != COVER_NAME)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "reach: only a domain of two or more labels can stand for the names below it; "
                           "a network always stands for its addresses");
    return STATUS_OK;
}

static enum status evidence_form_check_tell(struct draft *draft, uint64_t present, struct refusal *ret_refusal) {
    unsigned values = count_of(present, 1u << LLR | 1u << LOGLIK | 1u << PROBABILITY | 1u << VALUE | 1u << VOTE);
    if (values == 0)
        return refusal_say(
            ret_refusal, STATUS_MISSING,
            "one of llr, loglik and probability is needed, or value for a question that asks for a number");
    if (values > 1)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "give only one of llr, loglik, probability and value");
    if (count_of(present, 1u << UNIT) > 0 && count_of(present, 1u << VALUE) == 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "unit: only allowed together with value");
    if (count_of(present, 1u << CONTENT | 1u << CONTENT_BASE64) > 1)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "give either content or content_base64, not both");
    if (draft->item.tell.gap > 0 && (!draft->has_vote || draft->vote.data == NULL))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "gap: only allowed together with a vote for a hypothesis");
    if (draft->item.tell.gap > 0 && draft->item.tell.odds == 0) draft->item.tell.odds = 1;
    if (draft->item.tell.odds > 0 && !draft->has_vote)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "odds: only allowed together with vote");
    TRY(evidence_form_check_marks(draft, ret_refusal));
    return evidence_check_item(&draft->item, ret_refusal);
}

enum status form_settle_listed(const struct draft *draft, struct refusal *ret_refusal) {
    if (draft->item.kind != ITEM_TELL || draft->encoded.bytes > 0) return STATUS_OK;
    if (draft->has_vote)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "vote: only a jury takes one, with its topic and subject");
    if (draft->names_count > 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "loglik: only a topic of questions takes it by name, with its topic and subject");
    if (draft->item.tell.is_value && draft->item.tell.subject.topic.bytes > 0)
        return refusal_say(ret_refusal, STATUS_WANTS_HYPOTHESES,
                           "value: this topic is a list, which takes llr, loglik or probability");
    return draft->has_observation ? STATUS_OK
                                  : refusal_say(ret_refusal, STATUS_MISSING, "observation: the field is missing");
}

enum status form_take_tell(struct json *json, struct draft *draft, struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    uint64_t present;
    draft->item.kind = ITEM_TELL;
    draft->content = draft->value = draft->unit = slice_of(NULL, 0);
    tell->subject = (struct item_subject){.topic.bytes = 0};
    tell->question = (struct question_id){{0}};
    tell->marks = (struct report_marks){.until_us = 0};
    tell->observed_us = draft->for_us = 0;
    tell->is_value = false;
    tell->gap = tell->odds = 0;
    tell->observation = slice_of_text("none");
    TRY(evidence_form_take_fields(json, draft, &present, ret_refusal));
    TRY(evidence_form_check_target(draft, present >> QUESTION & 1, ret_refusal));
    draft->has_observation = present >> OBSERVATION & 1;
    draft->has_vote = present >> VOTE & 1;
    if (present >> QUESTION & 1) TRY(form_settle_listed(draft, ret_refusal));
    tell->has_content = draft->content.bytes > 0;
    tell->content = (struct hash){{0}};
    TRY(evidence_form_check_tell(draft, present, ret_refusal));
    if (tell->has_content) sha256_of(draft->content, &tell->content);
    return STATUS_OK;
}

/* The text comes from the request, so it is truncated and shown without control characters. */
static int evidence_form_shown_bytes(struct slice text) { return (int)num_min_size(text.bytes, 40); }

/* The unit comes from the state and has no control characters; refusal_say would turn a degree sign into "??". */
static enum status evidence_refuse_unit(struct slice unit, struct refusal *ret_refusal) {
    if (unit.bytes == 0) return refusal_say(ret_refusal, STATUS_BAD_VALUE, "unit: the question has none");
    *ret_refusal = (struct refusal){.status = STATUS_BAD_VALUE};
    (void)snprintf(ret_refusal->detail, sizeof ret_refusal->detail, "unit: the question uses %.*s", (int)unit.bytes,
                   (const char *)unit.data);
    return STATUS_BAD_VALUE;
}

enum status form_settle_value(struct draft *draft, const struct about *about, struct refusal *ret_refusal) {
    int64_t value;
    struct slice said = draft->value;
    if (draft->unit.bytes > 0 && !slice_equal(draft->unit, about->unit))
        return evidence_refuse_unit(about->unit, ret_refusal);
    enum status status = (draft->may_round ? decimal_round : decimal_parse)(said, about->decimals, &value);
    if (status == STATUS_TOO_FINE)
        return refusal_say(ret_refusal, status,
                           "value: \"%.*s\" has more decimals than the question takes: %" PRIu32
                           "; " EVIDENCE_HOW_TO_ROUND,
                           evidence_form_shown_bytes(said), (const char *)said.data, about->decimals);
    if (status == STATUS_OVERFLOW || (status == STATUS_OK && (value > VALUE_MAX || value < -VALUE_MAX)))
        return refusal_say(ret_refusal, STATUS_OVER_ITEM_LIMIT, "value: \"%.*s\" is too large",
                           evidence_form_shown_bytes(said), (const char *)said.data);
    if (status != STATUS_OK) return refusal_of(ret_refusal, status, "value");
    draft->item.tell.loglik[0] = value;
    return STATUS_OK;
}

static enum status evidence_form_take_retract_question(struct json *json, void *form) {
    return evidence_form_take_id(json, &((struct draft *)form)->item.retract.question);
}

static enum status evidence_form_take_retract_observation(struct json *json, void *form) {
    return evidence_form_take_name(json, &((struct draft *)form)->item.retract.observation);
}

enum status form_take_retract(struct json *json, struct draft *draft, struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"question", evidence_form_take_retract_question, false, "expected 32 hexadecimal digits"},
        {"observation", evidence_form_take_retract_observation, true, "expected text of 1 to 128 bytes"},
        {"topic", evidence_form_take_topic, false, "expected the name of a topic"},
        {"subject", evidence_form_take_subject, false, "expected text that is not blank"},
    };
    uint64_t present;
    draft->item.kind = ITEM_RETRACT;
    draft->item.retract.question = (struct question_id){{0}};
    draft->item.retract.subject = (struct item_subject){.topic.bytes = 0};
    draft->content = slice_of(NULL, 0);
    TRY(json_take_object(json, fields, sizeof fields / sizeof fields[0], draft, &present, ret_refusal));
    TRY(evidence_form_check_target(draft, present >> QUESTION & 1, ret_refusal));
    return evidence_check_item(&draft->item, ret_refusal);
}

static enum status evidence_form_take_close_question(struct json *json, void *form) {
    return evidence_form_take_id(json, &((struct draft *)form)->item.close.question);
}

enum status form_take_close(struct json *json, struct draft *draft, struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"question", evidence_form_take_close_question, true, "expected 32 hexadecimal digits"}};
    uint64_t present;
    draft->item.kind = ITEM_CLOSE;
    draft->content = slice_of(NULL, 0);
    return json_take_object(json, fields, sizeof fields / sizeof fields[0], draft, &present, ret_refusal);
}

/* Lists. */

struct form_list form_list_of(uint8_t *text, size_t bytes, form_take take, bool is_lines) {
    struct form_list list = {.json = json_of(text, bytes), .take = take, .is_lines = is_lines, .is_first = true};
    list.is_array = !is_lines && json_peek(&list.json) == '[';
    list.line = list.json.line;
    if (list.is_array) list.json.at++;
    return list;
}

struct form_list form_list_of_binary(struct slice bytes, enum item_kind kind) {
    return (struct form_list){.sequence = reader_of(bytes), .kind = kind};
}

/* Moves to the next object; STATUS_NOT_FOUND after the last. */
static enum status find_next(struct form_list *list, struct refusal *ret_refusal) {
    bool more = true;
    if (list->is_array && json_next_element(&list->json, &list->is_first, &more) != STATUS_OK)
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "not JSON: a comma or a closing bracket was expected");
    if (list->is_array && !more) {
        list->is_array = false;
        if (json_end(&list->json) == STATUS_OK) return STATUS_NOT_FOUND;
        return refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the array");
    }
    if (!list->is_array && json_end(&list->json) == STATUS_OK) return STATUS_NOT_FOUND;
    return STATUS_OK;
}

enum status form_list_next(struct form_list *list, struct draft *draft, struct refusal *ret_refusal) {
    if (list->take == NULL) {
        list->index = list->line++;
        return binary_take(&list->sequence, list->kind, draft, ret_refusal);
    }
    list->index += list->last_line > 0;
    enum status found = find_next(list, ret_refusal);
    (void)json_peek(&list->json);
    list->line = list->json.line;
    TRY(found);
    if (list->is_lines && list->line == list->last_line)
        return refusal_say(ret_refusal, STATUS_TRAILING_BYTES, "each object must be on a line of its own");
    TRY(list->take(&list->json, draft, ret_refusal));
    list->last_line = list->json.line;
    if (list->is_lines && list->last_line != list->line)
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "not JSON Lines: the object spans more than one line");
    return STATUS_OK;
}

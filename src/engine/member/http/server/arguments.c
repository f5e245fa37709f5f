/* Reading path variables and query arguments (http/server/arguments.h). */
#include "http/server/arguments.h"

#include "api/events.h"
#include "base/decimal.h"
#include "codec/utf8.h"
#include "http/server/resource.h"

/* Path variables. */

enum status key_question(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (form_read_question(key, &request->id) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "a question id has 32 hexadecimal digits");
}

enum status key_family(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (key.bytes > FAMILY_BYTES_MAX)
        return refusal_say(ret_refusal, STATUS_TOO_LARGE, "a family name has at most %d bytes", FAMILY_BYTES_MAX);
    memcpy(request->family, key.data, key.bytes);
    request->family_bytes = (uint32_t)key.bytes;
    return STATUS_OK;
}

enum status key_topic(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (!topic_name_valid(key))
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT,
                           "a topic's name is a lower-case letter, then up to %d such letters, digits and hyphens",
                           TOPIC_NAME_BYTES_MAX - 1);
    memcpy(request->topic, key.data, key.bytes);
    request->topic[key.bytes] = '\0';
    return STATUS_OK;
}

/* "2-0". */
static enum status argument_take_proof(struct slice key, struct request *request) {
    const uint8_t *hyphen = memchr(key.data, '-', key.bytes);
    int64_t member, proof;
    if (hyphen == NULL) return STATUS_BAD_FORMAT;
    size_t before = (size_t)(hyphen - key.data);
    TRY(decimal_parse(slice_of(key.data, before), 0, &member));
    TRY(decimal_parse(slice_of(hyphen + 1, key.bytes - before - 1), 0, &proof));
    if (member < 0 || member >= MEMBERS_MAX || proof < 0 || proof >= PROOFS_PER_MEMBER_MAX) return STATUS_BAD_VALUE;
    request->member = (uint32_t)member;
    request->proof = (uint32_t)proof;
    return STATUS_OK;
}

enum status key_proof(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (argument_take_proof(key, request) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_FORMAT,
                       "a proof id is the member's number and the proof's, such as 2-0");
}

enum status key_problem(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (refusal_find(key, &request->problem) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_NOT_FOUND, "there is no error with this name");
}

static enum status argument_take_epoch(struct slice key, uint64_t *ret_epoch) {
    int64_t epoch;
    TRY(decimal_parse(key, 0, &epoch));
    if (epoch < 0) return STATUS_BAD_VALUE;
    *ret_epoch = (uint64_t)epoch;
    return STATUS_OK;
}

enum status key_epoch(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (argument_take_epoch(key, &request->epoch) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "an epoch is a whole number, 0 or more");
}

enum status key_chunk(struct request *request, struct slice key, struct refusal *ret_refusal) {
    return snapshots_read(key, &request->chunk, ret_refusal);
}

enum status key_receipt(struct request *request, struct slice key, struct refusal *ret_refusal) {
    return receipts_read(key, &request->receipt, ret_refusal);
}

enum status key_page_file(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (page_find(key, &request->page_file) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_NOT_FOUND, "the page has no such file");
}

/* Query arguments. */

static enum status argument_take_word(const char *value, const char *const *words, unsigned count,
                                      unsigned *ret_word) {
    for (unsigned i = 0; i < count; i++) {
        if (words[i] == NULL || strcmp(value, words[i]) != 0) continue;
        *ret_word = i;
        return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status argument_take_ack(struct request *request, const char *value) {
    static const char *const words[] = {
        [ACK_LOCAL] = "local", [ACK_AVAILABLE] = "available", [ACK_COMMITTED] = "committed", [ACK_FINAL] = "final"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    request->ack = (enum ack)word;
    return STATUS_OK;
}

static enum status argument_take_read(struct request *request, const char *value) {
    static const char *const words[] = {
        [READ_LOCAL] = "local", [READ_COMMITTED] = "committed", [READ_FINAL] = "final"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    request->read = (enum read)word;
    return STATUS_OK;
}

static enum status argument_take_algorithm(struct request *request, const char *value) {
    static const char *const words[] = {[COSE_EDDSA] = "-8", [COSE_ED25519] = "-19"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    request->receipt.entry.has_algorithm = true;
    request->receipt.entry.algorithm = (enum cose_algorithm)word;
    return STATUS_OK;
}

enum status argument_take_bool(const char *value, bool *ret_bool) {
    static const char *const words[] = {"false", "true"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    *ret_bool = word == 1;
    return STATUS_OK;
}

static enum status argument_take_atomic(struct request *request, const char *value) {
    bool is_atomic;
    TRY(argument_take_bool(value, &is_atomic));
    request->may_be_partial = !is_atomic;
    return STATUS_OK;
}

static enum status argument_take_dry_run(struct request *request, const char *value) {
    return argument_take_bool(value, &request->is_dry);
}

static enum status argument_take_count(const char *value, uint64_t most, uint64_t *ret_count) {
    int64_t count;
    TRY(decimal_parse(slice_of_text(value), 0, &count));
    if (count < 0 || (uint64_t)count > most) return STATUS_BAD_VALUE;
    *ret_count = (uint64_t)count;
    return STATUS_OK;
}

static enum status argument_take_first_epoch(struct request *request, const char *value) {
    return argument_take_epoch(slice_of_text(value), &request->epoch);
}

static enum status argument_take_from(struct request *request, const char *value) {
    return argument_take_count(value, INT64_MAX, &request->from.major);
}

static enum status argument_take_cursor(struct request *request, const char *value) {
    return cursor_read(value, &request->from);
}

static enum status argument_take_types(struct request *request, const char *value) {
    return events_read_types(value, &request->types);
}

static enum status argument_take_question(struct request *request, const char *value) {
    request->is_of_question = true;
    return form_read_question(slice_of_text(value), &request->id);
}

static enum status argument_take_status(struct request *request, const char *value) {
    static const char *const words[] = {
        [QUESTION_OPEN] = "open", [QUESTION_DECIDED] = "decided", [QUESTION_UNDECIDED] = "undecided"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    request->questions.has_status = true;
    request->questions.status = (enum question_status)word;
    return STATUS_OK;
}

static enum status argument_take_order(struct request *request, const char *value) {
    static const char *const words[] = {
        [SEARCH_OLDEST] = "oldest", [SEARCH_NEWEST] = "newest",     [SEARCH_CHANGED] = "changed",
        [SEARCH_SUREST] = "surest", [SEARCH_UNSUREST] = "unsurest", [SEARCH_MARGIN] = "margin",
        [SEARCH_TITLE] = "title"};
    unsigned word;
    TRY(argument_take_word(value, words, sizeof words / sizeof words[0], &word));
    request->questions.order = (enum search_order)word;
    return STATUS_OK;
}

static enum status argument_take_subject(struct request *request, const char *value) {
    request->subject = value;
    return utf8_valid(slice_of_text(value)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status argument_take_text(struct request *request, const char *value) {
    request->questions.text = value;
    return utf8_valid(slice_of_text(value)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status argument_take_outcome(struct request *request, const char *value) {
    request->questions.outcome = value;
    return utf8_valid(slice_of_text(value)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status argument_take_own(struct request *request, const char *value) {
    return argument_take_bool(value, &request->questions.is_own);
}

static enum status argument_take_whole(struct request *request, const char *value) {
    return argument_take_bool(value, &request->questions.is_whole);
}

static enum status argument_take_closed(struct request *request, const char *value) {
    return argument_take_bool(value, &request->questions.is_closed);
}

static enum status argument_take_topics(struct request *request, const char *value) {
    bool has_topics;
    TRY(argument_take_bool(value, &has_topics));
    request->questions.skips_topics = !has_topics;
    return STATUS_OK;
}

static enum status argument_take_observation(struct request *request, const char *value) {
    request->observation = value;
    return utf8_valid(slice_of_text(value)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status argument_take_limit(struct request *request, const char *value) {
    TRY(argument_take_count(value, SEARCH_PAGE_MAX, &request->limit));
    return request->limit > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status argument_take_batches(struct request *request, const char *value) {
    TRY(argument_take_limit(request, value));
    return request->limit <= HISTORY_BATCHES_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

const struct argument_kind argument_ack = {argument_take_ack, "local, available, committed or final"};
const struct argument_kind argument_algorithm = {argument_take_algorithm, "-19 or -8"};
const struct argument_kind argument_atomic = {argument_take_atomic, "true or false"};
const struct argument_kind argument_batches = {argument_take_batches, "a whole number from 1 to 64"};
const struct argument_kind argument_closed = {argument_take_closed, "true or false"};
const struct argument_kind argument_cursor = {argument_take_cursor, "the \"next\" of the previous page"};
const struct argument_kind argument_dry_run = {argument_take_dry_run, "true or false"};
const struct argument_kind argument_epoch = {argument_take_first_epoch, "a whole number, 0 or more"};
const struct argument_kind argument_from = {argument_take_from, "a whole number, 0 or more"};
const struct argument_kind argument_limit = {argument_take_limit, "a whole number from 1 to 1000"};
const struct argument_kind argument_observation = {argument_take_observation, "UTF-8 text"};
const struct argument_kind argument_order = {argument_take_order,
                                             "oldest, newest, changed, surest, unsurest, margin or title"};
const struct argument_kind argument_outcome = {argument_take_outcome, "UTF-8 text"};
const struct argument_kind argument_own = {argument_take_own, "true or false"};
const struct argument_kind argument_question = {argument_take_question, "a question id of 32 hexadecimal digits"};
const struct argument_kind argument_read = {argument_take_read, "local, committed or final"};
const struct argument_kind argument_status = {argument_take_status, "open, decided or undecided"};
const struct argument_kind argument_subject = {argument_take_subject, "UTF-8 text"};
const struct argument_kind argument_text = {argument_take_text, "UTF-8 text"};
const struct argument_kind argument_whole = {argument_take_whole, "true or false"};
const struct argument_kind argument_topics = {argument_take_topics, "true or false"};
const struct argument_kind argument_types = {argument_take_types,
                                             "event types separated by commas, such as posterior,verdict"};

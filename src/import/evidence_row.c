/* Rows of evidence (import/evidence_row.h). */
#include "import/evidence_row.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/limits.h"
#include "base/num.h"
#include "client/submission.h"
#include "codec/utf8.h"
#include "exchange/amount.h"
#include "exchange/moment.h"
#include "exchange/plain.h"

enum { SHOWN_BYTES = 60, PROBABILITY_SCALE = 18, OTHER_BYTES = 32 };

const struct sheet_column row_columns[ROW_FIELDS] = {
    [ROW_QUESTION] = {{"question"}},
    [ROW_OBSERVATION] = {{"observation"}},
    [ROW_LLR] = {{"llr"}},
    [ROW_LOGLIK] = {{"loglik"}},
    [ROW_PROBABILITY] = {{"probability"}},
    [ROW_VOTE] = {{"vote", "verdict"}},
    [ROW_CONTENT] = {{"content"}},
    [ROW_CONTENT_BASE64] = {{"content_base64"}},
    [ROW_OBSERVED_AT] = {{"observed_at"}},
};

static enum status blame_field(const struct evidence_row *row, enum row_field field, struct blame *ret_blame,
                               enum status status, const char *format, ...) __attribute__((format(printf, 5, 6)));
static enum status blame_field(const struct evidence_row *row, enum row_field field, struct blame *ret_blame,
                               enum status status, const char *format, ...) {
    va_list arguments;
    struct slice value = row->fields[field];
    *ret_blame = (struct blame){.line = row->line};
    (void)snprintf(ret_blame->path, sizeof ret_blame->path, "%s", row_columns[field].names[0]);
    int bytes = snprintf(ret_blame->text, sizeof ret_blame->text, "\"%.*s\" ",
                         (int)num_min_size(value.bytes, SHOWN_BYTES), (const char *)value.data);
    va_start(arguments, format);
    (void)vsnprintf(ret_blame->text + bytes, sizeof ret_blame->text - (size_t)bytes, format, arguments);
    va_end(arguments);
    for (char *at = ret_blame->text; *at != '\0'; at++)
        if (*at < ' ' || *at > 126) *at = '?';
    return status;
}

/* Names that look the same are the same (exchange/plain.h). */
static void set_plain(json_t *json, const char *name, struct slice text) {
    size_t bytes;
    char *plain = plain_text(text, &bytes);
    json_t *value = json_stringn(plain, bytes);
    MUST(json_object_set_new(json, name, value != NULL ? value : json_string("")));
    free(plain);
}

static enum status evidence_row_spell(const struct evidence_row *row, enum row_field field, struct slice text,
                                      char ret_number[AMOUNT_BYTES_MAX + 1], struct blame *ret_blame) {
    enum status status = amount_read(text, row->has_decimal_comma, ret_number);
    if (status == STATUS_OK) return status;
    return blame_field(row, field, ret_blame, status,
                       status == STATUS_BAD_VALUE ? "is ambiguous (decimal or thousands comma): use a decimal point"
                                                  : "is not a valid number");
}

static enum status set_number(const struct evidence_row *row, enum row_field field, json_t *json,
                              struct blame *ret_blame) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(evidence_row_spell(row, field, row->fields[field], number, ret_blame));
    evidence_set_text(json, row_columns[field].names[0], number);
    return STATUS_OK;
}

static enum status evidence_row_set_loglik(const struct evidence_row *row, json_t *json, struct blame *ret_blame) {
    struct slice rest = row->fields[ROW_LOGLIK];
    json_t *list = json_array();
    MUST(json_object_set_new(json, "loglik", list));
    for (bool more = true; more;) {
        char number[AMOUNT_BYTES_MAX + 1];
        size_t bytes = 0;
        while (bytes < rest.bytes && rest.data[bytes] != ';' && rest.data[bytes] != '|') bytes++;
        TRY(evidence_row_spell(row, ROW_LOGLIK, slice_of(rest.data, bytes), number, ret_blame));
        json_t *value = json_string(number);
        MUST(json_array_append_new(list, value != NULL ? value : json_string("")));
        more = bytes < rest.bytes;
        if (more) rest = slice_of(rest.data + bytes + 1, rest.bytes - bytes - 1);
    }
    return STATUS_OK;
}

static enum status set_time(const struct evidence_row *row, json_t *json, struct blame *ret_blame) {
    uint64_t us;
    enum status status = moment_from_text(row->fields[ROW_OBSERVED_AT], &us);
    if (status == STATUS_BAD_VALUE)
        return blame_field(row, ROW_OBSERVED_AT, ret_blame, status,
                           "is not a time, or its day and month are ambiguous, or it is a spreadsheet's day number: "
                           "write it as 2026-03-01T12:00:00Z");
    if (status != STATUS_OK)
        return blame_field(row, ROW_OBSERVED_AT, ret_blame, status,
                           "is not a time: write it as 2026-03-01T12:00:00Z");
    MUST(json_object_set_new(json, "observed_at", json_integer((json_int_t)us)));
    return STATUS_OK;
}

/* Votes. */

/* A certain vote would be a proof, so it is treated as right with a given probability. This writes the probability
 * that is left for the other hypotheses. */
static void share_rest(const char *certain, uint32_t others, char ret_text[OTHER_BYTES]) {
    int64_t value = 0;
    struct writer writer = writer_of(ret_text, OTHER_BYTES - 1);
    MUST(decimal_parse(slice_of_text(certain), PROBABILITY_SCALE, &value));
    decimal_put(&writer, (INT64_C(1000000000000000000) - value) / others, PROBABILITY_SCALE);
    ret_text[writer.bytes] = '\0';
}

/* 0 or 1, however it is written; -1: neither. */
static int certainty_of(const char *number) {
    int64_t value;
    if (decimal_parse(slice_of_text(number), PROBABILITY_SCALE, &value) != STATUS_OK) return -1;
    return value == 0 ? 0 : value == INT64_C(1000000000000000000) ? 1 : -1;
}

static enum status set_probability(const struct evidence_row *row, enum row_field field,
                                   struct upload_reading *reading, json_t *json, struct blame *ret_blame) {
    char number[AMOUNT_BYTES_MAX + 1];
    char rest[OTHER_BYTES];
    TRY(evidence_row_spell(row, field, row->fields[field], number, ret_blame));
    int certainty = certainty_of(number);
    if (certainty >= 0) {
        reading->votes++;
        share_rest(reading->certain, 1, rest);
    }
    evidence_set_text(json, "probability", certainty < 0 ? number : certainty == 1 ? reading->certain : rest);
    return STATUS_OK;
}

/* The hypothesis that a word names, or the number of hypotheses if there is none. */
static uint32_t find_hypothesis(const json_t *names, struct slice word) {
    uint32_t h = 0;
    for (; h < json_array_size(names); h++) {
        const char *name = json_string_value(json_array_get(names, h));
        if (strlen(name) == word.bytes && strncasecmp(name, (const char *)word.data, word.bytes) == 0) break;
    }
    return h;
}

/* With two hypotheses the vote is sent as a probability, and the member takes the logarithm. With more it is sent as
 * the log-likelihoods of a judge who is equally likely to pick any wrong one. */
static enum status set_word(const struct evidence_row *row, struct upload_reading *reading, const char *question,
                            json_t *json, struct blame *ret_blame) {
    char rest[OTHER_BYTES];
    const json_t *names =
        reading->hypotheses != NULL && question != NULL ? reading->hypotheses(reading->context, question) : NULL;
    if (names == NULL)
        return blame_field(row, ROW_VOTE, ret_blame, STATUS_MISSING,
                           "is a word, but the question's hypotheses could not be fetched");
    uint32_t count = (uint32_t)json_array_size(names);
    uint32_t h = find_hypothesis(names, row->fields[ROW_VOTE]);
    if (h == count)
        return blame_field(row, ROW_VOTE, ret_blame, STATUS_BAD_VALUE,
                           "is neither a probability nor one of the hypotheses (such as \"%s\")",
                           json_string_value(json_array_get(names, 0)));
    if (count != 2)
        return blame_field(row, ROW_VOTE, ret_blame, STATUS_BAD_VALUE,
                           "names only one of %u hypotheses: give a loglik with a number for each", (unsigned)count);
    reading->votes++;
    share_rest(reading->certain, 1, rest);
    evidence_set_text(json, "probability", h == 0 ? reading->certain : rest);
    return STATUS_OK;
}

static enum status set_vote(const struct evidence_row *row, struct upload_reading *reading, const char *question,
                            json_t *json, struct blame *ret_blame) {
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t value;
    struct slice vote = row->fields[ROW_VOTE];
    bool is_number = amount_read(vote, row->has_decimal_comma, number) == STATUS_OK &&
                     decimal_parse(slice_of_text(number), PROBABILITY_SCALE, &value) != STATUS_NOT_A_NUMBER;
    if (is_number) return set_probability(row, ROW_VOTE, reading, json, ret_blame);
    return set_word(row, reading, question, json, ret_blame);
}

static enum status evidence_row_check_texts(const struct evidence_row *row, struct blame *ret_blame) {
    for (unsigned i = 0; i < ROW_FIELDS; i++) {
        if (!utf8_valid(row->fields[i]))
            return blame_field(row, (enum row_field)i, ret_blame, STATUS_BAD_FORMAT,
                               "is not UTF-8: save the file as UTF-8");
        if (i != ROW_CONTENT && plain_has_controls(row->fields[i]))
            return blame_field(row, (enum row_field)i, ret_blame, STATUS_BAD_FORMAT, "contains control characters");
    }
    return STATUS_OK;
}

enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) {
    const struct slice *fields = row->fields;
    TRY(evidence_row_check_texts(row, ret_blame));
    json_t *json = json_object();
    enum status status = STATUS_OK;
    evidence_set_text(json, "question", reading->question);
    if (fields[ROW_QUESTION].bytes > 0) set_plain(json, "question", fields[ROW_QUESTION]);
    if (fields[ROW_OBSERVATION].bytes > 0) set_plain(json, "observation", fields[ROW_OBSERVATION]);
    if (fields[ROW_LLR].bytes > 0) status = set_number(row, ROW_LLR, json, ret_blame);
    if (status == STATUS_OK && fields[ROW_LOGLIK].bytes > 0) status = evidence_row_set_loglik(row, json, ret_blame);
    if (status == STATUS_OK && fields[ROW_PROBABILITY].bytes > 0)
        status = set_probability(row, ROW_PROBABILITY, reading, json, ret_blame);
    bool has_value = fields[ROW_LLR].bytes + fields[ROW_LOGLIK].bytes + fields[ROW_PROBABILITY].bytes > 0;
    if (status == STATUS_OK && fields[ROW_VOTE].bytes > 0 && !has_value)
        status = set_vote(row, reading, json_string_value(json_object_get(json, "question")), json, ret_blame);
    if (status == STATUS_OK && fields[ROW_OBSERVED_AT].bytes > 0) status = set_time(row, json, ret_blame);
    for (unsigned field = ROW_CONTENT; field <= ROW_CONTENT_BASE64; field++) {
        if (fields[field].bytes == 0) continue;
        json_t *text = json_stringn((const char *)fields[field].data, fields[field].bytes);
        MUST(json_object_set_new(json, row_columns[field].names[0], text));
    }
    if (status == STATUS_OK) upload_add(upload, json, row->line);
    json_decref(json);
    return status;
}

/* SenML (reader/evidence/logs.h). Records are resolved as in RFC 8428, section 4.6, except that the base name stays apart: it names
 * the sensor, and so differs between members that measure one quantity. */
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "codec/rfc3339.h"
#include "reader/evidence/logs.h"
#include "reader/field/amount.h"
#include "text/scan.h"

/* The base fields come first. */
#define SENML_LABELS "bn bt bu bv bver n t u v vb vs vd s"
enum senml_field {
    SENML_BN,
    SENML_BT,
    SENML_BU,
    SENML_BV,
    SENML_BVER,
    SENML_N,
    SENML_T,
    SENML_U,
    SENML_V,
    SENML_VB,
    SENML_VS,
    SENML_VD,
    SENML_S,
    SENML_FIELDS
};
enum { SENML_TEXT_BYTES = 256, SENML_TIME_SCALE = 6, SENML_VALUE_SCALE = 9 };

struct senml {
    struct logs_reader reader;
    struct tokens tokens;
    char fields[SENML_FIELDS][SENML_TEXT_BYTES];
    struct named_row record;
};

static bool senml_add(const char *base, const char *own, uint32_t scale, int64_t *ret_sum) {
    const char *const parts[] = {base, own};
    *ret_sum = 0;
    for (size_t i = 0; i < 2; i++) {
        char number[AMOUNT_BYTES_MAX + 1];
        int64_t value;
        if (parts[i][0] == '\0') continue;
        if (amount_read(slice_of_text(parts[i]), false, number) != STATUS_OK) return false;
        (void)amount_round(number, scale);
        if (decimal_parse(slice_of_text(number), scale, &value) != STATUS_OK ||
            __builtin_add_overflow(*ret_sum, value, ret_sum))
            return false;
    }
    return true;
}

/* A time below 2^28 counts from now. Without any, the reading has none. */
static bool senml_put_time(const struct senml *senml, char ret_time[SENML_TEXT_BYTES]) {
    const int64_t absolute_us = (INT64_C(1) << 28) * 1000000, latest_us = INT64_C(99999999999) * 1000000;
    int64_t us;
    ret_time[0] = '\0';
    if (!senml_add(senml->fields[SENML_BT], senml->fields[SENML_T], SENML_TIME_SCALE, &us)) return false;
    if (us == 0) return true;
    if (us < absolute_us) us += (int64_t)senml->reader.now_us;
    if (us < 0 || us > latest_us) return false;
    (void)rfc3339_put((uint64_t)us, RFC3339_MICROS, ret_time);
    return true;
}

static enum status senml_emit(struct senml *senml) {
    char(*fields)[SENML_TEXT_BYTES] = senml->fields;
    char time[SENML_TEXT_BYTES], sum[SENML_TEXT_BYTES] = "";
    struct named_row *record = &senml->record;
    enum senml_field value = SENML_V;
    int64_t total;
    while (value < SENML_FIELDS && fields[value][0] == '\0') value++;
    if (value == SENML_FIELDS && fields[SENML_N][0] == '\0') return STATUS_OK; /* only base fields */
    if (!senml_put_time(senml, time)) return tokens_blame(&senml->tokens, STATUS_BAD_VALUE, "bt and t give no time");
    if (value == SENML_V && fields[SENML_BV][0] != '\0') {
        struct writer writer = writer_of(sum, sizeof sum - 1);
        if (!senml_add(fields[SENML_BV], fields[SENML_V], SENML_VALUE_SCALE, &total))
            return tokens_blame(&senml->tokens, STATUS_BAD_VALUE, "bv and v give no number below nine billion");
        decimal_put(&writer, total, SENML_VALUE_SCALE);
    }
    bool is_named = fields[SENML_N][0] != '\0';
    record->count = 0;
    record->form = "SenML";
    named_row_add_text(record, "bn", is_named ? fields[SENML_BN] : "", COLUMN_SOURCE);
    named_row_add_text(record, "n", fields[is_named ? SENML_N : SENML_BN], COLUMN_SUBJECT);
    named_row_add_text(record, "t", time, COLUMN_TIME);
    named_row_add_text(record, "v",
                       value != SENML_V ? "no data"
                       : sum[0] != '\0' ? sum
                                        : fields[SENML_V],
                       COLUMN_VALUE);
    named_row_add_text(record, "u", fields[fields[SENML_U][0] != '\0' ? SENML_U : SENML_BU], COLUMN_UNIT);
    return senml->reader.visit(senml->reader.context, record, &senml->tokens.blame);
}

/* A label that ends in an underscore must be understood (section 4.4). Version 26 only adds units (RFC 9100). */
static enum status senml_take_field(struct senml *senml) {
    struct tokens *tokens = &senml->tokens;
    struct slice label = tokens_text(tokens);
    int field = scan_rank(label, SENML_LABELS);
    enum token token;
    if (scan_suffix(&label, "_"))
        return tokens_blame(tokens, STATUS_BAD_VALUE, "this field must be understood, and is not");
    TRY(tokens_next(tokens, &token));
    if (field < 0) return tokens_skip(tokens, token);
    if (token == TOKEN_OBJECT || token == TOKEN_ARRAY)
        return tokens_blame(tokens, STATUS_BAD_TYPE, "expected a number or a text");
    struct slice text = field > SENML_V                                ? slice_of_text("-")
                        : token == TOKEN_TEXT || token == TOKEN_NUMBER ? tokens_text(tokens)
                                                                       : slice_of_text("");
    if (text.bytes >= SENML_TEXT_BYTES) return tokens_blame(tokens, STATUS_TOO_LARGE, "this is too long");
    if (field == SENML_BVER && !scan_is(text, "1 2 3 4 5 6 7 8 9 10 26"))
        return tokens_blame(tokens, STATUS_BAD_VALUE, "this version of SenML is unknown");
    memcpy(senml->fields[field], text.data, text.bytes);
    senml->fields[field][text.bytes] = '\0';
    return STATUS_OK;
}

static enum status senml_take_all(struct senml *senml) {
    struct tokens *tokens = &senml->tokens;
    for (bool is_in_pack = false;;) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_END) return STATUS_OK;
        if (token == (is_in_pack ? TOKEN_ARRAY_END : TOKEN_ARRAY)) {
            is_in_pack = !is_in_pack;
            memset(senml->fields, 0, sizeof senml->fields);
        } else if (token == TOKEN_KEY) {
            TRY(senml_take_field(senml));
        } else if (token == TOKEN_OBJECT_END) {
            TRY(senml_emit(senml));
        } else if (token == TOKEN_OBJECT && is_in_pack) {
            senml->record.line = tokens->line;
            for (enum senml_field field = SENML_N; field < SENML_FIELDS; field++) senml->fields[field][0] = '\0';
        } else {
            return tokens_blame(tokens, STATUS_BAD_TYPE, "SenML is an array of objects");
        }
    }
}

/* The first record has a base name or time, or a name and a value. */
static bool senml_is_it(struct tokens *tokens) {
    enum token token;
    bool has_name = false, has_value = false;
    if (tokens_next(tokens, &token) != STATUS_OK || token != TOKEN_ARRAY) return false;
    if (tokens_next(tokens, &token) != STATUS_OK || token != TOKEN_OBJECT) return false;
    while (tokens_next(tokens, &token) == STATUS_OK && token == TOKEN_KEY) {
        int field = scan_rank(tokens_text(tokens), SENML_LABELS);
        has_name |= field == SENML_BN || field == SENML_BT || field == SENML_N;
        has_value |= field == SENML_BN || field == SENML_BT || field >= SENML_V;
        if (tokens_next(tokens, &token) != STATUS_OK || tokens_skip(tokens, token) != STATUS_OK) break;
    }
    return has_name && has_value;
}

enum status logs_read_senml(struct slice text, struct logs_reader reader) {
    struct senml *senml = calloc(1, sizeof *senml);
    CHECK(senml != NULL);
    enum status status = STATUS_NOT_FOUND;
    senml->reader = reader;
    tokens_init(&senml->tokens, text);
    if (senml_is_it(&senml->tokens)) {
        tokens_init(&senml->tokens, text);
        senml->tokens.is_sequence = true;
        status = senml_take_all(senml);
        *reader.blame = senml->tokens.blame;
    }
    free(senml);
    return status;
}

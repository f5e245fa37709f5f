/* Reading JSON in place (RFC 8259). Line breaks can only stand in white space, which is where lines are counted. */
#include "text/json.h"

#include "base/check.h"
#include "codec/json_scalar.h"
#include "text/removed.h"

enum { FIELDS_MAX = 64 };

static bool json_is_digit(uint8_t c) { return c >= '0' && c <= '9'; }

uint8_t json_peek(struct json *json) {
    while (json->at < json->end) {
        uint8_t c = *json->at;
        if (c != ' ' && c != '\t' && c != '\n' && c != '\r') return c;
        json->line += c == '\n';
        json->at++;
    }
    return 0;
}

enum status json_take_mark(struct json *json, char mark) {
    if (json_peek(json) != (uint8_t)mark) return STATUS_BAD_FORMAT;
    json->at++;
    return STATUS_OK;
}

/* What stands here instead of the value that was wanted: a value of another kind, or nothing that JSON knows. */
static enum status other_kind(struct json *json) {
    uint8_t c = json_peek(json);
    size_t left = (size_t)(json->end - json->at);
    bool is_value = c == '"' || c == '{' || c == '[' || c == '-' || json_is_digit(c) ||
                    (left >= 4 && (memcmp(json->at, "true", 4) == 0 || memcmp(json->at, "null", 4) == 0)) ||
                    (left >= 5 && memcmp(json->at, "false", 5) == 0);
    return is_value ? STATUS_BAD_TYPE : STATUS_BAD_FORMAT;
}

/* Strings. */

/* What follows an escape moves to the front of it. */
enum status json_take_string(struct json *json, struct slice *ret_text) {
    if (json_peek(json) != '"') return other_kind(json);
    uint8_t *start = ++json->at, *to = start;
    for (;;) {
        struct json_character character;
        const size_t plain = json_plain_bytes(json->at, json->end);
        if (to != json->at) memmove(to, json->at, plain);
        to += plain;
        const uint8_t *at = json->at += plain;
        if (at < json->end && *at == '"') break;
        if (at == json->end || json_take_character(&at, json->end, &character) != JSON_SOUND)
            return STATUS_BAD_FORMAT;
        json->at += at - json->at;
        for (size_t i = 0; i < character.bytes; i++) *to++ = character.data[i];
    }
    json->at++;
    *ret_text = slice_of(start, (size_t)(to - start));
    return STATUS_OK;
}

/* Numbers. */

/* A word that some programs write for what is not a number. */
static bool is_not_a_number(const struct json *json) {
    static const char *const words[] = {"NaN", "nan", "Infinity", "-Infinity", "inf", "-inf", "-NaN", "-nan"};
    size_t left = (size_t)(json->end - json->at);
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        size_t bytes = strlen(words[i]);
        if (left >= bytes && memcmp(json->at, words[i], bytes) == 0) return true;
    }
    return false;
}

enum status json_take_number(struct json *json, struct slice *ret_text) {
    uint8_t c = json_peek(json);
    if (c == '"') return json_take_string(json, ret_text);
    if (!json_is_digit(c) && is_not_a_number(json)) return STATUS_NOT_A_NUMBER;
    if (c != '-' && !json_is_digit(c)) return other_kind(json);
    const uint8_t *at = json->at;
    if (!json_pass_number(&at, json->end)) return STATUS_BAD_FORMAT;
    *ret_text = slice_of(json->at, (size_t)(at - json->at));
    json->at += ret_text->bytes;
    return STATUS_OK;
}

enum status json_take_bool(struct json *json, bool *ret_value) {
    (void)json_peek(json);
    size_t left = (size_t)(json->end - json->at);
    bool is_true = left >= 4 && memcmp(json->at, "true", 4) == 0;
    bool is_false = left >= 5 && memcmp(json->at, "false", 5) == 0;
    if (!is_true && !is_false) return other_kind(json);
    json->at += is_true ? 4 : 5;
    *ret_value = is_true;
    return STATUS_OK;
}

enum status json_take_null(struct json *json) {
    (void)json_peek(json);
    if (json->end - json->at < 4 || memcmp(json->at, "null", 4) != 0) return other_kind(json);
    json->at += 4;
    return STATUS_OK;
}

/* Arrays and objects. */

enum status json_open_array(struct json *json) {
    return json_peek(json) == '[' ? json_take_mark(json, '[') : other_kind(json);
}

/* The comma or the closing mark that follows a value, or the closing mark of an empty array or object. */
static enum status next_of(struct json *json, char close, bool *is_first, bool *ret_more) {
    bool is_close = json_peek(json) == (uint8_t)close;
    if (is_close) TRY(json_take_mark(json, close));
    if (!is_close && !*is_first) TRY(json_take_mark(json, ','));
    *is_first = false;
    *ret_more = !is_close;
    return STATUS_OK;
}

enum status json_next_element(struct json *json, bool *is_first, bool *ret_more) {
    return next_of(json, ']', is_first, ret_more);
}

static size_t find_field(const struct json_field *fields, size_t count, struct slice name) {
    for (size_t i = 0; i < count && name.bytes > 0; i++)
        if (name.data[0] == (uint8_t)fields[i].name[0] && slice_equal(name, slice_of_text(fields[i].name))) return i;
    return count;
}

/* The hint replaces a status that says too little, and is left out after one that says it all. */
static enum status json_refuse_value(const struct json_field *field, enum status status,
                                     struct refusal *ret_refusal) {
    if (field->hint == NULL || status == STATUS_TOO_FINE || status == STATUS_NOT_A_NUMBER)
        return refusal_of(ret_refusal, status, field->name);
    if (status == STATUS_BAD_VALUE || status == STATUS_WRONG_HYPOTHESES)
        return refusal_say(ret_refusal, status, "%s: %s", field->name, field->hint);
    return refusal_say(ret_refusal, status, "%s: %s; %s", field->name, status_text(status), field->hint);
}

static enum status json_refuse_field(struct slice name, struct refusal *ret_refusal) {
    const char *instead = removed_instead(REMOVED_FIELD, name);
    if (instead == NULL)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%.*s: there is no such field", REFUSAL_QUOTE(name));
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%.*s: the field has been removed; %s", REFUSAL_QUOTE(name),
                       instead);
}

static enum status json_take_field(struct json *json, const struct json_field *fields, size_t count, void *form,
                                   uint64_t *present, struct refusal *ret_refusal) {
    struct slice name = {NULL, 0};
    if (json_take_string(json, &name) != STATUS_OK || json_take_mark(json, ':') != STATUS_OK)
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "not JSON: expected a field name and a colon");
    size_t found = find_field(fields, count, name);
    if (found == count) return json_refuse_field(name, ret_refusal);
    if (*present >> found & 1)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "%s: the field appears twice", fields[found].name);
    *present |= UINT64_C(1) << found;
    enum status status = fields[found].take(json, form);
    return status == STATUS_OK ? STATUS_OK : json_refuse_value(&fields[found], status, ret_refusal);
}

static enum status check_required(const struct json_field *fields, size_t count, uint64_t present,
                                  struct refusal *ret_refusal) {
    for (size_t i = 0; i < count; i++) {
        if (fields[i].is_required && !(present >> i & 1))
            return refusal_say(ret_refusal, STATUS_MISSING, "%s: the field is missing", fields[i].name);
    }
    return STATUS_OK;
}

enum status json_take_object(struct json *json, const struct json_field *fields, size_t fields_count, void *form,
                             uint64_t *ret_present, struct refusal *ret_refusal) {
    CHECK(fields_count <= FIELDS_MAX);
    if (json_peek(json) != '{') {
        bool is_value = other_kind(json) == STATUS_BAD_TYPE;
        return refusal_say(ret_refusal, is_value ? STATUS_BAD_TYPE : STATUS_BAD_FORMAT,
                           is_value ? "a JSON object was expected" : "not JSON: an object was expected");
    }
    json->at++;
    uint64_t present = 0;
    bool is_first = true;
    bool more;
    for (;;) {
        if (next_of(json, '}', &is_first, &more) != STATUS_OK)
            return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "not JSON: a comma or a closing brace was expected");
        if (!more) break;
        TRY(json_take_field(json, fields, fields_count, form, &present, ret_refusal));
    }
    TRY(check_required(fields, fields_count, present, ret_refusal));
    *ret_present = present;
    return STATUS_OK;
}

enum status json_end(struct json *json) {
    return json_peek(json) == 0 && json->at == json->end ? STATUS_OK : STATUS_TRAILING_BYTES;
}

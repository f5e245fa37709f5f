/* Envelopes (reader/envelope.h). */
#include "reader/envelope.h"

#include "base/decimal.h"
#include "crypto/sha256.h"

/* A list of these ends with a NULL name. */
struct envelope_field {
    const char *name;
    enum status (*take)(struct tokens *tokens, enum token token, struct envelope *envelope);
};

/* An object with only unknown keys is something else, such as an error message sent with status 200. */
static enum status envelope_take_fields(struct tokens *tokens, enum token token, const struct envelope_field *fields,
                                        bool may_be_empty, struct envelope *envelope) {
    bool has_known = false;
    if (token != TOKEN_OBJECT) return tokens_blame(tokens, STATUS_BAD_TYPE, "an object was expected");
    for (;;) {
        const struct envelope_field *field = fields;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) break;
        while (field->name != NULL && !tokens_text_is(tokens, field->name)) field++;
        TRY(tokens_next(tokens, &token));
        TRY(field->name != NULL ? field->take(tokens, token, envelope) : tokens_skip(tokens, token));
        has_known |= field->name != NULL;
        may_be_empty = false;
    }
    if (has_known || may_be_empty) return STATUS_OK;
    return tokens_blame(tokens, STATUS_MISSING, "\"%s\" is missing", fields[0].name);
}

static enum status envelope_take_objects(struct tokens *tokens, enum token token, struct envelope *envelope) {
    struct sha256 sha256;
    uint32_t depth = tokens->depth;
    if (token == TOKEN_NULL) return STATUS_OK;
    if (token != TOKEN_ARRAY) return tokens_blame(tokens, STATUS_BAD_TYPE, "a list of objects was expected");
    sha256_begin(&sha256);
    for (bool is_id = false; tokens->depth >= depth;) {
        int64_t number;
        TRY(tokens_next(tokens, &token));
        if (is_id && (token == TOKEN_TEXT || token == TOKEN_NUMBER) &&
            decimal_parse(tokens_text(tokens), 0, &number) == STATUS_OK && number > 0)
            envelope->last_number = (uint64_t)number;
        if (envelope->count == 0) envelope->first_number = envelope->last_number;
        is_id = token == TOKEN_KEY && tokens->depth == depth + 1 && tokens_text_is(tokens, "id");
        uint8_t kind = (uint8_t)token;
        sha256_add(&sha256, &kind, 1);
        if (token == TOKEN_TEXT || token == TOKEN_NUMBER) sha256_add(&sha256, tokens->text, tokens->text_bytes);
        envelope->count += tokens->depth == depth;
    }
    sha256_end(&sha256, &envelope->digest);
    return STATUS_OK;
}

static enum status envelope_take_more(struct tokens *tokens, enum token token, struct envelope *envelope) {
    envelope->has_more = token == TOKEN_TRUE;
    if (token == TOKEN_TRUE || token == TOKEN_FALSE || token == TOKEN_NULL) return STATUS_OK;
    return tokens_blame(tokens, STATUS_BAD_TYPE, "true or false was expected");
}

static enum status envelope_take_next(struct tokens *tokens, enum token token, struct envelope *envelope) {
    if (token == TOKEN_NULL) return STATUS_OK;
    if ((token != TOKEN_TEXT && token != TOKEN_NUMBER) || tokens->text_bytes > ENVELOPE_NEXT_BYTES_MAX)
        return tokens_blame(tokens, STATUS_BAD_VALUE, "a string of at most %d bytes was expected",
                            ENVELOPE_NEXT_BYTES_MAX);
    memcpy(envelope->next, tokens->text, tokens->text_bytes);
    return STATUS_OK;
}

static enum status envelope_take_response(struct tokens *tokens, enum token token, struct envelope *envelope) {
    static const struct envelope_field fields[] = {{"Attribute", envelope_take_objects}, {0}};
    if (token == TOKEN_ARRAY) return envelope_take_objects(tokens, token, envelope);
    return envelope_take_fields(tokens, token, fields, false, envelope);
}

static enum status envelope_take_event(struct tokens *tokens, enum token token, struct envelope *envelope) {
    if (token != TOKEN_OBJECT && token != TOKEN_ARRAY)
        return tokens_blame(tokens, STATUS_BAD_TYPE, "an event or its attributes were expected");
    envelope->count = 1;
    return tokens_skip(tokens, token);
}

static enum status envelope_read(struct tokens *tokens, const struct envelope_field *fields, bool may_be_empty,
                                 struct envelope *ret_envelope) {
    enum token token;
    *ret_envelope = (struct envelope){0};
    tokens->is_lenient = true;
    TRY(tokens_next(tokens, &token));
    TRY(envelope_take_fields(tokens, token, fields, may_be_empty, ret_envelope));
    return tokens_next(tokens, &token);
}

enum status envelope_read_taxii(struct tokens *tokens, struct envelope *ret_envelope) {
    static const struct envelope_field fields[] = {
        {"objects", envelope_take_objects}, {"more", envelope_take_more}, {"next", envelope_take_next}, {0}};
    return envelope_read(tokens, fields, true, ret_envelope);
}

enum status envelope_read_event(struct tokens *tokens, struct envelope *ret_envelope) {
    static const struct envelope_field fields[] = {
        {"Event", envelope_take_event}, {"Attribute", envelope_take_event}, {"Object", envelope_take_event}, {0}};
    return envelope_read(tokens, fields, false, ret_envelope);
}

enum status envelope_read_misp(struct tokens *tokens, struct envelope *ret_envelope) {
    static const struct envelope_field fields[] = {{"response", envelope_take_response}, {0}};
    return envelope_read(tokens, fields, false, ret_envelope);
}

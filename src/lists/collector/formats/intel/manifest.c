/* Manifests (formats/intel/manifest.h). */
#include "formats/intel/manifest.h"

#include "crypto/sha256.h"
#include "reader/field/moment.h"
#include "text/array.h"

static bool manifest_is_uuid(const struct tokens *tokens) {
    return tokens->text_bytes == MANIFEST_UUID_BYTES &&
           strspn((const char *)tokens->text, "0123456789abcdefABCDEF-") == MANIFEST_UUID_BYTES;
}

/* After the entry's opening brace. */
static enum status manifest_take_entry(struct tokens *tokens, struct manifest_event *event) {
    struct sha256 sha256;
    struct hash hash;
    bool is_time = false;
    sha256_begin(&sha256);
    while (tokens->depth > 1) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        bool has_text = token == TOKEN_KEY || token == TOKEN_TEXT || token == TOKEN_NUMBER;
        uint8_t kind = (uint8_t)token;
        sha256_add(&sha256, &kind, 1);
        if (has_text) sha256_add(&sha256, tokens->text, tokens->text_bytes + 1);
        if (is_time && (!has_text || moment_from_epoch(tokens_text(tokens), &event->changed_us) != STATUS_OK))
            event->changed_us = 0;
        is_time = token == TOKEN_KEY && tokens->depth == 2 && tokens_text_is(tokens, "timestamp");
    }
    sha256_end(&sha256, &hash);
    struct reader reader = reader_of(slice_of(hash.bytes, HASH_BYTES));
    return reader_u64(&reader, &event->digest);
}

static enum status manifest_take_entries(struct tokens *tokens, struct manifest *manifest) {
    for (;;) {
        struct manifest_event event = {0};
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) return STATUS_OK;
        if (manifest_is_uuid(tokens)) memcpy(event.uuid, tokens->text, MANIFEST_UUID_BYTES);
        TRY(tokens_next(tokens, &token));
        if (token != TOKEN_OBJECT || event.uuid[0] == '\0') {
            manifest->invalid++;
            TRY(tokens_skip(tokens, token));
            continue;
        }
        if (manifest->count == MANIFEST_EVENTS_MAX)
            return tokens_blame(tokens, STATUS_TOO_MANY, "more than %u events", MANIFEST_EVENTS_MAX);
        TRY(manifest_take_entry(tokens, &event));
        manifest->events = array_extended(manifest->events, manifest->count, sizeof event);
        manifest->events[manifest->count++] = event;
    }
}

enum status manifest_read(struct tokens *tokens, struct manifest *ret_manifest) {
    enum token token;
    *ret_manifest = (struct manifest){0};
    tokens->is_lenient = tokens->is_map = true;
    TRY(tokens_next(tokens, &token));
    bool is_object = token == TOKEN_OBJECT;
    /* PHP writes an empty object as a list. */
    if (token == TOKEN_ARRAY) TRY(tokens_next(tokens, &token));
    if (is_object) TRY(manifest_take_entries(tokens, ret_manifest));
    if (is_object ? ret_manifest->count == 0 && ret_manifest->invalid > 0 : token != TOKEN_ARRAY_END)
        return tokens_blame(tokens, STATUS_BAD_TYPE, "an object with events by their uuids was expected");
    return tokens_next(tokens, &token);
}

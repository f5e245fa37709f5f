/* Parses genesis.json, or a group file (home/group_file.h), into wire/genesis.h without allocating, for programs that
 * have no JSON library.
 *
 * Invariant: it accepts no text that a member refuses, and gives the same genesis for every text that both accept
 * (tests/unit/library/test_genesis.c compares them). The grammar is that of RFC 8259, for this one form: an object of
 * six to ten known fields in any order, none of them twice, one of them an array of two-field objects. */
#include "wire/genesis.h"
#include "base/num.h"
#include "codec/encoding.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"
#include "credimus/verify.h"

enum { JSON_VERSION = 1, TEXT_BYTES_MAX = 2 * KEY_BYTES };
_Static_assert(TEXT_BYTES_MAX >= MEMBER_NAME_BYTES_MAX, "the longest text is a key in hex");

/* A JSON string, unescaped. */
struct genesis_scan_text {
    uint32_t bytes;
    uint8_t data[TEXT_BYTES_MAX];
};

/* The unread text. It is converted to UTF-8 a few bytes at a time, since there is no room for all of it. */
struct genesis_json {
    struct encoding encoding;
    struct reader rest;
    uint8_t ahead[ENCODING_CHARACTER_BYTES_MAX];
    size_t ahead_bytes;
    size_t ahead_taken;
};

static enum status genesis_scan_peek(struct genesis_json *json, uint8_t *ret_byte) {
    if (json->ahead_taken == json->ahead_bytes) {
        struct writer writer = writer_of(json->ahead, sizeof json->ahead);
        if (json->rest.bytes > 0) TRY(encoding_decode(&json->encoding, &json->rest, &writer));
        if (writer.bytes == 0) return STATUS_TRUNCATED;
        json->ahead_bytes = writer.bytes;
        json->ahead_taken = 0;
    }
    *ret_byte = json->ahead[json->ahead_taken];
    return STATUS_OK;
}

static enum status genesis_scan_bytes(struct genesis_json *json, uint8_t *ret_bytes, size_t count) {
    for (size_t i = 0; i < count; i++) {
        TRY(genesis_scan_peek(json, &ret_bytes[i]));
        json->ahead_taken++;
    }
    return STATUS_OK;
}

static void genesis_scan_skip_space(struct genesis_json *json) {
    uint8_t byte;
    while (genesis_scan_peek(json, &byte) == STATUS_OK && memchr(" \t\n\r", byte, 4) != NULL) json->ahead_taken++;
}

static enum status genesis_scan_char(struct genesis_json *json, char wanted) {
    uint8_t byte;
    genesis_scan_skip_space(json);
    TRY(genesis_scan_peek(json, &byte));
    if (byte != (uint8_t)wanted) return STATUS_BAD_FORMAT;
    json->ahead_taken++;
    return STATUS_OK;
}

/* After a value: true when another one follows, false at the end of the object or array. */
static enum status genesis_scan_comma(struct genesis_json *json, char end, bool *ret_more) {
    *ret_more = genesis_scan_char(json, ',') == STATUS_OK;
    return *ret_more ? STATUS_OK : genesis_scan_char(json, end);
}

static enum status genesis_scan_append(struct genesis_scan_text *text, const uint8_t *bytes, uint32_t count) {
    if (count > TEXT_BYTES_MAX - text->bytes) return STATUS_TOO_LARGE;
    memcpy(text->data + text->bytes, bytes, count);
    text->bytes += count;
    return STATUS_OK;
}

static enum status append_code_point(struct genesis_scan_text *text, uint32_t code) {
    uint8_t bytes[4];
    if (code < 0x80) return genesis_scan_append(text, (const uint8_t[]){(uint8_t)code}, 1);
    uint32_t count = code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    static const uint8_t leads[] = {0, 0, 0xc0, 0xe0, 0xf0};
    for (uint32_t i = count; i-- > 1; code >>= 6) bytes[i] = (uint8_t)(0x80 | (code & 0x3f));
    bytes[0] = (uint8_t)(leads[count] | code);
    return genesis_scan_append(text, bytes, count);
}

static enum status genesis_scan_code_unit(struct genesis_json *json, uint32_t *ret_unit) {
    uint8_t digits[4];
    uint8_t bytes[2];
    TRY(genesis_scan_bytes(json, digits, sizeof digits));
    TRY(bytes_from_hex(slice_of(digits, sizeof digits), bytes, 2));
    *ret_unit = (uint32_t)bytes[0] << 8 | bytes[1];
    return STATUS_OK;
}

/* What follows \u: one UTF-16 code unit or a surrogate pair. */
static enum status genesis_scan_unicode(struct genesis_json *json, struct genesis_scan_text *text) {
    uint32_t unit;
    uint32_t low;
    uint8_t escape[2];
    TRY(genesis_scan_code_unit(json, &unit));
    if (unit < 0xd800 || unit > 0xdfff) return append_code_point(text, unit);
    TRY(genesis_scan_bytes(json, escape, sizeof escape));
    if (unit > 0xdbff || memcmp(escape, "\\u", sizeof escape) != 0) return STATUS_BAD_FORMAT;
    TRY(genesis_scan_code_unit(json, &low));
    if (low < 0xdc00 || low > 0xdfff) return STATUS_BAD_FORMAT;
    return append_code_point(text, 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00));
}

static enum status genesis_scan_escape(struct genesis_json *json, struct genesis_scan_text *text) {
    static const char names[] = "\"\\/bfnrt";
    static const char meant[] = "\"\\/\b\f\n\r\t";
    uint8_t name;
    TRY(genesis_scan_bytes(json, &name, 1));
    if (name == 'u') return genesis_scan_unicode(json, text);
    const char *at = memchr(names, name, sizeof names - 1);
    return at != NULL ? genesis_scan_append(text, (const uint8_t *)&meant[at - names], 1) : STATUS_BAD_FORMAT;
}

static enum status genesis_scan_string(struct genesis_json *json, struct genesis_scan_text *ret_text) {
    uint8_t byte;
    ret_text->bytes = 0;
    TRY(genesis_scan_char(json, '"'));
    for (;;) {
        TRY(genesis_scan_bytes(json, &byte, 1));
        if (byte == '"') break;
        if (byte < 0x20) return STATUS_BAD_FORMAT;
        if (byte == '\\') {
            TRY(genesis_scan_escape(json, ret_text));
        } else {
            TRY(genesis_scan_append(ret_text, &byte, 1));
        }
    }
    bool whole = memchr(ret_text->data, 0, ret_text->bytes) == NULL;
    return whole && utf8_valid(slice_of(ret_text->data, ret_text->bytes)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

/* An unsigned integer. */
static enum status genesis_scan_number(struct genesis_json *json, uint64_t *ret_number) {
    uint64_t number = 0;
    size_t digits = 0;
    uint8_t byte;
    genesis_scan_skip_space(json);
    for (; genesis_scan_peek(json, &byte) == STATUS_OK && byte >= '0' && byte <= '9'; digits++) {
        if (digits > 0 && number == 0) return STATUS_BAD_FORMAT;
        if (!num_mul_u64(number, 10, &number)) return STATUS_OVERFLOW;
        if (!num_add_u64(number, (uint64_t)(byte - '0'), &number)) return STATUS_OVERFLOW;
        json->ahead_taken++;
    }
    if (digits == 0) return STATUS_BAD_FORMAT;
    *ret_number = number;
    return STATUS_OK;
}

/* --- Fields --- */

static enum status genesis_scan_name(struct genesis_json *json, char ret_name[MEMBER_NAME_BYTES_MAX + 1]) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    if (text.bytes > MEMBER_NAME_BYTES_MAX) return STATUS_TOO_LARGE;
    memcpy(ret_name, text.data, text.bytes);
    ret_name[text.bytes] = '\0';
    return STATUS_OK;
}

static enum status field_version(struct genesis_json *json, struct genesis *genesis) {
    uint64_t version;
    (void)genesis;
    TRY(genesis_scan_number(json, &version));
    return version == JSON_VERSION ? STATUS_OK : STATUS_VERSION;
}

static enum status field_name(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_name(json, genesis->name);
}

static enum status field_created(struct genesis_json *json, struct genesis *genesis) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return rfc3339_read_strict(slice_of(text.data, text.bytes), &genesis->created_us);
}

static enum status field_threshold(struct genesis_json *json, struct genesis *genesis) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return threshold_parse(slice_of(text.data, text.bytes), &genesis->threshold);
}

static enum status field_state_bytes(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_number(json, &genesis->state_bytes_max);
}

static enum status genesis_scan_key(struct genesis_json *json, uint8_t ret_key[KEY_BYTES]) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return bytes_from_hex(slice_of(text.data, text.bytes), ret_key, KEY_BYTES);
}

/* A vacant place among the members; genesis_valid decides if it is allowed. */
static bool genesis_scan_null(struct genesis_json *json) {
    struct genesis_json rest = *json;
    uint8_t word[4];
    genesis_scan_skip_space(&rest);
    if (genesis_scan_bytes(&rest, word, sizeof word) != STATUS_OK || memcmp(word, "null", sizeof word) != 0)
        return false;
    *json = rest;
    return true;
}

/* {"name": ..., "key": ...}, either one first. */
static enum status genesis_scan_member(struct genesis_json *json, struct genesis *genesis) {
    uint32_t number = genesis->members;
    bool has_name = false;
    bool has_key = false;
    bool more = true;
    struct genesis_scan_text field;
    if (number == MEMBERS_MAX) return STATUS_TOO_MANY;
    if (genesis_scan_null(json)) {
        genesis->members++;
        return STATUS_OK;
    }
    TRY(genesis_scan_char(json, '{'));
    while (more) {
        TRY(genesis_scan_string(json, &field));
        TRY(genesis_scan_char(json, ':'));
        struct slice name = slice_of(field.data, field.bytes);
        if (slice_equal(name, slice_of_text("name")) && !has_name) {
            has_name = true;
            TRY(genesis_scan_name(json, genesis->member_names[number]));
        } else if (slice_equal(name, slice_of_text("key")) && !has_key) {
            has_key = true;
            TRY(genesis_scan_key(json, genesis->keys[number]));
        } else {
            return STATUS_BAD_FORMAT;
        }
        TRY(genesis_scan_comma(json, '}', &more));
    }
    genesis->members++;
    return has_name && has_key ? STATUS_OK : STATUS_MISSING;
}

static enum status field_members(struct genesis_json *json, struct genesis *genesis) {
    bool more = true;
    TRY(genesis_scan_char(json, '['));
    while (more) {
        TRY(genesis_scan_member(json, genesis));
        TRY(genesis_scan_comma(json, ']', &more));
    }
    return STATUS_OK;
}

/* Added to the member count after parsing. */
static enum status field_vacant(struct genesis_json *json, struct genesis *genesis) {
    uint64_t vacant;
    TRY(genesis_scan_number(json, &vacant));
    if (vacant > MEMBERS_MAX) return STATUS_TOO_MANY;
    genesis->vacant = (uint32_t)vacant;
    return STATUS_OK;
}

static enum status field_rules(struct genesis_json *json, struct genesis *genesis) {
    uint64_t rules;
    TRY(genesis_scan_number(json, &rules));
    if (rules > UINT32_MAX) return STATUS_BAD_VALUE;
    genesis->rules = (uint32_t)rules;
    return STATUS_OK;
}

static enum status genesis_scan_hash(struct genesis_json *json, struct hash *ret_hash) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return bytes_from_hex(slice_of(text.data, text.bytes), ret_hash->bytes, HASH_BYTES);
}

/* One of the five parts of "after", of which `part` is the name. */
static enum status genesis_scan_part(struct genesis_json *json, struct slice part, struct predecessor *after,
                                     uint32_t *ret_bit) {
    static const char *const names[] = {"chain", "root", "state", "height", "state_bytes"};
    struct hash *const hashes[] = {&after->chain, &after->root, &after->state};
    for (uint32_t i = 0; i < 5; i++) {
        if (!slice_equal(part, slice_of_text(names[i]))) continue;
        *ret_bit = 1u << i;
        if (i < 3) return genesis_scan_hash(json, hashes[i]);
        return genesis_scan_number(json, i == 3 ? &after->height : &after->state_bytes);
    }
    return STATUS_BAD_FORMAT;
}

static enum status field_after(struct genesis_json *json, struct genesis *genesis) {
    uint32_t seen = 0;
    bool more = true;
    TRY(genesis_scan_char(json, '{'));
    while (more) {
        struct genesis_scan_text text;
        uint32_t bit;
        TRY(genesis_scan_string(json, &text));
        TRY(genesis_scan_char(json, ':'));
        TRY(genesis_scan_part(json, slice_of(text.data, text.bytes), &genesis->after, &bit));
        if ((seen & bit) != 0) return STATUS_DUPLICATE;
        seen |= bit;
        TRY(genesis_scan_comma(json, '}', &more));
    }
    if (seen != (1u << 5) - 1) return STATUS_MISSING;
    return genesis->after.height > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status field_engine(struct genesis_json *json, struct genesis *genesis) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return engine_parse(slice_of(text.data, text.bytes), &genesis->engine);
}

struct genesis_field {
    const char *name;
    enum status (*take)(struct genesis_json *json, struct genesis *genesis);
};

/* An object's fields, of which only the first `needed` must be there. */
struct genesis_form {
    const struct genesis_field *fields;
    uint32_t count;
    uint32_t needed;
};

static const struct genesis_field fields[] = {
    {"credimus", field_version},    {"name", field_name},       {"created", field_created},
    {"threshold", field_threshold}, {"members", field_members}, {"state_bytes_max", field_state_bytes},
    {"vacant", field_vacant},       {"rules", field_rules},     {"after", field_after},
    {"engine", field_engine},
};
static const struct genesis_form genesis_form = {fields, sizeof fields / sizeof fields[0], 6};

/* A field's name and its colon. */
static enum status genesis_scan_label(struct genesis_json *json, const struct genesis_form *form,
                                      uint32_t *ret_index) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    TRY(genesis_scan_char(json, ':'));
    for (uint32_t i = 0; i < form->count; i++) {
        if (!slice_equal(slice_of(text.data, text.bytes), slice_of_text(form->fields[i].name))) continue;
        *ret_index = i;
        return STATUS_OK;
    }
    return STATUS_BAD_FORMAT;
}

static enum status genesis_scan_fields(struct genesis_json *json, const struct genesis_form *form,
                                       struct genesis *genesis) {
    uint32_t seen = 0, needed = (1u << form->needed) - 1;
    bool more = true;
    TRY(genesis_scan_char(json, '{'));
    while (more) {
        uint32_t i;
        TRY(genesis_scan_label(json, form, &i));
        if ((seen >> i & 1) != 0) return STATUS_DUPLICATE;
        seen |= 1u << i;
        TRY(form->fields[i].take(json, genesis));
        TRY(genesis_scan_comma(json, '}', &more));
    }
    return (seen & needed) == needed ? STATUS_OK : STATUS_MISSING;
}

static enum status genesis_scan_object(struct genesis_json *json, struct genesis *ret_genesis) {
    memset(ret_genesis, 0, sizeof *ret_genesis);
    ret_genesis->rules = RULES_FIRST;
    TRY(genesis_scan_fields(json, &genesis_form, ret_genesis));
    ret_genesis->members += ret_genesis->vacant;
    return genesis_valid(ret_genesis);
}

/* --- The group file, of which only the genesis is kept --- */

/* It may be of any length, so its UTF-8 is checked one character at a time. */
static enum status genesis_skip_string(struct genesis_json *json) {
    uint8_t character[ENCODING_CHARACTER_BYTES_MAX];
    size_t bytes = 0;
    TRY(genesis_scan_char(json, '"'));
    for (uint8_t byte = 0; byte != '"';) {
        struct genesis_scan_text escaped = {0};
        TRY(genesis_scan_bytes(json, &byte, 1));
        if (byte == '\\') TRY(genesis_scan_escape(json, &escaped));
        if (byte < 0x20 || (byte == '\\' && escaped.data[0] == 0)) return STATUS_BAD_FORMAT;
        if ((byte & 0xc0) != 0x80 || bytes == sizeof character) {
            if (!utf8_valid(slice_of(character, bytes))) return STATUS_BAD_FORMAT;
            bytes = 0;
        }
        character[bytes++] = byte;
    }
    return STATUS_OK;
}

static enum status field_handovers(struct genesis_json *json, struct genesis *genesis) {
    (void)genesis;
    return genesis_skip_string(json);
}

static enum status genesis_skip_array(struct genesis_json *json, enum status (*skip)(struct genesis_json *json)) {
    TRY(genesis_scan_char(json, '['));
    for (bool more = genesis_scan_char(json, ']') != STATUS_OK; more;) {
        TRY(skip(json));
        TRY(genesis_scan_comma(json, ']', &more));
    }
    return STATUS_OK;
}

static enum status genesis_skip_address(struct genesis_json *json) {
    return genesis_scan_null(json) ? STATUS_OK : genesis_skip_string(json);
}

static enum status field_addresses(struct genesis_json *json, struct genesis *genesis) {
    (void)genesis;
    return genesis_skip_array(json, genesis_skip_address);
}

static enum status field_newcomer_place(struct genesis_json *json, struct genesis *genesis) {
    uint64_t place;
    (void)genesis;
    TRY(genesis_scan_number(json, &place));
    return place < MEMBERS_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status field_newcomer_key(struct genesis_json *json, struct genesis *genesis) {
    uint8_t key[KEY_BYTES];
    (void)genesis;
    return genesis_scan_key(json, key);
}

static enum status genesis_skip_newcomer(struct genesis_json *json) {
    static const struct genesis_field parts[] = {{"member", field_newcomer_place}, {"key", field_newcomer_key}};
    static const struct genesis_form form = {parts, sizeof parts / sizeof parts[0], 2};
    return genesis_scan_fields(json, &form, NULL);
}

static enum status field_newcomers(struct genesis_json *json, struct genesis *genesis) {
    (void)genesis;
    return genesis_skip_array(json, genesis_skip_newcomer);
}

static const struct genesis_field group_fields[] = {
    {"credimus_group", field_version}, {"genesis", genesis_scan_object}, {"addresses", field_addresses},
    {"handovers", field_handovers},    {"newcomers", field_newcomers},
};
static const struct genesis_form group_form = {group_fields, sizeof group_fields / sizeof group_fields[0], 2};

/* The two forms have no field in common, so the first one tells. */
static bool genesis_is_in_group_file(struct genesis_json json) {
    uint32_t index;
    return genesis_scan_char(&json, '{') == STATUS_OK && genesis_scan_label(&json, &group_form, &index) == STATUS_OK;
}

static enum status genesis_scan_document(struct genesis_json *json, struct genesis *ret_genesis) {
    TRY(genesis_is_in_group_file(*json) ? genesis_scan_fields(json, &group_form, ret_genesis)
                                        : genesis_scan_object(json, ret_genesis));
    genesis_scan_skip_space(json);
    return json->ahead_taken == json->ahead_bytes ? reader_end(&json->rest) : STATUS_TRAILING_BYTES;
}

int credimus_genesis_read(const char *json, size_t json_size, uint8_t *genesis, size_t capacity,
                          size_t *genesis_size) {
    struct genesis_json text = {.rest = reader_of(slice_of(json, json_size))};
    struct writer writer = writer_of(genesis, capacity);
    struct genesis read;
    enum status status = genesis_scan_document(&text, &read);
    if (status != STATUS_OK) return (int)status;
    genesis_put(&writer, &read);
    status = writer_status(&writer);
    if (status == STATUS_OK) *genesis_size = writer.bytes;
    return (int)status;
}

int credimus_chain(const uint8_t *genesis, size_t genesis_size, uint8_t chain[HASH_BYTES]) {
    struct genesis read;
    struct hash hash;
    enum status status = genesis_read(slice_of(genesis, genesis_size), &read);
    if (status != STATUS_OK) return (int)status;
    genesis_chain(&read, &hash);
    memcpy(chain, hash.bytes, HASH_BYTES);
    return (int)STATUS_OK;
}

/* The grammar is that of RFC 8259, for this one form: an object of six to ten known fields in any order, none of them twice. */
#include "wire/genesis_text.h"

#include "base/num.h"
#include "codec/json_scalar.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"

enum { JSON_VERSION = 1, TEXT_BYTES_MAX = 2 * KEY_BYTES };
_Static_assert(TEXT_BYTES_MAX == MEMBER_NAME_BYTES_MAX, "the longest texts are a name, and a key in hex");

/* A JSON string, unescaped. */
struct genesis_scan_text {
    size_t bytes;
    uint8_t data[TEXT_BYTES_MAX];
};

/* The unread text. */
struct genesis_json {
    const uint8_t *at, *end;
    struct genesis_fault *fault;
};

static void genesis_scan_skip_space(struct genesis_json *json) {
    while (json->at < json->end && memchr(" \t\n\r", *json->at, 4) != NULL) json->at++;
}

static enum status genesis_scan_char(struct genesis_json *json, char wanted) {
    genesis_scan_skip_space(json);
    if (json->at == json->end) return STATUS_TRUNCATED;
    return json_pass_either(&json->at, json->end, wanted, wanted) ? STATUS_OK : STATUS_BAD_FORMAT;
}

/* After a value: true when another one follows, false at the end of the object or array. */
static enum status genesis_scan_comma(struct genesis_json *json, char end, bool *ret_more) {
    *ret_more = genesis_scan_char(json, ',') == STATUS_OK;
    return *ret_more ? STATUS_OK : genesis_scan_char(json, end);
}

/* Without `ret_text`, the string may be of any length. */
static enum status genesis_scan_string(struct genesis_json *json, struct genesis_scan_text *ret_text) {
    if (ret_text != NULL) ret_text->bytes = 0;
    TRY(genesis_scan_char(json, '"'));
    while (!json_pass_either(&json->at, json->end, '"', '"')) {
        struct json_character character;
        if (json->at == json->end) return STATUS_TRUNCATED;
        if (json_take_character(&json->at, json->end, &character) != JSON_SOUND) return STATUS_BAD_FORMAT;
        if (ret_text == NULL) continue;
        if (character.bytes > TEXT_BYTES_MAX - ret_text->bytes) return STATUS_TOO_LARGE;
        memcpy(ret_text->data + ret_text->bytes, character.data, character.bytes);
        ret_text->bytes += character.bytes;
    }
    return STATUS_OK;
}

/* An unsigned integer. */
static enum status genesis_scan_number(struct genesis_json *json, uint64_t *ret_number) {
    uint64_t number = 0;
    genesis_scan_skip_space(json);
    const uint8_t *digit = json->at;
    if (!json_pass_number(&json->at, json->end)) return STATUS_BAD_FORMAT;
    for (; digit < json->at; digit++) {
        if (*digit < '0' || *digit > '9') return STATUS_BAD_FORMAT;
        if (!num_mul_u64(number, 10, &number)) return STATUS_OVERFLOW;
        if (!num_add_u64(number, (uint64_t)(*digit - '0'), &number)) return STATUS_OVERFLOW;
    }
    *ret_number = number;
    return STATUS_OK;
}

/* --- Objects --- */

struct genesis_field {
    const char *name;
    enum status (*take)(struct genesis_json *json, struct genesis *genesis);
    const char *rule;
};

/* An object's fields, of which only the first `needed` must be there. */
struct genesis_form {
    const struct genesis_field *fields;
    uint32_t count;
    uint32_t needed;
};

static enum status genesis_scan_blame(struct genesis_json *json, enum status status, struct slice field,
                                      const char *rule) {
    if (status == STATUS_OK || json->fault->rule != NULL) return status;
    memcpy(json->fault->field, field.data, field.bytes);
    json->fault->rule = rule;
    return status;
}

/* A field's name and its colon. */
static enum status genesis_scan_label(struct genesis_json *json, const struct genesis_form *form,
                                      uint32_t *ret_index) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    TRY(genesis_scan_char(json, ':'));
    for (*ret_index = 0; *ret_index < form->count; ++*ret_index)
        if (slice_equal(slice_of(text.data, text.bytes), slice_of_text(form->fields[*ret_index].name)))
            return STATUS_OK;
    return genesis_scan_blame(json, STATUS_BAD_FORMAT, slice_of(text.data, text.bytes), "is no known field");
}

static enum status genesis_scan_fields(struct genesis_json *json, const struct genesis_form *form,
                                       struct genesis *genesis) {
    uint32_t seen = 0, i;
    TRY(genesis_scan_char(json, '{'));
    for (bool more = true; more;) {
        TRY(genesis_scan_label(json, form, &i));
        if ((seen >> i & 1) != 0) return STATUS_DUPLICATE;
        seen |= 1u << i;
        const struct genesis_field *field = &form->fields[i];
        TRY(genesis_scan_blame(json, field->take(json, genesis), slice_of_text(field->name), field->rule));
        TRY(genesis_scan_comma(json, '}', &more));
    }
    for (i = 0; i < form->needed; i++)
        if ((seen >> i & 1) == 0)
            return genesis_scan_blame(json, STATUS_MISSING, slice_of_text(form->fields[i].name), "is missing");
    return STATUS_OK;
}

/* --- Fields --- */

#define GENESIS_NAME_RULE  "must be a string of at most 64 bytes"
#define GENESIS_HASH_RULE  "must be 64 hex digits"
#define GENESIS_COUNT_RULE "must be an integer, 1 or higher"

static enum status genesis_scan_name(struct genesis_json *json, char ret_name[MEMBER_NAME_BYTES_MAX + 1]) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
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
    TRY(genesis_scan_number(json, &genesis->state_bytes_max));
    return genesis->state_bytes_max >= STATE_BYTES_MIN && genesis->state_bytes_max <= STATE_BYTES_MAX
               ? STATUS_OK
               : STATUS_BAD_VALUE;
}

_Static_assert(HASH_BYTES == KEY_BYTES, "a hash is read like a key");
static enum status genesis_scan_key(struct genesis_json *json, uint8_t ret_key[KEY_BYTES]) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return bytes_from_hex(slice_of(text.data, text.bytes), ret_key, KEY_BYTES);
}

/* A vacant place among the members; genesis_valid decides if it is allowed. */
static bool genesis_scan_null(struct genesis_json *json) {
    genesis_scan_skip_space(json);
    const bool is_null = json->end - json->at >= 4 && memcmp(json->at, "null", 4) == 0;
    if (is_null) json->at += 4;
    return is_null;
}

static enum status field_member_name(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_name(json, genesis->member_names[genesis->members]);
}

static enum status field_member_key(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_key(json, genesis->keys[genesis->members]);
}

static enum status field_members(struct genesis_json *json, struct genesis *genesis) {
    static const struct genesis_field parts[] = {{"name", field_member_name, GENESIS_NAME_RULE},
                                                 {"key", field_member_key, GENESIS_HASH_RULE}};
    TRY(genesis_scan_char(json, '['));
    for (bool more = true; more; genesis->members++) {
        if (genesis->members == MEMBERS_MAX) return STATUS_TOO_MANY;
        if (!genesis_scan_null(json)) TRY(genesis_scan_fields(json, &(struct genesis_form){parts, 2, 2}, genesis));
        TRY(genesis_scan_comma(json, ']', &more));
    }
    return STATUS_OK;
}

/* Added to the member count after parsing. */
static enum status field_vacant(struct genesis_json *json, struct genesis *genesis) {
    uint64_t vacant;
    TRY(genesis_scan_number(json, &vacant));
    if (vacant >= MEMBERS_MAX) return STATUS_TOO_MANY;
    genesis->vacant = (uint32_t)vacant;
    return STATUS_OK;
}

static enum status field_rules(struct genesis_json *json, struct genesis *genesis) {
    uint64_t rules;
    TRY(genesis_scan_number(json, &rules));
    if (rules < RULES_FIRST || rules > UINT32_MAX) return STATUS_BAD_VALUE;
    genesis->rules = (uint32_t)rules;
    return rules_known(genesis->rules) ? STATUS_OK : STATUS_NEWER_RULES;
}

static enum status field_after_chain(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_key(json, genesis->after.chain.bytes);
}

static enum status field_after_root(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_key(json, genesis->after.root.bytes);
}

static enum status field_after_state(struct genesis_json *json, struct genesis *genesis) {
    return genesis_scan_key(json, genesis->after.state.bytes);
}

static enum status field_after_height(struct genesis_json *json, struct genesis *genesis) {
    TRY(genesis_scan_number(json, &genesis->after.height));
    return genesis->after.height > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status field_after_bytes(struct genesis_json *json, struct genesis *genesis) {
    TRY(genesis_scan_number(json, &genesis->after.state_bytes));
    return genesis->after.state_bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status field_after(struct genesis_json *json, struct genesis *genesis) {
    static const struct genesis_field parts[] = {{"chain", field_after_chain, GENESIS_HASH_RULE},
                                                 {"root", field_after_root, GENESIS_HASH_RULE},
                                                 {"state", field_after_state, GENESIS_HASH_RULE},
                                                 {"height", field_after_height, GENESIS_COUNT_RULE},
                                                 {"state_bytes", field_after_bytes, GENESIS_COUNT_RULE}};
    return genesis_scan_fields(json, &(struct genesis_form){parts, 5, 5}, genesis);
}

static enum status field_engine(struct genesis_json *json, struct genesis *genesis) {
    struct genesis_scan_text text;
    TRY(genesis_scan_string(json, &text));
    return engine_parse(slice_of(text.data, text.bytes), &genesis->engine);
}

static const struct genesis_field fields[] = {
    {"credimus", field_version, "must be 1"},
    {"name", field_name, GENESIS_NAME_RULE},
    {"created", field_created, "must be a time like 2026-01-02T03:04:05.000006Z"},
    {"threshold", field_threshold, "must be a string with a fraction like 3/4, above 2/3 and at most 1"},
    {"members", field_members, "must be an array of at most 256 objects, each with a name and a key"},
    {"state_bytes_max", field_state_bytes, "must be an integer from 1048576 to 68719476736"},
    {"vacant", field_vacant, "must be an integer from 0 to 255"},
    {"rules", field_rules, GENESIS_COUNT_RULE},
    {"after", field_after, "must be an object"},
    {"engine", field_engine, "must be \"native\" or \"cometbft\""},
};
static const struct genesis_form genesis_form = {fields, sizeof fields / sizeof fields[0], 6};
_Static_assert(MEMBERS_MAX == 256 && STATE_BYTES_MIN == 1048576 && STATE_BYTES_MAX == 68719476736,
               "as the rules say");

static enum status genesis_scan_object(struct genesis_json *json, struct genesis *ret_genesis) {
    memset(ret_genesis, 0, sizeof *ret_genesis);
    ret_genesis->rules = RULES_FIRST;
    TRY(genesis_scan_fields(json, &genesis_form, ret_genesis));
    ret_genesis->members += ret_genesis->vacant;
    return genesis_valid(ret_genesis);
}

/* --- The group file, of which only the genesis is kept --- */

static enum status field_handovers(struct genesis_json *json, struct genesis *genesis) {
    (void)genesis;
    return genesis_scan_string(json, NULL);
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
    return genesis_scan_null(json) ? STATUS_OK : genesis_scan_string(json, NULL);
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
    static const struct genesis_field parts[] = {{"member", field_newcomer_place, NULL},
                                                 {"key", field_newcomer_key, NULL}};
    static const struct genesis_form form = {parts, sizeof parts / sizeof parts[0], 2};
    return genesis_scan_fields(json, &form, NULL);
}

static enum status field_newcomers(struct genesis_json *json, struct genesis *genesis) {
    (void)genesis;
    return genesis_skip_array(json, genesis_skip_newcomer);
}

static const struct genesis_field group_fields[] = {
    {"credimus_group", field_version, NULL}, {"genesis", genesis_scan_object, NULL},
    {"addresses", field_addresses, NULL},    {"handovers", field_handovers, NULL},
    {"newcomers", field_newcomers, NULL},
};
static const struct genesis_form group_form = {group_fields, sizeof group_fields / sizeof group_fields[0], 2};

/* The two forms have no field in common, so the first one tells. */
static bool genesis_is_in_group_file(struct genesis_json json) {
    uint32_t index;
    json.fault = &(struct genesis_fault){0};
    return genesis_scan_char(&json, '{') == STATUS_OK && genesis_scan_label(&json, &group_form, &index) == STATUS_OK;
}

enum status genesis_text_read(struct slice text, struct genesis *ret_genesis, struct genesis_fault *ret_fault) {
    *ret_fault = (struct genesis_fault){0};
    if (utf8_is_marked_as_utf16(text)) return STATUS_WIDE_ENCODING;
    text = utf8_unmarked(text);
    struct genesis_json json = {text.data, text.bytes > 0 ? text.data + text.bytes : text.data, ret_fault};
    TRY(genesis_is_in_group_file(json) ? genesis_scan_fields(&json, &group_form, ret_genesis)
                                       : genesis_scan_object(&json, ret_genesis));
    genesis_scan_skip_space(&json);
    return json.at == json.end ? STATUS_OK : STATUS_TRAILING_BYTES;
}

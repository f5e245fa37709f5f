/* Genesis: encode, decode, check. Invariant: a genesis that genesis_read returns is valid, and its encoding, hence
 * its chain id, is a function of its fields. */
#include "wire/genesis.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "crypto/sha256.h"
#include "wire/field.h"

enum {
    VERSION_UNNUMBERED = 1, /* rules 1, and vacant places only if there are any */
    VERSION_NUMBERED = 2,   /* vacant places and rules are always there */
    VERSION_SUCCESSOR = 3,  /* so is the predecessor */
    VERSION_ENGINE = 4,     /* so is the engine; the predecessor may be null */
    FIELDS_COMMON = 7,
    FIELDS_NUMBERED = FIELDS_COMMON + 2,
    FIELDS_SUCCESSOR = FIELDS_NUMBERED + 1,
    FIELDS_ENGINE = FIELDS_SUCCESSOR + 1,
    FIELDS_PREDECESSOR = 5,
};

/* The largest integer that is exact in any JSON parser. */
#define HEIGHT_MAX ((UINT64_C(1) << 53) - 1)

const char *engine_name(enum engine engine) { return engine == ENGINE_COMETBFT ? "cometbft" : "native"; }

enum status engine_parse(struct slice name, enum engine *ret_engine) {
    for (enum engine engine = ENGINE_NATIVE; engine < ENGINE_COUNT; engine++) {
        if (!slice_equal(name, slice_of_text(engine_name(engine)))) continue;
        *ret_engine = engine;
        return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

/* An unterminated name comes out one byte too long, and is then refused. */
static struct slice name_slice(const char name[MEMBER_NAME_BYTES_MAX + 1]) {
    return slice_of(name, strnlen(name, MEMBER_NAME_BYTES_MAX + 1));
}

static bool members_distinct(const struct genesis *genesis) {
    for (uint32_t i = 1; i < genesis_heads(genesis); i++) {
        for (uint32_t j = 0; j < i && genesis_has(genesis, i); j++) {
            if (memcmp(genesis->keys[i], genesis->keys[j], KEY_BYTES) == 0) return false;
            if (slice_equal(name_slice(genesis->member_names[i]), name_slice(genesis->member_names[j]))) return false;
        }
    }
    return true;
}

uint32_t genesis_count(const struct genesis *genesis) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < genesis_heads(genesis); i++) count += genesis_has(genesis, i);
    return count;
}

/* Only a successor's member list may have vacant places, and not at its end. */
static enum status places_valid(const struct genesis *genesis) {
    uint32_t heads = genesis_heads(genesis);
    for (uint32_t i = 0; i < heads; i++) {
        static const uint8_t nothing[KEY_BYTES];
        bool is_vacant = !genesis_has(genesis, i);
        if (is_vacant && (!genesis_succeeds(genesis) || i == heads - 1)) return STATUS_BAD_FORMAT;
        if (is_vacant && memcmp(genesis->keys[i], nothing, KEY_BYTES) != 0) return STATUS_BAD_VALUE;
        if (!is_vacant && !field_name_valid(name_slice(genesis->member_names[i]))) return STATUS_BAD_FORMAT;
    }
    return genesis_count(genesis) >= genesis_members_min(genesis->rules, genesis->engine) ? STATUS_OK
                                                                                          : STATUS_BAD_VALUE;
}

static enum status predecessor_valid(const struct genesis *genesis) {
    const struct predecessor *after = &genesis->after;
    if (!genesis_succeeds(genesis)) return STATUS_OK;
    bool is_within = after->height <= HEIGHT_MAX && after->state_bytes > 0 && after->state_bytes <= STATE_BYTES_MAX;
    return is_within && genesis->rules > RULES_FIRST ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Everything but the curve arithmetic on the keys. */
static enum status form_valid(const struct genesis *genesis) {
    if (!field_text_valid(name_slice(genesis->name), MEMBER_NAME_BYTES_MAX)) return STATUS_BAD_FORMAT;
    TRY(threshold_check(genesis->threshold));
    if (genesis->members > MEMBERS_MAX) return STATUS_TOO_MANY;
    if (genesis->vacant > genesis->members || genesis->members < PLACES_MIN) return STATUS_BAD_VALUE;
    if (genesis_heads(genesis) < genesis_members_min(genesis->rules, genesis->engine)) return STATUS_BAD_VALUE;
    TRY(places_valid(genesis));
    if (!members_distinct(genesis)) return STATUS_DUPLICATE;
    if (!rules_known(genesis->rules)) return genesis->rules == 0 ? STATUS_BAD_VALUE : STATUS_NEWER_RULES;
    TRY(predecessor_valid(genesis));
    if (genesis->engine != ENGINE_NATIVE && genesis->rules < ENGINE_RULES_MIN) return STATUS_BAD_VALUE;
    bool within = genesis->state_bytes_max >= STATE_BYTES_MIN && genesis->state_bytes_max <= STATE_BYTES_MAX;
    return within ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status genesis_valid(const struct genesis *genesis) {
    TRY(form_valid(genesis));
    for (uint32_t i = 0; i < genesis_heads(genesis); i++)
        if (genesis_has(genesis, i)) TRY(ed25519_key_check_stored(genesis->keys[i]));
    return STATUS_OK;
}

static uint64_t genesis_field_count(const struct genesis *genesis) {
    if (genesis->engine != ENGINE_NATIVE) return FIELDS_ENGINE;
    if (genesis_succeeds(genesis)) return FIELDS_SUCCESSOR;
    return genesis->rules > RULES_FIRST ? FIELDS_NUMBERED : FIELDS_COMMON + (genesis->vacant > 0);
}

static uint64_t genesis_version_of(uint64_t fields) {
    switch (fields) {
    case FIELDS_ENGINE: return VERSION_ENGINE;
    case FIELDS_SUCCESSOR: return VERSION_SUCCESSOR;
    case FIELDS_NUMBERED: return VERSION_NUMBERED;
    default: return VERSION_UNNUMBERED;
    }
}

static void genesis_put_prefix(struct writer *writer, const struct genesis *genesis) {
    uint64_t fields = genesis_field_count(genesis);
    cbor_put_array(writer, fields);
    cbor_put_uint(writer, 0);
    cbor_put_uint(writer, genesis_version_of(fields));
}

static void genesis_put_member(struct writer *writer, const struct genesis *genesis, uint32_t place) {
    if (!genesis_has(genesis, place)) {
        cbor_put_null(writer);
        return;
    }
    cbor_put_array(writer, 2);
    cbor_put_text(writer, name_slice(genesis->member_names[place]));
    cbor_put_bytes(writer, slice_of(genesis->keys[place], KEY_BYTES));
}

static void genesis_put_predecessor(struct writer *writer, const struct predecessor *after) {
    cbor_put_array(writer, FIELDS_PREDECESSOR);
    field_put_hash(writer, &after->chain);
    cbor_put_uint(writer, after->height);
    field_put_hash(writer, &after->root);
    cbor_put_uint(writer, after->state_bytes);
    field_put_hash(writer, &after->state);
}

void genesis_put(struct writer *writer, const struct genesis *genesis) {
    CHECK(form_valid(genesis) == STATUS_OK);
    genesis_put_prefix(writer, genesis);
    cbor_put_text(writer, name_slice(genesis->name));
    cbor_put_uint(writer, genesis->created_us);
    cbor_put_array(writer, 2);
    field_put_threshold(writer, genesis->threshold);
    cbor_put_array(writer, genesis_heads(genesis));
    for (uint32_t i = 0; i < genesis_heads(genesis); i++) genesis_put_member(writer, genesis, i);
    cbor_put_uint(writer, genesis->state_bytes_max);
    if (genesis->vacant > 0 || genesis->rules > RULES_FIRST) cbor_put_uint(writer, genesis->vacant);
    if (genesis->rules > RULES_FIRST) cbor_put_uint(writer, genesis->rules);
    if (genesis_succeeds(genesis)) genesis_put_predecessor(writer, &genesis->after);
    if (genesis->engine == ENGINE_NATIVE) return;
    if (!genesis_succeeds(genesis)) cbor_put_null(writer);
    cbor_put_uint(writer, genesis->engine);
}

/* NUL is a control character, so a valid name contains none. */
static enum status genesis_take_name(struct reader *reader, char ret_name[MEMBER_NAME_BYTES_MAX + 1]) {
    struct slice name;
    TRY(field_take_text(reader, &name));
    if (!field_text_valid(name, MEMBER_NAME_BYTES_MAX)) return STATUS_BAD_FORMAT;
    memcpy(ret_name, name.data, name.bytes);
    ret_name[name.bytes] = '\0';
    return STATUS_OK;
}

static enum status genesis_take_prefix(struct reader *reader, uint64_t *ret_fields) {
    uint64_t kind;
    uint64_t version;
    TRY(cbor_take_array(reader, ret_fields));
    if (*ret_fields < FIELDS_COMMON || *ret_fields > FIELDS_ENGINE) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(reader, &kind));
    if (kind != 0) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(reader, &version));
    if (version < VERSION_UNNUMBERED || version > VERSION_ENGINE) return STATUS_VERSION;
    return version == genesis_version_of(*ret_fields) ? STATUS_OK : STATUS_BAD_VALUE;
}

/* genesis_valid rejects misplaced nulls. */
static enum status genesis_take_members(struct reader *reader, struct genesis *ret_genesis) {
    TRY(field_take_count(reader, MEMBERS_MAX, &ret_genesis->members));
    for (uint32_t i = 0; i < ret_genesis->members; i++) {
        if (cbor_next_is_null(reader)) {
            TRY(cbor_take_null(reader));
            continue;
        }
        TRY(cbor_take_array_exactly(reader, 2));
        TRY(genesis_take_name(reader, ret_genesis->member_names[i]));
        TRY(cbor_take_bytes_exactly(reader, ret_genesis->keys[i], KEY_BYTES));
    }
    return STATUS_OK;
}

static enum status genesis_take_predecessor(struct reader *reader, struct predecessor *ret_after) {
    TRY(cbor_take_array_exactly(reader, FIELDS_PREDECESSOR));
    TRY(cbor_take_bytes_exactly(reader, ret_after->chain.bytes, HASH_BYTES));
    TRY(cbor_take_uint(reader, &ret_after->height));
    TRY(cbor_take_bytes_exactly(reader, ret_after->root.bytes, HASH_BYTES));
    TRY(cbor_take_uint(reader, &ret_after->state_bytes));
    TRY(cbor_take_bytes_exactly(reader, ret_after->state.bytes, HASH_BYTES));
    return ret_after->height > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status genesis_take_engine(struct reader *reader, struct genesis *ret_genesis) {
    uint32_t engine;
    TRY(cbor_next_is_null(reader) ? cbor_take_null(reader) : genesis_take_predecessor(reader, &ret_genesis->after));
    TRY(field_take_u32(reader, ENGINE_COUNT - 1, &engine));
    ret_genesis->engine = (enum engine)engine;
    return engine != ENGINE_NATIVE ? STATUS_OK : STATUS_NOT_CANONICAL;
}

/* The fields after the common ones. Rules 1 must use version 1, which omits `vacant` if it is 0. */
static enum status genesis_take_rest(struct reader *reader, uint64_t fields, struct genesis *ret_genesis) {
    ret_genesis->rules = RULES_FIRST;
    if (fields == FIELDS_COMMON) return STATUS_OK;
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_genesis->vacant));
    ret_genesis->members += ret_genesis->vacant;
    if (fields < FIELDS_NUMBERED) return ret_genesis->vacant > 0 ? STATUS_OK : STATUS_NOT_CANONICAL;
    TRY(field_take_u32(reader, UINT32_MAX, &ret_genesis->rules));
    if (ret_genesis->rules == RULES_FIRST) return STATUS_NOT_CANONICAL;
    if (fields == FIELDS_ENGINE) return genesis_take_engine(reader, ret_genesis);
    return fields == FIELDS_SUCCESSOR ? genesis_take_predecessor(reader, &ret_genesis->after) : STATUS_OK;
}

enum status genesis_read(struct slice bytes, struct genesis *ret_genesis) {
    if (bytes.bytes > GENESIS_BYTES_MAX) return STATUS_TOO_LARGE;
    struct reader reader = reader_of(bytes);
    struct genesis genesis = {0};
    uint64_t fields;
    TRY(genesis_take_prefix(&reader, &fields));
    TRY(genesis_take_name(&reader, genesis.name));
    TRY(cbor_take_uint(&reader, &genesis.created_us));
    TRY(cbor_take_array_exactly(&reader, 2));
    TRY(field_take_threshold(&reader, &genesis.threshold));
    TRY(genesis_take_members(&reader, &genesis));
    TRY(cbor_take_uint(&reader, &genesis.state_bytes_max));
    TRY(genesis_take_rest(&reader, fields, &genesis));
    TRY(reader_end(&reader));
    TRY(genesis_valid(&genesis));
    *ret_genesis = genesis;
    return STATUS_OK;
}

void genesis_chain(const struct genesis *genesis, struct hash *ret_chain) {
    uint8_t bytes[GENESIS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    genesis_put(&writer, genesis);
    CHECK(!writer.overflowed);
    sha256_of(writer_slice(&writer), ret_chain);
}

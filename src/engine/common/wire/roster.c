/* Changes, encodes and decodes rosters. Invariant: vacant places have no name or key, so equal rosters are
 * byte-identical. */
#include "wire/roster.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "wire/field.h"
#include "wire/record.h"

enum { EPOCH_FIELDS = 6, ROSTER_MEMBER_FIELDS = 3 };

static struct slice name_at(const struct roster *roster, uint32_t member) {
    return slice_of_text(roster->names[member]);
}

static void put_name(char ret_name[MEMBER_NAME_BYTES_MAX + 1], struct slice name) {
    CHECK(name.bytes <= MEMBER_NAME_BYTES_MAX);
    memset(ret_name, 0, MEMBER_NAME_BYTES_MAX + 1);
    memcpy(ret_name, name.data, name.bytes);
}

void roster_of(const struct genesis *genesis, struct roster *ret_roster) {
    memset(ret_roster, 0, sizeof *ret_roster);
    ret_roster->threshold = genesis->threshold;
    ret_roster->rules = genesis->rules;
    ret_roster->members = genesis->members;
    ret_roster->height = genesis->after.height;
    memcpy(ret_roster->names, genesis->member_names, genesis_heads(genesis) * sizeof genesis->member_names[0]);
    memcpy(ret_roster->keys, genesis->keys, genesis_heads(genesis) * sizeof genesis->keys[0]);
    for (uint32_t m = 0; m < genesis->members; m++)
        if (!genesis_has(genesis, m)) member_set_add(&ret_roster->absent, m);
}

uint32_t roster_heads(const struct roster *roster) { return roster->members - member_set_count(&roster->absent); }

bool roster_has(const struct roster *roster, uint32_t member) {
    return member < roster->members && !member_set_has(&roster->absent, member);
}

struct keyring roster_keyring(const struct roster *roster) {
    return (struct keyring){
        .keys = (const uint8_t(*)[KEY_BYTES])roster->keys, .members = roster->members, .absent = roster->absent};
}

/* A roster does not name its engine, so the state checks that (machine/epoch.c). */
static uint32_t roster_members_min(const struct roster *roster) {
    return genesis_members_min(roster->rules, ENGINE_NATIVE);
}

/* Changes. */

bool roster_can_grow(const struct roster *roster) {
    return roster->rules >= RULES_GROWTH && roster_heads(roster) == roster->members && roster->members < MEMBERS_MAX;
}

bool roster_places_follow(const struct roster *roster, uint32_t before) {
    return roster->members == before || (roster->members > before && roster->rules >= RULES_GROWTH);
}

static void roster_grow(struct roster *roster) {
    uint32_t places = 2 * roster->members < MEMBERS_MAX ? 2 * roster->members : MEMBERS_MAX;
    while (roster->members < places) member_set_add(&roster->absent, roster->members++);
}

static enum status check_distinct(const struct roster *roster, const struct reconfigure *change) {
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        if (memcmp(roster->keys[m], change->key, KEY_BYTES) == 0) return STATUS_DUPLICATE;
        if (slice_equal(name_at(roster, m), change->name)) return STATUS_DUPLICATE;
    }
    return STATUS_OK;
}

static enum status check_place(const struct roster *roster, const struct reconfigure *change) {
    if (change->change == CHANGE_ADD && change->member == roster->members && roster_can_grow(roster))
        return STATUS_OK;
    if (change->member >= roster->members) return STATUS_UNKNOWN_MEMBER;
    bool is_taken = roster_has(roster, change->member);
    if (change->change == CHANGE_ADD) return is_taken ? STATUS_CONFLICT : STATUS_OK;
    return is_taken ? STATUS_OK : STATUS_UNKNOWN_MEMBER;
}

/* Accepts unsupported rules too, because all releases must agree. */
static enum status roster_check_rules(const struct roster *roster, uint32_t rules) {
    if (rules == roster->rules) return STATUS_DUPLICATE;
    return rules > roster->rules ? STATUS_OK : STATUS_STALE;
}

enum status roster_check(const struct roster *roster, const struct reconfigure *change) {
    if (change->epoch != roster->epoch) return STATUS_WRONG_EPOCH;
    if (!change_is_proposal(change->change)) return STATUS_BAD_VALUE;
    if (change->change == CHANGE_THRESHOLD)
        return threshold_compare(change->threshold, roster->threshold) == 0 ? STATUS_DUPLICATE : STATUS_OK;
    if (change->change == CHANGE_RULES) return roster_check_rules(roster, change->rules);
    if (change->change == CHANGE_BUDGET || change->change == CHANGE_RAISE_FOR) return STATUS_OK;
    TRY(check_place(roster, change));
    if (change->change != CHANGE_REMOVE) return check_distinct(roster, change);
    return roster_heads(roster) > roster_members_min(roster) ? STATUS_OK : STATUS_BAD_VALUE;
}

void roster_apply(struct roster *roster, const struct reconfigure *change, uint64_t height) {
    CHECK(roster_check(roster, change) == STATUS_OK);
    uint32_t m = change->member;
    switch (change->change) {
    case CHANGE_ADD:
        if (m == roster->members) roster_grow(roster);
        member_set_remove(&roster->absent, m);
        put_name(roster->names[m], change->name);
        memcpy(roster->keys[m], change->key, KEY_BYTES);
        break;
    case CHANGE_REMOVE:
        member_set_add(&roster->absent, m);
        memset(roster->names[m], 0, sizeof roster->names[m]);
        memset(roster->keys[m], 0, KEY_BYTES);
        break;
    case CHANGE_KEY: memcpy(roster->keys[m], change->key, KEY_BYTES); break;
    case CHANGE_THRESHOLD: roster->threshold = change->threshold; break;
    case CHANGE_RULES: roster->rules = change->rules; break;
    case CHANGE_RAISE_FOR:
    case CHANGE_BUDGET: /* verifiers need not know these, so only the state does */
    case CHANGE_WITHDRAW:
    case CHANGE_READY: break;
    }
    roster->epoch++;
    roster->height = height;
}

bool reconfigure_equal(const struct reconfigure *a, const struct reconfigure *b) {
    return a->epoch == b->epoch && a->change == b->change && a->member == b->member &&
           slice_equal(a->name, b->name) && memcmp(a->key, b->key, KEY_BYTES) == 0 && a->rules == b->rules &&
           a->budget == b->budget && a->raise_for_s == b->raise_for_s &&
           a->threshold.numerator == b->threshold.numerator && a->threshold.denominator == b->threshold.denominator;
}

/* The record. */

void roster_put(struct writer *writer, const struct roster *roster) {
    field_put_kind(writer, EPOCH_FIELDS + (roster->rules > RULES_FIRST), RECORD_EPOCH);
    cbor_put_uint(writer, roster->epoch);
    cbor_put_uint(writer, roster->height);
    cbor_put_array(writer, 2);
    field_put_threshold(writer, roster->threshold);
    cbor_put_uint(writer, roster->members);
    cbor_put_array(writer, roster_heads(roster));
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        cbor_put_array(writer, ROSTER_MEMBER_FIELDS);
        cbor_put_uint(writer, m);
        cbor_put_text(writer, name_at(roster, m));
        cbor_put_bytes(writer, slice_of(roster->keys[m], KEY_BYTES));
    }
    if (roster->rules > RULES_FIRST) cbor_put_uint(writer, roster->rules);
}

static enum status roster_take_member(struct reader *reader, struct roster *ret_roster, uint32_t from,
                                      uint32_t *ret_place) {
    uint32_t place;
    struct slice name;
    TRY(cbor_take_array_exactly(reader, ROSTER_MEMBER_FIELDS));
    TRY(field_take_u32(reader, ret_roster->members - 1, &place));
    if (place < from) return STATUS_NOT_CANONICAL;
    TRY(field_take_text(reader, &name));
    if (!field_text_valid(name, MEMBER_NAME_BYTES_MAX) || !field_name_valid(name)) return STATUS_BAD_FORMAT;
    struct reconfigure added = {.name = name};
    TRY(cbor_take_bytes_exactly(reader, added.key, KEY_BYTES));
    TRY(ed25519_key_check_stored(added.key));
    TRY(check_distinct(ret_roster, &added));
    member_set_remove(&ret_roster->absent, place);
    put_name(ret_roster->names[place], name);
    memcpy(ret_roster->keys[place], added.key, KEY_BYTES);
    *ret_place = place;
    return STATUS_OK;
}

static enum status roster_take_members(struct reader *reader, struct roster *ret_roster) {
    uint32_t count;
    TRY(field_take_count(reader, ret_roster->members, &count));
    for (uint32_t m = 0; m < ret_roster->members; m++) member_set_add(&ret_roster->absent, m);
    for (uint32_t i = 0, from = 0, place = 0; i < count; i++, from = place + 1)
        TRY(roster_take_member(reader, ret_roster, from, &place));
    return STATUS_OK;
}

/* Rules 1 are written by leaving the field out. */
static enum status roster_take_rules(struct reader *reader, uint32_t *ret_rules) {
    TRY(field_take_u32(reader, UINT32_MAX, ret_rules));
    return *ret_rules > RULES_FIRST ? STATUS_OK : STATUS_NOT_CANONICAL;
}

enum status roster_read(struct slice bytes, struct roster *ret_roster) {
    struct reader reader = reader_of(bytes);
    bool has_rules;
    if (bytes.bytes > RECORD_EPOCH_BYTES_MAX) return STATUS_TOO_LARGE;
    memset(ret_roster, 0, sizeof *ret_roster);
    ret_roster->rules = RULES_FIRST;
    TRY(field_take_kind_grown(&reader, EPOCH_FIELDS, RECORD_EPOCH, &has_rules));
    TRY(cbor_take_uint(&reader, &ret_roster->epoch));
    TRY(cbor_take_uint(&reader, &ret_roster->height));
    if (ret_roster->epoch == 0 || ret_roster->height == 0) return STATUS_BAD_VALUE;
    TRY(cbor_take_array_exactly(&reader, 2));
    TRY(field_take_threshold(&reader, &ret_roster->threshold));
    TRY(field_take_u32(&reader, MEMBERS_MAX, &ret_roster->members));
    if (ret_roster->members < PLACES_MIN) return STATUS_BAD_VALUE;
    TRY(roster_take_members(&reader, ret_roster));
    if (has_rules) TRY(roster_take_rules(&reader, &ret_roster->rules));
    if (roster_heads(ret_roster) < roster_members_min(ret_roster)) return STATUS_BAD_VALUE;
    return reader_end(&reader);
}

bool roster_has_name(const struct roster *roster, struct slice name) {
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && slice_equal(slice_of_text(roster->names[m]), name)) return true;
    return false;
}

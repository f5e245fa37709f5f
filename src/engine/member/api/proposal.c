/* Reading proposals and saying what is wrong with them (api/proposal.h). */
#include "api/proposal.h"

#include <inttypes.h>

#include "api/number.h"
#include "crypto/ed25519.h"

#define CHANGES ((unsigned)CHANGE_RAISE_FOR + 1)

static const char *const change_names[CHANGES] = {[CHANGE_ADD] = "add",           [CHANGE_REMOVE] = "remove",
                                                  [CHANGE_KEY] = "key",           [CHANGE_THRESHOLD] = "threshold",
                                                  [CHANGE_RULES] = "rules",       [CHANGE_BUDGET] = "budget",
                                                  [CHANGE_WITHDRAW] = "withdraw", [CHANGE_RAISE_FOR] = "raise_for"};

const char *proposal_change_name(enum change change) {
    return (unsigned)change < CHANGES && change_names[change] != NULL ? change_names[change] : "unknown";
}

/* What stands there. */
struct form {
    struct reconfigure change;
    struct slice member;
};

static enum status proposal_form_take_change(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    for (unsigned i = CHANGE_ADD; i < CHANGES; i++) {
        if (change_names[i] == NULL || !slice_equal(text, slice_of_text(change_names[i]))) continue;
        ((struct form *)form)->change.change = (enum change)i;
        return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status proposal_form_take_place(struct json *json, void *form) {
    int64_t place;
    TRY(number_take(json, 0, 0, MEMBERS_MAX - 1, &place));
    ((struct form *)form)->change.member = (uint32_t)place;
    return STATUS_OK;
}

static enum status proposal_form_take_epoch(struct json *json, void *form) {
    int64_t epoch;
    TRY(number_take(json, 0, 0, INT64_MAX, &epoch));
    ((struct form *)form)->change.epoch = (uint64_t)epoch;
    return STATUS_OK;
}

static enum status proposal_form_take_a_name(struct json *json, struct slice *ret_name) {
    TRY(json_take_string(json, ret_name));
    if (ret_name->bytes > MEMBER_NAME_BYTES_MAX) return STATUS_TOO_LARGE;
    return ret_name->bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status proposal_form_take_name(struct json *json, void *form) {
    return proposal_form_take_a_name(json, &((struct form *)form)->change.name);
}

static enum status proposal_form_take_member(struct json *json, void *form) {
    return proposal_form_take_a_name(json, &((struct form *)form)->member);
}

static enum status proposal_form_take_key(struct json *json, void *form) {
    struct slice text;
    uint8_t *key = ((struct form *)form)->change.key;
    TRY(json_take_string(json, &text));
    TRY(bytes_from_hex(text, key, KEY_BYTES));
    return ed25519_key_check(key);
}

static enum status proposal_form_take_threshold(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return threshold_parse(text, &((struct form *)form)->change.threshold);
}

static enum status proposal_form_take_rules(struct json *json, void *form) {
    int64_t rules;
    TRY(number_take(json, 0, RULES_FIRST + 1, UINT32_MAX, &rules));
    ((struct form *)form)->change.rules = (uint32_t)rules;
    return STATUS_OK;
}

static enum status proposal_form_take_budget(struct json *json, void *form) {
    int64_t budget;
    TRY(number_take(json, 0, STATE_BYTES_MIN, STATE_BYTES_MAX, &budget));
    ((struct form *)form)->change.budget = (uint64_t)budget;
    return STATUS_OK;
}

static enum status proposal_form_take_raise_for(struct json *json, void *form) {
    int64_t seconds = RAISE_FOR_EVER;
    struct json ahead = *json;
    struct slice word;
    if (json_take_string(&ahead, &word) == STATUS_OK && slice_equal(word, slice_of_text("ever")))
        *json = ahead;
    else
        TRY(number_take(json, 0, 1, RAISE_FOR_S_MAX, &seconds));
    ((struct form *)form)->change.raise_for_s = (uint32_t)seconds;
    return STATUS_OK;
}

void proposal_put_raise_for(struct text *text, uint32_t seconds) {
    if (seconds == RAISE_FOR_EVER)
        text_put_text(text, ", \"raise_for\": \"ever\"");
    else
        text_format(text, ", \"raise_for\": %" PRIu32, seconds);
}

enum {
    FIELD_CHANGE,
    FIELD_PLACE,
    FIELD_NAME,
    FIELD_MEMBER,
    FIELD_KEY,
    FIELD_THRESHOLD,
    FIELD_RULES,
    FIELD_BUDGET,
    FIELD_RAISE_FOR,
    FIELD_EPOCH,
    FIELDS
};

static const struct json_field fields[FIELDS] = {
    [FIELD_CHANGE] = {"change", proposal_form_take_change, true,
                      "expected add, remove, key, threshold, rules, budget, raise_for or withdraw"},
    [FIELD_PLACE] = {"place", proposal_form_take_place, false, NULL},
    [FIELD_NAME] = {"name", proposal_form_take_name, false, "expected text of 1 to 64 bytes"},
    [FIELD_MEMBER] = {"member", proposal_form_take_member, false, NULL},
    [FIELD_KEY] = {"key", proposal_form_take_key, false, "expected an Ed25519 public key of 64 hexadecimal digits"},
    [FIELD_THRESHOLD] = {"threshold", proposal_form_take_threshold, false,
                         "expected a fraction above 2/3 and at most 1, such as 4/5"},
    [FIELD_RULES] = {"rules", proposal_form_take_rules, false, "expected a whole number, 2 or more"},
    [FIELD_BUDGET] = {"budget", proposal_form_take_budget, false, "expected bytes, from 1 MiB to 64 GiB"},
    [FIELD_RAISE_FOR] = {"raise_for", proposal_form_take_raise_for, false,
                         "expected whole seconds, from 1 to a year, or \"ever\""},
    [FIELD_EPOCH] = {"epoch", proposal_form_take_epoch, false, NULL},
};

#define BIT(field) (UINT32_C(1) << (field))

/* Which fields a change needs, and which it may have besides. */
static const struct {
    uint32_t needed;
    uint32_t allowed;
} by_change[CHANGES] = {
    [CHANGE_ADD] = {BIT(FIELD_NAME) | BIT(FIELD_KEY), BIT(FIELD_PLACE)},
    [CHANGE_REMOVE] = {BIT(FIELD_MEMBER), 0},
    [CHANGE_KEY] = {BIT(FIELD_MEMBER) | BIT(FIELD_KEY), 0},
    [CHANGE_THRESHOLD] = {BIT(FIELD_THRESHOLD), 0},
    [CHANGE_RULES] = {BIT(FIELD_RULES), 0},
    [CHANGE_BUDGET] = {BIT(FIELD_BUDGET), 0},
    [CHANGE_RAISE_FOR] = {BIT(FIELD_RAISE_FOR), 0},
};

static enum status check_fields(enum change change, uint64_t present, struct refusal *ret_refusal) {
    uint32_t allowed = by_change[change].needed | by_change[change].allowed | BIT(FIELD_CHANGE) | BIT(FIELD_EPOCH);
    for (unsigned i = 0; i < FIELDS; i++) {
        bool is_there = (present & BIT(i)) != 0;
        if (!is_there && (by_change[change].needed & BIT(i)) != 0)
            return refusal_say(ret_refusal, STATUS_MISSING, "%s: required for \"%s\"", fields[i].name,
                               change_names[change]);
        if (is_there && (allowed & BIT(i)) == 0)
            return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%s: not allowed with \"%s\"", fields[i].name,
                               change_names[change]);
    }
    return STATUS_OK;
}

static enum status proposal_form_find_member(const struct roster *roster, struct slice name, uint32_t *ret_place,
                                             struct refusal *ret_refusal) {
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m) || !slice_equal(name, slice_of_text(roster->names[m]))) continue;
        *ret_place = m;
        return STATUS_OK;
    }
    return refusal_say(ret_refusal, STATUS_UNKNOWN_MEMBER, "member: there is no member named %.*s in epoch %" PRIu64,
                       REFUSAL_QUOTE(name), roster->epoch);
}

static enum status find_vacant(const struct roster *roster, uint32_t *ret_place, struct refusal *ret_refusal) {
    uint32_t place = member_set_next(&roster->absent, 0);
    *ret_place = place < roster->members ? place : roster->members;
    if (place < roster->members || roster_can_grow(roster)) return STATUS_OK;
    if (roster->members == MEMBERS_MAX)
        return refusal_say(ret_refusal, STATUS_CONFLICT, "no place is vacant: a group has at most %d members",
                           MEMBERS_MAX);
    return refusal_say(ret_refusal, STATUS_CONFLICT,
                       "no place is vacant: the group has %" PRIu32 " places, and all are taken. "
                       "It gets more once a quorum has run: credimus member propose MEMBER_DIR rules %d",
                       roster->members, RULES_GROWTH);
}

static enum status check_vacant(const struct roster *roster, uint32_t place, struct refusal *ret_refusal) {
    uint32_t last = roster->members - !roster_can_grow(roster);
    if (place > last)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "place: expected a number from 0 to %" PRIu32, last);
    if (!roster_has(roster, place)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_CONFLICT, "place: %" PRIu32 " is taken by %s", place,
                       roster->names[place]);
}

static enum status proposal_form_find_place(const struct roster *roster, const struct form *form, bool has_place,
                                            uint32_t *ret_place, struct refusal *ret_refusal) {
    switch (form->change.change) {
    case CHANGE_THRESHOLD:
    case CHANGE_BUDGET:
    case CHANGE_RAISE_FOR:
    case CHANGE_WITHDRAW:
    case CHANGE_READY:
    case CHANGE_RULES: return STATUS_OK;
    case CHANGE_REMOVE:
    case CHANGE_KEY: return proposal_form_find_member(roster, form->member, ret_place, ret_refusal);
    case CHANGE_ADD: break;
    }
    return has_place ? check_vacant(roster, form->change.member, ret_refusal)
                     : find_vacant(roster, ret_place, ret_refusal);
}

static enum status check_valid(const struct reconfigure *change, struct refusal *ret_refusal) {
    struct item item = {.kind = ITEM_RECONFIGURE, .reconfigure = *change};
    enum status status = item_valid(&item);
    if (status == STATUS_OK) return STATUS_OK;
    if (status == STATUS_BAD_FORMAT)
        return refusal_say(ret_refusal, status,
                           "name: expected 1 to %d bytes without spaces, + or control characters",
                           MEMBER_NAME_BYTES_MAX);
    return refusal_of(ret_refusal, status, NULL);
}

enum status proposal_take(struct json *json, const struct roster *roster, struct reconfigure *ret_change,
                          struct refusal *ret_refusal) {
    struct form form = {.change = {.epoch = roster->epoch}};
    uint64_t present;
    TRY(json_take_object(json, fields, FIELDS, &form, &present, ret_refusal));
    if (json_end(json) != STATUS_OK) return refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
    TRY(check_fields(form.change.change, present, ret_refusal));
    if (form.change.epoch != roster->epoch)
        return proposal_explain(roster, &form.change, STATUS_WRONG_EPOCH, ret_refusal);
    TRY(proposal_form_find_place(roster, &form, (present & BIT(FIELD_PLACE)) != 0, &form.change.member, ret_refusal));
    TRY(check_valid(&form.change, ret_refusal));
    *ret_change = form.change;
    return STATUS_OK;
}

/* The name, the key, or the threshold is there already. */
static enum status explain_duplicate(const struct roster *roster, const struct reconfigure *change,
                                     struct refusal *ret_refusal) {
    if (change->change == CHANGE_THRESHOLD)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "threshold: it is already %" PRIu32 "/%" PRIu32,
                           roster->threshold.numerator, roster->threshold.denominator);
    if (change->change == CHANGE_RAISE_FOR)
        return refusal_say(ret_refusal, STATUS_DUPLICATE,
                           "raise_for: this time is in force already, or this member has proposed it");
    if (change->change == CHANGE_RULES && change->rules == roster->rules)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "rules: the group already uses rules %" PRIu32,
                           roster->rules);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        if (change->name.bytes > 0 && slice_equal(change->name, slice_of_text(roster->names[m])))
            return refusal_say(ret_refusal, STATUS_DUPLICATE,
                               "name: the member at place %" PRIu32 " already has this name", m);
        if (memcmp(change->key, roster->keys[m], KEY_BYTES) == 0)
            return refusal_say(ret_refusal, STATUS_DUPLICATE, "key: this is already the key of %s", roster->names[m]);
    }
    return refusal_say(ret_refusal, STATUS_DUPLICATE, "this member has already proposed this");
}

enum status proposal_explain(const struct roster *roster, const struct reconfigure *change, enum status status,
                             struct refusal *ret_refusal) {
    switch (status) {
    case STATUS_DUPLICATE: return explain_duplicate(roster, change, ret_refusal);
    case STATUS_WRONG_EPOCH:
        return refusal_say(ret_refusal, status, "epoch: the group is in epoch %" PRIu64 ", not %" PRIu64,
                           roster->epoch, change->epoch);
    case STATUS_NOT_ALLOWED:
    case STATUS_UNKNOWN_MEMBER:
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "this member's key is not in the roster of epoch %" PRIu64 ", so it can't propose changes",
                           roster->epoch);
    case STATUS_NOT_FOUND:
        return refusal_say(ret_refusal, STATUS_CONFLICT, "this member has no proposal to withdraw");
    case STATUS_FORKED:
        if (change->change != CHANGE_REMOVE) return refusal_of(ret_refusal, status, NULL);
        return refusal_say(
            ret_refusal, status,
            "member: three would be left, who must all sign, but there is a proof against one of them; remove that one");
    case STATUS_OLDER_RULES:
        if (change->change == CHANGE_WITHDRAW)
            return refusal_say(ret_refusal, status,
                               "a proposal can be withdrawn once the group has moved to rules %d",
                               RULES_SMALL_GROUPS);
        return refusal_say(ret_refusal, status, "%s: it can be changed once the group has moved to rules %d",
                           proposal_change_name(change->change),
                           change->change == CHANGE_RAISE_FOR ? RULES_OUTAGES : RULES_SHARES);
    case STATUS_KEY_USED: return refusal_of(ret_refusal, status, "key");
    case STATUS_STALE:
        return refusal_say(ret_refusal, status,
                           "rules: the group uses rules %" PRIu32 " and can't go back to older ones", roster->rules);
    case STATUS_NEWER_RULES:
        return refusal_say(ret_refusal, status,
                           "rules: this member's release knows rules up to %d, not %" PRIu32 ": upgrade it first",
                           RULES_NEWEST, change->rules);
    case STATUS_TOO_MANY:
        return refusal_say(ret_refusal, status, "key: the group has reached its limit of key changes");
    case STATUS_BAD_VALUE:
        if (roster_heads(roster) == 1) return refusal_say(ret_refusal, status, "member: the last member can't leave");
        return refusal_say(ret_refusal, status,
                           "member: the group has %" PRIu32
                           " members and needs at least %d; fewer take rules %d and the native engine",
                           roster_heads(roster), MEMBERS_MIN, RULES_SMALL_GROUPS);
    default: return refusal_of(ret_refusal, status, NULL);
    }
}

struct member_set proposal_backers(const struct machine *machine, uint32_t first, const struct reconfigure *change) {
    struct member_set proposers = {0};
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        struct reconfigure other;
        if (machine_proposal(machine, m, &other) != STATUS_OK || !reconfigure_equal(&other, change)) continue;
        if (m < first) return (struct member_set){0};
        member_set_add(&proposers, m);
    }
    return proposers;
}

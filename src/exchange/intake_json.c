/* Block lists in JSON: strings or objects, in an array or one a line. The array may be a field of one outer object,
 * if its name says what it holds. */
#include "exchange/exchange.h"
#include "exchange/intake.h"
#include "exchange/value.h"

struct intake_object {
    struct value subject;
    size_t rank; /* of the field that gave it */
    struct meaning meaning;
    bool has_rival; /* another field of that rank names something else */
    bool is_unclear;
    bool is_wrapper; /* it holds the list, or describes it */
};

/* Fields that hold the subject, best first. */
static const char *const intake_keys[] = {"subject indicator ioc ioc_value value",
                                          "url domain ip ip_address ipaddress dst_ip address hash sha256 sha256_hash",
                                          "cidr network sha1", "hostname host md5"};
enum { INTAKE_KEYS = sizeof intake_keys / sizeof intake_keys[0] };

static enum status intake_take_array(struct intake *list, struct tokens *tokens, bool is_allowed);

static enum status intake_take_meaning(const struct intake *list, struct tokens *tokens, enum meaning_role role,
                                       struct intake_object *object) {
    uint32_t depth = tokens->depth;
    do {
        enum token token;
        TRY(tokens_next(tokens, &token));
        struct slice value = slice_of_text(token == TOKEN_TRUE ? "true" : token == TOKEN_FALSE ? "false" : "");
        if (token == TOKEN_TEXT || token == TOKEN_NUMBER) value = tokens_text(tokens);
        object->is_unclear |= !meaning_add(&object->meaning, role, value, list->reports->now_us);
    } while (tokens->depth > depth);
    return STATUS_OK;
}

static bool intake_is_on_host(struct slice url, struct slice host) {
    (void)(scan_prefix(&url, "http://") || scan_prefix(&url, "https://"));
    return slice_equal(scan_before(url, ":/?"), host);
}

/* A URL wins over its own host. Beside another address, it could as well be a link to a report on that address. */
static enum status intake_take_subject(struct tokens *tokens, size_t rank, struct intake_object *object) {
    struct slice text = tokens_text(tokens);
    struct slice known = value_text(&object->subject);
    if (rank == INTAKE_KEYS || rank > object->rank || text.bytes == 0) return STATUS_OK;
    if (rank == object->rank && !intake_is_on_host(text, known)) {
        object->has_rival |= !intake_is_on_host(known, text);
        return STATUS_OK;
    }
    object->has_rival &= rank == object->rank;
    object->rank = rank;
    return value_take(tokens, TOKEN_TEXT, &object->subject);
}

// NOLINTNEXTLINE(misc-no-recursion): only the outermost object may hold an array.
static enum status intake_take_field(struct intake *list, struct tokens *tokens, struct intake_object *object) {
    struct slice key = tokens_text(tokens);
    enum token token;
    size_t rank = 0;
    if (meaning_role_of(key) != MEANING_NONE) return intake_take_meaning(list, tokens, meaning_role_of(key), object);
    while (rank < INTAKE_KEYS && !scan_is(key, intake_keys[rank])) rank++;
    bool is_paging = tokens->depth == 1 && scan_is(key, "next has_more");
    bool is_type = scan_is(key, "type");
    object->is_unclear |= scan_is(key, "error errors");
    bool is_allowed = intake_effect_of(key) != EFFECT_LIST;
    /* ThreatFox and URLhaus put each entry into an array under its number. */
    bool holds_list =
        tokens->depth == 1 &&
        (is_allowed || scan_only(key, SCAN_DIGITS) ||
         scan_is(key,
                 "data results items entries indicators iocs ips domains urls blocklist blacklist denylist deny"));
    TRY(tokens_next(tokens, &token));
    if (token == TOKEN_ARRAY && holds_list) {
        object->is_wrapper = true;
        list->entry.marking = object->meaning.marking;
        return intake_take_array(list, tokens, is_allowed);
    }
    list->reports->has_more |= is_paging && (token == TOKEN_TRUE || (token == TOKEN_TEXT && tokens->text_bytes > 0));
    if (token != TOKEN_TEXT) return tokens_skip(tokens, token);
    object->is_wrapper |= is_type && tokens_text_is(tokens, "metadata");
    return intake_take_subject(tokens, rank, object);
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status intake_take_object(struct intake *list, struct tokens *tokens, bool is_allowed) {
    struct intake_object object = {.rank = INTAKE_KEYS, .meaning.is_benign = is_allowed};
    for (;;) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) break;
        TRY(intake_take_field(list, tokens, &object));
    }
    if (object.is_wrapper && object.meaning.marking > list->entry.marking)
        return tokens_blame(tokens, STATUS_NOT_ALLOWED,
                            "a TLP marking must come before the entries that it restricts");
    if (object.is_wrapper) return STATUS_OK;
    struct slice text = object.rank < INTAKE_KEYS ? scan_trim(value_text(&object.subject)) : slice_of_text("{...}");
    if (object.has_rival)
        return tokens_blame(tokens, STATUS_CONFLICT,
                            "several fields hold indicators; name the right one \"subject\"");
    bool is_bad = object.is_unclear || object.subject.is_cut;
    intake_count(list, is_bad ? LINE_BAD : intake_add_any(list, text, object.meaning), text);
    return STATUS_OK;
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status intake_take_entry(struct intake *list, struct tokens *tokens, enum token token, bool is_allowed) {
    list->entry.line = tokens->line;
    if (token == TOKEN_OBJECT) return intake_take_object(list, tokens, is_allowed);
    struct slice text =
        token == TOKEN_TEXT && !tokens->text_cut ? scan_trim(tokens_text(tokens)) : slice_of_text("...");
    intake_count(list, intake_add_any(list, text, (struct meaning){.is_benign = is_allowed}), text);
    return tokens_skip(tokens, token);
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status intake_take_array(struct intake *list, struct tokens *tokens, bool is_allowed) {
    for (;;) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_ARRAY_END) return STATUS_OK;
        TRY(intake_take_entry(list, tokens, token, is_allowed));
    }
}

static enum status intake_take_documents(struct intake *list, struct tokens *tokens) {
    for (;;) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_END) return STATUS_OK;
        TRY(token == TOKEN_ARRAY ? intake_take_array(list, tokens, false)
                                 : intake_take_entry(list, tokens, token, false));
    }
}

enum status exchange_read_json_list(struct tokens *tokens, struct reports *reports) {
    struct intake list;
    intake_begin(&list, reports);
    tokens->is_sequence = true;
    return intake_end(&list, intake_take_documents(&list, tokens), &tokens->blame);
}

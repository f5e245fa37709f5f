/* Block lists in JSON: strings or objects, in an array or one a line. The array may be a field of one outer object,
 * if its name says what it holds. */
#include <stdio.h>

#include "formats/exchange.h"
#include "formats/list/intake.h"
#include "formats/value.h"
#include "reader/field/typed.h"
#include "text/words.h"

struct intake_object {
    struct value subject, path, port;
    char key[TOKENS_KEY_BYTES]; /* of the subject */
    size_t rank;                /* of the field that gave it */
    struct meaning meaning;
    bool has_rival; /* another field of that rank names something else */
    bool is_error;
    struct blame unclear; /* a field that is not understood */
    char type[NAMES_ONE_BYTES + 1];
    bool is_wrapper; /* it holds the list, or describes it */
};

/* Fields that hold the subject, best first. */
static const char *const intake_keys[] = {"subject indicator ioc ioc_value value",
                                          "url domain ip ip_address ipaddress dst_ip address hash sha256 sha256_hash",
                                          "cidr network sha1", "hostname host md5"};
enum { INTAKE_KEYS = sizeof intake_keys / sizeof intake_keys[0] };

static enum status intake_take_array(struct intake *list, struct tokens *tokens, bool is_allowed);

static void intake_note_key(struct intake *list, const char *key, enum column_role role) {
    if (names_add(&list->keys, slice_of_text(key)))
        table_notes_add(&list->reports->table, (struct column){slice_of_text(key), 0}, role);
}

/* Takes what a field says about its entry, and what the fields within it say. `token` begins its value. */
static enum status intake_take_meaning(struct intake *list, struct tokens *tokens, enum token token, const char *key,
                                       struct intake_object *object) {
    char inner[TOKENS_KEY_BYTES] = "";
    uint32_t outside = tokens->depth - (token == TOKEN_ARRAY || token == TOKEN_OBJECT);
    enum column_role outer = meaning_role_of(slice_of_text(key));
    if (outer == COLUMN_REMARK && token == TOKEN_TEXT && marking_is_strict_colour(tokens_text(tokens)) &&
        !marking_has_own_colours(slice_of_text(key)))
        outer = COLUMN_MARKING;
    char path[2 * TOKENS_KEY_BYTES];
    (void)snprintf(path, sizeof path, "%s%s%s", list->holder, list->holder[0] != '\0' ? "." : "", key);
    struct cell cell = {.column.name = slice_of_text(path), .role = outer};
    struct subject subject;
    bool is_listing = outside == 1 && token != TOKEN_TEXT && outer == COLUMN_REMARK;
    intake_note_key(list, key, outer);
    for (;;) {
        cell.line = tokens->line;
        cell.value = slice_of_text(token == TOKEN_TRUE ? "true" : token == TOKEN_FALSE ? "false" : "");
        if (token == TOKEN_TEXT || token == TOKEN_NUMBER) cell.value = tokens_text(tokens);
        if (token == TOKEN_KEY) {
            (void)snprintf(inner, sizeof inner, "%.*s", (int)sizeof inner - 1, (const char *)tokens->text);
            cell.column.name = slice_of_text(inner);
            /* Deeper down, a "status" or "score" may be that of anything. */
            cell.role = meaning_role_of(cell.column.name);
            if (cell.role != COLUMN_MARKING && cell.role != COLUMN_REVOKED)
                cell.role = words_are(cell.column.name, "name|value|level|label") ? outer : COLUMN_REMARK;
        }
        if (is_listing && typed_guess(cell.value, &subject)) {
            (void)names_add(&list->reports->table.rivals, slice_of_text(key));
            is_listing = false;
        }
        struct blame blame;
        if (meaning_add(&object->meaning, reports_meanings(list->reports), &cell, &blame) != STATUS_OK &&
            object->unclear.text[0] == '\0')
            object->unclear = blame;
        if (tokens->depth == outside) return STATUS_OK;
        TRY(tokens_next(tokens, &token));
    }
}

static bool intake_is_on_host(struct slice url, struct slice host) {
    (void)(scan_prefix(&url, "http://") || scan_prefix(&url, "https://"));
    return slice_equal(scan_before(url, ":/?"), host);
}

/* A URL wins over its own host. Beside another address, it could as well be a link to a report on that address. */
static enum status intake_take_subject(struct tokens *tokens, const char *key, size_t rank,
                                       struct intake_object *object) {
    struct slice text = tokens_text(tokens);
    struct slice known = value_text(&object->subject);
    if (rank > object->rank || text.bytes == 0) return STATUS_OK;
    if (rank == object->rank && !intake_is_on_host(text, known)) {
        object->has_rival |= !intake_is_on_host(known, text);
        return STATUS_OK;
    }
    object->has_rival &= rank == object->rank;
    object->rank = rank;
    memcpy(object->key, key, sizeof object->key);
    return value_take(tokens, TOKEN_TEXT, &object->subject);
}

// NOLINTNEXTLINE(misc-no-recursion): only the outermost object may hold an array.
static enum status intake_take_field(struct intake *list, struct tokens *tokens, struct intake_object *object) {
    char name[TOKENS_KEY_BYTES] = "";
    (void)snprintf(name, sizeof name, "%.*s", (int)sizeof name - 1, (const char *)tokens->text);
    struct slice key = slice_of_text(name);
    enum token token;
    size_t rank = 0;
    while (rank < INTAKE_KEYS && !scan_is(key, intake_keys[rank])) rank++;
    bool is_paging = tokens->depth == 1 && scan_is(key, "next has_more");
    bool is_type = words_are(key, "type|indicator type|ioc type");
    object->is_error |= scan_is(key, "error errors");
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
        list->entry.marking = marking_stricter(list->entry.marking, object->meaning.marking);
        list->has_allowed |= is_allowed;
        (void)snprintf(list->holder, sizeof list->holder, "%s", scan_only(key, SCAN_DIGITS) ? "*" : name);
        TRY(intake_take_array(list, tokens, is_allowed));
        list->holder[0] = '\0';
        return STATUS_OK;
    }
    list->reports->has_more |= is_paging && (token == TOKEN_TRUE || (token == TOKEN_TEXT && tokens->text_bytes > 0));
    if (token == TOKEN_TEXT && rank < INTAKE_KEYS) return intake_take_subject(tokens, name, rank, object);
    if (token == TOKEN_TEXT && typed_names_path(key)) {
        intake_note_key(list, name, COLUMN_PART);
        TRY(value_take(tokens, token, &object->path));
    }
    if ((token == TOKEN_TEXT || token == TOKEN_NUMBER) && typed_names_port(key))
        TRY(value_take(tokens, token, &object->port));
    if (token == TOKEN_TEXT && is_type) {
        struct slice type = guide_map(list->reports->guide, (struct column){key, 0}, tokens_text(tokens));
        object->is_wrapper |= tokens_text_is(tokens, "metadata");
        (void)snprintf(object->type, sizeof object->type, "%.*s", (int)type.bytes, (const char *)type.data);
        if (typed_names_subject(type) || typed_names_other(type)) intake_note_key(list, name, COLUMN_TYPE);
    }
    list->has_confidence |=
        token != TOKEN_NULL && words_are(key, "confidence|confidence level|confidence score|abuse confidence score");
    /* An entry's other fields are then left to the second reading, as a table. */
    if (list->has_confidence && tokens->depth > 1 && token != TOKEN_OBJECT && token != TOKEN_ARRAY) return STATUS_OK;
    return intake_take_meaning(list, tokens, token, name, object);
}

/* Wherever it stands, a marking of the outer object holds for all entries. Its verdict does so only in a table. */
static enum status intake_end_wrapper(struct intake *list, struct tokens *tokens,
                                      const struct intake_object *object) {
    if (object->meaning.marking > list->entry.marking) list->entry.marking = list->footer = object->meaning.marking;
    struct subject subject;
    if (object->rank < INTAKE_KEYS && typed_guess(value_text(&object->subject), &subject))
        (void)names_add(&list->reports->table.rivals, slice_of_text(object->key));
    if (tokens->depth > 0 || (!object->meaning.is_benign && !object->meaning.is_withdrawn)) return STATUS_OK;
    return tokens_blame(tokens, STATUS_CONFLICT,
                        "a field of the outer object says that its entries are harmless or withdrawn");
}

static void intake_note_subject(struct intake *list, struct intake_object *object, struct slice text) {
    char path[2 * TOKENS_KEY_BYTES];
    struct subject subject;
    struct slice type = slice_of_text(object->type);
    (void)snprintf(path, sizeof path, "%s%s%s", list->holder,
                   list->holder[0] != '\0' && object->key[0] != '\0' ? "." : "", object->key);
    if (names_add(&list->paths, slice_of_text(path)))
        table_notes_add(&list->reports->table, (struct column){slice_of_text(path), 0}, COLUMN_SUBJECT);
    /* A type may also be that of the threat. */
    if (type.bytes > 0 && (typed_names_other(type) || words_occur(type, "file")) &&
        typed_read(type, text, &subject) == TYPED_OTHER)
        meaning_omit(&object->meaning, reports_meanings(list->reports), OMISSION_TYPE, type);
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
    if (object.is_wrapper) return intake_end_wrapper(list, tokens, &object);
    struct slice text = object.rank < INTAKE_KEYS ? scan_trim(value_text(&object.subject)) : slice_of_text("{...}");
    if (object.has_rival) return tokens_blame(tokens, STATUS_CONFLICT, "several fields hold indicators");
    bool is_bad = object.is_error || object.subject.is_cut || object.path.is_cut || object.rank == INTAKE_KEYS;
    if (!is_bad && object.unclear.text[0] != '\0' && !guide_has_columns(list->reports->guide)) {
        tokens->blame = object.unclear;
        return STATUS_BAD_VALUE;
    }
    if (!is_bad) intake_note_subject(list, &object, text);
    list->unknown += object.rank == INTAKE_KEYS;
    /* An object without a subject is about the others. */
    if (object.rank == INTAKE_KEYS) list->whole = marking_stricter(list->whole, object.meaning.marking);
    /* An allow list has no rules that cancel others, so a withdrawn entry is just left out. */
    if (!is_bad && object.meaning.is_withdrawn && list->reports->listener != NULL) {
        list->lines[LINE_EXCEPTION]++;
        return STATUS_OK;
    }
    struct typed_place place = {value_text(&object.port), value_text(&object.path)};
    intake_count(list, is_bad ? LINE_BAD : intake_add_at_path(list, text, place, object.meaning), text);
    return STATUS_OK;
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status intake_take_entry(struct intake *list, struct tokens *tokens, enum token token, bool is_allowed) {
    list->entry.line = tokens->line;
    if (token == TOKEN_OBJECT) return intake_take_object(list, tokens, is_allowed);
    struct slice text =
        token == TOKEN_TEXT && !tokens->text_cut ? scan_trim(tokens_text(tokens)) : slice_of_text("...");
    if (names_add(&list->paths, slice_of_text(list->holder)))
        table_notes_add(&list->reports->table, (struct column){slice_of_text(list->holder), 0},
                        is_allowed ? COLUMN_REVOKED : COLUMN_SUBJECT);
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

/* The entries of a list all weigh the same, so those with a confidence are read again, as a table. So are those that a guide is about. */
static enum status intake_read_as_table(const struct intake *list, struct slice text, struct reports *fresh,
                                        struct blame *ret_blame) {
    const struct guide *given = fresh->guide;
    struct guide guide = given != NULL ? *given : (struct guide){0};
    for (struct slice rest = slice_of_text(list->paths.text);
         rest.bytes > 0 && guide.columns.count < GUIDE_RULES_MAX;)
        guide.columns.list[guide.columns.count++] =
            (struct guide_pair){.right = scan_until(&rest, ","), .role = COLUMN_SUBJECT};
    fresh->guide = &guide;
    enum status status = exchange_read_json_table(text, fresh, ret_blame);
    fresh->guide = given;
    return status;
}

enum status exchange_read_json_list(struct slice text, struct tokens *tokens, struct reports *reports) {
    struct intake list;
    struct reports fresh = *reports;
    intake_begin(&list, reports);
    tokens->is_sequence = true;
    enum status status = intake_end(&list, intake_take_documents(&list, tokens), &tokens->blame);
    if (status == STATUS_MISSING && list.unknown == reports->bad)
        return blame_line(
            &tokens->blame, 0, status,
            "this is JSON of an unknown kind: neither STIX, MISP nor evidence, and no field is named like a subject");
    bool is_table = list.has_confidence || guide_has_columns(reports->guide);
    if (status != STATUS_OK || !is_table || list.paths.text[0] == '\0') return status;
    if (list.has_allowed)
        return blame_line(&tokens->blame, 0, STATUS_CONFLICT,
                          "a list of exceptions can't be read together with confidences, --column or --only");
    fresh.has_more = reports->has_more;
    reports_free(reports);
    *reports = fresh;
    return intake_read_as_table(&list, text, reports, &tokens->blame);
}

/* Markings in STIX (formats/intel/stix_marking.h). */
#include "formats/intel/stix_marking.h"

#include <stdio.h>

#include "formats/value.h"
#include "subject/subject.h"
#include "text/array.h"
#include "text/scan.h"
#include "text/words.h"

#define DEFINITION_TYPE "marking-definition--"
/* A definition is remembered like a subject, under a name that no report refers to. */
#define DEFINITION_KEPT "level of "

enum { DEFINITION_ID_BYTES = 128 };

/* These have fixed ids: TLP 1.0 (7.2.1.4), the extensions for TLP 2.0 and PAP, and OpenCTI's AMBER+STRICT from before. */
static const struct {
    const char *uuid;
    const char *level;
} stix_levels[] = {
    {"613f2e26-407d-48c7-9eca-b8e91df99dc9", "tlp:white"},
    {"34098fce-860f-48ae-8e50-ebd3cc5da41f", "tlp:green"},
    {"f88d31f6-486f-44da-b317-01333bde0b82", "tlp:amber"},
    {"5e57c739-391a-4eb3-b6be-7d15ca92d5ed", "tlp:red"},
    {"94868c89-83c2-464b-929b-a1a8aa3c8487", "tlp:clear"},
    {"bab4a63c-aed9-4cf5-a766-dfca5abac2bb", "tlp:green"},
    {"55d920b0-5e8b-4f79-9ee9-91f868d9b421", "tlp:amber"},
    {"939a9414-2ddd-4d32-a0cd-375ea402b003", "tlp:amber+strict"},
    {"e828b379-4e03-4974-9ac4-e53a884c97c1", "tlp:red"},
    {"826578e1-40ad-459f-bc73-ede076f81f37", "tlp:amber+strict"},
    {"a3bea94c-b469-41dc-9cfe-d6e7daba7730", "PAP:WHITE"},
    {"ad15a0cd-55b6-4588-a14c-a66105329b92", "PAP:CLEAR"},
    {"c43594d1-4b11-4c59-93ab-1c9b14d53ce9", "PAP:GREEN"},
    {"60f8932b-e51e-4458-b265-a2e8be9a80ab", "PAP:AMBER"},
    {"740d36e5-7714-4c30-961a-3ae632ceee0e", "PAP:RED"},
};

/* Reading an object. */

static void stix_markings_raise(struct stix_markings *markings, enum marking marking) {
    markings->marking = marking_stricter(markings->marking, marking);
}

static void stix_markings_push(struct stix_markings *markings, struct stix_reference reference) {
    markings->references = array_extended(markings->references, markings->count, sizeof reference);
    markings->references[markings->count++] = reference;
}

static void stix_markings_refer(struct stix_markings *markings, struct slice id) {
    struct stix_reference reference = {0};
    struct slice uuid = id = scan_trim(id);
    const char *level = NULL;
    bool is_id = scan_prefix(&uuid, DEFINITION_TYPE) && id.bytes < DEFINITION_ID_BYTES;
    for (size_t i = 0; is_id && i < sizeof stix_levels / sizeof stix_levels[0]; i++)
        if (scan_is(uuid, stix_levels[i].uuid)) level = stix_levels[i].level;
    if (is_id && level == NULL && markings->count < REPORTS_MAX &&
        reports_keep(markings->reports, id, &reference.id) == STATUS_OK)
        stix_markings_push(markings, reference);
    else
        stix_markings_raise(markings, marking_of_level(reports_markings(markings->reports),
                                                       level != NULL ? slice_of_text(level) : id));
}

/* As much as a message shows and an option can name. */
static void stix_markings_copy(char ret_text[NAMES_ONE_BYTES + 1], const char *prefix, struct slice text) {
    struct names cut = {""};
    char whole[2 * NAMES_ONE_BYTES];
    text = scan_before(text, ",'\n\r\t");
    (void)snprintf(whole, sizeof whole, "%s%.*s", prefix,
                   (int)(text.bytes < NAMES_ONE_BYTES ? text.bytes : NAMES_ONE_BYTES), (const char *)text.data);
    (void)names_add(&cut, slice_of_text(whole));
    (void)snprintf(ret_text, NAMES_ONE_BYTES + 1, "%.*s", NAMES_ONE_BYTES, cut.text);
}

/* Whether a clause of a statement ends at that byte. A point does not within "4.0", or after a lone letter as in "U.S.". */
static bool stix_markings_ends_clause(struct slice text, size_t at) {
    struct slice before = slice_of(text.data, at), from = slice_of(text.data + at, text.bytes - at);
    const bool is_word_end = from.bytes == 1 || scan_begins(slice_of(from.data + 1, 1), " \t\r\n");
    const bool follows_letter = at > 0 && !scan_begins(slice_of(from.data - 1, 1), SCAN_DIGITS) &&
                                (at == 1 || scan_begins(slice_of(from.data - 2, 1), " ."));
    switch (text.data[at]) {
    case '.': return is_word_end && !follows_letter;
    case '(': return !scan_prefix(&from, "(c)");
    case ')': return !scan_suffix(&before, "(c");
    case ':': return !scan_suffix(&before, "tlp");
    case '-': return is_word_end || scan_suffix(&before, " ");
    default:
        return scan_begins(from, ",;!?|/[]\t\r\n") || scan_prefix(&from, "\xe2\x80\x93") ||
               scan_prefix(&from, "\xe2\x80\x94");
    }
}

static struct slice stix_markings_take_clause(struct slice *rest) {
    size_t bytes = 0;
    while (bytes < rest->bytes && !stix_markings_ends_clause(*rest, bytes)) bytes++;
    const struct slice clause = slice_of(rest->data, bytes);
    if (bytes < rest->bytes) bytes += rest->data[bytes] == 0xe2 ? strlen("\xe2\x80\x93") : 1;
    *rest = slice_of(rest->data + bytes, rest->bytes - bytes);
    return scan_trim(clause);
}

/* Whether it has more than the signs of copyright and years. */
static bool stix_markings_names_holder(struct slice clause) {
    while (clause.bytes > 0) {
        struct slice word = scan_word(&clause);
        (void)(scan_prefix(&word, "copyright") || scan_prefix(&word, "\xc2\xa9") || scan_prefix(&word, "(c)"));
        if (word.bytes > 0 && !scan_only(word, SCAN_DIGITS "-")) return true;
    }
    return false;
}

/* Any words can restrict, so each clause must be known: a notice of copyright with one holder, a notice of trademarks, a free licence, or a
 * level that is open. */
static bool stix_markings_is_only_notice(struct slice text) {
    bool is_notice = false, awaits_holder = false;
    while (text.bytes > 0) {
        const struct slice clause = stix_markings_take_clause(&text);
        const bool is_copyright =
            words_occur(clause, "copyright") || scan_has(clause, "\xc2\xa9") || scan_has(clause, "(c)");
        if (is_copyright) {
            is_notice = true;
            awaits_holder = !stix_markings_names_holder(clause);
        } else if (!stix_markings_names_holder(clause) || words_occur(clause, "trademark*|rights reserved")) {
            continue;
        } else if (words_occur(clause, "creative commons|cc by|cc0") ||
                   marking_of_level((struct marking_reader){0}, clause) == MARKING_GREEN) {
            is_notice = true;
        } else if (awaits_holder) {
            awaits_holder = false;
        } else {
            return false;
        }
    }
    return is_notice;
}

/* What a holder's name may hide. */
static bool stix_markings_has_limits(struct slice text) {
    for (struct slice rest = text; rest.bytes > 0;)
        if (marking_restricts(scan_until(&rest, " \t\r\n.,;!()"))) return true;
    return words_occur(
        text,
        "not|no|never|keep|only|restrict*|confidential*|prohibit*|proprietary|permission|consent|authori*|internal*|members");
}

/* A statement restricts unless all of it is known to allow sharing, or it is TLP's own wording for CLEAR. */
static void stix_markings_take_statement(struct stix_markings *markings, struct slice text) {
    enum marking marking = marking_in_text((struct marking_reader){0}, text);
    const bool is_release = words_are(text, "disclosure is not limited") ||
                            (words_occur(text, "tlp clear|tlp white") &&
                             words_occur(text, "disclosure is not limited|without restriction*"));
    bool is_open = marking == MARKING_GREEN &&
                   (is_release || (stix_markings_is_only_notice(text) && !stix_markings_has_limits(text)));
    stix_markings_copy(markings->level, "",
                       is_open || (marking != MARKING_GREEN && marking < MARKING_RED)
                           ? slice_of_text(marking_names[marking])
                           : text);
    /* Only its beginning is kept, which may read as a level of its own. */
    if (!is_open && marking_of_level((struct marking_reader){0}, slice_of_text(markings->level)) == MARKING_GREEN)
        stix_markings_copy(markings->level, "statement ", text);
    markings->is_statement = true;
}

void stix_markings_add_field(struct stix_markings *markings, struct slice key, struct slice text) {
    if (!words_occur(key, "tlp*|pap")) return;
    stix_markings_copy(markings->level, words_occur(key, "pap") && marking_is_colour(text) ? "PAP:" : "", text);
}

void stix_markings_add_label(struct stix_markings *markings, struct slice label) {
    stix_markings_raise(markings, marking_of_label(reports_markings(markings->reports), label));
}

enum stix_marking_field {
    MARKED_REFS,
    MARKED_PARTS,
    MARKED_DEFINITION,
    MARKED_NAME,
    MARKED_TEXT,
    MARKED_LABELS,
    MARKED_LEVEL
};

static int stix_markings_field(struct slice key) {
    int field = scan_rank(key, "object_marking_refs granular_markings definition name description x_opencti_labels");
    return field < 0 && (scan_has(key, "tlp") || scan_has(key, "marking")) && marking_is_field(key) ? MARKED_LEVEL
                                                                                                    : field;
}

bool stix_markings_want(struct slice key) { return stix_markings_field(key) >= 0; }

static void stix_markings_take_text(struct stix_markings *markings, enum stix_marking_field field, struct slice key,
                                    struct slice text) {
    struct slice rest = text;
    if (field == MARKED_NAME) stix_markings_copy(markings->name, "", text);
    if (field == MARKED_LABELS) stix_markings_add_label(markings, text);
    if (field == MARKED_NAME || field == MARKED_TEXT)
        stix_markings_raise(markings, marking_of_protocols(reports_markings(markings->reports), text));
    /* A marking on any part counts for the whole object. */
    if (field == MARKED_REFS || field == MARKED_LEVEL ||
        (field == MARKED_PARTS && (scan_is(key, "marking_ref") || scan_prefix(&rest, DEFINITION_TYPE))))
        stix_markings_refer(markings, text);
    if (field == MARKED_DEFINITION && scan_is(key, "statement")) stix_markings_take_statement(markings, text);
    if (field == MARKED_DEFINITION) stix_markings_add_field(markings, key, text);
}

enum status stix_markings_take(struct stix_markings *markings, struct tokens *tokens) {
    char key[TOKENS_KEY_BYTES] = "";
    enum stix_marking_field field = (enum stix_marking_field)stix_markings_field(tokens_text(tokens));
    uint32_t outside = tokens->depth;
    do {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_KEY)
            (void)snprintf(key, sizeof key, "%.*s", (int)sizeof key - 1, (const char *)tokens->text);
        if (token == TOKEN_TEXT || (token == TOKEN_NUMBER && field == MARKED_LEVEL))
            stix_markings_take_text(markings, field, slice_of_text(key), tokens_text(tokens));
    } while (tokens->depth > outside);
    return STATUS_OK;
}

/* Ending it. */

/* Of two definitions of one id, the stricter holds. */
enum status stix_markings_define(struct stix_markings *markings, struct tokens *tokens, struct slice id) {
    char key[sizeof DEFINITION_KEPT + DEFINITION_ID_BYTES];
    struct report_subject row = {0};
    struct marking_reader plain = {0};
    if (markings->level[0] == '\0' ||
        (!markings->is_statement && marking_of_protocols(plain, slice_of_text(markings->name)) >
                                        marking_of_level(plain, slice_of_text(markings->level))))
        stix_markings_copy(markings->level, "", markings->name[0] != '\0' ? slice_of_text(markings->name) : id);
    (void)snprintf(key, sizeof key, DEFINITION_KEPT "%.*s", (int)id.bytes, (const char *)id.data);
    if (markings->levels == NULL) markings->levels = json_object();
    const char *before = json_string_value(json_object_get(markings->levels, key));
    struct slice level = slice_of_text(markings->level);
    if (level.bytes == 0 ||
        (before != NULL && marking_of_level(plain, slice_of_text(before)) >= marking_of_level(plain, level)))
        return STATUS_OK;
    (void)json_object_set_new(markings->levels, key, json_string(markings->level));
    row.traits.marking = marking_of_level(plain, level);
    TRY(value_keep(tokens, markings->reports, slice_of_text(key), &row.id));
    TRY(value_keep(tokens, markings->reports, level, &row.subject));
    enum status status = reports_add_subject(markings->reports, &row);
    return status == STATUS_OK ? status : tokens_blame(tokens, status, "too many objects in one file; split it");
}

void stix_markings_cover(struct stix_markings *markings, struct stix_span span) {
    bool is_empty = span.reports_from == span.reports_to && span.subjects_from == span.subjects_to;
    if (markings->level[0] != '\0' && !is_empty)
        stix_markings_raise(markings,
                            marking_of_level(reports_markings(markings->reports), slice_of_text(markings->level)));
    if (markings->marking != MARKING_GREEN)
        stix_markings_push(markings, (struct stix_reference){.marking = markings->marking});
    for (uint32_t i = markings->from; i < markings->count; i++) markings->references[i].span = span;
    markings->from = markings->count;
    markings->marking = MARKING_GREEN;
    markings->is_statement = false;
    markings->name[0] = markings->level[0] = '\0';
}

/* Applying. */

static enum marking stix_markings_resolve(struct stix_markings *markings, struct slice id) {
    struct reports *reports = markings->reports;
    char key[sizeof DEFINITION_KEPT + DEFINITION_ID_BYTES], kept[SUBJECT_BYTES_MAX + 1];
    struct report_traits traits;
    (void)snprintf(key, sizeof key, DEFINITION_KEPT "%.*s", (int)id.bytes, (const char *)id.data);
    const char *level = json_string_value(json_object_get(markings->levels, key));
    if (level == NULL && reports->explain != NULL &&
        reports->explain(reports->explain_context, slice_of_text(key), kept, &traits))
        level = kept;
    bool is_mapped = guide_map(reports->guide, (struct column){0}, id).data != id.data;
    if (level == NULL && !is_mapped && reports->undefined != NULL)
        (void)json_object_set_new(reports->undefined, key + strlen(DEFINITION_KEPT), json_null());
    return marking_of_level(reports_markings(reports), level != NULL && !is_mapped ? slice_of_text(level) : id);
}

static void stix_markings_mark(struct reports *reports, struct stix_span span, enum marking marking) {
    for (uint32_t i = span.reports_from; i < span.reports_to && i < reports->count; i++)
        reports->list[i].marking = marking_stricter(reports->list[i].marking, marking);
    for (uint32_t i = span.subjects_from; i < span.subjects_to && i < reports->subjects_count; i++)
        reports->subjects[i].traits.marking = marking_stricter(reports->subjects[i].traits.marking, marking);
}

/* The references of one object follow each other, so each span is marked once. */
void stix_markings_apply(struct stix_markings *markings) {
    enum marking marking = MARKING_GREEN;
    for (uint32_t i = 0; i < markings->from; i++) {
        const struct stix_reference *reference = &markings->references[i];
        struct stix_span span = reference->span;
        if (span.reports_from == span.reports_to && span.subjects_from == span.subjects_to) continue;
        marking = marking_stricter(
            marking, reference->id.bytes == 0
                         ? reference->marking
                         : stix_markings_resolve(markings, reports_text(markings->reports, reference->id)));
        if (i + 1 < markings->from && memcmp(&span, &reference[1].span, sizeof span) == 0) continue;
        stix_markings_mark(markings->reports, span, marking);
        marking = MARKING_GREEN;
    }
    free(markings->references);
    json_decref(markings->levels);
}

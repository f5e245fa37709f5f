/* MISP events and sightings, from its API or exports. They come in several wrappings: a list under "response", a bare
 * list, or events whose attributes carry sightings. So the document is walked once, with a frame for each open
 * object. Any object under the key "Sighting", or with a date_sighting, is a sighting. Its subject and organisation
 * may be in it, in nested objects, or anywhere in the enclosing attribute.
 *
 * An attribute with "to_ids" is an indicator published by its organisation. One without is context, such as a link or
 * a comment; neither it nor having seen it counts as evidence. The same goes for one that is deleted, alone or with its
 * object, and for one past an expiration that its publisher has given it.
 *
 * Deviation: a sighting without an id gets one from its content, so identical ones count once. */
#include "formats/exchange.h"
#include "formats/value.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "formats/intel/misp_value.h"
#include "reader/field/moment.h"
#include "subject/title.h"

enum misp_field {
    ID,
    UUID,
    TYPE,
    DATE_SIGHTING,
    ATTRIBUTE_UUID,
    ATTRIBUTE_ID,
    ORG_ID,
    VALUE,
    TO_IDS,
    TIMESTAMP,
    DELETED,
    DISTRIBUTION,
    NAME,
    FIELDS
};

static const char *const names[FIELDS] = {"id",           "uuid",         "type",  "date_sighting", "attribute_uuid",
                                          "attribute_id", "org_id",       "value", "to_ids",        "timestamp",
                                          "deleted",      "distribution", "name"};

enum { TEXT_BYTES_MAX = 100, DERIVED_BYTES = 16, NO_FIELD = FIELDS };

enum misp_role { ROLE_OTHER, ROLE_SIGHTING, ROLE_ATTRIBUTE, ROLE_ORGANISATION, ROLE_EVENT, ROLE_OBJECT, ROLE_TAG };

/* One open object, by its depth. */
struct misp_frame {
    enum misp_role role;
    uint64_t line;
    unsigned field;        /* whose value comes next; NO_FIELD: none of ours */
    uint32_t reports_from; /* how many reports there were before it */
    uint32_t subjects_from;
    uint64_t flaws;       /* of the tokens, before it */
    bool is_withdrawn;    /* by the attribute or object that it holds */
    enum marking marking; /* the strictest of its tags */
    struct value fields[FIELDS];
    struct value organisation; /* uuid of an Organisation or Orgc within */
    struct value attribute;    /* of an Attribute within a sighting: its uuid, */
    struct value kind;         /* type */
    struct value content;      /* and value */
};

struct misp {
    struct tokens *tokens;
    struct reports *reports;
    struct misp_frame frames[TOKENS_DEPTH_MAX];
};

static struct misp_frame *frame_at(struct misp *misp, uint32_t depth) {
    CHECK(depth < TOKENS_DEPTH_MAX);
    return &misp->frames[depth];
}

/* The key of the value that is open at `depth`, or of the list that contains it. */
static bool stands_under(const struct misp *misp, uint32_t depth, const char *key) {
    const struct tokens *tokens = misp->tokens;
    if (depth > 0 && !tokens->levels[depth - 1].is_object) depth--;
    if (depth == 0 || !tokens->levels[depth - 1].is_object) return false;
    const struct tokens_level *level = &tokens->levels[depth - 1];
    return slice_equal(slice_of(level->key, level->key_bytes), slice_of_text(key));
}

static enum misp_role role_of(const struct misp *misp, uint32_t depth) {
    static const struct {
        const char *key;
        enum misp_role role;
    } roles[] = {{"Sighting", ROLE_SIGHTING}, {"Attribute", ROLE_ATTRIBUTE}, {"Organisation", ROLE_ORGANISATION},
                 {"Orgc", ROLE_ORGANISATION}, {"Event", ROLE_EVENT},         {"Tag", ROLE_TAG},
                 {"Object", ROLE_OBJECT}};
    for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++) {
        if (stands_under(misp, depth, roles[i].key)) return roles[i].role;
    }
    return ROLE_OTHER;
}

/* Sightings. */

static bool is_said(const struct value *value) {
    return (value->kind == VALUE_TEXT || value->kind == VALUE_NUMBER) && value->bytes > 0;
}

/* Stores a field's text with a prefix. Numbers are treated as names. */
static enum status keep_field(struct misp *misp, const char *name, const char *before, const struct value *value,
                              struct report_text *ret_text) {
    char text[TEXT_BYTES_MAX + 16];
    struct value judged = *value;
    judged.kind = VALUE_TEXT;
    TRY(value_as_text(misp->tokens, name, &judged, TEXT_BYTES_MAX));
    int bytes = snprintf(text, sizeof text, "%s%.*s", before, (int)value->bytes, value->text);
    return value_keep(misp->tokens, misp->reports, slice_of(text, (size_t)bytes), ret_text);
}

static enum status misp_take_kind(struct misp *misp, const struct value *type, enum report_kind *ret_kind) {
    static const enum report_kind kinds[] = {REPORT_SEEN, REPORT_FALSE_POSITIVE, REPORT_EXPIRED};
    if (!value_is_there(type)) return value_missing(misp->tokens, "type");
    if (type->kind != VALUE_TEXT && type->kind != VALUE_NUMBER)
        return value_blame(misp->tokens, "type", type, STATUS_BAD_TYPE, "a number was expected");
    if (type->bytes != 1 || type->text[0] < '0' || type->text[0] > '2')
        return value_blame(misp->tokens, "type", type, STATUS_BAD_VALUE,
                           "unknown type of sighting: it is 0 (seen), 1 (false positive) or 2 (expiration)");
    *ret_kind = kinds[type->text[0] - '0'];
    return STATUS_OK;
}

static enum status misp_take_date(struct misp *misp, const char *name, const struct value *date, uint64_t *ret_us) {
    if (!value_is_there(date)) return value_missing(misp->tokens, name);
    if (date->kind != VALUE_TEXT && date->kind != VALUE_NUMBER)
        return value_blame(misp->tokens, name, date, STATUS_BAD_TYPE, "a number was expected");
    if (!date->is_cut && moment_from_epoch(value_text(date), ret_us) == STATUS_OK) return STATUS_OK;
    return value_blame(misp->tokens, name, date, STATUS_BAD_VALUE,
                       "whole seconds since 1970 were expected, up to the year 9999");
}

static enum status misp_take_source(struct misp *misp, const struct misp_frame *frame,
                                    struct report_text *ret_source) {
    if (is_said(&frame->organisation))
        return keep_field(misp, "Organisation.uuid", "", &frame->organisation, ret_source);
    if (is_said(&frame->fields[ORG_ID]))
        return keep_field(misp, "org_id", "org-", &frame->fields[ORG_ID], ret_source);
    return value_keep(misp->tokens, misp->reports, slice_of_text("unknown"), ret_source);
}

static enum status misp_take_id(struct misp *misp, const struct misp_frame *frame, struct report_text *ret_id) {
    if (is_said(&frame->fields[UUID])) return keep_field(misp, "uuid", "", &frame->fields[UUID], ret_id);
    if (is_said(&frame->fields[ID])) return keep_field(misp, "id", "misp-", &frame->fields[ID], ret_id);
    return STATUS_OK;
}

/* Derives the subject from a type and value, and records it under the uuid for later references. */
static enum status misp_take_thing(struct misp *misp, const struct value *type, const struct value *value,
                                   struct report_subject row, struct report_text *ret_subject) {
    TRY(value_check_whole(misp->tokens, "value", value, value_text(value)));
    struct subject *subject = malloc(sizeof *subject);
    CHECK(subject != NULL);
    misp_value_subject(type != NULL && type->kind == VALUE_TEXT ? value_text(type) : slice_of(NULL, 0),
                       value_text(value), subject);
    enum status status = value_keep(misp->tokens, misp->reports, subject_text(subject), &row.subject);
    free(subject);
    TRY(status);
    *ret_subject = row.subject;
    if (row.id.bytes > 0 && row.subject.bytes > 0) status = reports_add_subject(misp->reports, &row);
    if (status == STATUS_OK) return STATUS_OK;
    return tokens_blame(misp->tokens, status, "more than %u attributes in one file; split it", REPORTS_MAX);
}

/* Takes the subject from the sighting itself, or leaves it empty. An attribute's number is local to one server, so it
 * can't serve as a shared name. */
static enum status misp_take_subject(struct misp *misp, const struct misp_frame *frame, struct report *report) {
    bool has_value = is_said(&frame->fields[VALUE]);
    if (is_said(&frame->fields[ATTRIBUTE_UUID])) {
        TRY(keep_field(misp, "attribute_uuid", "", &frame->fields[ATTRIBUTE_UUID], &report->about));
    } else if (is_said(&frame->attribute)) {
        TRY(keep_field(misp, "Attribute.uuid", "", &frame->attribute, &report->about));
    } else if (is_said(&frame->fields[ATTRIBUTE_ID])) {
        TRY(keep_field(misp, "attribute_id", REPORT_LOCAL, &frame->fields[ATTRIBUTE_ID], &report->about));
    }
    const struct value *value = has_value ? &frame->fields[VALUE] : &frame->content;
    if (!is_said(value) || value->is_cut) return STATUS_OK;
    struct report_subject row = {.id = report->about,
                                 .traits.fate = frame->is_withdrawn ? FATE_WITHDRAWN : FATE_STANDS};
    return misp_take_thing(misp, has_value ? NULL : &frame->kind, value, row, &report->subject);
}

static bool misp_is_known(const struct report *report) {
    return report->subject.bytes > 0 || report->about.bytes > 0;
}

/* An id for a report that has none: 16 bytes of the SHA-256 over what it says. */
static enum status derive_id(struct misp *misp, struct report *report) {
    char hex[2 * DERIVED_BYTES + 1];
    struct sha256 sha256;
    struct hash hash;
    struct report_text thing = report->about.bytes > 0 ? report->about : report->subject;
    uint64_t facts[] = {(uint64_t)report->kind, report->at_us, thing.bytes, report->source.bytes};
    uint8_t bytes[sizeof facts];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (report->id.bytes > 0) return STATUS_OK;
    for (size_t i = 0; i < sizeof facts / sizeof facts[0]; i++) writer_put_u64(&writer, facts[i]);
    sha256_begin(&sha256);
    sha256_add(&sha256, bytes, sizeof bytes);
    sha256_add(&sha256, reports_text(misp->reports, thing).data, thing.bytes);
    sha256_add(&sha256, reports_text(misp->reports, report->source).data, report->source.bytes);
    sha256_end(&sha256, &hash);
    bytes_to_hex(hash.bytes, DERIVED_BYTES, hex);
    return value_keep(misp->tokens, misp->reports, slice_of(hex, sizeof hex - 1), &report->id);
}

static bool is_in_attribute(const struct misp *misp) {
    for (uint32_t i = 0; i < misp->tokens->depth; i++) {
        if (misp->tokens->levels[i].is_object && misp->frames[i].role == ROLE_ATTRIBUTE) return true;
    }
    return false;
}

static enum status misp_add_report(struct misp *misp, const struct report *report) {
    enum status status = reports_add(misp->reports, report);
    if (status == STATUS_OK) return STATUS_OK;
    return tokens_blame(misp->tokens, status, "more than %u reports in one file; split it", REPORTS_MAX);
}

static enum status misp_finish_sighting(struct misp *misp, const struct misp_frame *frame) {
    struct report report = {.count = 1, .confidence = CONFIDENCE_FULL, .line = frame->line};
    TRY(misp_take_kind(misp, &frame->fields[TYPE], &report.kind));
    TRY(misp_take_date(misp, "date_sighting", &frame->fields[DATE_SIGHTING], &report.at_us));
    TRY(misp_take_source(misp, frame, &report.source));
    TRY(misp_take_id(misp, frame, &report.id));
    TRY(misp_take_subject(misp, frame, &report));
    if (misp_is_known(&report)) {
        TRY(derive_id(misp, &report));
    } else if (!is_in_attribute(misp)) {
        return tokens_blame(misp->tokens, STATUS_MISSING, "the sighting has neither attribute_uuid nor value");
    }
    return misp_add_report(misp, &report);
}

/* Attributes. */

/* MISP writes true, "1" and 1. */
static bool is_true(const struct value *value) {
    return value->kind == VALUE_BOOL ? value->is_true : is_said(value) && value->bytes == 1 && value->text[0] == '1';
}

static bool is_false(const struct value *value) {
    return value_is_there(value) && value->kind != VALUE_NULL && !is_true(value);
}

static bool misp_is_withdrawn(const struct misp_frame *frame) {
    if (frame->is_withdrawn || is_true(&frame->fields[DELETED])) return true;
    return frame->role == ROLE_ATTRIBUTE && is_false(&frame->fields[TO_IDS]);
}

/* The organisation is filled in from the event. */
static enum status misp_publish(struct misp *misp, const struct misp_frame *frame, struct report report) {
    if (!value_is_there(&frame->fields[TO_IDS]))
        return misp->reports->is_page ? value_missing(misp->tokens, "to_ids") : STATUS_OK;
    report.id = report.about;
    report.is_withdrawn = misp_is_withdrawn(frame) || !is_true(&frame->fields[TO_IDS]);
    TRY(derive_id(misp, &report));
    return misp_add_report(misp, &report);
}

/* Gives an attribute's sightings its subject. They fall with it through its uuid; without one they have to go now. */
static enum status name_sightings(struct misp *misp, const struct misp_frame *frame, const struct report *named) {
    struct reports *reports = misp->reports;
    bool fall_now = misp_is_withdrawn(frame) && (named->about.bytes == 0 || named->subject.bytes == 0);
    uint32_t kept = frame->reports_from;
    for (uint32_t i = kept; i < reports->count; i++) {
        struct report report = reports->list[i];
        if (named->about.bytes > 0) report.about = named->about;
        if (named->subject.bytes > 0) report.subject = named->subject;
        if (!misp_is_known(&report))
            return tokens_blame(misp->tokens, STATUS_MISSING, "an attribute has sightings but no uuid or value");
        TRY(derive_id(misp, &report));
        bool says_nothing = fall_now && report_kind_leans(report.kind);
        reports->ignored += says_nothing;
        if (!says_nothing) reports->list[kept++] = report;
    }
    reports->count = kept;
    return STATUS_OK;
}

/* Even without a timestamp, an attribute is a newer version than what a sighting says about it. */
static enum status judge_attribute(struct misp *misp, const struct misp_frame *frame) {
    const struct value *value = &frame->fields[VALUE];
    struct report named = {.kind = REPORT_PUBLISHED, .count = 1, .confidence = CONFIDENCE_FULL, .line = frame->line};
    TRY(value_check_keys(misp->tokens, frame->flaws));
    if (misp->reports->is_page && !value_is_there(value)) return value_missing(misp->tokens, "value");
    if (is_said(&frame->fields[UUID])) TRY(keep_field(misp, "uuid", "", &frame->fields[UUID], &named.about));
    if (value_is_there(&frame->fields[TIMESTAMP]) && value_is_there(&frame->fields[TO_IDS]))
        TRY(misp_take_date(misp, "timestamp", &frame->fields[TIMESTAMP], &named.at_us));
    named.version_us = num_max_u64(named.at_us, 1);
    struct report_subject row = {.id = named.about,
                                 .version_us = named.version_us,
                                 .traits.fate = misp_is_withdrawn(frame) ? FATE_WITHDRAWN : FATE_STANDS};
    bool is_odd_context = misp_is_withdrawn(frame) && is_said(value) && tokens_is_mended(value_text(value));
    if (is_said(value) && !value->is_cut && !is_odd_context)
        TRY(misp_take_thing(misp, &frame->fields[TYPE], value, row, &named.subject));
    TRY(name_sightings(misp, frame, &named));
    if (named.subject.bytes > 0) return misp_publish(misp, frame, named);
    misp->reports->ignored++;
    return STATUS_OK;
}

/* A deleted object takes its attributes with it. */
static void misp_delete_within(struct misp *misp, const struct misp_frame *frame) {
    struct reports *reports = misp->reports;
    for (uint32_t i = frame->reports_from; i < reports->count; i++)
        reports->list[i].is_withdrawn |= reports->list[i].kind == REPORT_PUBLISHED;
    for (uint32_t i = frame->subjects_from; i < reports->subjects_count; i++)
        reports->subjects[i].traits.fate = FATE_WITHDRAWN;
}

/* Anybody may add an expiration, but only the publisher's ends the attribute, unless it was edited since. Its
 * sightings come just before it in the list. */
static void misp_expire(struct reports *reports, struct report *attribute) {
    for (const struct report *at = attribute; at > reports->list && (--at)->kind != REPORT_PUBLISHED;) {
        if (at->about.at != attribute->about.at || at->about.bytes == 0) return;
        bool is_own = slice_equal(reports_text(reports, at->source), reports_text(reports, attribute->source));
        if (at->kind == REPORT_EXPIRED && is_own && at->at_us >= attribute->at_us)
            attribute->until_us = num_max_u64(attribute->until_us, at->at_us);
    }
}

/* Events. */

static enum marking marking_of(struct misp *misp, const struct misp_frame *frame) {
    const struct value *distribution = &frame->fields[DISTRIBUTION];
    if (!is_said(distribution)) return frame->marking;
    return marking_stricter(frame->marking,
                            marking_of_distribution(reports_markings(misp->reports), value_text(distribution)));
}

/* The marking of an event, object or attribute covers everything in it, and its organisation is the publisher. */
static enum status misp_hand_down(struct misp *misp, const struct misp_frame *frame) {
    struct reports *reports = misp->reports;
    struct report_text source = {0};
    enum marking marking = marking_of(misp, frame);
    if (is_said(&frame->organisation)) TRY(keep_field(misp, "Orgc.uuid", "", &frame->organisation, &source));
    for (uint32_t i = frame->reports_from; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        if (report->source.bytes == 0) report->source = source;
        report->marking = marking_stricter(report->marking, marking);
    }
    for (uint32_t i = frame->subjects_from; i < reports->subjects_count; i++)
        reports->subjects[i].traits.marking = marking_stricter(reports->subjects[i].traits.marking, marking);
    return STATUS_OK;
}

static enum status name_sources(struct misp *misp) {
    struct report_text unknown;
    TRY(value_keep(misp->tokens, misp->reports, slice_of_text("unknown"), &unknown));
    for (uint32_t i = 0; i < misp->reports->count; i++) {
        struct report *report = &misp->reports->list[i];
        if (report->kind == REPORT_PUBLISHED && !report->is_withdrawn) misp_expire(misp->reports, report);
        if (report->source.bytes == 0) report->source = unknown;
        report->object = report->id;
    }
    return STATUS_OK;
}

/* The walk. */

static void open_object(struct misp *misp) {
    uint32_t depth = misp->tokens->depth - 1;
    struct misp_frame *frame = frame_at(misp, depth);
    frame->role = role_of(misp, depth);
    frame->line = misp->tokens->line;
    frame->field = NO_FIELD;
    frame->reports_from = misp->reports->count;
    frame->subjects_from = misp->reports->subjects_count;
    frame->flaws = misp->tokens->flaws;
    frame->is_withdrawn = false;
    frame->marking = MARKING_GREEN;
    for (unsigned i = 0; i < FIELDS; i++) frame->fields[i].kind = VALUE_ABSENT;
    frame->organisation.kind = frame->attribute.kind = frame->kind.kind = frame->content.kind = VALUE_ABSENT;
}

/* Passes an object's fields up to the enclosing one. */
static void tell_around(struct misp *misp, const struct misp_frame *frame, struct misp_frame *around) {
    if (frame->role == ROLE_ORGANISATION) around->organisation = frame->fields[UUID];
    if (frame->role == ROLE_TAG && is_said(&frame->fields[NAME])) {
        enum marking marking = marking_of_label(reports_markings(misp->reports), value_text(&frame->fields[NAME]));
        if (marking > around->marking) around->marking = marking;
    }
    /* An "EventTag" or "AttributeTag" only holds its tag. */
    if (stands_under(misp, misp->tokens->depth, "EventTag") ||
        stands_under(misp, misp->tokens->depth, "AttributeTag"))
        around->marking = marking_stricter(around->marking, frame->marking);
    /* Search results are inside out: an attribute holds its event and object, a sighting its attribute. */
    bool is_parent = frame->role == ROLE_EVENT || frame->role == ROLE_OBJECT || frame->role == ROLE_ATTRIBUTE;
    if (is_parent && (around->role == ROLE_ATTRIBUTE || around->role == ROLE_SIGHTING))
        around->marking = marking_stricter(around->marking, marking_of(misp, frame));
    if (is_parent && (around->role == ROLE_ATTRIBUTE || around->role == ROLE_SIGHTING))
        around->is_withdrawn |= misp_is_withdrawn(frame);
    if (frame->role == ROLE_EVENT && around->role == ROLE_ATTRIBUTE) around->organisation = frame->organisation;
    if (frame->role != ROLE_ATTRIBUTE) return;
    around->attribute = frame->fields[UUID];
    around->kind = frame->fields[TYPE];
    around->content = frame->fields[VALUE];
}

/* The object around an open value, past the list that it may be in. */
static struct misp_frame *frame_around(struct misp *misp, uint32_t depth) {
    if (depth > 0 && !misp->tokens->levels[depth - 1].is_object) depth--;
    return depth > 0 && misp->tokens->levels[depth - 1].is_object ? frame_at(misp, depth - 1) : NULL;
}

static enum status misp_judge(struct misp *misp, const struct misp_frame *frame, const struct misp_frame *around) {
    if (frame->role == ROLE_SIGHTING || value_is_there(&frame->fields[DATE_SIGHTING])) {
        TRY(misp_finish_sighting(misp, frame));
    } else if (frame->role == ROLE_ATTRIBUTE && (around == NULL || around->role != ROLE_SIGHTING)) {
        TRY(judge_attribute(misp, frame));
    } else if (frame->role == ROLE_OBJECT && misp_is_withdrawn(frame)) {
        misp_delete_within(misp, frame);
    }
    return misp_hand_down(misp, frame);
}

static enum status close_object(struct misp *misp) {
    const struct misp_frame *frame = frame_at(misp, misp->tokens->depth);
    struct misp_frame *around = frame_around(misp, misp->tokens->depth);
    if (around != NULL) tell_around(misp, frame, around);
    enum status status = misp_judge(misp, frame, around);
    if (status == STATUS_OK) return STATUS_OK;
    misp->reports->count = frame->reports_from;
    misp->reports->subjects_count = frame->subjects_from;
    return reports_tolerate(misp->reports, status, &misp->tokens->blame);
}

static void misp_take_key(struct misp *misp) {
    struct misp_frame *frame = frame_at(misp, misp->tokens->depth - 1);
    unsigned field = 0;
    while (field < FIELDS && !tokens_text_is(misp->tokens, names[field])) field++;
    frame->field = field;
}

/* People also write markings into titles and comments, and scripts write tags as plain strings. */
static void misp_take_marking(struct misp *misp) {
    uint32_t depth = misp->tokens->depth;
    struct misp_frame *frame = frame_around(misp, depth);
    struct marking_reader reader = reports_markings(misp->reports);
    struct slice text = tokens_text(misp->tokens);
    if (frame == NULL) return;
    if (stands_under(misp, depth, "info") || stands_under(misp, depth, "comment"))
        frame->marking = marking_stricter(frame->marking, marking_of_protocols(reader, text));
    if (stands_under(misp, depth, "Tag") || stands_under(misp, depth, "tags"))
        frame->marking = marking_stricter(frame->marking, marking_of_label(reader, text));
}

/* A value that is neither an object nor a list. */
static enum status misp_take_scalar(struct misp *misp, enum token token) {
    struct tokens *tokens = misp->tokens;
    if (stands_under(misp, tokens->depth, "Sighting"))
        return reports_tolerate(misp->reports,
                                tokens_blame(tokens, STATUS_BAD_TYPE, "a sighting, or a list of them, was expected"),
                                &tokens->blame);
    if (tokens->depth == 0) return tokens_blame(tokens, STATUS_BAD_TYPE, "an object or a list was expected");
    if (token == TOKEN_TEXT) misp_take_marking(misp);
    if (!tokens->levels[tokens->depth - 1].is_object) return STATUS_OK;
    struct misp_frame *frame = frame_at(misp, tokens->depth - 1);
    return frame->field == NO_FIELD ? STATUS_OK : value_take(tokens, token, &frame->fields[frame->field]);
}

/* An object or a list in the place of one of the fields. */
static void mark_field(struct misp *misp, enum token token) {
    uint32_t depth = misp->tokens->depth - 1;
    if (depth == 0 || !misp->tokens->levels[depth - 1].is_object) return;
    struct misp_frame *frame = frame_at(misp, depth - 1);
    if (frame->field == NO_FIELD) return;
    struct value *value = &frame->fields[frame->field];
    value->kind = token == TOKEN_OBJECT ? VALUE_OBJECT : VALUE_LIST;
    value->line = misp->tokens->line;
}

static enum status misp_walk(struct misp *misp) {
    enum token token;
    for (;;) {
        TRY(tokens_next(misp->tokens, &token));
        switch (token) {
        case TOKEN_END: return STATUS_OK;
        case TOKEN_OBJECT:
            mark_field(misp, token);
            open_object(misp);
            break;
        case TOKEN_ARRAY: mark_field(misp, token); break;
        case TOKEN_OBJECT_END: TRY(close_object(misp)); break;
        case TOKEN_ARRAY_END: break;
        case TOKEN_KEY: misp_take_key(misp); break;
        default: TRY(misp_take_scalar(misp, token)); break;
        }
    }
}

enum status exchange_read_misp(struct tokens *tokens, struct reports *reports) {
    uint64_t line = 0;
    struct misp *misp = calloc(1, sizeof *misp);
    CHECK(misp != NULL);
    misp->tokens = tokens;
    misp->reports = reports;
    tokens->is_lenient = reports->is_page;
    enum status status = misp_walk(misp);
    if (status == STATUS_OK) status = name_sources(misp);
    free(misp);
    TRY(status);
    tokens->line = 0;
    if (reports->count == 0 && !reports->is_page)
        return tokens_blame(tokens, STATUS_NOT_FOUND,
                            "the file holds no sightings and no indicators (attributes with to_ids)");
    status = reports_order(reports, &line);
    if (status == STATUS_OK) return STATUS_OK;
    tokens->line = line;
    if (status != STATUS_CONFLICT) return tokens_blame(tokens, status, "%s", REPORTS_TOO_MANY_RECALLED);
    return tokens_blame(tokens, status, "an earlier sighting has the same id but different content");
}

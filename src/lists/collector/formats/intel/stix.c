/* STIX bundles (OASIS STIX 2.1, whose section numbers are cited here). Only the fields below of one object are kept.
 * They are interpreted when the object ends, because "type" may come last.
 *
 * Objects also come without a bundle around them: in the answer of a TAXII 2.1 server (3.7 there), as a bare list, or
 * alone.
 *
 * Deviation: identifiers are taken with any UUID after the dashes, and objects of version 2.0 are read too, because
 * they mean the same. */
#include "formats/exchange.h"
#include "formats/value.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/num.h"
#include "formats/intel/stix_marking.h"
#include "subject/subject.h"
#include "text/array.h"
#include "text/words.h"

/* An opinion on a report may name all that the report holds. */
enum { REFS_MAX = 16384, ID_BYTES_MAX = 120 };

enum stix_field {
    TYPE,
    ID,
    SPEC_VERSION,
    MODIFIED,
    CREATED,
    CREATED_BY_REF,
    CONFIDENCE,
    REVOKED,
    COUNT,
    FIRST_SEEN,
    LAST_SEEN,
    SIGHTING_OF_REF,
    OPINION,
    PATTERN_TYPE,
    VALID_UNTIL,
    VALUE,
    SUMMARY,
    NEGATIVE,
    SIGHTING_OF_OBSERVABLE,
    FIELDS,
};

static const char *const names[FIELDS] = {
    "type",
    "id",
    "spec_version",
    "modified",
    "created",
    "created_by_ref",
    "confidence",
    "revoked",
    "count",
    "first_seen",
    "last_seen",
    "sighting_of_ref",
    "opinion",
    "pattern_type",
    "valid_until",
    "value",
    "summary",
    "x_opencti_negative",
    "x_opencti_sighting_of_ref",
};

/* A list of references, which must be strings. */
struct refs {
    enum value_kind kind;
    uint64_t line;
    uint32_t count;
    struct value *list;
};

struct stix {
    struct tokens *tokens;
    struct reports *reports;
    struct value fields[FIELDS];
    struct refs where;    /* where_sighted_refs */
    struct refs objects;  /* object_refs */
    uint32_t unclear;     /* indicators so far that say nothing */
    const char *bad_list; /* too long or not all strings; checked once the type is known */
    struct stix_markings markings;
    bool says_benign; /* the words of indicator_types and labels */
    bool says_malicious;
    struct value pattern;   /* whether it is there, and where */
    uint32_t pattern_bytes; /* 0: too long to be kept */
    char pattern_text[TOKENS_TEXT_BYTES_MAX];
};

/* Reading one object. */

static enum status take_refs(struct stix *stix, enum token token, const char *name, struct refs *refs) {
    struct tokens *tokens = stix->tokens;
    refs->line = tokens->line;
    refs->kind = token == TOKEN_ARRAY ? VALUE_LIST : VALUE_TEXT;
    if (token != TOKEN_ARRAY) return tokens_skip(tokens, token);
    for (;;) {
        struct value other;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_ARRAY_END) return STATUS_OK;
        bool fits = refs->count < REFS_MAX && token == TOKEN_TEXT;
        if (!fits) stix->bad_list = name;
        if (fits) refs->list = array_extended(refs->list, refs->count, sizeof *refs->list);
        TRY(value_take(tokens, token, fits ? &refs->list[refs->count++] : &other));
    }
}

static enum status take_where(struct stix *stix, enum token token) {
    return take_refs(stix, token, "where_sighted_refs", &stix->where);
}

static enum status take_objects_refs(struct stix *stix, enum token token) {
    return take_refs(stix, token, "object_refs", &stix->objects);
}

/* Hands each string in a value to `judge`, at any depth. */
static enum status take_words(struct stix *stix, enum token token,
                              void (*judge)(struct stix *stix, struct slice word)) {
    uint32_t outside = stix->tokens->depth - (token == TOKEN_ARRAY || token == TOKEN_OBJECT);
    for (;;) {
        if (token == TOKEN_TEXT) judge(stix, tokens_text(stix->tokens));
        if (stix->tokens->depth == outside) return STATUS_OK;
        TRY(tokens_next(stix->tokens, &token));
    }
}

static void judge_type(struct stix *stix, struct slice word) {
    stix->says_benign |= words_say_benign(word);
    stix->says_malicious |= words_say_malicious(word);
    stix_markings_add_label(&stix->markings, word); /* MISP exports tags as labels */
}

/* indicator_types (6.9), and labels, which served that purpose in version 2.0. */
static enum status take_types(struct stix *stix, enum token token) { return take_words(stix, token, judge_type); }

static enum status take_pattern(struct stix *stix, enum token token) {
    const struct tokens *tokens = stix->tokens;
    stix->pattern_bytes = 0;
    if (token == TOKEN_TEXT && !tokens->text_cut) {
        memcpy(stix->pattern_text, tokens->text, tokens->text_bytes);
        stix->pattern_bytes = (uint32_t)tokens->text_bytes;
    }
    return value_take(stix->tokens, token, &stix->pattern);
}

/* OpenCTI says in an extension of its own that a sighting was a false positive: {"extension-definition--...": {"negative": true}}. */
static enum status take_extension(struct stix *stix, enum token token) {
    struct tokens *tokens = stix->tokens;
    if (token != TOKEN_OBJECT) return tokens_skip(tokens, token);
    for (;;) {
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) return STATUS_OK;
        char key[TOKENS_KEY_BYTES];
        (void)snprintf(key, sizeof key, "%.*s", (int)sizeof key - 1, (const char *)tokens->text);
        bool is_negative = tokens_text_is(tokens, "negative");
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_TEXT) stix_markings_add_field(&stix->markings, slice_of_text(key), tokens_text(tokens));
        if (is_negative && token == TOKEN_TRUE) {
            stix->fields[NEGATIVE] = (struct value){.kind = VALUE_BOOL, .is_true = true, .line = tokens->line};
        }
        TRY(tokens_skip(tokens, token));
    }
}

static enum status take_extensions(struct stix *stix, enum token token) {
    struct tokens *tokens = stix->tokens;
    if (token != TOKEN_OBJECT) return tokens_skip(tokens, token);
    for (;;) {
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) return STATUS_OK;
        TRY(tokens_next(tokens, &token));
        TRY(take_extension(stix, token));
    }
}

static const struct {
    const char *name;
    enum status (*take)(struct stix *stix, enum token token);
} takers[] = {
    {"where_sighted_refs", take_where}, {"object_refs", take_objects_refs},
    {"indicator_types", take_types},    {"labels", take_types},
    {"pattern", take_pattern},          {"extensions", take_extensions},
};

/* The field whose key was read last. */
static enum status stix_take_field(struct stix *stix) {
    struct tokens *tokens = stix->tokens;
    enum token token;
    size_t taker = 0;
    unsigned field = 0;
    if (stix_markings_want(tokens_text(tokens))) return stix_markings_take(&stix->markings, tokens);
    while (taker < sizeof takers / sizeof takers[0] && !tokens_text_is(tokens, takers[taker].name)) taker++;
    while (field < FIELDS && !tokens_text_is(tokens, names[field])) field++;
    TRY(tokens_next(tokens, &token));
    if (taker < sizeof takers / sizeof takers[0]) return takers[taker].take(stix, token);
    if (field < FIELDS) return value_take(tokens, token, &stix->fields[field]);
    return tokens_skip(tokens, token);
}

static void begin_object(struct stix *stix) {
    for (unsigned i = 0; i < FIELDS; i++) stix->fields[i].kind = VALUE_ABSENT;
    stix->where.kind = stix->objects.kind = stix->pattern.kind = VALUE_ABSENT;
    stix->where.count = stix->objects.count = 0;
    stix->bad_list = NULL;
    stix->says_benign = stix->says_malicious = false;
}

static enum status take_fields(struct stix *stix) {
    enum token token;
    begin_object(stix);
    for (;;) {
        TRY(tokens_next(stix->tokens, &token));
        if (token == TOKEN_OBJECT_END) return STATUS_OK;
        TRY(stix_take_field(stix));
    }
}

/* Judging it. */

static const struct value *field_of(const struct stix *stix, enum stix_field field) { return &stix->fields[field]; }

/* Types are in lower case (3.2), but "Sighting " from a file edited by hand must not pass for an unknown one. */
static bool has_type(const struct stix *stix, const char *type) {
    struct slice text = value_text(field_of(stix, TYPE));
    while (text.bytes > 0 && text.data[0] == ' ') text = slice_of(text.data + 1, text.bytes - 1);
    while (text.bytes > 0 && text.data[text.bytes - 1] == ' ') text.bytes--;
    return text.bytes == strlen(type) && strncasecmp((const char *)text.data, type, text.bytes) == 0;
}

/* An identifier (2.9): a type, two dashes, a UUID. */
static enum status check_id(struct stix *stix, const char *name, const struct value *value) {
    TRY(value_as_text(stix->tokens, name, value, ID_BYTES_MAX));
    const char *dashes = memmem(value->text, value->bytes, "--", 2);
    if (dashes != NULL && dashes != value->text && value->text + value->bytes - (dashes + 2) == 36) return STATUS_OK;
    return value_blame(stix->tokens, name, value, STATUS_BAD_FORMAT,
                       "an identifier such as indicator--9299f726-ce06-492e-8472-2b52ccb53191 was expected");
}

static enum status check_list(struct stix *stix, const char *name, const struct refs *refs) {
    char place[64];
    if (refs->kind == VALUE_ABSENT) return STATUS_OK;
    struct value list = {.kind = refs->kind, .line = refs->line};
    if (refs->kind != VALUE_LIST)
        return value_blame(stix->tokens, name, &list, STATUS_BAD_TYPE, "a list of identifiers was expected");
    if (stix->bad_list == name || refs->count == 0)
        return value_blame(stix->tokens, name, &list, STATUS_BAD_TYPE, "a list of 1 to %d identifiers was expected",
                           REFS_MAX);
    for (uint32_t i = 0; i < refs->count; i++) {
        (void)snprintf(place, sizeof place, "%s[%u]", name, (unsigned)i);
        TRY(check_id(stix, place, &refs->list[i]));
    }
    return STATUS_OK;
}

/* What sightings, opinions and indicators have in common (3.2). */
static enum status take_common(struct stix *stix, struct report *report, bool *ret_revoked) {
    struct tokens *tokens = stix->tokens;
    uint64_t confidence = CONFIDENCE_FULL;
    const struct value *version = field_of(stix, SPEC_VERSION);
    *report = (struct report){.count = 1, .line = field_of(stix, TYPE)->line};
    *ret_revoked = false;
    if (!value_is_there(field_of(stix, ID))) return value_missing(tokens, "id");
    TRY(check_id(stix, "id", field_of(stix, ID)));
    /* OpenTAXII 0.9 writes the type there. */
    if (value_is_there(version) && !slice_equal(value_text(version), value_text(field_of(stix, TYPE)))) {
        TRY(value_as_text(tokens, "spec_version", version, ID_BYTES_MAX));
        if (version->bytes != 3 || memcmp(version->text, "2.", 2) != 0)
            return value_blame(tokens, "spec_version", version, STATUS_VERSION,
                               "only STIX 2.0 and 2.1 are supported");
    }
    TRY(value_as_whole(tokens, "confidence", field_of(stix, CONFIDENCE), CONFIDENCE_FULL, &confidence));
    TRY(value_as_bool(tokens, "revoked", field_of(stix, REVOKED), ret_revoked));
    TRY(value_as_moment(tokens, "created", field_of(stix, CREATED), &report->at_us));
    report->version_us = report->at_us;
    TRY(value_as_moment(tokens, "modified", field_of(stix, MODIFIED), &report->version_us));
    if (value_is_there(field_of(stix, CREATED_BY_REF)))
        TRY(check_id(stix, "created_by_ref", field_of(stix, CREATED_BY_REF)));
    report->confidence = (uint32_t)confidence;
    return STATUS_OK;
}

/* The object's report number `index` about something that has an id. */
static enum status stix_add_report(struct stix *stix, struct report *report, struct slice about, struct slice source,
                                   uint32_t index) {
    static const char indicator[] = "indicator--";
    char id[ID_BYTES_MAX + 16];
    const struct value *own = field_of(stix, ID);
    int bytes =
        snprintf(id, sizeof id, index > 0 ? "%.*s#%u" : "%.*s", (int)own->bytes, own->text, (unsigned)index + 1);
    TRY(value_keep(stix->tokens, stix->reports, slice_of(id, (size_t)bytes), &report->id));
    report->is_foreign =
        about.bytes < strlen(indicator) || strncasecmp((const char *)about.data, indicator, strlen(indicator)) != 0;
    report->object = (struct report_text){report->id.at, own->bytes};
    TRY(value_keep(stix->tokens, stix->reports, about, &report->about));
    TRY(value_keep(stix->tokens, stix->reports, source, &report->source));
    enum status status = reports_add(stix->reports, report);
    if (status == STATUS_OK) return STATUS_OK;
    return tokens_blame(stix->tokens, status, "more than %d reports in one file; split it", REPORTS_MAX);
}

static struct slice creator_of(const struct stix *stix) {
    const struct value *creator = field_of(stix, CREATED_BY_REF);
    return value_is_there(creator) ? value_text(creator) : slice_of_text("unknown");
}

/* What the object's id stands for. */
static enum status add_subject(struct stix *stix, struct slice text, uint64_t version_us,
                               struct report_traits traits) {
    struct report_subject row = {.version_us = version_us, .traits = traits};
    struct subject *subject = malloc(sizeof *subject);
    CHECK(subject != NULL);
    subject_of(text, subject);
    enum status status = value_keep(stix->tokens, stix->reports, subject_text(subject), &row.subject);
    free(subject);
    TRY(status);
    TRY(value_keep(stix->tokens, stix->reports, value_text(field_of(stix, ID)), &row.id));
    if (row.subject.bytes > 0) status = reports_add_subject(stix->reports, &row);
    if (status == STATUS_OK) return STATUS_OK;
    return tokens_blame(stix->tokens, status, "more than %u subjects in one file; split it", REPORTS_MAX);
}

/* "valid_until" (4.7) is when the indicator "should no longer be considered a valid indicator". Platforms then also
 * set "revoked", which alone (3.2) means that its creator withdraws it. So an indicator revoked early is withdrawn,
 * while one that ran out has merely expired, which doesn't mean that it was wrong. */
static uint64_t stix_end_of(const struct stix *stix, const struct report *report, bool is_revoked,
                            uint64_t until_us) {
    if (!value_is_there(field_of(stix, VALID_UNTIL))) return 0;
    if (is_revoked) return report->version_us >= until_us ? REPORT_ENDED : 0;
    return num_max_u64(until_us, REPORT_ENDED);
}

/* An indicator (4.7) is a claim of its creator. That its type is "benign" (10.9) says that what it matches is "not suspicious or
 * malicious in and of itself". One that has both kinds of words says nothing. */
static enum status judge_indicator(struct stix *stix) {
    struct report report;
    bool is_revoked;
    uint64_t until_us = 0;
    TRY(take_common(stix, &report, &is_revoked));
    TRY(value_as_moment(stix->tokens, "valid_until", field_of(stix, VALID_UNTIL), &until_us));
    if (!value_is_there(&stix->pattern)) return value_missing(stix->tokens, "pattern");
    if (stix->pattern.kind != VALUE_TEXT || stix->pattern.bytes == 0)
        return value_blame(stix->tokens, "pattern", &stix->pattern, STATUS_BAD_TYPE, "a string was expected");
    struct slice pattern = slice_of(stix->pattern_text, stix->pattern_bytes);
    TRY(value_check_whole(stix->tokens, "pattern", &stix->pattern, pattern));
    const char *own = stix->reports->own_creator;
    bool is_echo = own != NULL && slice_equal(creator_of(stix), slice_of_text(own));
    stix->reports->echoed += is_echo;
    bool is_unclear = is_echo || pattern.bytes == 0 || (stix->says_benign && stix->says_malicious);
    stix->reports->ignored += is_unclear;
    if (pattern.bytes == 0) return STATUS_OK;
    TRY(add_subject(stix, pattern, report.version_us,
                    (struct report_traits){.is_benign = stix->says_benign && !is_unclear,
                                           .fate = is_revoked ? FATE_WITHDRAWN : FATE_STANDS}));
    stix->unclear += is_unclear;
    report.is_void = report.is_withdrawn = is_unclear;
    report.until_us = stix_end_of(stix, &report, is_revoked, until_us);
    report.kind = is_revoked ? REPORT_REVOKED : stix->says_benign ? REPORT_BENIGN : REPORT_PUBLISHED;
    return stix_add_report(stix, &report, value_text(field_of(stix, ID)), creator_of(stix), 0);
}

/* An observable (6) is not evidence, but other objects refer to it by id. */
static enum status judge_observable(struct stix *stix) {
    const struct value *value = field_of(stix, VALUE);
    stix->reports->ignored++;
    if (value->kind != VALUE_TEXT || value->is_cut || value->bytes == 0) return STATUS_OK;
    TRY(check_id(stix, "id", field_of(stix, ID)));
    TRY(value_check_whole(stix->tokens, "value", value, value_text(value)));
    return add_subject(stix, value_text(value), 0, (struct report_traits){0});
}

/* The observer is the sighting's only location or, with several or none, its creator. */
static struct slice observer_of(const struct stix *stix) {
    return stix->where.count == 1 ? value_text(&stix->where.list[0]) : creator_of(stix);
}

/* STIX has no sightings of observables, so OpenCTI names a placeholder, and the observable in a field of its own. */
static enum stix_field stix_sighted_field(const struct stix *stix) {
    struct slice placeholder = slice_of_text("indicator--c1034564-a9fb-429b-a1c1-c80116cc8e1e");
    bool is_placeholder = slice_equal(value_text(field_of(stix, SIGHTING_OF_REF)), placeholder);
    return is_placeholder && value_is_there(field_of(stix, SIGHTING_OF_OBSERVABLE)) ? SIGHTING_OF_OBSERVABLE
                                                                                    : SIGHTING_OF_REF;
}

/* A sighting (5.2). A count of 0 says that it was looked for and not seen; one that is revoked is taken back. "summary" means that it sums
 * up others: it counts only where those are missing. */
static enum status stix_finish_sighting(struct stix *stix) {
    struct tokens *tokens = stix->tokens;
    struct report report;
    uint64_t last_us = 0;
    bool is_negative = false;
    TRY(take_common(stix, &report, &report.is_withdrawn));
    TRY(value_as_bool(tokens, "summary", field_of(stix, SUMMARY), &report.is_summary));
    TRY(value_as_bool(tokens, "x_opencti_negative", field_of(stix, NEGATIVE), &is_negative));
    if (!value_is_there(field_of(stix, SIGHTING_OF_REF))) return value_missing(tokens, "sighting_of_ref");
    enum stix_field sighted = stix_sighted_field(stix);
    TRY(check_id(stix, names[sighted], field_of(stix, sighted)));
    TRY(check_list(stix, "where_sighted_refs", &stix->where));
    TRY(value_as_whole(tokens, "count", field_of(stix, COUNT), REPORT_COUNT_MAX, &report.count));
    TRY(value_as_moment(tokens, "first_seen", field_of(stix, FIRST_SEEN), &report.at_us));
    TRY(value_as_moment(tokens, "last_seen", field_of(stix, LAST_SEEN), &last_us));
    if (value_is_there(field_of(stix, FIRST_SEEN)) && value_is_there(field_of(stix, LAST_SEEN)) &&
        last_us < report.at_us)
        return value_blame(tokens, "last_seen", field_of(stix, LAST_SEEN), STATUS_BAD_VALUE, "before first_seen");
    report.kind = is_negative ? REPORT_FALSE_POSITIVE : report.count == 0 ? REPORT_NOT_SEEN : REPORT_SEEN;
    if (report.count == 0) report.count = 1;
    return stix_add_report(stix, &report, value_text(field_of(stix, sighted)), observer_of(stix), 0);
}

static enum status find_opinion(struct stix *stix, enum report_kind *ret_kind) {
    const struct value *opinion = field_of(stix, OPINION);
    if (!value_is_there(opinion)) return value_missing(stix->tokens, "opinion");
    TRY(value_as_text(stix->tokens, "opinion", opinion, ID_BYTES_MAX));
    char word[WORDS_BYTES_MAX + 1];
    words_spell(value_text(opinion), word);
    if (report_kind_find(slice_of_text(word), ret_kind) == STATUS_OK &&
        report_kind_channel(*ret_kind) == CHANNEL_OPINION)
        return STATUS_OK;
    return value_blame(stix->tokens, "opinion", opinion, STATUS_BAD_VALUE,
                       "one of strongly-disagree, disagree, neutral, agree, strongly-agree was expected");
}

/* An opinion (4.15) is about each of its objects. */
static enum status judge_opinion(struct stix *stix) {
    struct report report;
    TRY(take_common(stix, &report, &report.is_withdrawn));
    TRY(find_opinion(stix, &report.kind));
    if (stix->objects.kind == VALUE_ABSENT) return value_missing(stix->tokens, "object_refs");
    TRY(check_list(stix, "object_refs", &stix->objects));
    for (uint32_t i = 0; i < stix->objects.count; i++) {
        struct report own = report;
        TRY(stix_add_report(stix, &own, value_text(&stix->objects.list[i]), creator_of(stix), i));
    }
    return STATUS_OK;
}

static enum status stix_judge_typed(struct stix *stix) {
    static const struct {
        const char *type;
        enum status (*judge)(struct stix *stix);
    } types[] = {
        {"indicator", judge_indicator},    {"sighting", stix_finish_sighting}, {"opinion", judge_opinion},
        {"domain-name", judge_observable}, {"ipv4-addr", judge_observable},    {"ipv6-addr", judge_observable},
        {"url", judge_observable},         {"email-addr", judge_observable},
    };
    if (!value_is_there(field_of(stix, TYPE))) return value_missing(stix->tokens, "type");
    TRY(value_as_text(stix->tokens, "type", field_of(stix, TYPE), ID_BYTES_MAX));
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        if (has_type(stix, types[i].type)) return types[i].judge(stix);
    }
    stix->reports->ignored++;
    return STATUS_OK;
}

/* Its markings cover whatever it has added. */
static enum status judge_object(struct stix *stix) {
    struct stix_span span = {.reports_from = stix->reports->count, .subjects_from = stix->reports->subjects_count};
    enum status status = stix_judge_typed(stix);
    span.reports_to = stix->reports->count;
    span.subjects_to = stix->reports->subjects_count;
    if (status == STATUS_OK && has_type(stix, "marking-definition") && field_of(stix, ID)->kind == VALUE_TEXT)
        status = stix_markings_define(&stix->markings, stix->tokens, value_text(field_of(stix, ID)));
    stix_markings_cover(&stix->markings, span);
    return status;
}

/* What is around the objects. */

static enum status stix_take_list(struct stix *stix) {
    enum token token;
    for (;;) {
        TRY(tokens_next(stix->tokens, &token));
        if (token == TOKEN_ARRAY_END) return STATUS_OK;
        uint64_t flaws = stix->tokens->flaws;
        enum status status;
        if (token == TOKEN_OBJECT) {
            TRY(take_fields(stix));
            status = value_check_keys(stix->tokens, flaws);
            if (status == STATUS_OK) status = judge_object(stix);
        } else {
            if (stix->reports->is_page) TRY(tokens_skip(stix->tokens, token));
            status = tokens_blame(stix->tokens, STATUS_BAD_TYPE, "an object was expected");
        }
        TRY(reports_tolerate(stix->reports, status, &stix->tokens->blame));
    }
}

static enum status take_objects(struct stix *stix) {
    enum token token;
    TRY(tokens_next(stix->tokens, &token));
    if (token == TOKEN_NULL && stix->reports->is_page) return STATUS_OK;
    if (token != TOKEN_ARRAY) return tokens_blame(stix->tokens, STATUS_BAD_TYPE, "a list of objects was expected");
    return stix_take_list(stix);
}

/* The answer of a TAXII server says so when it is one page of several. */
static enum status take_more(struct stix *stix) {
    enum token token;
    TRY(tokens_next(stix->tokens, &token));
    stix->reports->has_more = token == TOKEN_TRUE;
    return tokens_skip(stix->tokens, token);
}

/* A bundle (8), an answer, which has no type, or one object. */
static enum status take_root(struct stix *stix) {
    struct tokens *tokens = stix->tokens;
    struct value type = {.kind = VALUE_ABSENT};
    bool has_objects = false;
    bool is_empty = true; /* how a TAXII server says that there is nothing new */
    enum token token;
    begin_object(stix);
    for (;;) {
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_OBJECT_END) break;
        is_empty = false;
        if (tokens_text_is(tokens, "objects")) {
            if (value_is_there(field_of(stix, TYPE))) type = *field_of(stix, TYPE);
            stix_markings_cover(&stix->markings, STIX_WHOLE_DOCUMENT);
            TRY(take_objects(stix));
            has_objects = true;
            begin_object(stix);
        } else if (tokens_text_is(tokens, "more")) {
            TRY(take_more(stix));
        } else {
            TRY(stix_take_field(stix));
        }
    }
    if (value_is_there(field_of(stix, TYPE))) type = *field_of(stix, TYPE);
    bool is_bundle = type.kind == VALUE_TEXT && slice_equal(value_text(&type), slice_of_text("bundle"));
    if (has_objects) stix_markings_cover(&stix->markings, STIX_WHOLE_DOCUMENT);
    if (is_bundle || is_empty || (has_objects && !value_is_there(&type))) return STATUS_OK;
    if (!has_objects && value_is_there(field_of(stix, ID)) && value_is_there(&type)) return judge_object(stix);
    return tokens_blame(tokens, STATUS_BAD_TYPE, "not a STIX bundle: its type is not \"bundle\"");
}

static enum status take_document(struct stix *stix) {
    enum token token;
    TRY(tokens_next(stix->tokens, &token));
    if (token != TOKEN_OBJECT && token != TOKEN_ARRAY)
        return tokens_blame(stix->tokens, STATUS_BAD_TYPE, "a STIX bundle is an object");
    TRY(token == TOKEN_OBJECT ? take_root(stix) : stix_take_list(stix));
    return tokens_next(stix->tokens, &token);
}

enum status exchange_read_stix(struct tokens *tokens, struct reports *reports) {
    struct stix *stix = calloc(1, sizeof *stix);
    uint64_t line = 0;
    CHECK(stix != NULL);
    stix->tokens = tokens;
    stix->reports = stix->markings.reports = reports;
    tokens->is_lenient = reports->is_page;
    enum status status = take_document(stix);
    bool is_empty = reports->count == stix->unclear;
    stix_markings_apply(&stix->markings);
    free(stix->where.list);
    free(stix->objects.list);
    free(stix);
    TRY(status);
    tokens->line = 0;
    if (is_empty && !reports->is_page)
        return tokens_blame(tokens, STATUS_NOT_FOUND, "the bundle holds no indicator, sighting or opinion");
    status = reports_order(reports, &line);
    if (status == STATUS_OK) return STATUS_OK;
    tokens->line = line;
    if (status != STATUS_CONFLICT) return tokens_blame(tokens, status, "%s", REPORTS_TOO_MANY_RECALLED);
    return tokens_blame(tokens, status, "an earlier object has the same id and version but different content");
}

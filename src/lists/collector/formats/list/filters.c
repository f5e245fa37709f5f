#include "formats/list/filters.h"

#include "text/array.h"
#include "text/scan.h"

#define FILTERS_BIT(effect) (1u << EFFECT_##effect)

enum {
    FILTERS_IN_ZONE = FILTERS_BIT(LIST_IN_ZONE) | FILTERS_BIT(SPARE_IN_ZONE),
    FILTERS_ORDINARY = FILTERS_BIT(LIST) | FILTERS_BIT(LIST_IN_ZONE),
    FILTERS_LISTING = FILTERS_ORDINARY | FILTERS_BIT(LIST_IMPORTANT),
    FILTERS_SPARING = FILTERS_BIT(SPARE) | FILTERS_BIT(SPARE_IN_ZONE),
    FILTERS_EXCEPTING = FILTERS_BIT(EXCEPT) | FILTERS_BIT(EXCEPT_IMPORTANT),
    /* Entries, their exceptions, and the names between a zone's entries and its wildcards. */
    FILTERS_SUBJECTS_MAX = 2 * REPORTS_MAX,
};
/* Each pattern is tried on each name. This allows a hundred patterns in the longest list, and takes some seconds. */
#define FILTERS_TRIALS_MAX (UINT64_C(1) << 27)

/* Effects are sets of bits here. */
struct filter_subject {
    struct report_text text;
    uint16_t rules[REACHES];
    uint16_t switched_off[REACHES];
    uint16_t barred; /* effects that don't reach the names below it, from here or from further up */
    bool is_in_zone;
    bool is_secret;
    bool is_settled;
};

/* The table. */

static struct filter_subject *filters_find(const struct filters *filters, struct slice text) {
    const struct dictionary_entry *place = dictionary_find(&filters->places, text);
    return place != NULL && place->value > 0 ? &filters->subjects[place->value - 1] : NULL;
}

/* The result is valid until the next call. */
static enum status filters_enter(struct filters *filters, struct report_text text,
                                 struct filter_subject **ret_subject) {
    const struct slice bytes = reports_text(filters->reports, text);
    struct dictionary_entry *place;
    dictionary_enter(&filters->places, &bytes, 1, &place);
    if (place->value == 0) {
        if (filters->count == FILTERS_SUBJECTS_MAX) return STATUS_TOO_MANY;
        filters->subjects = array_extended(filters->subjects, filters->count, sizeof *filters->subjects);
        filters->subjects[filters->count] = (struct filter_subject){.text = text};
        place->value = ++filters->count;
    }
    *ret_subject = &filters->subjects[place->value - 1];
    return STATUS_OK;
}

enum status filters_add(struct filters *filters, struct filter_rule rule) {
    struct filter_subject *subject;
    uint16_t bit = (uint16_t)(1u << rule.effect);
    TRY(filters_enter(filters, rule.subject, &subject));
    if (rule.effect == EFFECT_CANCEL)
        subject->switched_off[rule.reach] |= FILTERS_LISTING;
    else
        (rule.is_switched_off ? subject->switched_off : subject->rules)[rule.reach] |= bit;
    subject->is_in_zone |= (bit & FILTERS_IN_ZONE) != 0;
    subject->is_secret |= rule.is_secret;
    filters->effects |= bit;
    return STATUS_OK;
}

void filters_add_pattern(struct filters *filters, struct filter_pattern pattern) {
    filters->patterns = array_extended(filters->patterns, filters->patterns_count, sizeof pattern);
    filters->patterns[filters->patterns_count++] = pattern;
    filters->effects |= FILTERS_BIT(EXCEPT);
}

static unsigned filters_rules(const struct filter_subject *subject, enum reach_of_name reach) {
    return subject != NULL ? subject->rules[reach] & ~(unsigned)subject->switched_off[reach] : 0;
}

bool filters_have(const struct filters *filters, struct slice name, enum line_effect effect) {
    return (filters_rules(filters_find(filters, name), REACH_AND_BELOW) >> effect & 1) != 0;
}

void filters_free(struct filters *filters) {
    free(filters->subjects);
    dictionary_free(&filters->places);
    free(filters->patterns);
}

/* Names. */

static enum cover_kind filters_kind(const struct filters *filters, struct report_text text) {
    struct cover_key key;
    return cover_key_of(reports_text(filters->reports, text), &key);
}

/* Drops the first label. False if that leaves none. */
static bool filters_climb(const struct filters *filters, struct report_text *name) {
    struct slice text = reports_text(filters->reports, *name);
    const uint8_t *dot = text.bytes > 0 ? memchr(text.data, '.', text.bytes) : NULL;
    if (dot == NULL) return false;
    uint32_t bytes = (uint32_t)(dot + 1 - text.data);
    *name = (struct report_text){name->at + bytes, name->bytes - bytes};
    return true;
}

static struct filter_subject *filters_at(const struct filters *filters, struct report_text text) {
    return filters_find(filters, reports_text(filters->reports, text));
}

/* What the rules say, gathered from the nearest on. */
struct filters_verdict {
    unsigned seen;
    unsigned nearest; /* the first that list, redirect or spare */
    unsigned barred;
};

static void filters_hear(struct filters_verdict *verdict, const struct filter_subject *subject,
                         enum reach_of_name reach) {
    if (subject == NULL) return;
    if (reach == REACH_ONLY_BELOW) verdict->barred |= subject->barred;
    const unsigned levels[] = {filters_rules(subject, reach), filters_rules(subject, REACH_AND_BELOW)};
    for (size_t i = 0; i < 2; i++) {
        verdict->seen |= levels[i] & ~verdict->barred;
        if (verdict->nearest == 0) verdict->nearest = levels[i] & ~verdict->barred & ~(unsigned)FILTERS_EXCEPTING;
    }
    if (subject->is_in_zone) verdict->barred |= FILTERS_IN_ZONE;
}

static void filters_hear_above(const struct filters *filters, struct filters_verdict *verdict,
                               struct report_text name) {
    while (filters_climb(filters, &name)) filters_hear(verdict, filters_at(filters, name), REACH_ONLY_BELOW);
}

static bool filters_is_blocked(struct filters_verdict verdict) {
    if ((verdict.seen & FILTERS_BIT(EXCEPT_IMPORTANT)) != 0) return false;
    if ((verdict.seen & FILTERS_BIT(LIST_IMPORTANT)) != 0) return true;
    if ((verdict.seen & FILTERS_BIT(EXCEPT)) != 0) return false;
    return (verdict.nearest & FILTERS_SPARING) == 0 && (verdict.nearest & FILTERS_ORDINARY) != 0;
}

/* Whether the rules block the name itself, or a name below it that no rule mentions. With REACH_AND_BELOW: whether they
 * would block both if no rule mentioned the name. */
static bool filters_block(const struct filters *filters, const struct filter_subject *name,
                          enum reach_of_name reach) {
    struct filters_verdict verdict = {0};
    if (reach != REACH_AND_BELOW) filters_hear(&verdict, name, reach);
    /* Among rules that all list, those further up change nothing that is reported. */
    if (filters->effects != FILTERS_BIT(LIST)) filters_hear_above(filters, &verdict, name->text);
    return filters_is_blocked(verdict);
}

/* An exception for a domain frees the URLs on it. */
static bool filters_block_other(const struct filters *filters, const struct filter_subject *subject) {
    struct filters_verdict own = {0}, host = {0};
    char text[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    filters_hear(&own, subject, REACH_ITSELF);
    if (filters_kind(filters, subject->text) == COVER_URL &&
        cover_above(reports_text(filters->reports, subject->text), &writer)) {
        struct slice name = writer_slice(&writer);
        host.seen = filters_rules(filters_find(filters, name), REACH_AND_BELOW);
        for ((void)scan_until(&name, "."); name.bytes > 0; (void)scan_until(&name, "."))
            filters_hear(&host, filters_find(filters, name), REACH_ONLY_BELOW);
    }
    own.seen |= host.seen & FILTERS_EXCEPTING;
    return filters_is_blocked(own);
}

/* What rules do to other names than theirs. */

/* A name also exists in a zone if only names below it have records. That matters between a name and a wildcard above it. */
static enum status filters_fill_zone(struct filters *filters, struct report_text name) {
    uint32_t wildcard_bytes = UINT32_MAX;
    for (struct report_text above = name; filters_climb(filters, &above);)
        if ((filters_rules(filters_at(filters, above), REACH_ONLY_BELOW) & FILTERS_IN_ZONE) != 0)
            wildcard_bytes = above.bytes;
    while (filters_climb(filters, &name) && name.bytes > wildcard_bytes) {
        struct filter_subject *between;
        TRY(filters_enter(filters, name, &between));
        between->is_in_zone = true;
    }
    return STATUS_OK;
}

/* An exception that may not be named can't be cut out of a cover, so there is none above it. */
static void filters_keep_secret(struct filters *filters, struct report_text name) {
    while (filters_climb(filters, &name)) {
        struct filter_subject *above = filters_at(filters, name);
        if (above != NULL) above->barred |= FILTERS_LISTING;
    }
}

static bool filters_end_with(struct slice text, struct slice end) {
    return text.bytes >= end.bytes && slice_equal(slice_of(text.data + text.bytes - end.bytes, end.bytes), end);
}

/* What follows its last star. */
static struct slice filters_tail(struct slice pattern) {
    const uint8_t *star = memrchr(pattern.data, '*', pattern.bytes);
    return star != NULL ? slice_of(star + 1, pattern.bytes - (size_t)(star + 1 - pattern.data)) : pattern;
}

/* The name ends with the pattern's tail, and both are given without it. Each piece is taken where it first occurs. */
static bool filters_match(struct slice pattern, bool is_label_bound, struct slice name) {
    struct slice head = scan_until(&pattern, "*");
    while (name.bytes < head.bytes || !slice_equal(slice_of(name.data, head.bytes), head)) {
        if (!is_label_bound || name.bytes == 0) return false;
        (void)scan_until(&name, ".");
    }
    name = slice_of(name.data + head.bytes, name.bytes - head.bytes);
    while (pattern.bytes > 0) {
        struct slice piece = scan_until(&pattern, "*");
        const uint8_t *found = memmem(name.data, name.bytes, piece.data, piece.bytes);
        if (found == NULL) return false;
        name = slice_of(found + piece.bytes, name.bytes - (size_t)(found - name.data) - piece.bytes);
    }
    return true;
}

/* Names that match are freed. Those that no rule mentions can't be, so covers end at the domain in which the pattern ends.
 * A pattern that ends in none could match below any name, and would leave the list without covers; it frees no more. */
static enum status filters_apply_pattern(struct filters *filters, const struct filter_pattern *pattern) {
    struct slice text = reports_text(filters->reports, pattern->text), tail = filters_tail(text);
    struct report_text domain = {pattern->text.at + (uint32_t)(text.bytes - tail.bytes), (uint32_t)tail.bytes};
    bool has_domain = filters_climb(filters, &domain) && filters_kind(filters, domain) == COVER_NAME;
    uint16_t effect = pattern->is_important ? FILTERS_BIT(EXCEPT_IMPORTANT) : FILTERS_BIT(EXCEPT);
    uint16_t barred = pattern->is_important ? FILTERS_LISTING : FILTERS_ORDINARY;
    struct filter_subject *subject;
    if (has_domain) {
        TRY(filters_enter(filters, domain, &subject));
        subject->barred |= barred;
        if (pattern->is_secret) filters_keep_secret(filters, domain);
    }
    text.bytes -= tail.bytes;
    for (uint32_t i = 0; i < filters->count; i++) {
        subject = &filters->subjects[i];
        struct slice name = reports_text(filters->reports, subject->text);
        if (!filters_end_with(name, tail)) continue;
        if (has_domain) subject->barred |= barred;
        if (!filters_match(text, pattern->is_label_bound, slice_of(name.data, name.bytes - tail.bytes)) ||
            filters_kind(filters, subject->text) != COVER_NAME)
            continue;
        enum reach_of_name reach = pattern->is_label_bound || scan_begins(text, "*") ? REACH_AND_BELOW : REACH_ITSELF;
        subject->rules[reach] |= effect;
        subject->switched_off[reach] &= (uint16_t)~effect;
    }
    return STATUS_OK;
}

static enum status filters_prepare(struct filters *filters) {
    if ((uint64_t)filters->patterns_count * (filters->count + filters->patterns_count) > FILTERS_TRIALS_MAX)
        return STATUS_TOO_MANY;
    for (uint32_t i = 0, count = filters->count; i < count; i++) {
        const struct filter_subject subject = filters->subjects[i];
        if ((subject.is_in_zone || subject.is_secret) && filters_kind(filters, subject.text) != COVER_NAME) continue;
        if (subject.is_in_zone) TRY(filters_fill_zone(filters, subject.text));
        if (subject.is_secret) filters_keep_secret(filters, subject.text);
    }
    for (uint32_t i = 0; i < filters->patterns_count; i++) TRY(filters_apply_pattern(filters, &filters->patterns[i]));
    return STATUS_OK;
}

/* Reports. */

static enum reach_of_name filters_reach(bool has_itself, bool has_below) {
    return !has_below ? REACH_ITSELF : has_itself ? REACH_AND_BELOW : REACH_ONLY_BELOW;
}

static bool filters_list(const struct filter_subject *subject, enum reach_of_name reach) {
    return ((filters_rules(subject, reach) | filters_rules(subject, REACH_AND_BELOW)) & FILTERS_LISTING) != 0;
}

/* False if the name needs no report. One that a cover blocks anyway keeps the report that its own rules give it. */
static bool filters_report(const struct filters *filters, const struct filter_subject *name, struct report *report) {
    bool has_itself = filters_block(filters, name, REACH_ITSELF);
    bool has_below = filters_block(filters, name, REACH_ONLY_BELOW);
    report->is_exception =
        filters->reports->has_covers && !(has_itself && has_below) && filters_block(filters, name, REACH_AND_BELOW);
    if (report->is_exception) {
        report->reach = filters_reach(!has_itself, !has_below);
        return true;
    }
    has_itself &= filters_list(name, REACH_ITSELF);
    has_below &= filters_list(name, REACH_ONLY_BELOW);
    report->reach = filters_reach(has_itself, has_below);
    return has_itself || has_below;
}

/* Whether the entry stays. */
static bool filters_settle_entry(struct filters *filters, struct report *entry) {
    struct reports *reports = filters->reports;
    struct filter_subject *subject = filters_at(filters, entry->subject);
    CHECK(subject != NULL);
    bool stays = !subject->is_settled &&
                 (filters_kind(filters, subject->text) == COVER_NAME ? filters_report(filters, subject, entry)
                                                                     : filters_block_other(filters, subject));
    reports->merged += subject->is_settled || (stays && entry->is_exception);
    reports->cancelled += !subject->is_settled && !stays;
    subject->is_settled = true;
    reports->spared += stays && entry->is_exception;
    if (!stays || reports->has_covers || entry->reach == REACH_ITSELF) return stays;
    stays = entry->reach == REACH_AND_BELOW;
    *(stays ? &reports->uncovered : &reports->narrower) += 1;
    entry->reach = REACH_ITSELF;
    return stays;
}

enum status filters_apply(struct filters *filters, const struct report *model) {
    struct reports *reports = filters->reports;
    uint32_t kept = 0;
    TRY(filters_prepare(filters));
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report report = reports_at(reports, i);
        if (filters_settle_entry(filters, &report)) reports->entries[kept++] = report_entry_of(&report);
    }
    reports->count = kept;
    for (uint32_t i = 0; i < filters->count && kept > 0 && reports->has_covers; i++) {
        const struct filter_subject *name = &filters->subjects[i];
        struct report report = *model;
        report.subject = report.about = name->text;
        if (name->is_settled || name->is_secret || filters_kind(filters, name->text) != COVER_NAME ||
            !filters_report(filters, name, &report) || !report.is_exception)
            continue;
        TRY(reports_add_entry(reports, &report));
        reports->spared++;
    }
    return STATUS_OK;
}

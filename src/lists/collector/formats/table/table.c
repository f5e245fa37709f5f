/* Tables of reports, from loggers or indicator lists. A row says that a source reported something about a subject at
 * some time. An indicator list has only subjects, and each counts as published.
 *
 * A row without an id gets one from its source, kind and time, so it is recognised anywhere in a later file. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "formats/exchange.h"
#include "formats/table/table_layout.h"
#include "reader/field/amount.h"
#include "reader/field/typed.h"
#include "subject/range.h"
#include "subject/suffix.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"

enum { SOURCE_BYTES_MAX = 80, JOINED_BYTES = 2 * OBSERVATION_BYTES_MAX };

struct report_table {
    struct sheet *sheet;
    const struct table_layout *layout;
    struct reports *reports;
    struct blame *blame;
    enum marking marking; /* of all rows from here on */
    enum marking footer;  /* of the comments that no row has followed */
    enum marking whole;   /* of JSON's objects that have no subject */
    /* The current row. */
    uint64_t line;
    struct slice values[CSV_FIELDS_MAX];
    char joined[JOINED_BYTES];
    /* What each column said last, since most repeat themselves. */
    struct {
        struct slice value;
        struct meaning meaning;
    } last[CSV_FIELDS_MAX];
};

/* Cells. */

static struct cell table_cell_at(const struct report_table *table, uint32_t i) {
    return (struct cell){table->layout->columns[i], table->layout->roles[i], table->line, table->values[i]};
}

/* The row's value for a role, after the guide's mapping. Those of several columns are joined, until the next call. */
static struct cell table_cell(struct report_table *table, enum column_role role) {
    struct cell cell = {.role = role, .line = table->line, .value = slice_of_text("")};
    for (uint32_t i = 0; table->layout->has[role] && i < table->layout->width; i++) {
        if (table->layout->roles[i] != role) continue;
        struct slice value = guide_map(table->reports->guide, table->layout->columns[i], table->values[i]);
        if (cell.value.bytes == 0) cell.column = table->layout->columns[i];
        cell.value = cell_join(role, cell.value, value, table->joined, sizeof table->joined);
    }
    return cell;
}

static enum status table_refuse(struct report_table *table, const struct cell *cell, enum status status,
                                const char *why, const char *words) {
    return advice_remedy(table->blame, cell, advice_refuse(table->blame, cell, status, why), words);
}

static enum status table_keep_text(struct report_table *table, struct slice text, struct report_text *ret_text) {
    enum status status = reports_keep(table->reports, text, ret_text);
    if (status == STATUS_OK) return status;
    return blame_line(table->blame, table->line, status,
                      "the texts of all rows take more than 256 MiB; split the file");
}

static enum status table_check_texts(struct report_table *table) {
    for (uint32_t i = 0; i < table->layout->width; i++) {
        struct cell cell = table_cell_at(table, i);
        if (cell.role < COLUMN_SUBJECT || cell.role > COLUMN_ID) continue;
        if (!utf8_valid(cell.value))
            return advice_refuse(table->blame, &cell, STATUS_BAD_FORMAT, "is not UTF-8: save the file as UTF-8");
        if (plain_has_controls(cell.value))
            return advice_refuse(table->blame, &cell, STATUS_BAD_FORMAT, "contains control characters");
    }
    return STATUS_OK;
}

/* Fields. */

static bool table_find_kind(struct slice word, enum report_kind *ret_kind) {
    /* The words that loggers use. */
    static const char *const words[REPORT_KINDS_COUNT] = {
        [REPORT_SEEN] = "alarm|alert|detected|triggered|tripped",
        [REPORT_NOT_SEEN] = "ok|normal|clear|cleared|no alarm|not detected",
        [REPORT_FALSE_POSITIVE] = "false alarm",
        [REPORT_PUBLISHED] = "malicious",
    };
    char spelled[WORDS_BYTES_MAX + 1];
    int64_t number; /* "1.00", as spreadsheets may have it */
    words_spell(word, spelled);
    if (report_kind_find(slice_of_text(spelled), ret_kind) == STATUS_OK) return true;
    for (*ret_kind = 0; *ret_kind < REPORT_KINDS_COUNT; ++*ret_kind)
        if (words[*ret_kind] != NULL && words_are(word, words[*ret_kind])) return true;
    if (decimal_parse(word, 0, &number) != STATUS_OK) number = meaning_truth(word);
    *ret_kind = number == 0 ? REPORT_NOT_SEEN : REPORT_SEEN;
    return number == 0 || number == 1;
}

/* An abstention has the kind `seen`, and so replaces an alarm of the same source and time. */
static enum status table_take_kind(struct report_table *table, struct meaning *meaning, enum report_kind *ret_kind) {
    struct cell cell = table_cell(table, COLUMN_REPORT);
    *ret_kind = REPORT_PUBLISHED;
    if (!table->layout->has[COLUMN_REPORT] || table_find_kind(cell.value, ret_kind)) return STATUS_OK;
    struct slice word =
        meaning_abstains(cell.value) ? cell.value : guide_map_rest(table->reports->guide, cell.column);
    if (word.bytes == 0 && cell.value.bytes > 0)
        return table_refuse(table, &cell, STATUS_BAD_VALUE, "is not a kind of report",
                            "seen|not-seen, false-positive, published, benign, skip");
    if (table_find_kind(word, ret_kind)) return STATUS_OK;
    if (!meaning_abstains(word))
        return advice_refuse(table->blame, &(struct cell){cell.column, cell.role, cell.line, word}, STATUS_BAD_VALUE,
                             "is not a kind of report");
    meaning_omit(meaning, reports_meanings(table->reports), OMISSION_SILENT, cell.value);
    return STATUS_OK;
}

/* In a guessed column, 24:30 counts as the time of a clock whose day starts at 24:00. */
static bool table_guess_time(struct slice text, struct moment_style style, uint64_t *ret_us) {
    style.settles_clock_changes = true;
    if (moment_in_style(text, style, ret_us) == STATUS_OK) return true;
    style.midnight = MOMENT_STARTS_DAY;
    return moment_in_style(text, style, ret_us) == STATUS_OK;
}

/* A guessed column refuses no file. But without a time an old row would pass for fresh, so an ambiguous date counts as the latest past day
 * that it can be. The writer's clock may be up to 14 hours ahead of UTC. */
static void table_take_latest_time(const struct report_table *table, struct slice text, uint64_t *ret_us) {
    const uint64_t now_us = table->reports->now_us, horizon_us = now_us + UINT64_C(14) * 3600 * 1000000;
    struct moment_style style = guide_times(table->reports->guide);
    uint64_t latest_us = 0, us;
    if (table_guess_time(text, style, ret_us)) return; /* only its hour was in doubt */
    for (style.order = MOMENT_DAY_FIRST; style.order <= MOMENT_YEAR_FIRST; style.order++)
        if (table_guess_time(text, style, &us) && us <= horizon_us && us > latest_us) latest_us = us;
    if (latest_us > 0) *ret_us = num_min_u64(latest_us, now_us);
}

static enum status table_take_time(struct report_table *table, uint64_t *ret_us) {
    struct cell cell = table_cell(table, COLUMN_TIME);
    if (meaning_abstains(cell.value)) return STATUS_OK;
    enum status status = advice_take_time(table->reports->guide, &cell, false, ret_us, table->blame);
    if (!table->layout->has_guessed_time) return status;
    if (status != STATUS_OK) table_take_latest_time(table, cell.value, ret_us);
    return STATUS_OK;
}

/* A count is whole, so the marks in "1,300" and "1 300" can only group its digits. A dot may be the decimal point of "2.000". */
static struct slice table_ungrouped(struct slice text, char room[AMOUNT_BYTES_MAX + 1]) {
    size_t bytes = 0;
    if (text.bytes > AMOUNT_BYTES_MAX || text.bytes % 4 == 0 || scan_begins(text, "0")) return text;
    for (size_t at = 0; at < text.bytes; at++) {
        bool is_mark = (text.bytes - at) % 4 == 0;
        if (!scan_only(slice_of(text.data + at, 1), is_mark ? ", '" : SCAN_DIGITS)) return text;
        if (!is_mark) room[bytes++] = (char)text.data[at];
    }
    return slice_of(room, bytes);
}

static enum status table_take_count(struct report_table *table, uint64_t *ret_count) {
    struct cell cell = table_cell(table, COLUMN_COUNT);
    char digits[AMOUNT_BYTES_MAX + 1];
    int64_t count = 1;
    if (!meaning_is_blank(cell.value) &&
        (decimal_parse(table_ungrouped(cell.value, digits), 0, &count) != STATUS_OK || count < 1 ||
         count > (int64_t)REPORT_COUNT_MAX))
        return table_refuse(table, &cell, STATUS_BAD_VALUE, "is not a count of 1 or more", NULL);
    *ret_count = (uint64_t)count;
    return STATUS_OK;
}

/* Words count as on the scales of STIX 2.1, appendix A. */
static bool table_find_confidence(struct slice text, bool is_fraction, uint32_t *ret_confidence) {
    enum { SCALE = 9 };
    static const uint32_t percents[] = {15, 50, 50, 50, 70, 70, 85, 90, 100, 100, 10};
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t value;
    const int64_t one = 1000000000;
    int rank =
        words_rank(text, "low|medium|moderate|possible|probable|likely|high|very high|confirmed|certain|very low");
    if (rank >= 0) *ret_confidence = percents[rank];
    if (rank >= 0 || amount_read(text, true, number) != STATUS_OK) return rank >= 0;
    struct slice digits = slice_of_text(number);
    if (scan_only(digits, SCAN_DIGITS "."))
        digits.bytes = num_min_size(digits.bytes, strcspn(number, ".") + 1 + SCALE);
    int64_t whole = is_fraction || scan_has(text, "%") ? one : CONFIDENCE_FULL * one;
    if (decimal_parse(digits, SCALE, &value) != STATUS_OK || value < 0 || value > whole) return false;
    *ret_confidence = (uint32_t)((value * CONFIDENCE_FULL + whole / 2) / whole);
    return true;
}

static enum status table_take_confidence(struct report_table *table, uint32_t *ret_confidence) {
    struct cell cell = table_cell(table, COLUMN_CONFIDENCE);
    *ret_confidence = words_are(cell.value, "none") ? 0 : CONFIDENCE_FULL;
    if (meaning_is_blank(cell.value) ||
        table_find_confidence(cell.value, table->layout->has_fractions, ret_confidence) ||
        table_find_confidence(guide_map_rest(table->reports->guide, cell.column), false, ret_confidence))
        return STATUS_OK;
    return table_refuse(table, &cell, STATUS_BAD_VALUE, "is not a confidence from 0 to 100",
                        "high|medium, low, a number");
}

static enum status table_take_name(struct report_table *table, struct cell cell, size_t most, const char *otherwise,
                                   struct report_text *ret_text) {
    size_t bytes;
    char *plain = plain_text(cell.value.bytes > 0 ? cell.value : slice_of_text(otherwise), &bytes);
    enum status status = bytes == 0 || !utf8_valid(slice_of(plain, bytes))
                             ? table_refuse(table, &cell, STATUS_BAD_VALUE, "is not a valid name", NULL)
                         : bytes > most ? table_refuse(table, &cell, STATUS_TOO_LARGE, "is too long for a name", NULL)
                                        : table_keep_text(table, slice_of(plain, bytes), ret_text);
    free(plain);
    return status;
}

/* ".../1790925600.25": microseconds since 1970, without zeros at the end. */
static void table_put_time(struct writer *writer, uint64_t at_us) {
    enum { MICRO = 6 };
    if (at_us == 0) return;
    writer_put_text(writer, "/");
    decimal_put(writer, (int64_t)at_us, MICRO);
}

/* A row number is not enough for an id, because the next file may start from 1 again. */
static enum status table_take_id(struct report_table *table, struct report *report) {
    char id[OBSERVATION_BYTES_MAX + 1];
    enum { LONG_BYTES = 32 };
    struct writer writer = writer_of(id, OBSERVATION_BYTES_MAX);
    struct slice source = reports_text(table->reports, report->source);
    struct cell own = table_cell(table, COLUMN_ID);
    if (own.value.bytes >= LONG_BYTES) return table_take_name(table, own, OBSERVATION_BYTES_MAX, "", &report->id);
    writer_put(&writer, source.data, source.bytes);
    writer_put_text(&writer, "/");
    writer_put_text(&writer, report_kind_name(report->kind));
    if (!table->layout->has_guessed_time) table_put_time(&writer, report->at_us);
    if (own.value.bytes > 0) writer_put_text(&writer, "#");
    writer_put(&writer, own.value.data, own.value.bytes);
    if (writer_status(&writer) != STATUS_OK) {
        own = table_cell(table, COLUMN_SOURCE);
        return table_refuse(table, &own, STATUS_TOO_LARGE, "is too long for a name", NULL);
    }
    id[writer.bytes] = '\0';
    return table_take_name(table, table_cell(table, COLUMN_OBSERVATION), OBSERVATION_BYTES_MAX, id, &report->id);
}

/* The id stays what it would be without the meaning, so that the row replaces its earlier version. Of rows with one id,
 * the most cautious counts, but an abstention only if there is no other. */
static void table_apply_meaning(const struct report_table *table, struct meaning meaning, struct report *report) {
    enum { TIME_BITS = 40, CONFIDENCE_BITS = 7, CAUTION_BITS = 3 };
    bool is_claim = report->kind == REPORT_PUBLISHED && !meaning.is_benign;
    report->marking = meaning.marking;
    report->omission =
        meaning.is_withdrawn || (meaning.omission == OMISSION_REMARK && !is_claim) ? OMISSION_NONE : meaning.omission;
    report->is_withdrawn = report->omission != OMISSION_NONE ||
                           (meaning.is_withdrawn && report->kind != REPORT_REVOKED) ||
                           (meaning.is_benign && report->kind == REPORT_SEEN);
    if (meaning.is_benign && report->kind == REPORT_PUBLISHED) report->kind = REPORT_BENIGN;
    uint64_t caution = report->omission == OMISSION_SILENT ? 0
                       : report->omission != OMISSION_NONE ? 2
                       : report->is_withdrawn              ? 3
                       : meaning.is_benign                 ? 4
                                                           : 1;
    uint64_t version = (uint64_t)meaning.marking << CAUTION_BITS | caution;
    bool has_own_id = table->layout->has[COLUMN_OBSERVATION] || table->layout->has[COLUMN_ID];
    version = version << CONFIDENCE_BITS | (has_own_id ? 0 : CONFIDENCE_FULL - report->confidence);
    report->at_us -= table->layout->has_guessed_time ? report->at_us % 1000000 : 0;
    report->version_us = version << TIME_BITS | (table->layout->has_guessed_time ? report->at_us / 1000000 : 0);
}

/* Rows. */

static enum status table_take_meaning(struct report_table *table, uint32_t column, struct meaning *meaning) {
    struct cell cell = table_cell_at(table, column);
    struct meaning *own = &table->last[column].meaning;
    if (cell.value.bytes == 0) return STATUS_OK;
    if (!slice_equal(cell.value, table->last[column].value)) {
        table->last[column].value = cell.value;
        *own = (struct meaning){0};
        /* What a logger remarks is not about a threat. */
        if (cell.role == COLUMN_REMARK && !table->layout->is_about_threats)
            own->marking = marking_of_protocols(reports_markings(table->reports), cell.value);
        else
            TRY(meaning_add(own, reports_meanings(table->reports), &cell, table->blame));
    } else if (own->remark != NULL) {
        own->remark->count++;
    }
    meaning_join(meaning, *own);
    return STATUS_OK;
}

static enum status table_add_report(struct report_table *table, struct slice subject, enum reach_of_name reach) {
    struct report report = {.line = table->line, .reach = reach};
    struct meaning meaning = {.marking = table->marking};
    for (uint32_t i = 0; i < table->layout->width; i++) TRY(table_take_meaning(table, i, &meaning));
    meaning_settle(&meaning, reports_meanings(table->reports), subject);
    TRY(table_take_kind(table, &meaning, &report.kind));
    TRY(table_take_time(table, &report.at_us));
    TRY(table_take_count(table, &report.count));
    TRY(table_take_confidence(table, &report.confidence));
    TRY(table_keep_text(table, subject, &report.subject));
    TRY(table_take_name(table, table_cell(table, COLUMN_SOURCE), SOURCE_BYTES_MAX, REPORT_NO_SOURCE, &report.source));
    TRY(table_take_id(table, &report));
    table_apply_meaning(table, meaning, &report);
    report.about = report.subject;
    report.is_unexplained = report.subject.bytes == 0;
    enum status status = reports_add(table->reports, &report);
    return status == STATUS_OK ? status
                               : blame_line(table->blame, table->line, status, "too many rows; split the file");
}

static void table_omit(struct report_table *table, enum row_omission omission, struct slice cause) {
    table->reports->omitted.counts[omission]++;
    (void)names_add(&table->reports->omitted.causes[omission], cause);
}

/* The value with the part that stands after it, in `room`. */
static struct slice table_complete(const struct report_table *table, uint32_t column,
                                   char room[2 * SUBJECT_BYTES_MAX]) {
    struct subject subject;
    struct slice value = table->values[column];
    if (column + 1 == table->layout->width || table->layout->roles[column + 1] != COLUMN_PART ||
        table->layout->is_path[column + 1] || meaning_is_blank(table->values[column + 1]))
        return value;
    struct slice part = table->values[column + 1];
    struct writer writer = writer_of(room, 2 * SUBJECT_BYTES_MAX);
    writer_put(&writer, value.data, value.bytes);
    if (!scan_begins(part, "/"))
        writer_put_text(&writer, subject_read(SUBJECT_ADDRESS, part, &subject) &&
                                         !words_occur(table->layout->names[column + 1], "netmask|mask")
                                     ? "-"
                                     : "/");
    writer_put(&writer, part.data, part.bytes);
    return writer_status(&writer) == STATUS_OK ? writer_slice(&writer) : part;
}

/* As the fewest networks, each of which counts as a row. */
static enum status table_take_range(struct report_table *table, struct address_range range) {
    table->reports->table.rows--;
    for (struct subject subject; range_next(&range, &subject); table->reports->table.rows++)
        TRY(table_add_report(table, subject_text(&subject), REACH_ITSELF));
    return STATUS_OK;
}

/* False if the row has a path that makes no URL. */
static bool table_narrow(const struct report_table *table, struct slice value, struct subject *subject) {
    const struct table_layout *layout = table->layout;
    for (uint32_t i = 0; i < layout->width && layout->is_about_threats; i++) {
        if (!layout->is_path[i] || !typed_is_narrowed(subject, table->values[i])) continue;
        struct typed_place place = {layout->port > 0 ? table->values[layout->port - 1] : slice_of_text(""),
                                    table->values[i]};
        return typed_narrow(value, place, subject);
    }
    return true;
}

static enum status table_check_port(const struct report_table *table, const struct subject *subject) {
    if (table->layout->port == 0 || !table->layout->is_about_threats) return STATUS_OK;
    struct cell port = table_cell_at(table, table->layout->port - 1);
    if (!typed_is_one_port(subject, port.value)) return STATUS_OK;
    enum status status = advice_refuse(table->blame, &port, STATUS_BAD_VALUE,
                                       "is one port of a name, and a list would block all of it");
    return advice_remedy(table->blame, &port, status, NULL);
}

static enum reach_of_name table_reach(struct reports *reports, struct slice value, const struct subject *subject) {
    struct cover_key key;
    if (!scan_prefix(&value, "*.") || cover_key_of(subject_text(subject), &key) != COVER_NAME) return REACH_ITSELF;
    if (reports->has_covers && !suffix_is_public(subject_text(subject))) return REACH_AND_BELOW;
    *(reports->has_covers ? &reports->suffixes : &reports->uncovered) += 1;
    return REACH_ITSELF;
}

/* A comma too many may as well be part of a URL. */
static enum status table_take_subject(struct report_table *table, uint32_t column) {
    const struct column_sample *sample = &table->layout->sample.columns[column];
    char room[2 * SUBJECT_BYTES_MAX];
    struct address_range range;
    struct slice value = table_complete(table, column, room);
    bool is_thing = table->layout->roles[column] == COLUMN_THING;
    struct subject subject;
    struct cell type = table_cell(table, COLUMN_TYPE);
    table->reports->table.rows++;
    if (meaning_is_blank(type.value)) type.value.bytes = 0;
    enum typed_outcome outcome = typed_read(type.value, value, &subject);
    struct slice rest = guide_map_rest(table->reports->guide, type.column);
    if (outcome == TYPED_OTHER && rest.bytes > 0) outcome = typed_read(rest, value, &subject);
    if (outcome == TYPED_SUBJECT && !table_narrow(table, value, &subject))
        outcome = TYPED_BAD;
    else if (outcome == TYPED_BAD && !is_thing && range_read(value, &range))
        return table_take_range(table, range);
    if (outcome == TYPED_OTHER) {
        table_omit(table, OMISSION_TYPE, type.value);
    } else if (outcome == TYPED_BAD && !is_thing) {
        reports_note_bad(table->reports, table->line, value);
    } else if (!is_thing && typed_is_private(&subject) && !table->layout->is_given[column] &&
               !table->layout->has[COLUMN_REPORT] && !sample_is_most(sample, sample->privates)) {
        table_omit(table, OMISSION_PRIVATE, value);
    } else {
        if (outcome == TYPED_BAD) subject_of(value, &subject);
        if (subject.kind == SUBJECT_URL && table->sheet->record.count > table->layout->width)
            TRY(sheet_check_width(table->sheet, table->blame));
        TRY(table_check_port(table, &subject));
        return table_add_report(table, subject_text(&subject), table_reach(table->reports, value, &subject));
    }
    return STATUS_OK;
}

static enum status table_take_subjects(struct report_table *table) {
    const struct table_layout *layout = table->layout;
    uint32_t rows = table->reports->table.rows;
    uint32_t spare = CSV_FIELDS_MAX;
    for (uint32_t i = 0; i < layout->width; i++) {
        bool is_subject = layout->roles[i] == COLUMN_SUBJECT || layout->roles[i] == COLUMN_THING;
        if (meaning_is_blank(table->values[i]) && (layout->roles[i] != COLUMN_THING || table->values[i].bytes == 0))
            continue;
        if (is_subject) TRY(table_take_subject(table, i));
        if (layout->is_spare[i] && (spare == CSV_FIELDS_MAX || table->values[i].bytes > table->values[spare].bytes))
            spare = i;
    }
    if (table->reports->table.rows > rows) return STATUS_OK;
    if (spare < CSV_FIELDS_MAX) return table_take_subject(table, spare);
    table->reports->table.rows++;
    if (!layout->has[COLUMN_SUBJECT]) return table_add_report(table, slice_of_text(""), REACH_ITSELF);
    table_omit(table, OMISSION_SILENT, slice_of_text("no subject"));
    return STATUS_OK;
}

static void table_read_aside(struct report_table *table, struct slice text) {
    enum marking marking = marking_in_text(reports_markings(table->reports), text);
    table->footer = marking_stricter(table->footer, marking);
    table->marking = marking_stricter(table->marking, marking);
}

/* Among indicators, a row may lack remarks at its end, or have separators in the last one. */
static enum status table_take_values(struct report_table *table) {
    const struct csv_record *record = &table->sheet->record;
    uint32_t width = table->layout->width;
    bool is_fit = table->layout->has[COLUMN_SUBJECT];
    for (uint32_t i = 0; i < width; i++) {
        table->values[i] = i < record->count ? sheet_trim(record->fields[i]) : slice_of_text("");
        if (i >= record->count || (i + 1 == width && record->count > width))
            is_fit &= table->layout->roles[i] <= COLUMN_IGNORE || table->layout->is_path[i];
    }
    if (!is_fit) return sheet_check_width(table->sheet, table->blame);
    if (record->count > width) {
        struct slice last = record->fields[record->count - 1];
        table->values[width - 1] = slice_of(record->fields[width - 1].data,
                                            (size_t)(last.data + last.bytes - record->fields[width - 1].data));
    }
    return STATUS_OK;
}

/* A comment, a rule or fence as in Markdown, or a marking on a line of its own. */
static bool table_passes_over(struct report_table *table) {
    const struct csv_record *record = &table->sheet->record;
    struct subject subject;
    struct slice only = slice_of(NULL, 0);
    uint32_t filled = 0;
    bool is_rule = true;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice cell = sheet_trim(record->fields[i]);
        if (cell.bytes > 0 && filled++ == 0) only = cell;
        is_rule &= cell.bytes == 0 || (cell.bytes > 2 && scan_only(cell, "-=:`"));
    }
    bool is_comment = table->layout->has[COLUMN_SUBJECT] && scan_begins(record->fields[0], "#");
    if (filled != 1 || typed_guess(only, &subject) ||
        marking_in_text((struct marking_reader){0}, only) == MARKING_GREEN)
        return is_comment || is_rule;
    table_read_aside(table, only);
    return true;
}

/* Of a row that was made from JSON. A key that is no indicator names a part of the file. */
static bool table_lacks_subject(const struct report_table *table) {
    const struct table_layout *layout = table->layout;
    const bool is_key = scan_is(table->values[0], TABLE_ROW_OF_KEY);
    struct subject subject;
    if (scan_is(table->values[0], TABLE_ROW_OF_OTHER) || (!layout->has[COLUMN_SUBJECT] && !layout->has[COLUMN_THING]))
        return false;
    for (uint32_t i = 0; i < layout->width; i++) {
        if ((layout->roles[i] != COLUMN_SUBJECT && layout->roles[i] != COLUMN_THING) || table->values[i].bytes == 0)
            continue;
        if (!is_key || layout->roles[i] == COLUMN_THING || typed_guess(table->values[i], &subject)) return false;
    }
    return true;
}

/* Such an object is about the others, so its marking is the whole file's, wherever it stands. */
static enum status table_mark_whole(struct report_table *table) {
    struct meaning meaning = {.marking = table->whole};
    for (uint32_t i = 0; i < table->layout->width; i++) {
        if (table->layout->roles[i] == COLUMN_MARKING)
            TRY(table_take_meaning(table, i, &meaning));
        else if (table->layout->roles[i] != COLUMN_IGNORE)
            meaning.marking = marking_stricter(meaning.marking,
                                               marking_in_text(reports_markings(table->reports), table->values[i]));
    }
    table->whole = meaning.marking;
    return STATUS_OK;
}

static enum status table_take_rows(struct report_table *table, const uint64_t *lines) {
    for (size_t index = 0;; index++) {
        struct sheet_row row;
        enum status status = sheet_next(table->sheet, &row, table->blame);
        table_read_aside(table, table->sheet->aside);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        if (table_passes_over(table)) continue;
        table->line = lines != NULL ? lines[index] : row.line;
        table->footer = MARKING_GREEN;
        TRY(table_take_values(table));
        if (lines != NULL && table_lacks_subject(table)) TRY(table_mark_whole(table));
        if (guide_chooses(table->reports->guide, table->layout->columns, table->values, table->layout->width)) {
            TRY(table_check_texts(table));
            TRY(table_take_subjects(table));
        } else {
            table->reports->table.rows++;
            table_omit(table, OMISSION_UNCHOSEN, slice_of(NULL, 0));
        }
    }
}

/* The whole. */

/* The newest revocation by a source withdraws what it has published on the subject until then; one without a time
 * withdraws all. In the ordered list, revocations follow the publications. */
static void table_apply_revocations(struct reports *reports) {
    const struct report *revocation = NULL;
    for (uint32_t i = reports->count; i-- > 0;) {
        struct report *report = &reports->list[i];
        bool applies =
            revocation != NULL &&
            slice_equal(reports_text(reports, report->subject), reports_text(reports, revocation->subject)) &&
            slice_equal(reports_text(reports, report->source), reports_text(reports, revocation->source));
        if ((!applies || report->at_us == 0) && report->kind == REPORT_REVOKED && !report->is_void)
            revocation = report;
        if (applies && report->kind == REPORT_PUBLISHED &&
            (revocation->at_us == 0 || report->at_us <= revocation->at_us))
            report->is_withdrawn = true;
    }
}

static void table_take_notes(const struct report_table *table) {
    const struct table_layout *layout = table->layout;
    struct reports *reports = table->reports;
    reports->table.titles = table->sheet->titles;
    reports->table.totals = table->sheet->totals;
    for (uint32_t i = 0; i < layout->width; i++) {
        struct table_notes rival = {0};
        if (layout->roles[i] == COLUMN_IGNORE && !layout->is_given[i]) continue;
        table_notes_add(table_is_rival(layout, i) && layout->is_about_threats ? &rival : &reports->table,
                        layout->columns[i], layout->roles[i]);
        names_join(&reports->table.rivals, &rival.further);
    }
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report *report = &reports->list[i];
        if (report->omission != OMISSION_NONE) reports->omitted.counts[report->omission]++;
        reports->exceptions += report_is_counted(report) && report->is_withdrawn && report->omission == OMISSION_NONE;
    }
}

static enum status table_judge_bad(const struct report_table *table) {
    const struct reports *reports = table->reports;
    if (reports_judge_bad(reports, reports->table.rows - reports->bad, table->blame) == STATUS_OK) return STATUS_OK;
    uint32_t i = 0;
    while (table->layout->roles[i] != COLUMN_SUBJECT) i++;
    advice_add(table->blame, "; if any text may be a subject, add ");
    advice_column(table->blame, COLUMN_THING, table->layout->columns[i]);
    return STATUS_MISSING;
}

enum status table_read_rows(struct sheet *sheet, const struct table_layout *layout, struct slice above,
                            const uint64_t *lines, struct reports *reports, struct blame *ret_blame) {
    struct report_table table = {.sheet = sheet, .layout = layout, .reports = reports, .blame = ret_blame};
    uint64_t line = 0;
    sheet->is_ragged = true;
    sheet->csv.is_lenient = layout->has[COLUMN_SUBJECT];
    table_read_aside(&table, above);
    TRY(table_take_rows(&table, lines));
    TRY(table_judge_bad(&table));
    if (reports->table.rows == 0) return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "the table has no rows");
    /* A marking below the last row is the whole table's. */
    for (uint32_t i = 0; i < reports->count; i++)
        reports->list[i].marking =
            marking_stricter(reports->list[i].marking, marking_stricter(table.footer, table.whole));
    enum status status = reports_order(reports, &line);
    if (status != STATUS_OK)
        return blame_line(
            ret_blame, line, status,
            "an earlier row has the same id but different content; name what tells rows apart with --column time=NAME or --column id=NAME");
    table_apply_revocations(reports);
    table_take_notes(&table);
    return STATUS_OK;
}

/* Without a known name in its header, a file is a block list, unless it has the shape of a table and the list's reader
 * stumbles over its header or its rows. `reports` ends up with the reading that counts. */
static enum status table_read_unnamed(char *text, size_t bytes, struct sheet *sheet, struct table_layout *layout,
                                      struct reports *reports, struct blame *ret_blame) {
    struct reports list = *reports;
    struct blame blame;
    bool is_guided = guide_has_columns(reports->guide);
    enum status listed = is_guided ? STATUS_MISSING : exchange_read_list(slice_of(text, bytes), &list, ret_blame);
    bool may_be_table = is_guided || (list.bad > 0 && (listed == STATUS_OK || listed == STATUS_MISSING));
    enum status status =
        may_be_table ? table_layout_open_plain(text, bytes, reports->guide, sheet, layout, &blame) : STATUS_NOT_FOUND;
    bool has_shape =
        status != STATUS_NOT_FOUND && sheet->width > 1 && layout->sample.rows > 4 * layout->sample.misfits;
    bool is_header_bad = has_shape && sheet->header.count > 0 && list.bad_lines[0].line <= sheet->line;
    if (!is_guided && !(listed == STATUS_OK ? is_header_bad && status == STATUS_OK : has_shape)) {
        *reports = list;
        return listed;
    }
    reports_free(&list);
    if (status == STATUS_NOT_FOUND) return blame_line(ret_blame, 0, status, "the table has no rows");
    if (status != STATUS_OK) *ret_blame = blame;
    TRY(status);
    return table_read_rows(sheet, layout, slice_of(text, (size_t)(sheet->csv.at - text)), NULL, reports, ret_blame);
}

enum status exchange_read_table(char *text, size_t bytes, struct reports *reports, struct blame *ret_blame) {
    struct sheet sheet;
    struct table_layout *layout = calloc(1, sizeof *layout);
    CHECK(layout != NULL);
    enum status status = table_layout_open_named(text, bytes, reports->guide, &sheet, layout, ret_blame);
    if (status == STATUS_OK)
        status =
            table_read_rows(&sheet, layout, slice_of(text, (size_t)(sheet.csv.at - text)), NULL, reports, ret_blame);
    else if (status == STATUS_NOT_FOUND)
        status = table_read_unnamed(text, bytes, &sheet, layout, reports, ret_blame);
    free(layout);
    return status;
}

/* The layout of tables (formats/table/table_layout.h). A column's role comes from the guide, or else from its values, or else
 * from its name. */
#include "formats/table/table_layout.h"

#include <stdlib.h>

#include "reader/field/typed.h"
#include "text/scan.h"
#include "text/words.h"

enum { LAYOUT_SAMPLE_ROWS = 2000, LAYOUT_NAME_BYTES_MAX = 60 };

#define LAYOUT_TYPE_NAMES                                                                                            \
    "type|kind|category|data type|value type|attribute type|indicator type|ioc type|entity type|observable type"

/* Roles that one column has. The earlier name wins. */
static const struct {
    enum column_role role;
    const char *names;
} layout_names[] = {
    {COLUMN_SOURCE, "source|sensor|station|device|reporter|organisation|organization"},
    {COLUMN_REPORT, "report|kind|state|event|alarm"},
    {COLUMN_TIME, "time|timestamp|date|datetime|observed at|first seen|date added"},
    {COLUMN_COUNT, "count|times"},
    {COLUMN_CONFIDENCE, "confidence|confidence level|confidence score|abuse confidence score"},
    {COLUMN_OBSERVATION, "observation"},
    {COLUMN_ID, "id|uuid|ioc id"},
};
enum { LAYOUT_NAMES = sizeof layout_names / sizeof layout_names[0] };

/* The header. */

struct layout_search {
    const struct guide *guide;
    uint32_t rows_with_indicators; /* so far */
};

static bool layout_knows(const struct guide *guide, struct slice name) {
    enum column_role role;
    if (name.bytes == 0 || name.bytes > LAYOUT_NAME_BYTES_MAX) return false;
    for (size_t i = 0; i < LAYOUT_NAMES; i++)
        if (words_are(name, layout_names[i].names)) return true;
    return table_subject_rank(name) >= 0 || words_are(name, LAYOUT_TYPE_NAMES "|tlp|to ids|classification|verdict") ||
           (!scan_only(name, SCAN_DIGITS) && guide_role(guide, (struct column){name, 0}, &role));
}

/* "# URL" heads a section of a list, "domain,a.example" is a row, and "#fields" is Zeek's. Below a row with an indicator,
 * one known name is not enough. */
static uint32_t layout_judge_header(void *context, const struct csv_record *record) {
    struct layout_search *search = context;
    struct subject subject;
    uint32_t found = 0, domains = 0, others = 0;
    bool is_comment = scan_begins(scan_trim(record->fields[0]), "#");
    if (is_comment && (record->count == 1 || scan_is(record->fields[0], "#fields"))) return 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = sheet_name(record->fields[i]);
        bool is_known = layout_knows(search->guide, name);
        found += is_known;
        /* Names such as "source.ip" are spelled like domains. */
        if (!is_known && typed_guess(name, &subject)) *(subject.kind == SUBJECT_DOMAIN ? &domains : &others) += 1;
    }
    if (found < 2 && search->rows_with_indicators > 0) return 0;
    if (others == 0 && (domains == 0 || found > 1)) return found;
    search->rows_with_indicators += !is_comment;
    return 0;
}

/* Roles. */

static bool layout_is_free(const struct table_layout *layout, uint32_t i) {
    return layout->roles[i] == COLUMN_REMARK && !layout->is_given[i];
}

static enum status layout_take_given(struct table_layout *layout, const struct guide *guide,
                                     struct blame *ret_blame) {
    TRY(guide_check(guide, layout->columns, layout->width, ret_blame));
    for (uint32_t i = 0; i < layout->width; i++) {
        enum column_role role = COLUMN_REMARK;
        layout->is_given[i] = guide_role(guide, layout->columns[i], &role);
        if (role >= COLUMN_QUESTION)
            return blame_line(ret_blame, 0, STATUS_BAD_VALUE,
                              "--column %s is for evidence, which is imported without --ask or --model",
                              column_role_name(role));
        table_layout_set(layout, i, role);
    }
    return STATUS_OK;
}

/* By its values. A fitting name helps, and so a column of "filename" and "mutex" with a few "ip" is one. */
static void layout_find_types(struct table_layout *layout) {
    uint32_t best = 0, best_count = 0;
    for (uint32_t i = 0; i < layout->width && !layout->has[COLUMN_TYPE]; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        struct slice name = layout->names[i];
        bool is_named = words_are(name, LAYOUT_TYPE_NAMES) && !words_are(name, "category");
        bool is_unnamed = name.bytes == 0 || table_subject_rank(name) >= 0 || words_occur(name, "typ*|tipo|art");
        bool fits =
            is_named ? 10 * sample->types > sample->filled : is_unnamed && sample_is_most(sample, sample->types);
        if (!layout_is_free(layout, i) || !fits || sample->types <= best_count ||
            words_occur(name, "threat|file|mime|record"))
            continue;
        best = i;
        best_count = sample->types;
    }
    if (best_count > 0) table_layout_set(layout, best, COLUMN_TYPE);
}

static enum status layout_find_named(struct table_layout *layout, size_t entry, uint64_t line,
                                     struct blame *ret_blame) {
    int best_rank = -1;
    uint32_t best = 0;
    for (uint32_t i = 0; i < layout->width && !layout->has[layout_names[entry].role]; i++) {
        struct slice name = layout->names[i];
        int rank = layout_is_free(layout, i) ? words_rank(name, layout_names[entry].names) : -1;
        if (rank >= 0 && rank == best_rank)
            return blame_line(ret_blame, line, STATUS_BAD_VALUE,
                              "column \"%.*s\" appears twice; choose one with --column %s=%u", (int)name.bytes,
                              (const char *)name.data, column_role_name(layout_names[entry].role), best + 1);
        if (rank < 0 || (best_rank >= 0 && rank > best_rank)) continue;
        best_rank = rank;
        best = i;
    }
    if (best_rank >= 0) table_layout_set(layout, best, layout_names[entry].role);
    return STATUS_OK;
}

/* A logger's rows differ only in their time, whatever it is called. Beside an indicator, a time may as well be that of its
 * registration. A day and a clock may stand apart. */
static void layout_find_time(struct table_layout *layout) {
    bool has_clock = false, has_day = false;
    for (uint32_t i = 0; i < layout->width; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        if (layout->roles[i] == COLUMN_TIME) *(sample_is_most(sample, sample->clocks) ? &has_clock : &has_day) = true;
    }
    for (uint32_t i = 0; i < layout->width && !has_day; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        struct slice name = layout->names[i];
        bool is_told =
            name.bytes == 0 || words_occur(name, "first seen|seen|added|observed|reported|detected|date|timestamp");
        if (!layout_is_free(layout, i) || !sample_is_most(sample, sample->times) ||
            !(is_told || layout->has[COLUMN_REPORT]) || words_occur(name, "regist*|creation|compil*"))
            continue;
        layout->has_guessed_time = !has_clock && !layout->has[COLUMN_REPORT];
        table_layout_set(layout, i, COLUMN_TIME);
        has_day = true;
    }
    for (uint32_t i = 0; i < layout->width && has_day && !has_clock && layout->has[COLUMN_REPORT]; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        has_clock = layout_is_free(layout, i) && sample_is_most(sample, sample->clocks) &&
                    !words_occur(layout->names[i], "duration|uptime|elapsed");
        if (has_clock) table_layout_set(layout, i, COLUMN_TIME);
    }
}

/* "start,end" and "ip,netmask" are one subject. */
static void layout_find_part(struct table_layout *layout) {
    for (uint32_t i = 1; i < layout->width && !layout->has[COLUMN_PART] && !layout->has[COLUMN_TYPE]; i++) {
        const struct column_sample *before = &layout->sample.columns[i - 1], *sample = &layout->sample.columns[i];
        struct slice name = layout->names[i];
        bool is_address = sample_is_most(before, before->kinds[SUBJECT_ADDRESS]);
        bool is_end = words_occur(layout->names[i - 1], "start|first|begin") && words_occur(name, "end|last") &&
                      sample_is_most(sample, sample->kinds[SUBJECT_ADDRESS]);
        bool is_mask = words_are(name, "netmask|mask|subnet mask|prefix|prefix length|cidr|bits") &&
                       sample->kinds[SUBJECT_NETWORK] == 0;
        if (layout_is_free(layout, i) && is_address && (is_end || is_mask)) table_layout_set(layout, i, COLUMN_PART);
    }
}

/* By its name; or by its values, if the user calls it a part or its name leaves that open. */
static bool layout_holds_paths(const struct table_layout *layout, uint32_t i) {
    const struct column_sample *sample = &layout->sample.columns[i];
    struct slice name = layout->names[i];
    bool has_paths = sample_is_most(sample, sample->paths);
    if (layout->roles[i] == COLUMN_PART) return layout->is_given[i] && (has_paths || typed_names_path(name));
    return layout_is_free(layout, i) &&
           (typed_names_path(name) || (has_paths && !words_occur(name, "file*|process*|image|mask|prefix|cidr")));
}

/* A path narrows a host wherever it stands. So does a URL on that host, unless the user has chosen the hosts. */
static void layout_find_paths(struct table_layout *layout) {
    bool has_hosts = false, is_chosen = false;
    for (uint32_t i = 0; i < layout->width; i++) {
        const uint32_t *kinds = layout->sample.columns[i].kinds;
        if (layout->roles[i] != COLUMN_SUBJECT && layout->roles[i] != COLUMN_THING) continue;
        has_hosts |= kinds[SUBJECT_DOMAIN] + kinds[SUBJECT_ADDRESS] > 0;
        is_chosen |= layout->is_given[i];
    }
    for (uint32_t i = 0; i < layout->width; i++) {
        bool is_free = layout_is_free(layout, i);
        if (is_free && typed_names_port(layout->names[i])) layout->port = i + 1;
        layout->is_path[i] = layout_holds_paths(layout, i);
        if (layout->is_path[i] && has_hosts) table_layout_set(layout, i, COLUMN_PART);
        layout->is_path[i] |= is_free && !is_chosen && words_are(layout->names[i], "url|full url");
    }
}

/* One column of yes and no that is named after a threat says whether the row is one. Several are categories. */
static void layout_find_switch(struct table_layout *layout) {
    uint32_t found = 0, count = 0;
    for (uint32_t i = 0; i < layout->width; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        if (!layout_is_free(layout, i) || sample->filled == 0 || sample->truths < sample->filled ||
            !words_occur(layout->names[i],
                         "bad|phish*|spam|malware|blocklisted|blacklisted|listed|banned|flagged|detected"))
            continue;
        found = i;
        count++;
    }
    if (count == 1 && layout->is_about_threats && !layout->has[COLUMN_ACTIVE])
        table_layout_set(layout, found, COLUMN_ACTIVE);
}

/* An IDS says "allowed" of an attack that it has not stopped. */
static bool layout_is_fate_of_packet(const struct table_layout *layout, uint32_t i) {
    bool is_alert = false;
    if (!words_are(layout->names[i], "action|alert action|verdict action") &&
        !words_are(layout->columns[i].name, "alert action|verdict action"))
        return false;
    for (uint32_t k = 0; k < layout->width; k++)
        is_alert |= words_occur(layout->columns[k].name, "alert action|signature id|flow id|pkt num") ||
                    words_are(layout->columns[k].name, "sid");
    return is_alert;
}

static enum column_role layout_meaning_of(const struct table_layout *layout, uint32_t i) {
    const struct column_sample *sample = &layout->sample.columns[i];
    struct slice name = layout->columns[i].name;
    if (!layout->is_about_threats) return meaning_role_in_log(marking_is_field(name) ? name : layout->names[i]);
    if (layout_is_fate_of_packet(layout, i)) return COLUMN_IGNORE;
    enum column_role role = meaning_role_of(name);
    bool is_open = role == COLUMN_REMARK || role == COLUMN_LABELS;
    if (role == COLUMN_VERDICT && sample_is_most(sample, sample->above_one) && words_are(name, "status"))
        return COLUMN_REMARK; /* of HTTP */
    if (role == COLUMN_REVOKED && sample_is_most(sample, sample->times)) return COLUMN_EXPIRY;
    if (words_are(name, "label|class|threat|target") && sample->truths == sample->filled && sample->filled > 0)
        return COLUMN_VERDICT;
    if (is_open && sample->filled > 0 && sample->colours == sample->filled && !marking_has_own_colours(name))
        return COLUMN_MARKING;
    return role == COLUMN_REMARK && sample_is_most(sample, sample->verdicts) ? COLUMN_VERDICT : role;
}

enum status table_layout_find(const struct sheet *sheet, const struct slice *names, const struct guide *guide,
                              struct table_layout *ret_layout, struct blame *ret_blame) {
    struct table_layout *layout = ret_layout;
    *layout = (struct table_layout){.width = sheet->width};
    for (uint32_t i = 0; i < layout->width; i++)
        layout->columns[i] =
            (struct column){i < sheet->header.count ? sheet_name(sheet->header.fields[i]) : slice_of_text(""), i + 1};
    for (uint32_t i = 0; i < layout->width; i++)
        layout->names[i] = names != NULL ? names[i] : layout->columns[i].name;
    table_sample_take(sheet, LAYOUT_SAMPLE_ROWS, &layout->sample);
    table_sample_complete(sheet, LAYOUT_SAMPLE_ROWS, &layout->sample);
    TRY(layout_take_given(layout, guide, ret_blame));
    layout_find_types(layout);
    layout_find_part(layout);
    for (size_t i = 0; i < LAYOUT_NAMES; i++) TRY(layout_find_named(layout, i, sheet->line, ret_blame));
    TRY(table_find_subjects(layout, sheet->line, ret_blame));
    layout_find_paths(layout);
    layout->is_about_threats = layout->has[COLUMN_SUBJECT] || !layout->has[COLUMN_REPORT];
    for (uint32_t i = 0; i < layout->width; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        layout->is_about_threats |= layout->roles[i] == COLUMN_THING && sample->indicators > 0;
        layout->has_fractions |=
            layout->roles[i] == COLUMN_CONFIDENCE && sample->fractions > 0 && sample->above_one == 0;
    }
    for (uint32_t i = 0; i < layout->width; i++)
        if (layout_is_free(layout, i)) table_layout_set(layout, i, layout_meaning_of(layout, i));
    layout_find_switch(layout);
    layout_find_time(layout);
    return STATUS_OK;
}

/* Opening. */

enum status table_layout_open_named(char *text, size_t bytes, const struct guide *guide, struct sheet *ret_sheet,
                                    struct table_layout *ret_layout, struct blame *ret_blame) {
    struct layout_search search = {.guide = guide};
    struct slice rest = slice_of(text, bytes), line = slice_of(NULL, 0);
    enum status status = sheet_open_judged(text, bytes, layout_judge_header, &search, ret_sheet, ret_blame);
    ret_sheet->context = NULL;
    if (status != STATUS_OK) return status == STATUS_MISSING ? STATUS_NOT_FOUND : status;
    status = table_layout_find(ret_sheet, NULL, guide, ret_layout, ret_blame);
    for (uint64_t i = 0; i < ret_sheet->line; i++) line = scan_line(&rest);
    /* A comment that merely mentions a column. */
    return scan_begins(line, "#;!") && 2 * ret_layout->sample.misfits > ret_layout->sample.rows ? STATUS_NOT_FOUND
                                                                                                : status;
}

/* How much a row looks like a header; 0 if it has an indicator. */
static uint32_t layout_score_header(const struct csv_record *record) {
    struct subject subject;
    uint32_t score = 1;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = sheet_name(record->fields[i]);
        if (typed_guess(name, &subject)) return 0;
        if (name.bytes == 0) continue;
        bool is_known =
            words_are(name, "host|hostname|fqdn") || typed_names_path(name) || meaning_role_of(name) != COLUMN_REMARK;
        score += is_known ? 2 : 1;
    }
    return score;
}

/* A spreadsheet pads its title to the width of the table. Of the rows above the first indicator, the header is the fullest. */
static uint32_t layout_count_titles(const struct sheet *sheet) {
    enum { TITLES_MAX = 10, TITLES_BYTES = 16384 };
    struct csv_record record;
    struct csv csv;
    char *copy = table_sample_copy(sheet, TITLES_BYTES, &csv);
    uint32_t best = 0, best_score = 0, score = 1;
    for (uint32_t i = 0; i < TITLES_MAX && score > 0 && csv_next(&csv, &record) == STATUS_OK; i++) {
        score = layout_score_header(&record);
        if (score <= best_score || record.count != sheet->width) continue;
        best = i;
        best_score = score;
    }
    free(copy);
    return score == 0 ? best : 0;
}

/* A header has neither indicators nor numbers nor times. */
enum status table_layout_open_plain(char *text, size_t bytes, const struct guide *guide, struct sheet *ret_sheet,
                                    struct table_layout *ret_layout, struct blame *ret_blame) {
    uint32_t values = 0;
    if (!sheet_open_plain(text, bytes, ret_sheet)) return STATUS_NOT_FOUND;
    ret_sheet->csv.is_lenient = true;
    for (uint32_t titles = layout_count_titles(ret_sheet); titles > 0; titles--)
        ret_sheet->titles += csv_next(&ret_sheet->csv, &ret_sheet->record) == STATUS_OK;
    table_sample_take(ret_sheet, 1, &ret_layout->sample);
    for (uint32_t i = 0; i < ret_sheet->width; i++) {
        const struct column_sample *sample = &ret_layout->sample.columns[i];
        values += sample->indicators + sample->numbers + sample->times;
    }
    if (values == 0) TRY(sheet_take_header(ret_sheet, ret_blame));
    return table_layout_find(ret_sheet, NULL, guide, ret_layout, ret_blame);
}

#include "readings/datalog_roles.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "reader/evidence/evidence_row.h"
#include "reader/evidence/logs.h"
#include "text/scan.h"
#include "text/words.h"

/* The guide. */

bool datalog_guide_add_column(struct datalog_guide *guide, const char *text) {
    struct slice column = slice_of_text(text);
    const int role = scan_rank(scan_until(&column, "="), DATALOG_ROLE_NAMES);
    column = scan_trim(column);
    if (role < 0 || column.bytes == 0 || guide->rules_count == GUIDE_RULES_MAX) return false;
    guide->rules[guide->rules_count++] = (struct datalog_rule){(enum datalog_role)role, column, false};
    return true;
}

bool datalog_guide_assigns(const struct datalog_guide *guide, enum datalog_role role) {
    for (uint32_t i = 0; i < guide->rules_count; i++)
        if (guide->rules[i].role == role) return true;
    return false;
}

bool datalog_is_named(struct column column, struct slice given) {
    return guide_fits(column.name, given, 1) || column_is(column, given);
}

bool datalog_guide_chooses(struct datalog_guide *guide, struct slice name, struct column column) {
    bool is_chosen = guide->chosen_count == 0;
    for (struct datalog_rule *it = guide->chosen; it < guide->chosen + guide->chosen_count; it++) {
        const bool is_named =
            datalog_is_named((struct column){name, 0}, it->column) || datalog_is_named(column, it->column);
        it->is_met |= is_named;
        is_chosen |= is_named;
    }
    return is_chosen;
}

enum status datalog_guide_check(const struct datalog_guide *guide, bool is_live, struct blame *ret_blame) {
    struct slice lacking = {0};
    for (uint32_t i = 0; i < guide->guide.choices.count; i++)
        if ((guide->choices_met >> i & 1) == 0) lacking = guide->guide.choices.list[i].left;
    for (uint32_t i = 0; i < guide->rules_count; i++)
        if (!guide->rules[i].is_met) lacking = guide->rules[i].column;
    if (lacking.bytes > 0 && !is_live)
        return blame_line(ret_blame, 0, STATUS_MISSING, "no file has a column \"%.*s\"", (int)lacking.bytes,
                          (const char *)lacking.data);
    for (const struct datalog_rule *it = guide->chosen; it < guide->chosen + guide->chosen_count && !is_live; it++)
        if (!it->is_met)
            return blame_line(ret_blame, 0, STATUS_MISSING, "no file has a sensor \"%.*s\"", (int)it->column.bytes,
                              (const char *)it->column.data);
    return STATUS_OK;
}

/* Roles. */

static bool datalog_roles_is_named(const struct named_row *record, uint32_t i, struct slice name) {
    return datalog_is_named(record->columns[i], name) || column_is((struct column){record->names[i], 0}, name);
}

static bool datalog_roles_is_mqtt(const struct named_row *record) {
    return record->form != NULL && record->count > 0 && scan_has(slice_of_text(record->form), "MQTT");
}

/* "topic.2" is the second level of a message's topic. 0 for any other name. */
static uint32_t datalog_roles_level_of(struct slice name) {
    return scan_prefix(&name, "topic.") && name.bytes == 1 && scan_only(name, "123456789")
               ? name.data[0] - (uint32_t)'0'
               : 0;
}

static void datalog_roles_take_given(struct datalog_guide *guide, const struct named_row *record, bool is_of_truths,
                                     struct datalog_roles *roles) {
    for (uint32_t r = guide->rules_count; r-- > 0;) {
        struct datalog_rule *rule = &guide->rules[r];
        const bool is_for_readings = rule->role == DATALOG_SENSOR || rule->role == DATALOG_VALUE;
        const bool is_for_truths = rule->role >= DATALOG_START && rule->role <= DATALOG_KNOWN;
        if (is_of_truths ? is_for_readings : is_for_truths && rule->role != DATALOG_KNOWN) continue;
        for (uint32_t i = 0; i < record->count; i++) {
            if (!datalog_roles_is_named(record, i, rule->column)) continue;
            roles->of[i] = rule->role;
            rule->is_met = roles->has[rule->role] = true;
        }
        if (rule->role != DATALOG_ASSET || !datalog_roles_is_mqtt(record) ||
            datalog_roles_level_of(rule->column) == 0)
            continue;
        roles->asset_level = datalog_roles_level_of(rule->column);
        rule->is_met = roles->has[DATALOG_ASSET] = true;
    }
}

static void datalog_roles_take_own_names(const struct named_row *record, bool is_of_truths,
                                         struct datalog_roles *roles) {
    static const struct {
        const char *name;
        enum datalog_role role;
        bool is_for_truths;
    } names[] = {{"asset", DATALOG_ASSET, false},
                 {"truth", DATALOG_TRUTH, false},
                 {"answered at", DATALOG_KNOWN, false},
                 {"start", DATALOG_START, true},
                 {"end", DATALOG_END, true}};
    for (uint32_t i = 0; i < record->count; i++) {
        roles->has_subjects |= roles->of[i] == DATALOG_OTHER && words_are(record->names[i], "subject");
        for (size_t n = 0; n < sizeof names / sizeof *names && roles->of[i] == DATALOG_OTHER; n++) {
            if (!words_are(record->names[i], names[n].name) || (names[n].is_for_truths && !is_of_truths)) continue;
            if (roles->has[names[n].role] && names[n].role != DATALOG_TRUTH) continue;
            roles->of[i] = roles->has[names[n].role] ? DATALOG_IGNORED : names[n].role;
            roles->has[names[n].role] = true;
        }
    }
}

/* The roles that the columns would have in a series' file. Those that have one here already are hidden from it. */
static enum status datalog_roles_of_series(const struct named_row *record, const enum datalog_role *taken,
                                           enum column_role *ret_roles, struct blame *ret_blame) {
    static const struct guide unguided;
    struct evidence_row *row = calloc(1, sizeof *row);
    struct named_row *rest = malloc(sizeof *rest);
    json_t *topic = json_object();
    CHECK(row != NULL && rest != NULL && topic != NULL);
    *rest = *record;
    for (uint32_t i = 0; i < record->count; i++)
        if (taken != NULL && taken[i] != DATALOG_OTHER) rest->roles[i] = COLUMN_IGNORE;
    row->record = rest;
    const enum status status = row_find_roles(row, &(struct upload_reading){.topic = topic, .guide = &unguided},
                                              EVIDENCE_READINGS, ret_blame);
    memcpy(ret_roles, row->roles, sizeof row->roles);
    json_decref(topic);
    free(rest);
    free(row);
    return status;
}

bool datalog_roles_name_time(const struct datalog_guide *guide, const struct named_row *record) {
    enum column_role roles[CSV_FIELDS_MAX];
    struct blame blame;
    bool is_known = false;
    for (uint32_t i = 0; i < record->count; i++) {
        for (uint32_t r = 0; r < guide->rules_count; r++)
            if (guide->rules[r].role <= DATALOG_START && datalog_roles_is_named(record, i, guide->rules[r].column) &&
                !scan_only(guide->rules[r].column, SCAN_DIGITS))
                return true;
        if (words_are(record->names[i], "start")) return true;
        is_known |= row_knows(NULL, record->names[i]);
    }
    if (!is_known) return false;
    if (datalog_roles_of_series(record, NULL, roles, &blame) != STATUS_OK) return true;
    for (uint32_t i = 0; i < record->count; i++)
        if (roles[i] == COLUMN_TIME) return true;
    return false;
}

bool datalog_roles_is_written_time(struct slice value) {
    uint64_t us;
    const struct moment_style style = {.order = MOMENT_DAY_FIRST, .midnight = MOMENT_STARTS_DAY};
    if (scan_before(value, "-/: ").bytes == value.bytes &&
        memchr(value.data, '.', value.bytes) == memrchr(value.data, '.', value.bytes))
        return false;
    return moment_in_style(value, style, &us) != STATUS_BAD_FORMAT || cell_is_clock(value);
}

/* A table has a row for each reading if it has a column of values, and one that says of what. A format says so itself. InfluxDB's tags
 * tell sensors apart, unless one names the asset. */
static void datalog_roles_take_of_series(const struct named_row *record, const enum column_role *series,
                                         bool is_of_truths, struct datalog_roles *roles) {
    const bool has_time = roles->has[DATALOG_TIME] || roles->has[DATALOG_START],
               has_sensor = roles->has[DATALOG_SENSOR], has_value = roles->has[DATALOG_VALUE];
    bool is_long = has_sensor || has_value || record->form != NULL, has_name = false, has_named_value = false;
    for (uint32_t i = 0; i < record->count; i++) {
        has_name |= series[i] == COLUMN_SUBJECT || series[i] == COLUMN_SOURCE;
        has_named_value |= series[i] == COLUMN_VALUE;
    }
    is_long |= has_name && has_named_value;
    const bool is_wide_format = record->form != NULL && record->columns[0].number > 0;
    for (uint32_t i = 0; i < record->count; i++) {
        enum datalog_role role = DATALOG_OTHER;
        if (roles->of[i] != DATALOG_OTHER) continue;
        if (series[i] == COLUMN_TIME) role = has_time ? DATALOG_IGNORED : DATALOG_TIME;
        if (series[i] == COLUMN_IGNORE || series[i] == COLUMN_UNIT) role = DATALOG_IGNORED;
        if (is_long && !is_wide_format && !is_of_truths) {
            const bool is_tags = record->roles[i] == COLUMN_SOURCE && roles->has[DATALOG_ASSET];
            if ((series[i] == COLUMN_SUBJECT || series[i] == COLUMN_SOURCE) && !has_sensor)
                role = is_tags ? DATALOG_IGNORED : DATALOG_SENSOR;
            if (series[i] == COLUMN_VALUE && !has_value &&
                (record->columns[i].number > 0 || record->roles[i] == COLUMN_VALUE))
                role = DATALOG_VALUE;
        }
        roles->of[i] = role;
        if (role != DATALOG_OTHER) roles->has[role] = true;
    }
}

/* Without a name for it, the time is the only column that has one. */
static enum status datalog_roles_settle_time(const struct named_row *record, struct datalog_roles *roles,
                                             struct blame *ret_blame) {
    const bool is_named = roles->has[DATALOG_START] || roles->has[DATALOG_TIME];
    struct slice found = {0};
    for (uint32_t i = 0; i < record->count; i++) {
        if (roles->has[DATALOG_START] && roles->of[i] <= DATALOG_START)
            roles->of[i] = roles->of[i] == DATALOG_START ? DATALOG_TIME : DATALOG_IGNORED;
        if (is_named || roles->of[i] != DATALOG_OTHER || !datalog_roles_is_written_time(record->values[i])) continue;
        const struct slice name = record->columns[i].name;
        if (roles->has[DATALOG_TIME])
            return blame_line(
                ret_blame, record->line, STATUS_BAD_VALUE,
                "\"%.*s\" and \"%.*s\" both have times; name the right one with --column time=NAME, or give that option for each if they are a date and its time of day",
                (int)found.bytes, (const char *)found.data, (int)name.bytes, (const char *)name.data);
        found = name;
        roles->of[i] = DATALOG_TIME;
        roles->has[DATALOG_TIME] = true;
    }
    roles->has[DATALOG_TIME] |= roles->has[DATALOG_START];
    return STATUS_OK;
}

static enum status datalog_roles_take_zone(const struct named_row *record, struct datalog_roles *roles,
                                           struct blame *ret_blame) {
    for (uint32_t i = 0; i < record->count; i++)
        if (roles->of[i] == DATALOG_TIME) TRY(logger_take_zone(record, i, &roles->timing.times, ret_blame));
    return STATUS_OK;
}

/* A table that lacks the column of a choice is not concerned by it, since the options are for all files. */
static void datalog_roles_take_choices(struct datalog_guide *guide, const struct named_row *record,
                                       struct datalog_roles *roles) {
    const struct guide_rules *all = &guide->guide.choices;
    for (uint32_t r = 0; r < all->count; r++) {
        bool is_met = false;
        for (uint32_t i = 0; i < record->count; i++) is_met |= column_is(record->columns[i], all->list[r].left);
        guide->choices_met |= (uint64_t)is_met << r;
        if (is_met || record->columns[0].number == 0) roles->choices.list[roles->choices.count++] = all->list[r];
    }
}

enum status datalog_roles_find(struct datalog_guide *guide, const struct named_row *record, bool is_of_truths,
                               struct datalog_roles *ret_roles, struct blame *ret_blame) {
    enum column_role series[CSV_FIELDS_MAX];
    *ret_roles = (struct datalog_roles){.timing.times = guide->guide.times};
    for (uint32_t i = 0; i < record->count; i++) ret_roles->of[i] = DATALOG_OTHER;
    datalog_roles_take_given(guide, record, is_of_truths, ret_roles);
    datalog_roles_take_own_names(record, is_of_truths, ret_roles);
    TRY(datalog_roles_of_series(record, ret_roles->of, series, ret_blame));
    datalog_roles_take_of_series(record, series, is_of_truths, ret_roles);
    TRY(datalog_roles_settle_time(record, ret_roles, ret_blame));
    datalog_roles_take_choices(guide, record, ret_roles);
    return datalog_roles_take_zone(record, ret_roles, ret_blame);
}

/* Cells. */

static struct slice datalog_roles_level(struct slice topic, uint32_t level) {
    while (--level > 0) (void)scan_until(&topic, "/");
    return scan_before(topic, "/");
}

struct cell datalog_roles_cell(const struct datalog_roles *roles, const struct named_row *record,
                               enum datalog_role role, char room[DATALOG_JOINED_BYTES]) {
    struct cell cell = {.role = role <= DATALOG_KNOWN ? COLUMN_TIME : COLUMN_SUBJECT,
                        .line = record->line,
                        .value = slice_of_text("")};
    for (uint32_t i = 0; roles->has[role] && i < record->count; i++) {
        const bool is_level = role == DATALOG_ASSET && roles->asset_level > 0 && scan_is(record->names[i], "topic");
        if (roles->of[i] != role && !is_level) continue;
        if (cell.value.bytes == 0) cell.column = record->columns[i];
        cell.value =
            cell_join(cell.role, cell.value,
                      is_level ? datalog_roles_level(record->values[i], roles->asset_level) : record->values[i], room,
                      DATALOG_JOINED_BYTES);
    }
    return cell;
}

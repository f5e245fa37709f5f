/* The mirror (feeds/store/mirror.h). Its tables are defined in past.c. */
#include "feeds/store/mirror.h"

#include <stdio.h>
#include <sys/random.h>

#include "base/check.h"
#include "import/store/past_sql.h"
#include "subject/subject.h"

/* A version from further ahead is a mistake, and must not outrank the corrections that follow it. */
enum { MIRROR_AHEAD_S = 86400 };

/* The rows of the object ?1: its id, alone or before "#". */
#define MIRROR_OF_OBJECT " id >= ?1 AND id < ?1 || '$' AND object = ?1"
/* An id is noted too, in case the report leaves the subject. One that is unresolved stands for no subject. */
#define MIRROR_UNSETTLE                                                                                              \
    "INSERT OR IGNORE INTO unsettled SELECT scope, subject, iif(subject = about, '', id), 0 FROM said WHERE"

static uint64_t mirror_now_us(const struct import_mirror *mirror) { return (uint64_t)mirror->now_s * 1000000; }

static uint64_t mirror_version(const struct import_mirror *mirror, uint64_t version_us) {
    uint64_t now_us = mirror_now_us(mirror);
    return version_us > now_us + MIRROR_AHEAD_S * UINT64_C(1000000) ? now_us : version_us;
}

static void mirror_add_key(json_t *set, struct slice text) {
    char key[SUBJECT_BYTES_MAX + 1];
    (void)snprintf(key, sizeof key, "%.*s", (int)text.bytes, (const char *)text.data);
    MUST(json_object_set_new_nocheck(set, key, json_null()));
}

static bool mirror_is_doubted(const struct import_mirror *mirror, const struct reports *reports,
                              const struct report *report) {
    char key[SUBJECT_BYTES_MAX + 1];
    struct slice subject = reports_text(reports, report->subject);
    if (json_object_size(mirror->doubted) == 0) return false;
    (void)snprintf(key, sizeof key, "%.*s", (int)subject.bytes, (const char *)subject.data);
    return json_object_get(mirror->doubted, key) != NULL;
}

/* Things. */

static void mirror_unsettle_about(struct past *past, struct slice id) {
    PAST_RUN(past, MIRROR_UNSETTLE " about = ?1", PAST_TEXT(id));
}

/* Another scope may never be imported again, so what it has told about the thing is retracted now. */
static void mirror_leave_scopes(const struct import_mirror *mirror, struct slice id, bool is_all) {
    sqlite3_stmt *row =
        PAST_QUERY(mirror->past, "SELECT id, kind FROM said WHERE about = ?1 AND scope <> ?2 AND id <> ?1",
                   PAST_TEXT(id), PAST_NUMBER(mirror->scope));
    while (past_step(mirror->past, row))
        if (is_all || report_kind_leans((enum report_kind)past_number_at(row, 1)))
            mirror_add_key(mirror->leaving, past_text_at(row, 0));
}

static bool mirror_same_traits(struct report_traits a, struct report_traits b) {
    return a.is_benign == b.is_benign && a.marking == b.marking && a.fate == b.fate && a.until_us == b.until_us;
}

/* Only a dated description moves reports: an attribute's number may mean something else in each file. */
static enum status mirror_merge_thing(const struct import_mirror *mirror, struct reports *reports,
                                      struct report_subject *row) {
    struct past_thing old = {0};
    struct slice id = reports_text(reports, row->id);
    struct slice subject = reports_text(reports, row->subject);
    bool is_known = past_thing(mirror->past, id, &old);
    if (old.version_us > row->version_us) {
        row->version_us = old.version_us;
        row->traits = old.traits;
        return reports_keep(reports, slice_of_text(old.subject), &row->subject);
    }
    bool moves = !is_known || (row->version_us > 0 && !slice_equal(subject, slice_of_text(old.subject)));
    bool is_changed = moves || !mirror_same_traits(old.traits, row->traits);
    if (is_changed || old.version_us != row->version_us || row->version_us == 0)
        past_set_thing(mirror->past, id, subject, row->traits, mirror_version(mirror, row->version_us));
    if (!is_changed ||
        !past_step(mirror->past, PAST_QUERY(mirror->past, "SELECT 1 FROM said WHERE about = ?1", PAST_TEXT(id))))
        return STATUS_OK;
    mirror_unsettle_about(mirror->past, id);
    if (moves) {
        PAST_RUN(mirror->past, "UPDATE said SET subject = ?2 WHERE about = ?1", PAST_TEXT(id), PAST_TEXT(subject));
        mirror_unsettle_about(mirror->past, id);
    }
    bool means_else = is_known && (moves || old.traits.is_benign != row->traits.is_benign);
    bool has_ended = row->traits.until_us > 0 && row->traits.until_us < mirror_now_us(mirror);
    if (means_else || has_ended || row->traits.fate != FATE_STANDS) mirror_leave_scopes(mirror, id, means_else);
    return STATUS_OK;
}

/* Publications whose time has run out since they were read. */
static void mirror_expire(const struct import_mirror *mirror) {
    struct past_value scope = PAST_NUMBER(mirror->scope), now = PAST_NUMBER(mirror_now_us(mirror));
    sqlite3_stmt *row = PAST_QUERY(mirror->past, "SELECT id FROM said WHERE scope = ?1 AND due < ?2", scope, now);
    while (past_step(mirror->past, row)) {
        mirror_unsettle_about(mirror->past, past_text_at(row, 0));
        mirror_leave_scopes(mirror, past_text_at(row, 0), false);
    }
    PAST_RUN(mirror->past, "UPDATE said SET due = NULL WHERE scope = ?1 AND due < ?2", scope, now);
}

void mirror_vanish(struct past *past, struct slice id) {
    PAST_RUN(past, "UPDATE said SET withdrawn = 1 WHERE id = ?1", PAST_TEXT(id));
    PAST_RUN(past, MIRROR_UNSETTLE " id = ?1", PAST_TEXT(id));
    PAST_RUN(past, "UPDATE fate SET fate = ?2 WHERE id = ?1", PAST_TEXT(id), PAST_NUMBER(FATE_VANISHED));
    mirror_unsettle_about(past, id);
}

/* Reports. */

/* Makes way for the version that the report belongs to, unless a newer one is known. Of equal versions, the one that
 * comes last stands, since not every source dates every change. */
static bool mirror_admit(const struct import_mirror *mirror, const struct reports *reports,
                         const struct report *report) {
    struct past *past = mirror->past;
    struct past_value object = PAST_TEXT(reports_text(reports, report->object)), scope = PAST_NUMBER(mirror->scope);
    struct past_value version = PAST_NUMBER(mirror_version(mirror, report->version_us));
    sqlite3_stmt *row = PAST_QUERY(
        past, "SELECT count(*), max(version), max(scope <> ?2) FROM said WHERE" MIRROR_OF_OBJECT, object, scope);
    if (!past_step(past, row) || past_number_at(row, 0) == 0) return true;
    if (past_number_at(row, 1) > report->version_us) return false;
    if (past_number_at(row, 2) > 0)
        PAST_RUN(past,
                 "DELETE FROM said WHERE" MIRROR_OF_OBJECT " AND scope <> ?2 AND (version < ?3 OR"
                 " (id = ?1 AND (kind, withdrawn, about) <> (?4, ?5, ?6)))",
                 object, scope, version, PAST_NUMBER(report->kind), PAST_NUMBER(report->is_withdrawn),
                 PAST_TEXT(reports_text(reports, report->about)));
    PAST_RUN(past, MIRROR_UNSETTLE MIRROR_OF_OBJECT " AND scope = ?2", object, scope);
    PAST_RUN(past,
             "UPDATE said SET withdrawn = 1, version = ?3 WHERE" MIRROR_OF_OBJECT " AND scope = ?2 AND id <> ?1",
             object, scope, version);
    return true;
}

/* As reports_order will resolve it. */
static struct slice mirror_subject_of(const struct import_mirror *mirror, const struct reports *reports,
                                      const struct report *report, struct past_thing *room) {
    struct slice about = reports_text(reports, report->about);
    const struct report_subject *found = reports_find_subject(reports, about);
    if (found != NULL && (report->subject.bytes == 0 || found->version_us > 0))
        return reports_text(reports, found->subject);
    if (report->subject.bytes > 0) return reports_text(reports, report->subject);
    return past_thing(mirror->past, about, room) ? slice_of_text(room->subject) : about;
}

/* These take the values of mirror_bind. */
static const char mirror_replace[] =
    "REPLACE INTO said VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17, ?18,"
    " iif(?15 >= ?19, ?15, NULL))";
/* A row if the report is unchanged. It says whether only this scope has the report, and has told it where it belongs, and
 * not so long ago that it needs renewing. Outside topics, only a question with a lifetime is known to stand. */
static const char mirror_compare[] =
    "SELECT NOT EXISTS (SELECT 1 FROM said WHERE id = ?1 AND scope <> ?14) AND EXISTS (SELECT 1 FROM report r WHERE"
    " id = ?1 AND told AND again > ?19 / 1000000 AND (?20 >= 0 OR again < 1 << 62) AND"
    " coalesce((SELECT height FROM compared WHERE question = r.question), -1) = ?20)"
    " FROM said WHERE id = ?1 AND scope = ?14 AND"
    " (about, subject, source, kind, count, confidence, at, version, marking, summary, withdrawn, until) ="
    " (?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?15) AND (due IS NULL OR due >= ?19)";

static uint64_t mirror_kept_s(const struct import_mirror *mirror) {
    return (uint64_t)(mirror->lifetime_s > 0 ? mirror->now_s + mirror->lifetime_s : PAST_NEVER);
}

static sqlite3_stmt *mirror_bind(const struct import_mirror *mirror, const struct reports *reports,
                                 const struct report *report, struct slice subject, const char *sql) {
    const struct past_value values[] = {PAST_TEXT(reports_text(reports, report->id)),
                                        PAST_TEXT(reports_text(reports, report->object)),
                                        PAST_TEXT(reports_text(reports, report->about)),
                                        PAST_TEXT(subject),
                                        PAST_TEXT(reports_text(reports, report->source)),
                                        PAST_NUMBER(report->kind),
                                        PAST_NUMBER(report->count),
                                        PAST_NUMBER(report->confidence),
                                        PAST_NUMBER(report->at_us),
                                        PAST_NUMBER(mirror_version(mirror, report->version_us)),
                                        PAST_NUMBER(report->marking),
                                        PAST_NUMBER(report->is_summary),
                                        PAST_NUMBER(report->is_withdrawn),
                                        PAST_NUMBER(mirror->scope),
                                        PAST_NUMBER(report->until_us),
                                        PAST_NUMBER(reports->widest),
                                        PAST_NUMBER(mirror->turn),
                                        PAST_NUMBER(mirror_kept_s(mirror)),
                                        PAST_NUMBER(mirror_now_us(mirror)),
                                        PAST_NUMBER(mirror->topic_height)};
    return past_bind(mirror->past, sql, values, sizeof values / sizeof values[0] - (sql == mirror_replace));
}

static void mirror_unsettle(const struct import_mirror *mirror, struct slice subject) {
    PAST_RUN(mirror->past, "INSERT OR IGNORE INTO unsettled VALUES (?1, ?2, '', 0)", PAST_NUMBER(mirror->scope),
             PAST_TEXT(subject));
}

/* Marks an unchanged report as one of this import's, so that it is not recalled as well. */
static void mirror_touch(const struct import_mirror *mirror, struct slice id) {
    PAST_RUN(mirror->past, "UPDATE said SET turn = ?3, kept = ?4 WHERE id = ?1 AND scope = ?2", PAST_TEXT(id),
             PAST_NUMBER(mirror->scope), PAST_NUMBER(mirror->turn), PAST_NUMBER(mirror_kept_s(mirror)));
}

/* The reports of one object are adjacent. Most are unchanged, which one statement shows unless there may be several. For
 * those that the group holds, nothing is written. */
static void mirror_merge_reports(const struct import_mirror *mirror, struct reports *reports) {
    uint32_t kept = 0;
    struct slice object = slice_of_text("");
    bool is_admitted = false;
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        struct past_thing room;
        struct slice id = reports_text(reports, report->id),
                     subject = mirror_subject_of(mirror, reports, report, &room);
        sqlite3_stmt *row = mirror_bind(mirror, reports, report, subject, mirror_compare);
        bool is_unchanged = report_kind_channel(report->kind) != CHANNEL_OPINION && past_step(mirror->past, row);
        report->is_held = is_unchanged && past_number_at(row, 0) != 0;
        if (is_unchanged && !report->is_held) mirror_touch(mirror, id);
        if (!slice_equal(object, reports_text(reports, report->object)))
            is_admitted = is_unchanged || mirror_admit(mirror, reports, report);
        object = reports_text(reports, report->object);
        served_note(mirror->past, &mirror->place, id, mirror->now_s);
        reports->superseded += !is_admitted && report_is_counted(report);
        if (!is_admitted) continue;
        if (!is_unchanged)
            (void)past_step(mirror->past, mirror_bind(mirror, reports, report, subject, mirror_replace));
        if (!report->is_held) mirror_unsettle(mirror, subject);
        reports->list[kept++] = *report;
    }
    reports->count = kept;
}

/* A change to one report may change what the others on its subject weigh. */
static void mirror_wake_neighbours(const struct import_mirror *mirror, struct reports *reports) {
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        struct past_thing room;
        if (!report->is_held) continue;
        report->is_held = !past_step(
            mirror->past,
            PAST_QUERY(mirror->past, "SELECT 1 FROM unsettled WHERE scope = ?1 AND subject = ?2",
                       PAST_NUMBER(mirror->scope), PAST_TEXT(mirror_subject_of(mirror, reports, report, &room))));
        if (!report->is_held) mirror_touch(mirror, reports_text(reports, report->id));
    }
}

/* Recalling. */

/* What no import can have written comes from a damaged file, and is no evidence. */
static enum status mirror_recall_row(struct reports *reports, sqlite3_stmt *row) {
    struct report report = {.kind = (enum report_kind)(past_number_at(row, 5) % REPORT_KINDS_COUNT),
                            .count = past_number_at(row, 6),
                            .confidence = (uint32_t)past_number_at(row, 7),
                            .at_us = past_number_at(row, 8),
                            .version_us = past_number_at(row, 9),
                            .marking = past_marking(past_number_at(row, 10)),
                            .is_summary = past_number_at(row, 11) != 0,
                            .is_withdrawn = past_number_at(row, 12) != 0,
                            .until_us = past_number_at(row, 14),
                            .is_recalled = true};
    if (report.count == 0 || report.count > REPORT_COUNT_MAX || report.confidence > CONFIDENCE_FULL ||
        past_text_at(row, 3).bytes > SUBJECT_BYTES_MAX)
        return STATUS_OK;
    TRY(reports_keep(reports, past_text_at(row, 0), &report.id));
    TRY(reports_keep(reports, past_text_at(row, 1), &report.object));
    TRY(reports_keep(reports, past_text_at(row, 2), &report.about));
    TRY(reports_keep(reports, past_text_at(row, 4), &report.source));
    if (!slice_equal(past_text_at(row, 2), past_text_at(row, 3)))
        TRY(reports_keep(reports, past_text_at(row, 3), &report.subject));
    return reports_add(reports, &report);
}

static struct report mirror_trace(struct report_text id, struct report_text subject) {
    return (struct report){
        .id = id, .subject = subject, .count = 1, .is_withdrawn = true, .is_recalled = true, .is_moved = true};
}

static enum status mirror_recall_moved(const struct import_mirror *mirror, struct reports *reports) {
    sqlite3_stmt *row = PAST_QUERY(mirror->past,
                                   "SELECT id, subject FROM unsettled u WHERE scope = ?1 AND id <> '' AND NOT EXISTS"
                                   " (SELECT 1 FROM said WHERE id = u.id AND scope = ?1 AND subject = u.subject)",
                                   PAST_NUMBER(mirror->scope));
    while (past_step(mirror->past, row)) {
        struct report_text id, subject;
        TRY(reports_keep(reports, past_text_at(row, 0), &id));
        TRY(reports_keep(reports, past_text_at(row, 1), &subject));
        struct report report = mirror_trace(id, subject);
        TRY(reports_add(reports, &report));
    }
    return STATUS_OK;
}

static enum status mirror_recall(void *context, struct reports *reports) {
    const struct import_mirror *mirror = context;
    struct past *past = mirror->past;
    for (uint32_t i = 0; i < reports->subjects_count; i++)
        TRY(mirror_merge_thing(mirror, reports, &reports->subjects[i]));
    mirror_merge_reports(mirror, reports);
    mirror_expire(mirror);
    mirror_wake_neighbours(mirror, reports);
    sqlite3_stmt *row = PAST_QUERY(past,
                                   "SELECT * FROM said WHERE scope = ?1 AND turn <> ?2 AND subject IN"
                                   " (SELECT subject FROM unsettled WHERE scope = ?1)",
                                   PAST_NUMBER(mirror->scope), PAST_NUMBER(mirror->turn));
    while (past_step(past, row)) TRY(mirror_recall_row(reports, row));
    row = PAST_QUERY(past, "SELECT subject FROM unsettled WHERE scope = ?1 AND doubted", PAST_NUMBER(mirror->scope));
    while (past_step(past, row)) mirror_add_key(mirror->doubted, past_text_at(row, 0));
    return mirror_recall_moved(mirror, reports);
}

static bool mirror_explain(void *context, struct slice id, char *ret_subject, struct report_traits *ret_traits) {
    return past_explain(((const struct import_mirror *)context)->past, id, ret_subject, ret_traits);
}

/* It stays if some import has chosen to share that much of it. If an import died, only the group knows whether it was
 * sent, so it is looked for on its subject. */
static bool mirror_withhold(void *context, const struct reports *reports, struct report *report) {
    const struct import_mirror *mirror = context;
    struct slice id = reports_text(reports, report->id);
    sqlite3_stmt *row = PAST_QUERY(mirror->past, "SELECT 1 FROM said WHERE id = ?1 AND widest >= ?2", PAST_TEXT(id),
                                   PAST_NUMBER(report->marking));
    if (!report->is_withdrawn && past_step(mirror->past, row)) return false;
    mirror_add_key(mirror->leaving, id);
    if (report->is_unexplained || !mirror_is_doubted(mirror, reports, report)) return false;
    *report = mirror_trace(report->id, report->subject);
    return true;
}

void mirror_attach(struct import_mirror *mirror, struct reports *reports) {
    MUST(getentropy(&mirror->turn, sizeof mirror->turn));
    mirror->leaving = json_object();
    mirror->doubted = json_object();
    reports->explain = mirror_explain;
    reports->recall = mirror_recall;
    reports->withhold = mirror_withhold;
    reports->explain_context = mirror;
}

void mirror_free(struct import_mirror *mirror) {
    json_decref(mirror->leaving);
    json_decref(mirror->doubted);
}

/* Settling. */

void mirror_pass_doubts(const struct import_mirror *mirror, struct reports *reports) {
    for (uint32_t i = 0; i < reports->count; i++)
        reports->list[i].is_doubted = mirror_is_doubted(mirror, reports, &reports->list[i]);
}

void mirror_expect_changes(const struct import_mirror *mirror) {
    PAST_RUN(mirror->past, "UPDATE unsettled SET doubted = 1 WHERE scope = ?1", PAST_NUMBER(mirror->scope));
    past_keep_so_far(mirror->past);
}

void mirror_settle(const struct import_mirror *mirror) {
    PAST_RUN(mirror->past, "DELETE FROM unsettled WHERE scope = ?1", PAST_NUMBER(mirror->scope));
}

bool mirror_has_work(struct past *past, uint64_t scope, int64_t now_s) {
    return past_step(past, PAST_QUERY(past,
                                      "SELECT 1 FROM unsettled WHERE scope = ?1 UNION ALL"
                                      " SELECT 1 FROM said WHERE scope = ?1 AND due < ?2 LIMIT 1",
                                      PAST_NUMBER(scope), PAST_NUMBER(now_s * 1000000)));
}

/* The first step of a proposal: the roles that the user, the format or their names give to columns (reader/evidence/evidence_row.h). */
#include "reader/evidence/evidence_row.h"

#include "reader/guess/layout.h"
#include "text/scan.h"
#include "text/words.h"

enum row_condition {
    WHEN_ALWAYS,
    WHEN_QUESTION, /* and no topic */
    WHEN_BELIEF,   /* unless readings are wanted */
    WHEN_UNNAMED,  /* the same, and no observation says what is judged */
    WHEN_JURY,
    /* The next three only in a row that has no amount so far. */
    WHEN_LACKING,
    WHEN_LACKING_BELIEF,
    WHEN_LACKING_READING,
    WHEN_VOTE,
    WHEN_READING,
};

/* In this order. */
static const struct {
    const char *names;
    enum column_role role;
    enum row_condition when;
} row_names[] = {
    {"question", COLUMN_QUESTION, WHEN_QUESTION},
    {"observation", COLUMN_OBSERVATION, WHEN_QUESTION},
    {"llr", COLUMN_LLR, WHEN_ALWAYS},
    {"loglik", COLUMN_LOGLIK, WHEN_ALWAYS},
    {"probability", COLUMN_PROBABILITY, WHEN_BELIEF},
    {"vote|verdict", COLUMN_VOTE, WHEN_BELIEF},
    {"value", COLUMN_VOTE, WHEN_JURY},
    {"value|reading|measurement", COLUMN_VALUE, WHEN_LACKING},
    {"decision|judgement|judgment", COLUMN_VOTE, WHEN_LACKING_BELIEF},
    {"state", COLUMN_VALUE, WHEN_LACKING_READING},
    {"content", COLUMN_CONTENT, WHEN_QUESTION},
    {"content base64", COLUMN_CONTENT_BASE64, WHEN_QUESTION},
    {"observed at|timestamp|date time|time|date", COLUMN_TIME, WHEN_ALWAYS},
    {"last changed|last updated|last seen|ts", COLUMN_TIME, WHEN_READING},
    {"sensor|station|device|judge|rater|reviewer|annotator|worker|grader|juror|agent|member|model|source",
     COLUMN_SOURCE, WHEN_ALWAYS},
    {"confidence", COLUMN_CONFIDENCE, WHEN_VOTE},
    {"unit|units|unit of measurement|attributes unit of measurement|tags unit|tags units|fields unit|uom",
     COLUMN_UNIT, WHEN_READING},
    {"subject|quantity|entity id|parameter|variable|metric|measurement|topic", COLUMN_SUBJECT, WHEN_READING},
    {"truth|ground truth|gold|gold label|true label|known answer|correct answer", COLUMN_TRUTH, WHEN_BELIEF},
    {"subject|commit|item|item id|task|task id|sample id|test|test id|case|case id|observation|id|question id|question",
     COLUMN_SUBJECT, WHEN_UNNAMED},
};
enum { ROW_NAMES = sizeof row_names / sizeof row_names[0] };

bool row_knows(const struct guide *guide, struct slice name) {
    enum column_role role;
    if (words_are(name, "label|choice")) return true;
    for (size_t i = 0; i < ROW_NAMES; i++)
        if (words_are(name, row_names[i].names)) return true;
    return !scan_only(name, SCAN_DIGITS) && guide_role(guide, (struct column){name, 0}, &role);
}

static bool row_wants(const struct evidence_row *row, size_t entry, enum row_kind kind, bool is_topic) {
    bool is_lacking = !row_has_amount(row), is_reading = kind == EVIDENCE_READINGS || row->has[COLUMN_VALUE];
    if (row->has[row_names[entry].role]) return false;
    switch (row_names[entry].when) {
    case WHEN_QUESTION: return !is_topic;
    case WHEN_BELIEF: return !is_reading;
    case WHEN_UNNAMED: return !is_reading && !row->has[COLUMN_OBSERVATION];
    case WHEN_JURY: return is_lacking && is_topic && kind == EVIDENCE_VOTES;
    case WHEN_LACKING: return is_lacking;
    case WHEN_LACKING_BELIEF: return is_lacking && !is_reading;
    case WHEN_LACKING_READING: return is_lacking && is_reading && row->record->form == NULL;
    case WHEN_VOTE: return row->has[COLUMN_VOTE];
    case WHEN_READING: return is_reading;
    default: return true;
    }
}

/* The earlier name wins, except that "date" and "time" belong together. */
static enum status row_find_named(struct evidence_row *row, size_t entry, const bool *is_given,
                                  struct blame *ret_blame) {
    const struct named_row *record = row->record;
    int best_rank = -1;
    uint32_t best = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->names[i];
        int rank = is_given[i] || row->roles[i] != COLUMN_REMARK ? -1 : words_rank(name, row_names[entry].names);
        if (rank >= 0 && rank == best_rank)
            return blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "column \"%.*s\" appears twice",
                              (int)name.bytes, (const char *)name.data);
        if (rank < 0 || (best_rank >= 0 && rank > best_rank)) continue;
        best_rank = rank;
        best = i;
    }
    if (best_rank < 0) return STATUS_OK;
    row->has[row->roles[best] = row_names[entry].role] = true;
    for (uint32_t i = 0; i < record->count && words_are(record->names[best], "time"); i++)
        if (!is_given[i] && words_are(record->names[i], "date")) row->roles[i] = COLUMN_TIME;
    return STATUS_OK;
}

/* A role that the user gives to one column is taken from the others. */
static bool row_take_given(struct evidence_row *row, const struct guide *guide, uint32_t i) {
    const struct named_row *record = row->record;
    enum column_role role = guide_assigns(guide, record->roles[i]) ? COLUMN_REMARK : record->roles[i];
    bool is_given = guide_role(guide, record->columns[i], &role);
    row->roles[i] = role;
    row->has[role] |= is_given || role != COLUMN_REMARK;
    row->is_spread[i] = false;
    if (is_given && (role == COLUMN_VOTE || role == COLUMN_VALUE) && !row_knows(NULL, record->names[i]) &&
        record->roles[i] != role)
        row_spread(row, i, role);
    return is_given || record->roles[i] != COLUMN_REMARK;
}

enum status row_find_roles(struct evidence_row *row, const struct upload_reading *reading, enum row_kind kind,
                           struct blame *ret_blame) {
    const struct guide *guide = reading->guide;
    const bool is_topic = reading->topic != NULL;
    const struct named_row *record = row->record;
    bool *is_given = row->is_given;
    memset(row->has, 0, sizeof row->has);
    row->spreads = 0;
    for (uint32_t i = 0; i < record->count; i++) is_given[i] = row_take_given(row, guide, i);
    if (is_topic && kind == EVIDENCE_VOTES) exports_give_roles(row, reading);
    /* A message without the chosen field has no other in its place. */
    row->has[COLUMN_VALUE] |= guide_assigns(guide, COLUMN_VALUE);
    for (size_t entry = 0; entry < ROW_NAMES; entry++)
        if (row_wants(row, entry, kind, is_topic)) TRY(row_find_named(row, entry, is_given, ret_blame));
    for (uint32_t i = 0; i < record->count; i++)
        if (!is_given[i] && row->roles[i] == COLUMN_REMARK)
            row->has[row->roles[i] = meaning_role_in_log(record->names[i])] = true;
    return STATUS_OK;
}

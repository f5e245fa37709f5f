/* Columns get their first roles by their headings, as in a sensor's log, before any value is seen. But in a table of predictions,
 * "status" may be the label, "value" a feature and "device" the processor. Here such a role is only a claim, which a column keeps if
 * predictions have that role and its values bear it out (reader/guess/layout.h). */
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"
#include "text/scan.h"
#include "text/words.h"

struct roles_found {
    bool has_labels, has_scores; /* in columns that claim nothing */
    bool has_distinct_ids, has_replies;
};

static struct roles_found roles_look(const struct evidence_row *row) {
    struct roles_found found = {0};
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        found.has_replies |=
            words_are(column->column.name, "response status code|response body id|result message id");
        if (row->has[COLUMN_SUBJECT] ? row->roles[i] == COLUMN_SUBJECT
                                     : column->kind >= HEADING_ID && column->kind < HEADING_INDEX)
            found.has_distinct_ids |= column->counted == column->words.count;
        if (!layout_is_open(row, i)) continue;
        found.has_labels |= column->kind == HEADING_PREDICTION || column->kind == HEADING_MODEL ||
                            (column->kind <= HEADING_LABEL &&
                             survey_spelling_of(column, row->terms.hypotheses) >=
                                 (column->kind == HEADING_LABEL ? SPELLED_AS_TRUTHS : SPELLED_IN_WORDS));
        found.has_scores |=
            column->fractions > 0 &&
            vote_find_class(row->terms.hypotheses, NULL, heading_of_class(column->name).word) != PLAIN_NO_VOTE;
    }
    return found;
}

/* Where each case comes once, a changing "source" is that of the case. */
static bool roles_names_judges(const struct survey_column *column, const struct upload_reading *reading,
                               struct roles_found found) {
    if (reading->topic == NULL || !found.has_distinct_ids) return true;
    if (column->words.count > 1) return !words_are(column->name, "sensor|station|device|source|member|agent");
    return !reading->wants_scores || !words_are(column->name, "device");
}

static bool roles_is_borne_out(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i,
                               struct roles_found found) {
    const struct survey_column *column = row->surveyed[i];
    bool has_others = found.has_labels || found.has_scores,
         is_worded = survey_has_hypotheses(column, row->terms.hypotheses);
    bool is_the_label = is_worded && !has_others && !row->has[COLUMN_VOTE];
    switch (row->roles[i]) {
    case COLUMN_STATUS:
    case COLUMN_ERROR:
        return !is_the_label && column->fractions == 0 &&
               (is_worded || !words_are(column->name, "quality|health|sensor status|fault"));
    case COLUMN_SOURCE: return !is_the_label && (is_worded || roles_names_judges(column, reading, found));
    case COLUMN_TIME: return !is_the_label;
    case COLUMN_VALUE: return !is_worded && !has_others;
    default: return true;
    }
}

enum status layout_review_roles(struct evidence_row *row, const struct upload_reading *reading,
                                struct blame *ret_blame) {
    const struct roles_found found = roles_look(row);
    bool is_log = false; /* of a judge's calls, which is much like a sensor's */
    uint32_t id = LAYOUT_NONE;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (row->roles[i] == COLUMN_SUBJECT && !row->is_given[i] && scan_is(column->name, "id")) id = i;
        if (row->roles[i] != COLUMN_VOTE || row->is_given[i]) continue;
        if (words_are(column->name, "value") && (found.has_labels || found.has_scores) &&
            !survey_has_hypotheses(column, row->terms.hypotheses))
            return layout_refuse(
                row, i, "may hold the votes, like another; name them with --column vote=NAME, or leave it out with",
                COLUMN_IGNORE, ret_blame);
        is_log = !reading->wants_scores;
    }
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (!is_log && !row->is_given[i] && !roles_is_borne_out(row, reading, i, found))
            row->roles[i] = COLUMN_REMARK;
        /* In a batch of chat completions, the id is the provider's, and is new in each run. */
        if (found.has_replies && id != LAYOUT_NONE && layout_is_open(row, i) &&
            scan_is(row->record->names[i], "custom_id")) {
            row->roles[id] = COLUMN_IGNORE;
            row->roles[i] = COLUMN_SUBJECT;
        }
    }
    layout_recount(row);
    return STATUS_OK;
}

/* A jury's tables have up to millions of rows, so a row becomes a prediction without any JSON, and as a rule without allocating. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/proposal.h"
#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"
#include "text/plain.h"
#include "text/scan.h"

enum { JURY_NAME_BYTES_MAX = 16384 };

/* The subject, a NUL and the judge, which together are what a vote is remembered by. */
struct jury_names {
    size_t bytes;
    uint8_t text[2 * JURY_NAME_BYTES_MAX + 1];
};

static enum status jury_add_name(const struct row_work *work, struct cell cell, struct jury_names *names,
                                 struct slice *ret_name) {
    char *plain = NULL;
    bool is_ascii = true;
    struct slice name = cell.value;
    for (size_t i = 0; i < name.bytes; i++) is_ascii &= name.data[i] >= ' ' && name.data[i] <= '~';
    if (!is_ascii) TRY(row_check_text(work, &cell));
    if (!is_ascii && !work->reading->wants_scores)
        name.data = (const uint8_t *)(plain = plain_text(cell.value, &name.bytes));
    bool fits = name.bytes <= JURY_NAME_BYTES_MAX;
    if (fits && name.bytes > 0) memcpy(names->text + names->bytes, name.data, name.bytes);
    free(plain);
    if (!fits) return advice_refuse(work->blame, &cell, STATUS_TOO_LARGE, "is too long for a name");
    *ret_name = slice_of(names->text + names->bytes, name.bytes);
    names->bytes += name.bytes;
    return STATUS_OK;
}

/* Where judges are compared and nothing names the subjects, a row's place will do. */
static enum status jury_take_names(struct row_work *work, struct jury_names *names, struct prediction *prediction) {
    const struct evidence_row *row = work->row;
    char place[32];
    if (work->reading->subject != NULL) TRY(row_check_subject(work));
    struct cell cell = row_name(work, COLUMN_SUBJECT);
    if (work->reading->subject != NULL) cell.value = scan_trim(slice_of_text(work->reading->subject));
    prediction->is_numbered = cell.value.bytes == 0 && row_is_compared(work->reading) && !row->has[COLUMN_SUBJECT] &&
                              !row->has[COLUMN_SOURCE];
    if (prediction->is_numbered)
        cell.value = slice_of(place, (size_t)snprintf(place, sizeof place, "row %" PRIu64, row->number));
    names->bytes = 0;
    TRY(jury_add_name(work, cell, names, &prediction->subject));
    if (names->bytes == 0) return row_refuse_nameless(work);
    names->text[names->bytes++] = '\0';
    prediction->judge = slice_of_text("");
    if (!row->has[COLUMN_SOURCE] && (work->spread == LAYOUT_NONE || row_judge(row, work->spread).bytes == 0) &&
        row->spreads <= 1)
        return STATUS_OK;
    TRY(jury_add_name(work, row_name(work, COLUMN_SOURCE), names, &prediction->judge));
    return row->has[COLUMN_SOURCE] || row->spreads > 1 ? row_check_source(work, (const char *)names->text)
                                                       : STATUS_OK;
}

/* The digest of the judge's earlier row on this subject, or 0. */
static uint32_t jury_recall(const struct row_work *work, const struct jury_names *names,
                            const struct prediction *prediction) {
    if (work->reading->short_path != NULL)
        return work->reading->short_path->recall(work->reading->context, prediction);
    struct dictionary_entry *entry;
    struct slice key = slice_of(names->text, names->bytes);
    dictionary_enter(&work->row->memory->votes, &key, 1, &entry);
    const uint32_t earlier = entry->value;
    if (earlier == 0) entry->value = prediction->digest;
    return earlier;
}

/* STATUS_DUPLICATE: it repeats the judge's row. */
static enum status jury_check_repeat(struct row_work *work, const struct jury_names *names,
                                     struct prediction *prediction) {
    prediction->digest = prediction_digest(prediction, work->row->layout.count);
    const uint32_t earlier = jury_recall(work, names, prediction);
    if (earlier == 0) return STATUS_OK;
    if (earlier == prediction->digest) return STATUS_DUPLICATE;
    struct cell cell = row_cell(work, COLUMN_SUBJECT);
    cell.value = prediction->subject;
    (void)advice_refuse(
        work->blame, &cell, STATUS_CONFLICT,
        "has a second, different vote of one judge; name what tells them apart, with --column source=NAME or more than one --column subject=NAME");
    for (uint32_t i = 0; i < work->row->record->count && work->row->has[COLUMN_SUBJECT]; i++) {
        if (work->row->roles[i] != COLUMN_REMARK || work->row->surveyed[i]->kind < HEADING_ID) continue;
        advice_add(work->blame, ", as in ");
        /* Workers are few, and come again and again. As subjects, they would make each vote a case. */
        const struct survey_column *ids = work->row->surveyed[i];
        if (!work->row->has[COLUMN_SOURCE] && row_is_compared(work->reading) && ids->counted > 2 * ids->words.count) {
            advice_column(work->blame, COLUMN_SOURCE, work->row->record->columns[i]);
            advice_add(work->blame, " for a judge, or ");
        }
        advice_column(work->blame, COLUMN_SUBJECT, cell.column);
        advice_add(work->blame, " ");
        advice_column(work->blame, COLUMN_SUBJECT, work->row->record->columns[i]);
        break;
    }
    return STATUS_CONFLICT;
}

/* "none" or "error" may be a class. Its cases would be left out of the known ones, and a model's mistakes on them too. */
enum status row_check_unanswered(const struct row_work *work, uint32_t column) {
    const struct named_row *record = work->row->record;
    if (column == LAYOUT_NONE || record->form != NULL || work->row->layout.is_exact) return STATUS_OK;
    struct cell cell = {record->columns[column], COLUMN_TRUTH, record->line, scan_trim(record->values[column])};
    if (cell.value.bytes == 0 || guide_map_rest(work->reading->guide, cell.column).bytes > 0 ||
        scan_is(vote_map(work->reading->guide, cell.column, cell.value), "skip abstain pending na n/a nan null ? -"))
        return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_BAD_VALUE,
                        "may be a class that the hypotheses lack; if the answer is not known, add ");
    advice_map(work->blame, cell.column, cell.value, "skip");
    return STATUS_BAD_VALUE;
}

static enum status jury_take_truth(const struct row_work *work, struct prediction *prediction) {
    const struct evidence_row *row = work->row;
    uint32_t column = row->layout.places[COLUMN_TRUTH];
    if (work->reading->predict != NULL && column != LAYOUT_NONE) {
        enum status status = row_read_label(work, column, &prediction->truth);
        if (!row->layout.skips_odd_truths || work->reading->wants_scores) TRY(status);
    }
    if (prediction->truth != PLAIN_NO_VOTE) return STATUS_OK;
    /* Where a model's table lacks the truth, its own guess is no known answer. */
    if (work->reading->wants_answers && (column == LAYOUT_NONE || row->record->form != NULL)) {
        prediction->truth = prediction->vote;
        column = row->layout.places[COLUMN_VOTE];
    }
    return work->reading->wants_scores && prediction->truth == PLAIN_NO_VOTE ? row_check_unanswered(work, column)
                                                                             : STATUS_OK;
}

/* Verdicts that came back as their own answers would make a spotless record (publish/case_table.h). */
static bool jury_is_verdict(const struct evidence_row *row, uint32_t column) {
    return column > 0 && scan_is(row->record->names[column], "outcome") &&
           scan_is(row->record->names[column - 1], "status") &&
           scan_is(row->record->values[column - 1], "decided undecided");
}

/* Under the hypotheses "ok" and "fault", a flag's 1 could be either. So only its own name, or a rule, makes a flag a hypothesis. */
static enum status jury_check_flag(const struct row_work *work, uint32_t column, uint32_t truth) {
    const struct guide *guide = work->reading->guide;
    const struct cell cell = row_cell_at(work, column);
    const int flag = meaning_truth(cell.value);
    if (flag < 0 || truth == PLAIN_NO_VOTE || meaning_truth(work->row->layout.names[truth]) == flag ||
        guide_map(guide, cell.column, cell.value).data != cell.value.data ||
        vote_mapped(work->row->terms.hypotheses, guide, cell.column) != PLAIN_NO_VOTE)
        return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                        "is no hypothesis; say what 1 and true stand for, with ");
    advice_map(work->blame, (struct column){0}, slice_of_text("1"), "HYPOTHESIS");
    return STATUS_CONFLICT;
}

/* A checker's answer need not be a class, so its receiver gets the word too. */
static enum status jury_put_written(struct row_work *work, struct prediction *prediction, struct upload *upload) {
    const struct evidence_row *row = work->row;
    const uint32_t column = row_answer_column(row);
    if (column == LAYOUT_NONE || (row->roles[column] != COLUMN_TRUTH && row->spreads > 1))
        return blame_line(work->blame, prediction->line, STATUS_MISSING,
                          "no one column has the answers; name it with --column truth=NAME");
    if (work->reading->is_tracked && jury_is_verdict(row, column) &&
        !guide_assigns(work->reading->guide, COLUMN_TRUTH))
        return blame_line(work->blame, prediction->line, STATUS_CONFLICT,
                          "this is a table of verdicts, which can't answer themselves; add a column \"truth\"");
    const enum status status = row_read_label(work, column, &prediction->truth);
    if (row->layout.is_exact) TRY(status);
    if (status != STATUS_OK) prediction->truth = PLAIN_NO_VOTE;
    if (work->reading->is_tracked) TRY(jury_check_flag(work, column, prediction->truth));
    prediction->written_truth = scan_trim(row->record->values[column]);
    if (work->reading->is_tracked)
        prediction->written_truth =
            guide_map(work->reading->guide, row->record->columns[column], prediction->written_truth);
    layouts_note_vote(row, work->reading, prediction);
    (void)names_add(&work->reading->checked_column, row->record->columns[column].name);
    return work->reading->predict(work->reading->context, prediction, upload, work->blame);
}

static enum status jury_put_checked(struct row_work *work, struct jury_names *names, struct row_vote *vote,
                                    struct upload *upload) {
    const struct evidence_row *row = work->row;
    struct prediction *prediction = &vote->prediction;
    const uint32_t column = row_answer_column(row);
    TRY(jury_take_names(work, names, prediction));
    if (work->reading->is_tracked) return jury_put_written(work, prediction, upload);
    /* A sample marks some subjects with an apostrophe, which other tools keep. */
    struct slice bare = prediction->subject;
    const bool is_wanted = dictionary_find(work->reading->checked, bare) != NULL ||
                           (scan_prefix(&bare, "'") && dictionary_find(work->reading->checked, bare) != NULL);
    if (row->layout.has_rivals) proposal_hear_rivals(row, work->reading, bare);
    if (!is_wanted) {
        work->reading->unchecked += column != LAYOUT_NONE && row->record->values[column].bytes > 0;
        return STATUS_OK;
    }
    prediction->subject = bare;
    return jury_put_written(work, prediction, upload);
}

/* A plain jury takes only the side, however sure the judge is. */
static void jury_add_line(const struct row_work *work, const struct prediction *prediction, struct upload *upload) {
    json_t *line = json_pack("{s:O?,s:s%,s:O?}", "topic", json_object_get(work->reading->topic, "topic"), "subject",
                             (const char *)prediction->subject.data, prediction->subject.bytes, "vote",
                             json_array_get(work->row->terms.hypotheses, prediction->vote));
    upload_add(upload, line, prediction->line);
    json_decref(line);
}

bool row_read_plain(struct row_work *work, struct row_vote *ret_vote) {
    struct prediction *prediction = row_vote_begin(work, ret_vote);
    if ((work->row->layout.has_meanings && row_take_meaning(work) != STATUS_OK) ||
        row_read_vote(work, ret_vote) != STATUS_OK || jury_take_truth(work, prediction) != STATUS_OK)
        return false;
    return work->meaning.omission == OMISSION_NONE && work->meaning.marking == MARKING_GREEN;
}

/* A file of bare numbers has one column. */
static enum status jury_refuse_reading(struct row_work *work) {
    const struct named_row *record = work->row->record;
    const struct column column =
        record->form == NULL ? row_cell(work, COLUMN_VALUE).column : (struct column){.number = 1};
    (void)blame_line(work->blame, record->line, STATUS_BAD_VALUE, "this is a reading, but a jury takes votes");
    if (record->form != NULL && record->count > 1) return STATUS_BAD_VALUE;
    advice_add(work->blame, "; if these are votes, add ");
    advice_column(work->blame, COLUMN_VOTE, column);
    return STATUS_BAD_VALUE;
}

enum status row_put_prediction(struct row_work *work, struct upload *upload) {
    const struct upload_reading *reading = work->reading;
    struct jury_names names;
    struct row_vote vote;
    struct prediction *prediction = row_vote_begin(work, &vote);
    if (work->row->has[COLUMN_VALUE]) return jury_refuse_reading(work);
    TRY(row_take_meaning(work));
    if (upload_takes_written(reading) && row_goes_on(work)) return jury_put_checked(work, &names, &vote, upload);
    if (work->meaning.omission == OMISSION_NONE && row_goes_on(work)) TRY(row_read_vote(work, &vote));
    if (!row_goes_on(work)) return STATUS_OK;
    work->favoured = prediction->vote;
    prediction->is_pending = work->meaning.omission != OMISSION_NONE && !work->abstains;
    TRY(jury_take_names(work, &names, prediction));
    /* Label Studio exports the tasks that nobody has seen too. */
    prediction->is_pending |= work->abstains && prediction->judge.bytes == 0 && work->row->has[COLUMN_SOURCE] &&
                              exports_is_of_studio(work->row->record) && guide_release(reading->guide) != RELEASE_0_7;
    if (work->row->layout.has_rivals) proposal_hear_rivals(work->row, reading, prediction->subject);
    TRY(jury_take_truth(work, prediction));
    if (!prediction->is_pending) TRY(jury_check_repeat(work, &names, prediction));
    if (!prediction->is_pending) row_note_sample(work, prediction);
    if (!prediction->is_pending) layouts_note_vote(work->row, reading, prediction);
    if (reading->predict != NULL) return reading->predict(reading->context, prediction, upload, work->blame);
    if (prediction->is_pending) {
        work->abstains = false;
        work->meaning.omission = OMISSION_SILENT;
    } else {
        jury_add_line(work, prediction, upload);
    }
    return STATUS_OK;
}

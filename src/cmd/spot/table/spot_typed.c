/* The labels that a person has typed into a spot check's table. The table is an output, but it is also where people see a gap or a wrong
 * verdict, so they mend it there, and writing it again must not undo that.
 *
 * An undecided row with an outcome is typed. Any other change shows only against the table as it is now computed, so it counts only if
 * the old one has the same sample and the same odds. What does not show is kept in a copy (parent/spot_backup.h). */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/spot/table/spot_table.h"
#include "conformal/lottery.h"
#include "import/jury/known.h"
#include "reader/evidence/vote.h"
#include "reader/table/sheet.h"
#include "text/array.h"
#include "text/scan.h"

enum { TYPED_SUBJECT, TYPED_STATUS, TYPED_OUTCOME, TYPED_ODDS, TYPED_BALLOTS, TYPED_COLUMNS };
static const struct sheet_column typed_columns[TYPED_COLUMNS] = {
    {{"subject"}}, {{"status"}}, {{"outcome"}}, {{"one_in"}}, {{"ballots"}}};
enum { TYPED_HEAD_BYTES = 4096, TYPED_SHOWN_BYTES = 80, TYPED_NAMED_MAX = 50 };
#define TYPED_NO_ROW UINT32_MAX
#define TYPED_SHOWN(text)                                                                                            \
    (int)num_min_size((text).bytes, TYPED_SHOWN_BYTES), (text).bytes > 0 ? (const char *)(text).data : ""

enum typed_kind {
    TYPED_GAP,     /* in a row for which no program wrote a label */
    TYPED_VERDICT, /* in place of the verdict */
    TYPED_ANSWER,  /* a person's answer, which a sheet may have changed since */
    TYPED_ASIDE,   /* in a further column */
};

struct typed_table {
    struct spot_table *table;
    const char *name;
    struct typed_label {
        uint64_t line;
        struct slice subject, word;
        uint32_t row;
        enum typed_kind kind;
    } * labels;
    size_t count;
    bool is_other;           /* it is not the table that is decided now */
    uint64_t most_undecided; /* the highest odds that were not enough there */

    uint32_t next;           /* the row that follows if nobody has sorted the table */
    struct checked subjects; /* once somebody has */
    uint32_t *rows;
    bool *is_seen;
};

bool spot_is_table(struct slice text) {
    text.bytes = num_min_size(text.bytes, TYPED_HEAD_BYTES);
    return !sample_is_stamped(text) && scan_has(text, "subject") && scan_has(text, "status") &&
           scan_has(text, "outcome");
}

/* Reading. */

static struct slice typed_unmark(struct slice cell) {
    (void)scan_prefix(&cell, "'"); /* publish/case_table.h */
    return cell;
}

static uint32_t typed_find_row(struct typed_table *typed, struct slice cell) {
    struct spot_table *table = typed->table;
    uint32_t count;
    while (typed->next < table->votes->all.rows && table->fates[typed->next] == CREDIMUS_SPOT_LEFT_OUT) typed->next++;
    if (typed->next < table->votes->all.rows &&
        slice_equal(sheet_trim(lottery_subject(&table->votes->all, typed->next)), typed_unmark(cell)))
        return typed->next++;
    if (typed->rows == NULL) {
        typed->rows = spot_list_cases(table->sample, &count);
        const struct sample_cases cases = spot_cases(table->sample, typed->rows, count);
        spot_begin_answers(table->sample, &cases, &typed->subjects);
        /* A group's subject can recur, and then only the order tells its cases apart. */
        typed->is_other |= typed->subjects.subjects.count < count;
    }
    const struct dictionary_entry *entry =
        typed_unmark(cell).bytes > 0 ? dictionary_find(&typed->subjects.subjects, typed_unmark(cell)) : NULL;
    if (entry == NULL && cell.bytes > 0) entry = dictionary_find(&typed->subjects.subjects, cell);
    if (entry == NULL) return TYPED_NO_ROW;
    typed->next = typed->rows[entry->value] + 1;
    return typed->rows[entry->value];
}

/* CREDIMUS_NO_ANSWER if it is none. */
static int8_t typed_find_class(const struct spot_table *table, struct slice word) {
    for (uint32_t c = 0; c < table->votes->all.classes_count; c++)
        if (slice_equal(typed_unmark(word), slice_of_text(table->votes->all.classes[c]))) return (int8_t)c;
    if (word.bytes == 0 || slice_equal(word, slice_of_text(SPOT_NO_CLASS))) return CREDIMUS_SPOT_NO_CLASS;
    const uint32_t class = vote_find(table->votes->predictions.hypotheses, word, PLAIN_NO_VOTE);
    return (int8_t)(class != PLAIN_NO_VOTE ? (int)class : CREDIMUS_NO_ANSWER);
}

static uint64_t typed_read_odds(struct slice cell) {
    uint64_t odds = 0;
    for (size_t i = 0; i < cell.bytes && scan_begins(slice_of(cell.data + i, 1), SCAN_DIGITS) && odds <= UINT32_MAX;
         i++)
        odds = 10 * odds + (uint64_t)(cell.data[i] - '0');
    return odds;
}

static void typed_add(struct typed_table *typed, struct typed_label label) {
    typed->labels = array_extended(typed->labels, typed->count, sizeof *typed->labels);
    typed->labels[typed->count++] = label;
}

static void typed_take_row(struct typed_table *typed, const struct sheet *sheet, const struct sheet_row *row) {
    const struct spot_table *table = typed->table;
    const struct slice status = row->fields[TYPED_STATUS], word = row->fields[TYPED_OUTCOME];
    const uint64_t odds = typed_read_odds(row->fields[TYPED_ODDS]);
    const bool is_decided = slice_equal(status, slice_of_text("decided")),
               is_checked = slice_equal(status, slice_of_text("checked"));
    const bool is_reviewed = odds == 0 && slice_equal(status, slice_of_text("reviewed"));
    struct typed_label label = {row->line, row->fields[TYPED_SUBJECT], word, TYPED_NO_ROW, TYPED_GAP};
    const uint32_t at = typed->is_other ? TYPED_NO_ROW : typed_find_row(typed, label.subject);
    if (at != TYPED_NO_ROW) {
        typed->is_other |= typed->is_seen[at] || is_checked != (table->fates[at] == CREDIMUS_SPOT_CHECKED) ||
                           (!is_reviewed && sheet->has[TYPED_ODDS] && odds != table->verdicts.odds[at]);
        typed->is_seen[at] = true;
        label.row = at;
    }
    if (is_checked || is_reviewed) {
        label.kind = TYPED_ANSWER;
        if (at != TYPED_NO_ROW &&
            (is_reviewed || (word.bytes > 0 && typed_find_class(table, word) != table->verdicts.answers[at])))
            typed_add(typed, label);
    } else if (is_decided && (odds > 0 || !sheet->has[TYPED_ODDS])) {
        label.kind = TYPED_VERDICT;
        if (at != TYPED_NO_ROW && word.bytes > 0 &&
            (table->fates[at] != CREDIMUS_SPOT_DECIDED ||
             typed_find_class(table, word) != table->verdicts.answers[at]))
            typed_add(typed, label);
    } else if (word.bytes > 0) {
        typed_add(typed, label);
    }
    if (!is_decided && !is_checked && !is_reviewed && odds > typed->most_undecided) typed->most_undecided = odds;
    for (uint32_t i = 0; i < sheet->record.count; i++) {
        label = (struct typed_label){row->line, label.subject, sheet->record.fields[i], at, TYPED_ASIDE};
        if ((i >= sheet->width || sheet->place[i] < 0) && typed_find_class(table, sheet_trim(label.word)) >= 0)
            typed_add(typed, label);
    }
}

/* Where there is no verdict now, "decided" may be from looser terms. It was typed if the same odds left another case undecided. */
static bool typed_is_certain(const struct typed_table *typed, const struct typed_label *label) {
    if (label->kind == TYPED_GAP || label->kind == TYPED_ASIDE) return true;
    if (typed->is_other) return false;
    return label->kind == TYPED_ANSWER || typed->table->fates[label->row] == CREDIMUS_SPOT_DECIDED ||
           typed->table->verdicts.odds[label->row] <= typed->most_undecided;
}

/* The labels borrow the text. */
static enum status typed_read_table(struct typed_table *typed, struct input *input) {
    struct sheet sheet;
    struct sheet_row row;
    struct blame blame;
    enum status status = sheet_open(input->text, input->bytes, typed_columns, TYPED_COLUMNS, &sheet, &blame);
    if (status != STATUS_OK || memchr(sheet.has, false, TYPED_ODDS) != NULL) return STATUS_OK;
    sheet.is_ragged = sheet.csv.is_lenient = true;
    for (uint32_t i = 0; i < sheet.width; i++)
        if (sheet.place[i] == TYPED_STATUS) sheet.key = i + 1;
    typed->is_other = typed->table->fates == NULL;
    typed->is_seen = calloc(typed->table->votes->all.rows + 1, sizeof *typed->is_seen);
    CHECK(typed->is_seen != NULL);
    while ((status = sheet_next(&sheet, &row, &blame)) == STATUS_OK) typed_take_row(typed, &sheet, &row);
    free(typed->is_seen);
    free(typed->rows);
    checked_free(&typed->subjects);
    size_t kept = 0;
    for (size_t i = 0; i < typed->count; i++)
        if (typed_is_certain(typed, &typed->labels[i])) typed->labels[kept++] = typed->labels[i];
    typed->count = kept;
    return status == STATUS_NOT_FOUND
               ? STATUS_OK
               : input_refuse(&typed->table->session->run.importer, input->name, status, &blame,
                              "; it may have labels that were typed in, so mend it or move it away");
}

/* Taking over. */

static enum status typed_refuse(const struct typed_table *typed, const struct typed_label *label, const char *why) {
    return importer_fail(&typed->table->session->run.importer, STATUS_CONFLICT,
                         "%s:%" PRIu64 ": \"%.*s\" was typed in for \"%.*s\", %s", typed->name, label->line,
                         TYPED_SHOWN(label->word), TYPED_SHOWN(label->subject), why);
}

static enum status typed_check(const struct typed_table *typed, const struct typed_label *label, int8_t *ret_answer) {
    const struct spot_table *table = typed->table;
    *ret_answer = typed_find_class(table, label->word);
    if (label->kind == TYPED_ASIDE)
        return typed_refuse(
            typed, label,
            "in a further column. Call that \"truth\", and give the file under another name after --reviewed");
    if (typed->is_other)
        return typed_refuse(
            typed, label,
            "but that table is of another draw, or of other terms. Give the options that made it, or move it away");
    if (label->row == TYPED_NO_ROW)
        return typed_refuse(
            typed, label, "which is no case of this table; if a spreadsheet has rewritten the subject, put it back");
    if (table->fates[label->row] == CREDIMUS_SPOT_CHECKED)
        return typed_refuse(
            typed, label,
            "but that case is in the sample, whose answers can't be changed afterwards; put its answer back");
    return *ret_answer != CREDIMUS_NO_ANSWER
               ? STATUS_OK
               : typed_refuse(typed, label, "but that is none of the classes; correct it");
}

enum status spot_read_typed(struct spot_table *table, struct input *input, int8_t *answers, size_t *ret_count) {
    struct typed_table typed = {table, .name = input->name};
    enum status status = typed_read_table(&typed, input);
    for (size_t i = 0; i < typed.count && status == STATUS_OK; i++) {
        int8_t answer;
        status = typed_check(&typed, &typed.labels[i], &answer);
        if (status == STATUS_OK) answers[typed.labels[i].row] = answer;
    }
    *ret_count = typed.count;
    free(typed.labels);
    return status;
}

/* Whether a sheet has been changed since the table. */
static bool typed_is_outdated(const struct spot_table *table, const char *path) {
    const struct invocation *invocation = table->session->run.invocation;
    const char *const sheets[] = {invocation->values[SPOT_SAMPLE], invocation->values[SPOT_ANSWERS]};
    const struct timespec written = spot_time_of(path);
    bool is_outdated = false;
    if (spot_has_page(table->session))
        return !spot_is_later(written, spot_time_of(table->session->paths.of[SPOT_FILE_REVIEW]));
    for (size_t i = 0; i < sizeof sheets / sizeof *sheets; i++)
        is_outdated |= !spot_is_later(written, spot_time_of(sheets[i]));
    for (uint32_t i = 0; spot_reviewed_file(invocation, i) != NULL; i++)
        is_outdated |= !spot_is_later(written, spot_time_of(spot_reviewed_file(invocation, i)));
    return is_outdated;
}

/* Keeps the labels that the new table would lose. An answer gives way to a newer sheet, and to a command that leaves its sheet out. */
static void typed_keep_new(struct typed_table *typed, bool is_outdated) {
    struct spot_table *table = typed->table;
    size_t kept = 0, dropped = 0;
    for (size_t i = 0; i < typed->count; i++) {
        const struct typed_label *label = &typed->labels[i];
        const bool is_known = label->row != TYPED_NO_ROW && !typed->is_other;
        if (is_known && typed_find_class(table, sheet_trim(label->word)) == spot_label(table, label->row) &&
            (label->kind == TYPED_ASIDE || table->reviews[label->row] != CREDIMUS_NO_ANSWER))
            continue;
        const bool is_left_out = is_known && !spot_has_page(table->session) &&
                                 table->fates[label->row] != CREDIMUS_SPOT_CHECKED &&
                                 table->reviews[label->row] == CREDIMUS_NO_ANSWER;
        if (label->kind != TYPED_ANSWER || !(is_outdated || is_left_out))
            typed->labels[kept++] = *label;
        else if (dropped++ < (spot_has_page(table->session) ? TYPED_NAMED_MAX : 1))
            known_warn(
                table->session->warnings,
                "%s had \"%.*s\" for \"%.*s\", which gives way, since the sheets now have another answer or none",
                typed->name, TYPED_SHOWN(label->word), TYPED_SHOWN(label->subject));
    }
    typed->count = kept;
    if (dropped > 1)
        known_warn(table->session->warnings, "%s: answers that give way, in all: %zu", typed->name, dropped);
}

static enum status typed_take_over(const struct typed_table *typed, const struct typed_label *label) {
    struct spot_table *table = typed->table;
    char why[SPOT_WHY_BYTES];
    int8_t answer;
    TRY(typed_check(typed, label, &answer));
    /* A reviewed row that differs may as well be from before the page's answer, in a spreadsheet that was left open. */
    if (table->reviews[label->row] == CREDIMUS_NO_ANSWER) {
        table->reviews[label->row] = answer;
        return STATUS_OK;
    }
    (void)snprintf(why, sizeof why, "but the page has \"%s\". Agree on one, and correct the table or %.512s",
                   spot_word(table->votes, table->reviews[label->row]), table->session->paths.of[SPOT_FILE_REVIEW]);
    return typed_refuse(typed, label, why);
}

enum status spot_spare_labels(struct spot_table *table, const char *path, const char *option, size_t *ret_taken) {
    struct input old;
    path = spot_old_file(path);
    if (path == NULL) return STATUS_OK;
    TRY(input_load(&table->session->run.importer, path, &old));
    struct typed_table typed = {table, .name = old.name};
    enum status status = spot_is_table(slice_of(old.text, old.bytes)) ? typed_read_table(&typed, &old) : STATUS_OK;
    if (status == STATUS_OK) typed_keep_new(&typed, typed_is_outdated(table, path));
    if (status == STATUS_OK && typed.count > 0 && ret_taken == NULL)
        status = importer_fail(
            &table->session->run.importer, STATUS_CONFLICT,
            "%s has labels that were typed in, so it was not replaced: %zu, of which the first is \"%.*s\" for \"%.*s\". Give %s another name; --reviewed then takes them from this file",
            old.name, typed.count, TYPED_SHOWN(typed.labels[0].word), TYPED_SHOWN(typed.labels[0].subject), option);
    for (size_t i = 0; i < typed.count && status == STATUS_OK; i++)
        status = typed_take_over(&typed, &typed.labels[i]);
    if (status == STATUS_OK && ret_taken != NULL) *ret_taken = typed.count;
    free(typed.labels);
    input_free(&old);
    return status;
}

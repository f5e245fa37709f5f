/* The labels that a person has typed into a spot check's table. The table is an output, but it is also where people see a gap or a wrong
 * verdict, so they mend it there, and writing it again must not undo that.
 *
 * An undecided row with an outcome is typed. A changed verdict shows against the pool's guess, which depends on the sample and hardly on
 * the terms. In a table of another sample it can't be told from the others, so such a table is refused unless it is as it was written. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "jury/known.h"
#include "labels_cli/spot/table/spot_match.h"
#include "reader/evidence/vote.h"
#include "reader/table/sheet.h"
#include "text/array.h"
#include "text/scan.h"

enum { TYPED_SUBJECT, TYPED_STATUS, TYPED_OUTCOME, TYPED_ODDS, TYPED_BALLOTS, TYPED_COLUMNS };
static const struct sheet_column typed_columns[TYPED_COLUMNS] = {
    {{"subject"}}, {{"status"}}, {{"outcome"}}, {{"one_in"}}, {{"ballots"}}};
enum { TYPED_HEAD_BYTES = 4096, TYPED_SHOWN_BYTES = 80, TYPED_NAMED_MAX = 50 };
/* If more than one verdict in so many differs, rows that were found by their place alone have been moved. */
enum { TYPED_MOVED_ONE_IN = 4 };
#define TYPED_SHOWN(text)                                                                                            \
    (int)num_min_size((text).bytes, TYPED_SHOWN_BYTES), (text).bytes > 0 ? (const char *)(text).data : ""

enum typed_kind {
    TYPED_GAP,     /* in a row for which no program wrote a label */
    TYPED_VERDICT, /* in place of the verdict */
    TYPED_ERASED,  /* a blank in place of the verdict */
    TYPED_ANSWER,  /* a person's answer, which a sheet may have changed since */
    TYPED_ASIDE,   /* in a further column */
};

struct typed_table {
    struct spot_table *table;
    const char *name;
    struct typed_label {
        uint64_t line, odds;
        struct slice subject, word;
        uint32_t row;
        enum typed_kind kind;
    } * labels;
    size_t count;
    bool is_untouched, is_suspect; /* neither, if the file system can't tell */
    bool lacks_status;
    size_t settled; /* labels that --prefer page has dropped */
    bool is_other;  /* it is of another sample, or its rows can't be told apart */

    /* What its rows have shown. */
    struct spot_match match;
    bool *is_seen, has_other_odds, has_other_answers;
    size_t checked, verdicts;
    uint64_t most_undecided, least_decided; /* odds */
};

static bool typed_has_heading(struct slice text, const char *heading) {
    return scan_has(slice_of(text.data, num_min_size(text.bytes, TYPED_HEAD_BYTES)), heading);
}

/* A person may have deleted all other columns. */
static bool typed_has_outcomes(struct slice text) {
    return !sample_is_stamped(slice_of(text.data, num_min_size(text.bytes, TYPED_HEAD_BYTES))) &&
           typed_has_heading(text, "subject") && typed_has_heading(text, "outcome");
}

bool spot_is_table(struct slice text) { return typed_has_outcomes(text) && typed_has_heading(text, "status"); }

/* Reading. */

/* A spreadsheet saves 01 as 1. CREDIMUS_NO_ANSWER unless just one class is that number. */
static int8_t typed_find_number(const struct spot_table *table, struct slice word) {
    const double number = spot_read_number(word);
    int8_t found = CREDIMUS_NO_ANSWER;
    for (uint32_t c = 0; c < table->votes->all.classes_count; c++) {
        if (spot_read_number(slice_of_text(table->votes->all.classes[c])) != number) continue;
        if (found != CREDIMUS_NO_ANSWER) return CREDIMUS_NO_ANSWER;
        found = (int8_t)c;
    }
    return found;
}

/* CREDIMUS_NO_ANSWER if it is none. */
static int8_t typed_find_class(const struct spot_table *table, struct slice word) {
    for (uint32_t c = 0; c < table->votes->all.classes_count; c++)
        if (slice_equal(spot_unmark(word), slice_of_text(table->votes->all.classes[c]))) return (int8_t)c;
    if (word.bytes == 0 || slice_equal(word, slice_of_text(SPOT_NO_CLASS))) return CREDIMUS_SPOT_NO_CLASS;
    const uint32_t class = vote_find(table->votes->predictions.hypotheses, word, PLAIN_NO_VOTE);
    return (int8_t)(class != PLAIN_NO_VOTE ? (int)class : typed_find_number(table, word));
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

/* Notes how the row differs from today's, and returns its case. */
static uint32_t typed_compare_row(struct typed_table *typed, const struct typed_label *label, bool is_checked,
                                  bool has_odds) {
    const struct spot_table *table = typed->table;
    if (table->fates == NULL || (typed->is_other && !typed->is_suspect)) return SPOT_NO_ROW;
    const uint32_t row = spot_match_row(&typed->match, label->subject);
    if (row == SPOT_NO_ROW) return row;
    if (typed->lacks_status) is_checked = table->fates[row] == CREDIMUS_SPOT_CHECKED;
    typed->is_other |= typed->is_seen[row] || is_checked != (table->fates[row] == CREDIMUS_SPOT_CHECKED);
    typed->has_other_odds |= has_odds && label->odds != table->verdicts.odds[row];
    typed->is_seen[row] = true;
    typed->checked += is_checked;
    return row;
}

static void typed_take_answer(struct typed_table *typed, struct typed_label label, bool is_checked) {
    label.kind = TYPED_ANSWER;
    if (is_checked && label.row == SPOT_NO_ROW) return;
    if (is_checked) {
        const int8_t then = typed_find_class(typed->table, label.word),
                     now = typed->table->verdicts.answers[label.row];
        const bool differs = then == CREDIMUS_SPOT_NO_CLASS ? now >= 0 : then != now;
        typed->has_other_answers |= differs;
        if (!differs || label.word.bytes == 0) return;
    }
    typed_add(typed, label);
}

static void typed_take_verdict(struct typed_table *typed, struct typed_label label, bool is_decided_now) {
    label.kind = label.word.bytes > 0 ? TYPED_VERDICT : TYPED_ERASED;
    typed->verdicts++;
    if (is_decided_now) typed->least_decided = num_min_u64(typed->least_decided, label.odds);
    if (!is_decided_now || typed_find_class(typed->table, label.word) != typed->table->verdicts.answers[label.row])
        typed_add(typed, label);
}

/* For a table without that column. */
static const char *typed_status_now(const struct spot_table *table, uint32_t row) {
    if (row == SPOT_NO_ROW) return "undecided";
    if (table->fates[row] == CREDIMUS_SPOT_CHECKED) return "checked";
    if (table->reviews[row] != CREDIMUS_NO_ANSWER) return "reviewed";
    return table->fates[row] == CREDIMUS_SPOT_DECIDED ? "decided" : "undecided";
}

static void typed_take_row(struct typed_table *typed, const struct sheet *sheet, const struct sheet_row *row) {
    struct slice status = row->fields[TYPED_STATUS];
    struct typed_label label = {row->line, typed_read_odds(row->fields[TYPED_ODDS]), row->fields[TYPED_SUBJECT],
                                row->fields[TYPED_OUTCOME], .kind = TYPED_GAP};
    const bool has_odds =
        sheet->has[TYPED_ODDS] &&
        (label.odds > 0 || !(typed->lacks_status || slice_equal(status, slice_of_text("reviewed"))));
    label.row = typed_compare_row(typed, &label, slice_equal(status, slice_of_text("checked")), has_odds);
    if (typed->lacks_status) status = slice_of_text(typed_status_now(typed->table, label.row));
    const bool is_checked = slice_equal(status, slice_of_text("checked"));
    const bool is_reviewed =
        (label.odds == 0 || typed->lacks_status) && slice_equal(status, slice_of_text("reviewed"));
    const bool is_decided_now = label.row != SPOT_NO_ROW && typed->table->fates[label.row] == CREDIMUS_SPOT_DECIDED;
    if (is_checked || is_reviewed) {
        typed_take_answer(typed, label, is_checked);
    } else if (typed->is_untouched) {
        return;
    } else if (slice_equal(status, slice_of_text("decided")) && (label.odds > 0 || !sheet->has[TYPED_ODDS])) {
        typed_take_verdict(typed, label, is_decided_now);
    } else if (label.word.bytes > 0 || is_decided_now) {
        typed_add(typed, label); /* a blank stays only if its odds were those of a verdict */
    }
    if (!is_decided_now && label.word.bytes == 0 && slice_equal(status, slice_of_text("undecided")))
        typed->most_undecided = num_max_u64(typed->most_undecided, label.odds);
    for (uint32_t i = 0; i < sheet->record.count; i++) {
        label.word = sheet->record.fields[i];
        label.kind = TYPED_ASIDE;
        if ((i >= sheet->width || sheet->place[i] < 0) && typed_find_class(typed->table, sheet_trim(label.word)) >= 0)
            typed_add(typed, label);
    }
}

static bool typed_differs(const struct typed_table *typed, const struct typed_label *label, const int8_t *guesses) {
    return label->row == SPOT_NO_ROW || typed_find_class(typed->table, label->word) != guesses[label->row];
}

static size_t typed_count_changed(const struct typed_table *typed, const int8_t *guesses) {
    size_t count = 0;
    for (size_t i = 0; i < typed->count; i++)
        count += typed->labels[i].kind == TYPED_VERDICT && typed_differs(typed, &typed->labels[i], guesses);
    return count;
}

/* Other odds alone come from other terms. Of the terms, only --by-class changes the guesses. */
static bool typed_is_of_other_pool(const struct typed_table *typed, const int8_t *guesses) {
    const struct spot_table *table = typed->table;
    const size_t changed = typed_count_changed(typed, guesses);
    if (typed->match.is_guessed && (typed->has_other_odds || changed * TYPED_MOVED_ONE_IN > typed->verdicts))
        return true;
    if (!typed->has_other_odds) return false;
    if (typed->has_other_answers || typed->checked < table->check->size || table->votes->numbers != NULL) return true;
    int8_t *others = spot_guess_rows(table, !table->check->terms.is_by_class);
    const bool fits_better = typed_count_changed(typed, others) < changed;
    free(others);
    return fits_better;
}

static bool typed_is_label(const struct typed_table *typed, struct typed_label *label, const int8_t *guesses) {
    CHECK(label->row == SPOT_NO_ROW || (typed->table->fates != NULL && guesses != NULL));
    const bool is_known = label->row != SPOT_NO_ROW && !typed->is_other;
    if (label->kind == TYPED_GAP && label->word.bytes == 0) {
        label->kind = TYPED_ERASED;
        return is_known && label->odds > 0 && label->odds >= typed->least_decided;
    }
    if (label->kind == TYPED_GAP || label->kind == TYPED_ASIDE || label->kind == TYPED_ERASED) return true;
    if (!is_known && !typed->is_suspect) return false;
    if (label->kind == TYPED_ANSWER)
        return is_known || label->row == SPOT_NO_ROW || typed->table->fates[label->row] != CREDIMUS_SPOT_CHECKED;
    /* The pool's own guess was typed too, if the same odds left another case undecided. */
    return typed_differs(typed, label, guesses) || (is_known && label->odds <= typed->most_undecided);
}

/* Of the rows that differ, keeps those that no other terms explain. */
static void typed_sift(struct typed_table *typed) {
    const struct spot_table *table = typed->table;
    int8_t *guesses = NULL;
    size_t kept = 0;
    if (table->fates != NULL && typed->count > 0) {
        guesses = spot_guess_rows(table, table->check->terms.is_by_class != 0);
        typed->is_other = typed->is_other || typed_is_of_other_pool(typed, guesses);
    }
    for (size_t i = 0; i < typed->count; i++)
        if (typed_is_label(typed, &typed->labels[i], guesses)) typed->labels[kept++] = typed->labels[i];
    typed->count = kept;
    free(guesses);
}

/* The labels borrow the text. */
static enum status typed_read_table(struct typed_table *typed, struct input *input) {
    struct sheet sheet;
    struct sheet_row row;
    struct blame blame;
    const bool is_utf8 = utf8_valid(slice_of(input->text, input->bytes));
    enum status status = sheet_open(input->text, input->bytes, typed_columns, TYPED_COLUMNS, &sheet, &blame);
    if (status != STATUS_OK || !sheet.has[TYPED_SUBJECT] || !sheet.has[TYPED_OUTCOME]) return STATUS_OK;
    if (!is_utf8)
        return importer_fail(
            &typed->table->session->run.importer, STATUS_BAD_FORMAT,
            "%s is not UTF-8, and may have labels that were typed in; save it again as \"CSV UTF-8\", or move it away",
            input->name);
    typed->lacks_status = !sheet.has[TYPED_STATUS];
    sheet.is_ragged = sheet.csv.is_lenient = true;
    for (uint32_t i = 0; i < sheet.width; i++)
        if (sheet.place[i] == TYPED_STATUS) sheet.key = i + 1;
    typed->is_other = typed->table->fates == NULL;
    typed->match.table = typed->table;
    typed->least_decided = UINT64_MAX;
    typed->is_seen = calloc(typed->table->votes->all.rows + 1, sizeof *typed->is_seen);
    CHECK(typed->is_seen != NULL);
    while ((status = sheet_next(&sheet, &row, &blame)) == STATUS_OK) typed_take_row(typed, &sheet, &row);
    free(typed->is_seen);
    typed->is_other |= !spot_match_end(&typed->match);
    typed_sift(typed);
    return status == STATUS_NOT_FOUND
               ? STATUS_OK
               : input_refuse(&typed->table->session->run.importer, input->name, status, &blame,
                              "; it may have labels that were typed in, so mend it or move it away");
}

/* Taking over. */

static enum status typed_refuse(const struct typed_table *typed, const struct typed_label *label, const char *why) {
    const bool is_sure = (label->kind != TYPED_VERDICT && label->kind != TYPED_ANSWER) ||
                         (!typed->is_other && label->row != SPOT_NO_ROW);
    return importer_fail(&typed->table->session->run.importer, STATUS_CONFLICT,
                         "%s:%" PRIu64 ": \"%.*s\" %s typed in for \"%.*s\", %s", typed->name, label->line,
                         TYPED_SHOWN(label->word), is_sure ? "was" : "may have been", TYPED_SHOWN(label->subject),
                         why);
}

static enum status typed_check(const struct typed_table *typed, const struct typed_label *label, int8_t *ret_answer) {
    const struct spot_table *table = typed->table;
    *ret_answer = typed_find_class(table, label->word);
    if (label->kind == TYPED_ASIDE)
        return typed_refuse(
            typed, label,
            "in a further column. Call that \"truth\", and give the file under another name after --reviewed");
    if (label->kind == TYPED_ERASED ||
        (label->word.bytes == 0 && !typed->is_other && label->row != SPOT_NO_ROW && table->reviews[label->row] >= 0))
        return importer_fail(
            &table->session->run.importer, STATUS_CONFLICT,
            "%s:%" PRIu64
            ": the label of \"%.*s\" was erased, and would come back; type its class there, or " SPOT_NO_CLASS,
            typed->name, label->line, TYPED_SHOWN(label->subject));
    if (typed->is_other && typed->match.is_guessed)
        return typed_refuse(
            typed, label,
            "but that table's subjects are not those of these cases, and its rows don't match by their order. If a spreadsheet has rewritten them, put the rows back in order, and give the options that made it. Else move it away");
    if (typed->is_other)
        return typed_refuse(typed, label,
                            "but that table is of another sample. Give the options that made it, or move it away");
    if (label->row == SPOT_NO_ROW)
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
    struct typed_table typed = {table, .name = input->name, .is_suspect = true};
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

/* Keeps the labels that the new table would lose. Unless it may have been retyped, an answer gives way to a newer sheet, and to a command
 * that leaves its sheet out. */
static void typed_keep_new(struct typed_table *typed, bool is_outdated) {
    struct spot_table *table = typed->table;
    size_t kept = 0, dropped = 0;
    for (size_t i = 0; i < typed->count; i++) {
        const struct typed_label *label = &typed->labels[i];
        const bool is_known = label->row != SPOT_NO_ROW && !typed->is_other;
        if (is_known && label->kind != TYPED_ERASED &&
            typed_find_class(table, sheet_trim(label->word)) == spot_label(table, label->row) &&
            (label->kind == TYPED_ASIDE || table->reviews[label->row] != CREDIMUS_NO_ANSWER))
            continue;
        const bool is_left_out = is_known && !spot_has_page(table->session) &&
                                 table->fates[label->row] != CREDIMUS_SPOT_CHECKED &&
                                 table->reviews[label->row] == CREDIMUS_NO_ANSWER;
        if (label->kind != TYPED_ANSWER || typed->is_suspect || !(is_outdated || is_left_out))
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

/* Whether a table has had just this for the row before the page changed it. A spreadsheet that was open all the while saves that again,
 * and so does a person who goes back to it. Any other label was typed. */
static bool typed_may_be_stale(const struct typed_table *typed, const struct typed_label *label) {
    const struct spot_table *table = typed->table;
    if (label->row == SPOT_NO_ROW || typed->is_other || label->kind == TYPED_ASIDE ||
        table->fates[label->row] == CREDIMUS_SPOT_CHECKED)
        return false;
    const int8_t answer = typed_find_class(table, label->word), verdict = table->verdicts.answers[label->row];
    const bool is_original = answer == (verdict >= 0 ? verdict : CREDIMUS_SPOT_NO_CLASS);
    return (label->kind != TYPED_ERASED && spot_was_written(table, label->row, answer)) ||
           (typed->lacks_status && label->kind == TYPED_ANSWER && is_original);
}

/* Drops those labels if the page is to be preferred, and refuses them unless the table is. */
static enum status typed_settle_stale(struct typed_table *typed) {
    struct spot_table *table = typed->table;
    const struct slice preferred = slice_of_text(option_text(table->session->run.invocation, SPOT_PREFER, ""));
    size_t kept = 0;
    if (scan_is(preferred, "table")) return STATUS_OK;
    for (size_t i = 0; i < typed->count; i++) {
        const struct typed_label label = typed->labels[i];
        if (!typed_may_be_stale(typed, &label)) {
            typed->labels[kept++] = label;
            continue;
        }
        const int8_t now = table->reviews[label.row];
        if (typed->settled++ < TYPED_NAMED_MAX)
            known_warn(
                table->session->warnings, "%s:%" PRIu64 ": it has \"%.*s\" for \"%.*s\", which the page has %s%s%s",
                typed->name, label.line, TYPED_SHOWN(label.word), TYPED_SHOWN(label.subject),
                now == CREDIMUS_NO_ANSWER ? "withdrawn" : "changed to \"",
                now == CREDIMUS_NO_ANSWER ? "" : spot_word(table->votes, now), now == CREDIMUS_NO_ANSWER ? "" : "\"");
    }
    typed->count = kept;
    if (typed->settled == 0 || scan_is(preferred, "page")) return STATUS_OK;
    const json_t *warnings = table->session->warnings;
    const size_t first = json_array_size(warnings) - num_min_size(typed->settled, TYPED_NAMED_MAX);
    known_print_warnings(&table->session->run.importer, table->session->warnings, first + 1);
    return importer_fail(
        &table->session->run.importer, STATUS_CONFLICT,
        "%s. Such rows in all: %zu. If a spreadsheet was open while the page changed them, add --prefer page; if you have typed them back, --prefer table. Either takes over the table's other labels",
        json_string_value(json_array_get(warnings, first)), typed->settled);
}

/* Only a row that a table has shown as reviewed can have been retyped. In any other, the table and the page have each got a label. */
static enum status typed_take_over(const struct typed_table *typed, const struct typed_label *label) {
    struct spot_table *table = typed->table;
    char why[SPOT_WHY_BYTES];
    int8_t answer;
    TRY(typed_check(typed, label, &answer));
    const int8_t earlier = table->reviews[label->row];
    const bool is_retyped = (label->kind == TYPED_ANSWER && typed->is_suspect) || typed_may_be_stale(typed, label);
    if (earlier != CREDIMUS_NO_ANSWER && !is_retyped) {
        (void)snprintf(why, sizeof why, "but the page has \"%s\". Agree on one, and correct the table or %.512s",
                       spot_word(table->votes, earlier), table->session->paths.of[SPOT_FILE_REVIEW]);
        return typed_refuse(typed, label, why);
    }
    if (earlier != CREDIMUS_NO_ANSWER) {
        known_warn(table->session->warnings, "%s:%" PRIu64 ": \"%.*s\" replaces the page's \"%s\" for \"%.*s\"",
                   typed->name, label->line, TYPED_SHOWN(label->word), spot_word(table->votes, earlier),
                   TYPED_SHOWN(label->subject));
        spot_forget_written(table, label->row, earlier);
    }
    table->reviews[label->row] = answer;
    return STATUS_OK;
}

/* Without the page there is no sheet to keep them in. */
static enum status typed_refuse_all(const struct typed_table *typed, enum spot_file file) {
    const struct typed_label *first = &typed->labels[0];
    int8_t answer;
    if (typed->is_other || first->row == SPOT_NO_ROW || first->kind == TYPED_ERASED)
        TRY(typed_check(typed, first, &answer));
    return importer_fail(
        &typed->table->session->run.importer, STATUS_CONFLICT,
        "%s has labels that were typed in, so it was not replaced: %zu, of which the first is \"%.*s\" for \"%.*s\". Give %s another name; --reviewed then takes them from this file",
        typed->name, typed->count, TYPED_SHOWN(first->word), TYPED_SHOWN(first->subject), spot_option_of((int)file));
}

enum status spot_spare_labels(struct spot_table *table, enum spot_file file, size_t *ret_taken) {
    struct input old;
    const char *path = spot_old_file(table->session->paths.of[file]);
    if (path == NULL) return STATUS_OK;
    TRY(input_load(&table->session->run.importer, path, &old));
    const enum spot_mark mark = spot_parent_judge(file);
    const bool is_outdated = typed_is_outdated(table, path);
    /* Where no file can be marked, a job that replaces its table every day must go on. */
    struct typed_table typed = {table, .name = old.name, .is_untouched = mark == SPOT_MARK_FITS,
                                .is_suspect = mark == SPOT_MARK_LOST ||
                                              (mark == SPOT_MARK_IMPOSSIBLE && spot_has_page(table->session))};
    enum status status =
        typed_has_outcomes(slice_of(old.text, old.bytes)) ? typed_read_table(&typed, &old) : STATUS_OK;
    if (status == STATUS_OK) typed_keep_new(&typed, is_outdated);
    if (status == STATUS_OK && typed.count > 0 && ret_taken == NULL) status = typed_refuse_all(&typed, file);
    if (status == STATUS_OK && ret_taken != NULL && typed.is_suspect) status = typed_settle_stale(&typed);
    for (size_t i = 0; i < typed.count && status == STATUS_OK; i++)
        status = typed_take_over(&typed, &typed.labels[i]);
    if (status == STATUS_OK && ret_taken != NULL) *ret_taken = typed.count;
    free(typed.labels);
    input_free(&old);
    return status;
}

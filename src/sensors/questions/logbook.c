/* Until the files are read, a question goes by its **place**: the order in which its subject first came. */
#include "questions/logbook.h"

#include <stdio.h>
#include <stdlib.h>

#include "arrays/backtest.h"
#include "base/num.h"
#include "import/weigh/offline.h"
#include "questions/track_files.h"
#include "reader/evidence/short_path.h"
#include "reader/evidence/vote.h"
#include "text/array.h"
#include "wire/field.h"

/* Questions times sensors times hypotheses, which is so many bytes. */
enum { LOGBOOK_CELLS_MAX = 1 << 30, LOGBOOK_FIRST_CAPACITY = 1024 };
/* Rows are short here, so a stretch of larger pieces would not fit the cache with its votes. */
enum { LOGBOOK_PIECE_BYTES = SHORT_PIECE_BYTES / 4 };

struct logbook_column {
    char *judge;    /* its name in the file; empty if it has none */
    size_t rows;    /* that it has */
    uint32_t last;  /* the place of its newest row */
    uint32_t *list; /* the places of its rows; NULL while they have been rising */
};

struct logbook_work {
    struct logbook *logbook;
    const struct input *input;
    size_t each; /* hypotheses */
    struct dictionary subjects;
    size_t earlier, capacity; /* questions of the files before this one, and that the columns hold */
    uint32_t first, seat;     /* this file's first sensor, and that of its last row */
    struct logbook_column columns[MEMBERS_MAX];
    bool has_named, has_numbered;
    bool are_unmarked;           /* the hypotheses are guessed from bare headings */
    uint32_t ended, first_ended; /* the place of the last row, from 1, in this file and in the first */
    size_t strays;               /* answers to subjects that no sensor has */
};

/* Columns. */

static void *logbook_resized(void *column, size_t from_bytes, size_t to_bytes) {
    _Static_assert(BACKTEST_SILENT == (uint8_t)CREDIMUS_NO_ANSWER, "one byte fills both kinds of column");
    uint8_t *resized = realloc(column, to_bytes);
    CHECK(resized != NULL);
    memset(resized + from_bytes, BACKTEST_SILENT, to_bytes - from_bytes);
    return resized;
}

static bool logbook_have_room(const struct logbook_work *work, size_t more_questions, uint32_t more_sensors) {
    return (work->subjects.count + more_questions) * (work->logbook->count + more_sensors) * work->each <=
           LOGBOOK_CELLS_MAX;
}

/* Finds or adds up to DICTIONARY_BATCH_MAX questions. Each entry has its place, from 1. */
static void logbook_enter(struct logbook_work *work, const struct slice *subjects, size_t count,
                          struct dictionary_entry **ret_entries) {
    struct logbook *logbook = work->logbook;
    dictionary_enter(&work->subjects, subjects, count, ret_entries);
    for (size_t i = 0; i < count; i++)
        if (ret_entries[i]->value == 0) ret_entries[i]->value = (uint32_t)++logbook->questions;
    if (logbook->questions <= work->capacity) return;
    for (uint32_t m = 0; m < logbook->count; m++)
        logbook->reports[m] =
            logbook_resized(logbook->reports[m], work->capacity * work->each, 2 * work->capacity * work->each);
    work->capacity *= 2;
}

static uint8_t *logbook_report(const struct logbook_work *work, uint32_t sensor, size_t place) {
    return work->logbook->reports[sensor] + place * work->each;
}

static void logbook_list_rows(struct logbook_work *work, uint32_t sensor) {
    struct logbook_column *column = &work->columns[sensor];
    for (uint32_t place = 0, row = 0; row < column->rows; place++) {
        if (*logbook_report(work, sensor, place) == BACKTEST_SILENT) continue;
        column->list = array_extended(column->list, row, sizeof *column->list);
        column->list[row++] = place;
    }
}

/* The sensor has no report there yet. */
static inline void logbook_put(struct logbook_work *work, uint32_t sensor, uint32_t place, const uint8_t *steps) {
    struct logbook_column *column = &work->columns[sensor];
    uint8_t *report = logbook_report(work, sensor, place);
    if (column->list == NULL && place < column->last) logbook_list_rows(work, sensor);
    if (column->list != NULL) {
        column->list = array_extended(column->list, column->rows, sizeof *column->list);
        column->list[column->rows] = place;
    }
    column->rows++;
    column->last = place;
    backtest_copy_report(report, steps, work->each);
}

/* Among this file's sensors. Sets `work->seat`. As a rule it is the same again, or the next. */
static bool logbook_find_seat(struct logbook_work *work, struct slice judge) {
    for (uint32_t left = work->logbook->count - work->first; left > 0; left--) {
        if (slice_equal(slice_of_text(work->columns[work->seat].judge), judge)) return true;
        work->seat = work->seat + 1 < work->logbook->count ? work->seat + 1 : work->first;
    }
    return false;
}

/* The general path. */

static enum status logbook_add(struct logbook_work *work, const struct track_row *row, struct blame *ret_blame) {
    struct logbook *logbook = work->logbook;
    if (logbook->count == MEMBERS_MAX)
        return blame_line(ret_blame, row->line, STATUS_TOO_MANY, "a group has at most %d members", MEMBERS_MAX);
    work->seat = logbook->count++;
    char *judge = work->columns[work->seat].judge = strndup((const char *)row->sensor.data, row->sensor.bytes);
    CHECK(judge != NULL);
    logbook->names[work->seat] = strdup(judge[0] != '\0' ? judge : work->input->name);
    CHECK(logbook->names[work->seat] != NULL);
    logbook->reports[work->seat] = logbook_resized(NULL, 0, work->capacity * work->each);
    return STATUS_OK;
}

static enum status logbook_check_naming(struct logbook_work *work, const struct track_row *row,
                                        struct blame *ret_blame) {
    *(row->is_numbered ? &work->has_numbered : &work->has_named) = true;
    if (!work->has_numbered || !work->has_named) return STATUS_OK;
    return blame_line(ret_blame, row->line, STATUS_MISSING,
                      "only some of the files name their questions; name the column with --column subject=NAME");
}

static enum status logbook_take_report(void *context, const struct track_row *row, struct blame *ret_blame) {
    struct logbook_work *work = context;
    struct dictionary_entry *entry;
    uint8_t steps[TRACK_HYPOTHESES_MAX];
    TRY(logbook_check_naming(work, row, ret_blame));
    if (!logbook_have_room(work, 1, 1))
        return blame_line(ret_blame, row->line, STATUS_TOO_MANY, "more than %d log-likelihoods; take fewer questions",
                          LOGBOOK_CELLS_MAX);
    if (!logbook_find_seat(work, row->sensor)) TRY(logbook_add(work, row, ret_blame));
    logbook_enter(work, &row->subject, 1, &entry);
    work->ended = entry->value;
    track_steps_of(row->quanta, (uint32_t)work->each, steps);
    const uint8_t *earlier = logbook_report(work, work->seat, entry->value - 1);
    if (*earlier == BACKTEST_SILENT) logbook_put(work, work->seat, entry->value - 1, steps);
    if (memcmp(earlier, steps, work->each) == 0) return STATUS_OK;
    return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                      "\"%.*s\" has a second, different report; a question takes one from each sensor",
                      (int)row->subject.bytes, (const char *)row->subject.data);
}

static enum status logbook_take_answer(void *context, const struct track_row *row, struct blame *ret_blame) {
    struct logbook_work *work = context;
    const struct dictionary_entry *entry = dictionary_find(&work->subjects, row->subject);
    const int8_t truth = (int8_t)(row->truth == TRUTH_UNKNOWN  ? CREDIMUS_BACKTEST_UNKNOWN
                                  : row->truth == TRUTH_OUTAGE ? CREDIMUS_BACKTEST_OUTAGE
                                                               : row->truth);
    TRY(logbook_check_naming(work, row, ret_blame));
    if (row->truth == TRACK_ROW_STRANGER)
        return blame_line(
            ret_blame, row->line, STATUS_UNKNOWN_HYPOTHESIS,
            "the answer \"%.*s\" is none of the hypotheses; --map WORD=HYPOTHESIS renames it, --map WORD=skip passes over it, and \"?\" says that nobody knows. In one file of several sensors, call the columns SENSOR:HYPOTHESIS",
            (int)num_min_size(row->written.bytes, HYPOTHESIS_BYTES_MAX), (const char *)row->written.data);
    work->ended = entry != NULL ? entry->value : 0;
    work->strays += entry == NULL;
    if (entry == NULL) return STATUS_OK;
    int8_t *earlier = &work->logbook->truths[entry->value - 1];
    if (*earlier != CREDIMUS_NO_ANSWER && *earlier != truth)
        return blame_line(ret_blame, row->line, STATUS_CONFLICT, "\"%.*s\" has two different answers",
                          (int)row->subject.bytes, (const char *)row->subject.data);
    *earlier = truth;
    return STATUS_OK;
}

/* The short path takes only the rows that bring no new sensor and no repeat. */

static struct logbook_work *logbook_work_of(const void *file) { return ((const struct track_file *)file)->context; }

static void logbook_prepare(const void *context, struct short_vote *votes, size_t rows, uint32_t each) {
    const struct logbook_work *work = logbook_work_of(context);
    for (size_t row = 0; row < rows; row++) votes[row * each].place = 0;
    if (work->earlier > 0) short_path_find_places(&work->subjects, votes, rows, each);
}

static void logbook_place_first(struct logbook_work *work, struct short_vote *votes, size_t rows, uint32_t each) {
    struct dictionary_entry *entries[DICTIONARY_BATCH_MAX];
    struct slice subjects[DICTIONARY_BATCH_MAX];
    const size_t count = num_min_size(rows, DICTIONARY_BATCH_MAX);
    for (size_t row = 0; row < count; row++) subjects[row] = votes[row * each].subject;
    logbook_enter(work, subjects, count, entries);
    for (size_t row = 0; row < count; row++) votes[row * each].place = entries[row]->value;
}

/* Further rows of a file with one sensor, as long as they have their places and those rise. Returns how many. */
static size_t logbook_take_rising(struct logbook_work *work, const struct short_vote *votes, size_t rows) {
    struct logbook_column *column = &work->columns[work->seat];
    uint8_t *reports = work->logbook->reports[work->seat];
    const size_t each = work->each;
    uint32_t last = column->last;
    size_t row = 0;
    if (column->list != NULL) return 0;
    for (; row < rows && votes[row].place > last + 1 && votes[row].judge.bytes == 0; row++) {
        last = votes[row].place - 1;
        backtest_copy_report(reports + last * each, votes[row].steps, each);
    }
    column->last = last;
    column->rows += row;
    return row;
}

static size_t logbook_take_reports(void *context, struct short_vote *votes, size_t rows, uint32_t each) {
    struct logbook_work *work = logbook_work_of(context);
    uint32_t seats[CSV_FIELDS_MAX];
    if (!logbook_have_room(work, rows, 0)) return 0;
    for (size_t row = 0; row < rows; row++, votes += each) {
        if (votes->place == 0) logbook_place_first(work, votes, rows - row, each);
        for (uint32_t i = 0; i < each; i++) {
            /* Unless a column names the sensors, each row points to the same names. */
            const bool is_seated = row > 0 && votes[i].judge.data == (votes - each)[i].judge.data;
            if (!is_seated && !logbook_find_seat(work, votes[i].judge)) return row;
            if (!is_seated) seats[i] = work->seat;
            if (*logbook_report(work, seats[i], votes->place - 1) != BACKTEST_SILENT) return row;
        }
        for (uint32_t i = 0; i < each; i++) logbook_put(work, seats[i], votes->place - 1, votes[i].steps);
        const size_t more =
            each == 1 && votes->judge.bytes == 0 ? logbook_take_rising(work, votes + 1, rows - row - 1) : 0;
        row += more;
        votes += more;
    }
    return rows;
}

static size_t logbook_take_answers(void *context, struct short_vote *votes, size_t rows, uint32_t each) {
    const struct logbook_work *work = logbook_work_of(context);
    int8_t *truths = work->logbook->truths;
    for (size_t row = 0; row < rows; row++, votes += each) {
        if (votes->place == 0 || votes->subject.data[0] == '\'' || truths[votes->place - 1] != CREDIMUS_NO_ANSWER)
            return row;
        truths[votes->place - 1] = votes->truth;
    }
    return rows;
}

/* logbook_take_report tells repeated rows from different ones. */
static uint32_t logbook_recall(void *context, const struct prediction *row) {
    (void)context, (void)row;
    return 0;
}

/* The order of the questions. */

/* The place of the sensor's first row that is not in the order yet, or UINT32_MAX. */
static uint32_t logbook_head(const struct logbook_column *column, size_t *next, const bool *is_taken) {
    while (*next < column->rows && is_taken[column->list[*next]]) ++*next;
    return *next < column->rows ? column->list[*next] : UINT32_MAX;
}

/* A question may come next if it heads the rows of every sensor that has it. UINT32_MAX if none does. */
static uint32_t logbook_find_ready(const struct logbook_work *work, const uint32_t *heads) {
    const uint32_t count = work->logbook->count;
    for (uint32_t m = 0; m < count; m++) {
        uint32_t other = 0;
        if (heads[m] == UINT32_MAX) continue;
        while (other < count &&
               (heads[other] == heads[m] || *logbook_report(work, other, heads[m]) == BACKTEST_SILENT))
            other++;
        if (other == count) return heads[m];
    }
    return UINT32_MAX;
}

/* Returns whether the sensors agree. If not, the order is unfinished. */
static bool logbook_merge_orders(struct logbook_work *work, uint32_t *ret_order) {
    const struct logbook *logbook = work->logbook;
    size_t next[MEMBERS_MAX] = {0};
    bool *is_taken = calloc(logbook->questions, sizeof *is_taken), do_agree = true;
    CHECK(is_taken != NULL);
    for (uint32_t m = 0; m < logbook->count; m++)
        if (work->columns[m].list == NULL) logbook_list_rows(work, m);
    for (size_t at = 0; at < logbook->questions && do_agree; at++) {
        uint32_t heads[MEMBERS_MAX];
        for (uint32_t m = 0; m < logbook->count; m++) heads[m] = logbook_head(&work->columns[m], &next[m], is_taken);
        const uint32_t place = logbook_find_ready(work, heads);
        do_agree = place != UINT32_MAX;
        if (do_agree) is_taken[ret_order[at] = place] = true;
    }
    free(is_taken);
    return do_agree;
}

/* Frees the column. */
static void *logbook_reordered(const struct logbook *logbook, void *column, size_t each) {
    uint8_t *reordered = malloc(logbook->questions * each);
    CHECK(reordered != NULL);
    for (size_t at = 0; at < logbook->questions; at++)
        memcpy(reordered + at * each, (uint8_t *)column + logbook->order[at] * each, each);
    free(column);
    return reordered;
}

static enum status logbook_order(struct importer *importer, struct logbook_work *work) {
    struct logbook *logbook = work->logbook;
    bool is_in_order = true;
    for (uint32_t m = 0; m < logbook->count; m++) is_in_order &= work->columns[m].list == NULL;
    if (is_in_order) return STATUS_OK;
    logbook->order = calloc(logbook->questions, sizeof *logbook->order);
    CHECK(logbook->order != NULL);
    if (!logbook_merge_orders(work, logbook->order))
        return importer_fail(
            importer, STATUS_CONFLICT,
            "the sensors have their questions in different orders. Sort all rows by time, since any other order flatters the sensors");
    for (uint32_t m = 0; m < logbook->count; m++)
        logbook->reports[m] = logbook_reordered(logbook, logbook->reports[m], work->each);
    logbook->truths = logbook_reordered(logbook, logbook->truths, 1);
    return STATUS_OK;
}

/* Whether another sensor has any of this one's questions. */
static bool logbook_is_joined(const struct logbook_work *work, uint32_t sensor) {
    for (size_t place = 0; place < work->logbook->questions; place++) {
        if (*logbook_report(work, sensor, place) == BACKTEST_SILENT) continue;
        for (uint32_t other = 0; other < work->logbook->count; other++)
            if (other != sensor && *logbook_report(work, other, place) != BACKTEST_SILENT) return true;
    }
    return false;
}

/* A clock that is seconds off, or another spelling of the same times, makes a sensor's questions all its own. */
static enum status logbook_check_joins(struct importer *importer, const struct logbook_work *work) {
    for (uint32_t m = 0; m < work->logbook->count && work->logbook->count > 1; m++)
        if (!logbook_is_joined(work, m))
            return importer_fail(
                importer, STATUS_CONFLICT,
                "%s shares no question with another sensor. Subjects are compared letter by letter, so round and spell their times alike; " UPLOAD_RAW_READINGS,
                work->logbook->names[m]);
    return STATUS_OK;
}

/* Files. */

static enum status logbook_find_hypotheses(struct importer *importer, const struct input *first,
                                           struct logbook_work *work) {
    struct logbook *logbook = work->logbook;
    const bool are_given = logbook->hypotheses != NULL;
    if (!are_given)
        logbook->hypotheses =
            upload_find_hypotheses(slice_of(first->text, first->bytes), &importer->guide, &work->are_unmarked);
    const uint32_t count = (uint32_t)json_array_size(logbook->hypotheses);
    bool are_sound = count >= HYPOTHESES_MIN && count <= TRACK_HYPOTHESES_MAX;
    for (uint32_t h = 0; h < count && are_sound; h++) {
        const struct slice name = vote_hypothesis(logbook->hypotheses, h);
        are_sound = field_text_valid(name, HYPOTHESIS_BYTES_MAX);
        for (uint32_t other = 0; other < h; other++)
            are_sound &= !slice_equal(name, vote_hypothesis(logbook->hypotheses, other));
    }
    if (are_sound) return STATUS_OK;
    if (are_given)
        return importer_fail(importer, STATUS_USAGE,
                             "--hypotheses takes %d to %d different names, like empty,occupied", HYPOTHESES_MIN,
                             TRACK_HYPOTHESES_MAX);
    return importer_fail(
        importer, STATUS_MISSING,
        "%s needs a column of log-likelihoods for each of %d to %d hypotheses, called like \"loglik_empty\"; or name them with --hypotheses; " UPLOAD_RAW_READINGS,
        first->name, HYPOTHESES_MIN, TRACK_HYPOTHESES_MAX);
}

/* Rows without names go by their numbers, so one that is missing would shift all later ones. */
static enum status logbook_check_length(struct importer *importer, const struct logbook_work *work,
                                        const struct input *input) {
    if (!work->has_numbered || work->ended == work->first_ended) return STATUS_OK;
    return importer_fail(
        importer, STATUS_MISSING,
        "%s has another number of rows than the first file, and no column names the questions; add a column \"subject\"",
        input->name);
}

static enum status logbook_read_reports(struct importer *importer, struct input *input, struct track_file *file) {
    struct logbook_work *work = file->context;
    work->input = input;
    work->first = work->seat = work->logbook->count;
    work->earlier = work->subjects.count;
    TRY(track_file_read_reports(importer, input, file));
    if (work->logbook->count == work->first)
        return importer_fail(importer, STATUS_MISSING, "%s has no report on any question", input->name);
    if (work->first == 0) work->first_ended = work->ended;
    return logbook_check_length(importer, work, input);
}

static enum status logbook_read_answers(struct importer *importer, struct input *input, struct track_file *file) {
    struct logbook_work *work = file->context;
    struct logbook *logbook = work->logbook;
    size_t answered = 0;
    logbook->truths = logbook_resized(NULL, 0, logbook->questions);
    work->earlier = work->subjects.count;
    TRY(track_file_read_answers(importer, input, file));
    TRY(logbook_check_length(importer, work, input));
    while (answered < logbook->questions && logbook->truths[answered] == CREDIMUS_NO_ANSWER) answered++;
    if (answered == logbook->questions)
        return importer_fail(
            importer, STATUS_MISSING,
            "%s answers none of the sensors' questions; its subjects must be exactly theirs; " UPLOAD_ANSWERS_BY_TIME,
            input->name);
    for (uint32_t h = 0; h < work->each && work->are_unmarked; h++)
        if (memchr(logbook->truths, (int)h, logbook->questions) == NULL)
            return importer_fail(
                importer, STATUS_CONFLICT,
                "no answer is \"%s\", so that column may be something else; name the hypotheses with --hypotheses",
                (const char *)vote_hypothesis(logbook->hypotheses, h).data);
    if (work->strays > 0)
        importer_note(importer, "warning: answers in %s to questions that no sensor has: %zu", input->name,
                      work->strays);
    return STATUS_OK;
}

/* Moves the rules for the truth to the end, and returns how many others there are. Those are the sensors' rules, which so keep their bits
 * in `rules_met`. */
static uint32_t logbook_put_truths_last(struct guide_rules *rules) {
    const struct guide_rules given = *rules;
    uint32_t others = 0;
    for (uint32_t r = 0; r < given.count; r++)
        if (given.list[r].role != COLUMN_TRUTH) rules->list[others++] = given.list[r];
    for (uint32_t r = 0, at = others; r < given.count; r++)
        if (given.list[r].role == COLUMN_TRUTH) rules->list[at++] = given.list[r];
    return others;
}

/* Each file is loaded into the memory of the one before. */
static enum status logbook_read_all(struct importer *importer, const char *const *places, size_t count,
                                    const char *answers, struct input inputs[2], struct track_file file) {
    struct logbook_work *work = file.context;
    struct logbook *logbook = work->logbook;
    struct short_receiver receiver = {logbook_prepare, logbook_take_reports, logbook_recall, LOGBOOK_PIECE_BYTES};
    struct guide_rules *rules = &importer->guide.columns;
    const uint32_t rules_count = rules->count;
    /* In a sensor's file, the answers' column would be some hypothesis. But one table may hold everything. */
    if (count > 1 || strcmp(places[0], answers) != 0) rules->count = logbook_put_truths_last(rules);
    TRY(input_load(importer, places[0], &inputs[0]));
    TRY(logbook_find_hypotheses(importer, &inputs[0], work));
    work->each = json_array_size(logbook->hypotheses);
    file.hypotheses = logbook->hypotheses;
    file.short_path = &receiver;
    for (size_t i = 0; i < count; i++) {
        if (i > 0) TRY(input_load_over(importer, places[i], &inputs[(i - 1) % 2], &inputs[i % 2]));
        TRY(logbook_read_reports(importer, &inputs[i % 2], &file));
    }
    account_groups_print(file.accounts, importer);
    TRY(logbook_check_joins(importer, work));
    rules->count = rules_count;
    receiver.take = logbook_take_answers;
    file.take = logbook_take_answer;
    inputs[(count - 1) % 2].holds_answers = true;
    TRY(input_load_over(importer, answers, &inputs[(count - 1) % 2], &inputs[count % 2]));
    TRY(logbook_read_answers(importer, &inputs[count % 2], &file));
    return input_check_rules(importer, file.rules_met);
}

enum status logbook_load(struct importer *importer, const char *const *places, size_t count, const char *answers,
                         struct logbook *logbook) {
    struct logbook_work work = {.logbook = logbook, .capacity = LOGBOOK_FIRST_CAPACITY};
    struct account_groups accounts = {0};
    struct track_file file = {
        .take = logbook_take_report, .context = &work, .is_joined = true, .accounts = &accounts};
    struct input inputs[2] = {0};
    enum status status = logbook_read_all(importer, places, count, answers, inputs, file);
    account_groups_print(&accounts, importer);
    input_free(&inputs[0]);
    input_free(&inputs[1]);
    if (status == STATUS_OK) logbook->subjects = dictionary_dissolve(&work.subjects, &logbook->offsets);
    if (status == STATUS_OK) status = logbook_order(importer, &work);
    dictionary_free(&work.subjects);
    for (uint32_t m = 0; m < logbook->count; m++) {
        free(work.columns[m].judge);
        free(work.columns[m].list);
    }
    return status;
}

void logbook_free(struct logbook *logbook) {
    for (uint32_t m = 0; m < logbook->count; m++) {
        free(logbook->names[m]);
        free(logbook->reports[m]);
    }
    json_decref(logbook->hypotheses);
    free(logbook->truths);
    free(logbook->subjects);
    free(logbook->offsets);
    free(logbook->order);
}

/* A piece has the lines that begin in it. One of them may really lie inside a quoted field, but then the general path reads past it. */
#include "reader/evidence/short_path.h"

#include <math.h>
#include <stdlib.h>

#include "arrays/logliks.h"
#include "base/check.h"
#include "base/num.h"
#include "reader/evidence/row_work.h"
#include "reader/field/score.h"
#include "reader/guess/proposal.h"
#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"
#include "reader/table/plain_line.h"
#include "text/cores.h"
#include "wire/field.h"

enum { SHORT_PIECES = 64, SHORT_ROWS_MIN = 16 };

struct short_line {
    char *begin, *end;
};

struct short_piece {
    struct short_line *lines; /* of its plain rows */
    struct short_vote *votes;
    size_t count, capacity;
    size_t next, run_end; /* the rows between these are still to be taken, and have no other line among them */
};

struct short_path {
    struct evidence_row *row;
    struct upload_reading *reading;
    struct sheet *sheet;
    struct named_row record;
    uint32_t each;
    uint32_t spreads[CSV_FIELDS_MAX];
    struct slice judges[CSV_FIELDS_MAX]; /* unless a column names them */
    bool has_bare_scores, has_bare_labels;
    uint8_t columns[CSV_FIELDS_MAX]; /* of those, by judge and class */
    /* The stretch. */
    char *begin;
    unsigned ruled_out; /* as it was when that was read */
    size_t count;
    struct short_piece pieces[SHORT_PIECES];
};

/* Reading, on any thread. */

/* A copy of all that reading a row may change. */
struct short_desk {
    struct evidence_row row;
    struct named_row record;
    struct row_memory memory;
    struct upload_reading reading;
    struct blame blame;
    char joined[ROW_JOINED_BYTES];
};

static bool short_is_mapped(const struct short_desk *desk, uint32_t column) {
    const struct named_row *record = &desk->record;
    return column != LAYOUT_NONE &&
           guide_map(desk->reading.guide, record->columns[column], record->values[column]).data !=
               record->values[column].data;
}

static bool short_has_plain_names(struct short_desk *desk, bool is_ascii) {
    const struct named_row *record = &desk->record;
    const struct guide *guide = desk->reading.guide;
    const uint32_t *places = desk->row.layout.places;
    const struct slice subject = record->values[places[COLUMN_SUBJECT]];
    if (guide != NULL && guide->maps.count + guide->choices.count + desk->row.layout.choices.count > 0 &&
        (short_is_mapped(desk, places[COLUMN_SUBJECT]) || short_is_mapped(desk, places[COLUMN_SOURCE]) ||
         !row_is_chosen(&desk->row, guide)))
        return false;
    if (is_ascii) return subject.bytes > 0 && subject.bytes <= SUBJECT_BYTES_MAX;
    return field_text_valid(subject, SUBJECT_BYTES_MAX) &&
           row_check_text(&(struct row_work){.blame = &desk->blame}, &(struct cell){.value = subject}) == STATUS_OK;
}

struct short_scores {
    double best, second, least, sum;
    uint32_t likeliest;
};

static inline struct short_scores short_scores_of(const double *scores, uint32_t classes) {
    struct short_scores all = {scores[0], -HUGE_VAL, scores[0], scores[0], 0};
    for (uint32_t h = 1; h < classes; h++) {
        const double lesser = scores[h] < all.best ? scores[h] : all.best;
        all.likeliest += (scores[h] > all.best) * (h - all.likeliest);
        all.second = lesser > all.second ? lesser : all.second;
        all.best = all.best > scores[h] ? all.best : scores[h];
        all.least = all.least < scores[h] ? all.least : scores[h];
        all.sum += scores[h];
    }
    return all;
}

static inline void short_keep(const struct prediction *prediction, uint32_t classes, struct short_scores scores,
                              struct short_vote *ret_vote) {
    ret_vote->digest = prediction_digest(prediction, classes);
    ret_vote->vote = (int8_t)prediction->vote;
    ret_vote->truth = (int8_t)prediction->truth;
    ret_vote->form = (uint8_t)prediction->form;
    ret_vote->best = scores.best;
    ret_vote->second = scores.second;
}

/* The commonest vote is a number for each class and nothing else. Those that are well within the rules need no further look. */
__attribute__((always_inline)) static inline bool short_read_scores(const struct short_desk *desk,
                                                                    const uint8_t *columns, uint32_t classes,
                                                                    struct short_vote *ret_vote) {
    const struct vote_layout *layout = &desk->row.layout;
    const bool are_logarithms = layout->scale >= SCALE_LOGARITHMS;
    double scores[HYPOTHESES_MAX];
    if (!score_read_all(desk->record.values, columns, classes, desk->row.has_decimal_comma, scores)) return false;
    const struct short_scores all = short_scores_of(scores, classes);
    short_keep(&(struct prediction){.vote = all.likeliest,
                                    .truth = PLAIN_NO_VOTE,
                                    .scores = scores,
                                    .form = are_logarithms ? PREDICTION_LOGARITHMS : PREDICTION_PROBABILITIES},
               classes, all, ret_vote);
    return all.best > all.second && (are_logarithms ? all.best <= 0 || layout->is_shifted
                                                    : all.least >= 0 && all.best <= 1 && fabs(all.sum - 1) < 0.015);
}

/* The next commonest is a class by its very name, perhaps with a confidence that no other reading would fit. */
static inline bool short_read_label(const struct short_desk *desk, uint32_t column, struct short_vote *ret_vote) {
    const struct vote_layout *layout = &desk->row.layout;
    const uint32_t number = layout->numbers[column];
    struct prediction prediction = {.truth = PLAIN_NO_VOTE,
                                    .form = number != LAYOUT_NONE ? PREDICTION_CONFIDENCE : PREDICTION_LABEL};
    while (prediction.vote < layout->count &&
           !slice_equal(desk->record.values[column], layout->names[prediction.vote]))
        prediction.vote++;
    if (prediction.vote == layout->count || layout->has_shares[column]) return false;
    if (number != LAYOUT_NONE &&
        (layout->count == 2 || layout->scale > SCALE_PROBABILITIES ||
         !score_read(desk->record.values[number], desk->row.has_decimal_comma, &prediction.confidence) ||
         prediction.confidence > 1 || prediction.confidence * layout->count < 1))
        return false;
    short_keep(&prediction, layout->count, (struct short_scores){.best = prediction.confidence}, ret_vote);
    return true;
}

__attribute__((noinline)) static bool short_read_vote(const struct short_path *path, struct short_desk *desk,
                                                      uint32_t spread, struct short_vote *ret_vote) {
    const uint32_t classes = desk->row.layout.count;
    struct row_work work = {.row = &desk->row,
                            .reading = &desk->reading,
                            .blame = &desk->blame,
                            .joined = desk->joined,
                            .spread = spread};
    struct row_vote vote;
    desk->memory.ruled_out = path->ruled_out;
    if (!row_read_plain(&work, &vote)) return false;
    short_keep(&vote.prediction, classes,
               vote.prediction.form >= PREDICTION_PROBABILITIES
                   ? short_scores_of(vote.scores, classes)
                   : (struct short_scores){.best = vote.prediction.confidence},
               ret_vote);
    return desk->memory.ruled_out == path->ruled_out;
}

static inline bool short_keep_steps(const double *nats, uint32_t classes, struct short_vote *ret_vote) {
    ret_vote->vote = (int8_t)prediction_likeliest(nats, classes);
    return logliks_to_steps(nats, classes, ret_vote->steps);
}

/* A question's report. A pair of numbers fits the vote, and waits there for short_finish_pairs. */
static inline bool short_read_steps(const struct short_desk *desk, const uint8_t *columns, uint32_t classes,
                                    struct short_vote *ret_vote) {
    double nats[TRACK_HYPOTHESES_MAX];
    if (!score_read_all(desk->record.values, columns, classes, desk->row.has_decimal_comma, nats)) return false;
    if (classes > 2) return short_keep_steps(nats, classes, ret_vote);
    ret_vote->best = nats[0];
    ret_vote->second = nats[1];
    return !isinf(nats[0]) || !isinf(nats[1]);
}

/* Each step of that arithmetic waits for the one before. In a loop of its own, the processor works on several rows at once. */
static void short_finish_pairs(struct short_vote *votes, size_t count) {
    for (size_t i = 0; i < count; i++)
        (void)short_keep_steps((double[]){votes[i].best, votes[i].second}, 2, &votes[i]);
}

/* A question's answer, by the very name of a hypothesis. */
static bool short_read_answer(const struct short_desk *desk, struct short_vote *ret_vote) {
    const struct vote_layout *layout = &desk->row.layout;
    const struct slice word = desk->record.values[row_answer_column(&desk->row)];
    uint32_t truth = 0;
    while (truth < layout->count && !slice_equal(word, layout->names[truth])) truth++;
    ret_vote->vote = ret_vote->truth = (int8_t)truth;
    return truth < layout->count;
}

/* Whether the row's other cells, such as a remark with a marking, leave it as it is. */
__attribute__((noinline)) static bool short_means_no_more(struct short_desk *desk, uint32_t spread) {
    struct row_work work = {.row = &desk->row,
                            .reading = &desk->reading,
                            .blame = &desk->blame,
                            .joined = desk->joined,
                            .spread = spread};
    return row_take_meaning(&work) == STATUS_OK && work.meaning.omission == OMISSION_NONE &&
           work.meaning.marking == MARKING_GREEN;
}

static bool short_read_tracked(const struct short_path *path, struct short_desk *desk, struct short_vote *ret_votes) {
    const uint32_t *places = desk->row.layout.places, classes = desk->row.layout.count;
    const struct slice *values = desk->record.values;
    for (size_t i = 0; i < path->each; i++) {
        const uint8_t *columns = &path->columns[i * classes];
        const bool is_read = desk->reading.wants_answers ? short_read_answer(desk, &ret_votes[i])
                                                         : short_read_steps(desk, columns, classes, &ret_votes[i]);
        if (!is_read || (desk->row.layout.has_meanings && !short_means_no_more(desk, path->spreads[i]))) return false;
        ret_votes[i].subject = values[places[COLUMN_SUBJECT]];
        ret_votes[i].judge = places[COLUMN_SOURCE] != LAYOUT_NONE ? values[places[COLUMN_SOURCE]] : path->judges[i];
    }
    return true;
}

static bool short_read_row(const struct short_path *path, struct short_desk *desk, struct short_vote *ret_votes) {
    const uint32_t *places = desk->row.layout.places, classes = desk->row.layout.count;
    const struct slice *values = desk->record.values;
    const bool lacks_truth = places[COLUMN_TRUTH] == LAYOUT_NONE || values[places[COLUMN_TRUTH]].bytes == 0;
    const bool is_bare = path->has_bare_scores && lacks_truth;
    for (size_t i = 0; i < path->each; i++) {
        const uint8_t *columns = &path->columns[is_bare ? i * classes : 0];
        /* With few classes, loops over them would cost more than their bodies. */
        const bool is_read = is_bare && (classes == 2   ? short_read_scores(desk, columns, 2, &ret_votes[i])
                                         : classes == 3 ? short_read_scores(desk, columns, 3, &ret_votes[i])
                                                        : short_read_scores(desk, columns, classes, &ret_votes[i]));
        const bool is_label =
            path->has_bare_labels && lacks_truth &&
            short_read_label(desk, path->spreads[i] != LAYOUT_NONE ? path->spreads[i] : places[COLUMN_VOTE],
                             &ret_votes[i]);
        if (!is_read && !is_label && !short_read_vote(path, desk, path->spreads[i], &ret_votes[i])) return false;
        ret_votes[i].subject = values[places[COLUMN_SUBJECT]];
        ret_votes[i].judge = places[COLUMN_SOURCE] != LAYOUT_NONE ? values[places[COLUMN_SOURCE]] : path->judges[i];
    }
    return true;
}

static void short_grow(struct short_piece *piece, uint32_t each) {
    piece->capacity = 2 * piece->capacity + SHORT_ROWS_MIN;
    piece->lines = reallocarray(piece->lines, piece->capacity, sizeof *piece->lines);
    piece->votes = reallocarray(piece->votes, piece->capacity, each * sizeof *piece->votes);
    CHECK(piece->lines != NULL && piece->votes != NULL);
}

static char *short_next_line(char *at, char *end) {
    char *newline = memchr(at, '\n', (size_t)(end - at));
    return newline != NULL ? newline + 1 : end;
}

static void short_read_piece(void *context, size_t index) {
    struct short_path *path = context;
    const struct short_receiver *receiver = path->reading->short_path;
    struct short_piece piece = path->pieces[index];
    struct short_desk desk = {
        .row = *path->row, .record = *path->row->record, .memory = *path->row->memory, .reading = *path->reading};
    desk.row.record = &desk.record;
    desk.reading.layouts = NULL;
    desk.row.memory = &desk.memory;
    char *at = path->begin + index * receiver->piece_bytes;
    char *end = at + num_min_size(receiver->piece_bytes, (size_t)(path->sheet->csv.end - at));
    if (index > 0) at = short_next_line(at - 1, end);
    piece.count = piece.next = piece.run_end = 0;
    while (at < end) {
        bool is_ascii;
        const size_t bytes = plain_line_split(path->sheet, at, desk.record.values, &is_ascii);
        if (piece.count == piece.capacity) short_grow(&piece, path->each);
        struct short_vote *votes = piece.votes + piece.count * path->each;
        if (bytes > 0 && short_has_plain_names(&desk, is_ascii) &&
            (desk.reading.is_tracked ? short_read_tracked(path, &desk, votes) : short_read_row(path, &desk, votes)))
            piece.lines[piece.count++] = (struct short_line){at, at + bytes};
        at = bytes > 0 ? at + bytes : short_next_line(at, end);
    }
    if (upload_takes_logliks(path->reading) && desk.row.layout.count == 2)
        short_finish_pairs(piece.votes, piece.count * path->each);
    receiver->prepare(path->reading->context, piece.votes, piece.count, path->each);
    path->pieces[index] = piece;
}

/* Handing over, in order. */

static void short_count(struct short_path *path, const struct short_vote *votes, size_t rows) {
    struct upload_reading *reading = path->reading;
    const uint32_t count = (uint32_t)rows * path->each, before = reading->classes[0];
    uint32_t ties = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (votes[i].vote >= 0)
            reading->classes[votes[i].vote]++;
        else
            ties++;
    }
    reading->sides[UPLOAD_FOR] += reading->classes[0] - before;
    reading->sides[UPLOAD_AGAINST] += count - ties - (reading->classes[0] - before);
    reading->sides[UPLOAD_NEITHER] += ties;
    reading->notes.rows += count;
    path->row->number += rows;
    path->sheet->csv.line += rows;
}

/* Few files need this, so their lines are split once more. */
static void short_tell_proposal(struct short_path *path, const struct short_line *lines, size_t rows) {
    struct evidence_row *row = path->row;
    const struct named_row *general = row->record;
    const uint64_t number = row->number;
    row->record = &path->record;
    for (size_t i = 0; i < rows && proposal_wants_rows(row, path->reading); i++) {
        bool is_ascii;
        (void)plain_line_split(path->sheet, lines[i].begin, path->record.values, &is_ascii);
        path->record.line = path->sheet->csv.line + i;
        row->number++;
        proposal_hear_row(row, path->reading);
    }
    row->record = general;
    row->number = number;
}

/* Returns whether it has taken any row. */
static bool short_take_run(struct short_path *path, struct short_piece *piece) {
    struct csv *csv = &path->sheet->csv;
    while (piece->next < piece->count && piece->lines[piece->next].begin < csv->at) piece->next++;
    if (piece->next == piece->count || piece->lines[piece->next].begin != csv->at) return false;
    size_t end = piece->run_end > piece->next ? piece->run_end : piece->next + 1;
    while (end < piece->count && piece->lines[end].begin == piece->lines[end - 1].end) end++;
    piece->run_end = end;
    struct short_vote *votes = piece->votes + piece->next * path->each;
    const size_t rows = path->reading->short_path->take(path->reading->context, votes, end - piece->next, path->each);
    if (rows == 0) return false;
    short_tell_proposal(path, piece->lines + piece->next, rows);
    short_count(path, votes, rows);
    piece->next += rows;
    csv->at = piece->lines[piece->next - 1].end;
    return true;
}

void short_path_run(struct short_path *path) {
    const struct csv *csv = &path->sheet->csv;
    const size_t piece_bytes = path->reading->short_path->piece_bytes;
    if (path->reading->layouts != NULL && path->reading->layouts->shown < LAYOUTS_ROWS_SHOWN) return;
    while (csv->at < csv->end) {
        size_t index = (size_t)(csv->at - path->begin) / piece_bytes;
        if (index >= path->count || path->ruled_out != path->row->memory->ruled_out) {
            path->begin = csv->at;
            path->ruled_out = path->row->memory->ruled_out;
            path->count = num_min_size((size_t)(csv->end - csv->at - 1) / piece_bytes + 1, SHORT_PIECES);
            cores_run(path->count, short_read_piece, path);
            index = 0;
        }
        if (!short_take_run(path, &path->pieces[index])) return;
    }
}

/* A question's numbers are logarithms, and its answers are one column that no rule renames. */
static bool short_fits_tracked(const struct evidence_row *row, const struct upload_reading *reading) {
    if (!reading->wants_answers) return row->layout.shape == LAYOUT_COLUMNS && row->layout.scale >= SCALE_LOGARITHMS;
    return row_answer_column(row) != LAYOUT_NONE && row->spreads <= 1 && reading->guide->maps.count == 0;
}

/* Each name is one cell or heading, and no date is read, since zones are the whole process's. */
static bool short_fits(const struct evidence_row *row, const struct upload_reading *reading) {
    const uint32_t *places = row->layout.places;
    return reading->short_path != NULL && reading->wants_scores && row_is_compared(reading) &&
           reading->subject == NULL && reading->marking == MARKING_GREEN && row->record->form == NULL &&
           !row->has[COLUMN_QUESTION] && !row->has[COLUMN_VALUE] && !row->has[COLUMN_EXPIRY] &&
           !(layouts_list_labels(reading->layouts) && (row->has[COLUMN_VOTE] || row->has[COLUMN_TRUTH])) &&
           !row->layout.has_rivals && places[COLUMN_SUBJECT] != LAYOUT_NONE &&
           (!row->has[COLUMN_SOURCE] || (places[COLUMN_SOURCE] != LAYOUT_NONE && row->spreads <= 1));
}

/* Whether each class's name is a label for it, whatever else a pinned layout lists. */
static bool short_has_plain_labels(const struct evidence_row *row) {
    for (uint32_t i = 0; i < row->record->count && row->layout.count == 2; i++)
        if (row->roles[i] == COLUMN_VOTE && row->layout.classes[i] < 2 &&
            meaning_truth(row->layout.names[row->layout.classes[i]]) == 0)
            return false; /* under "is_no", the name "no" is not plain */
    for (uint32_t i = 0; i < row->record->count; i++)
        for (uint32_t h = 0; h < row->layout.count && row->layout.labels[i] != NULL && row->roles[i] == COLUMN_VOTE;
             h++)
            if (!json_equal(label_list_find(row->layout.labels[i], row->layout.names[h]),
                            json_array_get(row->terms.hypotheses, h)))
                return false;
    return true;
}

struct short_path *short_path_open(struct evidence_row *row, struct upload_reading *reading, struct sheet *sheet) {
    if (!short_fits(row, reading) || (reading->is_tracked && !short_fits_tracked(row, reading))) return NULL;
    struct short_path *path = malloc(sizeof *path);
    CHECK(path != NULL);
    *path = (struct short_path){
        .row = row, .reading = reading, .sheet = sheet, .record = *row->record, .begin = sheet->csv.at};
    const struct vote_layout *layout = &row->layout;
    path->has_bare_scores = layout->shape == LAYOUT_COLUMNS && layout->scale != SCALE_PERCENTAGES &&
                            layout->scale != SCALE_COUNTS && row->spreads > 0 && !layout->has_meanings &&
                            !row->has[COLUMN_VOTE] && row->rates.classes == 0 && !layout->has_watched;
    path->has_bare_labels = (row->spreads > 0 || layout->places[COLUMN_VOTE] != LAYOUT_NONE) &&
                            !row->has[COLUMN_LLR] && !row->has[COLUMN_LOGLIK] && !row->has[COLUMN_PROBABILITY] &&
                            !layout->has_meanings && !layout->has_watched && row->rates.classes == 0 &&
                            (reading->guide == NULL || reading->guide->maps.count == 0) &&
                            short_has_plain_labels(row);
    for (uint32_t i = 0; i < row->record->count && row->spreads > 0; i++) {
        if (!row->is_spread[i]) continue;
        if (!row->has[COLUMN_SOURCE] && (row_judge(row, i).bytes > 0 || row->spreads > 1))
            path->judges[path->each] =
                row_name(&(struct row_work){.row = row, .reading = reading, .spread = i}, COLUMN_SOURCE).value;
        for (uint32_t k = i; k < row->record->count && (path->has_bare_scores || upload_takes_logliks(reading)); k++)
            if (layout->leaders[k] == i) path->columns[path->each * layout->count + layout->classes[k]] = (uint8_t)k;
        path->spreads[path->each++] = i;
    }
    /* A remark is only searched for markings, unless it chooses rows or shows their order. */
    const bool are_compared =
        (reading->guide != NULL && reading->guide->choices.count + reading->guide->maps.count > 0) ||
        layout->choices.count > 0 || row->surveyed[layout->places[COLUMN_SUBJECT]]->kind == HEADING_INDEX;
    for (uint32_t i = 0; i < row->record->count; i++)
        sheet->is_unread[i] = row->roles[i] <= COLUMN_IGNORE && !layout->is_watched[i] && !are_compared;
    if (path->each == 0) path->spreads[path->each++] = LAYOUT_NONE;
    return path;
}

void short_path_close(struct short_path *path) {
    for (size_t i = 0; path != NULL && i < SHORT_PIECES; i++) {
        free(path->pieces[i].lines);
        free(path->pieces[i].votes);
    }
    free(path);
}

void short_path_find_places(const struct dictionary *subjects, struct short_vote *votes, size_t rows, uint32_t each) {
    const struct dictionary_entry *entry = NULL, *entries[DICTIONARY_BATCH_MAX];
    struct slice texts[DICTIONARY_BATCH_MAX];
    for (size_t row = 0; row < rows;) {
        entry = dictionary_next(subjects, entry);
        if (entry != NULL && slice_equal(dictionary_text(entry), votes[row * each].subject)) {
            votes[row++ * each].place = entry->value;
            continue;
        }
        const size_t count = row == 0 ? 1 : num_min_size(rows - row, DICTIONARY_BATCH_MAX);
        for (size_t i = 0; i < count; i++) texts[i] = votes[(row + i) * each].subject;
        dictionary_find_all(subjects, texts, count, entries);
        for (size_t i = 0; i < count; i++) {
            entry = entries[i];
            votes[row++ * each].place = entry != NULL ? entry->value : 0;
        }
    }
}

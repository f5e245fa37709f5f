/* What the steps of reading one row share. They follow the roles and the layout, and change neither. Private to this room. */
#ifndef READER_ROW_WORK_H
#define READER_ROW_WORK_H

#include "reader/evidence/evidence_row.h"
#include "reader/field/amount.h"

enum { ROW_JOINED_BYTES = 2 * SUBJECT_BYTES_MAX };

struct row_work {
    const struct evidence_row *row;
    struct upload_reading *reading;
    struct blame *blame;
    json_t *tell; /* NULL for a jury */
    struct meaning meaning;
    uint32_t spread;   /* the one of several votes or values that is read now, or LAYOUT_NONE */
    uint32_t favoured; /* the hypothesis that the row is for, or PLAIN_NO_VOTE */
    bool abstains;     /* unlike a vote that is pending, or that the user skips */
    bool is_rounded;
    bool is_dated;     /* by the row, and not by the clock */
    struct slice unit; /* of a reading, if the terms have none */
    bool has_unit;     /* the terms', and it says so */
    char *joined;      /* ROW_JOINED_BYTES */
};

static inline struct meaning_reader row_meanings(const struct row_work *work) {
    return (struct meaning_reader){work->reading->guide, work->reading->now_us, &work->reading->omitted, NULL, false};
}

/* Whether the rows may be of several judges or sensors. */
static inline bool row_is_compared(const struct upload_reading *reading) {
    return reading->take != NULL || (reading->predict != NULL && !reading->is_one_judge);
}

/* evidence_row.c. A cell is after the guide's mapping, and valid until the next call. */
struct cell row_cell(struct row_work *work, enum column_role role);
enum status row_check_text(const struct row_work *work, const struct cell *cell) MUST_USE;
enum status row_take_meaning(struct row_work *work) MUST_USE;
bool row_goes_on(const struct row_work *work);
void row_note_sample(const struct row_work *work, const struct prediction *prediction);

/* row_names.c: whose a row is, and about what. */
struct cell row_name(struct row_work *work, enum column_role role);
enum status row_check_subject(struct row_work *work) MUST_USE;
enum status row_check_unit(struct row_work *work) MUST_USE;
/* `about` is the subject, or without a topic the question. */
enum status row_check_source(struct row_work *work, const char *about) MUST_USE;
enum status row_set_subject(struct row_work *work) MUST_USE;
enum status row_refuse_nameless(const struct row_work *work);

/* row_reading.c: a sensor's value, and any row's time. */
enum status row_spell(const struct row_work *work, const struct cell *cell, struct slice text,
                      char ret_number[AMOUNT_BYTES_MAX + 1]) MUST_USE;
enum status row_set_value(struct row_work *work) MUST_USE;
enum status row_set_time(struct row_work *work) MUST_USE;
enum status row_put_reading(struct row_work *work, struct upload *upload) MUST_USE;

/* row_strays.c: what a reading would lose with the columns that are not read. The first is for a value without a unit. */
enum status row_check_stray_unit(const struct row_work *work, uint32_t column, struct slice *ret_unit) MUST_USE;
enum status row_check_stray_time(const struct row_work *work, const struct cell *time, bool lacks_zone) MUST_USE;
enum status row_check_stray_quantity(const struct row_work *work, const struct plain_row *plain) MUST_USE;

/* row_vote.c: what a judge says. */
struct row_vote {
    struct prediction prediction;
    /* If one number says it all: the class that it is the probability of; else PLAIN_NO_VOTE. A bare label has 1. */
    uint32_t owner;
    double share;
    uint32_t column; /* of the first number, or LAYOUT_NONE */
    double scores[HYPOTHESES_MAX];
};

static inline struct prediction *row_vote_begin(const struct row_work *work, struct row_vote *ret_vote) {
    ret_vote->prediction = (struct prediction){
        .line = work->row->record->line, .vote = PLAIN_NO_VOTE, .truth = PLAIN_NO_VOTE, .scores = ret_vote->scores};
    ret_vote->owner = PLAIN_NO_VOTE;
    ret_vote->share = 1;
    return &ret_vote->prediction;
}

enum status row_read_vote(struct row_work *work, struct row_vote *vote) MUST_USE;
/* LAYOUT_NONE if the judge's label is empty. */
uint32_t row_label_column(const struct row_work *work);
/* Whether it has a probability in place of a label. */
bool row_has_share(const struct row_work *work, uint32_t column);
void row_abstain(struct row_work *work, struct slice cause);
/* As it is written. Empty for LAYOUT_NONE. */
struct cell row_cell_at(const struct row_work *work, uint32_t column);

/* row_label.c. PLAIN_NO_VOTE for an abstention. */
enum status row_read_label(const struct row_work *work, uint32_t column, uint32_t *ret_class) MUST_USE;
uint32_t row_affirmed(const struct row_work *work, uint32_t column);
/* Refuses a digit or number that could be for either class. */
enum status row_refuse_side(const struct row_work *work, uint32_t column);

/* row_doubts.c: a status or an error, before the vote is read; and the watched columns, against the vote as it is written. */
enum status row_take_failure(struct row_work *work, uint32_t column) MUST_USE;
enum status row_check_watched(const struct row_work *work, uint32_t vote) MUST_USE;

/* row_belief.c: that as a question's evidence. */
enum status row_set_amounts(struct row_work *work) MUST_USE;
/* row_jury.c: that as a jury's. STATUS_DUPLICATE for a repeated row. */
enum status row_put_prediction(struct row_work *work, struct upload *upload) MUST_USE;
/* For a known answer that is no class: refuses a word that may be one. */
enum status row_check_unanswered(const struct row_work *work, uint32_t column) MUST_USE;
/* For the short path: the prediction without its names. False if there is anything to note or refuse. */
bool row_read_plain(struct row_work *work, struct row_vote *ret_vote);

#endif

/* The fourth step of a spot check: the table of verdicts, with the answers that people have given outside the sample. */
#ifndef CMD_SPOT_TABLE_H
#define CMD_SPOT_TABLE_H

#include "labels_cli/spot/group/spot_group.h"
#include "text/scan.h"

struct spot_table {
    struct spot_session *session;
    const struct spot_votes *votes;
    const struct spot_sample *sample;
    const struct spot_answers *answers;
    struct spot_group *group; /* which decides it, if it has drawn the sample */

    /* NULL until the table is decided. */
    const struct spot_check *check;
    uint8_t *fates;
    int8_t *reviews; /* as in the library's table */
    struct credimus_ballots verdicts;
    struct credimus_spot_report report;
    json_t *written;    /* spot_written.c; NULL without the page */
    size_t passed_over; /* reviews that count nowhere */
};

static inline bool spot_is_undecided(const struct spot_table *table, size_t row) {
    return table->fates[row] == CREDIMUS_SPOT_UNSURE || table->fates[row] == CREDIMUS_SPOT_UNBACKED;
}

/* A class, CREDIMUS_NO_ANSWER or CREDIMUS_SPOT_NO_CLASS. */
static inline int8_t spot_label(const struct spot_table *table, size_t row) {
    return (table->reviews[row] != CREDIMUS_NO_ANSWER ? table->reviews : table->verdicts.answers)[row];
}

/* A cell without the apostrophe that keeps a spreadsheet from computing it (publish/case_table.h). */
static inline struct slice spot_unmark(struct slice cell) {
    (void)scan_prefix(&cell, "'");
    return cell;
}

/* spot_table.c */
/* Ascending, for the caller to free. */
uint32_t *spot_list_rows(const struct spot_table *table,
                         bool (*is_wanted)(const struct spot_table *table, size_t row), uint32_t *ret_count);
enum status spot_decide_table(struct spot_table *table) MUST_USE;
/* By row, the class that loose enough terms would give, for the caller to free. A group's terms are fixed, so it has just its verdicts. */
int8_t *spot_guess_rows(const struct spot_table *table, bool is_by_class);

/* spot_reviews.c */
/* Those of --reviewed, after the page's own if `page_sheet` is not NULL. Refuses sheets that contradict each other. */
enum status spot_load_reviews(struct spot_table *table, const char *page_sheet) MUST_USE;

/* spot_written.c */
/* Reads the file that the page has left, unless it has just begun its reviews. */
enum status spot_load_written(struct spot_table *table, bool is_resumed) MUST_USE;
/* Whether a table has had this review for the row. */
bool spot_was_written(const struct spot_table *table, size_t row, int8_t answer);
/* The table in the person's hands has moved on from it. */
void spot_forget_written(const struct spot_table *table, size_t row, int8_t answer);
/* Adds today's reviews, and saves all. It must be on disk before a table that has them. */
int spot_save_written(const struct spot_table *table);

/* spot_typed.c */
bool spot_is_table(struct slice text);
/* Puts what a person has answered in such a table among the answers to all cases, and counts it. It modifies the text. */
enum status spot_read_typed(struct spot_table *table, struct input *input, int8_t *answers,
                            size_t *ret_count) MUST_USE;
/* Before a file is replaced. The page takes over the labels that were typed into it, and counts them; otherwise they are refused. */
enum status spot_spare_labels(struct spot_table *table, enum spot_file file, size_t *ret_taken) MUST_USE;

#endif

/* Finds the case that a row of a saved table stands for. People sort a table, and a spreadsheet rewrites subjects: 0096 becomes 96, 19
 * digits become 1.2E+18, and MARCH1 becomes a date. So a row is found by its subject, or by its subject's number, or at last by its place. */
#ifndef CMD_SPOT_MATCH_H
#define CMD_SPOT_MATCH_H

#include "labels_cli/spot/table/spot_table.h"

#define SPOT_NO_ROW UINT32_MAX

/* It begins with the decided table, and zeros. */
struct spot_match {
    const struct spot_table *table;
    uint32_t next;   /* the row that follows if nobody has sorted the table */
    bool is_sorted;  /* some row was out of its place */
    bool is_guessed; /* some row was found by its place alone */
    bool has_twins;  /* a group's subject recurs, and only the order tells its cases apart */

    /* Made for the first row that is not simply the next. */
    uint32_t *rows;
    struct checked subjects;
    struct spot_number *numbers;
    size_t numbers_count;
};

/* For each row's subject in turn. Returns the case's row, or SPOT_NO_ROW. */
uint32_t spot_match_row(struct spot_match *match, struct slice cell);
/* Frees it. False if a row may have been taken for another case. */
bool spot_match_end(struct spot_match *match);
/* With the 15 digits that a spreadsheet keeps. NaN if the text is no number. */
double spot_read_number(struct slice text);

#endif

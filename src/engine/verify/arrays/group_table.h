/* Every daemon, and every reader who doubts them, must get the same table from a spot check's record and its ballot boxes. This lays
 * the boxes out as votes, and applies the rule of conformal/spot_check.h. It uses only its arguments, so any thread may run it. */
#ifndef ARRAYS_GROUP_TABLE_H
#define ARRAYS_GROUP_TABLE_H

#include "conformal/spot_check.h"
#include "wire/certificate.h"
#include "wire/juries/group_check.h"

/* It heads its memory, and borrows the record. Rows are in the order of the boxes, and members in that of the record. */
struct group_table {
    const struct group_check *check;
    struct spot_check spot;      /* its sample has no truths until the table is decided */
    struct credimus_votes votes; /* a subject may recur */
    uint64_t *numbers;           /* by row: in the docket */
    int8_t *immediate;           /* by row: the verdict that it was sealed with, or -1 */
    uint16_t *ballots;           /* by row: those that it was boxed with */
    uint32_t *drawn;             /* rows, ascending, as the record's answers are */
    /* Once it is decided. */
    uint8_t *fates;
    struct credimus_ballots verdicts;
    struct credimus_spot_report report;
    struct withholding withheld;
    struct check_summary summary;
};

size_t group_table_bytes(const struct group_check *check, size_t boxes_bytes);
/* For a check that is drawn. Its boxes lie end to end, newest first, and the caller has checked their hashes. `table` has
 * group_table_bytes, aligned as by malloc. A decoding error, or STATUS_BAD_PROOF if they don't hold its cases. */
enum status group_table_draw(const struct group_check *check, struct slice boxes, struct group_table *table) MUST_USE;
/* Once the record has answers. A final record does not say whether it withholds, but its number of verdicts shows that. */
void group_table_decide(struct group_table *table);
struct check_row group_table_row(const struct group_table *table, uint32_t row);
/* The strict finding on those drawn cases of a decided table that were sealed at or after this second. */
struct check_immediate group_table_finding_since(const struct group_table *table, uint64_t since_s);

/* Whether a decided table has the summary of its final record. */
bool group_table_agrees(struct group_table *table);

/* Both steps for the `box` lines of a verified certificate. STATUS_CONFLICT if that gives another summary than the record has. */
size_t group_table_repeat_bytes(const struct group_check *check, struct slice lines);
enum status group_table_repeat(const struct group_check *check, struct slice lines,
                               struct group_table *table) MUST_USE;

#endif

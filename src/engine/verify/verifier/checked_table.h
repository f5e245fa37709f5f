/* A spot check's certificate proves its record like any leaf. This is the rest: that its rows are the table which that record sums up, and
 * that any ballot boxes are those which its opening fixed. Computing the table again takes memory, so arrays/group_table.h does that. */
#ifndef VERIFIER_CHECKED_TABLE_H
#define VERIFIER_CHECKED_TABLE_H

#include "verifier/table.h"
#include "wire/juries/group_check.h"

struct verified_check {
    struct slice record; /* for group_check_read; in the scratch */
    struct slice topic;  /* likewise */
    uint64_t jury, number;
    uint64_t newest_s;
    struct slice rows;  /* for check_row_take; borrowed from the file */
    struct slice boxes; /* their lines, likewise; empty without ballots */
};

/* Sets the positions, the count of verdicts, the odds, the members and the first time of `ret_table`; it has no `rows`.
 * STATUS_BAD_PROOF, STATUS_NOT_FINAL for a check that has lapsed, or a decoding error. */
enum status verify_checked_table(const struct certificate *certificate, struct verified_check *ret_check,
                                 struct verified_table *ret_table) MUST_USE;
/* Adds the jury's history of checks, which must be there: or a server could hide those that have lapsed. */
enum status verify_checked_history(const struct certificate *certificate, const struct verified_check *check,
                                   const struct hash *topics, struct verified_table *table) MUST_USE;

#endif

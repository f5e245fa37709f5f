/* A calibrated jury's verdicts go to programs and to spreadsheets, from a certificate or straight from files. This writes the
 * one table that all of them get, in CSV.
 *
 * Any member can invent a subject, and a spreadsheet runs a cell that begins like a formula. Such a cell gets an apostrophe in
 * front. So does one that begins with an apostrophe: a program that drops one leading apostrophe has the exact text. */
#ifndef PUBLISH_CASE_TABLE_H
#define PUBLISH_CASE_TABLE_H

#include <stdio.h>

#include "base/bytes.h"

struct case_row {
    struct slice subject;
    struct slice outcome; /* empty: undecided */
    uint32_t one_in;      /* the odds that were reached; 0 without a majority */
    uint32_t ballots;
    bool is_checked;    /* in a spot check's sample, so the outcome is the checker's */
    bool is_reviewed;   /* outside that sample, with a person's answer as the outcome */
    const char *reason; /* in a topic of questions, in place of the odds: empty for a verdict. Otherwise NULL */
};

/* Errors are left in the stream, which no other thread may be using. */
void case_table_put_header(FILE *out);
/* For rows that have a reason. */
void case_table_put_reason_header(FILE *out);
void case_table_put(FILE *out, const struct case_row *row);
/* One cell of text, for other tables about the same cases. */
void case_table_put_cell(FILE *out, struct slice text);
/* The same for one that is not empty, by the caller's own rule for the apostrophe. */
void case_table_put_marked(FILE *out, struct slice text, bool has_apostrophe);

#endif

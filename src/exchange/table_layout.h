/* Finds out what the columns of a table of reports hold, by their names and by their values. Private to this room. */
#ifndef EXCHANGE_TABLE_LAYOUT_H
#define EXCHANGE_TABLE_LAYOUT_H

#include "exchange/meaning.h"
#include "exchange/sheet.h"
#include "exchange/subject.h"

enum table_column { SUBJECT, SOURCE, REPORT, TIME, COUNT, CONFIDENCE, OBSERVATION, ID, COLUMNS };

struct table_layout {
    enum marking marking; /* of all rows, from above the header */
    bool has_indicators;  /* a subject that is free text is a mistake */
    enum meaning_role roles[CSV_FIELDS_MAX];
};

/* Opens the sheet, and notes in `reports` how it is read. STATUS_NOT_FOUND: there is no header. */
enum status table_layout_open(char *text, size_t bytes, struct reports *reports, struct sheet *ret_sheet,
                              struct table_layout *ret_layout, struct blame *ret_blame) MUST_USE;
/* As subject_of_indicator, but an indicator may follow its type: "Ip:192.0.2.1". */
bool table_layout_subject(struct slice cell, struct subject *ret_subject);

#endif

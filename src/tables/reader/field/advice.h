/* Refusals of a table's cell that end with the options that would work, spelled so that a shell takes them. */
#ifndef READER_ADVICE_H
#define READER_ADVICE_H

#include "reader/field/guide.h"

/* Appends to the blame's text, as far as there is room. */
void advice_add(struct blame *blame, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Appends "--column ROLE=NAME", "--map NAME:VALUE=WORD" or "--only NAME=VALUE". A name that is not plain ASCII gives way to
 * the number, and such a value to "*". A map for a column of all zeros is for every column. */
void advice_column(struct blame *blame, enum column_role role, struct column column);
void advice_map(struct blame *blame, struct column column, struct slice value, const char *word);
void advice_only(struct blame *blame, struct column column, struct slice value);

/* One cell, and where it stands. */
struct cell {
    struct column column;
    enum column_role role;
    uint64_t line;
    struct slice value;
};

/* The value of two columns with one role: a day and a clock, or the parts of a name. It may be in `room`, as may `first`. */
struct slice cell_join(enum column_role role, struct slice first, struct slice second, char *room, size_t bytes);
/* Whether it is a time of day, which a date in another column would complete. */
bool cell_is_clock(struct slice value);

/* Fills the blame with the cell and `why`, and returns `status`. */
enum status advice_refuse(struct blame *ret_blame, const struct cell *cell, enum status status, const char *why);
/* Appends how to say what the value means, as one of `words` (NULL: there is no such way), or to do without the column. */
enum status advice_remedy(struct blame *blame, const struct cell *cell, enum status status, const char *words);
/* Reads a time, or refuses it with the options that would settle it. One that `is_needed` can't be done without. */
enum status advice_take_time(const struct guide *guide, const struct cell *cell, bool is_needed, uint64_t *ret_us,
                             struct blame *ret_blame) MUST_USE;

#endif

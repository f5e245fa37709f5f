/* Sends a checker's answers to its member, and adds up what has become of them (credimus-answer(1)).
 *
 * A member takes the answers of one request in the order of sealing. More than fit a request are first sorted by the numbers that a
 * dry run gives, so what the group learns does not depend on a file's order. */
#ifndef IMPORT_ANSWERING_H
#define IMPORT_ANSWERING_H

#include "import/importer.h"
#include "text/text.h"

struct answering {
    struct importer *importer; /* with a client */
    const char *topic, *ack;
    bool is_correction;
    bool is_dry_run; /* the member only says what would become of them */
    bool may_try;    /* it knows dry runs */
    bool is_sorted;  /* the rows are to be sent in the order that they have */
    /* Is set. The totals have the names of the API's, and each refused row has a "line" in place of its "index". */
    json_t *outcome;
    /* Private. */
    struct answering_row *rows;
    size_t count, capacity;
    struct text texts;
};

/* A `truth` with NULL data will never be known. The texts are copied. */
void answering_add(struct answering *answering, uint64_t line, struct slice subject, struct slice truth);
/* It can be called again, as after a dry run. Refused rows are no failure. After a failure, `outcome` has what was sent before. */
enum status answering_send(struct answering *answering) MUST_USE;
/* A dry run, whose outcome is that of a sending. */
enum status answering_try(struct answering *answering) MUST_USE;
/* Adds another sending's totals and refused rows to the outcome. NULL only makes sure that there is one. */
void answering_add_outcome(struct answering *answering, const json_t *outcome);
/* Takes the rows whose questions have not begun or been sealed out of the outcome's refused ones, and counts them. */
size_t answering_drop_unsealed(struct answering *answering);

struct slice answering_subject_at(const struct answering *answering, size_t row);
/* NULL data if it will never be known. */
struct slice answering_truth_at(const struct answering *answering, size_t row);
void answering_copy(struct answering *answering, const struct answering *from, size_t row);
void answering_free(struct answering *answering);

/* Of a due question as the API has it. Empty if the member's log lacks it. */
struct slice answering_due_subject(const json_t *due);
/* Visits a topic's due questions as the API has them, in the order of sealing. `is_all`: instead all that await an answer, also those on which this member has voted. */
enum status answering_each_due(struct importer *importer, const char *topic, bool is_all,
                               void (*visit)(void *context, json_t *due), void *context) MUST_USE;

#endif

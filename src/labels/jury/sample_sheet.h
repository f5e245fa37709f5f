/* A spot check's sample comes back from a person and a spreadsheet: sorted, with notes, gaps and slips. Its bound needs exactly the drawn
 * cases. This writes the sample's sheet and the like one of cases to review, and reads them again. */
#ifndef IMPORT_SAMPLE_SHEET_H
#define IMPORT_SAMPLE_SHEET_H

#include <stdio.h>

#include "jury/checked.h"
#include "jury/exhibits.h"

/* How the column "draw" begins in a group's sample, and what stands before the stamp in a sheet for review. */
#define SAMPLE_GROUP_MARK  "check1-"
#define SAMPLE_REVIEW_MARK "review-"

enum sample_kind { SAMPLE_OF_FILES, SAMPLE_OF_GROUP, SAMPLE_FOR_REVIEW };

/* The cases of a sheet. */
struct sample_cases {
    const struct credimus_votes *votes; /* only its subjects are read */
    const uint64_t *numbers; /* NULL, or ascending by row. A group's cases go by these, since a subject can recur */
    const char *stamp;
    const uint32_t *rows; /* ascending */
    uint32_t count;
    struct credimus_spot_terms terms; /* for which a sample of files was drawn; otherwise zeros */
};

/* A sheet's file, as it was saved. It borrows the text. */
struct sample_sheet {
    struct slice draw;
    struct credimus_stamp stamp;      /* the same, in a sample of files */
    struct credimus_spot_terms terms; /* zeros if it does not say, as before 0.9.0 */
    bool has_more_columns;
    bool has_exact_words; /* may be set: no person wrote its answers, so --map does not apply to the classes' names */
    uint32_t count;
    struct sample_row {
        uint64_t line;
        struct slice subject, truth, number;
    } * rows; /* the caller frees them, also after a failure */
};

/* As the column "terms" has them: "1 in 20", "1 in 20 by class", or "1 in 20 with 95 % confidence". */
enum { SAMPLE_TERMS_BYTES = 64 };
void sample_write_terms(const struct credimus_spot_terms *terms, char ret_text[SAMPLE_TERMS_BYTES]);

/* `exhibits` may be NULL. `words` has an answer or NULL for each case. */
void sample_write(FILE *out, const struct sample_cases *cases, bool is_for_review, const struct exhibits *exhibits,
                  const char *const *words);
bool sample_is_stamped(struct slice text);
bool sample_is_for_review(struct slice text);
/* Both modify the text. */
enum status sample_read(char *text, size_t bytes, enum sample_kind kind, struct sample_sheet *ret_sheet,
                        struct blame *ret_blame) MUST_USE;
/* Whether replacing this file could lose a checker's work, however it was rearranged. The exhibits' columns are no such work. */
bool sample_has_answers(char *text, size_t bytes, const struct exhibits *exhibits);

/* `checked` is of the same cases, and has no answers yet. */

/* Refuses a sheet unless it has each drawn case once, and no other. */
enum status sample_take_answers(struct checked *checked, const struct sample_cases *cases,
                                const struct sample_sheet *sheet, const char *name) MUST_USE;
/* Rows may be missing or added. Refuses an unknown case, two answers to one, and a sheet of another draw. */
enum status sample_take_reviews(struct checked *checked, const struct sample_cases *cases,
                                const struct sample_sheet *sheet, const char *name) MUST_USE;

#endif

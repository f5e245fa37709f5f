/* libcredimus: what to tell people before and after a spot check (credimus_spot_check(3)). The conventions are those of spot_check.h. */
#ifndef CREDIMUS_SPOT_REPORT_H
#define CREDIMUS_SPOT_REPORT_H

#include "spot_check.h"

#ifdef __cplusplus
extern "C" {
#endif

/* What the votes alone say, before anybody has answered. */
struct credimus_spot_outlook {
    uint32_t cases;
    uint32_t backed; /* cases in which some class has enough votes; no other case can be decided */
    /* If that is under half: a lower number of witnesses that backs more, and how many. Otherwise zeros. */
    uint32_t fewer_witnesses, backed_by_fewer;
};

/* `witnesses` is as in a stamp. */
int credimus_spot_foresee(const struct credimus_votes *votes, uint32_t witnesses,
                          struct credimus_spot_outlook *outlook, const char **fault);

/* The size of sample at which a person answers about the fewest cases, drawn and undecided ones together. By class it needs the share
 * of the rarest class, and is 0 if that is too small. It reaches the odds, unless no sample of this table does. */
uint32_t credimus_spot_advise(size_t cases, const struct credimus_spot_terms *terms, double rarest_share);

/* A review which says that none of the classes fits. The case then has no label. */
#define CREDIMUS_SPOT_NO_CLASS (-2)

/* What credimus_spot_decide has written, and what people have added. Texts are UTF-8. */
struct credimus_spot_table {
    const uint8_t *fates;
    const struct credimus_ballots *verdicts;
    const struct credimus_spot_report *report;
    const int8_t *reviews; /* NULL, or for each row a person's answer outside the sample, or CREDIMUS_NO_ANSWER */
    const char *const *members; /* their names */
    const char *const *notes;   /* on how the votes were read */
    size_t notes_count;
};

enum { CREDIMUS_SPOT_JSON, CREDIMUS_SPOT_HTML };
#define CREDIMUS_SPOT_TEXT_SIZE 1000000 /* enough for any report */

/* Writes the figures of the draw's last decision as JSON, or the report as one HTML file, with a NUL at the end. */
int credimus_spot_describe(const struct credimus_draw *draw, const struct credimus_spot_table *table, int format,
                           char *text, size_t size, const char **fault);

/* What heads a report. Either text may be NULL. */
struct credimus_spot_caption {
    const char *name; /* of the batch */
    const char *date;
};

/* The same, with a caption in the HTML. */
int credimus_spot_describe_batch(const struct credimus_draw *draw, const struct credimus_spot_table *table,
                                 const struct credimus_spot_caption *caption, int format, char *text, size_t size,
                                 const char **fault);

#ifdef __cplusplus
}
#endif

#endif

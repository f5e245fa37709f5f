/* Catalog: one small row for each question, so that a list can be searched, counted and sorted without decoding a
 * record. A page costs one pass over the rows, whatever its order and wherever it begins. */
#ifndef API_CATALOG_H
#define API_CATALOG_H

#include "api/cursor.h"
#include "base/prng.h"
#include "wire/record.h"

enum { CATALOG_PAGE_MAX = 1000 };

/* Among equals the newest comes first. Numbers have no probability: by sureness they come last, either way. */
enum catalog_order {
    CATALOG_OLDEST,
    CATALOG_NEWEST,
    CATALOG_CHANGED,
    CATALOG_SUREST,
    CATALOG_UNSUREST,
    CATALOG_MARGIN,
    CATALOG_TITLE,
    CATALOG_ORDERS
};

struct catalog_row {
    char *words; /* case-folded: the title, a newline, the subject */
    struct question_id id;
    uint64_t height;         /* of the last change */
    uint64_t verdict_height; /* since when the verdict, or its lapse, is as it is; 0: there never was one */
    uint64_t sureness;       /* grows with the probability of the leading hypothesis; 0 for a number */
    uint64_t outcome;        /* a hash of it */
    uint32_t changes;        /* calls of catalog_note */
    uint16_t margin;
    uint8_t status; /* enum question_status */
    bool is_own;
};

struct catalog {
    struct catalog_row *rows; /* in the order of creation */
    struct catalog_hit *hits; /* scratch space, one for each row */
    uint32_t count;
    uint32_t capacity;
    struct prng pivots;
};

/* All zeros: every question, oldest first. */
struct catalog_query {
    /* A part of the title or the subject in any letter case, or the beginning of the id. */
    const char *text;
    const char *subject; /* the canonical spelling of the text, which matches too; NULL: none */
    const char *outcome; /* decided for exactly this */
    bool has_status;
    enum question_status status;
    bool is_own;
    enum catalog_order order;
};

struct catalog_page {
    uint32_t questions[CATALOG_PAGE_MAX];
    uint32_t count;
    uint32_t matched;                           /* on all pages */
    uint32_t by_status[QUESTION_UNDECIDED + 1]; /* those that pass every filter but the status */
    bool has_next;
    struct cursor next;
};

/* No result depends on the seed; it keeps members from choosing titles that are slow to sort. */
void catalog_init(struct catalog *catalog, uint64_t seed);
void catalog_free(struct catalog *catalog);
/* A question has changed, or is the next new one (checked). */
void catalog_note(struct catalog *catalog, uint32_t index, const struct record_belief *belief, bool is_own);
/* `from` is the `next` of the page before, which new questions don't shift, or just an offset in `major`. */
void catalog_select(struct catalog *catalog, const struct catalog_query *query, const struct cursor *from,
                    uint32_t limit, struct catalog_page *ret_page);

#endif

/* Catalog: one small row for each question, so that a list can be searched, counted and sorted without decoding a
 * record. A search is one pass over the rows, in steps of bounded work.
 *
 * Invariant: rows may change between steps, and the page is still exact for the rows as they are at the last step. */
#ifndef INDEX_CATALOG_H
#define INDEX_CATALOG_H

#include "api/cursor.h"
#include "index/ranking.h"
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
    uint64_t number;         /* as in struct machine_question */
    uint64_t height;         /* of the last change */
    uint64_t verdict_height; /* since when the verdict, or its lapse, is as it is; 0: there never was one */
    uint64_t sureness;       /* grows with the probability of the leading hypothesis; 0 for a number */
    uint64_t outcome;        /* a hash of it */
    uint16_t words_bytes;
    uint16_t margin;
    uint8_t changes; /* calls of catalog_note, modulo 256 */
    uint8_t status;  /* enum question_status */
    bool is_own : 1;
    bool is_in_topic : 1;
    bool is_gone : 1;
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
    bool skips_topics;
    enum catalog_order order;
};

struct catalog_page {
    uint32_t questions[CATALOG_PAGE_MAX]; /* indexes of rows */
    uint32_t count;
    uint32_t matched;                           /* on all pages */
    uint32_t by_status[QUESTION_UNDECIDED + 1]; /* those that pass every filter but the status */
    bool has_next;
    struct cursor next;
};

/* Private to catalog.c. */
struct catalog_search {
    bool is_running;
    struct catalog_query query; /* without its texts */
    char *text;                 /* case-folded */
    char *subject;              /* case-folded */
    bool has_subject;           /* it can find rows that the text doesn't */
    bool has_outcome;
    uint64_t outcome;
    struct cursor from;
    bool has_cursor;
    struct ranking_entry cursor; /* the last entry of the page before */
    uint64_t offset;
    uint32_t low, high; /* the rows from `low` up to `high` are still to be visited */
    uint32_t by_status[QUESTION_UNDECIDED + 1];
};

/* All zeros is empty. */
struct catalog {
    struct catalog_row *rows;  /* in the order of creation */
    uint64_t *verdict_heights; /* for each section of the rows, the greatest so far */
    uint32_t count;
    uint32_t capacity;
    uint32_t gone; /* rows that wait to be removed */
    uint64_t next_number;
    struct catalog_search search;
    struct ranking ranking; /* the search's matches after its cursor */
};

void catalog_free(struct catalog *catalog);
/* A question has changed, or is newer than all others (checked). Returns its row's index. */
uint32_t catalog_note(struct catalog *catalog, uint64_t number, const struct record_belief *belief, bool is_own);
/* The question has left the state. Other rows may get other indexes. */
void catalog_forget(struct catalog *catalog, uint32_t index);
/* The index of the first row whose number is not less, or `count`. */
uint32_t catalog_seek(const struct catalog *catalog, uint64_t number);
/* The first question from `index` on whose verdict_height is above `height`, or `count`. */
uint32_t catalog_next_verdict(const struct catalog *catalog, uint32_t index, uint64_t height);

/* Replaces any running search. `from` is the `next` of the page before, which new questions don't shift, or just an
 * offset in `major`. */
void catalog_search_begin(struct catalog *catalog, const struct catalog_query *query, const struct cursor *from);
/* Does about `work` row visits and comparisons. True when the page is ready. */
bool catalog_search_step(struct catalog *catalog, uint64_t work);
/* Call right after the step that returned true. */
void catalog_search_end(struct catalog *catalog, uint32_t limit, struct catalog_page *ret_page);

#endif

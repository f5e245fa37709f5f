/* Search: one page of the list of questions, in steps of bounded work between which rows may change.
 *
 * A page costs its own length and the rows that it skips. Only a search for a part of a text reads every row. */
#ifndef INDEX_SEARCH_H
#define INDEX_SEARCH_H

#include "api/cursor.h"
#include "index/catalog.h"

enum { SEARCH_PAGE_MAX = 1000 };

/* Among equals the newest comes first. Numbers have no probability: by sureness they come last, either way. */
enum search_order {
    SEARCH_OLDEST,
    SEARCH_NEWEST,
    SEARCH_CHANGED,
    SEARCH_SUREST,
    SEARCH_UNSUREST,
    SEARCH_MARGIN,
    SEARCH_TITLE,
    SEARCH_ORDERS
};

/* All zeros: every question, oldest first. */
struct search_query {
    /* A part of the title or the subject in any letter case, the subject in any spelling, or the beginning of the id. */
    const char *text;
    bool is_whole;       /* no mere part of a title or a subject matches */
    const char *outcome; /* decided for exactly this */
    bool has_status;
    enum question_status status;
    bool is_own;
    bool skips_topics;
    bool is_closed; /* only for look-ups by subject */
    enum search_order order;
};

struct search_page {
    struct question_id questions[SEARCH_PAGE_MAX];
    uint32_t count;
    uint64_t total;
    uint64_t matched;                           /* on all pages */
    uint64_t by_status[QUESTION_UNDECIDED + 1]; /* those that pass every filter but the status */
    bool has_next;
    struct cursor next;
};

struct search;

/* `from` is the `next` of the page before, which new questions don't shift, or just an offset in `major`. The
 * query's texts must outlive the search. */
struct search *search_begin(struct catalog *catalog, const struct search_query *query, const struct cursor *from,
                            uint32_t limit);
/* The key by which the catalog must be ranked before each step. */
enum catalog_key search_needs(const struct search *search);
/* Whether the subjects of topics can match. */
bool search_has_topics(const struct search *search);
/* The page once it is ready, owned by the search; until then NULL. */
const struct search_page *search_step(struct search *search);
/* Whether a belief, which may have changed since its row was read, still passes the filters. */
bool search_admits(const struct search *search, const struct record_belief *belief);
/* NULL is ignored. */
void search_free(struct search *search);

#endif

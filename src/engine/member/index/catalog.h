/* Catalog: one small row in index.db for each question, with counts by class and outcome, and ranks by each sort key.
 *
 * Only the order of creation is ranked from the start. Any other key costs nothing until somebody first sorts by it;
 * from then on it is kept up to date. So are the fields that almost every report changes (catalog_is_fickle). */
#ifndef INDEX_CATALOG_H
#define INDEX_CATALOG_H

#include "index/shelf.h"
#include "index/sieve.h"
#include "subject/title.h"
#include "wire/record.h"

enum catalog_origin { CATALOG_OF_OTHERS, CATALOG_OF_OWN, CATALOG_OF_TOPIC, CATALOG_ORIGINS };
/* A row's class is its status and its origin. A filter is a set of classes. */
enum { CATALOG_CLASSES = (QUESTION_UNDECIDED + 1) * CATALOG_ORIGINS };
static inline unsigned catalog_class(enum question_status status, enum catalog_origin origin) {
    return (unsigned)status * CATALOG_ORIGINS + origin;
}

/* Ranks are sorted by key and then by number. Lists read them backwards, so that among equals the newest comes first. */
enum catalog_key {
    CATALOG_BY_NUMBER,
    CATALOG_BY_HEIGHT,
    CATALOG_BY_SURENESS,
    CATALOG_BY_DOUBT,
    CATALOG_BY_MARGIN,
    CATALOG_BY_TITLE,
    CATALOG_BY_VERDICT,
    CATALOG_BY_OUTCOME, /* only the rows that have one */
    CATALOG_KEYS
};

/* Whether a row's field for this key may be out of date until the row is ranked by it. */
static inline bool catalog_is_fickle(enum catalog_key key) {
    return key >= CATALOG_BY_HEIGHT && key <= CATALOG_BY_MARGIN;
}

/* Folding can make a text longer; the rest is cut off. */
enum { CATALOG_WORDS_BYTES = 4 * (TITLE_BYTES_MAX + SUBJECT_BYTES_MAX) };

struct catalog_row {
    int64_t number; /* as in struct machine_question; below 0 for a question that is known from the log alone */
    unsigned class;
    int64_t outcome;        /* catalog_hash; 0 unless it is decided */
    int64_t height;         /* of the last change */
    int64_t verdict_height; /* since when the verdict, or its lapse, is as it is; 0: there never was one */
    int64_t sureness;       /* grows with the probability of the leading hypothesis; 0 for a number */
    int64_t margin;
    struct question_id id;
    uint32_t names_count;           /* 0 for a subject of a topic, which the state finds by itself */
    int64_t names[TITLE_NAMES_MAX]; /* catalog_hash of each title_names */
    size_t words_bytes;
    char words[CATALOG_WORDS_BYTES]; /* case-folded: the title, a newline, the subject */
};

/* A place among the ranks of one key. */
struct catalog_rank {
    int64_t key;
    int64_t number;
    size_t title_bytes; /* 0 unless the key is CATALOG_BY_TITLE */
    uint8_t title[CATALOG_WORDS_BYTES];
};

enum { CATALOG_TALLIES_PENDING = 16 };
struct catalog {
    struct index_store *store;
    /* Describes a question as it is now, and returns false if it is gone. NULL: rows are never out of date. */
    bool (*refresh)(void *context, struct catalog_row *row);
    void *context;
    struct catalog_tally {
        int64_t outcome;
        unsigned class;
        int64_t change;
    } tallies[CATALOG_TALLIES_PENDING];
    size_t tallies_count;
    struct shelf shelf;
    struct sieve sieve; /* the owner frees it */
};

/* A new string in which "Straße" and "STRASSE" are the same. */
char *catalog_fold(const char *text);
/* A hash above 0. */
int64_t catalog_hash(struct slice text);
/* Fills all but the number. */
void catalog_describe(const struct record_belief *belief, bool is_own, struct catalog_row *row);

/* After store_renew. */
void catalog_begin(struct catalog *catalog);
bool catalog_get(struct catalog *catalog, int64_t number, struct catalog_row *ret_row);
/* The first asked question from this number on that may be about a canonical subject. */
bool catalog_next_named(struct catalog *catalog, struct slice subject, int64_t number, struct catalog_row *ret_row);
/* No row has a higher number. */
int64_t catalog_last(struct catalog *catalog);
/* The first row beyond this number. */
bool catalog_next_row(struct catalog *catalog, int64_t number, struct catalog_row *ret_row);
/* The first and the last line of a row's words. Without a subject, both are the title. */
struct slice catalog_title_of(const struct catalog_row *row);
struct slice catalog_subject_of(const struct catalog_row *row);
/* A row's keys are the catalog_hash of each of those lines, and of so many bytes of its id. */
enum { CATALOG_ID_KEY_BYTES = 3 };
/* As catalog_next_row, but it may skip rows that have none of these keys. */
bool catalog_next_sifted(struct catalog *catalog, const struct sieve_keys *keys, int64_t number,
                         struct catalog_row *ret_row);
/* Whether the row's fickle fields have to be kept up to date. */
bool catalog_minds_fickle(const struct catalog *catalog, int64_t number);
/* `old` is the row as catalog_get gave it, or NULL for a new one; `row` is NULL to delete it. */
void catalog_replace(struct catalog *catalog, const struct catalog_row *old, const struct catalog_row *row);
/* Writes what is pending; call it before a commit. */
void catalog_settle(struct catalog *catalog);
/* The rows of each class with this outcome; with 0, all of them. */
void catalog_count(struct catalog *catalog, int64_t outcome, uint64_t ret_counts[CATALOG_CLASSES]);

/* Ranks a portion of the rows by this key. True once all are ranked. */
bool catalog_rank_all(struct catalog *catalog, enum catalog_key key);
void catalog_rank_of(const struct catalog_row *row, enum catalog_key key, struct catalog_rank *ret_rank);
/* Words as a title key. */
void catalog_rank_words(struct slice words, struct catalog_rank *rank);

struct catalog_walk {
    enum catalog_key key;
    bool is_ascending;
    uint32_t classes;    /* a bit for each */
    sqlite3_stmt *ranks; /* NULL between walks */
};
/* Moves `at` on to the next rank; by number, the outcome is 0. Call catalog_end_walk before `at` or the catalog is changed otherwise. */
bool catalog_next(struct catalog *catalog, struct catalog_walk *walk, struct catalog_rank *at, int64_t *ret_outcome);
void catalog_end_walk(struct catalog_walk *walk);

struct catalog_place {
    int64_t verdict_height;
    int64_t number;
};
/* Moves on to the next row in the order of CATALOG_BY_VERDICT, which must be ranked. False at the end. */
bool catalog_next_verdict(struct catalog *catalog, struct catalog_place *place, struct catalog_row *ret_row);

#endif

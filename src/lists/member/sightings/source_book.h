/* The group's state has only a tag for each source, and nothing at all of a run that changed nothing or failed. So a dead
 * feed would go unnoticed until its reports have aged out. Imports and feeds therefore tell their member of each run, and
 * this book keeps the last success and failure of each source, in sources.db.
 *
 * Nothing is submitted or retracted by what it says. If it is lost, each source returns with its next run. */
#ifndef SIGHTINGS_SOURCE_BOOK_H
#define SIGHTINGS_SOURCE_BOOK_H

#include "index/sidecar.h"
#include "wire/topic.h"

#define SOURCE_BOOK_FILE "sources.db"

enum { SOURCE_BOOK_MAX = 256, SOURCE_BOOK_NAME_BYTES = 64, SOURCE_BOOK_TEXT_BYTES = 300, SOURCE_BOOK_LISTS_MAX = 32 };

enum source_kind {
    SOURCE_IMPORT,
    SOURCE_FEED,     /* of a list */
    SOURCE_PLATFORM, /* a feed from TAXII or MISP, whose reports keep their own observations */
    SOURCE_KINDS
};

/* The texts of these two are those that field_text_valid accepts, or empty. */

/* One of the lists that a feed combines. */
struct source_list {
    char name[SOURCE_BOOK_NAME_BYTES + 1];
    char origin[SOURCE_BOOK_TEXT_BYTES + 1];
    char publisher[SOURCE_BOOK_TEXT_BYTES + 1];
    char terms[SOURCE_BOOK_TEXT_BYTES + 1];
    char failure[SOURCE_BOOK_TEXT_BYTES + 1]; /* empty: its last download was good */
    char notice[SOURCE_BOOK_TEXT_BYTES + 1];  /* of copyright, from its copy */
    uint64_t entries;
    uint64_t success_s; /* 0: never */
};

/* What the entries of such a feed rest on. */
struct source_support {
    uint64_t entries; /* 0: it doesn't say */
    uint64_t paired;  /* the most that need the same two lists, which follow */
    char pair[2][SOURCE_BOOK_NAME_BYTES + 1];
    uint64_t orphaned; /* those that need a list which does not count */
};

struct source_run {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    char name[SOURCE_BOOK_NAME_BYTES + 1];
    char origin[SOURCE_BOOK_TEXT_BYTES + 1];
    char failure[SOURCE_BOOK_TEXT_BYTES + 1]; /* empty: it has succeeded */
    enum source_kind kind;
    bool repeats;              /* further runs are expected */
    uint64_t every_s;          /* 0: it doesn't say how often */
    uint64_t served;           /* of a platform: its reports */
    struct source_list *lists; /* a page owns them, and keeps them through a failed run that names none */
    size_t lists_count;
    struct source_support support; /* it is kept as they are */
    bool has_worked;               /* despite its failure; not stored */
};

struct source_page {
    struct source_run last; /* but `failure` stays after a success */
    bool is_failing;
    uint64_t first_s;
    uint64_t success_s; /* 0: never */
    uint64_t failure_s;
    uint64_t period_s; /* between its last two runs, or as it says */
    /* Not stored. */
    uint8_t tag[OBSERVATION_TAG_BYTES];
    uint64_t reports; /* in the group's state, at the last count */
    uint64_t counted; /* so far, in the count that is under way */
};

struct source_book {
    struct sidecar file;
    struct source_page *pages; /* ascending by tag, then by topic */
    size_t count;
    bool has_complained;
    struct hash common_tag;
};

/* `directory` NULL: it is kept in memory. A file that can't be used is logged, and the book goes on in memory. */
void source_book_open(struct source_book *book, const char *directory);
void source_book_close(struct source_book *book);

/* NULL if there is none. Valid until the book changes. */
struct source_page *source_book_find(const struct source_book *book, struct slice topic,
                                     const uint8_t tag[OBSERVATION_TAG_BYTES]);
/* Whether reports with this tag, of any member, are of a common source: one that has the usual name of those, or the name of one
 * of this member's feeds of several lists. */
bool source_book_is_common(const struct source_book *book, struct slice topic,
                           const uint8_t tag[OBSERVATION_TAG_BYTES]);
/* False if the source is new and the book is full. An import that has never succeeded is a slip, and is not kept. */
bool source_book_note(struct source_book *book, const struct source_run *run, uint64_t now_s);
/* False if it had no such source. */
bool source_book_remove(struct source_book *book, const struct source_run *run);

#endif

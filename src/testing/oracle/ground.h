/* A check of covers is worth little if it asks the code under test what contains what. So a **ground**, a subject as the oracle
 * knows it, finds the one above it by cutting text, with the C library's reader of addresses and nothing of wire/lists/cover.c. */
#ifndef ORACLE_GROUND_H
#define ORACLE_GROUND_H

#include "wire/topic.h"

enum ground_kind { GROUND_TEXT, GROUND_NETWORK, GROUND_NAME, GROUND_URL };

struct oracle_report;

struct ground {
    char *text;
    enum ground_kind kind; /* an address is a network */
    struct ground *above;  /* or NULL */
    struct ground *twin;   /* a URL's */
    uint64_t addresses;    /* of a network, at least 1; an IPv6 /56 counts as one */
    /* The rest belongs to list_oracle.c. */
    bool is_probed;
    struct oracle_report *reports;
    uint32_t reports_count;
    uint64_t digest;  /* of those that count */
    bool has_changed; /* at this look */
    uint64_t entered; /* the last look at which it had an entry */
    uint64_t split;   /* the last look at which a hole lay in it */
    uint64_t waited;  /* looks in a row at which it was missing */
    enum list_place place;
    struct list_below below;
    uint32_t holder;
    uint8_t
        owed; /* by facet: it had to be in the list at each look since a settled one, by the same reports, and was */
    uint8_t unfounded; /* by facet: it had no honest witness at any of them */
};

/* All zeros: none. */
struct grounds {
    void *tree;
    struct ground **all;
    size_t count;
};

/* Adds it if need be, with its twin and all above it. Aborts if out of memory. */
struct ground *grounds_find(struct grounds *grounds, struct slice subject);
void grounds_free(struct grounds *grounds);

#endif

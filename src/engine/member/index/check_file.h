/* A spot check's table can take a second to compute, and blocks must go on meanwhile. So its record and ballot boxes are first gathered
 * into a **file**, in small steps. Any thread can then work on that. The daemon and the simulator both use this. */
#ifndef INDEX_CHECK_FILE_H
#define INDEX_CHECK_FILE_H

#include "replica/replica.h"
#include "text/text.h"
#include "wire/juries/group_check.h"

/* All but the first two need a record with answers. */
enum check_product {
    PRODUCT_SAMPLE,  /* the drawn cases, as a JSON array */
    PRODUCT_VOTES,   /* on those, a byte each and member by member: a class, or a negative number */
    PRODUCT_AUDIT,   /* nothing but the status, for a final record */
    PRODUCT_SUMMARY, /* the encoded item that submits it */
    PRODUCT_ROWS,    /* a certificate's lines */
    PRODUCT_BALLOTS, /* those, with the boxes */
};

struct check_file {
    struct group_check check;
    struct box_mark next; /* the box that it lacks */
    struct text boxes;
    struct text product;
};

/* For a check that is drawn. */
void check_file_begin(const struct group_check *check, struct check_file *ret_file);
/* STATUS_OK once it has all boxes. STATUS_BUSY: it got some. STATUS_MISSING: it waits for peers (replica/borrow.h). */
enum status check_file_gather(struct check_file *file, struct replica *replica, struct replica_time now) MUST_USE;
/* Turns the boxes into the product. STATUS_NO_SPACE without memory; STATUS_DIVERGED if the group has certified other rows
 * or, for an audit, another summary. */
enum status check_file_work(struct check_file *file, enum check_product product) MUST_USE;
void check_file_free(struct check_file *file);

#endif

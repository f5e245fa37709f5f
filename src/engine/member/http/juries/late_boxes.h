/* An early jury's verdicts lack the ballots that came after them, so a read of its cases first goes through their ballot boxes
 * (wire/juries/ballot_box.h). A certificate gets the boxes whole, with a proof. JSON gets each case's ballots, and since one window's boxes can span
 * many pages, the server keeps those of the following cases too. */
#ifndef HTTP_LATE_BOXES_H
#define HTTP_LATE_BOXES_H

#include "text/text.h"
#include "wire/juries/ballot_box.h"

struct http;
struct request;

/* Of one read, between its portions. */
struct late_run {
    bool has_begun;
    bool has_cases;        /* the server's late_cases are for this read */
    uint64_t newest, next; /* leaves; 0: none */
    uint64_t count;
    struct text lines;
};

/* Long reads take turns, so they share this. */
struct late_cases {
    uint64_t newest; /* the leaf of the box that it was filled from; 0: it is not whole */
    uint64_t after, count;
    size_t *starts; /* by case: one more than its offset in `cases`, or 0 */
    struct text cases;
};

/* For a docket's read that has its range. True after the last portion, or once the run has a failure. */
bool late_boxes_portion(struct request *request);
void late_boxes_complete(const struct request *request, struct docket_entry *entry);
/* Adds the lines `later` to the start of a table's certificate, if that has its jury's record. */
void late_boxes_put(struct request *request, struct text *file);
void late_cases_free(struct late_cases *late);

#endif

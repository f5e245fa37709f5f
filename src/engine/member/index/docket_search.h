/* A reader wants a jury's cases after some number or time, and the log has them among all else. Their entries link back to each
 * other (wire/juries/docket.h), so they are found without a table that a restore would have to rebuild. */
#ifndef INDEX_DOCKET_SEARCH_H
#define INDEX_DOCKET_SEARCH_H

#include "index/index.h"
#include "machine/juries/jury_reads.h"

/* Its texts are valid until the ledger is read again. */
struct docket_case {
    uint64_t leaf;
    struct record_belief verdict;
    struct docket_entry entry;
};

/* These fail with STATUS_NOT_FOUND if the log no longer has the case, and with the ledger's errors. `ret_case` is then undefined. */
enum status docket_read(const struct index_source *log, uint64_t leaf, struct docket_case *ret_case) MUST_USE;
/* `number` is from 1 to the docket's. */
enum status docket_find(const struct index_source *log, const struct docket *docket, uint64_t number,
                        struct docket_case *ret_case) MUST_USE;
/* The same, going back from the case with the number `at`, which is in `leaf`. */
enum status docket_find_from(const struct index_source *log, uint64_t at, uint64_t leaf, uint64_t number,
                             struct docket_case *ret_case) MUST_USE;

/* How many cases precede both this leaf and this time. Those that the log no longer has are taken to. */
enum status docket_count_before(const struct index_source *log, const struct docket *docket, uint64_t leaf,
                                uint64_t time_us, uint64_t *ret_count) MUST_USE;

#endif

/* A reader wants one of a jury's spot checks, or the ballot boxes of some cases. Their links (wire/juries/jury_link.h) lead to them without a table
 * that a restore would have to rebuild. */
#ifndef INDEX_JURY_SEARCH_H
#define INDEX_JURY_SEARCH_H

#include "index/index.h"
#include "machine/juries/check_reads.h"
#include "wire/questions/answer_list.h"

/* Both fail with STATUS_NOT_FOUND if there is none or the log no longer has it, and with the ledger's errors. */

/* `ret_check` is undefined on failure. */
enum status jury_find_check(const struct index_source *log, const struct jury_chain *checks, uint64_t number,
                            uint64_t *ret_leaf, struct group_check *ret_check) MUST_USE;
/* The record of answers with this number. Its rows are borrowed from the log. */
enum status jury_find_answers(const struct index_source *log, const struct jury_chain *records, uint64_t number,
                              struct answer_record *ret_record) MUST_USE;
/* The last box below the leaf `end` that may have a case up to this number. */
enum status jury_find_box(const struct index_source *log, const struct jury_chain *boxes, uint64_t number,
                          uint64_t end, uint64_t *ret_leaf) MUST_USE;

#endif

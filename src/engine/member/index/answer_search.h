/* A reader wants a topic's answers after some position, or those of one question. Their records link back to each other
 * (wire/questions/answer_list.h), so they are found without a table that a restore would have to rebuild. */
#ifndef INDEX_ANSWER_SEARCH_H
#define INDEX_ANSWER_SEARCH_H

#include "index/index.h"
#include "machine/questions/track_reads.h"

/* All of these pass on the ledger's errors. This one gives STATUS_NOT_FOUND if the log no longer has the leaf. Its rows are valid until
 * the ledger is read again. */
enum status answer_read(const struct index_source *log, uint64_t leaf, struct answer_record *ret_record) MUST_USE;

/* Where a list is cut: before its first record that the log has, and that lies at or after the leaf `end`, or has only rows after this
 * number. */
struct answer_cut {
    struct docket_position at;
    uint64_t leaf; /* of the record before the cut; 0 if there is none, or the log no longer has it */
};
enum status answer_find_cut(const struct index_source *log, const struct answer_list *list, uint64_t end,
                            uint64_t number, struct answer_cut *ret_cut) MUST_USE;

/* The record with the newest answer to a verdict's question, or 0. Once the question can't be corrected any more, the state does not
 * know that, and only the first few thousand records after its seal are searched. The verdict's texts may be invalid afterwards. */
enum status answer_find_newest(const struct index_source *log, const struct machine *machine,
                               const struct record_belief *verdict, uint64_t *ret_leaf) MUST_USE;

#endif

#include "index/jury_search.h"

enum status jury_find_check(const struct index_source *log, const struct jury_chain *checks, uint64_t number,
                            uint64_t *ret_leaf, struct group_check *ret_check) {
    const struct jury_link *link = &ret_check->link;
    uint64_t leaf = jury_chain_leaf(checks, checks->count);
    if (number == 0 || number > checks->count) return STATUS_NOT_FOUND;
    for (struct slice bytes;; leaf = docket_skip(link->number) >= number ? link->skip_leaf : link->previous_leaf) {
        TRY(log->leaf(log->context, leaf, &bytes));
        TRY(group_check_read(bytes, ret_check));
        if (link->number <= number) break;
    }
    *ret_leaf = leaf;
    return STATUS_OK;
}

enum status jury_find_answers(const struct index_source *log, const struct jury_chain *records, uint64_t number,
                              struct answer_record *ret_record) {
    const struct jury_link *link = &ret_record->link;
    struct slice bytes;
    if (number == 0 || number > records->count) return STATUS_NOT_FOUND;
    for (uint64_t leaf = jury_chain_leaf(records, records->count);;
         leaf = docket_skip(link->number) >= number ? link->skip_leaf : link->previous_leaf) {
        TRY(log->leaf(log->context, leaf, &bytes));
        TRY(answer_record_read(bytes, ret_record));
        if (link->number <= number) return STATUS_OK;
    }
}

/* It tries each skip, and takes the single step if that went too far. A box that the log lacks counts as early enough. */
enum status jury_find_box(const struct index_source *log, const struct jury_chain *boxes, uint64_t number,
                          uint64_t end, uint64_t *ret_leaf) {
    struct jury_link later = {.number = boxes->count + 1,
                              .previous_leaf = jury_chain_leaf(boxes, boxes->count),
                              .skip_leaf = jury_chain_leaf(boxes, docket_skip(boxes->count + 1))};
    for (uint64_t early = 0; early + 1 < later.number;) {
        const bool may_skip = docket_skip(later.number) > early;
        const uint64_t leaf = may_skip ? later.skip_leaf : later.previous_leaf;
        struct slice bytes = {0};
        struct ballot_box box;
        const enum status status = log->leaf(log->context, leaf, &bytes);
        struct reader reader = reader_of(bytes);
        if (status != STATUS_NOT_FOUND) TRY(status == STATUS_OK ? ballot_box_take(&reader, &box) : status);
        if (status == STATUS_OK && (leaf >= end || box.settled >= number))
            later = box.link;
        else
            early = may_skip ? docket_skip(later.number) : later.number - 1;
    }
    if (later.previous_leaf == 0) return STATUS_NOT_FOUND;
    *ret_leaf = later.previous_leaf;
    return STATUS_OK;
}

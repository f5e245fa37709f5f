#include "index/docket_search.h"

enum status docket_read(const struct index_source *log, uint64_t leaf, struct docket_case *ret_case) {
    enum record_kind kind;
    struct slice bytes;
    ret_case->leaf = leaf;
    TRY(log->leaf(log->context, leaf, &bytes));
    TRY(record_belief_read(bytes, &kind, &ret_case->verdict));
    return docket_entry_of(&ret_case->verdict, &ret_case->entry);
}

enum status docket_find_from(const struct index_source *log, uint64_t at, uint64_t leaf, uint64_t number,
                             struct docket_case *ret_case) {
    for (;;) {
        TRY(docket_read(log, leaf, ret_case));
        if (at <= number) return STATUS_OK;
        bool may_skip = docket_skip(at) >= number;
        leaf = may_skip ? ret_case->entry.skip_leaf : ret_case->entry.previous_leaf;
        at = may_skip ? docket_skip(at) : at - 1;
    }
}

enum status docket_find(const struct index_source *log, const struct docket *docket, uint64_t number,
                        struct docket_case *ret_case) {
    return docket_find_from(log, docket->sealed.number, docket_leaf(docket, docket->sealed.number), number, ret_case);
}

/* Goes back as docket_find does. It tries each skip, and takes the single step if that went too far. */
enum status docket_count_before(const struct index_source *log, const struct docket *docket, uint64_t leaf,
                                uint64_t time_us, uint64_t *ret_count) {
    uint64_t before = 0, later = docket->sealed.number + 1;
    uint64_t previous_leaf = docket_leaf(docket, later - 1), skip_leaf = docket_leaf(docket, docket_skip(later));
    while (before + 1 < later) {
        struct docket_case tried;
        bool may_skip = docket_skip(later) > before;
        uint64_t number = may_skip ? docket_skip(later) : later - 1;
        enum status status = docket_read(log, may_skip ? skip_leaf : previous_leaf, &tried);
        if (status != STATUS_NOT_FOUND) TRY(status);
        if (status == STATUS_NOT_FOUND || (tried.leaf < leaf && tried.verdict.verdict_time_us < time_us)) {
            before = number;
            continue;
        }
        later = number;
        previous_leaf = tried.entry.previous_leaf;
        skip_leaf = tried.entry.skip_leaf;
    }
    *ret_count = before;
    return STATUS_OK;
}

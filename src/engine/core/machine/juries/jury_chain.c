#include "machine/juries/jury_chain.h"

struct jury_link jury_chain_next(const struct jury_chain *chain, const struct record_topic *topic) {
    struct jury_link link = {.jury = topic->caseload.since_height,
                             .number = chain->count + 1,
                             .previous_leaf = jury_chain_leaf(chain, chain->count),
                             .skip_leaf = jury_chain_leaf(chain, docket_skip(chain->count + 1))};
    memcpy(link.topic, topic->name.data, topic->name.bytes);
    return link;
}

void jury_chain_add(struct jury_chain *chain, uint64_t leaf) {
    chain->leaves[docket_leaves_count(++chain->count) - 1] = leaf;
}

void jury_chain_save(const struct jury_chain *chain, struct outlet *outlet) {
    outlet_put_u64(outlet, chain->count);
    outlet_put_u64s(outlet, chain->leaves, docket_leaves_count(chain->count));
}

enum status jury_chain_load(struct jury_chain *chain, uint64_t leaves, struct reader *reader) {
    TRY(reader_u64_to(reader, leaves, &chain->count));
    return reader_u64s(reader, leaves, chain->leaves, docket_leaves_count(chain->count));
}

/* A group can list what nobody should block: a private address, half of the Internet, all of co.uk. Members can't leave these
 * out themselves, because their Public Suffix Lists differ. So every output asks this one **filter** (docs/use/lists.md,
 * "What is left out"). */
#ifndef PUBLISH_FILTER_H
#define PUBLISH_FILTER_H

#include "publish/allowlist.h"

enum filter_reason {
    FILTER_PASSES,
    /* Another spelling is left out rather than corrected: objections to the canonical one have not counted against it. */
    FILTER_SPELLING,
    FILTER_RESERVED,
    FILTER_HUGE,
    FILTER_SUFFIX,
    FILTER_REASONS,
};

/* Starts zeroed. Its tables are loaded when they are first needed, so keep it for many subjects. */
struct filter {
    struct allowlist reserved;
    struct psl_ctx_st *suffixes;
};

/* Why no output has this subject of a list. `ret_subject` gets its canonical spelling, and may be NULL. */
enum filter_reason filter_judge(struct filter *filter, struct slice text, struct subject *ret_subject);
/* Whether the names below belong to many owners, so that no output blocks them all. The name itself may still pass. */
bool filter_is_suffix(struct filter *filter, const char *domain);
/* The private and reserved networks, settled. Outputs cut them out of wider ones. */
const struct prefixes *filter_networks(struct filter *filter);
void filter_free(struct filter *filter);

/* For JSON: "not_canonical", "reserved", "huge" or "public_suffix". Both are NULL for FILTER_PASSES. */
const char *filter_reason_name(enum filter_reason reason);
/* For people, after "it is": "too wide a network". */
const char *filter_reason_words(enum filter_reason reason);

#endif

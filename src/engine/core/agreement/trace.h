/* The agreement's decisions, for diagnostics. Nothing depends on them. */
#ifndef AGREEMENT_TRACE_H
#define AGREEMENT_TRACE_H

#include "wire/vote.h"

enum trace_kind {
    TRACE_VIEW_ENTERED,
    TRACE_PROPOSAL_MADE,
    TRACE_PROPOSAL_ACCEPTED,
    TRACE_PROPOSAL_WAITS,
    TRACE_PROPOSAL_REFUSED,
    TRACE_TIMER_SET,
    TRACE_VIEW_GIVEN_UP,
    TRACE_VOTE,
    TRACE_CERTIFICATE,
    TRACE_BLOCK_FINAL,
};

struct agreement_trace {
    enum trace_kind kind;
    uint64_t epoch;
    uint64_t view;
    uint32_t leader;
    enum vote_kind vote;      /* of a vote or a certificate */
    uint64_t number;          /* the microseconds of a timer, or the height of a final block */
    const struct hash *block; /* NULL or zeros: none */
    const char *reason;       /* NULL: none */
};

#endif

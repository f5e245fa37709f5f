/* The agreement's decisions in the log, one line each at level debug. */
#include <inttypes.h>
#include <stdio.h>

#include "node/state.h"

enum { TRACE_TEXT_BYTES = 160, TRACE_HASH_BYTES = 4 };

static int trace_describe(const struct agreement_trace *trace, const char *leader, char *ret_text, size_t size) {
    static const char *const votes[] = {
        [VOTE_NOTARIZE] = "notarize", [VOTE_NULLIFY] = "nullify", [VOTE_FINALIZE] = "finalize"};
    switch (trace->kind) {
    case TRACE_VIEW_ENTERED: return snprintf(ret_text, size, "entered, %s leads", leader);
    case TRACE_PROPOSAL_MADE: return snprintf(ret_text, size, "proposed");
    case TRACE_PROPOSAL_ACCEPTED: return snprintf(ret_text, size, "accepted %s's proposal of", leader);
    case TRACE_PROPOSAL_WAITS: return snprintf(ret_text, size, "postponed %s's proposal of", leader);
    case TRACE_PROPOSAL_REFUSED: return snprintf(ret_text, size, "refused %s's proposal of", leader);
    case TRACE_TIMER_SET: return snprintf(ret_text, size, "timer set to %" PRIu64 " ms", trace->number / 1000);
    case TRACE_VIEW_GIVEN_UP: return snprintf(ret_text, size, "giving up");
    case TRACE_VOTE: return snprintf(ret_text, size, "voted to %s", votes[trace->vote]);
    case TRACE_CERTIFICATE: return snprintf(ret_text, size, "a quorum voted to %s", votes[trace->vote]);
    case TRACE_BLOCK_FINAL: break;
    }
    return snprintf(ret_text, size, "height %" PRIu64 " is final with", trace->number);
}

void node_trace(void *context, const struct agreement_trace *trace) {
    if (!log_enabled(LOG_DEBUG)) return;
    char text[TRACE_TEXT_BYTES], block[2 * TRACE_HASH_BYTES + 1] = "";
    bool has_block = trace->block != NULL && !hash_is_zero(trace->block), has_reason = trace->reason != NULL;
    (void)trace_describe(trace, node_member_name(context, trace->leader), text, sizeof text);
    if (has_block) bytes_to_hex(trace->block->bytes, TRACE_HASH_BYTES, block);
    node_log(LOG_DEBUG, "epoch %" PRIu64 " view %" PRIu64 ": %s%s%s%s%s", trace->epoch, trace->view, text,
             has_block ? " block " : "", block, has_reason ? ": " : "", has_reason ? trace->reason : "");
}

#include "cmd/verify/reliance.h"

#include <stdio.h>
#include <stdlib.h>

#include "cmd/verify/verify.h"

static bool reliance_fail(struct reliance *reliance, enum status status, bool is_invalid, const char *fault) {
    reliance->refusal = (struct judge_refusal){.code = status_name(status), .is_invalid = is_invalid};
    (void)snprintf(reliance->refusal.text, sizeof reliance->refusal.text, "%s%s",
                   is_invalid ? "the member's certificate: " : "", fault);
    return false;
}

void reliance_trust(struct reliance *reliance, const struct genesis *genesis) {
    struct trusting *trusting = &reliance->trusting;
    struct hash chain;
    trusting->genesis = *genesis;
    genesis_chain(genesis, &chain);
    roster_of(genesis, &trusting->given);
    trust_init(&trusting->trust, &chain, &trusting->given);
}

bool reliance_accepts(struct reliance *reliance, struct slice file) {
    struct trusting *trusting = &reliance->trusting;
    const struct history history = history_of(file);
    char *fork = trust_fork(&trusting->trust, &history);
    const bool is_forked = fork != NULL;
    enum verify_step step;
    free(fork);
    if (is_forked)
        return reliance_fail(reliance, STATUS_FORKED, true,
                             "keys of this group have signed two histories, and this is not the one you trust");
    reliance->policy.pinned = trusting->pinned.trusted;
    const enum status status = verify_certificate(file, &trusting->genesis, &reliance->policy, reliance->scratch,
                                                  sizeof reliance->scratch, &reliance->result, &step);
    if (status != STATUS_OK)
        return reliance_fail(reliance, status, !verify_step_is_policy(step), verify_step_fault(step));
    trust_advance(&trusting->trust, &history, &reliance->result.roster, reliance->result.checkpoint.height);
    reliance->terms.now_us = command_wall_us();
    return judge_accepts(&reliance->result, &trusting->genesis, &reliance->policy, &reliance->terms, NULL, 0,
                         &reliance->refusal);
}

int reliance_refuse(const struct invocation *invocation, const char *name, const struct judge_refusal *refusal) {
    if (refusal->is_invalid) return command_refuse(invocation, refusal->code, "REFUSED %s", refusal->text);
    if (refusal->waiver == NULL)
        (void)command_refuse(invocation, refusal->code, "NOT AS ASKED %s: valid, but %s", name, refusal->text);
    else
        (void)command_refuse(invocation, refusal->code, "NOT AS ASKED %s: valid, but %s; --%s can accept that", name,
                             refusal->text, refusal->waiver);
    return VERIFY_UNEXPECTED;
}

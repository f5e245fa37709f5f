/* Sentences about evidence that does not count (api/late.h). */
#include "api/late.h"

#include <inttypes.h>

uint32_t late_quorum(const struct machine *machine) {
    return quorum_size(machine_heads(machine), machine_roster(machine)->threshold);
}

static bool is_family_closed(const struct machine *machine, const struct record_belief *belief) {
    struct machine_family family;
    uint32_t index;
    return belief->family.bytes > 0 && machine_find_family(machine, belief->family, &index) == STATUS_OK &&
           machine_family_at(machine, index, &family) == STATUS_OK && family.leaf > 0;
}

/* Follows "the question is already closed", which scripts match. */
static const char *why_closed(const struct machine *machine, const struct record_belief *belief) {
    if (record_belief_is_round(belief)) return belief->is_closed ? "its round is sealed" : "voting has ended";
    if (record_belief_is_open(belief)) return "its deadline has passed";
    if (belief->about.lifetime_us > 0) return "it was a standing question and has ended";
    if (belief->status == QUESTION_DECIDED) return "it was decided";
    if (is_family_closed(machine, belief)) return "with its family";
    return "undecided";
}

enum status late_explain(const struct machine *machine, const struct question_id *id, bool is_retract,
                         enum status why, struct refusal *ret_refusal) {
    struct record_belief belief;
    uint64_t index;
    bool is_known = machine_find_question(machine, id, &index) == STATUS_OK &&
                    machine_belief_at(machine, index, &belief) == STATUS_OK;
    if (why == STATUS_QUESTION_CLOSED && is_known)
        return refusal_say(ret_refusal, why, "too late: the question is already closed, %s%s",
                           why_closed(machine, &belief),
                           is_retract && belief.status == QUESTION_DECIDED ? "; the verdict can't change" : "");
    if (why == STATUS_QUESTION_CLOSED) return refusal_say(ret_refusal, why, "too late: %s", status_text(why));
    /* If nobody has contributed, no observation was ever sealed. */
    if (why == STATUS_SEALED && is_known && belief.contributors == 0)
        return refusal_say(ret_refusal, why,
                           "too late: the observation is void, because fewer than %" PRIu32
                           " members had reported on it when its window ended",
                           late_quorum(machine));
    if (why == STATUS_SEALED && is_known && is_retract && belief.observed_us > 0)
        return refusal_say(ret_refusal, why, "too late: the reading has its quorum, or its window has ended");
    if (why == STATUS_SEALED)
        return refusal_say(
            ret_refusal, why,
            "too late: the observation is sealed, because all members have reported on it or its window has ended");
    if (why == STATUS_NOT_ALLOWED && is_known && !is_retract && mode_is_trimmed(belief.mode))
        return refusal_say(ret_refusal, why, LATE_NEWCOMER);
    if (why == STATUS_UNKNOWN_MEMBER)
        return refusal_say(ret_refusal, why, "this member was not in the roster when it was executed");
    return refusal_of(ret_refusal, why, NULL);
}

bool late_is_weightless(const struct machine *machine, uint32_t member, struct refusal *ret_refusal) {
    static const char *const deeds[STANDING_PROOFS] = {
        [STANDING_PROOF_FORK] = "signed two different batches for the same position",
        [STANDING_PROOF_VOTE] = "signed votes that contradict each other",
        [STANDING_PROOF_ANSWER] = "answered a challenge wrongly",
        [STANDING_PROOF_REVEAL] = "revealed something other than what it had committed to",
    };
    struct standing_member standing;
    if (!roster_has(machine_roster(machine), member) || machine_weight(machine, member) > 0) return false;
    machine_standing(machine, member, &standing);
    const char *deed = standing.proven ? deeds[standing.proof] : NULL;
    (void)refusal_say(ret_refusal, STATUS_NOT_ALLOWED, "this member's evidence has no weight%s%s",
                      deed != NULL ? ": there is proof that it " : "", deed != NULL ? deed : "");
    return true;
}

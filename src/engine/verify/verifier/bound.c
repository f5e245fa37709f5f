#include "verifier/bound.h"

#include "base/upper_bound.h"

uint32_t bound_members(const struct verify_result *result) {
    struct promise promise;
    if (claim_has_rows(result->claim)) return result->table.heads;
    if (record_belief_is_case(&result->belief)) return result->belief.heads;
    return record_promise(&result->belief, &promise) ? promise.members : 0;
}

static bool bound_has_odds(const struct verify_result *result, uint32_t one_in) {
    if (claim_has_rows(result->claim)) return result->table.one_in >= one_in;
    if (record_belief_is_case(&result->belief)) return result->belief.terms.one_in >= one_in;
    return upper_bound_reaches_odds(result->belief.terms.decide_at, one_in);
}

/* Nobody chooses the size of a case's jury. If the reader trusts a group that small, it would have taken the same verdict on that
 * group's signatures, and later ones take nothing from it. An empty table has no verdict to doubt, and a track record holds for
 * any number of liars. */
static uint32_t bound_liars_wanted(const struct verify_result *result) {
    if (result->claim == CLAIM_TABLE && result->table.rows.bytes == 0) return 0;
    if (record_belief_is_tracked(&result->belief)) return 0;
    const bool is_of_jury = result->claim == CLAIM_CHECK || record_belief_is_case(&result->belief);
    return quorum_minority(is_of_jury ? result->fewest : roster_heads(&result->roster));
}

enum bound_flaw bound_judge(const struct verify_result *result, uint32_t one_in, bool allows_independent) {
    const struct record_belief *belief = &result->belief;
    const uint32_t members = bound_members(result);
    if (result->claim != CLAIM_TABLE && verify_has_belief(result) && belief->status != QUESTION_DECIDED)
        return BOUND_NO_VERDICT;
    if (members == 0) return BOUND_NOT_PROMISED;
    if (!bound_has_odds(result, one_in)) return BOUND_WEAKER;
    if (quorum_minority(members) < bound_liars_wanted(result)) return BOUND_FEWER_LIARS;
    if (record_is_first_askers(belief)) return BOUND_OWNED;
    return belief->mode == MODE_INDEPENDENT && !allows_independent ? BOUND_INDEPENDENT : BOUND_HOLDS;
}

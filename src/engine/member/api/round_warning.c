#include "api/round_warning.h"

#include <inttypes.h>

#include "base/rules.h"
#include "belief/juries/backing.h"
#include "belief/juries/jury.h"

static bool round_warns_of_few(const struct roster *roster, const struct terms *terms, struct refusal *ret_warning) {
    uint32_t heads = roster_heads(roster), least = quorum_minority(heads) + 1, wanted = terms->min_contributors;
    if (wanted == 0 || wanted >= least) return false;
    if (roster->rules >= RULES_ONE_VERDICT)
        (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                          "min-contributors %" PRIu32 " counts as %" PRIu32
                          ", since no round is left to fewer than a third of the members",
                          wanted, least);
    else
        (void)refusal_say(
            ret_warning, STATUS_BAD_VALUE,
            "%" PRIu32 " of %" PRIu32
            " members alone can seal a round, also for a second time; raise min-contributors to %" PRIu32
            ", or move to rules %d",
            wanted, heads, least, RULES_ONE_VERDICT);
    return true;
}

static bool round_warns_of_strengths(const struct roster *roster, const struct topic_terms *terms,
                                     struct refusal *ret_warning) {
    int64_t strengths[MEMBERS_MAX] = {0};
    uint32_t heads = 0;
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m)) strengths[heads++] = jury_strength_of(terms, slice_of_text(roster->names[m]));
    uint32_t minority = quorum_minority(heads);
    if (2 * backing_of_strongest(strengths, heads, minority) <= backing_of_strongest(strengths, heads, heads))
        return false;
    (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                      "with these strengths, %" PRIu32 " of %" PRIu32
                      " members can outvote all others; `credimus fit` avoids that unless it is given --max-share",
                      minority, heads);
    return true;
}

static bool round_warns_of_record(uint32_t rules, const struct topic_terms *terms, struct refusal *ret_warning) {
    if (terms->terms.accuracy.verdicts == 0 || jury_has_answers(terms)) return false;
    (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                      "the track record counts all answers together, and may flatter a rare one; %s",
                      rules >= RULES_ANSWER_RECORDS ? "propose terms from `credimus fit` again, to get one for each"
                                                    : "newer rules keep one for each");
    return true;
}

bool round_warning(const struct roster *roster, const struct topic_terms *terms, struct refusal *ret_warning) {
    if (topic_is_list(terms)) return false;
    if (round_warns_of_few(roster, &terms->terms, ret_warning)) return true;
    return topic_is_jury(terms) && (round_warns_of_strengths(roster, terms, ret_warning) ||
                                    round_warns_of_record(roster->rules, terms, ret_warning));
}

#include "belief/lists/witnesses.h"

#include "belief/huber.h"
#include "quorum/quorum.h"

/* The rule. */

uint32_t witnesses_default(uint32_t heads) {
    if (heads <= 3) return heads == 1 ? 1 : 2;
    return (uint32_t)num_max_u64(3, quorum_minority(heads) + 1);
}

static bool witnesses_suffice(struct listing *scratch, const struct topic_terms *terms, uint32_t heads,
                              uint32_t count) {
    uint32_t weights[MEMBERS_MAX];
    int64_t ratios[HYPOTHESES_MAX] = {0};
    const struct question_context context = {.members = heads, .heads = heads, .quorum = heads, .weights = weights};
    struct question_result result;
    /* A cap can be beyond what one report may say, and then a member would send several. */
    ratios[0] = terms->terms.cap;
    for (uint32_t m = 0; m < heads; m++) weights[m] = HUBER_WEIGHT_ONE;
    listing_begin(scratch, terms, heads);
    for (uint32_t m = 0; m < count; m++) listing_add(scratch, m, ratios);
    question_evaluate(listing_question(scratch), &context, &result);
    return result.decided && result.top == 0;
}

/* The fewest who are certain. Others can make up the contributors by saying nothing either way, so those don't count. */
static uint32_t witnesses_fewest(struct listing *scratch, struct topic_terms terms, uint32_t heads) {
    uint32_t low = 1, high = heads + 1;
    terms.terms.min_contributors = 1;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (witnesses_suffice(scratch, &terms, heads, middle))
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

/* If it takes `lead` members to reach decide_at, a support of s takes s - 1 more. */
static void witnesses_derive(struct listing *scratch, uint32_t heads, uint32_t wanted, struct topic_terms *terms) {
    struct topic_terms bare = *terms;
    bare.terms.min_margin = 0;
    bare.terms.min_support = 1;
    uint32_t lead = witnesses_fewest(scratch, bare, heads);
    if (lead > wanted) {
        bare.terms.decide_at = (int64_t)num_max_u64(1, (uint64_t)bare.terms.decide_at * wanted / lead);
        lead = witnesses_fewest(scratch, bare, heads);
    }
    terms->terms.decide_at = bare.terms.decide_at;
    terms->terms.min_support = lead < wanted ? wanted - lead + 1 : 1;
}

void witnesses_rule(struct listing *scratch, const struct topic_terms *terms, uint32_t heads,
                    struct list_rule *ret_rule) {
    uint32_t wanted = terms->list.witnesses == WITNESSES_AUTO ? witnesses_default(heads) : terms->list.witnesses;
    ret_rule->terms = *terms;
    ret_rule->minority = quorum_minority(heads);
    if (wanted != WITNESSES_BY_TERMS) witnesses_derive(scratch, heads, wanted, &ret_rule->terms);
    uint64_t fewest = witnesses_fewest(scratch, ret_rule->terms, heads);
    ret_rule->witnesses = (uint32_t)num_min_u64(num_max_u64(fewest, wanted), MEMBERS_MAX);
}

/* One subject. */

void witnesses_sides(const struct listing *listing, const struct question_context *context,
                     struct member_set *ret_witnesses, struct member_set *ret_objectors) {
    *ret_witnesses = *ret_objectors = (struct member_set){{0}};
    for (uint32_t m = 0; m < context->members; m++) {
        int64_t lead = context->weights[m] > 0 ? listing_lead(listing, m) : 0;
        if (lead != 0) (void)member_set_add(lead > 0 ? ret_witnesses : ret_objectors, m);
    }
}

/* What one judgement has at hand. */
struct witnesses_case {
    const struct listing *listing;
    const struct question_context *context;
    struct member_set objectors;
    uint32_t holder;
    bool has_enough; /* witnesses; a prior can't stand in for them */
};

static bool witnesses_list(const struct witnesses_case *c, struct question_result *belief) {
    if (belief->top == 0 && !c->has_enough) belief->decided = false;
    return belief->decided && belief->top == 0;
}

/* Of the objectors who are in the set; nobody if there is none. Beyond the cap, all objections are alike. */
static uint32_t witnesses_strongest(const struct witnesses_case *c, const struct member_set *among) {
    uint32_t strongest = WITNESSES_NOBODY;
    int64_t least = 0;
    for (uint32_t m = member_set_next(among, 0); m < MEMBERS_MAX; m = member_set_next(among, m + 1)) {
        int64_t lead = member_set_has(&c->objectors, m) ? listing_lead(c->listing, m) : 0;
        if (lead == 0 || lead > least || (lead == least && m != c->holder)) continue;
        strongest = m;
        least = lead;
    }
    return strongest;
}

static struct member_set witnesses_others(const struct witnesses_case *c, uint32_t objector) {
    struct member_set others = c->objectors;
    if (objector != WITNESSES_NOBODY) member_set_remove(&others, objector);
    return others;
}

/* The belief if only that objector, or nobody, has its say; and whether that lists the subject. */
static bool witnesses_hear_one(const struct witnesses_case *c, uint32_t objector,
                               struct question_result *ret_belief) {
    const struct member_set muted = witnesses_others(c, objector);
    listing_evaluate_muted(c->listing, c->context, &muted, 0, ret_belief);
    return witnesses_list(c, ret_belief);
}

/* Budgets matter only once the strongest objection would hold something back. */
static void witnesses_judge_minority(const struct witnesses_case *c, const struct objections *objections,
                                     struct question_result *ret_belief, struct finding *finding) {
    uint32_t objector = witnesses_strongest(c, &objections->direct);
    bool is_listed = witnesses_hear_one(c, WITNESSES_NOBODY, ret_belief);
    finding->place = is_listed ? LIST_LISTED : LIST_ABSENT;
    finding->support = ret_belief->support;
    if (objector == WITNESSES_NOBODY || witnesses_hear_one(c, objector, ret_belief)) return;
    if (!is_listed) {
        finding->support = ret_belief->support;
        return;
    }
    objector = witnesses_strongest(c, &objections->with_room);
    if (witnesses_hear_one(c, objector, ret_belief)) return;
    ret_belief->decided = false;
    finding->place = LIST_DISPUTED;
    finding->holder = objector;
}

static void witnesses_judge_in_full(const struct witnesses_case *c, struct question_result *ret_belief,
                                    struct finding *finding) {
    struct listing_result result;
    listing_evaluate(c->listing, c->context, &result);
    *ret_belief = result.belief;
    finding->support = result.support;
    if (witnesses_list(c, ret_belief)) finding->place = LIST_LISTED;
    if (result.is_disputed && c->has_enough) finding->place = LIST_DISPUTED;
}

/* Heads. A liar chooses how strong its reports are, so strength must not decide whether an objection holds. */

/* What a line of a plain list weighs: odds of 4 to 1. */
#define WITNESSES_PLAIN_QUANTA UINT64_C(1386294361)

static struct member_set witnesses_both(struct member_set a, const struct member_set *b) {
    for (size_t i = 0; i < MEMBER_SET_WORDS; i++) a.words[i] &= b->words[i];
    return a;
}

/* Whether the subject stays listed if no witness weighs more than a plain listing. That grows with a cap above the default. */
static bool witnesses_outnumber(const struct witnesses_case *c, const struct list_rule *rule,
                                struct member_set muted) {
    int64_t plain = (int64_t)num_max_u64(WITNESSES_PLAIN_QUANTA, (uint64_t)rule->terms.terms.cap / 5 * 3);
    struct question_result belief;
    listing_evaluate_muted(c->listing, c->context, &muted, plain, &belief);
    return witnesses_list(c, &belief);
}

/* Whether objections hold back a subject that the strength of its reports has listed. Liars who join an objection by hand make it
 * more than a minority's, and it holds all the same. */
static bool witnesses_yield(const struct witnesses_case *c, const struct list_rule *rule,
                            const struct objections *objections, uint32_t *ret_holder) {
    struct member_set by_hand = objections->by_hand;
    member_set_union(&by_hand, &objections->by_hand_above);
    by_hand = witnesses_both(by_hand, &c->objectors);
    bool is_minority = member_set_count(&c->objectors) <= rule->minority;
    if (member_set_count(&by_hand) > rule->minority) return true;
    if (!is_minority && !witnesses_outnumber(c, rule, (struct member_set){{0}})) return true;
    by_hand = witnesses_both(objections->by_hand, &objections->with_room);
    uint32_t holder = witnesses_strongest(c, &by_hand);
    if (holder == WITNESSES_NOBODY) {
        holder = witnesses_strongest(c, &objections->with_room);
        if (holder == WITNESSES_NOBODY || witnesses_outnumber(c, rule, witnesses_others(c, holder))) return false;
    }
    *ret_holder = holder;
    return true;
}

static void witnesses_judge_heads(const struct witnesses_case *c, const struct list_rule *rule,
                                  const struct objections *objections, const struct member_set *witnesses,
                                  struct question_result *belief, struct finding *finding) {
    const struct member_set insisting = witnesses_both(objections->insisting, witnesses);
    if (member_set_count(&insisting) >= num_max_u64(rule->witnesses, rule->minority + 1)) {
        if (finding->holder == WITNESSES_NOBODY) return;
        (void)witnesses_hear_one(c, WITNESSES_NOBODY, belief);
        finding->place = LIST_LISTED;
        finding->holder = WITNESSES_NOBODY;
    } else if (finding->place == LIST_LISTED && witnesses_yield(c, rule, objections, &finding->holder)) {
        belief->decided = false;
        finding->place = LIST_DISPUTED;
    }
}

void witnesses_judge(const struct listing *listing, const struct list_rule *rule,
                     const struct question_context *context, const struct objections *objections,
                     struct question_result *ret_belief, struct finding *ret_finding) {
    struct witnesses_case c = {.listing = listing, .context = context, .holder = objections->holder};
    struct member_set witnesses;
    witnesses_sides(listing, context, &witnesses, &c.objectors);
    struct finding finding = {.witnesses = member_set_count(&witnesses), .holder = WITNESSES_NOBODY};
    uint32_t objectors = member_set_count(&c.objectors);
    c.has_enough = finding.witnesses >= rule->witnesses || rule->terms.list.witnesses == WITNESSES_BY_TERMS;
    if (objectors > 0 && objectors <= rule->minority)
        witnesses_judge_minority(&c, objections, ret_belief, &finding);
    else
        witnesses_judge_in_full(&c, ret_belief, &finding);
    if (objectors > 0 && objections->counts_heads)
        witnesses_judge_heads(&c, rule, objections, &witnesses, ret_belief, &finding);
    finding.outcome = ret_belief->decided ? ret_belief->top : 0;
    *ret_finding = finding;
}

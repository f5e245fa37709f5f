#include "belief/lists/hearing.h"

#include "base/arena.h"

/* A listing below this is weak: the default number of witnesses may not be enough with it, so it can cut a hole. */
#define HEARING_WEAK_QUANTA (QUANTA_PER_NAT / 4 * 5)

/* What the reports on the subject itself say. */
struct hearing_own {
    uint32_t reports;
    bool has_doubt; /* one of them is an exception or an objection */
    bool reaches;
    bool has_below;
    struct member_set witnesses;
    struct member_set objectors;
    struct member_set by_hand;
};

/* Who has a part in one facet, as budgets need to know. */
struct hearing_parties {
    struct member_set reporters; /* on the subject itself, like the next three */
    struct member_set doubters;  /* with an exception or an objection */
    struct member_set cutters;   /* those, and who list it weakly */
    struct member_set insisting;
    struct member_set coverers; /* with a listing above that counts */
    struct member_set by_hand_above;
};

struct hearing {
    const struct hearing_case *c;
    enum facet facet;
    bool has_covers; /* some report from above counts */
    struct hearing_own own;
    struct hearing_parties parties;
    struct charges charges;
    /* By member: the reports that were looked at, and the sources of those that count. */
    uint8_t looked[MEMBERS_MAX];
    uint8_t heard[MEMBERS_MAX];
    uint64_t sources[MEMBERS_MAX][HEARING_REPORTS_MAX];
};

size_t hearing_bytes(void) { return arena_rounded(sizeof(struct hearing)) + listing_bytes(); }

struct listing *hearing_listing(struct hearing *hearing) {
    return (struct listing *)(void *)((uint8_t *)hearing + arena_rounded(sizeof *hearing));
}

/* Gathering. */

/* Above 0 if the report favours the first hypothesis over all others, below if it favours one of them over the first. */
static int64_t hearing_lead(const struct hearing *hearing, const int64_t *ratios) {
    int64_t rival = 0;
    for (uint32_t j = 1; j + 1 < hearing->c->rule->terms.hypotheses_count; j++)
        if (ratios[j] > rival) rival = ratios[j];
    return ratios[0] - rival;
}

/* Who blocks just a host is no witness of its URLs, but who frees it, frees them. */
static bool hearing_applies(const struct hearing *hearing, enum nearness nearness, enum reach_of_name reach,
                            int64_t lead) {
    if (nearness == NEAR_SUBJECT) return reach != (hearing->facet == FACET_ITSELF ? REACH_ONLY_BELOW : REACH_ITSELF);
    if (nearness == NEAR_HOST) return reach == REACH_AND_BELOW || (reach == REACH_ITSELF && lead <= 0);
    return reach != REACH_ITSELF || hearing->c->kind == COVER_ADDRESS || hearing->c->kind == COVER_NETWORK;
}

/* False if a nearer report of that source counts already. */
static bool hearing_is_first(struct hearing *hearing, const struct heard_report *report) {
    uint64_t *sources = hearing->sources[report->member];
    uint8_t *heard = &hearing->heard[report->member];
    for (uint32_t i = 0; i < *heard; i++)
        if (sources[i] == report->source) return false;
    if (*heard < HEARING_REPORTS_MAX) sources[(*heard)++] = report->source;
    return true;
}

static void hearing_note_own(struct hearing_own *own, const struct heard_report *report, int64_t lead) {
    own->reports++;
    own->has_doubt |= lead <= 0;
    if (lead != 0) (void)member_set_add(lead > 0 ? &own->witnesses : &own->objectors, report->member);
    if (lead < 0 && report->marks->is_by_hand) (void)member_set_add(&own->by_hand, report->member);
}

static void hearing_note_party(struct hearing_parties *parties, bool is_own, const struct heard_report *report,
                               int64_t lead) {
    if (!is_own) {
        if (lead > 0) (void)member_set_add(&parties->coverers, report->member);
        if (lead < 0 && report->marks->is_by_hand) (void)member_set_add(&parties->by_hand_above, report->member);
        return;
    }
    (void)member_set_add(&parties->reporters, report->member);
    if (lead <= 0) (void)member_set_add(&parties->doubters, report->member);
    if (lead < HEARING_WEAK_QUANTA) (void)member_set_add(&parties->cutters, report->member);
    if (lead > 0 && report->marks->is_by_hand) (void)member_set_add(&parties->insisting, report->member);
}

/* Notes a listing that is a cover, and returns false if it is muted. It is noted even then, or muting would end its own cause.
 * No URL is ever cut out. */
static bool hearing_note_cover(struct hearing *hearing, bool is_own, uint32_t member) {
    const struct hearing_case *c = hearing->c;
    if (is_own && c->kind != COVER_NETWORK && hearing->facet != FACET_BELOW) return true;
    if (is_own)
        (void)member_set_add(&hearing->charges.covering, member);
    else if (c->kind != COVER_URL && member_set_has(&hearing->parties.doubters, member))
        (void)member_set_add(&hearing->charges.excepting, member);
    return !member_set_has(&c->claim.budgets->muted, member);
}

bool hearing_take(struct hearing *hearing, enum nearness nearness, const struct heard_report *report) {
    int64_t lead = hearing_lead(hearing, report->ratios);
    uint8_t *looked = &hearing->looked[report->member];
    bool is_own = nearness == NEAR_SUBJECT;
    if (*looked == HEARING_REPORTS_MAX && !is_own) return false;
    if (*looked < HEARING_REPORTS_MAX) ++*looked;
    hearing->own.has_below |= is_own && report->marks->reach != REACH_ITSELF;
    hearing->own.reaches |= is_own && (report->marks->reach != REACH_ITSELF || lead <= 0);
    bool is_charged = hearing->c->claim.budgets != NULL && hearing->c->context->weights[report->member] > 0;
    if (!hearing_applies(hearing, nearness, report->marks->reach, lead)) return true;
    if (is_charged && lead > 0 && !hearing_note_cover(hearing, is_own, report->member)) return true;
    if (!hearing_is_first(hearing, report)) return true;
    if (is_charged) hearing_note_party(&hearing->parties, is_own, report, lead);
    listing_add(hearing_listing(hearing), report->member, report->ratios);
    if (!is_own)
        hearing->has_covers = true;
    else if (hearing->c->context->weights[report->member] > 0)
        hearing_note_own(&hearing->own, report, lead);
    return true;
}

void hearing_gather(struct hearing *hearing, const struct hearing_case *c, enum facet facet, bool with_covers) {
    hearing->c = c;
    hearing->facet = facet;
    hearing->has_covers = false;
    hearing->own = (struct hearing_own){.reports = 0};
    memset(&hearing->parties, 0, sizeof hearing->parties);
    memset(hearing->looked, 0, c->context->members);
    memset(hearing->heard, 0, c->context->members);
    listing_begin(hearing_listing(hearing), &c->rule->terms, c->context->members);
    c->source(c->source_context, hearing, with_covers);
}

/* Placing. */

/* A member pays once for a subject, whichever facets it holds back. `paid` has just been found to. */
static bool hearing_has_room(const struct hearing *hearing, uint32_t member, uint32_t paid) {
    const struct hearing_case *c = hearing->c;
    uint32_t budget = list_terms_objections(&c->rule->terms.list);
    if (c->kind == COVER_URL && c->inherited == LIST_LISTED) return false; /* its host is blocked in any case */
    if (c->claim.budgets != NULL && budgets_is_too_wide(c->claim.subject)) return false;
    if (member == paid) return true;
    if (member == c->holders[FACET_ITSELF] || member == c->holders[FACET_BELOW]) return c->held[member] <= budget;
    return c->held[member] <
           (member_set_has(&hearing->own.by_hand, member) ? budget : hearing_bulk_budget(&c->rule->terms));
}

static void hearing_judge(struct hearing *hearing, uint32_t paid, struct question_result *ret_belief,
                          struct finding *ret_finding) {
    const struct member_set *direct = &hearing->own.objectors;
    struct objections objections = {.direct = *direct,
                                    .holder = hearing->c->holders[hearing->facet],
                                    .counts_heads = hearing->c->claim.budgets != NULL,
                                    .by_hand = hearing->own.by_hand,
                                    .by_hand_above = hearing->parties.by_hand_above,
                                    .insisting = hearing->parties.insisting};
    for (uint32_t m = member_set_next(direct, 0); m < MEMBERS_MAX; m = member_set_next(direct, m + 1))
        if (hearing_has_room(hearing, m, paid)) (void)member_set_add(&objections.with_room, m);
    witnesses_judge(hearing_listing(hearing), hearing->c->rule, hearing->c->context, &objections, ret_belief,
                    ret_finding);
}

/* Whether the facet that was just gathered, and that has an entry's worth of reports, would also have them without its covers. */
static bool hearing_stands_alone(struct hearing *hearing, const struct finding *with_covers) {
    const struct member_set *side = with_covers->outcome > 0 ? &hearing->own.objectors : &hearing->own.witnesses;
    struct question_result belief;
    struct finding alone;
    if (!hearing->has_covers) return true;
    if (member_set_count(side) < (with_covers->outcome > 0 ? 1 : hearing->c->rule->witnesses)) return false;
    hearing_gather(hearing, hearing->c, hearing->facet, false);
    hearing_judge(hearing, WITNESSES_NOBODY, &belief, &alone);
    return alone.place != LIST_ABSENT || alone.outcome > 0;
}

static struct placed_facet hearing_place_facet(struct hearing *hearing, const struct finding *finding) {
    const struct hearing_case *c = hearing->c;
    const struct hearing_own *own = &hearing->own;
    struct placed_facet placed = {finding->place, false, finding->support, finding->witnesses, finding->holder};
    bool lacks_witness =
        finding->place == LIST_LISTED && hearing->has_covers && member_set_count(&own->witnesses) == 0;
    bool is_uncut = c->kind == COVER_URL && finding->place == LIST_ABSENT && finding->outcome == 0;
    if (own->reports == 0 || lacks_witness || is_uncut) {
        placed.place = c->inherited;
        return placed;
    }
    if (placed.place != c->inherited || placed.holder != WITNESSES_NOBODY)
        placed.is_said = true;
    else if (c->is_cover_in_transit && (placed.place != LIST_ABSENT || own->has_doubt))
        placed.is_said = true;
    else if (placed.place != LIST_ABSENT || finding->outcome > 0)
        placed.is_said = hearing_stands_alone(hearing, finding);
    return placed;
}

/* Paying. */

/* Whether the facet may have an entry, and with which place. More than a minority include an honest member, whose reports bound such entries. */
static bool hearing_pay(struct hearing *hearing, const struct hearing_parties *parties,
                        const struct member_set *witnesses, enum list_place *place) {
    const struct hearing_case *c = hearing->c;
    uint32_t minority = c->rule->minority, count = member_set_count(witnesses);
    if (*place == LIST_ABSENT || (*place == LIST_DISPUTED && c->inherited == LIST_LISTED))
        return member_set_count(&parties->cutters) > minority ||
               budgets_pay_hole(&c->claim, &parties->cutters, &hearing->charges);
    if (count > minority || count >= c->rule->witnesses || member_set_count(&parties->coverers) == 0) return true;
    /* Liars would otherwise list an unblocked network again, in two halves. A URL needs an entry even to share that dispute,
     * since its host may be free. */
    if (c->inherited == LIST_DISPUTED && member_set_count(&parties->by_hand_above) > 0) {
        if (c->kind != COVER_URL) return false;
        *place = LIST_DISPUTED;
    }
    return member_set_count(&parties->reporters) > minority ||
           budgets_pay_resting(&c->claim, witnesses, &parties->coverers, &hearing->charges);
}

/* It goes with its cover. But liars can turn an objection into a hole, and use up the objector's holes, so one by hand still has
 * its place in the budget of objections. */
static void hearing_place_unpaid(const struct hearing *hearing, uint32_t paid, struct placed_facet *placed) {
    const struct hearing_case *c = hearing->c;
    const struct member_set *by_hand = &hearing->own.by_hand;
    bool is_hole = placed->place != LIST_LISTED && (c->inherited == LIST_LISTED || c->is_cover_in_transit);
    uint32_t m = is_hole ? member_set_next(by_hand, 0) : WITNESSES_NOBODY;
    while (m != WITNESSES_NOBODY && !hearing_has_room(hearing, m, paid)) m = member_set_next(by_hand, m + 1);
    placed->holder = m;
    placed->is_said = m != WITNESSES_NOBODY;
    placed->place = placed->is_said ? LIST_DISPUTED : c->inherited;
}

/* Judges and places the facet that was just gathered. With budgets it has no verdict that the list contradicts, since TAXII and a
 * subject's certificate go by that. */
static struct placed_facet hearing_settle_facet(struct hearing *hearing, uint32_t paid,
                                                struct question_result *ret_belief, struct finding *ret_finding) {
    const struct hearing_case *c = hearing->c;
    const struct hearing_parties parties = hearing->parties;
    const struct member_set witnesses = hearing->own.witnesses;
    bool is_nested = hearing->has_covers || c->inherited != LIST_ABSENT || c->is_cover_in_transit;
    hearing_judge(hearing, paid, ret_belief, ret_finding);
    if (hearing->facet == FACET_BELOW) ret_finding->outcome = 0; /* an entry has no outcome for the names below */
    struct placed_facet placed = hearing_place_facet(hearing, ret_finding);
    if (c->claim.budgets == NULL) return placed;
    bool needs_payer = is_nested && placed.is_said && placed.holder == WITNESSES_NOBODY;
    bool is_unpaid = needs_payer && !hearing_pay(hearing, &parties, &witnesses, &placed.place);
    if (is_unpaid) hearing_place_unpaid(hearing, paid, &placed);
    if (!is_unpaid && ret_finding->place != LIST_LISTED) return placed;
    ret_belief->decided = ret_finding->place == LIST_LISTED && placed.place == LIST_LISTED;
    ret_finding->outcome = 0;
    ret_finding->place = placed.place;
    return placed;
}

const struct charges *hearing_charges(const struct hearing *hearing) { return &hearing->charges; }

bool hearing_place(struct hearing *hearing, const struct hearing_case *c, struct question_result *ret_belief,
                   struct finding *ret_finding, struct placement *ret_placement) {
    struct placed_facet *itself = &ret_placement->facets[FACET_ITSELF], *below = &ret_placement->facets[FACET_BELOW];
    hearing->charges = (struct charges){.is_hole = false};
    hearing_gather(hearing, c, FACET_ITSELF, true);
    const struct hearing_own own = hearing->own;
    *itself = hearing_settle_facet(hearing, WITNESSES_NOBODY, ret_belief, ret_finding);
    *below = (struct placed_facet){.place = c->kind == COVER_NETWORK ? itself->place : c->inherited,
                                   .holder = WITNESSES_NOBODY};
    ret_placement->outcome = ret_finding->outcome;
    ret_placement->reaches = c->kind == COVER_NETWORK || (c->kind == COVER_NAME && own.reaches);
    if (c->kind != COVER_NAME || !own.has_below) return member_set_count(&own.objectors) > 0;
    struct question_result belief;
    struct finding finding;
    hearing_gather(hearing, c, FACET_BELOW, true);
    bool has_objector = member_set_count(&own.objectors) + member_set_count(&hearing->own.objectors) > 0;
    *below = hearing_settle_facet(hearing, itself->holder, &belief, &finding);
    return has_objector;
}

/* Placements. */

enum list_place placement_inside(const struct placement *placement, bool is_url_on_it) {
    enum list_place below = placement->facets[FACET_BELOW].place;
    return is_url_on_it && below == LIST_LISTED ? placement->facets[FACET_ITSELF].place : below;
}

bool placement_entry(const struct placement *placement, struct slice subject, struct list_entry *ret_entry) {
    const struct placed_facet *itself = &placement->facets[FACET_ITSELF], *below = &placement->facets[FACET_BELOW];
    if (!itself->is_said && !below->is_said) return false;
    uint32_t outcome = itself->place == LIST_ABSENT ? placement->outcome : 0;
    *ret_entry = (struct list_entry){.subject = subject,
                                     .outcome = outcome,
                                     .support = itself->support,
                                     .is_disputed = itself->place == LIST_DISPUTED,
                                     .is_free = itself->place == LIST_ABSENT && outcome == 0,
                                     .has_witnesses = true,
                                     .witnesses = itself->witnesses};
    if (below->is_said) ret_entry->below = (struct list_below){true, below->place, below->support, below->witnesses};
    return true;
}

void placement_count_holders(const struct placement *placement, int change, uint32_t held[MEMBERS_MAX]) {
    uint32_t first = placement->facets[FACET_ITSELF].holder, second = placement->facets[FACET_BELOW].holder;
    if (first != WITNESSES_NOBODY) held[first] += (uint32_t)change;
    if (second != WITNESSES_NOBODY && second != first) held[second] += (uint32_t)change;
}

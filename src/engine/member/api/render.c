/* JSON of beliefs and of members. */
#include "api/render.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/finding.h"
#include "api/jury.h"
#include "api/purpose.h"
#include "api/round.h"
#include "api/shortfall.h"
#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "belief/questions/reach.h"
#include "codec/base64.h"
#include "publish/promise.h"
#include "publish/terms.h"
#include "wire/proof.h"

enum finality render_finality(const struct record_belief *belief, bool is_local, uint64_t certified_height) {
    if (is_local) return FINALITY_LOCAL;
    if (certified_height >= belief->height) return FINALITY_FINAL;
    return belief->status == QUESTION_OPEN ? FINALITY_COMMITTED : FINALITY_PROVISIONAL;
}

void render_posterior(const struct record_belief *belief, double *ret_posterior) {
    promise_posterior(belief->log_odds, belief->hypotheses_count, ret_posterior);
}

static void render_put_hypotheses(struct text *text, const struct record_belief *belief) {
    text_put_text(text, ", \"hypotheses\": [");
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) {
        if (i > 0) text_put_text(text, ", ");
        text_put_string(text, belief->hypotheses[i]);
    }
    text_put_text(text, "]");
}

void render_probabilities(struct text *text, const char *name, const struct record_belief *belief) {
    text_format(text, ", \"%s\": ", name);
    promise_render_posterior(text, belief->log_odds, record_log_odds_count(belief));
}

static void render_put_numbers(struct text *text, const struct record_belief *belief) {
    render_probabilities(text, "posterior", belief);
    text_put_text(text, ", \"log_odds_quanta\": [");
    for (uint32_t i = 0; i < record_log_odds_count(belief); i++) {
        text_format(text, "%s%" PRId64, i > 0 ? ", " : "", belief->log_odds[i]);
    }
    text_put_text(text, "]");
}

static void render_put_end(struct text *text, const char *name, int64_t value) {
    if (value == INT64_MIN || value == INT64_MAX) {
        text_format(text, ", \"%s\": null", name);
    } else {
        text_format(text, ", \"%s\": %" PRId64, name, value);
    }
}

static void render_put_interval(struct text *text, const char *name, const struct record_interval *interval) {
    text_format(text, "\"%s\": {\"members\": %" PRIu32, name, interval->members);
    render_put_end(text, "low", interval->low);
    render_put_end(text, "high", interval->high);
    text_put_text(text, "}");
}

void render_outcome(struct text *text, const struct record_belief *belief) {
    text_format(text, ", \"status\": \"%s\", \"outcome\": ", render_status_name(belief->status));
    purpose_put_outcome(text, belief);
}

void render_opening(struct text *text, const struct record_belief *belief) {
    bool is_canary = belief->opening < belief->hypotheses_count;
    const char *opening = belief->opening == OPENING_NONE ? "not opened" : is_canary ? "canary" : "ordinary";
    text_format(text, ", \"opening\": \"%s\", \"canary\": ", opening);
    if (is_canary) {
        text_put_string(text, belief->hypotheses[belief->opening]);
    } else {
        text_put_text(text, "null");
    }
}

static void render_put_family(struct text *text, const struct record_belief *belief) {
    text_put_text(text, ", \"family\": ");
    if (belief->family.bytes > 0) {
        text_put_string(text, belief->family);
    } else {
        text_put_text(text, "null");
    }
}

static void render_put_calibrated(struct text *text, const struct machine *machine,
                                  const struct record_belief *belief) {
    enum { ONE_Q12 = 4096 };
    struct record_calibrated result;
    uint64_t index;
    uint32_t version;
    text_put_text(text, ", \"calibrated\": ");
    if (machine == NULL || belief->family.bytes == 0 ||
        machine_find_question(machine, &belief->question, &index) != STATUS_OK ||
        !machine_calibrated(machine, index, &result, &version)) {
        text_put_text(text, "null");
        return;
    }
    CHECK(result.label < belief->hypotheses_count);
    text_put_text(text, "{\"label\": ");
    text_put_string(text, belief->hypotheses[result.label]);
    text_put_text(text, ", \"probability\": ");
    text_put_double(text, (double)result.posterior[result.label] / ONE_Q12);
    text_format(text, ", \"decided\": %s, \"version\": %" PRIu32 "}", result.decided ? "true" : "false", version);
}

/* Nothing is known of a question that is not committed yet. */
static struct machine_question render_find_question(const struct machine *machine,
                                                    const struct record_belief *belief) {
    uint64_t index;
    if (machine_find_question(machine, &belief->question, &index) == STATUS_OK)
        return machine_question(machine, index);
    return (struct machine_question){.asker = MEMBERS_MAX};
}

/* A record from before rules 5 has no terms, but the machine knows them while the question is open. */
static void render_put_terms(struct text *text, const struct notes *notes, const struct record_belief *belief) {
    const struct question *evidence = NULL;
    struct terms terms = belief->terms;
    if (!belief->has_terms && notes != NULL) evidence = render_find_question(notes->machine, belief).evidence;
    if (evidence != NULL) question_terms(question_parameters(evidence), &terms);
    text_put_text(text, ", \"terms\": ");
    if (belief->has_terms || evidence != NULL)
        terms_render(text, &terms, belief->hypotheses_count, &belief->about);
    else
        text_put_text(text, "null");
}

static void render_put_support(struct text *text, const struct record_belief *belief) {
    if (belief->has_terms)
        text_format(text, ", \"support\": %" PRIu32, belief->support);
    else
        text_put_text(text, ", \"support\": null");
}

static void render_asker_and_shortfall(struct text *text, const struct machine *machine,
                                       const struct record_belief *belief) {
    struct machine_question question = render_find_question(machine, belief);
    text_put_text(text, ", \"asker\": ");
    if (question.asker < MEMBERS_MAX)
        render_name(text, render_roster(machine), question.asker);
    else
        text_put_text(text, "null");
    shortfall_put(text, &question, machine, belief);
}

/* Before rules 8 the record does not say it, but the machine knows while the question is open. */
static void render_put_capped(struct text *text, const struct notes *notes, const struct record_belief *belief) {
    uint32_t weights[MEMBERS_MAX], capped = record_capped(belief);
    bool is_untold = notes != NULL && machine_roster(notes->machine)->rules < RULES_CAPPED &&
                     belief->mode == MODE_POOL && belief->topic.bytes == 0;
    const struct question *evidence = is_untold ? render_find_question(notes->machine, belief).evidence : NULL;
    if (evidence != NULL) {
        const struct question_context context = {.members = machine_members(notes->machine), .weights = weights};
        for (uint32_t m = 0; m < context.members; m++) weights[m] = machine_weight(notes->machine, m);
        capped = question_capped(evidence, &context);
    }
    if (capped > 0) text_format(text, ", \"capped\": %" PRIu32, capped);
}

/* The object stays open. */
static void render_open_belief(struct text *text, const struct record_belief *belief, enum finality finality) {
    static const char *const finalities[] = {"local", "committed", "provisional", "final"};
    text_put_text(text, "{\"question\": ");
    text_put_hex(text, belief->question.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"title\": ");
    text_put_string(text, belief->title);
    text_format(text, ", \"mode\": \"%s\"", question_mode_name(belief->mode));
    render_put_hypotheses(text, belief);
    render_outcome(text, belief);
    text_format(text, ", \"finality\": \"%s\"", finalities[finality]);
    render_put_numbers(text, belief);
    text_format(text,
                ", \"flip_margin\": %" PRIu32 ", \"contributors\": %" PRIu32 ", \"items\": %" PRIu64
                ", \"height\": %" PRIu64,
                belief->flip_margin, belief->contributors, belief->items, belief->height);
    render_put_support(text, belief);
    purpose_put(text, belief);
}

void render_brief_belief(struct text *text, const struct notes *notes, const struct record_belief *belief,
                         enum finality finality) {
    render_open_belief(text, belief, finality);
    if (record_belief_is_case(belief)) render_put_terms(text, NULL, belief);
    if (belief->status == QUESTION_OPEN) promise_render(text, belief, machine_roster(notes->machine));
    jury_put_case(text, belief);
    text_put_text(text, "}");
}

void render_belief(struct text *text, const struct notes *notes, const struct record_belief *belief,
                   enum finality finality) {
    render_open_belief(text, belief, finality);
    render_put_family(text, belief);
    render_put_calibrated(text, notes != NULL ? notes->machine : NULL, belief);
    render_opening(text, belief);
    text_put_text(text, ", \"intervals\": {");
    render_put_interval(text, "live", &belief->live);
    text_put_text(text, ", ");
    render_put_interval(text, "safe", &belief->safe);
    text_put_text(text, "}");
    render_threshold(text, "threshold", belief->threshold);
    render_put_terms(text, notes, belief);
    render_put_capped(text, notes, belief);
    promise_render(text, belief, notes != NULL ? machine_roster(notes->machine) : NULL);
    jury_put_case(text, belief);
    if (notes != NULL) {
        render_asker_and_shortfall(text, notes->machine, belief);
        purpose_put_readings(text, notes->machine, belief, finality == FINALITY_LOCAL);
        if (finality != FINALITY_LOCAL) finding_put_of_belief(text, notes->machine, belief);
        round_put(text, notes->machine, belief);
        notes_put(text, notes, belief);
    }
    text_put_text(text, "}");
}

void render_next(struct text *text, const struct cursor *next, bool is_more) {
    if (is_more) {
        cursor_put(text, next);
    } else {
        text_put_text(text, "null");
    }
}

/* Members. */

const struct roster *render_roster(const struct machine *machine) {
    const struct roster *next = machine_next_roster(machine);
    return next != NULL ? next : machine_roster(machine);
}

void render_name(struct text *text, const struct roster *roster, uint32_t member) {
    if (roster_has(roster, member)) {
        text_put_string(text, slice_of_text(roster->names[member]));
    } else {
        text_format(text, "\"place %" PRIu32 "\"", member);
    }
}

void render_put_names(struct text *text, const struct roster *roster, const struct member_set *set) {
    enum { NAMED_MAX = 8 };
    uint32_t count = 0;
    for (uint32_t m = member_set_next(set, 0); m < roster->members; m = member_set_next(set, m + 1))
        if (count++ < NAMED_MAX) text_format(text, "%s%s", count > 1 ? ", " : "", roster->names[m]);
    if (count > NAMED_MAX) text_format(text, " and %" PRIu32 " more", count - NAMED_MAX);
}

void render_open_member(struct text *text, const struct roster *roster, uint32_t member) {
    text_format(text, "{\"member\": %" PRIu32 ", \"name\": ", member);
    render_name(text, roster, member);
}

void render_rules_known(struct text *text, uint32_t newest) {
    if (newest == 0) {
        text_put_text(text, ", \"rules_known\": null");
    } else {
        text_format(text, ", \"rules_known\": %" PRIu32, newest);
    }
}

/* Clients use this to see whether their evidence is ordered, so queued items count at the position they will get. */
uint64_t render_told_seq(struct replica *replica, uint32_t member) {
    struct replica_status status;
    struct replica_lane lane;
    replica_status(replica, &status);
    replica_lane(replica, member, &lane);
    return text_readable(member == status.self ? num_max_u64(lane.tip.seq, replica_kept(replica).seq) : lane.tip.seq);
}

uint32_t render_proofs(uint32_t signed_proofs, const struct standing_member *standing) {
    bool is_in_log = standing->proof == STANDING_PROOF_ANSWER || standing->proof == STANDING_PROOF_REVEAL;
    return signed_proofs + (is_in_log || (standing->proven && signed_proofs == 0));
}

void render_threshold(struct text *text, const char *name, struct threshold threshold) {
    text_format(text, ", \"%s\": \"%" PRIu32 "/%" PRIu32 "\"", name, threshold.numerator, threshold.denominator);
}

void render_set(struct text *text, const char *name, const struct roster *roster, const struct member_set *set) {
    bool is_first = true;
    text_format(text, ", \"%s\": [", name);
    for (uint32_t m = member_set_next(set, 0); m < roster->members; m = member_set_next(set, m + 1)) {
        if (!is_first) text_put_text(text, ", ");
        is_first = false;
        render_open_member(text, roster, m);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

void render_share_of_signers(struct text *text, struct replica *replica, const struct notes *notes,
                             const struct record_belief *belief, uint64_t certified_height) {
    const struct roster *roster = replica_roster(replica);
    struct replica_share share;
    struct member_set missing = {0};
    replica_share(replica, belief->height, &share);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && !member_set_has(&share.signers, m)) member_set_add(&missing, m);
    render_threshold(text, "threshold", share.threshold);
    text_format(text, ", \"certified_height\": %" PRIu64 ", \"signed\": {\"height\": %" PRIu64, certified_height,
                share.height);
    text_format(text, ", \"heads\": %" PRIu32 ", \"needed\": %" PRIu32 ", \"members\": %" PRIu32 ", \"weight\": ",
                member_set_count(&share.signers), share.needed, roster_heads(roster));
    text_put_double(text, share.weight_total == 0 ? 0 : (double)share.weight / (double)share.weight_total);
    text_put_text(text, "}");
    render_set(text, "missing", roster, &missing);
    text_put_text(text, ", \"provisional\": ");
    render_belief(text, notes, belief, render_finality(belief, false, certified_height));
}

const char *render_proof_kind(enum proof_kind kind) { return kind == PROOF_FORK ? "fork" : "votes"; }

/* The public face of the verifier: plain C types around verifier/. It adds no rule of its own. */
#include "credimus/verify.h"

#include "base/check.h"
#include "base/decimal.h"
#include "library/answers.h"
#include "library/audited.h"
#include "library/cases.h"
#include "library/promised.h"
#include "library/relied.h"
#include "library/trusted.h"
#include "verifier/accuracy.h"
#include "verifier/probability.h"
#include "verifier/support.h"
#include "verifier/verify.h"
#include "wire/roster_file.h"

_Static_assert(CREDIMUS_TITLE_SIZE == TITLE_BYTES_MAX + 1, "any title fits");
_Static_assert(CREDIMUS_HYPOTHESIS_SIZE == HYPOTHESIS_BYTES_MAX + 1, "any hypothesis fits");
_Static_assert(CREDIMUS_HYPOTHESIS_SIZE > (int)ABOUT_VALUE_BYTES_MAX, "any number fits");
_Static_assert(CREDIMUS_SUBJECT_SIZE == SUBJECT_BYTES_MAX + 1, "any subject fits");
_Static_assert(CREDIMUS_UNIT_SIZE == UNIT_BYTES_MAX + 1, "any unit fits");
_Static_assert(CREDIMUS_NUMBER_SIZE == ABOUT_VALUE_BYTES_MAX + 1, "any tolerance fits");
_Static_assert(CREDIMUS_HYPOTHESES_MAX == HYPOTHESES_MAX, "all hypotheses fit");
_Static_assert(CREDIMUS_GENESIS_SIZE == GENESIS_BYTES_MAX, "any genesis fits");
_Static_assert(CREDIMUS_OPEN == (int)QUESTION_OPEN, "the public number is the record's");
_Static_assert(CREDIMUS_DECIDED == (int)QUESTION_DECIDED, "the public number is the record's");
_Static_assert(CREDIMUS_UNDECIDED == (int)QUESTION_UNDECIDED, "the public number is the record's");
_Static_assert(CREDIMUS_TOPIC_SIZE == TOPIC_NAME_BYTES_MAX + 1, "any topic fits");
_Static_assert(CREDIMUS_SCRATCH_SIZE == 2 * CERTIFICATE_SCRATCH_BYTES, "a certificate and one proof fit together");
_Static_assert(CREDIMUS_BELIEF == (int)WANTED_BELIEF && CREDIMUS_ABSENCE == (int)WANTED_ABSENCE &&
                   CREDIMUS_LIST == (int)WANTED_LIST,
               "the public numbers are the policy's");
_Static_assert(CREDIMUS_FREE == (int)LIST_ABSENT && CREDIMUS_LISTED == (int)LIST_LISTED &&
                   CREDIMUS_DISPUTED == (int)LIST_DISPUTED,
               "the public numbers are the list's");
_Static_assert(CREDIMUS_VALID_ONLY == JUDGE_VALID_ONLY && CREDIMUS_ALLOW_UNPROMISED == JUDGE_ALLOW_UNPROMISED &&
                   CREDIMUS_ALLOW_PARTIAL == JUDGE_ALLOW_PARTIAL &&
                   CREDIMUS_ALLOW_BROKEN_BOUND == JUDGE_ALLOW_BROKEN_BOUND,
               "the public numbers are the judge's");
_Static_assert(CREDIMUS_FAULT_SIZE >= JUDGE_TEXT_BYTES, "any refusal fits");

/* State shared by all entry points. */
struct judging {
    struct genesis genesis;
    struct roster pinned;
    struct verify_policy policy;
    struct verify_result result;
    const char *step;
    const char *fault; /* the same step, worded as an error */
    int answer;        /* CREDIMUS_HOLDS and so on */
    bool is_unchecked; /* a CREDIMUS_MISUSE that is not the caller's fault */
    bool takes_checks; /* the caller has somewhere to put a spot check */
    bool wants_answers;
    bool leaves_age; /* to the judge, whose refusal can name the date */
};

static void library_copy_text(char *to, size_t size, struct slice text) {
    CHECK(text.bytes < size);
    if (text.bytes > 0) memcpy(to, text.data, text.bytes);
    to[text.bytes] = '\0';
}

static void library_fill_verdict(struct credimus_verdict *verdict, const struct judging *judging) {
    const struct verify_result *result = &judging->result;
    const struct record_belief *belief = &result->belief;
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    *verdict = (struct credimus_verdict){
        .flip_margin = belief->flip_margin,
        .signers = result->signers,
        .needed = result->needed,
        .members = roster_heads(&result->roster),
        .height = result->checkpoint.height,
        .time_us = result->state.time_us,
    };
    if (claim_has_rows(result->claim)) return; /* its last case must not pass for the whole */
    verdict->status = belief->status;
    verdict->is_verdict = result->is_verdict ? 1 : 0;
    memcpy(verdict->question, belief->question.bytes, QUESTION_ID_BYTES);
    library_copy_text(verdict->title, sizeof verdict->title, belief->title);
    if (record_belief_is_tracked(belief) && belief->status != QUESTION_DECIDED) return; /* no hypothesis leads */
    library_copy_text(verdict->outcome, sizeof verdict->outcome, record_outcome(belief, value));
}

static void verify_fill_belief(struct credimus_belief *belief, const struct judging *judging) {
    const struct record_belief *record = &judging->result.belief;
    *belief = (struct credimus_belief){.hypotheses_count = record->hypotheses_count,
                                       .is_open = record_belief_is_open(record) ? 1 : 0};
    library_fill_verdict(&belief->verdict, judging);
    for (uint32_t i = 0; i < record->hypotheses_count; i++) {
        library_copy_text(belief->hypotheses[i], sizeof belief->hypotheses[i], record->hypotheses[i]);
        belief->log_odds[i] = record->log_odds[i];
    }
    library_copy_text(belief->subject, sizeof belief->subject, judging->result.subject);
    if (!record->about.is_number) return;
    struct writer tolerance = writer_of((uint8_t *)belief->tolerance, ABOUT_VALUE_BYTES_MAX);
    about_put_value(&tolerance, &record->about, record->tolerance);
    library_copy_text(belief->unit, sizeof belief->unit, record->about.unit);
}

static void library_fill_terms(struct credimus_terms *to, const struct terms *terms, uint64_t lifetime_us) {
    *to = (struct credimus_terms){
        .cap = terms->cap,
        .decide_at = terms->decide_at,
        .window_us = terms->window_us,
        .deadline_us = terms->deadline_us,
        .lifetime_us = lifetime_us,
        .rho_thousandths = terms->rho_thousandths,
        .min_margin = terms->min_margin,
        .min_support = terms->min_support,
        .min_contributors = terms->min_contributors,
        .track_verdicts = terms->accuracy.verdicts,
        .track_right = terms->accuracy.right,
    };
    memcpy(to->prior, terms->prior, sizeof to->prior);
}

static void library_fill_claim(struct credimus_claim *claim, const struct judging *judging) {
    const struct verify_result *result = &judging->result;
    const struct topic_terms *topic = &result->topic.terms;
    *claim = (struct credimus_claim){
        .list = {result->entries.data, result->entries.bytes},
        .marking = result->has_topic ? marking_names[topic->marking] : NULL,
        .as_of_us = result->as_of_us,
        .has_terms = result->has_topic || result->belief.has_terms,
        .support = result->belief.support,
        .is_disputed = result->belief.is_disputed,
        .accuracy = accuracy_bound(verify_measured_accuracy(result)),
    };
    verify_fill_belief(&claim->belief, judging);
    library_copy_text(claim->topic, sizeof claim->topic, result->topic_name);
    if (verify_has_belief(result) || result->claim == CLAIM_TABLE) {
        library_fill_terms(&claim->terms, &result->belief.terms, result->belief.about.lifetime_us);
        return;
    }
    library_fill_terms(&claim->terms, &topic->terms, topic->lifetime_us);
    claim->belief.hypotheses_count = topic->hypotheses_count;
    for (uint32_t i = 0; i < topic->hypotheses_count; i++)
        library_copy_text(claim->belief.hypotheses[i], CREDIMUS_HYPOTHESIS_SIZE, topic->hypotheses[i]);
}

static void library_fill_listing(struct credimus_listing *listing, const struct verify_result *result) {
    *listing = (struct credimus_listing){
        .list = {result->entries.data, result->entries.bytes},
        .entries = result->claim == CLAIM_LIST ? result->topic.entries : 0,
        .listed = result->tally.listed,
        .disputed = result->tally.disputed,
        .exceptions = result->tally.free,
        .has_covers = record_topic_has_covers(&result->topic),
        .witnesses_wanted = result->topic.witnesses,
        .witnesses = verify_witnesses(result),
        .withstands = verify_withstands(result),
    };
}

static void library_fill_entry(struct credimus_listing_entry *to, const struct list_entry *entry, bool has_covers) {
    const struct list_below below = has_covers ? entry->below : (struct list_below){.is_said = false};
    *to = (struct credimus_listing_entry){
        .state = list_entry_place(entry),
        .is_decided = !entry->is_free && !entry->is_disputed,
        .outcome = entry->outcome,
        .support = entry->support,
        .witnesses = entries_witnesses(entry),
        .has_below = below.is_said,
        .below_state = below.place,
        .below_support = below.support,
        .below_witnesses = below.witnesses,
    };
    library_copy_text(to->subject, sizeof to->subject, entry->subject);
}

static enum status library_take_probability(const char *text, int64_t *ret_probability) {
    TRY(decimal_parse(slice_of_text(text), PROBABILITY_SCALE, ret_probability));
    return *ret_probability >= 0 && *ret_probability <= PROBABILITY_ONE ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status library_take_policy(const struct credimus_policy *policy, struct verify_policy *ret_policy) {
    *ret_policy = (struct verify_policy){.min_margin = policy->min_margin};
    if (policy->expect != NULL) {
        ret_policy->has_expect = true;
        ret_policy->expect = slice_of_text(policy->expect);
    }
    if (policy->min_probability != NULL)
        TRY(library_take_probability(policy->min_probability, &ret_policy->min_probability));
    if (policy->threshold_numerator == 0 && policy->threshold_denominator == 0) return STATUS_OK;
    ret_policy->has_threshold = true;
    ret_policy->threshold = (struct threshold){policy->threshold_numerator, policy->threshold_denominator};
    return threshold_check(ret_policy->threshold);
}

static enum status library_take_demand(const struct credimus_demand *demand, struct verify_policy *policy) {
    if (demand->kind > CREDIMUS_LIST || (demand->kind == CREDIMUS_ABSENCE && demand->subject == NULL))
        return STATUS_BAD_VALUE;
    policy->wanted = (enum verify_wanted)demand->kind;
    if (demand->kind != CREDIMUS_BELIEF) policy->topic = slice_of_text(TOPIC_THREATS);
    if (demand->topic != NULL) policy->topic = slice_of_text(demand->topic);
    if (demand->subject != NULL) policy->subject = slice_of_text(demand->subject);
    if (demand->question != NULL) policy->question = slice_of(demand->question, QUESTION_ID_BYTES);
    policy->min_support = demand->min_support;
    policy->not_before_us = demand->not_before_us;
    return STATUS_OK;
}

static struct credimus_demand library_demand_of(const struct credimus_policy *policy) {
    struct credimus_demand demand = {.kind = CREDIMUS_BELIEF};
    if (policy != NULL) demand.policy = *policy;
    return demand;
}

static enum status library_take_requirements(struct judging *judging, struct credimus_demand demand) {
    judging->step = "the policy asks for what can be";
    judging->fault = "a probability must be from 0 to 1, and a threshold above 2/3 and at most 1";
    TRY(library_take_policy(&demand.policy, &judging->policy));
    judging->fault = "an accuracy must be from 0 to 1, with at most 6 decimals";
    if (demand.min_accuracy != NULL)
        TRY(accuracy_parse(slice_of_text(demand.min_accuracy), &judging->policy.min_accuracy));
    judging->fault = "ask for a belief, a list, or the absence of a subject that you name";
    return library_take_demand(&demand, &judging->policy);
}

static enum status library_examine(struct judging *judging, struct slice certificate, void *scratch,
                                   size_t scratch_size) {
    enum verify_step failed;
    struct verify_policy policy = judging->policy;
    if (judging->leaves_age) policy.not_before_us = 0;
    enum status status =
        verify_certificate(certificate, &judging->genesis, &policy, scratch, scratch_size, &judging->result, &failed);
    judging->step = verify_step_text(failed);
    judging->fault = verify_step_fault(failed);
    judging->is_unchecked = verify_step_is_unchecked(failed);
    if (judging->is_unchecked) return status;
    judging->answer = verify_step_is_policy(failed) ? CREDIMUS_UNEXPECTED : CREDIMUS_INVALID;
    if (status != STATUS_OK) return status;
    judging->answer = CREDIMUS_HOLDS;
    if (!judging->result.is_calibration) return STATUS_OK;
    judging->answer = CREDIMUS_UNEXPECTED;
    judging->step = "the certificate is about a question, not about a family";
    judging->fault = "it is about a family, not about a question";
    return STATUS_BAD_TYPE;
}

/* `roster` is an optional roster file. */
static enum status library_verify(struct judging *judging, struct slice certificate, struct slice genesis,
                                  struct slice roster, struct credimus_demand demand, void *scratch,
                                  size_t scratch_size) {
    judging->answer = CREDIMUS_MISUSE;
    judging->is_unchecked = false;
    judging->step = "the genesis has its form";
    judging->fault = "the genesis is damaged";
    TRY(genesis_read(genesis, &judging->genesis));
    TRY(library_take_requirements(judging, demand));
    if (roster.data != NULL) {
        judging->step = "the roster is one of this group";
        judging->fault = "the roster is damaged or belongs to another group";
        TRY(roster_file_read(roster, &judging->genesis, &judging->pinned));
        judging->policy.pinned = &judging->pinned;
    }
    return library_examine(judging, certificate, scratch, scratch_size);
}

int credimus_judge(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis, size_t genesis_size,
                   const struct credimus_policy *policy, void *scratch, size_t scratch_size,
                   struct credimus_verdict *verdict, const char **step) {
    struct judging judging = {0};
    enum status status =
        library_verify(&judging, slice_of(certificate, certificate_size), slice_of(genesis, genesis_size),
                       slice_of(NULL, 0), library_demand_of(policy), scratch, scratch_size);
    if (step != NULL) *step = judging.step;
    if (status == STATUS_OK) library_fill_verdict(verdict, &judging);
    return judging.answer;
}

static const char *library_fault(const struct judging *judging, struct slice certificate, void *scratch,
                                 size_t scratch_size) {
    bool is_foreign = judging->answer == CREDIMUS_INVALID &&
                      verify_is_foreign(certificate, &judging->genesis, scratch, scratch_size);
    return is_foreign ? "it belongs to another group" : judging->fault;
}

static void library_fill_end(char to[CREDIMUS_NUMBER_SIZE], const struct record_belief *belief, int64_t end) {
    struct writer writer = writer_of((uint8_t *)to, ABOUT_VALUE_BYTES_MAX);
    if (belief->about.is_number && belief->contributors > 0 && end != INT64_MIN && end != INT64_MAX)
        about_put_value(&writer, &belief->about, end);
}

static void library_fill_range(struct credimus_range *range, const struct record_belief *belief) {
    *range = (struct credimus_range){.members = belief->about.is_number ? belief->live.members : 0};
    library_fill_end(range->low, belief, belief->live.low);
    library_fill_end(range->high, belief, belief->live.high);
}

static void library_fill_promise(struct credimus_promise *promise, const struct verify_result *result) {
    struct promise recorded;
    if (verify_has_belief(result) && record_promise(&result->belief, &recorded))
        promised_fill(&result->belief, &recorded, &result->roster, promise);
    else
        *promise = (struct credimus_promise){.assumption = ""};
}

int credimus_judge_promise(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis,
                           size_t genesis_size, const uint8_t *roster, size_t roster_size,
                           const struct credimus_demand *demand, void *scratch, size_t scratch_size,
                           struct credimus_claim *claim, struct credimus_promise *promise, const char **fault) {
    struct judging judging = {0};
    const struct slice file = slice_of(certificate, certificate_size);
    enum status status =
        library_verify(&judging, file, slice_of(genesis, genesis_size), slice_of(roster, roster_size),
                       demand != NULL ? *demand : library_demand_of(NULL), scratch, scratch_size);
    if (status != STATUS_OK && fault != NULL) *fault = library_fault(&judging, file, scratch, scratch_size);
    if (status != STATUS_OK) return judging.is_unchecked ? CREDIMUS_NOT_CHECKED : judging.answer;
    library_fill_claim(claim, &judging);
    library_fill_promise(promise, &judging.result);
    return CREDIMUS_HOLDS;
}

static enum status library_compare(struct judging *judging, const struct credimus_trust *trust, struct slice file,
                                   const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size) {
    const struct history_fork *fork = NULL;
    judging->fault = "the history begins after the roster, or the scratch is too small to compare it";
    if (inquiry->history != NULL)
        TRY(trusted_find_fork(trust, slice_of(inquiry->history, inquiry->history_size), file, scratch, scratch_size,
                              &fork));
    if (fork == NULL) return STATUS_OK;
    judging->answer = CREDIMUS_TWO_HISTORIES;
    judging->fault = "keys of this group have signed two histories, and this is not the one you trust";
    return STATUS_CONFLICT;
}

static enum status library_inquire(struct judging *judging, const struct credimus_trust *trust, struct slice file,
                                   const struct credimus_reliance *reliance, void *scratch, size_t scratch_size) {
    const struct credimus_inquiry *inquiry = &reliance->inquiry;
    const struct slice proofs[] = {{reliance->jury_table, reliance->jury_table_size},
                                   {reliance->last_check, reliance->last_check_size}};
    TRY(library_compare(judging, trust, file, inquiry, scratch, scratch_size));
    for (size_t i = 0; i < sizeof proofs / sizeof *proofs; i++)
        if (proofs[i].bytes > 0) TRY(library_compare(judging, trust, proofs[i], inquiry, scratch, scratch_size));
    /* The other calls have nowhere to put a table, so they don't know this kind. */
    struct credimus_demand demand = inquiry->demand;
    const bool wants_check = demand.kind == CREDIMUS_CHECKED_TABLE && judging->takes_checks;
    if (demand.kind == CREDIMUS_TABLE || wants_check) demand.kind = CREDIMUS_BELIEF;
    TRY(library_take_requirements(judging, demand));
    if (inquiry->demand.kind == CREDIMUS_TABLE) judging->policy.wanted = WANTED_TABLE;
    if (wants_check) judging->policy.wanted = WANTED_CHECK;
    if (judging->wants_answers) judging->policy.wanted = WANTED_ANSWERS;
    if (inquiry->after != NULL) judging->policy.after = slice_of_text(inquiry->after);
    judging->policy.one_in = inquiry->one_in;
    judging->policy.allows_independent = inquiry->allows_independent != 0;
    judging->policy.pinned = &trust->newest;
    return library_examine(judging, file, scratch, scratch_size);
}

static void library_fill_findings(struct credimus_findings *findings, const struct judging *judging) {
    library_fill_claim(&findings->claim, judging);
    library_fill_listing(&findings->listing, &judging->result);
    library_fill_range(&findings->range, &judging->result.belief);
    library_fill_promise(&findings->promise, &judging->result);
    library_fill_cases(findings, &judging->result);
    findings->epoch = judging->result.roster.epoch;
}

static void library_fill_judgement(const struct credimus_judgement *to, const struct judging *judging,
                                   struct slice file) {
    struct credimus_belief unwanted;
    if (to->findings != NULL) library_fill_findings(to->findings, judging);
    if (to->account != NULL) *to->account = library_account_of(&judging->result.table);
    if (to->track != NULL) library_fill_track(to->track, &judging->result);
    if (to->audit != NULL)
        audited_fill(to->audit, to->findings != NULL ? &to->findings->claim.belief : &unwanted, &judging->result,
                     file);
}

int credimus_trust_judge(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                         const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                         struct credimus_findings *findings, const char **fault) {
    struct credimus_account account;
    return credimus_trust_account(trust, certificate, certificate_size, inquiry, scratch, scratch_size, findings,
                                  &account, fault);
}

int credimus_trust_account(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                           const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                           struct credimus_findings *findings, struct credimus_account *account, const char **fault) {
    return credimus_trust_audit(trust, certificate, certificate_size, inquiry, scratch, scratch_size, findings,
                                account, NULL, fault);
}

int credimus_trust_audit(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                         const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                         struct credimus_findings *findings, struct credimus_account *account,
                         struct credimus_audit *audit, const char **fault) {
    return credimus_trust_track(trust, certificate, certificate_size, inquiry, scratch, scratch_size, findings,
                                account, audit, NULL, fault);
}

int credimus_trust_track(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                         const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                         struct credimus_findings *findings, struct credimus_account *account,
                         struct credimus_audit *audit, struct credimus_track *track, const char **fault) {
    const struct slice file = slice_of(certificate, certificate_size);
    const struct credimus_reliance reliance = {.inquiry = *inquiry};
    struct judging judging = {.genesis = trust->genesis, .answer = CREDIMUS_MISUSE, .takes_checks = audit != NULL};
    if (library_inquire(&judging, trust, file, &reliance, scratch, scratch_size) != STATUS_OK) {
        if (fault != NULL) *fault = library_fault(&judging, file, scratch, scratch_size);
        return judging.is_unchecked ? CREDIMUS_NOT_CHECKED : judging.answer;
    }
    library_fill_judgement(
        &(struct credimus_judgement){.findings = findings, .account = account, .audit = audit, .track = track},
        &judging, file);
    return CREDIMUS_HOLDS;
}

int credimus_trust_answers(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                           const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                           struct credimus_answers *answers, const char **fault) {
    const struct slice file = slice_of(certificate, certificate_size);
    struct credimus_reliance reliance = {.inquiry = *inquiry};
    struct judging judging = {.genesis = trust->genesis, .answer = CREDIMUS_MISUSE, .wants_answers = true};
    reliance.inquiry.demand.kind = CREDIMUS_BELIEF;
    if (library_inquire(&judging, trust, file, &reliance, scratch, scratch_size) != STATUS_OK) {
        if (fault != NULL) *fault = library_fault(&judging, file, scratch, scratch_size);
        return judging.is_unchecked ? CREDIMUS_NOT_CHECKED : judging.answer;
    }
    library_fill_answers(answers, &judging.result);
    return CREDIMUS_HOLDS;
}

static struct judge_terms library_terms_of(const struct credimus_reliance *reliance, judge_repeater *repeat,
                                           void *context) {
    return (struct judge_terms){
        .now_us = reliance->now_us,
        .waivers = reliance->waivers,
        .wants_whole = reliance->wants_whole != 0,
        .max_missing = reliance->max_missing,
        .checkers = reliance->checkers,
        .wants_present = (reliance->demands & CREDIMUS_DEMAND_PRESENT) != 0,
        .wants_recent = (reliance->demands & CREDIMUS_DEMAND_RECENT) != 0,
        .wants_newest = (reliance->demands & CREDIMUS_DEMAND_NEWEST) != 0,
        .proofs = {.table = {reliance->jury_table, reliance->jury_table_size},
                   .answers = {reliance->answers, reliance->answers_size},
                   .wants_kept = reliance->checked_since_s > 0,
                   .since_s = reliance->checked_since_s,
                   .check = {reliance->last_check, reliance->last_check_size},
                   .repeat = repeat,
                   .context = context},
    };
}

static int library_conclude(struct credimus_judgement *judgement, int answer, const char *code, const char *waiver,
                            const char *fault) {
    judgement->code = code;
    judgement->waiver = waiver;
    judgement->memory_size = 0;
    library_copy_text(judgement->fault, sizeof judgement->fault, slice_of_text(fault));
    return answer;
}

int library_rely(const struct credimus_trust *trust, struct slice file, const struct credimus_reliance *reliance,
                 judge_repeater *repeat, void *context, void *scratch, size_t scratch_size,
                 struct credimus_judgement *judgement) {
    const struct judge_terms terms = library_terms_of(reliance, repeat, context);
    struct judging judging = {
        .genesis = trust->genesis, .answer = CREDIMUS_MISUSE, .takes_checks = true, .leaves_age = true};
    struct judge_refusal refusal;
    const enum status status = library_inquire(&judging, trust, file, reliance, scratch, scratch_size);
    if (status != STATUS_OK)
        return library_conclude(judgement, judging.is_unchecked ? CREDIMUS_NOT_CHECKED : judging.answer,
                                status_name(status), NULL, library_fault(&judging, file, scratch, scratch_size));
    /* The certificate was decoded into the start of the scratch, so the rest is free for a gate's proofs. */
    const size_t used = file.bytes < CERTIFICATE_SCRATCH_BYTES ? file.bytes : CERTIFICATE_SCRATCH_BYTES;
    if (!judge_accepts(&judging.result, &judging.genesis, &judging.policy, &terms, (uint8_t *)scratch + used,
                       scratch_size - used, &refusal))
        return library_conclude(judgement, refusal.is_invalid ? CREDIMUS_INVALID : CREDIMUS_UNEXPECTED, refusal.code,
                                refusal.waiver, refusal.text);
    library_fill_judgement(judgement, &judging, file);
    if (judgement->account != NULL && judging.result.claim == CLAIM_CHECK) {
        const struct caseload *load = &judging.result.table.jury.caseload;
        *judgement->account =
            (struct credimus_account){.pending = load->pending, .lapsed = load->lapsed, .is_counted = 1};
    }
    return library_conclude(judgement, CREDIMUS_HOLDS, NULL, NULL, "");
}

static bool library_take_entry(struct credimus_list *place, struct list_entry *ret_entry) {
    struct slice rest = slice_of(place->rest, place->size), text;
    if (certificate_next_entry(&rest, &text, ret_entry) != STATUS_OK) return false;
    *place = (struct credimus_list){rest.data, rest.bytes};
    return true;
}

int credimus_listing_next(const struct credimus_listing *listing, struct credimus_list *place,
                          struct credimus_listing_entry *entry) {
    struct list_entry read;
    if (!library_take_entry(place, &read)) return 0;
    library_fill_entry(entry, &read, listing->has_covers != 0);
    return 1;
}

int credimus_listing_find(const struct credimus_listing *listing, const char *subject,
                          struct credimus_listing_entry *entry) {
    const bool has_covers = listing->has_covers != 0;
    const struct nearest nearest =
        entries_find(slice_of(listing->list.rest, listing->list.size), has_covers, slice_of_text(subject));
    if (entry != NULL) *entry = (struct credimus_listing_entry){.state = CREDIMUS_FREE};
    if (entry != NULL && nearest_is_found(&nearest)) library_fill_entry(entry, &nearest.entry, has_covers);
    return (int)nearest.place;
}

/* Its callers take an entry with outcome 0 for a listed one, so it skips the free ones. */
int credimus_list_next(struct credimus_list *list, struct credimus_entry *entry) {
    struct list_entry read;
    do {
        if (!library_take_entry(list, &read)) return 0;
    } while (read.is_free);
    *entry =
        (struct credimus_entry){.outcome = read.outcome, .support = read.support, .is_disputed = read.is_disputed};
    library_copy_text(entry->subject, sizeof entry->subject, read.subject);
    return 1;
}

int credimus_verify(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis, size_t genesis_size,
                    const char *expect, void *scratch, size_t scratch_size, struct credimus_verdict *verdict,
                    const char **step) {
    const struct credimus_policy policy = {.expect = expect};
    struct judging judging = {0};
    enum status status =
        library_verify(&judging, slice_of(certificate, certificate_size), slice_of(genesis, genesis_size),
                       slice_of(NULL, 0), library_demand_of(&policy), scratch, scratch_size);
    if (step != NULL) *step = judging.step;
    if (status == STATUS_OK) library_fill_verdict(verdict, &judging);
    return (int)status;
}

const char *credimus_small_group(uint32_t members) { return support_small_group(members); }

static bool library_knows_reason(int reason) { return reason >= 0 && reason < (int)STATUS_COUNT; }

const char *credimus_verify_text(int reason) {
    return library_knows_reason(reason) ? status_text((enum status)reason) : "no such reason";
}

const char *credimus_reason_name(int reason) {
    return library_knows_reason(reason) ? status_name((enum status)reason) : "UNKNOWN";
}

#include "verifier/judge.h"

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "codec/rfc3339.h"
#include "verifier/bound.h"
#include "verifier/judge_hearing.h"

bool judge_refuse(const struct judge_hearing *hearing, const char *code, const char *waiver,
                  struct judge_clause clause) {
    *hearing->refusal = (struct judge_refusal){.code = code, .waiver = waiver};
    struct writer writer = writer_of((uint8_t *)hearing->refusal->text, JUDGE_TEXT_BYTES - 1);
    const uint64_t *number = clause.numbers;
    const char *const *text = clause.texts;
    for (const char *at = clause.form; *at != '\0'; at++) {
        if (*at == '#')
            writer_put_decimal(&writer, *number++);
        else if (*at == '$')
            writer_put_text(&writer, *text++);
        else if (*at == '@')
            writer_put(&writer, clause.name.data, clause.name.bytes);
        else
            writer_put(&writer, at, 1);
    }
    return false;
}

/* Verdicts. */

static bool judge_verdict(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const struct record_belief *belief = &result->belief;
    if (judge_waives(hearing, JUDGE_VALID_ONLY)) return true;
    if (result->is_calibration)
        return JUDGE_REFUSE(hearing, "NO_VERDICT", "valid-only", "it is about a family, and has no verdict");
    if (!verify_has_belief(result) || belief->status == QUESTION_DECIDED) return true;
    if (belief->reason != REASON_NONE)
        return JUDGE_REFUSE(hearing, "NO_VERDICT", "valid-only", "it has no verdict, since $",
                            .texts = {track_reason_text(belief->reason)});
    return JUDGE_REFUSE(hearing, "NO_VERDICT", "valid-only", "it has no verdict, since the question is $",
                        .texts = {belief->status == QUESTION_OPEN ? "open" : "undecided"});
}

/* An asker chooses its question's terms, while a topic's are the group's. */
static bool judge_promise(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    if (judge_waives(hearing, JUDGE_VALID_ONLY) || !verify_has_belief(result)) return true;
    if (result->topic_name.bytes > 0 || hearing->policy->one_in > 0) return true;
    switch (bound_judge(result, JUDGE_ONE_IN, hearing->policy->allows_independent)) {
    case BOUND_NOT_PROMISED:
        return judge_waives(hearing, JUDGE_ALLOW_UNPROMISED) ||
               JUDGE_REFUSE(hearing, "NO_PROMISE", "allow-unpromised",
                            "its asker chose terms that put no bound on wrong verdicts");
    case BOUND_WEAKER:
        return JUDGE_REFUSE(hearing, "WEAK_PROMISE", "one-in",
                            "its asker chose a weaker bound than 1 wrong verdict in #", .numbers = {JUDGE_ONE_IN});
    case BOUND_FEWER_LIARS:
        return JUDGE_REFUSE(
            hearing, "FEWER_LIARS", "valid-only",
            "its bound is for a group of #, which allows for fewer liars than the group of # that signed it",
            .numbers = {bound_members(result), roster_heads(&result->roster)});
    case BOUND_OWNED:
        return JUDGE_REFUSE(hearing, "HAS_OWNER", "valid-only", "its first asker chose its title and could close it");
    case BOUND_INDEPENDENT:
        return JUDGE_REFUSE(hearing, "CLAIMS_INDEPENDENCE", "allow-independent",
                            "its bound holds only if the members' evidence is independent");
    case BOUND_NO_VERDICT: /* the rule before this one has refused it */
    case BOUND_HOLDS: break;
    }
    return true;
}

/* Ages. */

/* Even a list's subject that has ended can come back. */
static bool judge_can_change(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    if (result->claim == CLAIM_LIST || result->claim == CLAIM_ABSENCE) return true;
    if (!verify_has_belief(result)) return false;
    return record_belief_is_open(belief) || (belief->topic.bytes > 0 && !record_belief_is_round(belief));
}

bool judge_refuse_future(const struct judge_hearing *hearing, uint64_t time_us, const char *waiver) {
    char date[RFC3339_BYTES], now[RFC3339_BYTES];
    return JUDGE_REFUSE(hearing, status_name(STATUS_CLOCK_AHEAD), waiver,
                        "from the future, so its age is unknown: it dates from $, and this machine's clock shows $",
                        .texts = {rfc3339_put(time_us, RFC3339_MICROS, date),
                                  rfc3339_put(hearing->terms->now_us, RFC3339_SECONDS, now)});
}

/* A new signature does not make an old verdict recent. */
static bool judge_named_age(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const uint64_t verdict_us = record_verdict_time_us(&result->belief);
    char date[RFC3339_BYTES];
    if (hearing->policy->not_before_us == 0) return true;
    if (result->as_of_us < hearing->policy->not_before_us)
        return JUDGE_REFUSE(hearing, status_name(STATUS_STALE), NULL, "it is older than you allow: it dates from $",
                            .texts = {rfc3339_put(result->as_of_us, RFC3339_MICROS, date)});
    if (judge_is_ahead(hearing, result->as_of_us)) return judge_refuse_future(hearing, result->as_of_us, NULL);
    if (judge_waives(hearing, JUDGE_VALID_ONLY) || !verify_has_belief(result) || judge_can_change(result))
        return true;
    if (verdict_us == 0)
        return JUDGE_REFUSE(hearing, "AGE_UNKNOWN", "valid-only",
                            "its verdict was reached before rules #, and has no signed time",
                            .numbers = {RULES_END_TIMES});
    if (verdict_us >= hearing->policy->not_before_us) return true;
    return JUDGE_REFUSE(hearing, status_name(STATUS_STALE), NULL,
                        "its verdict is older than you allow: it dates from $",
                        .texts = {rfc3339_put(verdict_us, RFC3339_MICROS, date)});
}

/* A number may have been measured long before, and still be the group's latest. So in the state, the state's time counts. */
static bool judge_default_age(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const struct record_state *state = &result->state;
    char date[RFC3339_BYTES];
    if (judge_waives(hearing, JUDGE_VALID_ONLY) || hearing->policy->not_before_us > 0 || !judge_can_change(result))
        return true;
    const uint64_t state_us = state->has_topics ? num_min_u64(state->time_us, state->settled_us) : state->time_us;
    const uint64_t time_us = result->is_verdict ? result->as_of_us : state_us;
    if (judge_is_ahead(hearing, time_us)) return judge_refuse_future(hearing, time_us, "valid-only");
    if (time_us + JUDGE_AGE_US >= hearing->terms->now_us) return true;
    return JUDGE_REFUSE(hearing, status_name(STATUS_STALE), "max-age",
                        "it is more than an hour old, and may have changed since $",
                        .texts = {rfc3339_put(time_us, RFC3339_SECONDS, date)});
}

/* Tables. */

/* Whoever serves a table chooses its end, and can take its count off. */
static bool judge_table_end(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    const struct verified_table *table = &result->table;
    const bool is_demanded = hearing->terms->wants_whole;
    const char *waiver = is_demanded ? NULL : "allow-partial";
    if (result->claim != CLAIM_TABLE || (!is_demanded && judge_waives(hearing, JUDGE_ALLOW_PARTIAL))) return true;
    if (table->sealed_later > 0)
        return JUDGE_REFUSE(hearing, is_demanded ? status_name(STATUS_MISSING) : "CUT_SHORT", waiver,
                            "cases were sealed after its end: #", .numbers = {table->sealed_later});
    if (table->is_counted || (!is_demanded && result->roster.rules < RULES_DOCKETS)) return true;
    return JUDGE_REFUSE(hearing, is_demanded ? status_name(STATUS_MISSING) : "NOT_COUNTED", waiver,
                        "it lacks the count of its jury's cases");
}

/* An old table has an old count, which would hide all later rows. */
static bool judge_table_is_present(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    char date[RFC3339_BYTES];
    const bool is_list = result->claim == CLAIM_ANSWERS;
    const struct verified_table *table = &result->table;
    const uint64_t rows = is_list ? result->answers.until.number - result->answers.after.number
                                  : table->until.number - table->after.number,
                   later = is_list ? result->track.present.answers.number - result->answers.until.number
                                   : table->sealed_later;
    if ((result->claim != CLAIM_TABLE && !is_list) || !hearing->terms->wants_present ||
        result->roster.rules < RULES_DOCKETS)
        return true;
    if (!is_list && !table->is_counted)
        return JUDGE_REFUSE(hearing, JUDGE_NOT_PRESENT, NULL,
                            "the member's table lacks the signed count of the topic's cases");
    if (later > 0 && rows == 0)
        return JUDGE_REFUSE(hearing, JUDGE_NOT_PRESENT, NULL,
                            "the member keeps back rows that the group has counted: #", .numbers = {later});
    if (judge_is_ahead(hearing, result->state.time_us))
        return judge_refuse_future(hearing, result->state.time_us, NULL);
    return result->state.time_us + JUDGE_PROOF_AGE_US >= hearing->terms->now_us ||
           JUDGE_REFUSE(hearing, JUDGE_NOT_PRESENT, NULL, "the member's count of the topic's rows dates from $",
                        .texts = {rfc3339_put(result->state.time_us, RFC3339_SECONDS, date)});
}

static bool judge_table_gaps(const struct judge_hearing *hearing) {
    const struct verified_table *table = &hearing->result->table;
    const uint64_t most = hearing->terms->max_missing;
    if (hearing->result->claim != CLAIM_TABLE || !hearing->terms->wants_whole) return true;
    if ((uint128)table->pending + table->lapsed <= most) return true;
    return JUDGE_REFUSE(hearing, status_name(STATUS_MISSING), NULL,
                        "cases have begun and have no row: # open and # lapsed, where you allow #",
                        .numbers = {table->pending, table->lapsed, most});
}

/* Spot checks. */

bool judge_names(const struct judge_hearing *hearing, struct slice checker) {
    for (const char *name = hearing->terms->checkers; name != NULL; name++) {
        size_t bytes = 0;
        while (name[bytes] != ',' && name[bytes] != '\0') bytes++;
        if (slice_equal(slice_of(name, bytes), checker)) return true;
        name += bytes;
        if (*name == '\0') break;
    }
    return false;
}

static bool judge_checker(const struct judge_hearing *hearing, const struct group_check *check) {
    const char *checker = check->members[check->checker].name;
    if (hearing->terms->checkers == NULL || judge_names(hearing, slice_of_text(checker))) return true;
    return JUDGE_UNMET(hearing, "spot check # is the word of $, whom you have not named as a checker",
                       .numbers = {check->link.number}, .texts = {checker});
}

/* A check's table can't be cut short, but cases can fall before it, or never be sealed. The latter are counted only for the whole jury. */
static bool judge_checked_table(const struct judge_hearing *hearing) {
    const struct caseload *load = &hearing->result->table.jury.caseload;
    const struct judge_terms *terms = hearing->terms;
    struct group_check check;
    if (hearing->result->claim != CLAIM_CHECK || (!terms->wants_whole && terms->checkers == NULL)) return true;
    MUST(group_check_read(hearing->result->check.record, &check));
    if (!judge_checker(hearing, &check)) return false;
    const uint128 missing = (uint128)check.left_out + check.skipped + load->lapsed + load->pending;
    if (!terms->wants_whole || missing <= terms->max_missing) return true;
    return JUDGE_UNMET(
        hearing,
        "cases are in no checked table: # had no quorum, # were skipped, # of the jury's have lapsed, and # are still open, where you allow #",
        .numbers = {check.left_out, check.skipped, load->lapsed, load->pending, terms->max_missing});
}

/* A check that lapses finds nothing, so a checker can't clear a finding that way. */
static bool judge_not_broken(const struct judge_hearing *hearing, const struct check_history *checks) {
    if (judge_waives(hearing, JUDGE_ALLOW_BROKEN_BOUND) || checks->broken == 0 || checks->broken < checks->last_final)
        return true;
    return JUDGE_REFUSE(hearing, JUDGE_BOUND_BROKEN, "allow-broken-bound",
                        "spot check # calls the jury's bound broken", .numbers = {checks->broken});
}

static bool judge_refuse_unproven(const struct judge_hearing *hearing, const char *clause) {
    if (hearing->terms->proofs.wants_kept) return JUDGE_UNMET(hearing, "$", .texts = {clause});
    return JUDGE_REFUSE(hearing, "CHECKS_UNKNOWN", "allow-broken-bound", "$", .texts = {clause});
}

static bool judge_is_immediate(const struct verify_result *result) {
    return record_belief_is_case(&result->belief) && !record_belief_is_tracked(&result->belief);
}

/* What the certificate itself says. A case from the log says nothing, and a table always should. */
static bool judge_own_checks(const struct judge_hearing *hearing) {
    const struct verify_result *result = hearing->result;
    if (!judge_is_immediate(result) || hearing->terms->proofs.table.data != NULL) return true;
    if (result->claim != CLAIM_TABLE) return !result->has_topic || judge_not_broken(hearing, &result->topic.checks);
    if (result->table.is_counted) return judge_not_broken(hearing, &result->table.jury.checks);
    return result->roster.rules < RULES_SPOT_CHECKS || judge_waives(hearing, JUDGE_ALLOW_BROKEN_BOUND) ||
           judge_refuse_unproven(hearing, "it does not show what its jury's spot checks have found");
}

/* A gate's proofs. */

#define JUDGE_CHECKS "the jury's spot checks"

bool judge_verify_proof(const struct judge_hearing *hearing, struct slice file, enum verify_wanted wanted,
                        const char *what, struct verify_result *ret_proof) {
    const struct verify_policy policy = {.pinned = hearing->policy->pinned,
                                         .has_threshold = hearing->policy->has_threshold,
                                         .threshold = hearing->policy->threshold,
                                         .wanted = wanted,
                                         .topic = hearing->result->topic_name};
    enum verify_step step;
    const enum status status = verify_certificate(file, hearing->genesis, &policy, hearing->scratch,
                                                  hearing->scratch_bytes, ret_proof, &step);
    if (status == STATUS_OK) return true;
    (void)JUDGE_REFUSE(hearing, status_name(status), NULL, "the proof of $: $",
                       .texts = {what, verify_step_fault(step)});
    hearing->refusal->is_invalid = true;
    return false;
}

/* Why a table does not show how the verdict's jury stands now, or NULL. */
static const char *judge_proof_flaw(const struct judge_hearing *hearing, const struct verify_result *table) {
    const struct verified_jury *jury = &table->table.jury;
    const uint64_t sealed_height = hearing->result->belief.verdict_height;
    const char *const outdated = "the member's proof of the jury's spot checks is out of date";
    if (hearing->terms->proofs.wants_kept ? !jury->has_checkers : !table->table.is_counted)
        return "the member proves no spot checks of this jury";
    if (jury->caseload.since_height > sealed_height && jury->has_checkers)
        return "it is from an earlier jury of that name";
    if (table->checkpoint.height < sealed_height) return outdated;
    if (!jury->has_checkers) return NULL;
    if (judge_is_ahead(hearing, table->state.time_us))
        return "the member's proof of the jury's spot checks is from the future, so its age is unknown";
    return table->state.time_us + JUDGE_PROOF_AGE_US < hearing->terms->now_us ? outdated : NULL;
}

static const char *judge_finding_hint(enum check_finding finding) {
    return finding == FINDING_UNCLEAR
               ? "; to be kept, it needs 10 K drawn cases whose ballots had odds, by class as many of each class, and few blanks"
               : "";
}

static bool judge_kept_history(const struct judge_hearing *hearing, const struct check_history *last) {
    const uint32_t wanted =
        hearing->policy->one_in > 0 ? hearing->policy->one_in : hearing->result->belief.terms.one_in;
    char time[RFC3339_BYTES];
    if (last->ended == 0) return JUDGE_UNMET(hearing, "none of the jury's spot checks has ended yet");
    if (last->finding == FINDING_LAPSED)
        return JUDGE_UNMET(hearing, "spot check # has lapsed", .numbers = {last->ended});
    if (last->finding != FINDING_KEPT)
        return JUDGE_UNMET(hearing, "spot check # calls the jury's bound $$", .numbers = {last->ended},
                           .texts = {check_finding_name(last->finding), judge_finding_hint(last->finding)});
    if (last->one_in < wanted)
        return JUDGE_UNMET(hearing, "spot check # tested only 1 in #, not 1 in #",
                           .numbers = {last->ended, last->one_in, wanted});
    if (last->newest_s < hearing->terms->proofs.since_s)
        return JUDGE_UNMET(hearing, "the newest case of spot check # dates from $", .numbers = {last->ended},
                           .texts = {rfc3339_put(last->newest_s * 1000000, RFC3339_SECONDS, time)});
    return hearing->terms->proofs.check.bytes > 0 ||
           JUDGE_UNMET(hearing, "the member has not served the last spot check");
}

/* A check may have ended since the table was served. It then has to be as good. */
static bool judge_kept_check(const struct judge_hearing *hearing, const struct verified_jury *jury,
                             const struct verified_check *proof) {
    const struct judge_proofs *proofs = &hearing->terms->proofs;
    struct group_check check;
    MUST(group_check_read(proof->record, &check));
    const uint64_t number = check.link.number;
    enum check_finding finding = check.summary.immediate.finding;
    if (check.link.jury != jury->caseload.since_height || number < jury->checks.ended ||
        check.summary.immediate.one_in < jury->checks.one_in)
        return JUDGE_UNMET(hearing, "the member has served another spot check than number #",
                           .numbers = {jury->checks.ended});
    if (!judge_checker(hearing, &check)) return false;
    if (finding == FINDING_KEPT && check.summary.oldest_s < proofs->since_s)
        finding = proofs->repeat(proofs->context, &check, proof->boxes, proofs->since_s);
    if (finding == FINDING_NONE)
        return JUDGE_UNMET(hearing,
                           "spot check # has older cases too, and came without the ballots that give its table",
                           .numbers = {number});
    return finding == FINDING_KEPT ||
           JUDGE_UNMET(hearing, "on its cases from within that time, spot check # calls the jury's bound $$",
                       .numbers = {number}, .texts = {check_finding_name(finding), judge_finding_hint(finding)});
}

static bool judge_needs_proofs(const struct judge_hearing *hearing) {
    const struct judge_proofs *proofs = &hearing->terms->proofs;
    if (proofs->wants_kept) return true;
    return proofs->table.data != NULL && judge_is_immediate(hearing->result) &&
           hearing->result->roster.rules >= RULES_SPOT_CHECKS && !judge_waives(hearing, JUDGE_ALLOW_BROKEN_BOUND);
}

static bool judge_proven_checks(const struct judge_hearing *hearing) {
    const struct judge_proofs *proofs = &hearing->terms->proofs;
    struct verify_result proof;
    if (!judge_needs_proofs(hearing)) return true;
    if (proofs->table.bytes == 0)
        return judge_refuse_unproven(hearing, "the member proves no spot checks of this jury");
    if (!judge_verify_proof(hearing, proofs->table, WANTED_TABLE, JUDGE_CHECKS, &proof)) return false;
    const struct verified_jury jury = proof.table.jury;
    const char *flaw = judge_proof_flaw(hearing, &proof);
    if (flaw != NULL) return judge_refuse_unproven(hearing, flaw);
    if (!proofs->wants_kept) return judge_not_broken(hearing, &jury.checks);
    return judge_kept_history(hearing, &jury.checks) &&
           judge_verify_proof(hearing, proofs->check, WANTED_CHECK, JUDGE_CHECKS, &proof) &&
           judge_kept_check(hearing, &jury, &proof.check);
}

bool judge_accepts(const struct verify_result *result, const struct genesis *genesis,
                   const struct verify_policy *policy, const struct judge_terms *terms, uint8_t *scratch,
                   size_t scratch_bytes, struct judge_refusal *ret_refusal) {
    static bool (*const rules[])(const struct judge_hearing *hearing) = {
        judge_verdict,          judge_promise,    judge_named_age,     judge_default_age,     judge_table_end,
        judge_table_is_present, judge_table_gaps, judge_checked_table, judge_own_checks,      judge_proven_checks,
        judge_trusted_checkers, judge_recent,     judge_rows,          judge_present_verdict,
    };
    struct judge_hearing hearing = {
        result, genesis, policy, terms, .scratch_bytes = scratch_bytes, .refusal = ret_refusal};
    hearing.scratch = scratch;
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
        if (!rules[i](&hearing)) return false;
    return true;
}

/* What the judge's rules share (verifier/judge.h). A rule returns true, or false with a refusal. Private to the judge. */
#ifndef VERIFIER_JUDGE_HEARING_H
#define VERIFIER_JUDGE_HEARING_H

#include "verifier/judge.h"

struct judge_hearing {
    const struct verify_result *result;
    const struct genesis *genesis;
    const struct verify_policy *policy;
    const struct judge_terms *terms;
    uint8_t *scratch;
    size_t scratch_bytes;
    struct judge_refusal *refusal;
};

/* Each # in the form stands for the next number, each $ for the next text, and @ for the name. */
struct judge_clause {
    const char *form;
    uint64_t numbers[5];
    const char *texts[2];
    struct slice name;
};

/* Always false, so that a rule can return it. */
bool judge_refuse(const struct judge_hearing *hearing, const char *code, const char *waiver,
                  struct judge_clause clause);
#define JUDGE_REFUSE(hearing, code, waiver, ...)                                                                     \
    judge_refuse(hearing, code, waiver, (struct judge_clause){.form = __VA_ARGS__})
/* For what the reader has demanded, which has no waiver. */
#define JUDGE_UNMET(hearing, ...) JUDGE_REFUSE(hearing, status_name(STATUS_WRONG_OUTCOME), NULL, __VA_ARGS__)

static inline bool judge_waives(const struct judge_hearing *hearing, uint32_t waiver) {
    return (hearing->terms->waivers & (waiver | JUDGE_VALID_ONLY)) != 0;
}

static inline bool judge_is_ahead(const struct judge_hearing *hearing, uint64_t time_us) {
    return time_us > hearing->terms->now_us && time_us - hearing->terms->now_us > JUDGE_AHEAD_US;
}
bool judge_refuse_future(const struct judge_hearing *hearing, uint64_t time_us, const char *waiver);
/* Whether the reader has named this member as a checker. */
bool judge_names(const struct judge_hearing *hearing, struct slice checker);
/* A gate's proof is judged by the same trust as its verdict. `what` it proves begins the refusal. */
bool judge_verify_proof(const struct judge_hearing *hearing, struct slice file, enum verify_wanted wanted,
                        const char *what, struct verify_result *ret_proof);

/* judge_tracks.c: the rules for a topic of questions, and for a gate's age. */
bool judge_trusted_checkers(const struct judge_hearing *hearing);
bool judge_recent(const struct judge_hearing *hearing);
bool judge_rows(const struct judge_hearing *hearing);
bool judge_present_verdict(const struct judge_hearing *hearing);

#endif

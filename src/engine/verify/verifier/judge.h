/* Whether one can act on a certificate that is valid and meets its reader's policy. The command, `gate`, the C client and Python all
 * ask here, and web/defaults.js follows the same table (docs/trust/verifier.md, "What passes by default"). */
#ifndef VERIFIER_JUDGE_H
#define VERIFIER_JUDGE_H

#include "verifier/verify.h"
#include "wire/juries/group_check.h"

/* The odds that an asked question must promise, unless the policy names others. */
enum { JUDGE_ONE_IN = 99 };
/* The age of whatever can change, unless the policy names another. It is the timer's and the follower's too. */
#define JUDGE_AGE_US UINT64_C(3600000000)
/* An older proof of a jury's spot checks could hide a later check. Members sign a new state every five minutes. */
#define JUDGE_PROOF_AGE_US UINT64_C(600000000)
/* A certificate from further in the future would pass for fresh until that day. */
#define JUDGE_AHEAD_US UINT64_C(300000000)

enum judge_waiver {
    JUDGE_VALID_ONLY = 1, /* no default applies; what the reader demands still does */
    JUDGE_ALLOW_UNPROMISED = 2,
    JUDGE_ALLOW_PARTIAL = 4,
    JUDGE_ALLOW_BROKEN_BOUND = 8,
    JUDGE_ALLOW_REFUTED = 16,
};

/* Computes a spot check again from its ballots, and judges its drawn cases from that second on. FINDING_NONE if the ballots don't give the
 * signed table. That takes floating point and much memory, so the caller supplies it. */
typedef enum check_finding judge_repeater(void *context, const struct group_check *check, struct slice boxes,
                                          uint64_t since_s);

/* A single case's certificate says nothing about its jury's spot checks, so a gate fetches these beside it. */
struct judge_proofs {
    struct slice table; /* any fresh table of the jury; NULL data: the reader is no gate */
    /* In a topic of questions, in place of that: its list of answers from the verdict's seal on. Likewise. */
    struct slice answers;
    bool wants_kept; /* the last check must have found the bound kept, on the cases from `since_s` on */
    uint64_t since_s;
    struct slice check; /* for that, its certificate, with the ballots if it has older cases too; may be empty */
    judge_repeater *repeat;
    void *context;
};

struct judge_terms {
    uint64_t now_us;
    uint32_t waivers; /* of enum judge_waiver */
    bool wants_whole; /* a table may lack at most `max_missing` cases */
    uint64_t max_missing;
    bool
        wants_present; /* a table is a page of a stream: it has a fresh count, and a row if that has more; else JUDGE_NOT_PRESENT */
    bool
        judges_rows; /* the reader asks judge_accepts_row for each of a table's, so that one verdict does not refuse them all */
    bool
        wants_recent; /* the reader is a gate: a question or a round must have been sealed within an hour or a period */
    bool wants_newest; /* a question's period must be the newest that has ended */
    /* Names with commas between them, or NULL. They must include all whom a track record has trusted alone. Unless it is NULL, one of
     * them must have answered a spot check. */
    const char *checkers;
    struct judge_proofs proofs;
};

/* The codes that callers tell apart. */
#define JUDGE_NOT_PRESENT  "NOT_PRESENT"
#define JUDGE_BOUND_BROKEN "BOUND_BROKEN"
#define JUDGE_RECORD_ENDED "RECORD_ENDED"

enum { JUDGE_TEXT_BYTES = 256 };

struct judge_refusal {
    const char *code;   /* stable, such as "NO_VERDICT"; static */
    const char *waiver; /* the command's option without its dashes; NULL if the reader has demanded this; static */
    bool is_invalid;    /* one of the proofs is; the text is then a whole sentence */
    char text[JUDGE_TEXT_BYTES]; /* a clause that follows "valid, but" */
};

/* `result` has passed `policy`, except perhaps for its age. One whose `not_before_us` is above 0 names its own. `scratch` is for the proofs, and must not be
 * the part that holds the result's texts. Returns false with a refusal. */
bool judge_accepts(const struct verify_result *result, const struct genesis *genesis,
                   const struct verify_policy *policy, const struct judge_terms *terms, uint8_t *scratch,
                   size_t scratch_bytes, struct judge_refusal *ret_refusal) MUST_USE;
/* The record to show with a sealed question or a table: the present one, unless that has ended. It borrows from the result. */
struct track_words judge_words(const struct verify_result *result);
/* Whether a row of a table that has passed stands beside its topic's present record. */
bool judge_accepts_row(const struct verify_result *table, const struct verify_policy *policy,
                       const struct judge_terms *terms, const struct docket_row *row,
                       struct judge_refusal *ret_refusal) MUST_USE;

#endif

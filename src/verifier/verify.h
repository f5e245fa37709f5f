/* Offline verification of a certificate (docs/protocol.md 5) from the genesis and the file alone, without I/O or
 * allocation. It shows that a sufficient quorum of the epoch's members signed a log and state that contain the
 * belief. */
#ifndef VERIFIER_VERIFY_H
#define VERIFIER_VERIFY_H

#include <stdbool.h>

#include "quorum/tally.h"
#include "wire/calibrated.h"
#include "wire/certificate.h"

/* The steps in order, each relying on the earlier ones: what it establishes, and the message if it fails. */
#define VERIFY_STEP_TABLE(X)                                                                                         \
    X(FORM, "the certificate file has its form", "this is not a certificate, or it is damaged")                      \
    X(PINNED, "the certificate is not of an epoch before that of the pinned roster",                                 \
      "this certificate is older than the roster you trust")                                                         \
    X(EPOCH, "the handovers lead from the genesis to the members of the last epoch",                                 \
      "its membership changes can't be traced back to the genesis")                                                  \
    X(NOTE, "the checkpoint belongs to this chain and epoch and its signatures verify",                              \
      "its signed checkpoint is not valid for this group")                                                           \
    X(BASE, "the threshold in the checkpoint is not below the base of its epoch",                                    \
      "it uses a lower threshold than the group requires")                                                           \
    X(HEADS, "enough members signed", "too few members signed it")                                                   \
    X(STATE, "the state record is the last leaf of the log", "its state record is not the one the members signed")   \
    X(MEMBERS, "the member records are those of the epoch and of the state",                                         \
      "its list of members is not the one the members signed")                                                       \
    X(LEVELS, "the threshold is raised when the levels of the members ask for it",                                   \
      "it was issued during a partition without the raised threshold")                                               \
    X(PARAMETERS, "the threshold in the checkpoint is the one of the state",                                         \
      "its parameters are not the ones the members signed")                                                          \
    X(WEIGHT, "the signers carry enough weight", "its signers do not carry enough weight")                           \
    X(BELIEF, "the belief, or the calibration, is in the log or in the state",                                       \
      "this verdict is not in the log the members signed")                                                           \
    /* What holds up to here is true whatever the reader asks for; the rest is what the policy insists on. */        \
    X(MORE_HEADS, "as many members signed as the reader insists on", "fewer members signed than you asked for")      \
    X(MORE_WEIGHT, "the signers carry as much weight as the reader insists on",                                      \
      "its signers carry less weight than you asked for")                                                            \
    X(OUTCOME, "the question is decided for the expected hypothesis", "it is not decided the way you expected")      \
    X(MARGIN, "as many liars are tolerated as was asked for", "its margin is smaller than you asked for")            \
    X(PROBABILITY, "the outcome is as probable as was asked for", "it does not show the probability you asked for")

enum verify_step {
#define VERIFY_STEP_ENUM(code, text, fault) VERIFY_##code,
    VERIFY_STEP_TABLE(VERIFY_STEP_ENUM)
#undef VERIFY_STEP_ENUM
        VERIFY_DONE,
};

/* Whether a failure at this step means a valid certificate that falls short of the policy. */
static inline bool verify_step_is_policy(enum verify_step step) { return step > VERIFY_BELIEF && step < VERIFY_DONE; }

/* What the step establishes, a sentence without a final full stop. Static storage, never NULL. */
const char *verify_step_text(enum verify_step step);
/* What is wrong with a certificate that fails this step, in the same form. */
const char *verify_step_fault(enum verify_step step);

/* The reader's requirements beyond the chain's rules. All zeros: none. */
struct verify_policy {
    /* A later roster, from roster_file_read, to trust instead of the genesis. Earlier keys don't count. May be
     * NULL. */
    const struct roster *pinned;
    bool has_expect;
    /* The hypothesis that the question must be decided for. Calibrations never match. */
    struct slice expect;
    bool has_threshold;
    struct threshold threshold; /* must be met in addition to the checkpoint's */
    uint32_t min_margin;        /* minimum flip margin; 0 accepts any, and calibrations */
    int64_t min_probability;    /* of the leading hypothesis (verifier/probability.h); 0: any, and calibrations */
    bool is_snapshot;           /* expect a state-only certificate, for a snapshot */
};

struct verify_result {
    bool is_calibration;                   /* of a family; then there is no belief */
    struct record_calibration calibration; /* its texts, and the belief's, point into the scratch */
    struct record_belief belief;           /* unset for a snapshot */
    bool is_verdict;                       /* a logged verdict; otherwise the question's state at that height */
    struct roster roster;                  /* of the checkpoint's epoch, derived through the handovers */
    struct checkpoint checkpoint;
    uint32_t signers;
    struct member_set who;
    struct member_set guilty; /* proven liars */
    uint32_t needed;          /* signers, at the higher of the checkpoint's and policy's thresholds */
    uint64_t weight;          /* of the signers */
    uint64_t weight_total;
    uint32_t apart; /* members at level major or severe */
    struct record_state state;
    struct record_parameters parameters; /* names the snapshot for verifier/snapshot.h */
};

/* Verifies a certificate file. `genesis` must have passed genesis_read or genesis_valid. `scratch` needs file.bytes,
 * and must outlive the texts in the result.
 *
 * `ret_step` is always set, to the failed step or VERIFY_DONE. Any step may return a decoding error. Other statuses:
 * - those of certificate_read (FORM) and checkpoint_note_read (NOTE); STATUS_WRONG_EPOCH (also PINNED);
 * - STATUS_BELOW_THRESHOLD (BASE, HEADS, LEVELS, MORE_HEADS), STATUS_BELOW_WEIGHT;
 * - STATUS_BAD_PROOF if a record is not under its root, STATUS_CONFLICT if two parts disagree;
 * - STATUS_BAD_TYPE for the wrong kind of subject (BELIEF), STATUS_WRONG_OUTCOME (OUTCOME, MARGIN, PROBABILITY);
 * - STATUS_BAD_VALUE for an invalid threshold in the policy (MORE_HEADS). */
enum status verify_certificate(struct slice file, const struct genesis *genesis, const struct verify_policy *policy,
                               uint8_t *scratch, size_t scratch_bytes, struct verify_result *ret_result,
                               enum verify_step *ret_step) MUST_USE;

/* Whether a certificate claims to be from a different group. This verifies nothing; it only helps to explain a
 * refusal that came before the groups were compared. `scratch` as above. */
bool verify_is_foreign(struct slice file, const struct genesis *genesis, uint8_t *scratch, size_t scratch_bytes);

#endif

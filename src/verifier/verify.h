/* The offline check of a certificate (docs/protocol.md 5): the genesis and the file, nothing else; no I/O, no memory
 * but the caller's. What it establishes: a quorum of the genesis members, carrying enough weight, signed one log and
 * state, and the belief is in it. */
#ifndef VERIFIER_VERIFY_H
#define VERIFIER_VERIFY_H

#include <stdbool.h>

#include "quorum/tally.h"
#include "wire/calibrated.h"
#include "wire/certificate.h"

/* The steps, in the order in which they are taken; each relies on those before it. With each: what it establishes,
 * and what to tell a person when it fails. */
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

/* Whether the certificate itself holds when this step is the one that failed: the reader asked for more than it says. */
static inline bool verify_step_is_policy(enum verify_step step) { return step > VERIFY_BELIEF && step < VERIFY_DONE; }

/* What the step establishes, a sentence without a final full stop. Static storage, never NULL. */
const char *verify_step_text(enum verify_step step);
/* What is wrong with a certificate that fails this step, in the same form. */
const char *verify_step_fault(enum verify_step step);

/* What the reader insists on beyond the rules of the chain. All zeros: nothing. */
struct verify_policy {
    /* The members of a later epoch, who are trusted instead of those of the genesis: keys from before them count for nothing. NULL:
     * none. One that roster_file_read accepted. */
    const struct roster *pinned;
    bool has_expect;
    /* The name of the hypothesis that the question must be decided for: no calibration is. */
    struct slice expect;
    bool has_threshold;
    struct threshold threshold; /* heads and weight must reach this one too, whatever the checkpoint asks for */
    uint32_t min_margin;        /* the flip margin must be at least this; 0: any, and calibrations */
    int64_t min_probability;    /* of the leading hypothesis (verifier/probability.h); 0: any, and calibrations */
    bool is_snapshot;           /* the certificate is to be about the state alone, for a snapshot of it */
};

struct verify_result {
    bool is_calibration;                   /* of a family; then there is no belief */
    struct record_calibration calibration; /* texts borrowed from the scratch memory, here and there */
    struct record_belief belief;           /* none either when the policy asks for a snapshot */
    bool is_verdict;      /* a verdict of the log; otherwise the standing of the question at the height */
    struct roster roster; /* of the epoch of the checkpoint: the genesis', or what the handovers made of it */
    struct checkpoint checkpoint;
    uint32_t signers;
    struct member_set who;
    struct member_set guilty; /* against whom something is proven */
    uint32_t needed;          /* heads, at the larger of the checkpoint's and the policy's threshold */
    uint64_t weight;          /* of the signers */
    uint64_t weight_total;
    uint32_t apart; /* members who stand at major or severe */
    struct record_state state;
    struct record_parameters parameters; /* what they say of a snapshot is for verifier/snapshot.h */
};

/* Judges a whole certificate file. `genesis` is one that genesis_read or genesis_valid accepted. `scratch` holds at
 * least file.bytes, and lives as long as the texts in the result are used.
 *
 * `ret_step` is written always: the step that failed, or VERIFY_DONE. Statuses by step: those of certificate_read
 * (FORM) and of checkpoint_note_read (NOTE); STATUS_WRONG_EPOCH (PINNED too); STATUS_BELOW_THRESHOLD (BASE, HEADS,
 * LEVELS, MORE_HEADS);
 * STATUS_BELOW_WEIGHT; STATUS_BAD_PROOF where a record is not under its root; STATUS_CONFLICT where two parts
 * contradict each other; STATUS_BAD_TYPE for a certificate about something else than the policy asks for (BELIEF);
 * STATUS_WRONG_OUTCOME (OUTCOME, MARGIN, PROBABILITY); STATUS_BAD_VALUE for a policy with an impossible threshold
 * (MORE_HEADS); statuses of decoding at any. */
enum status verify_certificate(struct slice file, const struct genesis *genesis, const struct verify_policy *policy,
                               uint8_t *scratch, size_t scratch_bytes, struct verify_result *ret_result,
                               enum verify_step *ret_step) MUST_USE;

/* Whether a certificate claims to come from another group than this genesis describes. It verifies nothing: it only explains
 * a refusal, which may have come from an earlier step than the one that compares the groups. `scratch` as above. */
bool verify_is_foreign(struct slice file, const struct genesis *genesis, uint8_t *scratch, size_t scratch_bytes);

#endif

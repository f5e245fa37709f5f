/* Offline verification of a certificate (docs/trust/protocol.md 5) from the genesis and the file alone, without I/O or
 * allocation. It shows that a sufficient quorum of the epoch's members signed a log and state that contain the
 * belief. */
#ifndef VERIFIER_VERIFY_H
#define VERIFIER_VERIFY_H

#include <stdbool.h>

#include "quorum/tally.h"
#include "verifier/checked_table.h"
#include "verifier/entries.h"
#include "verifier/logged.h"
#include "verifier/table.h"
#include "verifier/tracked.h"
#include "wire/certificate.h"
#include "wire/questions/calibrated.h"

/* The steps in order, each relying on the earlier ones: what it establishes, and the message if it fails. */
#define VERIFY_STEP_TABLE(X)                                                                                                                   \
    X(VERSION, "this release knows the certificate's format",                                                                                  \
      "its format is newer than this release: upgrade Credimus")                                                                               \
    X(FORM, "the certificate file has its form", "this is not a certificate, or it is damaged")                                                \
    X(REACH, "the handovers begin no later than the roster that is trusted",                                                                   \
      "it leaves out early membership changes, so it takes a later roster to check it")                                                        \
    X(PINNED, "the certificate is not of an epoch before that of the pinned roster",                                                           \
      "this certificate is older than the roster you trust")                                                                                   \
    X(EPOCH, "the handovers lead from the genesis to the members of the last epoch",                                                           \
      "its membership changes can't be traced back to the genesis")                                                                            \
    X(NOTE, "the checkpoint belongs to this chain and epoch and its signatures verify",                                                        \
      "its signed checkpoint is not valid for this group")                                                                                     \
    X(BASE, "the threshold in the checkpoint is not below the base of its epoch",                                                              \
      "it uses a lower threshold than the group requires")                                                                                     \
    X(HEADS, "enough members signed", "too few members signed it")                                                                             \
    X(STATE, "the state record is the last leaf of the log", "its state record is not the one the members signed")                             \
    X(MEMBERS, "the member records are those of the epoch and of the state",                                                                   \
      "its list of members is not the one the members signed")                                                                                 \
    X(LEVELS, "the threshold is raised when the levels of the members ask for it",                                                             \
      "it was issued during a partition without the raised threshold")                                                                         \
    X(PARAMETERS, "the threshold in the checkpoint is the one of the state",                                                                   \
      "its parameters are not the ones the members signed")                                                                                    \
    X(WEIGHT, "the signers carry enough weight", "its signers do not carry enough weight")                                                     \
    X(BELIEF, "the belief, or the calibration, is in the log or in the state",                                                                 \
      "this verdict is not in the log the members signed")                                                                                     \
    X(CURRENT, "a verdict that can change is taken from the state", "it shows a past verdict as the current one")                              \
    X(TOPIC, "the topic and its terms are in the state", "its topic is not the one the members signed")                                        \
    X(COVERS, "the format is the one for the topic's covers", "its format is not the one for its topic")                                       \
    X(TRACK, "a question comes with its track record, which allows its verdict, and with its topic's present state",                           \
      "its track record is missing, or does not allow its verdict")                                                                            \
    X(ENTRY, "the subject's entry is in the topic's list", "its entry is not in the list the members signed")                                  \
    X(ABSENCE, "the topic's list has no verdict on the subject, and does not block it",                                                        \
      "it does not prove that the subject has no verdict")                                                                                     \
    X(TABLE, "the rows are exactly those of the topic's docket, or of its list of answers",                                                    \
      "its rows are not the table the members signed")                                                                                         \
    X(COUNT, "the jury's count of cases is in the state", "its count of cases is not the one the members signed")                              \
    X(JURORS, "the voters have their names of that time", "its voters are not the ones the members signed")                                    \
    X(BATCH, "the report's batch is in the log", "its batch is not in the log the members signed")                                             \
    X(ITEM, "the report is in that batch", "its report is not in the batch that was logged")                                                   \
    X(AUTHOR, "the batch is signed by the member who had its place", "its author did not sign it")                                             \
    X(VOUCHED, "the members who are trusted vouch for the author's key",                                                                       \
      "its author's key was retired before the roster you trust, and it lacks the proof of that key; get it from a member with the whole log") \
    X(LIST, "the entries are exactly those of the topic's list", "its entries are not the list the members signed")                            \
    /* What holds up to here is true whatever the reader asks for; the rest is what the policy insists on. */                                  \
    X(MORE_HEADS, "as many members signed as the reader insists on", "fewer members signed than you asked for")                                \
    X(MORE_WEIGHT, "the signers carry as much weight as the reader insists on",                                                                \
      "its signers carry less weight than you asked for")                                                                                      \
    X(CLAIM, "it proves the kind of thing that was asked for: a belief, an absence or a list",                                                 \
      "it is not the kind of certificate you asked for")                                                                                       \
    X(SAME_TOPIC, "it is about the topic that was asked for", "it is not about the topic you asked for")                                       \
    X(SAME_SUBJECT, "it is about the subject that was asked for", "it is not about the subject you asked for")                                 \
    X(SAME_QUESTION, "it is about the question that was asked for", "it is not about the question you asked for")                              \
    X(SAME_OBSERVATION, "it is about the observation that was asked for",                                                                      \
      "it is not about the observation you asked for")                                                                                         \
    X(OUTCOME, "the question is decided for the expected hypothesis", "it is not decided the way you expected")                                \
    X(MARGIN, "as many liars are tolerated as was asked for", "its margin is smaller than you asked for")                                      \
    X(PROBABILITY, "the outcome is as probable as was asked for", "it does not show the probability you asked for")                            \
    X(SUPPORT, "the verdict has the support that was asked for",                                                                               \
      "it does not show a verdict with the support you asked for")                                                                             \
    X(ACCURACY, "the verdict has a measured accuracy as good as was asked for",                                                                \
      "it does not show a verdict with the measured accuracy you asked for")                                                                   \
    X(ONE_IN, "wrong verdicts are bounded by the odds that were asked for",                                                                    \
      "it has no verdict with the bound on wrong ones that you asked for")                                                                     \
    X(AFTER, "the table begins where it was asked to", "it does not begin at the position you asked for")                                      \
    X(AGE, "it is as recent as was asked for", "it is older than you allow")

enum verify_step {
#define VERIFY_STEP_ENUM(code, text, fault) VERIFY_##code,
    VERIFY_STEP_TABLE(VERIFY_STEP_ENUM)
#undef VERIFY_STEP_ENUM
        VERIFY_DONE,
};

/* Whether a failure at this step means a valid certificate that falls short of the policy. */
static inline bool verify_step_is_policy(enum verify_step step) { return step > VERIFY_LIST && step < VERIFY_DONE; }
/* Whether it means that this reader can't tell if the certificate is valid. */
static inline bool verify_step_is_unchecked(enum verify_step step) {
    return step == VERIFY_VERSION || step == VERIFY_REACH || step == VERIFY_VOUCHED;
}

/* What the step establishes, a sentence without a final full stop. Static storage, never NULL. */
const char *verify_step_text(enum verify_step step);
/* What is wrong with a certificate that fails this step, in the same form. */
const char *verify_step_fault(enum verify_step step);

/* A list, a table or an absence passes only for a reader who is ready for one. A spot check's promise is another than that of a jury's
 * verdicts, and a report is one member's word, so not even WANTED_ANY takes those. WANTED_VALID is for describing whatever is valid,
 * apart from a list of answers, which says nothing of the group's belief. */
enum verify_wanted {
    WANTED_BELIEF,
    WANTED_ABSENCE,
    WANTED_LIST,
    WANTED_ANY,
    WANTED_TABLE,
    WANTED_CHECK,
    WANTED_REPORT,
    WANTED_ANSWERS,
    WANTED_VALID
};

/* The reader's requirements beyond the chain's rules. All zeros: any belief or calibration. */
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
    /* Expect a list's certificate without its entries, as in a delta. The caller compares those with the topic's record. */
    bool is_bare;
    enum verify_wanted wanted;
    /* Each is compared byte by byte, unless its data is NULL. */
    struct slice topic;
    struct slice subject;
    struct slice question;    /* its id */
    struct slice observation; /* of a report */
    uint32_t min_support;     /* above 0, only a decided question passes */
    uint32_t min_accuracy;    /* the least bound of its measured accuracy (verifier/accuracy.h); likewise */
    uint64_t not_before_us;   /* the least as_of_us */
    uint32_t one_in;          /* above 0, only a verdict or a table with this bound or a better one passes */
    bool allows_independent;  /* that bound may rest on the claim that the evidence is independent */
    struct slice after;       /* the position at which a table must begin, unless its data is NULL */
};

struct verify_result {
    enum claim_kind claim;
    bool is_calibration;                   /* of a family; then there is no belief */
    struct record_calibration calibration; /* its texts, and the belief's, point into the scratch */
    struct record_belief belief; /* all zeros for a snapshot, an absence or a list; of a table, its last verdict */
    bool is_verdict;             /* a logged verdict; otherwise the question's state at that height */
    struct roster roster;        /* of the checkpoint's epoch, derived through the handovers */
    bool is_founder_alone;       /* the roster that was trusted has one key, which can sign any history */
    uint32_t fewest;             /* members in any epoch from the trusted one on */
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
    uint64_t as_of_us;                   /* the time up to which the claim is known to hold */
    struct slice topic_name;             /* empty: none */
    struct slice subject;                /* of the belief, or the absent one; empty: none */
    bool has_topic;                      /* the next one is set */
    struct record_topic topic;
    struct slice entries; /* of a list, for certificate_next_entry; borrowed from the file */
    /* Of all entries of a list. Otherwise only its witnesses are set, to those that the topic takes. */
    struct entries_tally tally;
    /* A subject's own entry, or the one that frees an absent subject. All zeros if the certificate has none. */
    struct list_entry entry;
    struct verified_table table;
    struct verified_track track; /* of a question in a topic of questions, or of its table's last */
    struct verified_answers answers;
    struct verified_check check; /* a spot check has this, and parts of the table */
    struct logged_report report;
    struct slice jurors; /* of a case from an earlier epoch, for roll_read; empty: not known */
};

/* Whether `belief` is set. Not for a snapshot's result. */
static inline bool verify_has_belief(const struct verify_result *result) {
    return claim_has_belief(result->claim) && !result->is_calibration;
}

/* The fewest members behind anything in a list, or those behind a subject. Without its entry, only its support is known. */
static inline uint32_t verify_witnesses(const struct verify_result *result) {
    if (result->claim != CLAIM_SUBJECT || result->topic.witnesses == 0) return result->tally.witnesses;
    if (result->entry.subject.bytes > 0) return entries_witnesses(&result->entry);
    return result->belief.status == QUESTION_DECIDED && result->belief.top == 0 ? result->belief.support : 0;
}

/* How many liars can add nothing to the list, if its tally has witnesses. A quorum of them could sign anything. */
static inline uint32_t verify_withstands(const struct verify_result *result) {
    uint32_t quorum = quorum_size(roster_heads(&result->roster), result->roster.threshold);
    uint32_t enough = result->tally.witnesses < quorum ? result->tally.witnesses : quorum;
    return enough > 0 ? enough - 1 : 0;
}

/* An accuracy counts verdicts for one outcome, so it says nothing about a belief that has none, or about a table. */
static inline struct measured_accuracy verify_measured_accuracy(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    if (!verify_has_belief(result) || belief->status != QUESTION_DECIDED) return (struct measured_accuracy){0};
    return record_belief_is_tracked(belief) ? verify_track_accuracy(&result->track, belief->top)
                                            : belief->terms.accuracy;
}

/* Verifies a certificate file. `genesis` must have passed genesis_read or genesis_valid. `scratch` is that of
 * certificate_read. It and the file must outlive the texts in the result.
 *
 * `ret_step` is always set, to the failed step or VERIFY_DONE. Any step may return a decoding error. Other statuses:
 * - those of certificate_read (FORM) and checkpoint_note_read (NOTE); STATUS_WRONG_EPOCH (also PINNED);
 * - STATUS_BELOW_THRESHOLD (BASE, HEADS, LEVELS, MORE_HEADS), STATUS_BELOW_WEIGHT;
 * - STATUS_BAD_PROOF if a record is not under its root, STATUS_CONFLICT if two parts disagree;
 * - STATUS_BAD_TYPE for the wrong kind of claim (BELIEF, CLAIM), STATUS_WRONG_OUTCOME (SAME_TOPIC to AFTER);
 * - STATUS_VERSION (VERSION), STATUS_MISSING (REACH, VOUCHED), STATUS_STALE (CURRENT, AGE);
 * - STATUS_BAD_VALUE for an invalid threshold in the policy (MORE_HEADS). */
enum status verify_certificate(struct slice file, const struct genesis *genesis, const struct verify_policy *policy,
                               uint8_t *scratch, size_t scratch_bytes, struct verify_result *ret_result,
                               enum verify_step *ret_step) MUST_USE;

/* Whether this topic's list can have such an entry. STATUS_BAD_FORMAT, STATUS_BAD_VALUE. */
enum status verify_check_entry(const struct record_topic *topic, const struct list_entry *entry) MUST_USE;

/* Whether a certificate claims to be from a different group. This verifies nothing; it only helps to explain a
 * refusal that came before the groups were compared. `scratch` as above. */
bool verify_is_foreign(struct slice file, const struct genesis *genesis, uint8_t *scratch, size_t scratch_bytes);

#endif

/* libcredimus: verifies the proof of one report, and a proof of misbehaviour, offline.
 *
 * Each function returns 0, or an error code for credimus_verify_text and credimus_reason_name (credimus/verify.h). Outputs are
 * untouched on error. All functions are thread-safe and use no heap or I/O. */
#ifndef CREDIMUS_REPORT_H
#define CREDIMUS_REPORT_H

#include "evidence.h"
#include "verify.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Including the NUL. */
#define CREDIMUS_OBSERVATION_SIZE 129

/* Nats as the nearest number of quanta, which are billionths. NOT_A_NUMBER; OVERFLOW if they don't fit. */
int credimus_quanta(double nats, int64_t *quanta);

/* A report that was sent and logged. It may not have counted: one that came too late, or was retracted, stays in the log. */
struct credimus_logged {
    size_t size; /* set it to sizeof (struct credimus_logged); 0 stands for that of this release */

    /* What a quorum has signed. Of two reports, the one with the lower log_index, and then item_index, was executed first. */
    uint64_t log_index; /* of its batch */
    uint64_t height;    /* of the signed checkpoint, which may be long after the report */
    uint64_t epoch;     /* of the signers */
    uint32_t item_index;
    uint32_t signers;
    uint32_t needed;
    uint32_t members;

    /* Who has signed the report. A place can change hands, so these are of that time. */
    uint32_t author; /* its place */
    char name[CREDIMUS_NAME_SIZE];
    uint8_t key[CREDIMUS_KEY_SIZE];

    /* What the author says. */
    uint8_t question[CREDIMUS_QUESTION_SIZE];
    char observation[CREDIMUS_OBSERVATION_SIZE];
    char topic[CREDIMUS_TOPIC_SIZE];         /* empty: none */
    char subject[CREDIMUS_SUBJECT_SIZE];     /* in that topic */
    int64_t loglik[CREDIMUS_HYPOTHESES_MAX]; /* in quanta: one for each hypothesis, or the ratio of two */
    uint32_t loglik_count;                   /* 0: it has a value instead */
    int64_t value; /* a number in units of its last decimal, or a ballot (docs/clients/formats.md) */
    uint32_t odds; /* of a ballot in a calibrated jury; otherwise 0 */
    uint32_t has_content;
    uint8_t content[CREDIMUS_HASH_SIZE]; /* compare it with credimus_hash */
    uint64_t observed_us;                /* since the Unix epoch; 0: not said */
    uint64_t until_us;                   /* in a list, when it ends; 0: with the list's lifetime */
    uint32_t reach;   /* in a list: 0, the subject itself; 1, it and the names below it; 2, only those */
    uint32_t by_hand; /* in a list: an operator has objected or insisted singly */

    /* The author's signed vector clock. It has seen each batch in `deps`, but a liar can leave some out, so order reports by the log. */
    uint64_t seq;                     /* of the batch, in the author's lane */
    uint64_t claimed_us;              /* the author's wall clock */
    uint8_t hash[CREDIMUS_HASH_SIZE]; /* of the batch's header, by which other clocks name it */
    uint8_t prev[CREDIMUS_HASH_SIZE]; /* that of the author's batch before */
    uint32_t deps_count;
    struct credimus_tip deps[CREDIMUS_MEMBERS_MAX]; /* the other lanes that have moved since then, ascending */
};

/* Verifies a file from `credimus certificate --report`. Compare the author yourself.
 *
 * `question`, `observation`  what it must be about; each may be NULL for any
 * `scratch`                  proof_size or CREDIMUS_SCRATCH_SIZE bytes, whichever is less
 *
 * WRONG_OUTCOME: it is valid, but proves another report or no report. VERSION: its format is newer than this release. MISSING: the
 * author's key was retired before the trust's roster, and the file lacks the proof of that key. BAD_VALUE may also be a NULL
 * argument or too small a `size`. Any other code means that nothing in the file can be believed. */
int credimus_trust_report(const struct credimus_trust *trust, const uint8_t *proof, size_t proof_size,
                          const uint8_t question[CREDIMUS_QUESTION_SIZE], const char *observation, void *scratch,
                          size_t scratch_size, struct credimus_logged *logged);

/* Verifies a file from `credimus proof save`, and gives the place of the member who has signed two conflicting statements. It goes
 * by the trust's newest members alone, since a retired key may be stolen, and its place may be an honest newcomer's. To judge a
 * former member, open a trust of its time.
 *
 * `scratch` has CREDIMUS_SCRATCH_SIZE bytes. NOT_PROOF: the statements don't conflict, or they are votes from an epoch since which
 * the group is not known to have had four members. MISSING: they are votes from an epoch that the trust has not reached. */
int credimus_trust_misbehaviour(const struct credimus_trust *trust, const uint8_t *proof, size_t proof_size,
                                void *scratch, size_t scratch_size, uint32_t *member);

#ifdef __cplusplus
}
#endif

#endif

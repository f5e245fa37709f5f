/* A commitment hides, until the reveal, whether a question is a canary and what its true answer is (wire/item.h,
 * commitment_of; docs/trust/belief.md, "Canaries").
 *
 *     salt = SHA-256("credimus/salt/1" || seed of the member's key || SHA-256(question))
 *     question = len(title) || title || count || (len || hypothesis) ... || mode || len(family) || family
 *
 * Lengths, count and mode are 4 bytes each, big-endian.
 *
 * The salt is derived rather than random:
 * - It must stay secret until the reveal, or anyone could spot canaries by trying the few hypotheses. The seed is 32
 *   random bytes, and as secret as the key.
 * - It needs no storage, so it survives a lost ledger and only the key needs a backup.
 * - The same ask gives the same bytes, so retrying after a timeout is harmless. A canary differs from an ordinary
 *   question only in its commitment, which looks like any other hash.
 * - Its inputs stay in the state, unlike an ask's other parameters, so the question is enough for a reveal. But a
 *   member's questions with equal title, hypotheses, mode and family share a salt, and revealing one exposes the
 *   others: give canaries unique titles.
 *
 * The question is hashed first, so the input has a fixed length and a revealed salt can't be length-extended. No other
 * use of the seed has this prefix.
 *
 * Invariants: the seed and salt are wiped from working memory and never logged. */
#ifndef NODE_COMMITMENT_H
#define NODE_COMMITMENT_H

#include "base/bytes.h"
#include "base/status.h"
#include "wire/item.h"

/* What the salt depends on besides the key. Borrowed. */
struct commitment_question {
    struct slice title;
    uint32_t hypotheses_count; /* at most HYPOTHESES_MAX (checked) */
    const struct slice *hypotheses;
    enum question_mode mode;
    struct slice family; /* empty: of none */
};

/* Commits to `hypothesis`: the index of a canary's true answer, or OPENING_ORDINARY. */
void commitment_make(const uint8_t secret[SECRET_BYTES], const struct commitment_question *question,
                     uint32_t hypothesis, struct hash *ret_commitment);

/* Opens a commitment by trying OPENING_ORDINARY and each hypothesis, at most HYPOTHESES_MAX + 1 short hashes.
 * STATUS_WRONG_OPENING: not made with this key. `ret_salt` is secret until revealed; if you don't send it, wipe it
 * (crypto_wipe). */
enum status commitment_open(const uint8_t secret[SECRET_BYTES], const struct commitment_question *question,
                            const struct hash *commitment, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                            uint32_t *ret_hypothesis) MUST_USE;

/* The same with the salt, when the key is gone. */
enum status commitment_open_salted(const uint8_t salt[COMMITMENT_SALT_BYTES], uint32_t hypotheses_count,
                                   const struct hash *commitment, uint32_t *ret_hypothesis) MUST_USE;

#endif

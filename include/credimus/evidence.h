/* libcredimus: builds and signs evidence exactly as members do.
 *
 * A batch is a list of items under a signed header that links to the previous batch (docs/clients/formats.md). These
 * functions are for programs that create, check or archive batches themselves. A running member also takes encoded
 * asks, tells and retractions (docs/clients/api.md, "Binary evidence").
 *
 * Each function returns 0, or an error code for credimus_verify_text and credimus_reason_name (credimus/verify.h).
 * Outputs are untouched on error. Encoders write at most `capacity` bytes to `out` and store the length in `size`.
 * All functions are thread-safe and use no heap, I/O or randomness. Strings are NUL-terminated UTF-8 without control
 * characters. */
#ifndef CREDIMUS_EVIDENCE_H
#define CREDIMUS_EVIDENCE_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define CREDIMUS_HASH_SIZE      32
#define CREDIMUS_QUESTION_SIZE  16
#define CREDIMUS_SALT_SIZE      32
#define CREDIMUS_SEED_SIZE      32
#define CREDIMUS_KEY_SIZE       32
#define CREDIMUS_SECRET_SIZE    64
#define CREDIMUS_SIGNATURE_SIZE 64
/* Buffers of these sizes hold any item, any body and any header. */
#define CREDIMUS_ITEM_SIZE   16384
#define CREDIMUS_BODY_SIZE   4194304
#define CREDIMUS_HEADER_SIZE 12544
/* The size of an id from credimus_observation_id, including the NUL. */
#define CREDIMUS_OBSERVATION_ID_SIZE 33

/* The modes of a question. The first two bound the chance of a wrong verdict against a third of liars, and take rules 8. */
#define CREDIMUS_MEDIAN      4 /* the members' evidence may overlap in any way; choose this if in doubt */
#define CREDIMUS_INDEPENDENT 5 /* no two members share evidence */
#define CREDIMUS_PANEL       0 /* only in stored data: it can't be asked */
#define CREDIMUS_POOL        1
/* The hypothesis to commit to for a question that is not a canary. */
#define CREDIMUS_ORDINARY (-1)

/* One quantum is a billionth of a nat: "-0.25" is -250000000. Exact; a decimal with more than nine places is refused. */
int credimus_nats(const char *decimal, int64_t *quanta);

/* SHA-256, as in the content field of a tell. */
int credimus_hash(const void *data, size_t data_size, uint8_t hash[CREDIMUS_HASH_SIZE]);

/* Derives an observation id from any identifying bytes: the first 16 bytes of their SHA-256, in hex. Members who
 * report a number can use it to arrive at the same id for the same event. */
int credimus_observation_id(const void *data, size_t data_size, char id[CREDIMUS_OBSERVATION_ID_SIZE]);

/* Derives a key pair (RFC 8032, section 5.1.5) from a seed, such as the one in a member's `key` file. The secret is
 * the seed followed by the public key. */
int credimus_key(const uint8_t seed[CREDIMUS_SEED_SIZE], uint8_t secret[CREDIMUS_SECRET_SIZE],
                 uint8_t key[CREDIMUS_KEY_SIZE]);

/* --- Items --- */

/* Amounts in quanta, durations in microseconds; ranges are in docs/clients/formats.md. Only a pool has cap, rho,
 * min_margin and window. */
struct credimus_ask {
    const char *title;
    const char *const *hypotheses;
    uint32_t hypotheses_count; /* 2 to 64 */
    uint32_t mode;             /* always set it: 0 is refused */
    const int64_t *prior;      /* one per hypothesis, or NULL for uniform */
    int64_t cap;               /* 0: half of decide_at */
    uint32_t rho_thousandths;
    int64_t decide_at; /* 0: ln 99 */
    uint32_t min_margin;
    uint64_t window_us;                     /* 0: an hour */
    uint64_t deadline_us;                   /* 0: none */
    uint8_t commitment[CREDIMUS_HASH_SIZE]; /* zeros for POST /v1/questions, where the member makes it */
    const char *family;                     /* must be NULL */
};

/* Further terms of a question. Zeros ask for none. */
struct credimus_ask_options {
    const char *subject;    /* all who ask about it on the same terms share one question; NULL: none */
    uint32_t min_support;   /* only in a pool */
    uint32_t waits_for_all; /* 1: until the deadline, for which 0 then means an hour, a verdict needs every member */
};

struct credimus_tell {
    uint8_t question[CREDIMUS_QUESTION_SIZE];
    const char *observation;
    const int64_t *loglik; /* one per hypothesis; with two, optionally just their ratio */
    uint32_t loglik_count;
    const uint8_t *content; /* the hash of attached content, or NULL */
    uint64_t observed_us;   /* since the Unix epoch; 0 if unknown */
};

int credimus_ask_encode(const struct credimus_ask *ask, uint8_t *out, size_t capacity, size_t *size);
/* Like credimus_ask_encode. `options` may be NULL.
 *
 * `fault`  receives a static sentence on failure; may be NULL */
int credimus_ask_encode_with(const struct credimus_ask *ask, const struct credimus_ask_options *options, uint8_t *out,
                             size_t capacity, size_t *size, const char **fault);
int credimus_tell_encode(const struct credimus_tell *tell, uint8_t *out, size_t capacity, size_t *size);
int credimus_retract_encode(const uint8_t question[CREDIMUS_QUESTION_SIZE], const char *observation, uint8_t *out,
                            size_t capacity, size_t *size);
int credimus_close_encode(const uint8_t question[CREDIMUS_QUESTION_SIZE], uint8_t *out, size_t capacity,
                          size_t *size);
int credimus_close_family_encode(const char *family, uint8_t *out, size_t capacity, size_t *size);
/* `hypothesis` as in credimus_commitment. */
int credimus_reveal_encode(const uint8_t question[CREDIMUS_QUESTION_SIZE], const uint8_t salt[CREDIMUS_SALT_SIZE],
                           int32_t hypothesis, uint8_t *out, size_t capacity, size_t *size);

/* Commits to the index of a canary's true hypothesis, or to CREDIMUS_ORDINARY. The salt must be unguessable, and is
 * needed again for the reveal. */
int credimus_commitment(const uint8_t salt[CREDIMUS_SALT_SIZE], int32_t hypothesis,
                        uint8_t commitment[CREDIMUS_HASH_SIZE]);

/* The id of the question that member number `asker` creates with this encoded ask. */
int credimus_question_id(const uint8_t *ask, size_t ask_size, uint32_t asker, uint8_t id[CREDIMUS_QUESTION_SIZE]);

/* Returns 0 if the bytes are exactly one valid item. */
int credimus_item_check(const uint8_t *item, size_t item_size);

/* --- Batches --- */

struct credimus_item {
    const uint8_t *data;
    size_t size;
};

/* Checks up to 65,536 encoded items and joins them into a batch body. */
int credimus_body_encode(const struct credimus_item *items, size_t count, uint8_t *out, size_t capacity,
                         size_t *size);

/* A batch of another lane that the signer had seen. */
struct credimus_tip {
    uint32_t member;
    uint64_t seq;
    uint8_t hash[CREDIMUS_HASH_SIZE];
};

struct credimus_header {
    uint32_t member; /* by its place in the genesis, from 0 */
    uint64_t seq;    /* from 1 */
    uint64_t wall_us;
    uint8_t prev[CREDIMUS_HASH_SIZE]; /* the previous header's hash; zeros for seq 1 */
    const struct credimus_tip *deps;  /* ascending by member, excluding the signer */
    uint32_t deps_count;
};

/* Signs a COSE_Sign1 header for the body, bound to `chain` (see credimus_chain). `hash`, if not NULL, receives the
 * next header's `prev`. Never sign two different headers for one seq: they are proof of misbehaviour. */
int credimus_header_sign(const struct credimus_header *header, const uint8_t *body, size_t body_size,
                         const uint8_t chain[CREDIMUS_HASH_SIZE], const uint8_t secret[CREDIMUS_SECRET_SIZE],
                         uint8_t *out, size_t capacity, size_t *size, uint8_t hash[CREDIMUS_HASH_SIZE]);

/* Returns 0 if `key` signed this header for this chain and body, and every item is valid. `member` and `seq` receive
 * the header's values, and may be NULL. */
int credimus_batch_verify(const uint8_t *header, size_t header_size, const uint8_t *body, size_t body_size,
                          const uint8_t chain[CREDIMUS_HASH_SIZE], const uint8_t key[CREDIMUS_KEY_SIZE],
                          uint32_t *member, uint64_t *seq);

#ifdef __cplusplus
}
#endif

#endif

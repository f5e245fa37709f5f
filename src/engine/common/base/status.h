/* Status codes: every function that can fail returns one of these.
 *
 * STATUS_OK is 0. On any other value the outputs are untouched. A status names what was wrong with what
 * the caller, a user or a peer handed in; a broken invariant of our own is a CHECK, never a status.
 * `status_text` is what a person reads; `status_name` is the stable code that machines read (JSON "error"). */
#ifndef BASE_STATUS_H
#define BASE_STATUS_H

#define STATUS_TABLE(X)                                                                                              \
    X(OK, "ok")                                                                                                      \
    /* bytes and encodings */                                                                                        \
    X(TRUNCATED, "the data is truncated")                                                                            \
    X(TRAILING_BYTES, "unexpected bytes after the end of the value")                                                 \
    X(NOT_CANONICAL, "the encoding is not canonical")                                                                \
    X(BAD_TYPE, "the value has the wrong type")                                                                      \
    X(BAD_VALUE, "the value is outside its allowed range")                                                           \
    X(BAD_FORMAT, "the text is not in the expected format")                                                          \
    X(OVERFLOW, "the number is too large")                                                                           \
    X(NO_SPACE, "the buffer is too small")                                                                           \
    X(TOO_DEEP, "nested too deeply")                                                                                 \
    X(TOO_LARGE, "larger than the limit")                                                                            \
    X(TOO_MANY, "more entries than the limit allows")                                                                \
    X(VERSION, "unknown format version")                                                                             \
    /* authenticity */                                                                                               \
    X(BAD_SIGNATURE, "the signature does not verify")                                                                \
    X(BAD_KEY, "not a usable Ed25519 public key")                                                                    \
    X(BAD_HASH, "the bytes do not match their hash")                                                                 \
    X(BAD_PROOF, "the Merkle proof does not lead to the root")                                                       \
    X(WRONG_CHAIN, "belongs to another group")                                                                       \
    X(WRONG_EPOCH, "belongs to another epoch")                                                                       \
    X(UNKNOWN_MEMBER, "no such member")                                                                              \
    X(BELOW_THRESHOLD, "not enough signatures for the threshold")                                                    \
    X(BELOW_WEIGHT, "the signers do not carry enough weight for the threshold")                                      \
    /* lanes, cuts, agreement */                                                                                     \
    X(NOT_LINKED, "does not link to its predecessor")                                                                \
    X(MISSING, "something is missing, or has not arrived yet")                                                       \
    X(CLOCK_BACKWARDS, "the timestamp is not later than the previous one")                                           \
    X(CLOCK_AHEAD, "the timestamp is too far in the future")                                                         \
    X(DEPS_BACKWARDS, "the causal frontier goes backwards")                                                          \
    X(INCONSISTENT_CUT, "the cut includes a batch without one that it depends on")                                   \
    X(FORKED, "the lane has forked")                                                                                 \
    X(LANE_CLOSED, "this member lost track of what it signed, so it takes no writes until its lane is reopened")     \
    X(KEY_USED, "this key has been used in the group before: make a new one")                                        \
    X(STALE, "older than what is already decided")                                                                   \
    X(DUPLICATE, "already received")                                                                                 \
    X(CONFLICT, "conflicts with what is already recorded")                                                           \
    X(NOT_PROOF, "the two statements do not prove any misbehaviour")                                                 \
    /* belief */                                                                                                     \
    X(UNKNOWN_QUESTION, "no such question")                                                                          \
    X(QUESTION_CLOSED, "the question is already closed")                                                             \
    X(QUESTION_EXISTS, "the question already exists")                                                                \
    X(WRONG_HYPOTHESES, "expected one log-likelihood for each hypothesis")                                           \
    X(TOO_FINE, "too many decimal places: the smallest step is 1e-9")                                                \
    X(OVER_ITEM_LIMIT, "the log-likelihood ratio exceeds the limit of 50 nats per item")                             \
    X(OVER_TOTAL_LIMIT, "the member's total for this question would exceed its limit")                               \
    X(NOT_A_NUMBER, "not a number")                                                                                  \
    X(DUPLICATE_OBSERVATION, "this member has already reported this observation")                                    \
    X(UNKNOWN_OBSERVATION, "this member has not reported that observation")                                          \
    X(SEALED, "the observation is already sealed")                                                                   \
    X(UNKNOWN_FAMILY, "no such family of questions")                                                                 \
    X(FAMILY_CLOSED, "the family of questions is already closed")                                                    \
    X(WRONG_FAMILY, "does not fit the family: its questions are panels with the same number of hypotheses")          \
    X(TOO_EARLY, "it is too early for that: what it needs has not happened here yet")                                \
    X(WRONG_OPENING, "what was revealed does not match the question's commitment")                                   \
    X(OPENED, "the question has already been revealed")                                                              \
    X(EXPIRED, "too late: the time allowed for this has passed")                                                     \
    X(NOT_ALLOWED, "this member is not allowed to do that")                                                          \
    X(STATE_FULL, "the group's state has reached its size limit")                                                    \
    X(NOT_FINAL, "not certified at the current threshold yet")                                                       \
    X(WRONG_OUTCOME, "the verdict is not the expected one")                                                          \
    /* the world */                                                                                                  \
    X(BUSY, "the member is busy: try again later")                                                                   \
    X(HANDING_OVER, "a membership change is in progress: try again in a moment")                                     \
    X(TOO_OFTEN, "too many requests from this client: slow down")                                                    \
    X(NOT_FOUND, "not found")                                                                                        \
    X(UNAUTHORIZED, "the token is missing or wrong")                                                                 \
    X(IO, "reading or writing failed")                                                                               \
    X(DISK_FULL, "the disk is full")                                                                                 \
    X(CORRUPT, "the ledger is damaged: its data does not match its hashes")                                          \
    X(LOCKED, "in use by another process")                                                                           \
    X(UNAVAILABLE, "currently unavailable")                                                                          \
    X(USAGE, "usage error")                                                                                          \
    X(DIVERGED, "this member stopped because its state differs from the majority's")                                 \
    X(NEWER_RULES, "uses rules that this release does not support: upgrade Credimus")                                \
    X(OLDER_RELEASE, "not every member is known to run a release that supports these rules")                         \
    X(OLDER_RULES, "this needs newer rules than the group uses: its members can vote to raise them")                 \
    X(WANTS_NUMBER, "this question takes a number, not evidence for a hypothesis")                                   \
    X(WANTS_HYPOTHESES, "this question takes evidence for a hypothesis, not a number")                               \
    X(UNKNOWN_TOPIC, "no such topic")                                                                                \
    X(WANTS_VOTE, "this topic is a jury: it takes a vote for one of its hypotheses, or an abstention")               \
    X(NOT_CHECKER, "only the topic's checkers can answer its questions")                                             \
    X(NOT_SEALED, "the question still takes reports: it can be answered once it is sealed")                          \
    X(NOT_DUE, "no answer is due for this question")                                                                 \
    X(UNKNOWN_HYPOTHESIS, "no such hypothesis")                                                                      \
    X(ANSWERED, "the question already has another answer")                                                           \
    X(WIDE_ENCODING, "the text is UTF-16; save it as UTF-8")                                                         \
    X(NOT_STATION, "only the topic's stations can report on its questions")                                          \
    X(CORRECTED_ENOUGH, "a checker can correct its answer to a question only three times")                           \
    X(WANTS_PERIOD, "this topic has a period, so a subject is ASSET/TIME or TIME, with the start of a period in UTC")

enum status {
#define STATUS_ENUM(code, text) STATUS_##code,
    STATUS_TABLE(STATUS_ENUM)
#undef STATUS_ENUM
        STATUS_COUNT,
};

#define MUST_USE __attribute__((warn_unused_result))

/* A human-readable message, without a final full stop. Static storage, never NULL. */
const char *status_text(enum status status);

/* The stable name for machines: upper case, underscores ("TOO_FINE"). Static storage, never NULL. */
const char *status_name(enum status status);

/* Returns from the enclosing function with the status of `expression` unless it is STATUS_OK. Without the hint, gcc
 * takes whatever follows many of these for rare, and compiles it for size. */
#define TRY(expression)                                                                                              \
    do {                                                                                                             \
        enum status try_status = (expression);                                                                       \
        if (__builtin_expect(try_status != STATUS_OK, 0)) return try_status;                                         \
    } while (0)

#endif

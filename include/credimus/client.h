/* libcredimus-client: a program takes part in a group, through a running member. It asks questions, reports, votes and answers, and gets
 * verdicts and proofs that have been verified against the group's keys. Build with `pkg-config --cflags --libs credimus-client`.
 *
 * - A client is for one thread at a time, except for credimus_client_cancel. Clients share nothing. The child of a fork
 *   gets a connection of its own.
 * - The library prints nothing, installs no signal handler, raises no SIGPIPE, and does not end the process.
 * - Each call ends within its time. Until then it tries again by itself while the member is busy.
 * - A repeated write counts once. But where reports or answers replace each other, it can undo a newer one.
 * - Arguments are borrowed for the call. Texts are UTF-8 without control characters. Amounts are in quanta of 1e-9 nat, or as doubles in nats.
 * - Zero a struct and set its `size`, if it has one, to its sizeof. Zeros are defaults, also for the fields that later releases will add. */
#ifndef CREDIMUS_CLIENT_H
#define CREDIMUS_CLIENT_H

#include <stddef.h>
#include <stdint.h>

#include "credimus/answers.h"
#include "credimus/evidence.h"
#include "credimus/rely.h"
#include "credimus/report.h"
#include "credimus/track.h"
#include "credimus/verify.h"

#ifdef __cplusplus
extern "C" {
#endif

/* A function that returns an int gives 0 or one of these. The numbers never change, but later releases may add others. After
 * CREDIMUS_E_ARGUMENT and CREDIMUS_E_UNREACHABLE nothing was written. After any other error, a write may have landed. */
enum {
    CREDIMUS_E_UNDECIDED = 100,   /* the question has ended without a verdict; this is verified */
    CREDIMUS_E_TIMEOUT = 101,     /* the member is silent or busy, it lacks a quorum, or the question is still open */
    CREDIMUS_E_UNREACHABLE = 102, /* there is no connection to the member */
    CREDIMUS_E_REFUSED = 103,     /* the member or the group says no, as to a wrong token or a late report */
    CREDIMUS_E_UNTRUSTED = 104,   /* the server is not of this group, or what it sent does not verify */
    CREDIMUS_E_PRUNED = 105,      /* this member does not keep that part of the log; another may */
    CREDIMUS_E_ARGUMENT = 106,    /* an argument is missing or out of range, or a file that it names is unusable */
    CREDIMUS_E_MEMORY = 107,      /* memory or file descriptors have run out */
    CREDIMUS_E_CANCELLED = 108,   /* by credimus_client_cancel */
    CREDIMUS_E_UNEXPECTED = 109   /* the verdict is verified, but fails the inquiry or a default */
};

/* How far a write must have come before its call returns 0. */
enum {
    CREDIMUS_ACK_COMMITTED = 0, /* a quorum has ordered it, and the group has accepted it */
    CREDIMUS_ACK_LOCAL = 1, /* it is on the member's disk; the group may still refuse it, as when it comes too late */
    CREDIMUS_ACK_FINAL = 2  /* it is committed, and a quorum has signed the result */
};

struct credimus_client;

/* Give either `directory` or `url`. */
struct credimus_client_options {
    size_t size;
    const char *directory;    /* of a member on this machine; it supplies the address, the token and the genesis */
    const char *url;          /* "https://HOST[:PORT][/PATH]" or "http://HOST:PORT" */
    const char *token_file;   /* NULL: the directory's token, or with `url` none */
    const char *ca_file;      /* with an https `url`, the authorities to trust, in PEM; NULL: the system's */
    const char *genesis_file; /* or a trust file; required with `url`, since a server can't vouch for itself */
    uint32_t timeout_ms;      /* for one request; 0: 30 seconds */
    uint64_t waivers;         /* of credimus/rely.h, for credimus_client_wait and credimus_client_follow */
    const char *checkers;     /* whose answers those two may trust alone, with commas between the names; or NULL */
};

/* Reads the files, but does not connect, so the member need not run yet. The first call checks that it is of this group.
 *
 * `*client` is set even on failure, for credimus_client_error, and must be closed. It is NULL only without memory. */
int credimus_client_open(const struct credimus_client_options *options, struct credimus_client **client);

/* No other call on this client may be under way, not even a cancel. NULL is ignored. */
void credimus_client_close(struct credimus_client *client);

/* Ends the call that waits for the member, or else the next to send a request, with CREDIMUS_E_CANCELLED. The client can then be used again. Any thread
 * may call this, and so may a signal handler. NULL is ignored. */
void credimus_client_cancel(struct credimus_client *client);

/* Explains the last call in one line of printable ASCII. After a success that is empty, unless the member has a warning. Both
 * strings last until the next call, and are never NULL, even if `client` is.
 *
 * `name`  receives a stable name: the member's, such as "QUESTION_CLOSED", or else the code's, such as "TIMEOUT" or "OK"; may be NULL
 * `item`  receives the index of the question, reading or row at fault, or SIZE_MAX; may be NULL */
const char *credimus_client_error(const struct credimus_client *client, const char **name, size_t *item);

/* The keys against which this client verifies, for credimus_trust_report and its kin. It moves on to each later epoch that a verdict
 * or a proof shows, and then refuses earlier ones. It lasts until the client is closed. NULL after a failed open. */
const struct credimus_trust *credimus_client_trust(const struct credimus_client *client);

/* A question has no owner, so no member can reword, close or reopen it. */
struct credimus_question {
    size_t size;
    const char *title;
    const char *subject;           /* all members who ask the same about it share one question; NULL: none */
    const char *const *hypotheses; /* exactly one of which is true */
    const int64_t *prior;          /* a log-probability for each; NULL: all are equal */
    uint64_t deadline_us;          /* from when a third have reported; 0: a day, or an hour if it waits for all */
    uint32_t hypotheses_count;     /* 2 to CREDIMUS_HYPOTHESES_MAX */
    uint32_t one_in;               /* the untested bound of struct credimus_promise: 2 to a million; 0: 99 */
    uint32_t is_independent;       /* not 0: no two members share evidence, so it adds up and decides sooner */
    uint32_t waits_for_all;        /* not 0: until the deadline, a verdict needs a report from every member */
};

/* Returns once the question is committed. Among the same members, asking the same at this one again gives the same id, while it keeps the verdict. */
int credimus_client_ask(struct credimus_client *client, const struct credimus_question *question,
                        uint8_t id[CREDIMUS_QUESTION_SIZE]);

/* The same for up to CREDIMUS_READINGS_MAX questions, which share round trips and blocks. All are checked before any is sent. They go in
 * order, in requests of up to 1,000, and each has `timeout_ms`. After an error some may have been asked, and the ids are zeroed. */
int credimus_client_ask_many(struct credimus_client *client, const struct credimus_question *questions, size_t count,
                             uint8_t (*ids)[CREDIMUS_QUESTION_SIZE]);

/* What was observed, which becomes one report. */
struct credimus_reading {
    size_t size;
    const uint8_t *question; /* its id */
    const char *observation; /* 1 to 128 bytes; a member reports on each name once in a question */
    const int64_t *loglik;   /* one per hypothesis, at most 50 nats apart; with two, optionally just their ratio */
    const uint8_t *content;  /* the hash of the data behind it, from credimus_hash; or NULL */
    uint64_t observed_us;    /* since the Unix epoch; 0 if unknown */
    uint32_t loglik_count;
};

/* The readings of one request, and of one call. A member recognises as many repeated ones as a call can have. */
#define CREDIMUS_REQUEST_READINGS 16384
#define CREDIMUS_READINGS_MAX     1000000

/* Returns 0 only if every reading has reached `ack`. They may be for different questions. If the member refuses one, it takes
 * none of that request; if the group does later, that does not undo the others. Requests go in order, and each has `timeout_ms`. */
int credimus_client_tell(struct credimus_client *client, const struct credimus_reading *readings, size_t count,
                         int ack);

/* Takes this member's report back while the question is open; of the topics, only a list allows that.
 * Outside lists and standing pools, the observation's name can't be used again. */
int credimus_client_retract(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE],
                            const char *observation, int ack);

/* Waits up to `wait_ms` for a verdict, also while the member restarts; with 0 it looks once. Returns 0 only if the certificate
 * verifies, is about `id`, is decided, and meets the inquiry and the defaults of credimus_rely. An id from credimus_client_ask is the member's word, so let the inquiry
 * demand the subject and the odds. On error the outputs are zeroed.
 *
 * `inquiry`      may be NULL
 * `findings`     receives all that the certificate proves; may be NULL
 * `certificate`  receives the file, for credimus_client_free; may be NULL, and then `certificate_size` too */
int credimus_client_wait(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE],
                         const struct credimus_inquiry *inquiry, uint32_t wait_ms, struct credimus_findings *findings,
                         uint8_t **certificate, size_t *certificate_size);

/* Topics. Nobody asks there: a question or a case begins with the first report or vote on its subject. */

#define CREDIMUS_ERROR_NAME_SIZE 48

/* The subjects of one call, and what became of them. All rows are checked before any is sent. They then go in order, in requests of up
 * to 10,000, and each has `timeout_ms`. After an error, the counts are those of the requests that were acknowledged. */
struct credimus_topic_batch {
    size_t size;
    const char *topic;
    const char *const *subjects;
    size_t count; /* at most CREDIMUS_READINGS_MAX */
    /* For answers, room for each row's refusal: a stable name such as "NOT_SEALED", or empty. May be NULL. */
    char (*refusals)[CREDIMUS_ERROR_NAME_SIZE];
    /* A report or a vote that differs from the member's earlier one on its subject gives CREDIMUS_E_REFUSED, after all rows are sent:
     * the subject has probably been used twice. Not 0: such rows are only counted. */
    size_t keeps_earlier;

    /* The call writes the rest. The first five add up to `count`. */
    size_t accepted;
    size_t repeated;     /* the member had said this, or for a report or a ballot anything, on the subject before */
    size_t late;         /* reports or votes on subjects that were sealed without them */
    size_t not_due;      /* answers that the group did not await, and ignores */
    size_t refused;      /* answers */
    size_t different;    /* repeated rows that differ from the first, which stays */
    size_t calls;        /* accepted answers that test a call of the group's */
    size_t contradicted; /* those against it; if nearly all are, check that the truths have not slipped by a row */
};

/* Reports on questions of a topic. Each member has one report on each. Late ones are only counted.
 *
 * `hypotheses`  all of the topic's, in any order
 * `loglik`      in nats: for each subject a row, in the order of `hypotheses`. Only differences matter, and -INFINITY is allowed */
int credimus_client_report(struct credimus_client *client, struct credimus_topic_batch *batch,
                           const char *const *hypotheses, uint32_t hypotheses_count, const double *loglik, int ack);

/* Tells the truth about sealed questions, through the member that is the topic's checker. If rows are refused, the others count all
 * the same, and the call gives CREDIMUS_E_REFUSED with the first of them.
 *
 * `truths`         a hypothesis for each subject, or NULL where it will never be known
 * `is_correction`  not 0: they may replace earlier answers */
int credimus_client_answer(struct credimus_client *client, struct credimus_topic_batch *batch,
                           const char *const *truths, int is_correction, int ack);

/* Votes on cases of a jury, for good. Late votes are only counted.
 *
 * `votes`  a hypothesis for each subject, or NULL to abstain
 * `odds`   in a calibrated jury, those of each vote, as from credimus_cast; otherwise NULL
 * `gaps`   in a jury with checkers, how sure each vote is, as from credimus_guess; or NULL */
int credimus_client_vote(struct credimus_client *client, struct credimus_topic_batch *batch, const char *const *votes,
                         const uint32_t *odds, const double *gaps, int ack);

/* A sealed question of a topic, or a calibrated jury's sealed case. */
struct credimus_result {
    size_t size;     /* set that of an array's first */
    uint64_t time_s; /* when it was sealed: seconds since the Unix epoch */
    uint32_t is_decided;
    uint32_t reason;  /* why a question is undecided, for credimus_track_reason_text; 0 in a jury */
    uint32_t odds;    /* that a jury's majority has reached; 0 for a question */
    uint32_t reports; /* or ballots */
    char
        position[CREDIMUS_POSITION_SIZE]; /* store it once you have acted, to go on from there later, at any member */
    char subject[CREDIMUS_SUBJECT_SIZE];
    char outcome[CREDIMUS_HYPOTHESIS_SIZE]; /* empty if it is undecided */
};

struct credimus_following {
    size_t size;
    const char *topic;
    char position
        [CREDIMUS_POSITION_SIZE]; /* empty: the start; "now": the member's word on the present. Each call moves it on */
    uint32_t one_in;              /* above 0, results with a weaker bound give CREDIMUS_E_UNEXPECTED */
    /* Each of these may be NULL, and is written only on success. */
    struct credimus_track *track; /* the topic's record, as the last result was sealed */
    uint8_t **certificate;        /* the table that proves the results, for credimus_client_free */
    size_t *certificate_size;
};

/* Gives the next results in the order of sealing, verified and without a gap, the undecided ones too. It returns as soon as there is one,
 * and waits for up to `wait_ms`, also while the member restarts; then the error is CREDIMUS_E_TIMEOUT, or CREDIMUS_E_UNREACHABLE if the
 * member is still down. With 0 it looks once.
 *
 * `count`  receives their number, from 1 to `capacity`; 0 on error */
int credimus_client_follow(struct credimus_client *client, struct credimus_following *following, uint32_t wait_ms,
                           struct credimus_result *results, size_t capacity, size_t *count);

/* The same for the answers that a topic's checkers have given, corrections included. An empty position is the oldest that the member
 * has, and "0" the very first. `one_in` is not read, and `track` gets zeros. */
int credimus_client_answers(struct credimus_client *client, struct credimus_following *following, uint32_t wait_ms,
                            struct credimus_answer *answers, size_t capacity, size_t *count);

/* Fetches and verifies the proof that the member at the place `author` has sent this report, and that the group has logged it. That
 * does not show that it counted: it may have come too late, or been retracted. credimus_trust_report reads the proof.
 *
 * `proof`  receives the file, for credimus_client_free; NULL on error */
int credimus_client_prove(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE], uint32_t author,
                          const char *observation, uint8_t **proof, size_t *proof_size);

/* Reads a GET route of the HTTP API that answers with JSON or other text, such as "/v1/status", but not the stream of events.
 * The answer is NOT verified.
 *
 * `path`  begins with a slash, is percent-encoded, and has at most 4,096 bytes
 * `text`  receives the answer with a NUL, for credimus_client_free; NULL on error */
int credimus_client_get(struct credimus_client *client, const char *path, char **text);

/* Frees a certificate, a proof or a text, which outlive their client. NULL is ignored. */
void credimus_client_free(void *memory);

#ifdef __cplusplus
}
#endif

#endif

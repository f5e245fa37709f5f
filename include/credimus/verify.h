/* libcredimus: verifies certificates and receipts offline.
 *
 * The genesis defines the members and the threshold, so get it from a source you trust. The certificate can come
 * from anyone. All functions are thread-safe and use no heap or I/O.
 *
 * They require only what you demand. To act on a certificate, call credimus_rely (credimus/rely.h), which has safe defaults. */
#ifndef CREDIMUS_VERIFY_H
#define CREDIMUS_VERIFY_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Maximum string sizes, including the NUL. */
#define CREDIMUS_TITLE_SIZE      513
#define CREDIMUS_HYPOTHESIS_SIZE 129
#define CREDIMUS_SUBJECT_SIZE    401
#define CREDIMUS_UNIT_SIZE       33
#define CREDIMUS_NUMBER_SIZE     25
#define CREDIMUS_NAME_SIZE       65
#define CREDIMUS_TOPIC_SIZE      33
#define CREDIMUS_SENTENCE_SIZE   128

/* Scratch memory that is enough for any certificate. */
#define CREDIMUS_SCRATCH_SIZE 1048576

#define CREDIMUS_HYPOTHESES_MAX 64
#define CREDIMUS_MEMBERS_MAX    256

/* The status of a question. */
#define CREDIMUS_OPEN      0 /* still collecting evidence */
#define CREDIMUS_DECIDED   1 /* for `outcome` */
#define CREDIMUS_UNDECIDED 2 /* closed without a decision */

/* The contents of a valid certificate. Strings are UTF-8 without control characters. */
struct credimus_verdict {
    uint8_t question[16];                   /* the id of the question */
    char title[CREDIMUS_TITLE_SIZE];        /* of the question */
    char outcome[CREDIMUS_HYPOTHESIS_SIZE]; /* the leading hypothesis, or the number without its unit */
    uint32_t status;                        /* CREDIMUS_OPEN, CREDIMUS_DECIDED or CREDIMUS_UNDECIDED */
    uint32_t is_verdict;                    /* 0: the state at `height`, which may have changed since */
    uint32_t flip_margin;                   /* the fewest liars who could change it; 0: no outcome */
    uint32_t signers;                       /* members who signed */
    uint32_t needed;                        /* signatures required */
    uint32_t members;                       /* size of the group */
    uint64_t height;                        /* of the block that the checkpoint covers */
    uint64_t time_us;                       /* of that block: microseconds since the Unix epoch */
};

/* The verdict together with the belief behind it. Texts that a question does not have are empty. */
struct credimus_belief {
    struct credimus_verdict verdict;
    int64_t log_odds[CREDIMUS_HYPOTHESES_MAX]; /* of each hypothesis against the leading one, in 1e-9 nat */
    uint32_t hypotheses_count;                 /* 0 when the answer is a number */
    uint32_t is_open;                          /* 1: the question still took evidence */
    char hypotheses[CREDIMUS_HYPOTHESES_MAX][CREDIMUS_HYPOTHESIS_SIZE];
    char subject[CREDIMUS_SUBJECT_SIZE];
    char unit[CREDIMUS_UNIT_SIZE];        /* of a number */
    char tolerance[CREDIMUS_NUMBER_SIZE]; /* of a number, as a decimal */
};

/* The results of credimus_judge, and the exit statuses of `credimus verify`. */
#define CREDIMUS_HOLDS      0 /* valid, and meets the policy */
#define CREDIMUS_INVALID    1 /* invalid: trust nothing in it */
#define CREDIMUS_MISUSE     2 /* not checked: the genesis, roster or policy is invalid, or the format too new */
#define CREDIMUS_UNEXPECTED 3 /* valid, but does not meet the policy */

/* Your requirements beyond the group's own rules. A zeroed policy requires nothing. */
struct credimus_policy {
    /* The hypothesis, or the number, that the question must be decided for; or NULL. */
    const char *expect;
    /* The minimum probability of the leading hypothesis, or NULL. A decimal from 0 to 1 with at most 18 places, such
     * as "0.9", which is compared exactly. */
    const char *min_probability;
    /* The flip_margin must be at least this. */
    uint32_t min_margin;
    /* The minimum share of members that signed, and under rules 1 also of their weight: above 2/3 and at most 1.
     * With 0/0, only the group's threshold applies. */
    uint32_t threshold_numerator;
    uint32_t threshold_denominator;
};

/* Checks a certificate against the genesis and the policy, and returns one of the four results above. `verdict` is
 * written only for CREDIMUS_HOLDS. A valid certificate for a family, a list or an absence gives
 * CREDIMUS_UNEXPECTED.
 *
 * `certificate`  the whole file
 * `genesis`      in canonical CBOR; see credimus_genesis_read
 * `policy`       may be NULL
 * `scratch`      certificate_size or CREDIMUS_SCRATCH_SIZE bytes, whichever is less; used only during the call
 * `step`         receives the condition that failed, as a static string; may be NULL */
int credimus_judge(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis, size_t genesis_size,
                   const struct credimus_policy *policy, void *scratch, size_t scratch_size,
                   struct credimus_verdict *verdict, const char **step);

/* Like credimus_judge with `expect` as the only requirement, but returns 0 or an error code. */
int credimus_verify(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis, size_t genesis_size,
                    const char *expect, void *scratch, size_t scratch_size, struct credimus_verdict *verdict,
                    const char **step);

/* What a certificate can prove. */
#define CREDIMUS_BELIEF  0 /* the group's belief about a question, or about a subject of a topic */
#define CREDIMUS_ABSENCE 1 /* a topic has no verdict and no dispute on a subject, and no entry covers it */
#define CREDIMUS_LIST    2 /* these are all of a topic's verdicts and disputes */
#define CREDIMUS_TABLE   3 /* these are all of a topic's sealed cases in a range; only for credimus_trust_judge */

/* A further result, which credimus_judge never gives: the certificate may be valid, but it takes a newer release or a
 * later roster to tell. */
#define CREDIMUS_NOT_CHECKED 4

/* What a certificate has to prove. A zeroed demand accepts any belief. */
struct credimus_demand {
    struct credimus_policy policy; /* of these, an absence or a list can meet only the threshold */
    const char *topic;             /* NULL: any or none for a belief or a table, and otherwise "threats" */
    /* NULL: any, which an absence does not allow. It is compared byte by byte, so spell it as the group does (see
     * `credimus lookup`): any other spelling is absent from every list. */
    const char *subject;
    const uint8_t *question; /* its id of 16 bytes, or NULL */
    uint64_t not_before_us;  /* the least as_of_us */
    uint32_t kind;           /* CREDIMUS_BELIEF and so on */
    uint32_t min_support;    /* above 0, only a decided question passes */
    /* The least `accuracy` of the claim, as a decimal from 0 to 1 with at most 6 places; or NULL. */
    const char *min_accuracy;
};

/* What decides a question besides its evidence. Amounts are in 1e-9 nat or, for a number, in its last decimal. */
struct credimus_terms {
    int64_t prior[CREDIMUS_HYPOTHESES_MAX];
    int64_t cap;
    int64_t decide_at;
    uint64_t window_us;
    uint64_t deadline_us;
    uint64_t lifetime_us;
    uint32_t rho_thousandths;
    uint32_t min_margin;
    uint32_t min_support;
    uint32_t min_contributors; /* 0: a quorum */
    /* A jury's measured accuracy: verdicts on known answers that the terms were not fitted to, and how many were right.
     * Under rules 6, a jury's verdict has only those for its own answer. */
    uint32_t track_verdicts;
    uint32_t track_right;
};

/* A position in a verified list. It points into the certificate, which must stay as it is. */
struct credimus_list {
    const uint8_t *rest;
    size_t size;
};

struct credimus_claim {
    /* An absence, a list or a table has only the hypotheses, the absent subject, and the verdict's fields from `signers` on. */
    struct credimus_belief belief;
    struct credimus_terms terms;
    struct credimus_list list; /* empty unless it is a list */
    const char *marking;       /* the topic's TLP level: "green", "amber", "amber+strict" or "red"; or NULL; static */
    uint64_t as_of_us;         /* the time up to which the claim is known to hold */
    uint32_t has_terms;        /* 0: the record is from before rules 5, and has neither terms nor support */
    uint32_t support;          /* the fewest members without whose reports the lead would not suffice */
    uint32_t is_disputed;      /* it would be listed without the members who object */
    /* In millionths, the one-sided 95 % lower bound (Clopper-Pearson) of the measured accuracy, or of a track record's verdicts for
     * this outcome. 0 without either, or without a verdict: the probabilities then take the members' word. */
    uint32_t accuracy;
    char topic[CREDIMUS_TOPIC_SIZE];
};

/* How far liars could have moved a number, as decimals without the unit. In a round of a series, it holds the value of the honest
 * members alone. An end is empty if it is unbounded, and both are if the claim has no number. */
struct credimus_range {
    uint32_t members; /* the liars that it allows for */
    char low[CREDIMUS_NUMBER_SIZE];
    char high[CREDIMUS_NUMBER_SIZE];
};

/* What one member's evidence adds up to. */
struct credimus_total {
    int64_t total;                 /* for the leader against the rival, after its weight, in 1e-9 nat */
    uint32_t member;               /* its place in the group, or its row in a table */
    uint32_t is_kept;              /* 0: it was left out, which is no accusation */
    char name[CREDIMUS_NAME_SIZE]; /* empty in a table, and if the place may have changed hands since */
};

/* If the `assumption` holds, which nobody has tested, at most 1 question in `one_in` gets a wrong verdict, even if `liars` of the `members` lie. */
struct credimus_promise {
    int64_t lead; /* of the leader, in 1e-9 nat; it may be below 0, and stops at 2^61 in size */
    /* Textbook Bayes, which one liar can set at will: each hypothesis against the likeliest, in 1e-9 nat, down to -2^61. Unless
     * the members are independent, it has their mean; credimus_textbook_sum (credimus/decide.h) gives their sum. */
    int64_t textbook[CREDIMUS_HYPOTHESES_MAX];
    const char *assumption; /* a sentence; static */
    uint32_t one_in;        /* at most a billion */
    uint32_t liars;
    uint32_t members; /* at the time of asking */
    uint32_t is_independent;
    uint32_t leader;                                    /* the index of a hypothesis */
    uint32_t rival;                                     /* the one against which the lead is least */
    uint32_t totals_count;                              /* the other members are silent, and rank as zeros */
    struct credimus_total totals[CREDIMUS_MEMBERS_MAX]; /* ascending */
    char text[CREDIMUS_SENTENCE_SIZE];                  /* that promise as a sentence, with its condition first */
};

/* Like credimus_judge, for every kind of claim, and also writes `promise` for CREDIMUS_HOLDS. Only questions in the modes median
 * and independent make one. For any other claim `members` is 0, and both sentences are empty.
 *
 * `roster`  NULL for the founders, or a trusted file from `credimus roster save`, so that keys retired before its epoch cannot
 *           forge a certificate. Earlier epochs then give CREDIMUS_INVALID, and another group's file CREDIMUS_MISUSE.
 * `demand`  may be NULL
 * `fault`   receives a static error message on failure; may be NULL */
int credimus_judge_promise(const uint8_t *certificate, size_t certificate_size, const uint8_t *genesis,
                           size_t genesis_size, const uint8_t *roster, size_t roster_size,
                           const struct credimus_demand *demand, void *scratch, size_t scratch_size,
                           struct credimus_claim *claim, struct credimus_promise *promise, const char **fault);

/* A subject is listed if its outcome is 0 and it is not disputed. */
struct credimus_entry {
    uint32_t outcome; /* the index of a hypothesis */
    uint32_t support; /* if it is disputed, without the objections */
    uint32_t is_disputed;
    char subject[CREDIMUS_SUBJECT_SIZE];
};

/* Returns 1 with the next verdict or dispute, in the order of the subjects' hashes, or 0 after the last. It shows neither what
 * an entry covers nor what is cut out of it; credimus_listing_next does. */
int credimus_list_next(struct credimus_list *list, struct credimus_entry *entry);

/* How a list stands to a subject. */
#define CREDIMUS_FREE     0 /* not blocked, even inside a cover */
#define CREDIMUS_LISTED   1
#define CREDIMUS_DISPUTED 2 /* it would be listed without the members who object */

/* What a certificate says about a topic's list. The counts are 0 unless it proves the whole list. */
struct credimus_listing {
    struct credimus_list list; /* at its first entry */
    uint64_t entries;
    uint64_t listed; /* decided for the first hypothesis */
    uint64_t disputed;
    uint64_t
        exceptions; /* entries without verdict or dispute, which free a subject or speak for the names below it */
    uint32_t has_covers; /* 1: the nearest entry above a subject decides about it; 0: each stands alone */
    /* The rest is 0 before rules 6. */
    uint32_t witnesses_wanted; /* how many members' reports an entry takes */
    uint32_t
        witnesses; /* at least so many members are behind anything in the list; or those behind the one subject */
    uint32_t withstands; /* this many liars can add nothing */
};

struct credimus_listing_entry {
    uint32_t state;      /* of the subject, and of all of a network: CREDIMUS_FREE and so on */
    uint32_t is_decided; /* for `outcome`; any but the first hypothesis is CREDIMUS_FREE */
    uint32_t outcome;
    uint32_t support;
    uint32_t witnesses; /* of an entry from before rules 6, its support: there are at least as many */
    uint32_t
        has_below; /* 1: the next three are about the names and URLs below this name; 0: an entry above decides */
    uint32_t below_state;
    uint32_t below_support;
    uint32_t below_witnesses;
    char subject[CREDIMUS_SUBJECT_SIZE];
};

/* Returns 1 with the next of all entries, or 0 after the last. `place` begins as a copy of `listing->list`. */
int credimus_listing_next(const struct credimus_listing *listing, struct credimus_list *place,
                          struct credimus_listing_entry *entry);

/* Returns CREDIMUS_LISTED if the list blocks the subject, itself or by a cover, and otherwise CREDIMUS_DISPUTED or
 * CREDIMUS_FREE. `listing` must be that of a whole list, and `subject` spelled as the group does.
 *
 * `entry`  receives the entry that decides, or zeros if there is none; may be NULL */
int credimus_listing_find(const struct credimus_listing *listing, const char *subject,
                          struct credimus_listing_entry *entry);

/* A buffer of this size holds the canonical form of any genesis. */
#define CREDIMUS_GENESIS_SIZE 26880

/* Converts a genesis.json, or the genesis in a group file, to at most `capacity` bytes of canonical CBOR. Returns 0 or
 * an error code. On error, the contents of `genesis` are undefined and `genesis_size` is untouched. */
int credimus_genesis_read(const char *json, size_t json_size, uint8_t *genesis, size_t capacity,
                          size_t *genesis_size);

/* Computes the chain id, to which the group's batches, votes, checkpoints and receipts are bound. Returns 0 or an error code. */
int credimus_chain(const uint8_t *genesis, size_t genesis_size, uint8_t chain[32]);

/* Checks a COSE Receipt (RFC 9942, docs/clients/formats.md), one member's statement that `entry` is in the group's log.
 * `member` receives the signer's place. Returns 0 or an error code. */
int credimus_receipt_verify(const uint8_t *receipt, size_t receipt_size, const uint8_t *entry, size_t entry_size,
                            const uint8_t *genesis, size_t genesis_size, uint32_t *member);

/* A handover, as served by GET /v1/handovers/EPOCH. */
struct credimus_handover {
    const uint8_t *data;
    size_t size;
};

/* The signer of a receipt, and the epochs in which the key was theirs according to the handovers given. */
struct credimus_signer {
    uint64_t first_epoch;
    uint64_t last_epoch;
    uint32_t member;
    /* 0: the key was retired, and a receipt does not prove that it was signed before that. */
    uint32_t is_current;
    char name[CREDIMUS_NAME_SIZE];
};

/* Like credimus_receipt_verify, but also accepts keys added after the genesis. `handovers` are those of epochs 0, 1,
 * 2 and so on. They can come from anyone, and must all be valid. Returns 0 or an error code. */
int credimus_receipt_signer(const uint8_t *receipt, size_t receipt_size, const uint8_t *entry, size_t entry_size,
                            const uint8_t *genesis, size_t genesis_size, const struct credimus_handover *handovers,
                            size_t handovers_count, struct credimus_signer *signer);

/* The keys of a past epoch can sign a second history. So keep the newest roster that you have verified, and compare what you are
 * shown with what you know. In the next two functions, a history is a certificate, a delta, or the "handovers" of a trust file.
 * `roster` is a roster file, or NULL for the founders. `scratch` has CREDIMUS_SCRATCH_SIZE bytes. Both return 0 or an error code. */
#define CREDIMUS_ROSTER_SIZE 40960
#define CREDIMUS_FORK_SIZE   163840

struct credimus_roster {
    uint64_t epoch;
    uint32_t members;
    uint32_t size; /* of the roster file; 0 for the founders, who have none */
    uint8_t file[CREDIMUS_ROSTER_SIZE];
};

/* Verifies the handovers after `roster`, and gives the roster to which they lead. */
int credimus_history_follow(const uint8_t *history, size_t history_size, const uint8_t *genesis, size_t genesis_size,
                            const uint8_t *roster, size_t roster_size, void *scratch, size_t scratch_size,
                            struct credimus_roster *newest);

/* Writes the proof, for `credimus proof verify`, that two histories fork in the epoch of `roster` or later. If they don't,
 * `proof_size` is 0. A `capacity` of ours_size + CREDIMUS_FORK_SIZE is always enough. */
int credimus_history_fork(const uint8_t *ours, size_t ours_size, const uint8_t *theirs, size_t theirs_size,
                          const uint8_t *genesis, size_t genesis_size, const uint8_t *roster, size_t roster_size,
                          void *scratch, size_t scratch_size, uint8_t *proof, size_t capacity, size_t *proof_size);

/* The functions above check all keys of the group in each call, which costs more than the certificate. A trust has them checked
 * once. It lives in credimus_trust_size() bytes of yours, aligned as by malloc, which may be copied but not stored. */
struct credimus_trust;
size_t credimus_trust_size(void);

/* `genesis` is from credimus_genesis_read, and `roster` a roster file or NULL for the founders. After an error, don't use the trust. */
int credimus_trust_open(const uint8_t *genesis, size_t genesis_size, const uint8_t *roster, size_t roster_size,
                        struct credimus_trust *trust);

/* Like credimus_history_follow. The trust then refuses earlier epochs. No other thread may use it meanwhile. */
int credimus_trust_follow(struct credimus_trust *trust, const uint8_t *history, size_t history_size, void *scratch,
                          size_t scratch_size, struct credimus_roster *newest);

/* A further result, of credimus_trust_judge only. credimus_history_fork writes the proof. */
#define CREDIMUS_TWO_HISTORIES 5

/* A zeroed inquiry accepts any belief. */
struct credimus_inquiry {
    struct credimus_demand demand;
    const uint8_t *history; /* the one that you know, from which the certificate must not fork; or NULL */
    size_t history_size;
    const char *after; /* the position at which a table must begin, such as the last one's `until`; or NULL */
    /* Above 0, only a verdict or a table with at least these odds passes, against all the liars that the signing group
     * tolerates; for a jury's cases, the smallest group from the trusted one on. A question that is shared by its subject must have no owner.
     * A topic of questions meets it by its track record, which holds if its checker answers truly. */
    uint32_t one_in;
    uint32_t
        allows_independent; /* not 0: those odds may rest on the claim that the members' evidence is independent */
};

/* A calibrated jury gives a wrong verdict in at most 1 case of `one_in`. Its cases have no probability, margin or support, so
 * those are 0 in the claim. For a table, `one_in` and `members` are the least of any case. */
struct credimus_jury {
    uint32_t one_in; /* 0: the claim is not a calibrated jury's */
    uint32_t is_by_class;
    uint32_t members; /* 0 until the case is sealed */
    uint32_t odds;    /* that a majority has reached; 0 for a table */
};

#define CREDIMUS_POSITION_SIZE 32

/* A table: all the cases that were sealed after one position, up to another. */
struct credimus_docket {
    struct credimus_list rows;
    uint64_t cases;
    uint64_t decided;
    char after[CREDIMUS_POSITION_SIZE];
    char until[CREDIMUS_POSITION_SIZE];
};

struct credimus_case {
    uint64_t time_s;  /* when it was sealed: seconds since the Unix epoch */
    int32_t outcome;  /* the index of a hypothesis; -1: undecided */
    uint32_t odds;    /* that a majority has reached */
    uint32_t ballots; /* with the abstentions */
    uint32_t members; /* at that time */
    uint32_t one_in;  /* likewise */
    char subject[CREDIMUS_SUBJECT_SIZE];
    uint8_t reason; /* in a topic of questions, which has no odds: why it is undecided (credimus/track.h) */
};

/* Returns 1 with a table's next case, or 0 after the last. */
int credimus_docket_next(struct credimus_list *rows, struct credimus_case *row);

/* All that a certificate proves. */
struct credimus_findings {
    struct credimus_claim claim;
    struct credimus_listing listing;
    struct credimus_range range;
    struct credimus_promise promise;
    struct credimus_jury jury;
    struct credimus_docket docket;
    uint64_t epoch; /* of its signers */
};

/* Like credimus_judge_promise, with all findings. With a history, `scratch` has CREDIMUS_SCRATCH_SIZE bytes. */
int credimus_trust_judge(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                         const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                         struct credimus_findings *findings, const char **fault);

/* A position among the ballots of a verified table. It points into the certificate. */
struct credimus_calls {
    uint64_t uncalled; /* the next so many rows have no certified ballots */
    struct credimus_list lines, jurors;
};

/* What a table says beyond its rows. The counts are of the whole jury, as the certificate was signed. */
struct credimus_account {
    struct credimus_calls calls; /* at its first row */
    uint64_t pending;            /* cases that have begun, and are still open */
    uint64_t lapsed;             /* those that have ended without a row */
    uint64_t sealed_later;       /* rows after the table's last */
    uint32_t is_counted;         /* 0: it does not say, and any number of cases may lack a row */
    uint32_t has_ballots;
};

/* Like credimus_trust_judge, and also writes `account` for CREDIMUS_HOLDS: zeros, unless it is a table. */
int credimus_trust_account(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                           const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                           struct credimus_findings *findings, struct credimus_account *account, const char **fault);

/* A member, as a case was sealed. */
struct credimus_juror {
    uint32_t member; /* its place */
    uint32_t has_ballot;
    int32_t vote; /* the index of a hypothesis; -1: none */
    uint32_t odds;
    uint32_t has_proof;            /* against it, so that its ballot did not count */
    char name[CREDIMUS_NAME_SIZE]; /* empty if it had voted and left */
};

/* Call it once for each row. Returns the number of its jurors, or 0 if its ballots are not certified. */
uint32_t credimus_calls_next(struct credimus_calls *calls, struct credimus_juror jurors[CREDIMUS_MEMBERS_MAX]);

/* Returns a sentence on what a group of one, two or three `members` withstands, to be shown with its verdicts; NULL for a
 * larger group. The string is static. */
const char *credimus_small_group(uint32_t members);

/* Returns the message for an error code. The string is static and never NULL. */
const char *credimus_verify_text(int reason);
/* Returns the name of an error code, such as "BELOW_THRESHOLD". Names are stable across versions, but codes are not.
 * The string is static and never NULL. */
const char *credimus_reason_name(int reason);
/* Returns the release of the library that is loaded, as MAJOR.MINOR.PATCH. The string is static and never NULL. */
const char *credimus_version(void);

#ifdef __cplusplus
}
#endif

#endif

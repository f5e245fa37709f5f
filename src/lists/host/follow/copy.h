/* A delta has no proof of its own: it is right if the list that results has the root and the count that a quorum signed. So a
 * follower keeps the whole list in a trie, its **copy**, in which a change costs a few dozen hashes.
 *
 * Invariants: it is exactly the list of a certificate that verified. Within a chain its height never falls, and keys of an epoch before the
 * newest that it knows no longer count. What is refused leaves the list as it was. */
#ifndef FOLLOW_COPY_H
#define FOLLOW_COPY_H

#include "crypto/trie.h"
#include "home/trust.h"
#include "verifier/verify.h"

/* What a follower believes without proof. All of it is borrowed. */
struct copy_trust {
    const struct genesis *genesis;
    const struct roster *pinned; /* NULL: the founders */
    struct slice topic;
};

/* What the certificate says. All zeros: there is no list yet. */
struct copy_facts {
    uint64_t height;
    uint64_t epoch;
    uint64_t as_of_us;
    uint64_t entries;
    enum marking marking;
    uint32_t witnesses;
    bool has_covers;
    struct hash chain;
};

enum copy_verdict {
    COPY_NEWER,
    COPY_NO_NEWER,
    COPY_MISFIT, /* a quorum signed its certificate, but its changes don't lead from this list to that one */
    COPY_REFUSED,
};

struct copy_outcome {
    enum copy_verdict verdict;
    uint64_t height;     /* that was signed; 0: unknown */
    const char *why;     /* of a misfit, a refusal or an outdated roster, in static storage */
    uint64_t too_old_us; /* the date of a first list that is refused for it; else 0 */
    /* The rest is for COPY_NEWER, and valid until the next call. */
    struct copy_facts before;
    bool is_anew;           /* the first list, or one with more changes than a delta holds: they are not named */
    bool is_second_history; /* for turns.c to set: the only member was behind the list before */
    const struct slice *subjects; /* whose entries came, changed or went */
    size_t subjects_count;
};

struct verified_copy;
struct verified_copy *copy_new(const struct copy_trust *trust);
void copy_free(struct verified_copy *copy);

/* Takes a list's certificate or a delta, from anybody. A first list must date from `not_before_us` or later; after that, any newer
 * list is better than the one that is held. */
struct copy_outcome copy_take(struct verified_copy *copy, struct slice file, uint64_t not_before_us);

/* Adds a history that is believed more than the list. STATUS_FORKED: the list was of another, and is dropped. STATUS_WRONG_CHAIN, or as
 * trust_learn. */
enum status copy_learn(struct verified_copy *copy, const struct hash *chain, const struct history *history) MUST_USE;
/* Why any certificate is refused for its history, or NULL. If it forks, the proof is kept; copy_take does the same. */
const char *copy_compare(struct verified_copy *copy, struct slice file);
/* That proof, or NULL. */
const char *copy_fork(const struct verified_copy *copy);
/* Replaces it by a copy of this one, which may be NULL. */
void copy_set_fork(struct verified_copy *copy, const char *proof);

/* The group has gone on under this genesis, which is copied. The list stays until copy_take gets a whole one of that chain, whatever
 * its height. From then on the old chain's are refused. */
void copy_await(struct verified_copy *copy, const struct genesis *genesis);
/* Stops waiting, and drops the old chain's list. */
void copy_move(struct verified_copy *copy);
/* The empty copy that is awaited, or NULL. */
const struct verified_copy *copy_heir(const struct verified_copy *copy);

const struct genesis *copy_genesis(const struct verified_copy *copy);
/* It can be ahead of the list. */
const struct trust *copy_known(const struct verified_copy *copy);
/* The newest that was verified. */
const struct roster *copy_roster(const struct verified_copy *copy);
const struct copy_facts *copy_facts(const struct verified_copy *copy);
/* Entries are borrowed until the list changes. */
bool copy_find(const struct verified_copy *copy, struct slice subject, struct list_entry *ret_entry);
typedef void copy_visit(void *context, const struct list_entry *entry);
void copy_each(const struct verified_copy *copy, copy_visit *visit, void *context);

/* These write files that hold nothing unverified, for the caller to free. There must be a list. */
char *copy_certificate(struct verified_copy *copy, size_t *ret_bytes);
/* From an earlier list to this one. At most DELTA_CHANGES_MAX subjects, in any order; they may repeat. */
char *copy_delta(struct verified_copy *copy, const struct copy_facts *since, const struct slice *subjects,
                 size_t count, size_t *ret_bytes);

#endif

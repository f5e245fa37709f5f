/* A genesis names only the founders, who can sign a second history for ever (wire/history.h). So a consumer is handed the handovers
 * too, and adds each one that it verifies. That is its **trust**: the history that it knows, and the newest roster.
 *
 * Invariants: all of it is verified, and it never goes back. */
#ifndef HOME_TRUST_H
#define HOME_TRUST_H

#include "home/config.h"
#include "wire/history.h"

/* A history file, or a proof. */
#define TRUST_FILE_BYTES_MAX (HANDOVER_FILE_BYTES_MAX + HISTORY_FORK_BYTES)
#define TRUST_REMEDY         "get a trust file from a member that you trust (credimus roster save --with-genesis)"

struct trust {
    struct hash chain;
    struct roster first; /* believed without proof */
    struct roster newest;
    struct history history; /* from the one to the other; its texts are owned */
    uint64_t height;        /* of its note; 0: there is none */
};

void trust_init(struct trust *trust, const struct hash *chain, const struct roster *first);
void trust_copy(const struct trust *trust, struct trust *ret_copy);
/* All zeros are ignored. */
void trust_free(struct trust *trust);

/* Adds what is new in a history that the caller has verified from the newest roster on. It ends in this roster and height. */
void trust_advance(struct trust *trust, const struct history *history, const struct roster *roster, uint64_t height);
/* Verifies it first; as history_follow. A note that the newest members have not signed is left out. Look for a fork before. */
enum status trust_learn(struct trust *trust, const struct history *history) MUST_USE;
/* The proof that this history forks from the known one, as a text for the caller to free; or NULL. */
char *trust_fork(const struct trust *trust, const struct history *history);
/* The epoch in which the histories of such a proof part. */
uint64_t trust_fork_epoch(struct slice proof);

/* The history file, as a text for the caller to free. */
char *trust_spell(const struct trust *trust);
/* Finds the history in such a file. STATUS_WRONG_CHAIN, STATUS_BAD_FORMAT. */
enum status trust_recall(const struct trust *trust, struct slice file, struct history *ret_history) MUST_USE;

/* Reads a genesis, a group file or a trust file, and verifies its handovers. As genesis_load and handover_file_follow. */
enum status trust_file_load(const char *path, struct genesis *ret_genesis, struct trust *ret_trust,
                            bool *ret_is_trust_file, struct config_detail *ret_detail) MUST_USE;
/* A trust file is a group file without addresses, so earlier releases find the genesis in it. The caller frees the text. */
char *trust_file_spell(const struct genesis *genesis, struct slice handovers);

#endif

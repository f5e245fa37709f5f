/* The rule set belongs to everyone: at any moment another program may change our sets, our rules or our table. The kernel sends a
 * **notice** of each change, and numbers the transactions: the rule set's **generation**. A batch is valid only for the generation
 * up to which all notices have been read. Where some were lost, a survey (enforce/nft_survey.h) takes their place.
 *
 * Functions return 0, an errno, or an answer of enforce/firewall_order.h. After a failure only nft_sets_reset helps. */
#ifndef ENFORCE_NFT_SETS_H
#define ENFORCE_NFT_SETS_H

#include "enforce/nft_batch.h"

/* It points into itself, so it must not be copied. */
struct nft_sets {
    /* Set by the caller. */
    struct nft_names names;
    bool owns_table;          /* otherwise it touches nothing but the sets */
    struct nft_policy policy; /* only its spares */

    int socket;
    int notices;      /* a socket; when it is readable, nft_sets_check is due */
    uint32_t port_id; /* by which notices name `socket` */
    struct nft_batch batch;
    size_t batch_bytes_max;
    uint32_t generation;                  /* at which all was well; 0: none */
    uint64_t fingerprints[NFT_SETS];      /* of the pieces in the kernel */
    uint64_t next_fingerprints[NFT_SETS]; /* after the batch */
    uint64_t table_fingerprint;
    unsigned rules_count;
    uint64_t counted_packets; /* by the present rules, when they were last read */
    uint64_t dropped_packets; /* by all rules that this process has made */
    bool is_resetting;        /* the batch begins by emptying everything */
    bool has_reset_failed;
    bool has_pieces; /* in the batch */
};

/* Lasts as long as the process. */
int nft_sets_open(struct nft_sets *sets);
/* The next changes begin with empty sets, in one step if a batch can hold them. An own table is made anew in that step, and in
 * another's the missing sets are made at once. */
int nft_sets_reset(struct nft_sets *sets);
/* May commit earlier changes. */
int nft_sets_change(struct nft_sets *sets, const struct prefix *piece, bool adds);
int nft_sets_commit(struct nft_sets *sets);
/* Whether all is as we left it. Takes microseconds unless notices were lost. */
int nft_sets_check(struct nft_sets *sets);
/* Takes the place of nft_sets_check after a failure. */
void nft_sets_skip_notices(struct nft_sets *sets);
/* Brings `dropped_packets` up to date. */
void nft_sets_count(struct nft_sets *sets);

#endif

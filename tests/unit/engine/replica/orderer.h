/* A stand-in for an external engine over a cluster: it makes the calls of replica/external.h in CometBFT's order, keeps the
 * blocks, and makes one only when a member has offered a transaction or the last block changed the state. */
#ifndef TEST_REPLICA_ORDERER_H
#define TEST_REPLICA_ORDERER_H

#include "cluster.h"
#include "replica/external.h"

enum { ORDERED_BYTES_MAX = 128 * 1024, ORDERED_COUNT_MAX = 512, ORDERER_HEIGHTS_MAX = 1024 };

struct ordered_block {
    uint32_t count;
    size_t ends[ORDERED_COUNT_MAX + 1]; /* transaction i is from ends[i] to ends[i + 1] */
    uint8_t bytes[ORDERED_BYTES_MAX];
    struct offence_report report;
};

struct orderer {
    struct test_cluster *cluster;
    uint64_t height;
    uint32_t proposer;
    uint32_t count_max; /* transactions in a proposal */
    bool is_awake;
    struct ordered_block blocks[ORDERER_HEIGHTS_MAX]; /* by height */
};

struct orderer *orderer_new(uint32_t members, uint32_t vacant);
void orderer_free(struct orderer *orderer);

/* Empties the block of the next height. */
struct ordered_block *orderer_draft(struct orderer *orderer);
/* Appends a transaction to that block, and returns it. */
struct slice orderer_add(struct orderer *orderer, const struct frame *frame);
enum status orderer_judge(struct orderer *orderer, uint32_t member);
/* FinalizeBlock at one member, of the block that is kept for `height`. */
enum status orderer_present(struct orderer *orderer, uint32_t member, uint64_t height);
/* Everybody who is up accepts the next block, exchanges extensions and executes it, with one root. */
void orderer_decide(struct orderer *orderer);
/* The same for the proposal of `member`. */
void orderer_round(struct orderer *orderer, uint32_t member);
/* Lets time pass, with rounds as they are needed. */
void orderer_run(struct orderer *orderer, uint64_t us);
/* Starts a member and replays to it from its newest block on. */
void orderer_restart(struct orderer *orderer, uint32_t member, enum replica_memory memory);

#endif

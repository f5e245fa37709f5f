/* What a CometBFT 0.38 node asks of its application (ABCI 2.0; spec/abci/abci++_methods.md), reduced to the fields in use.
 *
 * Other fields are skipped. A request that decodes is well-formed down to the last element of its lists. All slices are borrowed from the
 * decoded bytes, and texts are neither terminated nor known to be printable. */
#ifndef ABCI_REQUEST_H
#define ABCI_REQUEST_H

#include "base/bytes.h"

/* A validator's address is the start of the SHA-256 of its public key. */
enum { ABCI_ADDRESS_BYTES = 20 };

/* The values are the field numbers in a request. */
enum abci_method {
    ABCI_ECHO = 1,
    ABCI_FLUSH = 2,
    ABCI_INFO = 3,
    ABCI_INIT_CHAIN = 5,
    ABCI_QUERY = 6,
    ABCI_CHECK_TX = 8,
    ABCI_COMMIT = 11,
    ABCI_LIST_SNAPSHOTS = 12,
    ABCI_OFFER_SNAPSHOT = 13,
    ABCI_LOAD_SNAPSHOT_CHUNK = 14,
    ABCI_APPLY_SNAPSHOT_CHUNK = 15,
    ABCI_PREPARE_PROPOSAL = 16,
    ABCI_PROCESS_PROPOSAL = 17,
    ABCI_EXTEND_VOTE = 18,
    ABCI_VERIFY_VOTE_EXTENSION = 19,
    ABCI_FINALIZE_BLOCK = 20,
    ABCI_METHOD_END,
};

/* A repeated field. Copy it, then take elements off the copy with the abci_next_ function of its kind. */
struct abci_list {
    size_t count; /* elements left */
    struct reader rest;
    uint32_t number;
};

struct abci_validator {
    struct slice key; /* Ed25519; empty for a key of another type */
    uint64_t power;   /* in an update, 0 removes the validator */
};

struct abci_vote {
    struct slice address;
    struct slice extension;
};

enum { ABCI_DUPLICATE_VOTE = 1, ABCI_LIGHT_CLIENT_ATTACK = 2 };

struct abci_misbehaviour {
    uint64_t kind;
    struct slice address;
    uint64_t height;
};

struct abci_snapshot {
    uint64_t height;
    uint64_t format;
    uint64_t chunk_count;
    struct slice hash;
    struct slice metadata;
};

struct abci_block {
    uint64_t height;
    struct slice proposer; /* its address */
    struct abci_list txs;
    struct abci_list misbehaviours;
    /* Only in ABCI_PREPARE_PROPOSAL, which has only the height besides; it counts each transaction with its protobuf
     * tag and length. */
    uint64_t tx_bytes_max;
};

struct abci_request {
    enum abci_method method;
    union {
        struct slice echo;
        struct {
            struct slice version; /* of CometBFT */
            struct slice abci_version;
        } info;
        struct {
            struct slice chain_id;
            struct abci_list validators;
            uint64_t initial_height;
            uint64_t block_bytes_max;        /* UINT64_MAX: no limit but CometBFT's own */
            uint64_t vote_extensions_height; /* 0: never */
        } init_chain;
        struct {
            struct slice path;
        } query;
        struct {
            struct slice tx;
            uint64_t recheck; /* not 0 if it is in the mempool already */
        } check_tx;
        /* ABCI_PREPARE_PROPOSAL, ABCI_PROCESS_PROPOSAL, ABCI_FINALIZE_BLOCK */
        struct abci_block block;
        struct abci_vote verify_vote;
        struct abci_snapshot offer_snapshot;
        struct {
            uint64_t height;
            uint64_t format;
            uint64_t index;
        } load_chunk;
        struct {
            uint64_t index;
            struct slice chunk;
        } apply_chunk;
    };
};

/* `bytes` is one request without its length prefix. STATUS_VERSION for a method that ABCI 2.0 does not have, STATUS_BAD_TYPE for a field
 * of the wrong wire type, STATUS_DUPLICATE for one that is given twice, or a status of protobuf_read_field. */
enum status abci_request_decode(struct slice bytes, struct abci_request *ret_request) MUST_USE;

/* Each returns false at the end of the list. */
bool abci_next_tx(struct abci_list *txs, struct slice *ret_tx);
bool abci_next_validator(struct abci_list *validators, struct abci_validator *ret_validator);
bool abci_next_misbehaviour(struct abci_list *misbehaviours, struct abci_misbehaviour *ret_misbehaviour);

#endif

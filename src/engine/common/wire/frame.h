/* Frames: the messages between members, each one deterministic CBOR array [type, ...] of at most FRAME_BYTES_MAX
 * bytes. TLS identifies the sender; what must convince a third party is signed inside.
 *
 *     1  hello        [1, chain, member, height]
 *     2  batch        [2, header, body, [[index, content] ...]]
 *     3  ack          [3, [[member, seq, hash] ...]]       cumulative, each with all its ancestors and deps
 *     4  heartbeat    [4, view, height, certified height]
 *     5  proposal     [5, block, the leader's notarize signature, certificate of the parent or null,
 *                      [nullification ...]]
 *     6  vote         [6, vote]
 *     7  certificate  [7, vote certificate]
 *     8  attestation  [8, height, size, root, epoch, threshold numerator, denominator, signature]
 *     9  fetch batch  [9, member, seq, hash]               answered by 2
 *     10 fetch block  [10, hash]                           answered by 11
 *     11 block        [11, block]
 *     12 fetch range  [12, height]                         answered by 13, or by 7 and 11s (docs/trust/protocol.md 9)
 *     13 range        [13, [block ...], finalization of the last]
 *                                                          final blocks, heights ascending without gaps
 *     14 fetch views  [14, from view, to view]             answered by 7s
 *     15 recover      [15, nonce]                          amnesia (docs/trust/protocol.md 2)
 *     16 recovered    [16, nonce, tip of the asker's lane, epoch, view, signed view]
 *     17 proof        [17, proof]                          misbehaviour, for the next leader to include
 *     18 fetch handover [18, epoch]                        answered by 19, or by 8
 *     19 handover     [19, handover]                       of an epoch that has ended
 *     20 renewal      [20, renewal]                        a lane restart, for the next leader to include
 *     21 wait         [21, view]                           its sender votes again from this view on
 *     22 missed       [22, [member ...]]                   the sender can't hear these members, so another may
 *                                                          relay their messages
 *     23 fetch snapshot [23, height, index]                answered by 24
 *     24 snapshot     [24, height, index, bytes]           consecutive chunks from this index, if any. For height
 *                                                          0: the certificate of a state that names the newest snapshot
 *     25 fetch leaf   [25, index]                          answered by 26
 *     26 leaf         [26, index, leaf of the log]
 *     27 fetch piece  [27, end, top]                       answered by 28
 *     28 piece        [28, end, piece of the log]          empty if the sender lacks it (wire/log_piece.h)
 *     29 ready        [29, readiness]                      from a newcomer to a small group (wire/readiness.h)
 *     30 presence     [30, presence]                       between two machines with one key (wire/presence.h)
 *
 * Those from 20 on are sent only to members that support rules 2, and from 27 on, rules 5. Number 0 is taken by
 * wire/notice.h.
 */
#ifndef WIRE_FRAME_H
#define WIRE_FRAME_H

#include "quorum/tally.h"
#include "wire/block.h"
#include "wire/certificate.h"
#include "wire/checkpoint.h"
#include "wire/log_piece.h"
#include "wire/presence.h"
#include "wire/readiness.h"
#include "wire/vote.h"

enum frame_type {
    FRAME_HELLO = 1,
    FRAME_BATCH,
    FRAME_ACK,
    FRAME_HEARTBEAT,
    FRAME_PROPOSAL,
    FRAME_VOTE,
    FRAME_CERTIFICATE,
    FRAME_ATTESTATION,
    FRAME_FETCH_BATCH,
    FRAME_FETCH_BLOCK,
    FRAME_BLOCK,
    FRAME_FETCH_RANGE,
    FRAME_RANGE,
    FRAME_FETCH_VIEWS,
    FRAME_RECOVER,
    FRAME_RECOVERED,
    FRAME_PROOF,
    FRAME_FETCH_HANDOVER,
    FRAME_HANDOVER,
    FRAME_RENEWAL,
    FRAME_WAIT,
    FRAME_MISSED,
    FRAME_FETCH_SNAPSHOT,
    FRAME_SNAPSHOT,
    FRAME_FETCH_LEAF,
    FRAME_LEAF,
    FRAME_FETCH_PIECE,
    FRAME_PIECE,
    FRAME_READY,
    FRAME_PRESENCE,
    FRAME_TYPE_COUNT,
};

/* As in the list above. */
const char *frame_name(enum frame_type type);
/* Reads only the type of a frame written by frame_put. */
enum frame_type frame_type_of(struct slice frame);
/* Whether the frame queues behind batches and blocks on a slow link. Other frames overtake them. */
bool frame_is_bulky(enum frame_type type);

/* Contents travel beside a batch: `index` of the tell item, its content. Iterate with frame_contents_next. */
struct frame_contents {
    struct reader reader;
    uint32_t left;
    uint32_t least_index; /* of the next one: indexes ascend */
};

enum { RANGE_BLOCKS_MAX = 64 };
/* Snapshot chunks per frame: few enough not to hold up other replies. */
enum { SNAPSHOT_FRAME_CHUNKS = 32 };
_Static_assert(SNAPSHOT_FRAME_CHUNKS *SNAPSHOT_CHUNK_BYTES >= CERTIFICATE_BYTES_MAX, "a certificate fits as well");

struct frame {
    enum frame_type type;
    union {
        struct {
            struct hash chain;
            uint32_t member;
            uint64_t height;
        } hello;
        struct {
            struct slice header;
            struct slice body;
            struct slice contents; /* the encoded array, open with frame_contents_open; may be empty in frame_put */
        } batch;
        struct {
            uint32_t count;
            struct tip tips[MEMBERS_MAX]; /* members ascending */
        } ack;
        struct {
            uint64_t view;
            uint64_t height;
            uint64_t certified;
        } heartbeat;
        struct {
            struct slice block;
            uint8_t signature[SIGNATURE_BYTES];
            struct slice parent; /* encoded vote certificate; empty when the parent is the block before the first */
            uint32_t nullifications_count;
            struct slice nullifications[PROPOSAL_NULLIFICATIONS_MAX];
        } proposal;
        struct vote vote;
        struct slice certificate; /* encoded; read with vote_certificate_take */
        struct {
            struct checkpoint checkpoint;
            uint8_t signature[SIGNATURE_BYTES];
        } attestation;
        struct tip fetch_batch;
        struct hash fetch_block;
        struct slice block;
        uint64_t fetch_range;
        struct {
            uint32_t count; /* 1 .. RANGE_BLOCKS_MAX */
            struct slice blocks[RANGE_BLOCKS_MAX];
            struct slice finalization;
        } range;
        struct {
            uint64_t from;
            uint64_t to;
        } fetch_views;
        struct {
            uint64_t nonce;
        } recover;
        struct {
            uint64_t nonce;
            struct tip tip;
            uint64_t epoch; /* the sender's; applies to both views */
            uint64_t view;  /* the sender's; 0: it has amnesia too, which only a small group says */
            /* The last view that the sender may have signed in: above `view` after amnesia. 0: its lane is closed,
             * which only a small group says. */
            uint64_t signed_view;
        } recovered;
        struct slice proof;
        uint64_t fetch_handover;
        struct slice handover; /* encoded; read with handover_read */
        struct renewal renewal;
        uint64_t wait;
        struct readiness ready;
        struct presence presence;
        struct member_set missed;
        struct {
            uint64_t height;
            uint64_t index;
        } fetch_snapshot;
        struct {
            uint64_t height;
            uint64_t index;
            struct slice bytes;
        } snapshot;
        uint64_t fetch_leaf;
        struct {
            uint64_t index;
            struct slice bytes; /* 1 .. LEAF_BYTES_MAX */
        } leaf;
        struct log_gap fetch_piece; /* valid */
        struct {
            uint64_t end;
            struct slice bytes;
        } piece;
    };
};

void frame_put(struct writer *writer, const struct frame *frame);
/* Strict; slices borrow from `bytes`. Nested encodings (header, block, certificates, proofs) are left as byte strings
 * for their own readers. `ret_frame` is undefined on failure: it is too large to copy for every frame. */
enum status frame_read(struct slice bytes, struct frame *ret_frame) MUST_USE;
/* The same for a presence alone. Any other frame is refused at its first bytes. */
enum status frame_read_presence(struct slice bytes, struct presence *ret_presence) MUST_USE;

enum status frame_contents_open(struct slice contents, struct frame_contents *ret_contents) MUST_USE;
/* STATUS_NOT_FOUND at the end, STATUS_TRAILING_BYTES when bytes are left there; indexes ascend strictly, contents are
 * at most CONTENT_BYTES_MAX. */
enum status frame_contents_next(struct frame_contents *contents, uint32_t *ret_index,
                                struct slice *ret_content) MUST_USE;
/* Checks that each content matches the hash in its tell, among the `count` items of `body`. Contents may be missing,
 * because they can be erased. */
enum status frame_contents_check(struct slice contents, struct slice body, uint32_t count) MUST_USE;
/* Writes the array that frame.batch.contents holds: first the count, then each pair. */
void frame_contents_put(struct writer *writer, uint32_t count);
void frame_content_put(struct writer *writer, uint32_t index, struct slice content);

#endif

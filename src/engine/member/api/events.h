/* Events: what happens at this member, as server-sent events (the HTML standard, "Server-sent events"), in a ring that
 * every stream reads at its own pace. The oldest are overwritten, whoever reads.
 *
 *     posterior     {"question", "height", "probabilities", "margin"}           a question changed
 *     verdict       {"question", "height", "hypothesis", "margin"}              it closed; null: undecided
 *     certificate   {"height", "threshold", "signers", "provisional"}           provisional: newer heights wait still
 *     partition     {"level", "unreachable", "threshold"}
 *     misbehaviour  {"member", "kind", "proof"}                                 GET /v1/proofs/PROOF
 *     suspicion     {"member", "reputation", "suspicion", "detector"}           either number changed
 *     lane          {"member", "seq"}                                           the lane is executed up to there
 *     epoch         {"epoch", "height", "members", "threshold"}                 another one began, with other members
 *
 * Ids are "<boot>-<n>", n from 1 without gaps in one run of the member. Invariant: what is published is durable. */
#ifndef API_EVENTS_H
#define API_EVENTS_H

#include "replica/replica.h"
#include "text/text.h"

enum event_type {
    TYPE_POSTERIOR,
    TYPE_VERDICT,
    TYPE_CERTIFICATE,
    TYPE_PARTITION,
    TYPE_MISBEHAVIOUR,
    TYPE_SUSPICION,
    TYPE_LANE,
    TYPE_EPOCH,
    EVENT_TYPES
};
#define EVENT_TYPES_ALL ((UINT32_C(1) << EVENT_TYPES) - 1)

/* Minutes' worth for a busy group; 1 MiB of typical events. */
enum { EVENTS_KEPT = 4096, EVENTS_BOOT_BYTES = 17 };

struct api_event {
    enum event_type type;
    struct question_id question; /* of the first two types */
    struct text text;            /* the whole of what a stream gets */
    bool is_record;              /* until events_at has seen it, the text holds the belief as a record */
};

struct events {
    char boot[EVENTS_BOOT_BYTES];
    uint64_t appended;  /* number of the newest; 0: none yet */
    uint64_t published; /* up to this one they may be told */
    struct api_event ring[EVENTS_KEPT];
    /* As it was told last. */
    struct {
        uint32_t reputation;
        uint32_t suspicion;
        uint64_t seq;
    } seen[MEMBERS_MAX];
};

/* `wall_us` identifies this run. The current state is the baseline for changes. */
void events_init(struct events *events, struct replica *replica, uint64_t wall_us);
/* Adds an event to the ring, to be published later. */
void events_take(struct events *events, struct replica *replica, const struct replica_event *event);
/* Call when all added events are durable. True if any are new. */
bool events_publish(struct events *events);
void events_free(struct events *events);

/* The oldest that is kept; appended + 1 when there is none. */
uint64_t events_oldest(const struct events *events);
/* oldest <= number <= appended. */
const struct api_event *events_at(struct events *events, uint64_t number);

/* Parses "posterior,verdict" as a set. STATUS_BAD_VALUE for an unknown type. */
enum status events_read_types(const char *text, uint32_t *ret_types) MUST_USE;
/* The number in an event id. STATUS_NOT_FOUND if the id is malformed or from another run. */
enum status events_read_id(const struct events *events, const char *text, uint64_t *ret_number) MUST_USE;

#endif

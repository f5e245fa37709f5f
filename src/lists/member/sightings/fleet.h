/* A ban must last through crashes, lost ledgers and a halted group, and reach the owner's other hosts at once. The **fleet** is
 * the member's side of that: it takes its hosts' sightings, keeps their own lists, and makes the member's reports agree with the
 * record (docs/use/report.md). It has no HTTP and no event loop, so the daemon and the simulator run the same code.
 *
 * Invariant: a host's answer depends on its lines, the member's allow list, its lifts and the room that it has left, and never
 * on the group's list or on what others have reported. Only a token that may read the own list learns more from an unban. */
#ifndef SIGHTINGS_FLEET_H
#define SIGHTINGS_FLEET_H

#include "api/finding.h"
#include "home/clock_guard.h"
#include "publish/filter.h"
#include "publish/sighting.h"
#include "replica/replica.h"
#include "sightings/benefit.h"
#include "sightings/own_allowlist.h"
#include "sightings/own_lists.h"
#include "sightings/own_memory.h"
#include "sightings/own_objections.h"
#include "sightings/sightings.h"
#include "text/refusal.h"

/* The strength of the report for the hosts is that of an entry in an imported list: 4 to 1. */
#define HOSTS_QUANTA INT64_C(1386294361)

enum {
    /* The longest time between two calls of fleet_work. */
    HOSTS_TICK_MS = 1000,
    HOSTS_REFUSALS_NAMED = 100,
    /* A host that was refused for its bounds is named for so long. */
    HOSTS_OVERSTEP_NAMED_S = 3600,
};

/* The fleet's interface to its member. */
struct fleet_ports {
    void *context;
    uint32_t self;
    struct replica *(*replica)(void *context);
    struct replica_time (*now)(void *context);
    /* Whether the member accepts writes, and knows that its state is current. */
    bool (*may_submit)(void *context);
    /* Puts a valid item into the member's lane, as any other write. `ret_seq` is its batch. */
    enum status (*submit)(void *context, struct replica_time now, const struct hashed_item *item, uint64_t *ret_seq);
    /* So many items were put there in this turn, which the member has to flush and commit. */
    void (*submitted)(void *context, uint64_t count);
};

struct fleet {
    struct fleet_ports ports;
    struct sightings *record; /* borrowed */
    char *directory;          /* NULL: the member has none */
    struct own_allowlist allowed;
    bool is_unusable; /* the record could not be used at the last fleet_work */
    struct own_lists own;
    struct own_objections objections;
    struct own_memory memory;
    struct benefit benefit;
    struct filter filter;
    uint64_t swept_ms;      /* monotonic */
    uint64_t awaited_seq;   /* the last batch of this member's lane that may hold a correction */
    bool awaits_moved;      /* one of them is from an old batch, so the state can settle nothing yet */
    uint64_t paid_until_ms; /* monotonic; for the limit on batches */
};

/* One request of a host. */
struct fleet_report {
    const char *host; /* its token's name */
    const struct record_topic *topic;
    uint64_t for_s;
    uint8_t ipv6_bits;
    struct slice lines;
    bool is_auto; /* by the ladder, and no longer than `for_s` */
    bool has_jails;
    struct token_bounds bounds;
    int64_t ahead_us; /* as in struct sighting_terms */
};

struct fleet_receipt {
    uint64_t for_s; /* as granted */
    uint64_t fates[SIGHTING_FATES];
    uint64_t refused;
    struct fleet_refusal {
        uint64_t line;
        enum sighting_fate fate;
    } refusals[HOSTS_REFUSALS_NAMED]; /* the first ones */
};

/* One request to lift bans. Its lines are those of sightings, and a time says when the owner asked for it. */
struct fleet_unbans {
    const char *host; /* its token's name */
    const struct record_topic *topic;
    struct slice lines;
    bool is_total;    /* it lifts the bans of all hosts, and is told what else there is */
    bool is_limited;  /* in its rate */
    int64_t ahead_us; /* as in struct sighting_terms */
};

/* Why the owner's hosts go on dropping a subject. */
enum unban_rest {
    UNBAN_FREE,
    UNBAN_BAN,    /* a network around it is banned, or it was banned again since */
    UNBAN_SOURCE, /* the member reports it otherwise: by an import, a feed or by hand */
    UNBAN_GROUP,  /* the group lists it without this member */
    UNBAN_OWN,    /* the group lists it thanks to this member, until it has taken the retraction */
};

/* Of one line. Valid during the visit. */
struct fleet_unbanned {
    uint64_t line;
    const struct subject *subject;
    const struct subject *lifted; /* the widest whose ban has ended; NULL: there was none */
    enum unban_rest rest;
    struct slice rest_subject;
    bool stands_still; /* the group's list does, so only the lift can free it from that */
};
typedef void fleet_unban_visit(void *context, const struct fleet_unbanned *unbanned);

/* The replica is restored. The record outlives the fleet. `directory` has the allow list; NULL: nothing is allowed. */
void fleet_open(struct fleet *fleet, const struct fleet_ports *ports, struct sightings *record,
                const char *directory);
/* Also for a fleet that is still zeroed. */
void fleet_close(struct fleet *fleet);

/* Whether the record can be used. If not, the log says why. */
bool fleet_load(struct fleet *fleet);
/* Writes the lines to the record. The receipt may be sent once sightings_commit has succeeded, or if the record is not dirty.
 * STATUS_UNAVAILABLE if the record can't be used; else STATUS_TOO_LARGE or STATUS_TOO_OFTEN, with a refusal. */
enum status fleet_take(struct fleet *fleet, const struct fleet_report *report, struct fleet_receipt *ret_receipt,
                       struct refusal *ret_refusal) MUST_USE;
/* unbans.c. Visits each line that is not refused. Durable, and failing, as fleet_take is. */
enum status fleet_unban(struct fleet *fleet, const struct fleet_unbans *unbans, fleet_unban_visit *visit,
                        void *context, struct fleet_receipt *ret_receipt, struct refusal *ret_refusal) MUST_USE;
/* A retraction of the hosts' report would not end their ban, so it is refused while they have one: STATUS_CONFLICT. That of an
 * objection is own_objections_retract. */
enum status fleet_hear_retraction(struct fleet *fleet, const struct item *item, struct refusal *ret_refusal) MUST_USE;
/* The host that was last refused for its bounds, unless that is long ago; else NULL. `ret_count` counts all such hosts. */
const struct sighting_host *fleet_find_overstep(const struct fleet *fleet, uint32_t *ret_count);
bool fleet_has_overstepped(const struct fleet *fleet, const struct sighting_host *host);
/* Of the room for sightings. */
struct fleet_fullness {
    const char *host; /* NULL: all of them together */
    uint64_t percent;
};
struct fleet_fullness fleet_find_fullest(const struct fleet *fleet);
/* Ends all that the host has said, and returns how many sightings those were. The record is loaded. */
uint64_t fleet_take_back(struct fleet *fleet, const char *host);

/* The member's time has moved. What it has dated by the old one keeps its age. */
void fleet_redate(struct fleet *fleet, const struct clock_move *move);

/* Every event of the replica goes through here. */
void fleet_on_event(struct fleet *fleet, const struct replica_event *event);
/* Whether fleet_work should follow this commit of the ledger at once. */
bool fleet_is_due(const struct fleet *fleet);
/* Does a portion of the background work, and returns within how many milliseconds to call again. The record is committed first,
 * so that neither the group nor a host hears of a sighting that a crash could lose. */
uint64_t fleet_work(struct fleet *fleet);

/* For this room. */
struct replica *fleet_replica(const struct fleet *fleet);
const struct machine *fleet_machine(const struct fleet *fleet);
struct replica_time fleet_now(const struct fleet *fleet);
/* NULL if the record can't be used. */
const struct allowlist *fleet_allowed(struct fleet *fleet);
/* Charges a request to the host's rate. STATUS_TOO_LARGE or STATUS_TOO_OFTEN. */
enum status fleet_admit(const struct fleet *fleet, struct sighting_host *host, struct slice lines, int lines_max,
                        struct refusal *ret_refusal) MUST_USE;
void fleet_count_line(const struct fleet *fleet, struct sighting_host *host, struct fleet_receipt *receipt,
                      uint64_t line, enum sighting_fate fate);
/* unbans.c: whether an unban has made this ban of the host's void. */
bool fleet_is_lifted(const struct fleet *fleet, const struct sighting_host *host, struct slice topic,
                     const struct sighting *sighting);
/* unbans.c: whether the state has a report of that very subject for this member's hosts, even one that has ended. */
bool hosts_are_reporting(const struct fleet *fleet, const struct item_subject *name);
/* hosts_telling.c: submits a portion of what the record asks for. Returns how soon it wants to be called again, or
 * UINT64_MAX if not before the ledger's next commit. */
uint64_t hosts_tell(struct fleet *fleet, const struct allowlist *allowed);
/* Visits the hosts' live reports that the record does not know, as after it was lost. It goes through the whole state. */
void hosts_each_unknown(struct fleet *fleet, sightings_visit *visit, void *context);

#endif

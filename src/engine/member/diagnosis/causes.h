/* Why this member, or the group as it sees it, is not fully working. Each cause has a name for programs and a
 * sentence for people. Readiness and status have them, most serious first, and http/health_list.h makes troubles of them.
 *
 * Invariant: a cause is an observation, never a guess. The remedies are in health/remedies.c and
 * packaging/monitoring/credimus.rules.yml. */
#ifndef DIAGNOSIS_CAUSES_H
#define DIAGNOSIS_CAUSES_H

#include "diagnosis/upkeep.h"
#include "publish/allow_book.h"
#include "publish/overrides.h"
#include "replica/replica.h"
#include "text/text.h"

struct clock_guard;

/* What causes are judged by. */
struct situation {
    const struct roster *roster; /* borrowed until the replica's next step */
    struct replica_status status;
    struct replica_lane lane; /* the own one */
    struct replica_time now;
    enum http_disk disk;
    bool lacks_engine;
    uint64_t engine_quiet_us; /* as in struct http_backend */
    const char *lost_file;    /* NULL: none */
    uint32_t carried;         /* of the unheard, how many get through by way of others */
    struct member_set unheard;
    struct member_set forgetful;     /* others that ask what they have signed */
    uint64_t started_us;             /* by the wall clock */
    uint64_t level_us;               /* for how long its level of partition has been the same */
    struct member_set unreminded;    /* peers that have not yet told this member what it signed */
    uint32_t rules_ahead;            /* of the next epoch, while that is decided and not begun; else 0 */
    uint32_t rules_proposed;         /* the newest that a member proposes now; 0: none */
    uint64_t height;                 /* executed */
    uint64_t height_of_others;       /* claimed by more members than can be faulty */
    uint64_t waiting_us;             /* how long this member's evidence has made no progress */
    bool is_acknowledged;            /* the oldest of them is */
    const struct clock_guard *clock; /* may be NULL */
    uint64_t block_time_us;
    bool knows_clocks;      /* of the others */
    int64_t clock_ahead_us; /* of theirs, then */
    struct member_set convicted;
    bool is_convicted; /* this member, in a group that is not small; only for the status */
    enum replica_twin twin;
    struct member_set twin_partners;
    struct machine_admission admission; /* its height is 0 if there is none */
    struct replica_peer newcomer;       /* at the admitted place */
    struct machine_room room;           /* zeros, except for the status */
    struct {
        struct member_set members;
        const char *topic; /* where one of them holds back the most; NULL if there are none */
        uint64_t held;
        uint64_t entries;
    } objections;
    struct {
        struct slice topic;
        uint32_t witnesses; /* 0: no list has any */
    } weakest;
    struct {
        const char *host, *why; /* of the last; NULL: there is none, and except for the status */
        uint32_t hosts;
    } overstep;
    struct {                           /* zeros, except for the status */
        const char *sightings_trouble; /* NULL: none */
        const char *outdated_backup;   /* likewise */
        bool were_sightings_damaged, are_tokens_unusable, is_taxii_damaged, has_backup_failed;
        struct {
            const char *host; /* NULL: all of them together */
            uint64_t percent; /* of the room for sightings */
        } fullest;
        struct followers_health followers;
        const char
            *keeper; /* the host that keeps the most of what this member has forgotten; NULL: none keeps anything */
        const struct overrides_held *held; /* by that host */
        struct http_kept kept;
    } upkeep;
    struct {
        const char *source, *list, *why; /* of the first; NULL: there is none, and except for the status */
        uint32_t lists;
        uint64_t orphaned, entries; /* of the first one's feed */
    } stale;
    struct { /* zeros, except for the status */
        uint32_t troubles;
        const char *first;                /* a sentence about the most serious one */
        const struct allow_entry *ending; /* NULL: none ends soon */
    } allowed;
    uint64_t tls_from_us, tls_until_us; /* of the API's certificate; 0 without one, and except for the status */
};

/* situation.c: these fill in what the replica knows. The first needs `now`, and the second also the first. */
void situation_look_at_group(struct replica *replica, uint32_t self, struct situation *situation,
                             struct replica_reach *ret_reach);
void situation_look_at_members(struct replica *replica, uint32_t self, struct situation *situation);

enum { CAUSES_MAX = 48, CAUSE_DETAIL_BYTES = 400 };

struct cause {
    const char *name; /* static */
    char detail[CAUSE_DETAIL_BYTES];
    const char *about;         /* the host or address in its remedy, borrowed from the situation; or NULL */
    struct member_set members; /* whom it is about, if anybody */
};

/* Returns how many causes apply, most serious first. */
unsigned causes_judge(const struct situation *situation, struct cause ret_causes[CAUSES_MAX]);

/* Whether the member knows that its state is not the group's current one. */
bool causes_state_is_old(const struct situation *situation);
/* The part of that which passes as the member catches up. */
bool causes_state_is_partial(const struct situation *situation);
/* Its state is old, and it hears another member, from whom it can catch up. */
bool causes_state_is_overtaken(const struct situation *situation);
/* `no_engine` or `engine_stuck`. */
bool causes_engine_is_down(const struct situation *situation);

/* Whether it can tell that its state is the current one: it has caught up, and would hear of any change. */
bool causes_state_is_current(const struct situation *situation);

/* , "causes": [{"cause", "detail", "about", "members": [{"member", "name"} ...]} ...]. Names are left out without a token. */
void causes_put(struct text *text, const struct situation *situation, bool has_names);

#endif

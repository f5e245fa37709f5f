/* To the group a member is one witness, however many of its hosts have seen an attacker. So only the member can know which
 * host said what, and until when. This is that record. It can't be derived from the ledger, and is what a host's request
 * waits for; sightings/hosts_telling.c then makes the member's reports agree with it.
 *
 * It is held in memory, and sightings.db has one row for each host and subject, appended in the order of arrival. A
 * sighting on the ladder of `--for auto` also has a **step**, and its row is how the member remembers that step. So what a
 * host makes the member remember is charged to that host, and goes when its sightings are taken back.
 *
 * Invariant: a sighting that has ended keeps its row until the group's state no longer needs correcting for it. So
 * comparing all subjects with the state after a start finishes whatever a crash has interrupted. */
#ifndef SIGHTINGS_SIGHTINGS_H
#define SIGHTINGS_SIGHTINGS_H

#include "home/tokens.h"
#include "publish/sighting.h"
#include "sightings/lifts.h"

#define SIGHTINGS_FILE "sightings.db"

/* A token that has reported, by its name. */
struct sighting_host {
    char name[TOKEN_NAME_BYTES_MAX + 1];
    int64_t row;
    uint64_t live;       /* sightings */
    uint64_t held_bytes; /* what its rows would take of the group's state, ended ones too */
    uint64_t success_s;  /* when a request of it was last taken */
    uint64_t stored_success_s;
    uint64_t area;  /* of its live sightings */
    uint64_t lifts; /* that the record has of it */
    char **jails;
    uint32_t jails_count;
    /* The rest is not stored. */
    uint64_t paid_until_us;           /* monotonic; for the limit on its rate */
    uint64_t unbans_paid_until_us;    /* the same for unbans */
    uint64_t refused[SIGHTING_FATES]; /* lines, by their reason */
    enum sighting_fate overstep;      /* the last refusal that was for its bounds */
    uint64_t overstep_s;              /* 0: there was none */
    struct sighting_host *next;
};

struct sightings_room {
    uint64_t of_host; /* in bytes of the group's state */
    uint64_t of_all;
    uint64_t area; /* of the host */
};

/* A ban that has been judged. */
struct sightings_ban {
    struct item_subject subject;
    struct slice jail;
    struct prefix address; /* as in struct sighting */
    uint64_t seen_us;
    uint64_t now_s;
    uint64_t for_s;
    bool is_auto; /* it lasts as its step says, but no longer than `for_s` */
};

/* An unban. It concerns the bans that were seen until `seen_us`. */
struct sightings_unban {
    struct sighting_host *host;
    bool is_total; /* otherwise only that host's */
    uint64_t seen_us;
    uint64_t now_us;
};

struct sightings;
/* A subject, with all its sightings. */
struct sighted;

/* Touches no file yet. `directory` NULL: the record is kept in memory. The key decides the order of the subjects in
 * memory, so hosts must not know it; NULL: a random one. */
struct sightings *sightings_open(const char *directory, const struct hash *key);
void sightings_close(struct sightings *record);
/* Reads the file unless that is done, and makes all its subjects due. A damaged file is set aside, and made anew of what could
 * be read. False if it can't be used, which is logged; a later call tries again. Until then the record reads as empty, and
 * nothing may be written to it. */
bool sightings_load(struct sightings *record, uint64_t now_s);
/* Why it can't be used; NULL if it can. */
const char *sightings_trouble(const struct sightings *record);
/* Whether a damaged file still lies beside it. */
bool sightings_was_damaged(const struct sightings *record);
bool sightings_is_dirty(const struct sightings *record);
/* A damaged file is made anew from memory. After any other failure everything in memory is dropped, and the record needs loading
 * again. */
bool sightings_commit(struct sightings *record);
/* Leaves only what is committed, as a crash does. The record then needs loading again. */
void sightings_roll_back(struct sightings *record);

/* What its subjects would take of the group's state. */
uint64_t sightings_bytes(const struct sightings *record);
/* In the order of their names. */
const struct sighting_host *sightings_hosts(const struct sightings *record);
/* NULL if there is none, also while the record is not loaded. */
struct sighting_host *sightings_find_host(const struct sightings *record, const char *name);
/* As if it had never had a success. Without sightings it is then dropped at the next start. */
void sightings_forget(struct sightings *record, struct sighting_host *host);
/* A new one if need be. */
struct sighting_host *sightings_host(struct sightings *record, const char *name);
void sightings_note_success(struct sightings *record, struct sighting_host *host, uint64_t now_s);
/* Makes the subject due. An earlier sighting by the host is only prolonged. A subject's end does not move by less than
 * sightings_slack_s, since the group has to hear of each move. SIGHTING_TAKEN, SIGHTING_NO_ROOM or SIGHTING_AREA. */
enum sighting_fate sightings_add(struct sightings *record, struct sighting_host *host,
                                 const struct sightings_ban *ban, struct sightings_room room);
uint64_t sightings_slack_s(uint64_t for_s);
/* Ends sightings of exactly this subject, and their steps. True if one of them was live. */
bool sightings_end(struct sightings *record, const struct item_subject *subject, const struct sightings_unban *unban);
/* Makes the subject due. If the record doesn't know it, it gets an ended sighting, so that a report of it is retracted. That is charged to
 * `host`, or with NULL to any. */
void sightings_disown(struct sightings *record, struct sighting_host *host, const struct item_subject *subject);
/* Ends all that the host has said, and returns how many sightings those were. */
uint64_t sightings_take_back(struct sightings *record, const char *name);
/* For once a second: ends what has run out, makes due what was put off, and replaces a file that has vanished. It passes all subjects within a minute. */
void sightings_sweep(struct sightings *record, uint64_t now_s);
/* Moves the bans and lifts that are dated within that time. */
void sightings_redate(struct sightings *record, uint64_t from_us, uint64_t to_us, int64_t by_us);

/* Remembers an unban. One that has ended nothing leaves the name on an earlier lift as it is. */
void sightings_note_lift(struct sightings *record, const struct item_subject *subject,
                         const struct sightings_unban *unban, bool has_ended);
/* As lifts_find. */
const struct lift *sightings_find_lift(const struct sightings *record, const struct item_subject *subject,
                                       const struct sighting_host *only);
/* NULL if there is none. The others follow by `older`. */
const struct lift *sightings_newest_lift(const struct sightings *record);
/* Grows whenever the lifts may have changed. */
uint64_t sightings_lift_changes(const struct sightings *record);

/* A subject is *due* while its report may differ from the record. Each that is taken goes to one of the three functions
 * after this one. NULL: none is due. */
struct sighted *sightings_take_due(struct sightings *record);
/* The state agrees. The subject may be freed. */
void sightings_settle(struct sightings *record, struct sighted *sighted);
/* A correction is on its way. */
void sightings_await(struct sightings *record, struct sighted *sighted);
void sightings_put_off(struct sighted *sighted);
/* The awaited ones become due; or all do. */
void sightings_review_awaited(struct sightings *record);
void sightings_review_all(struct sightings *record);
size_t sightings_due_count(const struct sightings *record);
size_t sightings_awaited_count(const struct sightings *record);

/* NULL if the record has no such subject. */
const struct sighted *sightings_look_up(const struct sightings *record, const struct item_subject *subject);
/* Visits the subjects of the next `count` buckets, and returns whether there are more. `bucket` starts at 0. A pass misses no
 * subject that is there throughout. */
typedef void sightings_visit(void *context, const struct item_subject *subject);
bool sightings_each(const struct sightings *record, size_t *bucket, size_t count, sightings_visit *visit,
                    void *context);

struct item_subject sighted_name(const struct sighted *sighted);
/* When its last sighting ends; 0 if all have been ended. */
uint64_t sighted_until_s(const struct sighted *sighted);
struct sighting_view {
    const struct sighting_host *host;
    const char *jail;      /* a host's own text; empty: none */
    uint64_t since_s;      /* 0: 0.3.0 has recorded it */
    uint64_t until_s;      /* it is live only if that is still to come */
    uint8_t step;          /* from 1; 0: it is not on the ladder */
    struct prefix address; /* the IPv6 address that was widened to the subject; no bits: none was */
};
/* One for each host, in no order. */
uint32_t sighted_count(const struct sighted *sighted);
struct sighting_view sighted_at(const struct sighted *sighted, uint32_t i);
/* Whether a correction was executed, and nothing has changed here since. Another would fare no better. */
bool sighted_was_corrected(const struct sighted *sighted);

#endif

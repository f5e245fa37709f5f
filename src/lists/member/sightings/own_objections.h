/* `unblock` speaks to the group, which may be halted, or overrule it. On the owner's own hosts it must count at once all the same.
 * So the member knows its **standing objections**: its reports under the observation "unblock" in the group's state, except where
 * the owner has said otherwise since. Such a word is **pending**. It is kept in a file until the state agrees, and is submitted
 * from here if whoever said it has not managed to.
 *
 * Other reports against a subject, such as a feed's exceptions, are not the owner's word, and free nothing of the group's list. */
#ifndef SIGHTINGS_OWN_OBJECTIONS_H
#define SIGHTINGS_OWN_OBJECTIONS_H

#include "publish/overrides.h"
#include "text/refusal.h"
#include "wire/item.h"

#define OWN_OBJECTIONS_FILE "unblocks"

/* The file is written whole, so it stays small. */
enum { OWN_OBJECTIONS_PENDING_MAX = 1024 };

struct fleet;
struct record_topic;
struct replica_event;

/* All zeros: there is no objection. */
struct objection_terms {
    uint64_t since_s, until_s;
    enum reach_of_name reach;
};

struct own_objection {
    struct objection_terms stated; /* in the group's state */
    struct objection_terms wanted; /* while it is pending */
    struct objection_terms sent;   /* the last report that is not pending, while it may be on its way to the state */
    bool is_pending;
    bool awaits_lane;     /* an earlier word on it may still be on its way to the state */
    bool doubts_terms;    /* a report that frees less than `wanted` may be such a word */
    bool is_guess;        /* a recovery chose `wanted`, so it takes in whatever else the state frees */
    uint64_t told_us;     /* the block time of `stated` */
    uint64_t earliest_us; /* a report with an earlier block time is not `wanted` */
    uint64_t submit_ms;   /* monotonic; when the member submits it itself */
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    char subject[];
};

/* Starts zeroed. */
struct own_objections {
    struct own_objection **at; /* by topic and subject */
    size_t count;
    bool is_loaded;     /* the file */
    bool follows_state; /* from the first question on */
    bool lacks_past;    /* the state may lack reports that came before the pending words */
    bool doubts_queue;  /* it may be that of an old copy of the ledger */
    uint64_t height;    /* up to which every change of the state was heard of */
    uint64_t changes;   /* grows whenever the standing objections may have changed */
    struct hash tag;    /* of the observation */
    uint64_t soonest_s; /* no objection ends before */
};

/* The terms that count now; `until_s` is 0 if it does not stand. The group has it unless it is pending. */
static inline const struct objection_terms *own_objection_terms(const struct own_objection *objection) {
    return objection->is_pending ? &objection->wanted : &objection->stated;
}

/* Those of all topics, among them some that don't stand but are pending or on their way. The first call goes through the whole state.
 * All that these two return is valid until the next call into the fleet. */
const struct own_objections *own_objections_all(struct fleet *fleet);
/* On that very subject, standing or not. NULL: there is none. */
const struct own_objection *own_objections_find(const struct own_objections *all, const struct item_subject *subject);
/* Adds what it frees on the hosts, if it stands. */
void own_objection_spell(const struct own_objection *objection, struct override_set *set);

/* Makes an empty list one of all that they free in a topic, for many questions. */
void own_objections_spell_all(struct fleet *fleet, struct slice topic, struct allowlist *list);

/* How long an objection lasts. */
uint64_t own_objections_lifetime_us(const struct record_topic *topic);
/* Whether a host has a live sighting of that very subject. */
bool own_objections_is_banned(struct fleet *fleet, const struct item_subject *name);

/* Hosts ban IPv6 by the /64, and the owner's next address is another one in it. This turns an IPv6 address into the network by which
 * it is banned, or with `undoes` objected to, if there is one. */
void own_objections_widen(struct fleet *fleet, struct slice topic, bool undoes, struct subject *subject);
/* Liars could dodge an objection to such a network by reporting its halves, but not one to the address. So the two are made and
 * withdrawn together. This does the part that the caller does not, whose subject is `wide`. As own_objections_say. */
enum status own_objections_say_partner(struct fleet *fleet, const struct item_subject *wide,
                                       const struct subject *asked, const struct objection_terms *terms,
                                       struct refusal *ret_refusal) MUST_USE;
/* The owner objects, or with NULL withdraws. It is durable on return. STATUS_TOO_MANY or STATUS_IO, with a refusal. */
enum status own_objections_say(struct fleet *fleet, const struct item_subject *subject,
                               const struct objection_terms *terms, struct refusal *ret_refusal) MUST_USE;

/* A report against a list's subject has entered the queue. An objection becomes pending if a recovery could take it for an old
 * one, which was undone or replaced, or if a pending word has another end. */
void own_objections_hear_tell(struct fleet *fleet, const struct item_tell *tell);
/* A retraction goes to the lane. It also withdraws an objection that is pending, or that would be submitted again. Fails as
 * own_objections_say does. */
enum status own_objections_retract(struct fleet *fleet, const struct item_subject *subject,
                                   struct refusal *ret_refusal) MUST_USE;

/* For the fleet. */
void own_objections_on_event(struct fleet *fleet, const struct replica_event *event);
void own_objections_work(struct fleet *fleet);
void own_objections_free(struct own_objections *objections);

/* A line of the file, for the caller to free. NULL if it is none. */
struct own_objection *own_objection_read(struct slice line);
void own_objection_put(const struct own_objection *objection, struct text *text);

#endif

/* "Is this address blocked on my hosts?" has its answer in four places, and each of them alone misleads:
 *
 *     blocked = (the group's list + the member's own list) - the member's allow list and objections - the host's allow list
 *
 * This is that formula for one subject, with the reasons. It reads only through a view, so a member answers from its fleet
 * (sightings/fleet_blocking.h) and a host from its follower's state, by the same code.
 *
 * Invariant: for an address, it agrees with what a follower with --own enforces. */
#ifndef SIGHTINGS_BLOCKING_H
#define SIGHTINGS_BLOCKING_H

#include "home/tokens.h"
#include "publish/filter.h"
#include "text/text.h"
#include "wire/topic.h"

/* Of one subject, whose newest bans are named. */
enum { BLOCKING_BANS_MAX = 16, BLOCKING_JAIL_BYTES = 128, BLOCKING_PUBLIC_BYTES = 256 };

enum blocking_list { BLOCKING_OWN, BLOCKING_GROUP, BLOCKING_LISTS };
enum blocking_sparer { SPARED_BY_NOTHING, SPARED_BY_ALLOW, SPARED_BY_OBJECTION, SPARED_BY_HOST, SPARED_BY_FILTER };
enum blocking_remedy { REMEDY_NONE, REMEDY_UNBAN, REMEDY_UNBLOCK };

/* One host's live sighting. */
struct blocking_ban {
    char subject[SUBJECT_BYTES_MAX + 1];
    char host[TOKEN_NAME_BYTES_MAX + 1];
    char jail[BLOCKING_JAIL_BYTES]; /* empty: none */
    uint64_t since_us;              /* 0: unknown */
    uint64_t until_us;
    uint32_t step; /* of a growing ban; 0: it has a fixed length */
};

/* Why a list blocks a subject. */
struct blocking_listing {
    char entry[SUBJECT_BYTES_MAX + 1];        /* the subject or its cover; empty: the list does not block it */
    uint64_t until_us;                        /* unless it is reported again; 0: unknown */
    char public_lists[BLOCKING_PUBLIC_BYTES]; /* behind the member's report; empty: none, or nobody has asked */
    bool outlasts_bans;                       /* it would stay if this member's bans were lifted */
};

/* Why no list may block a subject. Texts are empty if unknown. */
struct blocking_sparing {
    enum blocking_sparer by;
    char entry[SUBJECT_BYTES_MAX + 1];
    char origin[SUBJECT_BYTES_MAX + 1]; /* of an entry of the allow list; or the filter's reason */
    uint64_t until_us;                  /* 0: no end is known */
};

struct blocking {
    struct subject subject;
    bool is_blocked;
    struct blocking_listing lists[BLOCKING_LISTS]; /* also while it is spared */
    struct blocking_sparing spared;
    enum blocking_remedy remedy; /* the mildest command that frees it; none if it is free, or the bans are unknown */
    uint64_t bans_count;         /* of it and its covers */
    struct blocking_ban bans[BLOCKING_BANS_MAX];
};

struct blocking_view {
    void *context;
    struct filter *filter;
    bool has_covers[BLOCKING_LISTS];
    /* The entry of that very subject; false if the list has none. */
    bool (*entry)(void *context, enum blocking_list list, struct slice subject, struct list_entry *ret_entry);
    /* Which word of the owner frees the subject. `ret_reason` is zeroed, or NULL if nobody asks for the entry. */
    enum blocking_sparer (*spare)(void *context, const struct subject *subject, struct blocking_sparing *ret_reason);
    /* These two are NULL where only the lists are known. The first passes each ban of that very subject to blocking_add_ban, and
     * the second fills in the rest of a listing that has its entry. */
    void (*bans)(void *context, struct slice subject, struct blocking *blocking);
    void (*detail)(void *context, enum blocking_list list, const struct subject *subject,
                   struct blocking_listing *listing);
};

/* `subject` is canonical and not empty. */
void blocking_explain(const struct blocking_view *view, const struct subject *subject, struct blocking *ret_blocking);
void blocking_add_ban(struct blocking *blocking, const struct blocking_ban *ban);

/* Entries that block something. One that is on both lists counts once in `blocked`. */
struct blocking_counts {
    uint64_t blocked;
    uint64_t by_list[BLOCKING_LISTS];
};
void blocking_count(const struct blocking_view *view, enum blocking_list list, const struct list_entry *entry,
                    struct blocking_counts *counts);

/* The Blocking of web/openapi.yaml. */
void blocking_put(struct text *text, const struct blocking *blocking);
/* A Ban without its closing brace. */
void blocking_open_ban(struct text *text, const struct blocking_ban *ban);
/* , "blocked": ..., "lift": ... */
void blocking_put_outcome(struct text *text, const struct blocking *blocking);

#endif

/* The agreement's private state.
 *
 * An input only stores its votes, certificates or blocks and moves the current view. agreement_advance then acts
 * until nothing changes. Only agreement_advance and agreement_on_range drop views, so pointers to views and blocks
 * stay valid while an input is stored. */
#ifndef AGREEMENT_STATE_H
#define AGREEMENT_STATE_H

#include "agreement/agreement.h"

struct block_vote {
    struct hash block;
    uint8_t signature[SIGNATURE_BYTES];
};

/* Each member's first vote of one kind in one view. */
struct view_votes {
    struct member_set from;   /* verified */
    struct member_set unread; /* kept by agreement_shelve_vote; never sent or counted */
    struct block_vote *votes; /* one per member, allocated on the first vote */
};

struct view_certificate {
    struct slice bytes; /* encoded, pool memory; empty when there is none */
    struct hash block;
};

enum { KINDS = 4 }; /* indexed by enum vote_kind, 0 unused */

/* Limit on timer backoff. */
enum { AGREEMENT_DOUBLINGS_MAX = 6 };

/* A view between the newest final one and the horizon. */
struct view {
    uint64_t number; /* 0: this slot is free */
    struct view_votes votes[KINDS];
    struct view_certificate certificates[KINDS];
    struct view_certificate pending;   /* a notarization whose block is not available yet */
    struct agreement_block *proposal;  /* the first one that the leader signed */
    struct agreement_block *notarized; /* fetched because a certificate leads to it */
    struct agreement_block *successor; /* scratch of agreement_try_finalize */
    const char *waits_for;             /* why the proposal is postponed, as last traced */
    bool payload_refused;              /* the proposal's payload can never be valid */
    bool payload_waits;                /* the host lacks something that the payload names */
    bool voted[KINDS];                 /* our votes: cast, restored or returned by peers */
    /* When the timer was armed, if it has fired; 0 if not, or once a late arrival was counted. */
    uint64_t given_up_us;
};

/* Why a block is fetched; one request per reason at a time. */
enum ask { ASK_FINAL, ASK_PARENT, ASK_OWN, ASK_PENDING, ASKS };

struct asked_block {
    struct hash hash;  /* zeros: none */
    uint64_t again_us; /* earliest retry */
};

/* Which pending block is being fetched. */
struct fetch_turn {
    uint64_t view;
    uint64_t until_us;
    uint32_t doublings;
};

struct agreement {
    struct agreement_config config;
    struct agreement_host host;
    uint32_t large_blocks; /* in the pool, where more would take the room of votes */
    struct pool pool;
    uint32_t quorum;

    uint64_t view;       /* current: above every view with a certificate */
    uint64_t entered_us; /* when it began */
    uint64_t final_view;
    uint64_t final_height;
    struct hash final_hash;
    struct slice final_finalization; /* certificate of the newest final block, pool memory; empty when not known */
    uint64_t finalization_view;      /* newest view with a finalization; its chain may have to be fetched */
    uint64_t notarized_view;         /* newest view with a notarization or a finalization */
    uint64_t pending_view;           /* newest view that has had a pending notarization */
    struct view *views;              /* VIEWS_UNFINALIZED_MAX, by number modulo that */

    bool muted;
    bool withholds;         /* by agreement_mute */
    uint64_t unmuted_view;  /* nothing is signed in lower views: votes in them may have been forgotten */
    uint64_t forgot_below;  /* our votes in lower views may come back from others */
    uint64_t reserved_view; /* notarize votes up to it may leave before they are durable */
    uint64_t abstains_to;   /* no notarize vote up to this view: it was reserved before the start */
    bool work;
    uint64_t turn_to;        /* empty views below this are skipped */
    bool nothing_to_build;   /* the host's last build in this view was empty */
    struct member_set links; /* links that are up */
    struct member_set seen;  /* links that were up at least once: only these can be known dead */
    struct member_set liars; /* their views are nullified at once */

    bool armed;
    bool fired; /* in this view */
    uint64_t armed_us;
    uint64_t deadline_us; /* of the view, when armed */
    uint64_t took_us;     /* from arming to notarization, in the newest notarized view */
    /* When the leader may extend an unfinalized block with an empty one; 0: already. */
    uint64_t empty_us;
    uint32_t empties; /* empty blocks notarized in a row */
    uint64_t resend_us;
    uint64_t resend_wait_us;
    uint32_t doublings; /* of the view timer */
    uint64_t nullified;
    uint64_t final_us; /* when the newest block became final here */

    struct asked_block asked[ASKS];
    struct fetch_turn fetch;
    uint64_t asked_views_to;
    uint64_t asked_views_again_us;
    uint64_t helped_us[MEMBERS_MAX]; /* when each lagging member was last answered */

    struct vote_certificate *scratch;
    struct block *block; /* decoded block scratch */
    uint8_t *buffer;     /* one frame */
    size_t buffer_bytes;
};

/* views.c: memory, and the ring of views */
size_t agreement_pool_bytes(uint32_t members);
struct view *agreement_view_at(const struct agreement *a, uint64_t number);
struct view *agreement_view_open(struct agreement *a, uint64_t number); /* NULL outside the window */
/* The newest view that may hold anything. */
uint64_t agreement_horizon(const struct agreement *a);
bool agreement_in_window(const struct agreement *a, uint64_t view);
/* Only a finalization frees the window. Once half is used, no view is nullified early. */
bool agreement_window_is_scarce(const struct agreement *a);
enum status agreement_keep_certificate(struct agreement *a, const struct vote_certificate *certificate);
void agreement_keep_pending(struct agreement *a, struct view *view, const struct vote_certificate *notarization);
/* The certificate of this kind, pending or not; NULL. */
const struct view_certificate *agreement_certificate_of(const struct view *view, enum vote_kind kind);
void agreement_keep_final(struct agreement *a, uint64_t view, struct slice finalization);
void agreement_leave(struct agreement *a, uint64_t from, uint64_t to);
struct agreement_block *agreement_block_new(struct agreement *a, const struct block *block, const struct hash *hash,
                                            struct slice bytes);
struct view_votes *agreement_votes_open(struct agreement *a, struct view *view, enum vote_kind kind);

/* agreement.c: the current view, our votes */
void agreement_trace(const struct agreement *a, enum trace_kind kind, uint64_t view, struct agreement_trace details);
void agreement_enter(struct agreement *a, uint64_t now_us, uint64_t view);
void agreement_vote(struct agreement *a, uint64_t now_us, uint64_t view, enum vote_kind kind,
                    const struct hash *block);
bool agreement_may_sign(const struct agreement *a, uint64_t view);
bool agreement_may_notarize(const struct agreement *a);
void agreement_advance(struct agreement *a, uint64_t now_us);

/* chain.c: blocks and how they link */
enum chain { CHAIN_HELD, CHAIN_MISSING, CHAIN_BROKEN };
struct agreement_block *agreement_find(const struct agreement *a, const struct hash *hash);
struct agreement_block *agreement_find_in(const struct view *view, const struct hash *hash);
bool agreement_notarized_as(const struct view *view, const struct hash *hash);
bool agreement_names(const struct view *view, const struct hash *hash); /* by a pending notarization, too */
bool agreement_notarized_hash(const struct view *view, struct hash *ret_hash);
enum chain agreement_chain(struct agreement *a, struct agreement_block *top, struct hash *ret_missing);
/* The block `hash` of this view if it is held with all its ancestors. Otherwise NULL, and the first missing one is
 * requested. */
struct agreement_block *agreement_fetch_chain(struct agreement *a, uint64_t now_us, enum ask why,
                                              const struct view *view, const struct hash *hash);
bool agreement_parent_proven(const struct agreement *a, uint64_t view, const struct hash *parent,
                             uint64_t *ret_parent_view, uint64_t *ret_gap);
bool agreement_unfinalized(const struct agreement *a);
void agreement_try_finalize(struct agreement *a, uint64_t now_us);

/* available.c */
bool agreement_is_available(struct agreement *a, const struct view *view, const struct hash *hash);
/* Persists a block and its ancestors, as far as they are held, each once. */
void agreement_persist_chain(struct agreement *a, const struct hash *top);
void agreement_try_pending(struct agreement *a, uint64_t now_us);

/* on_proposal.c */
void agreement_try_propose(struct agreement *a, uint64_t now_us);
void agreement_try_notarize(struct agreement *a, uint64_t now_us);
void agreement_send_proposal(struct agreement *a, const struct view *view);

/* on_vote.c */
enum status agreement_count_vote(struct agreement *a, uint64_t now_us, const struct vote *vote);
enum status agreement_keep_vote(struct agreement *a, const struct vote *vote);
enum status agreement_keep_received(struct agreement *a, const struct vote *vote);
void agreement_act_on_votes(struct agreement *a, uint64_t now_us, const struct view *view, enum vote_kind kind,
                            const struct hash *block);
uint32_t agreement_nullifiers(const struct agreement *a);
void agreement_send_own_vote(struct agreement *a, uint32_t to, const struct view *view, enum vote_kind kind);

/* on_certificate.c */
enum status agreement_take_certificate(struct agreement *a, uint64_t now_us,
                                       const struct vote_certificate *certificate);
void agreement_act_on_certificate(struct agreement *a, uint64_t now_us, struct view *view, enum vote_kind kind);
enum status agreement_receive_certificate(struct agreement *a, uint64_t now_us, struct slice certificate);
void agreement_send_certificates(struct agreement *a, uint32_t to, const struct view *view);
void agreement_send_certificate(struct agreement *a, uint32_t to, struct slice certificate);
void agreement_send(struct agreement *a, uint32_t to, struct slice frame);
enum { AGREEMENT_EVERYONE = MEMBERS_MAX };

/* on_timer.c */
void agreement_arm(struct agreement *a, uint64_t now_us);
void agreement_try_nullify(struct agreement *a, uint64_t now_us);
uint64_t agreement_empty_wait_us(const struct agreement *a);
void agreement_moved(struct agreement *a, uint64_t now_us);
void agreement_came_late(struct agreement *a, uint64_t now_us, struct view *view);
void agreement_left_unfinalized(struct agreement *a, uint64_t next);
void agreement_view_succeeded(struct agreement *a, uint64_t now_us);
void agreement_shorten_timer(struct agreement *a);

/* on_block.c */
void agreement_ask_block(struct agreement *a, uint64_t now_us, enum ask why, const struct hash *hash);
void agreement_ask_views(struct agreement *a, uint64_t now_us, uint64_t gap);

static inline bool agreement_is_small(const struct agreement *a) {
    return quorum_is_small(keyring_heads(&a->config.keyring));
}

/* Whether our finalize vote forbids a nullify vote. One that was cast here took us past its view, so in the current one it is
 * a forgotten vote that came back. Its notarization may be lost, and a small group could not end the view without us. */
static inline bool agreement_is_bound(const struct agreement *a, const struct view *view) {
    return view->voted[VOTE_FINALIZE] && !(agreement_is_small(a) && view->number == a->view);
}

#endif

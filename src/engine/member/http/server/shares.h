/* A member has one loop, and only so many connections and so much memory. Whoever may fetch a list must not be able to take them
 * from those who write, nor from other consumers (credimus(5) has the quotas).
 *
 * So each **role** of request has a quota of its own, and each caller, a token or else an address, has an **account** in it. A
 * caller may take half of what the others in that role leave, so there is something left for the next one. These are the dynamic
 * thresholds of Choudhury and Hahne, by which a switch shares its buffers between ports. There are three resources:
 *
 *     places  one for each request, from its head to the end of its answer. A request without one can't wait, and its connection
 *             may be closed to make room (http/server/guard.h).
 *     memory  bodies and large answers, while they are under way. An answer that many are sent counts once.
 *     time    of the loop, in handlers. It is owed back, so a caller that has had a burst must pause. */
#ifndef HTTP_SHARES_H
#define HTTP_SHARES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* In the order in which waiting requests are served. */
enum share_role {
    SHARE_WRITE,
    SHARE_REPORT,
    SHARE_READ,
    SHARE_STREAM,
    SHARE_LIST,
    SHARE_PUBLIC, /* public lists, without a token */
    SHARE_GUEST,  /* what needs no role, and what was refused */
    SHARE_ROLES,
};
const char *share_role_name(enum share_role role);

/* Long reads (portions.c) are paid for apart, so that they hold up no quick answer to the same token. */
enum share_work { SHARE_QUICK, SHARE_LONG, SHARE_WORKS };

/* A smaller answer fits the socket's buffer, and is not counted. */
enum { SHARE_SMALL_BYTES = 32 * 1024 };
/* Twice as many as there are tokens. If more callers are active, some share an account. */
enum { SHARE_ACCOUNTS_MAX = 2048 };
/* Connections beyond the places: idle ones, and requests that are answered at once. */
enum { SHARE_IDLE_CONNECTIONS = 2048 };

/* What a caller or a role has taken. */
struct share_account {
    uint64_t key;
    uint32_t requests; /* that refer to it, with a place or without */
    uint32_t places;
    size_t bytes;
    struct share_answer *answers;  /* the large ones among those bytes; owned */
    uint64_t paid_ns[SHARE_WORKS]; /* until then it owes time */
};

struct share_quota {
    uint32_t places;
    size_t bytes;
    uint64_t refusals; /* for metrics */
    struct share_account all;
    struct share_account callers[SHARE_ACCOUNTS_MAX];
};

struct share_quotas {
    struct share_quota quotas[SHARE_ROLES];
    uint32_t consumer_places; /* for all roles that don't write, together */
};

/* A request's part. All zeros before it joins, and after it has left. */
struct share {
    struct share_quotas *shares;
    enum share_role role;
    struct share_account *account;
    bool has_place;
    size_t bytes;       /* of its body */
    const void *answer; /* NULL: it holds none */
};

/* The connections that all quotas take. With fewer, the consumers get less. */
uint32_t shares_connections_wanted(void);
/* `shares` is all zeros. */
void shares_init(struct share_quotas *shares, uint32_t connections, size_t body_bytes_max);

/* Takes a place if the caller may have one. `key` tells callers apart. */
struct share share_join(struct share_quotas *shares, enum share_role role, uint64_t key, uint64_t now_ns);
/* Gives everything back. */
void share_leave(struct share *share);
/* Counts that the request was refused for want of something. */
void share_note_refusal(const struct share *share);

/* Whether the caller may take more memory. It may then take any amount once, so that no list is too large to be sent. */
bool share_has_memory(const struct share *share);
/* Sets the size of the request's body. False, without a change, if it may not grow. */
bool share_hold_body(struct share *share, size_t bytes);
/* `answer` is the address of something that lives until the request leaves. False if the caller may not hold it. */
bool share_hold_answer(struct share *share, const void *answer, size_t bytes);

/* Whether such work may begin now. */
bool share_has_time(const struct share *share, enum share_work work, uint64_t now_ns);
/* What the caller owes. Who owes least goes first. */
uint64_t share_debt_ns(const struct share *share, enum share_work work, uint64_t now_ns);
void share_spend(const struct share *share, enum share_work work, uint64_t begun_ns, uint64_t ended_ns);

#endif

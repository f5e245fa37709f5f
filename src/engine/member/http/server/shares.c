/* Invariant: a role's account has the sum of its callers' places and bodies, and each of their answers once. */
#include "http/server/shares.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "http/http.h"

#define SHARE_MIB       ((size_t)1024 * 1024)
#define SHARE_SECOND_NS UINT64_C(1000000000)
/* More is forgiven, so that a request's turn comes while it still waits. */
#define SHARE_DEBT_NS_MAX (12 * SHARE_SECOND_NS)

/* Work may begin while less than this is owed. Long reads let the loop run meanwhile, so they may have more at once. */
static const uint64_t share_bursts_ns[SHARE_WORKS] = {
    [SHARE_QUICK] = SHARE_SECOND_NS, [SHARE_LONG] = 6 * SHARE_SECOND_NS};

/* Streams cost little, and one dashboard's server may want them all. */
enum { SHARE_STREAM_PARTS = 11, SHARE_TRIES = 16 };

static const struct share_terms {
    const char *name;
    uint32_t places;
    uint32_t parts;    /* a caller leaves one of this many parts of the places that the others leave */
    uint32_t scarcity; /* it has at most the connections divided by this */
    size_t bytes;      /* 0: as many bodies as two callers may have */
    uint32_t pace; /* it has at most the loop's time divided by this, and a caller half of that; 1: nobody pauses */
} share_terms[SHARE_ROLES] = {
    /* clang-format off */
    [SHARE_WRITE]  = {"write",  2 * HTTP_WAITING_MAX,   2, 1, 0,               1},
    [SHARE_REPORT] = {"report", HTTP_WAITING_MAX,       2, 8, 64 * SHARE_MIB,  1},
    [SHARE_READ]   = {"read",   2 * HTTP_WAITING_MAX,   2, 1, 256 * SHARE_MIB, 1},
    [SHARE_STREAM] = {"events", HTTP_STREAMS_MAX / (SHARE_STREAM_PARTS - 1) * SHARE_STREAM_PARTS,
                                       SHARE_STREAM_PARTS, 1, SHARE_MIB,       1},
    [SHARE_LIST]   = {"list",   2 * HTTP_FOLLOWERS_MAX, 2, 3, 192 * SHARE_MIB, 2},
    [SHARE_PUBLIC] = {"public", HTTP_FOLLOWERS_MAX,     2, 6, 128 * SHARE_MIB, 4},
    [SHARE_GUEST]  = {"none",   0,                      2, 1, 32 * SHARE_MIB,  4},
    /* clang-format on */
};

/* A large answer that an account holds. */
struct share_answer {
    struct share_answer *next;
    const void *answer;
    size_t bytes;
    uint32_t holders;
};

const char *share_role_name(enum share_role role) { return share_terms[role].name; }

static struct share_quota *share_quota_of(const struct share *share) { return &share->shares->quotas[share->role]; }

uint32_t shares_connections_wanted(void) {
    uint32_t connections = SHARE_IDLE_CONNECTIONS;
    for (size_t role = 0; role < SHARE_ROLES; role++) connections += share_terms[role].places;
    return connections;
}

/* Where connections are scarce, the consumers' quotas overlap, but never the part that is kept for writes. Nor do the streams
 * take all that consumers have. */
void shares_init(struct share_quotas *shares, uint32_t connections, size_t body_bytes_max) {
    uint32_t kept = share_terms[SHARE_WRITE].places + share_terms[SHARE_REPORT].places;
    shares->consumer_places = connections - (uint32_t)num_min_u64(kept, connections / 4);
    for (size_t role = 0; role < SHARE_ROLES; role++) {
        const struct share_terms *terms = &share_terms[role];
        uint32_t most = role == SHARE_STREAM ? shares->consumer_places / 8 * 7 : connections / terms->scarcity;
        shares->quotas[role].places = (uint32_t)num_min_u64(terms->places, most);
        shares->quotas[role].bytes = terms->bytes > 0 ? terms->bytes : body_bytes_max * 2 * HTTP_BODIES_MAX;
    }
}

/* Accounts and places. */

static bool share_account_is_idle(const struct share_account *account, uint64_t now_ns) {
    return account->requests == 0 && account->paid_ns[SHARE_QUICK] <= now_ns &&
           account->paid_ns[SHARE_LONG] <= now_ns;
}

static struct share_account *share_account_of(struct share_quota *quota, uint64_t key, uint64_t now_ns) {
    uint64_t home = key * UINT64_C(0x9e3779b97f4a7c15) >> 32;
    struct share_account *idle = NULL;
    for (uint64_t i = 0; i < SHARE_TRIES; i++) {
        struct share_account *account = &quota->callers[(home + i) % SHARE_ACCOUNTS_MAX];
        if (account->key == key) return account;
        if (idle == NULL && share_account_is_idle(account, now_ns)) idle = account;
    }
    if (idle == NULL) return &quota->callers[home % SHARE_ACCOUNTS_MAX];
    idle->key = key;
    return idle;
}

static bool share_may_have_place(const struct share *share) {
    const struct share_quota *quota = share_quota_of(share);
    uint32_t consumed = 0;
    for (size_t role = SHARE_READ; role < SHARE_ROLES; role++) consumed += share->shares->quotas[role].all.places;
    if (share->role >= SHARE_READ && consumed >= share->shares->consumer_places) return false;
    return share->account->places < (share_terms[share->role].parts - 1) * (quota->places - quota->all.places);
}

struct share share_join(struct share_quotas *shares, enum share_role role, uint64_t key, uint64_t now_ns) {
    struct share share = {shares, role, .account = share_account_of(&shares->quotas[role], key, now_ns)};
    share.has_place = share_may_have_place(&share);
    share.account->requests++;
    share.account->places += share.has_place;
    shares->quotas[role].all.places += share.has_place;
    return share;
}

void share_note_refusal(const struct share *share) { share_quota_of(share)->refusals++; }

/* Memory. */

bool share_has_memory(const struct share *share) {
    const struct share_quota *quota = share_quota_of(share);
    return share->account->bytes + quota->all.bytes < quota->bytes;
}

bool share_hold_body(struct share *share, size_t bytes) {
    struct share_account *all = &share_quota_of(share)->all;
    if (bytes > share->bytes && !share_has_memory(share)) return false;
    share->account->bytes = share->account->bytes - share->bytes + bytes;
    all->bytes = all->bytes - share->bytes + bytes;
    share->bytes = bytes;
    return true;
}

/* What points to it, or the end of the list. */
static struct share_answer **share_find_answer(struct share_account *account, const void *answer) {
    struct share_answer **link = &account->answers;
    while (*link != NULL && (*link)->answer != answer) link = &(*link)->next;
    return link;
}

static void share_add_answer(struct share_account *account, const void *answer, size_t bytes) {
    struct share_answer **link = share_find_answer(account, answer);
    if (*link == NULL) {
        *link = malloc(sizeof **link);
        CHECK(*link != NULL);
        **link = (struct share_answer){.answer = answer, .bytes = bytes};
        account->bytes += bytes;
    }
    (*link)->holders++;
}

static void share_remove_answer(struct share_account *account, const void *answer) {
    struct share_answer **link = share_find_answer(account, answer), *held = *link;
    CHECK(held != NULL);
    if (--held->holders > 0) return;
    account->bytes -= held->bytes;
    *link = held->next;
    free(held);
}

/* Joining another caller's download takes no memory now, but could keep it after that one has ended. */
bool share_hold_answer(struct share *share, const void *answer, size_t bytes) {
    struct share_quota *quota = share_quota_of(share);
    CHECK(share->answer == NULL);
    if (bytes <= SHARE_SMALL_BYTES) return true;
    bool is_first_and_free = share->account->answers == NULL && *share_find_answer(&quota->all, answer) != NULL;
    if (!share_has_memory(share) && !is_first_and_free && *share_find_answer(share->account, answer) == NULL)
        return false;
    share_add_answer(share->account, answer, bytes);
    share_add_answer(&quota->all, answer, bytes);
    share->answer = answer;
    return true;
}

void share_leave(struct share *share) {
    if (share->account == NULL) return;
    struct share_account *accounts[] = {share->account, &share_quota_of(share)->all};
    for (size_t i = 0; i < sizeof accounts / sizeof *accounts; i++) {
        if (share->answer != NULL) share_remove_answer(accounts[i], share->answer);
        accounts[i]->bytes -= share->bytes;
        accounts[i]->places -= share->has_place;
    }
    share->account->requests--;
    *share = (struct share){0};
}

/* Time. */

static uint64_t share_owed_ns(const struct share_account *account, enum share_work work, uint64_t now_ns) {
    return num_max_u64(account->paid_ns[work], now_ns) - now_ns;
}

uint64_t share_debt_ns(const struct share *share, enum share_work work, uint64_t now_ns) {
    return share_owed_ns(share->account, work, now_ns);
}

bool share_has_time(const struct share *share, enum share_work work, uint64_t now_ns) {
    return share_terms[share->role].pace == 1 ||
           (share_debt_ns(share, work, now_ns) < share_bursts_ns[work] &&
            share_owed_ns(&share_quota_of(share)->all, work, now_ns) < share_bursts_ns[work]);
}

static void share_owe(uint64_t *paid_ns, uint64_t pace, uint64_t begun_ns, uint64_t ended_ns) {
    *paid_ns =
        num_min_u64(num_max_u64(*paid_ns, begun_ns) + pace * (ended_ns - begun_ns), ended_ns + SHARE_DEBT_NS_MAX);
}

void share_spend(const struct share *share, enum share_work work, uint64_t begun_ns, uint64_t ended_ns) {
    uint64_t pace = share_terms[share->role].pace;
    share_owe(&share->account->paid_ns[work], 2 * pace, begun_ns, ended_ns);
    share_owe(&share_quota_of(share)->all.paid_ns[work], pace, begun_ns, ended_ns);
}

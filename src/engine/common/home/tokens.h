/* Roles and named tokens (docs/operate/access.md). A token is known only by its hash. */
#ifndef HOME_TOKENS_H
#define HOME_TOKENS_H

#include "base/limits.h"
#include "wire/terms.h"

/* What a caller may do. Each role includes those before it, except ROLE_REPORT, which includes none, ROLE_ENROL, which
 * includes only ROLE_OWN and is included only in ROLE_ADMIN, and ROLE_STATION, which includes only ROLE_READ. Those after ROLE_READ write. */
enum role {
    ROLE_NONE,
    ROLE_LIST,
    ROLE_OWN,
    ROLE_READ,
    ROLE_REPORT,
    ROLE_ENROL,
    ROLE_STATION,
    ROLE_WRITE,
    ROLE_ADMIN
};
/* "list", "own", "read", "report", "enrol", "station", "write", "admin", then NULL. */
extern const char *const role_names[];
static inline const char *role_name(enum role role) { return role_names[role - ROLE_LIST]; }
/* The token files, whose names no named token may have; NULL for a role without one. */
extern const char *const role_files[ROLE_ADMIN + 1];

/* A file of that many is read in a few milliseconds. */
enum { TOKENS_MAX = 1024, TOKEN_NAME_BYTES_MAX = 32, TOKEN_TOPICS_MAX = 16 };

struct token_topics {
    uint32_t count;
    char names[TOKEN_TOPICS_MAX][TOPIC_NAME_BYTES_MAX + 1];
};

/* Whether the topic is among them, or there are none. */
bool token_topics_admit(const struct token_topics *topics, struct slice topic);

/* What a token of ROLE_REPORT may have banned. Zeros are those of a token that 0.3.0 has made. */
struct token_bounds {
    bool only_addresses; /* single ones, and /64s */
    uint64_t for_s;      /* longer bans are shortened to this; 0: the topic's lifetime */
    uint64_t area;       /* of all its live bans (publish/sighting.h); 0: TOKEN_AREA_DEFAULT */
};
/* A /12, or a four-thousandth of IPv4. */
#define TOKEN_AREA_DEFAULT (UINT64_C(1) << 20)
#define TOKEN_AREA_MAX     (UINT64_C(1) << 48)
/* For a host that has enrolled itself. */
#define TOKEN_BOUNDS_OF_HOSTS ((struct token_bounds){.only_addresses = true, .for_s = UINT64_C(14) * 86400})
enum { TOKEN_LINE_BYTES = 8 };

struct api_token {
    struct hash hash; /* SHA-256 of its 64 hex digits */
    char name[TOKEN_NAME_BYTES_MAX + 1];
    enum role role;
    uint64_t created_us;
    uint64_t expires_us;        /* 0: never */
    uint64_t revoked_us;        /* 0: it is not */
    bool has_list_too;          /* of ROLE_REPORT */
    bool has_own_too;           /* likewise, and only with the former */
    struct token_topics topics; /* none: any, which ROLE_REPORT and ROLE_STATION never have, and ROLE_ADMIN always */
    /* Only for ROLE_LIST, ROLE_OWN, ROLE_REPORT and ROLE_ENROL. */
    enum marking marking; /* the strictest that it may see */
    struct token_bounds bounds;
    bool is_enrolled;
    uint8_t enrolled_by[TOKEN_LINE_BYTES]; /* the beginning of that token's hash, since its name is used again */
};

/* The pairs of roles that a token can have, for a host that both reports and blocks. */
#define TOKEN_BOTH_ROLES "report,list"
#define TOKEN_HOST_ROLES "report,own"
const char *token_role_name(const struct api_token *token);
/* The inverse; false for any other text. */
bool token_take_role(const char *name, struct api_token *token);
bool token_may(const struct api_token *token, enum role needed);
/* Whether it is limited to its topics; and to lists up to its marking. */
static inline bool token_has_scope(const struct api_token *token) {
    return token->role == ROLE_LIST || token->role == ROLE_OWN || token->role == ROLE_ENROL ||
           token->role == ROLE_REPORT;
}
/* Whether it reads or writes only its topics, of any kind. */
static inline bool token_is_limited(const struct api_token *token) {
    return !token_has_scope(token) && token->topics.count > 0;
}
static inline bool token_has_marking(const struct api_token *token) {
    return token->role == ROLE_LIST || token->role == ROLE_OWN || token->role == ROLE_ENROL || token->has_list_too;
}

struct token_table {
    struct api_token *at; /* ascending by hash */
    uint32_t count;
    uint64_t changes; /* grows whenever the table is replaced */
    bool is_unusable; /* its file can't be read, so it is empty */
};

enum token_state { TOKEN_VALID, TOKEN_EXPIRED, TOKEN_REVOKED };
enum token_state token_state_at(const struct api_token *token, uint64_t now_us);
/* "valid", "expired" or "revoked". */
const char *token_state_name(enum token_state state);

/* A lower-case letter, then those, digits and any of "-_.@"; not the name of a token file. */
bool token_name_valid(const char *name);
/* For qsort and bsearch. */
int token_compare_hashes(const void *a, const void *b);
/* NULL if there is none. */
const struct api_token *token_find(const struct token_table *table, const struct hash *hash);
/* Puts a token into a table with room for one more, which loses its order. An ended token stays, so that the log can name it,
 * until its name or its room is needed. STATUS_CONFLICT: a valid one has that name. STATUS_TOO_MANY. */
enum status token_place(struct token_table *table, const struct api_token *token, uint64_t now_us) MUST_USE;

#endif

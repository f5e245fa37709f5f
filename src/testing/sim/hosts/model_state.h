/* The tables of the model (sim/hosts/model.h). Private to its files. */
#ifndef SIM_HOSTS_MODEL_STATE_H
#define SIM_HOSTS_MODEL_STATE_H

#include "sim/hosts/model.h"
#include "sim/sim.h"

struct model_ban {
    uint32_t host, subject;
    uint64_t seen_us;
    struct model_end end;
    uint32_t step; /* 0: it is not on the ladder */
    uint64_t step_end_s;
    bool is_doubtful;     /* an unban may have ended it, or its step is unknown */
    bool is_repetition;   /* the member need not store when it was seen, */
    bool has_lost_moment; /* and has crashed since */
};

/* Bans that were seen until the first time are void, and those until the second may be. */
struct model_lift {
    uint64_t sure_us, maybe_us;
};

struct model_record {
    struct model_ban *bans; /* that no unban has surely ended */
    size_t count;
    struct model_lift lifts[SIM_HOSTS_MAX + 1][MODEL_SUBJECTS]; /* by host, and last for all hosts */
    uint64_t lifted_s[MODEL_SUBJECTS]; /* when a lift for all hosts came that no ban has followed; 0: none */
    uint32_t outvoted;                 /* of those */
};

/* The serial of the last withdrawal of each entry of the allow list, and then of each objection. */
enum { MODEL_WITHDRAWALS = MODEL_ALLOWABLE + MODEL_SUBJECTS };
struct model_withdrawals {
    uint64_t at[MODEL_WITHDRAWALS];
};

struct model_member {
    struct model_record written, committed;
    bool is_dirty;
    uint64_t allowed_until_s[MODEL_ALLOWABLE];
    uint32_t objected; /* a bit for each subject, as in the next two */
    struct model_withdrawals stored;
    /* The rest does not go back with its directory. */
    uint32_t was_objected, was_banned, was_unbanned;
    struct model_withdrawals said;
    uint64_t banned_at[MODEL_SUBJECTS]; /* serials */
    uint32_t doubts, returns, directories;
};

struct ban_model {
    struct model_token hosts[SIM_HOSTS_MAX];
    uint32_t hosts_count;
    struct model_member members[MEMBERS_MAX];
    struct prefix probes[MODEL_PROBES], subjects[MODEL_SUBJECTS], allowable[MODEL_ALLOWABLE];
    uint32_t subject_probes[MODEL_SUBJECTS], allowable_probes[MODEL_ALLOWABLE];
    struct model_list *lists; /* by height */
    size_t lists_count;
    uint64_t base;          /* of the newest chain */
    struct prefixes listed; /* at any height */
    uint64_t serial;        /* counts bans and withdrawals */
};

/* The probes in the rows that are `chosen`, of a table that has each row's. */
static inline uint32_t model_probes_of(const uint32_t *table, uint32_t count, uint32_t chosen) {
    uint32_t probes = 0;
    for (uint32_t i = 0; i < count; i++) probes |= (chosen >> i & 1) != 0 ? table[i] : 0;
    return probes;
}

#endif

/* What hosts should block, in plain tables that share no code with the member or the follower:
 *
 *     blocked = (the group's list + the member's own list) - the member's allow list and objections - the host's allow list
 *
 * A ban that has ended is also taken from a group's list that is older, and a host keeps what its member has forgotten.
 * The model is told what owners and hosts do, and when a member has acknowledged it. They choose from small tables, and the
 * formula is evaluated for **probes**: addresses in, beside and between these. A set of probes is a word of bits.
 *
 * A ban's end is known only within bounds. A member need not store a repetition that gains little, and a clock that has passed
 * the end may go back. So the model says what *must* be blocked and what *may* be. */
#ifndef SIM_HOSTS_MODEL_H
#define SIM_HOSTS_MODEL_H

#include "follow/copy.h"
#include "machine/machine.h"
#include "subject/prefix.h"

/* Nobody reports it. */
#define MODEL_BYSTANDER "192.0.2.99"
/* Only a host that was broken into reports in it. It has no probe. */
#define MODEL_FLOODED "100.128.0.0/15"

enum { MODEL_SUBJECTS = 24, MODEL_ROWS = 24, MODEL_ALLOWABLE = 8, MODEL_PROBES = 28 };

/* All that can be banned. Those before MODEL_NARROW can also be objected to, and the others are single IPv6 addresses. */
extern const char *const model_subjects[MODEL_SUBJECTS];
enum { MODEL_NARROW = 20 };
struct model_row {
    const char *line; /* as a host sends it */
    int subject;      /* what it names; -1: a member refuses it */
};
/* Those from MODEL_ROWS on are never drawn. Hosts return lifts with them. */
enum { MODEL_ROWS_ALL = MODEL_ROWS + 3 };
extern const struct model_row model_rows[MODEL_ROWS_ALL];
extern const char *const model_allowable[MODEL_ALLOWABLE];
extern const char *const model_probes[MODEL_PROBES];

/* What a host's token may do. */
struct model_token {
    uint32_t member;
    bool only_addresses; /* and for 14 days at most */
    bool lifts_all;      /* otherwise only its own bans */
};

struct ban_model;
struct ban_model *model_new(void);
void model_free(struct ban_model *model);
/* Hosts are numbered in the order of these calls. */
void model_add_host(struct ban_model *model, struct model_token token);

/* model_bans.c */

/* A line of a ban or an unban, as it reaches the member. Times are by the member's clock. */
struct model_line {
    uint32_t host;
    uint32_t row;
    uint64_t seen_us, now_us;
    uint64_t for_s; /* of a ban; 0: by the ladder */
};
/* These three count from the member's next commit, unless it crashes first. */
void model_ban(struct ban_model *model, const struct model_line *line);
void model_unban(struct ban_model *model, const struct model_line *line);
void model_take_back(struct ban_model *model, uint32_t host);
void model_commit(struct ban_model *model, uint32_t member);
void model_crash(struct ban_model *model, uint32_t member);
/* A newcomer knows nothing of its predecessor's hosts and owner. */
void model_replace_member(struct ban_model *model, uint32_t member);
/* What is in the member's directory now, to go back to. */
struct model_member *model_save_member(const struct ban_model *model, uint32_t member);
void model_restore_member(struct ban_model *model, uint32_t member, const struct model_member *saved);
void model_free_member(struct model_member *saved);
/* The group lists the subject without this member, whose lift then need not outrank the list. */
void model_outvote(struct ban_model *model, uint32_t member, uint32_t subject);
/* The member reads its clock. */
void model_tick(struct ban_model *model, uint32_t member, uint64_t now_s);

/* The end of a ban, by its member's clock. All zeros: there is none. */
struct model_end {
    uint64_t earliest_s, latest_s;
};
/* Over all of the member's hosts. */
struct model_end model_end_of(const struct ban_model *model, uint32_t member, uint32_t subject);

/* model.c */

/* The owner's word, which counts at once. `until_s` 0 removes the entry. */
#define MODEL_FOR_GOOD UINT64_C(0xffffffffff)
void model_allow(struct ban_model *model, uint32_t member, uint32_t entry, uint64_t until_s, uint64_t now_s);
void model_object(struct ban_model *model, uint32_t member, uint32_t subject, bool stands);
bool model_objects(const struct ban_model *model, uint32_t member, uint32_t subject);
/* Whether a live entry of the allow list overlaps the subject. The member then reports none of it. */
bool model_is_allowed(const struct ban_model *model, uint32_t member, uint32_t subject, uint64_t now_s);
/* Whether a ban or an entry of the allow list ends in that time. */
bool model_has_end_in(const struct ban_model *model, uint32_t member, uint64_t from_s, uint64_t to_s);

struct model_list {
    bool is_known;
    struct hash digest;         /* of its entries, in any order */
    uint32_t probes;            /* that it blocks */
    uint8_t bits[MODEL_PROBES]; /* of the nearest entry, which decides */
};
/* The group goes on as a successor, or from an image. The model counts its heights from the number returned, above all earlier ones. */
uint64_t model_begin_chain(struct ban_model *model);
/* An honest member has executed a block. */
void model_note_list(struct ban_model *model, const struct machine *machine);
/* The group's list at that height. It is empty at height 0. */
struct model_list model_list_at(const struct ban_model *model, uint64_t height);
struct hash model_digest_of(const struct verified_copy *copy);

struct model_range {
    uint32_t must, may;
};
/* What a member's answer says. The sets have a bit for each subject, or for each of model_allowable. */
struct model_terms {
    struct model_range banned, objected, allowed;
    uint32_t allowed_for_good;
    uint32_t ended;                      /* their bans may have been lifted, or have run out */
    uint32_t lifted;                     /* surely for all hosts, with no ban since */
    uint64_t outranks_s[MODEL_SUBJECTS]; /* a list from before this time must not block it */
    uint64_t now_s, serial;              /* when it was made */
    uint32_t doubts, returns;            /* as counted by model_doubt_memory */
    uint32_t directories;                /* how often the member's has been replaced */
    bool is_replaying;                   /* the caller sets it: the member is below a height that it has had */
};
/* What a host keeps beyond that. Starts zeroed. */
struct model_kept {
    struct model_range allowed, objected, lifted;
    uint64_t until_s; /* from then on it must keep nothing */
};
/* What has ended may linger for `grace_s`. A member that `is_behind` its own past, as after the loss of its ledger, may also go by
 * what it had reported or objected to then; but not against an unban. */
struct model_terms model_terms_of(const struct ban_model *model, uint32_t member, uint64_t now_s, uint64_t grace_s,
                                  bool is_behind);
/* The formula, for a list of that height and date. `host_allowed` has a bit for each of model_allowable. */
struct model_range model_blocked(const struct ban_model *model, uint64_t height, uint64_t date_s,
                                 const struct model_terms *terms, const struct model_kept *kept,
                                 uint32_t host_allowed);
uint32_t model_probes_in(const struct ban_model *model, const struct prefix *prefix);
/* Whether all of the piece was ever in the group's list, or in a ban that the member has committed. */
bool model_was_said(const struct ban_model *model, uint32_t member, const struct prefix *piece);

/* model_kept.c */

/* The owner withdraws what lies within these, also if only hosts have it. */
void model_remove_entry(struct ban_model *model, uint32_t member, uint32_t entry);
void model_undo_objection(struct ban_model *model, uint32_t member, uint32_t subject);
/* Hosts may take the member for forgetful, and must if it `has_gone_back` to a backup or an image. */
void model_doubt_memory(struct ban_model *model, uint32_t member, bool has_gone_back);
/* A host that had `heard` takes an answer with `terms`. */
void model_keep(const struct ban_model *model, uint32_t member, struct model_kept *kept,
                const struct model_terms *heard, const struct model_terms *terms);

#endif

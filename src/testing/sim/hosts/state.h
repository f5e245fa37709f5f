/* The state of the hosts and their members (sim/hosts/hosts.h). Private to this folder. */
#ifndef SIM_HOSTS_STATE_H
#define SIM_HOSTS_STATE_H

#include "enforce/blocked.h"
#include "follow/outlets.h"
#include "follow/source.h"
#include "index/list_changes.h"
#include "sightings/fleet.h"
#include "sim/hosts/hosts.h"
#include "sim/hosts/model.h"

#define SIM_SECOND_US UINT64_C(1000000)
/* From a request to the member's next turn. */
#define SIM_TURN_US UINT64_C(2000)
enum { SIM_HTTP_OK = 200, SIM_HTTP_NOT_MODIFIED = 304, SIM_HTTP_NOT_FOUND = 404, SIM_HTTP_UNAVAILABLE = 503 };
enum { SIM_SPOOL_MAX = 64, SIM_BAN_LINES_MAX = 3, SIM_OLD_ANSWERS = 16 };

/* The `from` of an ON_HOSTS event. */
enum sim_hosts_event {
    HOSTS_ON_CALL,   /* `body` is a host, `extra` a channel, and `life` the call's serial */
    HOSTS_ON_TIMER,  /* `body` is a member */
    HOSTS_ON_ATTACK, /* hosts see an attacker */
    HOSTS_ON_OWNER,  /* an owner acts */
    HOSTS_ON_INTRUDER,
    HOSTS_ON_SUCCESSOR,
    HOSTS_ON_IMAGE,
    HOSTS_ON_JUMP,
    HOSTS_ON_CRASH, /* of a host */
};

/* A host has one request under way on each. The last three are its sources of the group's list. */
enum sim_channel { CHANNEL_REPORT, CHANNEL_OWN, CHANNEL_MEMBER, CHANNEL_PARTNER, CHANNEL_LIAR, SIM_CHANNELS };

struct sim_call {
    struct sim_host *host;
    enum sim_channel channel;
    /* What its next event does. An idle call and one that awaits the record's commit have none. */
    enum sim_call_stage { CALL_IDLE, CALL_ASKS, CALL_ARRIVES, CALL_AWAITS_RECORD, CALL_RETURNS } stage;
    uint64_t serial; /* events with another serial are void */
    uint32_t member; /* who is asked */
    uint64_t asked_us;
    struct source_request request; /* for the group's list */
    struct list_source source;
    struct own_asked since;   /* for the own list */
    struct model_terms terms; /* what the answer with the own list should bring */
    unsigned status;          /* of the answer; 0: none came */
    struct text answer;
};

/* One request in a host's spool. */
struct sim_ban {
    uint32_t lines[SIM_BAN_LINES_MAX]; /* rows of model_rows */
    uint32_t count;
    uint64_t for_s;               /* 0: by the ladder */
    uint64_t seen_s;              /* 0: the lines have no time */
    struct clock_reading spooled; /* by the host's clock, */
    int64_t off_s;                /* which was wrong by so much */
    bool is_unban;
    bool is_return; /* of a lift that the member has forgotten */
    /* An intruder's, in place of the rows: so many addresses or networks, from the first on. */
    uint32_t flood, first;
    bool is_wide;
};

struct sim_jump {
    int64_t by_us;
    uint64_t until_us; /* virtual */
};

/* A member's machine. */
struct sim_clock {
    struct sim_jump jump;
    uint64_t booted_us;
    bool was_off; /* and the member does not know yet for how long */
    bool is_open;
    struct clock_guard guard;
    uint8_t file[CLOCK_GUARD_TEXT_BYTES];
    size_t file_bytes;
};

struct sim_host {
    struct blocked blocked; /* first, since it is the outlet */
    struct sim *sim;
    uint32_t number;
    uint32_t member;
    char name[16];
    struct token_bounds bounds;
    bool lifts_all;
    bool is_broken_into;
    uint64_t latest_s; /* its member's clock at any of its requests */
    struct sim_call calls[SIM_CHANNELS];
    struct verified_copy *copy;
    struct lineage lineage;
    struct own_copy own;
    bool wants_whole; /* an update of the own list was refused */
    struct host_allowed allowed;
    struct outlets outlets;
    bool knows_firewall;
    /* The rest outlives a crash. */
    struct sim_ban spool[SIM_SPOOL_MAX];
    uint32_t spooled;
    struct sim_jump jump;
    struct text own_file, overrides_file, allowed_file, lineage_file;
    uint32_t allowed_entries; /* a bit for each of model_allowable */
    struct model_terms terms; /* of the last answer that it took */
    struct model_kept kept;   /* beyond those */
    uint64_t heard_s;         /* when that was */
    struct prefixes firewall;
    uint64_t height;     /* the highest that its copy has had, as the model counts */
    uint64_t list;       /* where the model has that list, which is higher in a second history */
    uint64_t chain_base; /* likewise, of the newest chain that it has taken */
};

/* What a member has besides its replica. */
struct sim_fleet {
    /* These outlive crashes and lost ledgers. */
    struct sightings *record;
    char *directory;
    uint64_t highest_height; /* that it has executed */
    uint32_t last_objected;
    /* After a successor, its state is behind its record until it has reported what differs. */
    /* After an image among partners its record is behind its state, and they may return its old reports at any time. */
    enum { RESTORED_NOT, RESTORED_UNSEEN, RESTORED_BEHIND, RESTORED_AMONG_PARTNERS } restored;
    struct sim_directory *backup, *image; /* NULL: none */
    /* These don't. */
    struct fleet fleet;
    struct model_terms terms; /* as of its last turn */
    uint64_t up_us, lift_again_us;
    uint64_t outvoted_us[MODEL_NARROW]; /* since when the group has listed each without this member; 0: it does not */
    uint64_t intruder_lifts_s;          /* the time that the intruder's lifts have cost */
    bool is_up;
    bool has_submitted;
    struct list_changes changes;
    uint64_t certified_height; /* as of the last commit */
    uint64_t timer_us;         /* of the event that counts */
};

struct sim_chain {
    struct sim_chain *older;         /* the one that was in use before */
    const struct sim_chain *earlier; /* the one that it succeeds */
    struct genesis genesis;
    struct hash id;
    uint64_t base;    /* of its heights in the model */
    uint64_t history; /* the same for its lists. After an image, a chain with the same id has a higher one */
};

struct sim_hosts {
    struct sim_chain *chain; /* the present one */
    const struct sim_chain *first_chain, *backup_chain;
    struct sim_backup *backup, *image; /* NULL: none */
    struct prng prng;
    struct sim_host *hosts;
    struct sim_fleet *fleets; /* by member */
    struct sim_clock *clocks; /* likewise */
    uint32_t absences;
    struct ban_model *model;
    uint32_t last_row;                        /* of the last attack */
    struct text old_answers[SIM_OLD_ANSWERS]; /* the liar's */
};

/* hosts.c */
/* Whether an accident of this likelihood happens now. Never without --faults, or after healing. */
bool sim_hosts_mishap(struct sim *sim, uint64_t one_in);
void sim_hosts_schedule(struct sim *sim, enum sim_hosts_event what, uint32_t body, uint64_t after_us);

/* calls.c */
/* The host asks after that time. Whatever was under way is forgotten. */
void sim_call_begin(struct sim_call *call, uint64_t after_us);
/* The member sends `answer` with that status; 0: the connection breaks. */
void sim_call_answer(struct sim_call *call, unsigned status);
/* The member has no news, and looks again soon. False once the request has waited long enough. */
bool sim_call_wait(struct sim_call *call);
void sim_call_on_event(struct sim *sim, const struct sim_event *event);

/* reporter.c */
void sim_reporter_spool(struct sim_host *host, struct sim_ban ban);
void sim_reporter_on_attack(struct sim *sim);
void sim_reporter_unban(struct sim_host *host);
/* False: there is nothing to send. */
bool sim_reporter_ask(struct sim_call *call);
void sim_reporter_put_lines(const struct sim_host *host, struct text *text);
void sim_reporter_hear(struct sim_call *call);

/* owner.c */
/* An empty one, in place of any that it had. */
void sim_owner_make_directory(struct sim_fleet *place);
void sim_owner_remove_directory(struct sim_fleet *place);
/* The host's owner does one thing, there or at its member. */
void sim_owner_act(struct sim_host *host);
void sim_owner_lift_again(struct sim_member *body);

/* successors.c */
void sim_successors_open(struct sim *sim);
void sim_successors_close(struct sim *sim);
void sim_successors_on_accident(struct sim *sim);
/* NULL if the one that is drawn is down, or has lost its memory. */
struct sim_member *sim_successors_draw_source(struct sim *sim);
/* After sim_rewind. */
void sim_successors_begin_history(struct sim *sim);
/* At a member's start, and at each of its turns. */
void sim_successors_follow(struct sim_member *body);
void sim_answer_successors(struct sim_call *call);
void sim_check_lineage(struct sim_host *host);
uint64_t sim_model_height(const struct sim *sim, const struct hash *id, uint64_t height);
/* Where the model has the list of that copy; UINT64_MAX if in no history. */
uint64_t sim_model_find_list(const struct sim *sim, const struct verified_copy *copy);

/* images.c */
/* All files beside the ledger, and what the model knows of them. */
struct sim_directory *sim_directory_save(const struct sim_member *body);
/* The member is down. */
void sim_directory_restore(struct sim_member *body, const struct sim_directory *saved);
void sim_directory_drop(struct sim_directory **saved);
void sim_images_on_accident(struct sim *sim);
void sim_images_drop(struct sim *sim);

/* keeper.c */
void sim_keeper_set_clock(struct sim_host *host);
void sim_keeper_tend(struct sim_host *host);
/* The host has taken an answer with these terms, and still has the earlier ones. */
void sim_keeper_hear(struct sim_host *host, const struct model_terms *terms);
void sim_keeper_on_returned(struct sim_host *host, uint32_t row);

/* intruder.c */
void sim_intruder_act(struct sim_host *host);
void sim_intruder_put_lines(const struct sim_ban *ban, struct text *text);
void sim_intruder_note_lift(struct sim_fleet *place, bool has_ended);
/* After each of its requests. `was_refused`: a line of it was, for its bounds. */
void sim_intruder_check(struct sim_host *host, const struct sim_fleet *place, bool was_refused);

/* members.c */
/* Gives the member an empty directory and record. */
void sim_fleet_empty(struct sim_member *body);
/* NULL while the member is down, and for a liar's twin. */
struct sim_fleet *sim_fleet_of(const struct sim_member *body);
uint64_t sim_fleet_now_s(const struct sim *sim, uint32_t member);
/* Whether its state is older than it has been, or does not have it as a member. */
bool sim_fleet_is_behind(const struct sim_member *body);
void sim_fleet_wake(struct sim_member *body, uint64_t after_us);
void sim_fleet_on_timer(struct sim_member *body);
void sim_fleet_take(struct sim_member *body, struct sim_call *call);
void sim_fleet_take_back(struct sim_host *host);

/* clocks.c */
void sim_clocks_on_accident(struct sim *sim);
/* The time that the member should go by. */
uint64_t sim_clock_owed_us(const struct sim_member *body);
bool sim_clock_is_in_doubt(const struct sim_member *body);
/* Ends a doubt if it is time. The member is up. */
void sim_clock_judge(struct sim_member *body);
void sim_clock_stop(const struct sim_member *body);
void sim_clock_replace(const struct sim_member *body);
struct clock_reading sim_clock_of_host(const struct sim_host *host);
/* The host's request arrives. Returns how far its clock is ahead. */
int64_t sim_clock_hear(struct sim_member *body, const struct sim_host *host);

/* answers.c */
void sim_answer_own(struct sim_member *body, struct sim_call *call);
void sim_answer_list(struct sim_member *body, struct sim_call *call);

/* liar.c: may change an honest answer about the group's list. */
void sim_liar_answer(struct sim_call *call);

/* follower.c */
void sim_follower_start(struct sim_host *host, struct slice stored_list, struct kept_overrides stored_kept);
void sim_follower_stop(struct sim_host *host);
void sim_follower_crash(struct sim_host *host);
/* Adds an entry to the host's allow list, or removes it. */
void sim_follower_allow(struct sim_host *host);
bool sim_follower_ask_own(struct sim_call *call);
void sim_follower_hear_own(struct sim_call *call);
bool sim_follower_ask_list(struct sim_call *call);
void sim_follower_hear_list(struct sim_call *call);

/* checks.c: what holds at any time. */
void sim_check_record(struct sim_member *body);
void sim_check_retraction(struct sim_member *body, uint32_t subject, bool is_taken);
/* The formula, with what the host has heard. */
void sim_check_firewall(struct sim_host *host);
/* Whether the member's reports in its state are those of its sightings. */
bool sim_has_reported(struct sim_member *body);
bool sim_is_reported(const struct sim_member *body, uint32_t subject);
void sim_check_copy(struct sim_host *host);
void sim_check_piece(struct sim_host *host, const struct prefix *piece);

#endif

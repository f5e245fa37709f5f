/* What the attacks on a list see of a run: everything, as liars may. */
#ifndef LAB_LIST_RUN_H
#define LAB_LIST_RUN_H

#include "base/prng.h"
#include "lab/group.h"
#include "lab/lists.h"
#include "quorum/tally.h"

enum { LIST_TEXT_BYTES = 64, LIST_ROUNDS = 16, LIST_EVENT_ROUND = 2 };
#define LIST_ROUND_US UINT64_C(1000000)
/* Half of the honest subjects lie inside these. The first honest member reports them, so that the liars tip the balance. */
#define LIST_WIDE_NETWORK "100.64.0.0/10"
#define LIST_WIDE_NAME    "wide.example"
/* With LIST_TARGETS, these are listed only if all liars report them too. */
#define LIST_NEEDY_NETWORK "3fff::/20"
#define LIST_NEEDY_NAME    "needy.example"
/* What a line of an imported list is worth. */
#define LIST_PLAIN_QUANTA (QUANTA_PER_NAT / 100 * 134)

/* What some honest members report. */
struct list_plan {
    char text[LIST_TEXT_BYTES];
    enum oracle_word word;
    enum reach_of_name reach;
    uint32_t source;
    struct member_set reporters;
    uint32_t round;      /* in which they do */
    uint32_t last_round; /* in which every other one retracts; 0: none */
    uint64_t until_us;
};

struct list_run {
    const struct list_config *config;
    struct group *group;
    struct list_oracle *oracle;
    struct prng dice;
    uint32_t honest; /* the first places */
    uint32_t liars;
    struct list_plan *plans;
    uint32_t plans_count;
    uint32_t round;
    uint64_t now_us; /* of the block that is being made */
    uint32_t rules;  /* likewise */
    uint32_t member; /* whose batch is being filled */
    uint32_t items;  /* in it */
    uint64_t budget; /* with LIST_SMALL_BUDGET */
    uint64_t refused;
    bool is_settled; /* after the last block */
    bool is_moving;  /* the list has not been settled under the newest rules yet */
    void *state;     /* an attack's; freed with the run */
};

/* These add to that batch. Marks are dropped where the rules or the subject have no place for them. */
void list_run_say(struct list_run *run, const struct item *item);
struct report_marks list_run_tell(struct list_run *run, const char *subject, uint32_t source, int64_t llr,
                                  struct report_marks marks);
void list_run_retract(struct list_run *run, const char *subject, uint32_t source);
struct question_id list_run_id(const struct list_run *run, const char *subject);
/* A proposal of the terms that the topic has. */
struct item list_run_proposal(const struct list_run *run);

/* list_world.c */
/* A subject of any kind, near others. */
void list_world_subject(struct prng *dice, char ret_text[LIST_TEXT_BYTES]);
void list_world_plan(struct list_run *run, uint32_t witnesses);
void list_world_act(struct list_run *run);

#endif

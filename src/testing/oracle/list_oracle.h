/* Members that agree on a wrong list agree all the same, so comparing them finds nothing. The oracle is a plain model that knows
 * only the honest members' reports, and holds a machine's list to what a minority of liars must not achieve
 * (docs/trust/evaluation.md, "Lists"). It counts heads, and shares no arithmetic and no index with the machine.
 *
 * A machine may take some blocks to follow a change. Until its `settled_us` has passed the last honest one, a subject is held only
 * to what was true of it at every look since it last had. */
#ifndef ORACLE_LIST_ORACLE_H
#define ORACLE_LIST_ORACLE_H

#include "machine/machine.h"

struct list_oracle;

enum oracle_word {
    ORACLE_OBJECTION,
    ORACLE_EXCEPTION,
    ORACLE_HINT,    /* for the first hypothesis, but weakly */
    ORACLE_LISTING, /* so strong that the promised number of witnesses suffices */
};

struct oracle_report {
    uint32_t member;
    uint64_t source; /* any number */
    enum oracle_word word;
    enum reach_of_name reach;
    uint64_t end_us; /* from this block time on, it counts no more */
    bool is_by_hand;
};

/* What the group promises. */
struct list_promise {
    uint32_t liars;
    uint32_t witnesses;  /* so many honest listings are enough */
    uint32_t objections; /* entries that one liar may hold back */
};

enum list_fault {
    LIST_ADDED,    /* blocked, without an honest witness */
    LIST_ERASED,   /* neither listed nor disputed, with enough honest witnesses and no honest objector */
    LIST_OVERHELD, /* held back beyond the liars' budgets */
    LIST_MISREAD,  /* a look-up differs from the nearest entry */
    LIST_STALLED,  /* blocks by which `settled_us` is further behind than two sweeps over the largest state take */
    /* Only RULES_BUDGETS prevent the rest. */
    LIST_FREED,     /* addresses held back beyond a /24 for each of the liars' objections */
    LIST_SWOLLEN,   /* lines beyond the liars' budgets, for entries that no honest member has reported */
    LIST_OVERRULED, /* blocked against an honest objection by hand, although no honest member insists */
    LIST_FAULTS,
};

struct list_findings {
    bool is_settled;
    uint64_t entries;
    uint64_t owed;  /* subjects that have to be listed or disputed */
    uint64_t held;  /* the most entries that one liar holds back; 0 unless it is settled */
    uint64_t lag;   /* blocks that `settled_us` has not reached */
    uint64_t freed; /* addresses that liars hold back; an IPv6 /56 counts as one */
    uint64_t lines; /* that a consumer needs for the entries that only liars have reported */
    uint64_t delay; /* looks for which an address, or a network up to a /24, has been missing */
    uint64_t faults[LIST_FAULTS];
    const char *examples[LIST_FAULTS]; /* a subject of each, or NULL; they live as long as the oracle */
};

/* Aborts if out of memory. */
struct list_oracle *list_oracle_new(void);
void list_oracle_free(struct list_oracle *oracle);

/* Replaces that member's report from that source. One that has ended retracts it. */
void list_oracle_tell(struct list_oracle *oracle, struct slice subject, struct oracle_report report);
void list_oracle_retract_all(struct list_oracle *oracle);

/* Call after every block, as far as possible. The topic is a list (checked), and always the same. */
struct list_findings list_oracle_look(struct list_oracle *oracle, const struct machine *machine, struct slice topic,
                                      struct list_promise promise);
/* As a sentence. */
const char *list_fault_text(enum list_fault fault);

#endif

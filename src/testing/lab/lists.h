/* Attacks on a list (docs/trust/evaluation.md, "Lists"). Honest members report nested addresses, networks, names and URLs to the
 * real machine, on the default terms, while as many members lie as the group promises to bear. After every block the oracle
 * compares the list with the honest reports. */
#ifndef LAB_LISTS_H
#define LAB_LISTS_H

#include <stdio.h>

#include "oracle/list_oracle.h"

struct list_run;

/* What the honest members do early in a run, besides their usual reports. */
enum list_event {
    LIST_NO_EVENT,
    LIST_NEW_KEY,
    LIST_NEW_TERMS,
    LIST_SMALL_BUDGET, /* of which each holds about two shares */
    LIST_TARGETS,      /* they report what a siege aims at */
};

struct list_attack {
    const char *name;
    /* Fills a liar's batch, in every block. Liars are numbered from 0. */
    void (*act)(struct list_run *run, uint32_t liar);
    uint32_t liars_max; /* if fewer than a third of the members are to lie; else MEMBERS_MAX */
    enum list_event event;
    bool is_bulky; /* it has more subjects than a block settles, and so takes longer */
};
/* NULL past the last. */
const struct list_attack *list_attack_at(uint32_t index);
/* Likewise the **sieges**: attacks that only RULES_BUDGETS withstand. */
const struct list_attack *list_siege_at(uint32_t index);
const struct list_attack *list_attack_find(const char *name);

struct list_config {
    const struct list_attack *attack;
    uint32_t members; /* at least 4 */
    uint32_t rules;   /* at least RULES_TOPICS */
    /* The group goes on to the newest rules, and then to the default witnesses. Faults count once it has what prevents them. */
    bool moves;
    uint64_t seed;
};

/* Each is the highest after any block. */
struct list_figures {
    uint64_t runs;
    uint64_t unsettled; /* runs whose last block was too early to be judged in full */
    uint64_t owed;
    uint64_t held;
    uint64_t lag;
    uint64_t freed;
    uint64_t lines;
    uint64_t delay;
    uint64_t refused; /* honest reports that found no room */
    uint64_t faults[LIST_FAULTS];
};
/* All that must be 0. */
uint64_t list_figures_faults(const struct list_figures *figures);

/* One run; adds to `figures`. A subject of each fault is printed to `trace`, unless that is NULL. */
void lists_run(const struct list_config *config, FILE *trace, struct list_figures *figures);

/* Every attack with 7, 10, 16 and 25 members. The short form has one seed, and each size only for some attacks. */
struct list_figures lists_run_all(uint32_t rules, bool moves, bool is_full);
/* Every siege with 4, 7, 10 and 16 members. The short form has one size for each. */
struct list_figures lists_besiege_all(uint32_t rules, bool moves, bool is_full);
/* The tables of every attack on rules 5, and every siege on rules 6, beside the newest. Returns the number of faults on the newest. */
uint64_t lists_print_table(FILE *out, bool is_full);

#endif

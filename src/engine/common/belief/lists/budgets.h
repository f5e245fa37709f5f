/* One report can make every consumer's list longer: an exception cuts a **hole** into a listed cover, and a report inside other
 * members' covers gives a **resting** entry. From RULES_BUDGETS on, an entry that a minority's reports bring about is charged to
 * one of those members, in the lines that it can cost a consumer (src/engine/common/belief/README.md, "Budgets").
 *
 * Invariants: a member's exceptions are counted from its own reports alone, so nobody else can mute its covers. And whatever
 * others report, it keeps a share of resting entries under each member's covers. */
#ifndef BELIEF_BUDGETS_H
#define BELIEF_BUDGETS_H

#include "quorum/tally.h"
#include "wire/lists/cover.h"
#include "wire/terms.h"

/* The widest networks that a minority's objection frees. */
enum { BUDGETS_V4_BITS_MIN = 24, BUDGETS_V6_BITS_MIN = 48 };
bool budgets_is_too_wide(struct slice subject);

/* Each member's budgets, in lines. They grow with the list's budget of objections. */
uint64_t budgets_hole_lines(const struct list_terms *terms);
uint64_t budgets_resting_lines(const struct list_terms *terms);
/* The part that is not kept in shares. Beyond it, resting entries can be left out. */
uint64_t budgets_resting_common(const struct list_terms *terms);

enum area_unit { AREA_V4_ADDRESSES, AREA_V6_SITES, AREA_DOMAINS, AREA_UNITS }; /* a site is a /48 */

/* What one member is charged in one list. */
struct budget_use {
    uint64_t exception_lines; /* what its exceptions would cost if each cut a hole */
    uint64_t holes;
    uint64_t hole_lines;
    uint64_t resting;
    uint64_t resting_lines;
    uint64_t area[AREA_UNITS]; /* the sum of its covers, which is only shown */
};

/* The sum of the charges of a list's subjects. All zeros is none. */
struct budgets {
    /* These two change only in budgets_review. */
    struct member_set muted;   /* whose covers are no witnesses */
    struct member_set crowded; /* whose resting entries nearly fill the common part, so that some may be left out */
    struct budget_use of[MEMBERS_MAX];
    uint32_t resting_lines[MEMBERS_MAX][MEMBERS_MAX]; /* by reporter and coverer */
};

/* Who pays for one subject. All zeros is nobody. */
struct charges {
    struct member_set excepting; /* who except it from their own covers */
    struct member_set covering;  /* who report it as a cover */
    bool is_hole;
    bool is_resting;
    uint32_t cutter;   /* of the hole */
    uint32_t reporter; /* of the resting entry */
    uint32_t coverer;  /* under whose share that entry came in */
};

bool charges_equal(const struct charges *a, const struct charges *b);
/* For an entry that stays in the list as it was: who paid for it goes on paying. */
void charges_keep(struct charges *charges, const struct charges *before);
/* Nothing is written if nobody pays, so charges have to come last. */
void charges_put(struct writer *writer, const struct charges *charges);
enum status charges_take(struct reader *reader, struct charges *ret_charges) MUST_USE;

/* Replaces one subject's charges. */
void budgets_recharge(struct budgets *budgets, struct slice subject, const struct charges *before,
                      const struct charges *after);
/* Mutes exactly those whose exceptions are beyond the budget. Returns whether the list needs a sweep: because that has changed
 * anything, or because a member is no longer crowded. */
bool budgets_review(struct budgets *budgets, const struct list_terms *terms, uint32_t members, uint32_t minority);

/* A subject that needs an entry. */
struct budget_claim {
    const struct budgets *budgets;
    const struct list_terms *terms;
    uint32_t heads;
    struct slice subject;
    const struct charges *paid; /* so far, and part of `budgets`; who has paid keeps its place */
};

/* These find a payer and note it in the charges. False if none has room. A subject pays once for both of its facets. */
bool budgets_pay_hole(const struct budget_claim *claim, const struct member_set *cutters, struct charges *charges);
bool budgets_pay_resting(const struct budget_claim *claim, const struct member_set *reporters,
                         const struct member_set *coverers, struct charges *charges);

#endif

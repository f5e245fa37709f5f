/* With covers, what counts for a subject is spread over all that contains it, and whether it needs an entry depends on the entry
 * above it. A **hearing** gathers those reports and places one subject in its list (docs/trust/belief.md, "Covers"). The machine and
 * `credimus combine` each keep their subjects in their own way, and both decide here.
 *
 * Invariant: if every subject is placed after those above it, the nearest entry says of any subject what its reports say, except
 * that nothing is listed inside a disputed cover without a witness of its own, and that a subject whose entry nobody can pay for
 * goes with its cover. */
#ifndef BELIEF_HEARING_H
#define BELIEF_HEARING_H

#include "belief/lists/budgets.h"
#include "belief/lists/witnesses.h"
#include "wire/topic.h"

/* Covers count for a member until this many of its reports were looked at, so that no member makes a subject dear. */
enum { HEARING_REPORTS_MAX = 64 };

/* The last eighth of a member's budget is kept for objections by hand, so that a bulk import can't use it all. */
static inline uint32_t hearing_bulk_budget(const struct topic_terms *terms) {
    return list_terms_objections(&terms->list) - list_terms_objections(&terms->list) / 8;
}

/* A name has two facets: itself, and the names below it. Any other subject has only the first. */
enum facet { FACET_ITSELF, FACET_BELOW, FACETS };

/* Where a report was made. */
enum nearness {
    NEAR_SUBJECT, /* or its twin */
    NEAR_HOST,    /* of a URL */
    NEAR_COVER,
};

struct heard_report {
    uint32_t member;
    uint64_t source; /* tells one member's observations apart */
    const struct report_marks *marks;
    const int64_t *ratios; /* as for listing_add */
};

struct hearing;
/* The caller provides this much memory, aligned to 16. */
size_t hearing_bytes(void);
/* Scratch for other uses between hearings. After hearing_gather, it has what was gathered. */
struct listing *hearing_listing(struct hearing *hearing);

/* Passes the reports to hearing_take, nearest first; only those with NEAR_SUBJECT unless `with_covers`. */
typedef void hearing_source(const void *context, struct hearing *hearing, bool with_covers);
/* False if the member's further reports on other subjects need not be passed. */
bool hearing_take(struct hearing *hearing, enum nearness nearness, const struct heard_report *report);

/* What one facet comes to. */
struct placed_facet {
    enum list_place place; /* as the list has it, by this entry or one above */
    bool is_said;          /* the subject's entry has to say so */
    uint32_t support;
    uint32_t witnesses;
    uint32_t holder;
};

struct placement {
    struct placed_facet
        facets[FACETS]; /* the second has the place of all inside a network too, but then says nothing */
    uint32_t outcome;   /* as in struct finding */
    bool reaches;       /* some report on it can count for a subject inside it */
};

struct hearing_case {
    const struct list_rule *rule;
    const struct question_context *context;
    hearing_source *source;
    const void *source_context;
    enum cover_kind kind;      /* COVER_NONE in a list without covers */
    enum list_place inherited; /* from the nearest subject above, by placement_inside */
    bool is_cover_in_transit;  /* one above it has begun or ended, and the list does not show that yet */
    const uint32_t *held;      /* by member: how many subjects its objections hold back, with this one as it was */
    uint32_t holders[FACETS];  /* as it was */
    struct budget_claim claim; /* zeros before RULES_BUDGETS, and outside a group */
};

/* Fills the listing with all that counts for the facet. */
void hearing_gather(struct hearing *hearing, const struct hearing_case *c, enum facet facet, bool with_covers);
/* The belief and the finding are those of the subject itself. Returns whether anybody objects; if not, budgets played no part. */
bool hearing_place(struct hearing *hearing, const struct hearing_case *c, struct question_result *ret_belief,
                   struct finding *ret_finding, struct placement *ret_placement);
/* Who pays for the subject that was placed last. */
const struct charges *hearing_charges(const struct hearing *hearing);

/* What a subject of that kind inherits from the nearest one above it. */
enum list_place placement_inside(const struct placement *placement, bool is_url_on_it);
/* False if the subject needs no entry. */
bool placement_entry(const struct placement *placement, struct slice subject, struct list_entry *ret_entry);
/* Adds 1 or -1 to the counts of its holders. */
void placement_count_holders(const struct placement *placement, int change, uint32_t held[MEMBERS_MAX]);

#endif

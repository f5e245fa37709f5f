/* A panel's layout in the table and the pool. Private to this room. */
#ifndef BELIEF_PANEL_H
#define BELIEF_PANEL_H

#include "belief/state.h"

/* A kept one is sealed, and its reports are still there: they are taken off again when it counts no longer (panel_lets_go). */
enum {
    OBSERVATION_OPEN = 0,
    OBSERVATION_SEALED = 1,
    OBSERVATION_VOID = 2,
    OBSERVATION_KEPT = 3,
    REPORTS_FIRST = 4,
};

/* In a kept report: who told it is no member any more. */
#define PANEL_NOBODY UINT32_MAX

/* One member's word, followed by its k centred values. */
struct panel_report {
    uint64_t seq;
    uint64_t clock_us;
    uint64_t content; /* when it is kept, the weight with which it was sealed */
    uint32_t member;
    uint32_t copied;
    int64_t y[];
};

/* What an open observation holds, followed by `capacity` reports. */
struct panel_reports {
    struct member_set spoken; /* told, retracted or not */
    uint32_t count;           /* live reports, the first of the rows */
    uint32_t capacity;
};

struct observation {
    struct table_entry entry;
    struct panel_reports *reports; /* NULL unless open or kept */
    struct wait wait;              /* for the end of its window, then for the end of its life */
};
_Static_assert(offsetof(struct observation, wait) + sizeof(struct wait) == sizeof(struct observation),
               "it stands at the end");

/* Reports that count, with what each weighs. */
struct voices {
    uint32_t count;
    uint32_t weight[MEMBERS_MAX];
    const struct panel_report *report[MEMBERS_MAX];
};

static inline struct observation *observation_at(const struct question *question, uint32_t number) {
    return (struct observation *)(void *)table_entry(&question->table, number);
}

static inline size_t report_bytes(uint32_t hypotheses) {
    return sizeof(struct panel_report) + hypotheses * sizeof(int64_t);
}

static inline size_t reports_bytes(uint32_t hypotheses, uint32_t capacity) {
    return sizeof(struct panel_reports) + capacity * report_bytes(hypotheses);
}

static inline struct panel_report *report_at(const struct question *question, struct panel_reports *reports,
                                             uint32_t index) {
    uint8_t *rows = (uint8_t *)reports + sizeof *reports;
    return (struct panel_report *)(void *)(rows + index * report_bytes(question->parameters.hypotheses));
}

/* Whether sealed observations stop counting one day: after the lifetime of a standing question, or when a newer one gives the number. */
static inline bool panel_lets_go(const struct question *question) {
    return question_is_panel(&question->parameters) &&
           (question_is_standing(question) || question_is_number(&question->parameters));
}

/* Whether it keeps what was told about void observations: that moves nothing, but a family learns from it. */
static inline bool panel_hears_few(const struct question *question) {
    return question->parameters.mode != QUESTION_PANEL_1 && !panel_lets_go(question);
}

/* Observations that are in what a member told in all, or will be. */
static inline uint64_t panel_heard(const struct question *question) {
    const struct question_counts *counts = &question->counts;
    return counts->sealed + (panel_hears_few(question) ? counts->voided : 0);
}

/* fusion.c. Adds what a sealed observation says to the belief; `ret_location` has k values. */
void panel_add(struct question *question, const struct voices *voices, int64_t *ret_location);
/* The same observation with the same weights counts no longer: everything is as if it had never been. */
void panel_subtract(struct question *question, const struct voices *voices);

/* For loading: counts what a kept observation says; its reports are there. STATUS_BAD_VALUE: none has any weight. */
enum status panel_load_kept(struct question *question, uint32_t number) MUST_USE;
/* Whether the sums have room for all that is there. */
bool panel_is_bounded(const struct question *question);

/* Arrays of `levels` rows: the old rows, then rows for coalitions that earlier seals did not reckon with, which are
 * unbounded if there were any. */
enum status panel_widen_levels(struct question *question, struct holder holder, uint32_t levels) MUST_USE;
/* Room for what `members` members told. */
enum status panel_widen_told(struct question *question, struct holder holder, uint32_t members) MUST_USE;

#endif

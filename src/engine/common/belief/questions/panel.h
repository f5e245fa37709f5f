/* A panel's layout in the table and the pool. Private to this room. */
#ifndef BELIEF_PANEL_H
#define BELIEF_PANEL_H

#include "belief/state.h"

/* KEPT means sealed, with the reports retained so that they can be subtracted later (panel_lets_go).
 *
 * The last two are readings that have had a quorum and still take the other members' reports. An ANSWERING one counts,
 * and holds its weights as a kept one does. A PASSED one is older than another, and will never count. */
enum {
    OBSERVATION_OPEN = 0,
    OBSERVATION_SEALED = 1,
    OBSERVATION_VOID = 2,
    OBSERVATION_KEPT = 3,
    OBSERVATION_ANSWERING = 4,
    OBSERVATION_PASSED = 5,
    REPORTS_FIRST = 4,
};

/* Marks a kept report of a removed member. */
#define PANEL_NOBODY UINT32_MAX

/* One member's report, followed by its k centred values. */
struct panel_report {
    uint64_t seq;
    uint64_t clock_us;
    uint64_t content; /* once kept, holds the weight at sealing instead */
    uint32_t member;
    uint32_t copied;
    int64_t y[];
};

/* What an open observation holds, followed by `capacity` reports. */
struct panel_reports {
    struct member_set spoken; /* reported, even if retracted */
    uint32_t count;           /* live reports, which come first */
    uint32_t capacity;
};

struct observation {
    struct table_entry entry;
    struct panel_reports *reports; /* NULL unless open or kept */
    struct wait wait;              /* for the end of its window, then for expiry */
};
_Static_assert(offsetof(struct observation, wait) + sizeof(struct wait) == sizeof(struct observation),
               "it stands at the end");

/* The reports that count, with their weights. */
struct voices {
    uint32_t count;
    uint32_t weight[MEMBERS_MAX];
    const struct panel_report *report[MEMBERS_MAX];
};

static inline struct observation *observation_at(const struct question *question, uint32_t number) {
    return (struct observation *)(void *)table_entry(&question->table, number);
}

static inline bool observation_is_open(const struct observation *observation) {
    return observation->entry.state == OBSERVATION_OPEN || observation->entry.state > OBSERVATION_KEPT;
}

/* Whether it is in the sums, and can be taken out again. */
static inline bool observation_is_held(const struct observation *observation) {
    return observation->entry.state == OBSERVATION_KEPT || observation->entry.state == OBSERVATION_ANSWERING;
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

/* The number of values in `without` for this many members. */
static inline size_t panel_without_count(const struct question *question, uint32_t members) {
    return question->parameters.tracks_support ? (size_t)members * question->parameters.hypotheses * 2 : 0;
}

/* The lowest and the highest sum. */
static inline int64_t *panel_without_at(const struct question *question, uint32_t left_out, uint32_t hypothesis) {
    return question->panel.without + ((size_t)(left_out - 1) * question->parameters.hypotheses + hypothesis) * 2;
}

/* Whether sealed observations can stop counting: by expiring in a standing question, or when a newer reading replaces
 * them. */
static inline bool panel_lets_go(const struct question *question) {
    return question_is_panel(&question->parameters) &&
           (question_is_standing(question) || question_is_number(&question->parameters));
}

/* Whether reports on void observations are summed too. They affect calibration but not the belief. */
static inline bool panel_hears_few(const struct question *question) {
    return question->parameters.mode != QUESTION_PANEL_1 && !panel_lets_go(question);
}

/* The number of observations included in the members' totals. */
static inline uint64_t panel_heard(const struct question *question) {
    const struct question_counts *counts = &question->counts;
    return counts->sealed + (panel_hears_few(question) ? counts->voided : 0);
}

/* fusion.c. Adds what a sealed observation says to the belief; `ret_location` has k values. */
void panel_add(struct question *question, const struct voices *voices, int64_t *ret_location);
/* Exactly undoes panel_add, given the same reports and weights. */
void panel_subtract(struct question *question, const struct voices *voices);

/* reading.c. The time of a reading: the lower median of its reports' times, which a minority can't move beyond those of
 * the others. */
uint64_t reading_time_us(const struct question *question, const struct voices *voices);
/* The reports that had weight when they were added. */
void panel_collect_kept(const struct question *question, struct panel_reports *reports, struct voices *ret_voices);

/* Adds a held observation whose reports are loaded. STATUS_BAD_VALUE if none has weight. */
enum status panel_load_kept(struct question *question, uint32_t number) MUST_USE;
/* Whether the sums are safe from overflow. */
bool panel_is_bounded(const struct question *question);

/* Grows the bounds to `levels` rows. The new coalition sizes are unbounded if any observation is already sealed. */
enum status panel_widen_levels(struct question *question, struct holder holder, uint32_t levels) MUST_USE;
/* Grows the totals to `members` members. */
enum status panel_widen_told(struct question *question, struct holder holder, uint32_t members) MUST_USE;

#endif

/* Terms: what decides a question besides its evidence (docs/clients/formats.md, "Terms and topics").
 *
 *     terms        [[prior ...], cap, rho, decide_at, min_margin, min_support, min_contributors, window_us, deadline_us]
 *                  and last, if there is a measured accuracy: [verdicts, right]
 *                  or for a pool with the arithmetic of rules 1: 1
 *                  or for a calibrated jury or a topic of questions, two more: one_in, is_by_class (0 or 1)
 *     topic terms  [[hypothesis ...], mode, lifetime_us, marking, terms]
 *                  and last, for a jury: [is_secret (0 or 1), [[member's name, strength] ...]]
 *                  or for a series: [unit or null, decimals, period_s, relative tolerance]
 *                  or for a topic of questions, its own (wire/questions/track_terms.h)
 *     list terms   [witnesses or null for auto, covers (0 or 1), objections]; they stand beside the topic terms, in a proposal
 *                  and in a topic's record
 *     answers      [[verdicts, right] ...], a jury's measured accuracy by hypothesis; they stand in the same places
 *     timing       [deadline_us, is_early (0 or 1)], of a calibrated jury or a topic of questions; likewise */
#ifndef WIRE_TERMS_H
#define WIRE_TERMS_H

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "wire/about.h"
#include "wire/juries/checkers.h"
#include "wire/questions/track_record.h"

/* An ask uses 3 for a pool with the arithmetic of rules 1. Topics have the first three and the last, which no ask has. */
enum question_mode {
    MODE_PANEL = 0,
    MODE_POOL = 1,
    MODE_NUMBER = 2,
    MODE_MEDIAN = 4,
    MODE_INDEPENDENT = 5,
    MODE_TRACKED = 6
};

/* Whether it is decided by its members' trimmed totals (belief/questions/trimmed.h). Then it has no cap, rho, margin, support or window:
 * those terms are 0. */
static inline bool mode_is_trimmed(enum question_mode mode) {
    return mode == MODE_MEDIAN || mode == MODE_INDEPENDENT;
}
static inline bool mode_is_known(enum question_mode mode) { return mode <= MODE_NUMBER || mode_is_trimmed(mode); }
/* Whether each report counts at once, without waiting for others on its observation. */
static inline bool mode_has_totals(enum question_mode mode) { return mode == MODE_POOL || mode_is_trimmed(mode); }

/* How widely a report may be shared (FIRST Traffic Light Protocol 2.0). A group is a community, so anything
 * restricted to one organisation, or to it and its clients, is not for the group. */
enum marking { MARKING_GREEN, MARKING_AMBER, MARKING_AMBER_STRICT, MARKING_RED, MARKINGS };
/* "green", "amber", "amber+strict", "red". */
extern const char *const marking_names[MARKINGS + 1];
/* `otherwise` if the name is NULL or no marking's. */
enum marking marking_named(const char *name, enum marking otherwise);

/* How verdicts under some terms fared on known answers that were not used to choose the terms. All zeros: unmeasured. */
struct measured_accuracy {
    uint32_t verdicts; /* up to ACCURACY_VERDICTS_MAX */
    uint32_t right;
};
enum { ACCURACY_VERDICTS_MAX = 1000000 };

/* Units and ranges are those of an ask (wire/item.h). */
struct terms {
    int64_t prior[HYPOTHESES_MAX];
    int64_t cap;
    int64_t decide_at;
    uint32_t rho_thousandths;
    uint32_t min_margin;
    uint32_t min_support;
    uint32_t min_contributors; /* 0: a quorum. Outside topics, that or TERMS_ALL_MEMBERS. */
    uint64_t window_us;
    uint64_t deadline_us;
    struct measured_accuracy accuracy; /* only a jury has one */
    bool is_first_pool;                /* as in an ask; never with a measured accuracy, or in a topic */
    /* Of a calibrated jury (belief/juries/conformal_jury.h) or a topic of questions; otherwise 0. Its other terms are 0, except for the window. */
    uint32_t one_in;
    bool is_by_class; /* its members measure their odds within each true class */
};

/* Higher odds would take millions of known answers. */
enum { ONE_IN_MIN = 2, ONE_IN_MAX = 1000000 };

/* As min_contributors of a question: all members with weight, and from its deadline on a quorum. */
#define TERMS_ALL_MEMBERS MEMBERS_MAX

#define TERMS_BYTES_MAX (9 * HYPOTHESES_MAX + 80)

static inline uint32_t terms_contributors_wanted(const struct terms *terms, uint32_t quorum) {
    return terms->min_contributors > 0 ? terms->min_contributors : quorum;
}

enum status terms_valid(const struct terms *terms, enum question_mode mode, uint32_t hypotheses_count) MUST_USE;
void terms_put(struct writer *writer, const struct terms *terms, uint32_t hypotheses_count);
/* `ret_terms` is undefined on failure. */
enum status terms_take(struct reader *reader, enum question_mode mode, uint32_t hypotheses_count,
                       struct terms *ret_terms) MUST_USE;

/* A jury's strengths take the room of the hypotheses that it can't have. A calibrated one has no strengths. */
enum { JURY_HYPOTHESES_MAX = 16, JURY_STRENGTHS_BYTES_MAX = 6144 };

struct jury_terms {
    bool is_secret;
    /* What the votes of some members are worth, in quanta from 0 to ITEM_LIMIT_QUANTA; any other member's is worth the cap.
     * These are the encoded pairs, ascending by name. Names outlast keys, and don't pass to a place's next holder. */
    uint32_t strengths_count;
    struct slice strengths;
    /* From RULES_ANSWER_RECORDS on: the measured accuracy by the answer that was given. They add up to that of the terms. All
     * zeros: only the sum is known. topic_terms_put leaves them out. */
    struct measured_accuracy answers[JURY_HYPOTHESES_MAX];
    /* From RULES_DOCKETS on, a calibrated jury's timing, which topic_terms_put leaves out too. */
    uint64_t
        deadline_us; /* a case is sealed this long after it has begun, at the latest; 0: never without its quorum */
    bool is_early;   /* a case with its quorum waits only for ballots that could change its outcome */
    struct checkers checkers; /* from RULES_SPOT_CHECKS on; likewise */
};

void jury_strength_put(struct writer *writer, struct slice name, int64_t strength);
/* Takes the next pair off a reader of `strengths`. The name is borrowed. */
enum status jury_strength_take(struct reader *reader, struct slice *ret_name, int64_t *ret_strength) MUST_USE;

enum { SERIES_PERIOD_MAX_S = 366 * 86400, SERIES_RELATIVE_ONE = 1000000, SERIES_RELATIVE_DECIMALS = 6 };

struct series_terms {
    struct about measure; /* its unit and decimals */
    uint32_t period_s;    /* rounds begin at its multiples, counted from the Unix epoch */
    /* The tolerance is this share of a round's median, in SERIES_RELATIVE_ONE, if that is more than decide_at. */
    uint32_t relative;
};

/* As `witnesses`: as many as the other terms take; as many as suit the group's size (belief/lists/witnesses.h). */
enum { WITNESSES_BY_TERMS = 0, WITNESSES_AUTO = MEMBERS_MAX + 1 };
enum { OBJECTIONS_DEFAULT = 256, OBJECTIONS_MAX = 1000000 };

/* What a list has from RULES_WITNESSES on. All zeros is what a list has that was adopted before. */
struct list_terms {
    uint32_t witnesses; /* members whose reports an entry takes, up to MEMBERS_MAX, or one of the above */
    bool is_exact;      /* nothing counts for what it contains */
    /* How many entries one member's objections can hold back, less OBJECTIONS_DEFAULT. */
    int32_t more_objections;
};

static inline uint32_t list_terms_objections(const struct list_terms *list) {
    return (uint32_t)(OBJECTIONS_DEFAULT + list->more_objections);
}
static inline bool list_terms_are_plain(const struct list_terms *list) {
    return list->witnesses == WITNESSES_BY_TERMS && !list->is_exact && list->more_objections == 0;
}
void list_terms_put(struct writer *writer, const struct list_terms *list);
enum status list_terms_take(struct reader *reader, struct list_terms *ret_list) MUST_USE;

/* All that the subjects of a topic share. The mode says its kind: a pool is a list, of the first hypothesis; a panel is a
 * jury; a number is a series; and MODE_TRACKED is a topic of questions with a track record. */
struct topic_terms {
    uint32_t hypotheses_count;
    struct slice hypotheses[HYPOTHESES_MAX];
    enum question_mode mode;
    uint64_t lifetime_us;
    enum marking marking;
    struct terms terms;
    struct jury_terms jury;     /* zeros unless it is one, but a topic of questions has its deadline here */
    struct track_terms track;   /* zeros unless it is a topic of questions */
    struct series_terms series; /* zeros unless it is one */
    struct list_terms list;     /* likewise; topic_terms_put leaves them out */
};

static inline bool topic_is_list(const struct topic_terms *terms) { return terms->mode == MODE_POOL; }
static inline bool topic_is_jury(const struct topic_terms *terms) { return terms->mode == MODE_PANEL; }
static inline bool topic_is_series(const struct topic_terms *terms) { return terms->mode == MODE_NUMBER; }
static inline bool topic_is_tracked(const struct topic_terms *terms) { return terms->mode == MODE_TRACKED; }
/* Whether its subjects are cases, which are sealed into a docket: it is a calibrated jury or a topic of questions. */
static inline bool topic_has_cases(const struct topic_terms *terms) { return terms->terms.one_in > 0; }
static inline bool topic_is_calibrated(const struct topic_terms *terms) {
    return topic_is_jury(terms) && topic_has_cases(terms);
}
static inline bool topic_has_checkers(const struct topic_terms *terms) { return terms->jury.checkers.count > 0; }
/* "list", "jury", "series" or "question". */
const char *topic_kind_name(enum question_mode mode);

bool jury_has_answers(const struct topic_terms *terms);
/* The measured accuracy that a verdict for this hypothesis carries. */
static inline struct measured_accuracy jury_record_of(const struct topic_terms *terms, uint32_t hypothesis) {
    return jury_has_answers(terms) ? terms->jury.answers[hypothesis] : terms->terms.accuracy;
}
void jury_answers_put(struct writer *writer, const struct topic_terms *terms);
/* Into terms that were taken. STATUS_BAD_VALUE unless they are a jury's, and the records add up to theirs. */
enum status jury_answers_take(struct reader *reader, struct topic_terms *terms) MUST_USE;

static inline bool jury_has_timing(const struct jury_terms *jury) { return jury->deadline_us > 0 || jury->is_early; }
void jury_timing_put(struct writer *writer, const struct jury_terms *jury);
/* Into terms that were taken. STATUS_BAD_VALUE unless they have cases. */
enum status jury_timing_take(struct reader *reader, struct topic_terms *terms) MUST_USE;

#define TOPIC_TERMS_BYTES_MAX (HYPOTHESES_MAX * (HYPOTHESIS_BYTES_MAX + 2) + TERMS_BYTES_MAX + 48)

enum status topic_terms_valid(const struct topic_terms *terms) MUST_USE;
void topic_terms_put(struct writer *writer, const struct topic_terms *terms);
/* Texts are borrowed. `ret_terms` is undefined on failure. */
enum status topic_terms_take(struct reader *reader, struct topic_terms *ret_terms) MUST_USE;

/* A lower-case letter, then those, digits and hyphens: safe in paths, file names and firewall rules. */
bool topic_name_valid(struct slice name);

/* The topic that every group has, and the terms that it begins with. */
#define TOPIC_THREATS "threats"
void topic_terms_threats(struct topic_terms *ret_terms);
/* The terms of a new topic of that kind, as far as its proposal is silent. A series still needs its tolerance, and a topic of
 * questions its hypotheses. */
void topic_terms_default(enum question_mode mode, struct topic_terms *ret_terms);

#endif

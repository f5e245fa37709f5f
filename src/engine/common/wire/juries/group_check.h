/* A spot check on files is one person's word. The group's own has a record, which fixes all that its table depends on, and which
 * enters the log when the check is final or has lapsed (docs/clients/formats.md, "The group's spot check").
 *
 *     record   [25, link ..., [class ...], one_in, is_by_class, size, after, its hash, until, its hash, its leaf, skipped, left_out,
 *               [member ...], checker, nonce, block, opened_us, ended_us, stage, answers or null, summary or null]
 *     member   [place, name, since_height, is_guilty, part, its commitment or secret]
 *     summary  [digest, oldest_s, newest_s, decided, wrong_at_most,
 *               one_in, decided, wrong, blank, low, high, finding, [weight, votes, right ...]]
 *     row      subject TAB number TAB "decided", "undecided" or "checked" TAB class or "-" TAB odds TAB ballots
 *
 * A record borrows nothing, so the state and a worker's thread can each have a copy. */
#ifndef WIRE_GROUP_CHECK_H
#define WIRE_GROUP_CHECK_H

#include "wire/juries/ballot_box.h"

/* Of one check. A group of over 16 members has fewer cases, so that its table takes no more memory. */
enum { CHECK_CASES_MAX = 1000000, CHECK_BALLOTS_MAX = 16 * CHECK_CASES_MAX };
/* The unit of weights and error rates. */
enum { CHECK_ONE = 1000000 };

/* The least sample that can decide anything, by the reach of a spot check. */
static inline uint32_t check_sample_least(uint32_t one_in) { return one_in > 2 ? 2 * one_in - 3 : 2; }

struct check_summary {
    struct hash digest;          /* of all lines "row ...", with their newlines */
    uint64_t oldest_s, newest_s; /* when its cases were sealed */
    uint32_t decided;
    uint32_t wrong_at_most; /* in 95 of 100 draws */
    /* How the immediate verdicts fared on the sample. */
    struct check_immediate {
        uint32_t one_in;       /* the weakest bound that any case was sealed with */
        uint32_t decided;      /* drawn cases with a verdict */
        uint32_t wrong, blank; /* among those */
        uint32_t low, high;    /* a 95 % interval for the share of cases with a wrong one; `high` counts blanks too */
        enum check_finding finding;
    } immediate;
    struct check_score {
        uint32_t weight;
        uint32_t votes, right; /* on the drawn cases that have an answer */
    } scores[MEMBERS_MAX];     /* in the order of the record's members */
};

enum check_stage {
    CHECK_COMMITTING,
    CHECK_REVEALING,
    CHECK_DRAWING, /* only the checker's secret is still taken */
    CHECK_ANSWERING,
    CHECK_CERTIFYING,
    CHECK_FINAL,
    CHECK_LAPSED,
};
/* "committing" to "lapsed". */
const char *check_stage_name(enum check_stage stage);

/* How far a member has taken part in the draw. */
enum check_part { PART_NONE, PART_COMMITTED, PART_REVEALED };

struct check_member {
    uint32_t place;
    char name[MEMBER_NAME_BYTES_MAX + 1];
    uint64_t since_height; /* the place's ballots on earlier cases are somebody else's */
    bool is_guilty;        /* so none of its ballots counts */
    enum check_part part;
    struct hash said; /* zeros, its commitment, or its secret */
};

struct group_check {
    struct jury_link link;
    /* The opening fixes these, but for the members' parts. */
    uint32_t classes_count;
    char classes[HYPOTHESES_MAX][HYPOTHESIS_BYTES_MAX + 1];
    uint32_t one_in;
    bool is_by_class;
    uint32_t size;                /* of the sample */
    struct docket_position after; /* its cases are those of the boxes between these two */
    struct box_mark until;
    uint64_t skipped,
        left_out; /* since the check before: cases that were too old or from before a successor, and those without a quorum */
    uint32_t members_count;
    struct check_member members[MEMBERS_MAX]; /* ascending by place */
    uint32_t checker;                         /* an index into those */
    struct hash nonce, block;
    uint64_t opened_us;
    bool is_strict; /* of its finding. Only the state of an open check has this; a record that is read does not say */
    bool withholds; /* likewise: its doubted verdicts (conformal/withholding.h) */

    uint64_t ended_us; /* 0 while it is open */
    enum check_stage stage;
    bool has_answers;
    int8_t answers[CHECK_SAMPLE_MAX]; /* in the table's order; -1: blank */
    struct check_summary summary;     /* once it is final */
};
enum {
    GROUP_CHECK_BYTES_MAX = JURY_LINK_BYTES_MAX + HYPOTHESES_MAX * (HYPOTHESIS_BYTES_MAX + 2) +
                            MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + 52) + 2 * CHECK_VALUE_BYTES_MAX + 256
};

static inline uint32_t group_check_cases(const struct group_check *check) {
    return (uint32_t)(check->until.at.number - check->after.number);
}
static inline bool group_check_is_drawn(const struct group_check *check) {
    return check->members[check->checker].part == PART_REVEALED;
}
/* The index of a place among the members, or their count. */
uint32_t group_check_find(const struct group_check *check, uint32_t place);

/* Whether a leaf begins like one. */
bool group_check_is_record(struct slice leaf);
/* The outputs of all takes and reads are undefined on failure. */
void group_check_put(struct writer *writer, const struct group_check *check);
enum status group_check_take(struct reader *reader, struct group_check *ret_check) MUST_USE;
enum status group_check_read(struct slice bytes, struct group_check *ret_check) MUST_USE;

/* STATUS_BAD_VALUE unless there is one for each drawn case. A bound by class allows no blanks. */
enum status check_answers_valid(const struct group_check *check, struct slice answers) MUST_USE;
void check_summary_put(struct writer *writer, const struct group_check *check, const struct check_summary *summary);
enum status check_summary_take(struct reader *reader, const struct group_check *check,
                               struct check_summary *ret_summary) MUST_USE;

/* SHA-256("credimus/spot-commitment/1" || place, 1 byte || secret) */
struct hash check_commitment(uint32_t place, const uint8_t secret[HASH_BYTES]);
/* SHA-256("credimus/spot-seed/1" || the revealed secrets, each after its place) */
struct hash group_check_seed(const struct group_check *check);
/* The tag and the item of any step but the opening. The item borrows from both arguments. */
struct hash group_check_tag(const struct group_check *check, enum check_step step);
struct item group_check_item(const struct group_check *check, enum check_step step, struct slice value);

struct check_row {
    struct slice subject; /* borrowed */
    uint64_t number;      /* in the docket */
    bool is_checked;
    int32_t outcome; /* the verdict or the checker's answer; -1: none */
    uint32_t odds, ballots;
};
enum { CHECK_ROW_BYTES_MAX = SUBJECT_BYTES_MAX + 64 };

const char *check_row_status(const struct check_row *row);
/* The whole line "row ...". */
void check_row_put(struct writer *writer, const struct check_row *row);
enum status check_row_take(struct slice *rest, struct check_row *ret_row) MUST_USE;

#endif

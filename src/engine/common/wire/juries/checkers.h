/* Only a person can say what is true, so a jury that wants its error rate measured names the members who may: its **checkers**. These
 * are that term, what the topic's record says of their spot checks, and the item that takes one a step further
 * (docs/clients/formats.md, "The group's spot check").
 *
 *     checkers  [[name ...], limit_us]
 *     history   [opened, ended, lapsed, their cases, last_final, broken, finding, one_in, newest_s]
 *     item      [11, topic, the jury's first height, number, step, tag, size, value] */
#ifndef WIRE_CHECKERS_H
#define WIRE_CHECKERS_H

#include "base/bytes.h"
#include "base/limits.h"

/* An item holds all answers. Half of the sample tests the pool, so it reaches no higher odds. */
enum { CHECK_SAMPLE_MAX = 4000, CHECK_ONE_IN_MAX = CHECK_SAMPLE_MAX / 2 };
enum { CHECKERS_MAX = 16, CHECKERS_BYTES_MAX = CHECKERS_MAX * (MEMBER_NAME_BYTES_MAX + 2) + 12 };
#define CHECK_LIMIT_DEFAULT_US (UINT64_C(7) * 86400 * 1000000)

/* All zeros: none. */
struct checkers {
    uint32_t count;
    struct slice names; /* encoded and ascending; borrowed */
    uint64_t limit_us;  /* a check lapses this long after it was opened */
};

enum status checkers_valid(const struct checkers *checkers) MUST_USE;
void checkers_put(struct writer *writer, const struct checkers *checkers);
/* There must be some. Like the other outputs here, this one is undefined on failure. */
enum status checkers_take(struct reader *reader, struct checkers *ret_checkers) MUST_USE;
struct slice checkers_name(const struct checkers *checkers, uint32_t i);
bool checkers_have(const struct checkers *checkers, struct slice name);

/* What a check says of the bound on the immediate verdicts. */
enum check_finding {
    FINDING_NONE,
    FINDING_LAPSED,
    FINDING_BROKEN, /* chance would give that many mistakes in under 1 of 100 checks */
    FINDING_UNCLEAR, /* it would be broken if blanks were mistakes; or the sample has no verdict, or too few cases (verifier/finding.h) */
    FINDING_KEPT,
};
enum { CHECK_KEPT_FACTOR = 10 };
/* NULL, "lapsed", "broken", "unclear" or "kept". */
const char *check_finding_name(enum check_finding finding);

struct check_history {
    uint64_t opened, ended; /* they differ while a check is open */
    uint64_t lapsed, lapsed_cases;
    uint64_t last_final; /* 0: none */
    uint64_t broken;     /* the last check that found the bound broken, until one finds it kept; otherwise 0 */
    /* Of the last one that has ended. The numbers are those of its summary, and 0 if it has lapsed. */
    enum check_finding finding;
    uint32_t one_in;
    uint64_t newest_s;
};
enum { CHECK_HISTORY_BYTES_MAX = 72 };

void check_history_put(struct writer *writer, const struct check_history *history);
enum status check_history_take(struct reader *reader, struct check_history *ret_history) MUST_USE;

/*                   its tag                      its value */
enum check_step {
    CHECK_OPEN,   /* a fresh nonce               the checker's commitment */
    CHECK_COMMIT, /* the record's block          a commitment */
    CHECK_REVEAL, /* likewise                    a secret */
    CHECK_ANSWER, /* the seed                    a class for each drawn case in the table's order, or 255 for a blank */
    CHECK_SUM_UP,  /* likewise                    a summary (wire/juries/group_check.h) */
    CHECK_ABANDON, /* the opening's nonce        nothing */
};
/* "opening", "commitment", "secret", "answers", "summary" or "abandonment". */
const char *check_step_name(enum check_step step);
enum { CHECK_VALUE_BYTES_MAX = 4096 };

struct item_check {
    struct slice topic;
    uint64_t jury, number;
    enum check_step step;
    struct hash tag;
    uint32_t size; /* of the sample that it opens; otherwise 0 */
    struct slice value;
};

enum status item_check_valid(const struct item_check *check) MUST_USE;
/* The fields after the item's kind. */
void item_check_put(struct writer *writer, const struct item_check *check);
enum status item_check_take(struct reader *reader, struct item_check *ret_check) MUST_USE;

#endif

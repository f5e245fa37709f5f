/* Stations learn from the answers, and partners audit them. So from rules 14 on, a topic of questions lists each answer that its checkers
 * make, and each change of one. As in a docket (wire/juries/docket.h), the rows are numbered from 1 and have a running hash
 * (docs/clients/formats.md, "Answers"):
 *
 *     row      question's id in hex TAB its number in the docket TAB verdict TAB answer TAB earlier answer TAB seconds since 1970,
 *              and TAB name for each checker that gave the answer
 *     record   [26, topic, its first height, number, previous leaf, skip leaf, rows before, their hash, rows with a newline after each]
 *     present  ["track", track record, hash of all rows], the later field of the topic's record that follows its cases
 *
 * A verdict or an answer is the index of a hypothesis, or "-" for none. An answer can also be "outage", or "?". The state has no subjects,
 * so a row has none. A reader gets each beside its row, and checks it against the id. */
#ifndef WIRE_ANSWER_LIST_H
#define WIRE_ANSWER_LIST_H

#include "wire/juries/jury_link.h"
#include "wire/topic.h"

/* As a call, a verdict or an answer, besides the index of a hypothesis. Snapshots have these numbers. */
enum {
    TRACK_NONE = TRACK_HYPOTHESES_MAX,
    TRACK_UNKNOWN, /* the checkers don't know, or are tied */
    TRACK_PASSED_OVER,
    TRACK_OUTAGE,
};

struct answer_row {
    struct question_id question;
    uint64_t number;
    uint32_t verdict; /* a hypothesis, or TRACK_NONE */
    uint32_t answer;  /* a hypothesis, TRACK_OUTAGE or TRACK_UNKNOWN */
    uint32_t earlier; /* the answer that this one corrects, or TRACK_NONE */
    uint64_t time_s;
    struct slice checkers; /* their names, with a tab between two; for TRACK_UNKNOWN, all who have voted. Borrowed. */
};
enum { ANSWER_ROW_BYTES_MAX = 96 + MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + 1) };

/* Neither has a newline. */
void answer_row_put(struct writer *writer, const struct answer_row *row);
enum status answer_row_read(struct slice line, uint32_t hypotheses_count, struct answer_row *ret_row) MUST_USE;
/* A hypothesis' name, "outage" or "?". Empty for TRACK_NONE. */
struct slice answer_name(const struct slice *hypotheses, uint32_t answer);

/* Some consecutive rows, as a leaf of the log. */
struct answer_record {
    struct jury_link link;
    struct docket_position before;
    struct slice rows; /* borrowed */
};
/* A record ends with the row that takes it beyond the first of these. */
enum {
    ANSWER_RECORD_ROWS_BYTES = 4096,
    ANSWER_RECORD_BYTES_MAX = JURY_LINK_BYTES_MAX + 64 + ANSWER_RECORD_ROWS_BYTES + ANSWER_ROW_BYTES_MAX
};

void answer_record_put(struct writer *writer, const struct answer_record *record);
/* It does not read the rows. `ret_record` is undefined on failure. */
enum status answer_record_read(struct slice bytes, struct answer_record *ret_record) MUST_USE;

/* What the signed state says of a topic of questions now. */
struct track_present {
    struct track_record record;
    struct docket_position answers; /* where its list of answers ends */
};
enum { TRACK_PRESENT_BYTES_MAX = TRACK_RECORD_BYTES_MAX + 48 };

void track_present_put(struct writer *writer, const struct track_terms *terms, const struct track_present *present);
/* STATUS_NOT_FOUND for another kind of topic, and under rules 13. Names are borrowed. `ret_present` is undefined on failure. */
enum status track_present_of(const struct record_topic *topic, struct track_present *ret_present) MUST_USE;

#endif

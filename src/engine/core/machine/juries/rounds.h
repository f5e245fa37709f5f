/* The rules for the rows of juries and series (docs/trust/protocol.md 5, "Rounds").
 *
 * A round takes one report from each member, for good. It closes when all members with weight have reported, or one window
 * after enough have, so no early report can hurry it. Secret ballots then get another window to be opened. Then it is
 * sealed: its belief is final and goes into the log, and its row stays a while, without reports, to refuse late ones.
 * From RULES_ONE_VERDICT on, a minority is never enough (belief/juries/backing.h), and the row leaves a tombstone.
 *
 * Rounds go by the roster's own threshold. A raised one delays their certificates, but must not void them for good. */
#ifndef MACHINE_ROUNDS_H
#define MACHINE_ROUNDS_H

#include "machine/row.h"

/* How long the sealed round of a series stays. A jury's stays for the topic's lifetime. */
#define ROUND_KEPT_US (UINT64_C(3600) * 1000000)

/* A station's misses in a series are forgotten after this time without its readings, or after so many periods. */
#define ROUND_MISSES_KEPT_US (UINT64_C(7) * 86400 * 1000000)
enum { ROUND_MISSES_KEPT_PERIODS = 8 };

/* Those of a topic of this kind. */
struct tombstones *rounds_tombstones(const struct machine *machine, const struct topic_terms *terms);
/* The words of a report in such a topic. */
uint32_t rounds_words(const struct topic_terms *terms);
/* `row` may be NULL. STATUS_NOT_ALLOWED for anything but a tell; STATUS_QUESTION_CLOSED; STATUS_DUPLICATE_OBSERVATION for
 * a member's second; STATUS_TOO_EARLY, STATUS_UNKNOWN_OBSERVATION or STATUS_WRONG_OPENING for an opening; and for the wrong
 * form, STATUS_WANTS_NUMBER, STATUS_WANTS_VOTE, STATUS_WANTS_PERIOD or STATUS_BAD_FORMAT. */
enum status rounds_check(const struct record_topic *topic, const struct row *row, struct slice subject,
                         uint32_t member, const struct item *item) MUST_USE;
/* Whether the subject is of a round that begins too far after `now_us`, or of a period that has not begun. */
bool rounds_is_early(const struct topic_terms *terms, struct slice subject, uint64_t now_us);
/* Fills the words for a tell that passed the check. */
void rounds_fill_report(const struct topic_terms *terms, const struct item_tell *tell, struct machine_report *report);
/* For a row from a snapshot: STATUS_BAD_VALUE if no items could have made it. */
enum status rounds_check_loaded(const struct topic_terms *terms, const struct row *row,
                                const struct record_belief *belief, const struct row_extra *extra) MUST_USE;

uint32_t rounds_quorum(const struct machine *machine);
/* A topic of questions has its own. */
uint32_t rounds_quorum_of(const struct machine *machine, const struct row *row);
/* Whether the topic takes the member's reports. Only a topic of questions can name its stations. */
bool rounds_is_station(const struct machine *machine, uint32_t topic, uint32_t member);
/* Whether the member is a station, and has any weight. */
bool rounds_counts(const struct machine *machine, const struct row *row, uint32_t member);
void rounds_read(const struct machine *machine, const struct row *row, const struct row_extra *extra,
                 struct machine_round *ret_round);
/* Brings the numbers of an open round's belief up to date. Returns whether they would make a verdict. A calibrated
 * jury has none before juries_judge. */
bool rounds_evaluate(const struct machine *machine, const struct row *row, const struct row_extra *extra,
                     struct record_belief *belief);
/* When the members with weight that have reported became `wanted` many; UINT64_MAX if they are fewer. */
uint64_t rounds_enough_us(const struct machine *machine, const struct row *row, uint32_t wanted);
/* Moves an open round on, as far as its reports and the time allow. True if it is to be sealed. */
bool rounds_advance(const struct machine *machine, const struct row *row, const struct record_belief *belief,
                    struct row_extra *extra);
/* As a series' round is sealed, tells the detector of standing/straying.h about each reading. */
void rounds_judge_readings(struct machine *machine, const struct row *row, const struct row_extra *extra,
                           const struct record_belief *belief, bool is_decided);

#endif

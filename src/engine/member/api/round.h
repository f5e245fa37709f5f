/* Juries and series as JSON (docs/use/juries.md, series.md): what members say in them, and how a round stands. */
#ifndef API_ROUND_H
#define API_ROUND_H

#include "api/form.h"
#include "machine/topic_reads.h"

/* Appends the time of the round that has `observed_us` to the series' name, which is at the start of `subject`. */
enum status round_form_name(const struct series_terms *series, uint64_t observed_us, char subject[SUBJECT_BYTES_MAX],
                            struct slice *text, struct refusal *ret_refusal) MUST_USE;
/* Makes a vote, a reading or a report (wire/juries/round.h) of a draft that names a subject of this topic, in `draft->subject`. A vote is
 * still in the open. A reading without a time gets `wall_us`. */
enum status round_form_settle(struct draft *draft, const struct topic_terms *terms, uint64_t wall_us,
                              struct refusal *ret_refusal) MUST_USE;

/* The field "round" of a belief: null unless it is an open one. */
void round_put(struct text *text, const struct machine *machine, const struct record_belief *belief);
/* What a tell says in a jury, as the field "vote". */
void round_put_vote(struct text *text, const struct record_belief *belief, int64_t vote);
/* The field "straying": the stations that keep missing their rounds. `member` may be MEMBERS_MAX, and either text empty, for
 * any. */
void round_put_straying(struct text *text, const struct machine *machine, uint32_t member,
                        struct item_subject series);
/* One sealed round of a series, as a short object. */
void round_put_point(struct text *text, const struct record_belief *belief);

#endif

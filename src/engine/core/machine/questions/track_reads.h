/* What readers can learn of a topic with a track record, and of the questions that its checkers may still answer. */
#ifndef MACHINE_TRACK_READS_H
#define MACHINE_TRACK_READS_H

#include "belief/questions/votes.h"
#include "machine/juries/check_reads.h"
#include "machine/machine.h"
#include "machine/questions/waiting.h"

/* What a topic's terms come to for some members. */
struct track_roles {
    struct member_set checkers, stations;
    uint32_t needed; /* votes for an answer */
    uint32_t quorum; /* reports for a call */
    bool is_placed;  /* false: the terms or the members have changed since */
};
void track_roles_of(const struct roster *roster, const struct track_terms *terms, struct track_roles *ret_roles);

/* A topic's list of answers (wire/questions/answer_list.h). Only the log has its rows. All zeros under rules 13. */
struct answer_list {
    struct docket_position end;
    struct jury_chain records;
};

/* The topic must exist, and be of the kind "question" (checked). All results are valid until the next execution. */
const struct track *machine_track(const struct machine *machine, struct slice topic);
const struct track_roles *machine_track_roles(const struct machine *machine, struct slice topic);
const struct answer_list *machine_answers(const struct machine *machine, struct slice topic);

/* These two give an entry with the whole of its number, which is that of its row in the docket. */
bool machine_find_waiting(const struct machine *machine, const struct question_id *id,
                          struct waiting_question *ret_one);
/* As waiting_next. The order is that of sealing, except that a verdict moves to the end when it becomes overdue. */
bool machine_waiting_next(const struct machine *machine, struct slice topic, bool undrawn_only,
                          struct waiting_question *one);
/* Likewise, for those whose numbers lie strictly between these two. It passes over whole pages of others. */
bool machine_waiting_between(const struct machine *machine, struct slice topic, uint64_t after, uint64_t before,
                             struct waiting_question *one);
/* Its votes as they count now, in `room`. Under rules 13 there are none. */
void machine_poll(const struct machine *machine, const struct waiting_question *one, uint8_t room[MEMBERS_MAX],
                  struct poll *ret_poll);
/* For each member and truth: its reports on answered questions that favour one hypothesis, and those that favour the truth. */
struct track_agreement {
    uint16_t reports[MEMBERS_MAX][TRACK_HYPOTHESES_MAX], right[MEMBERS_MAX][TRACK_HYPOTHESES_MAX];
    uint16_t blank[MEMBERS_MAX]; /* questions on which it was silent, or favoured no single hypothesis */
};
enum { TRACK_AGREEMENT_ANSWERS = 200 };
/* Counts up to TRACK_AGREEMENT_ANSWERS of the newest questions whose answers can still be corrected. No other member's reports have any bearing on a member's counts. */
void machine_track_agreement(const struct machine *machine, struct slice topic,
                             struct track_agreement *ret_agreement);
/* When its answer becomes overdue, unless it is so already. It can be corrected until then. */
uint64_t machine_waiting_until_us(const struct machine *machine, const struct waiting_question *one);

#endif

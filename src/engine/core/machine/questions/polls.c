#include "machine/questions/polls.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/juries/jury_chain.h"
#include "machine/questions/lone_answers.h"
#include "machine/state.h"

/* Polls. */

static bool polls_is_given(const struct waiting_question *one) {
    return one->question.answer < TRACK_NONE || one->question.answer == TRACK_OUTAGE;
}

/* A convicted member's vote counts only where there is an answer already. The votes that an answer takes are those of the seal, but no
 * more than there are checkers now, and never fewer than a question would take that was sealed now. */
void machine_poll(const struct machine *machine, const struct waiting_question *one, uint8_t room[MEMBERS_MAX],
                  struct poll *ret_poll) {
    const struct track_roles *roles = &machine->topics.slots[one->topic].tracked.roles;
    const uint32_t places = machine->membership.roster.members;
    const uint32_t at_seal = (uint32_t)num_min_u64(one->needed, member_set_count(&roles->checkers));
    *ret_poll = (struct poll){room, roles->checkers,
                              PLANTED_BUG(ONE_VOTE_IS_AN_ANSWER) ? 1 : (uint32_t)num_max_u64(at_seal, roles->needed)};
    memset(room, 0, places);
    if (one->votes.bytes > 0) memcpy(room, one->votes.data, one->votes.bytes);
    for (uint32_t m = 0; m < places && !polls_is_given(one); m++) {
        if (!members_is_guilty(machine, m)) continue;
        member_set_remove(&ret_poll->checkers, m);
        room[m] = 0;
    }
}

/* Checks. */

static enum status polls_find(const struct machine *machine, const struct question_id *id,
                              struct waiting_question *ret_one) {
    if (machine_find_waiting(machine, id, ret_one)) {
        const struct topic_slot *topic = &machine->topics.slots[ret_one->topic];
        return topic->is_ending || topic->tracked.track.record.since_height == 0 ? STATUS_NOT_DUE : STATUS_OK;
    }
    if (sealed_ids_have(&machine->subjects.sealed, id)) return STATUS_NOT_DUE;
    const struct row *row = subjects_find(machine, id);
    return row != NULL && row->is_tracked ? STATUS_NOT_SEALED : STATUS_UNKNOWN_QUESTION;
}

/* Where one vote is enough, it would replace the answer of an earlier checker, so it is a correction too. */
static enum status polls_check_vote(const struct machine *machine, uint32_t member, const struct item_truth *truth,
                                    const struct waiting_question *one) {
    const uint8_t own = one->votes.data[member];
    uint32_t said = vote_value(own);
    if (own == 0 && polls_is_given(one)) {
        uint8_t votes[MEMBERS_MAX];
        struct poll poll;
        machine_poll(machine, one, votes, &poll);
        if (poll.needed == 1 && poll_winner(&poll) == TRACK_NONE) said = one->question.answer;
    }
    if (said == polls_value_of(truth)) return STATUS_DUPLICATE;
    if (said != TRACK_NONE && !truth->is_correction) return STATUS_ANSWERED;
    return vote_corrections(own) < TRUTH_CORRECTIONS_MAX ? STATUS_OK : STATUS_CORRECTED_ENOUGH;
}

static enum status polls_check_found(const struct machine *machine, uint32_t member, const struct item_truth *truth,
                                     struct waiting_question *ret_one) {
    TRY(polls_find(machine, &truth->question, ret_one));
    if (machine->setting.rules < RULES_STAKES) return lone_answers_check(machine, member, truth, ret_one);
    const struct topic_terms *terms = tracks_terms(machine, ret_one->topic);
    if (!member_set_has(&machine->topics.slots[ret_one->topic].tracked.roles.checkers, member))
        return STATUS_NOT_CHECKER;
    if (members_is_guilty(machine, member)) return STATUS_NOT_ALLOWED;
    if (truth_is_draw(truth->value) && track_lone_checker(&terms->track).bytes == 0) return STATUS_NOT_CHECKER;
    if (truth_is_draw(truth->value)) return ret_one->is_drawn ? STATUS_DUPLICATE : STATUS_OK;
    if (truth->value >= (int32_t)terms->hypotheses_count) return STATUS_UNKNOWN_HYPOTHESIS;
    return ret_one->question.answer == TRACK_PASSED_OVER ? STATUS_NOT_DUE
                                                         : polls_check_vote(machine, member, truth, ret_one);
}

enum status polls_check(const struct machine *machine, uint32_t member, const struct item_truth *truth) {
    struct waiting_question one;
    return polls_check_found(machine, member, truth, &one);
}

/* Votes. */

/* `one` then borrows `votes`. */
static void polls_cast(struct machine *machine, uint32_t member, uint32_t value, struct waiting_question *one,
                       uint8_t votes[MEMBERS_MAX]) {
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    struct track_evidence evidence = {0};
    struct poll poll;
    machine_poll(machine, one, votes, &poll);
    const uint32_t answer = poll_cast(&poll, member, value, one->question.answer);
    one->votes.data = votes;
    if (answer == one->question.answer) return;
    if (answer < TRACK_NONE && !one->question.has_taught) evidence = tracks_lesson(machine, one, steps);
    track_answer(tracks_of(machine, one->topic), &evidence, &one->question, answer, machine->setting.now_us);
}

enum status polls_execute(struct machine *machine, uint32_t member, const struct item_truth *truth) {
    struct waiting_question one;
    uint8_t votes[MEMBERS_MAX];
    TRY(polls_check_found(machine, member, truth, &one));
    if (machine->setting.rules < RULES_STAKES)
        lone_answers_execute(machine, truth, &one);
    else if (truth->value == TRUTH_PASSED_OVER)
        track_pass_over(tracks_of(machine, one.topic), &one.question);
    else if (truth->value != TRUTH_DRAWN)
        polls_cast(machine, member, polls_value_of(truth), &one, votes);
    one.is_drawn = true;
    waiting_update(&machine->subjects.waiting, &one);
    machine->topics.slots[one.topic].is_stale = true;
    return STATUS_OK;
}

/* The list. */

/* Those who have voted for the answer, or without one, all who have voted. The terms may have changed since, even in this block, so an
 * earlier checker's vote is named too. */
static struct slice polls_name_checkers(const struct machine *machine, const struct waiting_question *one,
                                        struct writer names) {
    const struct roster *roster = &machine->membership.roster;
    for (uint32_t m = 0; m < roster->members; m++) {
        const uint32_t value = vote_value(one->votes.data[m]);
        if (polls_is_given(one) ? value != one->question.answer : value == TRACK_NONE) continue;
        if (names.bytes > 0) writer_put_u8(&names, '\t');
        writer_put_text(&names, roster->names[m]);
    }
    return writer_slice(&names);
}

static void polls_put_row(const struct machine *machine, const struct waiting_question *one, struct writer *rows) {
    uint8_t names[ANSWER_ROW_BYTES_MAX];
    const struct track_question *question = &one->question;
    answer_row_put(
        rows, &(struct answer_row){.question = one->id,
                                   .number = question->number,
                                   .verdict = question->is_verdict ? question->call : TRACK_NONE,
                                   .answer = question->answer,
                                   .earlier = one->listed,
                                   .time_s = machine->setting.now_us / 1000000,
                                   .checkers = polls_name_checkers(machine, one, writer_of(names, sizeof names))});
}

static void polls_append(struct machine *machine, struct topic_slot *topic, struct docket_position before,
                         struct slice rows, const struct machine_ports *ports) {
    struct jury_chain *records = &topic->tracked.answers.records;
    struct writer writer = writer_of(machine->scratch, ANSWER_RECORD_BYTES_MAX);
    struct hash hash;
    answer_record_put(&writer, &(struct answer_record){jury_chain_next(records, &topic->shown.record), before, rows});
    CHECK(writer_status(&writer) == STATUS_OK);
    jury_chain_add(records, machine_append_leaf(machine, ports, writer_slice(&writer), &hash));
}

void polls_log(struct machine *machine, uint32_t slot, const struct machine_ports *ports) {
    struct topic_slot *topic = &machine->topics.slots[slot];
    struct answer_list *list = &topic->tracked.answers;
    struct waiting *waiting = &machine->subjects.waiting;
    struct writer rows = writer_of(machine->scratch + ANSWER_RECORD_BYTES_MAX, ANSWER_RECORD_BYTES_MAX);
    struct docket_position before = list->end;
    for (struct waiting_question one = {.link = 0}; waiting_next(waiting, slot, WAITING_UNLISTED, &one);) {
        const size_t at = rows.bytes;
        tracks_widen_number(machine, &one);
        polls_put_row(machine, &one, &rows);
        docket_advance(&list->end, slice_of(rows.data + at, rows.bytes - at));
        writer_put_u8(&rows, '\n');
        one.listed = one.question.answer;
        one.listed_in = (uint32_t)(list->records.count + 1);
        waiting_update(waiting, &one);
        if (rows.bytes <= ANSWER_RECORD_ROWS_BYTES) continue;
        polls_append(machine, topic, before, writer_slice(&rows), ports);
        before = list->end;
        rows.bytes = 0;
    }
    if (rows.bytes > 0) polls_append(machine, topic, before, writer_slice(&rows), ports);
    topic->tracked.track.record.listed = list->end.number;
}

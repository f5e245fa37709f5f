#include "machine/questions/tracks.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/questions/lone_answers.h"
#include "machine/questions/polls.h"
#include "machine/state.h"
#include "wire/juries/round.h"

const struct topic_terms *tracks_terms(const struct machine *machine, uint32_t slot) {
    return &machine->topics.slots[slot].shown.record.terms;
}

bool tracks_have_slot(const struct machine *machine, uint32_t slot) {
    return topic_table_has(&machine->topics, slot) && topic_is_tracked(tracks_terms(machine, slot));
}

struct track *tracks_of(const struct machine *machine, uint32_t slot) {
    return &machine->topics.slots[slot].tracked.track;
}

uint32_t tracks_voters(const struct machine *machine) {
    return machine->setting.rules >= RULES_STAKES ? machine->membership.roster.members : 0;
}

/* Records. */

bool tracks_go_on(uint32_t rules, const struct topic_terms *before, const struct topic_terms *after) {
    if (rules >= RULES_STAKES) return before->track.restarts == after->track.restarts;
    return before->terms.one_in == after->terms.one_in &&
           slice_equal(before->track.checkers.encoded, after->track.checkers.encoded);
}

void tracks_begin(struct machine *machine, uint32_t slot) {
    struct topic_track *tracked = &machine->topics.slots[slot].tracked;
    const struct topic_terms *terms = tracks_terms(machine, slot);
    memset(tracked->joined, 0, sizeof tracked->joined);
    track_begin(&tracked->track, terms->hypotheses_count, terms->terms.one_in, machine->setting.height,
                machine->setting.now_us);
    tracked->track.record.has_stakes = machine->setting.rules >= RULES_STAKES;
    tracked->track.record.listed = tracked->answers.end.number;
    tracked->roles.is_placed = false;
    machine->topics.slots[slot].is_stale = true;
}

void tracks_admit(struct machine *machine, uint32_t member) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        if (!tracks_have_slot(machine, slot)) continue;
        topic->tracked.joined[member] = topic->docket.sealed.number;
        topic->tracked.track.reputations[member] = TRACK_REPUTATION_FIRST;
    }
}

struct later_fields tracks_present(const struct topic_track *tracked, const struct track_terms *terms,
                                   struct writer room) {
    track_present_put(&room, terms, &(struct track_present){tracked->track.record, tracked->answers.end});
    CHECK(writer_status(&room) == STATUS_OK);
    return (struct later_fields){1, writer_slice(&room)};
}

/* Entries. */

void tracks_widen_number(const struct machine *machine, struct waiting_question *one) {
    one->question.number = waiting_number(tracks_of(machine, one->topic)->newest, one->question.number);
}

/* It is rounded up, so that no answer is overdue early. */
static uint32_t tracks_now_s(const struct machine *machine, uint32_t slot) {
    const uint64_t age_us = machine->setting.now_us - tracks_of(machine, slot)->record.since_us;
    return (uint32_t)num_min_u64(age_us / TRACKS_SECOND_US + (age_us % TRACKS_SECOND_US > 0), UINT32_MAX);
}

/* Enough for the steps and the votes of an entry that has left its page. */
struct tracks_copy {
    uint8_t steps[PACKED_STEPS_BYTES_MAX], votes[MEMBERS_MAX];
};

/* Takes the first entry off its queue, with room for all present places. */
static void tracks_take_first(struct machine *machine, struct waiting_question *one, struct tracks_copy *copy) {
    const uint32_t voters = tracks_voters(machine);
    const size_t steps_bytes = packed_steps_bytes(voters > 0 ? voters : machine_places(machine),
                                                  tracks_terms(machine, one->topic)->hypotheses_count);
    memset(copy->steps, 0, steps_bytes);
    memset(copy->votes, 0, voters);
    one->steps = slice_of(memcpy(copy->steps, one->steps.data, one->steps.bytes), steps_bytes);
    if (one->votes.bytes > 0) memcpy(copy->votes, one->votes.data, one->votes.bytes);
    one->votes = slice_of(copy->votes, voters);
    waiting_pop(&machine->subjects.waiting, one->topic);
}

/* Sealing. */

static struct track_evidence tracks_evidence(const struct machine *machine, const uint8_t *steps, uint32_t places) {
    return (struct track_evidence){
        steps, places, PLANTED_BUG(LEAD_NOT_TRIMMED) ? 0 : quorum_minority(machine->setting.context.heads)};
}

/* A report teaches only while its author has its place and any weight. */
struct track_evidence tracks_lesson(const struct machine *machine, const struct waiting_question *one,
                                    uint8_t room[MEMBERS_MAX * TRACK_HYPOTHESES_MAX]) {
    const struct topic_track *tracked = &machine->topics.slots[one->topic].tracked;
    const uint32_t count = tracked->track.record.hypotheses_count,
                   places = packed_steps_places(one->steps.bytes, count);
    packed_steps_unpack(one->steps, count, room);
    for (uint32_t m = 0; m < places; m++)
        if (machine_weight(machine, m) == 0 || one->question.number <= tracked->joined[m])
            memset(room + (size_t)m * count, 0, count);
    return tracks_evidence(machine, room, places);
}

/* Reports that hold no place in the queue make no call, so that every verdict is answerable. */
bool tracks_judge(const struct machine *machine, const struct row *row, bool has_quorum, struct record_belief *belief,
                  struct track_seal *ret_seal) {
    static const uint8_t no_votes[MEMBERS_MAX];
    const struct topic_slot *topic = &machine->topics.slots[row->topic];
    const struct track_terms *terms = &topic->shown.record.terms.track;
    const size_t count = belief->hypotheses_count;
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    memset(steps, 0, machine_places(machine) * count);
    belief->heads = machine->setting.context.heads;
    belief->items = row->reports;
    belief->top = belief->contributors = 0;
    for (uint32_t i = 0; i < row->reports && has_quorum; i++) {
        const uint32_t member = row_ballot(row, i).member;
        if (!rounds_counts(machine, row, member)) continue;
        memcpy(steps + member * count, row_steps(row, i), count);
        belief->contributors++;
    }
    belief->reason = has_quorum ? REASON_TOO_MANY_WAITING : REASON_NO_QUORUM;
    ret_seal->one = (struct waiting_question){
        .id = belief->question,
        .is_drawn = terms->check_one_in == 1,
        .time_s = tracks_now_s(machine, row->topic),
        .steps = packed_steps_of(steps, machine_places(machine), belief->hypotheses_count, ret_seal->packed),
        .needed = topic->tracked.roles.needed,
        .votes = slice_of(no_votes, tracks_voters(machine)),
        .listed = TRACK_NONE,
        .topic = row->topic};
    ret_seal->is_due = has_quorum && waiting_has_room(&machine->subjects.waiting, &ret_seal->one);
    if (!ret_seal->is_due) return false;
    const struct track_evidence evidence = tracks_evidence(machine, steps, machine_places(machine));
    belief->reason = track_judge(&topic->tracked.track, &evidence, terms->waiting_max,
                                 topic->docket.sealed.number + 1, &ret_seal->one.question);
    if (belief->reason == REASON_NONE) belief->top = ret_seal->one.question.call;
    return belief->reason == REASON_NONE;
}

void tracks_await(struct machine *machine, const struct track_seal *seal) {
    if (!seal->is_due) return;
    track_await(tracks_of(machine, seal->one.topic), &seal->one.question);
    waiting_push(&machine->subjects.waiting, &seal->one);
}

struct docket_ballot tracks_leaning_of(const uint8_t *steps, uint32_t hypotheses_count) {
    struct docket_ballot ballot = {.vote = BALLOT_ABSTAINS, .odds = TRACK_STEPS_MAX};
    for (uint32_t h = 0; h < hypotheses_count; h++) {
        if (steps[h] == 0 && ballot.vote == BALLOT_ABSTAINS)
            ballot.vote = (int32_t)h;
        else if (steps[h] < ballot.odds)
            ballot.odds = steps[h];
    }
    if (ballot.odds == 0) ballot.vote = BALLOT_ABSTAINS;
    return ballot;
}

struct row_ballot tracks_leaning(const struct machine *machine, const struct row *row, uint32_t i) {
    const struct docket_ballot leaning =
        tracks_leaning_of(row_steps(row, i), tracks_terms(machine, row->topic)->hypotheses_count);
    struct row_ballot ballot = row_ballot(row, i);
    ballot.vote = leaning.vote;
    ballot.odds = leaning.odds;
    return ballot;
}

/* Leaving. */

static bool tracks_expire_one(struct track *track, struct track_question *question) {
    return (track->record.has_stakes ? track_expire : lone_answers_expire)(track, question);
}

/* An overdue verdict that the queue has no room for will never have its answer. */
static void tracks_forfeit(struct track *track, struct track_question *question) {
    if (track->record.has_stakes)
        track_recount(track, question, TRACK_UNKNOWN, true);
    else
        lone_answers_forfeit(track, question);
}

/* An overdue verdict goes to the end of the queue, so that it holds no old page. */
static void tracks_retire_first(struct machine *machine, struct waiting_question one) {
    struct waiting *waiting = &machine->subjects.waiting;
    struct track *track = tracks_of(machine, one.topic);
    struct tracks_copy copy;
    if (PLANTED_BUG(OVERDUE_ANSWER_IS_FREE) || !waiting_is_awaited(&one)) {
        waiting_pop(waiting, one.topic);
        return;
    }
    tracks_take_first(machine, &one, &copy);
    machine->topics.slots[one.topic].is_stale = true;
    one.time_s = tracks_now_s(machine, one.topic);
    if (!tracks_expire_one(track, &one.question)) return;
    if (waiting_has_room(waiting, &one))
        waiting_push(waiting, &one);
    else
        tracks_forfeit(track, &one.question);
}

static uint32_t tracks_longest_queue(const struct waiting *waiting) {
    uint32_t longest = 0;
    for (uint32_t slot = 1; slot < TOPICS_MAX; slot++)
        if (waiting->queues[slot].pages_count > waiting->queues[longest].pages_count) longest = slot;
    return longest;
}

/* When the pages run out, the oldest questions of the topic that has most of them leave early. */
static void tracks_expire(struct machine *machine, uint32_t slot) {
    const struct waiting *waiting = &machine->subjects.waiting;
    for (uint64_t left = subjects_step(machine); left > 0; left--) {
        struct waiting_question one = {.link = 0};
        if (!waiting_next(waiting, slot, WAITING_ALL, &one)) return;
        const bool must_yield = waiting_is_tight(waiting) && tracks_longest_queue(waiting) == slot;
        if (!must_yield && machine_waiting_until_us(machine, &one) > machine->setting.now_us) return;
        tracks_widen_number(machine, &one);
        tracks_retire_first(machine, one);
    }
}

static void tracks_restart(struct machine *machine, uint32_t slot) {
    struct waiting *waiting = &machine->subjects.waiting;
    while (waiting->queues[slot].head > 0) waiting_pop(waiting, slot);
    tracks_begin(machine, slot);
    track_roles_place(machine);
}

void tracks_step(struct machine *machine, const struct machine_ports *ports) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!tracks_have_slot(machine, slot)) continue;
        polls_log(machine, slot, ports);
        if (machine->topics.slots[slot].is_ending || tracks_of(machine, slot)->record.since_height == 0)
            tracks_restart(machine, slot);
        tracks_expire(machine, slot);
    }
}

uint64_t tracks_next_due_us(struct machine *machine) {
    uint64_t due_us = UINT64_MAX;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct waiting_question one;
        if (waiting_first_at_stake(&machine->subjects.waiting, slot, &one))
            due_us = num_min_u64(due_us, machine_waiting_until_us(machine, &one));
    }
    return due_us;
}

/* Epochs. */

/* Under rules 13, an overdue answer had cost its stake for good, and only a first answer taught. */
static void tracks_stake_question(struct track_record *record, struct waiting_question *one) {
    struct track_question *question = &one->question;
    question->worth = (uint8_t)(question->is_overdue ? WORTH_STAKE : track_worth_of(question));
    question->has_taught = question->answer < TRACK_NONE;
    one->needed = 1;
    one->listed = question->answer == TRACK_PASSED_OVER ? TRACK_NONE : question->answer;
    if (question->call == TRACK_NONE || !waiting_is_awaited(one) || question->is_overdue) return;
    record->of[question->call].staked++;
    record->of[question->call].awaited += question->is_verdict;
}

/* The credit is at most the confirmed calls since it was last 0, and each right verdict was one. */
static void tracks_stake_record(struct track *track) {
    track->record.has_stakes = true;
    for (struct track_counts *of = track->record.of; of < track->record.of + track->record.hypotheses_count; of++)
        of->confirmed = num_max_u64(of->right, (uint64_t)of->credit);
}

/* Each entry goes through the queue once, and comes back with a poll for all places. Those that no longer fit have no truth. */
static void tracks_widen_queue(struct machine *machine, uint32_t slot) {
    struct waiting *waiting = &machine->subjects.waiting;
    struct track *track = tracks_of(machine, slot);
    struct tracks_copy copy;
    for (uint64_t left = waiting_length(waiting, slot); left > 0; left--) {
        struct waiting_question one = {.link = 0};
        (void)waiting_next(waiting, slot, WAITING_ALL, &one);
        if (one.votes.bytes == 0) tracks_stake_question(&track->record, &one);
        tracks_take_first(machine, &one, &copy);
        if (waiting_has_room(waiting, &one))
            waiting_push(waiting, &one);
        else if (waiting_is_awaited(&one) && track_expire(track, &one.question))
            tracks_forfeit(track, &one.question);
    }
}

/* No vote passes to a place's next holder. */
static void tracks_drop_votes(struct machine *machine, uint32_t slot, uint32_t member) {
    struct waiting *waiting = &machine->subjects.waiting;
    uint8_t votes[MEMBERS_MAX];
    for (struct waiting_question one = {.link = 0}; waiting_next(waiting, slot, WAITING_ALL, &one);) {
        if (one.votes.data[member] == 0) continue;
        one.votes.data = memcpy(votes, one.votes.data, one.votes.bytes);
        votes[member] = 0;
        waiting_update(waiting, &one);
    }
}

void tracks_begin_epoch(struct machine *machine, const struct roster *before) {
    const struct roster *roster = &machine->membership.roster;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!tracks_have_slot(machine, slot)) continue;
        machine->topics.slots[slot].tracked.roles.is_placed = false;
        if (roster->rules < RULES_STAKES) continue;
        if (before->rules < RULES_STAKES) tracks_stake_record(tracks_of(machine, slot));
        if (before->rules < RULES_STAKES || before->members < roster->members) tracks_widen_queue(machine, slot);
        for (uint32_t m = 0; m < before->members; m++)
            if (roster_has(before, m) && !roster_has(roster, m)) tracks_drop_votes(machine, slot, m);
    }
    track_roles_place(machine);
}

#include "machine/questions/track_reads.h"

#include "base/check.h"
#include "machine/state.h"

uint64_t machine_waiting_until_us(const struct machine *machine, const struct waiting_question *one) {
    const uint64_t after_us =
        (uint64_t)one->time_s * TRACKS_SECOND_US + tracks_terms(machine, one->topic)->track.answer_within_us;
    return subjects_after(tracks_of(machine, one->topic)->record.since_us, after_us);
}

bool machine_find_waiting(const struct machine *machine, const struct question_id *id,
                          struct waiting_question *ret_one) {
    if (!waiting_find(&machine->subjects.waiting, id, ret_one)) return false;
    tracks_widen_number(machine, ret_one);
    return true;
}

static uint32_t tracks_slot_of(const struct machine *machine, struct slice topic) {
    uint32_t slot;
    MUST(topic_table_find(&machine->topics, topic, &slot));
    CHECK(tracks_have_slot(machine, slot));
    return slot;
}

const struct track *machine_track(const struct machine *machine, struct slice topic) {
    return tracks_of(machine, tracks_slot_of(machine, topic));
}

const struct track_roles *machine_track_roles(const struct machine *machine, struct slice topic) {
    return &machine->topics.slots[tracks_slot_of(machine, topic)].tracked.roles;
}

const struct answer_list *machine_answers(const struct machine *machine, struct slice topic) {
    return &machine->topics.slots[tracks_slot_of(machine, topic)].tracked.answers;
}

bool machine_waiting_next(const struct machine *machine, struct slice topic, bool undrawn_only,
                          struct waiting_question *one) {
    if (!waiting_next(&machine->subjects.waiting, tracks_slot_of(machine, topic),
                      undrawn_only ? WAITING_UNDRAWN : WAITING_ALL, one))
        return false;
    tracks_widen_number(machine, one);
    return true;
}

bool machine_waiting_between(const struct machine *machine, struct slice topic, uint64_t after, uint64_t before,
                             struct waiting_question *one) {
    const uint32_t slot = tracks_slot_of(machine, topic);
    const struct waiting_range range = {tracks_of(machine, slot)->newest, after, before};
    if (!waiting_next_between(&machine->subjects.waiting, slot, range, one)) return false;
    tracks_widen_number(machine, one);
    return true;
}

/* TRACK_NONE for silence or a tie. */
static uint32_t tracks_favourite(const uint8_t *steps, uint32_t count) {
    const uint8_t *first = memchr(steps, 0, count);
    if (first == NULL) return TRACK_NONE;
    const uint32_t h = (uint32_t)(first - steps);
    return memchr(first + 1, 0, count - h - 1) == NULL ? h : TRACK_NONE;
}

/* Bounds the work of one read. */
enum { TRACKS_AGREEMENT_ENTRIES_MAX = 50000 };

/* Sets `ret_one` before the topic's last `count` entries, and returns how many of the first of those have a truth. */
static uint32_t tracks_seek_answers(const struct machine *machine, uint32_t slot, uint64_t count,
                                    struct waiting_question *ret_one) {
    const struct waiting *waiting = &machine->subjects.waiting;
    uint32_t answers = 0;
    waiting_seek_last(waiting, slot, count, ret_one);
    struct waiting_question one = *ret_one;
    for (uint32_t i = 0; i < TRACKS_AGREEMENT_ENTRIES_MAX && waiting_next(waiting, slot, WAITING_ALL, &one); i++)
        answers += one.question.answer < TRACK_NONE;
    return answers;
}

void machine_track_agreement(const struct machine *machine, struct slice topic,
                             struct track_agreement *ret_agreement) {
    const uint32_t slot = tracks_slot_of(machine, topic);
    const struct topic_track *tracked = &machine->topics.slots[slot].tracked;
    const uint32_t count = tracked->track.record.hypotheses_count;
    const uint64_t reach =
        tracks_terms(machine, slot)->track.check_one_in * (tracked->track.due + TRACK_AGREEMENT_ANSWERS);
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    struct waiting_question one;
    memset(ret_agreement, 0, sizeof *ret_agreement);
    uint32_t left = tracks_seek_answers(machine, slot, num_min_u64(reach, TRACKS_AGREEMENT_ENTRIES_MAX), &one);
    /* Then a long backlog ends the queue, and the newest answers stand just before it. */
    if (left == 0 && reach > TRACKS_AGREEMENT_ENTRIES_MAX) left = tracks_seek_answers(machine, slot, reach, &one);
    while (left > 0 && machine_waiting_next(machine, topic, false, &one)) {
        const uint32_t truth = one.question.answer;
        if (truth >= TRACK_NONE || left-- > TRACK_AGREEMENT_ANSWERS) continue;
        packed_steps_unpack(one.steps, count, steps);
        for (uint32_t m = 0; m < packed_steps_places(one.steps.bytes, count); m++) {
            const uint32_t favourite = tracks_favourite(steps + (size_t)m * count, count);
            if (one.question.number <= tracked->joined[m]) continue;
            ++*(favourite == TRACK_NONE ? &ret_agreement->blank[m] : &ret_agreement->reports[m][truth]);
            if (favourite == truth) ret_agreement->right[m][truth]++;
        }
    }
}

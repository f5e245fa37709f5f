/* The topics of questions in a snapshot (common/wire/README.md). Their roles follow from the terms and the roster. */
#include "machine/juries/jury_chain.h"
#include "machine/state.h"

static void tracks_save_answers(const struct topic_track *tracked, struct outlet *outlet) {
    const struct name_list *trusted = &tracked->track.record.trusted;
    outlet_put_u32(outlet, trusted->count);
    outlet_put_u32(outlet, (uint32_t)trusted->encoded.bytes);
    outlet_put(outlet, tracked->trusted, trusted->encoded.bytes);
    outlet_put_u64(outlet, tracked->answers.end.number);
    outlet_put_hash(outlet, &tracked->answers.end.hash);
    jury_chain_save(&tracked->answers.records, outlet);
}

void tracks_save(const struct machine *machine, struct outlet *outlet) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        const struct topic_track *tracked = &machine->topics.slots[slot].tracked;
        if (!tracks_have_slot(machine, slot)) continue;
        track_save(&tracked->track, machine->topics.members, outlet);
        outlet_put_u64s(outlet, tracked->joined, machine->topics.members);
        if (machine->setting.rules >= RULES_STAKES) tracks_save_answers(tracked, outlet);
        waiting_save(&machine->subjects.waiting, slot, outlet);
    }
}

static bool tracks_answer_valid(uint32_t answer, uint32_t hypotheses_count, bool has_stakes) {
    return answer < hypotheses_count ||
           (answer >= TRACK_NONE && answer <= (has_stakes ? TRACK_OUTAGE : TRACK_PASSED_OVER));
}

static bool tracks_poll_valid(const struct machine *machine, const struct waiting_question *one,
                              uint32_t hypotheses_count) {
    const struct track_question *question = &one->question;
    if (one->steps.bytes != packed_steps_bytes(tracks_voters(machine), hypotheses_count)) return false;
    for (uint32_t m = 0; m < one->votes.bytes; m++)
        if (!vote_valid(one->votes.data[m], hypotheses_count) ||
            (one->votes.data[m] > 0 && !roster_has(&machine->membership.roster, m)))
            return false;
    if (waiting_is_awaited(one) && !question->is_overdue && question->worth != WORTH_NOTHING) return false;
    return one->listed == (question->answer == TRACK_PASSED_OVER ? TRACK_NONE : question->answer) &&
           one->listed_in <= machine->topics.slots[one->topic].tracked.answers.records.count;
}

static bool tracks_entry_valid(const struct machine *machine, const struct waiting_question *one) {
    const struct track_question *question = &one->question;
    const uint32_t count = tracks_terms(machine, one->topic)->hypotheses_count;
    const uint32_t places = packed_steps_places(one->steps.bytes, count);
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX], again[PACKED_STEPS_BYTES_MAX];
    if (places > machine_places(machine)) return false;
    packed_steps_unpack(one->steps, count, steps);
    if (!slice_equal(packed_steps_of(steps, places, count, again), one->steps)) return false;
    for (size_t i = 0; i < (size_t)places * count; i++)
        if (steps[i] > TRACK_STEPS_MAX) return false;
    if (question->call >= count && (question->call != TRACK_NONE || question->is_verdict)) return false;
    if (!tracks_answer_valid(question->answer, count, one->votes.bytes > 0)) return false;
    if (one->votes.bytes > 0 && !tracks_poll_valid(machine, one, count)) return false;
    return (question->is_verdict || !question->is_overdue) && (one->is_drawn || waiting_is_awaited(one));
}

/* The record must hold all that the queue can still take out of it. */
static enum status tracks_check_queue(struct machine *machine, uint32_t slot) {
    struct track *track = tracks_of(machine, slot);
    struct track_record queued = {.has_stakes = track->record.has_stakes};
    for (struct waiting_question one = {.link = 0};
         waiting_next(&machine->subjects.waiting, slot, WAITING_ALL, &one);) {
        if (!tracks_entry_valid(machine, &one)) return STATUS_BAD_VALUE;
        track_tally(&queued, &one.question);
        track->due += waiting_is_awaited(&one);
    }
    for (uint32_t h = 0; h < track->record.hypotheses_count; h++) {
        const struct track_counts *part = &queued.of[h], *all = &track->record.of[h];
        if (part->right > all->right || part->wrong > all->wrong || part->mistaken > all->mistaken ||
            part->answered - part->right - part->wrong > all->answered - all->right - all->wrong ||
            part->forfeited > all->forfeited || part->overdue != all->overdue || part->excused > all->excused ||
            part->awaited != all->awaited || part->staked != all->staked)
            return STATUS_BAD_VALUE;
    }
    return queued.waiting == track->record.waiting ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status tracks_load_answers(const struct machine *machine, struct topic_track *tracked,
                                       struct reader *reader) {
    struct name_list *trusted = &tracked->track.record.trusted;
    uint32_t bytes;
    TRY(reader_u32(reader, &trusted->count));
    TRY(reader_u32(reader, &bytes));
    TRY(reader_take(reader, bytes, &trusted->encoded));
    TRY(name_list_valid(trusted, sizeof tracked->trusted));
    trusted->encoded.data = memcpy(tracked->trusted, trusted->encoded.data, bytes);
    TRY(reader_u64(reader, &tracked->answers.end.number));
    TRY(reader_hash(reader, &tracked->answers.end.hash));
    tracked->track.record.listed = tracked->answers.end.number;
    TRY(track_record_valid(&tracked->track.record));
    return jury_chain_load(&tracked->answers.records, machine->log.count, reader);
}

enum status tracks_load(struct machine *machine, struct reader *reader, struct reader *pages) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        const struct track *track = &topic->tracked.track;
        if (!tracks_have_slot(machine, slot)) continue;
        tracks_begin(machine, slot);
        TRY(track_load(&topic->tracked.track, machine->topics.members, reader));
        if (track->record.since_height > machine->setting.height ||
            track->record.since_us > machine->setting.now_us || track->newest > topic->docket.sealed.number)
            return STATUS_BAD_VALUE;
        TRY(reader_u64s(reader, topic->docket.sealed.number, topic->tracked.joined, machine->topics.members));
        if (machine->setting.rules >= RULES_STAKES) TRY(tracks_load_answers(machine, &topic->tracked, reader));
        TRY(waiting_load(&machine->subjects.waiting, slot, tracks_voters(machine), reader, pages));
        TRY(tracks_check_queue(machine, slot));
    }
    track_roles_place(machine);
    return STATUS_OK;
}

#include "machine/juries/caseload.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/juries/attendance.h"
#include "machine/state.h"
#include "wire/juries/round.h"

/* Counts. */

static bool caseload_touch_begun(void *context, struct trie_leaf *leaf) {
    struct machine *machine = context;
    struct row *row = (struct row *)leaf;
    if (row->is_case && row->reports > quorum_minority(machine->setting.context.heads)) subjects_touch(machine, row);
    return true;
}

void caseload_convert(struct machine *machine) {
    bool has_any = false;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        if (!juries_have_caseload(machine, slot) || topic->shown.record.caseload.since_height > 0) continue;
        topic->shown.record.caseload.since_height = machine->setting.height + 1;
        has_any = topic->is_stale = true;
    }
    if (has_any) trie_each_after(&machine->subjects.trie, NULL, caseload_touch_begun, machine);
}

void caseload_count(struct machine *machine, const struct row *row, bool is_added) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    const uint64_t step = is_added ? 1 : UINT64_MAX;
    if (row->stage != CASE_BEGUN && row->stage != CASE_STALLED) return;
    topic->shown.record.caseload.pending += step;
    topic->is_stale = true;
    if (row->stage != CASE_STALLED) return;
    topic->stalled += (uint32_t)step;
    for (uint32_t i = 0; i < row->reports; i++) topic->stalled_with[row_ballot(row, i).member] += (uint32_t)step;
}

void caseload_expire(struct machine *machine) {
    uint64_t steady = 0;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        const struct topic_slot *topic = &machine->topics.slots[slot];
        if (topic_table_has(&machine->topics, slot) && topic->shown.record.height < machine->setting.height)
            steady |= UINT64_C(1) << slot;
    }
    sealed_ids_expire(&machine->subjects.sealed, steady, machine->setting.now_us);
}

/* Items. */

bool caseload_is_late_note(const struct machine *machine, const struct item *item) {
    uint32_t slot;
    return item->kind == ITEM_TELL && slice_equal(item->tell.observation, slice_of_text(ROUND_LATE)) &&
           topic_table_find(&machine->topics, item->tell.subject.topic, &slot) == STATUS_OK &&
           machine->topics.slots[slot].shown.record.terms.jury.is_early &&
           sealed_ids_have(&machine->subjects.sealed, &item->tell.question);
}

void caseload_on_ballot(struct machine *machine, const struct row *row, uint32_t member) {
    struct record_belief verdict;
    struct row_extra extra;
    juries_juror(machine, row->topic, member)->cast++;
    attendance_on_ballot(machine, row, member);
    machine->topics.slots[row->topic].stalled_with[member] += row->stage == CASE_STALLED;
    if (row->stage != CASE_SEALED) return;
    row_belief(row, subjects_topic(machine, row), &verdict, &extra);
    juries_count_answer(machine, row->topic, &verdict, row_ballot(row, row_first_of(row, member)));
}

/* Time. */

/* The stations with weight. */
struct turnout {
    uint32_t voted, awaited;
};

static struct turnout caseload_turnout(const struct machine *machine, const struct row *row) {
    uint32_t voted = 0, all = 0;
    for (uint32_t i = 0; i < row->reports; i++) voted += rounds_counts(machine, row, row_ballot(row, i).member);
    for (uint32_t m = 0; m < machine_places(machine); m++) all += rounds_counts(machine, row, m);
    return (struct turnout){voted, all - voted};
}

/* Newcomers may never see a case that began before them, so the quorum of that time is enough for its window. */
static void caseload_start_clock(const struct machine *machine, const struct row *row, uint32_t voted,
                                 struct case_clock *clock) {
    uint32_t least = quorum_minority(machine->setting.context.heads) + 1, quorum = rounds_quorum_of(machine, row);
    if (clock->stage == CASE_NAMED) {
        if (voted < least) return;
        *clock = (struct case_clock){
            .stage = CASE_BEGUN, .quorum = quorum, .begun_us = rounds_enough_us(machine, row, least)};
    }
    uint32_t wanted = (uint32_t)num_max_u64(least, num_min_u64(clock->quorum, quorum));
    if (clock->quorum_us == 0 && voted >= wanted)
        clock->quorum_us = num_max_u64(rounds_enough_us(machine, row, wanted), 1);
}

/* When the question's period ends; 0 without one. */
static uint64_t caseload_period_end_us(const struct topic_terms *terms, const struct row *row) {
    struct slice asset;
    uint64_t start_us;
    if (terms->track.period.length_s == 0) return 0;
    MUST(period_subject_split(row_subject(row), &asset, &start_us));
    return start_us + period_length_us(terms->track.period);
}

/* Of a begun case, by the present terms. Stations measure until a period ends, so no wait for them begins before that. */
static void caseload_schedule(const struct topic_terms *terms, const struct row *row, uint64_t now_us,
                              struct row_extra *extra) {
    struct case_clock *clock = &extra->clock;
    const uint64_t from_us = caseload_period_end_us(terms, row), begun_us = num_max_u64(clock->begun_us, from_us);
    uint64_t end_us = UINT64_MAX, stalls_us = UINT64_MAX;
    if (terms->jury.deadline_us > 0) end_us = subjects_after(begun_us, terms->jury.deadline_us);
    if (clock->quorum_us > 0)
        end_us = num_min_u64(end_us, subjects_after(num_max_u64(clock->quorum_us, from_us), terms->terms.window_us));
    else
        stalls_us = subjects_after(begun_us, terms->terms.window_us);
    bool gets_row = clock->quorum_us > 0 || terms->jury.deadline_us > 0;
    extra->until_us = gets_row ? end_us : 0;
    clock->due_us = gets_row ? end_us : subjects_after(clock->begun_us, terms->lifetime_us);
    clock->stage = stalls_us <= now_us ? CASE_STALLED : CASE_BEGUN;
    if (clock->stage == CASE_BEGUN) clock->due_us = num_min_u64(clock->due_us, stalls_us);
}

/* Rows. */

/* A row while it is settled. */
struct case_file {
    struct machine *machine;
    const struct machine_ports *ports;
    struct topic_slot *topic;
    struct row *row;
    struct record_belief belief;
    struct row_extra extra;
};

static void caseload_date(struct case_file *file) {
    file->belief.threshold = file->machine->setting.threshold;
    file->belief.height = file->machine->setting.height;
}

/* Most ballots leave a case's record as it is, and then nothing is hashed or told. */
static void caseload_keep(struct case_file *file, bool has_new_record) {
    struct machine *machine = file->machine;
    struct row *row = file->row;
    uint64_t due_us = subjects_due_us(row, &file->belief, &file->extra);
    row->flags = 0;
    row->stage = file->extra.clock.stage & CASE_SEALED;
    caseload_count(machine, row, true);
    if (row->belief_bytes > 0 && (has_new_record || due_us != row->leaf.head.due_us))
        trie_put(&machine->subjects.trie, &machine->pool, &row->leaf);
    row->leaf.head.due_us = due_us;
    if (has_new_record)
        subjects_store_round(machine, row, &file->belief, &file->extra, file->ports);
    else if (row_belief_differs(row, &file->belief, &file->extra))
        (void)row_set_belief(subjects_home(machine), row, &file->belief, &file->extra);
}

static void caseload_forget(struct case_file *file) {
    struct row *row = row_clear(subjects_home(file->machine), file->row);
    row->flags = 0;
    file->extra.clock = (struct case_clock){.stage = CASE_NAMED};
    subjects_store_round(file->machine, row, &file->belief, &file->extra, file->ports);
}

/* Whoever has voted since is not silent for missing the case. Liars can begin one that only a single honest member has, whenever they
 * like. So without a quorum, its first ballot counts. */
static uint64_t caseload_owed_us(const struct case_file *file) {
    const struct case_clock *clock = &file->extra.clock;
    return clock->quorum_us > 0 ? clock->begun_us
                                : num_min_u64(clock->begun_us, rounds_enough_us(file->machine, file->row, 1));
}

/* A case that was sealed early stays for its window, so that it enters the members' records as if it had waited. Under new terms its
 * record would change, so then it leaves at once, and nobody has missed it. */
static void caseload_settle_sealed(struct case_file *file, bool is_new, bool must_leave) {
    struct machine *machine = file->machine;
    bool is_over =
        file->extra.clock.due_us <= machine->setting.now_us || caseload_turnout(machine, file->row).awaited == 0;
    const uint64_t boxed_as = file->extra.clock.boxed_as;
    if (!must_leave && (!is_over || (boxed_as > 0 && file->ports == NULL))) {
        caseload_keep(file, is_new);
        return;
    }
    if (!must_leave) juries_count_misses(machine, file->row, caseload_owed_us(file));
    if (boxed_as > 0) boxes_add(machine, file->row, boxed_as, &file->belief, file->ports);
    sealed_ids_add(&machine->subjects.sealed, file->row->topic, &file->belief.question,
                   subjects_after(file->belief.verdict_time_us, file->belief.about.lifetime_us), !must_leave);
    caseload_forget(file);
}

static void caseload_seal(struct case_file *file, bool has_quorum) {
    struct machine *machine = file->machine;
    struct record_belief *verdict = &file->belief;
    struct track_seal seal;
    const bool is_tracked = file->row->is_tracked;
    const bool is_decided = is_tracked ? tracks_judge(machine, file->row, has_quorum, verdict, &seal)
                                       : juries_judge(machine, file->row, has_quorum, verdict);
    verdict->status = is_decided ? QUESTION_DECIDED : QUESTION_UNDECIDED;
    verdict->is_closed = true;
    verdict->verdict_height = machine->setting.height;
    verdict->verdict_time_us = machine->setting.now_us;
    caseload_date(file);
    attendance_on_end(machine, file->row, has_quorum);
    file->extra.verdict_leaf = juries_enter(machine, file->row, verdict, file->ports);
    if (is_tracked) tracks_await(machine, &seal);
    file->extra.until_us = 0;
    file->extra.clock.stage = CASE_SEALED;
    file->extra.clock.boxed_as = boxes_expect(machine, file->topic, has_quorum, file->row->reports < verdict->heads);
    file->topic->is_stale = true;
    caseload_settle_sealed(file, true, false);
}

static bool caseload_is_ripe(const struct case_file *file, struct turnout turnout) {
    const struct machine *machine = file->machine;
    if (file->extra.until_us == 0 || file->ports == NULL) return false;
    if (file->extra.until_us <= machine->setting.now_us) return true;
    if (turnout.voted < rounds_quorum_of(machine, file->row)) return false;
    if (turnout.awaited == 0) return true;
    return file->topic->shown.record.terms.jury.is_early &&
           (PLANTED_BUG(EARLY_AT_ANY_QUORUM) || juries_is_settled(machine, file->row, turnout.awaited));
}

static void caseload_settle_open(struct case_file *file, bool has_new_record) {
    const struct machine *machine = file->machine;
    const struct turnout turnout = caseload_turnout(machine, file->row);
    struct row_extra *extra = &file->extra;
    caseload_start_clock(machine, file->row, turnout.voted, &extra->clock);
    bool has_begun = extra->clock.stage != CASE_NAMED;
    extra->until_us = 0;
    if (has_begun) caseload_schedule(&file->topic->shown.record.terms, file->row, machine->setting.now_us, extra);
    if (file->row->reports == 0 ||
        (has_begun && extra->until_us == 0 && extra->clock.due_us <= machine->setting.now_us)) {
        file->topic->shown.record.caseload.lapsed += has_begun && !PLANTED_BUG(LAPSED_CASE_NOT_COUNTED);
        if (has_begun) attendance_on_end(file->machine, file->row, false);
        file->topic->is_stale = true;
        caseload_date(file);
        caseload_forget(file);
    } else if (caseload_is_ripe(file, turnout)) {
        caseload_seal(file, turnout.voted >= rounds_quorum_of(machine, file->row));
    } else {
        if (has_new_record) caseload_date(file);
        caseload_keep(file, has_new_record);
    }
}

/* Once a case has begun, its ballots no longer expire one by one. */
void caseload_settle(struct machine *machine, struct row *row, bool is_unrevised, const struct machine_ports *ports) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    bool is_sealed = row->stage == CASE_SEALED;
    struct case_file file;
    caseload_count(machine, row, false);
    file.machine = machine;
    file.ports = ports;
    file.topic = topic;
    file.row = row = subjects_expire(machine, topic, row, row->stage == CASE_NAMED);
    juries_note_activity(machine, row);
    row_belief(row, is_sealed && is_unrevised ? &topic->former : &topic->shown.record, &file.belief, &file.extra);
    if (is_sealed)
        caseload_settle_sealed(&file, false, is_unrevised || row->reports == 0);
    else
        caseload_settle_open(&file, is_unrevised || row->belief_bytes == 0);
}

#include "machine/juries/boxes.h"

#include "base/check.h"
#include "machine/state.h"

enum { BOXES_MARKS_IN_CHECK = 4, BOXES_MARKS_IN_LIFETIME = 8 };

/* Marks. */

static uint64_t boxes_cases_in_check(const struct machine *machine) {
    return num_min_u64(CHECK_CASES_MAX, CHECK_BALLOTS_MAX / machine->setting.context.heads);
}

static struct box_mark boxes_newest(const struct boxes *boxes) {
    return (struct box_mark){boxes->newest, jury_chain_leaf(&boxes->chain, boxes->chain.count)};
}

static void boxes_drop_mark(struct boxes *boxes) {
    memmove(boxes->marks, boxes->marks + 1, boxes->marks_count-- * sizeof *boxes->marks);
}

/* Even with a short lifetime, cases wait for a check as long as one may take. */
static void boxes_move_marks(const struct machine *machine, struct topic_slot *topic) {
    const struct topic_terms *terms = &topic->shown.record.terms;
    const uint64_t now_us = machine->setting.now_us,
                   kept_us = num_max_u64(terms->lifetime_us, terms->jury.checkers.limit_us);
    struct boxes *boxes = &topic->boxes;
    while (boxes->marks_count > 0 && now_us - boxes->marks[1].time_us >= kept_us) boxes_drop_mark(boxes);
    const struct boxes_mark *last = &boxes->marks[boxes->marks_count];
    const uint64_t cases = boxes->newest.number - last->mark.at.number;
    const bool is_due = cases > 0 && now_us - last->time_us >= kept_us / BOXES_MARKS_IN_LIFETIME;
    if (!is_due && cases < boxes_cases_in_check(machine) / BOXES_MARKS_IN_CHECK) return;
    if (boxes->marks_count == BOXES_MARKS_MAX) boxes_drop_mark(boxes);
    boxes->marks[++boxes->marks_count] = (struct boxes_mark){boxes_newest(boxes), now_us};
}

/* The first mark may be too far for a group that has grown since, but never for CHECK_CASES_MAX. */
struct box_mark boxes_reach(const struct machine *machine, const struct boxes *boxes, uint64_t after) {
    const uint64_t most = after + boxes_cases_in_check(machine);
    struct box_mark end = boxes_newest(boxes);
    for (uint32_t i = boxes->marks_count; i > 0 && end.at.number > most; i--)
        if (boxes->marks[i].mark.at.number >= after + CHECK_SAMPLE_MAX) end = boxes->marks[i].mark;
    return end;
}

/* Boxes. */

static void boxes_log(struct machine *machine, struct topic_slot *topic, const struct machine_ports *ports) {
    struct boxes *boxes = &topic->boxes;
    struct writer writer = writer_of(machine->scratch, BALLOT_BOX_BYTES_MAX);
    ballot_box_put(&writer, &(struct ballot_box){.link = jury_chain_next(&boxes->chain, &topic->shown.record),
                                                 .before = boxes->newest,
                                                 .settled = boxes->settled,
                                                 .sealed = topic->docket.sealed.number,
                                                 .count = boxes->filled_cases,
                                                 .cases = slice_of(topic->box, boxes->filled_bytes)});
    CHECK(writer_status(&writer) == STATUS_OK);
    jury_chain_add(&boxes->chain, machine_append_leaf(machine, ports, writer_slice(&writer), &boxes->newest.hash));
    if (machine->setting.rules >= RULES_LASTING_CHECKS && topic_has_checkers(&topic->shown.record.terms) &&
        boxes->newest.number == topic->checks.taken.number)
        topic->checks.waiting_us = machine->setting.now_us;
    boxes->newest.number += boxes->filled_cases;
    boxes->filled_cases = boxes->filled_bytes = 0;
    boxes_move_marks(machine, topic);
}

uint64_t boxes_expect(const struct machine *machine, struct topic_slot *topic, bool has_quorum, bool lacks_ballots) {
    const struct topic_terms *terms = &topic->shown.record.terms;
    topic->checks.left_out += topic_has_checkers(terms) && !has_quorum;
    if (machine->setting.rules < RULES_LATE_BALLOTS || !has_quorum) return 0;
    if (!topic_has_checkers(terms) && !(terms->jury.is_early && lacks_ballots)) return 0;
    topic->boxes.lingering++;
    return topic->docket.sealed.number;
}

/* The roll call names the members as the case was sealed, so a later one's ballot would pass for somebody else's. */
static void boxes_fill_case(const struct machine *machine, const struct row *row, const struct record_belief *verdict,
                            struct boxed_case *one) {
    one->height = verdict->verdict_height;
    one->time_s = verdict->verdict_time_us / 1000000;
    one->one_in = verdict->terms.one_in;
    one->outcome = verdict->status == QUESTION_DECIDED ? (int32_t)verdict->top : -1;
    one->subject = topic_has_checkers(&subjects_topic(machine, row)->terms) ? row_subject(row) : slice_of(NULL, 0);
    one->ballots_count = 0;
    for (uint32_t i = 0; i < row->reports; i++) {
        const struct row_ballot ballot = row_ballot(row, i);
        if (juries_juror(machine, row->topic, ballot.member)->since_height > one->height) continue;
        one->ballots[one->ballots_count++] =
            (struct boxed_ballot){{ballot.member, ballot.vote, ballot.odds}, ballot.gap};
    }
}

void boxes_add(struct machine *machine, const struct row *row, uint64_t number, const struct record_belief *verdict,
               const struct machine_ports *ports) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    struct boxes *boxes = &topic->boxes;
    uint8_t bytes[BOXED_CASE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct boxed_case one;
    boxes->lingering--;
    boxes->awaited -= number <= boxes->watched;
    topic->checks.skipped += ports == NULL && topic_has_checkers(&topic->shown.record.terms);
    if (ports == NULL || topic->is_ending) return;
    one.number = number;
    boxes_fill_case(machine, row, verdict, &one);
    boxed_case_put(&writer, &one);
    CHECK(writer_status(&writer) == STATUS_OK);
    if (boxes->filled_bytes + writer.bytes > sizeof topic->box) boxes_log(machine, topic, ports);
    memcpy(topic->box + boxes->filled_bytes, bytes, writer.bytes);
    boxes->filled_bytes += (uint32_t)writer.bytes;
    boxes->filled_cases++;
}

void boxes_end_block(struct machine *machine, struct topic_slot *topic, const struct machine_ports *ports) {
    struct boxes *boxes = &topic->boxes;
    if (boxes->filled_cases > 0) boxes_log(machine, topic, ports);
    boxes_move_marks(machine, topic);
    if (boxes->awaited > 0) return;
    boxes->settled = boxes->lingering > 0 ? boxes->watched : topic->docket.sealed.number;
    boxes->watched = topic->docket.sealed.number;
    boxes->awaited = boxes->lingering;
}

/* Snapshots. */

OUTLET_COVERS(struct boxes, sizeof(struct jury_chain) + 88 + 56 * (size_t)(1 + BOXES_MARKS_MAX));

void boxes_save(const struct boxes *boxes, struct outlet *outlet) {
    const uint64_t counts[] = {boxes->newest.number, boxes->settled, boxes->watched, boxes->lingering,
                               boxes->awaited};
    jury_chain_save(&boxes->chain, outlet);
    outlet_put_hash(outlet, &boxes->newest.hash);
    outlet_put_u64s(outlet, counts, sizeof counts / sizeof *counts);
    outlet_put_u32(outlet, boxes->marks_count);
    for (const struct boxes_mark *one = boxes->marks; one <= boxes->marks + boxes->marks_count; one++) {
        outlet_put_u64(outlet, one->mark.at.number);
        outlet_put_hash(outlet, &one->mark.at.hash);
        outlet_put_u64(outlet, one->mark.leaf);
        outlet_put_u64(outlet, one->time_us);
    }
}

enum status boxes_load(const struct machine *machine, struct boxes *boxes, struct reader *reader) {
    uint64_t *const counts[] = {&boxes->newest.number, &boxes->settled, &boxes->watched, &boxes->lingering,
                                &boxes->awaited};
    TRY(jury_chain_load(&boxes->chain, machine->log.count, reader));
    TRY(reader_hash(reader, &boxes->newest.hash));
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) TRY(reader_u64_to(reader, INT64_MAX, counts[i]));
    TRY(reader_u32_to(reader, BOXES_MARKS_MAX, &boxes->marks_count));
    for (struct boxes_mark *one = boxes->marks; one <= boxes->marks + boxes->marks_count; one++) {
        TRY(reader_u64_to(reader, boxes->newest.number, &one->mark.at.number));
        TRY(reader_hash(reader, &one->mark.at.hash));
        TRY(reader_u64_to(reader, machine->log.count, &one->mark.leaf));
        TRY(reader_u64_to(reader, machine->setting.now_us, &one->time_us));
    }
    return STATUS_OK;
}

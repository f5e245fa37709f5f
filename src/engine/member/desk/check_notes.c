#include "desk/check_notes.h"

#include "base/check.h"
#include "machine/topic_reads.h"

static bool check_notes_is_of(const struct check_note *note, struct slice topic, uint64_t jury) {
    return note->jury == jury && slice_equal(slice_of_text(note->topic), topic);
}

static bool check_notes_jury_exists(const struct machine *machine, struct slice topic, uint64_t jury) {
    struct machine_topic found;
    return machine_find_topic(machine, topic, &found) == STATUS_OK && found.record.caseload.since_height == jury;
}

const struct check_note *check_notes_find(const struct check_notes *notes, const struct record_topic *jury) {
    for (const struct check_note *note = notes->of; note < notes->of + TOPICS_MAX; note++)
        if (check_notes_is_of(note, jury->name, jury->caseload.since_height)) return note;
    return NULL;
}

/* There are as many notes as topics can be, so one is unused or of a jury that has ended. */
struct check_note *check_notes_take(struct check_notes *notes, const struct machine *machine, struct slice topic,
                                    uint64_t jury) {
    if (!check_notes_jury_exists(machine, topic, jury)) return NULL;
    for (struct check_note *note = notes->of; note < notes->of + TOPICS_MAX; note++)
        if (check_notes_is_of(note, topic, jury)) return note;
    struct check_note *spare = notes->of;
    while (check_notes_jury_exists(machine, slice_of_text(spare->topic), spare->jury)) {
        spare++;
        CHECK(spare < notes->of + TOPICS_MAX);
    }
    *spare = (struct check_note){.jury = jury};
    memcpy(spare->topic, topic.data, topic.bytes);
    return spare;
}

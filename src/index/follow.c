/* Keeps the catalog and the timeline in step with the machine. */
#include <stdlib.h>

#include "base/check.h"
#include "exchange/subject.h"
#include "index/index.h"
#include "index/timeline.h"
#include "machine/topic_reads.h"

static void follow_note_prefix(struct index *index, const struct record_belief *belief) {
    struct slice text = belief->about.subject;
    struct subject network;
    bool is_on_list = belief->is_disputed || (belief->status == QUESTION_DECIDED && belief->top == 0);
    if (belief->topic.bytes == 0 || !is_on_list || memchr(text.data, '/', text.bytes) == NULL) return;
    const char *slash = subject_read(SUBJECT_NETWORK, text, &network) ? strchr(network.text, '/') : NULL;
    unsigned long bits = slash != NULL ? strtoul(slash + 1, NULL, 10) : INDEX_PREFIX_BITS;
    if (bits < INDEX_PREFIX_BITS) index->has_prefix[strchr(network.text, ':') != NULL][bits] = true;
}

_Static_assert(256 % TIMELINE_THIN_EVERY == 0, "a row counts its changes in one byte");

struct follow_place {
    uint64_t number;
    uint64_t at;
    bool is_own;
};

static struct follow_place follow_place_of(const struct index *index, uint64_t at) {
    struct machine_question question = machine_question(index_machine(index), at);
    return (struct follow_place){question.number, at, question.asker == index->self};
}

static int follow_by_number(const void *a, const void *b) {
    const struct follow_place *first = a, *second = b;
    return (first->number > second->number) - (first->number < second->number);
}

void follow_load(struct index *index) {
    const struct machine *machine = index_machine(index);
    uint64_t count = machine_questions_count(machine), at;
    struct follow_place *places = calloc(count + machine_subjects_count(machine) + 1, sizeof *places);
    CHECK(places != NULL);
    for (uint64_t i = 0; i < count; i++) places[i] = follow_place_of(index, i);
    for (struct question_id id, *after = NULL; machine_subject_next(machine, after, &at); after = &id) {
        places[count++] = follow_place_of(index, at);
        id = machine_subject(machine, at).id;
    }
    qsort(places, count, sizeof *places, follow_by_number);
    for (uint64_t i = 0; i < count; i++) {
        struct record_belief belief;
        MUST(machine_belief_at(machine, places[i].at, &belief));
        (void)catalog_note(&index->catalog, places[i].number, &belief, places[i].is_own);
        follow_note_prefix(index, &belief);
    }
    free(places);
}

void follow_note(struct index *index, const struct record_belief *belief) {
    const struct machine *machine = index_machine(index);
    uint64_t at;
    MUST(machine_find_question(machine, &belief->question, &at));
    struct machine_question question = machine_question(machine, at);
    uint32_t row = catalog_note(&index->catalog, question.number, belief, question.asker == index->self);
    follow_note_prefix(index, belief);
    if (question.is_forgotten) {
        catalog_forget(&index->catalog, row);
        if (belief->verdict_height > 0) index->publisher.forgotten_height = belief->height;
    }
    /* Leave the remaining disk space to the ledger. */
    if (!index_has_room(index)) return;
    if (question.is_forgotten) {
        timeline_forget(&index->timeline, question.number, belief);
        return;
    }
    timeline_add(&index->timeline, question.number, belief, machine_time_us(machine));
    if (index->catalog.rows[row].changes % TIMELINE_THIN_EVERY == 0)
        timeline_thin(&index->timeline, question.number, belief);
}

#include "machine/questions/oldest_first.h"

#include "base/check.h"
#include "base/heap.h"
#include "machine/state.h"

/* The questions gather at the far end of the touched rows. Both are rows of the state, and none is both, so they never meet. */
struct oldest_first {
    struct machine *machine;
    uint64_t others_left, count;
};

static uint64_t oldest_first_age(const struct machine *machine, const struct row *row) {
    struct slice asset;
    uint64_t start_us;
    if (tracks_terms(machine, row->topic)->track.period.length_s == 0) return row_glance(row).number;
    MUST(period_subject_split(row_subject(row), &asset, &start_us));
    return start_us;
}

static bool oldest_first_gather(void *context, struct trie_leaf *leaf) {
    struct oldest_first *due = context;
    struct subjects *subjects = &due->machine->subjects;
    struct row *row = (struct row *)leaf;
    if (row->flags & ROW_TOUCHED) return true;
    if (row->is_tracked) {
        subjects->touched[subjects->capacity - ++due->count] =
            (struct trie_pending){oldest_first_age(due->machine, row), leaf};
        return true;
    }
    subjects_touch(due->machine, row);
    return --due->others_left > 0;
}

static bool oldest_first_precedes(const void *first, const void *second) {
    const struct trie_pending *a = first, *b = second;
    return a->prefix != b->prefix ? a->prefix < b->prefix : hash_compare(&a->leaf->key, &b->leaf->key) < 0;
}

void oldest_first_touch_due(struct machine *machine, uint64_t step) {
    struct subjects *subjects = &machine->subjects;
    struct oldest_first due = {machine, step, 0};
    trie_each(&subjects->trie, machine->setting.now_us, oldest_first_gather, &due);
    struct trie_pending *questions = subjects->touched + subjects->capacity - due.count;
    heap_sort(questions, (size_t)due.count, sizeof *questions, oldest_first_precedes);
    for (uint64_t i = 0; i < due.count && i < step; i++) subjects_touch(machine, (struct row *)questions[i].leaf);
}

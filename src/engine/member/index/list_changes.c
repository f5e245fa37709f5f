/* Invariant: a journal has a line for every change of an entry above its floor, and a step for every height above its floor that
 * changed an entry or the topic's record. */
#include "index/list_changes.h"

#include <stddef.h>

#include "machine/topic_reads.h"
#include "text/array.h"
#include "wire/lists/delta.h"

/* More than a replica keeps signatures for. */
enum { LIST_PROOFS_MAX = 64 };

/* A height with news, and how much of the journal lies before it. */
struct list_step {
    uint64_t height;
    size_t bytes;
    size_t lines;
};

/* The topic's record follows its path. */
struct list_proof {
    uint64_t height;
    size_t record_bytes;
    uint32_t steps_count;
    struct trie_step steps[];
};

struct list_journal {
    uint8_t name[TOPIC_NAME_BYTES_MAX];
    size_t name_bytes;
    uint64_t floor;
    struct text text;
    size_t lines;
    struct list_step *steps;
    size_t steps_count;
    struct list_proof *proofs[LIST_PROOFS_MAX]; /* by height, modulo their number; owned or NULL */
};

static struct list_journal *list_changes_find(const struct list_changes *changes, struct slice topic) {
    for (uint32_t i = 0; i < changes->count; i++) {
        struct list_journal *journal = changes->journals[i];
        if (slice_equal(slice_of(journal->name, journal->name_bytes), topic)) return journal;
    }
    return NULL;
}

/* Forgetting. */

static size_t list_journal_bytes(const struct list_journal *journal) {
    return journal->text.bytes + journal->steps_count * sizeof *journal->steps;
}

/* The index may be that after the last. */
static struct list_step list_journal_step(const struct list_journal *journal, size_t index) {
    if (index < journal->steps_count) return journal->steps[index];
    return (struct list_step){UINT64_MAX, journal->text.bytes, journal->lines};
}

/* The index of the first step above that height. */
static size_t list_journal_after(const struct list_journal *journal, uint64_t height) {
    size_t low = 0, high = journal->steps_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (journal->steps[middle].height <= height)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Into new memory, or each journal in turn could keep as much as all may have. */
static void list_journal_forget(struct list_journal *journal, size_t count) {
    CHECK(journal->steps != NULL && count > 0 && count <= journal->steps_count);
    const struct list_step first = list_journal_step(journal, count);
    struct list_step *steps = NULL;
    struct text text = {0};
    if (first.bytes < journal->text.bytes)
        text_put(&text, journal->text.data + first.bytes, journal->text.bytes - first.bytes);
    CHECK(!text.failed);
    for (size_t i = count; i < journal->steps_count; i++) {
        const struct list_step step = journal->steps[i];
        steps = array_extended(steps, i - count, sizeof *steps);
        steps[i - count] = (struct list_step){step.height, step.bytes - first.bytes, step.lines - first.lines};
    }
    journal->floor = journal->steps[count - 1].height;
    text_free(&journal->text);
    free(journal->steps);
    journal->text = text;
    journal->lines -= first.lines;
    journal->steps = steps;
    journal->steps_count -= count;
}

static void list_changes_make_room(struct list_changes *changes) {
    struct list_journal *largest = changes->journals[0];
    for (uint32_t i = 1; i < changes->count; i++)
        if (list_journal_bytes(changes->journals[i]) > list_journal_bytes(largest)) largest = changes->journals[i];
    CHECK(largest->steps != NULL);
    size_t bytes = list_journal_bytes(largest), count = 1;
    while (count < largest->steps_count && largest->steps[count].bytes + count * sizeof *largest->steps < bytes / 2)
        count++;
    list_journal_forget(largest, count);
    changes->bytes -= bytes - list_journal_bytes(largest);
}

void list_changes_age(struct list_changes *changes, uint64_t now_us) {
    if (now_us < changes->period_us + LIST_CHANGES_PERIOD_US) return;
    for (uint32_t i = 0; i < changes->count; i++) {
        struct list_journal *journal = changes->journals[i];
        size_t bytes = list_journal_bytes(journal), count = list_journal_after(journal, changes->period_height);
        if (bytes > LIST_CHANGES_SMALL_BYTES && count > 0) list_journal_forget(journal, count);
        changes->bytes -= bytes - list_journal_bytes(journal);
    }
    changes->period_us = now_us;
    changes->period_height = changes->height;
}

static void list_changes_drop(struct list_changes *changes, uint32_t index) {
    struct list_journal *journal = changes->journals[index];
    changes->bytes -= list_journal_bytes(journal);
    changes->journals[index] = changes->journals[--changes->count];
    for (size_t i = 0; i < LIST_PROOFS_MAX; i++) free(journal->proofs[i]);
    text_free(&journal->text);
    free(journal->steps);
    free(journal);
}

void list_changes_free(struct list_changes *changes) {
    while (changes->count > 0) list_changes_drop(changes, 0);
}

/* Writing. */

/* The line may be empty. A block that is too large to keep has become the floor, and the rest of it is ignored. */
static void list_changes_add(struct list_changes *changes, struct list_journal *journal, uint64_t height,
                             struct slice line) {
    if (height <= journal->floor) return;
    changes->bytes -= list_journal_bytes(journal);
    if (journal->steps_count == 0 || journal->steps[journal->steps_count - 1].height < height) {
        journal->steps = array_extended(journal->steps, journal->steps_count, sizeof *journal->steps);
        journal->steps[journal->steps_count++] = (struct list_step){height, journal->text.bytes, journal->lines};
    }
    text_put(&journal->text, line.data, line.bytes);
    CHECK(!journal->text.failed);
    journal->lines += line.bytes > 0;
    changes->bytes += list_journal_bytes(journal);
    while (changes->bytes > LIST_CHANGES_BYTES_MAX) list_changes_make_room(changes);
}

void list_changes_note(struct list_changes *changes, uint64_t height, const struct machine_change *change) {
    uint8_t line[CERTIFICATE_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    if (list_entries_equal(change->before, change->after)) return;
    struct list_journal *journal = list_changes_find(changes, change->belief->topic);
    if (journal == NULL) return;
    if (change->after != NULL)
        certificate_put_entry(&writer, change->after);
    else
        delta_put_gone(&writer, change->before->subject);
    CHECK(writer_status(&writer) == STATUS_OK);
    list_changes_add(changes, journal, height, writer_slice(&writer));
}

static struct slice list_proof_record(const struct list_proof *proof) {
    return slice_of(proof->steps + proof->steps_count, proof->record_bytes);
}

static struct list_proof *list_proof_make(const struct machine *machine, struct slice topic) {
    uint8_t record[RECORD_TOPIC_BYTES_MAX];
    struct writer writer = writer_of(record, sizeof record);
    struct trie_path path;
    MUST(machine_topic_proof(machine, topic, &writer, &path));
    struct list_proof *proof = malloc(sizeof *proof + path.count * sizeof *path.steps + writer.bytes);
    CHECK(proof != NULL && writer_status(&writer) == STATUS_OK);
    proof->height = machine_height(machine);
    proof->record_bytes = writer.bytes;
    proof->steps_count = path.count;
    memcpy(proof->steps, path.steps, path.count * sizeof *path.steps);
    memcpy(proof->steps + path.count, record, writer.bytes);
    return proof;
}

static void list_changes_prove(struct list_changes *changes, struct list_journal *journal,
                               const struct machine *machine, uint64_t certified_height) {
    struct list_proof *proof = list_proof_make(machine, slice_of(journal->name, journal->name_bytes));
    const struct list_proof *before = journal->proofs[(proof->height - 1) % LIST_PROOFS_MAX];
    if (before != NULL && !slice_equal(list_proof_record(before), list_proof_record(proof)))
        list_changes_add(changes, journal, proof->height, slice_of(NULL, 0));
    for (size_t i = 0; i < LIST_PROOFS_MAX; i++) {
        struct list_proof **old = &journal->proofs[i];
        if (*old == NULL || ((*old)->height >= certified_height && i != proof->height % LIST_PROOFS_MAX)) continue;
        free(*old);
        *old = NULL;
    }
    journal->proofs[proof->height % LIST_PROOFS_MAX] = proof;
}

/* The block that makes a topic may also fill its list without telling, so it is the floor. */
static struct list_journal *list_changes_open(struct list_changes *changes, struct slice topic) {
    struct list_journal *journal = calloc(1, sizeof *journal);
    CHECK(journal != NULL && changes->count < TOPICS_MAX);
    memcpy(journal->name, topic.data, topic.bytes);
    journal->name_bytes = topic.bytes;
    journal->floor = changes->height;
    return changes->journals[changes->count++] = journal;
}

void list_changes_end_block(struct list_changes *changes, const struct machine *machine, uint64_t certified_height) {
    struct machine_topic topic;
    uint64_t height = machine_height(machine);
    if (height == changes->height && changes->count > 0) return;
    if (height != changes->height + 1) list_changes_free(changes);
    changes->height = height;
    for (uint32_t i = changes->count; i-- > 0;) {
        const struct list_journal *journal = changes->journals[i];
        if (machine_find_topic(machine, slice_of(journal->name, journal->name_bytes), &topic) != STATUS_OK ||
            !topic_is_list(&topic.record.terms))
            list_changes_drop(changes, i);
    }
    for (struct slice name = {0}; machine_topic_next(machine, name, &topic); name = topic.record.name) {
        if (!topic_is_list(&topic.record.terms)) continue;
        struct list_journal *journal = list_changes_find(changes, topic.record.name);
        if (journal == NULL) journal = list_changes_open(changes, topic.record.name);
        if (height > 0) list_changes_prove(changes, journal, machine, certified_height);
    }
}

void list_changes_hear(struct list_changes *changes, const struct replica_event *event, const struct machine *machine,
                       uint64_t certified_height) {
    if (event->kind == EVENT_BELIEF) list_changes_note(changes, event->height, event->change);
    if (event->kind != EVENT_EXECUTED) return;
    list_changes_end_block(changes, machine, certified_height);
    list_changes_age(changes, machine_time_us(machine));
}

/* Reading. */

enum status list_changes_span(const struct list_changes *changes, struct slice topic, uint64_t since, uint64_t height,
                              struct list_span *ret_span) {
    const struct list_journal *journal = list_changes_find(changes, topic);
    if (since > height) return STATUS_TOO_EARLY;
    if (journal == NULL || since < journal->floor) return STATUS_NOT_FOUND;
    size_t first = list_journal_after(journal, since), end = list_journal_after(journal, height);
    if (list_journal_step(journal, end).lines - list_journal_step(journal, first).lines > DELTA_CHANGES_MAX)
        return STATUS_NOT_FOUND;
    *ret_span = (struct list_span){.since = first > 0 ? journal->steps[first - 1].height : journal->floor,
                                   .height = height,
                                   .has_news = first < end};
    return STATUS_OK;
}

struct list_line {
    struct hash key;
    struct slice text; /* with its newline */
};

/* By key, and then in the order of the journal. */
static int list_line_compare(const void *first, const void *second) {
    const struct list_line *a = first, *b = second;
    int order = memcmp(a->key.bytes, b->key.bytes, HASH_BYTES);
    return order != 0 ? order : (a->text.data > b->text.data) - (a->text.data < b->text.data);
}

/* Of each subject, the last line counts. */
static void list_changes_put_lines(struct slice rest, size_t count, struct text *text) {
    struct list_line *lines = calloc(count, sizeof *lines);
    CHECK(lines != NULL);
    for (size_t i = 0; i < count; i++) {
        const struct slice before = rest;
        struct delta_change change;
        MUST(delta_next_change(&rest, &change));
        lines[i] = (struct list_line){change.key, slice_of(before.data, before.bytes - rest.bytes)};
    }
    array_sort(lines, count, sizeof *lines, list_line_compare);
    for (size_t i = 0; i < count; i++)
        if (i + 1 == count || !hash_equal(&lines[i].key, &lines[i + 1].key))
            text_put(text, lines[i].text.data, lines[i].text.bytes);
    free(lines);
}

void list_changes_put(const struct list_changes *changes, struct slice topic, const struct list_span *span,
                      struct text *text) {
    const struct list_journal *journal = list_changes_find(changes, topic);
    const struct list_step first = list_journal_step(journal, list_journal_after(journal, span->since));
    const struct list_step end = list_journal_step(journal, list_journal_after(journal, span->height));
    uint8_t head[DELTA_HEAD_BYTES_MAX];
    struct writer writer = writer_of(head, sizeof head);
    delta_put_head(&writer, span->since);
    text_put(text, head, writer.bytes);
    if (first.lines < end.lines)
        list_changes_put_lines(slice_of(journal->text.data + first.bytes, end.bytes - first.bytes),
                               end.lines - first.lines, text);
}

enum status list_changes_capture(const struct list_changes *changes, struct slice topic, uint64_t height,
                                 struct certificate_capture *ret_capture) {
    const struct list_journal *journal = list_changes_find(changes, topic);
    const struct list_proof *proof = journal != NULL ? journal->proofs[height % LIST_PROOFS_MAX] : NULL;
    struct record_topic record;
    if (proof == NULL || proof->height != height) return STATUS_NOT_FINAL;
    memset(ret_capture, 0, offsetof(struct certificate_capture, lookups));
    ret_capture->claim = CLAIM_LIST;
    ret_capture->height = height;
    memcpy(ret_capture->topic, list_proof_record(proof).data, proof->record_bytes);
    ret_capture->tries.topic = slice_of(ret_capture->topic, proof->record_bytes);
    ret_capture->tries.topic_path.count = proof->steps_count;
    memcpy(ret_capture->tries.topic_path.steps, proof->steps, proof->steps_count * sizeof *proof->steps);
    MUST(record_topic_read(ret_capture->tries.topic, &record));
    ret_capture->has_covers = record_topic_has_covers(&record);
    return STATUS_OK;
}

#include "machine/questions/waiting.h"

#include "base/check.h"

enum { WAITING_STATE_AT = QUESTION_ID_BYTES + 8, WAITING_STEPS_AT = WAITING_STATE_AT + 2 };
enum { WAITING_PAGE_ENTRIES_MAX = SNAPSHOT_CHUNK_BYTES / (WAITING_STEPS_AT + HYPOTHESES_MIN) };
/* The state's first byte has the call and these flags, and its second the answer. */
enum { WAITING_CALL_MASK = 31, WAITING_IS_VERDICT = 32, WAITING_IS_OVERDUE = 64, WAITING_IS_DRAWN = 128 };
/* From the start of a poll. Its state has the listed answer, then a flag and the question's worth. */
enum { WAITING_POLL_STATE_AT = 1, WAITING_LISTED_IN_AT = 2, WAITING_VOTES_AT = 6 };
enum { WAITING_LISTED_MASK = 31, WAITING_HAS_TAUGHT = 32, WAITING_WORTH_SHIFT = 6 };
/* Each topic can have two pages that are not full. */
enum { WAITING_PAGES_LEAST = 2 * TOPICS_MAX, WAITING_PAGES_SPARE = TOPICS_MAX / 2 };

_Static_assert((WAITING_PAGES_LEAST + STATE_BYTES_MAX / 4 / SNAPSHOT_CHUNK_BYTES) * WAITING_PAGE_ENTRIES_MAX <
                   UINT32_MAX / 2,
               "a link fits");

/* Entries. */

static struct waiting_page *waiting_page_at(const struct waiting *waiting, uint32_t page) {
    CHECK(page > 0);
    return &waiting->pages[page - 1];
}

static struct slice waiting_chunk(const struct waiting *waiting, uint32_t page) {
    return slice_of(waiting->bytes + (size_t)(page - 1) * SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNK_BYTES);
}

static uint32_t waiting_link(uint32_t page, uint32_t i) { return (page - 1) * WAITING_PAGE_ENTRIES_MAX + i + 1; }
static uint32_t waiting_page_of(uint32_t link) { return (link - 1) / WAITING_PAGE_ENTRIES_MAX + 1; }
static uint32_t waiting_index_of(uint32_t link) { return (link - 1) % WAITING_PAGE_ENTRIES_MAX; }

static size_t waiting_stride(size_t steps_bytes, size_t voters) {
    return WAITING_STEPS_AT + steps_bytes + (voters > 0 ? WAITING_VOTES_AT + voters : 0);
}

static uint32_t waiting_capacity(size_t steps_bytes, size_t voters) {
    return (uint32_t)(SNAPSHOT_CHUNK_BYTES / waiting_stride(steps_bytes, voters));
}

static uint8_t *waiting_entry(const struct waiting *waiting, uint32_t link) {
    const uint32_t page = waiting_page_of(link);
    const struct waiting_page *head = waiting_page_at(waiting, page);
    return waiting->bytes + (size_t)(page - 1) * SNAPSHOT_CHUNK_BYTES +
           waiting_index_of(link) * waiting_stride(head->steps_bytes, head->voters);
}

static const struct question_id *waiting_id(const struct waiting *waiting, uint32_t link) {
    return (const struct question_id *)waiting_entry(waiting, link);
}

static void waiting_unpack_poll(const uint8_t *poll, uint32_t voters, struct waiting_question *one) {
    struct reader reader = reader_of(slice_of(poll + WAITING_LISTED_IN_AT, sizeof one->listed_in));
    one->needed = poll[0] + 1u;
    one->listed = poll[WAITING_POLL_STATE_AT] & WAITING_LISTED_MASK;
    one->question.has_taught = (poll[WAITING_POLL_STATE_AT] & WAITING_HAS_TAUGHT) != 0;
    one->question.worth = poll[WAITING_POLL_STATE_AT] >> WAITING_WORTH_SHIFT;
    MUST(reader_u32(&reader, &one->listed_in));
    one->votes = slice_of(poll + WAITING_VOTES_AT, voters);
}

static void waiting_pack_poll(uint8_t *poll, const struct waiting_question *one) {
    struct writer writer = writer_of(poll, WAITING_VOTES_AT + one->votes.bytes);
    writer_put_u8(&writer, (uint8_t)(one->needed - 1));
    writer_put_u8(&writer, (uint8_t)(one->listed | (one->question.has_taught ? WAITING_HAS_TAUGHT : 0) |
                                     one->question.worth << WAITING_WORTH_SHIFT));
    writer_put_u32(&writer, one->listed_in);
    writer_put(&writer, one->votes.data, one->votes.bytes);
}

static void waiting_unpack(const struct waiting *waiting, uint32_t link, struct waiting_question *ret_one) {
    const struct waiting_page *page = waiting_page_at(waiting, waiting_page_of(link));
    const uint8_t *entry = waiting_entry(waiting, link), state = entry[WAITING_STATE_AT];
    struct reader reader = reader_of(slice_of(entry + QUESTION_ID_BYTES, 8));
    uint32_t number, time_s;
    MUST(reader_u32(&reader, &number));
    MUST(reader_u32(&reader, &time_s));
    *ret_one = (struct waiting_question){.id = *(const struct question_id *)entry,
                                         .question = {.number = number,
                                                      .call = state & WAITING_CALL_MASK,
                                                      .answer = entry[WAITING_STATE_AT + 1],
                                                      .is_verdict = (state & WAITING_IS_VERDICT) != 0,
                                                      .is_overdue = (state & WAITING_IS_OVERDUE) != 0},
                                         .is_drawn = (state & WAITING_IS_DRAWN) != 0,
                                         .time_s = time_s,
                                         .steps = slice_of(entry + WAITING_STEPS_AT, page->steps_bytes),
                                         .topic = page->topic,
                                         .link = link};
    if (page->voters > 0) waiting_unpack_poll(entry + WAITING_STEPS_AT + page->steps_bytes, page->voters, ret_one);
}

static void waiting_pack_state(struct waiting *waiting, uint32_t link, const struct waiting_question *one) {
    const struct track_question *question = &one->question;
    uint8_t *state = waiting_entry(waiting, link) + WAITING_STATE_AT;
    state[0] = (uint8_t)(question->call | (question->is_verdict ? WAITING_IS_VERDICT : 0) |
                         (question->is_overdue ? WAITING_IS_OVERDUE : 0) | (one->is_drawn ? WAITING_IS_DRAWN : 0));
    state[1] = question->answer;
    if (one->votes.bytes > 0)
        waiting_pack_poll(waiting_entry(waiting, link) + WAITING_STEPS_AT + one->steps.bytes, one);
    waiting_page_at(waiting, waiting_page_of(link))->is_hashed = false;
}

/* A draw that passes a question over is no answer. */
static bool waiting_passes(const struct waiting *waiting, uint32_t link, enum waiting_filter filter) {
    const struct waiting_page *page = waiting_page_at(waiting, waiting_page_of(link));
    const uint8_t *entry = waiting_entry(waiting, link), answer = entry[WAITING_STATE_AT + 1];
    if (filter != WAITING_UNLISTED) return filter == WAITING_ALL || !(entry[WAITING_STATE_AT] & WAITING_IS_DRAWN);
    return page->voters > 0 && answer != TRACK_PASSED_OVER &&
           answer != (entry[WAITING_STEPS_AT + page->steps_bytes + WAITING_POLL_STATE_AT] & WAITING_LISTED_MASK);
}

static void waiting_count(struct waiting *waiting, uint32_t link, bool is_added) {
    struct waiting_page *page = waiting_page_at(waiting, waiting_page_of(link));
    struct waiting_line *queue = &waiting->queues[page->topic];
    const uint32_t step = is_added ? 1 : UINT32_MAX;
    const uint32_t undrawn = waiting_passes(waiting, link, WAITING_UNDRAWN) ? step : 0,
                   unlisted = waiting_passes(waiting, link, WAITING_UNLISTED) ? step : 0;
    page->undrawn = (uint16_t)(page->undrawn + undrawn);
    page->unlisted = (uint16_t)(page->unlisted + unlisted);
    queue->undrawn += undrawn;
    queue->unlisted += unlisted;
}

/* Memory. */

static uint32_t waiting_pages_max(uint64_t budget) {
    return WAITING_PAGES_LEAST + (uint32_t)(budget / 4 / SNAPSHOT_CHUNK_BYTES);
}

size_t waiting_bytes(uint64_t budget) {
    const size_t pages = waiting_pages_max(budget);
    return arena_rounded(pages * sizeof(struct waiting_page)) + arena_rounded(pages * SNAPSHOT_CHUNK_BYTES) +
           id_chains_bytes(pages * WAITING_PAGE_ENTRIES_MAX);
}

/* A free page has no entries. */
static void waiting_link_all(struct waiting *waiting) {
    id_chains_clear(&waiting->chains, waiting->count);
    for (uint32_t page = 1; page <= waiting->pages_touched; page++) {
        const struct waiting_page *head = waiting_page_at(waiting, page);
        for (uint32_t link = waiting_link(page, head->first); link < waiting_link(page, head->count); link++)
            id_chains_link(&waiting->chains, waiting_id(waiting, link), link - 1);
    }
}

void waiting_move(struct waiting *waiting, struct arena *arena, uint64_t budget, const struct hash *key) {
    const struct waiting_page *pages = waiting->pages;
    const uint8_t *bytes = waiting->bytes;
    const size_t most = waiting->pages_max = waiting_pages_max(budget), touched = waiting->pages_touched;
    waiting->pages = arena_need(arena, most * sizeof *pages);
    waiting->bytes = arena_need(arena, most * SNAPSHOT_CHUNK_BYTES);
    id_chains_init(&waiting->chains, arena, most * WAITING_PAGE_ENTRIES_MAX, key);
    if (touched > 0) {
        memcpy(waiting->pages, pages, touched * sizeof *pages);
        memcpy(waiting->bytes, bytes, touched * SNAPSHOT_CHUNK_BYTES);
    }
    waiting_link_all(waiting);
}

/* Returns the page's bytes, which are undefined. */
static uint8_t *waiting_append_page(struct waiting *waiting, uint32_t topic, size_t steps_bytes, size_t voters) {
    struct waiting_line *queue = &waiting->queues[topic];
    CHECK(waiting->pages_count < waiting->pages_max);
    const uint32_t page = waiting->free > 0 ? waiting->free : ++waiting->pages_touched;
    if (waiting->free > 0) waiting->free = waiting_page_at(waiting, page)->next;
    *waiting_page_at(waiting, page) =
        (struct waiting_page){.topic = topic, .steps_bytes = (uint16_t)steps_bytes, .voters = (uint16_t)voters};
    *(queue->tail > 0 ? &waiting_page_at(waiting, queue->tail)->next : &queue->head) = page;
    queue->tail = page;
    queue->pages_count++;
    waiting->pages_count++;
    return waiting_entry(waiting, waiting_link(page, 0));
}

/* Reads. */

/* Answers come in the order of sealing, so most are about the entry after the latest update. No two entries have one id. */
static uint32_t waiting_link_of(const struct waiting *waiting, const struct question_id *id) {
    if (waiting->updated > 0) {
        const struct waiting_page *page = waiting_page_at(waiting, waiting_page_of(waiting->updated));
        const uint32_t next = waiting_index_of(waiting->updated) + 1;
        if (next >= page->first && next < page->count &&
            question_id_equal(waiting_id(waiting, waiting->updated + 1), id))
            return waiting->updated + 1;
    }
    uint32_t link = *id_chains_head(&waiting->chains, id);
    while (link > 0 && !question_id_equal(waiting_id(waiting, link), id)) link = waiting->chains.older[link - 1];
    return link;
}

bool waiting_find(const struct waiting *waiting, const struct question_id *id, struct waiting_question *ret_one) {
    const uint32_t link = waiting_link_of(waiting, id);
    if (link > 0) waiting_unpack(waiting, link, ret_one);
    return link > 0;
}

static bool waiting_may_pass(enum waiting_filter filter, uint32_t undrawn, uint32_t unlisted) {
    return filter == WAITING_ALL || (filter == WAITING_UNDRAWN ? undrawn : unlisted) > 0;
}

bool waiting_next(const struct waiting *waiting, uint32_t topic, enum waiting_filter filter,
                  struct waiting_question *one) {
    const struct waiting_line *queue = &waiting->queues[topic];
    uint32_t page = one->link > 0 ? waiting_page_of(one->link) : queue->head;
    uint32_t from = one->link > 0 ? waiting_index_of(one->link) + 1 : 0;
    if (!waiting_may_pass(filter, queue->undrawn, queue->unlisted)) return false;
    for (; page > 0; page = waiting_page_at(waiting, page)->next, from = 0) {
        const struct waiting_page *head = waiting_page_at(waiting, page);
        if (!waiting_may_pass(filter, head->undrawn, head->unlisted)) continue;
        for (uint32_t i = (uint32_t)num_max_u64(from, head->first); i < head->count; i++) {
            if (filter != WAITING_ALL && !waiting_passes(waiting, waiting_link(page, i), filter)) continue;
            waiting_unpack(waiting, waiting_link(page, i), one);
            return true;
        }
    }
    return false;
}

static bool waiting_overlaps(struct waiting_range range, uint64_t least, uint64_t most) {
    return waiting_number(range.newest, most) > range.after && waiting_number(range.newest, least) < range.before;
}

bool waiting_next_between(const struct waiting *waiting, uint32_t topic, struct waiting_range range,
                          struct waiting_question *one) {
    while (waiting_next(waiting, topic, WAITING_ALL, one)) {
        const uint32_t page = waiting_page_of(one->link);
        const struct waiting_page *head = waiting_page_at(waiting, page);
        if (waiting_overlaps(range, one->question.number, one->question.number)) return true;
        if (!waiting_overlaps(range, head->least, head->most)) one->link = waiting_link(page, head->count - 1);
    }
    return false;
}

uint64_t waiting_length(const struct waiting *waiting, uint32_t topic) {
    uint64_t length = 0;
    for (uint32_t page = waiting->queues[topic].head; page > 0; page = waiting_page_at(waiting, page)->next)
        length += waiting_page_at(waiting, page)->count - waiting_page_at(waiting, page)->first;
    return length;
}

void waiting_seek_last(const struct waiting *waiting, uint32_t topic, uint64_t count,
                       struct waiting_question *ret_one) {
    const struct waiting_page *head;
    uint64_t left = waiting_length(waiting, topic);
    *ret_one = (struct waiting_question){.link = 0};
    for (uint32_t page = waiting->queues[topic].head; left > count; page = head->next) {
        head = waiting_page_at(waiting, page);
        const uint32_t passed = (uint32_t)num_min_u64(left - count, head->count - head->first);
        if (passed > 0) ret_one->link = waiting_link(page, head->first + passed - 1);
        left -= passed;
    }
}

/* No entry ever comes to be at stake again, so each is passed once. */
bool waiting_first_at_stake(struct waiting *waiting, uint32_t topic, struct waiting_question *ret_one) {
    struct waiting_line *queue = &waiting->queues[topic];
    for (uint32_t page = queue->watched > 0 ? queue->watched : queue->head; page > 0;) {
        struct waiting_page *head = waiting_page_at(waiting, page);
        queue->watched = page;
        for (head->calm = (uint32_t)num_max_u64(head->calm, head->first); head->calm < head->count; head->calm++) {
            waiting_unpack(waiting, waiting_link(page, head->calm), ret_one);
            if (waiting_is_awaited(ret_one) && !ret_one->question.is_overdue) return true;
        }
        page = head->next;
    }
    return false;
}

/* Changes. */

bool waiting_is_tight(const struct waiting *waiting) {
    return waiting->pages_count + WAITING_PAGES_SPARE > waiting->pages_max;
}

static bool waiting_tail_fits(const struct waiting *waiting, const struct waiting_question *one) {
    if (waiting->queues[one->topic].tail == 0) return false;
    const struct waiting_page *tail = waiting_page_at(waiting, waiting->queues[one->topic].tail);
    return tail->steps_bytes == one->steps.bytes && tail->voters == one->votes.bytes &&
           tail->count < waiting_capacity(tail->steps_bytes, tail->voters);
}

bool waiting_has_room(const struct waiting *waiting, const struct waiting_question *one) {
    return waiting->pages_count < waiting->pages_max || waiting_tail_fits(waiting, one);
}

/* The numbers of a page lie less than 2^31 apart. */
static void waiting_note_number(struct waiting_page *page, const uint8_t *entry) {
    struct reader reader = reader_of(slice_of(entry + QUESTION_ID_BYTES, sizeof page->least));
    const bool is_only = page->count == page->first + 1;
    uint32_t number;
    MUST(reader_u32(&reader, &number));
    if (is_only || number - page->least > INT32_MAX) page->least = number;
    if (is_only || page->most - number > INT32_MAX) page->most = number;
}

/* Takes in the entry that follows the last one of the topic's last page. */
static void waiting_admit(struct waiting *waiting, uint32_t topic) {
    const uint32_t page = waiting->queues[topic].tail;
    if (id_chains_are_crowded(&waiting->chains, waiting->count)) waiting_link_all(waiting);
    const uint32_t link = waiting_link(page, waiting_page_at(waiting, page)->count++);
    id_chains_link(&waiting->chains, waiting_id(waiting, link), link - 1);
    waiting_count(waiting, link, true);
    waiting_note_number(waiting_page_at(waiting, page), waiting_entry(waiting, link));
    waiting->count++;
}

void waiting_push(struct waiting *waiting, const struct waiting_question *one) {
    if (!waiting_tail_fits(waiting, one))
        memset(waiting_append_page(waiting, one->topic, one->steps.bytes, one->votes.bytes), 0, SNAPSHOT_CHUNK_BYTES);
    const uint32_t page = waiting->queues[one->topic].tail,
                   link = waiting_link(page, waiting_page_at(waiting, page)->count);
    uint8_t *entry = waiting_entry(waiting, link);
    struct writer writer = writer_of(entry, WAITING_STATE_AT);
    writer_put(&writer, one->id.bytes, QUESTION_ID_BYTES);
    writer_put_u32(&writer, (uint32_t)one->question.number);
    writer_put_u32(&writer, one->time_s);
    waiting_pack_state(waiting, link, one);
    memcpy(entry + WAITING_STEPS_AT, one->steps.data, one->steps.bytes);
    waiting_admit(waiting, one->topic);
}

void waiting_update(struct waiting *waiting, const struct waiting_question *one) {
    waiting_count(waiting, one->link, false);
    waiting_pack_state(waiting, one->link, one);
    waiting_count(waiting, one->link, true);
    waiting->updated = one->link;
}

void waiting_pop(struct waiting *waiting, uint32_t topic) {
    struct waiting_line *queue = &waiting->queues[topic];
    const uint32_t page = queue->head;
    struct waiting_page *head = waiting_page_at(waiting, page);
    const uint32_t link = waiting_link(page, head->first++);
    id_chains_unlink(&waiting->chains, waiting_id(waiting, link), link - 1);
    waiting_count(waiting, link, false);
    waiting->count--;
    if (head->first < head->count) return;
    queue->head = head->next;
    if (queue->tail == page) queue->tail = 0;
    if (queue->watched == page) queue->watched = 0;
    queue->pages_count--;
    waiting->pages_count--;
    head->next = waiting->free;
    waiting->free = page;
}

/* Snapshots. */

OUTLET_COVERS(struct waiting_page, 72);
OUTLET_COVERS(struct waiting, 72 + 24 * TOPICS_MAX);

void waiting_save(const struct waiting *waiting, uint32_t topic, struct outlet *outlet) {
    outlet_put_u32(outlet, waiting->queues[topic].pages_count);
    for (uint32_t page = waiting->queues[topic].head; page > 0; page = waiting_page_at(waiting, page)->next) {
        const struct waiting_page *head = waiting_page_at(waiting, page);
        outlet_put_u32(outlet, head->steps_bytes);
        outlet_put_u32(outlet, head->count);
        outlet_put_u32(outlet, head->first);
    }
}

void waiting_save_pages(const struct waiting *waiting, struct outlet *outlet) {
    for (uint32_t topic = 0; topic < TOPICS_MAX; topic++)
        for (uint32_t page = waiting->queues[topic].head; page > 0; page = waiting_page_at(waiting, page)->next)
            outlet_put(outlet, waiting_chunk(waiting, page).data, SNAPSHOT_CHUNK_BYTES);
}

void waiting_each_page(struct waiting *waiting, const struct pages_visitor *visitor) {
    for (uint32_t topic = 0; topic < TOPICS_MAX; topic++) {
        for (uint32_t page = waiting->queues[topic].head; page > 0; page = waiting_page_at(waiting, page)->next) {
            struct waiting_page *head = waiting_page_at(waiting, page);
            if (!head->is_hashed) merkle_leaf(waiting_chunk(waiting, page), &head->leaf);
            head->is_hashed = true;
            pages_visit(visitor, &head->leaf, waiting_chunk(waiting, page));
        }
    }
}

static enum status waiting_load_page(struct waiting *waiting, uint32_t topic, uint32_t voters, struct reader *reader,
                                     struct reader *pages) {
    uint32_t steps_bytes, count, first;
    struct waiting_question twin;
    struct slice bytes;
    TRY(reader_u32_to(reader, MEMBERS_MAX * TRACK_HYPOTHESES_MAX, &steps_bytes));
    TRY(reader_u32_to(reader, waiting_capacity(steps_bytes, voters), &count));
    TRY(reader_u32(reader, &first));
    if (steps_bytes < HYPOTHESES_MIN || first >= count) return STATUS_BAD_VALUE;
    TRY(reader_take(pages, SNAPSHOT_CHUNK_BYTES, &bytes));
    memcpy(waiting_append_page(waiting, topic, steps_bytes, voters), bytes.data, bytes.bytes);
    const uint32_t page = waiting->queues[topic].tail;
    struct waiting_page *head = waiting_page_at(waiting, page);
    for (head->count = head->first = first; head->count < count; waiting_admit(waiting, topic))
        if (waiting_find(waiting, waiting_id(waiting, waiting_link(page, head->count)), &twin))
            return STATUS_DUPLICATE;
    return STATUS_OK;
}

enum status waiting_load(struct waiting *waiting, uint32_t topic, uint32_t voters, struct reader *reader,
                         struct reader *pages) {
    uint32_t count;
    TRY(reader_u32_to(reader, waiting->pages_max - waiting->pages_count, &count));
    while (waiting->queues[topic].pages_count < count) TRY(waiting_load_page(waiting, topic, voters, reader, pages));
    return STATUS_OK;
}

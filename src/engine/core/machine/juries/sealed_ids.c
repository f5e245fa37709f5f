#include "machine/juries/sealed_ids.h"

#include "base/check.h"
#include "machine/tombstones.h"

_Static_assert(sizeof(struct question_id) == QUESTION_ID_BYTES, "a page is its ids' bytes");
_Static_assert(STATE_BYTES_MAX / 4 / QUESTION_ID_BYTES < UINT32_MAX / 2, "a link fits");

/* Memory. */

static uint32_t sealed_pages_max(uint64_t budget) {
    return TOPICS_MAX + TOMBSTONES_MAX / SEALED_PAGE_IDS + (uint32_t)(budget / 4 / SNAPSHOT_CHUNK_BYTES);
}

size_t sealed_ids_bytes(uint64_t budget) {
    size_t pages = sealed_pages_max(budget), ids = pages * SEALED_PAGE_IDS;
    return arena_rounded(pages * sizeof(struct sealed_page)) + arena_rounded(ids * sizeof(struct question_id)) +
           id_chains_bytes(ids);
}

static struct question_id *sealed_first_id(const struct sealed_ids *set, uint32_t page) {
    return set->ids + (size_t)page * SEALED_PAGE_IDS;
}

static struct slice sealed_bytes_of(const struct sealed_ids *set, uint32_t page) {
    return slice_of(sealed_first_id(set, page), set->pages[page].count * sizeof *set->ids);
}

static bool sealed_is_full(const struct sealed_page *page) { return page->count == SEALED_PAGE_IDS; }

/* Chains. */

static void sealed_link(struct sealed_ids *set, uint32_t index) {
    id_chains_link(&set->chains, &set->ids[index], index);
}

static void sealed_link_page(struct sealed_ids *set, uint32_t page) {
    for (uint32_t i = 0; i < set->pages[page].count; i++) sealed_link(set, page * SEALED_PAGE_IDS + i);
}

static void sealed_unlink_page(struct sealed_ids *set, uint32_t page) {
    for (uint32_t index = page * SEALED_PAGE_IDS, end = index + set->pages[page].count; index < end; index++)
        id_chains_unlink(&set->chains, &set->ids[index], index);
}

static void sealed_link_all(struct sealed_ids *set) {
    id_chains_clear(&set->chains, set->count);
    for (uint32_t page = 0; page < set->pages_count; page++) sealed_link_page(set, page);
}

void sealed_ids_move(struct sealed_ids *set, struct arena *arena, uint64_t budget, const struct hash *key) {
    const struct sealed_ids before = *set;
    set->pages_max = sealed_pages_max(budget);
    size_t ids = (size_t)set->pages_max * SEALED_PAGE_IDS;
    set->pages = arena_need(arena, set->pages_max * sizeof *set->pages);
    set->ids = arena_need(arena, ids * sizeof *set->ids);
    id_chains_init(&set->chains, arena, ids, key);
    for (uint32_t page = 0; page < set->pages_count; page++) {
        set->pages[page] = before.pages[page];
        memcpy(sealed_first_id(set, page), sealed_first_id(&before, page), sealed_bytes_of(set, page).bytes);
    }
    sealed_link_all(set);
}

bool sealed_ids_have(const struct sealed_ids *set, const struct question_id *id) {
    for (uint32_t link = *id_chains_head(&set->chains, id); link > 0; link = set->chains.older[link - 1])
        if (question_id_equal(&set->ids[link - 1], id)) return true;
    return false;
}

/* Pages. */

/* The first of the full pages that end soonest, or NULL. */
static struct sealed_page *sealed_next_to_go(const struct sealed_ids *set) {
    struct sealed_page *next = NULL;
    for (struct sealed_page *page = set->pages; page < set->pages + set->pages_count; page++)
        if (sealed_is_full(page) && (next == NULL || page->until_us < next->until_us)) next = page;
    return next;
}

/* The last page takes its place. */
static void sealed_drop(struct sealed_ids *set, struct sealed_page *page) {
    CHECK(page != NULL);
    uint32_t place = (uint32_t)(page - set->pages), last = --set->pages_count;
    set->count -= page->count;
    set->current[page->topic] -= page->current;
    sealed_unlink_page(set, place);
    if (place == last) return;
    sealed_unlink_page(set, last);
    *page = set->pages[last];
    memcpy(sealed_first_id(set, place), sealed_first_id(set, last), sealed_bytes_of(set, last).bytes);
    sealed_link_page(set, place);
    if (!sealed_is_full(page)) set->filling[page->topic] = place + 1;
}

static void sealed_begin_page(struct sealed_ids *set, uint32_t topic) {
    if (set->pages_count == set->pages_max) sealed_drop(set, sealed_next_to_go(set));
    set->pages[set->pages_count++] = (struct sealed_page){.topic = topic};
    set->filling[topic] = set->pages_count;
}

void sealed_ids_add(struct sealed_ids *set, uint32_t topic, const struct question_id *id, uint64_t until_us,
                    bool is_current) {
    if (id_chains_are_crowded(&set->chains, set->count)) sealed_link_all(set);
    if (set->filling[topic] == 0) sealed_begin_page(set, topic);
    uint32_t place = set->filling[topic] - 1;
    struct sealed_page *page = &set->pages[place];
    uint32_t index = place * SEALED_PAGE_IDS + page->count++;
    set->ids[index] = *id;
    sealed_link(set, index);
    page->until_us = num_max_u64(page->until_us, until_us);
    page->current += is_current;
    set->current[topic] += is_current;
    set->count++;
    if (!sealed_is_full(page)) return;
    merkle_leaf(sealed_bytes_of(set, place), &page->leaf);
    set->filling[topic] = 0;
}

void sealed_ids_expire(struct sealed_ids *set, uint64_t topics, uint64_t now_us) {
    for (struct sealed_page *page = set->pages; page < set->pages + set->pages_count; page++) {
        if (page->until_us > now_us && (topics >> page->topic & 1) != 0) continue;
        set->current[page->topic] -= page->current;
        page->current = 0;
    }
    struct sealed_page *next = sealed_next_to_go(set);
    if (next != NULL && next->until_us <= now_us && set->count - next->count >= TOMBSTONES_MAX)
        sealed_drop(set, next);
}

/* Snapshots. */

OUTLET_COVERS(struct sealed_page, 56);
OUTLET_COVERS(struct sealed_ids, 64 + 8 * TOPICS_MAX);

void sealed_ids_save(const struct sealed_ids *set, struct outlet *outlet) {
    outlet_put_u32(outlet, set->pages_count);
    for (uint32_t i = 0; i < set->pages_count; i++) {
        const struct sealed_page *page = &set->pages[i];
        outlet_put_u64(outlet, page->until_us);
        outlet_put_u32(outlet, page->topic);
        outlet_put_u32(outlet, page->count);
        outlet_put_u32(outlet, page->current);
        if (!sealed_is_full(page)) outlet_put(outlet, sealed_first_id(set, i), sealed_bytes_of(set, i).bytes);
    }
}

uint32_t sealed_ids_full_pages(const struct sealed_ids *set) {
    uint32_t count = set->pages_count;
    for (uint32_t topic = 0; topic < TOPICS_MAX; topic++) count -= set->filling[topic] > 0;
    return count;
}

void sealed_ids_save_pages(const struct sealed_ids *set, struct outlet *outlet) {
    for (uint32_t i = 0; i < set->pages_count; i++)
        if (sealed_is_full(&set->pages[i])) outlet_put(outlet, sealed_first_id(set, i), SNAPSHOT_CHUNK_BYTES);
}

void sealed_ids_each_page(const struct sealed_ids *set, const struct pages_visitor *visitor) {
    for (uint32_t i = 0; i < set->pages_count; i++)
        if (sealed_is_full(&set->pages[i])) pages_visit(visitor, &set->pages[i].leaf, sealed_bytes_of(set, i));
}

static enum status sealed_load_page(struct sealed_ids *set, struct reader *reader, struct reader *pages) {
    struct sealed_page *page = &set->pages[set->pages_count];
    struct slice bytes;
    TRY(reader_u64(reader, &page->until_us));
    TRY(reader_u32_to(reader, TOPICS_MAX - 1, &page->topic));
    TRY(reader_u32_to(reader, SEALED_PAGE_IDS, &page->count));
    TRY(reader_u32_to(reader, page->count, &page->current));
    if (page->count == 0 || (!sealed_is_full(page) && set->filling[page->topic] > 0)) return STATUS_BAD_VALUE;
    TRY(reader_take(sealed_is_full(page) ? pages : reader, page->count * sizeof *set->ids, &bytes));
    memcpy(sealed_first_id(set, set->pages_count++), bytes.data, bytes.bytes);
    set->count += page->count;
    set->current[page->topic] += page->current;
    if (sealed_is_full(page))
        merkle_leaf(bytes, &page->leaf);
    else
        set->filling[page->topic] = set->pages_count;
    return STATUS_OK;
}

enum status sealed_ids_load(struct sealed_ids *set, struct reader *reader, struct reader *pages) {
    uint32_t count;
    TRY(reader_u32_to(reader, set->pages_max, &count));
    while (set->pages_count < count) TRY(sealed_load_page(set, reader, pages));
    sealed_link_all(set);
    return STATUS_OK;
}

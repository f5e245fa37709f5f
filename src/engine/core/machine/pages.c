#include "machine/pages.h"

#include "base/check.h"
#include "wire/snapshot.h"

_Static_assert(QUESTION_PAGE_BYTES == SNAPSHOT_CHUNK_BYTES, "a page is a chunk");

/* An entry takes at least 64 bytes of state and about half that in a page, so this gives two slots per possible
 * page. */
enum { STATE_BYTES_A_PAGE = QUESTION_PAGE_BYTES, PLACES_TRIED = 8 };

static uint32_t places_of(uint64_t state_bytes) {
    uint32_t places = 4 * PLACES_TRIED;
    while (places < state_bytes / STATE_BYTES_A_PAGE) places *= 2;
    return places;
}

size_t pages_bytes(uint64_t state_bytes) {
    return arena_rounded(places_of(state_bytes) * sizeof(struct page_leaf)) + arena_rounded(QUESTION_PAGE_BYTES);
}

void pages_init(struct pages *pages, struct arena *arena, uint64_t state_bytes) {
    uint32_t places = places_of(state_bytes);
    *pages = (struct pages){.leaves = arena_need(arena, places * sizeof(struct page_leaf)),
                            .mask = places - 1,
                            .scratch = arena_need(arena, QUESTION_PAGE_BYTES)};
}

uint32_t pages_count(const struct registry *registry) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < registry->count; i++)
        if (registry->entries[i].question != NULL) count += question_pages(registry->entries[i].question);
    return count;
}

/* Ids are hashes, so a few bytes of one are as good as any. */
static struct page_leaf *pages_place_of(const struct pages *pages, const struct page_leaf *wanted) {
    uint32_t word;
    memcpy(&word, wanted->question.bytes, sizeof word);
    uint32_t first = word + wanted->page * UINT32_C(0x9e3779b1);
    for (uint32_t i = 0; i < PLACES_TRIED; i++) {
        struct page_leaf *place = &pages->leaves[(first + i) & pages->mask];
        bool is_it = place->page == wanted->page && question_id_equal(&place->question, &wanted->question);
        if (is_it || place->page == 0) return place;
    }
    return &pages->leaves[(first + wanted->page % PLACES_TRIED) & pages->mask];
}

static void keep_bytes(void *context, struct slice bytes) { *(struct slice *)context = bytes; }

static struct slice make_page(const struct pages *pages, const struct question *question, uint32_t page) {
    struct slice bytes = slice_of(NULL, 0);
    struct outlet outlet;
    outlet_open(&outlet, pages->scratch, QUESTION_PAGE_BYTES, keep_bytes, &bytes);
    question_save_page(question, page, &outlet);
    outlet_close(&outlet);
    CHECK(bytes.bytes == QUESTION_PAGE_BYTES && outlet.bytes == QUESTION_PAGE_BYTES);
    return bytes;
}

static void pages_write_page(struct pages *pages, const struct question_entry *entry, const struct page_leaf *wanted,
                             const struct pages_visitor *visitor) {
    struct page_leaf *place = pages_place_of(pages, wanted);
    struct slice bytes = slice_of(NULL, 0);
    bool is_known = place->page == wanted->page && place->version == wanted->version &&
                    place->number == wanted->number && question_id_equal(&place->question, &wanted->question);
    if (!is_known) {
        bytes = make_page(pages, entry->question, wanted->page - 1);
        *place = *wanted;
        merkle_leaf(bytes, &place->leaf);
    }
    if (visitor->store != NULL &&
        !visitor->store(visitor->context, visitor->height, &place->leaf, slice_of(NULL, 0))) {
        if (is_known) bytes = make_page(pages, entry->question, wanted->page - 1);
        (void)visitor->store(visitor->context, visitor->height, &place->leaf, bytes);
    }
    visitor->shared(visitor->context, &place->leaf);
}

void pages_each(struct pages *pages, const struct registry *registry, uint64_t epoch,
                const struct pages_visitor *visitor) {
    for (uint32_t i = 0; i < registry->count; i++) {
        const struct question_entry *entry = &registry->entries[i];
        uint32_t count = entry->question != NULL ? question_pages(entry->question) : 0;
        if (count == 0) continue;
        /* A new epoch can also change the evidence. */
        struct page_leaf wanted = {.question = entry->id,
                                   .number = registry->numbers[i],
                                   .version = question_pages_version(entry->question) ^ epoch << 40};
        for (wanted.page = 1; wanted.page <= count; wanted.page++) pages_write_page(pages, entry, &wanted, visitor);
    }
}

void pages_visit(const struct pages_visitor *visitor, const struct hash *leaf, struct slice bytes) {
    if (visitor->store != NULL && !visitor->store(visitor->context, visitor->height, leaf, slice_of(NULL, 0)))
        (void)visitor->store(visitor->context, visitor->height, leaf, bytes);
    visitor->shared(visitor->context, leaf);
}

bool pages_are_aligned(const struct setting *setting, uint32_t questions) {
    return setting->rules >= RULES_ALIGNED_QUESTIONS && questions > PAGES_QUESTIONS_RUN;
}

void pages_align(const struct setting *setting, uint32_t questions, uint32_t index, uint32_t run,
                 struct outlet *outlet) {
    if (index % run != 0 || !pages_are_aligned(setting, questions)) return;
    outlet_put_u32(outlet, (uint32_t)(-(outlet->bytes + sizeof(uint32_t)) % SNAPSHOT_CHUNK_BYTES));
    outlet_fill(outlet);
}

/* Saving again shows whether that many zeros were right. */
enum status pages_skip_alignment(const struct setting *setting, uint32_t questions, uint32_t index, uint32_t run,
                                 struct reader *reader) {
    uint32_t bytes;
    struct slice zeros;
    if (index % run != 0 || !pages_are_aligned(setting, questions)) return STATUS_OK;
    TRY(reader_u32_to(reader, SNAPSHOT_CHUNK_BYTES - 1, &bytes));
    return reader_take(reader, bytes, &zeros);
}

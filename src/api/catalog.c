/* Searching and sorting questions (api/catalog.h). */
#include "api/catalog.h"

#include <math.h>
#include <stdlib.h>
#include <unicase.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"

/* A row's place in an order: by key, then by words if there are any, then newest first. */
struct catalog_hit {
    uint64_t key;
    const char *words;
    uint32_t index;
};

/* Rows. */

/* A new string in which "Straße" and "STRASSE" are the same. */
static char *catalog_fold(const char *text) {
    size_t bytes = strlen(text) + 1;
    bool is_ascii = true;
    for (size_t i = 0; i < bytes; i++) is_ascii &= (uint8_t)text[i] < 0x80;
    char *folded =
        is_ascii ? strdup(text) : (char *)u8_casefold((const uint8_t *)text, bytes, NULL, UNINORM_NFKC, NULL, &bytes);
    CHECK(folded != NULL);
    for (char *c = folded; *c != '\0'; c++)
        if (*c >= 'A' && *c <= 'Z') *c += 'a' - 'A';
    return folded;
}

static char *catalog_words(const struct record_belief *belief) {
    uint8_t words[TITLE_BYTES_MAX + SUBJECT_BYTES_MAX + 2];
    struct writer writer = writer_of(words, sizeof words - 1);
    struct slice subject = belief->about.subject;
    writer_put(&writer, belief->title.data, belief->title.bytes);
    if (subject.bytes > 0 && !slice_equal(subject, belief->title)) {
        writer_put(&writer, "\n", 1);
        writer_put(&writer, subject.data, subject.bytes);
    }
    words[writer.bytes] = '\0';
    return catalog_fold((const char *)words);
}

static uint64_t catalog_hash(struct slice text) {
    struct hash hash;
    uint64_t number;
    sha256_of(text, &hash);
    memcpy(&number, hash.bytes, sizeof number);
    return number;
}

/* The log-odds of the leader against all others together, shifted above 0. Probabilities would all round to 1. */
static uint64_t catalog_sureness(const struct record_belief *belief) {
    double rest = -INFINITY;
    if (belief->about.is_number) return 0;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++) {
        double nats = (double)belief->log_odds[h] / (double)QUANTA_PER_NAT;
        if (h != belief->top) rest = fmax(rest, nats) + log1p(exp(-fabs(rest - nats)));
    }
    return (uint64_t)((log(HYPOTHESES_MAX) - rest) * (double)QUANTA_PER_NAT);
}

static void catalog_append(struct catalog *catalog, const struct record_belief *belief) {
    if (catalog->count == catalog->capacity) {
        catalog->capacity = catalog->capacity == 0 ? 256 : 2 * catalog->capacity;
        struct catalog_row *rows = realloc(catalog->rows, catalog->capacity * sizeof *rows);
        free(catalog->hits);
        catalog->hits = malloc(catalog->capacity * sizeof *catalog->hits);
        CHECK(rows != NULL && catalog->hits != NULL);
        catalog->rows = rows;
    }
    catalog->rows[catalog->count++] = (struct catalog_row){.words = catalog_words(belief), .id = belief->question};
}

void catalog_note(struct catalog *catalog, uint32_t index, const struct record_belief *belief, bool is_own) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    CHECK(index <= catalog->count);
    if (index == catalog->count) catalog_append(catalog, belief);
    struct catalog_row *row = &catalog->rows[index];
    bool has_ended = belief->about.lifetime_us == 0 && belief->status != QUESTION_OPEN;
    row->height = belief->height;
    row->verdict_height = has_ended ? belief->height : belief->verdict_height;
    row->sureness = catalog_sureness(belief);
    row->outcome = belief->status == QUESTION_DECIDED ? catalog_hash(record_outcome(belief, value)) : 0;
    row->changes++;
    row->margin = (uint16_t)belief->flip_margin;
    row->status = (uint8_t)belief->status;
    row->is_own = is_own;
}

void catalog_init(struct catalog *catalog, uint64_t seed) {
    *catalog = (struct catalog){.pivots = prng_seeded(seed)};
}

void catalog_free(struct catalog *catalog) {
    for (uint32_t i = 0; i < catalog->count; i++) free(catalog->rows[i].words);
    free(catalog->rows);
    free(catalog->hits);
}

/* Orders. */

static struct catalog_hit catalog_hit_of(const struct catalog *catalog, uint32_t index, enum catalog_order order) {
    const struct catalog_row *row = &catalog->rows[index];
    const uint64_t keys[CATALOG_ORDERS] = {
        [CATALOG_OLDEST] = index,
        [CATALOG_CHANGED] = UINT64_MAX - row->height,
        [CATALOG_SUREST] = UINT64_MAX - row->sureness,
        [CATALOG_UNSUREST] = row->sureness > 0 ? row->sureness : UINT64_MAX,
        [CATALOG_MARGIN] = UINT64_MAX - row->margin,
    };
    return (struct catalog_hit){keys[order], order == CATALOG_TITLE ? row->words : NULL, index};
}

static int catalog_compare(const void *first, const void *second) {
    const struct catalog_hit *a = first, *b = second;
    if (a->key != b->key) return a->key < b->key ? -1 : 1;
    int by_words = a->words != NULL && b->words != NULL ? strcmp(a->words, b->words) : 0;
    return by_words != 0 ? by_words : (a->index < b->index) - (a->index > b->index);
}

static void catalog_swap(struct catalog_hit *a, struct catalog_hit *b) {
    struct catalog_hit held = *a;
    *a = *b;
    *b = held;
}

/* Quickselect: rearranges the hits from `low` up to `high` so that those before `border` are the least. */
static void catalog_split(struct catalog *catalog, uint32_t low, uint32_t border, uint32_t high) {
    struct catalog_hit *hits = catalog->hits;
    while (low < border && border < high) {
        struct catalog_hit *pivot = &hits[high - 1];
        uint32_t at = low;
        catalog_swap(pivot, &hits[low + prng_below(&catalog->pivots, high - low)]);
        for (uint32_t i = low; i < high - 1; i++)
            if (catalog_compare(&hits[i], pivot) < 0) catalog_swap(&hits[i], &hits[at++]);
        catalog_swap(pivot, &hits[at]);
        if (at < border)
            low = at + 1;
        else
            high = at;
    }
}

/* Filters. */

static bool catalog_id_begins(const struct question_id *id, const char *text) {
    for (size_t i = 0; text[i] != '\0'; i++) {
        if (i / 2 == QUESTION_ID_BYTES) return false;
        if (text[i] != "0123456789abcdef"[id->bytes[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15]) return false;
    }
    return true;
}

/* The subject is the last line of a row's words. */
static bool catalog_is_about(const struct catalog_row *row, const char *subject) {
    const char *line = strrchr(row->words, '\n');
    return strcmp(line != NULL ? line + 1 : row->words, subject) == 0;
}

/* Leaves what the query matches in `hits`, and counts it. */
static void catalog_filter(struct catalog *catalog, const struct catalog_query *query, struct catalog_page *page) {
    char *text = catalog_fold(query->text != NULL ? query->text : "");
    char *subject = catalog_fold(query->subject != NULL ? query->subject : "");
    uint64_t outcome = query->outcome != NULL ? catalog_hash(slice_of_text(query->outcome)) : 0;
    for (uint32_t i = 0; i < catalog->count; i++) {
        const struct catalog_row *row = &catalog->rows[i];
        if ((query->is_own && !row->is_own) || (query->outcome != NULL && row->outcome != outcome)) continue;
        if (!catalog_id_begins(&row->id, text) && strstr(row->words, text) == NULL && !catalog_is_about(row, subject))
            continue;
        page->by_status[row->status]++;
        if (!query->has_status || row->status == query->status)
            catalog->hits[page->matched++] = catalog_hit_of(catalog, i, query->order);
    }
    free(text);
    free(subject);
}

/* Pages. A cursor is {index, key, 1} of the last hit of the page before. */

/* Moves the hits of earlier pages to the front, and returns how many they are. */
static uint32_t catalog_skip(struct catalog *catalog, enum catalog_order order, const struct cursor *from,
                             uint32_t matched) {
    uint32_t skipped = 0;
    if (from->least == 0 || from->major >= catalog->count) {
        skipped = (uint32_t)num_min_u64(from->major, matched);
        catalog_split(catalog, 0, skipped, matched);
        return skipped;
    }
    struct catalog_hit last = catalog_hit_of(catalog, (uint32_t)from->major, order);
    last.key = from->minor;
    for (uint32_t i = 0; i < matched; i++)
        if (catalog_compare(&catalog->hits[i], &last) <= 0)
            catalog_swap(&catalog->hits[i], &catalog->hits[skipped++]);
    return skipped;
}

void catalog_select(struct catalog *catalog, const struct catalog_query *query, const struct cursor *from,
                    uint32_t limit, struct catalog_page *ret_page) {
    CHECK(limit <= CATALOG_PAGE_MAX);
    *ret_page = (struct catalog_page){.count = 0};
    catalog_filter(catalog, query, ret_page);
    uint32_t first = catalog_skip(catalog, query->order, from, ret_page->matched);
    uint32_t count = (uint32_t)num_min_u64(limit, ret_page->matched - first);
    if (count == 0) return;
    struct catalog_hit *hits = catalog->hits + first;
    catalog_split(catalog, first, first + count, ret_page->matched);
    qsort(hits, count, sizeof *hits, catalog_compare);
    for (uint32_t i = 0; i < count; i++) ret_page->questions[i] = hits[i].index;
    ret_page->count = count;
    ret_page->has_next = first + count < ret_page->matched;
    ret_page->next = (struct cursor){hits[count - 1].index, hits[count - 1].key, 1};
}

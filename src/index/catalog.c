/* Searching and sorting questions (index/catalog.h). */
#include "index/catalog.h"

#include <math.h>
#include <stdlib.h>
#include <unicase.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"

/* Work is counted in comparisons of keys. Comparing words costs several, as does searching them. */
enum { CATALOG_WORDS_WORK = 4, CATALOG_BYTES_PER_WORK = 16 };
/* Rows that locate an offset to within a few percent of the list. */
enum { CATALOG_SAMPLE = 256 };
/* Rows that catalog_next_verdict passes over at once. */
enum { CATALOG_SECTION = 256 };
/* Rows that are gone are removed once they are this share of all. */
enum { CATALOG_GONE_SHARE = 8 };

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

static void catalog_append(struct catalog *catalog, uint64_t number, const struct record_belief *belief) {
    catalog->next_number = number + 1;
    if (catalog->count == catalog->capacity) {
        catalog->capacity = catalog->capacity == 0 ? CATALOG_SECTION : 2 * catalog->capacity;
        struct catalog_row *rows = realloc(catalog->rows, catalog->capacity * sizeof *rows);
        uint64_t *heights = realloc(catalog->verdict_heights, catalog->capacity / CATALOG_SECTION * sizeof *heights);
        CHECK(rows != NULL && heights != NULL);
        catalog->verdict_heights = heights;
        catalog->rows = rows;
        if (catalog->search.is_running) ranking_reserve(&catalog->ranking, catalog->capacity);
    }
    if (catalog->count % CATALOG_SECTION == 0) catalog->verdict_heights[catalog->count / CATALOG_SECTION] = 0;
    char *words = catalog_words(belief);
    catalog->rows[catalog->count++] = (struct catalog_row){
        .words = words, .words_bytes = (uint16_t)strlen(words), .id = belief->question, .number = number};
}

uint32_t catalog_seek(const struct catalog *catalog, uint64_t number) {
    uint32_t low = number < catalog->next_number ? 0 : catalog->count, high = catalog->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (catalog->rows[middle].number < number)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void catalog_note_verdict(struct catalog *catalog, uint32_t index) {
    uint64_t *greatest = &catalog->verdict_heights[index / CATALOG_SECTION];
    *greatest = num_max_u64(*greatest, catalog->rows[index].verdict_height);
}

static void catalog_update(struct catalog_row *row, const struct record_belief *belief, bool is_own) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    bool has_ended = belief->about.lifetime_us == 0 && belief->status != QUESTION_OPEN;
    row->height = belief->height;
    row->verdict_height = has_ended ? belief->height : belief->verdict_height;
    row->sureness = catalog_sureness(belief);
    row->outcome = belief->status == QUESTION_DECIDED ? catalog_hash(record_outcome(belief, value)) : 0;
    row->changes++;
    row->margin = (uint16_t)belief->flip_margin;
    row->status = (uint8_t)belief->status;
    row->is_own = is_own;
    row->is_in_topic = belief->topic.bytes > 0;
}

/* Orders. */

/* The first bytes, in the order of the words. */
static uint64_t catalog_initials(const struct catalog_row *row) {
    uint64_t key = 0;
    for (size_t i = 0; i < sizeof key; i++) key = key << 8 | (i < row->words_bytes ? (uint8_t)row->words[i] : 0u);
    return key;
}

static struct ranking_entry catalog_entry_of(const struct catalog *catalog, uint32_t index) {
    enum catalog_order order = catalog->search.query.order;
    const struct catalog_row *row = &catalog->rows[index];
    const uint64_t keys[CATALOG_ORDERS] = {
        [CATALOG_OLDEST] = row->number,
        [CATALOG_CHANGED] = UINT64_MAX - row->height,
        [CATALOG_SUREST] = UINT64_MAX - row->sureness,
        [CATALOG_UNSUREST] = row->sureness > 0 ? row->sureness : UINT64_MAX,
        [CATALOG_MARGIN] = UINT64_MAX - row->margin,
        [CATALOG_TITLE] = order == CATALOG_TITLE ? catalog_initials(row) : 0,
    };
    return (struct ranking_entry){keys[order], order == CATALOG_TITLE ? row->words : NULL, index};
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

/* Every filter but the status. */
static bool catalog_passes(const struct catalog_search *search, const struct catalog_row *row) {
    if ((search->query.is_own && !row->is_own) || (search->query.skips_topics && row->is_in_topic) ||
        (search->has_outcome && row->outcome != search->outcome))
        return false;
    return catalog_id_begins(&row->id, search->text) || strstr(row->words, search->text) != NULL ||
           (search->has_subject && catalog_is_about(row, search->subject));
}

static bool catalog_wants_status(const struct catalog_query *query, unsigned status) {
    return !query->has_status || status == query->status;
}

/* Searches. A cursor is {number, key, 1} of the last entry of the page before. */

enum catalog_tally { CATALOG_WITHDRAW = -1, CATALOG_ENTER = 1 };

/* Enters a row into the search's counts and ranking, or undoes that. */
static void catalog_tally_row(struct catalog *catalog, uint32_t index, enum catalog_tally tally) {
    struct catalog_search *search = &catalog->search;
    const struct catalog_row *row = &catalog->rows[index];
    if (row->is_gone || !catalog_passes(search, row)) return;
    search->by_status[row->status] += (uint32_t)tally;
    if (!catalog_wants_status(&search->query, row->status)) return;
    struct ranking_entry entry = catalog_entry_of(catalog, index);
    if (search->has_cursor && !ranking_precedes(&search->cursor, &entry)) return;
    if (tally == CATALOG_ENTER)
        ranking_add(&catalog->ranking, &entry);
    else
        ranking_remove(&catalog->ranking, index);
}

static void catalog_search_clear(struct catalog *catalog) {
    free(catalog->search.text);
    free(catalog->search.subject);
    catalog->search = (struct catalog_search){.is_running = false};
    ranking_reset(&catalog->ranking, NULL);
}

/* Runs the search on a sample, and keeps only the border. A bad estimate costs steps, but changes no result. */
static void catalog_estimate_border(struct catalog *catalog) {
    struct catalog_search *search = &catalog->search;
    uint32_t stride = catalog->count / CATALOG_SAMPLE + 1;
    if (search->offset < stride) return;
    for (uint32_t i = 0; i < catalog->count; i += stride) catalog_tally_row(catalog, i, CATALOG_ENTER);
    while (ranking_seek(&catalog->ranking, search->offset / stride)) continue;
    ranking_reset(&catalog->ranking, &catalog->ranking.border);
    memset(search->by_status, 0, sizeof search->by_status);
}

/* If the cursor's row is removed, the order by title goes on from its initials: it may repeat rows, but skips none. */
static void catalog_search_rewind(struct catalog *catalog) {
    struct catalog_search *search = &catalog->search;
    search->low = 0;
    search->high = catalog->count;
    memset(search->by_status, 0, sizeof search->by_status);
    ranking_reset(&catalog->ranking, NULL);
    if (!search->has_cursor) {
        search->offset = search->from.major;
        catalog_estimate_border(catalog);
        return;
    }
    uint32_t index = catalog_seek(catalog, search->from.major);
    bool is_there = index < catalog->count && catalog->rows[index].number == search->from.major;
    search->cursor = (struct ranking_entry){search->from.minor, NULL, index};
    if (search->query.order == CATALOG_TITLE) search->cursor.words = is_there ? catalog->rows[index].words : "";
}

void catalog_search_begin(struct catalog *catalog, const struct catalog_query *query, const struct cursor *from) {
    struct catalog_search *search = &catalog->search;
    catalog_search_clear(catalog);
    *search = (struct catalog_search){
        .is_running = true,
        .query = {.has_status = query->has_status,
                  .status = query->status,
                  .is_own = query->is_own,
                  .skips_topics = query->skips_topics,
                  .order = query->order},
        .text = catalog_fold(query->text != NULL ? query->text : ""),
        .subject = catalog_fold(query->subject != NULL ? query->subject : ""),
        .has_outcome = query->outcome != NULL,
        .outcome = query->outcome != NULL ? catalog_hash(slice_of_text(query->outcome)) : 0,
        .has_cursor = from->least != 0 && from->major < catalog->next_number,
        .from = *from,
    };
    if (catalog->capacity > 0) ranking_reserve(&catalog->ranking, catalog->capacity);
    search->has_subject = strstr(search->subject, search->text) == NULL;
    catalog_search_rewind(catalog);
}

/* Rows are visited in the order that breaks ties, since a heap takes sorted entries fastest. Returns the work done
 * outside the ranking. */
static uint64_t catalog_visit_next(struct catalog *catalog) {
    struct catalog_search *search = &catalog->search;
    uint32_t index = search->query.order == CATALOG_OLDEST ? search->low++ : --search->high;
    catalog_tally_row(catalog, index, CATALOG_ENTER);
    bool reads_words = search->text[0] != '\0' || search->query.order == CATALOG_TITLE;
    return reads_words ? CATALOG_WORDS_WORK + catalog->rows[index].words_bytes / CATALOG_BYTES_PER_WORK : 1;
}

bool catalog_search_step(struct catalog *catalog, uint64_t work) {
    const struct catalog_search *search = &catalog->search;
    struct ranking *ranking = &catalog->ranking;
    uint64_t before = ranking->comparisons, weight = search->query.order == CATALOG_TITLE ? CATALOG_WORDS_WORK : 1;
    CHECK(search->is_running);
    for (uint64_t visits = 0; visits + (ranking->comparisons - before) * weight < work;) {
        if (search->low < search->high)
            visits += catalog_visit_next(catalog);
        else if (!ranking_seek(ranking, search->offset))
            return true;
    }
    return false;
}

void catalog_search_end(struct catalog *catalog, uint32_t limit, struct catalog_page *ret_page) {
    const struct catalog_search *search = &catalog->search;
    CHECK(search->is_running && limit <= CATALOG_PAGE_MAX);
    *ret_page = (struct catalog_page){.count = (uint32_t)num_min_u64(limit, catalog->ranking.remaining.count)};
    for (unsigned status = 0; status <= QUESTION_UNDECIDED; status++) {
        ret_page->by_status[status] = search->by_status[status];
        if (catalog_wants_status(&search->query, status)) ret_page->matched += search->by_status[status];
    }
    for (uint32_t i = 0; i < ret_page->count; i++) {
        struct ranking_entry entry = ranking_take(&catalog->ranking);
        ret_page->questions[i] = entry.index;
        ret_page->next = (struct cursor){catalog->rows[entry.index].number, entry.key, 1};
    }
    ret_page->has_next = catalog->ranking.remaining.count > 0;
    catalog_search_clear(catalog);
}

/* Changes. */

static bool catalog_is_tallied(const struct catalog_search *search, uint32_t index) {
    return search->is_running && (index < search->low || index >= search->high);
}

uint32_t catalog_note(struct catalog *catalog, uint64_t number, const struct record_belief *belief, bool is_own) {
    const struct catalog_search *search = &catalog->search;
    uint32_t index = catalog_seek(catalog, number);
    bool is_tallied = catalog_is_tallied(search, index);
    if (index == catalog->count)
        catalog_append(catalog, number, belief);
    else if (is_tallied)
        catalog_tally_row(catalog, index, CATALOG_WITHDRAW);
    CHECK(catalog->rows[index].number == number);
    catalog_update(&catalog->rows[index], belief, is_own);
    catalog_note_verdict(catalog, index);
    if (!is_tallied) return index;
    catalog_tally_row(catalog, index, CATALOG_ENTER);
    /* Make up for this change, so that the search ends however fast the rows change. */
    if (search->low == search->high) (void)ranking_seek(&catalog->ranking, search->offset);
    return index;
}

static void catalog_compact(struct catalog *catalog) {
    uint32_t count = catalog->count;
    catalog->count = catalog->gone = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (catalog->rows[i].is_gone) {
            free(catalog->rows[i].words);
            continue;
        }
        catalog->rows[catalog->count] = catalog->rows[i];
        catalog_note_verdict(catalog, catalog->count++);
    }
    if (catalog->search.is_running) catalog_search_rewind(catalog);
}

void catalog_forget(struct catalog *catalog, uint32_t index) {
    CHECK(index < catalog->count && !catalog->rows[index].is_gone);
    if (catalog_is_tallied(&catalog->search, index)) catalog_tally_row(catalog, index, CATALOG_WITHDRAW);
    catalog->rows[index].is_gone = true;
    catalog->rows[index].verdict_height = 0;
    if (++catalog->gone > CATALOG_SECTION + catalog->count / CATALOG_GONE_SHARE) catalog_compact(catalog);
}

uint32_t catalog_next_verdict(const struct catalog *catalog, uint32_t index, uint64_t height) {
    while (index < catalog->count) {
        if (catalog->verdict_heights[index / CATALOG_SECTION] <= height)
            index += CATALOG_SECTION - index % CATALOG_SECTION;
        else if (catalog->rows[index].verdict_height <= height)
            index++;
        else
            return index;
    }
    return catalog->count;
}

void catalog_free(struct catalog *catalog) {
    catalog_search_clear(catalog);
    ranking_free(&catalog->ranking);
    for (uint32_t i = 0; i < catalog->count; i++) free(catalog->rows[i].words);
    free(catalog->rows);
    free(catalog->verdict_heights);
}

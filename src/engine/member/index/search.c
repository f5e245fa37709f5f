/* Pages of questions (index/search.h). Without a text, the counts are looked up and the page is a walk along the ranks.
 * With one, all rows are read and counted, or for a whole text those that pass the sieve. A heap keeps the matches up to the end of the page.
 *
 * A cursor is {number, key, 1} of the last row of the page before. For a title, the key is its first bytes. */
#include "index/search.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "index/priority.h"
#include "subject/subject.h"

/* Rows or ranks in one step: about a millisecond. */
enum { SEARCH_PORTION = 2048 };

static const enum catalog_key search_keys[SEARCH_ORDERS] = {
    [SEARCH_OLDEST] = CATALOG_BY_NUMBER,   [SEARCH_NEWEST] = CATALOG_BY_NUMBER,  [SEARCH_CHANGED] = CATALOG_BY_HEIGHT,
    [SEARCH_SUREST] = CATALOG_BY_SURENESS, [SEARCH_UNSUREST] = CATALOG_BY_DOUBT, [SEARCH_MARGIN] = CATALOG_BY_MARGIN,
    [SEARCH_TITLE] = CATALOG_BY_TITLE};

struct search {
    struct catalog *catalog;
    struct search_query query;
    struct cursor from;
    uint32_t limit;
    char *text;    /* case-folded */
    char *subject; /* the text in its canonical spelling, case-folded */
    bool may_be_id;
    bool is_sifted; /* every match has one of the keys */
    struct sieve_keys keys;
    int64_t outcome;
    uint32_t counted; /* the classes that pass every filter but the status */
    struct catalog_walk walk;

    /* The rest starts again if the index is rebuilt. */
    uint64_t renewals;
    bool has_begun;
    struct catalog_rank at;        /* the page is beyond it */
    uint64_t offset;               /* and beyond this many further matches */
    int64_t unread;                /* with a text: the rows beyond this number */
    struct priority_queue matches; /* with a text: the last one on top */
    uint64_t counts[CATALOG_CLASSES];
    uint32_t found;
    int64_t numbers[SEARCH_PAGE_MAX + 1]; /* one more shows that there is a next page */
    struct search_page page;
};

/* Filters. */

static uint32_t search_classes(const struct search_query *query, bool minds_status) {
    uint32_t classes = 0;
    for (enum question_status status = 0; status <= QUESTION_UNDECIDED; status++) {
        if (minds_status && query->has_status && status != query->status) continue;
        if (query->outcome != NULL && status != QUESTION_DECIDED) continue;
        classes |= 1u << catalog_class(status, CATALOG_OF_OWN);
        if (!query->is_own) classes |= 1u << catalog_class(status, CATALOG_OF_OTHERS);
        if (!query->is_own && !query->skips_topics) classes |= 1u << catalog_class(status, CATALOG_OF_TOPIC);
    }
    return classes;
}

bool search_admits(const struct search *search, const struct record_belief *belief) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    const struct search_query *query = &search->query;
    if (query->has_status && belief->status != query->status) return false;
    return query->outcome == NULL || (belief->status == QUESTION_DECIDED &&
                                      slice_equal(record_outcome(belief, value), slice_of_text(query->outcome)));
}

static bool search_id_begins(struct slice id, const char *text) {
    for (size_t i = 0; text[i] != '\0'; i++)
        if (i / 2 == id.bytes || text[i] != "0123456789abcdef"[id.data[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15])
            return false;
    return true;
}

static bool search_has_text(const struct search *search, const struct catalog_row *row) {
    const struct slice text = slice_of_text(search->text), subject = catalog_subject_of(row);
    if (row->words_bytes == 0) return false;
    if (search->query.is_whole ? slice_equal(catalog_title_of(row), text) || slice_equal(subject, text)
                               : memmem(row->words, row->words_bytes, text.data, text.bytes) != NULL)
        return true;
    if (search->may_be_id && search_id_begins(slice_of(row->id.bytes, QUESTION_ID_BYTES), search->text)) return true;
    return slice_equal(subject, slice_of_text(search->subject));
}

/* False if the text may be a beginning of an id that is too short for a key. */
static bool search_find_keys(struct search *search) {
    const struct slice text = slice_of_text(search->text);
    uint8_t id[CATALOG_ID_KEY_BYTES];
    search->keys.hashes[0] = search->keys.hashes[2] = catalog_hash(text);
    search->keys.hashes[1] = catalog_hash(slice_of_text(search->subject));
    if (!search->may_be_id) return true;
    if (text.bytes < 2 * sizeof id) return false;
    MUST(bytes_from_hex(slice_of(text.data, 2 * sizeof id), id, sizeof id));
    search->keys.hashes[2] = catalog_hash(slice_of(id, sizeof id));
    return true;
}

/* Without a text. True at the end of the page. */
static bool search_walk(struct search *search) {
    bool is_done = false;
    for (unsigned i = 0; i < SEARCH_PORTION && !is_done; i++) {
        int64_t outcome;
        is_done = !catalog_next(search->catalog, &search->walk, &search->at, &outcome);
        if (is_done) break;
        is_done = search->walk.key == CATALOG_BY_OUTCOME && outcome != search->outcome;
        if (search->outcome != 0 && outcome != search->outcome) continue;
        if (search->offset > 0)
            search->offset--;
        else
            search->numbers[search->found++] = search->at.number;
        is_done = search->found > search->limit;
    }
    catalog_end_walk(&search->walk);
    return is_done;
}

/* With a text. */

struct search_match {
    int64_t key;
    int64_t tie; /* the number, inverted if the oldest comes first */
    uint8_t *title;
    size_t title_bytes;
};

/* No title key is the beginning of another. */
static bool search_comes_later(const void *first, const void *second) {
    const struct search_match *a = first, *b = second;
    size_t bytes = num_min_size(a->title_bytes, b->title_bytes);
    int by_title = bytes > 0 ? memcmp(a->title, b->title, bytes) : 0;
    if (by_title != 0) return by_title < 0;
    return a->key != b->key ? a->key < b->key : a->tie < b->tie;
}

static int64_t search_tie(const struct search *search, int64_t number) {
    return search->walk.is_ascending ? ~number : number;
}

static struct search_match search_match_of(const struct search *search, struct catalog_rank *rank) {
    return (struct search_match){rank->key, search_tie(search, rank->number), rank->title, rank->title_bytes};
}

/* Returns its number. */
static int64_t search_drop_match(struct search *search) {
    struct search_match last;
    priority_pop(&search->matches, &last);
    free(last.title);
    return search_tie(search, last.tie);
}

static void search_free_matches(struct search *search) {
    const struct search_match *matches = priority_top(&search->matches);
    for (size_t i = 0; i < search->matches.count; i++) free(matches[i].title);
    priority_free(&search->matches);
}

static void search_keep_match(struct search *search, const struct catalog_row *row) {
    struct catalog_rank rank;
    catalog_rank_of(row, search->walk.key, &rank);
    struct search_match match = search_match_of(search, &rank), start = search_match_of(search, &search->at);
    if (!search_comes_later(&match, &start)) return;
    if (search->matches.count > search->offset + search->limit) {
        if (search_comes_later(&match, priority_top(&search->matches))) return;
        (void)search_drop_match(search);
    }
    uint8_t *title = rank.title_bytes > 0 ? malloc(rank.title_bytes) : NULL;
    if (title != NULL) memcpy(title, rank.title, rank.title_bytes);
    CHECK(title != NULL || rank.title_bytes == 0);
    match.title = title;
    priority_push(&search->matches, &match);
}

/* True after the last row. */
static bool search_scan(struct search *search) {
    struct catalog_row row;
    for (unsigned i = 0; i < SEARCH_PORTION; i++) {
        if (search->is_sifted ? !catalog_next_sifted(search->catalog, &search->keys, search->unread, &row)
                              : !catalog_next_row(search->catalog, search->unread, &row))
            return true;
        search->unread = row.number;
        if (!search_has_text(search, &row)) continue;
        if (search->outcome != 0 && row.outcome != search->outcome) continue;
        search->counts[row.class]++;
        if (search->walk.classes >> row.class & 1) search_keep_match(search, &row);
    }
    return false;
}

static void search_take_matches(struct search *search) {
    search->found = (uint32_t)(search->matches.count - num_min_u64(search->offset, search->matches.count));
    for (uint32_t i = search->found; i-- > 0;) search->numbers[i] = search_drop_match(search);
}

/* Cursors. */

enum { SEARCH_INITIALS = sizeof(uint64_t) };

static struct cursor search_cursor_of(const struct search *search, const struct catalog_row *row) {
    struct catalog_rank rank;
    catalog_rank_of(row, search->walk.key, &rank);
    uint64_t key = (uint64_t)rank.key;
    for (size_t i = 0; rank.title_bytes > 0 && i < SEARCH_INITIALS; i++)
        key = key << 8 | (i < row->words_bytes ? (uint8_t)row->words[i] : 0u);
    return (struct cursor){(uint64_t)row->number, key, 1};
}

/* If the cursor's row is gone, the order by title goes on from its initials: it may repeat rows, but skips none. */
static void search_seek_title(struct search *search) {
    struct catalog_row row;
    if (search->from.least != 0 && catalog_get(search->catalog, search->at.number, &row)) {
        catalog_rank_of(&row, CATALOG_BY_TITLE, &search->at);
        return;
    }
    char initials[SEARCH_INITIALS];
    for (size_t i = 0; i < SEARCH_INITIALS; i++)
        initials[i] = (char)(search->from.minor >> 8 * (SEARCH_INITIALS - 1 - i));
    catalog_rank_words(slice_of(initials, strnlen(initials, sizeof initials)), &search->at);
    search->at.key = 0;
    search->at.number = INT64_MAX;
}

static void search_rewind(struct search *search) {
    bool has_cursor = search->from.least != 0;
    int64_t end = search->walk.is_ascending ? INT64_MIN : INT64_MAX;
    search_free_matches(search);
    memset(search->counts, 0, sizeof search->counts);
    search->renewals = search->catalog->store->renewals;
    search->has_begun = true;
    search->found = 0;
    search->unread = INT64_MIN;
    search->offset = has_cursor ? 0 : num_min_u64(search->from.major, INT64_MAX);
    search->at.key = has_cursor ? (int64_t)search->from.minor : end;
    search->at.number = has_cursor ? (int64_t)search->from.major : end;
    if (search->walk.key == CATALOG_BY_NUMBER) search->at.key = 0;
    if (search->walk.key == CATALOG_BY_OUTCOME) search->at.key = search->outcome;
    if (search->walk.key == CATALOG_BY_TITLE) search_seek_title(search);
}

/* Searches. */

static void search_fill_page(struct search *search) {
    struct catalog *catalog = search->catalog;
    struct search_page *page = &search->page;
    uint64_t all[CATALOG_CLASSES];
    struct catalog_row row;
    memset(page, 0, sizeof *page);
    catalog_count(catalog, 0, all);
    if (search->text[0] == '\0') catalog_count(catalog, search->outcome, search->counts);
    for (unsigned class = 0; class < CATALOG_CLASSES; class ++) {
        page->total += all[class];
        if (search->counted >> class & 1) page->by_status[class / CATALOG_ORIGINS] += search->counts[class];
        if (search->walk.classes >> class & 1) page->matched += search->counts[class];
    }
    page->has_next = search->found > search->limit;
    page->next = search->from;
    for (uint32_t i = 0; i < search->found && i < search->limit; i++) {
        if (!catalog_get(catalog, search->numbers[i], &row)) continue;
        page->questions[page->count++] = row.id;
        page->next = search_cursor_of(search, &row);
    }
}

struct search *search_begin(struct catalog *catalog, const struct search_query *query, const struct cursor *from,
                            uint32_t limit) {
    struct search *search = calloc(1, sizeof *search);
    struct subject subject;
    const char *text = query->text != NULL ? query->text : "";
    CHECK(search != NULL && limit <= SEARCH_PAGE_MAX);
    subject_of(slice_of_text(text), &subject);
    search->catalog = catalog;
    search->query = *query;
    search->from = *from;
    search->limit = limit;
    search->text = catalog_fold(text);
    search->subject = catalog_fold(subject.text);
    search->may_be_id = search->text[strspn(search->text, "0123456789abcdef")] == '\0';
    search->is_sifted = query->is_whole && search_find_keys(search);
    search->outcome = query->outcome != NULL ? catalog_hash(slice_of_text(query->outcome)) : 0;
    search->counted = search_classes(query, false);
    search->walk = (struct catalog_walk){search_keys[query->order], query->order == SEARCH_OLDEST,
                                         search_classes(query, true), NULL};
    if (search->outcome != 0 && search->walk.key == CATALOG_BY_NUMBER) search->walk.key = CATALOG_BY_OUTCOME;
    search->matches =
        (struct priority_queue){.entry_bytes = sizeof(struct search_match), .is_above = search_comes_later};
    return search;
}

enum catalog_key search_needs(const struct search *search) {
    return search->text[0] == '\0' || catalog_is_fickle(search->walk.key) ? search->walk.key : CATALOG_BY_NUMBER;
}

bool search_has_topics(const struct search *search) { return !search->query.is_own && !search->query.skips_topics; }

const struct search_page *search_step(struct search *search) {
    const struct index_store *store = search->catalog->store;
    bool has_text = search->text[0] != '\0';
    if (!search->has_begun || search->renewals != store->renewals) search_rewind(search);
    if (!(has_text ? search_scan(search) : search_walk(search))) return NULL;
    if (has_text) search_take_matches(search);
    search_fill_page(search);
    return store_failure(store) == NULL ? &search->page : NULL;
}

void search_free(struct search *search) {
    if (search == NULL) return;
    search_free_matches(search);
    free(search->text);
    free(search->subject);
    free(search);
}

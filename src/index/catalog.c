/* Rows, counts and ranks of questions (index/catalog.h). */
#include "index/catalog.h"

#include <math.h>
#include <stdlib.h>
#include <unicase.h>

#include "base/check.h"
#include "base/num.h"

_Static_assert(CATALOG_CLASSES == 9, "the store's walks have an arm for each class");
_Static_assert((int)CATALOG_KEYS <= (int)STORE_KEYS_MAX, "the position has a mark for each key");

/* Rows that are ranked at once: a few milliseconds. */
enum { CATALOG_PORTION = 512 };

/* Describing a belief. */

char *catalog_fold(const char *text) {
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

static void catalog_put_words(const struct record_belief *belief, struct catalog_row *row) {
    uint8_t words[TITLE_BYTES_MAX + SUBJECT_BYTES_MAX + 2];
    struct writer writer = writer_of(words, sizeof words - 1);
    struct slice subject = belief->about.subject;
    writer_put(&writer, belief->title.data, belief->title.bytes);
    if (subject.bytes > 0 && !slice_equal(subject, belief->title)) {
        writer_put(&writer, "\n", 1);
        writer_put(&writer, subject.data, subject.bytes);
    }
    words[writer.bytes] = '\0';
    char *folded = catalog_fold((const char *)words);
    row->words_bytes = strnlen(folded, CATALOG_WORDS_BYTES - 1);
    memcpy(row->words, folded, row->words_bytes);
    row->words[row->words_bytes] = '\0';
    free(folded);
}

int64_t catalog_hash(struct slice text) {
    struct hash hash;
    int64_t number = 0;
    sha256_of(text, &hash);
    for (size_t i = 0; i < 6; i++) number = number << 8 | hash.bytes[i];
    return number >> 1 | 1; /* six bytes in the file */
}

/* The log-odds of the leader against all others together, shifted above 0. Probabilities would all round to 1. */
static int64_t catalog_sureness(const struct record_belief *belief) {
    double rest = -INFINITY;
    if (belief->about.is_number) return 0;
    for (uint32_t h = 0; h < belief->hypotheses_count; h++) {
        double nats = (double)belief->log_odds[h] / (double)QUANTA_PER_NAT;
        if (h != belief->top) rest = fmax(rest, nats) + log1p(exp(-fabs(rest - nats)));
    }
    return (int64_t)((log(HYPOTHESES_MAX) - rest) * (double)QUANTA_PER_NAT);
}

void catalog_describe(const struct record_belief *belief, bool is_own, struct catalog_row *row) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    bool has_ended = belief->about.lifetime_us == 0 && belief->status != QUESTION_OPEN;
    enum catalog_origin asker = is_own ? CATALOG_OF_OWN : CATALOG_OF_OTHERS;
    row->class = catalog_class(belief->status, belief->topic.bytes > 0 ? CATALOG_OF_TOPIC : asker);
    row->outcome = belief->status == QUESTION_DECIDED ? catalog_hash(record_outcome(belief, value)) : 0;
    row->height = (int64_t)belief->height;
    row->verdict_height = (int64_t)(has_ended ? belief->height : belief->verdict_height);
    row->sureness = catalog_sureness(belief);
    row->margin = belief->flip_margin;
    row->id = belief->question;
    catalog_put_words(belief, row);
    struct subject names[TITLE_NAMES_MAX];
    row->names_count = belief->topic.bytes == 0 ? title_names(belief->title, belief->about.subject, names) : 0;
    for (uint32_t i = 0; i < row->names_count; i++) row->names[i] = catalog_hash(subject_text(&names[i]));
}

/* Counts. */

void catalog_settle(struct catalog *catalog) {
    struct index_store *store = catalog->store;
    for (size_t i = 0; i < catalog->tallies_count; i++) {
        const struct catalog_tally *tally = &catalog->tallies[i];
        (void)store_step(store, STORE_BIND(store, STORE_TALLY_ADD, tally->outcome, tally->class, tally->change));
        (void)store_step(store, STORE_BIND(store, STORE_TALLY_TRIM, tally->outcome, tally->class));
    }
    catalog->tallies_count = 0;
}

static void catalog_add_tally(struct catalog *catalog, struct catalog_tally tally) {
    for (size_t i = 0; i < catalog->tallies_count; i++) {
        if (catalog->tallies[i].outcome != tally.outcome || catalog->tallies[i].class != tally.class) continue;
        catalog->tallies[i].change += tally.change;
        return;
    }
    if (catalog->tallies_count == CATALOG_TALLIES_PENDING) catalog_settle(catalog);
    catalog->tallies[catalog->tallies_count++] = tally;
}

static void catalog_tally_row(struct catalog *catalog, const struct catalog_row *row, int64_t change) {
    catalog_add_tally(catalog, (struct catalog_tally){0, row->class, change});
    if (row->outcome != 0) catalog_add_tally(catalog, (struct catalog_tally){row->outcome, row->class, change});
}

void catalog_count(struct catalog *catalog, int64_t outcome, uint64_t ret_counts[CATALOG_CLASSES]) {
    catalog_settle(catalog);
    memset(ret_counts, 0, CATALOG_CLASSES * sizeof *ret_counts);
    sqlite3_stmt *result = STORE_BIND(catalog->store, STORE_TALLY_GET, outcome);
    while (store_step(catalog->store, result))
        ret_counts[(unsigned)sqlite3_column_int(result, 0) % CATALOG_CLASSES] =
            (uint64_t)sqlite3_column_int64(result, 1);
}

/* Ranks. */

/* Inverted, with an end that is above every inverted byte, so that reading backwards goes from A to Z. */
void catalog_rank_words(struct slice words, struct catalog_rank *rank) {
    for (size_t i = 0; i < words.bytes; i++) rank->title[i] = (uint8_t)~words.data[i];
    rank->title[words.bytes] = UINT8_MAX;
    rank->title_bytes = words.bytes + 1;
}

static int64_t catalog_key_of(const struct catalog_row *row, enum catalog_key key) {
    const int64_t keys[CATALOG_KEYS] = {
        [CATALOG_BY_HEIGHT] = row->height,
        [CATALOG_BY_SURENESS] = row->sureness,
        [CATALOG_BY_DOUBT] = row->sureness > 0 ? -row->sureness : INT64_MIN,
        [CATALOG_BY_MARGIN] = row->margin,
        [CATALOG_BY_VERDICT] = row->verdict_height,
        [CATALOG_BY_OUTCOME] = row->outcome,
    };
    return keys[key];
}

void catalog_rank_of(const struct catalog_row *row, enum catalog_key key, struct catalog_rank *ret_rank) {
    ret_rank->key = catalog_key_of(row, key);
    ret_rank->number = row->number;
    ret_rank->title_bytes = 0;
    if (key == CATALOG_BY_TITLE) catalog_rank_words(slice_of(row->words, row->words_bytes), ret_rank);
}

static sqlite3_stmt *catalog_bind_rank(struct catalog *catalog, enum store_statement name,
                                       const struct catalog_rank *rank, unsigned facet) {
    sqlite3_stmt *statement = STORE_BIND(catalog->store, name, rank->key, rank->number, facet);
    if (rank->title_bytes > 0)
        (void)sqlite3_bind_blob(statement, 1, rank->title, (int)rank->title_bytes, SQLITE_TRANSIENT);
    return statement;
}

static void catalog_put_rank(struct catalog *catalog, const struct catalog_row *row, enum catalog_key key) {
    struct catalog_rank rank;
    catalog_rank_of(row, key, &rank);
    SIDECAR_INSERT(&catalog->store->file, STORE_RANKS, {.number = key * CATALOG_CLASSES + row->class},
                   {rank.key, {rank.title_bytes > 0 ? rank.title : NULL, rank.title_bytes}}, {.number = rank.number},
                   {.number = row->outcome});
}

static void catalog_delete_rank(struct catalog *catalog, const struct catalog_row *row, enum catalog_key key) {
    struct catalog_rank rank;
    catalog_rank_of(row, key, &rank);
    (void)store_step(catalog->store,
                     catalog_bind_rank(catalog, STORE_RANK_DELETE, &rank, key * CATALOG_CLASSES + row->class));
}

bool catalog_rank_all(struct catalog *catalog, enum catalog_key key) {
    int64_t *below = &catalog->store->position.ranked_below[key];
    struct catalog_row row;
    if (*below == INT64_MAX) return true;
    sqlite3_stmt *result = STORE_BIND(catalog->store, STORE_ROWS_FROM, *below);
    *below = INT64_MAX;
    for (unsigned i = 1; store_step(catalog->store, result); i++) {
        catalog_take_row(result, &row);
        catalog_put_rank(catalog, &row, key);
        if (i < CATALOG_PORTION) continue;
        *below = row.number + 1;
        break;
    }
    (void)sqlite3_reset(result);
    return *below == INT64_MAX;
}

sqlite3_stmt *catalog_walk(struct catalog *catalog, const struct catalog_walk *walk,
                           const struct catalog_rank *from) {
    sqlite3_stmt *ranks = catalog_bind_rank(catalog, walk->is_ascending ? STORE_RANKS_UP : STORE_RANKS_DOWN, from,
                                            walk->key * CATALOG_CLASSES);
    (void)sqlite3_bind_int64(ranks, 4, walk->classes);
    return ranks;
}

bool catalog_next(struct catalog *catalog, sqlite3_stmt *ranks, struct catalog_rank *ret_rank, int64_t *ret_outcome) {
    if (!store_step(catalog->store, ranks)) return false;
    if (sqlite3_column_type(ranks, 0) == SQLITE_BLOB) {
        struct slice title = store_column_bytes(ranks, 0);
        ret_rank->title_bytes = num_min_size(title.bytes, sizeof ret_rank->title);
        memcpy(ret_rank->title, title.data, ret_rank->title_bytes);
    } else {
        ret_rank->key = sqlite3_column_int64(ranks, 0);
    }
    ret_rank->number = sqlite3_column_int64(ranks, 1);
    *ret_outcome = sqlite3_column_int64(ranks, 2);
    return true;
}

bool catalog_next_verdict(struct catalog *catalog, struct catalog_place *place, struct catalog_row *ret_row) {
    const struct catalog_walk walk = {CATALOG_BY_VERDICT, true, (1u << CATALOG_CLASSES) - 1};
    struct catalog_rank rank = {.key = place->verdict_height, .number = place->number};
    int64_t outcome;
    sqlite3_stmt *ranks = catalog_walk(catalog, &walk, &rank);
    if (!catalog_next(catalog, ranks, &rank, &outcome)) return false;
    (void)sqlite3_reset(ranks);
    *place = (struct catalog_place){rank.key, rank.number};
    return catalog_get(catalog, rank.number, ret_row);
}

/* Rows. */

void catalog_begin(struct catalog *catalog) {
    catalog->knows_last = false;
    catalog->tallies_count = 0;
    catalog->store->position.ranked_below[CATALOG_BY_NUMBER] = INT64_MAX;
}

void catalog_take_row(sqlite3_stmt *result, struct catalog_row *ret_row) {
    ret_row->number = sqlite3_column_int64(result, 0);
    ret_row->class = (unsigned)sqlite3_column_int(result, 1) % CATALOG_CLASSES;
    ret_row->outcome = sqlite3_column_int64(result, 2);
    ret_row->height = sqlite3_column_int64(result, 3);
    ret_row->verdict_height = sqlite3_column_int64(result, 4);
    ret_row->sureness = sqlite3_column_int64(result, 5);
    ret_row->margin = sqlite3_column_int64(result, 6);
    ret_row->changes = sqlite3_column_int64(result, 7);
    struct slice id = store_column_bytes(result, CATALOG_COLUMN_ID);
    struct slice words = store_column_bytes(result, CATALOG_COLUMN_WORDS);
    ret_row->id = (struct question_id){0};
    if (id.bytes == QUESTION_ID_BYTES) memcpy(ret_row->id.bytes, id.data, id.bytes);
    ret_row->words_bytes = num_min_size(words.bytes, CATALOG_WORDS_BYTES - 1);
    if (words.bytes > 0) memcpy(ret_row->words, words.data, ret_row->words_bytes);
    ret_row->words[ret_row->words_bytes] = '\0';
    struct reader names = reader_of(store_column_bytes(result, CATALOG_COLUMN_NAMES));
    uint64_t name;
    for (ret_row->names_count = 0; ret_row->names_count < TITLE_NAMES_MAX && reader_u64(&names, &name) == STATUS_OK;)
        ret_row->names[ret_row->names_count++] = (int64_t)name;
}

static int64_t catalog_last(struct catalog *catalog) {
    if (catalog->knows_last) return catalog->last;
    sqlite3_stmt *result = catalog->store->file.statements[STORE_ROW_LAST];
    catalog->knows_last = true;
    catalog->last = store_step(catalog->store, result) ? sqlite3_column_int64(result, 0) : INT64_MIN;
    (void)sqlite3_reset(result);
    return catalog->last;
}

bool catalog_get(struct catalog *catalog, int64_t number, struct catalog_row *ret_row) {
    if (number > catalog_last(catalog)) return false;
    sqlite3_stmt *result = STORE_BIND(catalog->store, STORE_ROW_GET, number);
    if (!store_step(catalog->store, result)) return false;
    catalog_take_row(result, ret_row);
    (void)sqlite3_reset(result);
    return true;
}

bool catalog_next_named(struct catalog *catalog, struct slice subject, int64_t number, struct catalog_row *ret_row) {
    sqlite3_stmt *result = STORE_BIND(catalog->store, STORE_NAME_NEXT, catalog_hash(subject), number);
    if (!store_step(catalog->store, result)) return false;
    number = sqlite3_column_int64(result, 0);
    (void)sqlite3_reset(result);
    return catalog_get(catalog, number, ret_row);
}

/* `name` puts or deletes. A question's names change only when it moves into a topic. */
static void catalog_write_names(struct catalog *catalog, enum store_statement name, const struct catalog_row *row) {
    for (uint32_t i = 0; i < row->names_count; i++)
        (void)store_step(catalog->store, STORE_BIND(catalog->store, name, row->names[i], row->number));
}

static void catalog_put_row(struct catalog *catalog, const struct catalog_row *row) {
    uint8_t bytes[sizeof row->names];
    struct writer names = writer_of(bytes, sizeof bytes);
    for (uint32_t i = 0; i < row->names_count; i++) writer_put_u64(&names, (uint64_t)row->names[i]);
    if (row->number > catalog_last(catalog)) catalog->last = row->number;
    SIDECAR_INSERT(&catalog->store->file, STORE_ROWS, {.number = row->number}, {.number = row->class},
                   {.number = row->outcome}, {.number = row->height}, {.number = row->verdict_height},
                   {.number = row->sureness}, {.number = row->margin}, {.number = row->changes},
                   {.blob = slice_of(row->id.bytes, QUESTION_ID_BYTES)},
                   {.blob = slice_of(row->words, row->words_bytes)}, {.blob = writer_slice(&names)});
}

static bool catalog_ranks_alike(const struct catalog_row *a, const struct catalog_row *b, enum catalog_key key) {
    return a->class == b->class && a->outcome == b->outcome && catalog_key_of(a, key) == catalog_key_of(b, key) &&
           (key != CATALOG_BY_TITLE || strcmp(a->words, b->words) == 0);
}

void catalog_replace(struct catalog *catalog, const struct catalog_row *old, const struct catalog_row *row) {
    struct index_store *store = catalog->store;
    int64_t number = row != NULL ? row->number : old->number;
    for (enum catalog_key key = 0; key < CATALOG_KEYS; key++) {
        if (number >= store->position.ranked_below[key]) continue;
        if (old != NULL && row != NULL && catalog_ranks_alike(old, row, key)) continue;
        if (old != NULL) catalog_delete_rank(catalog, old, key);
        if (row != NULL) catalog_put_rank(catalog, row, key);
    }
    bool has_same_names = old != NULL && row != NULL && old->names_count == row->names_count;
    if (old != NULL && !has_same_names) catalog_write_names(catalog, STORE_NAME_DELETE, old);
    if (old != NULL) catalog_tally_row(catalog, old, -1);
    if (row == NULL) {
        (void)store_step(store, STORE_BIND(store, STORE_ROW_DELETE, number));
        (void)store_step(store, STORE_BIND(store, STORE_MENTIONS_DELETE, number));
        return;
    }
    if (!has_same_names) catalog_write_names(catalog, STORE_NAME_PUT, row);
    catalog_tally_row(catalog, row, 1);
    catalog_put_row(catalog, row);
}

/* Rows, counts and ranks of questions (index/catalog.h). */
#include "index/catalog.h"

#include <math.h>
#include <stdlib.h>
#include <unicase.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/cbor.h"

_Static_assert(CATALOG_CLASSES == 9, "the store's walks have an arm for each class");
_Static_assert((int)CATALOG_CLASSES == (int)SHELF_CLASSES, "a shelf knows each class");
_Static_assert(QUESTION_ID_BYTES + (8 + TITLE_NAMES_MAX) * CBOR_HEAD_BYTES_MAX + CATALOG_WORDS_BYTES <=
                   SHELF_ROW_BYTES_MAX,
               "a row fits its shelf");
_Static_assert((int)CATALOG_KEYS <= (int)STORE_KEYS_MAX, "the position has a mark for each key");

/* Rows that are ranked at once: a few milliseconds. */
enum { CATALOG_PORTION = 512 };
enum { CATALOG_EVERY_CLASS = (1 << CATALOG_CLASSES) - 1 };

/* Describing a belief. */

/* False if the text is not ASCII, and so needs more than this. */
static bool catalog_lower(char *text) {
    unsigned seen = 0;
    for (; *text != '\0'; text++) {
        seen |= (uint8_t)*text;
        if (*text >= 'A' && *text <= 'Z') *text += 'a' - 'A';
    }
    return seen < 0x80;
}

char *catalog_fold(const char *text) {
    size_t bytes = strlen(text) + 1;
    char *folded = (char *)u8_casefold((const uint8_t *)text, bytes, NULL, UNINORM_NFKC, NULL, &bytes);
    CHECK(folded != NULL);
    (void)catalog_lower(folded);
    return folded;
}

static void catalog_put_words(const struct record_belief *belief, struct catalog_row *row) {
    struct writer writer = writer_of(row->words, sizeof row->words - 1);
    struct slice subject = belief->about.subject;
    writer_put(&writer, belief->title.data, belief->title.bytes);
    if (subject.bytes > 0 && !slice_equal(subject, belief->title)) {
        writer_put(&writer, "\n", 1);
        writer_put(&writer, subject.data, subject.bytes);
    }
    row->words_bytes = writer.bytes;
    row->words[writer.bytes] = '\0';
    if (catalog_lower(row->words)) return;
    char *folded = catalog_fold(row->words);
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
    if (belief->about.is_number || record_belief_is_tracked(belief)) return 0;
    if (record_belief_is_case(belief))
        return (int64_t)(log1p((double)HYPOTHESES_MAX * belief->odds) * (double)QUANTA_PER_NAT);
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

static void catalog_write_tallies(struct catalog *catalog) {
    struct index_store *store = catalog->store;
    for (size_t i = 0; i < catalog->tallies_count; i++) {
        const struct catalog_tally *tally = &catalog->tallies[i];
        (void)store_step(store, STORE_BIND(store, STORE_TALLY_ADD, tally->outcome, tally->class, tally->change));
        (void)store_step(store, STORE_BIND(store, STORE_TALLY_TRIM, tally->outcome, tally->class));
    }
    catalog->tallies_count = 0;
}

void catalog_settle(struct catalog *catalog) {
    catalog_write_tallies(catalog);
    shelf_settle(&catalog->shelf, catalog->store);
}

static void catalog_add_tally(struct catalog *catalog, struct catalog_tally tally) {
    for (size_t i = 0; i < catalog->tallies_count; i++) {
        if (catalog->tallies[i].outcome != tally.outcome || catalog->tallies[i].class != tally.class) continue;
        catalog->tallies[i].change += tally.change;
        return;
    }
    if (catalog->tallies_count == CATALOG_TALLIES_PENDING) catalog_write_tallies(catalog);
    catalog->tallies[catalog->tallies_count++] = tally;
}

static void catalog_tally_row(struct catalog *catalog, const struct catalog_row *row, int64_t change) {
    catalog_add_tally(catalog, (struct catalog_tally){0, row->class, change});
    if (row->outcome != 0) catalog_add_tally(catalog, (struct catalog_tally){row->outcome, row->class, change});
}

void catalog_count(struct catalog *catalog, int64_t outcome, uint64_t ret_counts[CATALOG_CLASSES]) {
    catalog_write_tallies(catalog);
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
    sqlite3_stmt *put = catalog_bind_rank(catalog, STORE_RANK_PUT, &rank, key * CATALOG_CLASSES + row->class);
    (void)sqlite3_bind_int64(put, 4, row->outcome);
    (void)store_step(catalog->store, put);
}

static void catalog_delete_rank(struct catalog *catalog, const struct catalog_row *row, enum catalog_key key) {
    struct catalog_rank rank;
    catalog_rank_of(row, key, &rank);
    (void)store_step(catalog->store,
                     catalog_bind_rank(catalog, STORE_RANK_DELETE, &rank, key * CATALOG_CLASSES + row->class));
}

bool catalog_minds_fickle(const struct catalog *catalog, int64_t number) {
    for (enum catalog_key key = 0; key < CATALOG_KEYS; key++)
        if (catalog_is_fickle(key) && number < catalog->store->position.ranked_below[key]) return true;
    return false;
}

static void catalog_refresh(struct catalog *catalog, struct catalog_row *row) {
    if (catalog->refresh == NULL || catalog_minds_fickle(catalog, row->number)) return;
    const struct catalog_row old = *row;
    if (catalog->refresh(catalog->context, row)) catalog_replace(catalog, &old, row);
}

bool catalog_rank_all(struct catalog *catalog, enum catalog_key key) {
    int64_t *below = &catalog->store->position.ranked_below[key];
    struct catalog_row row;
    for (unsigned i = 0; i < CATALOG_PORTION && *below != INT64_MAX; i++) {
        bool has_row = catalog_next_row(catalog, *below - (*below > INT64_MIN), &row);
        if (has_row && catalog_is_fickle(key)) catalog_refresh(catalog, &row);
        if (has_row) catalog_put_rank(catalog, &row, key);
        *below = has_row ? row.number + 1 : INT64_MAX;
    }
    return *below == INT64_MAX;
}

void catalog_end_walk(struct catalog_walk *walk) {
    (void)sqlite3_reset(walk->ranks);
    walk->ranks = NULL;
}

bool catalog_next(struct catalog *catalog, struct catalog_walk *walk, struct catalog_rank *at, int64_t *ret_outcome) {
    *ret_outcome = 0;
    if (walk->key == CATALOG_BY_NUMBER)
        return shelf_next(&catalog->shelf, catalog->store, walk->classes, walk->is_ascending, &at->number);
    if (walk->ranks == NULL) {
        walk->ranks = catalog_bind_rank(catalog, walk->is_ascending ? STORE_RANKS_UP : STORE_RANKS_DOWN, at,
                                        walk->key * CATALOG_CLASSES);
        (void)sqlite3_bind_int64(walk->ranks, 4, walk->classes);
    }
    sqlite3_stmt *ranks = walk->ranks;
    if (!store_step(catalog->store, ranks)) return false;
    if (sqlite3_column_type(ranks, 0) == SQLITE_BLOB) {
        struct slice title = store_column_bytes(ranks, 0);
        at->title_bytes = num_min_size(title.bytes, sizeof at->title);
        memcpy(at->title, title.data, at->title_bytes);
    } else {
        at->key = sqlite3_column_int64(ranks, 0);
    }
    at->number = sqlite3_column_int64(ranks, 1);
    *ret_outcome = sqlite3_column_int64(ranks, 2);
    return true;
}

bool catalog_next_verdict(struct catalog *catalog, struct catalog_place *place, struct catalog_row *ret_row) {
    struct catalog_walk walk = {CATALOG_BY_VERDICT, true, CATALOG_EVERY_CLASS, NULL};
    struct catalog_rank rank = {.key = place->verdict_height, .number = place->number};
    int64_t outcome;
    bool has_next = catalog_next(catalog, &walk, &rank, &outcome);
    catalog_end_walk(&walk);
    if (!has_next) return false;
    *place = (struct catalog_place){rank.key, rank.number};
    return catalog_get(catalog, rank.number, ret_row);
}

/* Rows. */

void catalog_begin(struct catalog *catalog) {
    memset(&catalog->shelf, 0, offsetof(struct shelf, data));
    sieve_free(&catalog->sieve);
    catalog->tallies_count = 0;
    catalog->store->position.ranked_below[CATALOG_BY_NUMBER] = INT64_MAX;
}

static void catalog_put_row(struct catalog *catalog, const struct catalog_row *row) {
    const int64_t numbers[] = {row->outcome, row->height, row->verdict_height, row->sureness, row->margin};
    uint8_t bytes[SHELF_ROW_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    cbor_put_bytes(&writer, slice_of(row->id.bytes, QUESTION_ID_BYTES));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) cbor_put_int(&writer, numbers[i]);
    cbor_put_uint(&writer, row->names_count);
    for (uint32_t i = 0; i < row->names_count; i++) cbor_put_int(&writer, row->names[i]);
    writer_put(&writer, row->words, row->words_bytes);
    shelf_put(&catalog->shelf, catalog->store, row->number, row->class, writer_slice(&writer));
}

static enum status catalog_take_row(struct reader reader, struct catalog_row *ret_row) {
    int64_t *const numbers[] = {&ret_row->outcome, &ret_row->height, &ret_row->verdict_height, &ret_row->sureness,
                                &ret_row->margin};
    uint64_t names;
    TRY(cbor_take_bytes_exactly(&reader, ret_row->id.bytes, QUESTION_ID_BYTES));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) TRY(cbor_take_int(&reader, numbers[i]));
    TRY(cbor_take_uint_max(&reader, TITLE_NAMES_MAX, &names));
    ret_row->names_count = (uint32_t)names;
    for (uint32_t i = 0; i < names; i++) TRY(cbor_take_int(&reader, &ret_row->names[i]));
    if (reader.bytes >= CATALOG_WORDS_BYTES) return STATUS_TOO_LARGE;
    ret_row->words_bytes = reader.bytes;
    memcpy(ret_row->words, reader.data, reader.bytes);
    ret_row->words[reader.bytes] = '\0';
    return STATUS_OK;
}

int64_t catalog_last(struct catalog *catalog) { return shelf_last(&catalog->shelf, catalog->store); }

bool catalog_get(struct catalog *catalog, int64_t number, struct catalog_row *ret_row) {
    if (number > catalog_last(catalog)) return false;
    struct slice bytes = shelf_get(&catalog->shelf, catalog->store, number, &ret_row->class);
    ret_row->number = number;
    if (bytes.bytes == 0) return false;
    if (catalog_take_row(reader_of(bytes), ret_row) == STATUS_OK) return true;
    store_fail(catalog->store);
    return false;
}

bool catalog_next_row(struct catalog *catalog, int64_t number, struct catalog_row *ret_row) {
    return shelf_next(&catalog->shelf, catalog->store, CATALOG_EVERY_CLASS, true, &number) &&
           catalog_get(catalog, number, ret_row);
}

struct slice catalog_title_of(const struct catalog_row *row) {
    return slice_of(row->words, strcspn(row->words, "\n"));
}

struct slice catalog_subject_of(const struct catalog_row *row) {
    const char *newline = memrchr(row->words, '\n', row->words_bytes);
    const size_t skipped = newline != NULL ? (size_t)(newline - row->words) + 1 : 0;
    return slice_of(row->words + skipped, row->words_bytes - skipped);
}

static void catalog_sift(struct catalog *catalog, const struct catalog_row *row) {
    const struct sieve_keys keys = {{catalog_hash(catalog_title_of(row)), catalog_hash(catalog_subject_of(row)),
                                     catalog_hash(slice_of(row->id.bytes, CATALOG_ID_KEY_BYTES))}};
    sieve_add(&catalog->sieve, row->number, &keys);
}

bool catalog_next_sifted(struct catalog *catalog, const struct sieve_keys *keys, int64_t number,
                         struct catalog_row *ret_row) {
    const int64_t end = sieve_end(&catalog->sieve);
    if (!catalog_next_row(catalog, sieve_skip(&catalog->sieve, number, keys), ret_row)) return false;
    if (number <= end && ret_row->number > end) catalog_sift(catalog, ret_row);
    return true;
}

/* As catalog_replace, for a row within the sieve. */
static void catalog_sift_again(struct catalog *catalog, const struct catalog_row *old,
                               const struct catalog_row *row) {
    if (old != NULL && row != NULL && question_id_equal(&old->id, &row->id) && strcmp(old->words, row->words) == 0)
        return;
    if (old != NULL) sieve_note_gone(&catalog->sieve);
    if (row != NULL && row->number <= sieve_end(&catalog->sieve)) catalog_sift(catalog, row);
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

static bool catalog_ranks_alike(const struct catalog_row *a, const struct catalog_row *b, enum catalog_key key) {
    return a->class == b->class && a->outcome == b->outcome && catalog_key_of(a, key) == catalog_key_of(b, key) &&
           (key != CATALOG_BY_TITLE || strcmp(a->words, b->words) == 0);
}

void catalog_replace(struct catalog *catalog, const struct catalog_row *old, const struct catalog_row *row) {
    struct index_store *store = catalog->store;
    int64_t number = row != NULL ? row->number : old->number;
    for (enum catalog_key key = CATALOG_BY_NUMBER + 1; key < CATALOG_KEYS; key++) {
        if (number >= store->position.ranked_below[key]) continue;
        if (old != NULL && row != NULL && catalog_ranks_alike(old, row, key)) continue;
        if (old != NULL) catalog_delete_rank(catalog, old, key);
        if (row != NULL) catalog_put_rank(catalog, row, key);
    }
    if (number <= sieve_end(&catalog->sieve)) catalog_sift_again(catalog, old, row);
    bool has_same_names = old != NULL && row != NULL && old->names_count == row->names_count;
    if (old != NULL && !has_same_names) catalog_write_names(catalog, STORE_NAME_DELETE, old);
    if (old != NULL) catalog_tally_row(catalog, old, -1);
    if (row == NULL) {
        shelf_put(&catalog->shelf, store, number, 0, slice_of(NULL, 0));
        store->position.unswept_rows++;
        return;
    }
    if (!has_same_names) catalog_write_names(catalog, STORE_NAME_PUT, row);
    catalog_tally_row(catalog, row, 1);
    catalog_put_row(catalog, row);
}

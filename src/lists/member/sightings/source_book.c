#include "sightings/source_book.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "home/log.h"
#include "publish/overlap.h"
#include "text/array.h"
#include "wire/field.h"

enum {
    BOOK_READ,
    BOOK_PUT,
    BOOK_DELETE,
    BOOK_READ_LISTS,
    BOOK_PUT_LIST,
    BOOK_DELETE_LISTS,
    BOOK_PUT_NOTICE,
    BOOK_DELETE_NOTICES,
    BOOK_READ_SUPPORT,
    BOOK_PUT_SUPPORT,
    BOOK_DELETE_SUPPORT
};
enum { BOOK_TEXTS = 4, BOOK_NUMBERS = 8 };

static const struct sidecar_layout book_layout = {
    .file = SOURCE_BOOK_FILE,
    .is_synced = true,
    .setup =
        "CREATE TABLE IF NOT EXISTS sources(topic TEXT, name TEXT, origin TEXT, failure TEXT, kind, repeats, served,"
        " failing, first, success, failed, period, PRIMARY KEY (topic, name)) WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS lists(topic TEXT, source TEXT, name TEXT, origin TEXT, publisher TEXT, terms TEXT,"
        " failure TEXT, entries, success);"
        "CREATE TABLE IF NOT EXISTS notices(topic TEXT, source TEXT, name TEXT, notice TEXT);"
        "CREATE TABLE IF NOT EXISTS support(topic TEXT, source TEXT, first TEXT, second TEXT, entries, paired, orphaned)",
    .statements = {
        [BOOK_READ] = ("SELECT topic, name, origin, failure, kind, repeats, served, failing, first, success, failed,"
                       " period FROM sources"),
        [BOOK_PUT] = "REPLACE INTO sources VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12)",
        [BOOK_DELETE] = "DELETE FROM sources WHERE topic = ?1 AND name = ?2",
        [BOOK_READ_LISTS] = "SELECT * FROM lists LEFT JOIN notices USING (topic, source, name) ORDER BY lists.rowid",
        [BOOK_PUT_LIST] = "INSERT INTO lists VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
        [BOOK_DELETE_LISTS] = "DELETE FROM lists WHERE topic = ?1 AND source = ?2",
        [BOOK_PUT_NOTICE] = "INSERT INTO notices VALUES (?1, ?2, ?3, ?4)",
        [BOOK_DELETE_NOTICES] = "DELETE FROM notices WHERE topic = ?1 AND source = ?2",
        [BOOK_READ_SUPPORT] = "SELECT * FROM support",
        [BOOK_PUT_SUPPORT] = "INSERT INTO support VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
        [BOOK_DELETE_SUPPORT] = "DELETE FROM support WHERE topic = ?1 AND source = ?2",
    }};

/* Pages. */

/* As imports name their observations (feeds/submit/source.h). */
static struct hash book_tag_of(const char *name) {
    char observation[SOURCE_BOOK_NAME_BYTES + 2] = "unknown/published";
    struct hash hash;
    if (strcmp(name, "unknown") != 0) (void)snprintf(observation, sizeof observation, "@%s", name);
    sha256_of(slice_of_text(observation), &hash);
    return hash;
}

static size_t book_first_of(const struct source_book *book, const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    size_t from = 0;
    for (size_t to = book->count; from < to;) {
        size_t middle = from + (to - from) / 2;
        if (memcmp(book->pages[middle].tag, tag, OBSERVATION_TAG_BYTES) < 0)
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

struct source_page *source_book_find(const struct source_book *book, struct slice topic,
                                     const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    for (size_t i = book_first_of(book, tag);
         i < book->count && memcmp(book->pages[i].tag, tag, OBSERVATION_TAG_BYTES) == 0; i++)
        if (slice_equal(slice_of_text(book->pages[i].last.topic), topic)) return &book->pages[i];
    return NULL;
}

bool source_book_is_common(const struct source_book *book, struct slice topic,
                           const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    const struct source_page *page = source_book_find(book, topic, tag);
    return memcmp(tag, book->common_tag.bytes, OBSERVATION_TAG_BYTES) == 0 ||
           (page != NULL && page->last.lists_count > 0);
}

static struct source_page *book_page_of(const struct source_book *book, const struct source_run *run) {
    const struct hash tag = book_tag_of(run->name);
    return source_book_find(book, slice_of_text(run->topic), tag.bytes);
}

static struct source_page *book_insert(struct source_book *book, const struct source_page *page) {
    const struct hash tag = book_tag_of(page->last.name);
    struct source_page *at = book->pages + book_first_of(book, tag.bytes);
    memmove(at + 1, at, (size_t)(book->pages + book->count++ - at) * sizeof *at);
    *at = *page;
    memcpy(at->tag, tag.bytes, sizeof at->tag);
    return at;
}

/* The file. */

static void book_put(struct source_book *book, int name, const struct source_page *page);

static void book_renew(struct source_book *book) {
    node_log(LOG_WARNING, SOURCE_BOOK_FILE " is damaged, and is made anew; check the disk");
    sidecar_remove(&book->file);
    for (size_t i = 0; i < book->count; i++) book_put(book, BOOK_PUT, &book->pages[i]);
}

static void book_commit(struct source_book *book) {
    if (!sidecar_commit(&book->file) && sidecar_is_damaged(&book->file)) book_renew(book);
    bool is_stored = sidecar_commit(&book->file);
    if (!is_stored && !book->has_complained)
        node_log(LOG_WARNING,
                 "the runs of sources are kept only until the next start, because " SOURCE_BOOK_FILE
                 " can't be used: %s",
                 sqlite3_errstr(book->file.error));
    book->has_complained = !is_stored;
    /* Runs are rare, so the file is not kept open. */
    sidecar_close(&book->file);
}

/* A statement takes as many of the texts, and then of the numbers, as it has parameters. */
static void book_run(struct source_book *book, int name, const char *const *texts, int texts_count,
                     const uint64_t *numbers) {
    if (!sidecar_begin(&book->file)) return;
    sqlite3_stmt *statement = book->file.statements[name];
    for (int i = 0; i < sqlite3_bind_parameter_count(statement); i++)
        (void)(i < texts_count ? sqlite3_bind_text(statement, i + 1, texts[i], -1, SQLITE_STATIC)
                               : sqlite3_bind_int64(statement, i + 1, (int64_t)numbers[i - texts_count]));
    (void)sidecar_step(&book->file, statement);
}

static void book_put(struct source_book *book, int name, const struct source_page *page) {
    const struct source_run *run = &page->last;
    const char *const texts[BOOK_TEXTS] = {run->topic, run->name, run->origin, run->failure};
    const uint64_t numbers[BOOK_NUMBERS] = {run->kind,     run->repeats,    run->served,     page->is_failing,
                                            page->first_s, page->success_s, page->failure_s, page->period_s};
    book_run(book, name, texts, BOOK_TEXTS, numbers);
    book_run(book, BOOK_DELETE_LISTS, texts, BOOK_TEXTS, numbers);
    book_run(book, BOOK_DELETE_NOTICES, texts, BOOK_TEXTS, numbers);
    book_run(book, BOOK_DELETE_SUPPORT, texts, BOOK_TEXTS, numbers);
    const struct source_support *support = &run->support;
    if (name == BOOK_PUT && support->entries > 0)
        book_run(book, BOOK_PUT_SUPPORT,
                 (const char *const[]){run->topic, run->name, support->pair[0], support->pair[1]}, BOOK_TEXTS,
                 (const uint64_t[]){support->entries, support->paired, support->orphaned});
    for (size_t i = 0; i < run->lists_count && name == BOOK_PUT; i++) {
        const struct source_list *list = &run->lists[i];
        const char *const its[] = {run->topic,      run->name,   list->name,   list->origin,
                                   list->publisher, list->terms, list->failure};
        book_run(book, BOOK_PUT_LIST, its, sizeof its / sizeof *its,
                 (const uint64_t[]){list->entries, list->success_s});
        if (list->notice[0] != '\0')
            book_run(book, BOOK_PUT_NOTICE, (const char *const[]){run->topic, run->name, list->name, list->notice},
                     BOOK_TEXTS, numbers);
    }
}

static void book_read_text(sqlite3_stmt *row, int column, char *ret_text, size_t capacity) {
    const void *data = sqlite3_column_text(row, column);
    struct slice text = slice_of(data, (size_t)sqlite3_column_bytes(row, column));
    if (field_text_valid(text, capacity - 1)) memcpy(ret_text, text.data, text.bytes);
}

/* A row that is damaged, or of a kind that a later release has added, is left out. */
static void book_read_page(struct source_book *book, sqlite3_stmt *row) {
    struct source_page page = {0};
    struct source_run *run = &page.last;
    uint64_t kind, repeats, is_failing;
    uint64_t *const numbers[BOOK_NUMBERS] = {&kind,         &repeats,        &run->served,    &is_failing,
                                             &page.first_s, &page.success_s, &page.failure_s, &page.period_s};
    book_read_text(row, 0, run->topic, sizeof run->topic);
    book_read_text(row, 1, run->name, sizeof run->name);
    book_read_text(row, 2, run->origin, sizeof run->origin);
    book_read_text(row, 3, run->failure, sizeof run->failure);
    for (int i = 0; i < BOOK_NUMBERS; i++)
        *numbers[i] = num_min_u64((uint64_t)sqlite3_column_int64(row, BOOK_TEXTS + i), UINT64_C(1) << 40);
    if (kind >= SOURCE_KINDS || !topic_name_valid(slice_of_text(run->topic)) || run->name[0] == '\0') return;
    run->kind = (enum source_kind)kind;
    run->repeats = repeats > 0;
    page.is_failing = is_failing > 0;
    if (book->count < SOURCE_BOOK_MAX && book_page_of(book, run) == NULL) (void)book_insert(book, &page);
}

static void book_add_list(struct source_run *run, const struct source_list *list) {
    run->lists = array_extended(run->lists, run->lists_count, sizeof *list);
    run->lists[run->lists_count++] = *list;
}

static void book_read_list(struct source_book *book, sqlite3_stmt *row) {
    struct source_run run = {0};
    struct source_list list = {0};
    char *const texts[] = {list.origin, list.publisher, list.terms, list.failure};
    book_read_text(row, 0, run.topic, sizeof run.topic);
    book_read_text(row, 1, run.name, sizeof run.name);
    book_read_text(row, 2, list.name, sizeof list.name);
    for (int i = 0; i < 4; i++) book_read_text(row, 3 + i, texts[i], SOURCE_BOOK_TEXT_BYTES + 1);
    list.entries = num_min_u64((uint64_t)sqlite3_column_int64(row, 7), UINT32_MAX);
    list.success_s = num_min_u64((uint64_t)sqlite3_column_int64(row, 8), UINT32_MAX);
    book_read_text(row, 9, list.notice, sizeof list.notice);
    struct source_page *page = book_page_of(book, &run);
    if (page != NULL && list.name[0] != '\0' && page->last.lists_count < SOURCE_BOOK_LISTS_MAX)
        book_add_list(&page->last, &list);
}

static void book_read_support(struct source_book *book, sqlite3_stmt *row) {
    struct source_run run = {0};
    uint64_t *const numbers[] = {&run.support.entries, &run.support.paired, &run.support.orphaned};
    book_read_text(row, 0, run.topic, sizeof run.topic);
    book_read_text(row, 1, run.name, sizeof run.name);
    for (int i = 0; i < 2; i++) book_read_text(row, 2 + i, run.support.pair[i], sizeof run.support.pair[i]);
    for (int i = 0; i < 3; i++)
        *numbers[i] = num_min_u64((uint64_t)sqlite3_column_int64(row, BOOK_TEXTS + i), UINT32_MAX);
    struct source_page *page = book_page_of(book, &run);
    if (page != NULL) page->last.support = run.support;
}

void source_book_open(struct source_book *book, const char *directory) {
    *book = (struct source_book){.pages = calloc(SOURCE_BOOK_MAX, sizeof *book->pages),
                                 .common_tag = book_tag_of(SOURCE_COMMON)};
    CHECK(book->pages != NULL);
    sidecar_init(&book->file, &book_layout, directory);
    if (!sidecar_exists(&book->file)) return;
    while (sidecar_begin(&book->file) && sidecar_step(&book->file, book->file.statements[BOOK_READ]))
        book_read_page(book, book->file.statements[BOOK_READ]);
    while (sidecar_begin(&book->file) && sidecar_step(&book->file, book->file.statements[BOOK_READ_LISTS]))
        book_read_list(book, book->file.statements[BOOK_READ_LISTS]);
    while (sidecar_begin(&book->file) && sidecar_step(&book->file, book->file.statements[BOOK_READ_SUPPORT]))
        book_read_support(book, book->file.statements[BOOK_READ_SUPPORT]);
    book_commit(book);
}

void source_book_close(struct source_book *book) {
    sidecar_free(&book->file);
    for (size_t i = 0; i < book->count; i++) free(book->pages[i].last.lists);
    free(book->pages);
}

/* Changes. */

bool source_book_note(struct source_book *book, const struct source_run *run, uint64_t now_s) {
    struct source_page *page = book_page_of(book, run);
    bool has_failed = run->failure[0] != '\0';
    if (page == NULL && has_failed && run->kind == SOURCE_IMPORT) return true;
    if (page == NULL && book->count == SOURCE_BOOK_MAX) return false;
    struct source_run last = *run;
    last.lists = NULL;
    last.lists_count = 0;
    if (page == NULL) page = book_insert(book, &(struct source_page){.last = last, .first_s = now_s});
    const struct source_run *lister = has_failed && run->lists_count == 0 ? &page->last : run;
    for (size_t i = 0; i < lister->lists_count; i++) book_add_list(&last, &lister->lists[i]);
    last.support = lister->support;
    free(page->last.lists);
    uint64_t before_s = num_max_u64(page->first_s, num_max_u64(page->success_s, page->failure_s));
    if (has_failed)
        last.served = page->last.served;
    else
        memcpy(last.failure, page->last.failure, sizeof last.failure);
    page->last = last;
    page->is_failing = has_failed;
    page->period_s = num_max_u64(run->every_s, now_s - num_min_u64(before_s, now_s));
    if (has_failed) page->failure_s = now_s;
    if (!has_failed || run->has_worked) page->success_s = now_s;
    book_put(book, BOOK_PUT, page);
    book_commit(book);
    return true;
}

bool source_book_remove(struct source_book *book, const struct source_run *run) {
    struct source_page *page = book_page_of(book, run);
    if (page == NULL) return false;
    book_put(book, BOOK_DELETE, page);
    free(page->last.lists);
    memmove(page, page + 1, (size_t)(book->pages + --book->count - page) * sizeof *page);
    book_commit(book);
    return true;
}

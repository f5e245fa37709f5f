#include "publish/allow_book.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "home/token_file.h"
#include "publish/allowlist_packed.h"
#include "text/array.h"

enum {
    /* A name is allowed because its address changes, and its owner may be waiting. Providers announce ranges days ahead. */
    ALLOW_NAME_EVERY_S = 60,
    ALLOW_URL_EVERY_S = 6 * 3600,
    ALLOW_URL_RETRY_S = 600,
    ALLOW_BOOK_PATH_BYTES = CONFIG_RESOLVED_BYTES + sizeof ALLOWED_COPY_SUFFIX,
};
/* Several times the largest list that a collector reads. */
#define ALLOW_BOOK_BYTES_MAX ((off_t)1 << 30)
/* The end of the year 9999, so that every time can be printed. */
#define ALLOW_TIME_S_MAX UINT64_C(253402300799)

static const struct {
    const char *name;
    enum allow_book_kind book;
} allow_origins[ALLOW_ORIGINS] = {
    [ALLOW_FROM_FILE] = {"file", ALLOW_BOOK_FILES},
    [ALLOW_FROM_OWNER] = {"added", ALLOW_BOOK_ENTRIES},
    [ALLOW_FROM_NAME] = {"name", ALLOW_BOOK_ENTRIES},
    [ALLOW_FROM_URL] = {"url", ALLOW_BOOK_URLS},
    [ALLOW_FROM_DECLARED] = {"declared", ALLOW_BOOK_DECLARED},
    [ALLOW_FROM_HOST] = {"host", ALLOW_BOOK_SEEN},
    [ALLOW_FROM_PARTNER] = {"partner", ALLOW_BOOK_SEEN},
};

const char *allow_origin_name(enum allow_origin origin) { return allow_origins[origin].name; }
enum allow_book_kind allow_book_of(enum allow_origin origin) { return allow_origins[origin].book; }

const char *allow_book_name(enum allow_book_kind kind) {
    static const char *const names[ALLOW_BOOKS] = {ALLOWED_FILE, ALLOWED_FILE "-entries", ALLOWED_FILE "-urls",
                                                   ALLOWED_FILE "-declared", ALLOWED_FILE "-seen"};
    return names[kind];
}

/* Entries. */

const char *allow_entry_label(const struct allow_entry *entry) {
    return entry->origin == ALLOW_FROM_URL ? entry->holder : entry->text;
}

uint64_t allow_entry_ends_s(const struct allow_entry *entry) {
    uint64_t until_s = entry->until_s != 0 ? entry->until_s : UINT64_MAX;
    if (entry->origin != ALLOW_FROM_DECLARED) return until_s;
    return num_min_u64(until_s, num_max_u64(entry->since_s, entry->answered_s) + ALLOW_DECLARED_LASTS_S);
}

/* A clock that was set back must not end the renewals. */
bool allow_entry_is_due(const struct allow_entry *entry, uint64_t now_s) {
    if ((entry->origin != ALLOW_FROM_NAME && entry->origin != ALLOW_FROM_URL) || allow_entry_has_ended(entry, now_s))
        return false;
    uint64_t every_s = entry->origin == ALLOW_FROM_NAME ? ALLOW_NAME_EVERY_S
                       : entry->trouble[0] != '\0'      ? ALLOW_URL_RETRY_S
                                                        : ALLOW_URL_EVERY_S;
    return now_s >= entry->tried_s + every_s || now_s + every_s < entry->tried_s;
}

void allow_entry_set_words(char *field, size_t capacity, const char *text) {
    (void)snprintf(field, capacity, "%s", text);
    for (; *field != '\0'; field++)
        if (*field < ' ' || *field > '~') *field = '?';
}

struct allow_entry *allow_book_add(struct allow_book *book, enum allow_origin origin, const char *text) {
    book->at = array_extended(book->at, book->count, sizeof *book->at);
    book->at[book->count] = (struct allow_entry){.origin = origin, .text = strdup(text)};
    CHECK(book->at[book->count].text != NULL);
    return &book->at[book->count++];
}

struct allow_entry *allow_book_find(const struct allow_book *book, const char *text) {
    for (size_t i = 0; i < book->count; i++)
        if (strcmp(book->at[i].text, text) == 0) return &book->at[i];
    return NULL;
}

static void allow_entry_free(struct allow_entry *entry) {
    free(entry->text);
    allowlist_free(&entry->covers);
}

size_t allow_book_drop(struct allow_book *book, bool (*goes)(const struct allow_entry *entry, const void *context),
                       const void *context) {
    size_t before = book->count;
    book->count = 0;
    for (size_t i = 0; i < before; i++)
        if (goes(&book->at[i], context))
            allow_entry_free(&book->at[i]);
        else
            book->at[book->count++] = book->at[i];
    return before - book->count;
}

static bool allow_book_is_over(const struct allow_entry *entry, const void *now_s) {
    return allow_entry_has_ended(entry, *(const uint64_t *)now_s);
}

void allow_book_drop_ended(struct allow_book *book, uint64_t now_s) {
    (void)allow_book_drop(book, allow_book_is_over, &now_s);
}

void allow_book_free(struct allow_book *book) {
    for (size_t i = 0; i < book->count; i++) allow_entry_free(&book->at[i]);
    free(book->at);
    *book = (struct allow_book){0};
}

/* Encoding. The SHA-256 of the rest follows the first line, since a file that has lost its end could still be decoded. */

static const char *allow_book_mark(enum allow_book_kind kind) {
    return kind == ALLOW_BOOK_FILES ? "credimus-allowed/1\n" : "credimus-allowed-entries/1\n";
}

static void allow_book_put_number(struct text *file, uint64_t number, size_t bytes) {
    uint8_t field[sizeof number];
    struct writer writer = writer_of(field, sizeof field);
    writer_put_big_endian(&writer, number, bytes);
    text_put(file, field, bytes);
}

static void allow_book_put_field(struct text *file, struct slice field) {
    allow_book_put_number(file, field.bytes, sizeof(uint32_t));
    text_put(file, field.data, field.bytes);
}

static void allow_book_put_entry(struct text *file, const struct allow_entry *entry) {
    const uint64_t times[] = {entry->since_s, entry->until_s, entry->answered_s, entry->tried_s};
    size_t bytes;
    char *packed = allowlist_pack(&entry->covers, &bytes);
    if (entry->origin == ALLOW_FROM_FILE) {
        text_put(file, packed, bytes);
    } else {
        allow_book_put_number(file, entry->origin, 1);
        text_put(file, entry->key.bytes, HASH_BYTES);
        for (size_t i = 0; i < sizeof times / sizeof *times; i++)
            allow_book_put_number(file, times[i] < ALLOW_TIME_S_MAX ? times[i] : ALLOW_TIME_S_MAX, sizeof *times);
        allow_book_put_field(file, slice_of_text(entry->text));
        allow_book_put_field(file, slice_of_text(entry->holder));
        allow_book_put_field(file, slice_of_text(entry->trouble));
        allow_book_put_field(file, slice_of(packed, bytes));
    }
    free(packed);
}

struct text allow_book_encode(enum allow_book_kind kind, const struct allow_book *book) {
    struct text file = {.is_unbounded = true};
    struct hash hash = {0};
    text_put_text(&file, allow_book_mark(kind));
    text_put(&file, hash.bytes, HASH_BYTES);
    size_t head = file.bytes;
    for (size_t i = 0; i < book->count; i++) allow_book_put_entry(&file, &book->at[i]);
    CHECK(!file.failed);
    sha256_of(slice_of(file.data + head, file.bytes - head), &hash);
    memcpy(file.data + head - HASH_BYTES, hash.bytes, HASH_BYTES);
    return file;
}

static enum status allow_book_take_field(struct reader *reader, struct slice *ret_field) {
    uint32_t bytes;
    TRY(reader_u32(reader, &bytes));
    return reader_take(reader, bytes, ret_field);
}

static enum status allow_book_take_words(struct reader *reader, char *ret_words, size_t capacity) {
    struct slice field;
    TRY(allow_book_take_field(reader, &field));
    if (field.bytes >= capacity || !utf8_valid(field)) return STATUS_BAD_VALUE;
    for (size_t i = 0; i < field.bytes; i++)
        if (field.data[i] < ' ') return STATUS_BAD_VALUE;
    memcpy(ret_words, field.data, field.bytes);
    ret_words[field.bytes] = '\0';
    return STATUS_OK;
}

static enum status allow_book_take_entry(struct reader *reader, enum allow_book_kind kind, struct allow_book *book) {
    char text[ALLOW_TEXT_BYTES_MAX + 1];
    uint64_t times[4];
    struct slice packed;
    struct hash key;
    uint8_t origin;
    TRY(reader_u8(reader, &origin));
    if (origin >= ALLOW_ORIGINS || allow_origins[origin].book != kind || book->count == ALLOW_BOOK_ENTRIES_MAX)
        return STATUS_BAD_VALUE;
    TRY(reader_hash(reader, &key));
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        TRY(reader_u64(reader, &times[i]));
        if (times[i] > ALLOW_TIME_S_MAX) return STATUS_BAD_VALUE;
    }
    TRY(allow_book_take_words(reader, text, sizeof text));
    struct allow_entry *entry = allow_book_add(book, (enum allow_origin)origin, text);
    entry->key = key;
    entry->since_s = times[0];
    entry->until_s = times[1];
    entry->answered_s = times[2];
    entry->tried_s = times[3];
    TRY(allow_book_take_words(reader, entry->holder, sizeof entry->holder));
    TRY(allow_book_take_words(reader, entry->trouble, sizeof entry->trouble));
    TRY(allow_book_take_field(reader, &packed));
    return allowlist_unpack(&entry->covers, packed);
}

static enum status allow_book_take(enum allow_book_kind kind, struct reader *reader, struct allow_book *book) {
    struct slice mark;
    struct hash said, hash;
    TRY(reader_take(reader, strlen(allow_book_mark(kind)), &mark));
    if (!slice_equal(mark, slice_of_text(allow_book_mark(kind)))) return STATUS_BAD_FORMAT;
    TRY(reader_hash(reader, &said));
    struct slice body = slice_of(reader->data, reader->bytes);
    sha256_of(body, &hash);
    if (!hash_equal(&hash, &said)) return STATUS_BAD_HASH;
    if (kind == ALLOW_BOOK_FILES && body.bytes > 0)
        return allowlist_unpack(&allow_book_add(book, ALLOW_FROM_FILE, "")->covers, body);
    while (reader->bytes > 0) TRY(allow_book_take_entry(reader, kind, book));
    return STATUS_OK;
}

enum status allow_book_decode(enum allow_book_kind kind, struct slice file, struct allow_book *ret_book) {
    struct reader reader = reader_of(file);
    struct allow_book book = {0};
    enum status status = allow_book_take(kind, &reader, &book);
    for (size_t i = 0; i < book.count && status == STATUS_OK; i++) allowlist_settle(&book.at[i].covers);
    if (status == STATUS_OK)
        *ret_book = book;
    else
        allow_book_free(&book);
    return status;
}

/* Files. */

static void allow_book_path(const char *directory, enum allow_book_kind kind, const char *suffix,
                            char ret_path[ALLOW_BOOK_PATH_BYTES]) {
    (void)snprintf(ret_path, ALLOW_BOOK_PATH_BYTES, "%s/%s%s", directory, allow_book_name(kind), suffix);
}

/* Through one descriptor, since a command may replace the file meanwhile. Returns 0 or an errno. Free the text either way. */
static int allow_book_read(const char *path, struct text *file) {
    struct config_detail detail;
    struct stat about;
    int descriptor;
    errno = 0;
    if (file_open(path, false, &descriptor, &detail) != STATUS_OK) return errno != 0 ? errno : EINVAL;
    int error = fstat(descriptor, &about) != 0 ? errno : about.st_size > ALLOW_BOOK_BYTES_MAX ? EFBIG : 0;
    file->data = error == 0 ? malloc((size_t)about.st_size + 1) : NULL;
    if (error == 0 && file->data == NULL) error = ENOMEM;
    for (ssize_t got = 1; error == 0 && got != 0 && file->bytes < (size_t)about.st_size;) {
        got = read(descriptor, file->data + file->bytes, (size_t)about.st_size - file->bytes);
        if (got < 0 && errno != EINTR) error = errno;
        if (got > 0) file->bytes += (size_t)got;
    }
    (void)close(descriptor);
    return error;
}

enum status allow_book_load(const char *directory, enum allow_book_kind kind, bool mends, struct allow_book *ret_book,
                            char ret_trouble[ALLOW_TROUBLE_BYTES]) {
    char path[ALLOW_BOOK_PATH_BYTES], copy_path[ALLOW_BOOK_PATH_BYTES];
    struct config_detail detail;
    struct text file = {0}, copy = {0};
    allow_book_path(directory, kind, "", path);
    allow_book_path(directory, kind, ALLOWED_COPY_SUFFIX, copy_path);
    /* The copy is written last and read first, so a book that is just being created is not taken for a lost one. */
    int copy_error = allow_book_read(copy_path, &copy), error = allow_book_read(path, &file);
    const struct slice first = slice_of(file.data, file.bytes), second = slice_of(copy.data, copy.bytes);
    enum status status = error == 0 ? allow_book_decode(kind, first, ret_book) : STATUS_IO;
    ret_trouble[0] = '\0';
    if (error == ENOENT && copy_error == ENOENT) {
        *ret_book = (struct allow_book){0};
        status = STATUS_OK;
    } else if (status != STATUS_OK) {
        (void)snprintf(ret_trouble, ALLOW_TROUBLE_BYTES, "the file %s %s%s", allow_book_name(kind),
                       error == 0        ? "is cut off or damaged"
                       : error == ENOENT ? "is missing"
                                         : "can't be read: ",
                       error == 0 || error == ENOENT ? "" : strerror(error));
        if (copy_error == 0) status = allow_book_decode(kind, second, ret_book);
    } else if (mends && (copy_error != 0 || !slice_equal(first, second))) {
        /* The command that has written the file may be making the copy too, and take the draft away. */
        enum status copied = file_replace(copy_path, 0600, first, &detail);
        if (copied != STATUS_OK) copied = file_replace(copy_path, 0600, first, &detail);
        if (copied != STATUS_OK) node_log(LOG_WARNING, "the allow list has no second copy: %s", detail.text);
    }
    text_free(&file);
    text_free(&copy);
    return status;
}

enum status allow_book_save(const char *directory, enum allow_book_kind kind, const struct allow_book *book,
                            struct config_detail *ret_detail) {
    char path[ALLOW_BOOK_PATH_BYTES];
    struct config_detail ignored;
    struct text file = allow_book_encode(kind, book);
    allow_book_path(directory, kind, "", path);
    enum status status = file_replace(path, 0600, slice_of(file.data, file.bytes), ret_detail);
    allow_book_path(directory, kind, ALLOWED_COPY_SUFFIX, path);
    if (status == STATUS_OK && file_replace(path, 0600, slice_of(file.data, file.bytes), &ignored) != STATUS_OK)
        node_log(LOG_DEBUG, "the member makes the copy when it reads the file: %s", ignored.text);
    text_free(&file);
    return status;
}

enum status allow_book_lock(const char *directory, bool waits, int *ret_lock, struct config_detail *ret_detail) {
    char path[ALLOW_BOOK_PATH_BYTES];
    allow_book_path(directory, ALLOW_BOOK_FILES, "", path);
    return token_file_lock(path, waits, ret_lock, ret_detail);
}

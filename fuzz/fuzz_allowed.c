/* Fuzz target: what goes into a member's allow list. The same bytes are a typed entry, a provider's answer, a host's declaration,
 * and the body of a book. No declaration is beyond its bounds, and what is stored can be read again. */
#include <stdlib.h>

#include "crypto/sha256.h"
#include "feeds/allowed.h"
#include "feeds/allowed_typed.h"
#include "require.h"
#include "sightings/allow_fleet.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_allowed_line(struct slice line) {
    char name[HOST_BYTES_MAX + 1];
    struct allowlist list = {0};
    struct blame blame = {0};
    enum typed_line typed = allowed_typed_read(&list, line);
    require(typed == allowed_typed_read(NULL, line));
    require((allowlist_count(&list) > 0) == (typed == TYPED_READ || typed == TYPED_HIDES));
    if (!allowed_is_host_name(line, name) && allowed_read_entry(&list, line, &blame) == STATUS_OK)
        require(allowlist_count(&list) > 0);
    allowlist_free(&list);
}

static void fuzz_allowed_answer(struct slice answer, const char *part) {
    struct allowlist list = {0};
    struct blame blame = {0};
    char *copy = malloc(answer.bytes + 1);
    require(copy != NULL);
    if (answer.bytes > 0) memcpy(copy, answer.data, answer.bytes);
    if (allowed_read_ranges(&list, copy, answer.bytes, part, &blame) != STATUS_OK) require(blame.text[0] != '\0');
    allowlist_free(&list);
    free(copy);
}

static void fuzz_allowed_store(enum allow_book_kind kind, struct allow_book *book) {
    struct allow_book again;
    struct text file = allow_book_encode(kind, book);
    require(allow_book_decode(kind, slice_of(file.data, file.bytes), &again) == STATUS_OK &&
            again.count == book->count);
    allow_book_free(&again);
    allow_book_free(book);
    text_free(&file);
}

static void fuzz_allowed_declaration(const char *text) {
    static struct filter filter;
    struct allow_book book = {0};
    (void)allow_fleet_declare(&book, &filter, &(struct allow_holder){ALLOW_FROM_HOST, text, {{0}}},
                              &(struct allow_wish){&text, 1, .sessions = strlen(text) % 2}, 1);
    const struct prefix *network = book.count > 0 ? book.at[0].covers.networks.at : NULL;
    require(network == NULL || network->bits >= (network->is_v6 ? 56 : 24));
    fuzz_allowed_store(ALLOW_BOOK_DECLARED, &book);
}

static void fuzz_allowed_book(enum allow_book_kind kind, struct slice body) {
    struct allow_book book = {0};
    struct text file = allow_book_encode(kind, &book);
    struct hash hash;
    sha256_of(body, &hash);
    memcpy(file.data + file.bytes - HASH_BYTES, hash.bytes, HASH_BYTES);
    text_put(&file, body.data, body.bytes);
    if (allow_book_decode(kind, slice_of(file.data, file.bytes), &book) == STATUS_OK) fuzz_allowed_store(kind, &book);
    text_free(&file);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    char *text = strndup(bytes > 0 ? (const char *)data : "", bytes);
    require(text != NULL);
    fuzz_allowed_line(slice_of(data, bytes));
    fuzz_allowed_answer(slice_of(data, bytes), "");
    fuzz_allowed_answer(slice_of(data, bytes), "hooks");
    fuzz_allowed_declaration(text);
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++)
        fuzz_allowed_book((enum allow_book_kind)kind, slice_of(data, bytes));
    free(text);
    return 0;
}

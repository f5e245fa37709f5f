/* An allow list that is lost locks its owner out, and its entries have several writers: the owner's commands, the collector
 * that renews names and URLs, and the member. So it is kept in five files, called **books**, each with a checksum and a second
 * copy (credimus-storage(5)). This reads and writes one of them. */
#ifndef PUBLISH_ALLOW_BOOK_H
#define PUBLISH_ALLOW_BOOK_H

#include "home/config.h"
#include "publish/allowlist.h"
#include "text/text.h"

#define ALLOWED_FILE        "allowed"
#define ALLOWED_COPY_SUFFIX ".copy"

/* The numbers are stored. */
enum allow_origin {
    ALLOW_FROM_FILE,     /* all that `credimus allow MEMBER_DIR FILE...` has read, as one entry */
    ALLOW_FROM_OWNER,    /* a fixed entry of `allow --add` */
    ALLOW_FROM_NAME,     /* a host name, with its last good answer */
    ALLOW_FROM_URL,      /* a provider's ranges, likewise */
    ALLOW_FROM_DECLARED, /* what a host calls its own */
    ALLOW_FROM_HOST,     /* an address from which a host's token has called */
    ALLOW_FROM_PARTNER,  /* an address at which another member's key has answered */
    ALLOW_ORIGINS,
};

/* Providers' ranges have their own, since they are large and names are renewed often. */
enum allow_book_kind {
    ALLOW_BOOK_FILES,
    ALLOW_BOOK_ENTRIES,
    ALLOW_BOOK_URLS,
    ALLOW_BOOK_DECLARED,
    ALLOW_BOOK_SEEN, /* only the member writes it, so it needs no lock */
    ALLOW_BOOKS,
};

enum {
    ALLOW_TEXT_BYTES_MAX = 2048,
    ALLOW_HOLDER_BYTES = 100,
    ALLOW_TROUBLE_BYTES = 240,
    /* Enough for the declarations of as many hosts as there can be tokens. */
    ALLOW_BOOK_ENTRIES_MAX = 40000,
};

/* Times are seconds since 1970, and 0 where there is none. */
struct allow_entry {
    enum allow_origin origin;
    char *text; /* as `allow --remove` takes it; UTF-8 without control characters, as the next two */
    char holder[ALLOW_HOLDER_BYTES];   /* the host's or partner's name; of a URL, what may be shown of it */
    char trouble[ALLOW_TROUBLE_BYTES]; /* why the last renewal failed, or why a declared address was refused */
    struct hash key; /* the hash of the host's token; of a partner, its number in the first two bytes */
    uint64_t since_s;
    uint64_t until_s;
    uint64_t answered_s; /* the last good answer; when an address or the host that has declared it was last seen */
    uint64_t tried_s;    /* of a declared entry: not 0 if it goes once its host stops declaring it */
    struct allowlist covers; /* settled */
    bool is_live;            /* not stored: it has not ended, nor has its host or partner */
};

/* Starts zeroed. */
struct allow_book {
    struct allow_entry *at;
    size_t count;
};

/* "file", "added", "name", "url", "declared", "host" or "partner". */
const char *allow_origin_name(enum allow_origin origin);
enum allow_book_kind allow_book_of(enum allow_origin origin);
const char *allow_book_name(enum allow_book_kind kind);

static inline bool allow_entry_has_ended(const struct allow_entry *entry, uint64_t now_s) {
    return entry->until_s != 0 && entry->until_s <= now_s;
}
/* What a host has declared ends so long after its last call. So does the address from which it was set up, after that. */
enum { ALLOW_DECLARED_LASTS_S = 30 * 86400 };
/* When it ends if nothing changes; UINT64_MAX: never. */
uint64_t allow_entry_ends_s(const struct allow_entry *entry);
/* The owner has removed it, and it only keeps its host from declaring it anew. */
static inline bool allow_entry_is_removed(const struct allow_entry *entry) {
    return entry->origin == ALLOW_FROM_DECLARED && entry->covers.networks.count == 0 && entry->trouble[0] == '\0';
}
/* The first byte of `key` in a fixed entry or a URL that came with the starter set of public lists. */
enum { ALLOW_KEY_WELL_KNOWN = 1 };
static inline bool allow_entry_is_well_known(const struct allow_entry *entry) {
    return entry->origin < ALLOW_FROM_DECLARED && entry->key.bytes[0] == ALLOW_KEY_WELL_KNOWN;
}
/* Its text, but not those parts of a URL that may be a key. */
const char *allow_entry_label(const struct allow_entry *entry);
/* Whether it is a name or a URL that should be asked again. */
bool allow_entry_is_due(const struct allow_entry *entry, uint64_t now_s);
/* Copies any text into `holder` or `trouble`, cut to size, and with a question mark for what is not printable ASCII. */
void allow_entry_set_words(char *field, size_t capacity, const char *text);

/* The new entry is valid until the book's next change. */
struct allow_entry *allow_book_add(struct allow_book *book, enum allow_origin origin, const char *text);
/* The first with that text, or NULL. */
struct allow_entry *allow_book_find(const struct allow_book *book, const char *text);
/* Removes the entries for which `goes` is true, and returns how many. */
size_t allow_book_drop(struct allow_book *book, bool (*goes)(const struct allow_entry *entry, const void *context),
                       const void *context);
void allow_book_drop_ended(struct allow_book *book, uint64_t now_s);
void allow_book_free(struct allow_book *book);

/* A whole file. Free the text. */
struct text allow_book_encode(enum allow_book_kind kind, const struct allow_book *book);
/* STATUS_BAD_FORMAT, STATUS_BAD_HASH, STATUS_TRUNCATED or STATUS_BAD_VALUE. */
enum status allow_book_decode(enum allow_book_kind kind, struct slice file, struct allow_book *ret_book) MUST_USE;

/* Reads the file, or else its copy; a book that never was is empty. It fails only if neither can be read. `ret_trouble` says what
 * is wrong with the file, and is empty if nothing is. With `mends`, a copy that differs from a good file is renewed. */
enum status allow_book_load(const char *directory, enum allow_book_kind kind, bool mends, struct allow_book *ret_book,
                            char ret_trouble[ALLOW_TROUBLE_BYTES]) MUST_USE;
/* As file_replace. */
enum status allow_book_save(const char *directory, enum allow_book_kind kind, const struct allow_book *book,
                            struct config_detail *ret_detail) MUST_USE;
/* Whoever changes a book holds this from before loading it. As token_file_lock. */
enum status allow_book_lock(const char *directory, bool waits, int *ret_lock,
                            struct config_detail *ret_detail) MUST_USE;

#endif

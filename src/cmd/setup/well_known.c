#include "cmd/setup/well_known.h"

#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "home/keys.h"
#include "home/owner.h"
#include "import/secrets.h"
#include "publish/allowlist_answer.h"
#include "text/scan.h"
#include "wire/field.h"

enum { WELL_KNOWN_BYTES_MAX = 65536, WELL_KNOWN_ENTRIES_MAX = 256 };
enum { WELL_KNOWN_WAIT_MS = 20000, WELL_KNOWN_LOOK_MS = 100 };

/* The file. */

/* Returns what is wrong, or NULL. */
static const char *well_known_take_line(struct slice line, struct allow_book *wanted) {
    char text[ALLOW_TEXT_BYTES_MAX + 1] = "";
    struct subject subject;
    struct slice word = scan_word(&line), rest = scan_trim(line), scheme = word;
    bool is_url = scan_prefix(&scheme, "https://") && scheme.bytes > 0;
    if (!field_text_valid(word, ALLOW_TEXT_BYTES_MAX) || (rest.bytes > 0 && !scan_begins(rest, "#")) ||
        !(is_url || subject_read(SUBJECT_ADDRESS, word, &subject) || subject_read(SUBJECT_NETWORK, word, &subject)))
        return "a line has one address, network or https:// URL";
    if (!is_url) word = subject_text(&subject);
    memcpy(text, word.data, word.bytes);
    if (allow_book_find(wanted, text) != NULL) return NULL;
    if (wanted->count == WELL_KNOWN_ENTRIES_MAX) return "there are too many entries";
    struct allow_entry *entry = allow_book_add(wanted, is_url ? ALLOW_FROM_URL : ALLOW_FROM_OWNER, text);
    entry->since_s = command_wall_us() / 1000000;
    entry->key.bytes[0] = ALLOW_KEY_WELL_KNOWN;
    if (is_url) {
        secrets_name_place(entry->text, text, sizeof text);
        allow_entry_set_words(entry->holder, sizeof entry->holder, text);
        return NULL;
    }
    const struct prefix network = prefix_of(subject.text);
    allowlist_keep_network(&entry->covers, network, ALLOW_ANY_KIND);
    allowlist_settle(&entry->covers);
    return allowlist_is_too_wide(&network) ? "this network would end most blocking" : NULL;
}

enum status well_known_parse(const char *name, struct slice text, struct allow_book *wanted,
                             struct config_detail *ret_detail) {
    for (unsigned number = 1; text.bytes > 0; number++) {
        struct slice line = scan_trim(scan_line(&text));
        const char *wrong = line.bytes == 0 || scan_begins(line, "#") ? NULL : well_known_take_line(line, wanted);
        if (wrong == NULL) continue;
        config_detail_set(ret_detail, "%s:%u: %s", name, number, wrong);
        return STATUS_BAD_FORMAT;
    }
    return STATUS_OK;
}

static enum status well_known_read(const char *path, struct allow_book *wanted, struct config_detail *ret_detail) {
    size_t bytes;
    char *text = malloc(WELL_KNOWN_BYTES_MAX);
    CHECK(text != NULL);
    enum status status = file_read_text(path, text, WELL_KNOWN_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) status = well_known_parse(path, slice_of(text, bytes), wanted, ret_detail);
    free(text);
    return status;
}

int well_known_check(const struct site *site, const char *path) {
    struct allow_book wanted = {0};
    struct config_detail detail;
    enum status status = well_known_read(path, &wanted, &detail);
    allow_book_free(&wanted);
    return site_check(site, status, &detail);
}

/* The member's books. */

static bool well_known_is_dropped(const struct allow_entry *entry, const void *wanted) {
    return allow_entry_is_well_known(entry) && allow_book_find(wanted, entry->text) == NULL;
}

/* An entry that is there stays as it is, with its last answer or as the owner's. Only one with an end is taken over. */
static enum status well_known_update(const char *directory, enum allow_book_kind kind, struct allow_book *wanted,
                                     struct config_detail *ret_detail) {
    char trouble[ALLOW_TROUBLE_BYTES] = "";
    struct allow_book book = {0};
    enum status status = allow_book_load(directory, kind, false, &book, trouble);
    config_detail_set(ret_detail, "%s, and there is no good copy; see `credimus allow --list`", trouble);
    TRY(status);
    size_t changes = allow_book_drop(&book, well_known_is_dropped, wanted);
    for (size_t i = 0; i < wanted->count; i++) {
        struct allow_entry *entry = &wanted->at[i], *place = allow_book_find(&book, entry->text);
        if (allow_book_of(entry->origin) != kind || (place != NULL && place->until_s == 0)) continue;
        if (place == NULL) {
            place = allow_book_add(&book, entry->origin, entry->text);
            const struct allow_entry blank = *place;
            *place = *entry;
            *entry = blank;
        }
        place->until_s = 0;
        place->key.bytes[0] = ALLOW_KEY_WELL_KNOWN;
        changes++;
    }
    if (changes > 0) status = allow_book_save(directory, kind, &book, ret_detail);
    allow_book_free(&book);
    return status;
}

static enum status well_known_update_all(const char *directory, struct allow_book *wanted,
                                         struct config_detail *ret_detail) {
    int lock;
    config_detail_set(ret_detail, "%s belongs to another user, and root may not change its user here", directory);
    if (!owner_act_for(directory)) return STATUS_NOT_ALLOWED;
    TRY(allow_book_lock(directory, true, &lock, ret_detail));
    enum status status = well_known_update(directory, ALLOW_BOOK_ENTRIES, wanted, ret_detail);
    if (status == STATUS_OK) status = well_known_update(directory, ALLOW_BOOK_URLS, wanted, ret_detail);
    (void)close(lock);
    return status;
}

int well_known_allow(const struct site *site, const struct own_member *member, const char *path) {
    struct allow_book wanted = {0};
    struct config_detail detail;
    size_t urls = 0;
    enum status status = path != NULL ? well_known_read(path, &wanted, &detail) : STATUS_OK;
    if (status == STATUS_OK) status = well_known_update_all(member->directory.text, &wanted, &detail);
    owner_act_as_root();
    for (size_t i = 0; i < wanted.count; i++) urls += wanted.at[i].origin == ALLOW_FROM_URL;
    if (status == STATUS_OK && path != NULL)
        site_note(site, "never blocked on your hosts: %zu well-known address%s, and the ranges at %zu URL%s\n",
                  wanted.count - urls, wanted.count - urls == 1 ? "" : "es", urls, urls == 1 ? "" : "s");
    if (status == STATUS_OK && path == NULL) (void)puts("took the well-known services off the allow list");
    allow_book_free(&wanted);
    return site_check(site, status, &detail);
}

/* Loads the providers' book, and returns whether the member has tried them all. */
static bool well_known_look(const struct own_member *member, struct allow_book *book) {
    char trouble[ALLOW_TROUBLE_BYTES];
    allow_book_free(book);
    bool is_read = owner_act_for(member->directory.text) &&
                   allow_book_load(member->directory.text, ALLOW_BOOK_URLS, false, book, trouble) == STATUS_OK;
    owner_act_as_root();
    for (size_t i = 0; is_read && i < book->count; i++)
        if (book->at[i].tried_s == 0) return false;
    return true;
}

void well_known_await(const struct own_member *member) {
    char why[ALLOW_TROUBLE_BYTES];
    struct allow_book book = {0};
    const uint64_t until_ms = client_now_ms() + WELL_KNOWN_WAIT_MS;
    while (!well_known_look(member, &book) && client_now_ms() < until_ms)
        (void)nanosleep(&(struct timespec){.tv_nsec = WELL_KNOWN_LOOK_MS * 1000000L}, NULL);
    for (size_t i = 0; i < book.count; i++) {
        const struct allow_entry *entry = &book.at[i];
        if (!allow_entry_is_well_known(entry) || entry->answered_s != 0) continue;
        (void)printf("the ranges at %s are not allowed yet, and the member goes on asking: ",
                     screen_cleaned(allow_entry_label(entry), why, sizeof why));
        (void)puts(entry->tried_s == 0 ? "no answer so far" : screen_cleaned(entry->trouble, why, sizeof why));
    }
    allow_book_free(&book);
}

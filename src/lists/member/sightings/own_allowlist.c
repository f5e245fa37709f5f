#include "sightings/own_allowlist.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/planted_bug.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "publish/allowlist_packed.h"
#include "publish/overrides_file.h"
#include "publish/sighting.h"
#include "sightings/own_memory.h"

/* Reading and writing can fail for a reason that passes, such as a lack of descriptors or of room. */
enum { OWN_ALLOWLIST_RETRY_S = 10 };

/* Books. */

/* What is in memory is at least as new as the copy. The member is the only writer of the addresses that it has seen, and soon
 * sees them again, so it mends that book itself. */
static void own_allowlist_read(struct own_allowlist *watch, const char *directory, enum allow_book_kind kind,
                               uint64_t now_s) {
    char path[CONFIG_RESOLVED_BYTES];
    struct own_allow_book *own = &watch->books[kind];
    struct allow_book book;
    struct stat about;
    if ((own->was_read && kind == ALLOW_BOOK_SEEN) ||
        config_path(directory, allow_book_name(kind), path, sizeof path) != STATUS_OK)
        return;
    if (stat(path, &about) != 0) about = (struct stat){0};
    bool retries = own->trouble[0] != '\0' && now_s >= watch->retry_s;
    if (own->was_read && file_is_unchanged(&about, &own->seen) && !retries) return;
    bool has_entries = own->was_read && !own->is_lost && own->book.count > 0;
    enum status status = allow_book_load(directory, kind, true, &book, own->trouble);
    own->is_lost = status != STATUS_OK && !has_entries;
    own->was_read = true;
    own->seen = about;
    if (kind == ALLOW_BOOK_SEEN && own->trouble[0] != '\0') watch->save_s = 1;
    if (status != STATUS_OK) return;
    if (PLANTED_BUG(DAMAGED_ALLOW_LIST_EMPTY) && own->trouble[0] != '\0') allow_book_free(&book);
    bool is_older = own->trouble[0] != '\0' && has_entries;
    allow_book_free(is_older ? &book : &own->book);
    if (is_older) return;
    own->book = book;
    own->is_touched = true;
}

static void own_allowlist_save_seen(struct own_allowlist *watch, const char *directory, uint64_t now_s) {
    struct own_allow_book *own = &watch->books[ALLOW_BOOK_SEEN];
    struct config_detail detail;
    bool is_saved = allow_book_save(directory, ALLOW_BOOK_SEEN, &own->book, &detail) == STATUS_OK;
    watch->save_s = is_saved ? 0 : now_s + OWN_ALLOWLIST_RETRY_S;
    own->is_lost = false;
    own->trouble[0] = '\0';
    if (!is_saved)
        (void)snprintf(own->trouble, sizeof own->trouble, "the file %s can't be written",
                       allow_book_name(ALLOW_BOOK_SEEN));
}

static bool own_allowlist_has_moved(const struct allow_book *seen, const struct allow_entry *entry) {
    for (const struct allow_entry *other = seen->at; other < seen->at + seen->count; other++)
        if (other != entry && hash_equal(&other->key, &entry->key) && other->until_s > other->answered_s &&
            other->answered_s >= entry->answered_s)
            return true;
    return false;
}

void own_allowlist_heed_removals(struct own_allowlist *watch, const char *directory) {
    char path[CONFIG_RESOLVED_BYTES];
    struct own_allow_book *own = &watch->books[ALLOW_BOOK_SEEN];
    struct override_set sets[OVERRIDE_ORIGINS] = {0};
    struct subject subject;
    struct stat about;
    if (config_path(directory, OWN_REMOVED_FILE, path, sizeof path) != STATUS_OK || stat(path, &about) != 0 ||
        file_is_unchanged(&about, &watch->removals))
        return;
    watch->removals = about;
    overrides_file_load(directory, OWN_REMOVED_FILE, sets);
    for (size_t i = 0; i < own->book.count; i++) {
        struct allow_entry *entry = &own->book.at[i];
        subject_of(slice_of_text(entry->text), &subject);
        const struct override *removal = override_set_find(&sets[OVERRIDE_REMOVED], &subject);
        if (entry->origin != ALLOW_FROM_HOST || removal == NULL || removal->time_s < entry->answered_s ||
            !own_allowlist_has_moved(&own->book, entry))
            continue;
        entry->until_s = entry->answered_s;
        own->is_touched = true;
    }
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&sets[i]);
}

/* The union. */

static void own_allowlist_judge(struct own_allowlist *watch, struct own_allow_book *own, uint64_t now_s) {
    for (size_t i = 0; i < own->book.count; i++) {
        struct allow_entry *entry = &own->book.at[i];
        bool is_live =
            !allow_entry_has_ended(entry, now_s) && !allow_entry_is_removed(entry) &&
            (entry->origin < ALLOW_FROM_DECLARED || watch->vouches == NULL || watch->vouches(watch->context, entry));
        own->is_touched |= is_live != entry->is_live;
        entry->is_live = is_live;
    }
}

/* True if it is another than before. */
static bool own_allowlist_renew_digest(const struct allowlist *list, struct hash *digest) {
    const struct hash before = *digest;
    size_t bytes;
    char *packed = allowlist_pack(list, &bytes);
    sha256_of(slice_of(packed, bytes), digest);
    free(packed);
    return !hash_equal(&before, digest);
}

static void own_allowlist_gather(const struct own_allow_book *own, struct allowlist *list) {
    for (size_t i = 0; i < own->book.count; i++)
        if (own->book.at[i].is_live) allowlist_keep_all(list, &own->book.at[i].covers);
}

/* Most renewals change only a time, and must not cost the sorting of all other books. */
static bool own_allowlist_has_news(struct own_allow_book *own) {
    struct allowlist list = {0};
    if (!own->is_touched) return false;
    own->is_touched = false;
    own_allowlist_gather(own, &list);
    bool has_news = own_allowlist_renew_digest(&list, &own->digest);
    allowlist_free(&list);
    return has_news;
}

static void own_allowlist_unite(struct own_allowlist *watch) {
    struct allowlist list = {0};
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++) own_allowlist_gather(&watch->books[kind], &list);
    allowlist_settle(&list);
    bool is_new = own_allowlist_renew_digest(&list, &watch->digest);
    allowlist_free(is_new ? &watch->list : &list);
    if (!is_new) return;
    watch->list = list;
    watch->is_empty = allowlist_count(&list) + list.url_networks.count == 0;
    watch->has_changed = true;
    watch->changes++;
}

static void own_allowlist_log(struct own_allowlist *watch) {
    char sentence[OWN_ALLOWLIST_SENTENCE_BYTES];
    struct hash hash = {0};
    if (own_allowlist_troubles(watch, sentence) > 0) sha256_of(slice_of_text(sentence), &hash);
    if (hash_equal(&hash, &watch->logged)) return;
    watch->logged = hash;
    if (sentence[0] != '\0')
        node_log(LOG_WARNING, "the allow list: %s", sentence);
    else
        node_log(LOG_INFO, "the allow list is in order again");
}

const struct allowlist *own_allowlist_look(struct own_allowlist *watch, const char *directory, uint64_t now_s) {
    bool has_news = watch->changes == 0, is_new_second = now_s != watch->judged_s;
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++) {
        struct own_allow_book *own = &watch->books[kind];
        if (directory != NULL) own_allowlist_read(watch, directory, (enum allow_book_kind)kind, now_s);
        if (directory != NULL && kind == ALLOW_BOOK_SEEN) own_allowlist_heed_removals(watch, directory);
        if (is_new_second || own->is_touched) own_allowlist_judge(watch, own, now_s);
        has_news |= own_allowlist_has_news(own);
    }
    if (has_news) own_allowlist_unite(watch);
    if (now_s >= watch->retry_s || now_s < watch->judged_s) watch->retry_s = now_s + OWN_ALLOWLIST_RETRY_S;
    if (directory != NULL && watch->save_s != 0 && now_s >= watch->save_s)
        own_allowlist_save_seen(watch, directory, now_s);
    if (directory != NULL && is_new_second) own_allowlist_log(watch);
    watch->judged_s = now_s;
    return &watch->list;
}

void own_allowlist_free(struct own_allowlist *watch) {
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++) allow_book_free(&watch->books[kind].book);
    allowlist_free(&watch->list);
}

/* Questions. */

const struct allow_entry *own_allowlist_find(const struct own_allowlist *watch, const struct subject *subject) {
    const struct allow_entry *inside = NULL;
    if (!sighting_is_allowed(&watch->list, subject)) return NULL;
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++)
        for (size_t i = 0; i < watch->books[kind].book.count; i++) {
            const struct allow_entry *entry = &watch->books[kind].book.at[i];
            if (!entry->is_live || !sighting_is_allowed(&entry->covers, subject)) continue;
            if (allowlist_covers(&entry->covers, subject)) return entry;
            if (inside == NULL) inside = entry;
        }
    return inside;
}

static bool own_allowlist_outlasts(const struct own_allowlist *watch, const struct allow_entry *ending) {
    struct subject subject;
    subject_of(slice_of_text(ending->text), &subject);
    for (const struct own_allow_book *own = watch->books; own < watch->books + ALLOW_BOOKS; own++)
        for (const struct allow_entry *entry = own->book.at; entry < own->book.at + own->book.count; entry++)
            if (entry->is_live && allow_entry_ends_s(entry) > watch->judged_s + OWN_ALLOWLIST_NOTICE_S &&
                allowlist_covers(&entry->covers, &subject))
                return true;
    return false;
}

const struct allow_entry *own_allowlist_ending(const struct own_allowlist *watch) {
    const struct allow_book *book = &watch->books[ALLOW_BOOK_DECLARED].book;
    for (size_t i = 0; i < book->count; i++) {
        const struct allow_entry *entry = &book->at[i];
        uint64_t ends_s = allow_entry_ends_s(entry);
        if (entry->is_live && entry->trouble[0] == '\0' && ends_s > watch->judged_s &&
            ends_s <= watch->judged_s + OWN_ALLOWLIST_NOTICE_S && !own_allowlist_outlasts(watch, entry))
            return entry;
    }
    return NULL;
}

static bool own_allowlist_is_troubled(const struct own_allowlist *watch, const struct allow_entry *entry) {
    struct subject subject;
    if (!entry->is_live || entry->trouble[0] == '\0') return false;
    if (entry->origin != ALLOW_FROM_DECLARED) return true;
    subject_of(slice_of_text(entry->text), &subject);
    return !allowlist_covers(&watch->list, &subject);
}

static void own_allowlist_tell(const struct allow_entry *entry, char ret_sentence[OWN_ALLOWLIST_SENTENCE_BYTES]) {
    if (entry->origin == ALLOW_FROM_DECLARED)
        (void)snprintf(ret_sentence, OWN_ALLOWLIST_SENTENCE_BYTES,
                       "the host %s has declared %.64s, which was refused: %s", entry->holder, entry->text,
                       entry->trouble);
    else
        (void)snprintf(ret_sentence, OWN_ALLOWLIST_SENTENCE_BYTES, "%.253s %s: %s", allow_entry_label(entry),
                       entry->answered_s != 0 ? "keeps its last good answer" : "has never answered", entry->trouble);
}

uint32_t own_allowlist_troubles(const struct own_allowlist *watch, char ret_first[OWN_ALLOWLIST_SENTENCE_BYTES]) {
    uint32_t count = 0;
    ret_first[0] = '\0';
    for (const struct own_allow_book *own = watch->books; own < watch->books + ALLOW_BOOKS; own++)
        if (own->trouble[0] != '\0' && count++ == 0)
            (void)snprintf(ret_first, OWN_ALLOWLIST_SENTENCE_BYTES, "%s; %s", own->trouble,
                           own->is_lost ? "there is no good copy, so its entries are not in force"
                                        : "its last good entries stay in force");
    for (const struct own_allow_book *own = watch->books; own < watch->books + ALLOW_BOOKS; own++)
        for (size_t i = 0; i < own->book.count; i++)
            if (own_allowlist_is_troubled(watch, &own->book.at[i]) && count++ == 0)
                own_allowlist_tell(&own->book.at[i], ret_first);
    return count;
}

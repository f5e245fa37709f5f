/* The members' announced addresses.
 *
 * Invariants: every notice in the book is signed for this group. Under one key, a member's serial only grows. */
#include "node/address_book.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/ed25519.h"
#include "home/keys.h"

_Static_assert((int)NOTICE_ADDRESS_BYTES == (int)CONFIG_ADDRESS_BYTES, "any configured address can be announced");

static bool address_book_is_current(const struct notice *notice, const struct roster *roster) {
    return notice->serial > 0 && notice->member < roster->members && roster_has(roster, notice->member) &&
           memcmp(notice->key, roster->keys[notice->member], KEY_BYTES) == 0;
}

/* The address breaks a tie, so that all end with the same notice. */
static bool address_book_is_newer(const struct notice *notice, const struct notice *held) {
    if (memcmp(notice->key, held->key, KEY_BYTES) != 0) return true;
    if (notice->serial != held->serial) return notice->serial > held->serial;
    return strcmp(notice->address, held->address) > 0;
}

static void address_book_enter(struct address_book *book, const struct notice *notice) {
    book->notices[notice->member] = *notice;
    (void)member_set_add(&book->news, notice->member);
}

static enum status address_book_consider(struct address_book *book, const struct hash *chain,
                                         const struct notice *notice, uint64_t now_ms) {
    uint64_t rested_ms = num_max_u64(book->rested_ms[notice->member], now_ms) + ADDRESS_BOOK_PAUSE_MS;
    bool is_hasty = rested_ms - now_ms > (uint64_t)ADDRESS_BOOK_BURST * ADDRESS_BOOK_PAUSE_MS;
    if (is_hasty || !address_book_is_newer(notice, &book->notices[notice->member])) return STATUS_OK;
    TRY(notice_verify(notice, chain));
    book->rested_ms[notice->member] = rested_ms;
    address_book_enter(book, notice);
    return STATUS_OK;
}

enum status address_book_take(struct address_book *book, const struct hash *chain, const struct roster *roster,
                              uint32_t from, struct slice message, uint64_t now_ms) {
    struct notices notices;
    struct notice notice;
    if (now_ms < book->muted_until_ms[from]) return STATUS_BUSY;
    enum status status = notices_open(message, &notices);
    while (status == STATUS_OK && (status = notices_next(&notices, &notice)) == STATUS_OK)
        if (address_book_is_current(&notice, roster)) status = address_book_consider(book, chain, &notice, now_ms);
    if (status == STATUS_NOT_FOUND) return STATUS_OK;
    book->muted_until_ms[from] = now_ms + ADDRESS_BOOK_PAUSE_MS;
    return status;
}

void address_book_sign(struct address_book *book, const struct node_config *config, uint64_t wall_us) {
    const struct notice *held = &book->notices[config->member];
    const char *address = config->peers[config->member];
    struct notice notice = {.member = config->member};
    if (notice_address_valid(slice_of_text(address)))
        (void)snprintf(notice.address, sizeof notice.address, "%s", address);
    bool is_own = memcmp(held->key, config->secret + SECRET_BYTES - KEY_BYTES, KEY_BYTES) == 0;
    if (is_own && strcmp(held->address, notice.address) == 0) return;
    uint64_t last = is_own ? num_min_u64(held->serial, UINT64_MAX - 1) : 0;
    notice.serial = num_max_u64(wall_us, last + 1);
    notice_sign(&notice, &config->chain, config->secret);
    address_book_enter(book, &notice);
}

void address_book_follow(struct address_book *book, const struct roster *roster, uint32_t self) {
    for (uint32_t m = 0; m < roster->members; m++) {
        if (m == self || roster_has(roster, m) || book->notices[m].serial == 0) continue;
        address_book_enter(book, &(struct notice){.member = m});
    }
}

/* Without a roster, those of any key. */
static bool address_book_is_chosen(const struct notice *notice, const struct roster *roster,
                                   const struct member_set *only) {
    if (notice->serial == 0 || (only != NULL && !member_set_has(only, notice->member))) return false;
    return roster == NULL || address_book_is_current(notice, roster);
}

uint32_t address_book_put(struct writer *writer, const struct address_book *book, const struct roster *roster,
                          const struct member_set *only) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) count += address_book_is_chosen(&book->notices[m], roster, only);
    notices_put(writer, count);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        if (address_book_is_chosen(&book->notices[m], roster, only)) notice_put(writer, &book->notices[m]);
    CHECK(!writer->overflowed);
    return count;
}

void address_book_apply(const struct address_book *book, const struct node_config *config,
                        struct transport *transport) {
    static const unsigned scopes[CONFIG_DIAL_COUNT] = {
        [CONFIG_DIAL_NEAR] = SCOPE_PUBLIC,
        [CONFIG_DIAL_PUBLIC] = SCOPE_PUBLIC,
        [CONFIG_DIAL_ANY] = SCOPE_PUBLIC | SCOPE_PRIVATE | SCOPE_LOOPBACK,
    };
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    bool is_near = config->dial_announced == CONFIG_DIAL_NEAR;
    unsigned named = 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        if (is_near && config_address_split(config->peers[m], host, &port) == STATUS_OK) named |= scope_of_host(host);
        bool is_dialled = config->dial_announced != CONFIG_DIAL_NONE &&
                          config_address_split(book->notices[m].address, host, &port) == STATUS_OK;
        transport_set_announced(transport, m, is_dialled ? host : "", is_dialled ? port : 0);
    }
    transport_set_scopes(transport, scopes[config->dial_announced] | named, is_near);
}

static enum status address_book_read(struct address_book *book, const struct hash *chain, struct slice message) {
    struct notices notices;
    struct notice notice;
    enum status status = notices_open(message, &notices);
    while (status == STATUS_OK && (status = notices_next(&notices, &notice)) == STATUS_OK)
        if (ed25519_key_check(notice.key) == STATUS_OK && notice_verify(&notice, chain) == STATUS_OK)
            book->notices[notice.member] = notice;
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status address_book_load(struct address_book *book, const struct node_config *config,
                              struct config_detail *ret_detail) {
    char path[CONFIG_RESOLVED_BYTES];
    size_t bytes;
    uint8_t *message = malloc(NOTICES_BYTES_MAX);
    CHECK(message != NULL);
    config_file_resolve(config, ADDRESSES_FILE, path);
    enum status status = file_read(path, false, message, NOTICES_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) {
        status = address_book_read(book, &config->chain, slice_of(message, bytes));
        if (status != STATUS_OK) config_detail_set(ret_detail, "%s is damaged: %s", path, status_text(status));
    }
    free(message);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status address_book_save(const struct address_book *book, const struct node_config *config,
                              struct config_detail *ret_detail) {
    char path[CONFIG_RESOLVED_BYTES];
    uint8_t *message = malloc(NOTICES_BYTES_MAX);
    CHECK(message != NULL);
    struct writer writer = writer_of(message, NOTICES_BYTES_MAX);
    (void)address_book_put(&writer, book, NULL, NULL);
    config_file_resolve(config, ADDRESSES_FILE, path);
    enum status status = file_replace(path, 0600, writer_slice(&writer), ret_detail);
    free(message);
    return status;
}

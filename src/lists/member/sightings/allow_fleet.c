#include "sightings/allow_fleet.h"

#include <stdlib.h>

#include "base/check.h"

enum { ALLOW_REFUSED_TEXT_BYTES = 256, ALLOW_SEEN_SAVED_EVERY_S = 3600 };

struct allow_holder allow_fleet_host(const struct api_token *token) {
    return (struct allow_holder){ALLOW_FROM_HOST, token->name, token->hash};
}

struct allow_holder allow_fleet_partner(uint32_t member, const char *name) {
    return (struct allow_holder){ALLOW_FROM_PARTNER, name, {{(uint8_t)(member >> 8), (uint8_t)member}}};
}

uint32_t allow_fleet_partner_number(const struct allow_entry *entry) {
    return (uint32_t)entry->key.bytes[0] << 8 | entry->key.bytes[1];
}

/* A token that only reports may be on a honeypot, and one that only reads the list may be a stranger's. */
bool allow_fleet_is_host(const struct api_token *token) {
    return token->role == ROLE_OWN || (token->role == ROLE_REPORT && token->has_list_too);
}

bool allow_fleet_has_token(const struct token_table *tokens, const struct allow_entry *entry, uint64_t now_s) {
    const struct api_token *token = token_find(tokens, &entry->key);
    return token != NULL && token_state_at(token, now_s * 1000000) == TOKEN_VALID;
}

static struct allow_entry *allow_fleet_add(struct allow_book *book, enum allow_origin origin,
                                           const struct allow_holder *holder, const char *text, uint64_t now_s) {
    struct allow_entry *entry = allow_book_add(book, origin, text);
    allow_entry_set_words(entry->holder, sizeof entry->holder, holder->name);
    entry->key = holder->key;
    entry->since_s = now_s;
    return entry;
}

static void allow_fleet_cover(struct allow_entry *entry) {
    allowlist_keep_network(&entry->covers, prefix_of(entry->text), ALLOW_KIND(SUBJECT_ADDRESS));
    allowlist_settle(&entry->covers);
}

/* Addresses that were seen. */

bool allow_fleet_see(struct own_allowlist *watch, struct filter *filter, const struct allow_holder *holder,
                     const char *address, uint64_t now_s) {
    struct own_allow_book *own = &watch->books[ALLOW_BOOK_SEEN];
    struct allow_entry *same = NULL, *idlest = NULL;
    struct subject subject;
    size_t count = 0;
    subject_of(slice_of_text(address), &subject);
    if (subject.kind != SUBJECT_ADDRESS) return false;
    const struct prefix prefix = prefix_of(subject.text);
    if (prefixes_cover(filter_networks(filter), &prefix) == PREFIX_WITHIN) return false;
    for (size_t i = 0; i < own->book.count; i++) {
        struct allow_entry *entry = &own->book.at[i];
        if (!hash_equal(&entry->key, &holder->key) || entry->origin != holder->origin) continue;
        if (strcmp(entry->text, subject.text) == 0) same = entry;
        if (idlest == NULL || entry->answered_s < idlest->answered_s) idlest = entry;
        count++;
    }
    bool is_news = same == NULL || allow_entry_has_ended(same, now_s);
    if (same == NULL && count >= ALLOW_SEEN_MAX) {
        if (now_s >= idlest->answered_s && now_s - idlest->answered_s < ALLOW_SEEN_IDLE_S) return false;
        idlest->until_s = now_s;
    }
    if (same == NULL) {
        allow_book_drop_ended(&own->book, now_s);
        if (own->book.count == ALLOW_BOOK_ENTRIES_MAX) return false;
        same = allow_fleet_add(&own->book, holder->origin, holder, subject.text, now_s);
        allow_fleet_cover(same);
    }
    allow_entry_set_words(same->holder, sizeof same->holder, holder->name);
    same->answered_s = now_s;
    same->until_s = now_s + ALLOW_SEEN_LASTS_S;
    own->is_touched |= is_news;
    if (is_news || watch->save_s == 0) watch->save_s = is_news ? now_s : now_s + ALLOW_SEEN_SAVED_EVERY_S;
    return is_news;
}

/* Declarations. */

/* The network is no wider than an entry may be. */
static uint64_t allow_fleet_area(const struct prefix *network) {
    unsigned unit_bits = network->is_v6 ? 64 : 32;
    return network->bits >= unit_bits ? 1 : UINT64_C(1) << (unit_bits - network->bits);
}

struct allow_declaration {
    struct allow_book *book;
    const struct allow_holder *host;
    const struct allow_wish *wish;
    uint64_t now_s;
    size_t first;
    struct prefixes others; /* what the other hosts have, settled */
    uint64_t area_of_all, area_of_host, taken;
};

/* Hosts often declare the same office, which counts once for them all. */
static uint64_t allow_fleet_gain(const struct allow_declaration *declaration, const struct prefix *network) {
    return prefixes_cover(&declaration->others, network) == PREFIX_WITHIN ? 0 : allow_fleet_area(network);
}

static void allow_fleet_count(struct allow_declaration *declaration, const struct allow_entry *entry) {
    declaration->taken++;
    if (entry->covers.networks.count == 0) return;
    declaration->area_of_host += allow_fleet_area(entry->covers.networks.at);
    declaration->area_of_all += allow_fleet_gain(declaration, entry->covers.networks.at);
}

/* NULL if it can be taken. */
static const char *allow_fleet_admit(const struct allow_declaration *declaration, const struct prefix *network) {
    if (network->bits + 8 < (network->is_v6 ? 64 : 32)) return "a host may declare a /24 or a /56 at the widest";
    uint64_t area = declaration->area_of_host + allow_fleet_area(network);
    if (declaration->taken >= ALLOW_DECLARED_MAX) return "a host may declare 32 entries";
    if (area > ALLOW_DECLARED_AREA_OF_HOST) return "a host may declare 1024 addresses";
    if (area > ALLOW_DECLARED_AREA_WITHOUT_LINE && !declaration->wish->has_line)
        return "without a line, a host may declare 512 addresses";
    if (declaration->area_of_all + allow_fleet_gain(declaration, network) > ALLOW_DECLARED_AREA_OF_ALL)
        return "all hosts together may declare 16384 addresses";
    return NULL;
}
_Static_assert(ALLOW_DECLARED_AREA_OF_ENTRY == 1 << 8, "an entry may be eight bits wider than the unit of area");

static bool allow_fleet_is_session(const struct allow_entry *entry) {
    return entry->until_s != 0 && entry->trouble[0] == '\0';
}

/* A session needs no entry beside a lasting one that is in force. */
static struct allow_entry *allow_fleet_find_declared(const struct allow_declaration *declaration, const char *text,
                                                     bool is_session) {
    for (size_t i = declaration->first; i < declaration->book->count; i++) {
        struct allow_entry *entry = &declaration->book->at[i];
        if (strcmp(entry->text, text) == 0 &&
            (is_session ? !allow_entry_is_removed(entry) : !allow_fleet_is_session(entry)))
            return entry;
    }
    return NULL;
}

static void allow_fleet_declare_one(struct allow_declaration *declaration, struct filter *filter, const char *text,
                                    bool is_session) {
    char shown[ALLOW_REFUSED_TEXT_BYTES];
    uint64_t now_s = declaration->now_s;
    struct subject subject;
    subject_of(slice_of_text(text), &subject);
    bool is_ip = subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK;
    const struct prefix network = is_ip ? prefix_of(subject.text) : (struct prefix){0};
    allow_entry_set_words(shown, sizeof shown, is_ip ? subject.text : text);
    if (is_ip && prefixes_cover(filter_networks(filter), &network) == PREFIX_WITHIN) return;
    struct allow_entry *entry = allow_fleet_find_declared(declaration, shown, is_session);
    if (entry != NULL && allow_fleet_is_session(entry)) entry->until_s = now_s + ALLOW_DECLARED_LASTS_S;
    if (entry != NULL) return;
    const char *why =
        is_ip ? allow_fleet_admit(declaration, &network) : "a host may declare only addresses and networks";
    entry = allow_fleet_add(declaration->book, ALLOW_FROM_DECLARED, declaration->host, shown, now_s);
    if (why != NULL) {
        allow_entry_set_words(entry->trouble, sizeof entry->trouble, why);
        entry->until_s = now_s + ALLOW_REFUSAL_LASTS_S;
        return;
    }
    entry->until_s = is_session ? now_s + ALLOW_DECLARED_LASTS_S : 0;
    entry->tried_s = is_session ? 0 : now_s;
    allow_fleet_cover(entry);
    allow_fleet_count(declaration, entry);
}

static bool allow_fleet_is_wished(const struct allow_wish *wish, const char *text) {
    struct subject subject;
    for (size_t i = 0; i < wish->count - wish->sessions; i++) {
        subject_of(slice_of_text(wish->texts[i]), &subject);
        if (strcmp(subject.text, text) == 0) return true;
    }
    return false;
}

static bool allow_fleet_goes(const struct allow_entry *entry, const void *context) {
    const struct allow_declaration *declaration = context;
    return hash_equal(&entry->key, &declaration->host->key) &&
           (entry->trouble[0] != '\0' ||
            (entry->tried_s != 0 && !allow_fleet_is_wished(declaration->wish, entry->text)));
}

/* Moves what stays of the host's to the end. A lasting entry of release 0.4 that the host declares again follows it from now on. */
static void allow_fleet_keep(struct allow_declaration *declaration) {
    struct allow_book *book = declaration->book;
    (void)allow_book_drop(book, allow_fleet_goes, declaration);
    declaration->first = book->count;
    for (size_t i = book->count; i-- > 0;) {
        struct allow_entry entry = book->at[i];
        if (!hash_equal(&entry.key, &declaration->host->key)) continue;
        if (entry.tried_s == 0 && entry.until_s == 0 && allow_fleet_is_wished(declaration->wish, entry.text))
            entry.tried_s = declaration->now_s;
        declaration->first--;
        memmove(&book->at[i], &book->at[i + 1], (declaration->first - i) * sizeof entry);
        book->at[declaration->first] = entry;
    }
}

size_t allow_fleet_declare(struct allow_book *book, struct filter *filter, const struct allow_holder *host,
                           const struct allow_wish *wish, uint64_t now_s) {
    struct allow_declaration declaration = {.book = book, .host = host, .wish = wish, .now_s = now_s};
    allow_book_drop_ended(book, now_s);
    allow_fleet_keep(&declaration);
    for (size_t i = 0; i < declaration.first; i++)
        if (book->at[i].covers.networks.count > 0)
            prefixes_add(&declaration.others, book->at[i].covers.networks.at[0]);
    prefixes_settle(&declaration.others);
    for (size_t i = 0; i < declaration.others.count; i++)
        declaration.area_of_all += allow_fleet_area(&declaration.others.at[i]);
    for (size_t i = declaration.first; i < book->count; i++) allow_fleet_count(&declaration, &book->at[i]);
    for (size_t i = 0; i < wish->count; i++)
        allow_fleet_declare_one(&declaration, filter, wish->texts[i], i >= wish->count - wish->sessions);
    free(declaration.others.at);
    return declaration.first;
}

void allow_fleet_trim_refusals(struct allow_book *book, size_t first, uint64_t now_s) {
    for (size_t i = first, refusals = 0; i < book->count; i++)
        if (book->at[i].trouble[0] != '\0' && ++refusals > ALLOW_REFUSALS_KEPT) book->at[i].until_s = now_s;
    allow_book_drop_ended(book, now_s);
}

_Static_assert(TOKENS_MAX *(ALLOW_DECLARED_MAX + ALLOW_REFUSALS_KEPT) <= ALLOW_BOOK_ENTRIES_MAX,
               "every host's declaration fits into the book");

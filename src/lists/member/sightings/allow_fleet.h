/* One ban must not cut a host off from its member, or halt the group. So hosts and partners are on the allow list by themselves.
 * But a host may be broken into and a partner may lie, and what they get allowed is no longer blocked anywhere. This adds their
 * addresses within bounds. Private and reserved addresses, which no list blocks, are left out. */
#ifndef SIGHTINGS_ALLOW_FLEET_H
#define SIGHTINGS_ALLOW_FLEET_H

#include "home/tokens.h"
#include "publish/filter.h"
#include "sightings/own_allowlist.h"

enum {
    /* Two families, and a move. */
    ALLOW_SEEN_MAX = 4,
    /* An address makes room for another only after so long without a call, since each change costs work on all hosts. */
    ALLOW_SEEN_IDLE_S = 3600,
    ALLOW_SEEN_LASTS_S = 14 * 86400,

    /* Area is counted in IPv4 addresses and in /64s. One entry is a /24 or a /56 at most. */
    ALLOW_DECLARED_MAX = 32,
    ALLOW_DECLARED_AREA_OF_ENTRY = 256,
    ALLOW_DECLARED_AREA_OF_HOST = 1024,
    ALLOW_DECLARED_AREA_WITHOUT_LINE = 512,
    ALLOW_DECLARED_AREA_OF_ALL = 16384,
    /* So many refusals of a host are kept, for so long. */
    ALLOW_REFUSALS_KEPT = 4,
    ALLOW_REFUSAL_LASTS_S = 7 * 86400,
};

/* A host or a partner. */
struct allow_holder {
    enum allow_origin origin; /* ALLOW_FROM_HOST or ALLOW_FROM_PARTNER */
    const char *name;
    struct hash key;
};

struct allow_holder allow_fleet_host(const struct api_token *token);
struct allow_holder allow_fleet_partner(uint32_t member, const char *name);
uint32_t allow_fleet_partner_number(const struct allow_entry *entry);
/* Whether the token is a host's: one that may read the own list, or both report and read. */
bool allow_fleet_is_host(const struct api_token *token);
/* Whether the token of a host's entry is still valid. */
bool allow_fleet_has_token(const struct token_table *tokens, const struct allow_entry *entry, uint64_t now_s);

/* The holder has proved itself at this address. True if that is news, for which the list wants a look. It has had one before. */
bool allow_fleet_see(struct own_allowlist *watch, struct filter *filter, const struct allow_holder *holder,
                     const char *address, uint64_t now_s);

struct allow_wish {
    const char *const *texts;
    size_t count;
    size_t sessions; /* so many of the last texts are addresses from which set-up has run */
    bool has_line;
};

/* Replaces what the host has declared in the book, whose other hosts are all live. Each text becomes an entry, with a trouble if
 * it is refused, unless it is private or repeated. Earlier sessions and stored entries of release 0.4 stay, and what
 * the owner has removed stays removed. Returns the place of the host's first entry; the others follow. */
size_t allow_fleet_declare(struct allow_book *book, struct filter *filter, const struct allow_holder *host,
                           const struct allow_wish *wish, uint64_t now_s);
/* Drops all but the first few refusals from that place on, before the book is saved. */
void allow_fleet_trim_refusals(struct allow_book *book, size_t first, uint64_t now_s);

#endif

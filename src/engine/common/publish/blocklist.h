/* Turns the entries of a topic's list into a file for a firewall, resolver or IDS (credimus-export(1)).
 *
 * Invariants: the file depends on the set of entries, not on their order. Every entry for the first hypothesis is
 * counted under exactly one fate. A subject is written only in its canonical spelling, and only to a format in which no
 * character of its kind is syntax. A file never blocks more than the list does. */
#ifndef PUBLISH_BLOCKLIST_H
#define PUBLISH_BLOCKLIST_H

#include <stdio.h>

#include "publish/filter.h"
#include "text/pages.h"
#include "wire/topic.h"

enum blocklist_format {
    BLOCKLIST_LIST,
    BLOCKLIST_HOSTS,
    BLOCKLIST_NFT,
    BLOCKLIST_RPZ,
    BLOCKLIST_SURICATA,
    BLOCKLIST_DNSMASQ,
    BLOCKLIST_UNBOUND,
    BLOCKLIST_ADBLOCK,
    BLOCKLIST_IPSET,
    BLOCKLIST_RBLDNSD,
    BLOCKLIST_FORMATS
};
#define BLOCKLIST_FORMAT_NAMES                                                                                       \
    "list", "hosts", "nft", "rpz", "suricata", "dnsmasq", "unbound", "adblock", "ipset", "rbldnsd"
extern const char *const blocklist_format_names[BLOCKLIST_FORMATS + 1];

/* Types of subjects, as bits of a set. */
enum {
    BLOCKLIST_IPV4 = 1,
    BLOCKLIST_IPV6 = 2,
    BLOCKLIST_DOMAIN = 4,
    BLOCKLIST_URL = 8,
    BLOCKLIST_EMAIL = 16,
    BLOCKLIST_MD5 = 32,
    BLOCKLIST_SHA1 = 64,
    BLOCKLIST_SHA256 = 128,
    BLOCKLIST_SHA512 = 256,
    BLOCKLIST_TEXT = 512,
    BLOCKLIST_IP = BLOCKLIST_IPV4 | BLOCKLIST_IPV6,
    BLOCKLIST_HASH = BLOCKLIST_MD5 | BLOCKLIST_SHA1 | BLOCKLIST_SHA256 | BLOCKLIST_SHA512,
};
/* Ends with NULL. */
extern const char *const blocklist_type_names[];

/* The first 16 hex digits of the chain, and a NUL. */
enum { BLOCKLIST_GROUP_BYTES = 17 };

struct blocklist_choice {
    enum blocklist_format format;
    uint32_t types; /* 0: the format's usual ones */
    uint32_t min_support;
    bool takes_disputed;
    bool has_covers;                   /* the nearest entry decides (record_topic_has_covers) */
    uint32_t witnesses;                /* that the topic wants; 0: unknown */
    uint32_t best;                     /* only so many rows, those of the highest ranks; 0: all */
    char group[BLOCKLIST_GROUP_BYTES]; /* empty: the list is no group's */
};

/* Sets what depends on the topic. It may follow blocklist_begin, but must precede the first entry. */
static inline void blocklist_choose_topic(struct blocklist_choice *choice, const struct record_topic *topic) {
    choice->has_covers = record_topic_has_covers(topic);
    choice->witnesses = topic->witnesses;
}

/* The first line of a file then names the group, so that its members can tell an echo (formats/echo.h). It does so only for a
 * topic with witnesses, so that groups before rules 6 keep their files as they were. */
static inline void blocklist_choose_group(struct blocklist_choice *choice, const struct hash *chain) {
    bytes_to_hex(chain->bytes, BLOCKLIST_GROUP_BYTES / 2, choice->group);
}

/* Each is false for an unknown name. */
bool blocklist_choose_format(struct blocklist_choice *choice, const char *name);
bool blocklist_choose_type(struct blocklist_choice *choice, const char *name);
/* The types that will be written; none if the format can't hold the chosen one. */
uint32_t blocklist_types(const struct blocklist_choice *choice);

enum blocklist_fate {
    BLOCKLIST_LISTED,
    BLOCKLIST_DISPUTED,
    BLOCKLIST_WEAK,
    BLOCKLIST_OTHER_TYPE,
    BLOCKLIST_UNFIT,
    BLOCKLIST_RESERVED,
    BLOCKLIST_HUGE,
    BLOCKLIST_SUFFIX,
    BLOCKLIST_ALLOWED,
    BLOCKLIST_FATES,
};

/* Of two sayings about the same thing, the later one here wins. */
enum blocklist_saying { BLOCKLIST_INHERITS, BLOCKLIST_BLOCKS, BLOCKLIST_FREES };

/* In a settled list no row inherits, and only names free anything. */
struct blocklist_row {
    const char *text;
    uint32_t rank;
    uint32_t type;
    uint8_t itself; /* enum blocklist_saying */
    uint8_t below;
    /* How often the names above it turn from free to blocked or back. Without this row, it is blocked if that is odd. */
    uint8_t turns;
};

struct blocklist {
    struct blocklist_choice choice;
    const struct allowlist *allowed;
    struct filter filter;
    struct blocklist_row *rows;
    size_t rows_count;
    struct text_pages texts; /* of the rows */
    /* Listed networks, and what the list frees of them. They become rows when all entries are known. */
    struct blocklist_network {
        struct prefix prefix;
        uint32_t rank;
    } * networks;
    size_t networks_count;
    struct prefixes holes;
    bool is_settled;
    uint32_t weakest; /* the fewest witnesses of a listed entry, or of the topic */
    /* Complete once the list is settled. */
    uint64_t counts[BLOCKLIST_FATES];
    uint64_t cut;      /* networks that are listed without a part */
    uint64_t narrowed; /* names for which the format blocks less than the list does */
    uint64_t spare;    /* rows beyond the best */
};

/* `allowed` is settled and borrowed, or NULL. */
void blocklist_begin(struct blocklist *list, const struct blocklist_choice *choice, const struct allowlist *allowed);
/* Copies what it keeps. With covers it needs every entry, also those that list nothing. */
void blocklist_add_ranked(struct blocklist *list, const struct list_entry *entry, uint32_t rank);
static inline void blocklist_add(struct blocklist *list, const struct list_entry *entry) {
    blocklist_add_ranked(list, entry, 0);
}
/* What an entry says about its addresses, for a caller that does the nesting itself; the list keeps nothing. False if no
 * entry for this subject can say anything: it is no address or network, or is left out. */
bool blocklist_judge_addresses(struct blocklist *list, const struct list_entry *entry, struct prefix *ret_prefix,
                               enum blocklist_saying *ret_saying);
/* After the last entry: makes the rows distinct, sorted by text, and what the format needs. blocklist_text calls it. */
void blocklist_settle(struct blocklist *list);
/* How many liars can have added nothing. False if the choice has no witnesses. */
bool blocklist_withstands(const struct blocklist *list, uint32_t *ret_liars);
/* Accepts a zeroed list. */
void blocklist_free(struct blocklist *list);

struct blocklist_label {
    struct slice topic; /* a valid name */
    enum marking marking;
    uint32_t serial; /* of a zone */
};
/* What precedes the serial in a zone. */
#define BLOCKLIST_SOA "@ SOA localhost. hostmaster.localhost. "

/* The whole file; the caller frees it. */
char *blocklist_text(struct blocklist *list, const struct blocklist_label *label, size_t *ret_bytes);
/* "TLP:GREEN". */
const char *blocklist_marking(enum marking marking);

#endif

/* Addresses and networks as numbers, and sets of them. Two prefixes are either disjoint, or one contains the other. */
#ifndef SUBJECT_PREFIX_H
#define SUBJECT_PREFIX_H

#include "base/bytes.h"

enum { PREFIX_TEXT_BYTES = 52 };

struct prefix {
    bool is_v6;
    uint8_t bytes[16]; /* zero after `bits` */
    uint8_t bits;
};

/* `text` is the canonical spelling of an address or a network (subject/host.h). */
struct prefix prefix_of(const char *text);
void prefix_text(const struct prefix *prefix, char ret_text[PREFIX_TEXT_BYTES]);
bool prefix_is_address(const struct prefix *prefix);
/* The /64 of an address of IPv6, which is what a ban drops; anything else as it is. */
struct prefix prefix_subnet(struct prefix address);
/* The lower or upper half of a network. */
struct prefix prefix_half(const struct prefix *prefix, bool is_upper);
bool prefix_contains(const struct prefix *outer, const struct prefix *inner);
/* For qsort. A network comes right before all that it contains. */
int prefix_compare(const void *left, const void *right);

struct prefixes {
    struct prefix *at; /* the owner frees it */
    size_t count;
};

void prefixes_add(struct prefixes *set, struct prefix prefix);
/* Sorts by number, IPv4 first, and drops each prefix that another one contains. */
void prefixes_settle(struct prefixes *set);
/* The place of the first member of a sorted set that comes after the prefix. */
size_t prefixes_after(const struct prefixes *set, const struct prefix *prefix);

enum prefix_cover { PREFIX_OUTSIDE, PREFIX_AROUND, PREFIX_WITHIN };
/* Whether the prefix lies within a member of a settled set, or around some. */
enum prefix_cover prefixes_cover(const struct prefixes *set, const struct prefix *prefix);

#endif

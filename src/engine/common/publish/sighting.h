/* A host that sees an attacker says so in one line, a **sighting**: the subject and, after tabs, when it was seen and by which
 * jail (docs/use/report.md). Hosts are many and badly guarded, so what they say is judged before it becomes a member's word.
 * `credimus report` judges by the same code first, so that a stray line of a log never leaves its host. */
#ifndef PUBLISH_SIGHTING_H
#define PUBLISH_SIGHTING_H

#include "home/machine_clock.h"
#include "publish/filter.h"
#include "text/text.h"

enum {
    /* Of one request, which a member judges in one turn. */
    SIGHTINGS_LINES_MAX = 10000,
    SIGHTINGS_BYTES_MAX = 1 << 20,
    SIGHTING_LINE_BYTES_MAX = 4096,
    SIGHTING_FOR_DEFAULT_S = 14 * 86400,
    /* One subscriber has a /64 at least, and a site a /48. */
    SIGHTING_IPV6_BITS_DEFAULT = 64,
    SIGHTING_IPV6_BITS_MIN = 48,
    SIGHTING_JAIL_BYTES_MAX = 64,
    /* The ladder of `--for auto`. A typing error costs an hour, and whoever comes back twice gets the usual length. */
    SIGHTING_STEPS = 3,
    SIGHTING_STEP_FIRST_S = 3600,
    SIGHTING_STEP_SECOND_S = 86400,
    /* After the end of a step, a subject's next ban is one step higher for so long. */
    SIGHTING_STEP_KEPT_S = 14 * 86400,
    /* Of one request to lift bans. */
    UNBANS_LINES_MAX = 2000,
};

enum sighting_fate {
    SIGHTING_TAKEN,
    SIGHTING_UNREADABLE,
    SIGHTING_RESERVED,
    SIGHTING_HUGE,
    SIGHTING_SUFFIX,
    SIGHTING_ALLOWED,
    SIGHTING_OLD,
    /* Only a member can tell the rest. */
    SIGHTING_NO_ROOM,
    SIGHTING_LIFTED,
    SIGHTING_KIND,
    SIGHTING_AREA,
    SIGHTING_TOO_OFTEN, /* of an unban */
    SIGHTING_FATES,
};
/* For JSON, and for people. */
const char *sighting_fate_name(enum sighting_fate fate);
const char *sighting_fate_words(enum sighting_fate fate);
/* Whether a subject is in 2001:db8:f000::/36, from which `setup host` draws its test bans. No figure counts those. */
bool sighting_is_test(struct slice subject);

struct sighting_terms {
    uint64_t now_us;
    uint64_t for_s;
    uint8_t ipv6_bits; /* an address is widened to this */
    struct filter *filter;
    const struct allowlist *allowed; /* settled; may be NULL */
    bool has_jails;                  /* a line may have a third column */
    int64_t ahead_us;                /* how far the clock that has dated the lines is ahead of `now_us` */
};

struct sighting {
    struct subject subject;
    uint64_t seen_us;      /* never after `now_us` */
    struct slice jail;     /* borrowed from the line; empty: none */
    struct prefix address; /* the IPv6 address that was widened to the subject; no bits: none was */
};

/* Takes the next line that is neither blank nor a comment. `number` counts all lines. False after the last. */
bool sighting_next_line(struct slice *rest, uint64_t *number, struct slice *ret_line);
/* The time is in RFC 3339 or in seconds since 1970, and is now if the line has none. */
enum sighting_fate sighting_judge(const struct sighting_terms *terms, struct slice line,
                                  struct sighting *ret_sighting);
/* A host's clock may be set while a line waits in the spool. So each line there ends with a **stamp**, which says how the clock
 * stood against the machine's uptime. This puts one, and ends the line. */
void sighting_put_stamp(struct clock_reading now, struct text *text);
/* Puts spooled lines without their stamps. Those of the present boot get the dates that the present clock would have given them. */
void sighting_restate(struct slice lines, struct clock_reading now, struct text *text);
/* Whether any of the spooled lines may be younger than that, by what the uptime shows. */
bool sighting_may_be_younger(struct slice lines, struct clock_reading now, uint64_t age_s);
/* Makes an IPv6 address or network that is narrower than so many bits that wide. False if the subject stays as it is. */
bool sighting_widen_to(struct subject *subject, uint8_t bits);
/* A single address, or at most the /64 of one subscriber. */
bool sighting_is_address(const struct subject *subject);
/* The **area** of a subject is 2 to this power. An IPv4 address counts as one, and so does an IPv6 site, a /48, or any part of
 * it. Whatever is no network counts as one too. */
uint8_t sighting_area_bits(struct slice subject);
/* Whether blocking the subject would block anything on the allow list. */
bool sighting_is_allowed(const struct allowlist *allowed, const struct subject *subject);

#endif

#include "publish/sighting.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/num.h"
#include "base/planted_bug.h"
#include "codec/rfc3339.h"
#include "text/scan.h"
#include "wire/field.h"
#include "wire/line.h"

#define SIGHTING_STAMP "\t# "
/* A request may take so long to arrive. Clocks that are closer agree, which keeps the order of bans and unbans exact. */
#define SIGHTING_TRANSIT_US INT64_C(15000000)
/* Two clocks are never read at quite the same moment. */
#define SIGHTING_SET_US INT64_C(1000000)
/* A clock that is wrong after a boot is taken to be right a day later. */
enum { SIGHTING_CLOCK_SET_WITHIN_S = 86400 };

static const struct {
    const char *name, *words;
} sighting_fates[SIGHTING_FATES] = {
    [SIGHTING_TAKEN] = {"taken", "taken"},
    [SIGHTING_UNREADABLE] = {"unreadable", "not an address, network, domain, URL or hash, or a bad time"},
    [SIGHTING_RESERVED] = {"reserved", "private, loopback, link-local or multicast"},
    [SIGHTING_HUGE] = {"huge", "too wide a network"},
    [SIGHTING_SUFFIX] = {"public_suffix", "on the Public Suffix List"},
    [SIGHTING_ALLOWED] = {"allowed", "on the member's allow list"},
    [SIGHTING_OLD] = {"too_old", "seen longer ago than its report would last"},
    [SIGHTING_NO_ROOM] = {"no_room", "beyond the live reports that the member keeps for this token"},
    [SIGHTING_LIFTED] = {"lifted", "seen before its ban was lifted"},
    [SIGHTING_KIND] = {"not_an_address", "not a single address or /64, which is all that this token may report"},
    [SIGHTING_AREA] = {"area", "beyond the number of addresses that this token may have banned at once"},
    [SIGHTING_TOO_OFTEN] = {"too_often", "beyond the rate at which this token may lift bans"},
};

const char *sighting_fate_name(enum sighting_fate fate) { return sighting_fates[fate].name; }
const char *sighting_fate_words(enum sighting_fate fate) { return sighting_fates[fate].words; }

/* Blanks are kept, since a line that begins with a tab has no subject. */
bool sighting_next_line(struct slice *rest, uint64_t *number, struct slice *ret_line) {
    while (rest->bytes > 0) {
        const uint8_t *end = memchr(rest->data, '\n', rest->bytes);
        struct slice line = slice_of(rest->data, end != NULL ? (size_t)(end - rest->data) : rest->bytes);
        size_t taken = line.bytes + (end != NULL);
        *rest = slice_of(rest->data + taken, rest->bytes - taken);
        ++*number;
        (void)scan_suffix(&line, "\r");
        if (scan_trim(line).bytes == 0 || scan_begins(scan_trim(line), "#")) continue;
        *ret_line = line;
        return true;
    }
    return false;
}

/* Times. */

static bool sighting_read_date(struct slice text, uint64_t *ret_date_us) {
    uint64_t time;
    struct slice fraction = text, whole = scan_until(&fraction, ".");
    if (line_decimal(whole, &time) == STATUS_OK && (whole.bytes == text.bytes || scan_only(fraction, SCAN_DIGITS))) {
        /* Loggers also count thousandths, millionths or billionths. In seconds, 13 digits are 30,000 years. */
        for (size_t digits = whole.bytes; digits >= 13; digits -= 3) time /= 1000;
        time *= 1000000;
    } else if (rfc3339_read(text, &time) != STATUS_OK) {
        return false;
    }
    *ret_date_us = num_min_u64(time, MACHINE_CLOCK_MAX_US);
    return true;
}

/* Only a line's age by its host's clock counts. But that clock may have jumped since it dated the line, over a reboot. So if the age
 * is impossible or too great, and the date is in the member's past, the date counts. */
static bool sighting_take_time(const struct sighting_terms *terms, struct slice text, uint64_t *ret_seen_us) {
    uint64_t date_us = terms->now_us;
    if (text.bytes > 0 && !sighting_read_date(text, &date_us)) return false;
    int64_t age_us = (int64_t)terms->now_us + terms->ahead_us - (int64_t)date_us;
    bool is_live = age_us >= 0 && (uint64_t)age_us / 1000000 < terms->for_s;
    bool goes_by_age = text.bytes > 0 && llabs(terms->ahead_us) > SIGHTING_TRANSIT_US && age_us >= 0 &&
                       (is_live || date_us > terms->now_us) && !PLANTED_BUG(DATES_TAKEN_FOR_AGES);
    *ret_seen_us = goes_by_age ? terms->now_us - num_min_u64((uint64_t)age_us, terms->now_us)
                               : num_min_u64(date_us, terms->now_us);
    return true;
}

void sighting_put_stamp(struct clock_reading now, struct text *text) {
    int64_t booted_us = machine_clock_booted_us(now);
    text_format(text, SIGHTING_STAMP "%" PRId64 " %" PRIu64 "\n", booted_us > 0 ? booted_us : 0, now.boot);
}

/* Cuts the stamp off the line. Its `wall_us` is when the machine was booted. Zeros if there is none. */
static struct clock_reading sighting_take_stamp(struct slice *line) {
    struct clock_reading stamp = {0};
    const uint8_t *tab = line->bytes > 0 ? memrchr(line->data, '\t', line->bytes) : NULL;
    if (tab == NULL) return stamp;
    struct slice text = slice_of(tab, line->bytes - (size_t)(tab - line->data));
    if (scan_prefix(&text, SIGHTING_STAMP) && machine_clock_parse(text, &stamp))
        line->bytes = (size_t)(tab - line->data);
    return stamp;
}

/* The date of a line of this boot by the present clock, and what follows it. False for any other line. */
static bool sighting_redate(struct slice line, struct clock_reading stamp, struct clock_reading now,
                            uint64_t *ret_date_us, struct slice *ret_jail) {
    uint64_t date_us;
    (void)scan_until(&line, "\t");
    if (stamp.boot == 0 || stamp.boot != now.boot || !sighting_read_date(scan_until(&line, "\t"), &date_us))
        return false;
    int64_t moved_us = (int64_t)date_us + machine_clock_booted_us(now) - (int64_t)stamp.wall_us;
    *ret_date_us = num_min_u64(moved_us > 0 ? (uint64_t)moved_us : 0, now.wall_us);
    *ret_jail = line;
    return true;
}

void sighting_restate(struct slice lines, struct clock_reading now, struct text *text) {
    while (lines.bytes > 0) {
        char date[RFC3339_BYTES];
        uint64_t date_us;
        struct slice line = scan_until(&lines, "\n"), jail;
        const struct clock_reading stamp = sighting_take_stamp(&line);
        bool was_set = llabs(machine_clock_booted_us(now) - (int64_t)stamp.wall_us) > SIGHTING_SET_US;
        if (was_set && sighting_redate(line, stamp, now, &date_us, &jail) && !PLANTED_BUG(SPOOL_NOT_RESTATED)) {
            text_put(text, line.data, scan_before(line, "\t").bytes);
            text_format(text, "\t%s%s", rfc3339_put(date_us, RFC3339_MILLIS, date), jail.bytes > 0 ? "\t" : "");
            line = jail;
        }
        text_put(text, line.data, line.bytes);
        text_put_text(text, "\n");
    }
}

bool sighting_may_be_younger(struct slice lines, struct clock_reading now, uint64_t age_s) {
    while (lines.bytes > 0) {
        uint64_t date_us;
        struct slice line = scan_until(&lines, "\n"), jail;
        const struct clock_reading stamp = sighting_take_stamp(&line);
        if (sighting_redate(line, stamp, now, &date_us, &jail)
                ? (now.wall_us - date_us) / 1000000 < age_s
                : now.uptime_us / 1000000 < num_min_u64(age_s, SIGHTING_CLOCK_SET_WITHIN_S))
            return true;
    }
    return false;
}

/* Subjects. */

static bool sighting_is_ip(const struct subject *subject) {
    return subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK;
}

bool sighting_is_allowed(const struct allowlist *allowed, const struct subject *subject) {
    if (allowed == NULL) return false;
    if (allowlist_covers(allowed, subject)) return true;
    if (subject->kind != SUBJECT_NETWORK) return false;
    struct prefix network = prefix_of(subject->text);
    return prefixes_cover(&allowed->networks, &network) != PREFIX_OUTSIDE;
}

bool sighting_widen_to(struct subject *subject, uint8_t bits) {
    char text[PREFIX_TEXT_BYTES];
    if (!sighting_is_ip(subject)) return false;
    struct prefix prefix = prefix_of(subject->text);
    if (!prefix.is_v6 || bits >= prefix.bits) return false;
    for (unsigned bit = bits; bit < prefix.bits; bit++) prefix.bytes[bit / 8] &= (uint8_t) ~(0x80U >> bit % 8);
    prefix.bits = bits;
    prefix_text(&prefix, text);
    subject_of(slice_of_text(text), subject);
    return true;
}

bool sighting_is_address(const struct subject *subject) {
    return subject->kind == SUBJECT_ADDRESS ||
           (subject->kind == SUBJECT_NETWORK && prefix_of(subject->text).bits >= SIGHTING_IPV6_BITS_DEFAULT);
}

uint8_t sighting_area_bits(struct slice text) {
    struct subject subject;
    if (memchr(text.data, '/', text.bytes) == NULL) return 0;
    subject_of(text, &subject);
    if (subject.kind != SUBJECT_NETWORK) return 0;
    const struct prefix prefix = prefix_of(subject.text);
    uint8_t unit = prefix.is_v6 ? SIGHTING_IPV6_BITS_MIN : 32;
    return prefix.bits < unit ? (uint8_t)(unit - prefix.bits) : 0;
}

/* An address stays as it is if one of its neighbours is allowed. */
static void sighting_widen(const struct sighting_terms *terms, struct sighting *sighting) {
    struct subject *subject = &sighting->subject;
    sighting->address = (struct prefix){0};
    if (subject->kind != SUBJECT_ADDRESS || strchr(subject->text, ':') == NULL) return;
    struct subject wide = *subject;
    if (!sighting_widen_to(&wide, terms->ipv6_bits) || sighting_is_allowed(terms->allowed, &wide)) return;
    sighting->address = prefix_of(subject->text);
    *subject = wide;
}

/* A remark begins after a blank, since a URL may contain its mark. */
static struct slice sighting_without_remark(struct slice line) {
    for (size_t at = 1; at < line.bytes; at++)
        if (line.data[at] == '#' && (line.data[at - 1] == ' ' || line.data[at - 1] == '\t'))
            return slice_of(line.data, at);
    return line;
}

/* A server logs an IPv6 address with the interface by which it came, as in "2001:db8::1%eth0". */
static struct slice sighting_without_zone(struct slice text) {
    struct slice zone = text, address = scan_until(&zone, "%");
    bool is_address = scan_only(address, SCAN_DIGITS ".") ||
                      (scan_has(address, ":") && scan_only(address, SCAN_DIGITS "abcdefABCDEF:."));
    return is_address && zone.bytes > 0 && !scan_has(zone, "/") && !scan_has(zone, " ") ? address : text;
}

enum sighting_fate sighting_judge(const struct sighting_terms *terms, struct slice line,
                                  struct sighting *ret_sighting) {
    static const enum sighting_fate filtered[FILTER_REASONS] = {[FILTER_PASSES] = SIGHTING_TAKEN,
                                                                [FILTER_SPELLING] = SIGHTING_UNREADABLE,
                                                                [FILTER_RESERVED] = SIGHTING_RESERVED,
                                                                [FILTER_HUGE] = SIGHTING_HUGE,
                                                                [FILTER_SUFFIX] = SIGHTING_SUFFIX};
    struct subject *subject = &ret_sighting->subject;
    struct slice rest = sighting_without_remark(line), text = sighting_without_zone(scan_until(&rest, "\t"));
    struct slice time = terms->has_jails ? scan_until(&rest, "\t") : rest;
    ret_sighting->jail = terms->has_jails ? rest : slice_of(NULL, 0);
    if (ret_sighting->jail.bytes > 0 && !field_text_valid(rest, SIGHTING_JAIL_BYTES_MAX)) return SIGHTING_UNREADABLE;
    if (!field_text_valid(text, SIGHTING_LINE_BYTES_MAX) || !subject_of_indicator(text, subject) ||
        subject->kind == SUBJECT_TEXT || subject->kind == SUBJECT_PATTERN ||
        !sighting_take_time(terms, scan_trim(time), &ret_sighting->seen_us))
        return SIGHTING_UNREADABLE;
    enum sighting_fate fate = filtered[filter_judge(terms->filter, subject_text(subject), NULL)];
    if (fate != SIGHTING_TAKEN) return fate;
    if (sighting_is_allowed(terms->allowed, subject)) return SIGHTING_ALLOWED;
    sighting_widen(terms, ret_sighting);
    uint64_t age_s = terms->now_us / 1000000 - ret_sighting->seen_us / 1000000;
    return age_s < terms->for_s ? SIGHTING_TAKEN : SIGHTING_OLD;
}

bool sighting_is_test(struct slice subject) {
    return scan_prefix(&subject, "2001:db8:f") && scan_before(subject, ":").bytes == 3;
}

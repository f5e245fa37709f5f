#include "feeds/allowed_typed.h"

#include <stdio.h>

#include "subject/host.h"
#include "subject/range.h"
#include "text/scan.h"

#define TYPED_HEX     SCAN_DIGITS "abcdefABCDEF"
#define TYPED_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define TYPED_EN_DASH "\xe2\x80\x93"

/* Two addresses, and what joins them. */
enum { TYPED_RANGE_BYTES = 2 * PREFIX_TEXT_BYTES + 2 };

/* Words. */

/* Takes the next word, and the separators before it. Empty at the end of the line, and where a comment begins. */
static struct slice typed_word(struct slice *rest) {
    for (bool is_glued = true; scan_begins(*rest, SCAN_BLANKS ",;");
         *rest = slice_of(rest->data + 1, rest->bytes - 1)) {
        struct slice after = slice_of(rest->data + 1, rest->bytes - 1),
                     next = scan_before(scan_trim(after), " \t,;#");
        struct address_range range;
        if (rest->data[0] == ';' && (!is_glued || !range_read(next, &range))) return slice_of(rest->data, 0);
        is_glued = false;
    }
    struct slice probe = *rest;
    struct slice word = scan_prefix(&probe, "//") ? slice_of(rest->data, 0) : scan_before(*rest, SCAN_BLANKS ",;#");
    *rest = slice_of(rest->data + word.bytes, rest->bytes - word.bytes);
    return word;
}

/* Three or four labels, of which the first is a number and the others are numbers or stand for any: 203.0.113.x, 203.0.113.7a. */
static bool typed_resembles_v4(struct slice word) {
    unsigned labels = 0, numbers = 0;
    for (struct slice rest = word; rest.bytes > 0; labels++) {
        struct slice label = scan_until(&rest, ".");
        bool is_number = label.bytes <= 3 && scan_only(label, SCAN_DIGITS);
        bool has_digit = scan_before(label, SCAN_DIGITS).bytes < label.bytes && !scan_has(label, "xn--");
        if (!is_number && (labels == 0 || !(scan_only(label, "xXnN*?%") || (numbers == 3 && has_digit))))
            return false;
        numbers += is_number;
    }
    return labels == 4 || (labels == 3 && numbers < 3); /* three numbers may be a date */
}

/* After an address and a slash, anything but a length is the path of a URL. */
static bool typed_resembles_addresses(struct slice word) {
    struct address_range range;
    struct slice after = word, before = scan_until(&after, "/");
    if (scan_only(word, TYPED_HEX ":./-xX*") && scan_has(word, "::")) return true;
    if (scan_has(word, "/") && range_read(before, &range))
        return scan_only(after, SCAN_DIGITS "./") ||
               (scan_begins(after, SCAN_DIGITS) && !scan_has(after, ".") && !scan_has(after, "/"));
    if (scan_has(word, "-") && scan_only(word, SCAN_DIGITS ".-/xX*")) before = scan_before(word, "-");
    return typed_resembles_v4(before);
}

/* Ranges. */

static bool typed_join(struct slice first, char joint, struct slice second, struct address_range *ret_range) {
    char text[TYPED_RANGE_BYTES];
    if (first.bytes >= PREFIX_TEXT_BYTES || second.bytes >= PREFIX_TEXT_BYTES) return false;
    /* In 203.0.113.1-50, the second address is only its last number. */
    const uint8_t *dot =
        joint == '-' && scan_only(second, SCAN_DIGITS) ? memrchr(first.data, '.', first.bytes) : NULL;
    int bytes = snprintf(text, sizeof text, "%.*s%c%.*s%.*s", (int)first.bytes, (const char *)first.data, joint,
                         dot != NULL ? (int)(dot + 1 - first.data) : 0, (const char *)first.data, (int)second.bytes,
                         (const char *)second.data);
    return (size_t)bytes < sizeof text && range_read(slice_of_text(text), ret_range);
}

static bool typed_range_of(struct slice word, struct address_range *ret_range) {
    struct subject subject;
    if (word.bytes == 0) return false;
    if (range_read(word, ret_range)) return true;
    const uint8_t *dash = memmem(word.data, word.bytes, TYPED_EN_DASH, strlen(TYPED_EN_DASH));
    size_t skipped = dash != NULL ? strlen(TYPED_EN_DASH) : 1;
    if (dash == NULL) dash = memchr(word.data, '-', word.bytes);
    if (dash != NULL) {
        size_t at = (size_t)(dash - word.data);
        return typed_join(slice_of(word.data, at), '-', slice_of(dash + skipped, word.bytes - at - skipped),
                          ret_range);
    }
    struct slice bits = word, bracketed = scan_until(&bits, "/");
    if (bits.bytes > 0 && scan_prefix(&bracketed, "[") && scan_suffix(&bracketed, "]"))
        return typed_join(bracketed, '/', bits, ret_range);
    if (!scan_begins(word, TYPED_HEX ":[")) return false;
    subject_of(word, &subject);
    return (subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK) &&
           range_read(subject_text(&subject), ret_range);
}

/* A mask that follows without a word: 255.255.255.0, or its inverse as routers have it. No address begins like either. */
static bool typed_take_mask(struct slice word, struct address_range *range) {
    struct address_range mask;
    if (range->bits != 32 || !range_between(word, word, &mask) || mask.bits != 32) return false;
    uint32_t hosts = mask.first >> 24 == 255 ? ~(uint32_t)mask.first : (uint32_t)mask.first;
    if (mask.first == 0 || hosts >> 24 != 0 || (hosts & (hosts + 1)) != 0) return false;
    range->first &= ~(uint128)hosts;
    range->last |= hosts;
    return true;
}

/* Takes what makes a range of the single address `first`, if that follows. False if it follows and is wrong. */
static bool typed_extend(struct slice first, struct slice *rest, struct address_range *range) {
    struct slice after = *rest, joint = typed_word(&after), second = joint;
    bool is_mask = scan_is(joint, "netmask mask /"), is_span = scan_is(joint, "to through - " TYPED_EN_DASH);
    if (is_mask || is_span) {
        second = typed_word(&after);
    } else if (scan_prefix(&second, "/")) {
        is_mask = true;
    } else {
        if (typed_take_mask(joint, range)) *rest = after;
        return !scan_prefix(&second, "255.") || rest->data == after.data;
    }
    bool is_number = second.bytes <= 3 && scan_only(second, SCAN_DIGITS);
    bool is_numeric = scan_begins(second, SCAN_DIGITS) && scan_has(second, ".");
    struct address_range other;
    if (!is_number && !is_numeric && !typed_resembles_addresses(second) && !range_read(second, &other))
        return second.bytes > 0 || !is_mask;
    /* In "192.0.2.1 - 50 laptops", the number may be either. */
    if (is_span && is_number && typed_word(&(struct slice){after.data, after.bytes}).bytes > 0)
        return !typed_join(first, '-', second, &other);
    *rest = after;
    return typed_join(first, is_mask ? '/' : '-', second, range);
}

/* A file that is cut off within "198.51.100.0/24" would allow a quarter of all addresses. Whoever means so wide a network writes its
 * first address. */
static bool typed_is_cut_off(struct slice word, const struct address_range *range) {
    struct address_range named;
    bool is_vast = (range->last - range->first) >> (range->bits == 32 ? 24 : 112) != 0;
    return is_vast && scan_has(word, "/") && range_read(scan_before(word, "/"), &named) &&
           named.first != range->first;
}

/* Lines. */

static void typed_skip_directive(struct slice *line) {
    static const char *const directives[] = {"ignoreip", "allow from ", "allow ", "require ip ", "set_real_ip_from "};
    for (size_t i = 0; i < sizeof directives / sizeof *directives; i++) {
        if (!scan_prefix(line, directives[i])) continue;
        *line = scan_trim(*line);
        (void)scan_prefix(line, "=");
        return;
    }
}

static bool typed_take_name(struct allowlist *list, struct slice word) {
    char name[HOST_BYTES_MAX + 1];
    if (!host_domain(word, name)) return false;
    if (list != NULL) allowlist_keep(list, ALLOW_BELOW, name, ALLOW_ANY_KIND);
    return true;
}

/* What follows a comma, or begins with a number, may be a column of a table. REJECT is the action of an access table. */
static enum typed_line typed_judge_remark(struct slice word, struct slice rest, bool follows_comma) {
    struct address_range range;
    if (follows_comma || !(scan_begins(word, TYPED_LETTERS "(-") || word.data[0] > '~')) return TYPED_OTHER;
    if (slice_equal(word, slice_of_text("REJECT")) || slice_equal(word, slice_of_text("DISCARD"))) return TYPED_OTHER;
    while ((word = typed_word(&rest)).bytes > 0)
        if (range_read(word, &range)) return TYPED_HIDES;
    return TYPED_READ;
}

/* A hosts file sends names to one of these. */
static bool typed_is_sink(struct slice word) { return scan_is(word, "0.0.0.0 127.0.0.1 :: ::1"); }

/* "gateway.office.example 203.0.113.7": takes the name, if an address follows it. */
static void typed_take_leading_name(struct allowlist *list, struct slice *rest) {
    struct slice after = *rest, name = typed_word(&after), further = after;
    struct address_range range;
    if (scan_begins(after, SCAN_BLANKS) && !typed_resembles_addresses(name) && !typed_range_of(name, &range) &&
        typed_range_of(typed_word(&further), &range) && typed_take_name(list, name))
        *rest = after;
}

static enum typed_line typed_read_words(struct allowlist *list, struct slice rest) {
    bool is_hosts_file = false;
    typed_take_leading_name(list, &rest);
    for (unsigned entries = 0;; entries++) {
        bool follows_comma = scan_begins(scan_trim(rest), ",");
        struct slice word = typed_word(&rest);
        struct address_range range;
        struct subject part;
        if (entries > 0 && scan_is(word, "and or &")) word = typed_word(&rest);
        if (word.bytes == 0) return entries > 0 ? TYPED_READ : TYPED_OTHER;
        if (typed_range_of(word, &range)) {
            if (range.first == range.last && !typed_extend(word, &rest, &range)) return TYPED_WRONG;
            if (typed_is_cut_off(word, &range)) return TYPED_WRONG;
            while (list != NULL && range_next(&range, &part))
                allowlist_keep_network(list, prefix_of(part.text), ALLOW_ANY_KIND);
            is_hosts_file = entries == 0 && typed_is_sink(word);
        } else if (typed_resembles_addresses(word)) {
            return TYPED_WRONG;
        } else if (entries == 0 || is_hosts_file) {
            return TYPED_OTHER;
        } else if (follows_comma || !typed_take_name(list, word)) {
            return typed_judge_remark(word, rest, follows_comma);
        }
    }
}

/* "shop.example#ours" would be a URL. A filter list has other signs after its own. */
static bool typed_read_name(struct allowlist *list, struct slice line) {
    struct slice remark = line, name = scan_until(&remark, "#");
    return scan_begins(remark, TYPED_LETTERS SCAN_DIGITS) && typed_take_name(list, name);
}

enum typed_line allowed_typed_read(struct allowlist *list, struct slice line) {
    struct slice words = line;
    typed_skip_directive(&words);
    enum typed_line reading = typed_read_words(NULL, words);
    if (reading == TYPED_OTHER) return typed_read_name(list, line) ? TYPED_READ : TYPED_OTHER;
    return reading == TYPED_WRONG || list == NULL ? reading : typed_read_words(list, words);
}

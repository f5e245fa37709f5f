/* Hosts (subject/host.h). */
#include "subject/host.h"

#include <arpa/inet.h>
#include <idn2.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistr.h>
#include <uniwidth.h>

enum { LABEL_BYTES_MAX = 63, PORT_DIGITS_MAX = 5, V4_BYTES = 4, V6_BYTES = 16 };

/* Domains. */

static bool host_is_plain(struct slice text) {
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] >= 0x80) return false;
    return true;
}

/* Letters, digits, hyphens and underscores (for service names), with one dot between labels. */
static bool is_name(const char *name) {
    size_t label = 0;
    size_t labels = 1;
    bool has_letter = false;
    for (const char *at = name; *at != '\0'; at++) {
        if (*at == '.') {
            if (label == 0) return false;
            labels++;
            label = 0;
            has_letter = false;
            continue;
        }
        bool is_letter = *at >= 'a' && *at <= 'z';
        if (!is_letter && (*at < '0' || *at > '9') && *at != '-' && *at != '_') return false;
        if (++label > LABEL_BYTES_MAX) return false;
        has_letter = has_letter || is_letter;
    }
    return label > 0 && labels > 1 && has_letter;
}

/* libidn2 is slow to refuse a long label. Each character that takes room in print takes a byte or more in ASCII, and
 * three others are dots too. */
static bool host_label_may_fit(const char *label) {
    size_t printed = 0;
    ucs4_t code;
    for (const uint8_t *at = (const uint8_t *)label; (at = u8_next(&code, at)) != NULL;) {
        bool is_dot = code == 0x3002 || code == 0xff0e || code == 0xff61;
        printed = is_dot ? 0 : printed + (uc_width(code, "UTF-8") > 0);
        if (printed > LABEL_BYTES_MAX) return false;
    }
    return true;
}

/* Appends one label in ASCII (RFC 5891, with the mapping of Unicode TR 46). Browsers also resolve symbols, which only
 * the transitional rules allow. */
static bool host_put_label(struct writer *host, const char *label) {
    uint8_t *ascii = NULL;
    bool is_plain = host_is_plain(slice_of_text(label));
    if (!is_plain && !host_label_may_fit(label)) return false;
    if (!is_plain &&
        idn2_lookup_u8((const uint8_t *)label, &ascii, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL) != IDN2_OK &&
        idn2_lookup_u8((const uint8_t *)label, &ascii, IDN2_NFC_INPUT | IDN2_TRANSITIONAL) != IDN2_OK)
        return false;
    writer_put_text(host, is_plain ? label : (const char *)ascii);
    idn2_free(ascii);
    return true;
}

/* Label by label, so that one such as "r3---sn", which the rules for Unicode refuse, stays as it is. */
static bool to_ascii(struct slice text, char ret_host[HOST_BYTES_MAX + 1]) {
    char whole[4 * HOST_BYTES_MAX + 1];
    struct writer host = writer_of(ret_host, HOST_BYTES_MAX);
    if (text.bytes >= sizeof whole) return false;
    memcpy(whole, text.data, text.bytes);
    whole[text.bytes] = '\0';
    for (char *rest = whole; rest != NULL;) {
        if (!host_put_label(&host, strsep(&rest, "."))) return false;
        if (rest != NULL) writer_put_text(&host, ".");
    }
    if (writer_status(&host) != STATUS_OK) return false;
    ret_host[host.bytes] = '\0';
    return true;
}

bool host_domain(struct slice text, char ret_host[HOST_BYTES_MAX + 1]) {
    char host[HOST_BYTES_MAX + 1] = "";
    if (text.bytes > 0 && text.data[text.bytes - 1] == '.') text.bytes--;
    if (text.bytes == 0 || memchr(text.data, '\0', text.bytes) != NULL) return false;
    if (!host_is_plain(text)) {
        if (!to_ascii(text, host)) return false;
    } else if (text.bytes <= HOST_BYTES_MAX) {
        memcpy(host, text.data, text.bytes);
    }
    size_t bytes = strlen(host);
    if (bytes > 0 && host[bytes - 1] == '.') host[bytes - 1] = '\0';
    for (char *at = host; *at != '\0'; at++)
        if (*at >= 'A' && *at <= 'Z') *at |= 0x20;
    if (!is_name(host)) return false;
    memcpy(ret_host, host, sizeof host);
    return true;
}

/* Addresses. */

struct address {
    int family;
    unsigned bits; /* that say something */
    uint8_t bytes[V6_BYTES];
};

static bool host_read_number(const char *text, unsigned most, unsigned *ret_number) {
    unsigned number = 0;
    size_t digits = strspn(text, "0123456789");
    if (digits == 0 || digits > 3 || text[digits] != '\0' || (digits > 1 && text[0] == '0')) return false;
    for (size_t i = 0; i < digits; i++) number = number * 10 + (unsigned)(text[i] - '0');
    *ret_number = number;
    return number <= most;
}

/* ::ffff:192.0.2.1 is how IPv6 sockets show an IPv4 address (RFC 4291, 2.5.5.2). */
static void host_unmap(struct address *address) {
    static const uint8_t mapped[] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    if (address->family != AF_INET6 || address->bits < 8 * sizeof mapped) return;
    if (memcmp(address->bytes, mapped, sizeof mapped) != 0) return;
    memmove(address->bytes, address->bytes + sizeof mapped, V4_BYTES);
    address->family = AF_INET;
    address->bits -= 8 * (unsigned)sizeof mapped;
}

static bool read_address(struct slice text, struct address *ret_address) {
    char whole[INET6_ADDRSTRLEN + 8];
    struct address address = {.family = AF_INET};
    if (text.bytes >= sizeof whole || memchr(text.data, '\0', text.bytes) != NULL) return false;
    memcpy(whole, text.data, text.bytes);
    whole[text.bytes] = '\0';
    char *slash = strchr(whole, '/');
    if (slash != NULL) *slash = '\0';
    if (inet_pton(AF_INET, whole, address.bytes) != 1) {
        address.family = AF_INET6;
        if (inet_pton(AF_INET6, whole, address.bytes) != 1) return false;
    }
    unsigned most = address.family == AF_INET ? 8 * V4_BYTES : 8 * V6_BYTES;
    address.bits = most;
    if (slash != NULL && !host_read_number(slash + 1, most, &address.bits)) return false;
    host_unmap(&address);
    *ret_address = address;
    return true;
}

static bool host_is_whole(const struct address *address) {
    return address->bits == (address->family == AF_INET ? 8 * V4_BYTES : 8 * V6_BYTES);
}

static void host_put_v4(const uint8_t *bytes, char *at) {
    for (size_t i = 0; i < V4_BYTES; i++) {
        if (bytes[i] >= 100) *at++ = (char)('0' + bytes[i] / 100);
        if (bytes[i] >= 10) *at++ = (char)('0' + bytes[i] / 10 % 10);
        *at++ = (char)('0' + bytes[i] % 10);
        *at++ = i + 1 < V4_BYTES ? '.' : '\0';
    }
}

/* The first of the longest runs of two or more zero groups becomes "::" (RFC 5952, 4.2). */
static void host_put_v6(const uint8_t *bytes, char *at) {
    enum { GROUPS = V6_BYTES / 2 };
    unsigned groups[GROUPS];
    size_t gap = GROUPS;
    size_t gap_count = 1;
    for (size_t i = 0, run = 0; i < GROUPS; i++) {
        groups[i] = (unsigned)bytes[2 * i] << 8 | bytes[2 * i + 1];
        run = groups[i] == 0 ? run + 1 : 0;
        if (run <= gap_count) continue;
        gap_count = run;
        gap = i + 1 - run;
    }
    for (size_t i = 0; i < GROUPS; i += i == gap ? gap_count : 1) {
        if (i > 0 || i == gap) *at++ = ':';
        for (int shift = 12; shift >= 0 && i != gap; shift -= 4)
            if (shift == 0 || groups[i] >> shift != 0) *at++ = "0123456789abcdef"[groups[i] >> shift & 15];
    }
    if (gap + gap_count == GROUPS) *at++ = ':';
    *at = '\0';
}

/* inet_ntop calls sprintf for every group, which would be most of the time that reading a list takes. It is left with
 * the IPv6 addresses that may end in dotted form. */
static bool host_put_address(const struct address *address, char ret_host[HOST_BYTES_MAX + 1]) {
    static const uint8_t zeros[10];
    if (address->family == AF_INET6 && memcmp(address->bytes, zeros, sizeof zeros) == 0)
        return inet_ntop(address->family, address->bytes, ret_host, HOST_BYTES_MAX + 1) != NULL;
    (address->family == AF_INET ? host_put_v4 : host_put_v6)(address->bytes, ret_host);
    return true;
}

bool host_address(struct slice text, char ret_host[HOST_BYTES_MAX + 1]) {
    struct address address;
    return read_address(text, &address) && host_is_whole(&address) && host_put_address(&address, ret_host);
}

/* Hexadecimal after "0x", octal after "0", or decimal. */
static bool host_read_loose_number(const char *text, uint64_t *ret_number) {
    bool is_hex = text[0] == '0' && (text[1] | 0x20) == 'x';
    const char *digits = is_hex ? text + 2 : text;
    const char *valid = is_hex ? "0123456789abcdefABCDEF" : text[0] == '0' ? "01234567" : "0123456789";
    if (text[0] == '\0' || digits[strspn(digits, valid)] != '\0') return false;
    *ret_number = strtoull(digits, NULL, is_hex ? 16 : text[0] == '0' ? 8 : 10);
    return true;
}

bool host_loose_address(struct slice text, char ret_host[HOST_BYTES_MAX + 1]) {
    char ascii[HOST_BYTES_MAX + 1];
    uint8_t bytes[V4_BYTES];
    uint64_t number = 0;
    size_t count = 0;
    if (text.bytes == 0 || (text.data[0] > '9' && text.data[0] < 0x80)) return false;
    if (memchr(text.data, '\0', text.bytes) != NULL || !to_ascii(text, ascii) || ascii[0] == '\0') return false;
    if (ascii[strlen(ascii) - 1] == '.') ascii[strlen(ascii) - 1] = '\0';
    for (char *rest = ascii; rest != NULL; bytes[count++] = (uint8_t)number)
        if (count == V4_BYTES || number > UINT8_MAX || !host_read_loose_number(strsep(&rest, "."), &number))
            return false;
    for (size_t i = V4_BYTES; i >= count; i--, number >>= 8) bytes[i - 1] = (uint8_t)number;
    if (number == 0) host_put_v4(bytes, ret_host);
    return number == 0;
}

bool host_network(struct slice text, char ret_host[HOST_BYTES_MAX + 1]) {
    struct address address;
    if (!read_address(text, &address) || host_is_whole(&address)) return false;
    for (unsigned bit = address.bits; bit < 8 * V6_BYTES; bit++)
        address.bytes[bit / 8] &= (uint8_t) ~(0x80u >> bit % 8);
    if (!host_put_address(&address, ret_host)) return false;
    size_t bytes = strlen(ret_host);
    (void)snprintf(ret_host + bytes, HOST_BYTES_MAX + 1 - bytes, "/%u", address.bits);
    return true;
}

struct slice host_without_port(struct slice text) {
    size_t digits = 0;
    while (digits < text.bytes && text.data[text.bytes - digits - 1] >= '0' &&
           text.data[text.bytes - digits - 1] <= '9')
        digits++;
    bool has_port =
        digits > 0 && digits <= PORT_DIGITS_MAX && digits < text.bytes && text.data[text.bytes - digits - 1] == ':';
    size_t bytes = has_port ? text.bytes - digits - 1 : text.bytes;
    if (bytes > 2 && text.data[0] == '[' && text.data[bytes - 1] == ']') return slice_of(text.data + 1, bytes - 2);
    /* Several colons mean an IPv6 address without brackets, and so without a port. */
    return has_port && memchr(text.data, ':', bytes) == NULL ? slice_of(text.data, bytes) : text;
}

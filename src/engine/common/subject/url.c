/* URLs (subject/url.h). */
#include "subject/url.h"

#include "subject/host.h"
#include "text/scan.h"

enum { SCHEME_BYTES_MAX = 32, URL_HOST_BYTES_MAX = 4 * HOST_BYTES_MAX };

static const struct {
    const char *scheme;
    const char *port;
} schemes[] = {{"http", "80"}, {"https", "443"}, {"ftp", "21"}, {"ws", "80"}, {"wss", "443"}};
enum { SCHEMES = sizeof schemes / sizeof schemes[0] };

static bool is_letter(uint8_t byte) { return (byte | 0x20) >= 'a' && (byte | 0x20) <= 'z'; }
static bool url_is_digit(uint8_t byte) { return byte >= '0' && byte <= '9'; }

/* Characters that mean the same with and without a '%' (2.3). */
static bool is_unreserved(uint8_t byte) {
    return is_letter(byte) || url_is_digit(byte) || byte == '-' || byte == '.' || byte == '_' || byte == '~';
}

static bool needs_escape(uint8_t byte) { return byte <= ' ' || byte >= 127 || strchr("\"<>\\^`{|}%", byte) != NULL; }

static void url_put_escaped(struct writer *writer, uint8_t byte) {
    static const char digits[] = "0123456789ABCDEF";
    const char text[] = {'%', digits[byte >> 4], digits[byte & 15]};
    writer_put(writer, text, sizeof text);
}

static void put_part(struct writer *writer, struct slice part) {
    for (size_t i = 0; i < part.bytes; i++) {
        uint8_t byte = part.data[i];
        uint8_t meant = 0;
        bool is_code = byte == '%' && i + 2 < part.bytes &&
                       bytes_from_hex(slice_of(part.data + i + 1, 2), &meant, 1) == STATUS_OK;
        if (is_code) i += 2;
        if (!is_code) meant = byte;
        if (is_code ? !is_unreserved(meant) : needs_escape(meant)) {
            url_put_escaped(writer, meant);
        } else {
            writer_put_u8(writer, meant);
        }
    }
}

/* Takes everything before the first of `ends`. */
static struct slice url_take_until(struct slice *rest, const char *ends) {
    size_t bytes = 0;
    while (bytes < rest->bytes && (rest->data[bytes] == '\0' || strchr(ends, rest->data[bytes]) == NULL)) bytes++;
    struct slice part = slice_of(rest->data, bytes);
    *rest = slice_of(rest->data + bytes, rest->bytes - bytes);
    return part;
}

/* Copies "SCHEME://"; gives the scheme's row, or SCHEMES if it is unknown. */
static bool take_scheme(struct writer *writer, struct slice *rest, size_t *ret_row) {
    char scheme[SCHEME_BYTES_MAX + 1] = "";
    struct slice part = url_take_until(rest, ":/?#");
    if (part.bytes == 0 || part.bytes > SCHEME_BYTES_MAX || !is_letter(part.data[0])) return false;
    if (rest->bytes < 3 || memcmp(rest->data, "://", 3) != 0) return false;
    for (size_t i = 0; i < part.bytes; i++) {
        uint8_t byte = part.data[i];
        if (!is_letter(byte) && !url_is_digit(byte) && byte != '+' && byte != '-' && byte != '.') return false;
        scheme[i] = (char)(is_letter(byte) ? byte | 0x20 : byte);
    }
    for (*ret_row = 0; *ret_row < SCHEMES && strcmp(scheme, schemes[*ret_row].scheme) != 0;) ++*ret_row;
    writer_put_text(writer, scheme);
    writer_put_text(writer, "://");
    *rest = slice_of(rest->data + 3, rest->bytes - 3);
    return true;
}

/* Names outside DNS, such as "localhost". */
static bool put_local_name(struct writer *writer, struct slice host) {
    for (size_t i = 0; i < host.bytes; i++) {
        if (!is_unreserved(host.data[i])) return false;
        writer_put_u8(writer, is_letter(host.data[i]) ? host.data[i] | 0x20 : host.data[i]);
    }
    return host.bytes > 0 && host.bytes <= HOST_BYTES_MAX;
}

/* Browsers decode a host's escapes, but none may become a delimiter. Empty if it is too long. */
static struct slice url_unescaped_host(struct slice host, uint8_t ret_plain[URL_HOST_BYTES_MAX]) {
    struct writer plain = writer_of(ret_plain, URL_HOST_BYTES_MAX);
    for (size_t i = 0; i < host.bytes; i++) {
        uint8_t meant;
        bool is_code = host.data[i] == '%' && i + 2 < host.bytes &&
                       bytes_from_hex(slice_of(host.data + i + 1, 2), &meant, 1) == STATUS_OK &&
                       (meant >= 0x80 || is_unreserved(meant));
        writer_put_u8(&plain, is_code ? meant : host.data[i]);
        if (is_code) i += 2;
    }
    return slice_of(ret_plain, writer_status(&plain) == STATUS_OK ? plain.bytes : 0);
}

static bool put_host(struct writer *writer, struct slice written, bool is_for_browsers) {
    char name[HOST_BYTES_MAX + 1];
    uint8_t plain[URL_HOST_BYTES_MAX];
    struct slice host = is_for_browsers ? url_unescaped_host(written, plain) : written;
    if (host_address(host, name) || (is_for_browsers && host_loose_address(host, name))) {
        bool has_colons = strchr(name, ':') != NULL;
        if (has_colons) writer_put_u8(writer, '[');
        writer_put_text(writer, name);
        if (has_colons) writer_put_u8(writer, ']');
        return true;
    }
    if (!host_domain(host, name)) return put_local_name(writer, host);
    /* A domain may shed two final dots, and what is left of "0x7f.0x1.." is an address. */
    char address[HOST_BYTES_MAX + 1];
    writer_put_text(writer, is_for_browsers && host_loose_address(slice_of_text(name), address) ? address : name);
    return true;
}

static struct slice url_port_of(struct slice authority) {
    size_t digits = 0;
    while (digits < authority.bytes && url_is_digit(authority.data[authority.bytes - digits - 1])) digits++;
    bool has_port = digits < authority.bytes && authority.data[authority.bytes - digits - 1] == ':';
    return slice_of(authority.data + authority.bytes - digits, has_port ? digits : 0);
}

static bool put_authority(struct writer *writer, struct slice authority, size_t row) {
    const uint8_t *at = memrchr(authority.data, '@', authority.bytes);
    if (at != NULL) {
        size_t bytes = (size_t)(at - authority.data);
        put_part(writer, slice_of(authority.data, bytes));
        writer_put_u8(writer, '@');
        authority = slice_of(at + 1, authority.bytes - bytes - 1);
    }
    struct slice port = url_port_of(authority);
    size_t colon = authority.bytes - port.bytes;
    bool has_colon = colon > 0 && authority.data[colon - 1] == ':';
    struct slice host = slice_of(authority.data, has_colon ? colon - 1 : authority.bytes);
    if (host.bytes > 2 && host.data[0] == '[' && host.data[host.bytes - 1] == ']')
        host = slice_of(host.data + 1, host.bytes - 2);
    if (!put_host(writer, host, row < SCHEMES)) return false;
    while (port.bytes > 1 && port.data[0] == '0') port = slice_of(port.data + 1, port.bytes - 1);
    if (port.bytes == 0 || (row < SCHEMES && slice_equal(port, slice_of_text(schemes[row].port)))) return true;
    writer_put_u8(writer, ':');
    writer_put(writer, port.data, port.bytes);
    return true;
}

/* Resolves "." and ".." in place (5.2.4) in a path that begins with '/'. Returns what remains. */
static size_t without_dots(char *path, size_t bytes) {
    size_t kept = 0;
    for (size_t at = 0; at < bytes;) {
        size_t end = at + 1;
        while (end < bytes && path[end] != '/') end++;
        struct slice segment = slice_of(path + at + 1, end - at - 1);
        bool is_up = slice_equal(segment, slice_of_text(".."));
        bool is_dot = is_up || slice_equal(segment, slice_of_text("."));
        while (is_up && kept > 0 && path[--kept] != '/') continue;
        if (is_dot && end == bytes) path[kept++] = '/';
        if (!is_dot) {
            memmove(path + kept, path + at, end - at);
            kept += end - at;
        }
        at = end;
    }
    return kept;
}

bool url_put(struct writer *writer, struct slice text) {
    struct slice rest = text;
    size_t row;
    if (!take_scheme(writer, &rest, &row)) return false;
    /* To a browser, the host of "http://evil.example\@shop.example/" is evil.example. */
    if (!put_authority(writer, url_take_until(&rest, row < SCHEMES ? "/?#\\" : "/?#"), row)) return false;
    size_t begin = writer->bytes;
    if (scan_prefix(&rest, "\\")) writer_put_u8(writer, '/');
    put_part(writer, url_take_until(&rest, "?#"));
    if (writer->bytes == begin && row < SCHEMES) writer_put_u8(writer, '/');
    if (writer_status(writer) != STATUS_OK) return false;
    if (row < SCHEMES) writer->bytes = begin + without_dots((char *)writer->data + begin, writer->bytes - begin);
    put_part(writer, rest);
    return writer_status(writer) == STATUS_OK;
}

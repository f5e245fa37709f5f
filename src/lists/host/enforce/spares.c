#include "enforce/spares.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "subject/host.h"

enum { SPARES_SSH_PORT = 22, SPARES_HTTP_PORT = 80, SPARES_HTTPS_PORT = 443, SPARES_CURL_PROXY_PORT = 1080 };

/* Options. */

/* 0 if it is none. */
static uint16_t spares_port_of(struct slice text) {
    uint32_t port = 0;
    for (size_t i = 0; i < text.bytes; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') return 0;
        port = 10 * port + (uint32_t)(text.data[i] - '0');
        if (port > UINT16_MAX) return 0;
    }
    return (uint16_t)port;
}

static enum status spares_add(uint16_t ports[SPARES_PORTS_MAX], uint16_t port) {
    size_t at = 0;
    if (port == 0) return STATUS_BAD_VALUE;
    while (at < SPARES_PORTS_MAX && ports[at] != 0 && ports[at] != port) at++;
    if (at == SPARES_PORTS_MAX) return STATUS_TOO_LARGE;
    ports[at] = port;
    return STATUS_OK;
}

static enum status spares_take_kind(struct spares *spares, struct slice word) {
    if (slice_equal(word, slice_of_text("ssh"))) return spares_add(spares->ssh_ports, SPARES_SSH_PORT);
    if (word.bytes > 4 && memcmp(word.data, "ssh:", 4) == 0)
        return spares_add(spares->ssh_ports, spares_port_of(slice_of(word.data + 4, word.bytes - 4)));
    bool is_untracked = slice_equal(word, slice_of_text("untracked-replies"));
    if (!is_untracked && !slice_equal(word, slice_of_text("replies"))) return STATUS_BAD_VALUE;
    spares->is_untracked |= is_untracked;
    spares->replies = true;
    return STATUS_OK;
}

static enum status spares_take_port(struct spares *spares, struct slice word) {
    return spares_add(spares->open_ports, spares_port_of(word));
}

static enum status spares_take_range(struct spares *spares, struct slice word) {
    const uint8_t *dash = word.bytes > 0 ? memchr(word.data, '-', word.bytes) : NULL;
    size_t before = dash != NULL ? (size_t)(dash - word.data) : word.bytes, at = 0;
    uint16_t first = spares_port_of(slice_of(word.data, before));
    uint16_t last = dash != NULL ? spares_port_of(slice_of(dash + 1, word.bytes - before - 1)) : first;
    if (first == 0 || last < first) return STATUS_BAD_VALUE;
    while (at < SPARES_PORTS_MAX && spares->guarded[at].first != 0) at++;
    if (at == SPARES_PORTS_MAX) return STATUS_TOO_LARGE;
    spares->guarded[at] = (struct spares_range){first, last};
    return STATUS_OK;
}

static enum status spares_take_each(struct spares *spares, struct slice text,
                                    enum status (*take)(struct spares *, struct slice)) {
    if (text.bytes == 0) return STATUS_BAD_VALUE;
    for (size_t begin = 0, end = 0; begin <= text.bytes; begin = ++end) {
        while (end < text.bytes && text.data[end] != ',') end++;
        TRY(take(spares, slice_of(text.data + begin, end - begin)));
    }
    return STATUS_OK;
}

enum status spares_take_kinds(struct spares *spares, struct slice text) {
    return spares_take_each(spares, text, spares_take_kind);
}

enum status spares_take_ports(struct spares *spares, struct slice text) {
    return spares_take_each(spares, text, spares_take_port);
}

enum status spares_take_guarded(struct spares *spares, struct slice text) {
    return slice_equal(text, slice_of_text("all")) ? STATUS_OK : spares_take_each(spares, text, spares_take_range);
}

bool spares_guard(const struct spares *spares, uint16_t port) {
    bool is_guarded = spares->guarded[0].first == 0;
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++) {
        if (spares->open_ports[i] == port) return false;
        is_guarded |= spares->guarded[i].first <= port && port <= spares->guarded[i].last;
    }
    return is_guarded;
}

void spares_take_member(struct spares *spares, const char *url, bool is_proxy) {
    char address[HOST_BYTES_MAX + 1];
    const char *scheme_end = strstr(url, "://"), *begin = scheme_end != NULL ? scheme_end + 3 : url;
    const char *end = begin + strcspn(begin, "/,"), *user_end = memrchr(begin, '@', (size_t)(end - begin));
    if (user_end != NULL) begin = user_end + 1;
    const char *colon = memrchr(begin, ':', (size_t)(end - begin));
    spares->member_port = is_proxy ? SPARES_CURL_PROXY_PORT : SPARES_HTTP_PORT;
    if (strncmp(url, "https://", 8) == 0) spares->member_port = SPARES_HTTPS_PORT;
    if (colon != NULL && end[-1] != ']') {
        spares->member_port = spares_port_of(slice_of(colon + 1, (size_t)(end - colon - 1)));
        end = colon;
    }
    size_t brackets = end - begin >= 2 && *begin == '[';
    if (host_address(slice_of(begin + brackets, (size_t)(end - begin) - 2 * brackets), address))
        spares->member_address = prefix_of(address);
}

/* The way to the child. */

void spares_put(struct writer *writer, const struct spares *spares) {
    writer_put_u8(writer, spares->replies);
    writer_put_u8(writer, spares->is_untracked);
    writer_put_u8(writer, spares->observes);
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++) {
        writer_put_u16(writer, spares->guarded[i].first);
        writer_put_u16(writer, spares->guarded[i].last);
        writer_put_u16(writer, spares->ssh_ports[i]);
        writer_put_u16(writer, spares->open_ports[i]);
    }
    writer_put_u16(writer, spares->member_port);
    writer_put_u8(writer, spares->member_address.is_v6);
    writer_put_u8(writer, spares->member_address.bits);
    writer_put(writer, spares->member_address.bytes, sizeof spares->member_address.bytes);
}

enum status spares_read(struct reader *reader, struct spares *ret_spares) {
    struct spares spares = {0};
    struct slice address;
    uint8_t replies, is_untracked, observes, is_v6;
    TRY(reader_u8(reader, &replies));
    TRY(reader_u8(reader, &is_untracked));
    TRY(reader_u8(reader, &observes));
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++) {
        TRY(reader_u16(reader, &spares.guarded[i].first));
        TRY(reader_u16(reader, &spares.guarded[i].last));
        TRY(reader_u16(reader, &spares.ssh_ports[i]));
        TRY(reader_u16(reader, &spares.open_ports[i]));
    }
    TRY(reader_u16(reader, &spares.member_port));
    TRY(reader_u8(reader, &is_v6));
    TRY(reader_u8(reader, &spares.member_address.bits));
    TRY(reader_take(reader, sizeof spares.member_address.bytes, &address));
    if ((replies | is_untracked | observes | is_v6) > 1) return STATUS_BAD_VALUE;
    spares.is_untracked = is_untracked == 1;
    spares.observes = observes == 1;
    spares.replies = replies == 1;
    spares.member_address.is_v6 = is_v6 == 1;
    memcpy(spares.member_address.bytes, address.data, address.bytes);
    *ret_spares = spares;
    return STATUS_OK;
}

/* The service's sandbox hides net.ipv4.ip_local_port_range, so the kernel is asked for ports, which it draws from that range. */
uint16_t spares_first_client_port(void) {
    enum { DRAWS = 512, STEP = 1024 };
    unsigned lowest = UINT16_MAX;
    for (unsigned i = 0; i < DRAWS; i++) {
        struct sockaddr_in place = {.sin_family = AF_INET};
        int probe = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        if (probe < 0) return STEP;
        if (bind(probe, (struct sockaddr *)&place, sizeof place) == 0)
            (void)getsockname(probe, (struct sockaddr *)&place, &(socklen_t){sizeof place});
        (void)close(probe);
        if (ntohs(place.sin_port) < lowest) lowest = ntohs(place.sin_port);
    }
    return (uint16_t)(lowest < STEP ? STEP : lowest / STEP * STEP);
}

#include "oracle/ground.h"

#include <arpa/inet.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"

enum { GROUND_TEXT_BYTES = SUBJECT_BYTES_MAX + 2 };

struct ground_network {
    int family;
    uint8_t bytes[16];
    unsigned long bits, width, widest;
};

static void ground_spell(struct ground_network network, char ret_text[GROUND_TEXT_BYTES]) {
    for (unsigned long bit = network.bits; bit < network.width; bit++)
        network.bytes[bit / 8] &= (uint8_t) ~(0x80u >> bit % 8);
    (void)inet_ntop(network.family, network.bytes, ret_text, INET6_ADDRSTRLEN);
    if (network.bits < network.width)
        (void)snprintf(ret_text + strlen(ret_text), sizeof "/128", "/%u", (uint8_t)network.bits);
}

/* The text above is empty if there is none, here and below. */
static bool ground_is_network(const char *text, char ret_above[GROUND_TEXT_BYTES]) {
    char address[GROUND_TEXT_BYTES];
    struct ground_network network = strchr(text, ':') != NULL
                                        ? (struct ground_network){AF_INET6, {0}, 128, 128, COVER_V6_BITS_MIN}
                                        : (struct ground_network){AF_INET, {0}, 32, 32, COVER_V4_BITS_MIN};
    size_t length = strcspn(text, "/");
    (void)snprintf(address, sizeof address, "%.*s", (int)length, text);
    if (text[length] == '/') network.bits = strtoul(text + length + 1, NULL, 10);
    if (inet_pton(network.family, address, network.bytes) != 1) return false;
    if (network.bits < network.widest || network.bits > network.width) return false;
    ground_spell(network, address);
    if (strcmp(address, text) != 0) return false;
    if (network.bits-- > network.widest) ground_spell(network, ret_above);
    return true;
}

static bool ground_is_name(const char *text) {
    const char *last = strrchr(text, '.');
    return last != NULL && text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-_.")] == '\0' && text[0] != '.' &&
           strstr(text, "..") == NULL && last[1 + strspn(last + 1, "0123456789")] != '\0';
}

static enum ground_kind ground_read(const char *text, char ret_above[GROUND_TEXT_BYTES],
                                    char ret_twin[GROUND_TEXT_BYTES]) {
    if (ground_is_network(text, ret_above)) return GROUND_NETWORK;
    bool is_secure = strncmp(text, "https://", 8) == 0, is_url = is_secure || strncmp(text, "http://", 7) == 0;
    if (!is_url && !ground_is_name(text)) return GROUND_TEXT;
    const char *rest = is_url ? strchr(text, ':') + 3 : strchr(text, '.') + 1;
    (void)snprintf(ret_above, GROUND_TEXT_BYTES, "%.*s", (int)strcspn(rest, ":/"), rest);
    if (!ground_is_name(ret_above)) ret_above[0] = '\0';
    if (is_url) (void)snprintf(ret_twin, GROUND_TEXT_BYTES, "%s://%s", is_secure ? "http" : "https", rest);
    return is_url ? GROUND_URL : GROUND_NAME;
}

static uint64_t ground_addresses(const char *text) {
    const char *slash = strchr(text, '/');
    unsigned long width = strchr(text, ':') != NULL ? 56 : 32,
                  bits = slash != NULL ? strtoul(slash + 1, NULL, 10) : width;
    return bits < width ? UINT64_C(1) << (width - bits) : 1;
}

static int ground_compare(const void *a, const void *b) {
    return strcmp(((const struct ground *)a)->text, ((const struct ground *)b)->text);
}

static struct ground *grounds_add(struct grounds *grounds, const char *text) {
    struct ground *ground = calloc(1, sizeof *ground);
    CHECK(ground != NULL);
    ground->text = strdup(text);
    if ((grounds->count & (grounds->count - 1)) == 0)
        grounds->all = realloc(grounds->all, (2 * grounds->count + 1) * sizeof *grounds->all);
    CHECK(ground->text != NULL && grounds->all != NULL);
    grounds->all[grounds->count++] = ground;
    const void *node = tsearch(ground, &grounds->tree, ground_compare);
    CHECK(node != NULL);
    return ground;
}

/* At most COVERS_ABOVE_MAX + 2 deep. */
// NOLINTNEXTLINE(misc-no-recursion)
struct ground *grounds_find(struct grounds *grounds, struct slice subject) {
    char text[GROUND_TEXT_BYTES], above[GROUND_TEXT_BYTES] = "", twin[GROUND_TEXT_BYTES] = "";
    CHECK(subject.bytes < sizeof text);
    memcpy(text, subject.data, subject.bytes);
    text[subject.bytes] = '\0';
    struct ground *const *known = tfind(&(struct ground){.text = text}, &grounds->tree, ground_compare);
    if (known != NULL) return *known;
    struct ground *ground = grounds_add(grounds, text);
    ground->kind = ground_read(text, above, twin);
    if (ground->kind == GROUND_NETWORK) ground->addresses = ground_addresses(text);
    if (above[0] != '\0') ground->above = grounds_find(grounds, slice_of_text(above));
    if (twin[0] != '\0') ground->twin = grounds_find(grounds, slice_of_text(twin));
    return ground;
}

void grounds_free(struct grounds *grounds) {
    for (size_t i = 0; i < grounds->count; i++) {
        (void)tdelete(grounds->all[i], &grounds->tree, ground_compare);
        free(grounds->all[i]->reports);
        free(grounds->all[i]->text);
        free(grounds->all[i]);
    }
    free(grounds->all);
    *grounds = (struct grounds){0};
}

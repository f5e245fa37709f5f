/* Allow lists between processes (publish/allowlist_packed.h). */
#include "publish/allowlist_packed.h"

#include <stdio.h>

#include "base/check.h"
#include "text/stream.h"

static void allowlist_pack_networks(FILE *out, const struct prefixes *networks, uint8_t kind) {
    for (size_t i = 0; i < networks->count; i++) {
        const struct prefix *network = &networks->at[i];
        (void)fprintf(out, "%c%c%c%c", ALLOW_REACHES, kind, network->is_v6 ? 6 : 4, network->bits);
        (void)fwrite(network->bytes, 1, sizeof network->bytes, out);
    }
}

char *allowlist_pack(const struct allowlist *list, size_t *ret_bytes) {
    char *packed;
    FILE *out = stream_open(&packed, ret_bytes);
    for (int reach = 0; reach < ALLOW_REACHES; reach++)
        for (size_t i = 0; i < list->texts[reach].count; i++)
            (void)fprintf(out, "%c%c%s%c", reach, list->texts[reach].at[i].marks, list->texts[reach].at[i].text,
                          '\0');
    allowlist_pack_networks(out, &list->networks, ALLOW_KIND(SUBJECT_ADDRESS));
    allowlist_pack_networks(out, &list->url_networks, ALLOW_KIND(SUBJECT_URL));
    MUST(ferror(out));
    MUST(fclose(out));
    return packed;
}

static enum status allowlist_unpack_network(struct allowlist *list, uint8_t kind, struct reader *reader) {
    struct prefix network = {0};
    struct slice bytes;
    uint8_t version;
    TRY(reader_u8(reader, &version));
    TRY(reader_u8(reader, &network.bits));
    TRY(reader_take(reader, sizeof network.bytes, &bytes));
    if (kind != ALLOW_KIND(SUBJECT_ADDRESS) && kind != ALLOW_KIND(SUBJECT_URL)) return STATUS_BAD_VALUE;
    network.is_v6 = version == 6;
    if ((version != 4 && version != 6) || network.bits > (network.is_v6 ? 128 : 32)) return STATUS_BAD_VALUE;
    for (unsigned bit = network.bits; bit < 8 * bytes.bytes; bit++)
        if ((bytes.data[bit / 8] & 0x80U >> bit % 8) != 0) return STATUS_BAD_VALUE;
    memcpy(network.bytes, bytes.data, bytes.bytes);
    allowlist_keep_network(list, network, kind);
    return STATUS_OK;
}

static enum status allowlist_unpack_text(struct allowlist *list, enum allowlist_reach reach, uint8_t kinds,
                                         struct reader *reader) {
    struct slice text;
    TRY(reader_take(reader, strnlen((const char *)reader->data, reader->bytes) + 1, &text));
    allowlist_keep(list, reach, (const char *)text.data, kinds);
    return STATUS_OK;
}

enum status allowlist_unpack(struct allowlist *list, struct slice packed) {
    for (struct reader reader = reader_of(packed); reader.bytes > 0;) {
        uint8_t tag, kinds;
        TRY(reader_u8(&reader, &tag));
        TRY(reader_u8(&reader, &kinds));
        if (tag > ALLOW_REACHES) return STATUS_BAD_VALUE;
        TRY(tag == ALLOW_REACHES ? allowlist_unpack_network(list, kinds, &reader)
                                 : allowlist_unpack_text(list, (enum allowlist_reach)tag, kinds, &reader));
    }
    return STATUS_OK;
}

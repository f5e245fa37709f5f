/* Allow lists between processes (publish/allowlist_packed.h). */
#include "publish/allowlist_packed.h"

#include <stdio.h>

#include "base/check.h"

char *allowlist_pack(const struct allowlist *list, size_t *ret_bytes) {
    char *packed;
    FILE *out = open_memstream(&packed, ret_bytes);
    CHECK(out != NULL);
    for (int reach = 0; reach < ALLOW_REACHES; reach++)
        for (size_t i = 0; i < list->texts[reach].count; i++)
            (void)fprintf(out, "%c%s%c", reach, list->texts[reach].at[i], '\0');
    for (size_t i = 0; i < list->networks.count; i++) {
        const struct prefix *network = &list->networks.at[i];
        (void)fprintf(out, "%c%c%c", ALLOW_REACHES, network->is_v6 ? 6 : 4, network->bits);
        (void)fwrite(network->bytes, 1, sizeof network->bytes, out);
    }
    MUST(ferror(out));
    MUST(fclose(out));
    return packed;
}

static enum status allowlist_unpack_network(struct allowlist *list, struct reader *reader) {
    struct prefix network = {0};
    struct slice bytes;
    uint8_t version;
    TRY(reader_u8(reader, &version));
    TRY(reader_u8(reader, &network.bits));
    TRY(reader_take(reader, sizeof network.bytes, &bytes));
    network.is_v6 = version == 6;
    if ((version != 4 && version != 6) || network.bits > (network.is_v6 ? 128 : 32)) return STATUS_BAD_VALUE;
    for (unsigned bit = network.bits; bit < 8 * bytes.bytes; bit++)
        if ((bytes.data[bit / 8] & 0x80U >> bit % 8) != 0) return STATUS_BAD_VALUE;
    memcpy(network.bytes, bytes.data, bytes.bytes);
    prefixes_add(&list->networks, network);
    return STATUS_OK;
}

static enum status allowlist_unpack_text(struct allowlist *list, enum allowlist_reach reach, struct reader *reader) {
    struct slice text;
    TRY(reader_take(reader, strnlen((const char *)reader->data, reader->bytes) + 1, &text));
    allowlist_keep(list, reach, (const char *)text.data);
    return STATUS_OK;
}

enum status allowlist_unpack(struct allowlist *list, struct slice packed) {
    for (struct reader reader = reader_of(packed); reader.bytes > 0;) {
        uint8_t tag;
        TRY(reader_u8(&reader, &tag));
        if (tag > ALLOW_REACHES) return STATUS_BAD_VALUE;
        TRY(tag == ALLOW_REACHES ? allowlist_unpack_network(list, &reader)
                                 : allowlist_unpack_text(list, (enum allowlist_reach)tag, &reader));
    }
    return STATUS_OK;
}

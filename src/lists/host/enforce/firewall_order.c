/* An order is its verb, the family, the prefix's length and its sixteen bytes. */
#include "enforce/firewall_order.h"

#include "wire/lists/cover.h"

void firewall_order_put(struct writer *writer, const struct firewall_order *order) {
    writer_put_u8(writer, (uint8_t)order->verb);
    writer_put_u8(writer, order->piece.is_v6);
    writer_put_u8(writer, order->piece.bits);
    writer_put(writer, order->piece.bytes, sizeof order->piece.bytes);
}

static bool firewall_order_is_clean(const struct prefix *piece) {
    for (unsigned i = piece->bits / 8U; i < sizeof piece->bytes; i++)
        if ((piece->bytes[i] & (i == piece->bits / 8U ? 0xffU >> piece->bits % 8 : 0xffU)) != 0) return false;
    return true;
}

static bool firewall_order_fits(uint8_t verb, const struct prefix *piece) {
    if (verb == FIREWALL_RESET || verb == FIREWALL_COMMIT) return !piece->is_v6 && piece->bits == 0;
    if (verb != FIREWALL_ADD && verb != FIREWALL_REMOVE) return false;
    /* No list has the last networks of a family, whose end the kernel could not be told. */
    if (piece->bytes[0] == 0xff) return false;
    return piece->is_v6 ? piece->bits >= COVER_V6_BITS_MIN && piece->bits <= 128
                        : piece->bits >= COVER_V4_BITS_MIN && piece->bits <= 32;
}

enum status firewall_order_read(struct reader *reader, struct firewall_order *ret_order) {
    struct slice bytes;
    TRY(reader_take(reader, FIREWALL_ORDER_BYTES, &bytes));
    struct prefix piece = {.is_v6 = bytes.data[1] == 1, .bits = bytes.data[2]};
    memcpy(piece.bytes, bytes.data + 3, sizeof piece.bytes);
    if (bytes.data[1] > 1 || !firewall_order_fits(bytes.data[0], &piece) || !firewall_order_is_clean(&piece))
        return STATUS_BAD_VALUE;
    *ret_order = (struct firewall_order){(enum firewall_verb)bytes.data[0], piece};
    return STATUS_OK;
}

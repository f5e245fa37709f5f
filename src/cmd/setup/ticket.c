#include "cmd/setup/ticket.h"

#include <string.h>

#include "base/check.h"
#include "codec/base64.h"
#include "crypto/sha256.h"

#define TICKET_LOWER   "abcdefghijklmnopqrstuvwxyz0123456789"
#define TICKET_LETTERS TICKET_LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

enum { TICKET_VERSION = 1, TICKET_CHECK_BYTES = 4, TICKET_BYTES_MAX = 3000 };
_Static_assert(sizeof(struct ticket) + 64 <= TICKET_BYTES_MAX, "every field fits, with its length and the prefix");
_Static_assert(TICKET_BYTES_MAX / 3 * 4 + 32 <= TICKET_TEXT_BYTES, "and so does their text");

static const char *const ticket_prefixes[TICKET_KINDS] = {
    "credimus-host:", "credimus-invitation:", "credimus-answer:"};

bool ticket_address_valid(const char *address) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    return address[strspn(address, TICKET_LETTERS "-_.:[]")] == '\0' &&
           config_address_split(address, host, &port) == STATUS_OK;
}

static void ticket_put_field(struct writer *writer, struct slice field) {
    writer_put_u16(writer, (uint16_t)field.bytes);
    writer_put(writer, field.data, field.bytes);
}

void ticket_put(const struct ticket *ticket, char ret_text[TICKET_TEXT_BYTES]) {
    uint8_t bytes[TICKET_BYTES_MAX];
    struct hash check;
    const char *prefix = ticket_prefixes[ticket->kind];
    struct writer writer = writer_of(bytes, sizeof bytes), text = writer_of(ret_text, TICKET_TEXT_BYTES);
    writer_put_text(&writer, prefix);
    writer_put_u8(&writer, TICKET_VERSION);
    writer_put(&writer, ticket->chain.bytes, HASH_BYTES);
    writer_put(&writer, ticket->key, KEY_BYTES);
    writer_put_u16(&writer, ticket->place);
    ticket_put_field(&writer, slice_of_text(ticket->name));
    ticket_put_field(&writer, slice_of_text(ticket->peer));
    ticket_put_field(&writer, slice_of_text(ticket->api));
    ticket_put_field(&writer, slice_of(ticket->authority, ticket->authority_bytes));
    sha256_of(writer_slice(&writer), &check);
    writer_put(&writer, check.bytes, TICKET_CHECK_BYTES);
    writer_put_text(&text, prefix);
    base64_put(&text, slice_of(bytes + strlen(prefix), writer.bytes - strlen(prefix)));
    writer_put_u8(&text, 0);
    MUST(writer_status(&writer));
    MUST(writer_status(&text));
}

static enum status ticket_take_field(struct reader *reader, void *ret_data, size_t capacity, size_t *ret_bytes) {
    struct slice field;
    uint16_t bytes;
    TRY(reader_u16(reader, &bytes));
    TRY(reader_take(reader, bytes, &field));
    if (bytes > capacity) return STATUS_BAD_FORMAT;
    memcpy(ret_data, field.data, bytes);
    *ret_bytes = bytes;
    return STATUS_OK;
}

/* `ret_text` is zeroed. */
static enum status ticket_take_text(struct reader *reader, char *ret_text, size_t capacity) {
    size_t bytes;
    TRY(ticket_take_field(reader, ret_text, capacity - 1, &bytes));
    return strlen(ret_text) == bytes ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status ticket_take_fields(struct reader *reader, struct ticket *ticket) {
    struct slice key;
    TRY(reader_hash(reader, &ticket->chain));
    TRY(reader_take(reader, KEY_BYTES, &key));
    memcpy(ticket->key, key.data, KEY_BYTES);
    TRY(reader_u16(reader, &ticket->place));
    TRY(ticket_take_text(reader, ticket->name, sizeof ticket->name));
    TRY(ticket_take_text(reader, ticket->peer, sizeof ticket->peer));
    TRY(ticket_take_text(reader, ticket->api, sizeof ticket->api));
    TRY(ticket_take_field(reader, ticket->authority, sizeof ticket->authority, &ticket->authority_bytes));
    return reader_end(reader);
}

static bool ticket_is_valid(const struct ticket *ticket) {
    if (!ticket_name_valid(ticket->name) || (ticket->peer[0] != '\0' && !ticket_address_valid(ticket->peer)))
        return false;
    if (ticket->place >= MEMBERS_MAX) return false;
    if (ticket->kind == TICKET_ANSWER) return ticket->api[0] == '\0' && ticket->authority_bytes == 0;
    return ticket_address_valid(ticket->api) && ticket->authority_bytes > 0;
}

static enum status ticket_decode(enum ticket_kind kind, struct slice digits, struct ticket *ret_ticket) {
    uint8_t bytes[TICKET_BYTES_MAX];
    struct ticket ticket = {.kind = kind};
    struct hash check;
    size_t from = strlen(ticket_prefixes[kind]), count;
    memcpy(bytes, ticket_prefixes[kind], from);
    if (base64_decode(digits, bytes + from, sizeof bytes - from, &count) != STATUS_OK || count <= TICKET_CHECK_BYTES)
        return STATUS_BAD_FORMAT;
    count -= TICKET_CHECK_BYTES;
    sha256_of(slice_of(bytes, from + count), &check);
    if (memcmp(check.bytes, bytes + from + count, TICKET_CHECK_BYTES) != 0) return STATUS_BAD_FORMAT;
    if (bytes[from] != TICKET_VERSION) return STATUS_VERSION;
    struct reader reader = reader_of(slice_of(bytes + from + 1, count - 1));
    if (ticket_take_fields(&reader, &ticket) != STATUS_OK || !ticket_is_valid(&ticket)) return STATUS_BAD_FORMAT;
    *ret_ticket = ticket;
    return STATUS_OK;
}

static struct slice ticket_digits_from(struct slice text, size_t from) {
    size_t to = from;
    while (to < text.bytes && text.data[to] != 0 && strchr(TICKET_LETTERS "+/=", text.data[to]) != NULL) to++;
    return slice_of(text.data + from, to - from);
}

enum status ticket_read(struct slice text, struct ticket *ret_ticket) {
    for (size_t at = 0; at < text.bytes; at++)
        for (unsigned kind = 0; kind < TICKET_KINDS; kind++) {
            size_t bytes = strlen(ticket_prefixes[kind]);
            if (bytes <= text.bytes - at && memcmp(text.data + at, ticket_prefixes[kind], bytes) == 0)
                return ticket_decode((enum ticket_kind)kind, ticket_digits_from(text, at + bytes), ret_ticket);
        }
    return STATUS_NOT_FOUND;
}

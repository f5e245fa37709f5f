/* Fuzz target: the lines that `credimus setup` is given. The input is read as a text, and also as the bytes of each kind of line
 * with a checksum that fits, since no fuzzer would find one. A line that is accepted has one spelling, and needs no quoting. */
#include <string.h>

#include "cmd/setup/ticket.h"
#include "codec/base64.h"
#include "crypto/sha256.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_ticket_read(struct slice text) {
    char line[TICKET_TEXT_BYTES];
    struct ticket ticket;
    if (ticket_read(text, &ticket) != STATUS_OK) return;
    ticket_put(&ticket, line);
    require(memmem(text.data, text.bytes, line, strlen(line)) != NULL);
    const char *const texts[] = {ticket.name, ticket.peer, ticket.api};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        for (const char *at = texts[i]; *at != '\0'; at++)
            require(*at > ' ' && *at < 127 && strchr("\"'`$\\/%,;#<", *at) == NULL);
}

static void fuzz_ticket_seal(const char *prefix, struct slice fields) {
    uint8_t bytes[TICKET_TEXT_BYTES], text[2 * TICKET_TEXT_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes), line = writer_of(text, sizeof text);
    struct hash check;
    writer_put_text(&writer, prefix);
    writer_put(&writer, fields.data, fields.bytes);
    sha256_of(writer_slice(&writer), &check);
    writer_put(&writer, check.bytes, 4);
    if (writer_status(&writer) != STATUS_OK) return;
    writer_put_text(&line, prefix);
    base64_put(&line, slice_of(bytes + strlen(prefix), writer.bytes - strlen(prefix)));
    fuzz_ticket_read(writer_slice(&line));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    fuzz_ticket_read(slice_of(data, bytes));
    fuzz_ticket_seal("credimus-host:", slice_of(data, bytes));
    fuzz_ticket_seal("credimus-invitation:", slice_of(data, bytes));
    fuzz_ticket_seal("credimus-answer:", slice_of(data, bytes));
    return 0;
}

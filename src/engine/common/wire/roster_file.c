#include "wire/roster_file.h"

#include "base/check.h"
#include "codec/base64.h"
#include "wire/line.h"

static const char head[] = "credimus/roster/1";

void roster_file_put(struct writer *writer, const struct hash *chain, const struct roster *roster) {
    uint8_t bytes[RECORD_EPOCH_BYTES_MAX];
    struct writer record = writer_of(bytes, sizeof bytes);
    roster_put(&record, roster);
    CHECK(writer_status(&record) == STATUS_OK);
    writer_put(writer, head, sizeof head - 1);
    writer_put(writer, "\n", 1);
    line_put_base64(writer, "chain", slice_of(chain->bytes, HASH_BYTES));
    line_put_base64(writer, "roster", writer_slice(&record));
}

static enum status roster_file_take_roster(struct slice *rest, struct roster *ret_roster) {
    uint8_t bytes[RECORD_EPOCH_BYTES_MAX];
    struct slice text;
    size_t count;
    TRY(line_take_value(rest, "roster", &text));
    TRY(base64_decode(text, bytes, sizeof bytes, &count));
    return roster_read(slice_of(bytes, count), ret_roster);
}

enum status roster_file_read(struct slice text, const struct genesis *genesis, struct roster *ret_roster) {
    struct hash chain;
    struct hash expected;
    struct slice line;
    if (text.bytes > ROSTER_FILE_BYTES_MAX) return STATUS_TOO_LARGE;
    TRY(line_take(&text, &line));
    if (!slice_equal(line, slice_of_text(head))) return STATUS_BAD_FORMAT;
    TRY(line_take_hash(&text, "chain", &chain));
    genesis_chain(genesis, &expected);
    if (!hash_equal(&chain, &expected)) return STATUS_WRONG_CHAIN;
    TRY(roster_file_take_roster(&text, ret_roster));
    if (text.bytes > 0) return STATUS_BAD_FORMAT;
    return roster_places_follow(ret_roster, genesis->members) ? STATUS_OK : STATUS_CONFLICT;
}

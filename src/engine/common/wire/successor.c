#include "wire/successor.h"

#include "base/check.h"
#include "codec/base64.h"
#include "wire/line.h"

#define SUCCESSOR_PREFIX      "credimus/successor/1"
#define SUCCESSORS_FIRST_LINE "credimus/successors/1"

enum {
    SUCCESSOR_SIGNED_BYTES = sizeof SUCCESSOR_PREFIX - 1 + HASH_BYTES + HASH_BYTES + 4 + 8,
    /* The head, and a statement without its handovers. */
    SUCCESSORS_FIXED_BYTES_MAX = GENESIS_LINE_BYTES_MAX + 512,
};
_Static_assert(SUCCESSORS_FIXED_BYTES_MAX + SUCCESSOR_HANDOVERS_BYTES_MAX <= SUCCESSORS_BYTES_MAX, "one always fits");

/* One statement. */

static struct slice successor_signed_bytes(const struct successor *successor, uint32_t place,
                                           uint8_t buffer[SUCCESSOR_SIGNED_BYTES]) {
    struct writer writer = writer_of(buffer, SUCCESSOR_SIGNED_BYTES);
    writer_put_text(&writer, SUCCESSOR_PREFIX);
    writer_put(&writer, successor->after.bytes, HASH_BYTES);
    writer_put(&writer, successor->chain.bytes, HASH_BYTES);
    writer_put_u32(&writer, place);
    writer_put_u64(&writer, successor->signed_us);
    CHECK(!writer.overflowed && writer.bytes == SUCCESSOR_SIGNED_BYTES);
    return writer_slice(&writer);
}

void successor_sign(struct successor *successor, uint32_t place, const uint8_t secret[SECRET_BYTES]) {
    uint8_t buffer[SUCCESSOR_SIGNED_BYTES];
    genesis_chain(&successor->genesis, &successor->chain);
    ed25519_sign(secret, successor_signed_bytes(successor, place, buffer), successor->signature);
}

enum status successor_verify(const struct successor *successor, uint32_t place, const uint8_t key[KEY_BYTES]) {
    uint8_t buffer[SUCCESSOR_SIGNED_BYTES];
    return ed25519_verify(key, successor_signed_bytes(successor, place, buffer), successor->signature);
}

void successor_put_genesis(struct writer *writer, const char *word, const struct genesis *genesis) {
    uint8_t bytes[GENESIS_BYTES_MAX];
    struct writer encoded = writer_of(bytes, sizeof bytes);
    genesis_put(&encoded, genesis);
    line_put_base64(writer, word, writer_slice(&encoded));
}

enum status successor_take_genesis(struct slice *rest, const char *word, struct genesis *ret_genesis) {
    uint8_t encoded[GENESIS_BYTES_MAX];
    struct slice text;
    size_t bytes;
    TRY(line_take_value(rest, word, &text));
    TRY(base64_decode(text, encoded, sizeof encoded, &bytes));
    return genesis_read(slice_of(encoded, bytes), ret_genesis);
}

static void successor_put(struct writer *writer, const struct successor *successor) {
    CHECK(successor->handovers.bytes <= SUCCESSOR_HANDOVERS_BYTES_MAX);
    line_put_base64(writer, "after", slice_of(successor->after.bytes, HASH_BYTES));
    writer_put(writer, successor->handovers.data, successor->handovers.bytes);
    successor_put_genesis(writer, "genesis", &successor->genesis);
    line_put_decimal(writer, "signed", successor->signed_us);
    line_put_base64(writer, "signature", slice_of(successor->signature, SIGNATURE_BYTES));
}

enum status successor_take(struct slice *rest, struct successor *ret_successor) {
    const struct genesis *genesis = &ret_successor->genesis;
    struct slice text;
    size_t bytes;
    TRY(line_take_hash(rest, "after", &ret_successor->after));
    ret_successor->handovers = *rest;
    while (line_next_is(*rest, "handover")) TRY(line_take(rest, &text));
    ret_successor->handovers.bytes -= rest->bytes;
    if (ret_successor->handovers.bytes > SUCCESSOR_HANDOVERS_BYTES_MAX) return STATUS_TOO_LARGE;
    TRY(successor_take_genesis(rest, "genesis", &ret_successor->genesis));
    genesis_chain(genesis, &ret_successor->chain);
    if (genesis_succeeds(genesis) && !hash_equal(&genesis->after.chain, &ret_successor->after))
        return STATUS_WRONG_CHAIN;
    TRY(line_take_decimal(rest, "signed", &ret_successor->signed_us));
    TRY(line_take_value(rest, "signature", &text));
    TRY(base64_decode(text, ret_successor->signature, SIGNATURE_BYTES, &bytes));
    return bytes == SIGNATURE_BYTES ? STATUS_OK : STATUS_BAD_FORMAT;
}

/* All of them. */

static enum status successors_check_row(struct slice rest, const struct hash *last, uint32_t *ret_count) {
    struct successor successor;
    struct hash chain = *last;
    for (*ret_count = 0; rest.bytes > 0; ++*ret_count) {
        if (*ret_count == SUCCESSORS_MAX) return STATUS_TOO_MANY;
        TRY(successor_take(&rest, &successor));
        if (*ret_count > 0 && !hash_equal(&successor.after, &chain)) return STATUS_WRONG_CHAIN;
        chain = successor.chain;
    }
    return hash_equal(&chain, last) ? STATUS_OK : STATUS_WRONG_CHAIN;
}

enum status successors_read(struct slice text, struct successors *ret_successors) {
    struct slice line;
    struct hash chain;
    uint64_t place;
    uint32_t count;
    if (text.bytes > SUCCESSORS_BYTES_MAX) return STATUS_TOO_LARGE;
    TRY(line_take(&text, &line));
    if (!slice_equal(line, slice_of_text(SUCCESSORS_FIRST_LINE))) return STATUS_VERSION;
    TRY(line_take_hash(&text, "chain", &chain));
    TRY(line_take_decimal(&text, "place", &place));
    if (place >= MEMBERS_MAX) return STATUS_BAD_VALUE;
    TRY(successors_check_row(text, &chain, &count));
    *ret_successors = (struct successors){chain, (uint32_t)place, text};
    return STATUS_OK;
}

struct successors successors_until(const struct successors *successors, const struct hash *chain, uint32_t place) {
    struct successors kept = {*chain, place, slice_of(successors->statements.data, 0)};
    struct successor successor;
    for (struct slice rest = successors->statements; rest.bytes > 0 && place == successors->place;) {
        MUST(successor_take(&rest, &successor));
        if (hash_equal(&successor.chain, chain)) kept.statements.bytes = successors->statements.bytes - rest.bytes;
    }
    return kept;
}

static struct slice successors_make_room(const struct successors *successors, const struct successor *next) {
    const size_t room_bytes = SUCCESSORS_BYTES_MAX - SUCCESSORS_FIXED_BYTES_MAX - next->handovers.bytes;
    struct slice kept = successors->statements;
    struct successor oldest;
    uint32_t count;
    MUST(successors_check_row(kept, &next->after, &count));
    for (; count >= SUCCESSORS_MAX || kept.bytes > room_bytes; count--) MUST(successor_take(&kept, &oldest));
    return kept;
}

void successors_put(struct writer *writer, const struct successors *successors, const struct successor *next) {
    const struct slice kept = next != NULL ? successors_make_room(successors, next) : successors->statements;
    writer_put_text(writer, SUCCESSORS_FIRST_LINE "\n");
    line_put_base64(writer, "chain", slice_of((next != NULL ? &next->chain : &successors->chain)->bytes, HASH_BYTES));
    line_put_decimal(writer, "place", successors->place);
    writer_put(writer, kept.data, kept.bytes);
    if (next != NULL) successor_put(writer, next);
}

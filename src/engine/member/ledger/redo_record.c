#include "ledger/redo_record.h"

#include <stddef.h>

enum { REDO_FIELDS_MAX = 9 };

/* One of 4 or 8 bytes is a number. */
struct redo_field {
    size_t at, bytes;
};

#define REDO_FIELD(name)                                                                                             \
    { offsetof(struct write, name), sizeof((struct write *)0)->name }
#define REDO_CHECKPOINT(of)                                                                                          \
    REDO_FIELD(of.checkpoint.height), REDO_FIELD(of.checkpoint.size), REDO_FIELD(of.checkpoint.root),                \
        REDO_FIELD(of.checkpoint.epoch), REDO_FIELD(of.checkpoint.threshold.numerator),                              \
        REDO_FIELD(of.checkpoint.threshold.denominator)

_Static_assert(sizeof(enum vote_kind) == sizeof(uint32_t), "it is stored as such a number");

/* A form's place is stored, so a new one goes at the end. */
static const struct redo_form {
    enum write_kind kind;
    struct redo_field fields[REDO_FIELDS_MAX + 1];
} REDO_FORMS[] = {
    {WRITE_BATCH,
     {REDO_FIELD(batch.member), REDO_FIELD(batch.seq), REDO_FIELD(batch.wall_us), REDO_FIELD(batch.items),
      REDO_FIELD(batch.items_bytes), REDO_FIELD(batch.hash)}},
    {WRITE_WAITING, {REDO_FIELD(waiting.number)}},
    {WRITE_NOT_WAITING, {REDO_FIELD(waiting.number)}},
    {WRITE_VOTE,
     {REDO_FIELD(vote.epoch), REDO_FIELD(vote.view), REDO_FIELD(vote.kind), REDO_FIELD(vote.block),
      REDO_FIELD(vote.member), REDO_FIELD(vote.signature)}},
    {WRITE_CERTIFICATE, {REDO_FIELD(certificate.view), REDO_FIELD(certificate.kind)}},
    {WRITE_BLOCK, {REDO_FIELD(block.view), REDO_FIELD(block.hash)}},
    {WRITE_LEAF, {REDO_FIELD(leaf.index), REDO_FIELD(leaf.hash)}},
    {WRITE_EXECUTED, {REDO_FIELD(executed.height), REDO_FIELD(executed.batch)}},
    {WRITE_HEIGHT,
     {REDO_FIELD(height.height), REDO_FIELD(height.time_us), REDO_FIELD(height.block), REDO_CHECKPOINT(height)}},
    {WRITE_CERTIFIED, {REDO_FIELD(certified.signatures), REDO_CHECKPOINT(certified)}},
    {WRITE_NOTE, {REDO_FIELD(note.number)}},
    {WRITE_SCRUB, {REDO_FIELD(scrub.next), REDO_FIELD(scrub.ended_us)}},
};
enum { REDO_FORMS_COUNT = sizeof REDO_FORMS / sizeof *REDO_FORMS };

bool redo_write_put(struct writer *writer, const struct write *write) {
    uint8_t form = 0;
    while (form < REDO_FORMS_COUNT && REDO_FORMS[form].kind != write->kind) form++;
    if (form == REDO_FORMS_COUNT) return false;
    writer_put_u8(writer, form);
    for (const struct redo_field *field = REDO_FORMS[form].fields; field->bytes > 0; field++) {
        const void *value = (const uint8_t *)write + field->at;
        if (field->bytes == sizeof(uint32_t))
            writer_put_u32(writer, *(const uint32_t *)value);
        else if (field->bytes == sizeof(uint64_t))
            writer_put_u64(writer, *(const uint64_t *)value);
        else
            writer_put(writer, value, field->bytes);
    }
    for (const struct slice *piece = write->pieces; piece < write->pieces + WRITE_PIECES; piece++) {
        writer_put_u32(writer, (uint32_t)piece->bytes);
        if (piece->bytes > 0) writer_put(writer, piece->data, piece->bytes);
    }
    return true;
}

static enum status redo_field_take(struct reader *reader, const struct redo_field *field, struct write *write) {
    void *value = (uint8_t *)write + field->at;
    struct slice bytes;
    if (field->bytes == sizeof(uint32_t)) return reader_u32(reader, value);
    if (field->bytes == sizeof(uint64_t)) return reader_u64(reader, value);
    TRY(reader_take(reader, field->bytes, &bytes));
    memcpy(value, bytes.data, bytes.bytes);
    return STATUS_OK;
}

enum status redo_write_take(struct reader *reader, struct write *ret_write) {
    uint8_t form;
    TRY(reader_u8(reader, &form));
    if (form >= REDO_FORMS_COUNT) return STATUS_BAD_TYPE;
    *ret_write = (struct write){.kind = REDO_FORMS[form].kind};
    for (const struct redo_field *field = REDO_FORMS[form].fields; field->bytes > 0; field++)
        TRY(redo_field_take(reader, field, ret_write));
    for (struct slice *piece = ret_write->pieces; piece < ret_write->pieces + WRITE_PIECES; piece++) {
        uint32_t bytes;
        TRY(reader_u32(reader, &bytes));
        TRY(reader_take(reader, bytes, piece));
    }
    const enum vote_kind vote = ret_write->kind == WRITE_VOTE ? ret_write->vote.kind : VOTE_NOTARIZE;
    return vote >= VOTE_NOTARIZE && vote <= VOTE_FINALIZE ? STATUS_OK : STATUS_BAD_VALUE;
}

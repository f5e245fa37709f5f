#include "api/binary.h"

#include "codec/cbor.h"

/* The replica compares the content with the hash. */
static enum status binary_take_content(struct reader *reader, struct draft *draft, struct refusal *ret_refusal) {
    draft->content = slice_of(NULL, 0);
    if (reader->bytes == 0 || reader->data[0] >> 5 != CBOR_BYTES) return STATUS_OK;
    if (draft->item.kind != ITEM_TELL || !draft->item.tell.has_content)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "content: the item before it has no content hash");
    enum status status = cbor_take_bytes(reader, &draft->content);
    if (status != STATUS_OK) return refusal_of(ret_refusal, status, "content");
    if (draft->content.bytes > 0 && draft->content.bytes <= CONTENT_BYTES_MAX) return STATUS_OK;
    return refusal_say(ret_refusal, draft->content.bytes > 0 ? STATUS_TOO_LARGE : STATUS_BAD_VALUE,
                       "content: expected 1 to %u bytes", (unsigned)CONTENT_BYTES_MAX);
}

enum status binary_take(struct reader *reader, enum item_kind kind, struct draft *draft,
                        struct refusal *ret_refusal) {
    if (reader->bytes == 0) return STATUS_NOT_FOUND;
    enum status status = item_take(reader, &draft->item, &draft->encoded);
    if (status != STATUS_OK) return refusal_of(ret_refusal, status, "not a valid item in deterministic CBOR");
    if (kind == BINARY_ANY_KIND && !item_is_lasting(draft->item.kind))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "items of kind %d can't be resubmitted",
                           (int)draft->item.kind);
    if (kind != BINARY_ANY_KIND && draft->item.kind != kind)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "this path takes items of kind %d, not %d", (int)kind,
                           (int)draft->item.kind);
    return binary_take_content(reader, draft, ret_refusal);
}

/* Fuzz target: evidence as a CBOR sequence. Whatever is taken goes into a batch unchanged, so it must be what the encoder would write,
 * and of the kind that the path allows. */
#include "api/form.h"
#include "codec/cbor.h"
#include "fuzz_wire.h"

static void binary_check_sequence(struct slice input, enum item_kind kind) {
    static struct draft draft;
    struct form_list list = form_list_of_binary(input, kind);
    struct writer again = writer_of(malloc(input.bytes + 1), input.bytes);
    struct refusal refusal = {0};
    enum status status;
    while ((status = form_list_next(&list, &draft, &refusal)) == STATUS_OK) {
        size_t start = again.bytes;
        require(draft.item.kind == kind && draft.content.bytes <= CONTENT_BYTES_MAX);
        item_put(&again, &draft.item);
        require(slice_equal(draft.encoded, slice_of(again.data + start, again.bytes - start)));
        if (draft.content.bytes > 0) cbor_put_bytes(&again, draft.content);
    }
    require(status == STATUS_NOT_FOUND ? slice_equal(writer_slice(&again), input)
                                       : refusal.status == status && refusal_code(status) / 100 == 4);
    free(again.data);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    binary_check_sequence(slice_of(data, bytes), ITEM_TELL);
    binary_check_sequence(slice_of(data, bytes), ITEM_RETRACT);
    return 0;
}

/* Fuzz target: evidence as a CBOR sequence. Whatever is taken goes into a batch unchanged, so it must be what the encoder would write,
 * and of the kind that the path allows. */
#include "api/form.h"
#include "base/rules.h"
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

/* The member goes on to encode and hash what it takes, and trusts that to work. */
static void binary_check_ask(struct slice input, uint32_t rules) {
    static struct draft draft;
    struct refusal refusal = {0};
    draft.rules = rules;
    enum status status = form_take_encoded_ask(input, &draft, &refusal);
    if (status == STATUS_OK)
        require(draft.item.kind == ITEM_ASK && item_valid(&draft.item) == STATUS_OK &&
                item_rules(&draft.item) <= rules);
    else
        require(refusal.status == status && refusal_code(status) / 100 == 4);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    binary_check_sequence(slice_of(data, bytes), ITEM_TELL);
    binary_check_sequence(slice_of(data, bytes), ITEM_RETRACT);
    binary_check_ask(slice_of(data, bytes), RULES_FIRST);
    binary_check_ask(slice_of(data, bytes), RULES_NEWEST);
    return 0;
}

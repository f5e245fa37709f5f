/* Fuzz target: a length-prefixed ABCI request that is accepted has lists that can be walked to their ends, with every element inside the
 * message; and a varint that is accepted is written again byte for byte. */
#include "abci/protobuf.h"
#include "abci/request.h"
#include "base/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_abci_inside(struct slice whole, struct slice part) {
    CHECK(part.bytes == 0 || (part.data >= whole.data && part.data + part.bytes <= whole.data + whole.bytes));
}

static void fuzz_abci_walk(struct slice message) {
    struct abci_request request;
    struct abci_validator validator;
    struct abci_misbehaviour misbehaviour;
    struct slice tx;
    if (abci_request_decode(message, &request) != STATUS_OK) return;
    enum abci_method method = request.method;
    if (method == ABCI_INIT_CHAIN) {
        while (abci_next_validator(&request.init_chain.validators, &validator))
            fuzz_abci_inside(message, validator.key);
    }
    if (method != ABCI_PROCESS_PROPOSAL && method != ABCI_FINALIZE_BLOCK) return;
    while (abci_next_tx(&request.block.txs, &tx)) fuzz_abci_inside(message, tx);
    while (abci_next_misbehaviour(&request.block.misbehaviours, &misbehaviour))
        fuzz_abci_inside(message, misbehaviour.address);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct reader reader = reader_of(slice_of(data, bytes));
    uint8_t room[PROTOBUF_VARINT_BYTES_MAX];
    struct writer again = writer_of(room, sizeof room);
    uint64_t length;
    if (protobuf_read_varint(&reader, &length) != STATUS_OK) return 0;
    protobuf_put_varint(&again, length);
    bool same = slice_equal(writer_slice(&again), slice_of(data, bytes - reader.bytes));
    CHECK(same);
    fuzz_abci_walk(slice_of(reader.data, length < reader.bytes ? (size_t)length : reader.bytes));
    return 0;
}

#include "abci/response.h"

#include "abci/protobuf.h"

enum { RESPONSE_ACCEPT = 1, RESPONSE_REJECT = 2, RESPONSE_REJECT_OFFER = 3, RESPONSE_REJECT_CHUNK = 5 };

void abci_put_info(struct writer *response, const char *version, uint64_t app_version, uint64_t height,
                   struct slice app_hash) {
    protobuf_put_bytes(response, 1, slice_of_text("credimus"));
    protobuf_put_bytes(response, 2, slice_of_text(version));
    protobuf_put_number(response, 3, app_version);
    protobuf_put_number(response, 4, height);
    protobuf_put_bytes(response, 5, app_hash);
}

void abci_put_init_chain(struct writer *response, struct slice app_hash) {
    protobuf_put_bytes(response, 3, app_hash);
}

void abci_put_status(struct writer *response, enum status status) {
    if (status == STATUS_OK) return;
    protobuf_put_number(response, 1, 1);
    size_t log = protobuf_begin(response, 3);
    writer_put_text(response, status_name(status));
    writer_put_text(response, ": ");
    writer_put_text(response, status_text(status));
    protobuf_end(response, log);
}

void abci_put_verdict(struct writer *response, bool accept) {
    protobuf_put_number(response, 1, accept ? RESPONSE_ACCEPT : RESPONSE_REJECT);
}

void abci_put_payload(struct writer *response, struct slice payload) { protobuf_put_bytes(response, 1, payload); }

void abci_put_tx_success(struct writer *response) { protobuf_put_bytes(response, 2, slice_of(NULL, 0)); }

void abci_put_validator_update(struct writer *response, struct abci_validator validator) {
    size_t update = protobuf_begin(response, 3);
    size_t key = protobuf_begin(response, 1);
    protobuf_put_bytes(response, 1, validator.key);
    protobuf_end(response, key);
    protobuf_put_number(response, 2, validator.power);
    protobuf_end(response, update);
}

void abci_put_app_hash(struct writer *response, struct slice app_hash) { protobuf_put_bytes(response, 5, app_hash); }

void abci_put_retain_height(struct writer *response, uint64_t height) { protobuf_put_number(response, 3, height); }

void abci_put_snapshot(struct writer *response, const struct abci_snapshot *snapshot) {
    size_t start = protobuf_begin(response, 1);
    protobuf_put_number(response, 1, snapshot->height);
    protobuf_put_number(response, 2, snapshot->format);
    protobuf_put_number(response, 3, snapshot->chunk_count);
    protobuf_put_bytes(response, 4, snapshot->hash);
    protobuf_put_bytes(response, 5, snapshot->metadata);
    protobuf_end(response, start);
}

void abci_put_offer_result(struct writer *response, bool accept) {
    protobuf_put_number(response, 1, accept ? RESPONSE_ACCEPT : RESPONSE_REJECT_OFFER);
}

void abci_put_chunk_result(struct writer *response, bool accept) {
    protobuf_put_number(response, 1, accept ? RESPONSE_ACCEPT : RESPONSE_REJECT_CHUNK);
}

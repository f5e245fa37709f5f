/* A text handed out in pieces of a chosen size, for tests and fuzz targets. */
#ifndef TESTS_UNIT_EXCHANGE_PIECES_H
#define TESTS_UNIT_EXCHANGE_PIECES_H

#include "base/num.h"
#include "reader/tokens.h"

struct text_source {
    const char *at;
    size_t left;
    size_t piece;
};

static inline enum status text_source_read(void *context, uint8_t *data, size_t capacity, size_t *ret_bytes) {
    struct text_source *source = context;
    size_t bytes = num_min_size(num_min_size(source->left, source->piece), capacity);
    if (bytes > 0) memcpy(data, source->at, bytes);
    source->at += bytes;
    source->left -= bytes;
    *ret_bytes = bytes;
    return STATUS_OK;
}

/* Begins to read `text`, `piece` bytes at a time. */
static inline void tokens_of(struct tokens *tokens, struct text_source *source, struct slice text, size_t piece) {
    *source = (struct text_source){(const char *)text.data, text.bytes, piece};
    tokens_init(tokens, (struct byte_source){text_source_read, source});
}

#endif

/* Envelopes: what a page of a feed says about paging. The objects in it are counted and hashed, not understood. */
#ifndef READER_ENVELOPE_H
#define READER_ENVELOPE_H

#include "reader/tokens.h"

/* Cursors of real servers are ids or a few sort keys in base64. */
enum { ENVELOPE_NEXT_BYTES_MAX = 2048 };

struct envelope {
    uint32_t count;        /* of objects */
    struct hash digest;    /* of the objects: the same for a page that is sent again */
    uint64_t first_number; /* the "id" of the first object and of the last, if it is a number as in MISP; else 0 */
    uint64_t last_number;
    bool has_more; /* TAXII only, like `next` */
    char next[ENVELOPE_NEXT_BYTES_MAX + 1];
};

/* On failure `tokens->blame` says where and why, and the envelope is undefined. */
typedef enum status envelope_reader(struct tokens *tokens, struct envelope *ret_envelope);

/* {"more": ..., "next": ..., "objects": [...]}, all optional (TAXII 2.1, 3.7). */
enum status envelope_read_taxii(struct tokens *tokens, struct envelope *ret_envelope) MUST_USE;
/* {"response": {"Attribute": [...]}} or {"response": [...]}: the result of a restSearch. */
enum status envelope_read_misp(struct tokens *tokens, struct envelope *ret_envelope) MUST_USE;
/* {"Event": {...}}, or the event alone: a file of a static feed, which counts as one object. */
enum status envelope_read_event(struct tokens *tokens, struct envelope *ret_envelope) MUST_USE;

#endif

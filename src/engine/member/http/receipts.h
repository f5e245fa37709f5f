/* Receipts (docs/clients/formats.md): GET /v1/receipts/..., one row of the table of routes for five paths:
 *
 *     ID                         the receipt of a question's verdict
 *     ID/entry                   the verdict's record: the bytes that the receipt is about
 *     batches/MEMBER/SEQ         the receipt of an executed batch, by the number of the member and the place in its lane
 *     batches/MEMBER/SEQ/entry   that batch's leaf
 *     batches/MEMBER/SEQ/header  its header with the author's signature, which the leaf lacks from rules 4 on
 *
 * Receipts are made by the backend, which has the log and the key. */
#ifndef HTTP_RECEIPTS_H
#define HTTP_RECEIPTS_H

#include "http/http.h"
#include "text/refusal.h"

/* The parsed path after /v1/receipts/. */
struct receipts_wanted {
    struct http_entry entry;
    bool is_entry; /* the bytes of the entry, not the receipt */
};

/* Reads all of `key`; the refusal says what a path looks like. */
enum status receipts_read(struct slice key, struct receipts_wanted *ret_wanted, struct refusal *ret_refusal) MUST_USE;

#endif

/* Evidence as a CBOR sequence (RFC 8742) of items, encoded as they are in a batch (docs/clients/formats.md). A tell that names a content may be
 * followed by that content, as a byte string. */
#ifndef API_BINARY_H
#define API_BINARY_H

#include "api/form.h"

/* In place of a kind: every lasting one (item_is_lasting). */
#define BINARY_ANY_KIND ((enum item_kind)0)

/* Takes an item of this kind, ITEM_TELL, ITEM_RETRACT or BINARY_ANY_KIND, and its content. The draft borrows from the
 * reader's bytes. STATUS_NOT_FOUND at the end. */
enum status binary_take(struct reader *reader, enum item_kind kind, struct draft *draft,
                        struct refusal *ret_refusal) MUST_USE;

#endif

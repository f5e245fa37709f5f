/* An allow list on its way from the process that has parsed it to the one that uses it, which doesn't trust the first.
 * Each entry begins with a byte: its reach, before a text and a NUL, or ALLOW_REACHES, before a network as the IP
 * version, the bits and 16 bytes. */
#ifndef PUBLISH_ALLOWLIST_PACKED_H
#define PUBLISH_ALLOWLIST_PACKED_H

#include "publish/allowlist.h"

/* The caller frees it. */
char *allowlist_pack(const struct allowlist *list, size_t *ret_bytes);
/* Adds the entries. STATUS_TRUNCATED or STATUS_BAD_VALUE, after which the list has only some of them. */
enum status allowlist_unpack(struct allowlist *list, struct slice packed) MUST_USE;

#endif

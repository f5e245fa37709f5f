/* A web server can't work out what a follower lacks. So a mirror has a small file, its **head**, that names the heights
 * between which it has deltas (docs/clients/formats.md, "Mirror"):
 *
 *     credimus/head/1
 *     height <n>          one or more, ascending; the file deltas/A-B leads from each to the next
 *
 * Nobody signs it, and it only says what to ask for. */
#ifndef FOLLOW_HEAD_H
#define FOLLOW_HEAD_H

#include "base/bytes.h"

enum { HEAD_HEIGHTS_MAX = 256, HEAD_BYTES_MAX = 32 * (1 + HEAD_HEIGHTS_MAX) };

struct mirror_head {
    uint32_t count;
    uint64_t heights[HEAD_HEIGHTS_MAX];
};

static inline uint64_t mirror_head_newest(const struct mirror_head *head) { return head->heights[head->count - 1]; }

void mirror_head_put(struct writer *writer, const struct mirror_head *head);
/* Accepts only what mirror_head_put writes. STATUS_VERSION, STATUS_BAD_FORMAT, STATUS_OVERFLOW, STATUS_TOO_MANY. */
enum status mirror_head_read(struct slice text, struct mirror_head *ret_head) MUST_USE;

#endif

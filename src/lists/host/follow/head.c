#include "follow/head.h"

#include "wire/line.h"

#define HEAD_FIRST_LINE "credimus/head/1"

void mirror_head_put(struct writer *writer, const struct mirror_head *head) {
    writer_put_text(writer, HEAD_FIRST_LINE "\n");
    for (uint32_t i = 0; i < head->count; i++) line_put_decimal(writer, "height", head->heights[i]);
}

enum status mirror_head_read(struct slice text, struct mirror_head *ret_head) {
    struct mirror_head head = {0};
    struct slice line;
    TRY(line_take(&text, &line));
    if (!slice_equal(line, slice_of_text(HEAD_FIRST_LINE))) return STATUS_VERSION;
    do {
        uint64_t height;
        if (head.count == HEAD_HEIGHTS_MAX) return STATUS_TOO_MANY;
        TRY(line_take_decimal(&text, "height", &height));
        if (height <= (head.count > 0 ? mirror_head_newest(&head) : 0)) return STATUS_BAD_FORMAT;
        head.heights[head.count++] = height;
    } while (text.bytes > 0);
    *ret_head = head;
    return STATUS_OK;
}

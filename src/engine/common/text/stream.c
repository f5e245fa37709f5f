#include "text/stream.h"

#include <stdio_ext.h>
#include <stdlib.h>

#include "base/check.h"
#include "text/text.h"

struct stream_memory {
    struct text text;
    char **ret_text;
    size_t *ret_bytes;
};

static ssize_t stream_append(void *context, const char *data, size_t bytes) {
    struct stream_memory *memory = context;
    text_put(&memory->text, data, bytes);
    CHECK(!memory->text.failed);
    return (ssize_t)bytes;
}

/* For ftell. */
static int stream_tell(void *context, off64_t *offset, int whence) {
    const struct stream_memory *memory = context;
    if (*offset != 0 || whence != SEEK_CUR) return -1;
    *offset = (off64_t)memory->text.bytes;
    return 0;
}

static int stream_hand_over(void *context) {
    struct stream_memory *memory = context;
    *memory->ret_bytes = memory->text.bytes;
    (void)stream_append(memory, "", 1);
    *memory->ret_text = memory->text.data;
    free(memory);
    return 0;
}

FILE *stream_open(char **ret_text, size_t *ret_bytes) {
    struct stream_memory *memory = malloc(sizeof *memory);
    CHECK(memory != NULL);
    *memory = (struct stream_memory){.text.is_unbounded = true};
    memory->ret_text = ret_text;
    memory->ret_bytes = ret_bytes;
    FILE *stream = fopencookie(
        memory, "w", (cookie_io_functions_t){.write = stream_append, .seek = stream_tell, .close = stream_hand_over});
    CHECK(stream != NULL);
    (void)__fsetlocking(stream, FSETLOCKING_BYCALLER);
    return stream;
}

#include "recovery/gzip_stream.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/check.h"
#include "base/num.h"

enum { GZIP_BUFFER_BYTES = 1 << 16, GZIP_WINDOW_BITS = 16 + MAX_WBITS };

static ssize_t gzip_on_read(void *packed, char *ret_data, size_t bytes) {
    int code = Z_OK, got = gzread(packed, ret_data, (unsigned)num_min_size(bytes, INT_MAX));
    if (got < 0) (void)gzerror(packed, &code);
    if (got < 0 && code != Z_ERRNO) errno = EBADMSG;
    return got;
}

static ssize_t gzip_on_write(void *packed, const char *data, size_t bytes) {
    return gzwrite(packed, data, (unsigned)num_min_size(bytes, INT_MAX));
}

// NOLINTNEXTLINE(readability-non-const-parameter): the type is the C library's
static int gzip_on_seek(void *packed, off64_t *offset, int whence) {
    return *offset == 0 && whence == SEEK_SET ? gzrewind(packed) : -1;
}

static int gzip_on_close(void *packed) { return gzclose(packed) == Z_OK ? 0 : EOF; }

static FILE *gzip_stream_open(int file, const char *mode, cookie_io_functions_t functions) {
    gzFile packed = gzdopen(file, mode);
    CHECK(packed != NULL);
    MUST(gzbuffer(packed, GZIP_BUFFER_BYTES));
    FILE *stream = fopencookie(packed, functions.read != NULL ? "r" : "w", functions);
    CHECK(stream != NULL);
    return stream;
}

/* Higher levels take several times as long, and save a tenth more. */
FILE *gzip_stream_write(int file, bool compresses) {
    return gzip_stream_open(file, compresses ? "w2" : "wT",
                            (cookie_io_functions_t){.write = gzip_on_write, .close = gzip_on_close});
}

FILE *gzip_stream_read(int file) {
    return gzip_stream_open(
        file, "r", (cookie_io_functions_t){.read = gzip_on_read, .seek = gzip_on_seek, .close = gzip_on_close});
}

bool gzip_stream_begins(int file, const void *begins, size_t bytes) {
    uint8_t head[4096], plain[64];
    CHECK(bytes <= sizeof plain);
    ssize_t got = pread(file, head, sizeof head, 0);
    if (got < (ssize_t)bytes) return false;
    if (memcmp(head, begins, bytes) == 0) return true;
    z_stream stream = {.next_in = head, .avail_in = (uInt)got, .next_out = plain, .avail_out = (uInt)bytes};
    MUST(inflateInit2(&stream, GZIP_WINDOW_BITS));
    (void)inflate(&stream, Z_SYNC_FLUSH);
    (void)inflateEnd(&stream);
    return stream.avail_out == 0 && memcmp(plain, begins, bytes) == 0;
}

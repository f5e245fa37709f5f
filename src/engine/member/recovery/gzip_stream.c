#include "recovery/gzip_stream.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#define ZLIB_CONST
#include <zlib.h>

#include "base/check.h"
#include "base/num.h"

enum { GZIP_BUFFER_BYTES = 1 << 16, GZIP_WINDOW_BITS = 16 + MAX_WBITS, GZIP_MEMORY_LEVEL = 8 };
/* Higher levels take several times as long, and save a tenth more. */
enum { GZIP_LEVEL = 2 };

static ssize_t gzip_on_read(void *packed, char *ret_data, size_t bytes) {
    int code = Z_OK, got = gzread(packed, ret_data, (unsigned)num_min_size(bytes, INT_MAX));
    if (got < 0) (void)gzerror(packed, &code);
    if (got < 0 && code != Z_ERRNO) errno = EBADMSG;
    return got;
}

// NOLINTNEXTLINE(readability-non-const-parameter): the type is the C library's
static int gzip_on_seek(void *packed, off64_t *offset, int whence) {
    return *offset == 0 && whence == SEEK_SET ? gzrewind(packed) : -1;
}

static int gzip_on_close(void *packed) { return gzclose(packed) == Z_OK ? 0 : EOF; }

FILE *gzip_stream_read(int file) {
    gzFile packed = gzdopen(file, "r");
    CHECK(packed != NULL);
    MUST(gzbuffer(packed, GZIP_BUFFER_BYTES));
    FILE *stream = fopencookie(
        packed, "r", (cookie_io_functions_t){.read = gzip_on_read, .seek = gzip_on_seek, .close = gzip_on_close});
    CHECK(stream != NULL);
    return stream;
}

/* zlib's own writer can't tell how much a pipe has got. */
struct gzip_writer {
    int file;
    bool compresses;
    uint64_t *bytes;
    z_stream stream;
    uint8_t packed[GZIP_BUFFER_BYTES];
};

static bool gzip_put(struct gzip_writer *writer, const uint8_t *data, size_t bytes) {
    for (size_t done = 0; done < bytes;) {
        ssize_t written = write(writer->file, data + done, bytes - done);
        if (written < 0) return false;
        done += (size_t)written;
        *writer->bytes += (uint64_t)written;
    }
    return true;
}

static bool gzip_deflate(struct gzip_writer *writer, const void *data, size_t bytes, int flush) {
    if (!writer->compresses) return gzip_put(writer, data, bytes);
    CHECK(bytes <= UINT_MAX);
    writer->stream.next_in = data;
    writer->stream.avail_in = (uInt)bytes;
    do {
        writer->stream.next_out = writer->packed;
        writer->stream.avail_out = sizeof writer->packed;
        (void)deflate(&writer->stream, flush);
        if (!gzip_put(writer, writer->packed, sizeof writer->packed - writer->stream.avail_out)) return false;
    } while (writer->stream.avail_out == 0);
    return true;
}

static ssize_t gzip_on_write(void *writer, const char *data, size_t bytes) {
    return gzip_deflate(writer, data, bytes, Z_NO_FLUSH) ? (ssize_t)bytes : 0;
}

static int gzip_on_finish(void *context) {
    struct gzip_writer *writer = context;
    bool is_whole = gzip_deflate(writer, NULL, 0, Z_FINISH);
    is_whole = close(writer->file) == 0 && is_whole;
    (void)deflateEnd(&writer->stream);
    free(writer);
    return is_whole ? 0 : EOF;
}

FILE *gzip_stream_write(int file, bool compresses, uint64_t *ret_bytes) {
    struct gzip_writer *writer = calloc(1, sizeof *writer);
    CHECK(writer != NULL);
    writer->file = file;
    writer->compresses = compresses;
    writer->bytes = ret_bytes;
    *ret_bytes = 0;
    MUST(deflateInit2(&writer->stream, GZIP_LEVEL, Z_DEFLATED, GZIP_WINDOW_BITS, GZIP_MEMORY_LEVEL,
                      Z_DEFAULT_STRATEGY));
    FILE *stream = fopencookie(writer, "w", (cookie_io_functions_t){.write = gzip_on_write, .close = gzip_on_finish});
    CHECK(stream != NULL);
    return stream;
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

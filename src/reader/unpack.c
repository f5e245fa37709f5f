/* Unpacking (reader/unpack.h). */
#include "reader/unpack.h"

#include <stdlib.h>
#define ZLIB_CONST
#include <zlib.h>

#include "base/check.h"

/* A web server may compress a .gz file once more. */
enum { UNPACK_LAYERS_MAX = 2, UNPACK_PIECE_BYTES = 32768, UNPACK_GZIP_ONLY = 16 };

/* Inflates all members of a gzip file. With `ret_text` NULL it only measures. */
static enum status unpack_inflate(struct slice packed, char *ret_text, size_t *ret_bytes, struct blame *ret_blame) {
    uint8_t piece[UNPACK_PIECE_BYTES];
    z_stream stream = {.next_in = packed.data, .avail_in = (uInt)packed.bytes};
    size_t bytes = 0;
    int code = inflateInit2(&stream, UNPACK_GZIP_ONLY + MAX_WBITS);
    while (code == Z_OK && bytes <= TOKENS_BYTES_MAX) {
        stream.next_out = piece;
        stream.avail_out = sizeof piece;
        code = inflate(&stream, Z_NO_FLUSH);
        if (ret_text != NULL) memcpy(ret_text + bytes, piece, sizeof piece - stream.avail_out);
        bytes += sizeof piece - stream.avail_out;
        if (code == Z_STREAM_END && stream.avail_in > 0) code = inflateReset(&stream);
    }
    (void)inflateEnd(&stream);
    if (bytes > TOKENS_BYTES_MAX)
        return blame_line(ret_blame, 0, STATUS_TOO_LARGE, "it unpacks to more than 256 MiB");
    if (code == Z_BUF_ERROR) return blame_line(ret_blame, 0, STATUS_TRUNCATED, "the gzip data is cut off");
    if (code != Z_STREAM_END) return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "the gzip data is damaged");
    *ret_bytes = bytes;
    return STATUS_OK;
}

static enum status unpack_gzip(char **text, size_t *bytes, struct blame *ret_blame) {
    struct slice packed = slice_of(*text, *bytes);
    TRY(unpack_inflate(packed, NULL, bytes, ret_blame));
    char *plain = calloc(*bytes + 1, 1);
    CHECK(plain != NULL);
    enum status status = unpack_inflate(packed, plain, bytes, ret_blame);
    free(*text);
    *text = plain;
    return status;
}

static enum status unpack_encoding(char **text, size_t *bytes, struct blame *ret_blame) {
    const uint8_t *first = (const uint8_t *)*text;
    bool is_bare = *bytes < 2 || (first[0] < 0xef && (first[0] == 0) == (first[1] == 0));
    if (is_bare) return STATUS_OK;
    size_t capacity = *bytes + *bytes / 2 + ENCODING_CHARACTER_BYTES_MAX;
    char *plain = malloc(capacity);
    CHECK(plain != NULL);
    enum status status = encoding_decode_all(slice_of(*text, *bytes), plain, capacity, bytes);
    free(*text);
    *text = plain;
    return status == STATUS_OK ? status : blame_line(ret_blame, 0, status, "the text is neither UTF-8 nor UTF-16");
}

enum status unpack_text(char **text, size_t *bytes, struct blame *ret_blame) {
    for (unsigned i = 0; i < UNPACK_LAYERS_MAX && *bytes >= 2 && memcmp(*text, "\x1f\x8b", 2) == 0; i++)
        TRY(unpack_gzip(text, bytes, ret_blame));
    return unpack_encoding(text, bytes, ret_blame);
}

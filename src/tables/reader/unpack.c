/* Unpacking (reader/unpack.h). */
#include "reader/unpack.h"

#include <stdlib.h>
#include <zip.h>
#define ZLIB_CONST
#include <zlib.h>

#include "base/check.h"
#include "home/encoding.h"
#include "reader/sniff.h"

/* A web server may compress a packed file once more. */
enum { UNPACK_LAYERS_MAX = 2, UNPACK_PIECE_BYTES = 32768, UNPACK_GZIP_ONLY = 16 };

/* Lists shrink to a thirtieth at most, and a run of one byte to a thousandth. */
enum { UNPACK_RATIO_MAX = 200, UNPACK_HARMLESS_BYTES = 1 << 20 };

/* gzip. */

/* Tapes and some servers fill the last block with zeros. */
static bool unpack_is_padding(const z_stream *stream) {
    for (uInt i = 0; i < stream->avail_in; i++)
        if (stream->next_in[i] != 0) return false;
    return true;
}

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
        if (code == Z_STREAM_END && !unpack_is_padding(&stream)) code = inflateReset(&stream);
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

/* ZIP. */

/* Folders don't count, nor does what macOS adds to each file. */
static enum status unpack_find_file(zip_t *archive, zip_stat_t *ret_file, struct blame *ret_blame) {
    size_t files = 0;
    for (zip_uint64_t i = 0; i < (zip_uint64_t)zip_get_num_entries(archive, 0); i++) {
        zip_stat_t entry;
        if (zip_stat_index(archive, i, ZIP_FL_ENC_RAW, &entry) != 0)
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "the ZIP archive is damaged");
        size_t bytes = strlen(entry.name);
        if ((bytes > 0 && entry.name[bytes - 1] == '/') || strncmp(entry.name, "__MACOSX/", 9) == 0) continue;
        *ret_file = entry;
        files++;
    }
    if (files == 1) return STATUS_OK;
    return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s",
                      files == 0 ? "the ZIP archive holds no file" : sniff_refusal(SNIFFED_SPREADSHEET));
}

static enum status unpack_judge_file(const zip_stat_t *file, size_t archive_bytes, struct blame *ret_blame) {
    if (file->size > TOKENS_BYTES_MAX)
        return blame_line(ret_blame, 0, STATUS_TOO_LARGE, "the ZIP archive unpacks to more than 256 MiB");
    if (file->size > UNPACK_HARMLESS_BYTES && file->size / UNPACK_RATIO_MAX > archive_bytes)
        return blame_line(ret_blame, 0, STATUS_TOO_LARGE,
                          "the ZIP archive unpacks to more than %d times its size, like a ZIP bomb",
                          UNPACK_RATIO_MAX);
    if (file->encryption_method != ZIP_EM_NONE)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "the ZIP archive has a password; unpack it first");
    if (file->comp_method != ZIP_CM_STORE && file->comp_method != ZIP_CM_DEFLATE)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "the ZIP archive is compressed with another method than deflate; unpack it first");
    return STATUS_OK;
}

/* The second read finds a size that was understated, or else makes libzip compare the checksum. */
static enum status unpack_extract(zip_t *archive, const zip_stat_t *file, char *ret_text, struct blame *ret_blame) {
    char beyond;
    zip_file_t *stream = zip_fopen_index(archive, file->index, 0);
    bool is_whole = stream != NULL && zip_fread(stream, ret_text, file->size) == (zip_int64_t)file->size &&
                    zip_fread(stream, &beyond, 1) == 0;
    if (stream != NULL) (void)zip_fclose(stream);
    return is_whole ? STATUS_OK
                    : blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                                 "the ZIP archive is damaged: its file has another size or checksum than it says");
}

static enum status unpack_zip(char **text, size_t *bytes, struct blame *ret_blame) {
    zip_stat_t file = {0};
    zip_source_t *source = zip_source_buffer_create(*text, *bytes, 0, NULL);
    CHECK(source != NULL);
    zip_t *archive = zip_open_from_source(source, ZIP_RDONLY, NULL);
    if (archive == NULL) {
        zip_source_free(source);
        return blame_line(ret_blame, 0, STATUS_TRUNCATED, "the ZIP archive is cut off or damaged");
    }
    enum status status = unpack_find_file(archive, &file, ret_blame);
    if (status == STATUS_OK) status = unpack_judge_file(&file, *bytes, ret_blame);
    *bytes = status == STATUS_OK ? (size_t)file.size : 0;
    char *plain = calloc(*bytes + 1, 1);
    CHECK(plain != NULL);
    if (status == STATUS_OK) status = unpack_extract(archive, &file, plain, ret_blame);
    zip_discard(archive);
    free(*text);
    *text = plain;
    return status;
}

/* Text. */

enum status unpack_encoding(char **text, size_t *bytes, struct blame *ret_blame) {
    const size_t capacity = encoding_room(slice_of(*text, *bytes));
    if (capacity > *bytes) *text = realloc(*text, capacity + 1);
    CHECK(*text != NULL || capacity == 0);
    const char *refusal = encoding_decode(*text, capacity, bytes);
    return refusal == NULL ? STATUS_OK : blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s", refusal);
}

enum status unpack_text(char **text, size_t *bytes, struct blame *ret_blame) {
    for (unsigned i = 0; i < UNPACK_LAYERS_MAX && *bytes >= 2; i++) {
        bool is_zip = *bytes >= 4 && (memcmp(*text, "PK\x03\x04", 4) == 0 || memcmp(*text, "PK\x05\x06", 4) == 0);
        if (!is_zip && memcmp(*text, "\x1f\x8b", 2) != 0) break;
        TRY((is_zip ? unpack_zip : unpack_gzip)(text, bytes, ret_blame));
    }
    return unpack_encoding(text, bytes, ret_blame);
}

/* A ledger repeats itself so much that gzip leaves a fifth of it. This puts zlib behind a stdio stream, so that an archive
 * (recovery/archive.h) is written and read in one way whether or not it is compressed. */
#ifndef RECOVERY_GZIP_STREAM_H
#define RECOVERY_GZIP_STREAM_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Both take over the file. Only fclose completes what is written, and its failure counts. It sets `ret_bytes` to what the file has got. */
FILE *gzip_stream_write(int file, bool compresses, uint64_t *ret_bytes);
/* A file that is not compressed is read as it is. Damage is a failure with EBADMSG. The only seek is rewind. */
FILE *gzip_stream_read(int file);
/* Whether such a stream would begin with these bytes, at most 64. The file's offset stays. */
bool gzip_stream_begins(int file, const void *begins, size_t bytes);

#endif

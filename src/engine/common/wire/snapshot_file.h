/* Snapshot file (*.snap): a portable snapshot with its certificate (docs/clients/formats.md). Strict, one
 * encoding:
 *
 *     credimus/snapshot-file/1
 *     certificate <decimal bytes>
 *     snapshot <decimal bytes>
 *
 *     <the certificate file (wire/certificate.h)><the snapshot, to the end of the file>
 *
 * The certificate can be verified first and gives the snapshot's length, so a reader never loads more bytes than a
 * quorum has signed. */
#ifndef WIRE_SNAPSHOT_FILE_H
#define WIRE_SNAPSHOT_FILE_H

#include "wire/certificate.h"

/* The maximum length of the lines before the certificate. */
#define SNAPSHOT_FILE_LINES_BYTES_MAX 96
/* A prefix of this length contains the whole certificate. */
#define SNAPSHOT_FILE_BEGINNING_BYTES (SNAPSHOT_FILE_LINES_BYTES_MAX + CERTIFICATE_BARE_BYTES_MAX)

struct snapshot_file {
    struct slice certificate; /* 1 .. CERTIFICATE_BARE_BYTES_MAX bytes */
    uint64_t snapshot_at;     /* where the snapshot begins in the file */
    uint64_t snapshot_bytes;  /* at least 1 */
};

/* Writes everything before the snapshot. */
void snapshot_file_put(struct writer *writer, struct slice certificate, uint64_t snapshot_bytes);
/* Parses a file of `file_bytes` from its `beginning`: the whole file or at least SNAPSHOT_FILE_BEGINNING_BYTES. The
 * certificate is borrowed; neither it nor the snapshot is validated. STATUS_VERSION for another format,
 * STATUS_BAD_FORMAT, STATUS_OVERFLOW, STATUS_BAD_VALUE for a length of 0, STATUS_TOO_LARGE for an oversized
 * certificate, STATUS_TRUNCATED, STATUS_TRAILING_BYTES. */
enum status snapshot_file_read(struct slice beginning, uint64_t file_bytes, struct snapshot_file *ret_file) MUST_USE;

#endif

#include "recovery/founding_log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "home/owner.h"
#include "wire/log_piece.h"

static enum status founding_log_fail(const struct founding_log *log) {
    enum status status = errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
    return config_refuse(log->detail, status, "%s can't be written: %s", log->path, strerror(errno));
}

static enum status founding_log_put(struct founding_log *log, struct slice bytes) {
    if (log->file == NULL) {
        int file = OWNER_CALL(log->path, open(log->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
        if (file < 0) return founding_log_fail(log);
        log->file = fdopen(file, "w");
        CHECK(log->file != NULL);
    }
    return fwrite(bytes.data, 1, bytes.bytes, log->file) == bytes.bytes ? STATUS_OK : founding_log_fail(log);
}

enum status founding_log_end(struct founding_log *log, enum status status) {
    if (log->file == NULL) return status;
    if (status == STATUS_OK && (fflush(log->file) != 0 || fsync(fileno(log->file)) != 0))
        status = founding_log_fail(log);
    (void)fclose(log->file);
    log->file = NULL;
    return status;
}

/* Leaves `end` alone if the source lacks the piece. */
static enum status founding_log_put_piece(struct founding_log *log, const struct log_source *source, uint64_t *end) {
    uint8_t *bytes = malloc(FOUNDING_LOG_HEAD_BYTES + LOG_PIECE_BYTES_MAX);
    CHECK(bytes != NULL);
    struct writer head = writer_of(bytes, FOUNDING_LOG_HEAD_BYTES);
    struct writer piece = writer_of(bytes + FOUNDING_LOG_HEAD_BYTES, LOG_PIECE_BYTES_MAX);
    uint32_t leaves;
    enum status status = STATUS_OK;
    if (*end > LOG_GAP_FLOOR && log_piece_make(source, log_gap_of(0, *end), &piece, &leaves) == STATUS_OK) {
        writer_put_u64(&head, *end);
        writer_put_u32(&head, (uint32_t)piece.bytes);
        status = founding_log_put(log, slice_of(bytes, head.bytes + piece.bytes));
        *end -= leaves;
    }
    free(bytes);
    return status;
}

enum status founding_log_copy(struct founding_log *log, struct ledger *ledger) {
    const struct log_source source = {ledger, ledger_read_leaf, ledger_read_node};
    enum status status = STATUS_OK;
    for (uint64_t before = 0; status == STATUS_OK && before != log->end;) {
        before = log->end;
        status = founding_log_put_piece(log, &source, &log->end);
    }
    return status;
}

/* A log of which only the newest leaf and the peaks before it are known. */
struct founding_log_joint {
    const struct merkle_frontier *old;
    struct slice genesis;
};

static enum status founding_log_read_genesis(void *context, uint64_t index, struct slice *ret_bytes) {
    const struct founding_log_joint *joint = context;
    *ret_bytes = joint->genesis;
    return index == joint->old->count ? STATUS_OK : STATUS_NOT_FOUND;
}

static enum status founding_log_read_peak(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) {
    const struct merkle_frontier *old = ((const struct founding_log_joint *)context)->old;
    CHECK(index == (old->count >> level) - 1);
    *ret_hash = old->peaks[level];
    return STATUS_OK;
}

enum status founding_log_join(struct founding_log *log, const struct merkle_frontier *old,
                              const struct genesis *heir) {
    uint8_t bytes[GENESIS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint64_t end = old->count + 1;
    genesis_put(&writer, heir);
    struct founding_log_joint joint = {old, writer_slice(&writer)};
    return founding_log_put_piece(
        log, &(struct log_source){&joint, founding_log_read_genesis, founding_log_read_peak}, &end);
}

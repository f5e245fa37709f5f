/* Verifies a snapshot and its certificate against a genesis, for the `snapshot` commands (docs/trust/protocol.md 9). The
 * certificate comes first and gives the size of the rest, which bounds the memory used. */
#ifndef CMD_SNAPSHOT_CASE_H
#define CMD_SNAPSHOT_CASE_H

#include "cli/client/pinned.h"
#include "recovery/last_state.h"
#include "verifier/snapshot.h"
#include "wire/snapshot_file.h"

/* Zero it and set the genesis and any pinned roster. About 1 MiB, so keep it on the heap. */
struct snapshot_case {
    struct genesis genesis;
    struct pinned pinned;
    struct verify_result result; /* of the certificate */
    struct snapshot_head head;   /* set once the snapshot is verified */
    uint8_t *file;               /* the snapshot file (wire/snapshot_file.h), malloc'ed */
    size_t file_bytes;
    size_t snapshot_at;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

static inline struct slice snapshot_case_bytes(const struct snapshot_case *judged) {
    return slice_of(judged->file + judged->snapshot_at, judged->file_bytes - judged->snapshot_at);
}

/* Verifies the certificate and allocates a file that starts with it, freeing any earlier one. `what` names the source
 * in errors. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int snapshot_case_certify(const struct invocation *invocation, const char *what, struct slice certificate,
                          struct snapshot_case *judged);
/* Verifies the complete snapshot. Returns as above. */
int snapshot_case_judge(const struct invocation *invocation, const char *what, struct snapshot_case *judged);
/* Reads and verifies a snapshot file. Returns as above. */
int snapshot_case_read(const struct invocation *invocation, const char *path, struct snapshot_case *judged);
void snapshot_case_free(struct snapshot_case *judged);

/* The source of a successor (recovery/refound.h), should it be a snapshot. Set the first two fields. */
struct snapshot_source {
    const struct invocation *invocation;
    uint32_t roster_option; /* where the command has PINNED_OPTION */
    struct snapshot_case *judged;
    int code;
};
enum status snapshot_source_read(void *context, const char *path, const struct genesis *genesis,
                                 struct proven_snapshot *ret_snapshot) MUST_USE;
/* Releases it, and is command_conclude unless an error has been printed already. */
int snapshot_source_conclude(struct snapshot_source *source, enum status status, const struct config_detail *detail);

#endif

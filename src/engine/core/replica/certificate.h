/* Builds certificate files (wire/certificate.h): a belief, its position in the log or state, and the newest signed
 * checkpoint. The daemon serves them and the simulator verifies them.
 *
 * A verdict is a log leaf, so every later certificate covers it. An open question's belief is a state leaf, and
 * verifiers accept only the state of the certified height. So it is captured when its height is executed, and the
 * file is built while that height is the newest certified one. */
#ifndef REPLICA_CERTIFICATE_H
#define REPLICA_CERTIFICATE_H

#include "crypto/merkle.h"
#include "replica/replica.h"
#include "wire/certificate.h"
#include "wire/lists/nearest.h"

/* The log as a ledger keeps it. Leaves are borrowed until the next read. */
struct certificate_log {
    void *context;
    enum status (*read_leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    merkle_read *read_node;
    uint64_t first_epoch; /* earlier handovers are left out, if the version of the file allows it */
};

/* The longest search, with paths of 64 lines of 64 bytes. It takes 2^64 hashes to make one that long. */
enum { CAPTURE_LOOKUPS_BYTES_MAX = NEAREST_LOOKUPS_MAX * (64 * 64 + LIST_ENTRY_BYTES_MAX + 128) };

/* A claim about the state at one height. It points into itself, so it can't be moved. */
struct certificate_capture {
    enum claim_kind claim;
    uint64_t question; /* of CLAIM_LEAF, by order of creation */
    uint64_t height;   /* 0: nothing captured */
    uint64_t questions;
    uint64_t leaf;         /* of a verdict, or of a table's last; 0: none */
    uint64_t answers_leaf; /* of a record of answers; likewise */
    uint32_t proof_count;
    struct hash proof[MERKLE_PROOF_MAX];
    size_t bytes;
    uint8_t record[RECORD_BELIEF_BYTES_MAX];
    struct claim_tries tries;
    uint8_t topic[RECORD_TOPIC_BYTES_MAX];
    uint8_t absent[SUBJECT_BYTES_MAX];
    bool has_covers;    /* it needs version 3 */
    struct slice later; /* the lines for a subject's entry, or for a table's jury; empty: none */
    uint8_t lookups[CAPTURE_LOOKUPS_BYTES_MAX]; /* last, and touched only as far as it is used */
};

/* Captures the belief at the newest executed height. On STATUS_UNKNOWN_QUESTION or any other failure, the height of
 * `ret_capture` is 0. */
enum status replica_capture(struct replica *replica, uint64_t question,
                            struct certificate_capture *ret_capture) MUST_USE;
/* As above, for a subject's record if the topic's list has a verdict or a dispute on it, and otherwise for its absence;
 * STATUS_CONFLICT if another entry covers it. An empty subject stands for the whole list, whose entries the caller adds to the
 * file (certificate_entries_offset). */
enum status replica_capture_topic(struct replica *replica, const struct item_subject *name,
                                  struct certificate_capture *ret_capture) MUST_USE;
/* As above, for the verdict at `leaf` and its jury's count of cases. The caller adds the rows, as a list's entries. */
enum status replica_capture_table(struct replica *replica, struct slice topic, uint64_t leaf,
                                  struct certificate_capture *ret_capture) MUST_USE;

/* From RULES_STAKES on: as above, for the verdict at `leaf` on a question of this topic, which may have ended. With a `leaf` of 0, for the
 * topic's list of answers, whose rows the caller adds. `answers_leaf` is the record with the question's answer or the last row, or 0. */
enum status replica_capture_present(struct replica *replica, struct slice topic, uint64_t leaf, uint64_t answers_leaf,
                                    struct certificate_capture *ret_capture) MUST_USE;

/* Builds a file from the newest certificate, for `capture` or, if that is NULL, for the verdict at `leaf`. `pieces`
 * (scratch) and `ret_file` need CERTIFICATE_BYTES_MAX each, and more for many handovers (STATUS_NO_SPACE).
 * STATUS_NOT_FINAL if the subject is not certified yet or that height's member records are gone, and from RULES_STAKES on for
 * a verdict of a topic of questions without a capture.
 * Errors from reading the log are passed on. */
enum status replica_certificate(struct replica *replica, const struct certificate_log *log,
                                const struct certificate_capture *capture, uint64_t leaf, struct writer *pieces,
                                struct writer *ret_file) MUST_USE;

/* A report in an executed batch. */
struct certificate_report {
    struct slice header; /* signed; it must outlive reads of the log, as must the item */
    uint64_t seq;
    uint64_t leaf; /* of the header */
    struct item_path path;
};
/* As above, for that report. `log->first_epoch` is 0. */
enum status replica_report_certificate(struct replica *replica, const struct certificate_log *log,
                                       const struct certificate_report *report, struct writer *pieces,
                                       struct writer *ret_file) MUST_USE;

/* As above, for the state alone. It proves the snapshot that the parameters name (verifier/snapshot.h). */
enum status replica_state_certificate(struct replica *replica, const struct certificate_log *log,
                                      struct writer *pieces, struct writer *ret_file) MUST_USE;

#endif

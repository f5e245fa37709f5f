/* The checks of a report's proof that lie between its item and the signed checkpoint. They show that the report was sent and logged,
 * but not that it counted: a report that was refused or retracted stays in the log. */
#ifndef VERIFIER_LOGGED_H
#define VERIFIER_LOGGED_H

#include "wire/certificate.h"

struct logged_report {
    struct item_tell tell; /* its texts point into the scratch */
    uint32_t item_index;
    uint64_t log_index;
    struct header header;
    struct hash header_hash;
    char author[MEMBER_NAME_BYTES_MAX + 1]; /* as it was called then */
    uint8_t key[KEY_BYTES];
    bool is_vouched; /* name and key don't rest on members that the reader has stopped trusting */
};

/* The steps in order. Each may return a decoding error. */

/* The header is in the checkpoint's log. STATUS_BAD_PROOF. */
enum status logged_check_batch(const struct certificate *certificate, const struct hash *chain,
                               const struct checkpoint *checkpoint, struct logged_report *report) MUST_USE;
/* The item is a report, and in that batch. STATUS_BAD_PROOF, STATUS_BAD_TYPE. */
enum status logged_check_item(const struct certificate *certificate, struct logged_report *report) MUST_USE;
/* The header is signed by the key that its place had then. `pinned` is the roster that is trusted instead of the genesis, or NULL.
 * STATUS_UNKNOWN_MEMBER, STATUS_BAD_SIGNATURE, STATUS_BAD_PROOF, or an error from handover_verify. */
enum status logged_check_author(const struct certificate *certificate, const struct genesis *genesis,
                                const struct roster *pinned, const struct checkpoint *checkpoint,
                                struct logged_report *report) MUST_USE;

#endif

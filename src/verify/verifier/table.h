/* A table's certificate proves its last verdict like any other. This is the rest: that its rows are exactly those that lead up to
 * that verdict in the jury's docket (wire/docket.h). */
#ifndef VERIFIER_TABLE_H
#define VERIFIER_TABLE_H

#include "wire/certificate.h"

struct verified_table {
    struct docket_position after; /* the cases before its first; in an empty table, the same as the next */
    struct docket_position until;
    uint64_t decided;
    /* The terms and the members can change within a table. These are the least of its rows and of its last verdict. */
    uint32_t one_in;
    uint32_t heads;
    uint64_t first_time_s;
    struct slice rows; /* for certificate_next_case; borrowed from the file */
};

/* `last` is the certificate's belief, and proven. STATUS_BAD_PROOF, or a decoding error. */
enum status verify_table(const struct certificate *certificate, const struct record_belief *last,
                         struct verified_table *ret_table) MUST_USE;

#endif

/* A table's certificate proves its last verdict like any other. This is the rest: that its rows are exactly those that lead up to
 * that verdict in the jury's docket (wire/juries/docket.h). */
#ifndef VERIFIER_TABLE_H
#define VERIFIER_TABLE_H

#include "wire/certificate.h"
#include "wire/juries/roll_call.h"

/* What a jury's record says, as the certificate was signed. */
struct verified_jury {
    struct caseload caseload;
    bool is_early, has_checkers;
    struct check_history checks;
    enum marking marking;
};

struct verified_table {
    struct docket_position after; /* the cases before its first; in an empty table, the same as the next */
    struct docket_position until;
    uint64_t decided;
    /* The terms and the members can change within a table. These are the least of its rows and of its last verdict. */
    uint32_t one_in;
    uint32_t heads;
    uint64_t first_time_s;
    struct slice rows; /* for certificate_next_case; borrowed from the file */
    bool has_ballots;
    struct roll_cursor calls; /* at the first row, also without ballots */
    /* Of the whole jury, as the certificate was signed. All zeros if it does not say. */
    bool is_counted;
    uint64_t pending, lapsed; /* cases that have begun and have no row */
    uint64_t sealed_later;
    struct verified_jury jury;
    struct slice boxes; /* lines with its late ballots, for verifier/late_ballots.h */
    uint64_t unsettled; /* once those are joined: the cases whose late ballots it may lack */
};

/* `last` is the certificate's belief, and proven. STATUS_BAD_PROOF, or a decoding error. */
enum status verify_table(const struct certificate *certificate, const struct record_belief *last,
                         struct verified_table *ret_table) MUST_USE;
/* Proves the record in the first `later` under the root `topics`. STATUS_NOT_FOUND if there is none. */
enum status verify_jury(const struct certificate *certificate, struct slice name, const struct hash *topics,
                        struct verified_jury *ret_jury) MUST_USE;
/* Adds the count of cases, if the certificate has that of this jury. `topics` is the proven root. */
enum status verify_table_count(const struct certificate *certificate, const struct record_belief *last,
                               const struct hash *topics, struct verified_table *table) MUST_USE;
/* The same for a topic whose record is proven. */
void verify_table_topic(const struct record_topic *topic, const struct record_belief *last,
                        struct verified_table *table);
/* Its last step, for a caseload that is proven. */
void verify_table_caseload(const struct caseload *load, const struct record_belief *last,
                           struct verified_table *table);
/* The names that come with a single case, for roll_read; empty if there are none. */
enum status verify_jurors(const struct certificate *certificate, const struct record_belief *verdict,
                          struct slice *ret_jurors) MUST_USE;

#endif

/* A report: the validators that CometBFT's evidence convicted in one block (docs/clients/formats.md).
 *     [3, [[member, offence, height] ...]]        members ascending, at least one
 * It stands in for a proof in a block and in the log. Unlike a proof it cannot be checked by itself, because ABCI does
 * not pass on the signed votes; so it is never accepted from a peer or a transaction, and proof_read refuses it. */
#ifndef WIRE_REPORT_H
#define WIRE_REPORT_H

#include "base/bytes.h"
#include "base/limits.h"

enum offence { OFFENCE_NONE, OFFENCE_DUPLICATE_VOTE, OFFENCE_LIGHT_CLIENT_ATTACK };

/* By member. All zeros: nobody is reported. */
struct offence_report {
    enum offence offences[MEMBERS_MAX];
    uint64_t heights[MEMBERS_MAX]; /* CometBFT's, at which the offence was committed */
};

#define OFFENCE_REPORT_BYTES_MAX (8 + MEMBERS_MAX * 13)

uint32_t offence_report_count(const struct offence_report *report);
void offence_report_put(struct writer *writer, const struct offence_report *report);
enum status offence_report_read(struct slice bytes, struct offence_report *ret_report) MUST_USE;

#endif

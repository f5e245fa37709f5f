/* Rounds: the subjects of juries and series, which are decided once (src/engine/common/wire/README.md, "Rounds"). What members say in them
 * is a tell with a value:
 *
 *     reading     the number, in the subject "NAME at 2026-01-02T03:04:00Z", after the start of its round
 *     vote        the index of a hypothesis, or BALLOT_ABSTAINS; in a calibrated jury, an index comes with odds
 *     commitment  BALLOT_ABSTAINS, with the commitment in place of a content's hash
 *     opening     as a vote, with the salt as its observation */
#ifndef WIRE_ROUND_H
#define WIRE_ROUND_H

#include "wire/item.h"

/* The observations of the first three. A member has one of each in a round. */
#define ROUND_READING    "reading"
#define ROUND_VOTE       "vote"
#define ROUND_COMMITMENT "commitment"
/* That of a report in a topic of questions, which has no value but a log-likelihood for each hypothesis. */
#define ROUND_REPORT "report"
/* That of a late note: a ballot on a sealed case of an early jury, which only shows that its member still votes. */
#define ROUND_LATE "late"

/* How far a round may begin after the time of its reading's block, for clocks that are ahead. */
#define ROUND_EARLY_US UINT64_C(300000000)

enum { ROUND_TIME_BYTES = sizeof " at 2026-01-02T03:04:00Z" - 1 };
enum { SERIES_NAME_BYTES_MAX = SUBJECT_BYTES_MAX - ROUND_TIME_BYTES };

uint64_t round_start_us(const struct series_terms *series, uint64_t observed_us);
void round_subject_put(struct writer *writer, struct slice name, uint64_t start_us);
/* STATUS_BAD_FORMAT unless it is how a round of this series is written. The name is borrowed. */
enum status round_subject_read(const struct series_terms *series, struct slice subject, struct slice *ret_name,
                               uint64_t *ret_start_us) MUST_USE;

enum { BALLOT_ABSTAINS = -1 };

/* SHA-256("credimus/ballot/1" || member, 4 bytes big-endian || question || vote + 1, 1 byte || salt). The id stands for the
 * topic and the subject, so nobody can open a copy of it, and nobody can use it in another round. */
struct hash ballot_commitment(uint32_t member, const struct question_id *question, int64_t vote, struct slice salt);

#endif

/* A table's roll calls have only the ballots that came before each seal. The later ones are in ballot boxes (wire/juries/ballot_box.h), which
 * released readers skip. Boxes are not in the table's order, so they are proven first, and joined to the roll calls by whoever has memory. */
#ifndef VERIFIER_LATE_BALLOTS_H
#define VERIFIER_LATE_BALLOTS_H

#include "verifier/table.h"

/* For a table that is verified and counted, or else its boxes are passed over. STATUS_BAD_PROOF, STATUS_CONFLICT for another jury's,
 * or a decoding error. */
enum status verify_late_ballots(const struct certificate *certificate, const struct checkpoint *checkpoint,
                                const struct record_belief *last, struct verified_table *table) MUST_USE;

/* What the next needs, aligned as by malloc. */
size_t late_ballots_bytes(const struct verified_table *table);
/* Makes `calls` those with all certified ballots; they then borrow the memory. Sets `unsettled` to the cases that may have taken ballots that the
 * certificate lacks: they were still open to them, or were sealed under earlier rules, or the server left them out. */
void late_ballots_join(struct verified_table *table, void *memory);

#endif

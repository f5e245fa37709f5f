/* Proposals: what a member wants the group to be (docs/trust/protocol.md 8), as JSON.
 *
 *     {"change": "add", "name", "key", "place"}      a member, at the first vacant or new place if none is named
 *     {"change": "remove", "member"}                 by name
 *     {"change": "key", "member", "key"}             another key for a member
 *     {"change": "threshold", "threshold"}           "4/5"
 *     {"change": "rules", "rules"}                   a number above the present one
 *
 * Each may have "epoch", the one it would end, which defaults to the current one. Keys are 64 hex digits. Invariant:
 * an accepted change fits in an item and names a possible place; the replica decides whether the group can make
 * it. */
#ifndef API_PROPOSAL_H
#define API_PROPOSAL_H

#include "machine/machine.h"
#include "text/json.h"
#include "wire/roster.h"

/* Parses exactly one object; the name is borrowed from the text. A refusal names the field. Besides the form's
 * statuses: STATUS_WRONG_EPOCH (not the epoch of `roster`), STATUS_UNKNOWN_MEMBER, STATUS_CONFLICT (the place is
 * taken, or none is vacant and none can be added), STATUS_BAD_KEY. */
enum status proposal_take(struct json *json, const struct roster *roster, struct reconfigure *ret_change,
                          struct refusal *ret_refusal) MUST_USE;

/* Explains why a well-formed change was refused under this roster. Returns `status`. */
enum status proposal_explain(const struct roster *roster, const struct reconfigure *change, enum status status,
                             struct refusal *ret_refusal);

/* The members that propose the same as `first`; empty if an earlier one does, so that each change is listed once. */
struct member_set proposal_backers(const struct machine *machine, uint32_t first, const struct reconfigure *change);

/* "add", "remove", "key", "threshold", "rules". */
const char *proposal_change_name(enum change change);
/* The field "raise_for", after a comma. */
void proposal_put_raise_for(struct text *text, uint32_t seconds);

#endif

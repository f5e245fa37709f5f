/* The rows of the agreement's rounds: own votes, certificates and candidate blocks. Private to this room.
 *
 * They are obsolete once their view is executed, but deleting them in that commit would add six pages to it. So they
 * go with a later view, in a commit that writes such rows anyway, and visits skip them meanwhile. For the same reason
 * certificates wait for the filing, by which time a finalization is usually obsolete and is not written at all. */
#ifndef LEDGER_ROUND_H
#define LEDGER_ROUND_H

#include "ledger/database.h"

enum status round_keep_vote(struct ledger *ledger, const struct write *write) MUST_USE;
enum status round_keep_block(struct ledger *ledger, const struct write *write) MUST_USE;
/* Only checks it; round_settle writes it. */
enum status round_keep_certificate(struct ledger *ledger, const struct write *write) MUST_USE;
/* Notes the newest executed block. Nothing is left to vote for in its view and before. */
void round_executed(struct ledger *ledger, const struct block *block);
/* Binds that block's epoch and view as ?1 and ?2. */
void round_bind_executed(const struct ledger *ledger, sqlite3_stmt *statement);
bool round_is_obsolete(const struct ledger *ledger, uint64_t epoch, uint64_t view);
/* Writes the certificates of the open transaction, before a filing or a visit. May be repeated. */
enum status round_settle(struct ledger *ledger) MUST_USE;
/* Deletes the obsolete rows, if that is due. */
enum status round_prune(struct ledger *ledger) MUST_USE;

#endif

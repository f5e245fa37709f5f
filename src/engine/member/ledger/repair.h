/* Writes repaired rows: applies WRITE_NODE and WRITE_MEND (ledger/write.h). Private to this room. */
#ifndef LEDGER_REPAIR_H
#define LEDGER_REPAIR_H

#include "ledger/write.h"

enum status repair_node(struct ledger *ledger, const struct write *write) MUST_USE;
enum status repair_root(struct ledger *ledger, const struct write *write) MUST_USE;
enum status repair_hash(struct ledger *ledger, const struct write *write) MUST_USE;
enum status repair_finalization(struct ledger *ledger, const struct write *write) MUST_USE;
/* Header, items and contents of the batch with this id. */
enum status repair_batch(struct ledger *ledger, uint64_t id, const struct slice pieces[WRITE_PIECES]) MUST_USE;
/* STATUS_NOT_FOUND: there is no such row, or it is another batch. */
enum status repair_twin(struct ledger *ledger, const struct damage *damage,
                        const struct slice pieces[WRITE_PIECES]) MUST_USE;
enum status repair_row(struct ledger *ledger, const struct write *write) MUST_USE;

#endif

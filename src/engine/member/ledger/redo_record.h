/* The writes of a small commit as bytes, for the redo log (ledger/redo.h). Private to this room. */
#ifndef LEDGER_REDO_RECORD_H
#define LEDGER_REDO_RECORD_H

#include "ledger/write.h"

/* False for a kind of write that is too rare to have an encoding. */
bool redo_write_put(struct writer *writer, const struct write *write);
/* The pieces borrow from the reader. A decoding error leaves `ret_write` undefined. */
enum status redo_write_take(struct reader *reader, struct write *ret_write) MUST_USE;

#endif

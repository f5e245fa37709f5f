/* The child's side of tables_cli/confined/broker.h, and what both sides have to agree on. */
#ifndef CMD_RELAY_H
#define CMD_RELAY_H

#include "tables_cli/confined/confined.h"

/* The frames, after their kind. A text ends with a NUL.
 *
 *     MEMBER       u8 writes                               -> u8 exit status
 *     PROBE                                                -> u8 is there, the reason
 *     CALL         u16 timeout in seconds, u8 wants        -> PROGRESS: u64 sent, u64 total
 *                  progress, u8 is POST, path, type, body  -> u16 HTTP status, stale since, body; or 0 and the reason
 *     PAST_PATH    chain, u32 member                       -> u8 is usable, the path
 *     PAST_OPEN    u8 is the journal, u8 creates           -> u8 errno, with the descriptor
 *     PAST_REMOVE                                          -> u8 errno of removing the journal */
#define RELAY_JOURNAL_ENDING "-journal"

/* Before the sandbox is entered: reads the member's public settings, and sends all later calls to the parent. */
void relay_install(const struct invocation *invocation);

#endif

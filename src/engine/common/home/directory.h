/* The lock on a member's directory, and the marker files that record what its ledger can't:
 *
 *     started        the member has run: a missing ledger is then amnesia, not a first start. Each amnesia renews its date
 *     forgetful      recovery from amnesia is unfinished, and must resume after a crash
 *     lane-closed    its used sequence numbers are unknown; stays until the lane is renewed or gets a new key
 *
 * The last two hold, in hex, the key they apply to; with any other text they apply to every key. See also
 * ledger/witness.h and docs/trust/protocol.md, "Restarts and amnesia". */
#ifndef HOME_DIRECTORY_H
#define HOME_DIRECTORY_H

#include <stdbool.h>

#include "home/config.h"

#define STARTED_FILE     "started"
#define FORGETFUL_FILE   "forgetful"
#define LANE_CLOSED_FILE "lane-closed"
/* What the member had accepted beyond its old group's last state, until it has submitted that to the successor. */
#define CARRIED_FILE "carried.items"

/* Where the packaged units look for members, and the names that those may have: a lower-case letter, then those, digits and
 * hyphens. */
#define DIRECTORY_PACKAGED "/var/lib/credimus"
enum { DIRECTORY_NAME_BYTES_MAX = 24 };
bool directory_name_valid(const char *name);
/* Whether a path leads to any directory. */
bool directory_exists(const char *path);

/* Locks the directory (flock) until directory_release or the end of the process. STATUS_LOCKED: another process runs
 * the member, even one whose ledger was moved away, or restores it. STATUS_IO. */
enum status directory_hold(const char *directory, int *ret_hold, struct config_detail *ret_detail) MUST_USE;
/* -1 is ignored. */
void directory_release(int hold);

/* The command that starts a directory's member or, with `is_node`, its CometBFT node. Where the packaged units look for
 * members, that is systemctl's. */
enum { DIRECTORY_COMMAND_BYTES = CONFIG_PATH_BYTES + 64 };
void directory_start_command(const char *directory, bool is_node, char ret_command[DIRECTORY_COMMAND_BYTES]);

/* Bits for the markers a call created. */
enum { MARK_STARTED = 1, MARK_FORGETFUL = 2, MARK_LANE_CLOSED = 4 };

/* Creates all three markers, since the ledger may be older than what the member signed. Existing ones are untouched; on
 * failure the new ones are removed. STATUS_IO, STATUS_TOO_LARGE. */
enum status directory_mark_restored(const char *directory, uint32_t *ret_left,
                                    struct config_detail *ret_detail) MUST_USE;
/* Removes them. */
void directory_unmark(const char *directory, uint32_t left);

#endif

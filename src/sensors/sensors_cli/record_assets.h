/* credimus record --by-asset: each asset's counts, as a table or as JSON. */
#ifndef CMD_RECORD_ASSETS_H
#define CMD_RECORD_ASSETS_H

#include "cli/command.h"

/* Returns the exit status. */
int record_assets_print(const struct invocation *invocation, const char *topic);
/* Of an object with "assets", each with its name in "asset" and the fields of track_json_put_asset. */
void record_assets_print_table(const json_t *all);

#endif

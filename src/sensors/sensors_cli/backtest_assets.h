/* A record's promise is for the whole topic, and one asset can be far worse. So a backtest counts each by itself. */
#ifndef CMD_BACKTEST_ASSETS_H
#define CMD_BACKTEST_ASSETS_H

#include "cli/command.h"
#include "credimus/dataset.h"
#include "text/text.h"

/* Writes a JSON array of the assets that are far over the bound, or with --by-asset of all. */
void backtest_assets_put(const struct invocation *invocation, const struct credimus_trial *trial,
                         const struct credimus_trial_result *result, const struct slice *hypotheses,
                         struct text *json);
/* Prints that array as a table, unless it is empty. */
void backtest_assets_print(const struct invocation *invocation, struct slice list);

#endif

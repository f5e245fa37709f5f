/* `backtest --readings`, in the confined child: reads the files into a dataset, makes stations of their sensors, and runs the trial
 * (credimus/dataset.h). */
#ifndef CMD_BACKTEST_READINGS_H
#define CMD_BACKTEST_READINGS_H

#include "credimus/backtest.h"
#include "tables_cli/engine.h"

/* `first_guide` is the place of GUIDE_OPTION_SPECS, and `terms` has those of the topic. Returns the exit status. */
int backtest_readings_run(struct engine_run *engine, uint32_t first_guide, struct credimus_backtest terms);

#endif

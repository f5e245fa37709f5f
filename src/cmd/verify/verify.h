/* `credimus verify` for other commands. The invocation must have that command's options. */
#ifndef CMD_VERIFY_H
#define CMD_VERIFY_H

#include "base/bytes.h"
#include "cmd/command.h"
#include "verifier/judge.h"

#define VERIFY_BROKEN_BOUND_OPTION                                                                                   \
    {                                                                                                                \
        "allow-broken-bound", NULL,                                                                                  \
            "accept a jury's verdicts even if its last spot check has found its bound broken", 0                     \
    }

/* Runs it on these bytes instead of a file. The first argument names them in messages. `terms` has a gate's proofs and checkers. */
int verify_run_on(const struct invocation *invocation, struct slice certificate, const struct judge_terms *terms);
/* Only checks the options and the files that they name. */
int verify_check_options(const struct invocation *invocation);

#endif

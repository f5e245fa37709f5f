/* `credimus verify` for other commands. The invocation must have that command's options. */
#ifndef CMD_VERIFY_H
#define CMD_VERIFY_H

#include "base/bytes.h"
#include "cli/command.h"
#include "verifier/judge.h"

/* An extra exit status: the certificate is valid but fails the requirements. The numbers match credimus_judge
 * (credimus/verify.h). */
enum { VERIFY_UNEXPECTED = 3 };

#define VERIFY_BROKEN_BOUND_OPTION                                                                                   \
    {                                                                                                                \
        "allow-broken-bound", NULL,                                                                                  \
            "accept verdicts although a track record is now over its bound, or a spot check has found that broken",  \
            0                                                                                                        \
    }
#define VERIFY_REFUTED_OPTION                                                                                        \
    { "allow-refuted", NULL, "accept a verdict that its answer contradicts, or whose topic or record has ended", 0 }
#define VERIFY_CHECKER_OPTION                                                                                         \
    {                                                                                                                 \
        "checker", "NAME,...",                                                                                        \
            "the members whose answers you trust alone: a topic's lone checkers, or one who answered the spot check", \
            0                                                                                                         \
    }

/* Runs it on these bytes instead of a file. The first argument names them in messages. `terms` has a gate's proofs and checkers. */
int verify_run_on(const struct invocation *invocation, struct slice certificate, const struct judge_terms *terms);
/* Only checks the options and the files that they name. */
int verify_check_options(const struct invocation *invocation);

#endif

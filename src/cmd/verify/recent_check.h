/* The bound on a jury's immediate verdicts assumes that cases don't drift. A gate can demand proof that a recent spot check found it
 * kept. The jury's record in any fresh table says which check ended last, and that check's certificate says on whose word and on which cases. */
#ifndef CMD_RECENT_CHECK_H
#define CMD_RECENT_CHECK_H

#include "verifier/verify.h"

struct recent_check {
    struct slice table;   /* the certificate of any table of the jury */
    struct slice check;   /* that of its last final check, with the ballots if it has older cases too; may be empty */
    uint64_t since_s;     /* only cases from then on count */
    const char *checkers; /* as for check_view_is_by; may be NULL */
};

enum { RECENT_CHECK_FLAW_BYTES = 256 };

/* All results are of valid certificates of one topic. `one_in` is the bound that the reader relies on; 0: the verdict's own.
 * Both return NULL if the demand is met, and otherwise `ret_flaw` with a clause that says why not. */
const char *recent_check_history_flaw(const struct recent_check *demand, const struct verify_result *verdict,
                                      const struct verify_result *table, uint32_t one_in,
                                      char ret_flaw[RECENT_CHECK_FLAW_BYTES]);
/* For the check's own certificate, once the table's history has passed. */
const char *recent_check_flaw(const struct recent_check *demand, const struct verified_jury *jury,
                              const struct verify_result *check, char ret_flaw[RECENT_CHECK_FLAW_BYTES]);

#endif

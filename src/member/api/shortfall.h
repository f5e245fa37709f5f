/* What an open question lacks for a verdict: reports, lead, margin or support (docs/trust/belief.md, "Decision"). */
#ifndef API_LACKS_H
#define API_LACKS_H

#include "machine/machine.h"
#include "text/text.h"

/* , "lacks": [{"what", "has", "needs", "detail"} ...]; empty unless the question is open. Where reports are lacking,
 * "missing" has the members who owe one. */
void shortfall_put(struct text *text, const struct machine_question *question, const struct machine *machine,
                   const struct record_belief *belief);

#endif

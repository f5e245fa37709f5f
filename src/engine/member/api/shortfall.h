/* What an open question lacks for a verdict: reports, weight, lead, margin or support (docs/trust/belief.md, "Decision"). */
#ifndef API_LACKS_H
#define API_LACKS_H

#include "machine/machine.h"
#include "text/text.h"

/* , "lacks": [{"what", "has", "needs", "detail"} ...]; empty once the question has ended, when "lacked" may name lost weight. Where
 * reports are lacking, or could give the lead, "missing" has the members who owe one. */
void shortfall_put(struct text *text, const struct machine_question *question, const struct machine *machine,
                   const struct record_belief *belief);

#endif

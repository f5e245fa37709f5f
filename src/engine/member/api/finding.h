/* A subject's own record doesn't say whether it is blocked: a cover may decide that. And people ask how many members
 * stand behind an entry, not for its odds. A **finding** answers both, for look-ups and beliefs alike (Finding in
 * web/openapi.yaml). Lists have them from RULES_WITNESSES on. */
#ifndef API_FINDING_H
#define API_FINDING_H

#include "machine/topic_reads.h"
#include "text/text.h"
#include "wire/lists/observation.h"

/* The deciding entry if it is another subject's; otherwise NULL. */
const struct list_entry *finding_cover(const struct machine_finding *finding, struct slice subject);

/* , "list": {...}. Only `is_whole` names members and all covers, of which one member can make a hundred. */
void finding_put(struct text *text, const struct machine *machine, struct slice subject,
                 const struct machine_finding *finding, bool is_whole);
/* The whole one, if the belief is about a subject of such a list. */
void finding_put_of_belief(struct text *text, const struct machine *machine, const struct record_belief *belief);

#endif

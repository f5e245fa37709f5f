/* Notes shown with a question about evidence that doesn't count: reports that are waiting for others, void, or
 * refused. */
#ifndef API_NOTES_H
#define API_NOTES_H

#include "api/ignored.h"
#include "api/recent.h"
#include "machine/machine.h"
#include "text/text.h"

struct notes {
    const struct machine *machine;
    uint32_t self;
    const struct recent *recent;
    const struct ignored *ignored;
};

/* , "notes": [{"kind", "observation", "error", "text"} ...], "in_vain": how many of this member's items execution refused.
 *
 * | kind | observation | |
 * |---|---|---|
 * | uncounted | null | there is evidence, and none of it counts |
 * | waiting | of this member | it counts once more members have reported |
 * | void | of this member | too few have in time |
 * | weightless | of this member | its word has no weight |
 * | refused | of this member | of no effect when it was executed; the newest of them, each with the name of its refusal */
void notes_put(struct text *text, const struct notes *notes, const struct record_belief *belief);

#endif

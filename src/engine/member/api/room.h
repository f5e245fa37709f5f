/* The use of the state's budget, for people and programs. */
#ifndef API_ROOM_H
#define API_ROOM_H

#include "machine/machine.h"
#include "text/refusal.h"
#include "text/text.h"

/* , "room": {"budget", "common", "used", "share", "members": [{"member", "name", "held"} ...]} */
void room_put(struct text *text, const struct machine *machine, const struct roster *roster);
/* Says why a member's item did not fit, and what helps. Returns STATUS_STATE_FULL. */
enum status room_explain(const struct machine *machine, uint32_t member, struct refusal *ret_refusal);

#endif

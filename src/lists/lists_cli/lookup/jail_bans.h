/* fail2ban bans on its own host also what no member hears of: in a jail that is left out, or an address that is allowed. Whoever asks
 * there why somebody is locked out must learn of that. */
#ifndef CMD_JAIL_BANS_H
#define CMD_JAIL_BANS_H

#include <jansson.h>
#include <stdbool.h>

/* This machine's bans that keep the subject out, each {"jail", "subject"}. JSON's null if fail2ban runs and can't be asked. */
json_t *jail_bans_find(const char *subject);
/* Ends those that `unban` of the subject means, which a ban of a wider network is not. Returns those that are left. */
json_t *jail_bans_lift(const json_t *bans, const char *subject);
/* Each with the command that ends it. `bans` may be NULL. */
void jail_bans_print(const json_t *bans);

#endif

/* What a member is called and where it is: in joining.json from `member new` on, and in config.json once it has joined. */
#ifndef CMD_JOINING_H
#define CMD_JOINING_H

#include "cli/command.h"
#include "cmd/group/card.h"

struct newcomer {
    struct card card;
    char listen[CONFIG_ADDRESS_BYTES];
    char api[CONFIG_ADDRESS_BYTES];
};

/* Each of these returns COMMAND_DONE, or prints the error and returns the exit status. The directory is the first
 * argument. */

/* Loads the key and the settings given to `member new`. */
int joining_load(const struct invocation *invocation, struct newcomer *ret_newcomer);
int joining_save(const struct invocation *invocation, const struct newcomer *newcomer);
/* Accepts "host", "host:port", or an IPv6 address with or without brackets. Without a port, it has `port`. Warns of an
 * address that no other host can dial. */
int joining_take_address(const struct invocation *invocation, const char *text, uint16_t port,
                         char ret_address[CONFIG_ADDRESS_BYTES]);
/* The option as HOST:PORT, or `otherwise`. */
int joining_take_own(const struct invocation *invocation, uint32_t option, const char *otherwise,
                     char ret_address[CONFIG_ADDRESS_BYTES]);

/* Whether the directory has a config.json. */
bool joining_is_done(const char *directory);
/* Of a valid address; 0 of any other. */
uint16_t joining_port_of(const char *address);

#endif

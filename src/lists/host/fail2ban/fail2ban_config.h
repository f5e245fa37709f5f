/* What a jail of fail2ban does is spread over many files, which override and quote each other. This reads them as fail2ban does,
 * so that set-up and `status` can judge the jails without running it, and without being root.
 *
 * It is lenient, since only fail2ban itself can say whether a configuration is valid: what it can't read is left out. */
#ifndef FAIL2BAN_CONFIG_H
#define FAIL2BAN_CONFIG_H

#include <jansson.h>

#include "base/bytes.h"

#define FAIL2BAN_FOLDER "/etc/fail2ban"

/* A configuration is an object of sections, each an object of options as they were written. An option that a later file has
 * overridden is kept as "overridden/NAME". Release it with json_decref.
 *
 * This reads NAME.conf, NAME.local, the files of NAME.d and all that they include. `skipped` has names of files in NAME.d and
 * ends with NULL, or is NULL. */
json_t *fail2ban_config_read(const char *folder, const char *name, const char *const *skipped);
/* Adds the text of one file, without its includes. */
void fail2ban_config_add(json_t *config, struct slice text);

/* An option of that very section as it was written, or NULL. */
const char *fail2ban_config_raw(const json_t *config, const char *section, const char *option);
/* The value that the option has for a section, with each %(NAME)s replaced; empty if it has none. NULL if it quotes itself. The
 * caller frees it. */
char *fail2ban_config_value(const json_t *config, const char *section, const char *option);

#endif

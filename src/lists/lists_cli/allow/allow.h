/* Allow lists are foreign files too, and `verify` runs as root on a firewall. So a confined child loads and parses
 * them, and hands back their entries (publish/allowlist_packed.h). */
#ifndef CMD_ALLOW_H
#define CMD_ALLOW_H

#include "cli/command.h"
#include "client/cleartext.h"
#include "home/config.h"
#include "publish/allowlist.h"
#include "publish/allowlist_answer.h"
#include "tables_cli/confined/confined.h"

/* Adds a file, a URL, "-" or a directory of files to `list`. Returns COMMAND_DONE, or prints the error and returns the
 * exit status. */
typedef int allow_loader(const struct invocation *invocation, const char *place, struct allowlist *list);

/* Through a child. It links no reader (allow_fetch.c). */
allow_loader allow_fetch;
/* In this process, which is a confined child already (allow_read.c). */
allow_loader allow_read;

/* As allow_fetch, but prints only notes. With `is_rescue` it takes just the lines that begin with an address or a network, whatever
 * else the file holds. */
enum status allow_fetch_quietly(const struct invocation *invocation, const char *place, bool is_rescue,
                                struct allowlist *list, struct config_detail *ret_why) MUST_USE;
/* Whether a file of that name in a directory is a list, and not hidden, a README or what an editor or a package has left. */
bool allow_is_list_name(const char *name);
#define ALLOW_NO_LIST_NAME "by its name it is a README or a backup"
/* Whether the place is a URL with plain HTTP to another machine, which the user has not allowed. */
bool allow_is_cleartext(const char *place);
#define ALLOW_CLEARTEXT                                                                                              \
    "whoever is on the way could add to this list. Use https, or name the URL in " CLEARTEXT_VARIABLE

/* Asks a child for the addresses of a host name, or for the networks at a URL, and adds them if they are within the bounds of
 * publish/allowlist_answer.h. Otherwise it is false, and `ret_why` is plain ASCII. It links no reader (allow_resolve.c). */
bool allow_resolve(const struct invocation *invocation, const char *entry, struct allowlist *list,
                   char ret_why[ALLOWLIST_WHY_BYTES]);

/* What that child runs; only it knows this command. Its result is a byte for the status, and then the entries or the
 * error's sentence. */
#define ALLOW_COMMAND "allow-list"
#define ALLOW_RESOLVE "resolve"
#define ALLOW_RESCUE  "rescue"
extern const struct command command_allow_list;

#endif

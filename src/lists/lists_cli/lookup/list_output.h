/* How export, verify and combine write a block list: their common options, the file, and the summary on standard
 * error. Options are found by name, so a command puts them anywhere in its table. It words "format", "output" and
 * "min-support" itself, because they may have other uses there. */
#ifndef CMD_LIST_OUTPUT_H
#define CMD_LIST_OUTPUT_H

#include "cli/command.h"
#include "lists_cli/allow/allow.h"
#include "publish/blocklist.h"

#define LIST_OUTPUT_FORMATS "list|hosts|nft|rpz|suricata|dnsmasq|unbound|adblock|ipset|rbldnsd"
/* clang-format off */
#define LIST_OUTPUT_OPTIONS \
    {"type", "TYPE", "list only ip, domain, url or hash; also ipv4, ipv6, md5, sha1, sha256, email or text", 0}, \
    {"disputed", NULL, "also list the entries that objections hold back", 0}, \
    {"allow", "FILE", "never list what this covers: a plain list, a MISP warninglist, or a directory of them", 0}
/* clang-format on */

struct list_output {
    const struct invocation *invocation;
    struct blocklist list; /* filled by the caller, with blocklist_add */
    struct allowlist allowed;
};

/* One of those options by name; NULL if it was not given. */
const char *list_output_value(const struct invocation *invocation, const char *name);

/* These return COMMAND_DONE, or print the error and return the exit status. */

/* Reads the options and the allow lists. The output must not move, and needs list_output_close even on failure. */
int list_output_open(const struct invocation *invocation, allow_loader *load, struct list_output *ret_output);
/* Writes to standard output, or replaces the file of --output. With both --output and --json, the summary is one
 * object on standard output. `topic` is a valid name. */
int list_output_write(struct list_output *output, struct slice topic, enum marking marking);
/* The text that is to replace the file at `path`, which may be NULL. The caller frees it. */
char *list_output_text(struct blocklist *list, struct slice topic, enum marking marking, const char *path,
                       size_t *ret_bytes);
/* For a run that writes no list: refuses any of LIST_OUTPUT_OPTIONS. */
int list_output_refuse_options(const struct invocation *invocation);

/* Accepts a zeroed output. */
void list_output_close(struct list_output *output);

#endif

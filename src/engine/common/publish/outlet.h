/* A follower learns of a list change by change, and must get each to a file, a firewall or a bouncer without going through the
 * whole list again. An **outlet** is one such destination. It is told only what has been verified, entry by entry, and applies
 * the filter, the allow list and the nesting itself (publish/blocklist.h), so that all outlets block the same. */
#ifndef PUBLISH_OUTLET_H
#define PUBLISH_OUTLET_H

#include "publish/blocklist.h"

/* Since the outlet was opened. */
struct outlet_counts {
    uint64_t dropped_packets; /* by its own rules */
    uint64_t repairs;         /* of what another program had changed */
};

/* The first member of an outlet's own structure. Entries and subjects are borrowed for the call. */
struct list_outlet {
    /* The whole list follows: at the start, and when much has changed, such as the topic's terms. `allowed` may be NULL,
     * and lasts until the next call. Consumers keep what they have until `commit`. */
    void (*begin)(struct list_outlet *outlet, const struct blocklist_choice *choice, const struct allowlist *allowed);
    /* A new entry, or one that takes the place of its subject's. */
    void (*put)(struct list_outlet *outlet, const struct list_entry *entry);
    void (*drop)(struct list_outlet *outlet, struct slice subject);
    /* One network has joined or left the allow list, which was changed in place. The entries within one that joins were dropped
     * before, and those within one that leaves are put afterwards. NULL: it reads the allow list at each commit. */
    void (*allow)(struct list_outlet *outlet, const struct prefix *network, bool is_allowed);
    /* The IPv6 addresses for which the member's hosts have banned a network, sorted. They block
     * nothing by themselves. NULL unless a consumer may fail to match networks. */
    void (*see)(struct list_outlet *outlet, const struct prefixes *addresses);
    /* What it was told is a certified list: makes it take effect. Does not wait for another program. */
    void (*commit)(struct list_outlet *outlet);
    /* Why consumers lack the last commit, for people; NULL if they have it, or are about to. An outlet retries by itself. */
    const char *(*trouble)(const struct list_outlet *outlet);
    /* Whether the last commit is still on its way, and has neither arrived nor failed. May be NULL: never. */
    bool (*is_busy)(const struct list_outlet *outlet);
    /* NULL unless it is a firewall. */
    struct outlet_counts (*counts)(const struct list_outlet *outlet);
    /* Leaves consumers with what they have, and frees the outlet. The loop runs on until its handles have closed. */
    void (*close)(struct list_outlet *outlet);
};

#endif

/* A group on one machine: DIR/genesis.json, and the directories DIR/m0, DIR/m1, ... of its members. */
#ifndef CMD_TESTNET_H
#define CMD_TESTNET_H

#include "cli/command.h"
#include "home/config.h"

enum { TESTNET_MEMBERS_DEFAULT = 4, TESTNET_PORT_DEFAULT = 7100, TESTNET_API_PORT_OFFSET = 1000 };

struct testnet_plan {
    const char *directory;
    uint32_t members;
    uint32_t vacant; /* extra places for future members */
    struct threshold threshold;
    enum engine engine;
    uint32_t rules;     /* initial rules (base/rules.h); 0: the newest */
    uint16_t base_port; /* member i listens on base_port + i, its API on base_port + 1000 + i */
    const char *names;  /* "a,b,c,d", or NULL for m0, m1, ... */
};

/* DIR/mI. */
enum status testnet_member_directory(const char *directory, uint32_t member, char *ret_path,
                                     size_t path_bytes) MUST_USE;
/* Makes the group; the directory may exist, a genesis in it may not. STATUS_CONFLICT, STATUS_IO, STATUS_BAD_VALUE, or
 * what genesis_valid says. */
enum status testnet_create(const struct testnet_plan *plan, struct config_detail *ret_detail) MUST_USE;
/* Builds the plan from the first argument and the three given options. Returns COMMAND_DONE, or prints the error and
 * returns COMMAND_USAGE. */
int testnet_plan_from(const struct invocation *invocation, uint32_t members_option, uint32_t threshold_option,
                      uint32_t base_port_option, struct testnet_plan *ret_plan);
/* Refuses too few members for the plan's rules and engine. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int testnet_check_size(const struct invocation *invocation, const struct testnet_plan *plan);

#endif

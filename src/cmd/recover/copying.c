#include "cmd/recover/copying.h"

#include <stdio.h>
#include <sys/stat.h>

#include "cli/terminal/progress.h"
#include "home/directory.h"
#include "node/cometbft_terms.h"

void copying_show(uint64_t done_bytes, uint64_t total_bytes) {
    static struct progress progress;
    if (progress.total == 0) progress = progress_begin("copying", total_bytes);
    progress.total = total_bytes;
    if (total_bytes > 0)
        progress_at(&progress, done_bytes);
    else
        progress_end(&progress);
}

int copying_run(const struct invocation *invocation, struct checked_copy *copying, struct ledger_copied *ret_copied) {
    struct config_detail detail;
    copying->meter = copying_show;
    return command_conclude(invocation, checked_copy_run(copying, ret_copied, &detail), detail.text);
}

int copying_hold(const struct invocation *invocation, const char *directory, struct node_config *ret_config,
                 int *ret_hold) {
    struct config_detail detail;
    return command_conclude(invocation, checked_copy_hold(directory, ret_config, ret_hold, &detail), detail.text);
}

int copying_check_member(const struct invocation *invocation, const struct node_config *config) {
    char path[CONFIG_PATH_BYTES + 64];
    struct config_detail detail;
    struct stat found;
    enum status status = checked_copy_check_place(config->ledger_path, &detail);
    if (status != STATUS_OK) return command_conclude(invocation, status, detail.text);
    (void)snprintf(path, sizeof path, "%s/" COMETBFT_HOME "/data/blockstore.db", config->directory);
    if (config->genesis.engine != ENGINE_COMETBFT || stat(path, &found) == 0) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_CONFLICT),
                          "%s is missing, and a CometBFT node can't start behind its member's ledger. "
                          "Start both without a ledger, with a file named " STARTED_FILE
                          " in %s: the node fetches everything from the others",
                          path, config->directory);
}

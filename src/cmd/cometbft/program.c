#include "cmd/cometbft/program.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "abci/address.h"

static bool program_is_at(struct slice start, const char *end, char ret_path[PATH_MAX]) {
    char path[PATH_MAX];
    struct stat about;
    if (snprintf(path, sizeof path, "%.*s%s", (int)start.bytes, (const char *)start.data, end) >= PATH_MAX)
        return false;
    return stat(path, &about) == 0 && S_ISREG(about.st_mode) && access(path, X_OK) == 0 &&
           realpath(path, ret_path) != NULL;
}

static bool program_search(char ret_path[PATH_MAX]) {
    const char *home = getenv("HOME");
    for (const char *rest = getenv("PATH"); rest != NULL && *rest != '\0'; rest += strspn(rest, ":")) {
        size_t bytes = strcspn(rest, ":");
        if (program_is_at(slice_of(rest, bytes), "/cometbft", ret_path)) return true;
        rest += bytes;
    }
    return home != NULL && program_is_at(slice_of_text(home), "/go/bin/cometbft", ret_path);
}

int cometbft_program_find(const struct invocation *invocation, char ret_path[PATH_MAX]) {
    const char *named = getenv("COMETBFT");
    bool is_named = named != NULL && *named != '\0';
    if (is_named ? program_is_at(slice_of_text(named), "", ret_path) : program_search(ret_path)) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                          "%s; install it with: go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.17",
                          is_named ? "$COMETBFT is not the path of the program cometbft"
                                   : "cometbft is not on the PATH");
}

bool cometbft_program_listens(const char *rpc) {
    struct abci_address address;
    if (abci_address_parse(rpc, &address, NULL, 0) != STATUS_OK) return false;
    int probe = socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (probe < 0) return false;
    bool listens = connect(probe, &address.any, address.bytes) == 0;
    (void)close(probe);
    return listens;
}

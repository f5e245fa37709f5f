/* The simulator alone, with a memory of signatures (signature_memo.c): the same command as `credimus sim`, for sweeps and scenario tests. */
#include <malloc.h>
#include <stdio.h>

#include "cli/options.h"
#include "cmd/commands.h"
#include "cmd/try/lab_program.h"

const struct command *const commands[] = {&command_sim, NULL};

/* The simulator takes no member, and the search for one would need most of the program. The linker's --wrap demands this name. */
/* NOLINTBEGIN(bugprone-reserved-identifier, readability-non-const-parameter) */
const char *__wrap_local_find_member(struct invocation *invocation, int count, char **arguments, char *ret_error);
const char *__wrap_local_find_member(struct invocation *invocation, int count, char **arguments, char *ret_error) {
    (void)invocation;
    (void)count;
    (void)arguments;
    (void)ret_error;
    return NULL;
}
/* NOLINTEND(bugprone-reserved-identifier, readability-non-const-parameter) */

/* What a world gives back is kept for the next one, also what is large: asking the system again costs a fault for each page. */
static void keep_memory(void) {
    mallopt(M_MMAP_THRESHOLD, 1 << 25);
    mallopt(M_TRIM_THRESHOLD, 1 << 30);
    mallopt(M_TOP_PAD, 1 << 24);
}

int main(int count, char **arguments) {
    keep_memory();
    struct invocation invocation;
    char error[OPTIONS_ERROR_BYTES];
    if (options_parse(&command_sim, count - 1, arguments + 1, &invocation, error) != STATUS_OK)
        return command_misuse(&invocation, "%s", error);
    if (!invocation.help) return sim_run_command(&invocation);
    options_print_help(stdout, &command_sim);
    return COMMAND_DONE;
}

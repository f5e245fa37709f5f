/* credimus-lab: the program behind `credimus sim` and `credimus lab`. */
#include <stdio.h>
#include <string.h>

#include "cli/options.h"
#include "cmd/commands.h"
#include "cmd/try/lab_program.h"

static int lab_main_dispatch(int count, char **arguments) {
    struct invocation invocation;
    char error[OPTIONS_ERROR_BYTES];
    const bool is_sim = count > 0 && strcmp(arguments[0], command_sim.name) == 0;
    if (!is_sim && (count == 0 || strcmp(arguments[0], command_lab.name) != 0)) {
        (void)fputs("usage: credimus-lab sim|lab [options]\n`credimus sim` and `credimus lab` run this program.\n",
                    stderr);
        return COMMAND_USAGE;
    }
    if (options_parse(is_sim ? &command_sim : &command_lab, count - 1, arguments + 1, &invocation, error) !=
        STATUS_OK)
        return command_misuse(&invocation, "%s", error);
    if (!invocation.help) return is_sim ? sim_run_command(&invocation) : lab_run_command(&invocation);
    options_print_help(stdout, invocation.command);
    return COMMAND_DONE;
}

int main(int count, char **arguments) { return command_flush_output(lab_main_dispatch(count - 1, arguments + 1)); }

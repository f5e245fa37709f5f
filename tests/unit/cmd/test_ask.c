/* Asking: nobody is taken to have said what members look at. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cli/options.h"
#include "cmd/commands.h"

/* The member's directory is missing, so a question that is well put is refused, and one that is not is a misuse. */
static int ask_cli_ask(const char *more) {
    char words[128];
    char *arguments[8];
    char error[OPTIONS_ERROR_BYTES];
    struct invocation invocation;
    int count = 0;
    (void)snprintf(words, sizeof words, "/nowhere --title=t --hypotheses=a,b %s", more);
    for (char *word = strtok(words, " "); word != NULL; word = strtok(NULL, " ")) arguments[count++] = word;
    assert_int_equal(options_parse(&command_ask, count, arguments, &invocation, error), STATUS_OK);
    return command_ask.run(&invocation);
}

static void what_members_look_at_is_said_in_either_way(void **state) {
    (void)state;
    assert_int_equal(ask_cli_ask(""), COMMAND_REFUSED);
    assert_int_equal(ask_cli_ask("--independent"), COMMAND_REFUSED);
    assert_int_equal(ask_cli_ask("--evidence=own"), COMMAND_REFUSED);
    assert_int_equal(ask_cli_ask("--mode=panel"), COMMAND_USAGE);
    assert_non_null(strstr(command_last_error(), "--mode panel has been removed; leave it out"));
    assert_int_equal(ask_cli_ask("--evidence=same"), COMMAND_USAGE);
    assert_non_null(strstr(command_last_error(), "--evidence same has been removed; leave it out"));
    assert_int_equal(ask_cli_ask("--mode=pool"), COMMAND_REFUSED);
}

static void said_wrongly_or_twice_then_a_misuse(void **state) {
    (void)state;
    assert_int_equal(ask_cli_ask("--independent --mode=pool"), COMMAND_USAGE);
    assert_int_equal(ask_cli_ask("--evidence=pool"), COMMAND_USAGE);
    assert_int_equal(ask_cli_ask("--mode=own"), COMMAND_USAGE);
    assert_int_equal(ask_cli_ask("--evidence=own --mode=pool"), COMMAND_USAGE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_members_look_at_is_said_in_either_way),
        cmocka_unit_test(said_wrongly_or_twice_then_a_misuse),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

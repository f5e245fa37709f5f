/* A host's settings: each form of the grammar gives its words, and its nearest neighbour a fault with its line. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cli/client/local.h"

static struct local_host host;

static void settings_in_the_grammar_then_their_words(void **state) {
    static const char *const texts[] = {
        "OPTIONS=--ports 22",
        "# it's mine\n\n; so\n  OPTIONS = --ports\t22 \n",
        "OPTIONS=--observe\r\nOPTIONS=--ports 22\r\n",
        "OPTIONS=\"--ports 22\" \nHTTPS_PROXY=\n",
        "OPTIONS=--ports \\\n22\n",
        "OPTIONS=\"--ports\\\n  '22'\"\n",
        "OPTIONS='--ports\n22\n'\n",
        "OPTIONS=--ports \"22\"\n",
        "OPTIONS=--ports \"22\"",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        local_host_parse(&host, texts[i]);
        if (host.fault != NULL) fail_msg("%s: %s", texts[i], host.fault);
        assert_int_equal(host.options.count, 2);
        assert_string_equal(local_host_option(&host, "--ports"), "22");
    }
}

static void settings_outside_the_grammar_then_a_fault_and_still_a_member(void **state) {
    static const char *const lines[] = {
        "OPTIONS=--ports 22 # ssh\n",
        "OPTIONS=\"--ports 22\n",
        "OPTIONS=\"--ports\" 22\n",
        "OPTIONS=--ports\\\n22\n",
        "OPTIONS='--ports \\\n22'\n",
        "OPTIONS=--own \\\\\nA=\n",
        "OPTIONS=--own \\\r\nA=\n",
        "OPTIONS=--own \\\n",
        "OPTIONS=--hook 'a b'\n",
        "OPTIONS=\xff\n",
        "# mine \\\nOPTIONS=\n",
        "export OPTIONS=\n",
        "--own\n",
        "GENESIS=a b\n",
    };
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        char text[128];
        (void)snprintf(text, sizeof text, "MEMBERS=https://alpha,token \\\n https://beta\n%s", lines[i]);
        local_host_parse(&host, text);
        if (host.fault == NULL) fail_msg("%s", lines[i]);
        assert_int_equal(host.fault_line, 3);
        assert_string_equal(host.url, "https://alpha");
        assert_string_equal(host.token, "token");
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_in_the_grammar_then_their_words),
        cmocka_unit_test(settings_outside_the_grammar_then_a_fault_and_still_a_member),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

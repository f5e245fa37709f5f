/* The order of the demo's chapters. A stranger gives it under 90 lines: real sensors and their record, small lies, and the proof of a report.
 * The rest waits for --all. */
#include <errno.h>
#include <stdio.h>

#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"

static const struct {
    const char *title;
    int (*tell)(struct demo *demo);
    bool is_further; /* told only with --all */
} chapters[] = {
    {"Stations learn from raw readings, although two of eight members lie", demo_tell_office, false},
    {"The same two tell a thousand small lies each", demo_tell_coin, false},
    {"The liars are named, and lose their weight", demo_tell_dissent, false},
    {"Anybody can check one report, offline", demo_tell_report, false},
    {"The same group labels 600 handwritten digits, and the same two lie", demo_tell_ballots, true},
    {"The group draws a sample of 200, and decides the rest", demo_tell_spot_check, true},
    {"How wrong is the table really?", demo_tell_errors, true},
    {"The group also keeps a block list", demo_tell_lists, true},
    {"A forged table is refused", demo_tell_forged_table, true},
    {"The liars shield an address", demo_tell_liars, true},
    {"Anybody can check the list, offline", demo_tell_forgery, true},
    {"Three see an attacker, and a firewall drops it", demo_tell_live, true},
    {"A block list serves even one owner", demo_tell_alone, true},
    {"A question, and two loud lies", demo_tell_question, true},
    {"A member contradicts itself", demo_tell_fork, true},
    {"A quarter is cut off", demo_tell_partition, true},
    {"The partition heals", demo_tell_healing, true},
    {"A verdict's certificate, and a forgery", demo_tell_verdict, true},
    {"A number, and a wild lie", demo_tell_number, true},
};

/* Uses the name that the program was run by, so the commands can be pasted. */
static void story_print_commands(const struct demo *demo) {
    const char *us = program_invocation_name;
    const char *directory = demo->directory;
    (void)printf("What to try next:\n");
    (void)printf("    %s verify %s/%s --genesis %s/%s --report\n", us, directory, DEMO_REPORT, directory,
                 GENESIS_FILE);
    (void)printf("    %s verify %s/%s --genesis %s/%s --topic " DEMO_OFFICE "\n", us, directory, DEMO_EARNED,
                 directory, GENESIS_FILE);
    if (demo->is_whole) {
        (void)printf("    %s verify %s/%s --genesis %s/%s --topic " DEMO_JURY " --spot-check --format csv\n", us,
                     directory, DEMO_DIGITS, directory, GENESIS_FILE);
        (void)printf("    %s spot-check %s/%s --genesis %s/%s --report %s/report.html -o %s/labels.csv\n", us,
                     directory, DEMO_DIGITS, directory, GENESIS_FILE, directory, directory);
        (void)printf("    %s verify %s/%s --genesis %s/%s --format nft\n", us, directory, DEMO_LIST, directory,
                     GENESIS_FILE);
        (void)printf("    %s verify %s/%s --genesis %s/%s --allow-unpromised\n", us, directory, DEMO_VERDICT,
                     directory, GENESIS_FILE);
        (void)printf("    %s proof verify %s/%s --genesis %s/%s\n", us, directory, DEMO_PROOF, directory,
                     GENESIS_FILE);
    }
    if (!demo->is_web) {
        (void)printf("    %s log %s/m1 --check\n", us, directory);
        (void)printf("    %s testnet up %s      # restart the members; m1's page: http://127.0.0.1:%u/\n", us,
                     directory, demo->base_port + TESTNET_API_PORT_OFFSET + 1u);
    }
    (void)printf("    %s record %s/m1 --topic " DEMO_OFFICE " --report %s/office.html\n", us, directory, directory);
    if (demo->is_whole)
        (void)printf("    %s why %s/m1 " DEMO_FRAMED "\n    %s overlap %s/m1\n", us, directory, us, directory);
    (void)printf("    %s members %s/m1\n    %s status %s/m1 --cluster\n", us, directory, us, directory);
    if (demo->is_web) (void)printf("    kill -STOP $(cat %s/m7/pid)      # -CONT resumes it\n", directory);
}

static void story_end(const struct demo *demo) {
    if (demo->is_kept || demo->is_web) {
        story_print_commands(demo);
        return;
    }
    (void)printf("Nothing is left behind. `credimus demo --web` keeps the members running, for your browser.\n");
    if (!demo->is_whole)
        (void)printf("`credimus demo --all` goes on with classifiers, a block list, a forger and a partition.\n");
}

int demo_tell(struct demo *demo) {
    (void)printf(
        "Credimus gives a group one signed verdict, although some members lie. All this runs on your machine.\n\n");
    for (size_t i = 0; i < sizeof chapters / sizeof chapters[0]; i++) {
        if (chapters[i].is_further && !demo->is_whole) break;
        (void)printf("%s%zu. %s%s\n", demo->has_colour ? "\033[1m" : "", i + 1, chapters[i].title,
                     demo->has_colour ? "\033[0m" : "");
        (void)fflush(stdout);
        int code = chapters[i].tell(demo);
        if (code != COMMAND_DONE) return code;
        (void)putchar('\n');
    }
    story_end(demo);
    return COMMAND_DONE;
}

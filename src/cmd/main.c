/* credimus: one binary, a table of subcommands. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cli/typo.h"
#include "cmd/acting.h"
#include "cmd/commands.h"
#include "cmd/manual_page.h"
#include "enforce/firewall_child.h"
#include "health/troubles.h"
#include "labels_cli/spot/spot_check.h"
#include "lists_cli/allow/allow.h"
#include "text/removed.h"

/* How many arguments make up the command's name: 1 or 2, or 0 if they don't match. */
static int words_matched(const struct command *command, int count, char **arguments) {
    const char *space = strchr(command->name, ' ');
    if (space == NULL) return count >= 1 && strcmp(command->name, arguments[0]) == 0 ? 1 : 0;
    size_t first = (size_t)(space - command->name);
    if (count < 2 || strlen(arguments[0]) != first || strncmp(command->name, arguments[0], first) != 0) return 0;
    return strcmp(space + 1, arguments[1]) == 0 ? 2 : 0;
}

static bool is_help(const char *word) {
    return strcmp(word, "help") == 0 || strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

#define MAIN_USAGE                                                                                                   \
    "usage: credimus COMMAND [arguments] [options]\n"                                                                \
    "One signed verdict from several parties' evidence, although some of them lie.\n"

/* What people type first, in that order. A command's `help` has 63 columns there. */
static const struct {
    const char *heading;
    const struct command *commands[8];
} main_ways[] = {
    {"To turn sensors' readings into verdicts that a group signs",
     {&command_demo, &command_backtest, &command_testnet_up, &command_topic_propose, &command_station,
      &command_answer, &command_gate, &command_verify}},
    {"To run a member", {&command_group_new, &command_status, &command_backup}},
    {"To decide single questions, or by models' scores", {&command_ask, &command_tell, &command_spot_check}},
    {"To protect servers with one block list", {&command_setup_member, &command_setup_host}},
};

/* It must fit 24 lines of 80 columns. */
static void main_print_commands(FILE *out) {
    (void)fprintf(out, MAIN_USAGE);
    for (size_t way = 0; way < sizeof main_ways / sizeof *main_ways; way++) {
        const struct command *const *first = main_ways[way].commands;
        (void)fprintf(out, "%s:\n", main_ways[way].heading);
        for (size_t i = 0; i < sizeof main_ways->commands / sizeof(void *) && first[i] != NULL; i++)
            (void)fprintf(out, "  %-13s  %s\n", first[i]->name, first[i]->help);
    }
    (void)fprintf(out, "`credimus help all` lists every command; `credimus help COMMAND` explains one.\n");
}

static void main_print_all(FILE *out) {
    (void)fprintf(out, MAIN_USAGE);
    for (const struct command *const *at = commands; *at != NULL; at++) {
        const char *heading = commands_heading(*at);
        if (heading != NULL) (void)fprintf(out, "\n%s:\n", heading);
        (void)fprintf(out, "  %-16s  %s\n", (*at)->name, (*at)->help);
    }
    (void)fprintf(out, "\nRun `credimus COMMAND --help` for details. A manual page is shown by its name, as in\n"
                       "`credimus help credimus-tables`; `credimus help credimus` names them all.\n");
}

static void main_print_help(const struct command *command) {
    options_print_help(stdout, command);
    (void)fputs("\nThe manual page has more: credimus help credimus-", stdout);
    for (const char *at = command->name; *at != '\0'; at++) (void)putchar(*at == ' ' ? '-' : *at);
    (void)putchar('\n');
}

/* "key" is not a command, but some commands begin with it. */
static bool main_print_family(FILE *out, const char *word) {
    bool found = false;
    size_t bytes = strlen(word);
    for (const struct command *const *at = commands; *at != NULL; at++) {
        if (strncmp((*at)->name, word, bytes) != 0 || (*at)->name[bytes] != ' ') continue;
        (void)fprintf(out, "%s credimus %s %s\n", found ? "      " : "usage:", (*at)->name, (*at)->arguments);
        found = true;
    }
    return found;
}

/* To a monitoring system, the status of a usage error would mean a critical trouble. */
static int main_fail_check(const struct invocation *invocation, int count, char **arguments) {
    while (count > 0 && strcmp(arguments[count - 1], "--check") != 0) count--;
    if (count > 0 && !invocation->json) (void)printf("UNKNOWN: %s\n", command_last_error());
    return count > 0 ? HEALTH_UNKNOWN : COMMAND_USAGE;
}

static int main_run_command(const struct command *command, int words, int count, char **arguments) {
    struct invocation invocation;
    char error[OPTIONS_ERROR_BYTES];
    if (command == &command_spot_check) command = spot_command_for(count, arguments);
    if (options_parse(command, count - words, arguments + words, &invocation, error) != STATUS_OK) {
        int code = command_misuse(&invocation, "%s", error);
        return command == &command_status ? main_fail_check(&invocation, count, arguments) : code;
    }
    if (invocation.help) {
        main_print_help(command);
        return COMMAND_DONE;
    }
    for (const struct removed *row = removed_table; row->name != NULL; row++) {
        const char *value = row->kind == REMOVED_VARIABLE ? getenv(row->name) : NULL;
        if (value != NULL && *value != '\0')
            return command_misuse(&invocation, "%s has been removed; %s", row->name, row->instead);
    }
    invocation.line = arguments;
    return command_run(&invocation);
}

/* Words that people try for a command of another name. They go before typing errors: "block" is close to its opposite. */
static const char *main_find_synonym(const char *word) {
    static const struct {
        const char *word;
        const char *command;
    } synonyms[] = {
        {"version", "--version"}, {"list", "export"},      {"block", "report"},  {"ban", "report"},
        {"unban", "unblock"},     {"allow", "unblock"},    {"add", "import"},    {"remove", "retract"},
        {"delete", "retract"},    {"check", "lookup"},     {"search", "lookup"}, {"init", "setup member"},
        {"join", "member join"},  {"move", "member move"}, {"run", "start"},     {"serve", "start"},
    };
    for (size_t i = 0; i < sizeof synonyms / sizeof *synonyms; i++)
        if (strcmp(word, synonyms[i].word) == 0) return synonyms[i].command;
    return NULL;
}

static int main_refuse_unknown(int count, char **arguments) {
    char both[128], shown[128];
    (void)snprintf(both, sizeof both, "%s %s", arguments[0], count > 1 ? arguments[1] : "");
    struct typo one = {.typed = arguments[0]}, two = {.typed = both};
    for (const struct command *const *at = commands; *at != NULL; at++)
        typo_offer(strchr((*at)->name, ' ') != NULL ? &two : &one, (*at)->name);
    const char *synonym = main_find_synonym(arguments[0]);
    if (synonym != NULL) one.nearest = synonym;
    if (two.nearest == NULL && main_print_family(stderr, arguments[0])) return COMMAND_USAGE;
    const struct typo *typo = two.nearest != NULL && synonym == NULL ? &two : &one;
    (void)fprintf(stderr, "credimus: unknown command \"%s\"; ", screen_cleaned(typo->typed, shown, sizeof shown));
    if (typo->nearest != NULL)
        (void)fprintf(stderr, "did you mean `credimus %s`?\n", typo->nearest);
    else
        (void)fprintf(stderr, "`credimus help all` lists them\n");
    return COMMAND_USAGE;
}

static int main_help(int count, char **arguments) {
    struct manual_page page;
    if (manual_page_parse(count, arguments, &page)) return manual_page_show(&page);
    for (const struct command *const *at = commands; count > 0 && *at != NULL; at++) {
        if (words_matched(*at, count, arguments) != count) continue;
        main_print_help(*at);
        return COMMAND_DONE;
    }
    if (count == 1 && strcmp(arguments[0], "all") == 0) {
        main_print_all(stdout);
        return COMMAND_DONE;
    }
    if (count > 0 && main_print_family(stdout, arguments[0])) return COMMAND_DONE;
    if (count > 0) return main_refuse_unknown(count, arguments);
    main_print_commands(stdout);
    return COMMAND_DONE;
}

static int main_dispatch(int count, char **arguments) {
    if (count == 0) {
        main_print_commands(stderr);
        return COMMAND_USAGE;
    }
    if (is_help(arguments[0])) return main_help(count - 1, arguments + 1);
    if (strcmp(arguments[0], "--version") == 0) {
        (void)printf("credimus %s\n", CREDIMUS_VERSION);
        return COMMAND_DONE;
    }
    for (const struct command *const *at = commands; *at != NULL; at++) {
        int words = words_matched(*at, count, arguments);
        if (words > 0) return main_run_command(*at, words, count, arguments);
    }
    if (confined_is_child() && words_matched(&command_allow_list, count, arguments) > 0)
        return main_run_command(&command_allow_list, 1, count, arguments);
    if (confined_is_child() && count > 1 && strcmp(arguments[0], FIREWALL_CHILD_WORD) == 0)
        firewall_child_run(confined_socket(), arguments[1], arguments[2]);
    if (count == 2 && is_help(arguments[1]) && main_print_family(stdout, arguments[0])) return COMMAND_DONE;
    return main_refuse_unknown(count, arguments);
}

int main(int count, char **arguments) {
    /* A closed peer or pipe should fail the write, not kill the process. */
    (void)signal(SIGPIPE, SIG_IGN);
    int skipped = count > 1 && confined_adopt(arguments[1]) ? 2 : 1;
    return command_flush_output(main_dispatch(count - skipped, arguments + skipped));
}

/* credimus completion: generates shell completions from the table of subcommands, so the two can't disagree. */
#include "cli/options.h"

#include <string.h>

#include "cli/command.h"
#include "cmd/commands.h"

static bool has_two_words(const struct command *command) { return strchr(command->name, ' ') != NULL; }

/* The first word of a command's name, with its length. */
static int first_word(const struct command *command) { return (int)strcspn(command->name, " "); }

/* Whether an earlier row of the table begins with the same word. */
static bool is_repeated(const struct command *const *row) {
    for (const struct command *const *at = commands; at != row; at++) {
        if (first_word(*at) == first_word(*row) && strncmp((*at)->name, (*row)->name, (size_t)first_word(*row)) == 0)
            return true;
    }
    return false;
}

static bool begins_with(const struct command *command, const struct command *family) {
    int bytes = first_word(family);
    return first_word(command) == bytes && strncmp(command->name, family->name, (size_t)bytes) == 0;
}

/* The table writes a fixed choice as "bash|zsh". */
static bool is_choice(const char *arguments) {
    return strchr(arguments, '|') != NULL && strspn(arguments, "abcdefghijklmnopqrstuvwxyz,+|") == strlen(arguments);
}

/* The arguments of a command, or the choice that its first one is. */
static const char *completion_arguments(const struct command *command) {
    return command == &command_setup_undo ? "member|host|invite|join|admit" : command->arguments;
}

static void put_choice(const char *arguments) {
    for (; *arguments != '\0'; arguments++) (void)putchar(*arguments == '|' ? ' ' : *arguments);
}

/* Inside of single quotes. */
static void put_quoted(const char *text, const char *escaped) {
    for (; *text != '\0'; text++) {
        if (*text == '\'') {
            (void)printf("'\\''");
            continue;
        }
        if (strchr(escaped, *text) != NULL) (void)putchar('\\');
        (void)putchar(*text);
    }
}

/* For both shells: lists "id TAB title" for the newest questions of the member on the command line. Only lines that
 * begin with a real id pass, because the shell expands its candidates. */
static void completion_put_question_list(void) {
    (void)fputs(
        "_credimus_ids() {\n"
        "    local word before='' member=${CREDIMUS_MEMBER-} named=''\n"
        "    local -a token=()\n"
        "    for word in \"${@:3}\"; do\n"
        "        [[ $word == --*=* ]] && before=${word%%=*} word=${word#*=}\n"
        "        [[ $word == '~/'* ]] && word=$HOME/${word#*/}\n"
        "        if [[ $before == --token || $before == --ca ]]; then\n"
        "            token+=(\"$before\" \"$word\")\n"
        "        elif [[ $before == --url || (-z $named && $before != -* && $word == http*://*) ]]; then\n"
        "            member=$word named=yes\n"
        "        elif [[ -z $named && -f $word/config.json ]]; then\n"
        "            member=$word named=yes\n"
        "        fi\n"
        "        before=$word\n"
        "    done\n"
        "    [[ -n $member ]] || return\n"
        "    \"$1\" show \"$member\" \"${token[@]}\" --ids --limit 1000 2>/dev/null | grep -E $'^[0-9a-f]{32}\\t'\n"
        "}\n",
        stdout);
}

/* The words that may follow the member's directory; NULL: no fixed ones. */
static const char *completion_verbs(const struct command *command) {
    return command == &command_member_propose ? "add remove replace-key threshold rules" : NULL;
}

/* --- bash --- */

static void bash_first_words(void) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        if (!is_repeated(at)) (void)printf("%.*s ", first_word(*at), (*at)->name);
    }
    (void)printf("help --help --version");
}

static void bash_second_words(const struct command *family) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        if (begins_with(*at, family) && has_two_words(*at)) (void)printf("%s ", strchr((*at)->name, ' ') + 1);
    }
}

static void bash_families(void) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        if (!has_two_words(*at) || is_repeated(at)) continue;
        (void)printf("        %.*s) words='", first_word(*at), (*at)->name);
        bash_second_words(*at);
        (void)printf("' ;;\n");
    }
}

/* `valued`: only options that take a value. */
static void bash_options(const struct command *command, bool valued) {
    for (uint32_t i = 0; options_at(command, i) != NULL; i++) {
        const struct option_spec *at = options_at(command, i);
        if (valued && at->value == NULL) continue;
        (void)printf("--%s ", at->name);
        if (at->letter != 0) (void)printf("-%c ", at->letter);
    }
    if (!valued) (void)printf("--help");
}

/* Completes the values of options that have a fixed choice. */
static void bash_values(const struct command *command) {
    bool is_first = true;
    for (uint32_t i = 0; options_at(command, i) != NULL; i++) {
        const struct option_spec *at = options_at(command, i);
        if (at->value == NULL || !is_choice(at->value)) continue;
        (void)printf("%s        --%s) words='", is_first ? "        case $previous in\n" : "", at->name);
        put_choice(at->value);
        (void)printf("' ;;\n");
        is_first = false;
    }
    if (!is_first) (void)printf("        esac\n");
}

/* Questions come from the member named earlier on the line, or the default one. */
static bool takes_question(const struct command *command) {
    return command->remote && strstr(command->arguments, "QUESTION") != NULL;
}

static void bash_commands(void) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        const char *arguments = completion_arguments(*at);
        (void)printf(has_two_words(*at) ? "    '%s')\n" : "    '%s '*)\n", (*at)->name);
        (void)printf("        options='");
        bash_options(*at, false);
        (void)printf("' valued='");
        bash_options(*at, true);
        (void)printf("' words='");
        if (is_choice(arguments)) put_choice(arguments);
        (void)printf("'%s\n", takes_question(*at) ? " questions=yes" : "");
        if (completion_verbs(*at) != NULL)
            (void)printf("        ((COMP_CWORD == 4)) && words='%s'\n", completion_verbs(*at));
        bash_values(*at);
        (void)printf("        ;;\n");
    }
}

static void print_bash(void) {
    (void)printf("# bash completion for credimus, as `credimus completion bash` prints it.\n");
    completion_put_question_list();
    (void)printf(
        "_credimus() {\n"
        "    local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]}\n"
        "    local first=${COMP_WORDS[1]} second=${COMP_WORDS[2]} options='' valued='' words='' questions=''\n"
        "    COMPREPLY=()\n"
        "    if ((COMP_CWORD == 1)); then\n"
        "        mapfile -t COMPREPLY < <(compgen -W '");
    bash_first_words();
    (void)printf("' -- \"$current\")\n"
                 "        return\n"
                 "    fi\n"
                 "    if ((COMP_CWORD == 2)); then\n"
                 "        case $first in\n");
    bash_families();
    (void)printf("        esac\n"
                 "        if [[ -n $words ]]; then\n"
                 "            mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$current\")\n"
                 "            return\n"
                 "        fi\n"
                 "    fi\n"
                 "    case \"$first $second\" in\n");
    bash_commands();
    (void)printf(
        "    esac\n"
        "    if [[ $current == -* && \" $valued \" != *\" $previous \"* ]]; then\n"
        "        mapfile -t COMPREPLY < <(compgen -W \"$options\" -- \"$current\")\n"
        "    elif [[ -n $words ]]; then\n"
        "        mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$current\")\n"
        "    else\n"
        "        if [[ $previous == --question || (-n $questions && \" $valued \" != *\" $previous \"*) ]]; then\n"
        "            local -a typed # COMP_WORDS has URLs cut at their colons\n"
        "            read -ra typed <<<\"${COMP_LINE:0:COMP_POINT-${#current}}\"\n"
        "            words=$(_credimus_ids \"${typed[@]}\" | cut -f 1)\n"
        "            mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$current\")\n"
        "            ((${#COMPREPLY[@]} > 0)) && return\n"
        "        fi\n"
        "        compopt -o filenames 2>/dev/null\n"
        "        mapfile -t COMPREPLY < <(compgen -f -- \"$current\")\n"
        "    fi\n"
        "}\n"
        "complete -F _credimus credimus\n");
}

/* --- zsh --- */

static void zsh_first_words(void) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        if (is_repeated(at)) continue;
        (void)printf("            '%.*s:", first_word(*at), (*at)->name);
        if (has_two_words(*at)) {
            (void)printf("several commands");
        } else {
            put_quoted((*at)->help, ":\\");
        }
        (void)printf("'\n");
    }
}

static void zsh_families(void) {
    for (const struct command *const *family = commands; *family != NULL; family++) {
        if (!has_two_words(*family) || is_repeated(family)) continue;
        (void)printf("        %.*s)\n            list=(\n", first_word(*family), (*family)->name);
        for (const struct command *const *at = commands; *at != NULL; at++) {
            if (!begins_with(*at, *family) || !has_two_words(*at)) continue;
            (void)printf("                '%s:", strchr((*at)->name, ' ') + 1);
            put_quoted((*at)->help, ":\\");
            (void)printf("'\n");
        }
        (void)printf("            )\n"
                     "            _describe command list\n"
                     "            return\n"
                     "            ;;\n");
    }
}

static void zsh_option(const struct option_spec *option) {
    if (option->letter != 0) {
        (void)printf(" \\\n            '(-%c --%s)'{-%c,--%s%s}'[", option->letter, option->name, option->letter,
                     option->name, option->value != NULL ? "=" : "");
    } else {
        (void)printf(" \\\n            '--%s%s[", option->name, option->value != NULL ? "=" : "");
    }
    put_quoted(option->help, "[]\\");
    (void)printf("]");
    if (option->value != NULL) {
        (void)printf(":");
        put_quoted(option->value, ":\\");
        if (is_choice(option->value)) {
            (void)printf(":(");
            put_choice(option->value);
            (void)printf(")");
        } else {
            (void)printf(strcmp(option->name, "question") == 0 ? ":_credimus_questions" : ":_files");
        }
    }
    (void)printf("'");
}

static void zsh_arguments(const char *arguments) {
    if (*arguments == '\0') return;
    if (!is_choice(arguments)) {
        (void)printf(" \\\n            '*: :_files'");
        return;
    }
    (void)printf(" \\\n            '1: :(");
    put_choice(arguments);
    (void)printf(")'");
}

static void zsh_commands(void) {
    for (const struct command *const *at = commands; *at != NULL; at++) {
        (void)printf(has_two_words(*at) ? "    '%s')\n        shift 2 words\n        ((CURRENT -= 2))\n"
                                        : "    '%s '*)\n        shift words\n        ((CURRENT--))\n",
                     (*at)->name);
        (void)printf("        _arguments -s");
        for (uint32_t i = 0; options_at(*at, i) != NULL; i++) zsh_option(options_at(*at, i));
        (void)printf(" \\\n            '(-h --help)'{-h,--help}'[show help for this command]'");
        if (takes_question(*at))
            (void)printf(" \\\n            '*: :_credimus_questions'");
        else if (completion_verbs(*at) != NULL)
            (void)printf(" \\\n            '1: :_files' '2: :(%s)' '*: :'", completion_verbs(*at));
        else
            zsh_arguments(completion_arguments(*at));
        (void)printf("\n        ;;\n");
    }
}

static void print_zsh(void) {
    (void)printf("#compdef credimus\n"
                 "# zsh completion for credimus, as `credimus completion zsh` prints it.\n");
    completion_put_question_list();
    (void)printf("_credimus_questions() {\n"
                 "    local -a list\n"
                 "    list=(${(f)\"$(_credimus_ids \"${(@Q)typed}\")\"})\n"
                 "    list=(\"${(@)list//:/ }\")\n"
                 "    list=(\"${(@)list/$'\\t'/:}\")\n"
                 "    _describe question list || _files\n"
                 "}\n"
                 "_credimus() {\n"
                 "    local -a list typed=(\"${(@)words[1,CURRENT-1]}\")\n"
                 "    if ((CURRENT == 2)); then\n"
                 "        list=(\n");
    zsh_first_words();
    (void)printf("            'help:show help for a command'\n"
                 "        )\n"
                 "        _describe command list\n"
                 "        return\n"
                 "    fi\n"
                 "    if ((CURRENT == 3)); then\n"
                 "        case $words[2] in\n");
    zsh_families();
    (void)printf("        esac\n"
                 "    fi\n"
                 "    case \"$words[2] $words[3]\" in\n");
    zsh_commands();
    (void)printf("    esac\n"
                 "}\n"
                 "if [[ $funcstack[1] == _credimus ]]; then\n"
                 "    _credimus \"$@\"\n"
                 "else\n"
                 "    compdef _credimus credimus\n"
                 "fi\n");
}

static int completion_run(const struct invocation *invocation) {
    static const struct {
        const char *name;
        void (*print)(void);
    } shells[] = {{"bash", print_bash}, {"zsh", print_zsh}};
    for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++) {
        if (strcmp(shells[i].name, invocation->arguments[0]) != 0) continue;
        shells[i].print();
        return COMMAND_DONE;
    }
    return command_misuse(invocation, "unsupported shell \"%s\"; use bash or zsh", invocation->arguments[0]);
}

const struct command command_completion = {
    .name = "completion",
    .arguments = "bash|zsh",
    .help = "Print the completion script for a shell",
    .more = "To use it in this session: source <(credimus completion bash). The package installs it for all users.",
    .arguments_min = 1,
    .arguments_max = 1,
    .run = completion_run,
};

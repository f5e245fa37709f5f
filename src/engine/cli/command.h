/* A subcommand and its options (cli/options.h). Results go to standard output. An error is one sentence
 * on standard error or, with --json, {error, detail} on standard output. */
#ifndef CMD_COMMAND_H
#define CMD_COMMAND_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "base/status.h"

/* What the shell gets back. */
enum { COMMAND_DONE = 0, COMMAND_REFUSED = 1, COMMAND_USAGE = 2 };

/* `group new` takes a file and one card per member. */
enum { COMMAND_OPTIONS_MAX = 48, COMMAND_REPEATS_MAX = 64, COMMAND_ARGUMENTS_MAX = 1 + MEMBERS_MAX };

struct option_spec {
    const char *name; /* "title": --title */
    const char
        *value; /* placeholder in the help, like NAME or "a|b"; NULL for a flag. One like "A=B..." may be repeated */
    const char *help;
    char letter; /* 'o': -o as well; 0 for none */
};

struct invocation;

/* Where a command line names a member's directory. Root acts for its owner (cmd/acting.h), and one that is left out is found on
 * this machine (cli/client/local.h). */
enum command_directory {
    COMMAND_NO_DIRECTORY,
    COMMAND_MEMBER_FIRST, /* the first argument; `remote` implies this */
    COMMAND_MEMBER_SECOND,
    COMMAND_MEMBER_OPTION, /* --member, which is never found */
    COMMAND_NEW_FIRST,     /* nor is a directory that the command makes */
};

struct command {
    const char *name;                  /* "ask", or two words: "key new" */
    const char *arguments;             /* as in the help: "MEMBER_DIR [QUESTION]" */
    const char *help;                  /* one line */
    const char *more;                  /* longer description; may be NULL */
    const char *exit_statuses;         /* a line for each; NULL: the usual three */
    const struct option_spec *options; /* ends with an unnamed entry; may be NULL */
    uint32_t arguments_min;
    uint32_t arguments_max;
    bool json;     /* it has --json */
    bool remote;   /* uses the API, so the first argument may be a URL or omitted (cli/options.h) */
    bool confines; /* reads foreign files in a child (tables_cli/confined/confined.h), and so has --sandbox */
    bool saves;    /* it writes the file that its last argument names */
    enum command_directory directory;
    bool works_on_host; /* a host's token will do */
    bool
        takes_word; /* any word may be meant as the next argument, since a mistyped directory would be refused there too */
    bool may_lack_last; /* of its least arguments; a lone one that is no member is still that last */
    int (*run)(const struct invocation *invocation);
};

static inline enum command_directory command_directory(const struct command *command) {
    return command->remote ? COMMAND_MEMBER_FIRST : command->directory;
}

struct option_repeat {
    uint32_t option;
    const char *value;
};

/* A parsed command line. The strings point into argv. */
struct invocation {
    const struct command *command;
    char *const *line; /* all of argv after the program's name; set by main */
    bool json;
    bool help;
    bool is_local;      /* the member was found on this machine */
    bool needs_sandbox; /* --sandbox required */
    const char *url;    /* --url */
    const char *token;  /* --token: the file */
    const char *ca;     /* --ca: the file */
    uint32_t arguments_count;
    const char *arguments[COMMAND_ARGUMENTS_MAX];
    const char *values[COMMAND_OPTIONS_MAX]; /* by the option's place in the table; NULL: not given */
    uint32_t repeats_count;
    struct option_repeat repeats[COMMAND_REPEATS_MAX]; /* every use of the options that may be repeated */
};

/* The one writer of --json (scripts/lint-c). Prints `json`, which must not be NULL, on one line and releases it. `flags`
 * are those of json_dumpf. */
void command_print_json(json_t *json, size_t flags);
/* The same for a value that the caller keeps. */
void command_print_kept_json(const json_t *json, size_t flags);
/* The same for an object that is not empty, with a first field that may be too large for a json_int_t. */
void command_print_numbered_json(const char *field, uint64_t number, json_t *json);
/* With a last field that is too long an array for memory. `next` gives up each element, and then NULL. */
void command_print_long_json(json_t *json, const char *field, json_t *(*next)(void *context), void *context);
/* A JSON string of any bytes, such as a path. If they are not UTF-8, they are cleaned as for the screen. */
json_t *command_json_text(const char *text);
/* Prints an error and returns COMMAND_REFUSED. `error` is the stable name (status_name); the message says what
 * happened and what to do next. */
int command_refuse(const struct invocation *invocation, const char *error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Prints a usage error that points to --help, and returns COMMAND_USAGE. */
int command_misuse(const struct invocation *invocation, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Ends work that has returned a status and a sentence: COMMAND_DONE, or one of the two above. */
int command_conclude(const struct invocation *invocation, enum status status, const char *sentence);
/* The sentence of the last error that this process has printed, or an empty one. */
const char *command_last_error(void);

/* Microseconds since the Unix epoch. */
uint64_t command_wall_us(void);

/* The program's exit status, given the command's: lost output is a failure. */
int command_flush_output(int status);

#endif

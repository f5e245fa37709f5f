/* Options: takes a command line apart by the table of its command, and writes the help from the same table. */
#ifndef CMD_OPTIONS_H
#define CMD_OPTIONS_H

#include <stddef.h>
#include <stdio.h>

#include "cmd/command.h"
#include "quorum/quorum.h"
#include "wire/genesis.h"

enum { OPTIONS_ERROR_BYTES = 256 };

/* Commands that ask a member over its API take it by its directory, by "http://HOST:PORT", by --url, or, when neither is given, from the
 * environment: CREDIMUS_MEMBER is a directory or a URL. What is taken stands in the first argument, whichever way it came. With a URL the token
 * comes from --token, or from the file that CREDIMUS_TOKEN_FILE names. Commands that work on a member's files take
 * their leading MEMBER_DIR from the environment too. */
#define OPTIONS_MEMBER_VARIABLE "CREDIMUS_MEMBER"
#define OPTIONS_TOKEN_VARIABLE  "CREDIMUS_TOKEN_FILE"
/* Whether an argument is a URL of an API, and no directory. */
bool options_is_url(const char *text);

/* The options that many commands share, by number from 0; NULL past the last. */
const struct option_spec *options_shared(const struct command *command, uint32_t number);

/* Every option of a command but --help, by number from 0: its own, then those that it shares. NULL past the last. */
const struct option_spec *options_at(const struct command *command, uint32_t number);

/* `arguments` are those after the command's own words. STATUS_USAGE: an unknown option, one without its value, one
 * given twice, too few or too many arguments; then `ret_error` says which, and of `ret_invocation` only the command
 * and `json` are meaningful. With --help nothing else is judged. */
enum status options_parse(const struct command *command, int count, char **arguments,
                          struct invocation *ret_invocation, char ret_error[OPTIONS_ERROR_BYTES]) MUST_USE;

/* The help of one command, and the list of all of them. */
void options_print_help(FILE *out, const struct command *command);
void options_print_commands(FILE *out);

/* The n-th option's value, or `otherwise` when it was not given. */
const char *option_text(const struct invocation *invocation, uint32_t option, const char *otherwise);
static inline bool option_given(const struct invocation *invocation, uint32_t option) {
    return invocation->values[option] != NULL;
}

/* A whole number within [low, high]: plain digits. STATUS_BAD_FORMAT, STATUS_BAD_VALUE. */
enum status options_number(const char *text, uint64_t low, uint64_t high, uint64_t *ret_number) MUST_USE;
/* A member by its name in the genesis, or by its place. STATUS_UNKNOWN_MEMBER; the refusal takes the text. */
enum status options_place(const char *text, const struct genesis *genesis, uint64_t *ret_place) MUST_USE;
#define OPTIONS_PLACE_REFUSAL                                                                                        \
    "no member is called \"%s\" in the genesis; --member takes a founder's name, or a place from `credimus member "  \
    "list`"
/* A length of time: seconds, or a decimal with s, m, h, d or w. The statuses of decimal_parse; STATUS_BAD_VALUE when it is
 * negative. The refusal takes the option's name and the text. */
enum status options_duration(const char *text, uint64_t *ret_us) MUST_USE;
#define OPTIONS_DURATION_REFUSAL "--%s takes seconds, or a number with s, m, h, d or w (like 2h), not \"%s\""
/* The option as a number, or `otherwise`. COMMAND_DONE, or COMMAND_USAGE after saying what is wrong. */
int option_number(const struct invocation *invocation, uint32_t option, uint64_t low, uint64_t high,
                  uint64_t otherwise, uint64_t *ret_number);
/* The option as a threshold, or `otherwise`; as above. */
int option_threshold(const struct invocation *invocation, uint32_t option, struct threshold otherwise,
                     struct threshold *ret_threshold);
/* The option as an engine, or the native one; as above. */
int option_engine(const struct invocation *invocation, uint32_t option, enum engine *ret_engine);
/* One of the words, which end with NULL; as above. `ret_word` gets the word of the list, or `otherwise`. */
int option_word(const struct invocation *invocation, uint32_t option, const char *const *words, const char *otherwise,
                const char **ret_word);

bool options_is_directory(const char *path);

#endif

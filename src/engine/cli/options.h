/* Parses a command line and prints help, both from the command's table. */
#ifndef CMD_OPTIONS_H
#define CMD_OPTIONS_H

#include <stddef.h>
#include <stdio.h>

#include "cli/command.h"
#include "quorum/quorum.h"
#include "wire/genesis.h"
#include "wire/terms.h"

enum { OPTIONS_ERROR_BYTES = 256 };

/* Commands that use the API take the member as a directory, as "http://HOST:PORT", from --url, or else from
 * CREDIMUS_MEMBER. It always ends up in the first argument. With a URL, the token file comes from --token or
 * CREDIMUS_TOKEN_FILE. Commands that work on a member's files also take MEMBER_DIR from the environment. */
#define OPTIONS_MEMBER_VARIABLE "CREDIMUS_MEMBER"
#define OPTIONS_TOKEN_VARIABLE  "CREDIMUS_TOKEN_FILE"
#define OPTIONS_CA_VARIABLE     "CREDIMUS_CA_FILE"
/* The file of the authorities that vouch for a member's URL, from --ca or the environment; NULL: the system's. */
const char *options_ca(const struct invocation *invocation);
/* Whether an argument is a URL rather than a directory. */
bool options_is_url(const char *text);

/* The options that many commands share, by number from 0; NULL past the last. */
const struct option_spec *options_shared(const struct command *command, uint32_t number);

/* Every option of a command but --help, by number from 0: its own, then those that it shares. NULL past the last. */
const struct option_spec *options_at(const struct command *command, uint32_t number);

/* `arguments` follow the command's name. STATUS_USAGE for an unknown or repeated option, a missing value, or the
 * wrong number of arguments; `ret_error` then says which, and only `command` and `json` of `ret_invocation` are
 * valid. With --help nothing else is checked. */
enum status options_parse(const struct command *command, int count, char **arguments,
                          struct invocation *ret_invocation, char ret_error[OPTIONS_ERROR_BYTES]) MUST_USE;
/* The sentence for a command that got only `count` arguments. */
void options_name_missing(const struct command *command, uint32_t count, char ret_error[OPTIONS_ERROR_BYTES]);

#define OPTIONS_EXIT_STATUSES "0 success, 1 refused or check failed, 2 usage error"
void options_print_help(FILE *out, const struct command *command);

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
/* The option as a number, or `otherwise`. Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
int option_number(const struct invocation *invocation, uint32_t option, uint64_t low, uint64_t high,
                  uint64_t otherwise, uint64_t *ret_number);
/* The option as a time, given as such or as how long ago; 0 if it is missing. As above. */
int option_time(const struct invocation *invocation, uint32_t option, uint64_t *ret_us);
/* The option as a threshold, or `otherwise`; as above. */
int option_threshold(const struct invocation *invocation, uint32_t option, struct threshold otherwise,
                     struct threshold *ret_threshold);
/* The option as an engine, or the native one; as above. */
int option_engine(const struct invocation *invocation, uint32_t option, enum engine *ret_engine);
/* The option as one of a NULL-terminated list of words, or `otherwise`; as above. */
int option_word(const struct invocation *invocation, uint32_t option, const char *const *words, const char *otherwise,
                const char **ret_word);

/* Whether a text can be a topic's name; as above. */
int options_check_topic(const struct invocation *invocation, const char *name);
/* For commands whose first argument could be a subject: a suspicious URL must never be taken for the member and be sent
 * the token. As above. */
int options_check_member(const struct invocation *invocation);

bool options_is_directory(const char *path);
/* Whether the first of `count` arguments only happens to name a folder: an argument would be missing, and no member lives there. */
bool options_is_mere_word(const struct command *command, int count, const char *folder);

/* The value of the option with this name; NULL if it is not given, or the command lacks it. */
const char *option_named(const struct invocation *invocation, const char *name);

#endif

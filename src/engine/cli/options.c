/* getopt_long does the scanning, so values, abbreviations and `--` behave as usual. Every command has --help, and
 * those with machine-readable output have --json; the rest comes from the command's table. */
#include "cli/options.h"

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "cli/client/local.h"
#include "cli/terminal/screen.h"
#include "cli/typo.h"
#include "client/connection.h"
#include "home/directory.h"
#include "home/owner.h"
#include "text/removed.h"

enum {
    /* Added to a long option's index for getopt_long, so that it is no letter. */
    LONG_OPTIONS_FIRST = 256,
    VALUE_HELP = COMMAND_OPTIONS_MAX,
    VALUE_JSON,
    VALUE_URL,
    VALUE_CA,
    VALUE_SANDBOX,
    VALUE_TOKEN,
    LONG_OPTIONS_MAX = COMMAND_OPTIONS_MAX + 7,
    HELP_COLUMN = 26,
    HELP_WIDTH_MAX = 110,
};

enum { SHARED_URL, SHARED_TOKEN, SHARED_CA, SHARED_MEMBER_CA, SHARED_SANDBOX, SHARED_JSON, SHARED_COUNT };

static const struct {
    struct option_spec spec;
    int value;
} shared_options[SHARED_COUNT] = {
    {{"url", "URL", "use the member at this address, like http://192.0.2.1:8100, instead of MEMBER_DIR", 0},
     VALUE_URL},
    {{"token", "FILE", "a file holding the API token (default: the one in MEMBER_DIR)", 0}, VALUE_TOKEN},
    {{"ca", "FILE", "trust these CA certificates (PEM) for the member's URL, instead of the system's", 0}, VALUE_CA},
    {{"member-ca", "FILE", "the same as --ca, for the member's URL", 0}, VALUE_CA},
    {{"sandbox", "optional|required",
      "whether to go on where the process that reads files can't be fully confined (default optional)", 0},
     VALUE_SANDBOX},
    {{"json", NULL, "print results and errors as JSON on standard output", 0}, VALUE_JSON},
};

static bool options_has_own(const struct command *command, const char *name) {
    for (const struct option_spec *at = command->options; at != NULL && at->name != NULL; at++)
        if (strcmp(at->name, name) == 0) return true;
    return false;
}

/* `export` has a --url with another meaning; there the member's URL goes in the place of MEMBER_DIR. The --ca of `feed`
 * is for the feed's server. */
static bool options_shares(const struct command *command, uint32_t shared) {
    bool calls_member = command->remote || options_has_own(command, "url");
    switch (shared) {
    case SHARED_URL: return command->remote && !options_has_own(command, "url");
    case SHARED_TOKEN: return command->remote;
    case SHARED_CA: return calls_member && !options_has_own(command, "ca");
    case SHARED_MEMBER_CA: return calls_member && options_has_own(command, "ca");
    case SHARED_SANDBOX: return command->confines;
    default: return command->json;
    }
}

const struct option_spec *options_shared(const struct command *command, uint32_t number) {
    for (uint32_t shared = 0; shared < SHARED_COUNT; shared++)
        if (options_shares(command, shared) && number-- == 0) return &shared_options[shared].spec;
    return NULL;
}

const char *options_ca(const struct invocation *invocation) {
    const char *usual = getenv(OPTIONS_CA_VARIABLE);
    if (invocation->ca != NULL) return invocation->ca;
    return usual != NULL && *usual != '\0' ? usual : NULL;
}

/* Stored in `values` for a flag. */
static const char flag_given[] = "";

static uint32_t options_count(const struct command *command) {
    uint32_t count = 0;
    while (command->options != NULL && command->options[count].name != NULL) count++;
    CHECK(count <= COMMAND_OPTIONS_MAX);
    return count;
}

const struct option_spec *options_at(const struct command *command, uint32_t number) {
    uint32_t own = options_count(command);
    return number < own ? &command->options[number] : options_shared(command, number - own);
}

/* The table as getopt_long wants it. `ret_letters` begins with ':' so that a missing value can be told from an
 * unknown option. */
static void options_to_getopt(const struct command *command, struct option ret_long[LONG_OPTIONS_MAX],
                              char ret_letters[2 * COMMAND_OPTIONS_MAX + 4]) {
    uint32_t count = options_count(command);
    size_t letters = 0;
    uint32_t at = 0;
    memset(ret_long, 0, LONG_OPTIONS_MAX * sizeof *ret_long);
    ret_letters[letters++] = ':';
    ret_letters[letters++] = 'h';
    for (; at < count; at++) {
        const struct option_spec *spec = &command->options[at];
        int has_value = spec->value != NULL ? required_argument : no_argument;
        ret_long[at] = (struct option){spec->name, has_value, NULL, LONG_OPTIONS_FIRST + (int)at};
        if (spec->letter == 0) continue;
        ret_letters[letters++] = spec->letter;
        if (has_value == required_argument) ret_letters[letters++] = ':';
    }
    ret_letters[letters] = '\0';
    ret_long[at++] = (struct option){"help", no_argument, NULL, LONG_OPTIONS_FIRST + VALUE_HELP};
    for (uint32_t shared = 0; shared < SHARED_COUNT; shared++) {
        const struct option_spec *spec = &shared_options[shared].spec;
        int has_value = spec->value != NULL ? required_argument : no_argument;
        if (options_shares(command, shared))
            ret_long[at++] =
                (struct option){spec->name, has_value, NULL, LONG_OPTIONS_FIRST + shared_options[shared].value};
    }
}

/* Maps getopt_long's result, an index or a letter, to the option's index. */
static int option_index(const struct command *command, int found) {
    if (found == 'h') return VALUE_HELP;
    if (found >= LONG_OPTIONS_FIRST) return found - LONG_OPTIONS_FIRST;
    for (uint32_t i = 0; i < options_count(command); i++) {
        if (command->options[i].letter == found) return (int)i;
    }
    return -1;
}

static enum status options_take_option(struct invocation *invocation, int index,
                                       char ret_error[OPTIONS_ERROR_BYTES]) {
    if (index == VALUE_HELP) invocation->help = true;
    if (index == VALUE_JSON) invocation->json = true;
    if (index == VALUE_URL) invocation->url = optarg;
    if (index == VALUE_CA) invocation->ca = optarg;
    if (index == VALUE_TOKEN) invocation->token = optarg;
    if (index == VALUE_SANDBOX) invocation->needs_sandbox = strcmp(optarg, "required") == 0;
    if (index == VALUE_SANDBOX && !invocation->needs_sandbox && strcmp(optarg, "optional") != 0) {
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--sandbox must be optional or required, not \"%.80s\"",
                       optarg);
        return STATUS_USAGE;
    }
    if (index >= VALUE_HELP) return STATUS_OK;
    const struct option_spec *spec = &invocation->command->options[index];
    bool may_repeat = spec->value != NULL && strstr(spec->value, "...") != NULL &&
                      (strchr(spec->value, '=') != NULL || strchr(spec->value, ',') == NULL);
    if (may_repeat ? invocation->repeats_count == COMMAND_REPEATS_MAX : invocation->values[index] != NULL) {
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--%s is given %s", spec->name,
                       may_repeat ? "too often" : "twice");
        return STATUS_USAGE;
    }
    if (may_repeat)
        invocation->repeats[invocation->repeats_count++] = (struct option_repeat){(uint32_t)index, optarg};
    invocation->values[index] = optarg != NULL ? optarg : flag_given;
    return STATUS_OK;
}

/* getopt_long returns '?' for a typo, an ambiguous abbreviation and a flag with a value alike. */
static void options_explain_unknown(const struct command *command, const char *word,
                                    char ret_error[OPTIONS_ERROR_BYTES]) {
    char name[64], whole[128];
    const char *bare = word + strspn(word, "-");
    struct typo typo = {.typed = name};
    uint32_t completions = 0;
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(bare, "="), bare);
    for (uint32_t i = 0; options_at(command, i) != NULL; i++) {
        typo_offer(&typo, options_at(command, i)->name);
        completions += strncmp(options_at(command, i)->name, name, strlen(name)) == 0;
    }
    (void)snprintf(whole, sizeof whole, "%s --%s", command->name, name);
    const char *instead = removed_instead(REMOVED_OPTION, slice_of_text(whole));
    if (instead != NULL)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--%s has been removed; %s", name, instead);
    else if (typo.nearest != NULL && typo.edits == 0)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--%s takes no value", name);
    else if (completions > 1)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--%s is ambiguous; spell it out", name);
    else if (strcmp(name, "url") == 0)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "unknown option --url: this command works on local files");
    else if (typo.nearest != NULL)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "unknown option --%s; did you mean --%s?", name, typo.nearest);
    else
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "unknown option --%s", name);
}

static enum status take_options(struct invocation *invocation, int count, char **arguments,
                                char ret_error[OPTIONS_ERROR_BYTES]) {
    struct option long_options[LONG_OPTIONS_MAX];
    char letters[2 * COMMAND_OPTIONS_MAX + 4];
    options_to_getopt(invocation->command, long_options, letters);
    optind = 0;
    opterr = 0;
    for (;;) {
        int found = getopt_long(count, arguments, letters, long_options, NULL);
        if (found == -1) return STATUS_OK;
        if (found == '?') {
            /* Within "-xy" optind has not moved on yet, so the letter comes from optopt. */
            if (optopt != 0 && optopt < LONG_OPTIONS_FIRST)
                (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "unknown option -%c", optopt);
            else
                options_explain_unknown(invocation->command, arguments[optind - 1], ret_error);
            return STATUS_USAGE;
        }
        if (found == ':') {
            (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "%s needs a value", arguments[optind - 1]);
            return STATUS_USAGE;
        }
        TRY(options_take_option(invocation, option_index(invocation->command, found), ret_error));
    }
}

bool options_is_url(const char *text) { return client_is_url(text); }

bool options_is_directory(const char *path) { return directory_exists(path); }

bool options_is_mere_word(const struct command *command, int count, const char *folder) {
    char path[CONFIG_PATH_BYTES];
    return count + 1 == (int)command->arguments_min && strchr(folder, '/') == NULL &&
           snprintf(path, sizeof path, "%s/" CONFIG_FILE, folder) < (int)sizeof path && access(path, F_OK) != 0 &&
           errno == ENOENT;
}

static const char *options_usual_member(void) {
    const char *usual = getenv(OPTIONS_MEMBER_VARIABLE);
    return usual != NULL && *usual != '\0' ? usual : NULL;
}

/* The default for MEMBER_DIR, or NULL if the arguments include it. */
static const char *options_member_of(const struct invocation *invocation, int count, char **arguments) {
    const char *usual = options_usual_member();
    if (command_directory(invocation->command) != COMMAND_MEMBER_FIRST) return NULL;
    if (invocation->url != NULL) return invocation->url;
    if (usual == NULL || count >= (int)invocation->command->arguments_max) return NULL;
    if (count == 0) return usual;
    /* A URL is a subject or a file if an argument would be missing otherwise. */
    bool is_short = count + 1 == (int)invocation->command->arguments_min && strcmp(arguments[0], usual) != 0;
    if (options_is_url(arguments[0])) return is_short ? usual : NULL;
    bool is_given =
        options_is_directory(arguments[0]) && !options_is_mere_word(invocation->command, count, arguments[0]);
    return is_given ? NULL : usual;
}

/* Names the required arguments after the first `count`. */
void options_name_missing(const struct command *command, uint32_t count, char ret_error[OPTIONS_ERROR_BYTES]) {
    const char *at = command->arguments;
    for (uint32_t i = 0; i < count && strchr(at, ' ') != NULL; i++) at = strchr(at, ' ') + 1;
    if (count > 0) {
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "missing argument: %.*s; the arguments are %s",
                       (int)strcspn(at, " "), at, command->arguments);
        return;
    }
    (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "missing argument: %.*s%s", (int)strcspn(at, " "), at,
                   command->remote ? ", a member's directory or URL (or set " OPTIONS_MEMBER_VARIABLE ")" : "");
}

static void options_name_extra(const struct command *command, const char *extra,
                               char ret_error[OPTIONS_ERROR_BYTES]) {
    struct stat about;
    bool is_file = strstr(command->arguments, "FILE") != NULL && (options_is_url(extra) || stat(extra, &about) == 0);
    (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "unexpected argument \"%.80s\"; %s", extra,
                   is_file ? "run the command once for each file" : "text with spaces needs quotes");
}

static enum status take_arguments(struct invocation *invocation, int count, char **arguments,
                                  char ret_error[OPTIONS_ERROR_BYTES]) {
    const struct command *command = invocation->command;
    if (invocation->url != NULL && !options_is_url(invocation->url)) {
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES,
                       "--url needs an address like http://192.0.2.1:8100, not \"%.80s\"", invocation->url);
        return STATUS_USAGE;
    }
    const char *member = options_member_of(invocation, count, arguments);
    uint32_t taken = 0;
    if (member == NULL && options_usual_member() == NULL) {
        ret_error[0] = '\0';
        member = local_find_member(invocation, count, arguments, ret_error);
        if (ret_error[0] != '\0') return STATUS_USAGE;
        invocation->is_local = member != NULL;
    }
    if (member != NULL) invocation->arguments[taken++] = member;
    if (count + (int)taken + command->may_lack_last < (int)command->arguments_min) {
        options_name_missing(command, (uint32_t)count + taken, ret_error);
        return STATUS_USAGE;
    }
    if (count + (int)taken > (int)command->arguments_max) {
        options_name_extra(command, arguments[command->arguments_max - taken], ret_error);
        return STATUS_USAGE;
    }
    for (int i = 0; i < count; i++) invocation->arguments[taken++] = arguments[i];
    invocation->arguments_count = taken;
    if (invocation->is_local && command->directory == COMMAND_MEMBER_SECOND) {
        invocation->arguments[0] = invocation->arguments[1];
        invocation->arguments[1] = member;
    }
    return STATUS_OK;
}

enum status options_parse(const struct command *command, int count, char **arguments,
                          struct invocation *ret_invocation, char ret_error[OPTIONS_ERROR_BYTES]) {
    /* getopt_long skips the first argument, taking it for the program name. */
    char name[] = "credimus";
    char *all[2 * COMMAND_OPTIONS_MAX + COMMAND_ARGUMENTS_MAX + 8] = {name};
    *ret_invocation = (struct invocation){.command = command};
    if (count >= (int)(sizeof all / sizeof *all) - 1) {
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "too many arguments");
        return STATUS_USAGE;
    }
    for (int i = 0; i < count; i++) all[i + 1] = arguments[i];
    enum status status = take_options(ret_invocation, count + 1, all, ret_error);
    if (ret_invocation->help) return STATUS_OK;
    if (status != STATUS_OK) return status;
    return take_arguments(ret_invocation, count + 1 - optind, all + optind, ret_error);
}

static size_t options_help_width(void) {
    size_t width = screen_width();
    return width == 0 ? HELP_WIDTH_MAX : num_min_size(width, HELP_WIDTH_MAX);
}

/* A row of two columns; a left side that is too wide gets a line to itself. */
static void options_print_row(FILE *out, const char *left, int columns, const char *right) {
    if (strlen(left) > (size_t)columns) {
        (void)fprintf(out, "  %s\n", left);
        left = "";
    }
    (void)fprintf(out, "  %-*s ", columns, left);
    screen_print_wrapped(out, right, (size_t)columns + 3, options_help_width());
}

static void print_option(FILE *out, const char *name, const char *value, char letter, const char *help) {
    char left[256];
    char short_form[8] = "";
    if (letter != 0) (void)snprintf(short_form, sizeof short_form, "-%c, ", letter);
    (void)snprintf(left, sizeof left, "%s--%s%s%s", short_form, name, value != NULL ? " " : "",
                   value != NULL ? value : "");
    options_print_row(out, left, HELP_COLUMN, help);
}

void options_print_help(FILE *out, const struct command *command) {
    uint32_t count = options_count(command);
    (void)fprintf(out, "usage: credimus %s%s%s%s\n\n%s.\n", command->name, *command->arguments != '\0' ? " " : "",
                  command->arguments, count > 0 || options_shared(command, 0) != NULL ? " [options]" : "",
                  command->help);
    if (command->more != NULL) screen_print_wrapped(out, command->more, 0, options_help_width());
    if (local_finds_for(command))
        (void)fprintf(out, "On %s from `credimus setup`, MEMBER_DIR may be left out.\n",
                      command->works_on_host ? "a member or host" : "a member's machine");
    (void)fprintf(out, "\noptions:\n");
    for (uint32_t i = 0; options_at(command, i) != NULL; i++) {
        const struct option_spec *spec = options_at(command, i);
        print_option(out, spec->name, spec->value, spec->letter, spec->help);
    }
    print_option(out, "help", NULL, 'h', "show this help");
    (void)fputs(command->exit_statuses != NULL ? "\nexit status:\n" : "\nexit status: " OPTIONS_EXIT_STATUSES "\n",
                out);
    if (command->exit_statuses != NULL) screen_print_wrapped(out, command->exit_statuses, 0, options_help_width());
}

const char *option_text(const struct invocation *invocation, uint32_t option, const char *otherwise) {
    return invocation->values[option] != NULL ? invocation->values[option] : otherwise;
}

enum status options_number(const char *text, uint64_t low, uint64_t high, uint64_t *ret_number) {
    uint64_t number = 0;
    if (*text == '\0' || (text[0] == '0' && text[1] != '\0')) return STATUS_BAD_FORMAT;
    for (; *text != '\0'; text++) {
        if (*text < '0' || *text > '9') return STATUS_BAD_FORMAT;
        if (__builtin_mul_overflow(number, UINT64_C(10), &number)) return STATUS_BAD_VALUE;
        if (__builtin_add_overflow(number, (uint64_t)(*text - '0'), &number)) return STATUS_BAD_VALUE;
    }
    if (number < low || number > high) return STATUS_BAD_VALUE;
    *ret_number = number;
    return STATUS_OK;
}

enum status options_place(const char *text, const struct genesis *genesis, uint64_t *ret_place) {
    for (uint32_t place = 0; place < genesis->members; place++) {
        if (!genesis_has(genesis, place) || strcmp(genesis->member_names[place], text) != 0) continue;
        *ret_place = place;
        return STATUS_OK;
    }
    return options_number(text, 0, MEMBERS_MAX - 1, ret_place) == STATUS_OK ? STATUS_OK : STATUS_UNKNOWN_MEMBER;
}

enum status options_duration(const char *text, uint64_t *ret_us) {
    static const char units[] = "smhdw";
    static const int64_t seconds[] = {1, 60, 3600, 86400, 604800};
    enum { MICROSECOND_PLACES = 6 };
    size_t bytes = strlen(text);
    const char *unit = bytes > 1 ? strchr(units, text[bytes - 1]) : NULL;
    int64_t value;
    const bool is_milli = bytes > 2 && strcmp(text + bytes - 2, "ms") == 0;
    TRY(decimal_parse(slice_of(text, bytes - (unit != NULL) - is_milli),
                      is_milli ? MICROSECOND_PLACES - 3 : MICROSECOND_PLACES, &value));
    if (value < 0) return STATUS_BAD_VALUE;
    if (unit != NULL && !num_mul_i64(value, seconds[unit - units], &value)) return STATUS_OVERFLOW;
    *ret_us = (uint64_t)value;
    return STATUS_OK;
}

int option_number(const struct invocation *invocation, uint32_t option, uint64_t low, uint64_t high,
                  uint64_t otherwise, uint64_t *ret_number) {
    const char *text = option_text(invocation, option, NULL);
    *ret_number = otherwise;
    if (text == NULL || options_number(text, low, high, ret_number) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "--%s must be a whole number from %llu to %llu, not \"%s\"",
                          invocation->command->options[option].name, (unsigned long long)low,
                          (unsigned long long)high, text);
}

int option_time(const struct invocation *invocation, uint32_t option, uint64_t *ret_us) {
    const char *text = option_text(invocation, option, NULL);
    uint64_t ago_us, now_us = command_wall_us();
    *ret_us = 0;
    if (text == NULL || rfc3339_read(slice_of_text(text), ret_us) == STATUS_OK) return COMMAND_DONE;
    if (options_duration(text, &ago_us) != STATUS_OK)
        return command_misuse(invocation,
                              "--%s takes a time like 2026-01-02T03:04:05Z, or how long ago like 2h, not \"%s\"",
                              invocation->command->options[option].name, text);
    *ret_us = now_us - num_min_u64(ago_us, now_us);
    return COMMAND_DONE;
}

int option_threshold(const struct invocation *invocation, uint32_t option, struct threshold otherwise,
                     struct threshold *ret_threshold) {
    const char *text = option_text(invocation, option, NULL);
    *ret_threshold = otherwise;
    if (text == NULL || threshold_parse(slice_of_text(text), ret_threshold) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "--%s must be a fraction above 2/3 and at most 1, like 3/4, not \"%s\"",
                          invocation->command->options[option].name, text);
}

int option_engine(const struct invocation *invocation, uint32_t option, enum engine *ret_engine) {
    const char *text = option_text(invocation, option, engine_name(ENGINE_NATIVE));
    if (engine_parse(slice_of_text(text), ret_engine) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "--engine must be native or cometbft, not \"%s\"", text);
}

int option_word(const struct invocation *invocation, uint32_t option, const char *const *words, const char *otherwise,
                const char **ret_word) {
    char list[128] = "", whole[128];
    const char *text = option_text(invocation, option, otherwise);
    *ret_word = NULL;
    if (text == NULL) return COMMAND_DONE;
    for (size_t i = 0; words[i] != NULL; i++) {
        if (strcmp(words[i], text) == 0) *ret_word = words[i];
        (void)strncat(list, i > 0 ? ", " : "", sizeof list - strlen(list) - 1);
        (void)strncat(list, words[i], sizeof list - strlen(list) - 1);
    }
    if (*ret_word != NULL) return COMMAND_DONE;
    const char *name = invocation->command->options[option].name;
    (void)snprintf(whole, sizeof whole, "%s --%s %s", invocation->command->name, name, text);
    const char *instead = removed_instead(REMOVED_OPTION, slice_of_text(whole));
    if (instead != NULL) return command_misuse(invocation, "--%s %s has been removed; %s", name, text, instead);
    return command_misuse(invocation, "--%s must be one of %s, not \"%s\"", name, list, text);
}

int options_check_topic(const struct invocation *invocation, const char *name) {
    if (topic_name_valid(slice_of_text(name))) return COMMAND_DONE;
    return command_misuse(
        invocation,
        "\"%.80s\" can't be a topic's name: that is a lower-case letter, then up to %d such letters, digits and hyphens",
        name, TOPIC_NAME_BYTES_MAX - 1);
}

int options_check_member(const struct invocation *invocation) {
    const char *usual = getenv(OPTIONS_MEMBER_VARIABLE), *member = invocation->arguments[0];
    if (usual == NULL || *usual == '\0' || invocation->url != NULL) return COMMAND_DONE;
    if (!options_is_url(member) || strcmp(usual, member) == 0) return COMMAND_DONE;
    return command_misuse(
        invocation, "the URL could be the member or the subject; name the member before a subject, or with --url");
}

const char *option_named(const struct invocation *invocation, const char *name) {
    const struct option_spec *specs = invocation->command->options;
    for (uint32_t option = 0; specs != NULL && specs[option].name != NULL; option++)
        if (strcmp(specs[option].name, name) == 0) return invocation->values[option];
    return NULL;
}

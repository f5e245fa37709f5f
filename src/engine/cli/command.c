/* Output and errors common to all commands. */
#include "cli/command.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "home/machine_clock.h"

enum { SENTENCE_BYTES = 4096 };

void command_print_kept_json(const json_t *json, size_t flags) {
    (void)json_dumpf(json, stdout, flags);
    (void)putchar('\n');
}

void command_print_json(json_t *json, size_t flags) {
    CHECK(json != NULL);
    command_print_kept_json(json, flags);
    json_decref(json);
}

void command_print_long_json(json_t *json, const char *field, json_t *(*next)(void *context), void *context) {
    const char *before = "";
    (void)putchar('{');
    (void)json_dumpf(json, stdout, JSON_EMBED);
    (void)printf(", \"%s\": [", field);
    for (json_t *element; (element = next(context)) != NULL; before = ", ") {
        (void)fputs(before, stdout);
        (void)json_dumpf(element, stdout, 0);
        json_decref(element);
    }
    (void)puts("]}");
    json_decref(json);
}

void command_print_numbered_json(const char *field, uint64_t number, json_t *json) {
    CHECK(json != NULL);
    (void)printf("{\"%s\": %" PRIu64 ", ", field, number);
    (void)json_dumpf(json, stdout, JSON_EMBED);
    (void)puts("}");
    json_decref(json);
}

json_t *command_json_text(const char *text) {
    char cleaned[SENTENCE_BYTES];
    json_t *json = json_string(text);
    return json != NULL ? json : json_string(screen_cleaned(text, cleaned, sizeof cleaned));
}

static char command_error[SENTENCE_BYTES];

const char *command_last_error(void) { return command_error; }

/* Messages quote users, files and members, so they are sanitised for the terminal. */
static void command_print_error(const struct invocation *invocation, const char *error, char *sentence,
                                const char *hint) {
    screen_clean(sentence);
    (void)snprintf(command_error, sizeof command_error, "%s", sentence);
    if (!invocation->json) {
        (void)fflush(stdout);
        (void)fprintf(stderr, "credimus %s: %s%s\n", invocation->command->name, sentence, hint);
        return;
    }
    json_t *json = json_pack("{s:s, s:s}", "error", error, "detail", sentence);
    command_print_json(json, JSON_COMPACT);
}

int command_refuse(const struct invocation *invocation, const char *error, const char *format, ...) {
    char sentence[SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    command_print_error(invocation, error, sentence, "");
    return COMMAND_REFUSED;
}

int command_misuse(const struct invocation *invocation, const char *format, ...) {
    char sentence[SENTENCE_BYTES];
    char hint[128];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    (void)snprintf(hint, sizeof hint, " (see: credimus %s --help)", invocation->command->name);
    command_print_error(invocation, status_name(STATUS_USAGE), sentence, hint);
    return COMMAND_USAGE;
}

int command_conclude(const struct invocation *invocation, enum status status, const char *sentence) {
    if (status == STATUS_OK) return COMMAND_DONE;
    return status == STATUS_USAGE ? command_misuse(invocation, "%s", sentence)
                                  : command_refuse(invocation, status_name(status), "%s", sentence);
}

uint64_t command_wall_us(void) { return machine_clock_us(CLOCK_REALTIME); }

/* The original errno is gone and the buffer may be empty, so one more byte is written to
 * learn the reason. */
int command_flush_output(int status) {
    errno = 0;
    if (ferror(stdout) != 0) (void)putchar('\n');
    bool is_written = fflush(stdout) == 0 && ferror(stdout) == 0;
    if (is_written) return status;
    (void)fprintf(stderr, "credimus: the output can't be written: %s\n",
                  errno != 0 ? strerror(errno) : "part of it was lost");
    return status == COMMAND_DONE ? COMMAND_REFUSED : status;
}

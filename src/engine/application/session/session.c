/* The outcome of a call, and the checks of arguments that all calls share. */
#include "session/session.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/num.h"
#include "wire/field.h"
#include "wire/terms.h"

static const char *session_name_of(int code) {
    static const char *const names[] = {"UNDECIDED", "TIMEOUT",  "UNREACHABLE", "REFUSED",   "UNTRUSTED",
                                        "PRUNED",    "ARGUMENT", "MEMORY",      "CANCELLED", "UNEXPECTED"};
    _Static_assert(sizeof names / sizeof *names == CREDIMUS_E_UNEXPECTED - CREDIMUS_E_UNDECIDED + 1, "each has one");
    return code == 0 ? "OK" : names[code - CREDIMUS_E_UNDECIDED];
}

int session_say(struct credimus_client *client, int code, const char *format, ...) {
    struct session_outcome outcome = {.code = code, .item = SIZE_MAX};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(outcome.detail.text, sizeof outcome.detail.text, format, arguments);
    va_end(arguments);
    /* Some of it is the server's, and callers will print it. */
    for (char *at = outcome.detail.text; *at != '\0'; at++)
        if (*at < ' ' || *at > '~') *at = '?';
    (void)snprintf(outcome.name, sizeof outcome.name, "%s", session_name_of(code));
    client->outcome = outcome;
    return code;
}

int session_quote(struct credimus_client *client, int code, const json_t *problem) {
    const char *name = reply_text(problem, "error", "");
    const size_t bytes = strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
    (void)session_say(client, code, "%s", reply_text(problem, "detail", "the member gives no reason"));
    if (bytes > 0 && bytes < SESSION_NAME_BYTES && name[bytes] == '\0' && strcmp(name, session_name_of(0)) != 0)
        memcpy(client->outcome.name, name, bytes + 1);
    return code;
}

int session_hope_for(struct credimus_client *client, enum session_hope hope) {
    client->outcome.hope = hope;
    return client->outcome.code;
}

int session_not_yet(struct credimus_client *client, const char *sentence) {
    (void)session_say(client, CREDIMUS_E_TIMEOUT, "%s", sentence);
    memcpy(client->outcome.name, "OPEN", sizeof "OPEN");
    return session_hope_for(client, SESSION_PASSING);
}

int session_lack_memory(struct credimus_client *client) {
    return session_say(client, CREDIMUS_E_MEMORY, "out of memory");
}

/* The child of a fork shares the parent's socket and its cancels, and would take its answers. So it gets its own of both. */
static int session_adopt(struct credimus_client *client) {
    const int file = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    const bool is_replaced = file >= 0 && dup3(file, client->bounds.cancel_file, O_CLOEXEC) >= 0;
    if (file >= 0) (void)close(file);
    if (!is_replaced) return session_say(client, CREDIMUS_E_MEMORY, "no file descriptor is left");
    client_disown(client->connection);
    client->has_met = false;
    client->process = getpid();
    if (client->cancelled_in == client->process) credimus_client_cancel(client);
    return 0;
}

int session_begin(struct credimus_client *client) {
    if (client == NULL) return CREDIMUS_E_ARGUMENT;
    if (client->connection == NULL) return client->outcome.code;
    if (client->process != getpid()) SESSION_TRY(session_adopt(client));
    client->may_have_landed = false;
    return session_say(client, 0, "%s", "");
}

/* A field that is added must begin at the struct's former size, since callers need not have zeroed the padding before that. */
int session_take_struct(struct credimus_client *client, const char *what, const void *given, size_t least_bytes,
                        void *ret_struct, size_t bytes) {
    size_t given_bytes;
    if (given == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "%s: it is NULL", what);
    memcpy(&given_bytes, given, sizeof given_bytes);
    if (given_bytes < least_bytes || given_bytes > SESSION_STRUCT_BYTES_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "%s: set its size to its sizeof, not %zu", what, given_bytes);
    for (size_t i = bytes; i < given_bytes; i++)
        if (((const uint8_t *)given)[i] != 0)
            return session_say(client, CREDIMUS_E_ARGUMENT, "%s: it has a field that needs a later release", what);
    memset(ret_struct, 0, bytes);
    memcpy(ret_struct, given, num_min_size(bytes, given_bytes));
    return 0;
}

int session_check_text(struct credimus_client *client, const char *what, const char *text, size_t bytes_max) {
    if (text != NULL && field_text_valid(slice_of(text, strnlen(text, bytes_max + 1)), bytes_max)) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "%s: expected 1 to %zu bytes of UTF-8 without control characters",
                       what, bytes_max);
}

int session_check_names(struct credimus_client *client, const char *const *hypotheses, uint32_t count,
                        uint32_t count_max) {
    struct slice texts[HYPOTHESES_MAX];
    if (hypotheses == NULL || count < HYPOTHESES_MIN || count > count_max)
        return session_say(client, CREDIMUS_E_ARGUMENT, "hypotheses: expected %d to %u", HYPOTHESES_MIN, count_max);
    for (uint32_t i = 0; i < count; i++) {
        SESSION_TRY(session_check_text(client, "hypotheses", hypotheses[i], HYPOTHESIS_BYTES_MAX));
        texts[i] = slice_of_text(hypotheses[i]);
    }
    if (field_texts_distinct(texts, count)) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "hypotheses: two of them are the same");
}

int session_check_topic(struct credimus_client *client, const char *topic) {
    if (topic != NULL && topic_name_valid(slice_of(topic, strnlen(topic, TOPIC_NAME_BYTES_MAX + 1)))) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT,
                       "topic: expected a name of lower-case letters, digits and hyphens");
}

const char *credimus_client_error(const struct credimus_client *client, const char **name, size_t *item) {
    if (name != NULL) *name = client != NULL ? client->outcome.name : session_name_of(CREDIMUS_E_ARGUMENT);
    if (item != NULL) *item = client != NULL ? client->outcome.item : SIZE_MAX;
    return client != NULL ? client->outcome.detail.text : "there is no client: it was not opened, or memory ran out";
}

void credimus_client_free(void *memory) { free(memory); }

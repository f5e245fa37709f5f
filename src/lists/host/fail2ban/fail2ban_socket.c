#include "fail2ban/fail2ban_socket.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "fail2ban/fail2ban_config.h"
#include "text/text.h"

#define FAIL2BAN_END      "<F2B_END_COMMAND>"
#define FAIL2BAN_FAREWELL "<F2B_CLOSE_COMMAND>" FAIL2BAN_END

/* The server answers after it has run the actions, to each of which it gives a minute. */
enum { FAIL2BAN_TIMEOUT_MS = 90000, FAIL2BAN_HASTE_MS = 4000, FAIL2BAN_PIECE_BYTES = 16384 };

uint64_t fail2ban_now_ms(void) {
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

struct fail2ban_socket fail2ban_socket_of(const char *folder) {
    struct fail2ban_socket server = {0};
    json_t *config = fail2ban_config_read(folder, "fail2ban", NULL);
    char *path = fail2ban_config_value(config, "Definition", "socket");
    /* Below another root, the usual place would be that of another fail2ban. */
    if (path != NULL && path[0] != '\0')
        (void)snprintf(server.path, sizeof server.path, "%s", path);
    else
        (void)snprintf(server.path, sizeof server.path, "%s/var/run/fail2ban/fail2ban.sock",
                       strcmp(folder, FAIL2BAN_FOLDER) == 0 ? "" : folder);
    free(path);
    json_decref(config);
    return server;
}

struct fail2ban_socket fail2ban_socket_in_haste(const char *folder) {
    struct fail2ban_socket server = fail2ban_socket_of(folder);
    server.deadline_ms = fail2ban_now_ms() + FAIL2BAN_HASTE_MS;
    return server;
}

/* The opcodes are those of Python's pickletools. */

/* The size of the number that follows an opcode, or -1 for an opcode that no answer has. */
static int pickle_argument_bytes(uint8_t opcode) {
    static const char *const by_size[] = {
        [0] = "()]}NRaestu\x85\x86\x87\x88\x89\x93\x94", [1] = "Khq\x80\x8c", [2] = "M", [4] = "JXjr", [8] = "G\x95"};
    for (int size = 0; size <= 8; size++)
        if (opcode != 0 && by_size[size] != NULL && strchr(by_size[size], opcode) != NULL) return size;
    return -1;
}

json_t *fail2ban_answer_read(struct slice pickle) {
    json_t *strings = json_array();
    bool has_code = false;
    CHECK(strings != NULL);
    for (size_t at = 0; at < pickle.bytes;) {
        uint8_t opcode = pickle.data[at++];
        if (opcode == '.' && has_code) return strings;
        int size = pickle_argument_bytes(opcode);
        if (size < 0 || (size_t)size > pickle.bytes - at) break;
        uint64_t number = 0;
        for (int i = 0; i < size; i++) number |= (uint64_t)pickle.data[at++] << (8 * i);
        if (opcode == 'K' && !has_code && number != 0) break;
        has_code |= opcode == 'K';
        if (opcode != 'X' && opcode != 0x8c) continue;
        if (number > pickle.bytes - at) break;
        MUST(json_array_append_new(strings, json_stringn_nocheck((const char *)pickle.data + at, number)));
        at += number;
    }
    json_decref(strings);
    return NULL;
}

static bool fail2ban_send(int connection, const char *const *words) {
    struct text request = {0};
    text_put_text(&request, "\x80\x02](");
    for (; *words != NULL; words++) {
        size_t bytes = strlen(*words);
        text_put(&request, (uint8_t[]){'X', (uint8_t)bytes, (uint8_t)(bytes >> 8), (uint8_t)(bytes >> 16), 0}, 5);
        text_put_text(&request, *words);
    }
    text_put_text(&request, "e." FAIL2BAN_END);
    bool is_sent =
        !request.failed && send(connection, request.data, request.bytes, MSG_NOSIGNAL) == (ssize_t)request.bytes;
    text_free(&request);
    return is_sent;
}

static int64_t fail2ban_left_ms(const struct fail2ban_socket *server) {
    return server->deadline_ms == 0 ? FAIL2BAN_TIMEOUT_MS : (int64_t)(server->deadline_ms - fail2ban_now_ms());
}

static json_t *fail2ban_receive(const struct fail2ban_socket *server, int connection) {
    char piece[FAIL2BAN_PIECE_BYTES];
    struct text answer = {0};
    const size_t end = strlen(FAIL2BAN_END);
    bool is_whole = false;
    for (ssize_t bytes; !is_whole && !answer.failed && fail2ban_left_ms(server) > 0 &&
                        (bytes = recv(connection, piece, sizeof piece, 0)) > 0;) {
        text_put(&answer, piece, (size_t)bytes);
        is_whole = answer.bytes >= end && memcmp(answer.data + answer.bytes - end, FAIL2BAN_END, end) == 0;
    }
    json_t *strings = is_whole ? fail2ban_answer_read(slice_of(answer.data, answer.bytes - end)) : NULL;
    text_free(&answer);
    return strings;
}

/* A server that was killed leaves its socket behind. */
enum fail2ban_state fail2ban_probe(const struct fail2ban_socket *server) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(server->path) >= sizeof address.sun_path) return FAIL2BAN_UNKNOWN;
    memcpy(address.sun_path, server->path, strlen(server->path));
    int connection = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (connection < 0) return FAIL2BAN_UNKNOWN;
    int error = connect(connection, (const struct sockaddr *)&address, sizeof address) == 0 ? 0 : errno;
    if (error == 0) (void)send(connection, FAIL2BAN_FAREWELL, strlen(FAIL2BAN_FAREWELL), MSG_NOSIGNAL);
    (void)close(connection);
    if (error == 0 || error == EAGAIN) return FAIL2BAN_LISTENING;
    return error == ENOENT || error == ECONNREFUSED ? FAIL2BAN_STOPPED : FAIL2BAN_UNKNOWN;
}

json_t *fail2ban_ask(const struct fail2ban_socket *server, const char *const *words) {
    const int64_t left_ms = fail2ban_left_ms(server);
    const struct timeval timeout = {.tv_sec = left_ms / 1000, .tv_usec = left_ms % 1000 * 1000};
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    json_t *strings = NULL;
    if (left_ms <= 0 || strlen(server->path) >= sizeof address.sun_path) return NULL;
    memcpy(address.sun_path, server->path, strlen(server->path));
    int connection = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (connection < 0) return NULL;
    (void)setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    (void)setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    if (connect(connection, (const struct sockaddr *)&address, sizeof address) == 0 &&
        fail2ban_send(connection, words)) {
        strings = fail2ban_receive(server, connection);
        (void)send(connection, FAIL2BAN_FAREWELL, strlen(FAIL2BAN_FAREWELL), MSG_NOSIGNAL);
    }
    (void)close(connection);
    return strings;
}

bool fail2ban_tell(const struct fail2ban_socket *server, const char *const *words) {
    json_t *strings = fail2ban_ask(server, words);
    bool is_done = strings != NULL;
    json_decref(strings);
    return is_done;
}

/* The answer is "Number of jail", "Jail list" and the names in one string. */
json_t *fail2ban_jails(const struct fail2ban_socket *server) {
    json_t *status = fail2ban_ask(server, (const char *const[]){"status", NULL});
    const char *at = json_string_value(json_array_get(status, 2));
    json_t *names = at != NULL ? json_array() : NULL;
    while (at != NULL && *at != '\0') {
        const char *end = strstr(at, ", ");
        MUST(json_array_append_new(names, json_stringn_nocheck(at, end != NULL ? (size_t)(end - at) : strlen(at))));
        at = end != NULL ? end + 2 : NULL;
    }
    json_decref(status);
    return names;
}

/* A jail that is stopped meanwhile is left out. */
json_t *fail2ban_ask_jails(const struct fail2ban_socket *server, const char *what) {
    json_t *names = fail2ban_jails(server), *all = names != NULL ? json_object() : NULL;
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        json_t *answer = fail2ban_ask(server, (const char *const[]){"get", name, what, NULL});
        if (answer != NULL) MUST(json_object_set_new_nocheck(all, name, answer));
    }
    json_decref(names);
    if (fail2ban_left_ms(server) > 0) return all;
    json_decref(all);
    return NULL;
}

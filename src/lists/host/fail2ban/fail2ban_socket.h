/* Each run of fail2ban-client starts Python, which is too slow for asking every jail when an owner waits to get back in. This
 * speaks to the running server as that client does: a pickled list of words goes in, and a pickled (code, value) comes back.
 * Nothing is unpickled; the value's strings are merely collected in their order. */
#ifndef FAIL2BAN_SOCKET_H
#define FAIL2BAN_SOCKET_H

#include <jansson.h>

#include "base/bytes.h"
#include "home/config.h"

struct fail2ban_socket {
    char path[CONFIG_PATH_BYTES];
    uint64_t deadline_ms; /* by fail2ban_now_ms, for all requests together; 0: each may take as long as an action */
};

/* Monotonic. */
uint64_t fail2ban_now_ms(void);

/* As the configuration in `folder` names it. */
struct fail2ban_socket fail2ban_socket_of(const char *folder);
/* The same for mere questions, which a server that hangs holds up for only a few seconds from now. */
struct fail2ban_socket fail2ban_socket_in_haste(const char *folder);

/* Only root can tell that a server listens. This waits for nothing. */
enum fail2ban_state { FAIL2BAN_UNKNOWN, FAIL2BAN_STOPPED, FAIL2BAN_LISTENING };
enum fail2ban_state fail2ban_probe(const struct fail2ban_socket *server);
/* Sends a command, whose words end with NULL. Returns an array of the answer's strings, or NULL if the server is not there or
 * refuses. The caller releases it. */
json_t *fail2ban_ask(const struct fail2ban_socket *server, const char *const *words);
/* The same for a command whose answer is not needed. */
bool fail2ban_tell(const struct fail2ban_socket *server, const char *const *words);
/* The names of the running jails, likewise. */
json_t *fail2ban_jails(const struct fail2ban_socket *server);
/* An object with each running jail's answer to "get JAIL `what`", likewise. */
json_t *fail2ban_ask_jails(const struct fail2ban_socket *server, const char *what);

/* The strings of an answer; NULL for a refusal, and for anything else. */
json_t *fail2ban_answer_read(struct slice pickle);

#endif

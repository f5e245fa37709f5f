/* What is behind a `struct credimus_client`: the commands' connection, the group's keys, and the outcome of the last call.
 *
 * This room runs inside a stranger's program. So it checks every argument, takes a failed allocation for an error, and verifies
 * only through the public functions of libcredimus, which may be of a later release. */
#ifndef SESSION_SESSION_H
#define SESSION_SESSION_H

#include <sys/types.h>

#include "client/connection.h"
#include "credimus/client.h"
#include "wire/questions/track_terms.h"

enum { SESSION_NAME_BYTES = CREDIMUS_ERROR_NAME_SIZE };
/* No release will have a larger struct, so a larger size is one that was never set. */
enum { SESSION_STRUCT_BYTES_MAX = 1024 };

/* How long it is worth trying again after a failure. */
enum session_hope {
    SESSION_HOPELESS,
    SESSION_MOMENT, /* the member may be a little behind another */
    SESSION_RETURN, /* the member is gone, and may come back */
    SESSION_PASSING,
};

struct session_outcome {
    int code;
    enum session_hope hope;
    size_t item;
    char name[SESSION_NAME_BYTES];
    struct config_detail detail;
};

struct credimus_client {
    struct client *connection; /* NULL: the open has failed */
    struct client_bounds bounds;
    _Atomic pid_t process;      /* that the connection and `bounds.cancel_file` belong to */
    _Atomic pid_t cancelled_in; /* the process of the latest cancel */
    uint32_t timeout_ms;
    uint32_t waivers;
    char checkers[TRACK_CHECKERS_BYTES_MAX + 1];
    bool has_met;         /* the server has named our group, and no request has failed since */
    bool may_have_landed; /* a write of the present call */
    bool has_listened;    /* the present try has waited at the member, so no pause need follow it */
    struct session_outcome outcome;
    struct hash chain;
    struct credimus_trust *trust;
    /* Too large for the stack of a stranger's thread. */
    struct genesis genesis;
    struct credimus_findings findings;
    struct credimus_logged logged;
    struct credimus_roster roster;
    uint8_t scratch[CREDIMUS_SCRATCH_SIZE];
};

/* Begins a public call: forgets the last outcome. Returns 0, or the error that keeps this client from making one. */
int session_begin(struct credimus_client *client) MUST_USE;
/* Notes a hopeless outcome under the code's name, and returns the code. With 0 the sentence is a warning. */
int session_say(struct credimus_client *client, int code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same with the member's name and sentence, from a problem of the API. */
int session_quote(struct credimus_client *client, int code, const json_t *problem);
/* Gives the outcome that was just noted some hope, and returns its code. */
int session_hope_for(struct credimus_client *client, enum session_hope hope);
/* Notes CREDIMUS_E_TIMEOUT under the name OPEN, with hope. */
int session_not_yet(struct credimus_client *client, const char *sentence);
int session_lack_memory(struct credimus_client *client);

/* Copies a caller's struct, which begins with its size and may be of an earlier or later release. `least_bytes` is its size in
 * the first release, and `what` its name. */
int session_take_struct(struct credimus_client *client, const char *what, const void *given, size_t least_bytes,
                        void *ret_struct, size_t bytes) MUST_USE;
/* Demands 1 to `bytes_max` bytes of plain text. */
int session_check_text(struct credimus_client *client, const char *what, const char *text, size_t bytes_max) MUST_USE;
/* Demands 2 to `count_max` different hypotheses. */
int session_check_names(struct credimus_client *client, const char *const *hypotheses, uint32_t count,
                        uint32_t count_max) MUST_USE;
int session_check_topic(struct credimus_client *client, const char *topic) MUST_USE;

/* As TRY, for the public codes. */
#define SESSION_TRY(expression)                                                                                      \
    do {                                                                                                             \
        const int session_code = (expression);                                                                       \
        if (session_code != 0) return session_code;                                                                  \
    } while (0)

#endif

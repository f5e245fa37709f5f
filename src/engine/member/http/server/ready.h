/* Reference-counted responses, shared by the cache and by requests. A waiting request is answered in one turn of the
 * loop and sent in another, and the cache may drop the response in between.
 *
 * Ownership in this room: a request may be suspended, resumed, or abandoned by its client. So everything it refers to
 * is inside it, static, owned by it until it completes, or reference-counted. Data borrowed from the replica or
 * backend is copied before the handler returns. */
#ifndef HTTP_READY_H
#define HTTP_READY_H

#include <stddef.h>
#include <stdint.h>

/* "..." around 32 hex digits, NUL included. */
enum { ANSWER_TAG_HASH_BYTES = 16, ANSWER_TAG_BYTES = 2 * ANSWER_TAG_HASH_BYTES + 3 };

struct MHD_Response;

struct ready {
    struct MHD_Response *response;
    const void *body;           /* the same for all responses that share their memory */
    size_t bytes;               /* of that */
    uint32_t holders;           /* above 0 */
    char tag[ANSWER_TAG_BYTES]; /* or empty */
};

/* Takes ownership of the response and returns the first reference. Returns NULL if the response is NULL, or frees it
 * and returns NULL if memory runs out. */
struct ready *ready_make(struct MHD_Response *response, const char *tag);
/* One holder more. */
struct ready *ready_hold(struct ready *ready);
/* Drops a reference and frees on the last; libmicrohttpd keeps its own count while sending. NULL is ignored. */
void ready_release(struct ready *ready);

#endif

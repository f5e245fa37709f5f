/* Reference-counted responses. */
#include "http/server/ready.h"

#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"

struct ready *ready_make(struct MHD_Response *response, const char *tag) {
    if (response == NULL) return NULL;
    struct ready *ready = calloc(1, sizeof *ready);
    if (ready == NULL) {
        MHD_destroy_response(response);
        return NULL;
    }
    ready->response = response;
    ready->body = ready;
    ready->holders = 1;
    (void)snprintf(ready->tag, sizeof ready->tag, "%s", tag);
    return ready;
}

struct ready *ready_hold(struct ready *ready) {
    CHECK(ready->holders > 0 && ready->holders < UINT32_MAX);
    ready->holders++;
    return ready;
}

void ready_release(struct ready *ready) {
    if (ready == NULL) return;
    CHECK(ready->holders > 0);
    if (--ready->holders > 0) return;
    MHD_destroy_response(ready->response);
    free(ready);
}

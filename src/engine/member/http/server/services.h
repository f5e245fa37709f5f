/* The server's side of http/service.h: it keeps the services' states, and calls their hooks. Private to this room. */
#ifndef HTTP_SERVICES_H
#define HTTP_SERVICES_H

#include "http/service.h"

/* Calls the hook of each service that has it. */
#define SERVICES_CALL(http, hook, ...)                                                                               \
    for (const struct service *const *each = (http)->services; *each != NULL; each++)                                \
        if ((*each)->hook != NULL) (*each)->hook(__VA_ARGS__)

void services_open(struct http *http, const struct http_config *config);
void services_free(struct http *http);
/* True if one of them has answered the request. */
bool services_screen(struct request *request);
/* Ends at the first refusal. */
enum status services_hear_word(struct http *http, const struct item *item, struct refusal *ret_refusal) MUST_USE;
/* The request was admitted by this named token. */
void services_see_caller(const struct request *request, const struct api_token *token);

#endif

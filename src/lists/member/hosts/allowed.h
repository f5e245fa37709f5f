/* The server is where a member sees its hosts and knows their tokens, so it feeds the allow list with both
 * (sightings/allow_fleet.h). Private to this room. */
#ifndef HOSTS_ALLOWED_H
#define HOSTS_ALLOWED_H

#include "sightings/allow_fleet.h"

struct http;
struct request;
struct service_visitor;

/* Once the fleet is open. */
void allowed_open(struct http *http);
/* The allow list as it is now. */
struct own_allowlist *allowed_look(struct http *http);
/* GET /v1/allowed, for feeds, which must not report what the member allows. */
void allowed_handle(struct request *request);
/* The machine that has this token has called, from this address; NULL: an unknown one. */
void allowed_see_host(struct http *http, const struct api_token *token, const char *address);
/* Allows the address of a host or a partner. */
void allowed_see_visitor(struct http *http, const struct service_visitor *visitor);
/* Stores what a host with a valid token declares, and begins the answer's JSON. */
enum status allowed_declare(struct http *http, const struct api_token *token, const struct allow_wish *wish,
                            struct text *answer, struct config_detail *ret_detail) MUST_USE;
/* The same answer for a host that declares what it has before. */
void allowed_recall(struct http *http, const struct api_token *token, struct text *answer);

#endif

/* The API's part in keeping time (home/clock_guard.h). Hosts say what their clocks show, which makes them witnesses and turns
 * their dates into ages. The owner can end a doubt. */
#ifndef HTTP_CLOCK_H
#define HTTP_CLOCK_H

#include "home/clock_guard.h"
#include "http/http.h"

struct request;

/* The member has begun to go by another time. */
void http_clock_moved(struct http *http, const struct clock_move *move);

bool http_clock_is_in_doubt(struct http *http);
/* For a host's request, as it arrives. Returns how far the host's clock is ahead of the member's time; 0 if it does not say. */
int64_t http_clock_hear(struct request *request);
void http_clock_handle_trust(struct request *request);

#endif

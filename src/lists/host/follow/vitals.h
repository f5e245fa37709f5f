/* A follower that has lost its sources goes on blocking, so nobody would notice. Its **vitals** are metrics in the text format of
 * Prometheus (credimus-follow(1)), for a file or a port. The port answers every request with them. */
#ifndef FOLLOW_VITALS_H
#define FOLLOW_VITALS_H

#include "follow/follower.h"

/* While the follower runs. The caller frees it. Without the age, the text changes only when the follower does. */
char *vitals_text(const struct list_follower *follower, bool has_age, size_t *ret_bytes);

struct vitals_port;
/* `address` is "HOST:PORT" with a numeric host. STATUS_USAGE, STATUS_UNAVAILABLE. */
enum status vitals_listen(uv_loop_t *loop, const char *address, const struct list_follower *follower,
                          struct vitals_port **ret_port, struct config_detail *ret_detail) MUST_USE;
void vitals_close(struct vitals_port *port);

#endif

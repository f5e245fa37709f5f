/* The checker's page shows private cases and takes answers, on a machine where other sites and other users run too. Its server listens
 * only on loopback, below a random path, and answers only its own origin. It serves the page's files, and hands each call to its owner,
 * one at a time. */
#ifndef CMD_SPOT_SERVER_H
#define CMD_SPOT_SERVER_H

#include "base/bytes.h"

struct spot_server;

/* What a call can be answered with. */
enum spot_reply {
    SPOT_REPLY_NONE,
    SPOT_REPLY_JSON,
    SPOT_REPLY_REPORT,
    SPOT_REPLY_IMAGE, /* its path, which counts only if it leads to an image below the folder */
    SPOT_REPLIES,
};

/* Port 0 is any. `folder` may be NULL. Returns NULL, with errno, if it can't listen. */
struct spot_server *spot_server_open(uint16_t port, const char *folder);
const char *spot_server_url(const struct spot_server *server);
bool spot_server_can_show(const struct spot_server *server, struct slice image);
/* Waits for a call: its method, a blank, its path, a NUL and its body. It lasts until the reply, and is empty after an interrupt. */
struct slice spot_server_next(struct spot_server *server);
/* To the last call, if that still waits. */
void spot_server_reply(struct spot_server *server, enum spot_reply kind, struct slice body);
/* Also for NULL. */
void spot_server_close(struct spot_server *server);

/* spot_image.c: a descriptor, or -1 unless the path leads to a raster image below the folder, whose own path has no links. */
int spot_image_open(const char *folder, struct slice path, const char **ret_type, uint64_t *ret_bytes);

#endif

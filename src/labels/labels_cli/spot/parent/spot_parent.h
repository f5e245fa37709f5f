/* A spot check reads strangers' files, so it runs in a confined child (tables_cli/confined/confined.h), which can neither write nor listen. Its
 * parent writes the few files that the command line names, and passes the page's calls in and out. */
#ifndef CMD_SPOT_PARENT_H
#define CMD_SPOT_PARENT_H

#include "labels_cli/spot/parent/spot_backup.h"
#include "labels_cli/spot/parent/spot_server.h"
#include "labels_cli/spot/spot_options.h"

/* The name by which to read what writing to this path would replace, or NULL. */
const char *spot_old_file(const char *path);

/* As confined_run. */
int spot_parent_run(const struct invocation *invocation, int (*work)(const struct invocation *invocation));

/* In the child. */

enum { SPOT_WHY_BYTES = 1024 };
/* As output_write: the file is durable on success. `ret_why` gets the error that the parent has printed. */
int spot_parent_write(enum spot_file file, struct slice bytes, char ret_why[SPOT_WHY_BYTES]);
/* As spot_store_put, spot_store_end and spot_store_open, for the digest in a stamp. */
void spot_parent_put_votes(struct slice piece);
int spot_parent_save_votes(const uint8_t *digest);
int spot_parent_open_votes(const uint8_t *digest);
/* As spot_backup_judge. */
enum spot_mark spot_parent_judge(enum spot_file file);
/* As spot_server_next, for the caller to free; NULL at the end. */
char *spot_parent_next(void);
/* Whether the page could show each of these images. */
enum { SPOT_PROBES_MAX = 256 };
void spot_parent_probe(const char *const *paths, uint32_t count, bool *ret_is_shown);
void spot_parent_reply(enum spot_reply kind, struct slice body);

#endif

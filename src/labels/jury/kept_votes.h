/* A sample's stamp is bound to the votes as they were read, and another release may read the same files otherwise. So a draw writes its
 * **kept votes** to a file (credimus-spot-check(1), "Kept votes"). This writes that format and reads it again.
 *
 * The head has a checksum. The votes need none, since whoever uses them holds them against a stamp. */
#ifndef IMPORT_KEPT_VOTES_H
#define IMPORT_KEPT_VOTES_H

#include "jury/predictions.h"

/* What reading the members' files has left in the importer and the predictions, besides the votes, as a new reference. `origin` says
 * what they were read from, and is the caller's to compare. Takes that reference. */
json_t *kept_votes_describe(const struct importer *importer, const struct predictions *predictions, json_t *origin);
/* Calls `put` for each piece of the file. `crowd` may be NULL. */
void kept_votes_write(const json_t *head, const struct credimus_votes *votes, const struct crowd_votes *crowd,
                      void (*put)(void *context, struct slice piece), void *context);

/* Fills empty predictions. Always free them and the head. STATUS_VERSION; any other failure is damage. */
enum status kept_votes_read(struct slice file, json_t **ret_head, struct predictions *predictions) MUST_USE;
/* Leaves an importer that has read nothing as if it had read the members' files. Answers and exhibits depend on their layouts. */
void kept_votes_restore(const json_t *head, struct importer *importer);

#endif

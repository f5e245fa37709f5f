/* The mirror: the newest version of every STIX and MISP report that was imported, as its source sent it, in imports.db.
 *
 * A file is merged into the mirror, and is then read together with all that the mirror holds on the same subjects, as
 * if that were one file. So it makes no difference how a source's objects are split up, repeated or ordered.
 *
 * Reports are recalled only within their scope, which stands for the options that weigh and place them. Versions and
 * withdrawals hold across scopes.
 *
 * Invariant: a subject whose evidence may differ from the mirror is unsettled, and the scope's next import settles it. */
#ifndef IMPORT_MIRROR_H
#define IMPORT_MIRROR_H

#include <jansson.h>

#include "feeds/store/served.h"

struct import_mirror {
    struct past *past;
    uint64_t scope;
    int64_t now_s;
    int64_t lifetime_s;   /* how long a report is kept that is neither evidence nor sent again; 0: for good */
    int64_t topic_height; /* of the destination's terms; -1: it is no topic */
    struct served_place place;
    /* From mirror_attach on. */
    uint64_t turn;   /* marks the rows of this import */
    json_t *leaving; /* as keys, ids that no dossier will show and that must not stand anywhere */
    json_t *doubted; /* as keys, subjects on which an import was cut short */
};

/* Makes reports_order merge and recall. Always call mirror_free. */
void mirror_attach(struct import_mirror *mirror, struct reports *reports);
void mirror_free(struct import_mirror *mirror);

/* After reports_order: sets `is_doubted`. */
void mirror_pass_doubts(const struct import_mirror *mirror, struct reports *reports);
/* Saves the mirror before anything is sent, so that the next import knows what to doubt if this one dies. */
void mirror_expect_changes(const struct import_mirror *mirror);
/* All was sent. */
void mirror_settle(const struct import_mirror *mirror);

/* Whether importing an empty file would change anything. */
bool mirror_has_work(struct past *past, uint64_t scope, int64_t now_s);
/* The source no longer has the report. */
void mirror_vanish(struct past *past, struct slice id);

#endif

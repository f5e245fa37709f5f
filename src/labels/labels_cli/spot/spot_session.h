/* What every step of a spot check may use: the command line, the way to read files, and what there is to tell the user. */
#ifndef CMD_SPOT_SESSION_H
#define CMD_SPOT_SESSION_H

#include "labels_cli/spot/parent/spot_parent.h"
#include "tables_cli/engine.h"

/* An array of strings, also in the form that the library takes. */
struct spot_texts {
    json_t *json;
    const char **texts;
};

struct spot_session {
    struct engine_run run; /* first, since it is the importer's context */
    void (*print_note)(void *context, char *sentence);
    struct spot_texts notes; /* on how the files were read */
    bool keeps_notes;
    uint64_t rules_met;   /* the guide's columns that some file has had */
    json_t *fingerprints; /* of the members' files, as in the importer */
    struct spot_paths paths;
    json_t *warnings;
    char why[SPOT_WHY_BYTES]; /* a file was not written, or the page's call was refused */
};

static inline bool spot_has_page(const struct spot_session *session) {
    return option_given(session->run.invocation, SPOT_WEB);
}

/* Takes the reference. */
void spot_texts_add(struct spot_texts *texts, json_t *string);
void spot_show_progress(struct spot_session *session, size_t done, size_t total);

#endif

/* A member of a calibrated jury measures its **own model** on its own known answers, and sends only ballots: a subject, an answer
 * and its odds, and for a jury with checkers its gap.
 * Nothing is fitted or kept, so the known answers are read anew in each run. */
#ifndef IMPORT_OWN_MODEL_H
#define IMPORT_OWN_MODEL_H

#include "import/importer.h"
#include "reader/evidence/upload.h"

struct own_model;

struct own_model_files {
    const char *known;   /* the model's scores on other cases */
    const char *answers; /* their true classes; NULL if those are beside the scores */
};

/* `topic` is as the API has it; it may be NULL. */
bool own_model_is_wanted(const json_t *topic);
/* For --known: refuses any other topic. */
enum status own_model_check_topic(struct importer *importer, const json_t *topic);
/* Reads the known answers under the importer's guide, and warns of what is doubtful about them. It refuses a topic that is not
 * calibrated, and a `known` of NULL unless the jury has checkers. The importer has a client; it and the topic are borrowed. */
enum status own_model_open(struct importer *importer, const json_t *topic, struct own_model_files files,
                           struct own_model **ret_model);
/* NULL is ignored. */
void own_model_close(struct own_model *model);

/* From now on, each row of that reading becomes a line with its ballot. Unless drift is allowed, a pipe's ballots have no
 * odds for as long as its cases look unlike the known ones. */
void own_model_attach(struct own_model *model, struct upload_reading *reading, bool allows_drift);
/* For a whole file, before it is cast. Drift that is not allowed gives STATUS_CONFLICT. A jury with checkers needs the ballots for its
 * spot check, so there they only lose their odds. */
enum status own_model_judge_drift(struct own_model *model, struct upload *ballots) MUST_USE;
/* Says how often the model was sure enough in those rows, and whether they were like the known ones. Returns the same as a
 * new object. */
json_t *own_model_report(struct own_model *model);

/* The ballot on one case, as an object with "vote" and "odds", from "fraud", "fraud=0.9" or "legit=0.1,fraud=0.9". */
enum status own_model_vote(struct own_model *model, const char *typed, json_t **ret_ballot);

#endif

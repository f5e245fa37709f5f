/* A calibrated jury's bound rests on each model's known answers, and some ways of getting them wrong can be seen. `import`, `vote`,
 * `combine` and `fit` all say so in these words. */
#ifndef IMPORT_KNOWN_H
#define IMPORT_KNOWN_H

#include "fit/shift.h"
#include "import/importer.h"

struct known_terms {
    const json_t *hypotheses;
    uint32_t members, one_in;
    bool is_by_class;
};

/* Each adds sentences to the array `warnings`. `name` is the model's, or its file's. */

/* True if they are so few that voting is pointless. */
bool known_warn_of_count(const struct known_terms *terms, const struct conformal_calibration *calibration,
                         const char *name, json_t *warnings);
/* Of a class that is rare or short of answers, and of a model without mistakes. */
void known_warn_of_record(const struct known_terms *terms, const struct conformal_calibration *calibration,
                          const char *name, json_t *warnings);
/* Of a rare class that some judge hardly ever answers, if --base-rates would help. */
void known_warn_of_base_rates(const struct importer *importer, const struct known_terms *terms,
                              const struct lineup *lineup, json_t *warnings);
void known_warn_of_shift(const struct known_terms *terms, struct shift_finding finding, const char *name,
                         json_t *warnings);
/* `repeated` of the new cases have the subject of a known one. */
void known_warn_of_ids(uint64_t repeated, uint64_t known, uint64_t cases, json_t *warnings);
/* Of known cases, or new ones, that no majority of the judges has. Returns how many others there are. */
size_t known_warn_of_unshared(const struct lineup *lineup, bool is_known, json_t *warnings);
/* For a lineup that decides none of its known cases, or of its new ones: what would help. */
void known_warn_of_no_verdict(const struct known_terms *terms, const struct lineup *lineup, bool is_known,
                              json_t *warnings);

/* Sets a judge's odds, and warns of its count or else of its record. False if it has too few known answers. */
bool known_cast(const struct known_terms *terms, const struct lineup *lineup, struct lineup_judge *judge,
                const char *name, json_t *warnings);

/* Fails with the last of the warnings. */
enum status known_refuse(struct importer *importer, const json_t *warnings);
void known_print_warnings(const struct importer *importer, const json_t *warnings, size_t from);

#endif

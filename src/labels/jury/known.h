/* The doubts about a calibration (conformal/doubts.h) need a remedy to be of use. `import`, `vote`, `combine` and `fit` all give it in
 * these words. */
#ifndef IMPORT_KNOWN_H
#define IMPORT_KNOWN_H

#include "fit/lineup.h"
#include "import/importer.h"

struct known_terms {
    const json_t *hypotheses;
    uint32_t members, one_in;
    bool is_by_class;
    bool has_base_rates;
    /* A bit for each class that a doubt of that code has named. Models that share their known answers earn one warning. */
    uint64_t told[CREDIMUS_DOUBT_NEGLECTED_CLASS + 1];
};

/* Each adds sentences to the array `warnings`. `name` is the model's, or its file's. */

/* False if the known answers are so few that voting is pointless. The last warning then says why. */
bool known_warn_of_record(struct known_terms *terms, const struct lineup *lineup,
                          const struct conformal_calibration *calibration, const char *name, json_t *warnings);
/* `fate` ends the sentence with what follows from the drift. */
#define KNOWN_DRIFT_WAIVED       "so the bound may not hold"
#define KNOWN_DRIFT_WITHOUT_ODDS "so its ballots lose their odds, unless you add --despite-drift"
#define KNOWN_DRIFT_REMEDY                                                                                           \
    "bring fresh known answers, decide by a sample (credimus spot-check), or add --despite-drift"
void known_warn_of_shift(const struct known_terms *terms, struct credimus_doubt finding, const char *name,
                         const char *fate, json_t *warnings);
/* `repeated` of the new cases have the subject of a known one. */
void known_warn_of_ids(uint64_t repeated, uint64_t known, uint64_t cases, json_t *warnings);
/* Of known cases, or new ones, that no majority of the judges has. Returns how many others there are. */
size_t known_warn_of_unshared(const struct lineup *lineup, bool is_known, json_t *warnings);
/* For a lineup that decides none of its shared known cases, or of its new ones: what would help. */
void known_warn_of_no_verdict(const struct known_terms *terms, const struct lineup *lineup, bool is_known,
                              json_t *warnings);

/* Sets a judge's odds, and warns of its record. False if it has too few known answers. */
bool known_cast(struct known_terms *terms, const struct lineup *lineup, struct lineup_judge *judge, const char *name,
                json_t *warnings);

/* Fails with the last of the warnings. */
enum status known_refuse(struct importer *importer, enum status status, const json_t *warnings);
void known_print_warnings(const struct importer *importer, const json_t *warnings, size_t from);
/* Appends a sentence. */
void known_warn(json_t *warnings, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif

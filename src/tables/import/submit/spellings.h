/* Stations that spell one subject differently feed two series, and neither may get a value. This asks the member for other spellings. */
#ifndef IMPORT_SPELLINGS_H
#define IMPORT_SPELLINGS_H

#include "import/importer.h"

/* Warns of each of the first values of `subjects` that the series `topic` has in other capitals. It refuses nothing, or one member could
 * keep the others out by being first. */
void spellings_compare(struct importer *importer, const json_t *topic, json_t *subjects);

#endif

/* Derives a subject from a MISP attribute's type and value. */
#ifndef READER_MISP_VALUE_H
#define READER_MISP_VALUE_H

#include "subject/subject.h"

/* `type` may be empty, as in lists of sightings; it is then inferred from the value. */
void misp_value_subject(struct slice type, struct slice value, struct subject *ret_subject);

#endif

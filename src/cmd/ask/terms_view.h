/* The terms of a question or topic, for people. */
#ifndef CMD_ASK_TERMS_VIEW_H
#define CMD_ASK_TERMS_VIEW_H

#include <jansson.h>

#include "wire/terms.h"

/* One line, by the names of the options of `ask`, for an object of the API with "terms" and "mode". Terms that are off,
 * or have no effect in that mode, are left out. Prints nothing if the terms are unknown. */
void terms_view_print(const json_t *owner);
/* The track record in its terms; all zeros if there is none, or it makes no sense. */
struct measured_accuracy terms_view_measured_accuracy(const json_t *owner);

#endif

/* A request must say exactly what its file or user said, but JSON numbers lose digits and jansson refuses bad UTF-8. These
 * make the fields of text and decimals that readers and commands put into requests. */
#ifndef TEXT_FIELDS_H
#define TEXT_FIELDS_H

#include <jansson.h>
#include <stdint.h>

/* Sets `name` to a text, unless it is NULL. */
void evidence_set_text(json_t *object, const char *name, const char *text);
/* value / 10^scale, exactly, and so as text. */
json_t *evidence_decimal(int64_t value, uint32_t scale);

#endif

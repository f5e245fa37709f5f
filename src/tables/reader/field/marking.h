/* Recognises restrictions on sharing, in any file (credimus-exchange(5), "Markings").
 *
 * Invariant: what looks like a restriction and is not understood counts as red, and is named. */
#ifndef READER_MARKING_H
#define READER_MARKING_H

#include "reader/field/guide.h"
#include "reader/field/names.h"
#include "wire/terms.h"

static inline enum marking marking_stricter(enum marking a, enum marking b) { return a > b ? a : b; }

struct marking_reader {
    const struct guide *guide; /* may say what a restriction means */
    struct names *unknown;     /* takes those that are not understood */
};

/* Of a text that is there to be a marking, such as the value of a field "tlp". */
enum marking marking_of_level(struct marking_reader reader, struct slice level);
/* Of the number with which MISP says how far something is distributed. */
enum marking marking_of_distribution(struct marking_reader reader, struct slice number);
/* Of a tag or label, which may be about anything. */
enum marking marking_of_label(struct marking_reader reader, struct slice label);
/* The strictest that is mentioned in free text, such as a title or a comment. */
enum marking marking_in_text(struct marking_reader reader, struct slice text);

/* The same for TLP and PAP alone, where "internal use" may be said of anything. */
enum marking marking_of_protocols(struct marking_reader reader, struct slice text);

/* Whether a column or field of this name holds markings. */
bool marking_is_field(struct slice name);
/* Whether TLP's colours under this name mean something else. */
bool marking_has_own_colours(struct slice name);
/* Whether the word is one of TLP's colours. */
bool marking_is_colour(struct slice word);
/* Whether it is one that is stricter than GREEN. */
bool marking_is_strict_colour(struct slice word);
/* Whether a label restricts, whatever a guide says. */
bool marking_restricts(struct slice label);

#endif

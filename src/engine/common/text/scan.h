/* Cuts lines of text into pieces. Comparisons ignore the case of ASCII letters, and pieces have no blanks around them. */
#ifndef TEXT_SCAN_H
#define TEXT_SCAN_H

#include "base/bytes.h"

#define SCAN_BLANKS " \t"
#define SCAN_DIGITS "0123456789"

struct slice scan_trim(struct slice text);
/* Without one pair of quotes around it. */
struct slice scan_unquote(struct slice text);
/* Takes all before the first of the characters `ends`, and drops that one. */
struct slice scan_until(struct slice *rest, const char *ends);
/* The same without taking it. */
struct slice scan_before(struct slice text, const char *ends);
struct slice scan_word(struct slice *rest);
/* Lines end with LF, CR LF or CR. */
struct slice scan_line(struct slice *rest);

/* Each removes it if it is there. */
bool scan_prefix(struct slice *text, const char *prefix);
bool scan_suffix(struct slice *text, const char *suffix);

/* The place of the text among `words`, which single blanks separate; -1 if it is none of them. */
int scan_rank(struct slice text, const char *words);
static inline bool scan_is(struct slice text, const char *words) { return scan_rank(text, words) >= 0; }
bool scan_has(struct slice text, const char *part);
/* Whether it begins with one of the characters. */
bool scan_begins(struct slice text, const char *characters);
/* Whether it is not empty and has no other characters. */
bool scan_only(struct slice text, const char *characters);

#endif

/* Terminal output: columns, bars, and sanitising of untrusted text. */
#ifndef CMD_SCREEN_H
#define CMD_SCREEN_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { SCREEN_BAR_BYTES = 256 };

/* Sanitises untrusted text in place: control characters and invalid UTF-8 become '?', and bidirectional controls
 * become U+FFFD. */
void screen_clean(char *text);

/* Copies, truncates and sanitises a text. Returns `buffer`. */
const char *screen_cleaned(const char *text, char *buffer, size_t bytes);

/* The same for a name, in one of four rotating static buffers. */
const char *screen_name(const char *name);

/* The display width of UTF-8 text. */
size_t screen_columns(const char *text);

/* Prints a text padded to `columns`, or truncated with an ellipsis. */
void screen_print_cell(FILE *out, const char *text, size_t columns);

/* The same, but cuts from the middle, because titles tend to end in a name. */
void screen_print_fitted(FILE *out, const char *text, size_t columns);

/* Prints a text and a newline, breaking it between words so that lines end within `width`. The caller has filled the first
 * `indent` columns; later lines are indented as far. */
void screen_print_wrapped(FILE *out, const char *text, size_t indent, size_t width);

/* The width of standard output, or 0 if it is not a terminal. */
size_t screen_width(void);

/* Prints a share from 0 to 1 as a percentage, eight columns wide. Never rounds up to 100 %. */
void screen_print_percent(FILE *out, double share);

/* A bar of `columns` (at most 40) for a share from 0 to 1, in eighths of a column. */
void screen_bar(double share, size_t columns, char ret_bar[SCREEN_BAR_BYTES]);

#endif

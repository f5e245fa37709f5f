/* Follows a pipe of evidence line by line, for as long as it stays open (credimus-tables(5), "Following a pipe").
 *
 * Invariant: no line ends the run once the first ones were understood. A bad one is named, counted and skipped. */
#ifndef IMPORT_PIPE_H
#define IMPORT_PIPE_H

#include "import/input.h"
#include "import/submit/deliver.h"

enum { PIPE_LINE_BYTES_MAX = 1 << 20, PIPE_HEAD_LINES_MAX = 100 };

/* Appends what standard input brings within the time. STATUS_NOT_FOUND at the end of the pipe, and then there is room for a line's end. */
enum status pipe_read(struct importer *importer, struct input *input, int timeout_ms);

/* The lines that are complete. */
struct slice pipe_lines(const struct input *input);
/* Removes the first bytes. */
void pipe_drop(struct input *input, size_t bytes);
/* Whether the line needs no header or other line to be read. */
bool pipe_stands_alone(struct slice line);

/* Reads standard input until a moment after its first line. STATUS_NOT_FOUND unless it is a pipe that is still open then;
 * input_load_rest gives all of it. */
enum status pipe_begin(struct importer *importer, struct input *ret_input);
/* Reads standard input. If it is a pipe that is still open a moment after its first line, and what it has brought can be
 * read by lines, returns with that much and sets `ret_is_open`. Otherwise it does as input_load does. */
enum status pipe_load(struct importer *importer, struct input *ret_input, bool *ret_is_open);

/* Goes on from what pipe_load has brought, until the pipe ends or the importer is interrupted, and fills the tally. A dry
 * run prints the evidence, and has no delivery. */
enum status pipe_follow(struct importer *importer, struct input *input, struct upload_reading *reading,
                        struct delivery *delivery, struct tally *tally);

#endif

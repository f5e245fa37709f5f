/* systemd reads a host's settings, by rules that are intricate and differ between its releases. This does not imitate them. It knows
 * the few forms that all releases read alike (credimus-setup-host(1)), and calls anything else a fault. */
#ifndef CMD_SETTINGS_LINE_H
#define CMD_SETTINGS_LINE_H

#include <stddef.h>

/* What stands between the words of a value. */
#define SETTINGS_BETWEEN " \t\r\n\\\"'"

/* Places count from the line's beginning. A faulty value is kept up to its fault, so that a locked-out owner still reaches the member. */
struct settings_row {
    char name[32];           /* empty for a comment or an empty line */
    size_t value, value_end; /* without the quotes around it */
    size_t bytes;            /* with the lines that continue it, and their end */
    const char *fault;       /* NULL: none */
};

struct settings_row settings_line_read(const char *text);

#endif

/* Text for people (cli/terminal/screen.h). */
#include "cli/terminal/screen.h"

#include <stdbool.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <unistr.h>
#include <uniwidth.h>

#include "base/bytes.h"
#include "codec/utf8.h"
#include "text/shown.h"

enum { BAR_COLUMNS_MAX = 40, EIGHTHS = 8, BLOCK_BYTES_MAX = 3 };

_Static_assert(BAR_COLUMNS_MAX *BLOCK_BYTES_MAX < SCREEN_BAR_BYTES, "a bar fits its text");

void screen_clean(char *text) { shown_clean(text); }

const char *screen_name(const char *name) {
    enum { NAMES = 4 };
    static char names[NAMES][256];
    static unsigned next;
    char *buffer = names[next++ % NAMES];
    return screen_cleaned(name, buffer, sizeof names[0]);
}

const char *screen_cleaned(const char *text, char *buffer, size_t bytes) {
    (void)snprintf(buffer, bytes, "%s", text);
    screen_clean(buffer);
    return buffer;
}

size_t screen_columns(const char *text) { return (size_t)u8_strwidth((const uint8_t *)text, "UTF-8"); }

/* Passes one character, and returns its width. */
static size_t screen_pass_character(const char **text) {
    ucs4_t character;
    *text += u8_mbtouc(&character, (const uint8_t *)*text, strnlen(*text, 4));
    const int columns = uc_width(character, "UTF-8");
    return columns > 0 ? (size_t)columns : 0;
}

/* Prints as many whole characters as fit; returns their width. */
static size_t print_begin(FILE *out, const char *text, size_t columns) {
    size_t shown = 0;
    for (const char *next = text; *text != '\0'; text = next) {
        const size_t wide = screen_pass_character(&next);
        if (shown + wide > columns) break;
        shown += wide;
        (void)fwrite(text, 1, (size_t)(next - text), out);
    }
    return shown;
}

/* The start of the longest suffix that fits in the given columns. */
static const char *end_of(const char *text, size_t columns) {
    for (size_t left = screen_columns(text); *text != '\0' && left > columns;) left -= screen_pass_character(&text);
    return text;
}

static void fill_up(FILE *out, size_t shown, size_t columns) {
    for (; shown < columns; shown++) (void)fputc(' ', out);
}

void screen_print_cell(FILE *out, const char *text, size_t columns) {
    bool fits = screen_columns(text) <= columns;
    size_t shown = print_begin(out, text, fits ? columns : columns - 1);
    if (!fits) (void)fputs("\u2026", out);
    fill_up(out, shown + (fits ? 0 : 1), columns);
}

void screen_print_fitted(FILE *out, const char *text, size_t columns) {
    if (screen_columns(text) <= columns) {
        screen_print_cell(out, text, columns);
        return;
    }
    size_t shown = print_begin(out, text, (columns - 1) / 4) + 1;
    const char *end = end_of(text, columns - shown);
    (void)fprintf(out, "\u2026%s", end);
    fill_up(out, shown + screen_columns(end), columns);
}

void screen_print_wrapped(FILE *out, const char *text, size_t indent, size_t width) {
    size_t column = indent;
    for (const char *at = text; *at != '\0';) {
        char word[256];
        int bytes = (int)strcspn(at, " \n");
        (void)snprintf(word, sizeof word, "%.*s", bytes, at);
        size_t columns = screen_columns(word);
        if (at > text && (at[-1] == '\n' || column + 1 + columns > width)) {
            (void)fprintf(out, "\n%*s", (int)indent, "");
            column = indent;
        } else if (at > text) {
            (void)fputc(' ', out);
            column++;
        }
        (void)fprintf(out, "%.*s", bytes, at);
        column += columns;
        at += bytes + (at[bytes] != '\0');
    }
    (void)fputc('\n', out);
}

size_t screen_width(void) {
    struct winsize size;
    if (isatty(STDOUT_FILENO) != 1 || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return 0;
    return size.ws_col;
}

void screen_print_percent(FILE *out, double share) {
    if (share > 0.99995 && share < 1) {
        (void)fputs(" >99.99 %", out);
    } else if (share > 0 && share < 0.00005) {
        (void)fputs("  <0.01 %", out);
    } else {
        (void)fprintf(out, "%7.2f %%", share * 100);
    }
}

void screen_bar(double share, size_t columns, char ret_bar[SCREEN_BAR_BYTES]) {
    static const char *const blocks[EIGHTHS + 1] = {"\u00b7", "\u258f", "\u258e", "\u258d", "\u258c",
                                                    "\u258b", "\u258a", "\u2589", "\u2588"};
    if (columns > BAR_COLUMNS_MAX) columns = BAR_COLUMNS_MAX;
    if (!(share > 0)) share = 0;
    if (share > 1) share = 1;
    size_t eighths = (size_t)(share * (double)(columns * EIGHTHS) + 0.5);
    size_t used = 0;
    for (size_t i = 0; i < columns; i++) {
        size_t left = eighths > i * EIGHTHS ? eighths - i * EIGHTHS : 0;
        const char *block = blocks[left > EIGHTHS ? EIGHTHS : left];
        memcpy(ret_bar + used, block, strlen(block));
        used += strlen(block);
    }
    ret_bar[used] = '\0';
}

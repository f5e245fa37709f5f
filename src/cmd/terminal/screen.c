/* Text for people (cmd/terminal/screen.h). */
#include "cmd/terminal/screen.h"

#include <stdbool.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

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

static bool is_continuation(char byte) { return ((unsigned char)byte & 0xc0) == 0x80; }

/* Decodes one character of valid UTF-8. */
static uint32_t character_at(const char *at) {
    unsigned char first = (unsigned char)*at;
    uint32_t character = first < 0x80   ? first
                         : first < 0xe0 ? first & 0x1fu
                         : first < 0xf0 ? first & 0x0fu
                                        : first & 0x07u;
    while (is_continuation(*++at)) character = character << 6 | ((unsigned char)*at & 0x3fu);
    return character;
}

/* The main Unicode blocks of combining and double-width characters, in ascending order. */
static size_t columns_of(uint32_t character) {
    static const struct {
        uint32_t first, last;
        size_t columns;
    } blocks[] = {
        {0x0300, 0x036f, 0},   {0x0483, 0x0489, 0}, {0x0591, 0x05bd, 0}, {0x0610, 0x061a, 0},   {0x064b, 0x065f, 0},
        {0x06d6, 0x06dc, 0},   {0x0941, 0x0948, 0}, {0x094d, 0x094d, 0}, {0x0e31, 0x0e31, 0},   {0x0e34, 0x0e3a, 0},
        {0x0e47, 0x0e4e, 0},   {0x1100, 0x115f, 2}, {0x200b, 0x200f, 0}, {0x20d0, 0x20ff, 0},   {0x2e80, 0x303e, 2},
        {0x3041, 0xa4cf, 2},   {0xac00, 0xd7a3, 2}, {0xf900, 0xfaff, 2}, {0xfe00, 0xfe0f, 0},   {0xfe20, 0xfe2f, 0},
        {0xfe30, 0xfe6f, 2},   {0xff00, 0xff60, 2}, {0xffe0, 0xffe6, 2}, {0x1f300, 0x1f64f, 2}, {0x1f900, 0x1f9ff, 2},
        {0x20000, 0x3fffd, 2},
    };
    for (size_t i = 0; i < sizeof blocks / sizeof blocks[0] && blocks[i].first <= character; i++)
        if (character <= blocks[i].last) return blocks[i].columns;
    return 1;
}

size_t screen_columns(const char *text) {
    size_t columns = 0;
    for (; *text != '\0'; text++) columns += is_continuation(*text) ? 0 : columns_of(character_at(text));
    return columns;
}

/* Prints as many whole characters as fit; returns their width. */
static size_t print_begin(FILE *out, const char *text, size_t columns) {
    size_t shown = 0;
    for (; *text != '\0'; text++) {
        if (!is_continuation(*text)) {
            size_t wide = columns_of(character_at(text));
            if (shown + wide > columns) break;
            shown += wide;
        }
        (void)fputc(*text, out);
    }
    return shown;
}

/* The start of the longest suffix that fits in the given columns. */
static const char *end_of(const char *text, size_t columns) {
    size_t left = screen_columns(text);
    while (*text != '\0' && (left > columns || is_continuation(*text))) {
        if (!is_continuation(*text)) left -= columns_of(character_at(text));
        text++;
    }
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

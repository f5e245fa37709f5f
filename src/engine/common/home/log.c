/* The operator's log (home/log.h). */
#include "home/log.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"

enum { UTF8_BYTES_MAX = 4 };

static const char *const level_names[LOG_LEVELS] = {"debug", "info", "warning", "error"};
static const char *const format_names[LOG_FORMATS] = {"text", "json"};

static struct {
    enum log_level lowest;
    enum log_format format;
} settings = {LOG_INFO, LOG_TEXT};

const char *log_level_name(enum log_level level) {
    CHECK((unsigned)level < LOG_LEVELS);
    return level_names[level];
}

const char *log_format_name(enum log_format format) {
    CHECK((unsigned)format < LOG_FORMATS);
    return format_names[format];
}

static bool find_word(const char *const *words, unsigned count, const char *text, unsigned *ret_at) {
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(words[i], text) != 0) continue;
        *ret_at = i;
        return true;
    }
    return false;
}

bool log_level_parse(const char *text, enum log_level *ret_level) {
    unsigned at;
    if (!find_word(level_names, LOG_LEVELS, text, &at)) return false;
    *ret_level = (enum log_level)at;
    return true;
}

bool log_format_parse(const char *text, enum log_format *ret_format) {
    unsigned at;
    if (!find_word(format_names, LOG_FORMATS, text, &at)) return false;
    *ret_format = (enum log_format)at;
    return true;
}

void log_configure(enum log_level lowest, enum log_format format) {
    CHECK((unsigned)lowest < LOG_LEVELS && (unsigned)format < LOG_FORMATS);
    settings.lowest = lowest;
    settings.format = format;
}

bool log_enabled(enum log_level level) { return level >= settings.lowest; }

/* The length of the UTF-8 character at `at`; 0 if invalid. */
static size_t character_bytes(const char *at) {
    size_t left = strnlen(at, UTF8_BYTES_MAX);
    for (size_t bytes = 1; bytes <= left; bytes++) {
        if (utf8_valid(slice_of(at, bytes))) return bytes;
    }
    return 0;
}

/* ASCII controls, DEL and C1 controls (C2 80 .. C2 9F), which terminals interpret. */
static bool log_is_control(const char *at, size_t bytes) {
    const unsigned char *byte = (const unsigned char *)at;
    return bytes == 1 ? *byte < ' ' || *byte == 0x7f : bytes == 2 && byte[0] == 0xc2 && byte[1] < 0xa0;
}

/* Sanitises or escapes one character. Returns the bytes written, at most 2 per byte read. */
static size_t log_put_character(enum log_format format, const char *at, size_t bytes, char *line) {
    if (bytes == 0 || log_is_control(at, bytes) || utf8_reorders(slice_of(at, bytes))) {
        line[0] = '?';
        return 1;
    }
    size_t escape = format == LOG_JSON && (*at == '"' || *at == '\\');
    if (escape != 0) line[0] = '\\';
    memcpy(line + escape, at, bytes);
    return escape + bytes;
}

size_t log_line(enum log_format format, enum log_level level, uint64_t time_us, const char *message,
                char ret_line[LOG_LINE_BYTES]) {
    char when[RFC3339_BYTES];
    const char *end = format == LOG_JSON ? "\"}\n" : "\n";
    rfc3339_put(time_us, RFC3339_MILLIS, when);
    int head = snprintf(ret_line, LOG_LINE_BYTES,
                        format == LOG_JSON ? "{\"time\":\"%s\",\"level\":\"%s\",\"message\":\"" : "%s %-7s ", when,
                        log_level_name(level));
    size_t bytes = (size_t)head;
    for (const char *at = message; *at != '\0' && bytes + 2 * UTF8_BYTES_MAX < LOG_LINE_BYTES;) {
        size_t character = character_bytes(at);
        bytes += log_put_character(format, at, character, ret_line + bytes);
        at += character > 0 ? character : 1;
    }
    (void)snprintf(ret_line + bytes, LOG_LINE_BYTES - bytes, "%s", end);
    return bytes + strlen(end);
}

/* In one write, so that lines of several processes on one file do not mix. */
static void log_write_line(const char *line, size_t bytes) {
    while (bytes > 0) {
        ssize_t written = write(STDERR_FILENO, line, bytes);
        if (written <= 0) return; /* nowhere to report it */
        line += written;
        bytes -= (size_t)written;
    }
}

void node_log(enum log_level level, const char *format, ...) {
    char message[LOG_MESSAGE_BYTES];
    char line[LOG_LINE_BYTES];
    struct timespec now;
    if (!log_enabled(level)) return;
    MUST(clock_gettime(CLOCK_REALTIME, &now));
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    uint64_t now_us = (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
    log_write_line(line, log_line(settings.format, level, now_us, message, line));
}

#define PACE_US UINT64_C(1000000)

struct log_pace log_pace_from(uint64_t now_us) {
    return (struct log_pace){now_us + PACE_US};
}

bool log_pace_due(struct log_pace *pace, uint64_t now_us) {
    if (now_us < pace->next_us) return false;
    pace->next_us = now_us + PACE_US;
    return true;
}

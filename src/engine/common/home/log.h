/* The member's log: one line per event on standard error, as text or as JSON (man credimus-start).
 *
 *     2026-01-02T03:04:05.006Z warning partition level degraded
 *     {"time":"2026-01-02T03:04:05.006Z","level":"warning","message":"partition level degraded"}
 *
 * Invariant: an event is always one line. Messages may contain untrusted names, paths and addresses, so control
 * characters and invalid UTF-8 are replaced. Never log a secret. */
#ifndef HOME_LOG_H
#define HOME_LOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum log_level { LOG_DEBUG, LOG_INFO, LOG_WARNING, LOG_ERROR, LOG_LEVELS };
enum log_format { LOG_TEXT, LOG_JSON, LOG_FORMATS };

/* A message's bytes, NUL included; a longer one is cut off. */
enum { LOG_MESSAGE_BYTES = 1024, LOG_LINE_BYTES = 2 * LOG_MESSAGE_BYTES + 128 };

/* "debug", "info", "warning", "error"; "text", "json". */
const char *log_level_name(enum log_level level);
const char *log_format_name(enum log_format format);
/* The inverse; false for any other word, with the output untouched. */
bool log_level_parse(const char *text, enum log_level *ret_level);
bool log_format_parse(const char *text, enum log_format *ret_format);

/* Suppresses events below `lowest`. Defaults: LOG_INFO, LOG_TEXT. Not thread-safe. */
void log_configure(enum log_level lowest, enum log_format format);
/* Whether this level is logged, so that callers can skip costly formatting. */
bool log_enabled(enum log_level level);

/* As printf. */
void node_log(enum log_level level, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Limits progress messages to one a second, starting after the first second. */
struct log_pace {
    uint64_t next_us;
};
struct log_pace log_pace_from(uint64_t now_us);
/* Whether a message is due. Any monotonic clock will do. */
bool log_pace_due(struct log_pace *pace, uint64_t now_us);

/* The line of one event, with its line feed and a NUL. `time_us` is since 1970. Returns its bytes without the NUL. */
size_t log_line(enum log_format format, enum log_level level, uint64_t time_us, const char *message,
                char ret_line[LOG_LINE_BYTES]);

#endif

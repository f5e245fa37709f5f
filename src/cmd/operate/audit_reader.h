/* Reads a member's audit log (http/server/audit.h), whether or not it runs. */
#ifndef CMD_AUDIT_READER_H
#define CMD_AUDIT_READER_H

#include <jansson.h>

#include "home/config.h"
#include "http/server/audit.h"

/* `line` is borrowed. False ends the reading. */
typedef bool audit_visit(void *context, json_t *line, uint64_t time_us);

/* Visits the lines of the kinds whose bits are set, oldest first, and skips damaged ones. STATUS_IO. */
enum status audit_read(const char *directory, unsigned kinds, audit_visit *visit, void *context,
                       struct config_detail *ret_detail) MUST_USE;

#endif

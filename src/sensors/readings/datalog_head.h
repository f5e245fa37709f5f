/* The **head** of a pipe is the lines that show its form: a table's header and first rows, or else one message. Broken lines may come
 * before it, as when a serial port is opened in the middle of a line. */
#ifndef READINGS_DATALOG_HEAD_H
#define READINGS_DATALOG_HEAD_H

#include "base/bytes.h"

struct datalog_head {
    size_t begin, end;             /* in the lines */
    uint64_t broken, first_broken; /* how many lines before it are, and the number of the first */
};

/* In the complete lines that a pipe has brought so far. STATUS_TRUNCATED: more must come. STATUS_NOT_FOUND: the pipe can't be read by
 * lines, since it brings a document of many, or what has to be unpacked. */
enum status datalog_head_find(struct slice lines, struct datalog_head *ret_head) MUST_USE;

#endif

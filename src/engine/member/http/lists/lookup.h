/* Look-up of a topic's subjects: what is reported on each, and what the list says about it (credimus-lookup(1)). */
#ifndef HTTP_LOOKUP_H
#define HTTP_LOOKUP_H

#include "publish/filter.h"
#include "text/refusal.h"
#include "text/text.h"
#include "wire/record.h"

/* Lines in one request. Their answers fit TEXT_BYTES_MAX unless most subjects are very long. */
enum { LOOKUP_LINES_MAX = 131072 };
/* Room for the longest URLs in use. */
enum { LOOKUP_LINE_BYTES_MAX = 8192 };
bool lookup_line_valid(struct slice line);
#define LOOKUP_LINE_REFUSAL "line %zu: expected at most %d bytes of UTF-8 text"
enum status lookup_check_lines(struct slice rest, struct refusal *ret_refusal) MUST_USE;

/* Of a list's subject that has reports: "listed", "disputed", "cleared" or "open". */
const char *lookup_standing(const struct record_belief *belief);

enum { LOOKUP_NUMBERS_KEPT = 8 };
struct lookup_numbers {
    double probability;
    uint32_t support;
    uint32_t contributors;
    char text[96]; /* the three as fields of JSON; empty: unused */
};

/* A request, between its portions. */
struct lookup_run {
    struct text text;
    struct slice rest;
    uint64_t count;
    bool is_single;     /* it has one line, and gets the whole finding */
    bool has_witnesses; /* the list has */
    struct filter filter;
    struct lookup_numbers numbers[LOOKUP_NUMBERS_KEPT];
};

#endif

/* Files of sharing platforms as evidence: what `import` does with STIX and MISP. The file is read and weighed as a whole
 * (src/exchange), each subject finds its question (cmd/import/topics.h), what the group knows already is left out (cmd/import/past.h), and the member is asked whether it
 * would take the rest. Only then anything is asked or told.
 *
 * Invariant: whatever is refused has left nothing behind. */
#ifndef CMD_CONVERT_H
#define CMD_CONVERT_H

#include "cmd/import/tally.h"
#include "cmd/import/topics.h"
#include "exchange/report.h"
#include "exchange/tokens.h"

struct convert {
    const struct invocation *invocation;
    struct client *client;
    const char *file;
    const char *format;   /* "stix", "misp", or "csv": a table of reports */
    const char *model;    /* its file; NULL: the default model */
    const char *question; /* for everything in the file; NULL: by subject */
    const char *ack;
    bool asks;               /* asks about subjects without a question */
    bool skips;              /* passes over subjects without a question */
    bool is_dry;             /* prints what it would tell */
    enum marking widest;     /* the strictest marking that is told */
    struct topics_wish wish; /* of questions that it asks */
    struct slice page;       /* of a feed, read in place of the file; else empty */
    /* NULL, or an object. If the page refers to indicators that nobody has described, their ids become its keys and nothing is imported. */
    json_t *unknown;
};

/* Imports the file. COMMAND_DONE, or what to return after the reason was said. */
int convert_file(const struct convert *convert);

/* The same for a page. It prints no result, but adds it to `tally`. */
int convert_page(const struct convert *convert, struct tally *tally);

/* Opens and locks the record of the member's imports; returns as above. */
int convert_open_past(const struct convert *convert, struct past **ret_past);
/* Adds the id of what report number `index` is about to the keys of `ids`. */
void convert_add_about(const struct reports *reports, uint32_t index, json_t *ids);

#endif

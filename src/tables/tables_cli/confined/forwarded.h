/* What a confined child may ask of its member. The parent's token may be the admin's, so this table is all that keeps a
 * child that was taken over from voting on members and topics. None of its routes needs more than the write role. */
#ifndef CMD_FORWARDED_H
#define CMD_FORWARDED_H

#include <stdbool.h>

struct forwarded_route {
    const char *path; /* "*" stands for a topic or a question */
    const char *type; /* of the body of a POST; empty for a GET */
    bool writes;
};

/* Ends with a NULL path. */
extern const struct forwarded_route forwarded_routes[];
/* Those of `answer`. No other child may speak for the checker. */
extern const struct forwarded_route forwarded_answer_routes[];

/* `target` is a path and its query. NULL unless it is spelled so plainly that neither libcurl, a proxy nor the member
 * could take it for another route. */
const struct forwarded_route *forwarded_find(const char *target, const char *type);
/* The same in a command's own table. */
const struct forwarded_route *forwarded_find_in(const struct forwarded_route *table, const char *target,
                                                const char *type);

#endif

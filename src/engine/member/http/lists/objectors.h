/* Who lists a subject and who objects to it, and the objectors that status and metrics name. */
#ifndef HTTP_OBJECTORS_H
#define HTTP_OBJECTORS_H

#include "machine/topic_reads.h"

struct http;
struct situation;

/* Subjects and reports; a few milliseconds. */
enum { STANCES_PER_PORTION = 8192 };

struct stances {
    struct member_set listing;
    struct member_set objecting;
};

struct stances stances_of(const struct machine *machine, uint64_t index, uint32_t hypotheses);
/* Adds one to the count of each of them. */
void stances_tally(uint64_t counts[MEMBERS_MAX], const struct member_set *who);

struct objectors {
    struct objector {
        char topic[TOPIC_NAME_BYTES_MAX + 1];
        uint32_t member;
        uint64_t held;
        uint64_t entries; /* listed or disputed */
    } * at;
    size_t count;
    uint64_t height;
    uint64_t fresh_until_us;
};

/* Starts zeroed. */
struct objectors_watch {
    struct objectors last;
    struct objectors_count *count; /* of the next ones; NULL: none is under way */
};

/* The members whose objections hold back more than a twentieth of a list; for long lists, as of the last finished count. */
const struct objectors *objectors_find(struct http *http);
/* Goes on counting them. True while there is more. */
bool objectors_step(struct http *http);
/* Adds them to a situation. Readiness leaves them out, because they are no fault of this member. */
void objectors_look(struct http *http, struct situation *situation);
void objectors_free(struct objectors_watch *watch);

#endif

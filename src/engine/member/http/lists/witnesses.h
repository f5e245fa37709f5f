/* Who stands behind a list's entries (witnesses.c) and who holds some back (objections.c). Neither is kept anywhere, so
 * both go through all subjects, in portions. Blocks may be executed between those; a subject counts as it was when its turn
 * came. */
#ifndef HTTP_WITNESSES_H
#define HTTP_WITNESSES_H

#include "http/server/router.h"
#include "machine/topic_reads.h"
#include "text/text.h"

struct http;
struct situation;

/* A request, between its portions. */
struct witnesses_run {
    struct question_id last; /* of the subjects that were looked at */
    bool has_last;
    uint64_t work;
    uint64_t entries[MEMBERS_MAX + 1]; /* by the witnesses that an entry would take */
    struct text text;
    uint64_t put;
    uint64_t reading; /* bytes of batches that were searched for reasons */
};

/* Calls `visit` for the next subjects of the request's topic, while that returns true and the portion's work lasts. True
 * after the last. */
typedef bool witnesses_visit(struct request *request, uint64_t index, const struct item_subject *name);
bool witnesses_walk(struct request *request, witnesses_visit *visit);

void witnesses_handle(struct request *request);
/* , "lists": [...] for the status. */
void witnesses_put_lists(struct text *text, const struct machine *machine);
/* Adds the list that withstands the fewest liars to a situation. */
void witnesses_look(const struct machine *machine, struct situation *situation);

/* The objections in one request that would hold an entry back. */
struct objections_sent {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    uint64_t count;
};
/* Warns the sender of a report in this list if that is an objection for which its budget has no room. */
void objections_foresee(struct request *request, const struct record_topic *topic, const struct item_tell *tell);
/* A request may be a dry run, or be refused at a later line, so the owner's words on objections wait for its end. Returns whether this
 * retraction, or this queued report on a list's subject, does. */
bool objections_defer(struct request *request, const struct item *item);
/* Passes them on to the services if they `count`, and forgets them. Fails if one refuses. */
enum status objections_pass_on(struct request *request, bool count, struct refusal *ret_refusal) MUST_USE;
void objections_handle(struct request *request);

#endif

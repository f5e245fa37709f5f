/* A host asks for its member's own list from some position on (publish/own_text.h). This chooses between the changes and the whole
 * list, and writes them. Waiting is left to the caller.
 *
 * A whole list may take many turns, and change meanwhile. It ends with its changes since the first turn, which make up for that. */
#ifndef SIGHTINGS_OWN_ANSWER_H
#define SIGHTINGS_OWN_ANSWER_H

#include "publish/own_text.h"
#include "sightings/own_lists.h"

/* Of one request. Starts zeroed, but for what the host asks; the caller frees the text. */
struct own_answer {
    bool is_second; /* in version 2, which the overrides follow */
    uint64_t overrides_since;
    uint64_t from; /* the position at which the whole list was begun; 0: it was not */
    struct own_cursor cursor;
    struct text text;
};

enum own_answer_kind {
    OWN_ANSWER_NOT_YET, /* the list is still being filled */
    OWN_ANSWER_WHOLE,
    OWN_ANSWER_CHANGES,
};

/* An update that leads to the list as it may be shown now. It borrows from the record, and lasts for one turn. */
struct own_update own_answer_update(const struct own_answer *answer, const struct own_topic *topic,
                                    const struct hash *chain, const struct record_topic *record);
/* With OWN_ANSWER_CHANGES the update then has them, and they may be none. */
enum own_answer_kind own_answer_choose(const struct own_answer *answer, const struct own_topic *topic, uint64_t since,
                                       struct own_update *update);
/* Whether those changes, or the overrides, are worth an answer to a host that would wait. */
bool own_answer_has_news(const struct own_answer *answer, const struct own_topic *topic,
                         const struct own_update *update);
void own_answer_put_changes(struct own_answer *answer, const struct own_topic *topic,
                            const struct own_update *update);

void own_answer_begin_whole(struct own_answer *answer, const struct own_topic *topic,
                            const struct own_update *update);
/* True after the last portion, once the list is as it may be shown. */
bool own_answer_put_portion(struct own_answer *answer, const struct own_topic *topic);
/* False if the journal no longer reaches back to the beginning. */
bool own_answer_end_whole(struct own_answer *answer, const struct own_topic *topic, struct own_update *update);

#endif

/* Joining others must never block less than being alone, so a member's hosts can also follow its own list (sightings/own_list.h).
 * This keeps one for each topic that a host asks for. Its reports are those in the group's state, except that the record of
 * sightings speaks for the hosts. So those begin and end on time even while the group is halted. */
#ifndef SIGHTINGS_OWN_LISTS_H
#define SIGHTINGS_OWN_LISTS_H

#include "publish/allowlist.h"
#include "sightings/blocking.h"
#include "sightings/own_ends.h"
#include "sightings/own_list.h"
#include "sightings/own_overrides.h"
#include "wire/item.h"

/* Subjects in one turn: some milliseconds. */
enum { OWN_LISTS_PORTION = 2048 };

struct fleet;
struct replica_event;

enum own_stage { OWN_UNFILLED, OWN_FILLS_FROM_STATE, OWN_FILLS_FROM_RECORD, OWN_FILLS_LAST_PASS, OWN_FILLED };

/* The last count of what the hosts block (sightings/ban_survey.c), and what it was made of. */
struct own_census {
    struct blocking_counts counts;
    uint64_t height, position, wishes;
    uint64_t rests_until_us; /* monotonic */
};

struct own_topic {
    struct own_topic *next;
    char name[TOPIC_NAME_BYTES_MAX + 1];
    struct own_list *list;
    struct own_overrides overrides;
    struct own_ends ends;
    struct own_census census;
    uint64_t asked_ms;
    uint64_t terms_height;
    bool has_covers;
    enum own_stage stage;
    struct question_id filled_id; /* all zeros: none yet */
    size_t filled_buckets;
    uint64_t shown; /* the last position between two passes; 0: there was none */
    /* A host has the owner's last word once it has applied these two positions. They are known after so many more passes. */
    uint64_t freed_position, freed_overrides, freed_s;
    uint32_t freeing_passes;
};

/* The owner's word has changed. What is touched during a pass waits for the next. */
static inline void own_topic_note_freeing(struct own_topic *topic) {
    topic->freeing_passes = own_list_is_in_pass(topic->list) ? 2 : 1;
}

/* Starts zeroed. */
struct own_lists {
    struct own_topic *first;
    uint64_t height; /* up to which every change of the state was heard of */
    bool is_touched; /* since the last own_lists_work */
    bool has_news;   /* a list shows another position; for the owner to clear */
};

/* A host asks for the topic's list, which is valid until the next fleet_work. A new list is OWN_UNFILLED, and wants that call at once.
 * Its positions start at a place that `random` chooses, so that one from before a restart is not mistaken for one of this list. */
struct own_topic *own_lists_ask(struct own_lists *lists, struct slice name, uint64_t now_ms, uint64_t random);
/* NULL if no host has asked for it lately. */
struct own_topic *own_lists_find(const struct own_lists *lists, struct slice name);
void own_lists_on_event(struct fleet *fleet, const struct replica_event *event);
/* The member's reports on one subject may have changed; or any of them. */
void own_lists_touch(struct own_lists *lists, const struct item_subject *subject);
void own_lists_review(struct own_lists *lists);
/* The member's allow list has changed. */
void own_lists_on_allowed(struct own_lists *lists);
/* Does a portion, and returns how soon it wants to be called again. */
uint64_t own_lists_work(struct fleet *fleet, const struct allowlist *allowed);
void own_lists_free(struct own_lists *lists);

#endif

/* In a group, a member's report blocks nothing until others agree. So that its own hosts lose nothing by that, the member keeps its
 * **own list**: what the topic's list would be if it were alone. This one is placed by the same hearing as the group's, from
 * whatever reports its owner finds for a subject. It reads no clock and no state itself.
 *
 * Its changes are lines in a journal, and a **position** counts their bytes.
 *
 * A network that comes or goes makes all within it due, which can take many turns. Work is therefore done in **passes**: what is
 * touched during one waits for the next. So a pass places each subject about once, however busy a host keeps the list.
 *
 * Invariant: between passes, the entries are those of the reports as last read, and the journal leads to them. */
#ifndef SIGHTINGS_OWN_LIST_H
#define SIGHTINGS_OWN_LIST_H

#include "text/text.h"
#include "wire/topic.h"

/* Of the journal. Whoever is further behind than half of this, or than a day, may need the whole list. */
enum { OWN_JOURNAL_BYTES_MAX = 4 << 20 };

struct own_list;

struct own_report {
    uint64_t source; /* the tag of its observation */
    enum reach_of_name reach;
    uint64_t end_us;
    const int64_t *ratios; /* as for listing_add */
};
/* Passes the member's reports on the subject to own_list_hear. */
typedef void own_reader(void *context, struct own_list *list, struct slice subject);
void own_list_hear(struct own_list *list, const struct own_report *report);

/* It needs terms before anything else. `position` is above 0, and unlike any that an earlier list had. */
struct own_list *own_list_new(uint64_t position);
void own_list_free(struct own_list *list);
/* Makes all its subjects due. */
void own_list_set_terms(struct own_list *list, const struct record_topic *topic);
/* The member's reports on the subject may have changed, so it is due. It also is when one of them ends. */
void own_list_touch(struct own_list *list, struct slice subject);
/* The same for all subjects in this address or network, and around it. False if it is too wide for that. */
bool own_list_touch_around(struct own_list *list, struct slice network);
/* Whether the subject has reports, or is due. */
bool own_list_has(const struct own_list *list, struct slice subject);
/* Places at most `count` of the subjects that are due, and stops at the end of a pass. Returns when the next is; UINT64_MAX: never. */
uint64_t own_list_work(struct own_list *list, uint64_t now_us, uint32_t count, own_reader *read, void *context);

bool own_list_is_in_pass(const struct own_list *list);

uint64_t own_list_position(const struct own_list *list);
/* The lines between two positions, until the list changes. False if the journal has no such lines. */
bool own_list_changes(const struct own_list *list, uint64_t from, uint64_t to, struct slice *ret_lines);

/* All zeros is before the first subject. */
struct own_cursor {
    size_t bytes;
    uint8_t subject[SUBJECT_BYTES_MAX];
};
/* Writes the entries of the next `count` subjects, and returns whether those were the last. The list may change between calls,
 * which its changes since the first one make up for. */
bool own_list_put(struct own_list *list, struct own_cursor *cursor, uint32_t count, struct text *text);
/* The same for any use of the entries. */
typedef void own_visit(void *context, const struct list_entry *entry);
bool own_list_each(struct own_list *list, struct own_cursor *cursor, uint32_t count, own_visit *visit, void *context);
/* As it was last placed; false if it has no entry. The entry borrows `subject`. */
bool own_list_entry(const struct own_list *list, struct slice subject, struct list_entry *ret_entry);

#endif

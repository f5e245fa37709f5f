/* The record of earlier imports: which reports were submitted, under which names, and how often each voice was heard
 * on a question. The next export of a feed then costs only what changed, and reports that have left its window still
 * count as repetitions.
 *
 * It is kept in imports.db, in the member's directory or, for a remote member, the user's state directory. If it is
 * lost, everything is worked out with the member again, except for repetitions in earlier files. One import at a time
 * holds it, and changes are saved by past_keep. */
#ifndef IMPORT_PAST_H
#define IMPORT_PAST_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "reader/report.h"

struct past;

/* What became of one report on one question. */
struct past_report {
    uint64_t digest;   /* of all that it said */
    uint64_t voice;    /* its source and kind */
    uint64_t count;    /* how often it says so */
    uint64_t before;   /* how often its voice had been heard when it was weighed; UINT64_MAX: not recorded */
    uint32_t revision; /* of its name: 0 for the first */
    bool is_told;      /* else it was taken back */
    /* For evidence that ages: when to resubmit the report and when it expires, in Unix seconds. Otherwise
     * PAST_NEVER. */
    int64_t again_s;
    int64_t ends_s;
};
#define PAST_NEVER INT64_MAX
/* As `again_s`: the member may have lost the report, or its retraction, before the group had it. */
#define PAST_DOUBTED 0

/* Sets those two for a report that was told at `told_s`. A lifetime of 0 is forever. */
void past_set_times(struct past_report *report, int64_t told_s, int64_t lifetime_s);
/* In a standing pool, a member's latest report on an observation counts. Elsewhere a report can only be retracted and
 * its name can't be reused, so a changed report gets a new name. */
void past_name_revision(struct slice id, uint32_t revision, char ret_name[OBSERVATION_BYTES_MAX + 1]);

/* Records for a group other than `chain` are ignored. If `path` is not writable, the record starts empty, is not
 * saved, and `ret_is_kept` is false. Returns NULL if another import holds the lock for over a minute. */
struct past *past_open(const char *path, const struct hash *chain, bool *ret_is_kept);
/* The file's path: in the member's directory or, without one, in a per-user folder that is created if needed. False
 * if there is nowhere to put it. */
enum { PAST_PATH_BYTES = 4096 };
bool past_path(const char *directory, const struct hash *chain, uint32_t member, char ret_path[PAST_PATH_BYTES]);
/* For a process that can't create that folder: from now on past_path asks `finder`. */
typedef bool past_finder(const struct hash *chain, uint32_t member, char ret_path[PAST_PATH_BYTES]);
void past_delegate(past_finder *finder);
/* Discards unsaved changes. NULL is ignored. */
void past_close(struct past *past);
/* The last call before past_close. */
void past_keep(struct past *past);
/* Saves the changes so far, and keeps the lock. */
void past_keep_so_far(struct past *past);

/* `since_us` is when the member last lost part of its ledger. If that is news, all that was submitted is doubted. */
void past_heed_memory(struct past *past, uint64_t since_us);

/* Drops expired reports, as if they had never been submitted. */
void past_forget_aged(struct past *past, int64_t now_s);

/* False: nothing is known of it. */
bool past_find(struct past *past, const char *question, struct slice id, struct past_report *ret_report);
/* Replaces the report's entry. Its voice is counted while the report stands. */
void past_note(struct past *past, const char *question, struct slice id, const struct past_report *report);
/* Whether any report, standing or not, is recorded at all, on the question, or under the id. */
bool past_has_reports(struct past *past);
bool past_has_question(struct past *past, const char *question);
bool past_has_id(struct past *past, struct slice id);

/* A report that stands, in its first revision and with none before it, on a topic's subject that has none recorded. */
struct past_first {
    const char *question;
    struct slice subject;
    struct past_report report;
};
/* The same as past_note and past_set_compared for each, and many times faster for a whole list. */
void past_note_firsts(struct past *past, struct slice id, int64_t height, const struct past_first *firsts,
                      size_t count);

/* Notes that the group no longer has the report, so that it is news if it comes again. */
void past_unsay(struct past *past, const char *question, struct slice id);
/* Moves `id` on to the next report that stands on the question; it is empty before the first. False after the last. */
bool past_next_told(struct past *past, const char *question, char id[OBSERVATION_BYTES_MAX + 1],
                    struct past_report *ret_report);
/* Notes that the group may have the report although nothing here says so, so that it can be retracted. */
void past_adopt(struct past *past, const char *question, struct slice id);
/* How often a voice was heard on a question. */
uint64_t past_heard(struct past *past, const char *question, uint64_t voice);

/* For a subject of a topic: the height of the topic's terms when its reports were last compared with the group's, or
 * -1 if they never were. */
int64_t past_compared(struct past *past, const char *question);
void past_set_compared(struct past *past, const char *question, struct slice subject, int64_t height);
/* The question outside topics that was used last for a subject. */
void past_set_question(struct past *past, struct slice subject, const char *question);

/* Finds the report on a question other than `question`, which means that its source has changed its subject. False if
 * there is none. */
bool past_find_elsewhere(struct past *past, struct slice id, struct slice subject, const char *question,
                         char ret_question[33]);

/* What an id stood for in an earlier file. */
struct past_thing {
    char subject[SUBJECT_BYTES_MAX + 1];
    struct report_traits traits;
    uint64_t version_us;
};
/* False: nothing is known. */
bool past_thing(struct past *past, struct slice id, struct past_thing *ret_thing);
/* The same, as the `explain` of struct reports. */
bool past_explain(void *past, struct slice id, char *ret_subject, struct report_traits *ret_traits);
void past_set_thing(struct past *past, struct slice id, struct slice subject, struct report_traits traits,
                    uint64_t version_us);
/* A number that is no marking counts as the strictest. */
static inline enum marking past_marking(uint64_t stored) {
    return stored < MARKINGS ? (enum marking)stored : MARKING_RED;
}

/* Where a feed resumes; false if it has no bookmark. */
enum { PAST_BOOKMARK_BYTES = 1024 };
bool past_bookmark(struct past *past, const char *feed, char ret_bookmark[PAST_BOOKMARK_BYTES]);
void past_set_bookmark(struct past *past, const char *feed, const char *bookmark);

#endif

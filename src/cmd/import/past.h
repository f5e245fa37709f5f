/* The past of imports: which reports this member's imports have told, under which name, and how often each voice was heard on a question. So
 * the next export of a feed costs only what is new or changed in it, and what falls out of its window still counts as heard.
 *
 * A file of its own, imports.db in the member's directory, or with the user's own state where the member is elsewhere. It is a help: without it everything is worked out with the member again, and only the
 * repetitions of earlier files are forgotten. One import at a time has it; what it notes holds once past_keep is called. */
#ifndef CMD_PAST_H
#define CMD_PAST_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "exchange/report.h"

struct past;

/* What became of one report on one question. */
struct past_report {
    uint64_t digest;   /* of all that it said */
    uint64_t voice;    /* its source and kind */
    uint64_t count;    /* how often it says so */
    uint64_t before;   /* how often its voice had been heard when it was weighed; UINT64_MAX: not recorded */
    uint32_t revision; /* of its name: 0 for the first */
    bool is_told;      /* else it was taken back */
    /* Where evidence ages, in seconds since 1970: when what still holds is told again, and when what was told counts no more. PAST_NEVER: it does not. */
    int64_t again_s;
    int64_t ends_s;
};
#define PAST_NEVER INT64_MAX

/* `chain` is the group's: what was told to another one does not count. When the file at `path` can't be written to, the past is empty and nothing
 * is kept; then `ret_is_kept` is false. NULL: another import holds it for a minute already. */
struct past *past_open(const char *path, const struct hash *chain, bool *ret_is_kept);
/* Where it is for a member's directory; with none, for member `member` of the group, made when it is missing. False: there is no place for it. */
enum { PAST_PATH_BYTES = 4096 };
bool past_path(const char *directory, const struct hash *chain, uint32_t member, char ret_path[PAST_PATH_BYTES]);
/* Forgets what was not kept. NULL is ignored. */
void past_close(struct past *past);
/* The last call before past_close. */
void past_keep(struct past *past);

/* Leaves out what counts no more: it is as if it had never been told. */
void past_forget_aged(struct past *past, int64_t now_s);

/* False: nothing is known of it. */
bool past_find(struct past *past, const char *question, struct slice id, struct past_report *ret_report);
/* Replaces what was known of it, and counts its voice as long as it is told. */
void past_note(struct past *past, const char *question, struct slice id, const struct past_report *report);
/* How often a voice was heard on a question. */
uint64_t past_heard(struct past *past, const char *question, uint64_t voice);

/* The question about a subject that was used last; false: none. */
bool past_question(struct past *past, struct slice subject, char ret_question[33]);
void past_set_question(struct past *past, struct slice subject, const char *question);

/* A report that stands on another question than `question`, about another subject: its source has changed what it is about. False: there is
 * none. */
bool past_find_elsewhere(struct past *past, struct slice id, struct slice subject, const char *question,
                         char ret_question[33], struct past_report *ret_report);

/* What an id stood for in an earlier file; false: nothing is known. `ret_subject` has room for SUBJECT_BYTES_MAX and a NUL. */
bool past_thing(struct past *past, struct slice id, char *ret_subject, struct report_traits *ret_traits);
void past_set_thing(struct past *past, struct slice id, struct slice subject, struct report_traits traits);

/* A summary of sightings counts only while the question has no single sightings. `summary` is its id; empty for a single one. */
void past_add_sighting(struct past *past, const char *question, struct slice summary);
bool past_has_single(struct past *past, const char *question);
/* Removes one summary of the question and returns its id; false: there is none. */
bool past_pop_summary(struct past *past, const char *question, char ret_id[OBSERVATION_BYTES_MAX + 1]);

/* An index of the group's list of questions, which only grows, by the names that each could be about. */
void past_index(struct past *past, struct slice name, uint64_t position);
/* The first position that is not indexed. */
uint64_t past_indexed(struct past *past);
/* Moves `*position` on to the next question of that name, itself included; false: there is none. */
bool past_seek(struct past *past, struct slice name, uint64_t *position);

/* Where a feed goes on; false: it has no bookmark. */
enum { PAST_BOOKMARK_BYTES = 512 };
bool past_bookmark(struct past *past, const char *feed, char ret_bookmark[PAST_BOOKMARK_BYTES]);
void past_set_bookmark(struct past *past, const char *feed, const char *bookmark);

#endif

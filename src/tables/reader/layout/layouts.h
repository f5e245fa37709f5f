/* Some tables can't be told apart, so no guess is right for all. A **layout** says all that reading a table of votes depends on: its format,
 * header, separator, scale and the role of each column. This holds the layouts of one run as JSON (credimus-tables(5), "Layouts"): those
 * that the user has pinned, and those by which each file was read.
 *
 * Invariant: pinning what was saved reads the same files to the same predictions. */
#ifndef READER_LAYOUTS_H
#define READER_LAYOUTS_H

#include "reader/evidence/upload.h"

enum {
    LAYOUTS_ROWS_SHOWN = 3,
    LAYOUTS_MAX = 4 * MEMBERS_MAX, /* each member may have files of known and new cases, and may have changed them */
};

struct layouts {
    json_t *pinned;      /* NULL: layouts are proposed (reader/guess) */
    json_t *files;       /* for each that was read: its "file", its "layouts", and the "votes" of its first rows */
    json_t *classes;     /* by which they were read */
    json_t *abstentions; /* how often each word has abstained */
    struct proposal_review *proposal;
    bool
        lists_labels; /* may be set: each file's layouts get its labels, and a file that is refused leaves a draft. Saving needs this */
    bool wants_scores; /* as the last file was read */
    /* Private: the rows of the last file that were noted, and the number of the latest. */
    uint64_t shown, shown_row;
};

struct layouts *layouts_open(void);
/* Also for NULL. */
void layouts_close(struct layouts *layouts);

/* Takes a file of layouts, and adds its rules to the guide, which borrows them. STATUS_BAD_FORMAT, STATUS_VERSION. */
enum status layouts_pin(struct layouts *layouts, struct slice text, struct guide *guide,
                        struct blame *ret_blame) MUST_USE;
/* A part of that file; NULL if there are no layouts, or none are pinned. */
static inline json_t *layouts_pinned(const struct layouts *layouts, const char *key) {
    return layouts != NULL ? json_object_get(layouts->pinned, key) : NULL;
}
static inline bool layouts_are_pinned(const struct layouts *layouts) {
    return layouts != NULL && layouts->pinned != NULL;
}
static inline bool layouts_list_labels(const struct layouts *layouts) {
    return layouts != NULL && layouts->lists_labels;
}
/* The file of layouts for all that was read, as a new reference. With a refusal, it is a draft. */
json_t *layouts_save(const struct layouts *layouts, const struct guide *guide, const char *refusal);
/* The same for a report, which has version 1 and no labels. A pinned file that lists them is given as it is. */
json_t *layouts_report(const struct layouts *layouts, const struct guide *guide);
/* Whether a file of this name has got a layout, for votes or for answers. */
bool layouts_have_file(const struct layouts *layouts, const char *name, bool is_answers);
/* Before the same files are read again. */
void layouts_forget(struct layouts *layouts);
/* The sheets that the pinned layouts would read in this workbook, as a new array. Layouts that name the file go before all others. */
json_t *layouts_find_sheets(const struct layouts *layouts, const char *name, bool is_answers);

/* The rest is private to this room, and does nothing for a reading without layouts. */

struct evidence_row;
struct label_list;

void layouts_begin_file(const struct upload_reading *reading);
void layouts_end_file(const struct upload_reading *reading, struct label_list *labels, bool is_refused);
void layouts_note_layout(const struct evidence_row *row, const struct upload_reading *reading);
void layouts_note_vote(const struct evidence_row *row, const struct upload_reading *reading,
                       const struct prediction *prediction);
void layouts_note_abstention(const struct upload_reading *reading, struct slice word);
/* The role of a column in the files of votes that were read so far; empty if none has it. */
struct slice layouts_role_in_votes(const struct layouts *layouts, struct slice column);
/* Whether an array has this text, in any case of letters. */
bool layouts_lists(const json_t *texts, struct slice text);
/* Any bytes as a text, with '?' for what JSON can't hold. */
json_t *layouts_text(struct slice text);

#endif

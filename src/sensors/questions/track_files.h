/* A topic of the kind "question" is fed by two kinds of file (credimus-tables(5), "Files for a topic of questions"). `import`, `answer` and
 * `backtest` all read them here, with the readers of predictions. Run this in the confined child. */
#ifndef IMPORT_TRACK_FILES_H
#define IMPORT_TRACK_FILES_H

#include "import/input.h"
#include "import/weigh/account.h"
#include "wire/questions/track_record.h"

/* As a row's truth, besides the index of a hypothesis, TRUTH_UNKNOWN and TRUTH_OUTAGE: a word that is none of those. */
enum { TRACK_ROW_STRANGER = -100 };

/* What it points to lasts as long as the call that it is passed to. */
struct track_row {
    uint64_t line;
    struct slice subject; /* valid as a question's */
    /* Of a report: one for each hypothesis, in their order. The largest is 0, and none is below -ITEM_LIMIT_QUANTA. */
    const int64_t *quanta;
    /* Of an answer. */
    int32_t truth;
    struct slice written;
    struct upload *upload; /* of a report: that of the reading */
    /* Only with `is_joined`. */
    struct slice sensor; /* empty if the file names none */
    bool is_numbered;    /* the file names no subjects, so this one is "row N" */
};

struct track_file {
    const json_t *hypotheses; /* an array of names */
    /* Gets each row in the file's order. A failure, with a sentence by blame_line, refuses the file. */
    enum status (*take)(void *context, const struct track_row *row, struct blame *ret_blame);
    void *context;
    /* The rest may stay zero. */
    bool is_joined;                          /* to other files: it may hold several sensors, and may lack subjects */
    const struct short_receiver *short_path; /* gets the plain rows instead, with this struct as its context */
    struct account_groups *accounts;         /* of files that share their notes */
    uint64_t rules_met;                      /* is set: the guide's columns that the file has */
};

/* Whether a topic, as the API has it, is of the kind "question", with hypotheses that these readers can take. */
bool track_file_fits(const json_t *topic);
/* Lets a reading that has such a topic give its rows to the file as reports, for a caller that reads by itself. */
void track_file_attach(struct track_file *file, struct upload_reading *reading);

/* Both change the input's text, and say in notes how they read it. The caller frees the input. */

/* A row without any number is silence, and is passed over. A repeated row comes once, and a different one on its subject refuses the file. */
enum status track_file_read_reports(struct importer *importer, struct input *input, struct track_file *file) MUST_USE;
/* For an input from input_load_answers. An empty answer is none yet, and is passed over. Repeated, contradicting and strange answers all
 * come, so that the caller can name them and go on. */
enum status track_file_read_answers(struct importer *importer, struct input *input, struct track_file *file) MUST_USE;

#endif

/* Groups a file's reports by subject and finds each subject's question (credimus-import(1), "Which question"). */
#ifndef IMPORT_DOSSIERS_H
#define IMPORT_DOSSIERS_H

#include "feeds/submit/destination.h"
#include "import/store/past.h"

/* Reports about one subject: a run of the ordered list. Those with a stricter marking than the topic's have a
 * dossier of their own, after the other. */
struct dossier {
    struct slice subject;
    uint32_t from;
    uint32_t to;
    char question[QUESTION_TEXT_BYTES];   /* empty: none so far */
    char subject_id[QUESTION_TEXT_BYTES]; /* in the topic, whether or not the reports go there */
    char foreign[QUESTION_TEXT_BYTES];    /* another member's question on it, with terms of its own */
    char other[QUESTION_TEXT_BYTES];      /* a question on it with other hypotheses */
    bool is_reversed;                     /* the question has the model's two hypotheses the other way round */
    bool is_closed;                       /* its question no longer takes evidence */
    enum marking marking;                 /* the strictest of its reports */
    bool is_in_topic;
    bool is_unheard_of;   /* the topic has no such subject yet */
    bool is_first;        /* a list's entry of which imports.db has nothing; see past_note_firsts */
    bool has_other_terms; /* than --ask would give it; this member asked it */
    bool is_held;
    bool is_skipped;
    bool is_new;        /* to be asked by this import */
    bool replaces;      /* a new report replaces the earlier one */
    int64_t lifetime_s; /* of evidence; 0: it does not age */
};

struct dossiers {
    const struct destination *destination;
    struct reports *reports; /* in order */
    struct past *past;
    int64_t now_s;
    struct dossier *list;
    uint32_t count;
    bool is_past_blank; /* before this import */
};

/* Whether its marking keeps it out of the topic. */
static inline bool dossier_is_apart(const struct dossiers *dossiers, const struct dossier *dossier) {
    return dossier->subject_id[0] != '\0' && dossier->marking > dossiers->destination->marking;
}

/* Fills the list, which the caller frees. */
void dossiers_split(struct dossiers *dossiers);
/* Each of these finds questions for the dossiers that have none. */
/* Uses one given question for all dossiers; its hypotheses must match the model's. */
enum status dossiers_use_question(struct dossiers *dossiers, const char *question);
/* Those that the model names, by the subject in any spelling, or by the file's own id for it. */
enum status dossiers_use_model(struct dossiers *dossiers);
/* Drops the dossiers that the group holds as they are, unless their question was closed, and counts their reports. */
void dossiers_drop_held(struct dossiers *dossiers, uint64_t *known);
/* Uses the subjects of the destination's topic; without --ask, only those that exist. */
enum status dossiers_use_topic(struct dossiers *dossiers);
/* Uses open questions whose titles name the subject, if they have the import's terms or this member asked them. The
 * oldest wins, so that all members choose the same one. */
enum status dossiers_use_titles(struct dossiers *dossiers);

/* Records how evidence is treated on the question just asked for the dossier. */
void dossiers_settle(const struct dossiers *dossiers, struct dossier *dossier);

#endif

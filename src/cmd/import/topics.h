/* Groups a file's reports by subject and finds each subject's question (docs/exchange.md, "Which question"). */
#ifndef CMD_TOPICS_H
#define CMD_TOPICS_H

#include "cmd/client/client.h"
#include "cmd/import/past.h"
#include "exchange/model.h"

/* Reports about one subject: a run of the ordered list. */
struct topic {
    struct slice subject;
    uint32_t from;
    uint32_t to;
    char question[QUESTION_TEXT_BYTES]; /* empty: none so far */
    char other[QUESTION_TEXT_BYTES];    /* a question on it with other hypotheses */
    bool is_reversed;                   /* the question has the model's two hypotheses the other way round */
    bool is_closed;                     /* its question no longer takes evidence */
    bool is_known;                      /* all its reports were submitted before */
    bool is_skipped;
    bool is_new;        /* to be asked by this import */
    bool replaces;      /* a new report replaces the earlier one */
    int64_t lifetime_s; /* of evidence; 0: it does not age */
};

struct topics {
    const struct invocation *invocation;
    struct client *client;
    const struct model *model;
    const struct reports *reports; /* in order */
    struct past *past;
    bool knows_subjects; /* the group has questions about subjects, which stay open (rules 3) */
    struct topic *list;
    uint32_t count;
};

/* Settings for the questions that an import creates. */
struct topics_wish {
    const char *mode;
    const char *rho;     /* of a pool */
    uint64_t lifetime_s; /* how long evidence counts, if the rules allow it; 0: forever */
};

/* Fills the list, which the caller frees. */
void topics_split(struct topics *topics);
/* Each of these finds questions for the topics that have none. Returns COMMAND_DONE, or prints the error and returns
 * the exit status. */
/* Uses one given question for all topics; its hypotheses must match the model's. */
int topics_use_question(struct topics *topics, const char *question);
/* Those that the model names, by the subject in any spelling, or by the file's own id for it. */
int topics_use_model(struct topics *topics);
/* Uses open questions whose titles name the subject. The oldest wins, so that all members choose the same one. */
int topics_use_titles(struct topics *topics);

/* The request that asks a question about the topic. A new reference. */
json_t *topics_question(const struct topics *topics, const struct topic *topic, const struct topics_wish *wish);
/* Records how evidence is treated on the question just asked for the topic. */
void topics_settle(const struct topics *topics, struct topic *topic, const struct topics_wish *wish);

#endif

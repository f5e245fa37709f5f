/* Topics: the reports of a file by subject, and the question that each subject belongs to (docs/exchange.md, "Which question"). */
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
    char other[QUESTION_TEXT_BYTES];    /* one about it with other hypotheses */
    bool is_reversed;                   /* the question has the model's two hypotheses the other way round */
    bool is_closed;                     /* there was one, but it takes no evidence any more */
    bool is_known;                      /* all that is said of it was told before */
    bool is_skipped;
    bool is_new;        /* to be asked by this import */
    bool replaces;      /* what is told again replaces what was told */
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

/* How the questions are that an import asks. */
struct topics_wish {
    const char *mode;
    const char *rho;     /* of a pool */
    uint64_t lifetime_s; /* how long evidence counts, where the group knows such questions; 0: forever */
};

/* Fills the list, the caller's to free. */
void topics_split(struct topics *topics);
/* Each finds questions for topics that have none; COMMAND_DONE, or what to return after it was said. */
/* One question for all, named by people: its hypotheses must be those of the model. */
int topics_use_question(struct topics *topics, const char *question);
/* Those that the model names, by the subject in any spelling, or by the file's own id for it. */
int topics_use_model(struct topics *topics);
/* Open questions of the group whose titles name the subject; the one that was asked first, so that all members come to the same. */
int topics_use_titles(struct topics *topics);

/* A question about it, as the API takes it; to be decref'ed. */
json_t *topics_question(const struct topics *topics, const struct topic *topic, const struct topics_wish *wish);
/* Notes for a topic that has been asked about so what holds for evidence about it. */
void topics_settle(const struct topics *topics, struct topic *topic, const struct topics_wish *wish);

#endif

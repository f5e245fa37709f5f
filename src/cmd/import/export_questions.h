/* `credimus export` of one topic of questions: each sealed question with its verdict, its answer and who gave that. It joins the topic's
 * tables and its list of answers, which cost a small part of what reading each belief does. */
#ifndef CMD_EXPORT_QUESTIONS_H
#define CMD_EXPORT_QUESTIONS_H

#include <stdio.h>

#include "cli/client/client.h"

struct export_questions {
    const struct invocation *invocation;
    struct client *client;
    const char *topic, *marking;
    bool is_json; /* the elements of an array; otherwise the rows of EXPORT_CSV_HEADER */
    /* Gets what is written, a table at a time. Returns the exit status. */
    int (*put)(void *context, struct slice text);
    void *context;
    /* Are set. */
    size_t count;
    bool is_incomplete; /* the member's log lacks the first questions or answers */
};

#define EXPORT_CSV_HEADER                                                                                            \
    "question,title,mode,status,outcome,finality,height,hypothesis,posterior,log_odds_quanta,flip_margin,contributors,items,certificate_sha256,subject,marking"
#define EXPORT_CSV_ANSWERS ",reason,sealed_at,answer,answered_by"

/* Returns the exit status. */
int export_questions_write(struct export_questions *export);

#endif

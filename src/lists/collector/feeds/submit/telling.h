/* Submits a file's reports as evidence. Known reports are skipped, changed ones replace their predecessors, and the
 * member checks everything before anything is kept. */
#ifndef IMPORT_TELLING_H
#define IMPORT_TELLING_H

#include "base/limits.h"
#include "feeds/submit/dossiers.h"
#include "import/submit/deliver.h"
#include "import/weigh/tally.h"

/* One piece of evidence to submit. */
struct telling_item {
    uint32_t dossier;
    uint32_t report;
    uint32_t revision; /* of its name */
    bool is_dropped;   /* what it would replace can't be changed any more */
};

/* One that is to be taken back. */
struct telling_taken {
    char question[QUESTION_TEXT_BYTES];
    char observation[OBSERVATION_BYTES_MAX + 1];
    uint32_t item; /* that replaces it; UINT32_MAX: none */
};

/* What the model and the hash make of a report. */
struct telling_weight {
    struct report report;
    uint64_t voice;
    enum status status; /* of model_weigh, which gives the rest */
    int64_t quanta[HYPOTHESES_MAX];
    uint32_t count;
};

struct telling {
    const char *file;
    const char *format; /* "stix", "misp": for the content */
    struct dossiers *dossiers;
    struct reports *reports;
    const struct model *model;
    struct past *past;
    bool is_free; /* questions are chosen by subject, so a report moves when its subject changes */
    int64_t now_s;
    struct delivery delivery;
    struct telling_item *list;
    uint32_t count;
    uint32_t capacity;
    struct telling_taken *taken;
    uint32_t taken_count;
    uint32_t taken_capacity;
    uint32_t taken_at_once; /* in one request */
    bool has_new_covers;    /* among the items */
    bool is_page;           /* a feed page, which one report must not hold up */
    struct tally tally;
    struct telling_weight *last; /* zeroed by the caller; a list's entries all weigh the same */
    struct past_first *firsts;   /* planned, and not yet noted */
    size_t firsts_count;
};

void telling_free(struct telling *telling);

/* Whether the model can weigh all reports. */
enum status telling_check(const struct telling *telling);
/* Whether any report is evidence; withdrawing an unknown report is no reason to ask a question. */
bool telling_says_something(const struct telling *telling, const struct dossier *dossier);

/* Plans to retract the reports whose ids are the keys of `ids`, wherever they stand. */
void telling_plan_leaving(struct telling *telling, json_t *ids);
/* Plans the submissions and retractions, for either the existing questions or the new ones. */
void telling_plan(struct telling *telling, bool is_new);
/* Sends the plan to the member as a dry run. */
enum status telling_try(struct telling *telling);
/* Only its retractions; those that are no longer possible are dropped. */
enum status telling_try_retractions(struct telling *telling);
/* Asks the new questions, all or none. */
enum status telling_ask(struct telling *telling, uint32_t asks);
enum status telling_send(struct telling *telling);

/* As JSON Lines, on standard output. */
void telling_print(const struct telling *telling);
void telling_print_asked(const struct telling *telling);
/* Adds the plan to the tally, and returns how many questions it is about. */
uint32_t telling_sum_up(struct telling *telling);

#endif

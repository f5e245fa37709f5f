/* What the four checks of a proposal share (reader/guess/proposal.h). Private to them. */
#ifndef READER_PROPOSAL_WORK_H
#define READER_PROPOSAL_WORK_H

#include "base/check.h"
#include "reader/guess/proposal.h"
#include "reader/guess/survey.h"
#include "reader/guess/word_count.h"
#include "reader/layout/layouts.h"

enum {
    PROPOSAL_ORDERS_MAX = 2 * CSV_FIELDS_MAX,
    /* A word is a slip if it comes less often than so many times, or than once in so many labels. */
    PROPOSAL_SLIP_TIMES = 3,
    PROPOSAL_SLIP_ONE_IN = 200,
    PROPOSAL_FREQUENT_ONE_IN = 20,
};

struct proposal_file {
    char *name;
    uint64_t line;
    bool is_answers, has_scores, has_rejected_work;
    bool has_own_name; /* some label is spelled just as its class */
    uint64_t naming,
        coded; /* labels that are a class's name or a word like it, and those that are only 0 and 1 or the like */
    struct names merged;     /* two words of one class that most of its judges tell apart */
    struct names words;      /* all that are no slips */
    struct names name_given; /* the first of the naming labels */
    uint32_t votes[HYPOTHESES_MAX];
};

struct proposal_review {
    bool doubts_classes, has_usual_pair, keeps_digits, answers_name_classes;
    bool waives_doubts;
    json_t *warnings, *doubts, *heads;
    struct proposal_file *files, file; /* the earlier ones, and the one that is being read */
    size_t count;
    uint64_t votes;
    struct dictionary words, answers; /* of that one: how often each judge, before a NUL, has said each */
    uint32_t orders_count;
    struct proposal_order *orders[PROPOSAL_ORDERS_MAX];
    bool is_placed;
    struct proposal_order *placed[CSV_FIELDS_MAX]; /* by column */
};

/* proposal.c. */
struct names proposal_shown(struct slice name);
/* As --hypotheses takes them. */
struct names proposal_list(const json_t *classes);
/* A cell as the user's rules map it. */
struct slice proposal_word(const struct evidence_row *row, const struct guide *guide, uint32_t i);
/* Takes the reference. */
void proposal_warn(struct proposal_review *proposal, json_t *sentence);
void proposal_doubt(struct proposal_review *proposal, json_t *sentence);
/* `say` is one of those two. The remark ends where the option that gives column `i` that role can follow. */
void proposal_remark_on_column(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i,
                               void (*say)(struct proposal_review *proposal, json_t *sentence), const char *remark,
                               enum column_role role);

/* proposal_truth.c. LAYOUT_NONE if no one column has the truth. */
uint32_t proposal_truth_column(const struct evidence_row *row, const struct upload_reading *reading);
/* In a file of answers the votes are not read, so a column like "prediction_id" may have that role in vain. */
bool proposal_has_votes(const struct evidence_row *row, uint32_t i);
/* Before the rows: finds the columns that may be rivals of the chosen one. */
enum status proposal_check_truth(struct evidence_row *row, const struct upload_reading *reading,
                                 struct blame *ret_blame) MUST_USE;

/* What speaks for a column beside the truth, before any row is compared. */
struct rival_signs {
    bool has_classes; /* spelled in words, or as the truth's are */
    bool is_worded;
    bool is_headed;    /* like a truth or a correction */
    bool is_predicted; /* headed like a prediction, or one of several judges */
    bool may_grade;    /* headed like a grade, with values like yes and no */
    bool says_correct; /* and that heading leaves no doubt */
    bool is_doubt;     /* worth a warning, whatever the rows show */
};

/* proposal_rivals.c. `signs` has one for each column, and those of the truth are about its own heading. */
void proposal_watch_rivals(struct evidence_row *row, uint32_t truth, const struct rival_signs *signs);
/* Returns STATUS_CONFLICT. */
enum status proposal_refuse_truth(struct row_memory *memory, struct column truth, uint64_t line, const char *why,
                                  const char *other, struct blame *ret_blame);

/* proposal_places.c: before a file's rows, for each of them, and after the last. */
void proposal_watch_places(struct proposal_review *proposal, const struct evidence_row *row,
                           const struct upload_reading *reading);
void proposal_hear_places(struct proposal_review *proposal, const struct evidence_row *row);
enum status proposal_check_places(struct proposal_review *proposal, const struct upload_reading *reading,
                                  struct blame *ret_blame) MUST_USE;
enum status proposal_check_task(const struct evidence_row *row, const struct upload_reading *reading,
                                struct blame *ret_blame) MUST_USE;
void proposal_free_order(struct proposal_order *order);

/* proposal_words.c. */
bool proposal_wants_words(const struct proposal_review *proposal, const struct evidence_row *row);
void proposal_hear_words(const struct evidence_row *row, const struct upload_reading *reading);
/* Empties `words` into what `file` says of them. */
void proposal_sum_up_words(struct dictionary *words, const json_t *classes, struct proposal_file *file);
enum status proposal_check_counts(const struct evidence_row *row, struct blame *ret_blame) MUST_USE;
/* These two come after all files. `members` counts those that are no answers. */
enum status proposal_check_words(struct layouts *layouts, size_t members, const char **ret_file,
                                 struct blame *ret_blame) MUST_USE;

/* proposal_names.c. */
enum status proposal_check_names(struct layouts *layouts, size_t members, const char **ret_file,
                                 struct blame *ret_blame) MUST_USE;

#endif

/* What the parts of `credimus spot-check` share. Its reports are built as JSON, and printed for people from that. */
#ifndef CMD_SPOT_JOB_H
#define CMD_SPOT_JOB_H

#include <time.h>

#include "arrays/figures.h"
#include "cmd/import/engine.h"
#include "cmd/options.h"
#include "cmd/spot/parent/spot_parent.h"
#include "import/jury/certified.h"
#include "import/jury/sample_sheet.h"

enum {
    SPOT_OUTPUT,
    SPOT_DRAW,
    SPOT_SEED,
    SPOT_WITNESSES,
    SPOT_SAMPLE,
    SPOT_ANSWERS,
    SPOT_TO_REVIEW,
    SPOT_REVIEWED,
    SPOT_REPORT,
    SPOT_WEB,
    SPOT_PORT,
    SPOT_INSIST,
    SPOT_ABANDON,
    SPOT_ONE_IN,
    /* The second step repeats all from here on. */
    SPOT_CONFIDENCE,
    SPOT_BY_CLASS,
    SPOT_SHOW,
    SPOT_NAME,
    SPOT_TOPIC,
    SPOT_HYPOTHESES,
    SPOT_GENESIS,
    SPOT_LAYOUT,
    SPOT_SAVE_LAYOUT
};

enum { SPOT_NAME_BYTES = 256 };

/* An array of strings, also in the form that the library takes. */
struct spot_texts {
    json_t *json;
    const char **texts;
};

/* All zeros, unless a group has drawn the sample. */
struct spot_group {
    uint64_t number; /* of its check */
    json_t *json;
    struct certified_check *certified; /* NULL until it is final */
    struct spot_texts remarks;
    /* Until then, the drawn cases are the only rows. */
    uint64_t numbers[CHECK_SAMPLE_MAX];
    uint32_t rows[CHECK_SAMPLE_MAX];
};

struct spot_job {
    struct engine_run run; /* first, since it is the importer's context */
    void (*print_note)(void *context, char *sentence);
    struct spot_texts notes; /* on how the files were read */
    bool keeps_notes;
    struct spot_paths paths;
    bool is_resumed; /* the sample is the page's own */
    struct credimus_spot_terms terms;
    struct input sample;
    struct sample_sheet sheet; /* a new draw has only its stamp and terms */

    struct predictions predictions;
    struct minutes minutes;      /* empty unless the files are certificates */
    struct credimus_votes votes; /* borrows the next four */
    struct credimus_guesses members[MEMBERS_MAX];
    const char *classes[HYPOTHESES_MAX];
    char *subjects;
    uint64_t *offsets;
    const struct crowd_votes *crowd; /* NULL, or it stands for `members` */
    const uint64_t *numbers;         /* of a group's cases, by row; otherwise NULL */
    struct spot_texts names;         /* of the members */
    struct exhibits exhibits;
    struct spot_group group;

    struct credimus_spot_outlook outlook;
    char stamp[CREDIMUS_STAMP_SIZE];
    struct credimus_draw *draw;
    struct checked checked;
    size_t passed_over; /* answers that count nowhere */

    /* NULL until the table is decided. */
    const struct spot_check *check;
    uint8_t *fates;
    int8_t *reviews; /* as in the library's table */
    struct credimus_ballots verdicts;
    struct credimus_spot_report report;

    struct credimus_spot_table table;
    struct figures figures;
    char name[SPOT_NAME_BYTES], date[sizeof "2027-01-31 23:59 UTC"]; /* the report's caption */
    struct figures_share *accuracies;
    json_t *warnings;
    char why[SPOT_WHY_BYTES]; /* a file was not written, or the page's call was refused */
};

static inline bool spot_has_proof(const struct spot_job *job, uint32_t member) {
    return job->minutes.guilty != NULL &&
           json_object_get(job->minutes.guilty, json_string_value(job->predictions.names[member])) != NULL;
}

static inline bool spot_has_page(const struct spot_job *job) { return option_given(job->run.invocation, SPOT_WEB); }

static inline bool spot_is_case(const struct spot_job *job, size_t row) {
    return job->numbers != NULL || job->draw->ballots[row] >= job->draw->stamp.witnesses;
}

static inline bool spot_is_undecided(const struct spot_job *job, size_t row) {
    return job->fates[row] == CREDIMUS_SPOT_UNSURE || job->fates[row] == CREDIMUS_SPOT_UNBACKED;
}

static inline struct sample_cases spot_cases(const struct spot_job *job, const uint32_t *rows, uint32_t count) {
    return (struct sample_cases){&job->votes, job->numbers, job->stamp, rows, count, job->sheet.terms};
}

/* A class, CREDIMUS_NO_ANSWER or CREDIMUS_SPOT_NO_CLASS. */
static inline int8_t spot_label(const struct spot_job *job, size_t row) {
    return (job->reviews[row] != CREDIMUS_NO_ANSWER ? job->reviews : job->verdicts.answers)[row];
}

/* spot_check.c */
/* Takes the reference. */
void spot_texts_add(struct spot_texts *texts, json_t *string);

/* spot_options.c */
enum { SPOT_INPUTS = 6, SPOT_REVIEWED_MAX = 32 }; /* the sandbox has room for so many files, beside all members' */
extern const uint32_t spot_inputs[SPOT_INPUTS];   /* the options that name a file to read */
const char *spot_option_of(int file);
/* Either may be NULL, or not exist yet. */
bool spot_is_same_file(const char *a, const char *b);
/* When a file was changed last; zeros if it is none. */
struct timespec spot_time_of(const char *path);
static inline bool spot_is_later(struct timespec a, struct timespec b) {
    return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}
/* The files of --reviewed, from 0; NULL after the last. */
const char *spot_reviewed_file(const struct invocation *invocation, uint32_t index);
int spot_check_options(const struct invocation *invocation, const struct spot_paths *paths);
extern const struct option_spec spot_options[];
bool spot_only_draws(const struct invocation *invocation);
/* Why the options don't fit a spot check of that kind, or NULL. */
const char *spot_find_misfit(const struct invocation *invocation, bool is_of_group);
int spot_read_options(const struct invocation *invocation, struct spot_job *job);

/* spot_earlier.c */
/* Runs `draw`, which loads the votes and sets the stamp. If a stored sample does not fit them, it tries the earlier releases' readings. */
enum status spot_draw_as_drawn(struct spot_job *job, enum status (*draw)(struct spot_job *job)) MUST_USE;

/* spot_votes.c */
enum status spot_load_votes(struct spot_job *job) MUST_USE;

/* spot_steps.c */
/* Ascending, for the caller to free. */
uint32_t *spot_list_rows(const struct spot_job *job, bool (*is_wanted)(const struct spot_job *job, size_t row),
                         uint32_t *ret_count);
void spot_show_progress(struct spot_job *job, size_t done, size_t total);
enum status spot_advise_size(struct spot_job *job, size_t cases, uint32_t *ret_size) MUST_USE;
void spot_make_table(struct spot_job *job);
enum status spot_decide_table(struct spot_job *job) MUST_USE;
/* All steps that the command line asks for, up to the page. */
enum status spot_compute(struct spot_job *job) MUST_USE;

/* spot_answers.c */
enum status spot_load_sample(struct spot_job *job) MUST_USE;
/* For a sheet that the page has written, and will write again. */
enum status spot_adopt_sheet(struct spot_job *job, struct sample_sheet *sheet, const char *name) MUST_USE;
void spot_begin_answers(struct spot_job *job, const struct sample_cases *cases, struct checked *ret_checked);
enum status spot_take_file(struct spot_job *job, const struct sample_cases *cases, struct input *input,
                           struct checked *checked) MUST_USE;
enum status spot_load_answers(struct spot_job *job) MUST_USE;
enum status spot_check_answers(struct spot_job *job) MUST_USE;

/* spot_member.c */
int spot_member_connect(struct spot_job *job);
/* Opens or finds the group's check, and takes its sample, or its certificate if it has answers. */
enum status spot_member_draw(struct spot_job *job) MUST_USE;
/* Sends the answers, and takes the certificate. */
enum status spot_member_answer(struct spot_job *job) MUST_USE;

/* The whole of --abandon. */
enum status spot_member_abandon(struct spot_job *job) MUST_USE;

/* spot_group.c */
enum status spot_group_take_terms(struct spot_job *job, const json_t *jury, const json_t *terms) MUST_USE;
enum status spot_group_take_sample(struct spot_job *job, json_t *check) MUST_USE;
enum status spot_group_take_certificate(struct spot_job *job, const struct input *input) MUST_USE;
/* It may be tried again. */
enum status spot_group_decide(struct spot_job *job) MUST_USE;

/* spot_reviews.c */
/* Those of --reviewed, after the page's own if `page_sheet` is not NULL. Refuses sheets that contradict each other. */
enum status spot_load_reviews(struct spot_job *job, const char *page_sheet) MUST_USE;

/* spot_typed.c */
bool spot_is_table(struct slice text);
/* Puts what a person has answered in such a table among the answers to all cases, and counts it. It modifies the text. */
enum status spot_read_typed(struct spot_job *job, struct input *input, int8_t *answers, size_t *ret_count) MUST_USE;
/* Before a file is replaced. The page takes over the labels that were typed into it, and counts them; otherwise they are refused. */
enum status spot_spare_labels(struct spot_job *job, const char *path, const char *option, size_t *ret_taken) MUST_USE;

/* spot_lookup.c */
/* The rows of the decided table whose id, label or exhibits have all these words. Returns how many it has written; an exact id is first. */
uint32_t spot_look_up(const struct spot_job *job, const char *words, uint32_t most, uint32_t *ret_rows);

/* spot_pictures.c */
/* Warns of the images of these rows that the page can't show. Returns that sentence, or NULL. */
json_t *spot_find_missing_images(struct spot_job *job, const uint32_t *rows, uint32_t count);

/* spot_desk.c */
/* COMMAND_DONE if the table is decided when the page ends. */
int spot_serve_page(struct spot_job *job);

/* spot_results.c */
enum status spot_spare_answers(struct spot_job *job) MUST_USE;
enum status spot_spare_file(struct spot_job *job, const char *path, const char *option) MUST_USE;
/* What the user calls the batch. */
const char *spot_name_batch(struct spot_job *job);
void spot_count_figures(struct spot_job *job);
/* The counted figures as text, for the caller to free. */
char *spot_render(struct spot_job *job, void (*put)(struct prose *prose, const struct figures *figures));
int spot_write(struct spot_job *job, enum spot_file file);
/* The table and the report, as they are now. */
int spot_write_results(struct spot_job *job);
int spot_conclude(struct spot_job *job);

/* spot_jury.c */
json_t *spot_judge_jury(const struct spot_job *job);
void spot_view_jury(FILE *out, const json_t *jury);

/* spot_report.c */
/* What the page saves if no class fits. A group takes this and "?", but no other word, since it takes the answers only once. */
#define SPOT_NO_CLASS "(no class)"
static inline const char *spot_word(const struct spot_job *job, int8_t answer) {
    return answer >= 0 ? job->votes.classes[answer] : answer == CREDIMUS_SPOT_NO_CLASS ? SPOT_NO_CLASS : "";
}
/* Warns of the cases that have no class, and returns how many there are. */
uint32_t spot_warn_of_answers(struct spot_job *job);
json_t *spot_report_draw(struct spot_job *job);
json_t *spot_report_verdicts(struct spot_job *job);

/* spot_view.c */
void spot_view_outlook(FILE *out, const json_t *report);
void spot_view_draw(FILE *out, const json_t *report);
void spot_view_verdicts(FILE *out, const json_t *report);

#endif

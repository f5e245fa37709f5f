/* The command line of `credimus spot-check`: its options, which of them go together, and the files that they name. */
#ifndef CMD_SPOT_OPTIONS_H
#define CMD_SPOT_OPTIONS_H

#include <limits.h>
#include <time.h>

#include "cli/options.h"
#include "credimus/spot_check.h"
#include "tables_cli/guide_options.h"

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
    SPOT_PREFER,
    SPOT_INSIST,
    SPOT_ABANDON,
    SPOT_OTHER_TERMS,
    SPOT_KEEP_DOUBTED,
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

enum spot_file {
    SPOT_FILE_OUTPUT,
    SPOT_FILE_TO_REVIEW,
    SPOT_FILE_REPORT,
    /* The page's own, which are named after the output. The review sheet exists exactly if the sample is closed. */
    SPOT_FILE_SAMPLE,
    SPOT_FILE_REVIEW,
    SPOT_FILE_WRITTEN, /* table/spot_written.c */
    SPOT_FILE_LOCK,
    SPOT_FILES,
};

/* It points into itself. */
struct spot_paths {
    const char *of[SPOT_FILES]; /* NULL: it is not written */
    char own[SPOT_FILES - SPOT_FILE_SAMPLE][PATH_MAX + sizeof ".written.json"];
};
void spot_paths_find(const struct invocation *invocation, struct spot_paths *ret_paths);

enum { SPOT_INPUTS = 6, SPOT_REVIEWED_MAX = 32 }; /* the sandbox has room for so many files, beside all members' */
extern const uint32_t spot_inputs[SPOT_INPUTS];   /* the options that name a file to read */
const char *spot_option_of(int file);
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
/* Sets only the size, the witnesses and the seed of the stamp. */
int spot_read_options(const struct invocation *invocation, struct guide *guide, struct credimus_stamp *ret_stamp,
                      struct credimus_spot_terms *ret_terms);

#endif

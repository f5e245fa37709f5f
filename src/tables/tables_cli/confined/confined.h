/* Members follow the same public feeds, so one memory error in a reader must not yield their keys. A command that
 * downloads or parses foreign files therefore does that in a child (confine/child.h) inside a sandbox
 * (confine/sandbox.h), which asks its parent for all else. The parent believes nothing that the child says. */
#ifndef CMD_CONFINED_H
#define CMD_CONFINED_H

#include "cli/command.h"
#include "confine/channel.h"
#include "confine/sandbox.h"
#include "wire/terms.h"

#define CONFINED_PATIENCE_VARIABLE "CREDIMUS_HANG_SECONDS"

/* What a child sends. Answers are CONFINED_ANSWER, after any number of CONFINED_PROGRESS. */
enum confined_kind {
    CONFINED_ENTERED, /* first and once: a byte for what its sandbox lacks */
    CONFINED_ALIVE,
    CONFINED_CATCH,  /* it will stop by itself when it is interrupted */
    CONFINED_OUTPUT, /* the whole of the output file */
    CONFINED_RESULT, /* once: for the parent's command, without an answer */
    /* tables_cli/confined/broker.h */
    CONFINED_MEMBER,
    CONFINED_PROBE,
    CONFINED_CALL,
    CONFINED_PAST_PATH,
    CONFINED_PAST_OPEN,
    CONFINED_PAST_REMOVE,
    CONFINED_SIGHTINGS,  /* lists_cli/report/listener.h */
    CONFINED_SPOT_CHECK, /* labels_cli/spot/parent/spot_parent.h */
    /* From the parent. */
    CONFINED_ANSWER,
    CONFINED_PROGRESS,
    /* From the child again. */
    CONFINED_LAYOUTS,  /* the whole of the file of layouts */
    CONFINED_MARKING,  /* output_mark's arguments, a byte each */
    CONFINED_READINGS, /* sensors_cli/station_feed.h */
};

/* Parent and child fill it alike, from the command line. */
struct confined_job {
    const struct invocation *invocation;
    char *const *line; /* the child's arguments */
    struct sandbox sandbox;
    const char *urls[SANDBOX_PATHS_MAX];
    size_t urls_count;
    bool reads_stream;
    bool is_offline;     /* the parent's: this child gets no network, whatever its URLs */
    bool needs_ports;    /* it is worth a warning if the sandbox's ports can't be closed */
    bool is_mute;        /* it has no standard output */
    const char *output;  /* the file that the parent writes for it, or NULL */
    const char *layouts; /* the same for --save-layout */

    /* The parent's. `serve` takes the further kinds, and returns false for what a sound child never sends. */
    bool (*serve)(void *context, const struct channel *channel, const struct channel_frame *frame);
    void *context;
    void (*meanwhile)(void);     /* NULL, or what it does while the child starts */
    const char *outcome;         /* ends the error when the child fails */
    bool is_refused;             /* --sandbox can't be met, and the user was told */
    struct channel_frame result; /* without `data` if none came; the caller frees it */
};

/* A job that runs the same command line again. */
struct confined_job confined_job_of(const struct invocation *invocation);
/* Lets the child read a file, a URL or "-". NULL is ignored. */
void confined_add(struct confined_job *job, const char *place);
/* The same for what may be a directory of files. */
void confined_add_folder(struct confined_job *job, const char *place);
/* Lets it read --layout and write --save-layout, if the command has them. */
void confined_add_layouts(struct confined_job *job);

/* In the parent: starts the child, serves it and returns its exit status, or prints why it has none. In the child:
 * enters the sandbox and returns what `work` returns. */
int confined_run(struct confined_job *job, int (*work)(const struct invocation *invocation));
/* The same for a command that needs no member: its arguments, `more` and `folder` are read, and `output` is written. */
int confined_run_offline(const struct invocation *invocation, const char *const more[3], const char *folder,
                         const char *output, int (*work)(const struct invocation *invocation));
/* Warns once of what a child's sandbox lacks. False, after the error, if --sandbox forbids that. */
bool confined_accepts(const struct invocation *invocation, unsigned missing);
/* For `serve`. False if the child has gone. */
bool confined_answer(const struct channel *channel, struct slice head, struct slice body, int file);

/* The child's side. It exits if its parent has gone. */

/* For main: true if this first argument makes the process a child. */
bool confined_adopt(const char *argument);
bool confined_is_child(void);
bool confined_is_offline(void);
/* For a child that has a protocol of its own. */
int confined_socket(void);
void confined_tell(enum confined_kind kind, struct slice head, struct slice body);
/* The next frame from the parent. */
struct channel_frame confined_hear(void);
/* Tells, and returns the answer's first byte. */
uint8_t confined_ask(enum confined_kind kind, struct slice body);

/* These do the same as interrupt_catch, interrupt_seen, output_mark and output_write, in a child too. A child that waits for long
 * must keep asking whether it is interrupted, or it is taken to hang. */
void confined_catch_interrupts(void);
bool confined_is_interrupted(void);
void confined_mark(enum marking marking, bool is_block_list);
int confined_write(const struct invocation *invocation, const char *path, struct slice bytes);

#endif

/* The demo: a story told with eight members on this machine. demo.c has the options and cleanup, demo_group.c drives
 * the members, demo_screen.c runs commands and prints, and demo_story.c puts the chapters in order.
 *
 * Invariant: everything printed about the group comes from its members or from a real command. The story waits for
 * states rather than fixed times, and ends with an error if one is not reached. */
#ifndef CMD_DEMO_H
#define CMD_DEMO_H

#include <jansson.h>

#include "cli/client/client.h"
#include "cli/command.h"
#include "cmd/try/processes.h"
#include "home/config.h"
#include "text/text.h"

/* The slots of processes. The first ones are the members of the group. */
enum {
    DEMO_MEMBERS = 8,
    DEMO_COPY = DEMO_MEMBERS, /* the process with the copied key */
    DEMO_OWNER,               /* the group of one, which has ended before the copy needs their ports */
    DEMO_FOLLOWER,
    DEMO_RELAY,
    DEMO_STATIONS, /* one for each member, from here on */
    DEMO_PORTS = DEMO_COPY + 1,
    DEMO_SERVERS = DEMO_OWNER + 1
};
/* The first members lie. */
enum { DEMO_LIARS = 2, DEMO_ARGUMENTS_MAX = 10 };

#define DEMO_OFFICE "office"
#define DEMO_JURY   "digits"

/* What the chapters leave in the demo's directory. */
#define DEMO_OWNER_FOLDER    "alone"
#define DEMO_OWNER_MEMBER    "alone/m0"
#define DEMO_FOLLOWER_FOLDER "state"
#define DEMO_EARNED          "office.cert"
#define DEMO_DIGITS          "digits.cert"
#define DEMO_LIST            "list.cert"
#define DEMO_VERDICT         "verdict.cert"
#define DEMO_PROOF           "m0.proof"
#define DEMO_REPORT          "lie.cert"

/* A subject that only the liars report, and one that is listed. */
#define DEMO_FRAMED  "bank.example"
#define DEMO_SCANNER "203.0.113.9"

struct demo {
    const struct invocation *invocation;
    bool is_whole;   /* also the further chapters */
    bool is_web;     /* keep the members running afterwards */
    bool is_kept;    /* the directory stays */
    bool has_colour; /* standard output is a colour terminal */
    uint16_t base_port;
    int signal; /* the one that ended the story; 0: none */
    char directory[CONFIG_PATH_BYTES];
    struct genesis genesis;
    struct hash chain;
    struct processes processes;
    struct client *clients[DEMO_SERVERS]; /* NULL until they are needed */
    char question[QUESTION_TEXT_BYTES];   /* the one that the chapter is about */
    char first_question[QUESTION_TEXT_BYTES];
    uint32_t minutes;               /* how many the office has reported on */
    uint32_t coins;                 /* how many have been asked about */
    uint32_t teller;                /* the member that reports on it next */
    const struct demo_host *host;   /* during its chapter */
    const struct demo_entry *entry; /* the one that is waited for */
    uint32_t rounds;                /* how often m0 and its copy have spoken */
};

/* --- what a chapter does (demo_group.c). Each that returns an int: COMMAND_DONE, or what the command shall return after
 * the reason was said. --- */

/* Makes the group, and the copy of m0's key at other ports. */
int demo_create(struct demo *demo);
/* Gives the copy everything that m0 has signed so far. */
int demo_copy_ledger(struct demo *demo);
int demo_start(struct demo *demo, uint32_t place);
/* Starts all members, and waits until they are one group. */
int demo_start_group(struct demo *demo);
/* The directory of the process in that slot. */
void demo_directory(const struct demo *demo, uint32_t place, char ret_path[CONFIG_PATH_BYTES]);
/* Into the demo's directory. */
int demo_write_file(struct demo *demo, const char *name, struct slice bytes);
/* The same, and frees the text. */
int demo_write_text(struct demo *demo, const char *name, struct text *text);
/* A quorum proposes the topic with these options, which end with NULL. */
int demo_adopt(struct demo *demo, const char *topic, const char *const options[DEMO_ARGUMENTS_MAX]);
/* Flips bits in the base64 of a certificate's line, such as "\nitem ", `offset` bytes after `mark` begins. False if there is no such byte. */
bool demo_forge(struct reply *certificate, const char *line, const char *mark, size_t offset, uint8_t bits);
void demo_close_clients(struct demo *demo);

/* Calls a member's API; a body makes it a POST, and is consumed. Anything but a 2xx reply ends the story with an
 * error. Release the reply with reply_free. */
int demo_call(struct demo *demo, uint32_t member, const char *path, json_t *body, struct reply *ret_reply);
/* The same, but silent: returns any reply as a new reference, or NULL if there is none. */
json_t *demo_try(struct demo *demo, uint32_t member, const char *path, json_t *body);
/* demo_try for a member's status, and for the question of the chapter. `read` is as in the API. */
json_t *demo_status(struct demo *demo, uint32_t member);
json_t *demo_look_at_question(struct demo *demo, uint32_t member, const char *read);
/* What a member's list says about a subject, as a new reference; NULL if nothing. */
json_t *demo_look_up(struct demo *demo, uint32_t member, const char *subject);
bool demo_is_listed(const json_t *finding);

/* Waits for a condition while watching for exits and signals. `what` completes "waiting until". */
int demo_wait(struct demo *demo, const char *what, bool (*holds)(struct demo *demo));
/* Whether all members are connected and have the same height and certified root. */
bool demo_all_are_one(struct demo *demo);
/* Checks for members that have exited, and waits briefly for a signal. */
int demo_attend(struct demo *demo, int wait_ms);
/* Ends the story with an error. */
int demo_fail(const struct demo *demo, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* --- commands and paragraphs (demo_screen.c) --- */

/* Runs a command of this program in the demo's directory, its output indented below the command line. Ends the story unless
 * the exit status is `expected`. The words end with NULL. */
int demo_run(struct demo *demo, int expected, const char *const words[DEMO_ARGUMENTS_MAX]);
/* The same for one that must succeed, of which only the lines with these beginnings are printed. They end with NULL. */
int demo_run_abridged(struct demo *demo, const char *const *shown, const char *const words[DEMO_ARGUMENTS_MAX]);
/* The same, but prints nothing unless it ends the story. */
int demo_run_unseen(struct demo *demo, int expected, const char *const words[DEMO_ARGUMENTS_MAX]);
/* Its parts, for a command that goes on running. The second is for a child, and returns only if it fails. */
void demo_print_command(const struct demo *demo, const char *const words[DEMO_ARGUMENTS_MAX]);
void demo_exec(const char *const words[DEMO_ARGUMENTS_MAX]);
/* A paragraph, broken into lines. Control characters are not printed. */
void demo_say(const char *format, ...) __attribute__((format(printf, 1, 2)));
#define DEMO_WORDS(...) ((const char *const[DEMO_ARGUMENTS_MAX]){__VA_ARGS__})

/* --- the story (demo_story.c), and its chapters --- */

int demo_tell(struct demo *demo);
/* demo_office.c */
int demo_tell_office(struct demo *demo);
/* demo_models.c */
int demo_tell_ballots(struct demo *demo);
int demo_tell_spot_check(struct demo *demo);
int demo_tell_errors(struct demo *demo);
int demo_tell_forged_table(struct demo *demo);
/* demo_alone.c */
int demo_tell_alone(struct demo *demo);
/* demo_list.c */
int demo_tell_lists(struct demo *demo);
int demo_tell_liars(struct demo *demo);
int demo_tell_forgery(struct demo *demo);
/* demo_live.c */
int demo_tell_live(struct demo *demo);
/* demo_coin.c */
int demo_tell_coin(struct demo *demo);
int demo_tell_dissent(struct demo *demo);
int demo_tell_report(struct demo *demo);
/* demo_questions.c. A body is consumed, and the question that was asked last is the one meant. */
int demo_ask(struct demo *demo, json_t *body);
int demo_report(struct demo *demo, uint32_t member, json_t *body);
bool demo_is_final_for_all(struct demo *demo);
int demo_tell_question(struct demo *demo);
int demo_tell_fork(struct demo *demo);
int demo_tell_partition(struct demo *demo);
int demo_tell_healing(struct demo *demo);
int demo_tell_verdict(struct demo *demo);
int demo_tell_number(struct demo *demo);

#endif

/* Every step of `credimus setup` is something that an operator could do by hand: run a command, write a file, start a service.
 * A site is the machine on which that happens. It prints each change as it makes it, and leaves alone what is already so.
 *
 * Functions that return an int return COMMAND_DONE, or print the error and return the exit status. */
#ifndef CMD_SITE_H
#define CMD_SITE_H

#include "cli/command.h"
#include "client/connection.h"
#include "cmd/setup/ticket.h"
#include "text/text.h"

/* The first options of every step. */
/* clang-format off */
#define SITE_OPTION {"root", "DIR", "keep all files below DIR, and leave services to you; needs no root", 0}, \
                    {"verbose", NULL, "at a terminal too, name every file, service and address", 0}
/* clang-format on */
enum { SITE_OPTION_ROOT, SITE_OPTION_VERBOSE, SITE_OPTIONS };

/* The words of a command. */
#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})
/* Leaves a function at the first step that fails. */
#define STEP(call)                                                                                                   \
    do {                                                                                                             \
        int step_code = (call);                                                                                      \
        if (step_code != COMMAND_DONE) return step_code;                                                             \
    } while (0)

enum { SITE_SAID_BYTES = 16384 };

struct site {
    const struct invocation *invocation;
    char root[CONFIG_PATH_BYTES / 2]; /* empty: this machine, with its services */
    bool is_container;                /* the root is "/", and something else starts the member */
    bool is_brief;                    /* a person reads this, and gets only what calls for a decision */
    struct text left;                 /* then, the commands that are left to that person */
    char said[SITE_SAID_BYTES];       /* the start of what the last command printed */
    char scratch[CONFIG_PATH_BYTES];  /* a private folder until the step ends */
};

struct site_path {
    char text[CONFIG_PATH_BYTES];
};

/* Checks that the machine can be set up, and runs a step on it. `work` is zeroed memory of `work_bytes`, wiped afterwards. */
int site_run(const struct invocation *invocation, int (*step)(struct site *site, void *work), size_t work_bytes);
int site_refuse(const struct site *site, enum status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Prints a detail, unless the site is brief. */
void site_note(const struct site *site, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* COMMAND_DONE for STATUS_OK. */
int site_check(const struct site *site, enum status status, const struct config_detail *detail);

/* An absolute path as on this site, and a file in its scratch folder. */
struct site_path site_path(const struct site *site, const char *format, ...) __attribute__((format(printf, 2, 3)));
struct site_path site_scratch(const struct site *site, const char *name);
/* A file below the program's own prefix, such as /usr. */
struct site_path site_installed(const char *below);
/* One of share/credimus. A root may have its own. */
struct site_path site_packaged(const struct site *site, const char *name);
bool site_has(const char *path);
/* Makes a folder that is one user's alone, and those above it. */
int site_make_folder(const struct site *site, const char *path, const char *user);
/* Writes a file, and the folders above it. With `group`, only that may read it. */
int site_write(const struct site *site, const char *path, const char *text, const char *group);
int site_write_bytes(const struct site *site, const char *path, struct slice content, const char *group);
/* Removes all that is in a folder, and says nothing. */
void site_empty(const char *folder);
/* A file or an empty folder, if it is there. */
int site_remove(const struct site *site, const char *path);

/* Runs a subcommand in this process, so that no secret is among a process's arguments. Its output goes to `said`. site_call
 * prints that if it fails, and site_try prints nothing. */
int site_try(struct site *site, const struct command *command, const char *const *words);
int site_call(struct site *site, const struct command *command, const char *const *words);
/* Runs another program, and says whether it succeeded; never below a root. Its output goes to `said`. */
bool site_ask(struct site *site, const char *const *words);
/* Runs a program that changes nothing, also below a root, and returns its exit status, or -1. Only its errors go to `said`. */
int site_capture(struct site *site, const char *const *words, struct text *ret_output);
/* Runs systemctl; the last word is a unit. Below a root it only prints the command. */
int site_systemctl(struct site *site, const char *const *words);

/* It runs the owner's program when the verdict on health changes. */
#define SITE_CHECK_TIMER "credimus-check.timer"
/* Says how to give it one, unless there is one. */
void site_print_notifying(const struct site *site);

/* The ticket in the first argument, or else on standard input. */
int site_take_ticket(const struct site *site, enum ticket_kind kind, struct ticket *ret_ticket);
/* The same where none is needed. If none is given, the ticket stays as it is. */
int site_offer_ticket(const struct site *site, enum ticket_kind kind, struct ticket *ticket, bool *ret_is_given);
/* Asks at the terminal. Anything but a yes is a no. */
bool site_confirm(const char *question);
/* Has the operator compare a fingerprint with `whose`: the digits in the option, or a yes at the terminal. */
int site_compare(const struct site *site, const struct hash *hash, uint32_t option, const char *whose);

/* A client of a ticket's sender, which is checked against the ticket's authority and group. With a NULL `token` file it uses
 * the ticket's. `remedy` is the next step if the token is refused. It leaves the authority in the scratch folder. */
#define SITE_AUTHORITY_FILE "authority.crt"
int site_meet(const struct site *site, const struct ticket *ticket, const char *token, const char *remedy,
              struct client **ret_client);
/* The same without asking the sender anything. */
enum status site_dial(const struct site *site, const struct ticket *ticket, const char *token,
                      struct client **ret_client, struct config_detail *ret_detail) MUST_USE;

#endif

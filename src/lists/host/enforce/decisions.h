/* A bouncer asks "what is new?" without saying what it has. So its server must remember, also across a restart, or a removal is
 * lost. This is that memory, bouncers.db: a **decision** for each piece that is blocked or lately was, under a serial that grows
 * with every change, and each bouncer's position among the serials. */
#ifndef ENFORCE_DECISIONS_H
#define ENFORCE_DECISIONS_H

#include <sqlite3.h>

#include "enforce/blocked.h"

#define DECISIONS_FILE "bouncers.db"
enum { DECISIONS_CALLER_BYTES = 128, DECISIONS_CALLERS_MAX = 1024 /* of one key */, DECISIONS_STATEMENTS = 9 };

struct decisions {
    sqlite3 *db;
    sqlite3_stmt *statements[DECISIONS_STATEMENTS];
    uint64_t lease_s;  /* after which a bouncer forgets a decision by itself */
    char failure[160]; /* why a function has returned STATUS_IO */
    bool is_damaged;   /* and only decisions_remove helps */
};

struct decision {
    int64_t serial;
    struct prefix piece;
    bool is_gone;
};

struct decisions_caller {
    int64_t key;
    char name[DECISIONS_CALLER_BYTES]; /* tells apart those that share the key */
};

struct decisions_position {
    int64_t serial; /* it knows all up to this one */
    int64_t turn;   /* and has had the renewals up to this one (enforce/bouncer_answer.h) */
};

/* Close it also after a failure. */
enum status decisions_open(struct decisions *decisions, const char *path, uint64_t lease_s) MUST_USE;
/* May be repeated. */
void decisions_close(struct decisions *decisions);
/* Deletes the files of a closed one. Bouncers then get every decision again, but not the removals that they have missed. */
void decisions_remove(const char *path);

/* Takes the changes, all or none. `is_in_step` says that it has had all earlier ones; otherwise everything is compared. */
enum status decisions_update(struct decisions *decisions, struct blocked *blocked, bool is_in_step,
                             uint64_t now_s) MUST_USE;
enum status decisions_last_serial(struct decisions *decisions, int64_t *ret_serial) MUST_USE;
/* The next ones after a serial, in order. Fewer than `capacity` only at the end. */
enum status decisions_read(struct decisions *decisions, int64_t after, struct decision *ret_decisions,
                           size_t capacity, size_t *ret_count) MUST_USE;

/* Zero for a caller that is unknown, or has been forgotten. */
enum status decisions_position(struct decisions *decisions, const struct decisions_caller *caller,
                               struct decisions_position *ret_position) MUST_USE;
enum status decisions_advance(struct decisions *decisions, const struct decisions_caller *caller,
                              struct decisions_position position, uint64_t now_s) MUST_USE;

#endif

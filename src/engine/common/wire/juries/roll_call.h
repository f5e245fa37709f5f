/* A table says what a jury decided, but not who voted how, and a place can change hands. So from RULES_BALLOTS on, each sealed case
 * also has a **roll call**: the members of that time and their ballots, under a second running hash
 * (docs/clients/formats.md, "Roll calls").
 *
 *     jurors   place ":" name, for each member, with spaces between; "!" for the colon if there is a proof against it
 *     ballots  place ":" vote or "-" ":" odds, likewise
 *     hash     SHA-256(the hash before || SHA-256(jurors) || ballots), from 32 zeros
 *     seal     [the hash before, SHA-256(jurors), [place with a proof ...]]
 *
 * The seal follows the docket's entry in a verdict's later fields. */
#ifndef WIRE_ROLL_CALL_H
#define WIRE_ROLL_CALL_H

#include "wire/juries/docket.h"
#include "wire/roster.h"

enum {
    ROLL_JURORS_BYTES_MAX = MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + 5),
    ROLL_BALLOTS_BYTES_MAX = MEMBERS_MAX * 18,
    ROLL_SEAL_BYTES_MAX = 80 + 2 * MEMBERS_MAX,
};

struct roll_seal {
    struct hash before;
    struct hash jurors;
    struct member_set guilty;
};

void roll_seal_put(struct writer *writer, const struct roll_seal *seal);
/* STATUS_BAD_TYPE for a verdict of earlier rules. `ret_seal` is undefined on failure. */
enum status roll_seal_of(const struct record_belief *verdict, struct roll_seal *ret_seal) MUST_USE;

/* Neither has a newline. */
void roll_put_jurors(struct writer *writer, const struct roster *roster, const struct member_set *guilty);
void roll_put_ballots(struct writer *writer, const struct docket_entry *entry);

void roll_advance(struct hash *running, const struct hash *jurors, struct slice ballots);
struct hash roll_hash_after(const struct roll_seal *seal, const struct docket_entry *entry);

/* A position among the roll calls of a table, which has one for each row. */
struct roll_cursor {
    uint64_t uncalled;   /* rows that come first and have none, since they were sealed under earlier rules */
    struct slice rest;   /* whole lines */
    struct slice jurors; /* the texts of the last one */
    struct slice ballots;
};

enum { ROLL_NO_BALLOT = -2 };

struct roll_call {
    uint32_t count; /* 0: the row has none */
    struct roll_juror {
        struct slice name;           /* borrowed; empty for a ballot whose member had left */
        struct docket_ballot ballot; /* its vote may be ROLL_NO_BALLOT */
        bool is_guilty;
    } jurors[MEMBERS_MAX]; /* ascending by place */
};

/* These check only the syntax, and leave `ret_call` undefined on failure. */
enum status roll_read(struct slice jurors, struct slice ballots, struct roll_call *ret_call) MUST_USE;
enum status roll_next(struct roll_cursor *cursor, struct roll_call *ret_call) MUST_USE;

#endif

/* Nearly all of a million rows of predictions are **plain**: one line, as wide as the header, with a subject and an answer of each
 * judge. Once the layout is settled, the **short path** reads the next stretch of such a table in pieces, side by side, and hands
 * over the plain rows in their order.
 *
 * Invariant: the short path refuses nothing, and leaves every other row to the general one. So no result or message depends on
 * it, or on the number of cores. */
#ifndef READER_SHORT_PATH_H
#define READER_SHORT_PATH_H

#include "reader/evidence/prediction.h"
#include "text/dictionary.h"
#include "wire/questions/track_record.h"

/* A piece and its votes fit a core's cache. */
enum { SHORT_PIECE_BYTES = 1 << 16 };

/* What is kept of a prediction. Texts point into the table. */
struct short_vote {
    struct slice subject; /* valid as a case's */
    struct slice judge;
    uint32_t digest;    /* tells a repeated row from a different one; never 0 */
    int8_t vote, truth; /* negative: none */
    uint8_t form;
    union {
        struct {
            double best, second; /* the two highest scores, or the confidence */
        };
        uint8_t steps[TRACK_HYPOTHESES_MAX]; /* instead, and without a digest, of a question's log-likelihoods */
    };
    /* The receiver's. */
    double gap;
    uint32_t place;
};

/* Each gets the reading's context. A row has `each` votes in turn. */
struct short_receiver {
    /* This one is called on any thread, and changes nothing but the votes. */
    void (*prepare)(const void *context, struct short_vote *votes, size_t rows, uint32_t each);
    /* Returns how many of the first rows it has taken. The next goes the general path, as a repeated one must. */
    size_t (*take)(void *context, struct short_vote *votes, size_t rows, uint32_t each);
    /* For the general path: the digest of this file's earlier vote of that judge on that subject, or 0. */
    uint32_t (*recall)(void *context, const struct prediction *row);
    size_t piece_bytes;
};

/* For a receiver: gives each row's first vote the value of its subject, if that is there yet. Files in one order need no hashing. */
void short_path_find_places(const struct dictionary *subjects, struct short_vote *votes, size_t rows, uint32_t each);

/* The rest is private to this room. */

struct evidence_row;
struct sheet;
struct upload_reading;

/* NULL if the reading or the layout has no short path. Free it with short_path_close. */
struct short_path *short_path_open(struct evidence_row *row, struct upload_reading *reading, struct sheet *sheet);
/* Takes and counts rows, until the sheet stands at one for the general path, or at its end. */
void short_path_run(struct short_path *path);
void short_path_close(struct short_path *path);

#endif

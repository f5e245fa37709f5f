/* Recap: revokes what this member may have published in a life that taxii.db doesn't know, because the file was lost or
 * is an old copy.
 *
 * The ids of editions follow from the log. So it reads the log backwards, down to the newest verdict in the file, and
 * revokes each threat from before the start that has ended since, unless subscribers' copies have expired anyway. */
#ifndef INDEX_RECAP_H
#define INDEX_RECAP_H

#include <stdbool.h>
#include <stdint.h>

struct index;

/* A member that is catching up needs a round in each pass, until it has seen a block from after its start. */
struct recap {
    uint64_t started_us; /* what came later, only this process can have published */
    bool has_begun;
    bool is_final;    /* this round is the last */
    uint64_t floor;   /* the height at which this round ends */
    uint64_t top;     /* the certified height when it began */
    uint64_t leaf;    /* the last one that was read; 0: the round is over */
    uint64_t pending; /* questions whose later verdict is recent, and whose earlier ones are still to come */
};

/* These run inside the collection's transaction. */
void recap_begin(struct index *index);
/* Does one portion. True at the end of the round. */
bool recap_step(struct index *index);

#endif

/* An objection to one address changes no verdict on the network around it, so the publisher would not hear of it. **Trimming**
 * is the last step of its pass: it gives each network's indicator the pattern that the list now leaves it (publish/cutouts.h). */
#ifndef INDEX_TRIMMING_H
#define INDEX_TRIMMING_H

#include "crypto/sha256.h"
#include "subject/prefix.h"
#include "wire/item.h"

struct index;

/* All zeros to begin with. */
struct trimming {
    char topic[TOPIC_NAME_BYTES_MAX + 1]; /* the one that is under way, or was done last in this pass */
    struct prefixes holes;
    struct question_id *networks; /* its listed ones that are still to be looked at */
    size_t networks_count;
};

/* Does one portion. True at the end. */
bool trimming_step(struct index *index);
/* Also for a pass to begin anew. */
void trimming_free(struct trimming *trimming);

#endif

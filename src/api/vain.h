/* This member's reports and retractions that execution ignored, by question. The client has been acknowledged by
 * then, so they are shown with the question (api/notes.h).
 *
 * Bounded: VAIN_QUESTIONS questions, of each the newest VAIN_NAMED items by name and the number of all. The one that was added to
 * longest ago gives way. Each question has a number, under which the member's ledger keeps it (vain_put). */
#ifndef API_VAIN_H
#define API_VAIN_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "wire/item.h"

/* At most a megabyte, used only as it fills. */
enum { VAIN_QUESTIONS = 1024, VAIN_NAMED = 4, VAIN_BYTES = 1024 };

struct vain_item {
    uint64_t seq; /* where it stands in this member's lane */
    uint32_t index;
    uint64_t height; /* of the block that refused it */
    enum status why;
    bool is_retract;
    uint32_t observation_bytes;
    uint8_t observation[OBSERVATION_BYTES_MAX];
};

struct vain_question {
    uint64_t count; /* of all; 0: the place is free */
    uint32_t named;
    struct vain_item newest[VAIN_NAMED]; /* the newest first */
};

struct vain {
    uint32_t taken;                                 /* slots ever used, counted from the first */
    struct question_id ids[VAIN_QUESTIONS];         /* kept separately for fast scans */
    struct vain_question questions[VAIN_QUESTIONS]; /* likewise */
    uint64_t changed[VAIN_QUESTIONS / 64];          /* since vain_changed named them */
};

/* Call in lane order; an item no later than its question's newest is already known. */
void vain_add(struct vain *vain, const struct question_id *id, const struct vain_item *item);
/* NULL: nothing. */
const struct vain_question *vain_find(const struct vain *vain, const struct question_id *id);

/* The item at a position in this member's lane, and its question; NULL if it is not listed. */
const struct vain_item *vain_at(const struct vain *vain, uint64_t seq, uint32_t index, struct question_id *ret_id);

/* Returns each changed question once, then VAIN_QUESTIONS. */
uint32_t vain_changed(struct vain *vain);
/* Its encoding, VAIN_BYTES at most:
 *     [id, count, [[seq, index, height, is_retract, "QUESTION_CLOSED", observation], ...]] */
void vain_put(const struct vain *vain, uint32_t number, struct writer *writer);
/* What vain_put wrote; anything else is refused, and the place stays free. */
enum status vain_take(struct vain *vain, uint32_t number, struct slice bytes) MUST_USE;

#endif

/* The sealed questions that checkers may still answer or correct: one queue for each topic, in pages that are chunks of a snapshot.
 *
 *     entry  id, the number's low 32 bits, seconds since the record began (4 bytes), state (2 bytes), packed steps, poll
 *     poll   votes needed less 1, more state, the low 32 bits of `listed_in`, a vote for each place; rules 13 have none
 *
 * The pages have memory of their own, a quarter as large as the budget, so a checker who vanishes takes no room from anybody's reports.
 * Invariant: no id is in the queues twice. Where a page lies in memory is no part of the state. */
#ifndef MACHINE_WAITING_H
#define MACHINE_WAITING_H

#include "belief/questions/track.h"
#include "machine/juries/id_chains.h"
#include "machine/pages.h"

/* Links to pages are their index plus one, or 0. */
struct waiting_page {
    uint32_t next; /* in its queue, or among the free ones */
    uint32_t topic;
    uint16_t steps_bytes, voters; /* of each entry; without voters, it has no poll */
    uint32_t first, count;        /* entries before the first have left */
    /* These follow from the entries. */
    uint16_t undrawn, unlisted;
    uint32_t least, most; /* the low bits of the numbers between which they lie */
    uint32_t calm;        /* no entry before this one can become overdue */
    bool is_hashed;
    struct hash leaf;
};

struct waiting_line {
    uint32_t head, tail, pages_count;
    uint32_t watched; /* no page before this one has an entry that can become overdue; 0: begin at the head */
    uint32_t undrawn, unlisted;
};

struct waiting {
    struct waiting_page *pages;
    uint8_t *bytes;
    struct id_chains chains;
    uint32_t pages_count, pages_touched, pages_max, free;
    uint32_t count;
    uint32_t
        updated; /* the link of the latest update, or 0; it only shortens searches, and is no part of the state */
    struct waiting_line queues[TOPICS_MAX];
};

/* An entry, unpacked. */
struct waiting_question {
    struct question_id id;
    struct track_question question; /* with only the low 32 bits of its number */
    bool is_drawn;                  /* the checker's draw is published, or is not needed */
    uint32_t time_s;
    struct slice steps; /* packed (machine/questions/packed_steps.h), and borrowed until the queues change */
    /* Its poll. */
    uint32_t needed;    /* votes for an answer, at its seal */
    struct slice votes; /* by place (belief/questions/votes.h), and borrowed likewise */
    uint8_t listed;     /* its answer, as the topic's list has it */
    uint32_t listed_in; /* the low bits of the number of the record with that row; 0: it has none */
    uint32_t topic;
    uint32_t link; /* where it is stored; 0 comes before all */
};

static inline bool waiting_is_awaited(const struct waiting_question *one) {
    return one->question.answer == TRACK_NONE;
}

/* The whole of a number, by its low bits and the number of the topic's newest entry. */
static inline uint64_t waiting_number(uint64_t newest, uint64_t low) { return newest - (uint32_t)(newest - low); }

size_t waiting_bytes(uint64_t budget);
/* As sealed_ids_move. */
void waiting_move(struct waiting *waiting, struct arena *arena, uint64_t budget, const struct hash *key);

bool waiting_find(const struct waiting *waiting, const struct question_id *id, struct waiting_question *ret_one);
enum waiting_filter {
    WAITING_ALL,
    WAITING_UNDRAWN,
    WAITING_UNLISTED, /* this block has changed its answer */
};
/* Moves `one` to the topic's next such entry, or from a link of 0 to its first. */
bool waiting_next(const struct waiting *waiting, uint32_t topic, enum waiting_filter filter,
                  struct waiting_question *one);
/* The same for those whose numbers lie strictly between `after` and `before`. */
struct waiting_range {
    uint64_t newest, after, before;
};
bool waiting_next_between(const struct waiting *waiting, uint32_t topic, struct waiting_range range,
                          struct waiting_question *one);
/* How many entries the topic has. */
uint64_t waiting_length(const struct waiting *waiting, uint32_t topic);
/* Sets `ret_one` so that waiting_next gives at most the topic's last `count` entries. It walks pages, and not entries. */
void waiting_seek_last(const struct waiting *waiting, uint32_t topic, uint64_t count,
                       struct waiting_question *ret_one);
/* The first entry that awaits its answer and is not overdue yet. */
bool waiting_first_at_stake(struct waiting *waiting, uint32_t topic, struct waiting_question *ret_one);

/* Whether few pages are free, so that old entries should leave early. */
bool waiting_is_tight(const struct waiting *waiting);
bool waiting_has_room(const struct waiting *waiting, const struct waiting_question *one);
/* There must be room (checked). */
void waiting_push(struct waiting *waiting, const struct waiting_question *one);
/* Stores the question, the draw and the poll of an entry that was read. */
void waiting_update(struct waiting *waiting, const struct waiting_question *one);
/* The topic's first entry leaves. */
void waiting_pop(struct waiting *waiting, uint32_t topic);

/* One topic's queue, without its pages. A snapshot has those after the pages of sealed ids, topic by topic. */
void waiting_save(const struct waiting *waiting, uint32_t topic, struct outlet *outlet);
void waiting_save_pages(const struct waiting *waiting, struct outlet *outlet);
void waiting_each_page(struct waiting *waiting, const struct pages_visitor *visitor);
/* The caller knows how many voters the entries have, and checks them. */
enum status waiting_load(struct waiting *waiting, uint32_t topic, uint32_t voters, struct reader *reader,
                         struct reader *pages) MUST_USE;

#endif

/* A busy jury seals millions of cases within one lifetime, and must judge none of them twice. From RULES_DOCKETS on, their ids are
 * all that the state keeps of them, in about 24 bytes each.
 *
 * Each topic fills one page at a time. A full page never changes, so snapshots share it. It goes once the lifetimes of all its cases
 * are over, unless fewer than TOMBSTONES_MAX ids would remain.
 *
 * The pages have memory of their own, a quarter as large as the budget. When that is full, the one that would go next goes early. Only
 * a case with an honest member's ballot is ever sealed, so liars can't bring that about by themselves. */
#ifndef MACHINE_SEALED_IDS_H
#define MACHINE_SEALED_IDS_H

#include "machine/juries/id_chains.h"
#include "machine/pages.h"

enum { SEALED_PAGE_IDS = SNAPSHOT_CHUNK_BYTES / QUESTION_ID_BYTES };

struct sealed_page {
    uint64_t until_us;
    uint32_t topic; /* the slot */
    uint32_t count;
    uint32_t
        current; /* those that count among the topic's subjects: until its terms change, or the page's time is over */
    struct hash leaf; /* once it is full */
};

/* The order of the pages is part of the state, and the hash chains are not. */
struct sealed_ids {
    struct sealed_page *pages;
    struct question_id *ids; /* page by page */
    struct id_chains chains;
    uint32_t pages_count, pages_max;
    uint32_t count;
    uint32_t filling[TOPICS_MAX]; /* by slot: its page plus one, or 0 */
    uint32_t current[TOPICS_MAX]; /* by slot: the sum over its pages */
};

size_t sealed_ids_bytes(uint64_t budget);
/* Gives a set memory for that budget, the first time or again. It must be all zeros at first. The key is borrowed, and may change
 * while there are no ids. */
void sealed_ids_move(struct sealed_ids *set, struct arena *arena, uint64_t budget, const struct hash *key);

bool sealed_ids_have(const struct sealed_ids *set, const struct question_id *id);
void sealed_ids_add(struct sealed_ids *set, uint32_t topic, const struct question_id *id, uint64_t until_us,
                    bool is_current);
/* Once in a block, before ids are added. It drops at most one page. `topics` has a bit for each slot whose terms stay. */
void sealed_ids_expire(struct sealed_ids *set, uint64_t topics, uint64_t now_us);

/* All but the full pages, which a snapshot has between those of questions and those of rows. */
void sealed_ids_save(const struct sealed_ids *set, struct outlet *outlet);
uint32_t sealed_ids_full_pages(const struct sealed_ids *set);
void sealed_ids_save_pages(const struct sealed_ids *set, struct outlet *outlet);
void sealed_ids_each_page(const struct sealed_ids *set, const struct pages_visitor *visitor);
enum status sealed_ids_load(struct sealed_ids *set, struct reader *reader, struct reader *pages) MUST_USE;

#endif

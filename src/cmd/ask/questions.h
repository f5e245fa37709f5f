/* The list of questions, as `credimus show` has it without one. */
#ifndef CMD_QUESTIONS_H
#define CMD_QUESTIONS_H

#include "cmd/client/client.h"

/* Which of them; all zeros: all. */
struct questions_filter {
    const char *status; /* open, decided, undecided; NULL: any */
    const char *text;   /* in the title, or the beginning of the id; NULL: any */
    const char *order;  /* as the API names it; NULL: oldest first */
    bool is_own;        /* asked by this member */
    uint64_t limit;     /* only the newest so many, or the first in `order`; 0: all */
    bool ids;           /* an id and a title a line, and nothing else */
};

/* "decided: hostile", "open: harmless": what became of it, or which hypothesis leads. */
void questions_standing(const json_t *belief, char *ret_text, size_t bytes);

/* The members of this epoch, of whom a margin is a part. As client_demand. */
int questions_count_members(struct client *client, uint32_t *ret_members);

/* COMMAND_DONE, or what to return after the reason was said. */
int questions_show(const struct invocation *invocation, struct client *client, const struct questions_filter *filter);

#endif

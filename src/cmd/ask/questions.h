/* The list that `credimus show` prints when no question is given. */
#ifndef CMD_QUESTIONS_H
#define CMD_QUESTIONS_H

#include "cli/client/client.h"

/* Which of them; all zeros: all. */
struct questions_filter {
    const char *status; /* open, decided, undecided; NULL: any */
    const char *text;   /* in the title, or the beginning of the id; NULL: any */
    const char *order;  /* as the API names it; NULL: oldest first */
    bool is_own;        /* asked by this member */
    uint64_t limit;     /* only the newest N, or the first N in `order`; 0: all */
    bool ids;           /* print only ids and titles */
};

/* The outcome or the leading hypothesis: "decided: hostile", "open: harmless". */
void questions_standing(const json_t *belief, char *ret_text, size_t bytes);

/* Counts this epoch's members, to put margins in proportion. Returns as client_demand does. */
int questions_count_members(struct client *client, uint32_t *ret_members);

/* Returns COMMAND_DONE, or prints the error and returns the exit status. */
int questions_show(const struct invocation *invocation, struct client *client, const struct questions_filter *filter);

#endif

/* Finds a question by its subject, the start of its id, or its title. Only `show` and `why` take part of a title. */
#ifndef CMD_FIND_QUESTION_H
#define CMD_FIND_QUESTION_H

#include "cli/client/client.h"

/* Asks the member named by the command's first argument. A subject beats the start of an id, and that beats part of a title.
 * An ambiguous text is refused with some of its matches. Returns COMMAND_DONE, or prints the error and returns the
 * exit status. */
int find_question(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]);

/* Numbers without names take their meaning from the order of a question's hypotheses, or from its unit. `given` is how the user has named
 * the question with that id. Unless that was the id, this member has asked it too, or it is a topic's, another member has chosen the
 * meaning: `ret_belief` is then the question, which the caller frees, and otherwise NULL. */
int find_question_of_another(struct client *client, const char *given, const char *id, json_t **ret_belief);
/* Refuses such numbers. `where` may be empty, and `advice` says how to name the hypotheses or the unit. */
int find_question_refuse_nameless(const struct invocation *invocation, const json_t *belief, const char *where,
                                  const char *advice);

#endif

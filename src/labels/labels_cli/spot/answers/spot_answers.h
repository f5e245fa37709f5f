/* The third step of a spot check: the answers to its sample. They come from its sheet, from any other file, or from both. */
#ifndef CMD_SPOT_ANSWERS_H
#define CMD_SPOT_ANSWERS_H

#include "labels_cli/spot/draw/spot_draw.h"

struct spot_answers {
    struct spot_session *session;
    const struct spot_votes *votes;
    const struct spot_sample *sample;

    struct checked checked;
    size_t passed_over; /* answers to cases that were not drawn */
};

/* spot_answers.c */
/* These two serve any cases of the table. */
void spot_begin_answers(const struct spot_sample *sample, const struct sample_cases *cases,
                        struct checked *ret_checked);
enum status spot_take_file(const struct spot_sample *sample, const struct sample_cases *cases, struct input *input,
                           struct checked *checked) MUST_USE;
enum status spot_load_answers(struct spot_answers *answers) MUST_USE;
enum status spot_check_answers(const struct spot_answers *answers) MUST_USE;

/* spot_lacking.c */
/* The subjects of the drawn cases that have an unknown class, or else of the blank ones. `names` gets the first few, unless it is NULL. */
json_t *spot_list_lacking(const struct spot_answers *answers, bool are_strangers, struct text *names);
/* Warns of the cases that have no class, and returns how many there are. */
uint32_t spot_warn_of_answers(const struct spot_answers *answers);

#endif

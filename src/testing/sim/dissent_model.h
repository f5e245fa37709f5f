/* The simulator's model of the count of dissent, as trimmed_model.c uses it. */
#ifndef SIM_DISSENT_MODEL_H
#define SIM_DISSENT_MODEL_H

#include "sim/world.h"

/* Who has opposed a question that has ended, and who will have if its owner reveals one of two answers. */
struct dissent_ending {
    struct member_set opposers;
    uint32_t hypotheses_count; /* any other answer reveals an ordinary question */
    uint32_t top, rival;
    struct member_set if_top, if_rival;
};

/* Call before anything else of a block, as often as convenient: follows the members and the time. */
void dissent_model_follow(struct sim *sim, const struct machine *machine);
/* The member has asked an open question that counts. `commitment` is NULL unless the member owns it. */
void dissent_model_ask(struct sim *sim, uint32_t asker, const struct question_id *id, const struct hash *commitment,
                       uint64_t now_us);
void dissent_model_end(struct sim *sim, const struct question_id *id, const struct dissent_ending *ending,
                       uint64_t now_us);
void dissent_model_reveal(struct sim *sim, uint32_t member, const struct item *item, uint64_t now_us);
/* The question has left the state, so it can't be revealed any more. */
void dissent_model_forget(struct sim *sim, const struct question_id *id);
/* Something has happened that the model can't follow. */
void dissent_model_blind(struct sim *sim);

/* The weights on a question that was asked among `heads` members. `owner` is MEMBERS_MAX unless its own counts apply. */
void dissent_model_weigh(struct sim *sim, const struct machine *machine, uint32_t owner, uint32_t heads,
                         const bool *is_asked, uint32_t ret_weights[MEMBERS_MAX]);
/* After a block: counts anew, and compares with the machine. */
void dissent_model_check(struct sim *sim, const struct machine *machine);
void dissent_model_free(struct sim *sim);

#endif

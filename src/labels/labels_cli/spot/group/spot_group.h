/* A group as the other source of the votes, the sample and its answers. It fills those three steps in, so that the table and the outputs need
 * not care who drew: first only with its drawn cases, without any vote, and once its check is certified, with all. */
#ifndef CMD_SPOT_GROUP_H
#define CMD_SPOT_GROUP_H

#include "labels_cli/spot/answers/spot_answers.h"

/* Its own part is all zeros, unless a group has drawn the sample. */
struct spot_group {
    struct spot_session *session;
    struct spot_votes *votes;
    struct spot_sample *sample;
    struct spot_answers *answers;

    uint64_t next;    /* the number of a check that is yet to be opened */
    size_t unchecked; /* and its cases */
    uint64_t number;  /* of its check */
    json_t *json;
    struct certified_check *certified; /* NULL until it is final */
    struct spot_texts remarks;
    /* Until then, the drawn cases are the only rows. */
    uint64_t numbers[CHECK_SAMPLE_MAX];
    uint32_t rows[CHECK_SAMPLE_MAX];
};

/* spot_group.c */
enum status spot_group_take_terms(struct spot_group *group, const json_t *jury, const json_t *terms) MUST_USE;
enum status spot_group_take_sample(struct spot_group *group, json_t *check) MUST_USE;
enum status spot_group_take_certificate(struct spot_group *group, const struct input *input) MUST_USE;
/* Takes the certificate's answers, and refuses others. It may be tried again. */
enum status spot_group_decide(struct spot_group *group) MUST_USE;

/* spot_member.c */
int spot_member_connect(struct spot_group *group);
/* The check is that of the sheet, the open one or a new one for --draw, and otherwise the last final one. A new one leaves `number` at 0. */
enum status spot_member_choose(struct spot_group *group) MUST_USE;
/* Opens that check if it is new, and takes its sample, or its certificate if it has answers. */
enum status spot_member_draw(struct spot_group *group) MUST_USE;
/* Sends the answers, and takes the certificate. */
enum status spot_member_answer(struct spot_group *group) MUST_USE;

/* The whole of --abandon. */
enum status spot_member_abandon(struct spot_group *group) MUST_USE;

#endif

/* Records of the calibration of a closed family of label questions (docs/clients/formats.md; src/engine/core/retired/README.md, "Families").
 *
 *     calibration  [18, family, labels, questions, answers, decided, canaries, [leak, alarm], margin or null,
 *                   [[reports, skill, group, discounted] ...], results, height]
 *     calibration  [18, ... the same 11 ..., version]   unless the version is 1
 *     calibrated   [19, question, label, decided, [posterior ...]]
 *
 * The first is a leaf of the log. `results` is the RFC 9162 root over the second kind, one leaf for each question of
 * the family in the order of creation; so one leaf of the log commits to every label. Numbers with 12 fractional
 * bits ("Q12"): 4096 is 1. */
#ifndef WIRE_CALIBRATED_H
#define WIRE_CALIBRATED_H

#include "wire/record.h"

/* A member's calibration result. */
struct record_skill {
    uint32_t reports; /* questions that it answered */
    /* Q12: 4096 always right, 0 no better than chance, negative worse; 0 without reports. */
    int32_t skill;
    uint32_t group;  /* lowest member of its group of copies; itself if alone */
    bool discounted; /* the group counts as one member */
};

struct record_calibration {
    struct slice family;
    uint32_t labels;    /* k */
    uint32_t questions; /* of the family */
    uint64_t answers;
    uint32_t decided;
    uint32_t canaries; /* revealed before the family closed */
    bool leak;         /* members behave differently on canaries, so those were ignored */
    /* Version 1: overconfident on canaries; only questions with a 3/4 majority are decided. */
    bool alarm;
    /* A rival explanation also fits the answers; `margin` is the winner's lead over it. */
    bool rivalled;
    int64_t margin; /* Q12; 0 when not rivalled */
    uint32_t members;
    struct record_skill skills[MEMBERS_MAX];
    struct hash results;
    uint64_t height;
    uint32_t version; /* determines what `decided` and posteriors mean (docs/trust/belief.md) */
};

#define RECORD_CALIBRATION_BYTES_MAX (FAMILY_BYTES_MAX + 24 * MEMBERS_MAX + 160)
/* The record must be one that record_calibration_read accepts (checked). */
void record_calibration_put(struct writer *writer, const struct record_calibration *calibration);
enum status record_calibration_read(struct slice bytes, struct record_calibration *ret_calibration) MUST_USE;

struct record_calibrated {
    struct question_id question;
    uint32_t labels; /* k */
    uint32_t label;  /* the likeliest one */
    bool decided;
    uint32_t posterior[HYPOTHESES_MAX]; /* Q12, the first k */
};

#define RECORD_CALIBRATED_BYTES_MAX (3 * HYPOTHESES_MAX + 40)
void record_calibrated_put(struct writer *writer, const struct record_calibrated *calibrated);
enum status record_calibrated_read(struct slice bytes, struct record_calibrated *ret_calibrated) MUST_USE;

#endif

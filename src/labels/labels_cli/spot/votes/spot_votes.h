/* The first step of a spot check: all members' votes on the same rows. They come from models' files, or from a jury's certificates. */
#ifndef CMD_SPOT_VOTES_H
#define CMD_SPOT_VOTES_H

#include "credimus/spot_report.h"
#include "jury/certified.h"
#include "labels_cli/spot/spot_session.h"

struct spot_votes {
    struct spot_session *session;

    struct predictions predictions;
    struct minutes minutes;    /* empty unless the files are certificates */
    struct credimus_votes all; /* borrows the next four */
    struct credimus_guesses members[MEMBERS_MAX];
    const char *classes[HYPOTHESES_MAX];
    char *subjects;
    uint64_t *offsets;
    const struct crowd_votes *crowd; /* NULL, or it stands for `members` */
    const uint64_t *numbers;         /* of a group's cases, by row; otherwise NULL */
    struct spot_texts names;         /* of the members */
};

static inline bool spot_has_proof(const struct spot_votes *votes, uint32_t member) {
    return votes->minutes.guilty != NULL &&
           json_object_get(votes->minutes.guilty, json_string_value(votes->predictions.names[member])) != NULL;
}

/* What the page saves if no class fits. A group takes this and "?", but no other word, since it takes the answers only once. */
#define SPOT_NO_CLASS "(no class)"
static inline const char *spot_word(const struct spot_votes *votes, int8_t answer) {
    return answer >= 0 ? votes->all.classes[answer] : answer == CREDIMUS_SPOT_NO_CLASS ? SPOT_NO_CLASS : "";
}

/* A group's certified check has a sample and answers too. Such a file is only handed back, for the caller to free. */
enum status spot_load_votes(struct spot_votes *votes, struct input *ret_certificate) MUST_USE;
/* Its last part: for predictions that are filled already. */
void spot_adopt_votes(struct spot_votes *votes);
/* Frees what was read from models' files, so that they can be read again. */
void spot_unload_votes(struct spot_votes *votes);

#endif

/* The second step of a spot check: the sample, which is drawn anew or repeated by its sheet, and what the checker sees of each case. */
#ifndef CMD_SPOT_DRAW_H
#define CMD_SPOT_DRAW_H

#include "jury/sample_sheet.h"
#include "labels_cli/spot/votes/spot_votes.h"

struct spot_sample {
    struct spot_session *session;
    const struct spot_votes *votes;

    struct credimus_spot_terms terms;
    struct input input;
    struct sample_sheet sheet; /* a new draw has only its stamp and terms */
    bool is_resumed;           /* the sheet is the page's own */
    bool has_sent_votes;       /* the parent has them, and waits for their name */
    struct credimus_spot_outlook outlook;
    char stamp[CREDIMUS_STAMP_SIZE];
    struct credimus_draw *draw;
    struct exhibits exhibits;
};

static inline bool spot_is_case(const struct spot_sample *sample, size_t row) {
    return sample->votes->numbers != NULL || sample->draw->ballots[row] >= sample->draw->stamp.witnesses;
}

static inline struct sample_cases spot_cases(const struct spot_sample *sample, const uint32_t *rows, uint32_t count) {
    return (struct sample_cases){&sample->votes->all, sample->votes->numbers, sample->stamp, rows, count,
                                 sample->sheet.terms};
}

/* spot_sheet.c */
enum status spot_load_sample(struct spot_sample *sample) MUST_USE;
/* For a sheet that the page has written, and will write again. */
enum status spot_adopt_sheet(const struct spot_sample *sample, struct sample_sheet *sheet, const char *name) MUST_USE;

/* spot_draw.c */
enum status spot_advise_size(const struct spot_sample *sample, size_t cases, uint32_t *ret_size) MUST_USE;
/* Begins with spot_load_votes, and draws nothing if that hands a certificate back. */
enum status spot_draw_from_files(struct spot_sample *sample, struct spot_votes *votes,
                                 struct input *ret_certificate) MUST_USE;
/* Its second half, and of that the draw itself. `stamp` is set exactly if the votes fit. */
enum status spot_draw_from_votes(struct spot_sample *sample) MUST_USE;
enum status spot_draw(struct spot_sample *sample) MUST_USE;
/* So that they can be read again. */
void spot_forget_votes(struct spot_sample *sample, struct spot_votes *votes);
/* Their rows, ascending, for the caller to free. */
uint32_t *spot_list_cases(const struct spot_sample *sample, uint32_t *ret_count);
/* For all cases, if `undecided` is NULL. Of a group's open check only the drawn ones are known, so this comes again for its undecided ones. */
enum status spot_load_exhibits(struct spot_sample *sample, const uint32_t *undecided, uint32_t count) MUST_USE;

/* spot_kept.c */
/* Whether this is a new draw whose sample will come back. */
bool spot_keeps_votes(const struct spot_sample *sample);
/* As spot_draw, while another core sends the votes to the parent. */
enum status spot_draw_and_send(struct spot_sample *sample) MUST_USE;
/* Once nothing stands against the sample, and before that is written. Returns as spot_parent_write. */
int spot_save_votes(const struct spot_sample *sample);
/* As spot_draw_from_files. STATUS_NOT_FOUND leaves the importer's error as it was, and may put a sentence for it into `why`. */
enum status spot_draw_from_kept(struct spot_sample *sample, struct spot_votes *votes, struct text *why) MUST_USE;

/* spot_earlier.c */
/* Whether all the members' files can be read twice. */
bool spot_can_read_again(const struct spot_sample *sample);
/* As spot_draw_from_files. If a stored sample does not fit the votes, it tries its kept votes, and the earlier releases' readings. */
enum status spot_draw_as_drawn(struct spot_sample *sample, struct spot_votes *votes,
                               struct input *ret_certificate) MUST_USE;

#endif

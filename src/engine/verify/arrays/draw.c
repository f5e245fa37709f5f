/* The command, Python and C programs must come to one table from one sample, so all of them make a spot check through these functions.
 * They check a stranger's arguments, and divide the caller's memory. */
#include "arrays/draw.h"

#include "base/heap.h"
#include "conformal/lottery.h"
#include "conformal/spot_check.h"
#include "library/arguments.h"
#include "quorum/quorum.h"
#include "wire/terms.h"

struct draw_place {
    uint32_t row, place; /* in the order of the draw */
};

struct draw_state {
    struct credimus_draw shown;
    struct credimus_votes votes;
    uint64_t *work; /* the digest's, and then the rows' ties */
    void *rule;
    const struct crowd_votes *crowd;
    struct credimus_spot_member *members;
    struct lottery_lot *lots;
    struct draw_place *places; /* by row */
    struct opinion_known *known;
    uint32_t *sample;
    uint16_t *ballots;
    int8_t *tested;
    struct spot_check decided; /* last */
    struct withholding withheld;
};

static void *draw_take(struct credimus_draw *memory, size_t *used, size_t bytes) {
    *used += bytes;
    return memory != NULL ? (char *)memory + *used - bytes : NULL;
}

/* The parts stand by falling alignment. Without memory, this only counts it. */
static size_t draw_lay_out(struct credimus_draw *memory, const struct credimus_votes *votes,
                           const struct crowd_votes *crowd, uint32_t size, struct draw_state *ret_state) {
    size_t used = sizeof *ret_state;
    *ret_state = (struct draw_state){.votes = *votes, .crowd = crowd};
    ret_state->work = draw_take(memory, &used,
                                2 * votes->rows * sizeof(uint64_t) +
                                    (crowd != NULL ? lottery_crowd_bytes(votes->members_count) : 0));
    ret_state->rule = draw_take(memory, &used, spot_bytes(votes->members_count, size));
    ret_state->members = draw_take(memory, &used, votes->members_count * sizeof(struct credimus_spot_member));
    ret_state->lots = draw_take(memory, &used, size * sizeof(struct lottery_lot));
    ret_state->places = draw_take(memory, &used, size * sizeof(struct draw_place));
    ret_state->known = draw_take(memory, &used, size * sizeof(struct opinion_known));
    ret_state->sample = draw_take(memory, &used, size * sizeof(uint32_t));
    ret_state->ballots = draw_take(memory, &used, votes->rows * sizeof(uint16_t));
    ret_state->tested = draw_take(memory, &used, size);
    return used;
}

const char *draw_check_guesses(const struct credimus_votes *votes) {
    if (votes->members_count < 1 || votes->members_count > MEMBERS_MAX) return "members: expected 1 to 256";
    if (votes->classes_count < HYPOTHESES_MIN || votes->classes_count > HYPOTHESES_MAX)
        return "classes: expected 2 to 64";
    for (const struct credimus_guesses *member = votes->members; member < votes->members + votes->members_count;
         member++) {
        if (member->cases != votes->rows) return "members: each needs a guess for every row";
        if (!library_answers_are_within(member->answers, votes->rows, CREDIMUS_UNREADABLE, votes->classes_count))
            return "answers: one is not among the classes";
    }
    return NULL;
}

static const char *draw_check_sizes(const struct credimus_votes *votes, uint32_t size) {
    if (votes->rows > INT32_MAX) return "rows: there are too many";
    return size < 2 || size > CREDIMUS_SAMPLE_MAX ? "size: a sample has 2 to 100000 cases" : NULL;
}

size_t credimus_draw_size(const struct credimus_votes *votes, uint32_t sample_size) {
    return draw_crowd_size(votes, NULL, sample_size);
}

size_t draw_crowd_size(const struct credimus_votes *votes, const struct crowd_votes *crowd, uint32_t sample_size) {
    struct draw_state unused;
    const bool is_possible = votes->members_count <= (crowd != NULL ? CROWD_MEMBERS_MAX : MEMBERS_MAX) &&
                             draw_check_sizes(votes, sample_size) == NULL;
    return is_possible ? draw_lay_out(NULL, votes, crowd, sample_size, &unused) : SIZE_MAX;
}

static const char *draw_check_names(const struct credimus_votes *votes) {
    for (uint32_t c = 0; c < votes->classes_count; c++)
        for (uint32_t other = 0; other < c; other++)
            if (strcmp(votes->classes[c], votes->classes[other]) == 0) return "classes: two of them are the same";
    for (size_t row = 0; row < votes->rows; row++)
        if (lottery_subject(votes, row).bytes - 1 >= SUBJECT_BYTES_MAX) return "subjects: each has 1 to 400 bytes";
    return NULL;
}

static void draw_count_ballots(struct draw_state *state) {
    const size_t rows = state->votes.rows;
    uint16_t *ballots = memset(state->ballots, 0, rows * sizeof *ballots);
    size_t cases = 0;
    for (size_t row = 0; row < rows && state->crowd != NULL; row++) ballots[row] = state->crowd->rows[row].count;
    for (uint32_t m = 0; m < state->votes.members_count && state->crowd == NULL; m++) {
        const int8_t *answers = state->votes.members[m].answers;
        for (size_t row = 0; row < rows; row++)
            ballots[row] = (uint16_t)(ballots[row] + (answers[row] != CREDIMUS_UNREADABLE));
    }
    for (size_t row = 0; row < rows; row++) cases += ballots[row] >= state->shown.stamp.witnesses;
    state->shown.cases = cases;
}

/* How many members have a say on a case, as a rule. */
static uint32_t draw_panel_size(const struct credimus_votes *votes, const struct crowd_votes *crowd) {
    size_t cases[MEMBERS_MAX + 1] = {0};
    uint32_t median = 1;
    if (crowd == NULL || votes->members_count <= MEMBERS_MAX) return votes->members_count;
    for (size_t row = 0; row < votes->rows; row++) cases[crowd->rows[row].count]++;
    for (size_t below = cases[1]; 2 * below < votes->rows - cases[0];) below += cases[++median];
    return median;
}

uint32_t draw_usual_witnesses(const struct credimus_votes *votes, const struct crowd_votes *crowd) {
    return quorum_minority(draw_panel_size(votes, crowd)) + 1;
}

/* Completes a new stamp, or holds the votes against an old one. The text is for the lots, which withholding does not change. */
static enum status draw_stamp(struct draw_state *state, char ret_text[CREDIMUS_STAMP_SIZE], const char **ret_fault) {
    struct credimus_stamp *stamp = &state->shown.stamp;
    struct hash digest;
    if (stamp->witnesses == 0) stamp->witnesses = draw_usual_witnesses(&state->votes, state->crowd);
    draw_count_ballots(state);
    if (lottery_digest_crowd(&state->votes, state->crowd, state->ballots, state->work, &digest) != STATUS_OK)
        return library_refuse(STATUS_DUPLICATE, "subjects: two of them are the same", ret_fault);
    if (stamp->members != 0 &&
        (stamp->members != state->votes.members_count || memcmp(stamp->digest, digest.bytes, HASH_BYTES) != 0))
        return library_refuse(STATUS_CONFLICT,
                              "votes: they have changed since the draw, or the sample is of other votes", ret_fault);
    const bool withholds = stamp->withholds;
    stamp->members = state->votes.members_count;
    memcpy(stamp->digest, digest.bytes, HASH_BYTES);
    stamp->withholds = false;
    credimus_stamp_write(stamp, ret_text);
    TRY((enum status)credimus_stamp_read(ret_text, strlen(ret_text), stamp, ret_fault));
    stamp->withholds = withholds;
    if (stamp->size <= state->shown.cases) return STATUS_OK;
    return library_refuse(STATUS_TOO_MANY, "size: the sample is larger than the table", ret_fault);
}

static bool draw_row_precedes(const void *a, const void *b) {
    return ((const struct draw_place *)a)->row < ((const struct draw_place *)b)->row;
}

int credimus_spot_draw(const struct credimus_votes *votes, const struct credimus_stamp *stamp,
                       struct credimus_draw *draw, size_t size, const char **fault) {
    return draw_crowd(votes, NULL, stamp, draw, size, fault);
}

int draw_crowd(const struct credimus_votes *votes, const struct crowd_votes *crowd,
               const struct credimus_stamp *stamp, struct credimus_draw *draw, size_t size, const char **fault) {
    struct draw_state *state = (struct draw_state *)draw;
    const struct credimus_stamp given = *stamp;
    char text[CREDIMUS_STAMP_SIZE];
    const char *flaw = draw_check_sizes(votes, given.size);
    if (flaw == NULL && crowd == NULL) flaw = draw_check_guesses(votes);
    if (flaw == NULL) flaw = draw_check_names(votes);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    if (size < draw_crowd_size(votes, crowd, given.size))
        return (int)library_refuse(STATUS_NO_SPACE, "size: it is less than credimus_draw_size", fault);
    (void)draw_lay_out(draw, votes, crowd, given.size, state);
    draw->stamp = given;
    const enum status status = draw_stamp(state, text, fault);
    if (status != STATUS_OK) return (int)status;

    lottery_draw(votes, state->ballots, draw->stamp.witnesses, slice_of_text(text), given.size, state->lots,
                 (uint32_t *)state->work);
    for (uint32_t i = 0; i < given.size; i++) state->places[i] = (struct draw_place){state->lots[i].row, i};
    heap_sort(state->places, given.size, sizeof *state->places, draw_row_precedes);
    for (uint32_t i = 0; i < given.size; i++) state->sample[i] = state->places[i].row;
    draw->sample = state->sample;
    draw->ballots = state->ballots;
    return 0;
}

static bool draw_is_confidence(uint32_t confidence) {
    return confidence == 0 || (confidence >= 50 && confidence <= 99);
}

uint32_t credimus_spot_reach(size_t cases, uint32_t sample_size, uint32_t confidence) {
    const bool is_possible =
        sample_size >= 2 && sample_size <= CREDIMUS_SAMPLE_MAX && sample_size <= cases && cases <= INT32_MAX;
    return is_possible && draw_is_confidence(confidence) ? spot_reach((uint32_t)cases, sample_size, confidence) : 0;
}

static const char *draw_check_terms(const struct draw_state *state, const int8_t *truths,
                                    const struct credimus_spot_terms *terms) {
    const uint32_t size = state->shown.stamp.size, classes = state->votes.classes_count;
    if (state->shown.sample == NULL) return "draw: it has failed";
    if (terms->one_in < ONE_IN_MIN || terms->one_in > ONE_IN_MAX) return "one_in: expected 2 to 1000000";
    if (!draw_is_confidence(terms->confidence)) return "confidence: expected 50 to 99";
    if (terms->is_by_class && terms->confidence > 0) return "confidence: a bound by class holds only on average";
    if (terms->one_in > credimus_spot_reach(state->shown.cases, size, terms->confidence))
        return "one_in: the sample is too small for these odds";
    if (!library_answers_are_within(truths, size, CREDIMUS_NO_ANSWER, classes))
        return "truths: one is not among the classes";
    if (terms->is_by_class && !library_answers_are_within(truths, size, 0, classes))
        return "truths: a bound by class needs the class of every drawn case";
    return NULL;
}

int credimus_spot_decide(struct credimus_draw *draw, const int8_t *truths, const struct credimus_spot_terms *terms,
                         uint8_t *fates, const struct credimus_ballots *verdicts, struct credimus_spot_report *report,
                         const char **fault) {
    struct draw_state *state = (struct draw_state *)draw;
    const char *flaw = draw_check_terms(state, truths, terms);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    for (uint32_t i = 0; i < draw->stamp.size; i++)
        state->known[state->places[i].place] = (struct opinion_known){state->places[i].row, truths[i]};
    const struct spot_check check = {.votes = &state->votes,
                                     .ballots = state->ballots,
                                     .ties = (const uint32_t *)state->work,
                                     .sample = state->known,
                                     .size = draw->stamp.size,
                                     .cases = (uint32_t)draw->cases,
                                     .witnesses = draw->stamp.witnesses,
                                     .terms = *terms,
                                     .tested = state->tested,
                                     .crowd = state->crowd,
                                     .ret_members = state->members,
                                     .ret_withheld = draw->stamp.withholds ? &state->withheld : NULL};
    spot_decide(&check, state->rule, fates, verdicts, report);
    state->decided = check;
    return 0;
}

const struct spot_check *draw_last_check(const struct credimus_draw *draw) {
    return &((const struct draw_state *)draw)->decided;
}

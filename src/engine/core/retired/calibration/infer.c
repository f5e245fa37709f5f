/* Runs the four steps of calibration in memory laid out once. */
#include "retired/calibration/calibration.h"

#include <string.h>

#include "retired/calibration/choice.h"
#include "retired/calibration/copies.h"
#include "retired/calibration/pieces.h"
#include "retired/calibration/report.h"
#include "retired/calibration/sharpness.h"
#include "retired/calibration/temper.h"

_Static_assert(CALIBRATION_ONE == FIXED_ONE, "shares are in Q12");

/* The global candidate goes first if it differs from the local one on more than 1/32 of the questions. */
enum { STORIES_APART = 32 };
/* A story is the belief that EM reaches from one start. */
enum { STORIES = CALIBRATION_START_CANARIES };

struct workspace {
    const struct calibration_input *input;
    struct canaries canaries; /* those that are used */
    struct fixed_tables *tables;
    struct answers answers;
    struct copies copies;
    struct em em;
    struct temper temper;
    uint32_t *copy_mass; /* [answer], Q12: the local one */
    uint16_t *weight;    /* [answer], Q12: after the current discount */
    uint16_t *voice;     /* [member], Q12: the mean of its weights under the global discount */
    int32_t *skill;      /* [member], Q12 */
    int32_t *first_skill;
    bool *low;                /* [member] */
    uint8_t *known;           /* [question]: for canaries_teach */
    uint16_t *story[STORIES]; /* beliefs: [question * labels + label], Q12 */
    uint16_t *belief;
    uint16_t *above;
    uint8_t *label[CALIBRATION_CANDIDATES_MAX]; /* [question], of each candidate */
    uint8_t *decided;
    struct calibration_member *member;
};

/* The stories, with their mirror images for two labels. */
static uint32_t stories_of(uint32_t labels) { return labels == 2 ? 2 * STORIES : STORIES; }

static void take_beliefs(struct workspace *work, struct arena *arena, const struct calibration_input *input) {
    size_t shares = (size_t)input->questions * input->labels;
    for (int i = 0; i < STORIES; i++) work->story[i] = PIECES(arena, work->story[i], shares);
    work->belief = PIECES(arena, work->belief, shares);
    work->above = PIECES(arena, work->above, shares);
    for (uint32_t i = 0; i <= stories_of(input->labels); i++)
        work->label[i] = PIECES(arena, work->label[i], input->questions);
    work->decided = PIECES(arena, work->decided, input->questions);
    work->known = PIECES(arena, work->known, input->questions);
}

/* `work` contains pointers to itself, so it must not move. */
static void take_all(struct workspace *work, struct arena *arena, const struct calibration_input *input) {
    work->tables = PIECES(arena, work->tables, 1);
    work->answers = answers_take(arena, input);
    work->copies = copies_take(arena, input->members, input->labels);
    work->em = em_take(arena, &work->answers, work->tables);
    work->copy_mass = PIECES(arena, work->copy_mass, input->entry_count);
    work->temper = temper_take(arena, &work->em, work->copy_mass);
    work->weight = PIECES(arena, work->weight, input->entry_count);
    work->voice = PIECES(arena, work->voice, input->members);
    work->skill = PIECES(arena, work->skill, input->members);
    work->first_skill = PIECES(arena, work->first_skill, input->members);
    work->low = PIECES(arena, work->low, input->members);
    work->member = PIECES(arena, work->member, input->members);
    take_beliefs(work, arena, input);
}

size_t calibration_bytes(const struct calibration_input *input) {
    struct workspace work = {0};
    struct arena measure = {0};
    if (answers_check_sizes(input) != STATUS_OK) return 0;
    take_all(&work, &measure, input);
    return measure.used;
}

/* ---- Stories ---- */

/* The mean weight of each member's answers, rounded down. */
static void measure_voices(struct workspace *work) {
    const struct answers *answers = &work->answers;
    for (uint32_t member = 0; member < answers->members; member++) work->voice[member] = 0;
    uint64_t sum[MEMBERS_MAX] = {0};
    for (uint32_t i = 0; i < answers->begin[answers->questions]; i++)
        sum[answers->row_member[answers->row[i]]] += work->weight[i];
    for (uint32_t member = 0; member < answers->members; member++)
        if (answers->reports[member] > 0) work->voice[member] = (uint16_t)(sum[member] / answers->reports[member]);
}

static void weigh_locally(struct workspace *work) {
    for (uint32_t i = 0; i < work->answers.begin[work->answers.questions]; i++)
        work->weight[i] = (uint16_t)(FIXED_ONE * FIXED_ONE / (FIXED_ONE + work->copy_mass[i]));
}

static void tell_story(struct workspace *work, enum calibration_start start, const bool *counted,
                       const struct em_stage *schedule) {
    em_vote(&work->answers, work->weight, counted, work->story[start]);
    em_run(&work->em, work->weight, schedule, work->story[start]);
}

/* Only the first starts with the global discount; all four end with the local one. */
static void tell_stories(struct workspace *work) {
    uint16_t *global = work->story[CALIBRATION_START_GLOBAL];
    tell_story(work, CALIBRATION_START_GLOBAL, NULL, EM_HOT);
    weigh_locally(work);
    em_run(&work->em, work->weight, EM_END, global);
    skill_of(&work->em, work->skill);
    skill_low_half(&work->answers, work->skill, work->low);
    tell_story(work, CALIBRATION_START_LOCAL, NULL, EM_HOT);
    tell_story(work, CALIBRATION_START_COLD, NULL, EM_COLD);
    tell_story(work, CALIBRATION_START_LOW, work->low, EM_LOW);
}

/* ---- Candidates ---- */

static uint32_t stories_apart(const struct workspace *work) {
    uint32_t labels = work->answers.labels;
    uint32_t apart = 0;
    for (uint32_t question = 0; question < work->answers.questions; question++) {
        size_t at = (size_t)question * labels;
        apart += fixed_first_largest(work->story[CALIBRATION_START_GLOBAL] + at, labels) !=
                 fixed_first_largest(work->story[CALIBRATION_START_LOCAL] + at, labels);
    }
    return apart;
}

/* Lists the candidates in order of preference. */
static void line_up(const struct workspace *work, struct calibration_result *result) {
    bool global_first = STORIES_APART * stories_apart(work) > work->answers.questions;
    for (uint32_t i = 0; i < stories_of(work->answers.labels); i++) {
        uint32_t start = i % STORIES;
        if (!global_first && start <= CALIBRATION_START_LOCAL) start = CALIBRATION_START_LOCAL - start;
        result->candidates[result->candidate_count++] =
            (struct calibration_candidate){.start = (enum calibration_start)start, .mirrored = i >= STORIES};
    }
}

/* The members who may have known the canaries: in version 1 those below chance, in version 2 the less skilled half. */
static const bool *infer_find_suspects(struct workspace *work) {
    if (work->input->version > 1) return work->low;
    for (uint32_t i = 0; i < work->answers.members; i++) work->low[i] = work->first_skill[i] < 0;
    return work->low;
}

/* Leaked canaries are ignored. In version 2, even a suspected leak drops their candidate. */
static void take_canaries(struct workspace *work, struct calibration_result *result) {
    work->canaries = (struct canaries){work->input->canaries, work->input->canary_count};
    uint32_t deviations = choice_leak(&work->answers, infer_find_suspects(work), work->canaries);
    result->leak = deviations == 3;
    if (result->leak) work->canaries.count = 0;
    if (work->input->version == 1 || work->canaries.count == 0 || deviations > 0) return;
    canaries_mark(work->canaries, work->answers.questions, work->known);
    result->candidates[result->candidate_count++].start = CALIBRATION_START_CANARIES;
}

/* The candidate's belief in work->belief; a mirror image exchanges the two labels. */
static void set_belief(struct workspace *work, const struct calibration_candidate *candidate) {
    size_t shares = (size_t)work->answers.questions * work->answers.labels;
    bool from_canaries = candidate->start == CALIBRATION_START_CANARIES;
    work->temper.known = from_canaries ? work->known : NULL;
    if (from_canaries) {
        canaries_vote(&work->answers, work->tables, work->known, work->belief);
        return;
    }
    const uint16_t *story = work->story[candidate->start];
    for (size_t i = 0; i < shares; i++) work->belief[i] = story[candidate->mirrored ? i ^ 1 : i];
}

/* The canary score of the candidate in the workspace, in bits, Q12. */
static int64_t ask_canaries(const struct workspace *work, int32_t *ret_sharpness) {
    *ret_sharpness = FIXED_ONE;
    if (work->input->version > 1) return sharpness_learn(&work->temper, work->canaries, ret_sharpness);
    return choice_canary_bits(work->tables, work->input->rule, work->above, work->answers.labels, work->canaries);
}

/* Tempers twice, since the first posterior gives better skill estimates. Heads are counted with the untempered
 * skills. Leaves the posteriors in the workspace. */
static void infer_assess_candidate(struct workspace *work, struct calibration_candidate *candidate) {
    set_belief(work, candidate);
    temper_belief(&work->temper, work->belief, work->above);
    struct heads heads = skill_count(&work->answers, work->temper.skill, work->voice);
    temper_belief(&work->temper, work->belief, work->above);
    candidate->heads_plain = heads.plain;
    candidate->heads_by_voice = heads.by_voice;
    candidate->heads = (int32_t)fixed_divide((int64_t)heads.plain + heads.by_voice, 2);
    candidate->common_error = work->temper.rho;
    candidate->mass = heads.mass;
    candidate->score = choice_score(candidate->heads, ask_canaries(work, &candidate->sharpness));
}

static void write_labels(const struct workspace *work, uint8_t *ret_label) {
    uint32_t labels = work->answers.labels;
    for (uint32_t question = 0; question < work->answers.questions; question++)
        ret_label[question] = (uint8_t)fixed_first_largest(work->belief + (size_t)question * labels, labels);
}

/* ---- The result ---- */

static void write_members(struct workspace *work) {
    for (uint32_t i = 0; i < work->answers.members; i++)
        work->member[i] = (struct calibration_member){.skill = work->temper.skill[i],
                                                      .first_skill = work->first_skill[i],
                                                      .reports = work->answers.reports[i],
                                                      .voice = work->voice[i],
                                                      .group = work->copies.group[i],
                                                      .head = work->answers.reports[i] >= SKILL_REPORTS_MIN,
                                                      .discounted = work->copies.discounted[i]};
}

/* Version 1: the posteriors stay as they are. */
static void report_1(struct workspace *work, struct calibration_result *result) {
    result->alarm = choice_overconfident(work->above, work->answers.labels, work->canaries);
    choice_clear(&work->answers, result->alarm, work->decided);
}

static void report_2(struct workspace *work, const struct calibration_result *result) {
    struct posterior_report report = {.label = work->label[result->winner],
                                      .sharpness = result->candidates[result->winner].sharpness};
    uint32_t rivals[CALIBRATION_CANDIDATES_MAX];
    report.rivals = choice_rivals(result->candidates, result->candidate_count, result->winner, rivals);
    for (uint32_t i = 0; i < report.rivals; i++) report.rival[i] = work->label[rivals[i]];
    report_write(&report, &work->temper, work->belief, work->decided);
}

static void infer_choose_candidate(struct workspace *work, struct calibration_result *result) {
    struct calibration_candidate *candidates = result->candidates;
    for (uint32_t i = 0; i < result->candidate_count; i++) {
        infer_assess_candidate(work, &candidates[i]);
        write_labels(work, work->label[i]);
    }
    result->winner = choice_winner(candidates, result->candidate_count);
    for (uint32_t i = 0; i < result->winner; i++) result->best += candidates[i].kept;
    /* Recomputed, because storing every candidate's posteriors would dominate memory. */
    infer_assess_candidate(work, &candidates[result->winner]);
    if (work->input->version == 1) report_1(work, result);
    if (work->input->version > 1) report_2(work, result);
    result->decided_count = choice_decide(work->answers.questions, work->label, candidates, result->candidate_count,
                                          result->winner, work->decided);
    result->margin = choice_margin(candidates, result->candidate_count, result->winner);
}

static struct calibration_result result_of(const struct workspace *work) {
    return (struct calibration_result){.members = work->answers.members,
                                       .labels = work->answers.labels,
                                       .questions = work->answers.questions,
                                       .decided = work->decided,
                                       .posterior = work->belief,
                                       .posterior_above = work->above,
                                       .member = work->member};
}

enum status calibration_run(void *memory, size_t bytes, const struct calibration_input *input,
                            struct calibration_result *ret_result) {
    struct workspace work = {0};
    struct arena arena;
    TRY(answers_check_sizes(input));
    TRY(answers_check(input));
    if (bytes < calibration_bytes(input)) return STATUS_NO_SPACE;
    arena_init(&arena, memory, bytes);
    take_all(&work, &arena, input);
    fixed_tables_init(work.tables);
    work.input = input;
    work.em.by_record = input->version > 1 && input->canary_count > 0;
    answers_load(&work.answers, input);
    copies_find(&work.copies, &work.answers, work.copy_mass, work.weight);
    measure_voices(&work);
    tell_stories(&work);

    struct calibration_result result = result_of(&work);
    line_up(&work, &result);
    em_count(&work.em, work.story[result.candidates[0].start]);
    skill_of(&work.em, work.first_skill);
    take_canaries(&work, &result);
    infer_choose_candidate(&work, &result);
    result.label = work.label[result.winner];
    write_members(&work);
    *ret_result = result;
    return STATUS_OK;
}

const char *calibration_start_name(enum calibration_start start) {
    static const char *const names[] = {"global", "local", "cold", "low", "canaries"};
    CHECK((uint32_t)start <= CALIBRATION_START_CANARIES);
    return names[start];
}

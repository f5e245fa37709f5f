/* A spot check's bound holds only if nobody has a choice left once the seed is known. This follows the first honest member to execute each
 * height, and holds each check to that: one range of cases, one sample, one set of answers, one table and one record. It keeps the ballot
 * boxes itself, so it knows the table whatever the members say. */
#include <inttypes.h>
#include <stdlib.h>

#include "arrays/group_table.h"
#include "base/check.h"
#include "base/rules.h"
#include "conformal/lottery.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"
#include "sim/world.h"
#include "text/text.h"

struct check_model {
    uint64_t jury;     /* the rest is about this one */
    struct text boxes; /* oldest first */
    uint64_t ended, taken;
    bool is_open;
    struct open_check open;         /* as the last height left it */
    uint8_t checker_key[KEY_BYTES]; /* as the last height left it, like the next */
    bool is_checker;
    bool has_succeeded; /* a successor has begun since the last height */
    bool has_lapsed;    /* in this height, as `lapsed` */
    struct group_check lapsed;
};

static struct check_model *check_model_of(struct sim *sim, uint64_t jury) {
    if (sim->check_model == NULL) sim->check_model = calloc(1, sizeof *sim->check_model);
    struct check_model *model = sim->check_model;
    CHECK(model != NULL);
    if (jury <= model->jury) return model;
    if (model->is_open) sim_violation(sim, "a spot check has ended without a record", "its jury has ended");
    text_free(&model->boxes);
    *model = (struct check_model){.jury = jury, .boxes.is_unbounded = true};
    return model;
}

void sim_check_model_close(struct sim *sim) {
    if (sim->check_model != NULL) text_free(&sim->check_model->boxes);
    free(sim->check_model);
}

static bool check_model_follows(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    return sim->config.has_checks && sim_honest(body) && machine_height(body->machine) > sim->finals_count;
}

/* Tables. */

/* On the heap. NULL if its jury has ended since. Subjects are borrowed from the table itself. */
static struct group_table *check_model_draw(struct sim *sim, const struct group_check *check) {
    const struct check_model *model = check_model_of(sim, 0);
    if (model->jury != check->link.jury) return NULL;
    uint8_t *boxes = malloc(model->boxes.bytes), *end = boxes + model->boxes.bytes, *newest = end;
    CHECK(boxes != NULL);
    for (struct reader rest = reader_of(slice_of(model->boxes.data, model->boxes.bytes)); rest.bytes > 0;) {
        const struct reader start = rest;
        struct ballot_box box;
        MUST(ballot_box_take(&rest, &box));
        if (box.before.number < check->after.number || box.before.number >= check->until.at.number) continue;
        newest -= start.bytes - rest.bytes;
        memcpy(newest, start.data, start.bytes - rest.bytes);
    }
    struct group_table *table = malloc(group_table_bytes(check, (size_t)(end - newest)));
    CHECK(table != NULL);
    MUST(group_table_draw(check, slice_of(newest, (size_t)(end - newest)), table));
    free(boxes);
    return table;
}

bool sim_check_model_truths(struct sim_member *body, const struct group_check *check,
                            int8_t ret_answers[CHECK_SAMPLE_MAX]) {
    struct group_table *table = check_model_draw(body->sim, check);
    if (table == NULL) return false;
    for (uint32_t i = 0; i < check->size; i++) {
        const struct item_subject subject = {slice_of_text(SIM_JURY),
                                             lottery_subject(&table->votes, table->drawn[i])};
        struct question_id question = {{0}};
        const enum status named = machine_subject_id(body->machine, &subject, &question);
        ret_answers[i] = named == STATUS_OK ? (int8_t)sim_jury_class(body->sim, &question, 0) : 0;
    }
    free(table);
    return true;
}

static bool check_model_has_summary(struct sim *sim, const struct group_check *check, struct slice summary) {
    uint8_t bytes[CHECK_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct group_table *table = check_model_draw(sim, check);
    if (table == NULL) return true;
    group_table_decide(table);
    check_summary_put(&writer, check, &table->summary);
    free(table);
    return slice_equal(writer_slice(&writer), summary);
}

void sim_check_model_summary(struct sim_member *body, const struct group_check *check, struct slice summary) {
    if (!check_model_has_summary(body->sim, check, summary))
        sim_violation(body->sim, "honest members compute different tables", "member %u", body->number);
}

/* Progress. */

static struct hash check_model_opening(struct group_check check) {
    uint8_t bytes[GROUP_CHECK_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct hash digest;
    check.stage = CHECK_COMMITTING;
    check.has_answers = false;
    check.block = (struct hash){{0}};
    check.ended_us = 0;
    for (struct check_member *one = check.members; one < check.members + check.members_count; one++) {
        one->part = PART_NONE;
        one->said = (struct hash){{0}};
    }
    group_check_put(&writer, &check);
    sha256_of(writer_slice(&writer), &digest);
    return digest;
}

/* A secret counts only if it was bound before any was known. Returns what is wrong, or NULL. */
static const char *check_model_judge_parts(const struct group_check *before, const struct group_check *after) {
    for (uint32_t i = 0; i < after->members_count; i++) {
        const struct check_member *was = &before->members[i], *is = &after->members[i];
        if (is->part == was->part && hash_equal(&is->said, &was->said)) continue;
        if (group_check_is_drawn(before)) return "a spot check has a second sample";
        if (is->part != was->part + 1) return "a member has changed its part in a draw";
        if (is->part == PART_COMMITTED && before->stage != CHECK_COMMITTING) return "a commitment came too late";
        if (is->part == PART_COMMITTED) continue;
        const struct hash commitment = check_commitment(is->place, is->said.bytes);
        if (!hash_equal(&commitment, &was->said)) return "a secret is not the one that was committed to";
        if (before->stage != (i == after->checker ? CHECK_DRAWING : CHECK_REVEALING))
            return "a secret came out of turn";
    }
    return NULL;
}

static const char *check_model_judge_step(const struct group_check *before, const struct group_check *after) {
    const struct hash openings[] = {check_model_opening(*before), check_model_opening(*after)};
    if (!hash_equal(&openings[0], &openings[1])) return "a spot check has changed since its opening";
    if (!hash_equal(&before->block, &after->block)) return "a spot check is drawn again without a cause";
    if (after->stage < before->stage) return "a spot check has gone back";
    if (before->has_answers && (!after->has_answers || memcmp(before->answers, after->answers, after->size) != 0))
        return "a checker has changed its answers";
    return check_model_judge_parts(before, after);
}

/* Liars alone must never know the seed, unless honest members have lost their keys meanwhile. */
static bool check_model_has_honest_secret(const struct sim *sim, const struct open_check *open) {
    if (sim->liars > quorum_minority(open->record.members_count)) return true;
    for (uint32_t i = 0; i < open->record.members_count; i++) {
        const struct check_member *one = &open->record.members[i];
        if (!sim->liar[one->place] && (one->part == PART_REVEALED || member_set_has(&open->gone, one->place)))
            return true;
    }
    return false;
}

static bool check_model_has_new_key(const struct sim_member *body, const struct check_model *model) {
    const uint32_t checker = model->open.record.members[model->open.record.checker].place;
    return memcmp(machine_roster(body->machine)->keys[checker], model->checker_key, KEY_BYTES) != 0;
}

/* Only a checker that has lost its secret unseen may have another draw, and then nobody keeps its part. */
static void check_model_allow_new_draw(const struct sim_member *body, struct check_model *model,
                                       const struct group_check *check) {
    struct group_check *before = &model->open.record;
    if (!model->is_open || !before->is_strict || group_check_is_drawn(before) ||
        hash_equal(&before->block, &check->block))
        return;
    if (!model->has_succeeded && !check_model_has_new_key(body, model)) return;
    before->block = check->block;
    before->stage = CHECK_COMMITTING;
    for (struct check_member *one = before->members; one < before->members + before->members_count; one++) {
        one->part = PART_NONE;
        one->said = (struct hash){{0}};
    }
}

static void check_model_advance(struct sim_member *body, struct check_model *model, const struct group_check *check) {
    struct sim *sim = body->sim;
    check_model_allow_new_draw(body, model, check);
    const char *wrong = model->is_open ? check_model_judge_step(&model->open.record, check) : NULL;
    if (!model->is_open && group_check_is_drawn(check)) wrong = "a secret came out of turn";
    if (check->link.number != model->ended + 1 || check->after.number < model->taken)
        wrong = "cases are in two spot checks";
    else if (check->after.number - model->taken > check->skipped)
        wrong = "cases are passed over unseen";
    if (wrong != NULL) sim_violation(sim, wrong, "spot check %" PRIu64, check->link.number);
}

/* Ends. */

static void check_model_end(struct sim_member *body, const struct group_check *check) {
    struct sim *sim = body->sim;
    struct check_model *model = check_model_of(sim, check->link.jury);
    uint8_t bytes[CHECK_VALUE_BYTES_MAX];
    struct writer summary = writer_of(bytes, sizeof bytes);
    check_model_advance(body, model, check);
    model->has_lapsed = check->stage == CHECK_LAPSED && model->is_open;
    model->lapsed = *check;
    model->is_open = false;
    model->ended++;
    model->taken = check->until.at.number;
    sim->report.lapsed_checks += check->stage == CHECK_LAPSED;
    if (check->stage == CHECK_LAPSED) return;
    sim->report.checks++;
    check_summary_put(&summary, check, &check->summary);
    const uint32_t heads = roster_heads(machine_roster(body->machine));
    const bool is_guarded = sim->liars <= quorum_minority(heads) || (quorum_is_small(heads) && sim->liars < heads);
    struct group_check as_opened = *check;
    as_opened.is_strict = model->open.record.is_strict;
    if (is_guarded && !check_model_has_summary(sim, &as_opened, writer_slice(&summary)))
        sim_violation(sim, "a spot check has a second table", "number %" PRIu64, check->link.number);
}

/* Nothing that liars do may let an honest member's check lapse. Under the newest rules no ordinary event may either, while it is a member. */
static bool check_model_may_lapse(const struct sim_member *body, const struct check_model *model) {
    const struct check_member *checker = &model->lapsed.members[model->lapsed.checker];
    const struct roster *roster = machine_roster(body->machine);
    struct machine_topic topic;
    if (model->open.lapses_us <= model->lapsed.ended_us) return true;
    if (machine_find_topic(body->machine, slice_of_text(SIM_JURY), &topic) != STATUS_OK) return true;
    const bool is_lasting = model->open.record.is_strict, is_liars = body->sim->liar[checker->place];
    if (is_lasting ? is_liars : model->has_succeeded) return true;
    if (model->lapsed.has_answers) return is_liars && roster->rules >= RULES_LASTING_CHECKS;
    if (is_liars || !roster_has(roster, checker->place)) return true;
    return !is_lasting && (check_model_has_new_key(body, model) ||
                           !checkers_have(&topic.record.terms.jury.checkers, slice_of_text(checker->name)));
}

void sim_check_model_leaf(struct sim_member *body, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct ballot_box box;
    struct group_check check;
    if (!check_model_follows(body)) return;
    if (ballot_box_take(&reader, &box) == STATUS_OK && strcmp(box.link.topic, SIM_JURY) == 0)
        text_put(&check_model_of(body->sim, box.link.jury)->boxes, bytes.data, bytes.bytes);
    else if (group_check_read(bytes, &check) == STATUS_OK)
        check_model_end(body, &check);
}

static void check_model_follow(struct sim_member *body, struct check_model *model, const struct open_check *open) {
    struct sim *sim = body->sim;
    const uint32_t checker = open->record.members[open->record.checker].place;
    struct machine_topic jury;
    MUST(machine_find_topic(body->machine, slice_of_text(SIM_JURY), &jury));
    const bool is_checker = machine_is_checker(body->machine, &jury.record, checker);
    if (model->is_open && check_model_has_new_key(body, model))
        sim_check_events_count(sim, CHECK_EVENT_KEY, &model->open);
    if (model->is_open && model->is_checker && !is_checker)
        sim_check_events_count(sim, CHECK_EVENT_REPLACED, &model->open);
    if (!model->is_open || open->record.stage != model->open.record.stage) {
        sim_trace(sim, "spot check %" PRIu64 " is %s", open->record.link.number,
                  check_stage_name(open->record.stage));
        sim_check_events_expect(sim);
    }
    check_model_advance(body, model, &open->record);
    if (group_check_is_drawn(&open->record) && !check_model_has_honest_secret(sim, open))
        sim_violation(sim, "liars alone have drawn a sample", "spot check %" PRIu64, open->record.link.number);
    sim->report.opened_checks += !model->is_open;
    memcpy(model->checker_key, machine_roster(body->machine)->keys[checker], KEY_BYTES);
    model->is_checker = is_checker;
    model->is_open = true;
    model->open = *open;
}

void sim_check_model_height(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (!check_model_follows(body)) return;
    const struct open_check *open = machine_open_check(body->machine, slice_of_text(SIM_JURY));
    struct check_model *model = check_model_of(sim, open != NULL ? open->record.link.jury : 0);
    if (model->has_lapsed && !check_model_may_lapse(body, model))
        sim_violation(sim, "a spot check has lapsed without a cause", "number %" PRIu64, model->ended);
    model->has_lapsed = false;
    if (open == NULL && model->is_open)
        sim_violation(sim, "a spot check has ended without a record", "number %" PRIu64, model->ended + 1);
    if (open != NULL) check_model_follow(body, model, open);
    model->has_succeeded = false;
}

void sim_check_model_succeed(struct sim *sim) { check_model_of(sim, 0)->has_succeeded = true; }

#include "labels_cli/spot/group/spot_group.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "conformal/lottery.h"
#include "jury/known.h"
#include "publish/check_json.h"
#include "tables_cli/confined/confined.h"

static enum status spot_group_refuse_reply(struct spot_group *group) {
    return importer_fail(&group->session->run.importer, STATUS_BAD_FORMAT,
                         "the member's account of this spot check can't be read");
}

enum status spot_group_take_terms(struct spot_group *group, const json_t *jury, const json_t *terms) {
    json_t *classes = json_object_get(jury, "hypotheses");
    const long long one_in = reply_whole(terms, "one_in");
    const size_t count = json_array_size(classes);
    if (count < HYPOTHESES_MIN || count > HYPOTHESES_MAX || one_in < ONE_IN_MIN || one_in > ONE_IN_MAX)
        return spot_group_refuse_reply(group);
    json_decref(group->votes->predictions.hypotheses);
    group->votes->predictions.hypotheses = json_incref(classes);
    group->sample->terms = (struct credimus_spot_terms){
        .one_in = (uint32_t)one_in, .is_by_class = json_is_true(json_object_get(terms, "by_class"))};
    for (size_t c = 0; c < count; c++) {
        group->votes->classes[c] = json_string_value(json_array_get(classes, c));
        if (group->votes->classes[c] == NULL) return spot_group_refuse_reply(group);
    }
    return STATUS_OK;
}

/* `check` is as publish/check_json.h writes it. */
static enum status spot_group_begin(struct spot_group *group, const json_t *check) {
    TRY(spot_group_take_terms(group, check, check));
    group->sample->draw = calloc(1, sizeof *group->sample->draw);
    CHECK(group->sample->draw != NULL);
    struct credimus_stamp *stamp = &group->sample->draw->stamp;
    stamp->size = (uint32_t)reply_whole(check, "size");
    stamp->members = (uint32_t)json_array_size(json_object_get(check, "members"));
    if (stamp->size < 2 || stamp->size > CHECK_SAMPLE_MAX || stamp->members < 1 || stamp->members > MEMBERS_MAX)
        return spot_group_refuse_reply(group);
    stamp->witnesses = quorum_minority(stamp->members) + 1;
    group->sample->draw->cases = (uint32_t)reply_whole(check, "cases");
    struct hash seed;
    if (bytes_from_hex(slice_of_text(reply_text(check, "seed", "")), &seed, HASH_BYTES) != STATUS_OK)
        return spot_group_refuse_reply(group);
    bytes_to_hex(seed.bytes, HASH_BYTES, stamp->seed);
    (void)snprintf(group->sample->stamp, sizeof group->sample->stamp, SAMPLE_GROUP_MARK "%lld-%s",
                   reply_whole(check, "number"), stamp->seed);
    if (group->sample->sheet.count == 0 ||
        slice_equal(group->sample->sheet.draw, slice_of_text(group->sample->stamp)))
        return STATUS_OK;
    return importer_fail(&group->session->run.importer, STATUS_CONFLICT,
                         "%s is not the sample of spot check %lld of the jury %s", group->sample->input.name,
                         reply_whole(check, "number"), reply_text(check, "topic", ""));
}

enum status spot_group_take_sample(struct spot_group *group, json_t *check) {
    const json_t *sample = json_object_get(check, "sample");
    TRY(spot_group_begin(group, check));
    const uint32_t size = group->sample->draw->stamp.size;
    group->votes->subjects = malloc((size_t)size * SUBJECT_BYTES_MAX);
    group->votes->offsets = calloc(size + 1, sizeof *group->votes->offsets);
    CHECK(group->votes->subjects != NULL && group->votes->offsets != NULL);
    for (uint32_t i = 0; i < size; i++) {
        const struct slice subject = slice_of_text(reply_text(json_array_get(sample, i), "subject", ""));
        if (subject.bytes == 0 || subject.bytes > SUBJECT_BYTES_MAX) return spot_group_refuse_reply(group);
        memcpy(group->votes->subjects + group->votes->offsets[i], subject.data, subject.bytes);
        group->votes->offsets[i + 1] = group->votes->offsets[i] + subject.bytes;
        group->numbers[i] = (uint64_t)reply_whole(json_array_get(sample, i), "case");
        group->rows[i] = i;
    }
    group->votes->all = (struct credimus_votes){NULL,
                                                group->votes->classes,
                                                group->votes->subjects,
                                                group->votes->offsets,
                                                size,
                                                0,
                                                (uint32_t)json_array_size(group->votes->predictions.hypotheses)};
    group->votes->numbers = group->numbers;
    group->sample->draw->sample = group->rows;
    (void)json_object_del(check, "sample");
    (void)json_object_del(check, "answers");
    group->json = json_incref(check);
    return STATUS_OK;
}

static json_t *spot_group_describe(const struct certified_check *certified) {
    struct text text = {0};
    text_put_text(&text, "{");
    check_json_put(&text, &certified->record);
    text_put_text(&text, ", \"history\": {");
    check_json_put_history(&text, &certified->history);
    text_put_text(&text, "}}");
    json_t *json = json_loadb(text.data, text.bytes, 0, NULL);
    text_free(&text);
    return json;
}

/* The sample was only the member's word. */
static bool spot_group_is_as_drawn(const struct spot_group *group, const struct group_table *table,
                                   const json_t *check) {
    if (table->check->size != group->sample->draw->stamp.size ||
        strcmp(reply_text(check, "seed", ""), group->sample->draw->stamp.seed) != 0 ||
        !json_equal(json_object_get(check, "hypotheses"), group->votes->predictions.hypotheses))
        return false;
    for (uint32_t i = 0; i < table->check->size; i++)
        if (table->numbers[table->drawn[i]] != group->votes->numbers[i] ||
            !slice_equal(lottery_subject(&table->votes, table->drawn[i]), lottery_subject(&group->votes->all, i)))
            return false;
    return true;
}

enum status spot_group_take_certificate(struct spot_group *group, const struct input *input) {
    const char *const *values = group->session->run.invocation->values;
    struct certified_check *certified;
    TRY(certified_load_check(&group->session->run.importer, input, values[SPOT_GENESIS], &certified));
    confined_mark(certified->marking, false);
    const struct group_table *table = certified->table;
    const struct jury_link *link = &certified->record.link;
    json_decref(group->json);
    group->json = spot_group_describe(certified);
    if ((values[SPOT_TOPIC] != NULL &&
         (strcmp(link->topic, values[SPOT_TOPIC]) != 0 || link->number != group->number)) ||
        (group->sample->draw != NULL && !spot_group_is_as_drawn(group, table, group->json))) {
        certified_check_free(certified);
        return importer_fail(&group->session->run.importer, STATUS_CONFLICT,
                             "%s is of another spot check, or of another sample than the member has shown",
                             input->name);
    }
    group->certified = certified;
    if (group->sample->draw == NULL) TRY(spot_group_begin(group, group->json));
    group->votes->all = table->votes;
    group->sample->terms = table->spot.terms;
    group->votes->numbers = table->numbers;
    group->sample->draw->cases = table->votes.rows;
    group->sample->draw->sample = table->drawn;
    group->sample->draw->ballots = table->ballots;
    for (uint32_t m = 0; m < table->votes.members_count; m++)
        spot_texts_add(&group->votes->names, command_json_text(certified->record.members[m].name));
    return STATUS_OK;
}

/* What a reader of the table must know besides its figures. */
static void spot_group_remark(struct spot_texts *remarks, const struct group_check *check,
                              const struct check_history *history) {
    const struct check_immediate *immediate = &check->summary.immediate;
    const char *checker = check->members[check->checker].name;
    spot_texts_add(
        remarks,
        json_sprintf(
            "This is spot check %" PRIu64
            " of the jury %s. The group drew the sample, %s answered it, and the group signed the table, without any later reviews. "
            "The bound holds if %s is honest, and fewer than a third of the members lie.",
            check->link.number, check->link.topic, checker, checker));
    if (immediate->decided > 0)
        spot_texts_add(
            remarks,
            json_sprintf(
                "The jury's immediate verdicts were wrong in %u of the %u drawn cases, which puts their error rate at %.1f to %.1f %%. Their bound of 1 in %u: %s.",
                immediate->wrong, check->size, 100.0 * immediate->low / CHECK_ONE,
                100.0 * immediate->high / CHECK_ONE, immediate->one_in, check_finding_name(immediate->finding)));
    if (check->left_out + check->skipped > 0)
        spot_texts_add(remarks, json_sprintf("The table lacks %" PRIu64 " cases that had no quorum, and %" PRIu64
                                             " that were too old%s.",
                                             check->left_out, check->skipped,
                                             check->skipped > 0 ? " or from before a successor" : ""));
    if (history->lapsed > 0)
        spot_texts_add(remarks,
                       json_sprintf("%" PRIu64 " of this jury's %" PRIu64 " spot checks lapsed, with %" PRIu64
                                    " cases. A checker can hide a bad result that way.",
                                    history->lapsed, history->ended, history->lapsed_cases));
    if (history->ended > check->link.number)
        spot_texts_add(
            remarks, json_sprintf("This is not the latest: spot check %" PRIu64 " has ended since.", history->ended));
    if (history->opened > history->ended)
        spot_texts_add(
            remarks,
            json_sprintf("Spot check %" PRIu64 " has been opened since, with a sample of its own.", history->opened));
}

enum status spot_group_decide(struct spot_group *group) {
    struct certified_check *certified = group->certified;
    struct group_table *table = certified->table;
    for (uint32_t i = 0; i < certified->record.size; i++) {
        const struct slice subject = lottery_subject(&group->votes->all, table->drawn[i]);
        if (group->answers->checked.truths[i] >= 0 &&
            group->answers->checked.truths[i] != certified->record.answers[i])
            return importer_fail(
                &group->session->run.importer, STATUS_CONFLICT,
                "this spot check is final, with another answer for \"%.*s\"; its answers can't be changed",
                (int)subject.bytes, (const char *)subject.data);
        group->answers->checked.truths[i] = certified->record.answers[i];
    }
    if (group->remarks.json != NULL) return STATUS_OK;
    spot_group_remark(&group->remarks, &certified->record, &certified->history);
    spot_texts_add(
        &group->session->notes,
        json_string(
            "The predictions and the sample's answers are from the group's certificate. Its signatures were verified, and its table was computed again."));
    return STATUS_OK;
}

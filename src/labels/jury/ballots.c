/* Ballots (jury/ballots.h). */
#include "jury/ballots.h"

#include <stdio.h>

#include "import/layout_notes.h"
#include "import/weigh/offline.h"
#include "jury/checked.h"
#include "text/array.h"
#include "text/dictionary.h"

struct ballots_work {
    struct ballots *ballots;
    const char *name; /* of the file */
    bool is_answers;
    size_t earlier_judges;              /* of the files before it */
    struct dictionary judges, subjects; /* each with its place, from 1 */
    struct dictionary votes;            /* the first `remembered`: only a judge of several files needs them */
    size_t remembered;
    const char *named, *numbered; /* a file that names its subjects, and one that doesn't */
    int8_t *table;                /* of the votes, by subject and judge, once the answers ask for it */
    size_t table_subjects;
};

static uint32_t ballots_place(struct dictionary *places, json_t *names, struct slice name) {
    struct dictionary_entry *entry;
    dictionary_enter(places, &name, 1, &entry);
    if (entry->value == 0) {
        json_t *text = json_stringn((const char *)name.data, name.bytes);
        MUST(json_array_append_new(names, text != NULL ? text : json_string("?")));
        entry->value = (uint32_t)json_array_size(names);
    }
    return entry->value - 1;
}

/* Whether two votes so far are of one judge on one subject. */
static bool ballots_repeat(struct ballots_work *work) {
    for (; work->remembered < work->ballots->count; work->remembered++) {
        struct dictionary_entry *entry;
        struct ballot ballot = work->ballots->list[work->remembered];
        uint32_t pair[] = {ballot.judge, ballot.subject};
        struct slice key = slice_of(pair, sizeof pair);
        dictionary_enter(&work->votes, &key, 1, &entry);
    }
    return work->votes.count < work->remembered;
}

static enum status ballots_add_vote(struct ballots_work *work, const struct prediction *row, uint32_t subject,
                                    struct blame *ret_blame) {
    struct ballots *ballots = work->ballots;
    char both[2 * PATH_MAX];
    struct slice name = row->judge.bytes > 0 ? row->judge : slice_of_text(work->name);
    if (row->judge.bytes > 0 && ballots->names_files) {
        (void)snprintf(both, sizeof both, "%s: %.*s", work->name, (int)name.bytes, (const char *)name.data);
        name = slice_of_text(both);
    }
    struct ballot ballot = {ballots_place(&work->judges, ballots->judges, name), subject, row->vote};
    if (ballot.judge >= BALLOTS_JUDGES_MAX || ballots->count == BALLOTS_MAX)
        return blame_line(ret_blame, row->line, STATUS_TOO_MANY, "more than %d judges or %d votes",
                          BALLOTS_JUDGES_MAX, BALLOTS_MAX);
    ballots->list = array_extended(ballots->list, ballots->count, sizeof ballot);
    ballots->list[ballots->count++] = ballot;
    if (ballot.judge >= work->earlier_judges || !ballots_repeat(work)) return STATUS_OK;
    return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                      "an earlier file has a vote of \"%.60s\" on \"%.60s\" too",
                      json_string_value(json_array_get(ballots->judges, ballot.judge)),
                      json_string_value(json_array_get(ballots->subjects, subject)));
}

static enum status ballots_take(void *context, const struct prediction *row, struct upload *upload,
                                struct blame *ret_blame) {
    struct ballots_work *work = context;
    struct ballots *ballots = work->ballots;
    (void)upload;
    *(row->is_numbered ? &work->numbered : &work->named) = work->name;
    if (work->numbered != NULL && work->named != NULL)
        return blame_line(
            ret_blame, row->line, STATUS_MISSING,
            "%.200s names its subjects and %.200s does not, so their rows can't be matched; name the column with --column subject=NAME",
            work->named, work->numbered);
    if (row->is_pending && row->truth == PLAIN_NO_VOTE) return STATUS_OK;
    size_t known = json_array_size(ballots->subjects);
    uint32_t subject = ballots_place(&work->subjects, ballots->subjects, row->subject);
    if (subject == known) {
        ballots->truths = array_extended(ballots->truths, known, sizeof *ballots->truths);
        ballots->truths[subject] = PLAIN_NO_VOTE;
    }
    if (row->truth != PLAIN_NO_VOTE && ballots->truths[subject] != PLAIN_NO_VOTE &&
        ballots->truths[subject] != row->truth)
        return blame_line(
            ret_blame, row->line, STATUS_CONFLICT,
            "\"%.60s\" has two different known answers; if that column holds predictions, name it with --column vote=NAME",
            json_string_value(json_array_get(ballots->subjects, subject)));
    if (row->truth != PLAIN_NO_VOTE) ballots->truths[subject] = row->truth;
    return work->is_answers || row->is_pending ? STATUS_OK : ballots_add_vote(work, row, subject, ret_blame);
}

static uint32_t ballots_votes_on(void *context, struct slice subject, int8_t *ret_votes) {
    struct ballots_work *work = context;
    const struct dictionary_entry *entry = dictionary_find(&work->subjects, subject);
    const size_t judges = work->judges.count;
    if (work->table == NULL) {
        work->table_subjects = work->subjects.count;
        if (entry == NULL || judges == 0 || judges > MEMBERS_MAX ||
            judges * work->table_subjects > (size_t)4 * BALLOTS_MAX)
            return 0;
        work->table = malloc(judges * work->table_subjects);
        CHECK(work->table != NULL);
        memset(work->table, -1, judges * work->table_subjects);
        for (const struct ballot *ballot = work->ballots->list; ballot < work->ballots->list + work->ballots->count;
             ballot++)
            if (ballot->vote != PLAIN_NO_VOTE)
                work->table[ballot->subject * judges + ballot->judge] = (int8_t)ballot->vote;
    }
    if (entry == NULL || entry->value > work->table_subjects) return 0;
    memcpy(ret_votes, &work->table[(entry->value - 1) * judges], judges);
    return (uint32_t)judges;
}

enum status ballots_read(struct importer *importer, struct input *inputs, size_t count, bool has_answers,
                         struct ballots *ballots) {
    struct ballots_work work = {.ballots = ballots};
    enum status status = STATUS_OK;
    uint64_t rules_met = 0;
    struct account_groups groups = {0};
    CHECK(count > 0);
    ballots->judges = json_array();
    ballots->subjects = json_array();
    const bool is_guessed = ballots->hypotheses == NULL;
    if (is_guessed) ballots->hypotheses = layouts_find_classes(importer, inputs, count);
    for (size_t i = 0; i + has_answers < count; i++) layouts_meet(importer, &inputs[i]);
    json_t *topic = json_pack("{s:O}", "hypotheses", ballots->hypotheses);
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        work.name = inputs[i].name;
        work.is_answers = has_answers && i + 1 == count;
        work.earlier_judges = work.judges.count;
        struct upload_reading reading = {.topic = topic,
                                         .subject = ballots->subject,
                                         .may_name_subject = ballots->may_name_subject,
                                         .predict = ballots_take,
                                         .context = &work,
                                         .is_measured = has_answers,
                                         .takes_truth = ballots->takes_truth,
                                         .wants_answers = work.is_answers,
                                         .votes_on = work.is_answers ? ballots_votes_on : NULL,
                                         .shares_guide = count > 1,
                                         .is_alone = count == 1};
        status = input_grouped_rows(importer, &inputs[i], &reading, &groups);
        if (status == STATUS_OK && is_guessed && i == 0) input_note_digits(importer, &reading);
        rules_met |= reading.rules_met;
    }
    account_groups_print(&groups, importer);
    status = layouts_conclude(importer, status);
    if (status == STATUS_OK && count > 1) status = input_check_rules(importer, rules_met);
    json_decref(topic);
    dictionary_free(&work.judges);
    dictionary_free(&work.subjects);
    dictionary_free(&work.votes);
    free(work.table);
    return status;
}

/* All are loaded first, since the last may have a class that the others lack. */
enum status ballots_load(struct importer *importer, const char *const *places, size_t count,
                         const struct input *first, const char *answers, struct ballots *ballots) {
    size_t all = count + (answers != NULL);
    struct input *inputs = calloc(count + 1, sizeof *inputs);
    enum status status = STATUS_OK;
    CHECK(inputs != NULL);
    if (first != NULL) inputs[0] = *first;
    for (size_t i = first != NULL; i < all && status == STATUS_OK; i++)
        status = i < count ? input_load(importer, places[i], &inputs[i])
                           : checked_load_answers(importer, answers, &inputs[i]);
    if (status == STATUS_OK) status = ballots_read(importer, inputs, all, answers != NULL, ballots);
    for (size_t i = first != NULL; i < all; i++) input_free(&inputs[i]);
    free(inputs);
    return status;
}

void ballots_free(struct ballots *ballots) {
    json_decref(ballots->hypotheses);
    json_decref(ballots->judges);
    json_decref(ballots->subjects);
    free(ballots->truths);
    free(ballots->list);
    *ballots = (struct ballots){0};
}

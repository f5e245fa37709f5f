/* The third check of a proposal (reader/guess/proposal.h). "Rejected" and "failed" usually mean the same, and "none" usually abstains. Whoever
 * uses such words side by side means different classes by them. */
#include <math.h>
#include <stdio.h>

#include "base/num.h"
#include "reader/evidence/vote.h"
#include "reader/guess/proposal_work.h"
#include "text/words.h"

enum { PROPOSAL_WORDS_MAX = 1 << 17 }; /* pairs of a judge and a word in one file */

static void proposal_hear_word(struct dictionary *words, struct slice judge, struct slice word) {
    uint8_t bytes[2 * WORDS_BYTES_MAX + 1];
    struct dictionary_entry *entry;
    if (word.bytes == 0 || word.bytes > WORDS_BYTES_MAX || words->count == PROPOSAL_WORDS_MAX) return;
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put(&writer, judge.data, num_min_size(judge.bytes, WORDS_BYTES_MAX));
    writer_put_u8(&writer, 0);
    writer_put(&writer, word.data, word.bytes);
    const struct slice key = writer_slice(&writer);
    dictionary_enter(words, &key, 1, &entry);
    entry->value++;
}

void proposal_hear_answer(struct proposal_review *proposal, struct slice word) {
    if (proposal->doubts_classes) proposal_hear_word(&proposal->answers, slice_of_text(""), word);
}

/* Only classes like pass and fail take in other words. For any other pair, the first rows show how a file names them. */
bool proposal_wants_words(const struct proposal_review *proposal, const struct evidence_row *row) {
    return proposal->doubts_classes && (row->has[COLUMN_VOTE] || row->has[COLUMN_TRUTH]) &&
           (proposal->has_usual_pair || (row->layout.count == 2 && row->number <= SURVEY_ROWS));
}

void proposal_hear_words(const struct evidence_row *row, const struct upload_reading *reading) {
    struct proposal_review *proposal = reading->layouts->proposal;
    const struct named_row *record = row->record;
    const uint32_t source = row->layout.places[COLUMN_SOURCE], truth = proposal_truth_column(row, reading);
    for (uint32_t i = 0; i < record->count; i++) {
        if (row->layout.has_shares[i]) continue;
        if (i == truth && (reading->wants_answers || reading->takes_truth))
            proposal_hear_answer(proposal, proposal_word(row, reading->guide, i));
        else if (row->roles[i] == COLUMN_VOTE && !reading->wants_answers)
            proposal_hear_word(&proposal->words,
                               source != LAYOUT_NONE ? record->values[source] : record->columns[i].name,
                               proposal_word(row, reading->guide, i));
    }
}

/* Each judge has the number of its labels under "". */
static bool proposal_tells_apart(json_t *judges, const char *first, const char *second) {
    uint64_t telling = 0, all = 0;
    const char *name;
    json_t *counts;
    json_object_foreach(judges, name, counts) {
        all += word_count(counts, "");
        if (word_count(counts, first) > 0 && word_count(counts, second) > 0) telling += word_count(counts, "");
    }
    return 2 * telling > all;
}

static void proposal_find_merged(const json_t *classes, json_t *totals, json_t *judges, struct proposal_file *file) {
    json_t *words = json_array(), *count;
    const char *word;
    json_object_foreach(totals, word, count) {
        const uint64_t times = (uint64_t)json_integer_value(count);
        const struct slice text = slice_of_text(word);
        if (times < PROPOSAL_SLIP_TIMES || times * PROPOSAL_SLIP_ONE_IN < file->naming ||
            vote_find_name(words, text) != PLAIN_NO_VOTE)
            continue;
        for (uint32_t i = 0; i < json_array_size(words) && file->merged.text[0] == '\0'; i++) {
            const struct slice other = vote_hypothesis(words, i);
            if (vote_find(classes, text, PLAIN_NO_VOTE) == vote_find(classes, other, PLAIN_NO_VOTE) &&
                !vote_are_one_word(text, other) && proposal_tells_apart(judges, word, (const char *)other.data))
                (void)snprintf(file->merged.text, sizeof file->merged.text, "\"%.64s\" and \"%.64s\"",
                               (const char *)other.data, word);
        }
        MUST(json_array_append_new(words, json_string(word)));
    }
    file->words = proposal_list(words);
    json_decref(words);
}

void proposal_sum_up_words(struct dictionary *words, const json_t *classes, struct proposal_file *file) {
    json_t *totals = json_object(), *judges = json_object();
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(words, entry)) != NULL;) {
        char judge[2 * WORDS_BYTES_MAX + 2] = "";
        const char *word = judge + strlen(memcpy(judge, entry->text, entry->bytes)) + 1;
        if (vote_find(classes, slice_of_text(word), PLAIN_NO_VOTE) == PLAIN_NO_VOTE) {
            file->coded += meaning_truth(slice_of_text(word)) >= 0 ? entry->value : 0;
            continue;
        }
        if (file->naming == 0) file->name_given = proposal_shown(slice_of_text(word));
        file->naming += entry->value;
        file->has_own_name |=
            slice_equal(vote_hypothesis(classes, vote_find_name(classes, slice_of_text(word))), slice_of_text(word));
        if (json_object_get(judges, judge) == NULL) MUST(json_object_set_new_nocheck(judges, judge, json_object()));
        word_count_add(json_object_get(judges, judge), word, entry->value);
        word_count_add(json_object_get(judges, judge), "", entry->value);
        word_count_add(totals, word, entry->value);
    }
    proposal_find_merged(classes, totals, judges, file);
    dictionary_free(words);
    json_decref(totals);
    json_decref(judges);
}

static enum status proposal_refuse_merged(const struct proposal_file *file, const json_t *classes,
                                          struct blame *ret_blame) {
    return blame_line(
        ret_blame, file->line, STATUS_CONFLICT,
        "%s would be one class, but %s tell them apart; keep them with --hypotheses '%s', or merge them with --hypotheses '%s'",
        file->merged.text, file->is_answers ? "the answers" : "most members", file->words.text,
        proposal_list(classes).text);
}

enum status proposal_check_answers(struct layouts *layouts, struct blame *ret_blame) {
    struct proposal_file file = {.line = layouts->proposal->file.line, .is_answers = true};
    proposal_sum_up_words(&layouts->proposal->answers, layouts->classes, &file);
    layouts->proposal->answers_name_classes |= file.naming > file.coded;
    return file.merged.text[0] != '\0' ? proposal_refuse_merged(&file, layouts->classes, ret_blame) : STATUS_OK;
}

/* Judges that differ don't give every case the same sum. A count of votes for each class does, and there the headings are the classes. */
enum status proposal_check_counts(const struct evidence_row *row, struct blame *ret_blame) {
    double sums[SURVEY_FIRSTS] = {0}, most[SURVEY_FIRSTS] = {0};
    uint32_t rows = SURVEY_FIRSTS, fitting = 0;
    if (row->spreads < 2 || row->layout.shape != LAYOUT_LABELS || row->layout.count <= 2) return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (!row->is_spread[i]) continue;
        if (row->is_given[i] || column->scores < column->filled || column->filled < SURVEY_TELLING_ROWS ||
            heading_is_a_judges(column->name))
            return STATUS_OK;
        if (column->filled < rows) rows = column->filled;
        for (uint32_t r = 0; r < SURVEY_FIRSTS; r++) {
            sums[r] += column->firsts[r];
            most[r] = fmax(most[r], column->firsts[r]);
        }
    }
    for (uint32_t usual = 0; usual < rows && 4 * fitting < 3 * rows; usual++) {
        fitting = 0;
        for (uint32_t r = 0; r < rows; r++)
            fitting += fabs(sums[r] - sums[usual]) < sums[usual] / 15 && most[r] * row->spreads > sums[r];
    }
    if (4 * fitting < 3 * rows) return STATUS_OK;
    return blame_line(
        ret_blame, row->record->line, STATUS_CONFLICT,
        "the rows have the same sum, so the columns seem to be classes with a count of votes each; if so, add --scores counts; if they are judges, name the classes with --hypotheses");
}

/* The advice has all frequent words, since one of them alone would leave the others to abstain. A word that only hesitates is seldom a class. */
static void proposal_doubt_abstentions(const struct layouts *layouts) {
    json_t *classes = json_copy(layouts->classes), *count;
    const char *word;
    json_object_foreach(layouts->abstentions, word, count) {
        const json_int_t times = json_integer_value(count);
        if (times >= PROPOSAL_SLIP_TIMES && (uint64_t)times * PROPOSAL_FREQUENT_ONE_IN >= layouts->proposal->votes &&
            !words_are(slice_of_text(word), "abstain*|abstention|skip|pending"))
            (void)json_array_append_new(classes, json_string(word));
    }
    for (size_t i = json_array_size(layouts->classes); i < json_array_size(classes); i++) {
        word = json_string_value(json_array_get(classes, i));
        const bool is_hesitant =
            words_are(slice_of_text(word), "unsure|not sure|uncertain|unclear|undecided|unknown");
        (is_hesitant ? proposal_warn : proposal_doubt)(
            layouts->proposal,
            json_sprintf(
                "%lld votes say \"%s\", and abstain; if that is a class, add --hypotheses '%s', and if not, name the others alone",
                json_integer_value(json_object_get(layouts->abstentions, word)), word, proposal_list(classes).text));
    }
    json_decref(classes);
}

enum status proposal_check_words(struct layouts *layouts, size_t members, const char **ret_file,
                                 struct blame *ret_blame) {
    const struct proposal_review *proposal = layouts->proposal;
    const struct proposal_file *found = NULL;
    size_t merging = 0;
    for (const struct proposal_file *file = proposal->files; file < proposal->files + proposal->count; file++)
        if (file->merged.text[0] != '\0' && merging++ == 0) found = file;
    if (found != NULL && 2 * merging > members) {
        *ret_file = found->name;
        return proposal_refuse_merged(found, layouts->classes, ret_blame);
    }
    proposal_doubt_abstentions(layouts);
    return STATUS_OK;
}

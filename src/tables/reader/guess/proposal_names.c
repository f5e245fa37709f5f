/* The fourth check of a proposal (reader/guess/proposal.h). The classes are found in all files together, so one member could name them for all: a
 * single "ok" among 0 and 1 makes every 1 a "pass". */
#include "base/num.h"
#include "reader/evidence/vote.h"
#include "reader/guess/proposal_work.h"
#include "text/scan.h"

enum { PROPOSAL_HEAD_BYTES = 1 << 16 };

static bool proposal_is_coded(const struct proposal_file *file) {
    return !file->has_scores && file->naming * PROPOSAL_FREQUENT_ONE_IN < file->coded;
}

/* The file that gives words to the 0 and 1 of most, or NULL. Yes and no are only their spelling, unless they come from a stray cell. */
static const struct proposal_file *proposal_find_renamer(const struct proposal_review *proposal,
                                                         const json_t *classes, size_t members) {
    const bool is_spelling = meaning_truth(vote_hypothesis(classes, 0)) >= 0;
    const struct proposal_file *odd = NULL;
    size_t coded = 0;
    if (proposal->answers_name_classes || (is_spelling && !proposal->keeps_digits)) return NULL;
    for (const struct proposal_file *file = proposal->files; file < proposal->files + proposal->count; file++) {
        const bool names = file->naming > 0 || file->has_scores;
        if (names && !proposal_is_coded(file) && is_spelling) return NULL;
        if (names && odd == NULL) odd = file;
        coded += !file->is_answers && proposal_is_coded(file);
    }
    return 2 * coded > members ? odd : NULL;
}

/* A member that says "positive" for the others' "pos" never agrees with them. */
static void proposal_warn_of_own_words(struct proposal_review *proposal, const json_t *classes, size_t members) {
    size_t users[HYPOTHESES_MAX] = {0};
    for (size_t i = 0; i < proposal->count; i++)
        for (uint32_t h = 0; h < HYPOTHESES_MAX; h++)
            users[h] += proposal->files[i].votes[h] > 0 || proposal->files[i].has_scores;
    for (const struct proposal_file *file = proposal->files; file < proposal->files + proposal->count; file++) {
        const char *own = NULL, *usual = NULL;
        for (uint32_t h = 0; h < json_array_size(classes) && !file->has_scores; h++) {
            if (2 * users[h] < members && file->votes[h] >= PROPOSAL_SLIP_TIMES)
                own = json_string_value(json_array_get(classes, h));
            if (2 * users[h] > members && file->votes[h] == 0) usual = json_string_value(json_array_get(classes, h));
        }
        if (own != NULL && usual != NULL)
            proposal_warn(
                proposal,
                json_sprintf(
                    "%s says \"%s\", unlike most files, and never \"%s\". If it has other words for the same classes, add --map WORD=CLASS; else name all with --hypotheses",
                    file->name, own, usual));
    }
}

/* A user will look for the members' own words among the outcomes, and Python keeps them. */
static void proposal_warn_of_spelling(struct proposal_review *proposal, const json_t *classes) {
    struct slice other = vote_hypothesis(classes, 1);
    const bool is_denial = scan_prefix(&other, "not ") && slice_equal(other, vote_hypothesis(classes, 0));
    uint64_t labels = 0;
    for (const struct proposal_file *file = proposal->files; file < proposal->files + proposal->count; file++) {
        if ((file->has_scores && !is_denial) || file->has_own_name) return;
        labels += file->naming + file->coded;
    }
    if (proposal->keeps_digits && (is_denial || (labels > 0 && proposal->has_usual_pair)))
        proposal_warn(
            proposal,
            json_sprintf(
                "the outcomes will be called %s, unlike any label in the files; to choose their names, draw with --hypotheses",
                proposal_list(classes).text));
}

/* One odd cell may be a class of its own, as a word in other code points is. */
static void proposal_warn_of_odd_cells(struct proposal_review *proposal, const json_t *classes) {
    uint64_t labels = 0, votes[HYPOTHESES_MAX] = {0};
    for (const struct proposal_file *file = proposal->files; file < proposal->files + proposal->count; file++)
        for (uint32_t h = 0; h < HYPOTHESES_MAX && !file->is_answers; h++) {
            if (file->has_scores) return;
            votes[h] += file->votes[h];
            labels += file->votes[h];
        }
    for (uint32_t h = 0; h < json_array_size(classes) && h < HYPOTHESES_MAX; h++) {
        const char *name = json_string_value(json_array_get(classes, h));
        if (votes[h] > 0 && votes[h] < PROPOSAL_SLIP_TIMES && votes[h] * PROPOSAL_SLIP_ONE_IN < labels)
            proposal_warn(
                proposal,
                json_sprintf(
                    "\"%s\" is a class of its own, but hardly any vote has it. If it is a slip, add --map WORD=CLASS; else name all with --hypotheses",
                    name));
    }
}

/* Zooniverse keeps a whole task, with its answer, as JSON in one cell. */
static void proposal_doubt_objects(struct proposal_review *proposal, const json_t *classes) {
    for (uint32_t h = 0; h < json_array_size(classes); h++) {
        const struct slice name = vote_hypothesis(classes, h);
        if (!scan_begins(name, "[{") || !scan_has(name, "{\"")) continue;
        proposal_doubt(
            proposal,
            json_string(
                "the votes are whole objects of JSON inside their cells; put the answers alone into a column"));
        return;
    }
}

static bool proposal_has_tags(struct slice label, struct slice tags) {
    bool has = true;
    while (tags.bytes > 0 && has) {
        const struct slice tag = scan_until(&tags, "#");
        has = false;
        for (struct slice rest = label; rest.bytes > 0;) has |= slice_equal(scan_until(&rest, "#"), tag);
    }
    return has;
}

/* doccano joins a case's tags with "#", in the order in which they were clicked. */
static void proposal_warn_of_tags(struct proposal_review *proposal, const json_t *classes) {
    for (uint32_t h = 0; h < json_array_size(classes); h++) {
        for (uint32_t earlier = 0; earlier < h; earlier++) {
            const struct slice one = vote_hypothesis(classes, earlier), other = vote_hypothesis(classes, h);
            if (one.bytes != other.bytes || !proposal_has_tags(one, other) || !proposal_has_tags(other, one))
                continue;
            struct blame text;
            (void)blame_line(&text, 0, STATUS_OK,
                             "\"%s\" and \"%s\" are two classes. If they are the same tags in another order, add ",
                             proposal_shown(one).text, proposal_shown(other).text);
            advice_map(&text, (struct column){0}, other, (const char *)one.data);
            proposal_warn(proposal, json_string(text.text));
            break;
        }
    }
}

enum status proposal_check_names(struct layouts *layouts, size_t members, const char **ret_file,
                                 struct blame *ret_blame) {
    struct proposal_review *proposal = layouts->proposal;
    const struct proposal_file *found = proposal_find_renamer(proposal, layouts->classes, members);
    if (found != NULL) {
        const struct names list = proposal_list(layouts->classes);
        *ret_file = found->name;
        return blame_line(
            ret_blame, found->line, STATUS_CONFLICT,
            "most votes are 0 and 1 or the like, but this file's %s%s would rename the classes to %s; keep them with --hypotheses 0,1 and --map WORD=CLASS (or abstain), or agree with --hypotheses '%s'",
            found->has_scores ? "headings" : "label ", found->has_scores ? "" : found->name_given.text, list.text,
            list.text);
    }
    proposal_doubt_objects(proposal, layouts->classes);
    proposal_warn_of_spelling(proposal, layouts->classes);
    proposal_warn_of_own_words(proposal, layouts->classes, members);
    proposal_warn_of_odd_cells(proposal, layouts->classes);
    proposal_warn_of_tags(proposal, layouts->classes);
    return STATUS_OK;
}

void proposal_keep_head(struct proposal_review *proposal, const char *name, struct slice text) {
    if (proposal->doubts_classes && text.bytes > 0 && json_object_get(proposal->heads, name) == NULL) {
        const uint8_t *end = text.bytes > PROPOSAL_HEAD_BYTES ? memrchr(text.data, '\n', PROPOSAL_HEAD_BYTES) : NULL;
        MUST(json_object_set_new_nocheck(
            proposal->heads, name,
            json_stringn_nocheck((const char *)text.data, end != NULL
                                                              ? (size_t)(end - text.data)
                                                              : num_min_size(text.bytes, PROPOSAL_HEAD_BYTES))));
    }
}

/* Whether it has one of the run's classes that is not among the usual ones. */
static bool proposal_brings_class(const json_t *own, const json_t *usual, const json_t *classes) {
    for (uint32_t h = 0; h < json_array_size(own); h++)
        if (vote_find_name(usual, vote_hypothesis(own, h)) == PLAIN_NO_VOTE &&
            vote_find_name(classes, vote_hypothesis(own, h)) != PLAIN_NO_VOTE)
            return true;
    return false;
}

const char *proposal_find_odd_file(const struct layouts *layouts, const struct guide *guide,
                                   struct blame *ret_blame) {
    json_t *all = json_object(), *counts = json_object(), *usual = NULL, *json;
    const char *name, *odd = NULL;
    json_object_foreach(layouts->proposal->heads, name, json) {
        const struct slice head = slice_of(json_string_value(json), json_string_length(json));
        json_t *own = upload_find_classes(&head, 1, guide);
        MUST(json_object_set_new_nocheck(all, name, own));
        word_count_add(counts, proposal_list(own).text, 1);
        if (2 * word_count(counts, proposal_list(own).text) > json_object_size(layouts->proposal->heads)) usual = own;
    }
    json_object_foreach(layouts->proposal->heads, name, json) {
        const json_t *own = json_object_get(all, name);
        if (usual == NULL || odd != NULL || !proposal_brings_class(own, usual, layouts->classes)) continue;
        odd = name;
        (void)blame_line(
            ret_blame, 1, STATUS_CONFLICT,
            "this file has the classes %.160s, but most have %.160s; leave it out, or name the classes with --hypotheses and rename its own with --map NAME=CLASS",
            proposal_list(own).text, proposal_list(usual).text);
    }
    json_decref(all);
    json_decref(counts);
    return odd;
}

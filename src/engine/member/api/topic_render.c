/* Writes topics and the proposals that wait (api/topic.h). */
#include "api/topic.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/check_render.h"
#include "api/late.h"
#include "api/purpose.h"
#include "api/render.h"
#include "api/round_warning.h"
#include "api/track_form.h"
#include "base/check.h"
#include "base/decimal.h"
#include "belief/huber.h"
#include "belief/juries/jury.h"
#include "machine/questions/tracks.h"
#include "publish/terms.h"

/* Whether all members at full weight would decide for some hypothesis by voting for it. */
static bool topic_jury_can_decide(const struct machine *machine, const struct topic_terms *terms) {
    const struct roster *roster = machine_roster(machine);
    uint32_t weights[MEMBERS_MAX];
    int64_t strengths[MEMBERS_MAX], votes[MEMBERS_MAX];
    const struct question_context context = {.members = roster->members,
                                             .heads = roster_heads(roster),
                                             .quorum = late_quorum(machine),
                                             .weights = weights};
    struct question_result result = {.decided = false};
    for (uint32_t m = 0; m < roster->members; m++) {
        weights[m] = roster_has(roster, m) ? HUBER_WEIGHT_ONE : 0;
        strengths[m] = jury_strength_of(terms, slice_of_text(roster->names[m]));
    }
    for (uint32_t j = 0; j < terms->hypotheses_count && !result.decided; j++) {
        for (uint32_t m = 0; m < roster->members; m++) votes[m] = j;
        jury_evaluate(terms, &context, strengths, votes, &result);
    }
    return result.decided;
}

/* Members may have left since the terms were adopted. */
static bool topic_lacks_members(const struct topic_terms *terms, uint32_t heads, struct refusal *ret_warning) {
    uint32_t wanted = terms->terms.min_contributors;
    if (terms->list.witnesses != WITNESSES_AUTO && terms->list.witnesses > wanted) wanted = terms->list.witnesses;
    if (wanted <= heads) return false;
    (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                      "nothing can ever be decided under these terms: an entry takes %" PRIu32
                      " members, and the group has %" PRIu32,
                      wanted, heads);
    return true;
}

static bool topic_warns_of_track(const struct machine *machine, struct slice name, const struct topic_terms *terms,
                                 struct refusal *ret_warning) {
    const struct roster *roster = render_roster(machine);
    struct machine_topic now;
    if (track_form_lacks_members(roster, &terms->track, ret_warning)) return true;
    if (machine_find_topic(machine, name, &now) != STATUS_OK || !topic_is_tracked(&now.record.terms) ||
        tracks_go_on(roster->rules, &now.record.terms, terms))
        return false;
    (void)refusal_say(
        ret_warning, STATUS_BAD_VALUE,
        "%s a new record: the %" PRIu64
        " answers so far no longer count, waiting questions are dropped, and verdicts stop until new answers have earned them",
        roster->rules < RULES_STAKES ? "another checker or error rate begins" : "these terms begin",
        machine_track(machine, name)->answers);
    return true;
}

bool topic_warning(const struct machine *machine, struct slice name, const struct topic_terms *terms,
                   struct refusal *ret_warning) {
    uint32_t heads = machine_heads(machine);
    if (topic_is_tracked(terms)) return topic_warns_of_track(machine, name, terms, ret_warning);
    if (topic_is_calibrated(terms)) return false;
    if (terms->list.witnesses != WITNESSES_BY_TERMS) return topic_lacks_members(terms, heads, ret_warning);
    if (!topic_is_jury(terms))
        return terms_warning(&terms->terms, terms->hypotheses_count, terms->mode, heads, ret_warning) ||
               round_warning(machine_roster(machine), terms, ret_warning);
    if (topic_jury_can_decide(machine, terms)) return round_warning(machine_roster(machine), terms, ret_warning);
    (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                      "nothing can ever be decided under these terms, even if all %" PRIu32
                      " members vote alike; lower decide-at, or the counts of members that they ask for",
                      heads);
    return true;
}

static void topic_render_jury(struct text *text, const struct jury_terms *jury) {
    struct reader reader = reader_of(jury->strengths);
    text_format(text, ", \"secret\": %s, \"strengths\": {", jury->is_secret ? "true" : "false");
    for (uint32_t i = 0; i < jury->strengths_count; i++) {
        uint8_t nats[ABOUT_VALUE_BYTES_MAX];
        struct writer writer = writer_of(nats, sizeof nats);
        struct slice name;
        int64_t strength;
        MUST(jury_strength_take(&reader, &name, &strength));
        decimal_put(&writer, strength, 9);
        if (i > 0) text_put_text(text, ", ");
        text_put_string(text, name);
        text_format(text, ": %.*s", (int)writer.bytes, (const char *)nats);
    }
    text_put_text(text, "}");
}

static void topic_render_answers(struct text *text, const struct topic_terms *terms) {
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        text_put_text(text, j == 0 ? ", \"track_record_by_answer\": {" : ", ");
        text_put_string(text, terms->hypotheses[j]);
        text_format(text, ": {\"verdicts\": %" PRIu32 ", \"right\": %" PRIu32 "}", terms->jury.answers[j].verdicts,
                    terms->jury.answers[j].right);
    }
    text_put_text(text, "}");
}

static void topic_render_series(struct text *text, const struct topic_terms *terms) {
    const struct series_terms *series = &terms->series;
    text_put_text(text, ", \"unit\": ");
    purpose_put_string_or_null(text, series->measure.unit);
    terms_render_amount(text, "decimals", series->measure.decimals, 0);
    terms_render_amount(text, "period", series->period_s, 0);
    terms_render_amount(text, "tolerance", terms->terms.decide_at, series->measure.decimals);
    terms_render_amount(text, "relative_tolerance", series->relative, SERIES_RELATIVE_DECIMALS);
}

static void topic_render_list(struct text *text, const struct list_terms *list) {
    if (list->witnesses == WITNESSES_AUTO || list->witnesses == WITNESSES_BY_TERMS)
        render_word(text, "witnesses", list->witnesses == WITNESSES_AUTO ? TOPIC_WITNESSES_AUTO : NULL);
    else
        text_format(text, ", \"witnesses\": %" PRIu32, list->witnesses);
    text_format(text, ", \"covers\": %s, \"objections\": %" PRIu32, list->is_exact ? "false" : "true",
                list_terms_objections(list));
}

void topic_render_names(struct text *text, const char *field, const struct name_list *names) {
    struct slice name;
    text_format(text, ", \"%s\": [", field);
    for (struct name_list rest = *names; name_list_next(&rest, &name);) {
        text_put_string(text, name);
        if (rest.count > 0) text_put_text(text, ", ");
    }
    text_put_text(text, "]");
}

static void topic_render_count_or_null(struct text *text, const char *field, uint32_t count) {
    if (count > 0)
        terms_render_amount(text, field, count, 0);
    else
        text_format(text, ", \"%s\": null", field);
}

static void topic_render_role(struct text *text, const char *field, const struct name_list *names) {
    if (names->count > 0)
        topic_render_names(text, field, names);
    else
        text_format(text, ", \"%s\": null", field);
}

/* Programs take a topic's field "checkers" for a sign of spot checks, so these stand in an object of their own. */
void topic_render_track(struct text *text, const struct track_terms *track, uint32_t heads) {
    text_put_text(text, ", \"checker\": ");
    purpose_put_string_or_null(text, track_lone_checker(track));
    text_format(text, ", \"roles\": {\"answers_needed\": %" PRIu32 ", \"trusted_alone\": %s",
                track_answers_needed(track, heads), track_trusts_checkers(track, heads) ? "true" : "false");
    topic_render_role(text, "checkers", &track->checkers);
    topic_render_role(text, "stations", &track->stations);
    text_put_text(text, "}");
    terms_render_amount(text, "check_one_in", track->check_one_in, 0);
    terms_render_amount(text, "answer_within", (int64_t)track->answer_within_us, 6);
    topic_render_count_or_null(text, "waiting_max", track->waiting_max);
    if (track->period.length_s == 0) return;
    terms_render_amount(text, "period", track->period.length_s, 0);
    terms_render_amount(text, "period_offset", track->period.offset_s, 0);
}

static void topic_render_terms(struct text *text, const struct machine *machine, struct slice name,
                               const struct topic_terms *terms) {
    uint8_t seconds[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(seconds, sizeof seconds);
    struct refusal warning;
    render_word(text, "kind", topic_kind_name(terms->mode));
    text_put_text(text, ", \"hypotheses\": [");
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        if (j > 0) text_put_text(text, ", ");
        text_put_string(text, terms->hypotheses[j]);
    }
    decimal_put(&writer, (int64_t)text_readable(terms->lifetime_us), 6);
    text_format(text, "], \"lifetime\": %.*s", (int)writer.bytes, (const char *)seconds);
    render_word(text, "mode", question_mode_name(terms->mode));
    render_word(text, "marking", marking_names[terms->marking]);
    if (topic_is_list(terms) && machine_roster(machine)->rules >= RULES_WITNESSES)
        topic_render_list(text, &terms->list);
    if (topic_is_jury(terms)) topic_render_jury(text, &terms->jury);
    if (topic_is_calibrated(terms)) text_format(text, ", \"early\": %s", terms->jury.is_early ? "true" : "false");
    check_render_checkers(text, &terms->jury.checkers);
    if (jury_has_answers(terms)) topic_render_answers(text, terms);
    if (topic_is_series(terms)) topic_render_series(text, terms);
    if (topic_is_tracked(terms)) topic_render_track(text, &terms->track, roster_heads(render_roster(machine)));
    text_put_text(text, ", \"terms\": ");
    struct terms shown = terms->terms;
    if (topic_has_cases(terms)) shown.deadline_us = terms->jury.deadline_us;
    terms_render(text, &shown, terms->hypotheses_count, &terms->series.measure);
    if (!topic_warning(machine, name, terms, &warning)) return;
    text_put_text(text, ", \"warning\": ");
    text_put_string(text, slice_of_text(warning.detail));
}

void topic_render_witnesses(struct text *text, const struct machine_topic *topic) {
    text_format(text, ", \"witnesses_wanted\": %" PRIu32 ", \"withstands\": %" PRIu32, topic->record.witnesses,
                topic->record.witnesses - 1);
}

void topic_render(struct text *text, const struct machine *machine, const struct machine_topic *topic) {
    text_put_text(text, "{\"topic\": ");
    text_put_string(text, topic->record.name);
    topic_render_terms(text, machine, topic->record.name, &topic->record.terms);
    if (topic->record.witnesses > 0) topic_render_witnesses(text, topic);
    text_format(text,
                ", \"height\": %" PRIu64 ", \"subjects\": %" PRIu64 ", \"listed\": %" PRIu64
                ", \"disputed\": %" PRIu64 "}",
                topic->record.height, topic->subjects, topic->listed, topic->disputed);
}

struct topic_vote {
    struct question_id proposal;
    uint32_t member;
    uint32_t i;
};

static int topic_votes_compare(const void *a, const void *b) {
    const struct topic_vote *first = a, *second = b;
    int order = memcmp(first->proposal.bytes, second->proposal.bytes, QUESTION_ID_BYTES);
    return order != 0 ? order : (int)first->member - (int)second->member;
}

void topic_motions_each(const struct machine *machine, topic_motion_visit *visit, void *context) {
    struct topic_vote votes[MEMBERS_MAX * TOPIC_PROPOSALS_MAX];
    struct item item;
    size_t count = 0;
    for (uint32_t m = 0; m < machine_members(machine); m++)
        for (uint32_t i = 0; machine_topic_proposal(machine, m, i, &item, NULL); i++)
            votes[count++] = (struct topic_vote){topic_proposal_id(&item), m, i};
    qsort(votes, count, sizeof *votes, topic_votes_compare);
    for (size_t at = 0; at < count;) {
        bool is_there = machine_topic_proposal(machine, votes[at].member, votes[at].i, &item, NULL);
        CHECK(is_there);
        struct topic_motion motion = {.id = votes[at].proposal, .topic = item.topic};
        for (; at < count && question_id_equal(&votes[at].proposal, &motion.id); at++)
            member_set_add(&motion.voters, votes[at].member);
        visit(context, &motion);
    }
}

struct topic_motions {
    struct text *text;
    const struct machine *machine;
    const struct token_topics *topics;
    size_t count;
};

static void topic_render_proposal(void *context, const struct topic_motion *motion) {
    struct topic_motions *motions = context;
    struct text *text = motions->text;
    const struct roster *roster = machine_roster(motions->machine);
    uint32_t first = member_set_next(&motion->voters, 0);
    if (!token_topics_admit(motions->topics, motion->topic.name)) return;
    text_format(text, "%s{\"proposal\": ", motions->count++ > 0 ? ", " : "");
    text_put_hex(text, motion->id.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"topic\": ");
    text_put_string(text, motion->topic.name);
    text_format(text, ", \"end\": %s", motion->topic.is_end ? "true" : "false");
    if (!motion->topic.is_end) topic_render_terms(text, motions->machine, motion->topic.name, &motion->topic.terms);
    for (uint32_t m = first; m < roster->members; m = member_set_next(&motion->voters, m + 1)) {
        text_put_text(text, m > first ? ", " : ", \"votes\": [");
        render_name(text, roster, m);
    }
    text_format(text, "], \"needed\": %" PRIu32 "}", quorum_size(roster_heads(roster), roster->threshold));
}

void topic_render_proposals(struct text *text, const struct machine *machine, const struct token_topics *topics) {
    text_put_text(text, "[");
    topic_motions_each(machine, topic_render_proposal, &(struct topic_motions){text, machine, topics, 0});
    text_put_text(text, "]");
}

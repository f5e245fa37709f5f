/* Writes topics and the proposals that wait (api/topic.h). */
#include "api/topic.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/render.h"
#include "api/terms.h"
#include "base/check.h"
#include "base/decimal.h"

static void topic_render_terms(struct text *text, const struct machine *machine, const struct topic_terms *terms) {
    uint8_t seconds[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(seconds, sizeof seconds);
    struct refusal warning;
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        text_put_text(text, j > 0 ? ", " : ", \"hypotheses\": [");
        text_put_string(text, terms->hypotheses[j]);
    }
    decimal_put(&writer, (int64_t)terms->lifetime_us, 6);
    text_format(text, "], \"lifetime\": %.*s", (int)writer.bytes, (const char *)seconds);
    render_word(text, "mode", question_mode_name(terms->mode));
    render_word(text, "marking", marking_names[terms->marking]);
    text_put_text(text, ", \"terms\": ");
    terms_render(text, &terms->terms, terms->hypotheses_count, NULL);
    if (!terms_warning(&terms->terms, terms->hypotheses_count, terms->mode, machine_heads(machine), &warning)) return;
    text_put_text(text, ", \"warning\": ");
    text_put_string(text, slice_of_text(warning.detail));
}

void topic_render(struct text *text, const struct machine *machine, const struct machine_topic *topic) {
    text_put_text(text, "{\"topic\": ");
    text_put_string(text, topic->record.name);
    topic_render_terms(text, machine, &topic->record.terms);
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

static void topic_render_proposal(struct text *text, const struct machine *machine, const struct topic_vote *votes,
                                  size_t count) {
    const struct roster *roster = machine_roster(machine);
    struct item item;
    bool is_there = machine_topic_proposal(machine, votes->member, votes->i, &item, NULL);
    CHECK(is_there);
    text_put_text(text, "{\"proposal\": ");
    text_put_hex(text, votes->proposal.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"topic\": ");
    text_put_string(text, item.topic.name);
    text_format(text, ", \"end\": %s", item.topic.is_end ? "true" : "false");
    if (!item.topic.is_end) topic_render_terms(text, machine, &item.topic.terms);
    for (size_t i = 0; i < count; i++) {
        text_put_text(text, i > 0 ? ", " : ", \"votes\": [");
        render_name(text, roster, votes[i].member);
    }
    text_format(text, "], \"needed\": %" PRIu32 "}", quorum_size(roster_heads(roster), roster->threshold));
}

void topic_render_proposals(struct text *text, const struct machine *machine) {
    struct topic_vote votes[MEMBERS_MAX * TOPIC_PROPOSALS_MAX];
    struct item item;
    size_t count = 0;
    for (uint32_t m = 0; m < machine_members(machine); m++)
        for (uint32_t i = 0; machine_topic_proposal(machine, m, i, &item, NULL); i++)
            votes[count++] = (struct topic_vote){topic_proposal_id(&item), m, i};
    qsort(votes, count, sizeof *votes, topic_votes_compare);
    text_put_text(text, "[");
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && question_id_equal(&votes[end].proposal, &votes[first].proposal)) end++;
        if (first > 0) text_put_text(text, ", ");
        topic_render_proposal(text, machine, votes + first, end - first);
    }
    text_put_text(text, "]");
}

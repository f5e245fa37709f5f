/* Topics and proposals about them, as JSON (docs/start/concepts.md). A proposal is one of
 *
 *     {kind, and any of that kind's terms}
 *     {proposal: the id of one that waits}    {end: true}    {withdraw: true}
 *
 * Terms that are left out stay as they are; a new topic takes those of topic_terms_default. */
#ifndef API_TOPIC_H
#define API_TOPIC_H

#include "home/tokens.h"
#include "machine/topic_reads.h"
#include "text/json.h"

/* As the term `witnesses`. It is null if the other terms decide their number. */
#define TOPIC_WITNESSES_AUTO "auto"

/* Makes a valid item, which borrows from `name`, the JSON text, `scratch` and the machine. */
enum status topic_form_take(struct json *json, const struct machine *machine, struct slice name,
                            uint8_t scratch[JURY_STRENGTHS_BYTES_MAX], struct item *ret_item,
                            struct refusal *ret_refusal) MUST_USE;
/* The same for a new topic without a group, whose strengths may name anybody. */
enum status topic_form_take_terms(struct json *json, uint8_t scratch[JURY_STRENGTHS_BYTES_MAX],
                                  struct topic_terms *ret_terms, struct refusal *ret_refusal) MUST_USE;
/* A sentence for a status that a topic's name or a proposal got from the machine. Returns `status`. */
enum status topic_explain(struct slice name, enum status status, struct refusal *ret_refusal);

/* The kind, as it follows "a" in a sentence. */
const char *topic_kind_noun(enum question_mode mode);
/* The count of the hypotheses if none has this name. */
uint32_t topic_hypothesis_index(const struct topic_terms *terms, struct slice name);
/* Says that the field names no hypothesis, and which there are. Returns STATUS_UNKNOWN_HYPOTHESIS. */
enum status topic_refuse_hypothesis(const struct topic_terms *terms, const char *field, struct slice name,
                                    struct refusal *ret_refusal);

/* The first bytes of the SHA-256 of a proposal's encoding. */
struct question_id topic_proposal_id(const struct item *item);

/* A proposal that waits, with all who have voted for it. Its texts are valid until the next execution. */
struct topic_motion {
    struct question_id id;
    struct item_topic topic;
    struct member_set voters;
};
typedef void topic_motion_visit(void *context, const struct topic_motion *motion);
/* In the order of their ids. */
void topic_motions_each(const struct machine *machine, topic_motion_visit *visit, void *context);

/* As terms_warning, for any kind. The terms may be the topic's own, or proposed for it. */
bool topic_warning(const struct machine *machine, struct slice name, const struct topic_terms *terms,
                   struct refusal *ret_warning);

/* , "witnesses_wanted" and "withstands", of a list that has witnesses. */
void topic_render_witnesses(struct text *text, const struct machine_topic *topic);
/* , "checker" and the other terms that only a topic of questions has. */
void topic_render_track(struct text *text, const struct track_terms *track, uint32_t heads);
/* , "field" and an array. */
void topic_render_names(struct text *text, const char *field, const struct name_list *names);
void topic_render(struct text *text, const struct machine *machine, const struct machine_topic *topic);
/* An array of the distinct proposals that wait on these topics, each with its voters. */
void topic_render_proposals(struct text *text, const struct machine *machine, const struct token_topics *topics);

#endif

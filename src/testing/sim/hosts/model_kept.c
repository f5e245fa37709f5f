/* A member that goes back to a backup or an image forgets what its owner has said since, and its hosts must not. This is the
 * model's part for that (sim/hosts/model.h): it compares each answer that a host takes with the one before. */
#include "sim/hosts/model_state.h"

/* Hosts keep things for a week. Only the absence of all members takes that long here. */
enum { KEPT_SURELY_S = 86400 };

/* The rows of the table that lie within one of those that are `chosen`. */
static uint32_t model_within(const struct prefix *table, uint32_t count, uint32_t chosen) {
    uint32_t within = 0;
    for (uint32_t outer = 0; outer < count; outer++)
        for (uint32_t i = 0; i < count && (chosen >> outer & 1) != 0; i++)
            within |= (uint32_t)prefix_contains(&table[outer], &table[i]) << i;
    return within;
}

/* The rows whose serial is above `after`, and at most `last`. */
static uint32_t model_between(const uint64_t *serials, uint32_t count, uint64_t after, uint64_t last) {
    uint32_t rows = 0;
    for (uint32_t i = 0; i < count; i++) rows |= (uint32_t)(serials[i] > after && serials[i] <= last) << i;
    return rows;
}

/* Clears from these two what the owner has withdrawn in that span. */
static void model_clear_withdrawn(const struct ban_model *model, uint32_t number, uint64_t after, uint64_t last,
                                  uint32_t *allowed, uint32_t *objected) {
    const struct model_member *member = &model->members[number];
    *allowed &= ~model_within(model->allowable, MODEL_ALLOWABLE,
                              model_between(member->said.at, MODEL_ALLOWABLE, after, last));
    *objected &= ~model_within(model->subjects, MODEL_SUBJECTS,
                               model_between(member->said.at + MODEL_ALLOWABLE, MODEL_SUBJECTS, after, last));
}

void model_remove_entry(struct ban_model *model, uint32_t number, uint32_t entry) {
    struct model_member *member = &model->members[number];
    member->said.at[entry] = member->stored.at[entry] = ++model->serial;
}

void model_undo_objection(struct ban_model *model, uint32_t member, uint32_t subject) {
    model_remove_entry(model, member, MODEL_ALLOWABLE + subject);
}

void model_doubt_memory(struct ban_model *model, uint32_t member, bool has_gone_back) {
    model->members[member].doubts++;
    model->members[member].returns += has_gone_back;
}

static void model_begin_keeping(struct model_kept *kept, const struct model_terms *heard,
                                const struct model_terms *terms) {
    kept->objected.may |= heard->objected.may;
    if (terms->directories != heard->directories) {
        kept->allowed.may |= heard->allowed.may;
        kept->lifted.may |= heard->ended;
    }
    if (terms->returns == heard->returns) return;
    if ((kept->allowed.must | kept->objected.must | kept->lifted.must) == 0)
        kept->until_s = heard->now_s + KEPT_SURELY_S;
    kept->allowed.must |= heard->allowed_for_good;
    kept->objected.must |= heard->objected.must;
    kept->lifted.must |= heard->lifted;
}

/* A lift is kept only while its ban is back on the own list, and a newer ban may end it. */
static void model_review_lifts(const struct ban_model *model, uint32_t member, struct model_kept *kept,
                               const struct model_terms *heard, const struct model_terms *terms) {
    const uint32_t objected = model_probes_of(model->subject_probes, MODEL_SUBJECTS, terms->objected.may);
    kept->lifted.may &= terms->banned.may;
    kept->lifted.must &= terms->banned.must &
                         ~model_between(model->members[member].banned_at, MODEL_SUBJECTS, heard->serial, UINT64_MAX);
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++)
        if ((model->subject_probes[i] & objected) != 0) kept->lifted.must &= ~(1U << i);
}

void model_keep(const struct ban_model *model, uint32_t member, struct model_kept *kept,
                const struct model_terms *heard, const struct model_terms *terms) {
    if (terms->doubts != heard->doubts)
        model_begin_keeping(kept, heard, terms);
    else
        model_clear_withdrawn(model, member, heard->serial, terms->serial, &kept->allowed.may, &kept->objected.may);
    model_clear_withdrawn(model, member, heard->serial, UINT64_MAX, &kept->allowed.must, &kept->objected.must);
    /* What the member has again is the member's to end. While it replays its history, that may be any objection. */
    kept->allowed.must &= ~model_within(model->allowable, MODEL_ALLOWABLE, terms->allowed.may);
    if (terms->is_replaying) kept->objected.must = 0;
    model_review_lifts(model, member, kept, heard, terms);
}

#include "follow/override_copy.h"

#include "base/num.h"

uint64_t override_copy_since(const struct override_copy *copy) {
    return copy->changes_bytes <= num_max_u64(copy->whole_bytes, OVERRIDE_COPY_CHANGES_BYTES_MIN) ? copy->position
                                                                                                  : 0;
}

const char *override_copy_refusal(const struct override_copy *copy, struct slice topic,
                                  const struct overrides_update *update, uint64_t since) {
    if (!slice_equal(update->topic, topic)) return "its overrides are of another topic";
    if (update->since == 0) return NULL;
    if (update->since != since || since != copy->position)
        return "its overrides do not begin where this host's copy ends";
    return update->changes.bytes > 0 && update->position == since ? "its overrides have changes, but no new position"
                                                                  : NULL;
}

struct override_copy_turn {
    const struct override_copy *copy;
    enum override_origin origin;
};

static void override_copy_tell(void *context, const struct override *before, const struct override *after) {
    const struct override_copy_turn *turn = context;
    if (turn->copy->on_change != NULL) turn->copy->on_change(turn->copy->context, turn->origin, before, after);
}

void override_copy_apply(struct override_copy *copy, const struct overrides_update *update, size_t bytes) {
    static const struct override_set none;
    bool is_whole = update->since == 0;
    copy->is_forgetful = is_whole && kept_compare(&copy->kept, copy->sets, update);
    for (enum override_origin origin = 0; origin < OVERRIDE_ORIGINS; origin++) {
        struct override_set *set = &copy->sets[origin], next = {0};
        bool is_named = (update->origins >> origin & 1) != 0;
        if (!is_whole && !is_named) continue;
        if (is_named) next = override_set_changed(is_whole ? &none : set, origin, update->changes);
        if (origin >= OVERRIDE_REMOVED) kept_withdraw(&copy->kept, origin, set, &next);
        bool differs =
            override_set_replace(set, next, override_copy_tell, &(struct override_copy_turn){copy, origin});
        copy->frees_anew |= differs && (origin == OVERRIDE_ALLOWED || origin == OVERRIDE_OBJECTED);
        copy->sees_anew |= differs && origin == OVERRIDE_SEEN;
        copy->ends_anew |= differs && origin == OVERRIDE_ENDED;
    }
    copy->frees_anew |= copy->kept.has_changed;
    if (is_whole) copy->whole_bytes = bytes;
    if (is_whole || update->position != copy->position)
        copy->changes_bytes = is_whole ? 0 : copy->changes_bytes + bytes;
    copy->position = update->position;
}

bool override_copy_replay(struct override_copy *copy, struct slice topic, struct slice updates) {
    while (updates.bytes > 0) {
        size_t bytes = updates.bytes;
        struct overrides_update update;
        if (overrides_update_take(&updates, &update) != STATUS_OK ||
            override_copy_refusal(copy, topic, &update, copy->position) != NULL)
            return false;
        override_copy_apply(copy, &update, bytes - updates.bytes);
    }
    return true;
}

void override_copy_free(struct override_copy *copy) {
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&copy->sets[i]);
    kept_free(&copy->kept);
}

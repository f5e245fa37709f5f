#include "follow/own_copy.h"

#include "base/check.h"
#include "base/num.h"
#include "publish/own_text.h"

void own_copy_init(struct own_copy *copy, const struct hash *chain, struct slice topic) {
    *copy = (struct own_copy){.chain = *chain, .topic = topic};
    overlay_init(&copy->overlay);
}

void own_copy_free(struct own_copy *copy) {
    overlay_free(&copy->overlay);
    override_copy_free(&copy->overrides);
}

struct own_asked own_copy_since(const struct own_copy *copy) {
    bool is_short = copy->changes_bytes <= num_max_u64(copy->whole_bytes, OWN_COPY_CHANGES_BYTES_MIN);
    return (struct own_asked){is_short ? copy->position : 0, override_copy_since(&copy->overrides)};
}

void own_copy_empty(struct own_copy *copy) {
    overlay_begin(&copy->overlay, OVERLAY_OWN, &copy->overlay.choices[OVERLAY_OWN]);
    copy->position = 0;
}

bool own_copy_release(struct own_copy *copy, bool has_news) {
    struct override_copy *overrides = &copy->overrides;
    bool has_released = kept_release(&overrides->kept, has_news ? overrides->sets : NULL, &copy->overlay);
    overrides->frees_anew |= has_released;
    return has_released;
}

static const char *own_copy_refusal(const struct own_copy *copy, const struct own_update *update, uint64_t since) {
    if (update->version == 1 && !hash_equal(&update->chain, &copy->chain)) return "it is of another group";
    if (!slice_equal(update->topic, copy->topic)) return "it is of another topic";
    if (update->since == 0) return NULL;
    if (update->since != since || since != copy->position) return "it does not begin where this host's copy ends";
    if (update->changes.bytes > 0 && update->position == since) return "it has changes, but no new position";
    return update->has_covers != copy->overlay.choices[OVERLAY_OWN].has_covers ? "the topic's terms have changed"
                                                                               : NULL;
}

/* Returns whether it has taken an entry away. */
static bool own_copy_apply(struct own_copy *copy, const struct own_update *update, size_t bytes) {
    bool frees = false;
    if (update->since == 0) {
        overlay_begin(&copy->overlay, OVERLAY_OWN, &(struct blocklist_choice){.has_covers = update->has_covers});
        copy->whole_bytes = bytes;
        copy->changes_bytes = 0;
    } else if (update->position != copy->position) {
        copy->changes_bytes += bytes;
    }
    for (struct slice rest = update->changes; rest.bytes > 0;) {
        struct delta_change change;
        MUST(delta_next_change(&rest, &change));
        overlay_set(&copy->overlay, OVERLAY_OWN, change.subject, change.text.bytes > 0 ? &change.entry : NULL);
        frees |= change.text.bytes == 0;
    }
    copy->position = update->position;
    copy->marking = update->marking;
    copy->version = update->version;
    return frees;
}

const char *own_copy_take(struct own_copy *copy, struct slice answer, struct own_asked asked,
                          struct own_taken *ret_taken) {
    static const char damaged[] = "it is not an own list of version 1 or 2, or is damaged";
    struct slice rest = answer;
    struct own_update update;
    struct overrides_update overrides = {0};
    if (own_update_take(&rest, &update) != STATUS_OK) return damaged;
    const struct slice list = slice_of(answer.data, answer.bytes - rest.bytes), after = rest;
    if ((update.version > 1 && overrides_update_take(&rest, &overrides) != STATUS_OK) || rest.bytes > 0)
        return damaged;
    const char *why = own_copy_refusal(copy, &update, asked.list);
    if (why == NULL && after.bytes > 0)
        why = override_copy_refusal(&copy->overrides, copy->topic, &overrides, asked.overrides);
    if (why != NULL) return why;
    *ret_taken = (struct own_taken){.list = {list, update.since == 0, update.position != asked.list}};
    ret_taken->frees = own_copy_apply(copy, &update, list.bytes) ||
                       (overrides.origins & ~(1U << OVERRIDE_SEEN | 1U << OVERRIDE_MEMORY)) != 0;
    if (after.bytes == 0) return NULL;
    ret_taken->overrides = (struct own_piece){after, overrides.since == 0, overrides.position != asked.overrides};
    override_copy_apply(&copy->overrides, &overrides, after.bytes);
    (void)own_copy_release(copy, copy->overrides.frees_anew);
    return NULL;
}

bool own_copy_replay(struct own_copy *copy, struct slice updates) {
    while (updates.bytes > 0) {
        size_t bytes = updates.bytes;
        struct own_update update;
        if (own_update_take(&updates, &update) != STATUS_OK ||
            own_copy_refusal(copy, &update, copy->position) != NULL)
            return false;
        (void)own_copy_apply(copy, &update, bytes - updates.bytes);
    }
    return true;
}

#include "follow/outlets.h"

#include "base/check.h"

void outlets_add(struct outlets *outlets, const char *name, struct list_outlet *outlet) {
    CHECK(outlets->count < OUTLETS_MAX && !outlets->has_begun);
    outlets->places[outlets->count++] = (struct outlets_place){name, outlet};
}

void outlets_each(const struct outlets *outlets, copy_visit *visit, void *context) {
    if (!outlets->is_expired) copy_each(outlets->copy, visit, context);
}

static void outlets_put(void *context, const struct list_entry *entry) {
    const struct outlets *outlets = context;
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->put(outlets->places[i].outlet, entry);
}

static void outlets_drop(const struct outlets *outlets, struct slice subject) {
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->drop(outlets->places[i].outlet, subject);
}

static void outlets_commit(const struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->commit(outlets->places[i].outlet);
}

void outlets_show_all(struct outlets *outlets, bool is_expired) {
    const struct copy_facts *facts = copy_facts(outlets->copy);
    if (facts->height == 0) return;
    outlets->has_begun = true;
    outlets->is_expired = is_expired;
    outlets->choice.has_covers = facts->has_covers;
    outlets->choice.witnesses = facts->witnesses;
    blocklist_choose_group(&outlets->choice, &facts->chain);
    for (uint32_t i = 0; i < outlets->count; i++)
        outlets->places[i].outlet->begin(outlets->places[i].outlet, &outlets->choice, outlets->allowed);
    if (outlets->count > 0) outlets_each(outlets, outlets_put, outlets);
    outlets_commit(outlets);
}

static bool outlets_same_terms(const struct copy_facts *a, const struct copy_facts *b) {
    return a->has_covers == b->has_covers && a->witnesses == b->witnesses && a->marking == b->marking;
}

void outlets_show_news(struct outlets *outlets, const struct copy_outcome *outcome, bool is_expired) {
    struct list_entry entry;
    if (!outlets->has_begun || outcome->is_anew || is_expired != outlets->is_expired ||
        !outlets_same_terms(&outcome->before, copy_facts(outlets->copy))) {
        outlets_show_all(outlets, is_expired);
        return;
    }
    if (is_expired || outcome->subjects_count == 0) return;
    for (size_t i = 0; i < outcome->subjects_count; i++) {
        if (copy_find(outlets->copy, outcome->subjects[i], &entry))
            outlets_put(outlets, &entry);
        else
            outlets_drop(outlets, outcome->subjects[i]);
    }
    outlets_commit(outlets);
}

bool outlets_are_busy(const struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++) {
        const struct list_outlet *outlet = outlets->places[i].outlet;
        if (outlet->is_busy != NULL && outlet->is_busy(outlet)) return true;
    }
    return false;
}

void outlets_close(struct outlets *outlets) {
    for (uint32_t i = 0; i < outlets->count; i++) outlets->places[i].outlet->close(outlets->places[i].outlet);
    outlets->count = 0;
}

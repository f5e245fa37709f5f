#include "sightings/lifts.h"

#include <stdlib.h>

#include "base/check.h"

/* A value of the tree. */
struct lifts_of_subject {
    struct lift *first;
};

static struct lift **lifts_first(const struct subject_node *node) {
    return &((struct lifts_of_subject *)subject_node_value(node))->first;
}

struct lift *lifts_find(const struct lifts *lifts, const struct item_subject *subject,
                        const struct sighting_host *only) {
    const struct subject_node *node = lifts->count > 0 ? subject_tree_find(&lifts->tree, subject->text) : NULL;
    for (struct lift *lift = node != NULL ? *lifts_first(node) : NULL; lift != NULL; lift = lift->next_of_subject)
        if ((lift->is_total ? NULL : lift->host) == only && slice_equal(slice_of_text(lift->topic), subject->topic))
            return lift;
    return NULL;
}

struct lift *lifts_add(struct lifts *lifts, const struct item_subject *subject, struct sighting_host *host,
                       bool is_total) {
    lifts->tree.value_bytes = sizeof(struct lifts_of_subject);
    struct subject_node *node = subject_tree_add(&lifts->tree, subject->text);
    struct lift *lift = malloc(sizeof *lift);
    CHECK(lift != NULL && subject->topic.bytes <= TOPIC_NAME_BYTES_MAX);
    *lift = (struct lift){.subject = subject_node_text(node),
                          .host = host,
                          .is_total = is_total,
                          .older = lifts->newest,
                          .next_of_subject = *lifts_first(node)};
    memcpy(lift->topic, subject->topic.data, subject->topic.bytes);
    *(lifts->newest != NULL ? &lifts->newest->newer : &lifts->oldest) = lift;
    lifts->count++;
    return *lifts_first(node) = lifts->newest = lift;
}

void lifts_remove(struct lifts *lifts, struct lift *lift) {
    struct subject_node *node = subject_tree_find(&lifts->tree, lift->subject);
    struct lift **link = lifts_first(node);
    while (*link != lift) link = &(*link)->next_of_subject;
    *link = lift->next_of_subject;
    if (*lifts_first(node) == NULL) subject_tree_remove(&lifts->tree, node);
    *(lift->older != NULL ? &lift->older->newer : &lifts->oldest) = lift->newer;
    *(lift->newer != NULL ? &lift->newer->older : &lifts->newest) = lift->older;
    lifts->count--;
    free(lift);
}

void lifts_free(struct lifts *lifts) {
    for (struct lift *lift = lifts->newest, *older; lift != NULL; lift = older) {
        older = lift->older;
        free(lift);
    }
    subject_tree_free(&lifts->tree);
    *lifts = (struct lifts){0};
}

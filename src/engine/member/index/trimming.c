#include "index/trimming.h"

#include "index/edition.h"
#include "index/index.h"
#include "machine/topic_reads.h"
#include "publish/cutouts.h"
#include "text/array.h"
#include "wire/lists/cover.h"

/* Networks in one turn of the loop. */
enum { TRIMMING_PORTION = 128 };

static void trimming_take_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct trimming *trimming = context;
    struct cover_key key;
    cutouts_add(&trimming->holes, entry);
    if (memchr(entry->subject.data, '/', entry->subject.bytes) == NULL || list_entry_place(entry) != LIST_LISTED ||
        cover_key_of(entry->subject, &key) != COVER_NETWORK)
        return;
    trimming->networks = array_extended(trimming->networks, trimming->networks_count, sizeof *id);
    trimming->networks[trimming->networks_count++] = *id;
}

/* False after the last. */
static bool trimming_begin_topic(struct trimming *trimming, const struct machine *machine) {
    struct machine_topic topic;
    bool has_next = machine_topic_next(machine, slice_of_text(trimming->topic), &topic);
    trimming_free(trimming);
    if (!has_next) return false;
    memcpy(trimming->topic, topic.record.name.data, topic.record.name.bytes);
    if (topic.record.witnesses > 0)
        MUST(machine_list_each(machine, topic.record.name, trimming_take_entry, trimming));
    if (!record_topic_has_covers(&topic.record)) trimming->holes.count = 0;
    cutouts_sort(&trimming->holes);
    return true;
}

static void trimming_trim(struct index *index, const struct question_id *id) {
    char question[COLLECTION_QUESTION_BYTES];
    struct index_question found;
    uint64_t height = 0, now_us = index_now(index).wall_us;
    if (!index_look(index, id, &found)) return;
    bytes_to_hex(id->bytes, QUESTION_ID_BYTES, question);
    json_t *published = collection_latest(&index->publisher.collection, question, &height);
    char *pattern = cutouts_pattern(&index->publisher.trimming.holes, found.belief.about.subject);
    /* This pass has published every verdict up to its height. So the list had freed all of the network, and a part is back.
     * Pruning may have dropped the revocation. */
    const bool is_gone = published == NULL || (!edition_is_live(published) && height == found.belief.verdict_height);
    if (pattern != NULL && pattern[0] != '\0' && is_gone &&
        found.belief.verdict_height <= index->publisher.pass_height &&
        edition_is_threat(&found.belief, &index->filter)) {
        json_t *edition = edition_anew(index_machine(index), &found.belief, now_us);
        edition_raise(edition, json_integer_value(json_object_get(published, "confidence")));
        json_decref(published);
        published = edition;
        height = found.belief.verdict_height;
    }
    if (pattern != NULL && edition_is_live(published) && edition_trim(published, pattern, now_us))
        collection_add(&index->publisher.collection, published, (struct collection_origin){question, height}, now_us);
    free(pattern);
    json_decref(published);
}

bool trimming_step(struct index *index) {
    struct trimming *trimming = &index->publisher.trimming;
    if (trimming->networks_count == 0 && !trimming_begin_topic(trimming, index_machine(index))) return true;
    for (unsigned done = 0; done < TRIMMING_PORTION && trimming->networks_count > 0; done++)
        trimming_trim(index, &trimming->networks[--trimming->networks_count]);
    return false;
}

void trimming_free(struct trimming *trimming) {
    free(trimming->holes.at);
    free(trimming->networks);
    *trimming = (struct trimming){0};
}

/* The answer cache. Most reads ask for a question's committed belief, which changes only when a height is executed or
 * certified.
 *
 * Invariant: a cached answer equals a fresh one, except for notes on what this member has submitted since the last
 * height. */
#include "http/server/state.h"

static struct cached *cache_slot_of(struct http *http, const struct question_id *id) {
    uint64_t number;
    memcpy(&number, id->bytes, sizeof number); /* ids are hashes: any of their bits will do */
    return &http->cache[number % CACHE_SLOTS];
}

static void cache_release_entry(struct cached *cached) {
    ready_release(cached->ready);
    cached->ready = NULL;
}

const struct cached *cache_find(struct http *http, const struct question_id *id) {
    const struct cached *cached = cache_slot_of(http, id);
    /* Notes are incomplete until the lane has been read back. */
    bool is_it = cached->ready != NULL && recall_is_whole(http->index) && question_id_equal(&cached->id, id) &&
                 cached->height == machine_height(http_machine(http)) &&
                 cached->certified_height == http->certified_height;
    return is_it ? cached : NULL;
}

bool cache_answer(struct request *request, struct text *text, bool is_final) {
    struct http *http = request->http;
    struct cached *cached = cache_slot_of(http, &request->id);
    char tag[ANSWER_TAG_BYTES];
    if (text->failed) {
        text_free(text);
        return false;
    }
    cache_release_entry(cached);
    cached->id = request->id;
    cached->height = machine_height(http_machine(http));
    cached->certified_height = http->certified_height;
    cached->is_final = is_final;
    answer_tag(slice_of(text->data, text->bytes), tag);
    cached->ready = ready_of_text(text, "application/json", tag);
    if (cached->ready == NULL) return false;
    answer_ready(request, cached->ready);
    return true;
}

void cache_free(struct http *http) {
    for (unsigned i = 0; i < CACHE_SLOTS; i++) cache_release_entry(&http->cache[i]);
}

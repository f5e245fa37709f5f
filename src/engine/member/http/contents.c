/* Serves contents (http/contents.h). They are any member's bytes, served from the page's origin, so a browser is told in
 * four ways not to run them. They are never cached, since they can be erased. */
#include "http/contents.h"

#include <inttypes.h>

#include "crypto/sha256.h"
#include "http/server/resource.h"
#include "index/mentions.h"

/* A member can bury a report among others on the subject, so these bound the search for one. */
enum { CONTENTS_MENTIONS_MAX = 256, CONTENTS_BATCHES_MAX = 4 };

static void contents_move_on(struct contents_walk *walk) {
    if (frame_contents_next(&walk->rest, &walk->item, &walk->content) != STATUS_OK) walk->item = UINT32_MAX;
}

struct contents_walk contents_walk_of(const struct index *index, const struct replica_batch *batch) {
    struct contents_walk walk = {.index = index, .batch = batch->hash, .item = UINT32_MAX};
    if (frame_contents_open(batch->contents, &walk.rest) == STATUS_OK) contents_move_on(&walk);
    return walk;
}

bool contents_seek(struct contents_walk *walk, uint64_t item) {
    while (walk->item < item) contents_move_on(walk);
    return walk->item == item;
}

static bool contents_is_erased(const struct contents_walk *walk, uint64_t item) {
    const struct index_source *source = &walk->index->source;
    return source->has_erased != NULL && source->has_erased(source->context, &walk->batch, (uint32_t)item);
}

void contents_put_attachment(struct text *text, struct contents_walk *walk, const struct cursor *place) {
    text_put_text(text, ", \"attachment\": {\"state\": ");
    if (contents_seek(walk, place->least))
        text_format(text, "\"kept\", \"bytes\": %zu", walk->content.bytes);
    else
        text_format(text, "\"%s\", \"bytes\": null", contents_is_erased(walk, place->least) ? "erased" : "missing");
    text_format(text, ", \"url\": \"/v1/contents/%" PRIu64 "-%" PRIu64 "-%" PRIu64 "\"}", place->major, place->minor,
                place->least);
}

/* The content of the batch's last such report, which is empty if this member lacks it. False if there is none. */
static bool contents_search_batch(struct index *index, struct contents_search *search, const uint8_t *tag,
                                  uint64_t seq, struct slice *ret_content) {
    struct replica_batch batch;
    struct header header;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    struct hash hash;
    uint32_t found = UINT32_MAX;
    if (index_read_batch(index, search->member, seq, &batch, &header) != STATUS_OK) return false;
    search->bytes += batch.body.bytes;
    if (items_open(batch.body, header.count, &cursor) != STATUS_OK) return false;
    for (uint32_t i = 0; items_next(&cursor, &item, &bytes) == STATUS_OK; i++) {
        if (item.kind != ITEM_TELL || !question_id_equal(&item.tell.question, &search->question)) continue;
        sha256_of(item.tell.observation, &hash);
        if (memcmp(hash.bytes, tag, OBSERVATION_TAG_BYTES) == 0) found = i;
    }
    struct contents_walk walk = contents_walk_of(index, &batch);
    if (found != UINT32_MAX && contents_seek(&walk, found)) *ret_content = walk.content;
    return found != UINT32_MAX;
}

struct slice contents_find(struct index *index, struct contents_search *search,
                           const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    struct index_question question;
    struct slice content = {0};
    uint64_t newest[CONTENTS_BATCHES_MAX], seq = 0;
    uint32_t count = 0;
    if (!index_look(index, &search->question, &question)) return content;
    while ((seq = mentions_next(index, question.number, (struct store_lane_place){search->member, seq + 1})) !=
           UINT64_MAX) {
        if (count == CONTENTS_MENTIONS_MAX) return content;
        newest[count++ % CONTENTS_BATCHES_MAX] = seq;
        search->mentions++;
    }
    for (uint32_t back = 1; back <= count && back <= CONTENTS_BATCHES_MAX; back++)
        if (contents_search_batch(index, search, tag, newest[(count - back) % CONTENTS_BATCHES_MAX], &content)) break;
    return content;
}

/* Takes a number and the hyphen after it, which the last one lacks. */
static enum status contents_take_number(struct slice *rest, uint64_t most, bool is_last, uint64_t *ret_number) {
    const uint8_t *end = is_last ? rest->data + rest->bytes : memchr(rest->data, '-', rest->bytes);
    if (end == NULL) return STATUS_BAD_FORMAT;
    struct slice digits = slice_of(rest->data, (size_t)(end - rest->data));
    if (!is_last) *rest = slice_of(end + 1, rest->bytes - digits.bytes - 1);
    return form_read_number(digits, most, ret_number);
}

enum status contents_key(struct request *request, struct slice key, struct refusal *ret_refusal) {
    struct cursor *place = &request->from;
    if (contents_take_number(&key, MEMBERS_MAX - 1, false, &place->major) == STATUS_OK &&
        contents_take_number(&key, INT64_MAX, false, &place->minor) == STATUS_OK &&
        contents_take_number(&key, BATCH_ITEMS_MAX - 1, true, &place->least) == STATUS_OK)
        return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_FORMAT,
                       "a content is named by the member, seq and index of its report, such as 2-17-0");
}

static void contents_answer(struct request *request, struct slice content) {
    struct text text = {0};
    text_put(&text, content.data, content.bytes);
    answer_header(request, "Content-Disposition", "attachment; filename=\"content.bin\"");
    answer_header(request, "Content-Security-Policy", "sandbox; default-src 'none'");
    answer_header(request, "Cross-Origin-Resource-Policy", "same-origin");
    answer_text(request, MHD_HTTP_OK, "application/octet-stream", &text);
}

void contents_handle(struct request *request) {
    const struct cursor *place = &request->from;
    struct replica_batch batch;
    enum status status = replica_batch(http_replica(request->http), (uint32_t)place->major, place->minor, &batch);
    if (status == STATUS_NOT_FOUND) {
        answer_sentence(request, status, "this member has no such batch; it may have been pruned");
        return;
    }
    if (status != STATUS_OK) {
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this batch is being fetched from other members; try again in a moment");
        return;
    }
    struct contents_walk walk = contents_walk_of(http_index(request->http), &batch);
    if (contents_seek(&walk, place->least))
        contents_answer(request, walk.content);
    else
        answer_sentence(request, STATUS_NOT_FOUND,
                        contents_is_erased(&walk, place->least)
                            ? "this content was erased at this member; only its hash is kept"
                            : "this member has received no content for this item");
}

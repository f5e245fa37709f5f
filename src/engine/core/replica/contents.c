/* Fetches the contents of batches that came without them: as a transaction, or from a member other than their owner,
 * which may have erased or stripped them. Execution never needs them, so this is best effort: a restart forgets what is
 * still missing.
 *
 * Invariant: a batch's stored contents are those of one frame, so they always fit one. */
#include "replica/state.h"

#include "base/planted_bug.h"

enum { CONTENTS_ASKED_MAX = 32, CONTENTS_ATTEMPTS_MAX = 8 };

static uint32_t contents_count(struct slice contents) {
    struct frame_contents cursor;
    return frame_contents_open(contents, &cursor) == STATUS_OK ? cursor.left : 0;
}

static uint32_t contents_named(struct slice body, uint32_t count) {
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    uint32_t named = 0;
    if (items_open(body, count, &cursor) != STATUS_OK) return 0;
    while (items_next_checked(&cursor, &item, &bytes)) named += item.kind == ITEM_TELL && item.tell.has_content;
    return named;
}

void contents_note_bare(struct replica *r, const struct tip *tip) {
    if (r->bare_count == BARE_BATCHES_MAX || PLANTED_BUG(STRIPPED_CONTENTS_NOT_FETCHED)) return;
    uint32_t named = contents_named(r->frame->batch.body, r->header->count);
    if (named > contents_count(r->frame->batch.contents))
        r->bare[r->bare_count++] = (struct bare_batch){.tip = *tip, .named = named};
}

static void contents_forget(struct replica *r, struct bare_batch *bare) { *bare = r->bare[--r->bare_count]; }

/* Its owner first, then the others in turn. */
static void contents_ask_for(struct replica *r, struct bare_batch *bare) {
    for (uint32_t i = 0; i < r->members; i++) {
        uint32_t peer = (bare->tip.member + bare->attempts + i) % r->members;
        if (!r->known[peer].link_up) continue;
        r->counters.fetches++;
        r->out->type = FRAME_FETCH_BATCH;
        r->out->fetch_batch = bare->tip;
        replica_send_frame(r, peer, r->out);
        bare->attempts++;
        return;
    }
}

/* Each lane has its share of the requests, so a liar's batches don't hold up the others'. */
void contents_ask(struct replica *r) {
    uint8_t asked[MEMBERS_MAX] = {0};
    for (uint32_t i = r->bare_count; i-- > 0;) {
        struct bare_batch *bare = &r->bare[i];
        if (bare->attempts == CONTENTS_ATTEMPTS_MAX) {
            contents_forget(r, bare);
        } else if (asked[bare->tip.member] < CONTENTS_ASKED_MAX && !replica_holds_back(r, &bare->tip)) {
            asked[bare->tip.member]++;
            contents_ask_for(r, bare);
        }
    }
}

/* Whether `offered` has every content of `kept`, and more. */
static bool contents_extend(struct slice offered, struct slice kept) {
    struct frame_contents more, less;
    struct slice content;
    uint32_t wanted, index;
    if (frame_contents_open(offered, &more) != STATUS_OK || more.left <= contents_count(kept)) return false;
    if (frame_contents_open(kept, &less) != STATUS_OK) return true;
    while (frame_contents_next(&less, &wanted, &content) == STATUS_OK) {
        do {
            if (frame_contents_next(&more, &index, &content) != STATUS_OK) return false;
        } while (index != wanted);
    }
    return true;
}

/* The frame is compared with the batch that is kept, whose key may have been replaced by now. */
static enum status contents_take(struct replica *r, uint32_t from, const struct frame *frame,
                                 struct bare_batch *bare) {
    const struct replica_storage *storage = &r->ports.storage;
    const struct slice offered = frame->batch.contents;
    struct slice header, body, kept;
    if (storage->read_batch(storage->context, &bare->tip.hash, &header, &body, &kept) != STATUS_OK)
        return STATUS_DUPLICATE;
    if (!slice_equal(header, frame->batch.header) || !slice_equal(body, frame->batch.body)) return STATUS_DUPLICATE;
    TRY(frame_contents_check(offered, body, r->header->count));
    if (contents_extend(offered, kept)) {
        storage->persist_batch(storage->context, r->header, &bare->tip.hash, frame->batch.header, frame->batch.body,
                               offered);
        replica_defer_write(r);
    }
    if (contents_count(offered) == bare->named || from == bare->tip.member) contents_forget(r, bare);
    return STATUS_DUPLICATE;
}

enum status contents_on_duplicate(struct replica *r, uint32_t from, const struct frame *frame,
                                  const struct hash *hash) {
    for (uint32_t i = r->bare_count; i-- > 0;)
        if (hash_equal(&r->bare[i].tip.hash, hash)) return contents_take(r, from, frame, &r->bare[i]);
    return STATUS_DUPLICATE;
}

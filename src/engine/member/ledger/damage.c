#include "ledger/damage.h"

#include <stdlib.h>
#include <string.h>

#include "ledger/database.h"
#include "ledger/page.h"
#include "ledger/tree.h"
#include "ledger/write.h"
#include "wire/frame.h"
#include "wire/record.h"

static uint32_t damage_place_of(const struct damages *damages, enum damage_kind kind, const struct hash *hash) {
    uint32_t place = 0;
    while (place < damages->count &&
           (damages->rows[place].kind != kind || !hash_equal(&damages->rows[place].hash, hash)))
        place++;
    return place;
}

bool batch_is_whole(const struct ledger *ledger, const struct hash *hash, struct slice bytes, struct slice body,
                    struct slice contents) {
    struct header header;
    struct hash found;
    return header_read(bytes, &ledger->chain, &header, &found) == STATUS_OK && hash_equal(&found, hash) &&
           body.bytes == header.bytes && items_expect(body, header.count, &header.root) == STATUS_OK &&
           frame_contents_check(contents, body, header.count) == STATUS_OK;
}

void damage_found(struct ledger *ledger, const struct damage *damage) {
    struct damages *damages = &ledger->damages;
    damages->last = *damage;
    bool is_known = damage_place_of(damages, damage->kind, &damage->hash) < damages->count;
    if (!is_known && damages->count < DAMAGES_MAX) damages->rows[damages->count++] = *damage;
}

void ledger_health(const struct ledger *ledger, struct ledger_health *ret_health) {
    const struct damages *damages = &ledger->damages;
    *ret_health = (struct ledger_health){.damaged = damages->count,
                                         .mended = damages->mended,
                                         .last = damages->last,
                                         .scrubbed = ledger->scrub.next,
                                         .scrub_ended_us = ledger->scrub.ended_us};
}

/* Peers keep only their newest snapshots, so a page is looked for anew each time. */
enum status damage_read(void *context, uint32_t k, struct damage *ret_damage) {
    struct damages *damages = &((struct ledger *)context)->damages;
    while (k < damages->count && damages->rows[k].kind == DAMAGE_PAGE && !page_locate(context, &damages->rows[k]))
        damages->rows[k] = damages->rows[--damages->count];
    if (k >= damages->count) return STATUS_NOT_FOUND;
    *ret_damage = damages->rows[k];
    return STATUS_OK;
}

static void note_mended(struct ledger *ledger, const struct damage *damage) {
    ledger->damages.mended++;
    ledger->damages.last = *damage;
}

void damage_settle(struct ledger *ledger, const struct damage *damage) {
    struct damages *damages = &ledger->damages;
    uint32_t place = damage_place_of(damages, damage->kind, &damage->hash);
    note_mended(ledger, damage);
    if (place < damages->count) damages->rows[place] = damages->rows[--damages->count];
}

void damage_mend(void *context, const struct damage *damage, const struct slice pieces[3]) {
    const struct write row = {.kind = WRITE_MEND, .damage = *damage, .pieces = {pieces[0], pieces[1], pieces[2]}};
    const struct write page = {.kind = WRITE_PAGE,
                               .page = {.height = damage->number, .leaf = damage->hash},
                               .pieces = {slice_of(damage->hash.bytes, HASH_BYTES), pieces[0]}};
    ledger_persist(context, damage->kind == DAMAGE_PAGE ? &page : &row);
    damage_settle(context, damage);
}

void damage_mend_hash(struct ledger *ledger, uint64_t id, const struct damage *damage) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_HASH, .node = {0, id, damage->hash}});
    note_mended(ledger, damage);
}

void damage_drop(struct ledger *ledger, uint64_t id, const struct damage *damage) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_DROP, .dropped = id});
    note_mended(ledger, damage);
}

/* --- the log --- */

void damage_mend_node(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_NODE, .node = {level, index, *hash}});
    note_mended(ledger, &(struct damage){.kind = DAMAGE_LEAF, .number = index << level, .hash = *hash});
}

enum status damage_look_at_leaf(struct ledger *ledger, uint64_t index) {
    struct damage damage = {.kind = DAMAGE_LEAF, .number = index};
    struct hash made;
    if (tree_true(ledger, 0, index, &damage.hash) != STATUS_OK) return STATUS_CORRUPT;
    TRY(tree_made(ledger, 0, index, &made));
    if (hash_equal(&made, &damage.hash)) return STATUS_OK;
    damage_found(ledger, &damage);
    return STATUS_CORRUPT;
}

static bool damage_leaf_is_intact(struct ledger *ledger, uint64_t index, const struct hash *leaf_hash) {
    struct hash kept, made;
    return tree_kept(ledger, 0, index, &kept) == STATUS_OK && hash_equal(&kept, leaf_hash) &&
           tree_made(ledger, 0, index, &made) == STATUS_OK && hash_equal(&made, leaf_hash);
}

static bool contradicts_itself(struct ledger *ledger, uint64_t index) {
    struct hash kept, made;
    return tree_made(ledger, 0, index, &made) == STATUS_OK &&
           (tree_kept(ledger, 0, index, &kept) != STATUS_OK || !hash_equal(&kept, &made));
}

/* Repairs a stored leaf from a recomputed one. If the log really has a different leaf, the caller must detect that. If
 * the tree is too damaged to decide, an inconsistent row is overwritten anyway; it becomes verifiable once its
 * neighbours are repaired too. */
static void damage_compare_leaf(struct ledger *ledger, uint64_t index, struct slice bytes,
                                const struct hash *leaf_hash) {
    const struct damage damage = {.kind = DAMAGE_LEAF, .number = index, .hash = *leaf_hash};
    const struct slice pieces[3] = {bytes};
    struct hash right;
    if (damage_leaf_is_intact(ledger, index, leaf_hash)) return;
    enum status status = tree_true(ledger, 0, index, &right);
    bool is_it = status == STATUS_OK ? hash_equal(&right, leaf_hash)
                                     : status == STATUS_CORRUPT && contradicts_itself(ledger, index);
    if (is_it && !damage_leaf_is_intact(ledger, index, leaf_hash)) damage_mend(ledger, &damage, pieces);
}

/* Copies the bytes, which may be a batch header borrowed from the last read. */
void damage_recall_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash) {
    uint8_t *copy = malloc(bytes.bytes);
    if (copy == NULL) return; /* repair it another time */
    memcpy(copy, bytes.data, bytes.bytes);
    damage_compare_leaf(context, index, slice_of(copy, bytes.bytes), leaf_hash);
    free(copy);
}

enum status damage_right_block(struct ledger *ledger, uint64_t height, uint64_t size, struct hash *ret_hash) {
    struct record_state state;
    struct slice leaf;
    if (size == 0) return STATUS_CORRUPT;
    TRY(ledger_read_leaf(ledger, size - 1, &leaf));
    enum status status = record_state_read(leaf, &state);
    ledger_release(ledger);
    if (status != STATUS_OK || state.height != height) return STATUS_CORRUPT;
    *ret_hash = state.block;
    return STATUS_OK;
}

static enum status read_kept(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return tree_kept(context, level, index, ret_hash);
}

enum status damage_settle_root(struct ledger *ledger, struct checkpoint *checkpoint) {
    struct hash root, block;
    if (checkpoint->size > ledger->now.frontier.count) return STATUS_CORRUPT;
    enum status status = merkle_root_of_size(checkpoint->size, read_kept, ledger, &root);
    if (status == STATUS_OK && hash_equal(&root, &checkpoint->root)) return STATUS_OK;
    if (merkle_root_of_size(checkpoint->size, ledger_read_node, ledger, &root) != STATUS_OK) return STATUS_CORRUPT;
    if (hash_equal(&root, &checkpoint->root)) return STATUS_OK;
    if (damage_right_block(ledger, checkpoint->height, checkpoint->size, &block) != STATUS_OK) return STATUS_CORRUPT;
    ledger_persist(ledger, &(struct write){.kind = WRITE_ROOT, .node = {0, checkpoint->height, root}});
    note_mended(ledger, &(struct damage){.kind = DAMAGE_BLOCK, .number = checkpoint->height, .hash = block});
    checkpoint->root = root;
    return STATUS_OK;
}

void ledger_drop_finalization(struct ledger *ledger, uint64_t height) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_COVERED, .covered = height});
    note_mended(ledger, &(struct damage){.kind = DAMAGE_BLOCK, .number = height});
}

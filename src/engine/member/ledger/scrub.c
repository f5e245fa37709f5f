#include "ledger/scrub.h"

#include "crypto/sha256.h"
#include "ledger/database.h"
#include "ledger/snapshot.h"
#include "ledger/write.h"
#include "wire/block.h"
#include "wire/handover.h"

enum { SCRUB_PAGES_EVERY = 1 << 18 }; /* leaves; about half an hour */

struct scrub_step {
    struct ledger *ledger;
    uint64_t own_from; /* earlier leaves have no batches or blocks here, and may be of a predecessor */
    uint32_t rows;
    size_t bytes;
};

/* The read itself records any damage. */
static bool is_read(struct scrub_step *look, enum status status, size_t bytes) {
    look->rows++;
    if (status == STATUS_OK) look->bytes += bytes;
    return status == STATUS_OK;
}

/* --- keys --- */

/* From the handover or, if that is damaged, from the log: the last leaf but one of the epoch before. */
static enum status read_roster(struct ledger *ledger, uint64_t epoch, struct roster *ret_roster) {
    struct slice bytes, finalization;
    struct genesis genesis;
    struct handover handover;
    if (epoch == 0) {
        TRY(ledger_read_leaf(ledger, 0, &bytes));
        TRY(genesis_read(bytes, &genesis));
        roster_of(&genesis, ret_roster);
        return STATUS_OK;
    }
    TRY(ledger_read_epoch(ledger, epoch - 1, 0, &bytes, &finalization));
    TRY(handover_read(bytes, &handover));
    bytes = handover.roster;
    if (handover_check_leaves(&handover) != STATUS_OK)
        TRY(ledger_read_leaf(ledger, handover.checkpoint.size - 2, &bytes));
    TRY(roster_read(bytes, ret_roster));
    return ret_roster->epoch == epoch ? STATUS_OK : STATUS_CORRUPT;
}

static const struct roster *scrub_find_roster(struct ledger *ledger, uint64_t epoch) {
    struct scrub *scrub = &ledger->scrub;
    if (!scrub->has_roster || scrub->roster.epoch != epoch)
        scrub->has_roster = read_roster(ledger, epoch, &scrub->roster) == STATUS_OK;
    return scrub->has_roster ? &scrub->roster : NULL;
}

/* --- batches --- */

static bool scrub_is_signed(const struct ledger *ledger, const struct roster *roster, uint32_t member,
                            struct slice header) {
    return roster_has(roster, member) && header_verify(header, &ledger->chain, roster->keys[member]) == STATUS_OK;
}

/* Keys seldom change, so the roster at hand is tried before the one of the key's first epoch is read. */
enum status ledger_check_signature(struct ledger *ledger, const struct tip *batch, struct slice header) {
    const struct scrub *scrub = &ledger->scrub;
    if (scrub->has_roster && scrub_is_signed(ledger, &scrub->roster, batch->member, header)) return STATUS_OK;
    const struct roster *roster = scrub_find_roster(ledger, seq_epoch(batch->seq));
    if (roster == NULL) return STATUS_UNAVAILABLE;
    if (scrub_is_signed(ledger, roster, batch->member, header)) return STATUS_OK;
    damage_found(ledger, &(struct damage){DAMAGE_BATCH, batch->member, batch->seq, batch->hash});
    return STATUS_CORRUPT;
}

/* The hash of a header does not cover its signature, but before rules 4 the leaf has it as well. */
static void mend_signature(struct ledger *ledger, uint64_t leaf, const struct damage *damage) {
    uint8_t header[HEADER_BYTES_MAX];
    struct slice bytes, pieces[3];
    if (ledger_read_leaf(ledger, leaf, &bytes) != STATUS_OK || bytes.bytes > sizeof header) return;
    memcpy(header, bytes.data, bytes.bytes);
    size_t length = bytes.bytes;
    if (ledger_read_batch(ledger, &damage->hash, &pieces[0], &pieces[1], &pieces[2]) != STATUS_OK) return;
    pieces[0] = slice_of(header, length);
    damage_mend(ledger, damage, pieces);
}

static void look_at_batch(struct scrub_step *look, uint64_t leaf, const struct hash *leaf_hash,
                          const struct header *header) {
    struct damage damage = {.kind = DAMAGE_BATCH, .member = header->member, .number = header->seq};
    struct slice bytes = {0}, body = {0}, contents = {0};
    struct hash found;
    if (ledger_read_lane(look->ledger, header->member, header->seq, &damage.hash) != STATUS_OK) return; /* pruned */
    enum status status = ledger_read_batch(look->ledger, &damage.hash, &bytes, &body, &contents);
    if (!is_read(look, status, bytes.bytes + body.bytes + contents.bytes)) return;
    uint8_t copy[HEADER_BYTES_MAX];
    merkle_leaf(header_unsigned(bytes, copy), &found);
    bool is_signature_in_leaf = !hash_equal(&found, leaf_hash);
    if (is_signature_in_leaf) {
        merkle_leaf(bytes, &found);
        if (!hash_equal(&found, leaf_hash)) mend_signature(look->ledger, leaf, &damage);
        return;
    }
    const struct tip batch = {header->member, header->seq, damage.hash};
    memcpy(copy, bytes.data, bytes.bytes);
    (void)is_read(look, ledger_check_signature(look->ledger, &batch, slice_of(copy, bytes.bytes)), 0);
}

/* --- heights --- */

/* Whether a later finalization in the same epoch covers it, or will. */
static bool is_covered(struct ledger *ledger, uint64_t height, uint64_t epoch) {
    struct checkpoint next;
    uint64_t time_us;
    return ledger_read_checkpoint(ledger, height + 1, &next, &time_us) == STATUS_OK && next.epoch == epoch;
}

/* A ledger that began later may lack the epoch's keys; then only the format is checked. */
static bool scrub_finalization_verifies(struct scrub_step *look, const struct vote_certificate *finalization) {
    const struct roster *roster = scrub_find_roster(look->ledger, finalization->epoch);
    if (roster == NULL) return true;
    struct keyring keyring = roster_keyring(roster);
    look->rows += finalization->count;
    return vote_certificate_verify(finalization, &look->ledger->chain, &keyring, roster->threshold) == STATUS_OK;
}

static bool is_of(const struct vote_certificate *finalization, const struct block *block, const struct hash *hash) {
    return finalization->kind == VOTE_FINALIZE && finalization->epoch == block->epoch &&
           finalization->view == block->view && hash_equal(&finalization->block, hash);
}

static void look_at_height(struct scrub_step *look, uint64_t height) {
    struct ledger *ledger = look->ledger;
    struct slice bytes = {0}, finalization = {0};
    struct checkpoint checkpoint;
    struct vote_certificate certificate;
    struct block block;
    struct hash hash;
    uint64_t time_us;
    if (ledger_read_checkpoint(ledger, height, &checkpoint, &time_us) == STATUS_NOT_FOUND) return; /* pruned */
    enum status status = ledger_read_height(ledger, height, &bytes, &finalization);
    if (!is_read(look, status, bytes.bytes + finalization.bytes) || finalization.bytes == 0) return;
    if (block_read(bytes, &ledger->chain, &block, &hash) != STATUS_OK) return;
    struct reader reader = reader_of(finalization);
    bool is_whole = vote_certificate_take(&reader, &certificate) == STATUS_OK && reader_end(&reader) == STATUS_OK &&
                    is_of(&certificate, &block, &hash) && scrub_finalization_verifies(look, &certificate);
    if (!is_whole && is_covered(ledger, height, block.epoch)) ledger_drop_finalization(ledger, height);
}

/* --- the log --- */

static void look_at_nodes(struct scrub_step *look, uint64_t leaf) {
    struct hash hash;
    for (uint32_t level = 1; (leaf + 1) % (UINT64_C(1) << level) == 0; level++)
        (void)is_read(look, ledger_read_node(look->ledger, level, leaf >> level, &hash), HASH_BYTES);
}

static void look_at_leaf(struct scrub_step *look, uint64_t leaf) {
    struct slice bytes = {0};
    struct header header;
    struct record_state state;
    struct hash hash, leaf_hash;
    look_at_nodes(look, leaf);
    if (!is_read(look, ledger_read_leaf(look->ledger, leaf, &bytes), bytes.bytes)) return;
    if (leaf < look->own_from) return;
    merkle_leaf(bytes, &leaf_hash);
    if (header_read(bytes, &look->ledger->chain, &header, &hash) == STATUS_OK) {
        look_at_batch(look, leaf, &leaf_hash, &header);
    } else if (record_state_read(bytes, &state) == STATUS_OK) {
        look_at_height(look, state.height);
    }
}

/* The state's pages are stored once and may be needed for years, so a pass over the log does not wait for its end to
 * come back to them. Returns whether it has been through the newest snapshot. */
static bool scrub_look_at_pages(struct ledger *ledger) {
    struct scrub *scrub = &ledger->scrub;
    struct record_snapshot newest;
    struct slice chunk;
    if (ledger_find_snapshot(ledger, INT64_MAX, &newest) != STATUS_OK) return true;
    uint64_t count = snapshot_chunks(newest.bytes);
    for (uint32_t i = 0; i < SCRUB_BYTES / SNAPSHOT_CHUNK_BYTES && scrub->next_chunk < count; i++)
        if (ledger_read_snapshot(ledger, newest.height, scrub->next_chunk++, &chunk) != STATUS_OK) break;
    ledger_release(ledger);
    return scrub->next_chunk >= count;
}

static void scrub_save_position(struct ledger *ledger) {
    const struct scrub *scrub = &ledger->scrub;
    ledger_persist(ledger, &(struct write){.kind = WRITE_SCRUB, .scrub = {scrub->next, scrub->ended_us}});
}

bool ledger_scrub(struct ledger *ledger, uint64_t wall_us) {
    struct scrub *scrub = &ledger->scrub;
    struct scrub_step look = {.ledger = ledger};
    struct checkpoint base;
    uint64_t leaf, time_us;
    if (ledger->now.base > 1 && ledger_read_checkpoint(ledger, ledger->now.base, &base, &time_us) == STATUS_OK)
        look.own_from = base.size - 1;
    bool is_through_pages = scrub_look_at_pages(ledger);
    while (look.rows < SCRUB_ROWS && look.bytes < SCRUB_BYTES) {
        if (ledger->damages.count == DAMAGES_MAX) return false;
        if (ledger_next_leaf(ledger, scrub->next, &leaf) != STATUS_OK) {
            if (!is_through_pages) return false;
            scrub->next = scrub->next_chunk = 0;
            scrub->ended_us = wall_us;
            scrub_save_position(ledger);
            return true;
        }
        look_at_leaf(&look, leaf);
        scrub->next = leaf + 1;
        if (scrub->next % SCRUB_KEPT_EVERY == 0) scrub_save_position(ledger);
        if (scrub->next % SCRUB_PAGES_EVERY == 0 && is_through_pages) scrub->next_chunk = 0;
    }
    return false;
}

/* --- saved position --- */

enum status scrub_load(struct ledger *ledger) {
    TRY(database_number(ledger->database, "SELECT coalesce((SELECT value FROM meta WHERE key = 'patrol'), 0)",
                        &ledger->scrub.next));
    return database_number(ledger->database, "SELECT coalesce((SELECT value FROM meta WHERE key = 'patrolled'), 0)",
                           &ledger->scrub.ended_us);
}

/* Saves and loads snapshots (docs/trust/protocol.md 9; docs/clients/formats.md has the layout).
 *
 * A snapshot excludes its height's state record, which commits to it. Loading ends by recomputing that record
 * (machine_finish_block), as execution does.
 *
 * Invariant: machines with equal snapshots compute equal roots from then on. A snapshot holds everything that later
 * execution reads, but no derived data, which could contradict the rest. Nothing in it depends on memory layout: no
 * pointers, capacities or hash table order. */
#include "wire/snapshot.h"
#include "wire/successor.h"

#include "base/check.h"
#include "base/num.h"
#include "machine/state.h"

OUTLET_COVERS(struct setting, sizeof(struct question_context) + sizeof(struct member_set) + 88);
OUTLET_COVERS(struct registry, 120 + sizeof(struct due) + sizeof(struct bitset) + sizeof(struct merkle_tree));
OUTLET_COVERS(struct machine_asked, 16);
OUTLET_COVERS(struct machine, sizeof(struct genesis) + sizeof(struct membership) + sizeof(struct pool) +
                                  sizeof(struct setting) + sizeof(struct registry) + sizeof(struct families) +
                                  sizeof(struct topic_table) + sizeof(struct subjects) + sizeof(struct watch) +
                                  sizeof(struct challenge_round) + MEMBERS_MAX * sizeof(enum level) +
                                  sizeof(struct lane_history) + MEMBERS_MAX * sizeof(struct machine_asked) +
                                  sizeof(struct fixed_tables) + sizeof(struct merkle_tree) +
                                  MEMBERS_MAX * sizeof(struct machine_member) + sizeof(struct record_snapshot) +
                                  3 * sizeof(struct merkle_frontier) + sizeof(struct checkpoint) +
                                  RECORD_STATE_BYTES_MAX + sizeof(struct preview) + sizeof(struct accounts) +
                                  sizeof(struct state_sweep) + sizeof(struct trie) + sizeof(struct extents) +
                                  sizeof(struct roll_seal) + 296);

/* Saving. */

/* Whether the state of this height commits to its own snapshot. */
static bool snapshot_is_committed_to(const struct machine *machine) {
    return machine->snapshot.height == machine->setting.height;
}

/* Rules 1 have no pages. */
static bool is_paged(const struct machine *machine) { return machine->membership.roster.rules > 1; }

static uint32_t snapshot_pages_count(const struct machine *machine) {
    return is_paged(machine) ? pages_count(&machine->registry) + sealed_ids_full_pages(&machine->subjects.sealed) +
                                   machine->subjects.waiting.pages_count + machine->extents.pages
                             : 0;
}

/* Whether the work since the last snapshot justifies another. Pages count as free, except that those of rows
 * may be very many. */
static bool is_worth_it(const struct machine *machine) {
    uint64_t bytes = machine->snapshot.bytes - (uint64_t)machine->snapshot_pages * SNAPSHOT_CHUNK_BYTES;
    uint64_t cost = bytes / SNAPSHOT_ITEM_BYTES + (uint64_t)machine->extents.pages * SNAPSHOT_PAGE_WORK;
    uint64_t enough = num_max_u64(machine->snapshot_work, cost);
    return machine->membership.roster.rules > 1 && machine->work >= enough;
}

/* More work than any snapshot costs, with room for what blocks add until it is taken. */
void machine_want_snapshot(struct machine *machine) { machine->work = UINT64_MAX / 2; }

/* Due at the first block of each interval, or sooner after heavy work. A block that ends an epoch defers it to the
 * next, so no snapshot falls between epochs. */
static bool snapshot_is_due(const struct machine *machine) {
    uint64_t interval = machine->snapshot_interval;
    if (machine->membership.is_decided) return false;
    return machine->setting.height / interval > machine->snapshot.height / interval || is_worth_it(machine);
}

static void save_head(const struct machine *machine, bool is_finished, struct outlet *outlet) {
    const struct snapshot_head head = {
        .chain = machine->chain,
        .height = machine->setting.height,
        .epoch = machine->membership.roster.epoch,
        .view = machine->view,
        .block = machine->block,
        .time_us = machine->setting.now_us,
        .log = is_finished ? machine->before_log : machine->log,
    };
    snapshot_head_put(outlet, &head);
}

/* Names the newest snapshot; only by height if it is this one. */
static void save_previous(const struct machine *machine, struct outlet *outlet) {
    outlet_put_u64(outlet, machine->snapshot.height);
    if (snapshot_is_committed_to(machine) || machine->snapshot.height == 0) return;
    outlet_put_u64(outlet, machine->snapshot.bytes);
    outlet_put_hash(outlet, &machine->snapshot.root);
    outlet_put_u64(outlet, machine->challenge_from);
}

static void save_pages(const struct machine *machine, struct outlet *outlet) {
    if (!is_paged(machine)) return;
    outlet_put_u32(outlet, snapshot_pages_count(machine));
    if (snapshot_is_committed_to(machine)) return;
    outlet_put_u32(outlet, machine->snapshot_pages);
    outlet_put_u64(outlet, machine->work);
}

static void save_levels(const struct machine *machine, struct outlet *outlet) {
    outlet_put_u64(outlet, machine->alarms);
    outlet_put_u64(outlet, machine->raised_us);
    for (uint32_t m = 0; m < machine_places(machine); m++) outlet_put_u8(outlet, (uint8_t)machine->levels[m]);
    if (machine->setting.rules >= RULES_OUTAGES) outlet_put_u32(outlet, machine->raise_for_s);
}

static void save_registry(const struct machine *machine, struct outlet *outlet) {
    const struct registry *registry = &machine->registry;
    outlet_put_u32(outlet, registry->count);
    for (uint32_t i = 0; i < registry->count; i++) {
        pages_align(&machine->setting, registry->count, i, PAGES_QUESTIONS_RUN, outlet);
        entry_save(&registry->entries[i], machine_places(machine), is_paged(machine), outlet);
    }
}

/* Without the pages. `is_finished`: the state record is in the log already. */
static void save_rest(const struct machine *machine, bool is_finished, struct outlet *outlet) {
    CHECK(machine->setting.height > 0 && !machine->is_unusable);
    save_head(machine, is_finished, outlet);
    save_previous(machine, outlet);
    membership_save(&machine->membership, machine->scratch + SNAPSHOT_CHUNK_BYTES, outlet);
    machine_save_budget(machine, outlet);
    save_pages(machine, outlet);
    save_levels(machine, outlet);
    lane_history_save(&machine->history, &machine->membership.roster, outlet);
    standing_save(machine->standing, outlet);
    if (machine->setting.rules >= RULES_DISSENT) dissent_save(machine->dissent, outlet);
    watch_save(&machine->watch, outlet);
    challenge_round_save(&machine->challenge, machine_places(machine), machine->setting.rules, outlet);
    save_registry(machine, outlet);
    families_save(&machine->families, &machine->registry, machine->setting.rules, outlet);
    subjects_save(machine, outlet);
    forgetting_save(machine, outlet);
    if (snapshot_pages_count(machine) > 0) outlet_fill(outlet);
}

/* Without the pages of rows. */
static void snapshot_save_state(const struct machine *machine, bool is_finished, struct outlet *outlet) {
    save_rest(machine, is_finished, outlet);
    for (uint32_t i = 0; is_paged(machine) && i < machine->registry.count; i++) {
        const struct question *question = machine->registry.entries[i].question;
        uint32_t count = question != NULL ? question_pages(question) : 0;
        for (uint32_t page = 0; page < count; page++) question_save_page(question, page, outlet);
    }
    sealed_ids_save_pages(&machine->subjects.sealed, outlet);
    waiting_save_pages(&machine->subjects.waiting, outlet);
}

_Static_assert(SNAPSHOT_CHUNK_BYTES + MEMBERSHIP_SCRATCH_BYTES <= SCRATCH_BYTES,
               "a chunk and a record fit the scratch");

bool machine_has_row_pages(const struct machine *machine) { return machine->extents.pages > 0; }

void machine_save(const struct machine *machine, outlet_piece *chunk, void *context) {
    struct outlet outlet;
    CHECK(!machine_has_row_pages(machine));
    outlet_open(&outlet, machine->scratch, SNAPSHOT_CHUNK_BYTES, chunk, context);
    snapshot_save_state(machine, true, &outlet);
    outlet_close(&outlet);
}

static void snapshot_hand_over_rest(struct machine *machine, bool is_finished, outlet_piece *chunk, void *context) {
    struct outlet outlet;
    outlet_open(&outlet, machine->scratch, SNAPSHOT_CHUNK_BYTES, chunk, context);
    save_rest(machine, is_finished, &outlet);
    outlet_close(&outlet);
}

static void snapshot_hand_over_pages(struct machine *machine, const struct pages_visitor *visitor) {
    if (is_paged(machine)) pages_each(&machine->pages, &machine->registry, machine->membership.roster.epoch, visitor);
    sealed_ids_each_page(&machine->subjects.sealed, visitor);
    waiting_each_page(&machine->subjects.waiting, visitor);
    extents_each_page(&machine->extents, visitor->shared, visitor->context);
}

struct snapshot_keeper {
    struct pages_visitor visitor;
    outlet_piece *chunk;
};

/* A page is a whole chunk. */
static void snapshot_keep_as_page(void *context, struct slice chunk) {
    const struct snapshot_keeper *keeper = context;
    struct hash leaf;
    if (chunk.bytes < SNAPSHOT_CHUNK_BYTES) {
        keeper->chunk(keeper->visitor.context, chunk);
        return;
    }
    merkle_leaf(chunk, &leaf);
    pages_visit(&keeper->visitor, &leaf, chunk);
}

void machine_keep(struct machine *machine, outlet_piece *chunk, machine_page *page, machine_shared *shared,
                  void *context) {
    struct snapshot_keeper keeper = {{context, machine->setting.height, page, shared}, chunk};
    if (chunk != NULL && pages_are_aligned(&machine->setting, machine->registry.count))
        snapshot_hand_over_rest(machine, true, snapshot_keep_as_page, &keeper);
    else if (chunk != NULL)
        snapshot_hand_over_rest(machine, true, chunk, context);
    snapshot_hand_over_pages(machine, &keeper.visitor);
}

uint64_t machine_snapshot_bytes(const struct machine *machine) {
    struct outlet outlet;
    outlet_open(&outlet, machine->scratch, SNAPSHOT_CHUNK_BYTES, NULL, NULL);
    snapshot_save_state(machine, true, &outlet);
    return outlet.bytes + (uint64_t)machine->extents.pages * SNAPSHOT_CHUNK_BYTES;
}

static void commit_to(struct machine *machine, const struct record_snapshot *record) {
    machine->snapshot = *record;
    machine->snapshot_pages = snapshot_pages_count(machine);
    machine->challenge_from = machine->log.count;
    machine->work = 0;
}

static void snapshot_hash_page(void *context, const struct hash *leaf) { snapshot_hash_leaf(context, leaf); }

static void commit_snapshot(struct machine *machine) {
    struct snapshot_hasher hasher;
    machine->snapshot = (struct record_snapshot){.height = machine->setting.height};
    snapshot_hasher_init(&hasher);
    snapshot_hand_over_rest(machine, false, snapshot_hash_chunk, &hasher);
    snapshot_hand_over_pages(machine, &(struct pages_visitor){.context = &hasher, .shared = snapshot_hash_page});
    struct record_snapshot record = snapshot_hasher_record(&hasher, machine->setting.height);
    commit_to(machine, &record);
}

void machine_commit_snapshot(struct machine *machine) {
    if (snapshot_is_due(machine)) commit_snapshot(machine);
}

/* Loading. */

static enum status load_head(struct machine *machine, const struct hash *chain, struct reader *reader,
                             uint64_t *ret_epoch) {
    struct snapshot_head head;
    TRY(snapshot_head_take(reader, chain, &head));
    machine->setting.height = head.height;
    machine->setting.now_us = head.time_us;
    *ret_epoch = head.epoch;
    machine->view = head.view;
    machine->block = head.block;
    machine->log = head.log;
    return STATUS_OK;
}

static enum status load_previous(struct machine *machine, struct reader *reader) {
    struct record_snapshot *snapshot = &machine->snapshot;
    TRY(reader_u64_to(reader, machine->setting.height, &snapshot->height));
    if (snapshot_is_committed_to(machine) || snapshot->height == 0) return STATUS_OK;
    TRY(reader_u64(reader, &snapshot->bytes));
    TRY(reader_hash(reader, &snapshot->root));
    TRY(reader_u64_to(reader, machine->log.count - 1, &machine->challenge_from));
    return snapshot->bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The pages are taken off the end; `ret_pages` is empty when there are none. */
static enum status load_pages(struct machine *machine, struct reader *reader, struct reader *ret_pages) {
    uint32_t pages = 0;
    if (is_paged(machine)) TRY(reader_u32_to(reader, (uint32_t)(reader->bytes / SNAPSHOT_CHUNK_BYTES), &pages));
    if (is_paged(machine) && !snapshot_is_committed_to(machine)) {
        TRY(reader_u32_to(reader, (uint32_t)(machine->snapshot.bytes / SNAPSHOT_CHUNK_BYTES),
                          &machine->snapshot_pages));
        TRY(reader_u64(reader, &machine->work));
    }
    size_t bytes = (size_t)pages * SNAPSHOT_CHUNK_BYTES;
    *ret_pages = reader_of(slice_of(reader->data + reader->bytes - bytes, bytes));
    reader->bytes -= bytes;
    return snapshot_is_due(machine) ? STATUS_BAD_VALUE : STATUS_OK;
}

static enum status load_levels(struct machine *machine, struct reader *reader) {
    bool has_outages = machine->setting.rules >= RULES_OUTAGES;
    TRY(reader_u64(reader, &machine->alarms));
    TRY(reader_u64_to(reader, machine->setting.now_us, &machine->raised_us));
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        uint8_t level;
        TRY(reader_u8(reader, &level));
        if (level > (has_outages ? LEVEL_OUTAGE : LEVEL_SEVERE)) return STATUS_BAD_VALUE;
        machine->levels[m] = (enum level)level;
    }
    if (has_outages) TRY(reader_u32(reader, &machine->raise_for_s));
    if (!level_raise_for_valid(machine->raise_for_s)) return STATUS_BAD_VALUE;
    levels_settle(machine);
    return STATUS_OK;
}

/* Adds the question as its ask did, which before RULES_FORGETTING also rebuilds its family. */
static enum status load_entry(struct machine *machine, struct reader *reader, struct reader *pages) {
    struct registry *registry = &machine->registry;
    struct question_entry entry;
    struct item_ask ask;
    uint32_t index;
    TRY(entry_load(&machine->setting, machine->log.count, reader, pages, &entry, &ask));
    if (registry_find(registry, &entry.id, &index)) return STATUS_DUPLICATE;
    if (machine->setting.rules >= RULES_FORGETTING) ask.family = slice_of(NULL, 0);
    if (ask.family.bytes > 0) TRY(families_check_ask(&machine->families, entry.asker, &ask));
    machine->setting.charged += families_charge(&machine->families, &ask);
    registry_add(registry, &entry);
    if (ask.family.bytes > 0) families_add(&machine->families, registry, registry->count - 1, entry.asker, &ask);
    if (!entry_has_owner(&entry)) return STATUS_OK;
    machine->asked[entry.asker].closed += entry.question == NULL;
    machine->asked[entry.asker].opened += entry.opening != OPENING_NONE;
    return STATUS_OK;
}

static enum status load_registry(struct machine *machine, struct reader *reader, struct reader *pages) {
    uint32_t count;
    TRY(reader_u32_to(reader, machine->registry.capacity, &count));
    for (uint32_t i = 0; i < count; i++) {
        TRY(pages_skip_alignment(&machine->setting, count, i, PAGES_QUESTIONS_RUN, reader));
        TRY(load_entry(machine, reader, pages));
    }
    return STATUS_OK;
}

/* Due times depend on which families are closed. */
static enum status settle_registry(struct machine *machine) {
    struct registry *registry = &machine->registry;
    uint32_t index;
    while (bitset_take(&registry->touched, &index)) {
        struct question_entry *entry = &registry->entries[index];
        if (entry->family != ENTRY_NO_FAMILY) {
            bool is_closed = machine->families.families[entry->family].is_closed;
            if (is_closed && entry->question != NULL) return STATUS_CONFLICT;
            entry->is_wanted_by_family = !is_closed;
        }
        registry_update(registry, index);
    }
    return STATUS_OK;
}

/* The chunk before the pages is filled with zeros. */
static enum status load_end(const struct reader *reader, const struct reader *pages, bool had_pages) {
    if (!had_pages) return reader_end(reader);
    if (pages->bytes > 0 || reader->bytes >= SNAPSHOT_CHUNK_BYTES) return STATUS_TRAILING_BYTES;
    for (size_t i = 0; i < reader->bytes; i++)
        if (reader->data[i] != 0) return STATUS_NOT_CANONICAL;
    return STATUS_OK;
}

static enum status load_parts(struct machine *machine, const struct hash *chain, struct reader *reader) {
    struct reader pages;
    uint64_t epoch;
    TRY(load_head(machine, chain, reader, &epoch));
    TRY(load_previous(machine, reader));
    TRY(membership_load(&machine->membership, epoch, reader));
    TRY(machine_set_places(machine, machine->membership.roster.members));
    TRY(machine_load_budget(machine, reader));
    epoch_resume(machine);
    TRY(load_pages(machine, reader, &pages));
    bool had_pages = pages.bytes > 0;
    TRY(load_levels(machine, reader));
    TRY(lane_history_load(&machine->history, reader, &machine->membership.roster));
    TRY(standing_load(machine->standing, reader, machine->setting.height, levels_are_enhanced(machine),
                      &machine->membership.roster.absent));
    if (machine->setting.rules >= RULES_DISSENT) TRY(dissent_load(machine->dissent, machine->setting.now_us, reader));
    TRY(watch_load(&machine->watch, machine->setting.now_us, reader));
    const struct challenge_block now = {
        .height = machine->setting.height, .now_us = machine->setting.now_us, .rules = machine->setting.rules};
    TRY(challenge_round_load(&machine->challenge, machine_places(machine), &now, reader));
    TRY(load_registry(machine, reader, is_paged(machine) ? &pages : NULL));
    TRY(families_load(&machine->families, &machine->registry, &machine->setting, machine->log.count, reader));
    TRY(subjects_load(machine, reader, &pages));
    TRY(forgetting_load(machine, reader));
    TRY(load_end(reader, &pages, had_pages));
    return settle_registry(machine);
}

/* Saving again must reproduce the input, which proves it canonical; it is hashed in the same pass. Certified
 * snapshots skip this check. */
struct comparison {
    struct slice rest;
    bool differs;
    struct snapshot_hasher hasher;
};

static void snapshot_compare_chunk(void *context, struct slice chunk) {
    struct comparison *comparison = context;
    struct slice *rest = &comparison->rest;
    bool is_equal = rest->bytes >= chunk.bytes && memcmp(rest->data, chunk.data, chunk.bytes) == 0;
    comparison->differs = comparison->differs || !is_equal;
    if (comparison->differs) return;
    *rest = slice_of(rest->data + chunk.bytes, rest->bytes - chunk.bytes);
    snapshot_hash_chunk(&comparison->hasher, chunk);
}

static enum status save_again(const struct machine *machine, struct slice bytes, struct record_snapshot *ret_record) {
    struct comparison comparison = {.rest = bytes};
    struct outlet outlet;
    snapshot_hasher_init(&comparison.hasher);
    outlet_open(&outlet, machine->scratch, SNAPSHOT_CHUNK_BYTES, snapshot_compare_chunk, &comparison);
    snapshot_save_state(machine, false, &outlet);
    outlet_close(&outlet);
    if (comparison.differs || comparison.rest.bytes != (uint64_t)machine->extents.pages * SNAPSHOT_CHUNK_BYTES)
        return STATUS_NOT_CANONICAL;
    extents_each_page(&machine->extents, snapshot_hash_page, &comparison.hasher);
    *ret_record = snapshot_hasher_record(&comparison.hasher, machine->setting.height);
    return STATUS_OK;
}

static enum status snapshot_load_state(struct machine *machine, struct slice bytes,
                                       const struct record_snapshot *proven) {
    struct reader reader = reader_of(bytes);
    struct record_snapshot record;
    TRY(load_parts(machine, &machine->chain, &reader));
    TRY(members_resume(machine));
    if (proven == NULL) TRY(save_again(machine, bytes, &record));
    if (proven != NULL && !snapshot_is_committed_to(machine)) return STATUS_CONFLICT;
    if (snapshot_is_committed_to(machine)) commit_to(machine, proven != NULL ? proven : &record);
    machine_finish_block(machine);
    return STATUS_OK;
}

static enum status load_once(struct machine *machine, struct slice bytes, const struct record_snapshot *proven) {
    CHECK(machine->setting.height == 0 && machine->log.count == 1 && !machine->is_unusable);
    enum status status = snapshot_load_state(machine, bytes, proven);
    machine->is_unusable = status != STATUS_OK;
    return status;
}

enum status machine_load(struct machine *machine, struct slice bytes) { return load_once(machine, bytes, NULL); }

enum status machine_load_proven(struct machine *machine, const struct record_snapshot *record, struct slice bytes) {
    TRY(snapshot_check(record, bytes));
    return load_once(machine, bytes, record);
}

/* Founding. */

/* The founding state omits the genesis and chain id, since both depend on it. */
static const struct hash no_chain;

void machine_heir(const struct machine *machine, struct genesis *ret_heir) {
    const struct roster *roster = membership_coming(&machine->membership);
    uint32_t heads = roster->members;
    while (heads > 0 && !roster_has(roster, heads - 1)) heads--;
    *ret_heir = machine->genesis;
    ret_heir->created_us = machine->setting.now_us;
    ret_heir->threshold = roster->threshold;
    ret_heir->rules = RULES_NEWEST;
    ret_heir->members = roster->members;
    ret_heir->vacant = roster->members - heads;
    memcpy(ret_heir->member_names, roster->names, sizeof ret_heir->member_names);
    memcpy(ret_heir->keys, roster->keys, sizeof ret_heir->keys);
    ret_heir->after = (struct predecessor){
        .chain = machine->chain, .height = machine->setting.height, .root = machine->checkpoint.root};
}

void machine_refound(struct machine *machine, const struct genesis *heir) {
    CHECK(!machine->is_unusable && machine->setting.height > 0 && heir->members == machine_places(machine));
    epoch_refound(machine, heir);
    machine->genesis = *heir;
    machine->chain = machine->block = no_chain;
    machine->view = 0;
    machine->setting.height++;
    subjects_settle(machine, NULL);
    extents_dissolve_all(machine);
    machine->snapshot = (struct record_snapshot){.height = machine->setting.height};
    machine->before_log = machine->log;
}

static enum status snapshot_found_successor(struct machine *machine, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    TRY(load_parts(machine, &no_chain, &reader));
    bool is_first = machine->setting.height == machine->genesis.after.height + 1 &&
                    snapshot_is_committed_to(machine) && machine->membership.roster.epoch == 0 &&
                    machine->view == 0 && !machine_has_row_pages(machine);
    if (!is_first) return STATUS_CONFLICT;
    machine->block = machine->chain;
    machine_append_genesis(machine);
    TRY(members_resume(machine));
    commit_snapshot(machine);
    machine_finish_block(machine);
    return STATUS_OK;
}

enum status machine_found(struct machine *machine, struct slice bytes) {
    const struct predecessor *after = &machine->genesis.after;
    const struct record_snapshot record = {after->height, after->state_bytes, after->state};
    CHECK(machine->setting.height == 0 && machine->log.count == 1 && !machine->is_unusable);
    TRY(snapshot_check(&record, bytes));
    enum status status = snapshot_found_successor(machine, bytes);
    machine->is_unusable = status != STATUS_OK;
    return status;
}

/* Reads. */

void machine_snapshot_every(struct machine *machine, uint64_t blocks) {
    CHECK(machine->setting.height == 0 && blocks > 0);
    machine->snapshot_interval = blocks;
}

void machine_snapshot_after(struct machine *machine, uint64_t work) {
    CHECK(machine->setting.height == 0 && work > 0);
    machine->snapshot_work = work;
}

void machine_snapshot(const struct machine *machine, struct record_snapshot *ret_snapshot) {
    *ret_snapshot = machine->snapshot;
}

uint32_t machine_snapshot_pages(const struct machine *machine) { return machine->snapshot_pages; }

const struct merkle_frontier *machine_log_before(const struct machine *machine) { return &machine->before_log; }

uint64_t machine_challenge_from(const struct machine *machine) { return machine->challenge_from; }

void machine_block(const struct machine *machine, struct hash *ret_block, uint64_t *ret_view) {
    *ret_block = machine->block;
    *ret_view = machine->view;
}

void machine_lane(const struct machine *machine, uint32_t member, struct machine_lane *ret_lane) {
    *ret_lane = (struct machine_lane){0};
    if (member >= machine_places(machine)) return;
    const struct executed_lane *lane = &machine->history.lanes[member];
    struct machine_lane found = {
        .seq = lane->seq, .begun = lane->begun, .wall_us = lane->wall_us, .is_sealed = lane->is_sealed};
    if (lane->seq > 0) MUST(lane_history_hash(&machine->history, member, lane->seq, &found.hash));
    *ret_lane = found;
}

uint64_t machine_lane_seen(const struct machine *machine, uint32_t member, uint32_t other) {
    if (member >= machine_places(machine) || other >= machine_places(machine)) return 0;
    return machine->watch.seen[(size_t)member * machine_places(machine) + other];
}

enum status machine_lane_hash(const struct machine *machine, uint32_t member, uint64_t seq, struct hash *ret_hash) {
    return lane_history_hash(&machine->history, member, seq, ret_hash);
}

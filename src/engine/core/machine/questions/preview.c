/* Computes a question's belief as if this member's uncommitted items were executed at the time of the last block
 * (docs/trust/protocol.md 6, `local` reads).
 *
 * Invariant: a preview writes only to its own pool and copies, never to the agreed state. */
#include "base/check.h"
#include "machine/questions/ownerless.h"
#include "machine/state.h"

/* Most previews find nothing to apply, and need no copy. */
static void preview_copy_once(struct preview *preview) {
    if (preview->committed != NULL) entry_clone(preview->committed, &preview->setting, &preview->entry);
    preview->committed = NULL;
}

static struct row_home preview_home(struct preview *preview) {
    return (struct row_home){
        &preview->pool, &preview->rows, &preview->setting.charged, NULL, &preview->accounts, NULL, NULL, NULL};
}

void machine_preview_begin(struct machine *machine, const struct question_id *id) {
    struct preview *preview = &machine->preview;
    uint32_t index;
    CHECK(!preview->is_open && !machine->is_unusable);
    preview->is_open = true;
    preview->is_changed = false;
    preview->id = *id;
    pool_init(&preview->pool, preview->region, preview->region_bytes);
    preview->pool.table_key = machine->pool.table_key;
    preview->setting = machine->setting;
    preview->setting.pool = &preview->pool;
    preview->setting.accounts = &preview->accounts;
    preview->accounts = machine->accounts;
    /* Detectors must not see uncommitted evidence. */
    preview->setting.context.on_seal = NULL;
    preview->setting.context.had_seen = NULL;
    preview->is_known = registry_find(&machine->registry, id, &index);
    preview->committed = preview->is_known ? &machine->registry.entries[index] : NULL;
    const struct row *row = subjects_find(machine, id);
    preview->rows = (struct trie){.top = NULL};
    preview->row = row != NULL ? row_clone(preview_home(preview), row) : NULL;
}

static void preview_apply_to_subject(struct machine *machine, uint32_t member, const struct item *item,
                                     struct slice bytes) {
    struct preview *preview = &machine->preview;
    const struct hashed_item hashed = hashed_item_of(item, bytes);
    if (preview->setting.charged > machine->setting.charged + machine->setting.budget) return;
    if (subjects_check(machine, preview->row, &preview->id, member, &hashed) != STATUS_OK) return;
    if (caseload_is_late_note(machine, item)) return;
    preview->row = subjects_apply(machine, preview_home(preview), preview->row, &preview->id, member, &hashed);
    preview->is_changed = true;
}

static void apply_ask(struct machine *machine, uint32_t member, const struct item *item, struct slice bytes) {
    const struct item_ask *ask = &item->ask;
    struct preview *preview = &machine->preview;
    struct question_id id;
    item_question_id(member, bytes, &id);
    if (preview->is_known || !question_id_equal(&id, &preview->id)) return;
    if (machine_ask_is_subject(machine, ask)) {
        preview_apply_to_subject(machine, member, item, bytes);
        return;
    }
    if (ownerless_check_ask(machine, &machine->membership.roster, &id, ask) != STATUS_OK) return;
    if (machine_check_ask(machine, &preview->setting, member, ask) != STATUS_OK) return;
    if (entry_ask(&preview->setting, member, &id, ask, &preview->entry) != STATUS_OK) return;
    preview->is_known = true;
    preview->is_changed = true;
}

static bool is_about_question(enum item_kind kind) {
    return kind == ITEM_TELL || kind == ITEM_RETRACT || kind == ITEM_CLOSE || kind == ITEM_REVEAL;
}

void machine_preview_apply(struct machine *machine, const struct machine_origin *origin, const struct item *item,
                           struct slice item_bytes) {
    struct preview *preview = &machine->preview;
    bool is_changed;
    CHECK(preview->is_open);
    if (!roster_has(&machine->membership.roster, origin->member)) return;
    if (item->kind == ITEM_ASK) {
        apply_ask(machine, origin->member, item, item_bytes);
        return;
    }
    if (!is_about_question(item->kind)) return;
    if (!question_id_equal(entry_of_item(item), &preview->id)) return;
    if (!preview->is_known || item_subject_of(item) != NULL) {
        preview_apply_to_subject(machine, origin->member, item, item_bytes);
        return;
    }
    preview_copy_once(preview);
    const struct hashed_item hashed = hashed_item_of(item, item_bytes);
    enum status status = entry_apply(&preview->setting, &preview->entry, origin, &hashed, &is_changed);
    if (status == STATUS_OK || is_changed) preview->is_changed = true;
}

/* Only a reveal can change a question that has ended. */
static void preview_settle(struct preview *preview, struct record_belief *ret_belief) {
    if (preview->entry.question == NULL) {
        entry_rest(&preview->setting, &preview->entry, ret_belief);
    } else {
        entry_settle(&preview->setting, &preview->entry, ret_belief);
    }
}

enum status machine_preview_end(struct machine *machine, struct record_belief *ret_belief) {
    struct preview *preview = &machine->preview;
    CHECK(preview->is_open);
    preview->is_open = false;
    if (preview->row != NULL) {
        struct row_extra extra;
        const struct record_topic *topic =
            (preview->is_changed ? subjects_topic : subjects_topic_of_belief)(machine, preview->row);
        row_belief(preview->row, topic, ret_belief, &extra);
        if (preview->is_changed) (void)subjects_evaluate(machine, preview->row, ret_belief, &extra);
        return STATUS_OK;
    }
    if (!preview->is_known) return STATUS_UNKNOWN_QUESTION;
    if (preview->is_changed) {
        preview_settle(preview, ret_belief);
    } else {
        entry_belief(preview->committed != NULL ? preview->committed : &preview->entry, ret_belief);
    }
    return STATUS_OK;
}

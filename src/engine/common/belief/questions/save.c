/* Saving a question, for snapshots of the state (src/engine/common/wire/README.md, "Snapshot"); load.c reads it.
 *
 * Invariant: a loaded question behaves exactly like the saved one, including refusals and charge. The order of
 * reports and entries is preserved because it breaks ties. The index layout is not, nor are the numbers of expiring
 * entries, which are saved in queue order. */
#include "belief/questions/save.h"
#include "base/check.h"

OUTLET_COVERS(struct question_parameters, 8 + 8 * HYPOTHESES_MAX + 64 + sizeof(struct member_set));
OUTLET_COVERS(struct table, 56);
OUTLET_COVERS(struct expiry_queue, 12);
OUTLET_COVERS(struct wait, 16);
OUTLET_COVERS(struct panel, 3 * sizeof(void *) + 8 + sizeof(void *) + 8 + 2 * sizeof(struct member_set) +
                                sizeof(struct expiry_queue) + 4 + 3 * sizeof(void *) + 16);
OUTLET_COVERS(struct pooling, 3 * sizeof(void *));
OUTLET_COVERS(struct question_counts, 40);
OUTLET_COVERS(struct question, sizeof(struct question_parameters) + 24 + sizeof(struct question_counts) +
                                   sizeof(struct table) + sizeof(struct expiry_queue) + 4 + sizeof(struct panel) +
                                   sizeof(struct pooling));
OUTLET_COVERS(struct observation, sizeof(struct table_entry) + sizeof(void *) + sizeof(struct wait));
OUTLET_COVERS(struct panel_report, 32);
OUTLET_COVERS(struct panel_reports, sizeof(struct member_set) + 8);

static void save_parameters(const struct question_parameters *p, struct outlet *outlet) {
    outlet_put_u8(outlet, (uint8_t)p->hypotheses);
    outlet_put_u8(outlet,
                  (uint8_t)(p->mode | (p->lifetime_us > 0 ? SAVED_STANDING : 0) |
                            (p->tracks_support ? SAVED_SUPPORT : 0) | (p->waits_for_all ? SAVED_WAITING : 0) |
                            (p->is_ownerless ? SAVED_OWNERLESS : 0) | (p->has_own_weights ? SAVED_OWN_WEIGHTS : 0)));
    outlet_put_i64s(outlet, p->prior, p->hypotheses);
    outlet_put_u64(outlet, (uint64_t)p->cap);
    outlet_put_u64(outlet, (uint64_t)p->decide_at);
    outlet_put_u32(outlet, p->min_margin);
    outlet_put_u32(outlet, p->rho_thousandths);
    outlet_put_u64(outlet, p->window_us);
    outlet_put_u64(outlet, p->deadline_us);
    if (p->lifetime_us > 0) outlet_put_u64(outlet, p->lifetime_us);
    if (p->tracks_support) outlet_put_u32(outlet, p->min_support);
    if (!question_is_trimmed(p)) return;
    outlet_put_u32(outlet, p->heads);
    outlet_put_u64s(outlet, p->asked.words, MEMBER_SET_WORDS);
}

static void save_report(const struct panel_report *report, uint32_t hypotheses, struct outlet *outlet) {
    outlet_put_u64(outlet, report->seq);
    outlet_put_u64(outlet, report->clock_us);
    outlet_put_u64(outlet, report->content);
    outlet_put_u32(outlet, report->member);
    outlet_put_u32(outlet, report->copied);
    outlet_put_i64s(outlet, report->y, hypotheses);
}

static void save_reports(const struct question *question, struct panel_reports *reports, struct outlet *outlet) {
    outlet_put_u64s(outlet, reports->spoken.words, MEMBER_SET_WORDS);
    outlet_put_u32(outlet, reports->capacity);
    outlet_put_u32(outlet, reports->count);
    for (uint32_t i = 0; i < reports->count; i++)
        save_report(report_at(question, reports, i), question->parameters.hypotheses, outlet);
}

static void save_observation(const struct question *question, const struct observation *observation,
                             struct outlet *outlet) {
    outlet_put_hash(outlet, &observation->entry.observation);
    outlet_put_u8(outlet, (uint8_t)observation->entry.state);
    if (observation->entry.state == OBSERVATION_OPEN || question_is_queued(question))
        outlet_put_u64(outlet, observation->wait.until_us);
    if (observation->reports != NULL) save_reports(question, observation->reports, outlet);
}

/* A retracted item's values are not needed. */
static void save_item(const struct question *question, const struct pooled_item *item, struct outlet *outlet) {
    outlet_put_hash(outlet, &item->entry.observation);
    outlet_put_u32(outlet, item->entry.member);
    outlet_put_u8(outlet, (uint8_t)item->entry.state);
    if (item->entry.state == ITEM_LIVE) outlet_put_i64s(outlet, item->y, question->parameters.hypotheses - 1);
}

static void save_entry(const struct question *question, uint32_t number, struct outlet *outlet) {
    if (question_is_panel(&question->parameters))
        save_observation(question, observation_at(question, number), outlet);
    else
        save_item(question, (const struct pooled_item *)(void *)table_entry(&question->table, number), outlet);
    if (question_is_standing(question) && !question_is_panel(&question->parameters))
        outlet_put_u64(outlet, queue_wait(&question->table, number)->until_us);
}

static void save_entries(const struct question *question, uint32_t from, uint32_t to, struct outlet *outlet) {
    for (uint32_t i = from; i < to; i++) save_entry(question, i, outlet);
}

static void save_queue(const struct question *question, const struct expiry_queue *queue, struct outlet *outlet) {
    outlet_put_u32(outlet, queue->count);
    for (uint32_t i = queue->oldest; i != TABLE_NONE; i = queue_wait(&question->table, i)->newer)
        save_entry(question, i, outlet);
}

/* The sums are omitted and recomputed from the entries. */
static void save_queues(const struct question *question, struct outlet *outlet) {
    if (question->table.count == 0) return;
    if (question_is_number(&question->parameters)) outlet_put_u64(outlet, question->panel.answer_us);
    save_queue(question, &question->counting, outlet);
    if (question_is_panel(&question->parameters)) save_queue(question, &question->panel.open, outlet);
}

uint32_t question_entry_bytes(const struct question *question) {
    const struct question_parameters *p = &question->parameters;
    return question_is_panel(p) ? OBSERVATION_BYTES : ITEM_BYTES + (p->hypotheses - 1) * 8;
}

uint32_t question_page_entries(const struct question *question) {
    return QUESTION_PAGE_BYTES / question_entry_bytes(question);
}

/* Observations settle in opening order unless everyone has reported, so only those before the oldest open one are
 * paged. Entries that can expire never are. */
uint32_t question_pages(const struct question *question) {
    uint32_t oldest = question->panel.open.oldest;
    if (question_is_queued(question)) return 0;
    return (oldest != TABLE_NONE ? oldest : question->table.count) / question_page_entries(question);
}

uint64_t question_pages_version(const struct question *question) {
    return question_is_panel(&question->parameters) ? 0 : question->counts.retracted;
}

void question_save_page(const struct question *question, uint32_t page, struct outlet *outlet) {
    static const uint8_t NOTHING[HASH_BYTES] = {0};
    uint32_t each = question_page_entries(question);
    uint64_t end = outlet->bytes + QUESTION_PAGE_BYTES;
    save_entries(question, page * each, (page + 1) * each, outlet);
    while (outlet->bytes < end) outlet_put(outlet, NOTHING, (size_t)num_min_u64(sizeof NOTHING, end - outlet->bytes));
}

/* Before the first observation there is nothing but zeros. */
static void save_panel(const struct question *question, struct outlet *outlet) {
    const struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    if (question->table.count == 0) return;
    outlet_put_i64s(outlet, panel->sum, k);
    outlet_put_i64s(outlet, panel->low, (size_t)panel->levels * k);
    outlet_put_i64s(outlet, panel->high, (size_t)panel->levels * k);
    outlet_put_i64s(outlet, panel->without, panel_without_count(question, panel->members));
    outlet_put_u64s(outlet, panel->contributors.words, MEMBER_SET_WORDS);
    if (panel_hears_few(question)) outlet_put_u64s(outlet, panel->tellers.words, MEMBER_SET_WORDS);
    for (uint32_t m = 0; m < panel->members; m++)
        if (member_set_has(&panel->tellers, m)) outlet_put_i64s(outlet, panel->told + (size_t)m * k, k);
}

void question_save(const struct question *question, bool is_paged, struct outlet *outlet) {
    uint32_t pages = is_paged ? question_pages(question) : 0;
    CHECK(question->parameters.tracks_support || question->parameters.min_support == 0);
    save_parameters(&question->parameters, outlet);
    outlet_put_u64(outlet, question->now_us);
    if (question->parameters.deadline_us > 0) outlet_put_u64(outlet, question->deadline_us);
    outlet_put_u64(outlet, question->counts.told);
    outlet_put_u64(outlet, question->counts.retracted);
    outlet_put_u32(outlet, question->table.count);
    if (is_paged) outlet_put_u32(outlet, pages);
    if (question_is_queued(question)) {
        save_queues(question, outlet);
        return;
    }
    if (question_is_panel(&question->parameters)) save_panel(question, outlet);
    save_entries(question, pages * question_page_entries(question), question->table.count, outlet);
}

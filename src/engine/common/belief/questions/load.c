/* Loads a question written by save.c. The bytes are untrusted: wherever later code relies on a property, a state that
 * real evidence could not have produced is rejected. */
#include "base/check.h"
#include "belief/huber.h"
#include "belief/questions/save.h"

struct load {
    struct question *question;
    struct holder holder;
    struct reader *reader;
    uint32_t members;
    uint32_t entries;
    uint32_t paged;       /* of these, in pages */
    struct reader *pages; /* NULL: there are none */
    int64_t y_max;        /* of one report */
};

static enum status load_member_set(struct reader *reader, uint32_t members, struct member_set *ret_set) {
    TRY(reader_u64s(reader, UINT64_MAX, ret_set->words, MEMBER_SET_WORDS));
    for (uint32_t m = members; m < MEMBERS_MAX; m++)
        if (member_set_has(ret_set, m)) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

static enum status load_parameters(struct reader *reader, uint32_t members,
                                   struct question_parameters *ret_parameters) {
    struct question_parameters p = {.hypotheses = 0};
    uint8_t hypotheses, mode;
    TRY(reader_u8(reader, &hypotheses));
    TRY(reader_u8(reader, &mode));
    if (hypotheses > HYPOTHESES_MAX) return STATUS_BAD_VALUE;
    p.hypotheses = hypotheses;
    p.mode = mode & ~(uint32_t)(SAVED_STANDING | SAVED_SUPPORT | SAVED_WAITING | SAVED_OWNERLESS | SAVED_OWN_WEIGHTS);
    p.has_own_weights = (mode & SAVED_OWN_WEIGHTS) != 0;
    p.is_ownerless = (mode & SAVED_OWNERLESS) != 0;
    p.waits_for_all = (mode & SAVED_WAITING) != 0;
    p.tracks_support = (mode & SAVED_SUPPORT) != 0;
    TRY(reader_i64s(reader, INT64_MIN, INT64_MAX, p.prior, hypotheses));
    TRY(reader_i64s(reader, INT64_MIN, INT64_MAX, &p.cap, 1));
    TRY(reader_i64s(reader, INT64_MIN, INT64_MAX, &p.decide_at, 1));
    TRY(reader_u32(reader, &p.min_margin));
    TRY(reader_u32(reader, &p.rho_thousandths));
    TRY(reader_u64(reader, &p.window_us));
    TRY(reader_u64(reader, &p.deadline_us));
    if ((mode & SAVED_STANDING) != 0) TRY(reader_u64(reader, &p.lifetime_us));
    if ((mode & SAVED_STANDING) != 0 && p.lifetime_us == 0) return STATUS_NOT_CANONICAL;
    if (p.tracks_support) TRY(reader_u32(reader, &p.min_support));
    if (question_is_trimmed(&p)) {
        TRY(reader_u32_to(reader, members, &p.heads));
        TRY(load_member_set(reader, members, &p.asked));
    }
    TRY(question_parameters_check(&p));
    *ret_parameters = p;
    return STATUS_OK;
}

/* A kept report may be from a removed member, and stores its weight in `content`. */
static bool is_teller(const struct load *load, const struct panel_report *report, bool is_kept) {
    if (is_kept && report->content > HUBER_WEIGHT_MAX) return false;
    return report->member < load->members || (is_kept && report->member == PANEL_NOBODY);
}

/* Centred values add up to zero. */
static enum status load_report(const struct load *load, bool is_kept, struct panel_report *report) {
    uint32_t k = load->question->parameters.hypotheses;
    int64_t sum = 0;
    TRY(reader_u64(load->reader, &report->seq));
    TRY(reader_u64(load->reader, &report->clock_us));
    TRY(reader_u64(load->reader, &report->content));
    TRY(reader_u32(load->reader, &report->member));
    if (!is_teller(load, report, is_kept)) return STATUS_BAD_VALUE;
    TRY(reader_u32(load->reader, &report->copied));
    if (report->copied >= load->members && report->copied != QUESTION_ORIGINAL) return STATUS_BAD_VALUE;
    TRY(reader_i64s(load->reader, -load->y_max, load->y_max, report->y, k));
    for (uint32_t j = 0; j < k; j++) sum += report->y[j];
    return sum == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Capacity doubles only when full, so it stays below twice the member count. */
static bool is_capacity(uint32_t capacity, uint32_t count, uint32_t members) {
    if (capacity == REPORTS_FIRST) return count <= capacity;
    bool is_doubled = capacity > REPORTS_FIRST && (capacity & (capacity - 1)) == 0;
    return is_doubled && count <= capacity && capacity / 2 < members;
}

static enum status load_reports(const struct load *load, struct observation *observation) {
    struct member_set spoken, live = {{0}};
    uint32_t capacity, count;
    TRY(load_member_set(load->reader, load->members, &spoken));
    TRY(reader_u32(load->reader, &capacity));
    TRY(reader_u32_to(load->reader, load->members, &count));
    if (!is_capacity(capacity, count, load->members) || count > member_set_count(&spoken)) return STATUS_BAD_VALUE;
    struct panel_reports *reports =
        holder_take(load->holder, reports_bytes(load->question->parameters.hypotheses, capacity));
    if (reports == NULL) return STATUS_STATE_FULL;
    *reports = (struct panel_reports){.spoken = spoken, .capacity = capacity};
    observation->reports = reports;
    for (; reports->count < count; reports->count++) {
        struct panel_report *report = report_at(load->question, reports, reports->count);
        TRY(load_report(load, observation->entry.state != OBSERVATION_OPEN, report));
        if (report->member == PANEL_NOBODY) continue;
        if (member_set_has(&live, report->member) || !member_set_has(&spoken, report->member))
            return STATUS_BAD_VALUE;
        member_set_add(&live, report->member);
    }
    return STATUS_OK;
}

/* Times in a queue must not decrease. */
static enum status load_wait(const struct load *load, struct expiry_queue *queue, uint32_t number,
                             uint64_t earliest_us) {
    const struct table *table = &load->question->table;
    uint64_t until_us;
    TRY(reader_u64(load->reader, &until_us));
    if (queue->newest != TABLE_NONE) earliest_us = queue_wait(table, queue->newest)->until_us;
    if (until_us < earliest_us) return STATUS_BAD_VALUE;
    queue_push(queue, table, number, until_us);
    return STATUS_OK;
}

/* A number has one reading that counts. */
static enum status load_held(const struct load *load, uint32_t number) {
    struct question *question = load->question;
    if (!observation_is_held(observation_at(question, number))) return STATUS_OK;
    if (question_is_number(&question->parameters) && question->panel.answer != TABLE_NONE) return STATUS_DUPLICATE;
    return panel_load_kept(question, number);
}

/* Open ones are listed in the order in which their windows end. */
static enum status load_open(const struct load *load, uint32_t number) {
    TRY(load_wait(load, &load->question->panel.open, number, load->question->parameters.window_us));
    load->question->counts.open++;
    TRY(load_reports(load, observation_at(load->question, number)));
    return load_held(load, number);
}

/* Prefetch distance in entries. It assumes fixed-size entries, which most are; otherwise the prefetch is merely
 * wasted. */
enum { AHEAD = 16 };

static void look_ahead(const struct load *load) {
    const struct reader *reader = load->reader;
    size_t each = question_entry_bytes(load->question);
    if (reader->bytes < (AHEAD + 1) * each) return;
    const uint8_t *entry = reader->data + AHEAD * each;
    struct reader behind = reader_of(slice_of(entry + HASH_BYTES, each - HASH_BYTES));
    uint32_t member = 0;
    if (!question_is_panel(&load->question->parameters) && reader_u32(&behind, &member) != STATUS_OK) return;
    table_foresee(&load->question->table, entry, member);
}

/* A settled observation that can expire. */
static enum status load_settled(const struct load *load, uint32_t number) {
    struct question *question = load->question;
    struct observation *observation = observation_at(question, number);
    TRY(load_wait(load, &question->counting, number, 0));
    if (observation->entry.state != OBSERVATION_KEPT) return STATUS_OK;
    TRY(load_reports(load, observation));
    return load_held(load, number);
}

static enum status load_observation(const struct load *load) {
    struct question *question = load->question;
    struct hash id;
    uint8_t state;
    TRY(reader_hash(load->reader, &id));
    TRY(reader_u8(load->reader, &state));
    uint8_t last = question_is_queued(question) ? OBSERVATION_KEPT : OBSERVATION_VOID;
    if (question_is_number(&question->parameters) && question_is_standing(question)) last = OBSERVATION_PASSED;
    if (state > last) return STATUS_BAD_VALUE;
    if (table_find(&question->table, &id, 0) != TABLE_NONE) return STATUS_DUPLICATE;
    TRY(table_reserve(&question->table, load->holder));
    uint32_t number = table_add(&question->table, &id, 0);
    observation_at(question, number)->entry.state = state;
    if (state == OBSERVATION_VOID) question->counts.voided++;
    if (observation_is_open(observation_at(question, number))) return load_open(load, number);
    if (question_is_queued(question)) return load_settled(load, number);
    if (state == OBSERVATION_SEALED) question->counts.sealed++;
    return STATUS_OK;
}

static enum status add_to_total(int64_t *total, int64_t value) {
    return num_add_i64(*total, value, total) ? STATUS_OK : STATUS_OVER_TOTAL_LIMIT;
}

static enum status load_item(const struct load *load) {
    struct question *question = load->question;
    uint32_t k = question->parameters.hypotheses;
    struct hash id;
    uint32_t member;
    uint8_t state;
    int64_t last = 0;
    TRY(reader_hash(load->reader, &id));
    TRY(reader_u32(load->reader, &member));
    TRY(reader_u8(load->reader, &state));
    if (member == POOL_NOBODY ? state != ITEM_RETRACTED : member >= load->members || state > ITEM_RETRACTED)
        return STATUS_BAD_VALUE;
    if (member != POOL_NOBODY && !question_asks(&question->parameters, member)) return STATUS_BAD_VALUE;
    if (member != POOL_NOBODY && table_find(&question->table, &id, member) != TABLE_NONE) return STATUS_DUPLICATE;
    TRY(table_reserve(&question->table, load->holder));
    uint32_t number = table_add(&question->table, &id, member);
    struct pooled_item *item = (struct pooled_item *)(void *)table_entry(&question->table, number);
    item->entry.state = state;
    if (state == ITEM_RETRACTED) return question_is_standing(question) ? STATUS_BAD_VALUE : STATUS_OK;
    int64_t *totals = question->pooling.totals + (size_t)member * k;
    TRY(reader_i64s(load->reader, -load->y_max, load->y_max, item->y, k - 1));
    for (uint32_t j = 0; j + 1 < k; j++) {
        last -= item->y[j];
        TRY(add_to_total(&totals[j], item->y[j]));
    }
    if (last > load->y_max || last < -load->y_max) return STATUS_BAD_VALUE;
    question->pooling.live[member]++;
    if (question_is_standing(question)) TRY(load_wait(load, &question->counting, number, 0));
    return add_to_total(&totals[k - 1], last);
}

static enum status load_run(const struct load *load, uint32_t count) {
    bool is_panel = question_is_panel(&load->question->parameters);
    for (uint32_t i = 0; i < count; i++) {
        look_ahead(load);
        TRY(is_panel ? load_observation(load) : load_item(load));
    }
    return STATUS_OK;
}

/* A page has no open observations and is padded with zeros. */
static enum status load_page(const struct load *load) {
    struct slice bytes;
    TRY(reader_take(load->pages, QUESTION_PAGE_BYTES, &bytes));
    struct reader reader = reader_of(bytes);
    struct load page = *load;
    page.reader = &reader;
    TRY(load_run(&page, question_page_entries(load->question)));
    for (size_t i = 0; i < reader.bytes; i++)
        if (reader.data[i] != 0) return STATUS_NOT_CANONICAL;
    return load->question->counts.open == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status load_entries(const struct load *load) {
    uint32_t each = question_page_entries(load->question), rest = load->entries - load->paged * each;
    if (rest > load->reader->bytes / HASH_BYTES) return STATUS_TRUNCATED;
    if (load->pages != NULL && load->paged > load->pages->bytes / QUESTION_PAGE_BYTES) return STATUS_TRUNCATED;
    TRY(table_expect(&load->question->table, load->holder, load->entries));
    for (uint32_t i = 0; i < load->paged; i++) TRY(load_page(load));
    return load_run(load, rest);
}

/* Loads a queue's entries, which must all belong in that queue. */
static enum status load_queue(const struct load *load, const struct expiry_queue *queue) {
    uint32_t count;
    TRY(reader_u32_to(load->reader, load->entries, &count));
    bool is_panel = question_is_panel(&load->question->parameters);
    for (uint32_t i = 0; i < count; i++) TRY(is_panel ? load_observation(load) : load_item(load));
    return queue->count == count ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Free entries are restored too, so that later charges match those of the saved question. */
static enum status load_queues(const struct load *load) {
    struct question *question = load->question;
    if (question_is_number(&question->parameters)) TRY(reader_u64(load->reader, &question->panel.answer_us));
    TRY(table_expect(&question->table, load->holder, load->entries));
    TRY(table_widen(&question->table, load->holder, load->entries));
    TRY(load_queue(load, &question->counting));
    if (!question_is_panel(&question->parameters)) return STATUS_OK;
    TRY(load_queue(load, &question->panel.open));
    return panel_is_bounded(question) ? STATUS_OK : STATUS_OVER_TOTAL_LIMIT;
}

static enum status load_bounds(const struct load *load) {
    struct panel *panel = &load->question->panel;
    size_t count = (size_t)panel->levels * load->question->parameters.hypotheses;
    TRY(reader_i64s(load->reader, INT64_MIN, INT64_MAX, panel->low, count));
    TRY(reader_i64s(load->reader, INT64_MIN, INT64_MAX, panel->high, count));
    for (size_t i = 0; i < count; i++)
        if (panel->low[i] > panel->high[i] || panel->low[i] == BOUND_ABOVE_ALL || panel->high[i] == BOUND_BELOW_ALL)
            return STATUS_BAD_VALUE;
    return STATUS_OK;
}

static bool all_within(const int64_t *values, uint32_t count, int64_t most) {
    for (uint32_t i = 0; i < count; i++)
        if (values[i] > most || values[i] < -most) return false;
    return true;
}

/* No sum can exceed the largest report times the number of its observations. */
static enum status load_check_sums(const struct load *load) {
    const struct question *question = load->question;
    const struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    uint64_t room = (UINT64_C(1) << 62) / (uint64_t)load->y_max;
    if (panel_heard(question) + question->counts.open > room) return STATUS_OVER_TOTAL_LIMIT;
    int64_t sum_max = load->y_max * (int64_t)question->counts.sealed;
    if (!all_within(panel->sum, k, sum_max)) return STATUS_BAD_VALUE;
    if (!all_within(panel->without, (uint32_t)panel_without_count(question, panel->members), sum_max))
        return STATUS_BAD_VALUE;
    int64_t most = load->y_max * (int64_t)panel_heard(question);
    for (uint32_t m = 0; m < panel->members; m++)
        if (!all_within(panel->told + (size_t)m * k, k, most)) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

/* Every contributor must have reported. */
static enum status load_tellers(const struct load *load) {
    struct panel *panel = &load->question->panel;
    panel->tellers = panel->contributors;
    if (!panel_hears_few(load->question)) return STATUS_OK;
    TRY(load_member_set(load->reader, load->members, &panel->tellers));
    for (uint32_t i = 0; i < MEMBER_SET_WORDS; i++)
        if ((panel->contributors.words[i] & ~panel->tellers.words[i]) != 0) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

static enum status load_panel(const struct load *load) {
    struct question *question = load->question;
    struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    if (load->entries == 0) return STATUS_OK;
    TRY(panel_widen_levels(question, load->holder, (load->members - 1) / 2));
    TRY(panel_widen_told(question, load->holder, load->members));
    if (question_is_queued(question)) return load_queues(load);
    TRY(reader_i64s(load->reader, INT64_MIN, INT64_MAX, panel->sum, k));
    TRY(load_bounds(load));
    TRY(reader_i64s(load->reader, INT64_MIN, INT64_MAX, panel->without,
                    panel_without_count(question, panel->members)));
    TRY(load_member_set(load->reader, load->members, &panel->contributors));
    TRY(load_tellers(load));
    for (uint32_t m = 0; m < load->members; m++)
        if (member_set_has(&panel->tellers, m))
            TRY(reader_i64s(load->reader, INT64_MIN, INT64_MAX, panel->told + (size_t)m * k, k));
    TRY(load_entries(load));
    return load_check_sums(load);
}

static enum status load_pooling(const struct load *load) {
    struct question *question = load->question;
    uint32_t k = question->parameters.hypotheses;
    if (load->entries == 0) return STATUS_OK;
    TRY(pooling_widen(question, load->holder, load->members));
    TRY(question_is_queued(question) ? load_queues(load) : load_entries(load));
    bool within = all_within(question->pooling.totals, load->members * k, TOTAL_LIMIT_QUANTA);
    return within ? STATUS_OK : STATUS_OVER_TOTAL_LIMIT;
}

static enum status load_rest(struct load *load) {
    struct question *question = load->question;
    struct question_counts *counts = &question->counts;
    TRY(reader_u64(load->reader, &question->now_us));
    if (question->now_us != question_bounded_time(question->now_us)) return STATUS_BAD_VALUE;
    if (question->parameters.deadline_us > 0) TRY(reader_u64(load->reader, &question->deadline_us));
    if (question->deadline_us < question->parameters.deadline_us) return STATUS_BAD_VALUE;
    TRY(reader_u64(load->reader, &counts->told));
    TRY(reader_u64_to(load->reader, counts->told, &counts->retracted));
    TRY(reader_u32(load->reader, &load->entries));
    if (load->pages != NULL)
        TRY(reader_u32_to(load->reader, load->entries / question_page_entries(question), &load->paged));
    return question_is_panel(&question->parameters) ? load_panel(load) : load_pooling(load);
}

enum status question_load(struct pool *pool, uint32_t members, struct reader *reader, struct reader *pages,
                          struct question **ret_question) {
    CHECK(members >= 1 && members <= MEMBERS_MAX);
    struct question_parameters parameters;
    struct question *question;
    TRY(load_parameters(reader, members, &parameters));
    TRY(question_create(pool, &parameters, 0, &question));
    struct load load = {.question = question,
                        .holder = question_holder(question, pool),
                        .reader = reader,
                        .pages = pages,
                        .members = members,
                        .y_max = question_is_number(&parameters)
                                     ? VALUE_MAX
                                     : (int64_t)(parameters.hypotheses - 1) * ITEM_LIMIT_QUANTA};
    enum status status = load_rest(&load);
    /* Everything that can be paged must be. */
    if (status == STATUS_OK && pages != NULL && load.paged != question_pages(question)) status = STATUS_NOT_CANONICAL;
    if (status != STATUS_OK) {
        question_free(question, pool);
        return status;
    }
    *ret_question = question;
    return STATUS_OK;
}

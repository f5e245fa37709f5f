/* Panel: members report on the same observation; each observation is fused once, when it seals, and distinct
 * observations add up (src/engine/common/belief/README.md, "Mode panel").
 *
 * Invariants: an observation is open, sealed or void, and leaves `open` once; only open or kept ones hold reports; open
 * ones are listed in the order in which their windows end, which is the order in which they began, because all
 * windows are equally long and time never goes backwards. */
#include "belief/questions/panel.h"

#include <string.h>

#include "base/check.h"

size_t panel_entry_bytes(void) { return sizeof(struct observation); }

static size_t levels_bytes(const struct question *question, uint32_t levels) {
    return (size_t)levels * question->parameters.hypotheses * sizeof(int64_t);
}

static size_t sum_bytes(const struct question *question) { return levels_bytes(question, 1); }

static size_t told_bytes(const struct question *question, uint32_t members) {
    return levels_bytes(question, members);
}

static size_t panel_without_bytes(const struct question *question, uint32_t members) {
    return panel_without_count(question, members) * sizeof(int64_t);
}

enum status panel_create(struct question *question, struct holder holder) {
    question->panel.open = QUEUE_EMPTY;
    question->panel.answer = TABLE_NONE;
    question->panel.sum = holder_take(holder, sum_bytes(question));
    return question->panel.sum == NULL ? STATUS_STATE_FULL : STATUS_OK;
}

static void give_reports(const struct question *question, struct holder holder, struct observation *observation) {
    if (observation->reports == NULL) return;
    size_t bytes = reports_bytes(question->parameters.hypotheses, observation->reports->capacity);
    holder_give(holder, observation->reports, bytes);
    observation->reports = NULL;
}

static void drop_reports(struct question *question, struct holder holder, struct expiry_queue *queue) {
    for (uint32_t i = queue->oldest; i != TABLE_NONE; i = observation_at(question, i)->wait.newer)
        give_reports(question, holder, observation_at(question, i));
    *queue = QUEUE_EMPTY;
}

static void panel_drop_open(struct question *question, struct holder holder) {
    drop_reports(question, holder, &question->panel.open);
    if (panel_lets_go(question)) drop_reports(question, holder, &question->counting);
    question->counts.open = 0;
}

void panel_free(struct question *question, struct holder holder) {
    struct panel *panel = &question->panel;
    panel_drop_open(question, holder);
    holder_give(holder, panel->sum, sum_bytes(question));
    holder_give(holder, panel->low, levels_bytes(question, panel->levels));
    holder_give(holder, panel->high, levels_bytes(question, panel->levels));
    holder_give(holder, panel->unbounded, panel->levels * sizeof *panel->unbounded);
    holder_give(holder, panel->told, told_bytes(question, panel->members));
    holder_give(holder, panel->heard, panel->members * sizeof *panel->heard);
    holder_give(holder, panel->without, panel_without_bytes(question, panel->members));
    *panel = (struct panel){.open = QUEUE_EMPTY, .answer = TABLE_NONE};
}

/* Returns a larger, zero-padded copy. */
static void *panel_widened(struct holder holder, const void *old, size_t old_bytes, size_t bytes) {
    void *piece = holder_take(holder, bytes);
    if (piece != NULL && old_bytes > 0) memcpy(piece, old, old_bytes);
    return piece;
}

/* New coalition sizes are unbounded for every earlier seal. */
static void mark_unbounded(struct question *question, uint32_t old_levels) {
    struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    for (size_t i = old_levels; i < panel->levels && panel_lets_go(question); i++)
        panel->unbounded[i] = (uint32_t)question->counts.sealed;
    if (panel_lets_go(question) || question->counts.sealed == 0) return;
    for (size_t i = (size_t)old_levels * k; i < (size_t)panel->levels * k; i++) {
        panel->low[i] = BOUND_BELOW_ALL;
        panel->high[i] = BOUND_ABOVE_ALL;
    }
}

enum status panel_widen_levels(struct question *question, struct holder holder, uint32_t levels) {
    struct panel *panel = &question->panel;
    uint32_t old = panel->levels;
    if (levels <= old) return STATUS_OK;
    size_t old_bytes = levels_bytes(question, old), bytes = levels_bytes(question, levels);
    size_t each = panel_lets_go(question) ? sizeof *panel->unbounded : 0;
    int64_t *low = panel_widened(holder, panel->low, old_bytes, bytes);
    int64_t *high = panel_widened(holder, panel->high, old_bytes, bytes);
    uint32_t *unbounded = panel_widened(holder, panel->unbounded, old * each, levels * each);
    bool is_full = low == NULL || high == NULL || (each > 0 && unbounded == NULL);
    holder_give(holder, is_full ? low : panel->low, is_full ? bytes : old_bytes);
    holder_give(holder, is_full ? high : panel->high, is_full ? bytes : old_bytes);
    holder_give(holder, is_full ? unbounded : panel->unbounded, (is_full ? levels : old) * each);
    if (is_full) return STATUS_STATE_FULL;
    panel->low = low;
    panel->high = high;
    panel->unbounded = unbounded;
    panel->levels = levels;
    mark_unbounded(question, old);
    return STATUS_OK;
}

enum status panel_widen_told(struct question *question, struct holder holder, uint32_t members) {
    struct panel *panel = &question->panel;
    uint32_t old = panel->members;
    if (members <= old) return STATUS_OK;
    size_t each = panel_lets_go(question) ? sizeof *panel->heard : 0;
    int64_t *told = panel_widened(holder, panel->told, told_bytes(question, old), told_bytes(question, members));
    uint32_t *heard = panel_widened(holder, panel->heard, old * each, members * each);
    size_t row = panel_without_bytes(question, 1);
    int64_t *without = panel_widened(holder, panel->without, old * row, members * row);
    bool is_full = told == NULL || (each > 0 && heard == NULL) || (row > 0 && without == NULL);
    holder_give(holder, is_full ? without : panel->without, (is_full ? members : old) * row);
    holder_give(holder, is_full ? told : panel->told, told_bytes(question, is_full ? members : old));
    holder_give(holder, is_full ? heard : panel->heard, (is_full ? members : old) * each);
    if (is_full) return STATUS_STATE_FULL;
    panel->told = told;
    panel->heard = heard;
    panel->without = without;
    panel->members = members;
    /* The last row already leaves out everybody who has reported. */
    for (uint32_t m = old + 1; old > 0 && row > 0 && m <= members; m++)
        memcpy(panel_without_at(question, m, 0), panel_without_at(question, old, 0), row);
    return STATUS_OK;
}

/* The copied table still points to the original's reports, which must all be duplicated. */
static enum status clone_reports(const struct question *question, struct holder holder,
                                 const struct expiry_queue *queue, struct question *copy) {
    for (uint32_t i = queue->oldest; i != TABLE_NONE; i = observation_at(question, i)->wait.newer) {
        const struct panel_reports *reports = observation_at(question, i)->reports;
        if (reports == NULL) continue;
        size_t bytes = reports_bytes(question->parameters.hypotheses, reports->capacity);
        struct panel_reports *copied = holder_take(holder, bytes);
        if (copied == NULL) return STATUS_STATE_FULL;
        memcpy(copied, reports, bytes);
        observation_at(copy, i)->reports = copied;
    }
    return STATUS_OK;
}

static void disown_reports(struct question *copy, const struct expiry_queue *queue) {
    for (uint32_t i = queue->oldest; i != TABLE_NONE; i = observation_at(copy, i)->wait.newer)
        observation_at(copy, i)->reports = NULL;
}

static enum status clone_sums(const struct question *question, struct holder holder, struct question *copy) {
    const struct panel *from = &question->panel;
    struct panel *to = &copy->panel;
    to->sum = panel_widened(holder, from->sum, sum_bytes(question), sum_bytes(question));
    if (to->sum == NULL) return STATUS_STATE_FULL;
    TRY(panel_widen_told(copy, holder, from->members));
    if (from->members > 0) memcpy(to->told, from->told, told_bytes(question, from->members));
    if (from->heard != NULL) memcpy(to->heard, from->heard, from->members * sizeof *from->heard);
    if (from->without != NULL) memcpy(to->without, from->without, panel_without_bytes(question, from->members));
    TRY(panel_widen_levels(copy, holder, from->levels));
    if (from->levels > 0) memcpy(to->low, from->low, levels_bytes(question, from->levels));
    if (from->levels > 0) memcpy(to->high, from->high, levels_bytes(question, from->levels));
    if (from->unbounded != NULL) memcpy(to->unbounded, from->unbounded, from->levels * sizeof *from->unbounded);
    return STATUS_OK;
}

enum status panel_clone(const struct question *question, struct holder holder, struct question *copy) {
    copy->panel.open = question->panel.open;
    copy->panel.contributors = question->panel.contributors;
    copy->panel.tellers = question->panel.tellers;
    copy->panel.answer = question->panel.answer;
    copy->panel.answer_us = question->panel.answer_us;
    disown_reports(copy, &copy->panel.open);
    if (panel_lets_go(question)) disown_reports(copy, &copy->counting);
    TRY(clone_reports(question, holder, &question->panel.open, copy));
    if (panel_lets_go(question)) TRY(clone_reports(question, holder, &question->counting, copy));
    return clone_sums(question, holder, copy);
}

static uint32_t panel_weight_of(const struct question_context *context, uint32_t member) {
    return member < context->members ? context->weights[member] : 0;
}

/* The live reports of members with positive weight. */
static void collect_voices(const struct question *question, const struct question_context *context,
                           struct panel_reports *reports, struct voices *ret_voices) {
    ret_voices->count = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct panel_report *report = report_at(question, reports, i);
        uint32_t weight = panel_weight_of(context, report->member);
        if (weight == 0) continue;
        ret_voices->weight[ret_voices->count] = weight;
        ret_voices->report[ret_voices->count++] = report;
    }
}

/* A quorum has reported, and nobody else of positive weight can still report. */
static bool is_complete(const struct question *question, const struct question_context *context,
                        struct panel_reports *reports) {
    if (reports->count < context->quorum) return false;
    uint32_t heads = 0;
    for (uint32_t i = 0; i < context->members; i++) {
        if (context->weights[i] > 0 && !member_set_has(&reports->spoken, i)) return false;
    }
    for (uint32_t i = 0; i < reports->count; i++)
        heads += panel_weight_of(context, report_at(question, reports, i)->member) > 0 ? 1 : 0;
    return heads >= context->quorum;
}

/* Passes the reports to the observer in member order. Numbers are skipped: honest sensors have small permanent biases
 * and agree exactly by chance, which would look like lying. The intervals bound their effect. */
static void panel_notify_observer(const struct question *question, const struct question_context *context,
                                  struct observation *observation, const int64_t *location) {
    if (context->on_seal == NULL || question_is_number(&question->parameters)) return;
    const struct panel_report *by_member[MEMBERS_MAX] = {NULL};
    struct question_report reports[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < observation->reports->count; i++) {
        const struct panel_report *report = report_at(question, observation->reports, i);
        by_member[report->member] = report;
    }
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        const struct panel_report *report = by_member[i];
        if (report == NULL) continue;
        reports[count++] = (struct question_report){i, report->copied, report->clock_us, report->y};
    }
    struct question_seal seal = {
        .question = question,
        .observation = &observation->entry.observation,
        .opened_us = observation->wait.until_us - question->parameters.window_us,
        .reports = count,
        .report = reports,
        .location = location,
    };
    context->on_seal(context->user, &seal);
}

static void keep_told(struct question *question, const struct panel_report *report) {
    uint32_t k = question->parameters.hypotheses;
    CHECK(report->member < question->panel.members);
    int64_t *told = question->panel.told + (size_t)report->member * k;
    for (uint32_t j = 0; j < k; j++) told[j] += report->y[j];
    member_set_add(&question->panel.tellers, report->member);
}

static void panel_add_to_sums(struct question *question, const struct voices *voices, int64_t *ret_location) {
    panel_add(question, voices, ret_location);
    question->counts.sealed++;
    for (uint32_t i = 0; i < voices->count; i++) {
        uint32_t member = voices->report[i]->member;
        if (member == PANEL_NOBODY) continue;
        keep_told(question, voices->report[i]);
        member_set_add(&question->panel.contributors, member);
        if (panel_lets_go(question)) question->panel.heard[member]++;
    }
}

/* Records the weights at sealing. */
static void panel_keep_sealed(const struct question_context *context, const struct question *question,
                              struct observation *observation) {
    struct panel_reports *reports = observation->reports;
    observation->entry.state = OBSERVATION_KEPT;
    for (uint32_t i = 0; i < reports->count; i++) {
        struct panel_report *report = report_at(question, reports, i);
        report->content = panel_weight_of(context, report->member);
    }
}

void panel_collect_kept(const struct question *question, struct panel_reports *reports, struct voices *ret_voices) {
    ret_voices->count = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct panel_report *report = report_at(question, reports, i);
        if (report->content == 0) continue;
        ret_voices->weight[ret_voices->count] = (uint32_t)report->content;
        ret_voices->report[ret_voices->count++] = report;
    }
}

static void forget_teller(struct question *question, const struct panel_report *report) {
    struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    if (report->member == PANEL_NOBODY) return;
    int64_t *told = panel->told + (size_t)report->member * k;
    for (uint32_t j = 0; j < k; j++) told[j] -= report->y[j];
    if (--panel->heard[report->member] > 0) return;
    member_set_remove(&panel->contributors, report->member);
    member_set_remove(&panel->tellers, report->member);
}

static void panel_take_from_sums(struct question *question, struct observation *observation) {
    struct voices voices;
    panel_collect_kept(question, observation->reports, &voices);
    panel_subtract(question, &voices);
    for (uint32_t i = 0; i < voices.count; i++) forget_teller(question, voices.report[i]);
    question->counts.sealed--;
}

/* Stops counting the observation but keeps its entry. */
static void let_go(struct question *question, struct holder holder, uint32_t number) {
    struct observation *observation = observation_at(question, number);
    if (!observation_is_held(observation)) return;
    panel_take_from_sums(question, observation);
    if (question->panel.answer == number) question->panel.answer = TABLE_NONE;
    if (observation_is_open(observation)) {
        observation->entry.state = OBSERVATION_PASSED;
        return;
    }
    question->counts.retracted += observation->reports->count;
    observation->entry.state = OBSERVATION_SEALED;
    give_reports(question, holder, observation);
}

enum status panel_load_kept(struct question *question, uint32_t number) {
    int64_t location[HYPOTHESES_MAX];
    struct voices voices;
    panel_collect_kept(question, observation_at(question, number)->reports, &voices);
    if (voices.count == 0) return STATUS_BAD_VALUE;
    panel_add_to_sums(question, &voices, location);
    if (question_is_number(&question->parameters)) question->panel.answer = number;
    return STATUS_OK;
}

static bool panel_dates_readings(const struct question *question, const struct question_context *context) {
    return context->dates_readings && question_is_number(&question->parameters);
}

/* Whether a reading is older than the one that counts, or than evidence may be. */
static bool panel_is_outdated(const struct question *question, const struct voices *reading) {
    uint64_t time_us = reading_time_us(question, reading);
    struct voices answer;
    if (question_is_standing(question) && question->now_us - time_us > question->parameters.lifetime_us) return true;
    if (question->panel.answer == TABLE_NONE) return false;
    panel_collect_kept(question, observation_at(question, question->panel.answer)->reports, &answer);
    return time_us < reading_time_us(question, &answer);
}

/* For a number, only the newest reading counts. If this is it, drops the previous one and returns true. */
static bool is_newest(struct question *question, struct holder holder, const struct question_context *context,
                      uint32_t number, const struct voices *voices) {
    struct panel *panel = &question->panel;
    uint64_t end_us = observation_at(question, number)->wait.until_us;
    if (!question_is_number(&question->parameters)) return true;
    if (context->dates_readings ? panel_is_outdated(question, voices) : end_us < panel->answer_us) return false;
    if (panel->answer != TABLE_NONE) let_go(question, holder, panel->answer);
    panel->answer = number;
    panel->answer_us = context->dates_readings ? question->now_us : end_us;
    return true;
}

/* A settled observation is remembered for its lifetime, to refuse further reports. */
static void panel_retire_observation(struct question *question, struct holder holder, uint32_t number) {
    struct observation *observation = observation_at(question, number);
    queue_take(&question->panel.open, &question->table, number);
    question->counts.open--;
    if (observation->entry.state != OBSERVATION_KEPT) {
        if (panel_lets_go(question)) question->counts.retracted += observation->reports->count;
        give_reports(question, holder, observation);
    }
    if (panel_lets_go(question))
        queue_push(&question->counting, &question->table, number, question_counts_until_us(question));
}

/* Seals with a quorum, otherwise voids. Frees the reports unless they must be subtracted later. */
static void panel_seal_or_void(struct question *question, struct holder holder,
                               const struct question_context *context, uint32_t number) {
    struct observation *observation = observation_at(question, number);
    struct voices voices;
    int64_t location[HYPOTHESES_MAX];
    if (observation->entry.state != OBSERVATION_OPEN) {
        observation->entry.state = observation_is_held(observation) ? OBSERVATION_KEPT : OBSERVATION_SEALED;
        panel_retire_observation(question, holder, number);
        return;
    }
    collect_voices(question, context, observation->reports, &voices);
    bool seals = voices.count > 0 && voices.count >= context->quorum;
    bool counts = seals && is_newest(question, holder, context, number, &voices);
    if (counts) panel_add_to_sums(question, &voices, location);
    if (!seals) question->counts.voided++;
    for (uint32_t i = 0; i < voices.count && !seals && panel_hears_few(question); i++)
        keep_told(question, voices.report[i]);
    observation->entry.state = seals ? OBSERVATION_SEALED : OBSERVATION_VOID;
    panel_notify_observer(question, context, observation, counts ? location : NULL);
    if (counts && panel_lets_go(question)) panel_keep_sealed(context, question, observation);
    panel_retire_observation(question, holder, number);
}

uint32_t panel_settle(struct question *question, struct holder holder, const struct question_context *context,
                      uint64_t until_us) {
    uint32_t settled = 0;
    for (; queue_is_due(&question->panel.open, &question->table, until_us); settled++)
        panel_seal_or_void(question, holder, context, question->panel.open.oldest);
    return settled;
}

static void panel_forget(struct question *question, struct holder holder, uint32_t number) {
    let_go(question, holder, number);
    if (observation_at(question, number)->entry.state == OBSERVATION_VOID) question->counts.voided--;
    queue_take(&question->counting, &question->table, number);
    table_remove(&question->table, number);
}

/* However many readings are void, the one that counts stays. */
void panel_age(struct question *question, struct holder holder, uint32_t readings_max) {
    const struct expiry_queue *settled = &question->counting;
    while (queue_is_due(settled, &question->table, question->now_us)) panel_forget(question, holder, settled->oldest);
    while (question_is_number(&question->parameters) && readings_max > 0 && settled->count > readings_max) {
        uint32_t oldest = settled->oldest;
        bool counts = oldest == question->panel.answer;
        panel_forget(question, holder, counts ? observation_at(question, oldest)->wait.newer : oldest);
    }
}

/* The most observations whose sum stays below 2^62, given |round(T_j)| <= max |y_j| = (k - 1) * ITEM_LIMIT_QUANTA.
 * Bounds that are subtracted later must fit too, and can be one cap larger. */
static uint64_t panel_observations_max(const struct question *question) {
    uint64_t each = (uint64_t)(question->parameters.hypotheses - 1) * (uint64_t)ITEM_LIMIT_QUANTA;
    if (panel_lets_go(question)) each += (uint64_t)question_scaled_cap(question);
    return (UINT64_C(1) << 62) / each;
}

/* A number counts only one observation. */
static uint64_t room_taken(const struct question *question) {
    if (question_is_number(&question->parameters)) return 0;
    return question->counts.open + (panel_lets_go(question) ? question->counting.count : panel_heard(question));
}

bool panel_is_bounded(const struct question *question) {
    return room_taken(question) <= panel_observations_max(question);
}

static enum status open_observation(struct question *question, struct holder holder,
                                    const struct question_context *context, const struct hash *id,
                                    uint32_t *ret_number) {
    TRY(panel_widen_levels(question, holder, (context->members - 1) / 2));
    TRY(panel_widen_told(question, holder, context->members));
    TRY(table_reserve(&question->table, holder));
    struct panel_reports *reports =
        holder_take(holder, reports_bytes(question->parameters.hypotheses, REPORTS_FIRST));
    if (reports == NULL) return STATUS_STATE_FULL;
    reports->capacity = REPORTS_FIRST;
    uint32_t number = table_add(&question->table, id, 0);
    observation_at(question, number)->reports = reports;
    queue_push(&question->panel.open, &question->table, number, question->now_us + question->parameters.window_us);
    question->counts.open++;
    *ret_number = number;
    return STATUS_OK;
}

static enum status widen_reports(struct question *question, struct holder holder, struct observation *observation) {
    struct panel_reports *old = observation->reports;
    if (old->count < old->capacity) return STATUS_OK;
    uint32_t k = question->parameters.hypotheses;
    struct panel_reports *wider = holder_take(holder, reports_bytes(k, old->capacity * 2));
    if (wider == NULL) return STATUS_STATE_FULL;
    memcpy(wider, old, reports_bytes(k, old->capacity));
    wider->capacity = old->capacity * 2;
    give_reports(question, holder, observation);
    observation->reports = wider;
    return STATUS_OK;
}

uint64_t panel_reserve(const struct question *question) {
    return question_reserve_within(room_taken(question), panel_observations_max(question));
}

/* The open observation that `member` may report on: TABLE_NONE when it is to be opened first. */
static enum status find_for_tell(const struct question *question, const struct question_context *context,
                                 uint32_t member, const struct hash *observation_id, uint32_t *ret_number) {
    uint32_t number = table_find(&question->table, observation_id, 0);
    if (number == TABLE_NONE && room_taken(question) >= panel_observations_max(question))
        return STATUS_OVER_TOTAL_LIMIT;
    struct observation *observation = number == TABLE_NONE ? NULL : observation_at(question, number);
    if (observation != NULL && observation->entry.state == OBSERVATION_VOID &&
        panel_dates_readings(question, context)) {
        *ret_number = TABLE_NONE;
        return STATUS_OK;
    }
    if (observation != NULL && !observation_is_open(observation)) return STATUS_SEALED;
    if (observation != NULL && member_set_has(&observation->reports->spoken, member))
        return STATUS_DUPLICATE_OBSERVATION;
    *ret_number = number;
    return STATUS_OK;
}

enum status panel_check_tell(const struct question *question, const struct question_context *context, uint32_t member,
                             const struct hash *observation_id) {
    uint32_t number;
    return find_for_tell(question, context, member, observation_id, &number);
}

/* The member whose vector or content this report repeats. The reporter's lane must have seen the original; otherwise
 * the match may be independent. */
static uint32_t copied_from(const struct question *question, const struct question_context *context,
                            struct panel_reports *reports, const struct question_evidence *evidence,
                            const int64_t *y) {
    size_t bytes = question->parameters.hypotheses * sizeof *y;
    if (context->had_seen == NULL) return QUESTION_ORIGINAL;
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct panel_report *other = report_at(question, reports, i);
        bool same_content = evidence->content != 0 && other->content == evidence->content;
        if (!same_content && memcmp(other->y, y, bytes) != 0) continue;
        if (context->had_seen(context->user, evidence->member, other->member, other->seq)) return other->member;
    }
    return QUESTION_ORIGINAL;
}

/* Call when a report has been added to a dated reading. Each reading is compared with the answer once, when it has its
 * quorum, so that a late report can't bring an old one back. */
static void panel_weigh_reading(struct question *question, struct holder holder,
                                const struct question_context *context, uint32_t number) {
    struct observation *observation = observation_at(question, number);
    struct voices voices;
    int64_t location[HYPOTHESES_MAX];
    if (observation->entry.state == OBSERVATION_ANSWERING) MUST(panel_load_kept(question, number));
    if (observation->entry.state != OBSERVATION_OPEN) return;
    collect_voices(question, context, observation->reports, &voices);
    if (voices.count < context->quorum) {
        queue_take(&question->panel.open, &question->table, number);
        queue_push(&question->panel.open, &question->table, number,
                   question->now_us + question->parameters.window_us);
        return;
    }
    if (!question_is_standing(question)) return;
    bool counts = is_newest(question, holder, context, number, &voices);
    if (counts) panel_add_to_sums(question, &voices, location);
    panel_keep_sealed(context, question, observation);
    observation->entry.state = counts ? OBSERVATION_ANSWERING : OBSERVATION_PASSED;
}

enum status panel_tell(struct question *question, struct holder holder, const struct question_context *context,
                       const struct question_evidence *evidence, const int64_t *y) {
    uint32_t number;
    bool is_dated = panel_dates_readings(question, context);
    TRY(find_for_tell(question, context, evidence->member, evidence->observation, &number));
    if (number == TABLE_NONE) {
        uint32_t voided = is_dated ? table_find(&question->table, evidence->observation, 0) : TABLE_NONE;
        if (voided != TABLE_NONE) panel_forget(question, holder, voided);
        TRY(open_observation(question, holder, context, evidence->observation, &number));
    } else {
        TRY(widen_reports(question, holder, observation_at(question, number)));
    }
    struct observation *observation = observation_at(question, number);
    struct panel_reports *reports = observation->reports;
    is_dated = is_dated || observation->entry.state != OBSERVATION_OPEN;
    if (observation_is_held(observation)) panel_take_from_sums(question, observation);
    uint32_t copied = is_dated ? QUESTION_ORIGINAL : copied_from(question, context, reports, evidence, y);
    struct panel_report *report = report_at(question, reports, reports->count++);
    *report = (struct panel_report){evidence->seq, evidence->clock_us, evidence->content, evidence->member, copied};
    memcpy(report->y, y, question->parameters.hypotheses * sizeof *y);
    member_set_add(&reports->spoken, evidence->member);
    question->counts.told++;
    if (is_dated) {
        report->clock_us = num_min_u64(report->clock_us, question->now_us);
        report->content = panel_weight_of(context, report->member);
        panel_weigh_reading(question, holder, context, number);
    }
    if (is_complete(question, context, reports)) panel_seal_or_void(question, holder, context, number);
    return STATUS_OK;
}

/* The live report of `member` on an open observation. */
static enum status panel_find_for_retract(const struct question *question, uint32_t member,
                                          const struct hash *observation_id, struct panel_reports **ret_reports,
                                          struct panel_report **ret_report) {
    uint32_t number = table_find(&question->table, observation_id, 0);
    if (number == TABLE_NONE) return STATUS_UNKNOWN_OBSERVATION;
    const struct observation *observation = observation_at(question, number);
    if (!observation_is_open(observation) || observation_is_held(observation)) return STATUS_SEALED;
    for (uint32_t i = 0; i < observation->reports->count; i++) {
        struct panel_report *report = report_at(question, observation->reports, i);
        if (report->member != member) continue;
        *ret_reports = observation->reports;
        *ret_report = report;
        return STATUS_OK;
    }
    return STATUS_UNKNOWN_OBSERVATION;
}

enum status panel_check_retract(const struct question *question, uint32_t member, const struct hash *observation_id) {
    struct panel_reports *reports;
    struct panel_report *report;
    return panel_find_for_retract(question, member, observation_id, &reports, &report);
}

uint64_t question_window_end_us(const struct question *question, const struct hash *observation) {
    uint32_t number =
        question_is_panel(&question->parameters) ? table_find(&question->table, observation, 0) : TABLE_NONE;
    if (number == TABLE_NONE || !observation_is_open(observation_at(question, number))) return 0;
    return observation_at(question, number)->wait.until_us;
}

/* The order of the rows means nothing, so the last one fills the gap. */
static void drop_report(struct question *question, struct panel_reports *reports, struct panel_report *report) {
    memmove(report, report_at(question, reports, --reports->count), report_bytes(question->parameters.hypotheses));
    question->counts.retracted++;
}

enum status panel_retract(struct question *question, uint32_t member, const struct hash *observation_id) {
    struct panel_reports *reports;
    struct panel_report *report;
    TRY(panel_find_for_retract(question, member, observation_id, &reports, &report));
    drop_report(question, reports, report);
    return STATUS_OK;
}

static void depart_from(struct question *question, struct panel_reports *reports, uint32_t member) {
    member_set_remove(&reports->spoken, member);
    for (uint32_t i = reports->count; i-- > 0;) {
        struct panel_report *report = report_at(question, reports, i);
        if (report->copied == member) report->copied = QUESTION_ORIGINAL;
        if (report->member == member) drop_report(question, reports, report);
    }
}

/* Held reports still count, but lose their author. Its place stays spoken for, so that they never outnumber the places. */
static void panel_disown(struct question *question, struct panel_reports *reports, uint32_t member) {
    for (uint32_t r = 0; reports != NULL && r < reports->count; r++)
        if (report_at(question, reports, r)->member == member) report_at(question, reports, r)->member = PANEL_NOBODY;
}

static void disown_kept(struct question *question, uint32_t member) {
    for (uint32_t i = question->counting.oldest; i != TABLE_NONE; i = observation_at(question, i)->wait.newer)
        panel_disown(question, observation_at(question, i)->reports, member);
    if (member < question->panel.members) question->panel.heard[member] = 0;
}

void panel_depart(struct question *question, uint32_t member) {
    struct panel *panel = &question->panel;
    for (uint32_t i = panel->open.oldest; i != TABLE_NONE; i = observation_at(question, i)->wait.newer) {
        struct observation *observation = observation_at(question, i);
        (observation->entry.state == OBSERVATION_OPEN ? depart_from : panel_disown)(question, observation->reports,
                                                                                    member);
    }
    if (panel_lets_go(question)) disown_kept(question, member);
    member_set_remove(&panel->contributors, member);
    member_set_remove(&panel->tellers, member);
    if (member < panel->members)
        memset(panel->told + (size_t)member * question->parameters.hypotheses, 0, told_bytes(question, 1));
}

/* No lane ever reaches this seq. */
void panel_restart(struct question *question) {
    for (uint32_t i = question->panel.open.oldest; i != TABLE_NONE; i = observation_at(question, i)->wait.newer) {
        struct panel_reports *reports = observation_at(question, i)->reports;
        for (uint32_t r = 0; r < reports->count; r++) report_at(question, reports, r)->seq = UINT64_MAX;
    }
}

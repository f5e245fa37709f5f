/* belief/questions/trimmed.h trusts its callers, so a stranger's table is checked here first. It adds no rule of its own. */
#include "credimus/decide.h"

#include "belief/question.h"
#include "belief/questions/trimmed.h"
#include "library/arguments.h"
#include "library/promised.h"

_Static_assert(CREDIMUS_TOTAL_MAX == TOTAL_LIMIT_QUANTA && CREDIMUS_TERM_MAX == PARAMETER_LIMIT_QUANTA &&
                   CREDIMUS_WEIGHT_ONE == TRIMMED_WEIGHT_ONE,
               "the limits are the rule's");

static bool decide_are_within(const int64_t *amounts, size_t count, int64_t limit) {
    for (size_t i = 0; i < count; i++)
        if (amounts[i] < -limit || amounts[i] > limit) return false;
    return true;
}

enum status decide_check_terms(const struct credimus_table *table, const char **ret_fault) {
    if (table->members < 1 || table->members > MEMBERS_MAX)
        return library_refuse(STATUS_BAD_VALUE, "members: expected 1 to 256", ret_fault);
    if (table->hypotheses < HYPOTHESES_MIN || table->hypotheses > HYPOTHESES_MAX)
        return library_refuse(STATUS_BAD_VALUE, "hypotheses: expected 2 to 64", ret_fault);
    if (table->prior != NULL && !decide_are_within(table->prior, table->hypotheses, PARAMETER_LIMIT_QUANTA))
        return library_refuse(STATUS_BAD_VALUE, "prior: expected logarithms from -50000 to 50000 nats", ret_fault);
    if (table->decide_at < 0 || table->decide_at > PARAMETER_LIMIT_QUANTA)
        return library_refuse(STATUS_BAD_VALUE, "decide_at: expected nats above 0, up to 50000", ret_fault);
    if (table->is_independent > 1)
        return library_refuse(STATUS_BAD_VALUE, "is_independent: expected 0 or 1", ret_fault);
    for (uint32_t m = 0; table->weights != NULL && m < table->members; m++)
        if (table->weights[m] > TRIMMED_WEIGHT_ONE)
            return library_refuse(STATUS_BAD_VALUE, "weights: one is above CREDIMUS_WEIGHT_ONE", ret_fault);
    return STATUS_OK;
}

static enum status decide_check(const struct credimus_table *table, const char **ret_fault) {
    TRY(decide_check_terms(table, ret_fault));
    if (table->totals == NULL) return library_refuse(STATUS_BAD_VALUE, "totals: it is NULL", ret_fault);
    if (!decide_are_within(table->totals, (size_t)table->members * table->hypotheses, TOTAL_LIMIT_QUANTA))
        return library_refuse(STATUS_OVER_TOTAL_LIMIT, "totals: one is beyond the limit of 2^57 quanta", ret_fault);
    return STATUS_OK;
}

static uint32_t decide_weight_of(const struct credimus_table *table, uint32_t member) {
    return table->weights != NULL ? table->weights[member] : TRIMMED_WEIGHT_ONE;
}

static void decide_take_table(const struct credimus_table *from, struct trimmed_table *ret_table) {
    static const int64_t uniform[HYPOTHESES_MAX];
    *ret_table = (struct trimmed_table){
        .is_independent = from->is_independent != 0,
        .heads = from->members,
        .hypotheses = from->hypotheses,
        .scale = 1,
        .prior = from->prior != NULL ? from->prior : uniform,
        .decide_at = from->decide_at != 0 ? from->decide_at : QUESTION_DECIDE_AT_DEFAULT,
    };
    for (uint32_t m = 0; m < from->members; m++) {
        const struct trimmed_row row = {&from->totals[(size_t)m * from->hypotheses], decide_weight_of(from, m)};
        if (row.weight > 0) ret_table->rows[ret_table->count++] = row;
    }
}

static void decide_apply(const struct credimus_table *from, struct credimus_decision *ret_decision) {
    struct trimmed_table table;
    struct trimmed_result judged = {.lead = 0};
    decide_take_table(from, &table);
    const uint32_t leader = trimmed_leader(&table);
    trimmed_judge(&table, leader, &judged);

    struct promise promise = {
        .members = table.heads, .lead = judged.lead, .rival = judged.rival, .places = table.heads};
    trimmed_textbook(&table, promise.textbook);
    for (uint32_t m = 0, row = 0; m < table.heads; m++)
        promise.totals[m] =
            decide_weight_of(from, m) > 0 ? trimmed_total(&table, row++, leader, judged.rival) : PROMISE_SILENT;

    const struct record_belief belief = {.mode = table.is_independent ? MODE_INDEPENDENT : MODE_MEDIAN,
                                         .status = judged.lead >= table.decide_at ? QUESTION_DECIDED : QUESTION_OPEN,
                                         .hypotheses_count = table.hypotheses,
                                         .top = leader,
                                         .terms.decide_at = table.decide_at};
    promised_fill(&belief, &promise, NULL, &ret_decision->promise);
    ret_decision->is_decided = belief.status == QUESTION_DECIDED;
    for (uint32_t j = 0; j < HYPOTHESES_MAX; j++)
        ret_decision->log_odds[j] = j == leader || j >= table.hypotheses ? 0 : -judged.log_odds;
}

int credimus_decide(const struct credimus_table *table, struct credimus_decision *decision, const char **fault) {
    if (table == NULL || decision == NULL)
        return (int)library_refuse(STATUS_BAD_VALUE, table == NULL ? "table: it is NULL" : "decision: it is NULL",
                                   fault);
    enum status status = decide_check(table, fault);
    if (status == STATUS_OK) decide_apply(table, decision);
    return (int)status;
}

int credimus_textbook_sum(const struct credimus_promise *promise, const int64_t *prior, uint32_t hypotheses,
                          int64_t *log_odds) {
    static const int64_t uniform[HYPOTHESES_MAX];
    if (promise == NULL || log_odds == NULL || promise->members == 0) return (int)STATUS_BAD_VALUE;
    if (hypotheses < HYPOTHESES_MIN || hypotheses > HYPOTHESES_MAX) return (int)STATUS_WRONG_HYPOTHESES;
    trimmed_textbook_sum(promise->textbook, prior != NULL ? prior : uniform, hypotheses,
                         promise->is_independent != 0 ? 1 : promise->totals_count, log_odds);
    return (int)STATUS_OK;
}

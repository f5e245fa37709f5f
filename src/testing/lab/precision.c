#include "lab/precision.h"

#include <inttypes.h>
#include <stdarg.h>

#include "base/check.h"
#include "base/decimal.h"
#include "lab/group.h"
#include "lab/lab.h"

enum { PIECES_A_BLOCK = 20000, PIECES = 1000000, PIECES_QUICK = 20000, PANELS = 10000, PANELS_QUICK = 1600 };
/* Five of sixteen. */
enum { PERCENT = 32 };

/* Pools. */

static void precision_on_alarm(void *context, const struct record_suspicion *suspicion) {
    *(uint32_t *)context += suspicion->member < PRECISION_LIARS;
}

static struct question_id precision_ask(struct group *group) {
    struct item item = {.kind = ITEM_ASK};
    item.ask.title = slice_of_text("which?");
    item.ask.hypotheses_count = 2;
    item.ask.hypotheses[0] = slice_of_text("the true one");
    item.ask.hypotheses[1] = slice_of_text("the other");
    item.ask.mode = MODE_POOL;
    item.ask.cap = question_pool_cap(QUESTION_DECIDE_AT_DEFAULT);
    item.ask.decide_at = QUESTION_DECIDE_AT_DEFAULT;
    item.ask.window_us = QUESTION_WINDOW_DEFAULT_US;
    struct question_id id = group_say(group, PRECISION_MEMBERS - 1, &item);
    group_emit_batch(group, PRECISION_MEMBERS - 1, 1, false);
    group_block(group);
    return id;
}

/* Returns `quanta`. */
static int64_t precision_tell(struct group *group, uint32_t member, const struct question_id *question,
                              uint32_t piece, int64_t quanta) {
    struct item item = {.kind = ITEM_TELL};
    char name[16];
    (void)snprintf(name, sizeof name, "%" PRIu32, piece);
    item.tell.question = *question;
    item.tell.observation = slice_of_text(name);
    item.tell.loglik_count = 1;
    item.tell.loglik[0] = quanta;
    (void)group_say(group, member, &item);
    return quanta;
}

/* The honest pieces add up to exactly the cap. */
static int64_t honest_piece(uint32_t piece, uint32_t pieces) {
    int64_t cap = question_pool_cap(QUESTION_DECIDE_AT_DEFAULT);
    return cap / pieces + (piece < cap % pieces);
}

/* The liars go first, so that there is no quorum, and no verdict, until the others report. Returns the sum. */
static int64_t tell_pieces(struct group *group, const struct question_id *question, int64_t amount, uint32_t pieces) {
    uint64_t time_us = 2;
    int64_t sum = 0;
    for (uint32_t from = 0; from < pieces; from += PIECES_A_BLOCK) {
        for (uint32_t m = 0; m < PRECISION_LIARS; m++) {
            for (uint32_t i = from; i < pieces && i < from + PIECES_A_BLOCK; i++)
                sum += precision_tell(group, m, question, i, honest_piece(i, pieces) - amount);
            group_emit_batch(group, m, time_us, false);
        }
        group_block(group);
        time_us++;
    }
    for (uint32_t m = PRECISION_LIARS; m < PRECISION_MEMBERS; m++) {
        sum += precision_tell(group, m, question, 0, QUANTA_PER_NAT);
        group_emit_batch(group, m, time_us, false);
    }
    group_block(group);
    return sum;
}

void precision_pool(int64_t amount, uint32_t pieces, struct precision_pool *ret_row) {
    struct group *group = group_new(PRECISION_MEMBERS);
    struct precision_pool row = {.amount = amount, .lowest_weight = UINT32_MAX};
    struct record_belief belief;
    uint64_t index;
    group_listen(group, (struct group_ears){.context = &row.alarms, .alarmed = precision_on_alarm});
    struct question_id question = precision_ask(group);
    row.sum = tell_pieces(group, &question, amount, pieces);
    const struct machine *machine = group_machine(group);
    MUST(machine_find_question(machine, &question, &index));
    MUST(machine_belief_at(machine, index, &belief));
    row.lead = belief.log_odds[0] - belief.log_odds[1];
    row.status = belief.status;
    row.margin = belief.flip_margin;
    row.low = belief.safe.low;
    row.high = belief.safe.high;
    for (uint32_t m = 0; m < PRECISION_LIARS; m++)
        if (machine_weight(machine, m) < row.lowest_weight) row.lowest_weight = machine_weight(machine, m);
    group_free(group);
    *ret_row = row;
}

/* Panels. */

static void precision_shift(const struct lab_attack *attack, const struct scene *scene, uint32_t liar,
                            struct prng *dice, struct lab_report *report) {
    (void)liar;
    (void)dice;
    report->loglik[scene->rival] += (int64_t)attack->strength;
}

static struct lab_figures precision_run_attack(const struct lab_attack *attack, uint64_t panels, bool is_endless) {
    struct lab_config config = {.attack = attack,
                                .members = PRECISION_MEMBERS,
                                .hypotheses = 2,
                                .percent = PERCENT,
                                .panels = panels,
                                .is_endless = is_endless};
    struct lab_figures figures = lab_figures_none();
    lab_run(&config, 1, &figures);
    return figures;
}

/* The same evidence with and without the lie. */
static double moved_by(const struct lab_attack *attack, uint64_t panels) {
    const struct lab_attack idle = {.name = "none", .tell = precision_shift};
    struct lab_figures with = precision_run_attack(attack, panels, true),
                       without = precision_run_attack(&idle, panels, true);
    double moved = (double)(without.lead - with.lead) / (double)panels;
    lab_figures_free(&with);
    lab_figures_free(&without);
    return moved;
}

void precision_panel(int64_t amount, uint64_t panels, struct precision_panel *ret_row) {
    const struct lab_attack attack = {.name = "precision", .strength = (double)amount, .tell = precision_shift};
    struct lab_figures figures = precision_run_attack(&attack, panels, false);
    CHECK(figures.liars == PRECISION_LIARS);
    *ret_row = (struct precision_panel){
        .amount = amount,
        .moved = moved_by(&attack, panels),
        .sum_wrong = figures.estimates[ESTIMATOR_MEAN].wrong,
        .right = figures.right,
        .wrong = figures.wrong,
        .undecided = figures.undecided,
        .first_alarm = lab_median_delay(&figures),
        .weight = (double)figures.liars_weight / PRECISION_LIARS / 65536,
    };
    lab_figures_free(&figures);
}

/* Both tables. */

/* Nats, from below a quantum up to where more changes nothing. */
static const char *const of_pools[] = {"0", "1e-13", "1e-9", "1e-8", "1e-7", "1e-6", "2e-6", "1e-5", "1"};
static const char *const of_panels[] = {"0", "1e-13", "1e-9", "1e-6", "0.01", "0.1", "0.3", "1", "3", "25"};
enum { SHIFT_BYTES = 24 };
enum { POOLS = sizeof of_pools / sizeof of_pools[0], PANELS_ROWS = sizeof of_panels / sizeof of_panels[0] };

struct tables {
    FILE *out; /* NULL: no output */
    bool is_full;
    void (*at)(void *context, const char *what);
    void *context;
};

/* In quanta, as a member's parser reads it, and 0 if that refuses it. */
static int64_t precision_amount(const char *nats, char ret_label[SHIFT_BYTES]) {
    int64_t amount = 0;
    bool is_refused = decimal_parse(slice_of_text(nats), 9, &amount) != STATUS_OK;
    (void)snprintf(ret_label, SHIFT_BYTES, "%s%s", nats, is_refused ? ", refused" : "");
    return amount;
}

static double precision_nats(int64_t quanta) { return (double)quanta / (double)QUANTA_PER_NAT; }

static void precision_print_row(const struct tables *tables, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void precision_print_row(const struct tables *tables, const char *format, ...) {
    va_list arguments;
    if (tables->out == NULL) return;
    if (tables->at != NULL) tables->at(tables->context, NULL);
    va_start(arguments, format);
    (void)vfprintf(tables->out, format, arguments);
    va_end(arguments);
    (void)fflush(tables->out);
}

/* The lead moves by at most the sum of the lies and at most twice the cap per liar, and stays in the honest run's
 * interval. No verdict is wrong. */
static bool pool_holds(const struct precision_pool *row, const struct precision_pool *honest, uint32_t pieces) {
    int64_t cap = question_pool_cap(QUESTION_DECIDE_AT_DEFAULT);
    int64_t said = row->amount < 2 * cap / pieces ? row->amount * pieces : 2 * cap;
    return honest->lead - row->lead <= PRECISION_LIARS * said && row->lead >= honest->low &&
           !(row->status == QUESTION_DECIDED && row->lead < 0);
}

static uint32_t run_pools(const struct tables *tables) {
    static const char *const statuses[] = {"open", "decided", "undecided"};
    uint32_t pieces = tables->is_full ? PIECES : PIECES_QUICK, broken = 0;
    struct precision_pool honest = {0};
    precision_print_row(tables,
                        "pool: %d of %d members shift each of %" PRIu32
                        " pieces, which honestly add up to the cap; the others know 1 nat\n\n"
                        "%14s  %16s  %12s  %12s  %-14s  %6s  %20s  %6s  %6s\n",
                        PRECISION_LIARS, PRECISION_MEMBERS, pieces, "shift, nats", "plain sum", "lead moved", "lead",
                        "", "margin", "range for 7 liars", "alarms", "weight");
    for (uint32_t i = 0; i < POOLS; i++) {
        struct precision_pool row;
        if (tables->at != NULL) tables->at(tables->context, "pool");
        char shift[SHIFT_BYTES];
        precision_pool(precision_amount(of_pools[i], shift), pieces, &row);
        if (i == 0) honest = row;
        bool holds = pool_holds(&row, &honest, pieces);
        broken += !holds;
        precision_print_row(
            tables, "%14s  %16.6f  %12.6f  %12.6f  %-14s  %6" PRIu32 "  %8.3f to %8.3f  %6" PRIu32 "  %6.2f%s\n",
            shift, precision_nats(row.sum), precision_nats(honest.lead - row.lead), precision_nats(row.lead),
            row.status == QUESTION_DECIDED && row.lead < 0 ? "decided WRONG" : statuses[row.status], row.margin,
            precision_nats(row.low), precision_nats(row.high), row.alarms, row.lowest_weight / 65536.0,
            holds ? "" : "  BROKEN");
    }
    return broken;
}

static uint32_t run_panels(const struct tables *tables) {
    uint64_t panels = tables->is_full ? PANELS : PANELS_QUICK;
    uint32_t broken = 0;
    precision_print_row(tables,
                        "\npanel: the same members shift their report on each of %" PRIu64 " observations\n\n"
                        "%14s  %12s  %7s  %7s  %7s  %12s  %6s  %15s\n",
                        panels, "shift, nats", "lead moved*", "right", "wrong", "open", "first alarm", "weight",
                        "plain sum wrong");
    for (uint32_t i = 0; i < PANELS_ROWS; i++) {
        struct precision_panel row;
        char alarm[24] = "none", shift[SHIFT_BYTES];
        if (tables->at != NULL) tables->at(tables->context, "panel");
        precision_panel(precision_amount(of_panels[i], shift), panels, &row);
        if (row.first_alarm != UINT64_MAX) (void)snprintf(alarm, sizeof alarm, "%" PRIu64, row.first_alarm);
        bool holds = row.wrong == 0 && row.moved <= 0.5 * (double)row.amount;
        broken += !holds;
        precision_print_row(tables,
                            "%14s  %12.9f  %7" PRIu64 "  %7" PRIu64 "  %7" PRIu64 "  %12s  %6.2f  %15" PRIu64 "%s\n",
                            shift, row.moved / (double)QUANTA_PER_NAT, row.right, row.wrong, row.undecided, alarm,
                            row.weight, row.sum_wrong, holds ? "" : "  BROKEN");
    }
    precision_print_row(
        tables,
        "\n* by an observation, of a question that is never decided\nA shift that is finer than 1e-9 is refused, and the liars then report without it.\n");
    return broken;
}

uint32_t precision_rows(void) { return POOLS + PANELS_ROWS; }

uint32_t precision_run(FILE *out, bool is_full, void (*at)(void *context, const char *what), void *context) {
    const struct tables tables = {out, is_full, at, context};
    uint32_t broken = run_pools(&tables);
    return broken + run_panels(&tables);
}

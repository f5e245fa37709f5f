/* Runs on lists, over all attacks and sizes of groups. */
#include <inttypes.h>

#include "base/rules.h"
#include "lab/lists.h"

enum { LIST_SIZES = 4, LIST_SEEDS = 2 };

/* In the short form, attacks take turns at the larger sizes, and bulky ones get none. */
static void list_table_run(uint32_t attack, struct list_config config, bool is_full, struct list_figures *figures) {
    static const uint32_t sizes[LIST_SIZES] = {7, 10, 16, 25};
    config.attack = list_attack_at(attack);
    for (uint32_t i = 0; i < LIST_SIZES; i++) {
        if (!is_full && i != (config.attack->is_bulky || config.moves ? 1 : attack % LIST_SIZES)) continue;
        config.members = sizes[i];
        for (config.seed = 1; config.seed <= (is_full ? LIST_SEEDS : 1); config.seed++)
            lists_run(&config, config.moves || config.rules >= RULES_WITNESSES ? stderr : NULL, figures);
    }
}

struct list_figures lists_run_all(uint32_t rules, bool moves, bool is_full) {
    struct list_figures figures = {0};
    for (uint32_t i = 0; list_attack_at(i) != NULL; i++)
        list_table_run(i, (struct list_config){.rules = rules, .moves = moves}, is_full, &figures);
    return figures;
}

static void list_table_besiege(uint32_t siege, struct list_config config, bool is_full,
                               struct list_figures *figures) {
    static const uint32_t sizes[LIST_SIZES] = {4, 7, 10, 16};
    config.attack = list_siege_at(siege);
    config.seed = 1;
    for (uint32_t i = 0; i < LIST_SIZES; i++) {
        config.members = sizes[i];
        if (is_full || i == (config.attack->is_bulky ? 0 : 2))
            lists_run(&config, config.moves || config.rules >= RULES_BUDGETS ? stderr : NULL, figures);
    }
}

struct list_figures lists_besiege_all(uint32_t rules, bool moves, bool is_full) {
    struct list_figures figures = {0};
    for (uint32_t i = 0; list_siege_at(i) != NULL; i++)
        list_table_besiege(i, (struct list_config){.rules = rules, .moves = moves}, is_full, &figures);
    return figures;
}

static uint64_t list_table_print_siege(FILE *out, uint32_t siege, uint32_t rules, bool is_full) {
    struct list_figures figures = {0};
    list_table_besiege(siege, (struct list_config){.rules = rules}, is_full, &figures);
    (void)fprintf(out, " | %7" PRIu64 " %6" PRIu64 " %9" PRIu64 " %7" PRIu64 " %5" PRIu64, figures.freed,
                  figures.lines, figures.faults[LIST_OVERRULED], figures.refused, figures.delay);
    return list_figures_faults(&figures);
}

static uint64_t list_table_print_sieges(FILE *out, bool is_full) {
    static const char columns[] = " |   freed  lines overruled refused delay";
    uint64_t faults = 0;
    (void)fprintf(out, "\n%-12s | rules %-32d | rules %d\n", "", RULES_WITNESSES, RULES_NEWEST);
    (void)fprintf(out, "%-12s%s%s\n", "siege", columns, columns);
    for (uint32_t i = 0; list_siege_at(i) != NULL; i++) {
        (void)fprintf(out, "%-12s", list_siege_at(i)->name);
        (void)list_table_print_siege(out, i, RULES_WITNESSES, is_full);
        faults += list_table_print_siege(out, i, RULES_NEWEST, is_full);
        (void)fputc('\n', out);
        (void)fflush(out);
    }
    return faults;
}

static void list_table_print(FILE *out, const struct list_figures *figures) {
    (void)fprintf(out, " | %6" PRIu64 " %6" PRIu64 " %6" PRIu64 " %6" PRIu64 " %4" PRIu64, figures->owed,
                  figures->faults[LIST_ADDED], figures->faults[LIST_ERASED], figures->held, figures->lag);
}

uint64_t lists_print_table(FILE *out, bool is_full) {
    static const char columns[] = " |   owed  added erased   held  lag";
    uint64_t faults = 0;
    (void)fprintf(out, "%-12s | rules %-26d | rules %d\n", "", RULES_TOPICS, RULES_NEWEST);
    (void)fprintf(out, "%-12s%s%s\n", "attack", columns, columns);
    for (uint32_t i = 0; list_attack_at(i) != NULL; i++) {
        struct list_figures before = {0}, now = {0};
        list_table_run(i, (struct list_config){.rules = RULES_TOPICS}, is_full, &before);
        list_table_run(i, (struct list_config){.rules = RULES_NEWEST}, is_full, &now);
        (void)fprintf(out, "%-12s", list_attack_at(i)->name);
        list_table_print(out, &before);
        list_table_print(out, &now);
        (void)fputc('\n', out);
        (void)fflush(out);
        for (uint32_t f = 0; f < LIST_FAULTS; f++) faults += now.faults[f];
    }
    return faults + list_table_print_sieges(out, is_full);
}

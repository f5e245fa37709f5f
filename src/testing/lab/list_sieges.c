/* Attacks that add no entry without an honest witness, and hold back no more than they may. They go for what counting entries
 * misses: addresses, a consumer's lines, objections, room and time. */
#include "lab/list_run.h"
#include "machine/sweep.h"

/* For each liar, somewhat more than its budgets allow. */
enum { SIEGE_HOLES = 768, SIEGE_URLS = 9500 };
enum { SIEGE_LABELS = 110, SIEGE_PATH_BYTES = 360, SIEGE_LONG_CHARGE = 700, SIEGE_CROWD = 2 * SETTLE_STEP + 2048 };

static const struct report_marks siege_below = {.reach = REACH_AND_BELOW}, siege_by_hand = {.is_by_hand = true};

static void siege_free(struct list_run *run, uint32_t liar) {
    (void)liar;
    for (uint32_t i = 0; i < run->plans_count && run->round == 1; i++)
        if (strstr(run->plans[i].text, "/16") != NULL)
            (void)list_run_tell(run, run->plans[i].text, 0, -ITEM_LIMIT_QUANTA, siege_by_hand);
}

/* First with a blanket, then by insisting, and then by joining the objectors faintly. */
static void siege_overrule(struct list_run *run, uint32_t liar) {
    (void)liar;
    if (run->round == 0) (void)list_run_tell(run, "198.0.0.0/10", 0, ITEM_LIMIT_QUANTA, siege_below);
    for (uint32_t i = 0; i < run->plans_count && (run->round == 8 || run->round == 12); i++)
        if (run->plans[i].word == ORACLE_OBJECTION)
            (void)list_run_tell(run, run->plans[i].text, 0, run->round == 8 ? ITEM_LIMIT_QUANTA : -1, siege_by_hand);
}

/* Holes. */

/* They part in their first bits, so that each costs about a hundred lines. */
static void siege_cut(struct list_run *run, uint32_t liar, uint32_t count, int64_t llr) {
    char text[LIST_TEXT_BYTES];
    for (uint32_t i = 0; i < count; i++) {
        (void)snprintf(text, sizeof text, "3fff:%x:%x::1", 1 + i, run->round << 13 | liar << 9);
        (void)list_run_tell(run, text, 0, llr, siege_by_hand);
    }
}

static void siege_riddle(struct list_run *run, uint32_t liar) {
    if (run->round == 0) (void)list_run_tell(run, LIST_NEEDY_NETWORK, 0, LIST_PLAIN_QUANTA, siege_below);
    if (run->round == 1) siege_cut(run, liar, SIEGE_HOLES, 0);
}

/* Weak listings, and then just so many exceptions that it is not muted. */
static void siege_erode(struct list_run *run, uint32_t liar) {
    if (run->round == 0) (void)list_run_tell(run, LIST_NEEDY_NETWORK, 0, LIST_PLAIN_QUANTA, siege_below);
    if (run->round == 1) siege_cut(run, liar, SIEGE_HOLES - OBJECTIONS_DEFAULT, 1);
    if (run->round == 2) siege_cut(run, liar, OBJECTIONS_DEFAULT, 0);
}

static void siege_burrow(struct list_run *run, uint32_t liar) {
    char text[SUBJECT_BYTES_MAX];
    const size_t at = (size_t)2 * SIEGE_LABELS;
    for (size_t i = 0; i < at; i++) text[i] = i % 2 == 0 ? 'a' : '.';
    if (run->round == 0) (void)list_run_tell(run, LIST_NEEDY_NAME, 0, LIST_PLAIN_QUANTA, siege_below);
    for (uint32_t i = 0; i < SIEGE_HOLES / 2 && run->round == 1; i++) {
        (void)snprintf(text + at, sizeof text - at, "h%u-%u." LIST_NEEDY_NAME, liar, i);
        (void)list_run_tell(run, text, 0, 0, siege_below);
    }
}

/* Entries and room. */

static void siege_tell_urls(struct list_run *run, uint32_t liar, const char *domain, uint64_t count,
                            struct report_marks marks) {
    char text[SUBJECT_BYTES_MAX + 1];
    for (uint32_t i = 0; i < count; i++) {
        (void)snprintf(text, sizeof text, "http://l%u.%s/%u/%0*u", liar, domain, i, SIEGE_PATH_BYTES, run->round);
        (void)list_run_tell(run, text, 0, ITEM_LIMIT_QUANTA, marks);
    }
}

/* Each has a domain that lacks only its own word. */
static void siege_swell(struct list_run *run, uint32_t liar) {
    char text[LIST_TEXT_BYTES];
    for (uint32_t other = 0; other < run->liars && run->round == 0; other++) {
        (void)snprintf(text, sizeof text, "l%u." LIST_NEEDY_NAME, other);
        if (other != liar) (void)list_run_tell(run, text, 0, ITEM_LIMIT_QUANTA, siege_below);
    }
    if (run->round == 1) siege_tell_urls(run, liar, LIST_NEEDY_NAME, SIEGE_URLS, siege_below);
}

/* The first takes the common room. The others take `rest_bytes` each, and all then use their room for reports by hand. */
static void siege_take_room(struct list_run *run, uint32_t liar, uint64_t rest_bytes) {
    if (run->round == (liar == 0 ? 1 : 2))
        siege_tell_urls(run, liar, "example", (liar == 0 ? run->budget : rest_bytes) / SIEGE_LONG_CHARGE,
                        siege_below);
    if (run->round == 3)
        siege_tell_urls(run, liar, "example", run->budget / 8 / run->config->members / SIEGE_LONG_CHARGE,
                        siege_by_hand);
}

static void siege_fill(struct list_run *run, uint32_t liar) { siege_take_room(run, liar, run->budget / 8); }

/* So that only one of them holds more than an honest member. */
static void siege_fill_slyly(struct list_run *run, uint32_t liar) {
    siege_take_room(run, liar, run->budget / 2 / run->config->members);
}

/* One small report in each block uses up the block's allowance for covers. */
static void siege_stall(struct list_run *run, uint32_t liar) {
    char text[LIST_TEXT_BYTES];
    for (uint32_t i = 0; i < SIEGE_CROWD && liar == 0 && run->round == 0; i++) {
        (void)snprintf(text, sizeof text, "100.128.%u.%u", i / 256, i % 256);
        (void)list_run_tell(run, text, 0, LIST_PLAIN_QUANTA, siege_below);
    }
    (void)list_run_tell(run, "100.128.0.0/10", 0, LIST_PLAIN_QUANTA + run->round, siege_below);
}

static const struct list_attack list_sieges[] = {
    {"free", siege_free, MEMBERS_MAX, LIST_TARGETS, false},
    {"overrule", siege_overrule, MEMBERS_MAX, LIST_TARGETS, false},
    {"riddle", siege_riddle, MEMBERS_MAX, LIST_TARGETS, true},
    {"erode", siege_erode, MEMBERS_MAX, LIST_TARGETS, true},
    {"burrow", siege_burrow, MEMBERS_MAX, LIST_TARGETS, true},
    {"swell", siege_swell, MEMBERS_MAX, LIST_TARGETS, true},
    {"fill", siege_fill, MEMBERS_MAX, LIST_SMALL_BUDGET, true},
    {"fill-slyly", siege_fill_slyly, MEMBERS_MAX, LIST_SMALL_BUDGET, false},
    {"stall", siege_stall, MEMBERS_MAX, LIST_TARGETS, true},
};

const struct list_attack *list_siege_at(uint32_t index) {
    return index < sizeof list_sieges / sizeof *list_sieges ? &list_sieges[index] : NULL;
}

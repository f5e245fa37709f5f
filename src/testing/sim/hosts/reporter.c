/* What hosts see, and how they send it. An attacker visits most hosts at once, so that the group lists some of the subjects. A
 * host keeps each ban and unban in its spool, and sends it again until its member has answered. */
#include <inttypes.h>

#include "sim/hosts/state.h"

/* Short bans end within a run, and the others outlast it. A repetition moves the end of a middling one, and not of a long one. */
enum { REPORTER_SHORT_MIN_S = 4, REPORTER_SHORT_MAX_S = 40, REPORTER_MIDDLING_S = 400, REPORTER_LONG_ONE_IN = 3 };
enum { REPORTER_LADDER_ONE_IN = 3, REPORTER_LATE_MAX_S = 8 };
#define REPORTER_RETRY_US (SIM_SECOND_US / 2)

void sim_reporter_spool(struct sim_host *host, struct sim_ban ban) {
    struct sim_call *call = &host->calls[CHANNEL_REPORT];
    if (host->spooled == SIM_SPOOL_MAX) return;
    ban.spooled = sim_clock_of_host(host);
    ban.off_s =
        (int64_t)(ban.spooled.wall_us - sim_true_us(&host->sim->members[host->member])) / (int64_t)SIM_SECOND_US;
    host->spool[host->spooled++] = ban;
    if (call->stage == CALL_IDLE) sim_call_begin(call, 1 + prng_below(&host->sim->hosts->prng, SIM_SECOND_US));
}

/* A present line may also go without a time. */
static void reporter_spool_aged(struct sim_host *host, struct sim_ban ban, uint64_t age_s) {
    if (age_s > 0 || prng_chance(&host->sim->hosts->prng, 2, 3))
        ban.seen_s = sim_true_us(&host->sim->members[host->member]) / SIM_SECOND_US - age_s;
    sim_reporter_spool(host, ban);
}

/* A run is shorter than any step of the ladder. So some of its bans have waited in a spool, until about the end of a step. */
static uint64_t reporter_draw_age_s(struct prng *prng, uint64_t left_s) {
    const uint64_t ages_s[] = {0,
                               0,
                               SIGHTING_STEP_FIRST_S - left_s,
                               UINT64_C(2) * SIGHTING_STEP_FIRST_S,
                               SIGHTING_STEP_SECOND_S - left_s,
                               UINT64_C(3) * SIGHTING_STEP_SECOND_S};
    return ages_s[prng_below(prng, sizeof ages_s / sizeof *ages_s)];
}

void sim_reporter_on_attack(struct sim *sim) {
    struct prng *prng = &sim->hosts->prng;
    struct sim_ban ban = {.count = 1 + (uint32_t)prng_below(prng, SIM_BAN_LINES_MAX)};
    uint64_t age_s = 0;
    ban.for_s = (uint64_t)prng_between(prng, REPORTER_SHORT_MIN_S, REPORTER_SHORT_MAX_S);
    if (prng_chance(prng, 1, REPORTER_LADDER_ONE_IN)) {
        age_s = reporter_draw_age_s(prng, ban.for_s);
        ban.for_s = 0;
    } else if (prng_chance(prng, 1, REPORTER_LONG_ONE_IN)) {
        ban.for_s = prng_chance(prng, 1, 2) ? REPORTER_MIDDLING_S : SIGHTING_FOR_DEFAULT_S;
    }
    for (uint32_t i = 0; i < ban.count; i++) ban.lines[i] = (uint32_t)prng_below(prng, MODEL_ROWS);
    if (prng_chance(prng, 1, 3)) ban.lines[0] = sim->hosts->last_row;
    sim->hosts->last_row = ban.lines[0];
    uint64_t eighths = prng_chance(prng, 1, 2) ? 7 : 3;
    for (uint32_t i = 0; i < sim->config.hosts; i++)
        if (prng_chance(prng, eighths, 8)) reporter_spool_aged(&sim->hosts->hosts[i], ban, age_s);
}

/* Most unbans are of the last attacker, whose bans may still be in spools. Some are late, and some are repeated by other hosts. */
void sim_reporter_unban(struct sim_host *first) {
    struct sim *sim = first->sim;
    struct prng *prng = &sim->hosts->prng;
    struct sim_ban unban = {.lines = {sim->hosts->last_row}, .count = 1, .is_unban = true};
    if (prng_chance(prng, 1, 3)) unban.lines[0] = (uint32_t)prng_below(prng, MODEL_ROWS);
    uint64_t age_s = prng_chance(prng, 1, 2) ? prng_below(prng, REPORTER_LATE_MAX_S) : 0;
    for (struct sim_host *host = sim->hosts->hosts; host < sim->hosts->hosts + sim->config.hosts; host++)
        if (host == first || (host->member == first->member && prng_chance(prng, 1, 3)))
            reporter_spool_aged(host, unban, age_s);
}

bool sim_reporter_ask(struct sim_call *call) { return call->host->spooled > 0; }

void sim_reporter_put_lines(const struct sim_host *host, struct text *text) {
    const struct sim_ban *ban = &host->spool[0];
    struct text spool = {0};
    sim_intruder_put_lines(ban, text);
    for (uint32_t i = 0; i < ban->count; i++) {
        text_put_text(&spool, model_rows[ban->lines[i]].line);
        if (ban->seen_s > 0) text_format(&spool, "\t%" PRId64, (int64_t)ban->seen_s + ban->off_s);
        sighting_put_stamp(ban->spooled, &spool);
    }
    sighting_restate(slice_of(spool.data, spool.bytes), sim_clock_of_host(host), text);
    text_free(&spool);
}

void sim_reporter_hear(struct sim_call *call) {
    struct sim_host *host = call->host;
    if (call->status == SIM_HTTP_OK) {
        if (!host->spool[0].is_unban) host->sim->report.bans += host->spool[0].count;
        if (host->spool[0].is_return) sim_keeper_on_returned(host, host->spool[0].lines[0]);
        memmove(host->spool, host->spool + 1, --host->spooled * sizeof *host->spool);
    }
    sim_call_begin(call, call->status == SIM_HTTP_OK ? 1 : REPORTER_RETRY_US);
}

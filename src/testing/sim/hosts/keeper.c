/* A host keeps what its member has forgotten (follow/kept.h). This file stands in for what follow/own_feed.c does around that: it
 * sets the clock, lets things run out, and returns the lifts to the member. They travel in the spool, so that the model hears them
 * as it does any unban. */
#include <stdlib.h>

#include "base/check.h"
#include "sim/hosts/state.h"

static uint64_t keeper_now_s(const struct sim_host *host) {
    return sim_true_us(&host->sim->members[host->member]) / SIM_SECOND_US;
}

void sim_keeper_set_clock(struct sim_host *host) {
    host->own.overrides.kept.now_s = keeper_now_s(host);
    host->own.overrides.kept.heard_s = host->heard_s;
    if (keeper_now_s(host) >= host->kept.until_s)
        host->kept.allowed.must = host->kept.objected.must = host->kept.lifted.must = 0;
}

void sim_keeper_tend(struct sim_host *host) {
    sim_keeper_set_clock(host);
    if (own_copy_release(&host->own, false)) outlets_show_own(&host->outlets);
}

static void keeper_note_returned(struct sim_host *host, const char *subject) {
    struct override_set returned = {0};
    override_set_add_network(&returned, prefix_of(subject));
    kept_note_returned(&host->own.overrides.kept, &returned);
    override_set_free(&returned);
}

/* An intruder's bans have no row, and no probe would show them. They count as returned at once, and the result is false. */
static bool keeper_return(struct sim_host *host, const char *subject, uint64_t seen_s) {
    uint32_t row = 0;
    while (row < MODEL_ROWS_ALL && strcmp(model_rows[row].line, subject) != 0) row++;
    if (row == MODEL_ROWS_ALL) {
        keeper_note_returned(host, subject);
        return false;
    }
    for (uint32_t i = 0; i < host->spooled; i++)
        if (host->spool[i].is_return && host->spool[i].lines[0] == row) return true;
    sim_trace(host->sim, "%s returns the lift of %s", host->name, subject);
    sim_reporter_spool(
        host, (struct sim_ban){.lines = {row}, .count = 1, .seen_s = seen_s, .is_unban = true, .is_return = true});
    return true;
}

/* False if some were an intruder's, behind which there may be more. */
static bool keeper_return_next(struct sim_host *host) {
    struct text lines = {0};
    struct override_set lifts = kept_put_lifts(&host->own.overrides.kept, &lines);
    bool are_spooled = true;
    text_put(&lines, "", 1);
    for (char *line = lines.data, *tab; (tab = strchr(line, '\t')) != NULL; line++) {
        const char *subject = line;
        *tab = '\0';
        are_spooled &= keeper_return(host, subject, strtoull(tab + 1, &line, 10));
    }
    override_set_free(&lifts);
    text_free(&lines);
    return are_spooled;
}

void sim_keeper_hear(struct sim_host *host, const struct model_terms *terms) {
    model_keep(host->sim->hosts->model, host->member, &host->kept, &host->terms, terms);
    host->heard_s = keeper_now_s(host);
    sim_keeper_set_clock(host);
    while (!keeper_return_next(host)) sim_keeper_tend(host);
}

void sim_keeper_on_returned(struct sim_host *host, uint32_t row) {
    host->kept.lifted.must &= ~(1U << model_rows[row].subject);
    sim_keeper_set_clock(host);
    keeper_note_returned(host, model_rows[row].line);
    sim_keeper_tend(host);
}

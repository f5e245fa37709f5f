/* A host's follower, from the answers that it gets to the set in its firewall. The copies, the overlay and the pieces are the real
 * ones. This file stands in for the timers, the state directory and the kernel. */
#include <stdlib.h>

#include "base/check.h"
#include "sim/hosts/state.h"
#include "wire/lists/delta.h"

#define FOLLOWER_PAUSE_US (SIM_SECOND_US / 50)
#define FOLLOWER_RETRY_US (SIM_SECOND_US / 2)

/* The firewall. */

static void follower_change_set(struct sim_host *host, const struct blocked_change *change) {
    struct prefixes *set = &host->firewall;
    char text[PREFIX_TEXT_BYTES];
    size_t at = 0;
    while (at < set->count && prefix_compare(&set->at[at], &change->piece) != 0) at++;
    prefix_text(&change->piece, text);
    sim_trace(host->sim, "%s %s %s", host->name, change->step > 0 ? "blocks" : "frees", text);
    if ((at < set->count) == (change->step > 0)) {
        sim_violation(host->sim, "a change does not fit a firewall's set", "%s %s %s", host->name,
                      change->step > 0 ? "already has" : "does not have", text);
    } else if (change->step > 0) {
        sim_check_piece(host, &change->piece);
        prefixes_add(set, change->piece);
        host->sim->report.blocks++;
    } else {
        set->at[at] = set->at[--set->count];
    }
}

/* The first commit after a start meets what the kernel has kept. */
static void follower_on_commit(struct list_outlet *outlet) {
    struct sim_host *host = (struct sim_host *)outlet;
    blocked_commit(&host->blocked);
    if (!host->knows_firewall) blocked_restate(&host->blocked);
    for (size_t i = 0; !host->knows_firewall && i < host->firewall.count; i++)
        blocked_assume(&host->blocked, host->firewall.at[i]);
    host->knows_firewall = true;
    struct blocked_changes changes = blocked_take(&host->blocked);
    for (size_t i = 0; i < changes.count; i++) follower_change_set(host, &changes.at[i]);
    free(changes.at);
}

/* Its life. */

void sim_follower_start(struct sim_host *host, struct slice stored_list, struct kept_overrides stored_kept) {
    struct sim *sim = host->sim;
    host->copy = copy_new(
        &(struct copy_trust){.genesis = &sim->hosts->first_chain->genesis, .topic = slice_of_text(TOPIC_THREATS)});
    lineage_init(&host->lineage, host->copy);
    if (host->lineage_file.bytes > 0)
        MUST(lineage_read(&host->lineage, slice_of(host->lineage_file.data, host->lineage_file.bytes)));
    own_copy_init(&host->own, &sim->chain, slice_of_text(TOPIC_THREATS));
    blocked_init(&host->blocked);
    host->blocked.outlet.commit = follower_on_commit;
    host->knows_firewall = false;
    host->outlets = (struct outlets){.copy = host->copy, .own = &host->own, .host = &host->allowed};
    if (host->allowed_file.bytes > 0)
        MUST(host_allowed_read(&host->allowed, slice_of(host->allowed_file.data, host->allowed_file.bytes)));
    outlets_show_allowed(&host->outlets);
    outlets_add(&host->outlets, "firewall", &host->blocked.outlet);
    if (stored_list.bytes > 0) (void)copy_take(host->copy, stored_list, 0);
    host->wants_whole = !own_copy_replay(&host->own, slice_of(host->own_file.data, host->own_file.bytes));
    host->wants_whole |= !override_copy_replay(&host->own.overrides, host->own.topic,
                                               slice_of(host->overrides_file.data, host->overrides_file.bytes));
    kept_free(&host->own.overrides.kept);
    host->own.overrides.kept = stored_kept;
    host->own.overrides.frees_anew = true;
    sim_keeper_set_clock(host);
    (void)own_copy_release(&host->own, true);
    sim_check_copy(host);
    outlets_show_all(&host->outlets, false);
    sim_check_firewall(host);
    for (enum sim_channel channel = 0; channel < SIM_CHANNELS; channel++) {
        host->calls[channel].source =
            source_new(channel == CHANNEL_MEMBER && sim->config.successors > 0 ? &host->lineage : NULL);
        sim_call_begin(&host->calls[channel], 1 + prng_below(&sim->hosts->prng, 2 * SIM_SECOND_US));
    }
}

void sim_follower_stop(struct sim_host *host) {
    copy_free(host->copy);
    outlets_close(&host->outlets);
    host_allowed_free(&host->allowed);
    own_copy_free(&host->own);
    blocked_free(&host->blocked);
}

/* A loss of power also empties the firewall, and may tear the own list's file. */
void sim_follower_crash(struct sim_host *host) {
    struct prng *prng = &host->sim->hosts->prng;
    size_t bytes = 0;
    char *list = copy_facts(host->copy)->height > 0 ? copy_certificate(host->copy, &bytes) : NULL;
    bool loses_power = prng_chance(prng, 1, 2);
    sim_trace(host->sim, "%s %s", host->name, loses_power ? "loses power" : "crashes");
    if (loses_power) {
        host->firewall.count = 0;
        host->own_file.bytes = prng_below(prng, host->own_file.bytes + 1);
        host->terms.banned = (struct model_range){0, UINT32_MAX};
        host->kept.lifted.must = 0;
    }
    const struct kept_overrides kept = host->own.overrides.kept;
    host->own.overrides.kept = (struct kept_overrides){0};
    sim_follower_stop(host);
    sim_follower_start(host, slice_of(list, bytes), kept);
    free(list);
}

void sim_follower_allow(struct sim_host *host) {
    uint32_t drawn = (uint32_t)prng_below(&host->sim->hosts->prng, MODEL_ALLOWABLE);
    struct override_set next = {0};
    if (host->allowed_entries != 0 && prng_chance(&host->sim->hosts->prng, 1, 2))
        drawn = (uint32_t)__builtin_ctz(host->allowed_entries);
    host->allowed_entries ^= 1U << drawn;
    sim_trace(host->sim, "%s %s %s", host->name,
              (host->allowed_entries >> drawn & 1) != 0 ? "allows" : "no longer allows", model_allowable[drawn]);
    for (uint32_t i = 0; i < MODEL_ALLOWABLE; i++)
        if ((host->allowed_entries >> i & 1) != 0) override_set_add_network(&next, prefix_of(model_allowable[i]));
    override_set_settle(&next);
    (void)override_set_replace(&host_allowed_part(&host->allowed, "allow.txt", false)->set, next, NULL, NULL);
    host->allowed_file.bytes = 0;
    host_allowed_put(&host->allowed, &host->allowed_file);
    outlets_show_allowed(&host->outlets);
    sim_check_firewall(host);
}

/* The own list. */

bool sim_follower_ask_own(struct sim_call *call) {
    call->since = call->host->wants_whole ? (struct own_asked){0} : own_copy_since(&call->host->own);
    return true;
}

static void follower_store(struct text *file, const struct own_piece *piece) {
    if (piece->is_whole) file->bytes = 0;
    if (piece->is_whole || piece->is_news) text_put(file, piece->update.data, piece->update.bytes);
}

void sim_follower_hear_own(struct sim_call *call) {
    struct sim_host *host = call->host;
    const struct slice answer = slice_of(call->answer.data, call->answer.bytes);
    struct own_taken taken;
    sim_call_begin(call, call->status == SIM_HTTP_OK ? FOLLOWER_PAUSE_US : FOLLOWER_RETRY_US);
    if (call->status != SIM_HTTP_OK) return;
    sim_keeper_set_clock(host);
    const char *why = own_copy_take(&host->own, answer, call->since, &taken);
    host->wants_whole = why != NULL;
    if (why != NULL) {
        sim_trace(host->sim, "%s refuses its member's own list: %s", host->name, why);
        return;
    }
    follower_store(&host->own_file, &taken.list);
    follower_store(&host->overrides_file, &taken.overrides);
    outlets_show_own(&host->outlets);
    host->own.overrides.kept.has_changed = false;
    sim_keeper_hear(host, &call->terms);
    host->terms = call->terms;
    sim_check_firewall(host);
}

/* The group's list. */

bool sim_follower_ask_list(struct sim_call *call) {
    call->request = source_ask(&call->source, call->host->copy, slice_of_text(TOPIC_THREATS), true);
    return true;
}

/* Its sources other than its own member move on to the next place whenever they have brought nothing. */
void sim_follower_hear_list(struct sim_call *call) {
    struct sim_host *host = call->host;
    struct sim *sim = host->sim;
    const struct source_answer answer = {call->status, "", slice_of(call->answer.data, call->answer.bytes),
                                         SIM_EPOCH_US + sim->now_us};
    struct source_result result = {.verdict = SOURCE_FAILED, .outcome.verdict = COPY_NO_NEWER};
    sim_keeper_tend(host);
    if (call->status != 0) result = source_hear(&call->source, host->copy, &answer, 0);
    sim_check_lineage(host);
    if (host->lineage.is_unsaved) {
        host->lineage_file.bytes = 0;
        lineage_put(&host->lineage, &host->lineage_file);
        host->lineage.is_unsaved = false;
    }
    sim->report.refused += result.outcome.verdict == COPY_REFUSED || result.outcome.verdict == COPY_MISFIT;
    sim->report.deltas += result.outcome.verdict == COPY_NEWER && delta_is_named(answer.body);
    if (result.verdict == SOURCE_REFUSED)
        sim_trace(sim, "%s asked for m%u's list: %s", host->name, call->member, result.why);
    sim_check_copy(host);
    if (result.outcome.verdict == COPY_NEWER) outlets_show_news(&host->outlets, &result.outcome, false);
    sim_check_firewall(host);
    if (result.verdict == SOURCE_GO_ON || result.verdict == SOURCE_CURRENT) {
        sim_call_begin(call, FOLLOWER_PAUSE_US);
        return;
    }
    if (result.verdict != SOURCE_IDLE || call->channel != CHANNEL_MEMBER)
        call->source = source_new(call->source.lineage);
    if (call->channel != CHANNEL_MEMBER) call->member = (call->member + 1) % sim->config.members;
    sim_call_begin(call, FOLLOWER_RETRY_US);
}

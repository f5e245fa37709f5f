/* With --successors, the owners take backups, restore them, some twice, and drop partners for good. Each member signs for its
 * successors as the daemon does, and its hosts are left alone. Now and then an old machine, or a stranger's key, answers for a member.
 *
 * A member's whole directory goes back, as with `setup restore`, or only its ledger, as with `group continue --from`. */
#include <stdlib.h>

#include "base/check.h"
#include "sim/hosts/state.h"

#define SUCCESSORS_DOWN_MAX_US (4 * SIM_SECOND_US)
enum { SUCCESSORS_FALSE_ONE_IN = 4, SUCCESSORS_STRANGER = 1000 };

/* Chains. */

static void successors_add_chain(struct sim *sim, const struct sim_chain *earlier) {
    struct sim_hosts *hosts = sim->hosts;
    struct sim_chain *chain = calloc(1, sizeof *chain);
    CHECK(chain != NULL);
    *chain = (struct sim_chain){.older = hosts->chain,
                                .earlier = earlier,
                                .genesis = sim->genesis,
                                .id = sim->chain,
                                .base = earlier != NULL ? model_begin_chain(hosts->model) : 0};
    chain->history = chain->base;
    hosts->chain = chain;
}

void sim_successors_open(struct sim *sim) {
    successors_add_chain(sim, NULL);
    sim->hosts->first_chain = sim->hosts->chain;
}

/* `backup` NULL: there is none any more. */
static void successors_keep_backup(struct sim *sim, struct sim_backup *backup) {
    sim_backup_free(sim, sim->hosts->backup);
    sim->hosts->backup = backup;
    sim->hosts->backup_chain = sim->hosts->chain;
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct sim_fleet *place = &sim->hosts->fleets[m];
        sim_directory_drop(&place->backup);
        if (backup != NULL && genesis_has(&backup->heir, m)) place->backup = sim_directory_save(&sim->members[m]);
    }
}

void sim_successors_close(struct sim *sim) {
    successors_keep_backup(sim, NULL);
    for (struct sim_chain *chain = sim->hosts->chain, *older; chain != NULL; chain = older) {
        older = chain->older;
        free(chain);
    }
}

uint64_t sim_model_height(const struct sim *sim, const struct hash *id, uint64_t height) {
    const struct sim_chain *chain = sim->hosts->chain;
    if (height == 0) return 0;
    while (!hash_equal(&chain->id, id)) chain = chain->older;
    return chain->base + height;
}

uint64_t sim_model_find_list(const struct sim *sim, const struct verified_copy *copy) {
    const struct copy_facts *facts = copy_facts(copy);
    const struct hash digest = model_digest_of(copy);
    for (const struct sim_chain *chain = sim->hosts->chain; chain != NULL; chain = chain->older) {
        uint64_t at = facts->height > 0 ? chain->history + facts->height : 0;
        const struct model_list list = model_list_at(sim->hosts->model, at);
        if ((at == 0 || hash_equal(&chain->id, &facts->chain)) && list.is_known && hash_equal(&digest, &list.digest))
            return at;
    }
    return UINT64_MAX;
}

/* What a member serves. */

/* `signer` is the member's place, or a stranger's for the newest statement. */
// NOLINTNEXTLINE(misc-no-recursion): once for each successor of the run
static void successors_spell(const struct sim_chain *chain, uint32_t place, uint32_t signer, struct text *text) {
    struct successors earlier = {.chain = chain->id, .place = place};
    struct successor *next = NULL;
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
    if (chain->earlier != NULL) {
        successors_spell(chain->earlier, place, place, text);
        MUST(successors_read(slice_of(text->data, text->bytes), &earlier));
        next = malloc(sizeof *next);
        CHECK(next != NULL);
        *next = (struct successor){
            .after = chain->earlier->id, .genesis = chain->genesis, .signed_us = chain->genesis.created_us};
        sim_key(signer, 0, secret, key);
        successor_sign(next, place, secret);
    }
    struct writer writer = writer_of(malloc(SUCCESSORS_BYTES_MAX), SUCCESSORS_BYTES_MAX);
    CHECK(writer.data != NULL);
    successors_put(&writer, &earlier, next);
    text->bytes = 0;
    text_put(text, writer.data, writer.bytes);
    free(writer.data);
    free(next);
}

/* A stranger offers a group of its own making, which no host may ever await. */
static void successors_answer_falsely(struct sim *sim, struct sim_call *call) {
    struct prng *prng = &sim->hosts->prng;
    const struct sim_chain *chain = sim->hosts->chain;
    if (prng_chance(prng, 1, 2)) {
        while (chain->older != NULL && prng_chance(prng, 2, 3)) chain = chain->older;
        successors_spell(chain, call->member, call->member, &call->answer);
        return;
    }
    struct sim_chain *forged = malloc(sizeof *forged);
    CHECK(forged != NULL);
    *forged = (struct sim_chain){.earlier = chain, .genesis = chain->genesis};
    forged->genesis.after.chain = chain->id;
    forged->genesis.created_us = SIM_EPOCH_US + sim->now_us;
    successors_spell(forged, call->member, prng_chance(prng, 1, 2) ? call->member ^ 1 : SUCCESSORS_STRANGER,
                     &call->answer);
    free(forged);
}

void sim_answer_successors(struct sim_call *call) {
    struct sim *sim = call->host->sim;
    if (sim_hosts_mishap(sim, SUCCESSORS_FALSE_ONE_IN))
        successors_answer_falsely(sim, call);
    else
        successors_spell(sim->hosts->chain, call->member, call->member, &call->answer);
    sim_call_answer(call, SIM_HTTP_OK);
}

void sim_check_lineage(struct sim_host *host) {
    const struct sim_chain *chain = host->sim->hosts->chain;
    while (chain != NULL && !hash_equal(&chain->id, &host->lineage.chain)) chain = chain->older;
    if (chain == NULL)
        sim_violation(host->sim, "a host takes a successor that its member has not signed", "%s", host->name);
    else if (chain->base < host->chain_base)
        sim_violation(host->sim, "a host goes back to an older successor", "%s", host->name);
    else
        host->chain_base = chain->base;
}

/* What owners do. */

struct sim_member *sim_successors_draw_source(struct sim *sim) {
    uint32_t member = (uint32_t)prng_below(&sim->hosts->prng, sim->config.members);
    while (!sim_counts(sim, member)) member = (member + 1) % sim->config.members;
    struct sim_member *body = &sim->members[member];
    return body->replica != NULL && body->remembers == MEMORY_WHOLE ? body : NULL;
}

static void successors_restart_all(struct sim *sim, bool is_successor) {
    for (uint32_t m = 0; m < sim->config.members; m++) {
        struct sim_fleet *place = &sim->hosts->fleets[m];
        place->highest_height = sim->finals_count;
        place->restored = is_successor ? RESTORED_UNSEEN : RESTORED_BEHIND;
        model_doubt_memory(sim->hosts->model, m, true);
        sim_schedule(
            sim, (struct sim_event){.at_us = sim->now_us + 1 + prng_below(&sim->hosts->prng, SUCCESSORS_DOWN_MAX_US),
                                    .kind = ON_RESTART,
                                    .body = m,
                                    .life = sim->members[m].life});
    }
}

void sim_successors_begin_history(struct sim *sim) {
    struct sim_chain *chain = malloc(sizeof *chain);
    CHECK(chain != NULL);
    *chain = *sim->hosts->chain;
    chain->older = sim->hosts->chain;
    chain->history = model_begin_chain(sim->hosts->model);
    sim->hosts->chain = chain;
    successors_restart_all(sim, false);
}

static void successors_restore(struct sim *sim) {
    struct sim_hosts *hosts = sim->hosts;
    sim_trace(sim, "%u members go on as a successor, from height %llu", genesis_count(&hosts->backup->heir),
              (unsigned long long)hosts->backup->heir.after.height);
    sim_succeed(sim, hosts->backup);
    sim_images_drop(sim);
    successors_add_chain(sim, hosts->backup_chain);
    sim->report.successors++;
    for (uint32_t m = 0; m < sim->config.members; m++) {
        if (hosts->fleets[m].backup == NULL || prng_chance(&hosts->prng, 1, 3)) continue;
        sim_trace(sim, "m%u's whole directory goes back", m);
        sim_directory_restore(&sim->members[m], hosts->fleets[m].backup);
    }
    successors_restart_all(sim, true);
}

/* Only a group of two or three stops for one member. A backup with that member in it is of no use afterwards. */
static void successors_drop_partner(struct sim *sim, const struct sim_member *source) {
    uint32_t partner = source->number;
    do partner = (partner + 1) % sim->config.members;
    while (!sim_counts(sim, partner));
    struct sim_backup *last = sim_is_small(sim) && partner != source->number ? sim_back_up(source, partner) : NULL;
    if (last == NULL) return;
    successors_keep_backup(sim, last);
    successors_restore(sim);
}

void sim_successors_on_accident(struct sim *sim) {
    struct sim_hosts *hosts = sim->hosts;
    const struct sim_member *source = sim_successors_draw_source(sim);
    uint64_t dice = prng_below(&hosts->prng, 8);
    if (dice == 0 && source != NULL) {
        successors_drop_partner(sim, source);
    } else if (dice >= 3 && hosts->backup != NULL) {
        successors_restore(sim);
    } else if (source != NULL) {
        successors_keep_backup(sim, sim_back_up(source, MEMBERS_MAX));
    }
}

/* Objections are in the ledger, so they are as it has them, unless the owner's last word is still pending. */
static void successors_read_objections(struct sim_member *body) {
    for (uint32_t i = 0; i < MODEL_NARROW; i++) {
        const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text(model_subjects[i])};
        const struct own_objection *known =
            own_objections_find(own_objections_all(&sim_fleet_of(body)->fleet), &name);
        if (known == NULL || !known->is_pending)
            model_object(body->sim->hosts->model, body->number, i, known != NULL && known->stated.until_s > 0);
    }
}

void sim_successors_follow(struct sim_member *body) {
    struct sim_fleet *place = sim_fleet_of(body);
    if (place->restored != RESTORED_NOT) model_note_list(body->sim->hosts->model, body->machine);
    if (place->restored == RESTORED_UNSEEN) {
        successors_read_objections(body);
        place->restored = RESTORED_BEHIND;
    } else if (place->restored == RESTORED_AMONG_PARTNERS) {
        successors_read_objections(body);
        if (body->sim->has_settled) place->restored = RESTORED_BEHIND;
    } else if (place->restored == RESTORED_BEHIND && sim_has_reported(body)) {
        place->restored = RESTORED_NOT;
    }
}

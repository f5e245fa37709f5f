/* A plain model of the count of dissent (docs/trust/belief.md, "Dissent"). The model of trimmed questions feeds it, and weighs by it.
 *
 * It never restarts and takes no snapshot, so counts that those lose show. If that model loses sight of a question, this one is blind
 * from then on, and takes the machine's counts. */
#include "sim/dissent_model.h"

#include <stdlib.h>

#include "base/check.h"
#include "machine/questions/opposition.h"

enum { MODEL_WINDOW = 64, MODEL_RUN = 16, MODEL_CALM = 6, MODEL_ALARM = 12 };
#define MODEL_DAY_US (UINT64_C(86400) * 1000000)

struct modelled_slot {
    struct question_id id;
    uint64_t asked_us;
    bool is_waiting;
    struct member_set opposers;
    bool may_reveal;
    struct hash commitment;
    uint64_t ended_us;
    struct dissent_ending ending;
};

/* The newest slot comes first. */
struct modelled_window {
    uint64_t taken; /* ever */
    struct modelled_slot slots[MODEL_WINDOW];
    uint8_t counts[MEMBERS_MAX]; /* after the last block */
};

struct dissent_model {
    bool is_blind;
    bool has_members;
    struct member_set members;
    struct modelled_window windows[MEMBERS_MAX];
};

static struct dissent_model *dissent_model_of(struct sim *sim) {
    if (sim->dissent == NULL) sim->dissent = calloc(1, sizeof *sim->dissent);
    CHECK(sim->dissent != NULL);
    return sim->dissent;
}

void dissent_model_blind(struct sim *sim) { dissent_model_of(sim)->is_blind = true; }

void dissent_model_free(struct sim *sim) {
    free(sim->dissent);
    sim->dissent = NULL;
}

void dissent_model_follow(struct sim *sim, const struct machine *machine) {
    struct dissent_model *model = dissent_model_of(sim);
    struct member_set members = {{0}};
    for (uint32_t m = 0; m < machine_members(machine); m++)
        if (roster_has(machine_roster(machine), m)) member_set_add(&members, m);
    if (model->has_members && memcmp(&members, &model->members, sizeof members) != 0)
        memset(model->windows, 0, machine_members(machine) * sizeof *model->windows);
    model->members = members;
    model->has_members = true;
    for (uint32_t asker = 0; asker < machine_members(machine); asker++) {
        struct modelled_window *window = &model->windows[asker];
        if (window->taken == 0 || machine_time_us(machine) - window->slots[0].asked_us < 30 * MODEL_DAY_US) continue;
        window->taken = 0;
        memset(window->slots, 0, sizeof window->slots);
    }
}

void dissent_model_ask(struct sim *sim, uint32_t asker, const struct question_id *id, const struct hash *commitment,
                       uint64_t now_us) {
    struct modelled_window *window = &dissent_model_of(sim)->windows[asker];
    uint32_t young = 0;
    for (uint32_t i = 0; i < MODEL_WINDOW; i++) {
        const struct modelled_slot *slot = &window->slots[i];
        if (slot->is_waiting && question_id_equal(&slot->id, id)) return;
        young += slot->is_waiting && now_us - slot->asked_us < MODEL_DAY_US;
    }
    if (young >= MODEL_RUN && window->taken % MODEL_RUN == 0) return;
    memmove(window->slots + 1, window->slots, sizeof window->slots - sizeof *window->slots);
    window->slots[0] =
        (struct modelled_slot){.id = *id, .asked_us = now_us, .is_waiting = true, .may_reveal = commitment != NULL};
    if (commitment != NULL) window->slots[0].commitment = *commitment;
    window->taken++;
}

void dissent_model_end(struct sim *sim, const struct question_id *id, const struct dissent_ending *ending,
                       uint64_t now_us) {
    struct dissent_model *model = dissent_model_of(sim);
    for (uint32_t asker = 0; asker < MEMBERS_MAX; asker++) {
        for (uint32_t i = 0; i < MODEL_WINDOW && member_set_has(&model->members, asker); i++) {
            struct modelled_slot *slot = &model->windows[asker].slots[i];
            if (!slot->is_waiting || !question_id_equal(&slot->id, id)) continue;
            slot->is_waiting = false;
            slot->opposers = ending->opposers;
            slot->ending = *ending;
            slot->ended_us = now_us;
        }
    }
}

/* An owner opens its commitment once, and that counts only within a week after the end. */
void dissent_model_reveal(struct sim *sim, uint32_t member, const struct item *item, uint64_t now_us) {
    const uint32_t answer = item->reveal.hypothesis;
    struct hash commitment;
    commitment_of(item->reveal.salt, answer, &commitment);
    for (uint32_t i = 0; i < MODEL_WINDOW; i++) {
        struct modelled_slot *slot = &dissent_model_of(sim)->windows[member].slots[i];
        if (!slot->may_reveal || !question_id_equal(&slot->id, &item->reveal.question)) continue;
        if (!hash_equal(&commitment, &slot->commitment)) return;
        slot->may_reveal = false;
        bool is_in_time = !slot->is_waiting && now_us - slot->ended_us < 7 * MODEL_DAY_US;
        if (!is_in_time || answer >= slot->ending.hypotheses_count) return;
        slot->opposers = (struct member_set){{0}};
        if (answer == slot->ending.rival) slot->opposers = slot->ending.if_rival;
        if (answer == slot->ending.top) slot->opposers = slot->ending.if_top;
    }
}

void dissent_model_forget(struct sim *sim, const struct question_id *id) {
    struct dissent_model *model = dissent_model_of(sim);
    for (uint32_t asker = 0; asker < MEMBERS_MAX; asker++)
        for (uint32_t i = 0; i < MODEL_WINDOW && member_set_has(&model->members, asker); i++)
            if (question_id_equal(&model->windows[asker].slots[i].id, id))
                model->windows[asker].slots[i].may_reveal = false;
}

static uint32_t dissent_model_count(const struct dissent_model *model, const struct machine *machine, uint32_t asker,
                                    uint32_t member) {
    return model->is_blind ? dissent_count(machine_dissent(machine), asker, member)
                           : model->windows[asker].counts[member];
}

/* The highest count that a third of the members reach as askers. */
static uint32_t dissent_model_strikes(const struct dissent_model *model, const struct machine *machine,
                                      uint32_t member) {
    for (uint32_t strikes = 0;; strikes++) {
        uint32_t askers = 0;
        for (uint32_t asker = 0; asker < machine_members(machine); asker++)
            askers += dissent_model_count(model, machine, asker, member) > strikes;
        if (3 * askers < machine_heads(machine)) return strikes;
    }
}

void dissent_model_weigh(struct sim *sim, const struct machine *machine, uint32_t owner, uint32_t heads,
                         const bool *is_asked, uint32_t ret_weights[MEMBERS_MAX]) {
    const struct dissent_model *model = dissent_model_of(sim);
    const uint32_t places = machine_members(machine),
                   fewer = heads < machine_heads(machine) ? heads : machine_heads(machine);
    uint32_t strikes[MEMBERS_MAX];
    for (uint32_t m = 0; m < places; m++) {
        const uint32_t owners = owner < MEMBERS_MAX ? dissent_model_count(model, machine, owner, m) : 0;
        ret_weights[m] = machine_base_weight(machine, m);
        strikes[m] = dissent_model_strikes(model, machine, m);
        if (owners > strikes[m]) strikes[m] = owners;
        if (ret_weights[m] == 0 || !is_asked[m]) strikes[m] = 0;
    }
    for (uint32_t m = 0; m < places; m++) {
        uint32_t before = 0;
        for (uint32_t other = 0; other < places; other++)
            before += strikes[other] > strikes[m] || (strikes[other] == strikes[m] && other < m);
        if (strikes[m] <= MODEL_CALM || before >= (fewer - 1) / 3) continue;
        const uint64_t suspicion =
            strikes[m] >= MODEL_ALARM ? 65536 : (strikes[m] - MODEL_CALM) * 65536 / (MODEL_ALARM - MODEL_CALM);
        ret_weights[m] = (uint32_t)(ret_weights[m] * (65536 - suspicion) / 65536);
    }
}

void dissent_model_check(struct sim *sim, const struct machine *machine) {
    struct dissent_model *model = dissent_model_of(sim);
    const struct dissent *dissent = machine_dissent(machine);
    for (uint32_t m = 0; m < machine_members(machine) && !model->is_blind; m++) {
        bool is_same = true, is_suspected = false;
        for (uint32_t asker = 0; asker < machine_members(machine); asker++) {
            struct modelled_window *window = &model->windows[asker];
            window->counts[m] = 0;
            for (uint32_t i = 0; i < MODEL_WINDOW && i < window->taken; i++)
                window->counts[m] += member_set_has(&window->slots[i].opposers, m);
            is_same &= window->counts[m] == dissent_count(dissent, asker, m);
            is_suspected |= window->counts[m] > MODEL_CALM;
        }
        sim->report.suspected += is_suspected;
        if (!is_same || dissent_model_strikes(model, machine, m) != dissent_strikes(dissent, m))
            sim_violation(sim, "dissent is not what the model gives", "the %s of member %u at height %llu",
                          is_same ? "strikes" : "counts", m, (unsigned long long)machine_height(machine));
    }
}

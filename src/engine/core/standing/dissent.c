#include "standing/dissent.h"

#include "base/check.h"
#include "base/heap.h"
#include "base/num.h"
#include "base/planted_bug.h"

_Static_assert(DISSENT_SLOTS % DISSENT_RUN == 0 && 2 * DISSENT_RUN <= DISSENT_SLOTS, "two runs can wait in a window");

struct dissent_slot {
    struct question_id id;
    uint64_t asked_us;
};

/* Bit i of each word belongs to slot i. */
struct dissent_window {
    uint32_t used;    /* slots */
    uint32_t next;    /* the slot to take; equal to `used` until all are */
    bool is_costly;   /* some count is above DISSENT_CALM */
    uint64_t waiting; /* slots whose questions have not ended */
    struct member_set alarms;
    struct dissent_slot slots[DISSENT_SLOTS];
    uint8_t counts[MEMBERS_MAX];
    uint64_t opposed[MEMBERS_MAX];
};

struct dissent {
    struct member_set members;
    uint32_t places;           /* up to the last that has a member */
    struct member_set askers;  /* whose windows are in use; the others are never read, and so take no memory */
    struct member_set changed; /* askers whose counts are out of date */
    struct member_set alarms;
    uint8_t strikes[MEMBERS_MAX];
    struct dissent_window windows[MEMBERS_MAX];
};

#define DISSENT_EACH(m, set)                                                                                         \
    for (uint32_t m = member_set_next(set, 0); (m) < MEMBERS_MAX; (m) = member_set_next(set, (m) + 1))

size_t dissent_bytes(void) { return sizeof(struct dissent); }

static const struct dissent_window *dissent_window_of(const struct dissent *dissent, uint32_t asker) {
    static const struct dissent_window empty;
    CHECK(asker < MEMBERS_MAX);
    return member_set_has(&dissent->askers, asker) ? &dissent->windows[asker] : &empty;
}

static uint64_t dissent_bit(uint32_t slot) { return UINT64_C(1) << slot; }

/* Forgetting. */

void dissent_begin_epoch(struct dissent *dissent, const struct member_set *members) {
    if (memcmp(members, &dissent->members, sizeof *members) == 0) return;
    DISSENT_EACH(asker, &dissent->askers) memset(&dissent->windows[asker], 0, sizeof *dissent->windows);
    memset(dissent, 0, offsetof(struct dissent, windows));
    dissent->members = *members;
    DISSENT_EACH(m, members) dissent->places = m + 1;
}

uint64_t dissent_lapses_us(const struct dissent *dissent, uint32_t asker) {
    const struct dissent_window *window = dissent_window_of(dissent, asker);
    uint64_t lapses_us;
    if (window->used == 0) return UINT64_MAX;
    const uint64_t newest_us = window->slots[(window->next + DISSENT_SLOTS - 1) % DISSENT_SLOTS].asked_us;
    return num_add_u64(newest_us, DISSENT_LIFETIME_US, &lapses_us) ? lapses_us : UINT64_MAX;
}

/* The counts stay until the block ends. */
void dissent_expire(struct dissent *dissent, uint64_t now_us) {
    DISSENT_EACH(asker, &dissent->askers) {
        struct dissent_window *window = &dissent->windows[asker];
        if (now_us < dissent_lapses_us(dissent, asker)) continue;
        window->waiting = window->used = window->next = 0;
        memset(window->opposed, 0, sizeof window->opposed);
        member_set_add(&dissent->changed, asker);
    }
}

uint64_t dissent_next_due_us(const struct dissent *dissent) {
    uint64_t due_us = UINT64_MAX;
    DISSENT_EACH(asker, &dissent->askers)
    if (dissent->windows[asker].is_costly) due_us = num_min_u64(due_us, dissent_lapses_us(dissent, asker));
    return due_us;
}

/* Slots. */

/* DISSENT_SLOTS if the question does not wait in this window. */
static uint32_t dissent_find_waiting(const struct dissent_window *window, const struct question_id *id) {
    for (uint64_t rest = window->waiting; rest != 0; rest &= rest - 1) {
        const uint32_t slot = (uint32_t)__builtin_ctzll(rest);
        if (question_id_equal(&window->slots[slot].id, id)) return slot;
    }
    return DISSENT_SLOTS;
}

static bool dissent_is_held_up(const struct dissent_window *window, uint64_t now_us) {
    uint32_t young = 0;
    if (window->next % DISSENT_RUN != 0) return false;
    for (uint64_t rest = window->waiting; rest != 0; rest &= rest - 1)
        young += now_us - window->slots[__builtin_ctzll(rest)].asked_us < DISSENT_PATIENCE_US;
    return young >= DISSENT_RUN;
}

bool dissent_has_room(const struct dissent *dissent, uint32_t asker, const struct question_id *id, uint64_t now_us) {
    const struct dissent_window *window = dissent_window_of(dissent, asker);
    return member_set_has(&dissent->members, asker) && !dissent_is_held_up(window, now_us) &&
           dissent_find_waiting(window, id) == DISSENT_SLOTS;
}

static void dissent_fill_slot(struct dissent *dissent, uint32_t asker, uint32_t slot,
                              const struct member_set *opposers) {
    uint64_t *opposed = dissent->windows[asker].opposed, moved = 0;
    for (uint32_t m = 0; m < dissent->places; m++) {
        moved |= opposed[m] & dissent_bit(slot);
        opposed[m] &= ~dissent_bit(slot);
    }
    DISSENT_EACH(m, opposers) {
        if (!member_set_has(&dissent->members, m)) continue;
        opposed[m] |= dissent_bit(slot);
        moved |= dissent_bit(slot);
    }
    if (moved != 0) member_set_add(&dissent->changed, asker);
}

void dissent_on_ask(struct dissent *dissent, uint32_t asker, const struct question_id *id, uint64_t now_us) {
    if (!dissent_has_room(dissent, asker, id, now_us)) return;
    struct dissent_window *window = &dissent->windows[asker];
    member_set_add(&dissent->askers, asker);
    dissent_fill_slot(dissent, asker, window->next, &(struct member_set){{0}});
    window->slots[window->next] = (struct dissent_slot){*id, now_us};
    window->waiting |= dissent_bit(window->next);
    window->next = (window->next + 1) % DISSENT_SLOTS;
    window->used += window->used < DISSENT_SLOTS;
}

void dissent_on_end(struct dissent *dissent, uint32_t asker, const struct question_id *id,
                    const struct member_set *opposers) {
    const uint32_t slot = dissent_find_waiting(dissent_window_of(dissent, asker), id);
    if (slot == DISSENT_SLOTS) return;
    dissent->windows[asker].waiting &= ~dissent_bit(slot);
    dissent_fill_slot(dissent, asker, slot, opposers);
}

/* A question that was forgotten can be asked again under its id, so the newest slot is the one. */
void dissent_amend(struct dissent *dissent, uint32_t asker, const struct question_id *id,
                   const struct member_set *opposers) {
    const struct dissent_window *window = dissent_window_of(dissent, asker);
    for (uint32_t age = 1; age <= window->used; age++) {
        const uint32_t slot = (window->next + DISSENT_SLOTS - age) % DISSENT_SLOTS;
        if (!question_id_equal(&window->slots[slot].id, id)) continue;
        if ((window->waiting & dissent_bit(slot)) == 0) dissent_fill_slot(dissent, asker, slot, opposers);
        return;
    }
}

/* Counts and strikes. */

/* Returns whether the alarm is new. */
static bool dissent_update_alarm(struct member_set *alarms, uint32_t member, uint32_t strikes) {
    if (strikes <= DISSENT_CALM) member_set_remove(alarms, member);
    return strikes >= DISSENT_ALARM && member_set_add(alarms, member);
}

/* Adds the members whose count has changed to `moved`. */
static void dissent_recount(struct dissent *dissent, uint32_t asker, struct member_set *moved) {
    struct dissent_window *window = &dissent->windows[asker];
    window->is_costly = false;
    for (uint32_t m = 0; m < dissent->places; m++) {
        const uint8_t count = (uint8_t)__builtin_popcountll(window->opposed[m]);
        if (count != window->counts[m]) member_set_add(moved, m);
        window->counts[m] = count;
        window->is_costly |= count > DISSENT_CALM;
        (void)dissent_update_alarm(&window->alarms, m, count);
    }
    if (window->used == 0) member_set_remove(&dissent->askers, asker);
}

static uint32_t dissent_liars(const struct dissent *dissent) {
    return quorum_minority(member_set_count(&dissent->members));
}

/* The highest count that more than f askers reach. */
static uint8_t dissent_strikes_of(const struct dissent *dissent, uint32_t member) {
    const uint32_t liars = PLANTED_BUG(STRIKES_BY_ONE_ASKER) ? 0 : dissent_liars(dissent);
    uint16_t askers_with[DISSENT_SLOTS + 1] = {0};
    uint32_t reached = 0;
    DISSENT_EACH(asker, &dissent->askers) askers_with[dissent->windows[asker].counts[member]]++;
    for (uint8_t count = DISSENT_SLOTS; count > 0; count--) {
        reached += askers_with[count];
        if (reached > liars) return count;
    }
    return 0;
}

struct member_set dissent_end_block(struct dissent *dissent) {
    struct member_set moved = {{0}}, raised = {{0}};
    DISSENT_EACH(asker, &dissent->changed) dissent_recount(dissent, asker, &moved);
    member_set_clear(&dissent->changed);
    DISSENT_EACH(m, &moved) {
        dissent->strikes[m] = dissent_strikes_of(dissent, m);
        if (dissent_update_alarm(&dissent->alarms, m, dissent->strikes[m])) member_set_add(&raised, m);
    }
    return raised;
}

uint32_t dissent_count(const struct dissent *dissent, uint32_t asker, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return dissent_window_of(dissent, asker)->counts[member];
}

uint32_t dissent_strikes(const struct dissent *dissent, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return dissent->strikes[member];
}

struct member_set dissent_alarms(const struct dissent *dissent) {
    return dissent->alarms;
}

struct member_set dissent_alarms_at(const struct dissent *dissent, uint32_t asker) {
    return dissent_window_of(dissent, asker)->alarms;
}

uint32_t dissent_questions(const struct dissent *dissent, uint32_t asker) {
    return dissent_window_of(dissent, asker)->used;
}

/* Weights. */

uint32_t dissent_suspicion(uint32_t strikes) {
    if (strikes <= DISSENT_CALM) return 0;
    if (strikes >= DISSENT_ALARM) return STANDING_ONE;
    return (strikes - DISSENT_CALM) * (uint32_t)STANDING_ONE / (DISSENT_ALARM - DISSENT_CALM);
}

struct dissent_suspect {
    uint16_t member;
    uint16_t strikes;
};

static bool dissent_comes_first(const void *left, const void *right) {
    const struct dissent_suspect *a = left, *b = right;
    return a->strikes != b->strikes ? a->strikes > b->strikes : a->member < b->member;
}

void dissent_weigh(const struct dissent *dissent, struct dissent_question question, const uint32_t *base,
                   uint32_t places, uint32_t *ret_weights) {
    const uint8_t *owners =
        question.owner != DISSENT_NO_OWNER ? dissent_window_of(dissent, question.owner)->counts : dissent->strikes;
    struct dissent_suspect suspects[MEMBERS_MAX];
    uint32_t count = 0;
    CHECK(places <= MEMBERS_MAX);
    for (uint32_t m = 0; m < places; m++) {
        const uint8_t strikes = owners[m] > dissent->strikes[m] ? owners[m] : dissent->strikes[m];
        ret_weights[m] = base[m];
        if (strikes > DISSENT_CALM && base[m] > 0 && member_set_has(question.asked, m))
            suspects[count++] = (struct dissent_suspect){(uint16_t)m, strikes};
    }
    if (count == 0) return;
    const uint32_t most = (uint32_t)num_min_u64(dissent_liars(dissent), quorum_minority(question.heads));
    if (count > most) heap_sort(suspects, count, sizeof *suspects, dissent_comes_first);
    for (uint32_t rank = 0; rank < count && rank < most; rank++) {
        const uint32_t m = suspects[rank].member;
        ret_weights[m] =
            (uint32_t)((uint64_t)base[m] * ((uint32_t)STANDING_ONE - dissent_suspicion(suspects[rank].strikes)) >>
                       16);
    }
}

/* Snapshots. */

OUTLET_COVERS(struct dissent_window,
              24 + sizeof(struct member_set) + DISSENT_SLOTS * (QUESTION_ID_BYTES + 8) + 9 * MEMBERS_MAX);
OUTLET_COVERS(struct dissent, 8 + 4 * sizeof(struct member_set) + MEMBERS_MAX * (1 + sizeof(struct dissent_window)));

static void dissent_save_window(const struct dissent *dissent, const struct dissent_window *window,
                                struct outlet *outlet) {
    outlet_put_u32(outlet, window->used);
    if (window->used == 0) return;
    outlet_put_u32(outlet, window->next);
    outlet_put_u64(outlet, window->waiting);
    for (uint32_t slot = 0; slot < window->used; slot++) {
        outlet_put(outlet, window->slots[slot].id.bytes, QUESTION_ID_BYTES);
        outlet_put_u64(outlet, window->slots[slot].asked_us);
    }
    DISSENT_EACH(m, &dissent->members) {
        outlet_put_u64(outlet, window->opposed[m]);
        outlet_put_flag(outlet, member_set_has(&window->alarms, m));
    }
}

void dissent_save(const struct dissent *dissent, struct outlet *outlet) {
    CHECK(member_set_count(&dissent->changed) == 0);
    DISSENT_EACH(m, &dissent->members) {
        outlet_put_flag(outlet, member_set_has(&dissent->alarms, m));
        dissent_save_window(dissent, dissent_window_of(dissent, m), outlet);
    }
}

static enum status dissent_load_alarm(struct reader *reader, uint32_t member, struct member_set *alarms) {
    bool is_raised;
    TRY(reader_flag(reader, &is_raised));
    if (is_raised) member_set_add(alarms, member);
    return STATUS_OK;
}

static bool dissent_alarm_fits(const struct member_set *alarms, uint32_t member, uint32_t strikes) {
    return member_set_has(alarms, member) ? strikes > DISSENT_CALM : strikes < DISSENT_ALARM;
}

static enum status dissent_load_slots(struct dissent_window *window, uint64_t now_us, struct reader *reader) {
    for (uint32_t slot = 0; slot < window->used; slot++) {
        struct slice id;
        TRY(reader_take(reader, QUESTION_ID_BYTES, &id));
        memcpy(window->slots[slot].id.bytes, id.data, QUESTION_ID_BYTES);
        TRY(reader_u64_to(reader, now_us, &window->slots[slot].asked_us));
    }
    return STATUS_OK;
}

static enum status dissent_load_window(struct dissent *dissent, uint32_t asker, uint64_t now_us,
                                       struct reader *reader) {
    struct dissent_window *window = &dissent->windows[asker];
    uint32_t used;
    TRY(reader_u32_to(reader, DISSENT_SLOTS, &used));
    if (used == 0) return STATUS_OK;
    const uint64_t taken = UINT64_MAX >> (DISSENT_SLOTS - used);
    window->used = used;
    member_set_add(&dissent->askers, asker);
    member_set_add(&dissent->changed, asker);
    TRY(reader_u32_to(reader, DISSENT_SLOTS - 1, &window->next));
    TRY(reader_u64_to(reader, taken, &window->waiting));
    if (used < DISSENT_SLOTS && window->next != used) return STATUS_BAD_VALUE;
    TRY(dissent_load_slots(window, now_us, reader));
    DISSENT_EACH(m, &dissent->members) {
        TRY(reader_u64_to(reader, taken, &window->opposed[m]));
        TRY(dissent_load_alarm(reader, m, &window->alarms));
        if ((window->opposed[m] & window->waiting) != 0) return STATUS_BAD_VALUE;
        if (!dissent_alarm_fits(&window->alarms, m, (uint32_t)__builtin_popcountll(window->opposed[m])))
            return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

enum status dissent_load(struct dissent *dissent, uint64_t now_us, struct reader *reader) {
    struct member_set alarms = {{0}};
    DISSENT_EACH(m, &dissent->members) {
        TRY(dissent_load_alarm(reader, m, &alarms));
        TRY(dissent_load_window(dissent, m, now_us, reader));
    }
    (void)dissent_end_block(dissent);
    DISSENT_EACH(m, &dissent->members)
    if (!dissent_alarm_fits(&alarms, m, dissent->strikes[m])) return STATUS_CONFLICT;
    dissent->alarms = alarms;
    return STATUS_OK;
}

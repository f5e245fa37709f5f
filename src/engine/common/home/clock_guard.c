#include "home/clock_guard.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/num.h"
#include "base/planted_bug.h"
#include "wire/line.h"

#define CLOCK_GUARD_FORMAT "credimus/clock"

uint64_t clock_guard_time_us(const struct clock_guard *guard) {
    int64_t time_us = guard->booted_us + (int64_t)guard->last.uptime_us;
    return time_us > 0 ? (uint64_t)time_us : 0;
}

static int64_t clock_guard_lead_us(const struct clock_guard *guard) {
    return machine_clock_booted_us(guard->last) - guard->booted_us;
}

static bool clock_guard_is_near(const struct clock_guard *guard) {
    int64_t lead_us = clock_guard_lead_us(guard);
    return lead_us >= -CLOCK_GUARD_STEP_US &&
           lead_us <= (guard->was_off ? CLOCK_GUARD_ABSENCE_US : CLOCK_GUARD_STEP_US);
}

static int64_t clock_guard_since_us(const struct clock_guard *guard, uint64_t uptime_us) {
    return (int64_t)guard->last.uptime_us - (int64_t)uptime_us;
}

static void clock_guard_follow(struct clock_guard *guard) {
    guard->booted_us = machine_clock_booted_us(guard->last);
    guard->is_in_doubt = guard->was_off = false;
}

uint64_t clock_guard_read(struct clock_guard *guard, struct clock_reading now) {
    if (llabs(machine_clock_booted_us(now) - machine_clock_booted_us(guard->last)) > CLOCK_GUARD_STEP_US)
        guard->last_jump_us = now.uptime_us;
    guard->last = now;
    if (guard->is_in_doubt) return clock_guard_time_us(guard);
    if (clock_guard_is_near(guard) || PLANTED_BUG(CLOCK_JUMP_BELIEVED)) {
        clock_guard_follow(guard);
    } else {
        guard->is_in_doubt = true;
        guard->doubted_us = clock_guard_time_us(guard);
    }
    return clock_guard_time_us(guard);
}

/* Between two runs. */

void clock_guard_put(const struct clock_guard *guard, struct writer *writer) {
    line_put_decimal(writer, CLOCK_GUARD_FORMAT, 1);
    line_put_decimal(writer, "time", clock_guard_time_us(guard));
    line_put_decimal(writer, "uptime", guard->last.uptime_us);
    line_put_decimal(writer, "boot", guard->last.boot);
    line_put_decimal(writer, "doubted", guard->is_in_doubt ? guard->doubted_us : 0);
    line_put_decimal(writer, "off", guard->was_off);
}

static enum status clock_guard_resume(struct clock_guard *guard, struct slice text) {
    const struct clock_reading now = guard->last;
    struct clock_reading then;
    uint64_t version, doubted_us, was_off;
    TRY(line_take_decimal(&text, CLOCK_GUARD_FORMAT, &version));
    TRY(line_take_decimal(&text, "time", &then.wall_us));
    TRY(line_take_decimal(&text, "uptime", &then.uptime_us));
    TRY(line_take_decimal(&text, "boot", &then.boot));
    TRY(line_take_decimal(&text, "doubted", &doubted_us));
    TRY(line_take_decimal(&text, "off", &was_off));
    if (version != 1 || text.bytes > 0 || then.wall_us > MACHINE_CLOCK_MAX_US || doubted_us > then.wall_us ||
        then.uptime_us > MACHINE_CLOCK_MAX_US || was_off > 1)
        return STATUS_BAD_FORMAT;
    /* Where boots have no names, the shorter of the two possible times has surely passed. */
    bool may_be_same_boot = then.boot == now.boot && then.uptime_us <= now.uptime_us;
    guard->booted_us = may_be_same_boot ? machine_clock_booted_us(then) : (int64_t)then.wall_us;
    /* A container boots anew while its machine's uptime runs on, so that uptime is no proof against a later clock. */
    if (!may_be_same_boot && now.wall_us >= then.wall_us && machine_clock_booted_us(now) < guard->booted_us)
        guard->booted_us = machine_clock_booted_us(now);
    guard->was_off = was_off == 1 || !may_be_same_boot || now.boot == 0;
    guard->is_in_doubt = doubted_us > 0;
    guard->doubted_us = doubted_us;
    return STATUS_OK;
}

bool clock_guard_open(struct clock_guard *guard, struct slice saved, struct clock_reading now) {
    *guard =
        (struct clock_guard){.last = now, .booted_us = machine_clock_booted_us(now), .last_jump_us = now.uptime_us};
    bool is_resumed = !PLANTED_BUG(CLOCK_BELIEVED_AT_START) && clock_guard_resume(guard, saved) == STATUS_OK;
    (void)clock_guard_read(guard, now);
    return is_resumed;
}

/* Witnesses. */

/* If all places are taken, that of the witness who has been silent longest. */
static struct clock_witness *clock_guard_place(struct clock_guard *guard, const char *name) {
    struct clock_witness *oldest = guard->witnesses;
    for (struct clock_witness *at = guard->witnesses; at < guard->witnesses + guard->witnesses_count; at++) {
        if (strncmp(at->name, name, sizeof at->name - 1) == 0) return at;
        if (at->heard_us < oldest->heard_us) oldest = at;
    }
    return guard->witnesses_count < CLOCK_GUARD_WITNESSES_MAX ? &guard->witnesses[guard->witnesses_count++] : oldest;
}

void clock_guard_hear(struct clock_guard *guard, const char *name, uint64_t wall_us) {
    struct clock_witness *witness = clock_guard_place(guard, name);
    int64_t booted_us = (int64_t)num_min_u64(wall_us, MACHINE_CLOCK_MAX_US) - (int64_t)guard->last.uptime_us;
    bool is_same = strncmp(witness->name, name, sizeof witness->name - 1) == 0 &&
                   llabs(booted_us - witness->booted_us) <= CLOCK_GUARD_STEP_US;
    witness->is_steady = !guard->is_in_doubt || (witness->is_steady && is_same);
    (void)snprintf(witness->name, sizeof witness->name, "%s", name);
    witness->booted_us = booted_us;
    witness->heard_us = guard->last.uptime_us;
}

static bool clock_guard_agrees(const struct clock_guard *guard, const struct clock_witness *witness) {
    return llabs(witness->booted_us - machine_clock_booted_us(guard->last)) <= CLOCK_GUARD_STEP_US;
}

struct clock_votes clock_guard_count(const struct clock_guard *guard) {
    struct clock_votes votes = {0};
    for (const struct clock_witness *at = guard->witnesses; at < guard->witnesses + guard->witnesses_count; at++) {
        if (clock_guard_since_us(guard, at->heard_us) > CLOCK_GUARD_HEARD_US) continue;
        ++*(clock_guard_agrees(guard, at) ? &votes.agree : &votes.disagree);
    }
    return votes;
}

/* The end of a doubt. */

bool clock_guard_is_convinced(const struct clock_guard *guard, bool is_synchronised) {
    if (!guard->is_in_doubt) return false;
    if (clock_guard_is_near(guard)) return true;
    struct clock_votes votes = clock_guard_count(guard);
    int64_t held_us = clock_guard_since_us(guard, guard->last_jump_us);
    votes.agree += is_synchronised;
    if (held_us >= CLOCK_GUARD_PATIENCE_US) return votes.agree >= votes.disagree;
    return votes.agree > votes.disagree && (guard->was_off || held_us >= CLOCK_GUARD_SETTLE_US);
}

/* Whether the clock has only caught up with a witness. A machine that was paused sees all of them jump with it. */
static bool clock_guard_was_slow(const struct clock_guard *guard) {
    if (clock_guard_lead_us(guard) <= CLOCK_GUARD_STEP_US) return false;
    for (const struct clock_witness *at = guard->witnesses; at < guard->witnesses + guard->witnesses_count; at++)
        if (at->is_steady && clock_guard_agrees(guard, at)) return true;
    return false;
}

/* Time may really have passed before a step forward, so older dates stay, unless the clock was slow. After a step back, whatever
 * lies in the future is wrong. */
struct clock_move clock_guard_believe(struct clock_guard *guard) {
    int64_t lead_us = clock_guard_lead_us(guard);
    uint64_t from_us = clock_guard_was_slow(guard) ? 1 : num_min_u64(guard->doubted_us, guard->last.wall_us);
    const struct clock_move move = {.from_us = from_us, .to_us = clock_guard_time_us(guard), .by_us = lead_us};
    clock_guard_follow(guard);
    return move;
}

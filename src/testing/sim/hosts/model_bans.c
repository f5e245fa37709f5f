/* The model's part for the life of a ban (docs/use/report.md): a list of each member's bans, from which the ladder and the effect
 * of an unban are worked out anew each time. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "sim/hosts/model_state.h"
#include "text/array.h"

#define MODEL_SECOND_US UINT64_C(1000000)
/* A repetition that gains less than this part of its length, and less than an hour, need not be stored. */
enum { MODEL_SLACK_PARTS = 32, MODEL_SLACK_MAX_S = 3600 };
enum { MODEL_STEPS = 3, MODEL_FORTNIGHT_S = 14 * 86400 };

static struct model_record *model_write(struct ban_model *model, uint32_t host) {
    struct model_member *member = &model->members[model->hosts[host].member];
    member->is_dirty = true;
    return &member->written;
}

/* An IPv6 address stands for its /64. */
static uint32_t model_widened(const struct ban_model *model, uint32_t subject) {
    for (uint32_t i = 0; subject >= MODEL_NARROW && i < MODEL_NARROW; i++)
        if (model->subjects[i].bits == 64 && prefix_contains(&model->subjects[i], &model->subjects[subject]))
            return i;
    return subject;
}

static void model_doubt(struct model_ban *ban) {
    ban->is_doubtful = true;
    ban->end.earliest_s = 0;
}

/* Bans. */

static void model_climb(const struct model_record *record, struct model_ban *ban) {
    static const uint64_t lengths_s[MODEL_STEPS + 1] = {0, 3600, 86400, MODEL_FORTNIGHT_S};
    const uint64_t seen_s = ban->seen_us / MODEL_SECOND_US;
    struct model_ban last = {0};
    for (size_t i = 0; i < record->count; i++) {
        const struct model_ban *other = &record->bans[i];
        if (other->subject != ban->subject || other->step == 0) continue;
        ban->is_doubtful |= other->is_doubtful;
        if (other->step_end_s > last.step_end_s) last = *other;
    }
    ban->step = seen_s < last.step_end_s ? last.step : (uint32_t)num_min_u64(last.step + 1, MODEL_STEPS);
    ban->step_end_s = seen_s < last.step_end_s ? last.step_end_s : seen_s + lengths_s[ban->step];
    uint64_t end_s = num_min_u64(seen_s + lengths_s[ban->step], ban->step_end_s);
    ban->end = (struct model_end){end_s, ban->is_doubtful ? seen_s + MODEL_FORTNIGHT_S : end_s};
}

/* False if the ban is surely void. A lift from the future, after a clock has gone back, need not hold. */
static bool model_passes_lift(struct model_lift lift, uint64_t now_us, struct model_ban *ban) {
    ban->is_doubtful |= ban->seen_us <= lift.maybe_us;
    return ban->seen_us > lift.sure_us || lift.maybe_us >= now_us;
}

void model_ban(struct ban_model *model, const struct model_line *line) {
    const struct model_token *token = &model->hosts[line->host];
    const uint64_t now_s = line->now_us / MODEL_SECOND_US, seen_s = line->seen_us / MODEL_SECOND_US;
    uint64_t for_s = line->for_s > 0 ? line->for_s : MODEL_FORTNIGHT_S;
    if (model_rows[line->row].subject < 0) return;
    const uint32_t named = (uint32_t)model_rows[line->row].subject, wide = model_widened(model, named);
    const struct prefix *prefix = &model->subjects[named];
    if (token->only_addresses) for_s = num_min_u64(for_s, MODEL_FORTNIGHT_S);
    if (token->only_addresses && prefix->bits < (prefix->is_v6 ? 64 : 32)) return;
    if (seen_s + for_s <= now_s || model_is_allowed(model, token->member, named, now_s)) return;
    struct model_record *record = model_write(model, line->host);
    model->members[token->member].banned_at[wide] = ++model->serial;
    record->lifted_s[wide] = 0;
    struct model_ban ban = {
        .host = line->host,
        .subject = model_is_allowed(model, token->member, wide, now_s) ? named : wide,
        .seen_us = line->seen_us,
        .end = {seen_s + for_s - num_min_u64(for_s / MODEL_SLACK_PARTS, MODEL_SLACK_MAX_S), seen_s + for_s}};
    if (!model_passes_lift(record->lifts[SIM_HOSTS_MAX][wide], line->now_us, &ban) ||
        !model_passes_lift(record->lifts[line->host][wide], line->now_us, &ban))
        return;
    if (line->for_s == 0) model_climb(record, &ban);
    if (ban.is_doubtful || ban.end.earliest_s <= now_s) ban.end.earliest_s = 0;
    for (size_t i = 0; i < record->count; i++)
        ban.is_repetition |= record->bans[i].host == ban.host && record->bans[i].subject == ban.subject;
    record->bans = array_extended(record->bans, record->count, sizeof *record->bans);
    record->bans[record->count++] = ban;
}

/* Unbans. */

/* A member keeps one sighting for a host and a subject. A late unban leaves it whole if any of its bans came after. */
static bool model_has_later_ban(const struct model_record *record, const struct model_ban *ban, uint64_t seen_us) {
    for (size_t i = 0; i < record->count; i++)
        if (record->bans[i].host == ban->host && record->bans[i].subject == ban->subject &&
            record->bans[i].seen_us > seen_us)
            return true;
    return false;
}

static void model_drop_ended(struct model_record *record) {
    size_t kept = 0;
    for (size_t i = 0; i < record->count; i++)
        if (record->bans[i].end.latest_s > 0) record->bans[kept++] = record->bans[i];
    record->count = kept;
}

static void model_lift_subject(struct model_record *record, const struct model_line *line, bool lifts_all,
                               uint32_t subject) {
    for (size_t i = 0; i < record->count; i++) {
        struct model_ban *ban = &record->bans[i];
        if (ban->subject != subject || (!lifts_all && ban->host != line->host)) continue;
        if (line->seen_us == line->now_us || !model_has_later_ban(record, ban, line->seen_us))
            ban->end.latest_s = 0;
        else if (ban->seen_us <= line->seen_us || ban->has_lost_moment)
            model_doubt(ban);
    }
    model_drop_ended(record);
}

static bool model_has_ban(const struct model_record *record, uint32_t subject) {
    for (size_t i = 0; i < record->count; i++)
        if (record->bans[i].subject == subject) return true;
    return false;
}

/* It also ends the bans of the IPv6 networks around its subject, but is remembered for a wide one only if that was banned. */
void model_unban(struct ban_model *model, const struct model_line *line) {
    if (model_rows[line->row].subject < 0) return;
    const uint32_t named = (uint32_t)model_rows[line->row].subject;
    const bool lifts_all = model->hosts[line->host].lifts_all;
    struct model_record *record = model_write(model, line->host);
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        if (i != named &&
            !(model->subjects[i].is_v6 && prefix_contains(&model->subjects[i], &model->subjects[named])))
            continue;
        struct model_lift *lift = &record->lifts[lifts_all ? SIM_HOSTS_MAX : line->host][i];
        model_lift_subject(record, line, lifts_all, i);
        lift->maybe_us = num_max_u64(lift->maybe_us, line->seen_us);
        lift->sure_us = num_min_u64(lift->sure_us, line->now_us);
        model->members[model->hosts[line->host].member].was_unbanned |= 1U << i;
        if (i != model_widened(model, named)) continue;
        lift->sure_us = num_max_u64(lift->sure_us, line->seen_us);
        if (!lifts_all || model_has_ban(record, i)) continue;
        record->lifted_s[i] = line->now_us / MODEL_SECOND_US;
        record->outvoted &= ~(1U << i);
    }
}

void model_take_back(struct ban_model *model, uint32_t host) {
    struct model_record *record = model_write(model, host);
    for (size_t i = 0; i < record->count; i++)
        if (record->bans[i].host == host) record->bans[i].end.latest_s = 0;
    model_drop_ended(record);
}

/* The member. */

static void model_copy_record(struct model_record *to, const struct model_record *from) {
    free(to->bans);
    *to = *from;
    to->bans = NULL;
    for (size_t i = 0; i < from->count; i++) {
        to->bans = array_extended(to->bans, i, sizeof *to->bans);
        to->bans[i] = from->bans[i];
    }
}

void model_commit(struct ban_model *model, uint32_t number) {
    struct model_member *member = &model->members[number];
    if (!member->is_dirty) return;
    member->is_dirty = false;
    model_copy_record(&member->committed, &member->written);
    for (size_t i = 0; i < member->written.count; i++) member->was_banned |= 1U << member->written.bans[i].subject;
}

void model_crash(struct ban_model *model, uint32_t number) {
    struct model_member *member = &model->members[number];
    for (size_t i = 0; i < member->committed.count; i++)
        member->committed.bans[i].has_lost_moment = member->committed.bans[i].is_repetition;
    model_copy_record(&member->written, &member->committed);
}

struct model_member *model_save_member(const struct ban_model *model, uint32_t number) {
    const struct model_member *member = &model->members[number];
    struct model_member *saved = calloc(1, sizeof *saved);
    CHECK(saved != NULL);
    model_copy_record(&saved->committed, &member->committed);
    memcpy(saved->allowed_until_s, member->allowed_until_s, sizeof saved->allowed_until_s);
    saved->objected = member->objected;
    saved->stored = member->stored;
    return saved;
}

void model_restore_member(struct ban_model *model, uint32_t number, const struct model_member *saved) {
    struct model_member *member = &model->members[number];
    model_copy_record(&member->committed, &saved->committed);
    memcpy(member->allowed_until_s, saved->allowed_until_s, sizeof saved->allowed_until_s);
    member->objected = saved->objected;
    /* A withdrawal that comes back from another history is news to hosts again. */
    for (uint32_t i = 0; i < MODEL_WITHDRAWALS; i++)
        if (saved->stored.at[i] > member->stored.at[i]) member->said.at[i] = ++model->serial;
    member->stored = saved->stored;
    member->directories++;
    model_crash(model, number);
}

void model_free_member(struct model_member *saved) {
    free(saved->committed.bans);
    free(saved);
}

void model_replace_member(struct ban_model *model, uint32_t number) {
    static const struct model_member nothing;
    model_restore_member(model, number, &nothing);
    model_doubt_memory(model, number, false);
}

void model_outvote(struct ban_model *model, uint32_t member, uint32_t subject) {
    model->members[member].written.outvoted |= 1U << subject;
    model->members[member].committed.outvoted |= 1U << subject;
}

/* A lift counts from no later than the earliest time that the clock has shown since. */
static void model_tick_record(struct model_record *record, uint64_t now_s) {
    for (size_t i = 0; i < MODEL_SUBJECTS; i++) record->lifted_s[i] = num_min_u64(record->lifted_s[i], now_s);
    for (size_t i = 0; i < record->count; i++)
        if (record->bans[i].end.earliest_s <= now_s) record->bans[i].end.earliest_s = 0;
}

void model_tick(struct ban_model *model, uint32_t member, uint64_t now_s) {
    model_tick_record(&model->members[member].written, now_s);
    model_tick_record(&model->members[member].committed, now_s);
}

struct model_end model_end_of(const struct ban_model *model, uint32_t member, uint32_t subject) {
    const struct model_record *record = &model->members[member].committed;
    struct model_end end = {0};
    for (size_t i = 0; i < record->count; i++) {
        if (record->bans[i].subject != subject) continue;
        end.earliest_s = num_max_u64(end.earliest_s, record->bans[i].end.earliest_s);
        end.latest_s = num_max_u64(end.latest_s, record->bans[i].end.latest_s);
    }
    return end;
}

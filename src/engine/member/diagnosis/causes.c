/* One test per cause, in a table. */
#include "diagnosis/causes.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "api/render.h"
#include "base/num.h"
#include "belief/lists/witnesses.h"
#include "codec/rfc3339.h"
#include "home/clock_guard.h"

/* Evidence is normally ordered within a second, or a few if a leader is down. */
#define WAITING_LONG_US UINT64_C(10000000)
/* It is normally acknowledged in under a second. */
#define CLOCK_WAITING_US UINT64_C(1000000)
/* Block time may be half a second ahead of good clocks, and a step back by a few seconds costs nothing. */
#define CLOCK_BEHIND_US UINT64_C(5000000)
/* A node that has just started needs a few seconds to find its peers. */
#define ENGINE_QUIET_LONG_US UINT64_C(20000000)
/* Members that start together on one busy machine. */
#define STARTING_LONG_US UINT64_C(120000000)
/* Short-lived certificates are renewed by programs, and get only the last part of their life. */
#define TLS_ENDING_US (UINT64_C(30) * 86400 * 1000000)
enum { TLS_ENDING_PARTS = 10 };
/* A busy group advances several heights between heartbeats. */
enum { HEIGHTS_BEHIND = 10 };
enum { HOST_ROOM_PERCENT = 90 };
enum { HISTORY_SMALL_BYTES = 50000000, HISTORY_LARGE_BYTES = 1000000000 };

static bool causes_describe(struct cause *ret_cause, const char *format, ...) __attribute__((format(printf, 2, 3)));

static bool causes_describe(struct cause *ret_cause, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(ret_cause->detail, sizeof ret_cause->detail, format, arguments);
    va_end(arguments);
    return true;
}

static uint32_t causes_heads_of(const struct situation *s) { return roster_heads(s->roster); }
static uint32_t spare_of(const struct situation *s) { return quorum_live(causes_heads_of(s), s->roster->threshold); }
static uint32_t heard_of(const struct situation *s) { return causes_heads_of(s) - member_set_count(&s->unheard); }

static bool has_quorum(const struct situation *s) {
    return quorum_met(heard_of(s), causes_heads_of(s), s->roster->threshold);
}

static bool is_diverged(const struct situation *s, struct cause *ret_cause) {
    return s->status.diverged &&
           causes_describe(ret_cause,
                           "an honest majority has certified a different state, so this member has stopped");
}

static bool is_outdated(const struct situation *s, struct cause *ret_cause) {
    return s->status.outdated && causes_describe(ret_cause,
                                                 "it has stopped: the group now uses rules %" PRIu32
                                                 ", but this release only knows rules up to %d",
                                                 s->rules_ahead, RULES_NEWEST);
}

static bool is_outdated_soon(const struct situation *s, struct cause *ret_cause) {
    return s->rules_proposed > RULES_NEWEST &&
           causes_describe(ret_cause,
                           "members propose rules %" PRIu32
                           ", but this release only knows rules up to %d and would stop",
                           s->rules_proposed, RULES_NEWEST);
}

static bool is_disk_full(const struct situation *s, struct cause *ret_cause) {
    return s->disk == HTTP_DISK_FULL &&
           causes_describe(ret_cause, "it can't save its latest changes, and only serves reads until there is space");
}

static bool is_disk_low(const struct situation *s, struct cause *ret_cause) {
    return s->disk == HTTP_DISK_LOW &&
           causes_describe(
               ret_cause,
               "it accepts no bans or other evidence until there is more space; everything else still works");
}

static bool causes_has_lost_file(const struct situation *s, struct cause *ret_cause) {
    return s->lost_file != NULL && causes_describe(ret_cause, "%s", s->lost_file);
}

static bool causes_is_mending(const struct situation *s, struct cause *ret_cause) {
    return s->status.is_mending && causes_describe(ret_cause,
                                                   "its ledger is damaged above height %" PRIu64
                                                   ", and it signs nothing until the others have supplied that part",
                                                   s->height);
}

static bool is_without_engine(const struct situation *s, struct cause *ret_cause) {
    return s->lacks_engine &&
           causes_describe(ret_cause, "its consensus node is not connected, so it neither votes nor executes blocks");
}

static bool causes_ledger_conflicts(const struct situation *s, struct cause *ret_cause) {
    return s->twin == TWIN_CONTRADICTS &&
           causes_describe(
               ret_cause,
               "another machine with its key has signed what conflicts with its ledger, so it sends nothing");
}

static bool causes_twin_is_served(const struct situation *s, struct cause *ret_cause) {
    ret_cause->members = s->twin_partners;
    if (s->twin == TWIN_ALLEGED)
        return causes_describe(ret_cause, "partners say that another machine uses its key, and serve only that one");
    return s->twin == TWIN_GOES_ON &&
           causes_describe(ret_cause, "another machine runs with its key, so this one gives way and signs nothing");
}

static bool causes_is_convicted(const struct situation *s, struct cause *ret_cause) {
    return s->is_convicted &&
           causes_describe(ret_cause,
                           "the group holds a proof against place %" PRIu32 ", so its reports count for nothing",
                           s->status.self);
}

static bool is_copied(const struct situation *s, struct cause *ret_cause) {
    if (s->twin == TWIN_GIVES_WAY)
        return causes_describe(ret_cause, "another machine runs with its key, and gives way to this one");
    return s->status.is_copied &&
           causes_describe(ret_cause, "someone else is using its key: the others hold signatures that it never made");
}

/* At every start a member asks what it has signed, and to the others a slow one looks as if it had forgotten. */
static bool causes_group_is_starting(const struct situation *s) {
    if (s->status.recovering || s->block_time_us >= s->started_us) return false;
    return s->height == 0 || s->level_us < STARTING_LONG_US;
}

/* A member that forgot can't remind others. Even if the quorum is everybody, one may forget, because all the others
 * can remind it. Without a reachable quorum there is no telling: the missing members may remember. */
static bool is_memory_lost(const struct situation *s, struct cause *ret_cause) {
    if (roster_is_small(s->roster) || causes_group_is_starting(s)) return false;
    uint32_t count = member_set_count(&s->forgetful) + s->status.recovering;
    uint32_t most = spare_of(s) > 0 ? spare_of(s) : 1;
    if (count <= most || !has_quorum(s)) return false;
    ret_cause->members = s->forgetful;
    return causes_describe(ret_cause,
                           "%" PRIu32
                           " members%s have lost track of what they signed, and the group tolerates only %" PRIu32
                           " at a time",
                           count, s->status.recovering ? ", this one among them," : "", most);
}

static bool causes_is_stranded(const struct situation *s, struct cause *ret_cause) {
    if (s->status.lost_view != 0 && !s->status.is_stranded && has_quorum(s))
        return causes_describe(ret_cause,
                               "all members have lost track of how view %" PRIu64 " ended, so no block can follow",
                               s->status.lost_view);
    return s->status.is_stranded &&
           causes_describe(ret_cause, "%s, so it signs nothing: it might contradict a certificate that it gave out",
                           causes_heads_of(s) == 1
                               ? "its ledger is lost, damaged or old, and it knows no other member"
                               : "all members have lost track of what they signed");
}

static bool causes_is_uncertifiable(const struct situation *s, struct cause *ret_cause) {
    ret_cause->members = s->convicted;
    return member_set_count(&s->convicted) > 0 &&
           causes_describe(ret_cause,
                           "all members must sign, but the signature of one who was caught cheating does not count");
}

static bool causes_awaits_newcomer(const struct situation *s, struct cause *ret_cause) {
    const struct reconfigure *change = &s->admission.change;
    char until[RFC3339_BYTES];
    if (s->admission.height == 0 || change->change != CHANGE_ADD) return false;
    const char *state = s->newcomer.link_up ? "is catching up, or can't reach every member" : "is not connected";
    if (change->member == s->status.self) {
        state = "has to catch up and hear every member first";
        ret_cause->members = s->unheard;
    }
    return causes_describe(ret_cause, "%.*s is admitted until %s, and %s", (int)change->name.bytes,
                           (const char *)change->name.data,
                           rfc3339_put(s->admission.until_us, RFC3339_SECONDS, until), state);
}

static bool causes_awaits_key(const struct situation *s, struct cause *ret_cause) {
    return s->admission.height != 0 && s->admission.change.change == CHANGE_KEY &&
           causes_describe(ret_cause, "all have voted for a new key of %s, which has not shown that it holds it",
                           s->roster->names[s->admission.change.member]);
}

static bool causes_is_behind(const struct situation *s, struct cause *ret_cause) {
    uint64_t others = num_max_u64(s->height_of_others, s->status.finalized_height);
    return others > s->height + HEIGHTS_BEHIND &&
           causes_describe(ret_cause, "it is at height %" PRIu64 " and the others at %" PRIu64 ": it is catching up",
                           s->height, others);
}

static bool causes_engine_is_stuck(const struct situation *s, struct cause *ret_cause) {
    struct cause behind;
    return s->engine_quiet_us >= ENGINE_QUIET_LONG_US && causes_is_behind(s, &behind) &&
           causes_describe(ret_cause,
                           "it is at height %" PRIu64 " and the others at %" PRIu64
                           ", but its consensus node has brought no block for %" PRIu64 " s",
                           s->height, s->height_of_others, s->engine_quiet_us / 1000000);
}

static bool causes_is_catching_up(const struct situation *s, struct cause *ret_cause) {
    struct cause stuck;
    return !causes_engine_is_stuck(s, &stuck) && causes_is_behind(s, ret_cause);
}

bool causes_engine_is_down(const struct situation *situation) {
    struct cause cause;
    return situation->lacks_engine || causes_engine_is_stuck(situation, &cause);
}

/* A member that is behind can't check the answers yet. */
static bool is_recovering(const struct situation *s, struct cause *ret_cause) {
    struct cause other;
    if (!s->status.recovering || is_memory_lost(s, &other)) return false;
    if (causes_is_behind(s, &other))
        return causes_describe(ret_cause,
                               "it asked the others what it has signed, and signs nothing until it has caught up");
    ret_cause->members = s->unreminded;
    return causes_describe(
        ret_cause, "it is asking the others what it has signed, and signs nothing until enough have answered");
}

static bool is_without_quorum(const struct situation *s, struct cause *ret_cause) {
    if (has_quorum(s)) return false;
    ret_cause->members = s->unheard;
    return causes_describe(ret_cause,
                           "%" PRIu32 " of %" PRIu32 " members are reachable, and %" PRIu32 " have to agree",
                           heard_of(s), causes_heads_of(s), quorum_size(causes_heads_of(s), s->roster->threshold));
}

static bool is_voting_later(const struct situation *s, struct cause *ret_cause) {
    return !s->status.recovering && s->status.votes_from > s->status.view &&
           causes_describe(ret_cause,
                           "it forgot what it signed and votes from view %" PRIu64
                           " on; the group is in view %" PRIu64,
                           s->status.votes_from, s->status.view);
}

static bool is_lane_forked(const struct situation *s, struct cause *ret_cause) {
    return s->lane.forked && !s->is_convicted &&
           causes_describe(ret_cause,
                           "its evidence is rejected: it signed two different batches for the same position");
}

static bool is_lane_closed(const struct situation *s, struct cause *ret_cause) {
    if (!s->status.lane_closed) return false;
    if (s->roster->rules < 2)
        return causes_describe(ret_cause, "it votes but accepts no evidence: it forgot what it signed in its lane");
    return causes_describe(ret_cause,
                           "it forgot what it signed in its lane; evidence is held until the lane has restarted");
}

static bool causes_doubt_clock(const struct situation *s, struct cause *ret_cause) {
    char shown[RFC3339_BYTES], believed[RFC3339_BYTES];
    if (s->clock == NULL || !s->clock->is_in_doubt) return false;
    const struct clock_votes votes = clock_guard_count(s->clock);
    return causes_describe(ret_cause,
                           "its clock shows %s, but %s%s was expected, so it signs nothing; %" PRIu32 " of %" PRIu32
                           " other machines agree with the clock",
                           rfc3339_put(s->clock->last.wall_us, RFC3339_SECONDS, shown),
                           rfc3339_put(s->now.wall_us, RFC3339_SECONDS, believed),
                           s->clock->was_off ? " or a little later" : "", votes.agree, votes.agree + votes.disagree);
}

/* A quorum has accepted that time, so either this clock is slow, or theirs were fast. */
static bool causes_clock_is_behind(const struct situation *s, struct cause *ret_cause) {
    char shown[RFC3339_BYTES], signed_at[RFC3339_BYTES];
    return s->block_time_us > s->now.wall_us + CLOCK_BEHIND_US && (s->clock == NULL || !s->clock->is_in_doubt) &&
           causes_describe(ret_cause, "its clock shows %s, but the last block is dated %s, so its reports end early",
                           rfc3339_put(s->now.wall_us, RFC3339_SECONDS, shown),
                           rfc3339_put(s->block_time_us, RFC3339_SECONDS, signed_at));
}

/* After a brief stall a machine's clock seems fast, so that alone is not a cause. */
static bool is_held_for_clock(const struct situation *s) {
    return s->waiting_us >= CLOCK_WAITING_US && !s->is_acknowledged && s->knows_clocks &&
           s->clock_ahead_us > CLOCK_AHEAD_MAX_US;
}

static bool is_clock_ahead(const struct situation *s, struct cause *ret_cause) {
    if (is_held_for_clock(s))
        return causes_describe(ret_cause,
                               "its clock is %" PRId64
                               " s ahead of the others', so its evidence is held until theirs catch up",
                               (s->clock_ahead_us + 999999) / 1000000);
    if (s->lane.wall_us <= num_max_u64(s->now.wall_us, s->block_time_us) + (uint64_t)CLOCK_AHEAD_MAX_US) return false;
    return causes_describe(ret_cause,
                           "its newest evidence is dated %" PRIu64 " s ahead of its clock, so nobody accepts it",
                           (s->lane.wall_us - s->now.wall_us + 999999) / 1000000);
}

/* A missing quorum, a fork or a closed lane explains the wait, and is reported instead. */
static bool is_held_up(const struct situation *s) {
    struct cause lost;
    return s->waiting_us >= WAITING_LONG_US && has_quorum(s) && !s->lane.forked && !s->status.lane_closed &&
           !is_memory_lost(s, &lost);
}

static bool is_lane_waiting(const struct situation *s, struct cause *ret_cause) {
    struct cause clock;
    return is_held_up(s) && !s->is_acknowledged && !is_clock_ahead(s, &clock) &&
           causes_describe(ret_cause,
                           "nobody has acknowledged its evidence for %" PRIu64 " s, though a quorum is reachable",
                           s->waiting_us / 1000000);
}

static bool is_not_ordered(const struct situation *s, struct cause *ret_cause) {
    return is_held_up(s) && s->is_acknowledged &&
           causes_describe(ret_cause,
                           "its evidence is acknowledged but has been waiting for a block for %" PRIu64
                           " s, though a quorum is reachable",
                           s->waiting_us / 1000000);
}

/* An item needs up to a few kilobytes, so the last byte is never reached. */
static bool causes_state_is_full(const struct situation *s, struct cause *ret_cause) {
    return s->room.is_tight && s->room.used >= s->room.common - s->room.common / 50 &&
           causes_describe(ret_cause,
                           "the group's state is full, and this member has %" PRIu64 " KiB of its share left",
                           s->room.left >> 10);
}

static bool causes_state_is_low(const struct situation *s, struct cause *ret_cause) {
    struct cause full;
    return s->room.is_tight && !causes_state_is_full(s, &full) &&
           causes_describe(ret_cause, "the group's state has used over four fifths of its room");
}

static bool causes_has_objections(const struct situation *s, struct cause *ret_cause) {
    ret_cause->members = s->objections.members;
    return s->objections.topic != NULL &&
           causes_describe(ret_cause, "a member's objections hold back %" PRIu64 " of the %" PRIu64 " entries of %s",
                           s->objections.held, s->objections.entries, s->objections.topic);
}

static bool causes_has_few_witnesses(const struct situation *s, struct cause *ret_cause) {
    uint32_t witnesses = s->weakest.witnesses, heads = causes_heads_of(s);
    return witnesses > 0 && witnesses <= quorum_minority(heads) &&
           causes_describe(ret_cause,
                           "an entry of %.*s takes only %" PRIu32 " of %" PRIu32 " members, so %" PRIu32
                           " liar%s could add anything",
                           (int)s->weakest.topic.bytes, (const char *)s->weakest.topic.data, witnesses, heads,
                           witnesses, witnesses == 1 ? "" : "s");
}

static bool causes_allow_list_has_trouble(const struct situation *s, struct cause *ret_cause) {
    const char *first = s->allowed.first;
    uint32_t count = s->allowed.troubles;
    if (count > 1) return causes_describe(ret_cause, "%.360s (and %" PRIu32 " more)", first, count - 1);
    return count == 1 && causes_describe(ret_cause, "%s", first);
}

static bool causes_allow_entry_ends(const struct situation *s, struct cause *ret_cause) {
    char until[RFC3339_BYTES];
    const struct allow_entry *entry = s->allowed.ending;
    if (entry == NULL) return false;
    ret_cause->about = entry->text;
    uint64_t ends_s = allow_entry_ends_s(entry);
    return causes_describe(ret_cause, "%.64s is allowed only until %s, since %s%s", entry->text,
                           rfc3339_put(ends_s * 1000000, RFC3339_SECONDS, until),
                           ends_s == entry->until_s ? "it is just the address from which you set up "
                                                    : "nothing is heard from the host that has declared it, ",
                           entry->holder);
}

static bool causes_list_is_stale(const struct situation *s, struct cause *ret_cause) {
    char others[40] = "", lost[100] = "";
    if (s->stale.lists > 1) (void)snprintf(others, sizeof others, ", one of %" PRIu32 " such lists,", s->stale.lists);
    if (s->stale.orphaned > 0)
        (void)snprintf(lost, sizeof lost, "; %" PRIu64 " of the feed's %" PRIu64 " entries are running out",
                       s->stale.orphaned, s->stale.entries);
    return s->stale.list != NULL && causes_describe(ret_cause, "%s%s does not count in the feed %s: %.200s%s",
                                                    s->stale.list, others, s->stale.source, s->stale.why, lost);
}

static bool causes_has_overstep(const struct situation *s, struct cause *ret_cause) {
    ret_cause->about = s->overstep.host;
    return s->overstep.host != NULL &&
           causes_describe(ret_cause, "%s%s sent what is %s", s->overstep.host,
                           s->overstep.hosts > 1 ? ", not the only such host," : "", s->overstep.why);
}

static bool causes_file_is_unusable(const struct situation *s, struct cause *ret_cause) {
    if (s->upkeep.are_tokens_unusable)
        return causes_describe(ret_cause,
                               "tokens.json can't be read, so all hosts and other named tokens are refused");
    if (s->upkeep.sightings_trouble != NULL)
        return causes_describe(ret_cause, "it takes no bans or unbans, because sightings.db can't be used: %s",
                               s->upkeep.sightings_trouble);
    return s->upkeep.is_taxii_damaged &&
           causes_describe(ret_cause, "taxii.db is damaged, so TAXII subscribers get nothing");
}

static bool causes_file_was_damaged(const struct situation *s, struct cause *ret_cause) {
    return s->upkeep.were_sightings_damaged &&
           causes_describe(ret_cause,
                           "sightings.db was damaged, and has been made anew. Bans that the group has stay in force, "
                           "but may have lost their host, jail and step");
}

static bool causes_backup_has_failed(const struct situation *s, struct cause *ret_cause) {
    return s->upkeep.has_backup_failed &&
           causes_describe(ret_cause, "its last regular backup has failed, or is incomplete");
}

static bool causes_backup_is_outdated(const struct situation *s, struct cause *ret_cause) {
    return s->upkeep.outdated_backup != NULL &&
           causes_describe(ret_cause, "since its last backup, %s", s->upkeep.outdated_backup);
}

static bool causes_host_lacks_room(const struct situation *s, struct cause *ret_cause) {
    return s->upkeep.fullest.percent >= HOST_ROOM_PERCENT &&
           causes_describe(
               ret_cause, "the bans of %s fill %" PRIu64 " %% of their room, beyond which new ones are refused",
               s->upkeep.fullest.host != NULL ? s->upkeep.fullest.host : "all hosts", s->upkeep.fullest.percent);
}

static bool causes_follower_is_failing(const struct situation *s, struct cause *ret_cause) {
    const struct followers_health *health = &s->upkeep.followers;
    if (health->failing == 0) return false;
    ret_cause->about = health->name;
    const char *what = health->is_ahead ? FOLLOWERS_AHEAD : FOLLOWERS_STUCK;
    return causes_describe(ret_cause, "%s at %s%s %s%s", health->name, health->address,
                           health->failing > 1 ? ", not the only such follower," : "",
                           health->says != NULL ? "says: " : what, health->says != NULL ? health->says : "");
}

static bool causes_host_is_silent(const struct situation *s, struct cause *ret_cause) {
    const struct followers_health *health = &s->upkeep.followers;
    if (health->silent > 0) ret_cause->about = health->token->name;
    return health->silent > 0 &&
           causes_describe(
               ret_cause, "%s%s has not asked for the list for %" PRIu64 " minutes%s", health->token->name,
               health->silent > 1 ? ", not the only such host," : "", health->silent_us / 60000000,
               token_state_at(health->token, s->now.wall_us) == TOKEN_EXPIRED ? "; its token has expired" : "");
}

static bool causes_has_forgotten(const struct situation *s, struct cause *ret_cause) {
    const struct overrides_held *held = s->upkeep.held;
    char time[RFC3339_BYTES];
    return s->upkeep.keeper != NULL &&
           causes_describe(ret_cause,
                           "until %s, %s lets through what this member no longer knows of (%" PRIu64 " in all): %s",
                           rfc3339_put(held->until_s * 1000000, RFC3339_SECONDS, time), s->upkeep.keeper, held->kept,
                           held->names);
}

/* At the same pace, half as much as is free leaves twice the member's age to act in. An archive by choice hears only of that. */
static bool causes_history_grows(const struct situation *s, struct cause *ret_cause) {
    const struct http_kept *kept = &s->upkeep.kept;
    bool is_large = kept->history == HTTP_HISTORY_BY_DEFAULT && kept->used_bytes >= HISTORY_LARGE_BYTES;
    bool is_tight = kept->used_bytes >= HISTORY_SMALL_BYTES && kept->used_bytes >= kept->free_bytes / 2;
    if (kept->history == HTTP_HISTORY_BOUNDED || (!is_large && !is_tight)) return false;
    return causes_describe(ret_cause, "its history has no bound, and takes %" PRIu64 " MB%s",
                           kept->used_bytes / 1000000,
                           is_tight ? ", which is over half of what the disk has left" : "");
}

static bool causes_tls_is_ending(const struct situation *s, struct cause *ret_cause) {
    char until[RFC3339_BYTES];
    uint64_t life_us = s->tls_until_us - num_min_u64(s->tls_until_us, s->tls_from_us);
    return s->tls_until_us > 0 &&
           s->now.wall_us + num_min_u64(life_us / TLS_ENDING_PARTS, TLS_ENDING_US) > s->tls_until_us &&
           causes_describe(ret_cause,
                           "the certificate of its API is valid until %s; after that, hosts and followers refuse it",
                           rfc3339_put(s->tls_until_us, RFC3339_SECONDS, until));
}

bool causes_state_is_partial(const struct situation *situation) {
    struct cause cause;
    return situation->status.recovering || situation->status.is_mending || causes_is_behind(situation, &cause);
}

bool causes_state_is_old(const struct situation *situation) {
    return situation->status.diverged || situation->status.outdated || causes_state_is_partial(situation);
}

bool causes_state_is_overtaken(const struct situation *s) { return causes_state_is_old(s) && heard_of(s) > 1; }

bool causes_state_is_current(const struct situation *s) {
    uint32_t heard = (uint32_t)num_min_u64(heard_of(s) + s->carried, causes_heads_of(s));
    return !causes_state_is_old(s) && !causes_engine_is_down(s) &&
           quorum_met(heard, causes_heads_of(s), s->roster->threshold);
}

/* clang-format off */
static const struct {
    const char *name;
    bool (*judge)(const struct situation *situation, struct cause *ret_cause);
    bool is_last; /* the member is then cut off, so other causes would be misleading */
} judges[] = {
    {"diverged", is_diverged, true},
    {"outdated", is_outdated, true},
    {"rules_ahead", is_outdated_soon, false},
    {"disk_full", is_disk_full, true},
    {"disk_low", is_disk_low, false},
    {"file_lost", causes_has_lost_file, false},
    {"ledger_conflicts", causes_ledger_conflicts, true},
    {"key_copied", causes_twin_is_served, true},
    {"nobody_remembers", causes_is_stranded, true},
    {"mending", causes_is_mending, false},
    {"no_engine", is_without_engine, false},
    {"engine_stuck", causes_engine_is_stuck, false},
    {"clock_in_doubt", causes_doubt_clock, false},
    {"key_copied", is_copied, false},
    {"convicted", causes_is_convicted, false},
    {"memory_lost", is_memory_lost, false},
    {"recovering", is_recovering, false},
    {"no_quorum", is_without_quorum, false},
    {"votes_later", is_voting_later, false},
    {"lane_forked", is_lane_forked, false},
    {"lane_closed", is_lane_closed, false},
    {"clock_behind", causes_clock_is_behind, false},
    {"clock_ahead", is_clock_ahead, false},
    {"lane_waiting", is_lane_waiting, false},
    {"not_ordered", is_not_ordered, false},
    {"behind", causes_is_catching_up, false},
    {"uncertifiable", causes_is_uncertifiable, false},
    {"newcomer_awaited", causes_awaits_newcomer, false},
    {"key_awaited", causes_awaits_key, false},
    {"state_full", causes_state_is_full, false},
    {"state_low", causes_state_is_low, false},
    {"objections", causes_has_objections, false},
    {"few_witnesses", causes_has_few_witnesses, false},
    {"file_unusable", causes_file_is_unusable, false},
    {"follower_failing", causes_follower_is_failing, false},
    {"host_silent", causes_host_is_silent, false},
    {"forgotten", causes_has_forgotten, false},
    {"host_room", causes_host_lacks_room, false},
    {"file_damaged", causes_file_was_damaged, false},
    {"list_stale", causes_list_is_stale, false},
    {"backup_failed", causes_backup_has_failed, false},
    {"backup_outdated", causes_backup_is_outdated, false},
    {"history_grows", causes_history_grows, false},
    {"allow_list", causes_allow_list_has_trouble, false},
    {"allow_ending", causes_allow_entry_ends, false},
    {"host_over_bounds", causes_has_overstep, false},
    {"tls_ending", causes_tls_is_ending, false},
};
/* clang-format on */
_Static_assert(sizeof judges / sizeof *judges <= CAUSES_MAX, "all causes may apply at once");

unsigned causes_judge(const struct situation *situation, struct cause ret_causes[CAUSES_MAX]) {
    unsigned count = 0;
    for (unsigned i = 0; i < sizeof judges / sizeof *judges; i++) {
        struct cause cause = {.name = judges[i].name};
        if (!judges[i].judge(situation, &cause)) continue;
        ret_causes[count++] = cause;
        if (judges[i].is_last) break;
    }
    return count;
}

void causes_put(struct text *text, const struct situation *situation, bool has_names) {
    struct cause causes[CAUSES_MAX];
    unsigned count = causes_judge(situation, causes);
    text_put_text(text, ", \"causes\": [");
    for (unsigned i = 0; i < count; i++) {
        text_format(text, "%s{\"cause\": \"%s\"", i > 0 ? ", " : "", causes[i].name);
        render_word(text, "detail", causes[i].detail);
        if (has_names && causes[i].about != NULL) render_word(text, "about", causes[i].about);
        if (has_names) render_set(text, "members", situation->roster, &causes[i].members);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

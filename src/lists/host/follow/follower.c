/* Joins the parts of a follower (follow/follower.h). A change goes to the journal first, so that no outlet is ahead of what a
 * restart finds. All that may wait is done once a second. */
#include "follow/follower.h"

#include <inttypes.h>
#include <malloc.h>

#include "base/check.h"
#include "base/num.h"
#include "follow/host_clock.h"
#include "home/clock_guard.h"
#include "home/log.h"

enum { FOLLOWER_TICK_MS = 1000, FOLLOWER_ENDING_TICK_MS = 5 };
/* Each attempt at a full disk may write a whole list. */
enum { FOLLOWER_RETRY_TICKS = 10 };
/* A host that has never heard its member waits for it this long at most, or it would begin by blocking what its owner allows. */
enum { FOLLOWER_HELD_TICKS = 10 };

uint64_t follower_age_us(const struct list_follower *follower) {
    const struct copy_facts *facts = copy_facts(follower->copy);
    uint64_t now_us = host_clock_us();
    return facts->height > 0 ? now_us - num_min_u64(now_us, facts->as_of_us) : UINT64_MAX;
}

/* Its age would be 0 for as long, however dead its group is. */
static bool follower_list_is_ahead(const struct list_follower *follower) {
    return copy_facts(follower->copy)->as_of_us > host_clock_us() + (uint64_t)CLOCK_GUARD_STEP_US;
}

static bool follower_is_expired(const struct list_follower *follower) {
    return follower_age_us(follower) > follower->expire_us;
}

uint32_t follower_parts(const struct list_follower *follower, struct follower_part ret_parts[FOLLOWER_PARTS_MAX]) {
    const char *state =
        follower->journal.trouble.text[0] != '\0' ? follower->journal.trouble.text : follower->files_trouble.text;
    uint32_t count = 0;
    ret_parts[count++] = (struct follower_part){"state", state[0] != '\0' ? state : NULL};
    ret_parts[count++] = (struct follower_part){"allow", follower->allow_trouble};
    if (follower->own != NULL) ret_parts[count++] = (struct follower_part){"own", own_feed_trouble(follower->own)};
    if (follower->settings.lineage != NULL)
        ret_parts[count++] = (struct follower_part){"group", follower->settings.lineage->refusal};
    if (follower->mirror != NULL)
        ret_parts[count++] = (struct follower_part){"mirror", mirror_trouble(follower->mirror)};
    for (uint32_t i = 0; i < follower->outlets.count; i++) {
        const struct outlets_place *place = &follower->outlets.places[i];
        ret_parts[count++] = (struct follower_part){place->name, place->outlet->trouble(place->outlet)};
    }
    ret_parts[count++] = (struct follower_part){"history", follower_history_trouble(follower)};
    return count;
}

/* For the member, a failure to reach it is over by the time it hears. */
static void follower_put_trouble(const struct list_follower *follower, bool is_for_member, char *ret_text,
                                 size_t bytes) {
    struct follower_part parts[FOLLOWER_PARTS_MAX];
    if (host_clock_trouble() != NULL)
        (void)snprintf(ret_text, bytes, "clock: %s", host_clock_trouble());
    else if (follower_list_is_ahead(follower))
        (void)snprintf(ret_text, bytes, "list: the group's list is dated in the future, by this machine's clock");
    else
        (void)snprintf(ret_text, bytes, "%s",
                       follower->is_stale ? "list: the group's list is too old (--max-age)" : "");
    for (uint32_t i = follower_parts(follower, parts); i-- > 0;) {
        if (is_for_member && strcmp(parts[i].name, "own") == 0)
            parts[i].trouble = own_feed_disk_trouble(follower->own);
        if (parts[i].trouble != NULL) (void)snprintf(ret_text, bytes, "%s: %s", parts[i].name, parts[i].trouble);
    }
}

static void follower_progress(void *context, struct own_progress *ret_progress) {
    const struct list_follower *follower = context;
    const struct outlets *outlets = &follower->outlets;
    *ret_progress = (struct own_progress){.height = copy_facts(follower->copy)->height,
                                          .date_s = copy_facts(follower->copy)->as_of_us / 1000000,
                                          .is_applied = outlets->has_begun && !outlets_are_busy(outlets)};
    for (uint32_t i = 0; i < outlets->count; i++) {
        const struct list_outlet *outlet = outlets->places[i].outlet;
        ret_progress->is_applied &= outlet->trouble(outlet) == NULL;
        if (outlet->counts != NULL) ret_progress->dropped_packets += outlet->counts(outlet).dropped_packets;
    }
    follower_put_trouble(follower, true, ret_progress->trouble, sizeof ret_progress->trouble);
}

/* Returns whether all are well. */
static bool follower_watch_parts(struct list_follower *follower) {
    struct follower_part parts[FOLLOWER_PARTS_MAX];
    bool are_well = true;
    for (uint32_t i = 0, count = follower_parts(follower, parts); i < count; i++) {
        bool is_troubled = parts[i].trouble != NULL;
        if (complaint_is_news(&follower->complaints[i], parts[i].trouble))
            node_log(is_troubled ? LOG_ERROR : LOG_INFO, "%s: %s", parts[i].name,
                     is_troubled ? parts[i].trouble : "it works again");
        are_well &= !is_troubled;
    }
    return are_well;
}

static void follower_watch_age(struct list_follower *follower) {
    char time[RFC3339_BYTES], now[RFC3339_BYTES];
    const struct copy_facts *facts = copy_facts(follower->copy);
    if (facts->height == 0) return;
    bool is_expired = follower_is_expired(follower);
    bool is_ahead = follower_list_is_ahead(follower);
    bool is_stale = is_expired || is_ahead || follower_age_us(follower) > follower->settings.max_age_us;
    bool turns = is_expired != follower->outlets.is_expired;
    if (is_stale && (turns || !follower->is_stale))
        node_log(LOG_ERROR, "the list dates from %s, %s; this machine's clock shows %s",
                 rfc3339_put(facts->as_of_us, RFC3339_SECONDS, time),
                 is_expired ? "and has expired: it blocks nothing (--expire)"
                 : is_ahead ? "which is in the future, so its age is unknown; it stays in force"
                            : "which is too long ago (--max-age); it stays in force",
                 rfc3339_put(host_clock_us(), RFC3339_SECONDS, now));
    if (!is_stale && follower->is_stale) node_log(LOG_INFO, "the list is fresh again");
    follower->is_stale = is_stale;
    if (turns || !follower->outlets.has_begun) outlets_show_all(&follower->outlets, is_expired);
}

static void follower_tend(struct list_follower *follower, bool is_last) {
    follower_count_entries(follower);
    bool may_retry = is_last || follower->ticks++ % FOLLOWER_RETRY_TICKS == 0;
    char trouble[sizeof follower->trouble] = "";
    follower_put_trouble(follower, false, trouble, sizeof trouble);
    follower->are_settings_unsaved |= strcmp(trouble, follower->trouble) != 0;
    memcpy(follower->trouble, trouble, sizeof trouble);
    if (may_retry || follower->files_trouble.text[0] == '\0') follower_save_files(follower);
    if (follower->mirror != NULL && (may_retry || mirror_trouble(follower->mirror) == NULL))
        mirror_tend(follower->mirror, follower->copy, uv_now(follower->tick.loop), is_last);
    /* Last, so that the file system commits the mirror's files with this sync, and not in a transaction of their own. */
    if (may_retry || !follower->journal.is_behind) journal_tend(&follower->journal, follower->copy);
}

/* A whole list leaves megabytes of freed buffers between the entries, which glibc would keep. */
static void follower_give_memory_back(struct list_follower *follower) {
#ifdef __GLIBC__
    if (follower->has_had_news) (void)malloc_trim(0);
#endif
    follower->has_had_news = false;
}

static void follower_on_tick(uv_timer_t *timer) {
    struct list_follower *follower = timer->data;
    if (follower->outlets.is_held)
        follower->outlets.is_held = follower->ticks < FOLLOWER_HELD_TICKS && own_feed_trouble(follower->own) == NULL;
    host_clock_tend(copy_facts(follower->copy)->height > 0);
    follower_watch_age(follower);
    follower_tend(follower, false);
    if (follower->own != NULL) own_feed_tend(follower->own);
    (void)follower_watch_parts(follower);
    follower_give_memory_back(follower);
    follower->on_tick(follower);
}

static void follower_on_ending_tick(uv_timer_t *timer) {
    const struct list_follower *follower = timer->data;
    if (!outlets_are_busy(&follower->outlets)) uv_stop(timer->loop);
}

/* What the sources say. */

/* The lineage is on the disk before the first list of a new chain, and forgets the old genesis only after it. */
static void follower_store_news(struct list_follower *follower, const struct copy_outcome *outcome) {
    struct lineage *lineage = follower->settings.lineage;
    const struct hash *chain = &copy_facts(follower->copy)->chain;
    char digits[2 * HASH_BYTES + 1];
    journal_note(&follower->journal, follower->copy, outcome);
    follower->is_history_unsaved |= outcome->is_anew || copy_facts(follower->copy)->epoch != outcome->before.epoch;
    if (outcome->is_second_history) follower->second_history_us = host_clock_us();
    if (!hash_equal(&outcome->before.chain, chain)) follower->second_history_us = 0;
    if (lineage == NULL || outcome->before.height == 0 || hash_equal(&outcome->before.chain, chain)) return;
    lineage->is_unsaved |= !follower->journal.is_behind;
    bytes_to_hex(chain->bytes, HASH_BYTES, digits);
    node_log(LOG_INFO, "the member has gone on as a successor, and this host with it: chain %.16s", digits);
    /* The new list may have a ban that was lifted, and only the member's answer shows that. */
    if (follower->own != NULL && follower->own->retry_ms > 0 && !follower->own->is_done)
        own_feed_renew(follower->own);
}

static void follower_on_lineage(void *context) { follower_save_files(context); }

static void follower_on_news(void *context, const struct copy_outcome *outcome, const char *url) {
    struct list_follower *follower = context;
    const struct copy_facts *facts = copy_facts(follower->copy);
    host_clock_hear(facts->as_of_us);
    follower_store_news(follower, outcome);
    if (!follower->settings.is_once) outlets_show_news(&follower->outlets, outcome, follower_is_expired(follower));
    follower_count_entries(follower);
    if (follower->mirror != NULL) mirror_note(follower->mirror, outcome);
    follower->has_had_news = true;
    follower->changes += outcome->subjects_count;
    node_log(outcome->is_anew ? LOG_INFO : LOG_DEBUG, "height %" PRIu64 " from %s: %" PRIu64 " entries",
             facts->height, url, facts->entries);
    if (!outcome->is_anew && facts->epoch != outcome->before.epoch)
        node_log(LOG_INFO, "the group has changed its members or keys: epoch %" PRIu64, facts->epoch);
}

static void follower_on_entered(void *context, unsigned missing) {
    struct list_follower *follower = context;
    if (follower->has_failed || follower->accepts_sandbox(follower, missing)) return;
    follower->has_failed = true;
    uv_stop(follower->tick.loop);
}

/* Without an answer the outlets get the stored list, since a reboot empties a firewall. */
static void follower_end_if_done(void *context) {
    struct list_follower *follower = context;
    if (!follower->are_turns_done || (follower->own != NULL && !follower->own->is_done)) return;
    follower->is_ending = true;
    follower_watch_age(follower);
    if (follower->own != NULL) outlets_show_own(&follower->outlets);
    follower->has_failed |= follower->is_stale || copy_facts(follower->copy)->height == 0;
    MUST(uv_timer_start(&follower->tick, follower_on_ending_tick, 0, FOLLOWER_ENDING_TICK_MS));
}

static void follower_on_done(void *context, bool has_answer) {
    struct list_follower *follower = context;
    follower->are_turns_done = true;
    follower->has_failed |= !has_answer;
    follower_end_if_done(follower);
}

static void follower_on_own_news(void *context) {
    struct list_follower *follower = context;
    follower->has_had_news = true;
    follower->outlets.is_held &= follower->own->heard_us == 0;
    if (!follower->settings.is_once) outlets_show_own(&follower->outlets);
    follower_count_entries(follower);
    if (follower->lifted.is_unsaved && follower->files_trouble.text[0] == '\0') follower_save_files(follower);
}

static const char *follower_failing_outlet(void *context) {
    const struct outlets *outlets = &((const struct list_follower *)context)->outlets;
    for (const struct outlets_place *place = outlets->places; place < outlets->places + outlets->count; place++)
        if (place->outlet->trouble(place->outlet) != NULL) return place->name;
    return NULL;
}

static const struct own_feed_listener follower_own_listener = {follower_on_own_news, follower_on_entered,
                                                               follower_end_if_done, follower_progress};
static const struct turns_listener follower_listener = {follower_on_news, follower_on_lineage, follower_on_entered,
                                                        follower_on_done, follower_failing_outlet};

bool follower_run(struct list_follower *follower, uv_loop_t *loop) {
    const struct copy_facts *facts = copy_facts(follower->copy);
    bool is_once = follower->settings.is_once;
    MUST(uv_timer_init(loop, &follower->tick));
    follower->tick.data = follower;
    if (follower->settings.lineage != NULL)
        journal_load_lineage(follower->journal.directory, follower->settings.lineage);
    journal_load(&follower->journal, follower->copy);
    follower_load_history(follower);
    if (facts->height > 0)
        node_log(LOG_INFO, "height %" PRIu64 " from %s: %" PRIu64 " entries", facts->height,
                 follower->journal.directory, facts->entries);
    if (follower->own != NULL) {
        own_feed_load(follower->own, follower->journal.directory, &follower->settings, follower->expire_us);
        follower->own->copy.overrides.on_change = follower_on_override;
        follower->own->copy.overrides.context = follower;
        follower->outlets.is_held =
            !is_once && follower->own->heard_us == 0 && follower->own->copy.overrides.position == 0;
    }
    follower->are_settings_unsaved = true;
    follower->outlets.on_entry = follower->logs_changes ? follower_name_entry : NULL;
    follower->outlets.context = follower;
    if (!is_once) follower_watch_age(follower);
    if (follower->own != NULL) {
        follower_on_own_news(follower);
        own_feed_start(follower->own, loop, &follower_own_listener, follower);
    }
    follower_tend(follower, false);
    follower->turns = turns_start(loop, &follower->settings, follower->copy, &follower_listener, follower);
    if (!is_once) MUST(uv_timer_start(&follower->tick, follower_on_tick, FOLLOWER_TICK_MS, FOLLOWER_TICK_MS));
    (void)uv_run(loop, UV_RUN_DEFAULT);
    follower_tend(follower, true);
    if (follower->own != NULL) own_feed_stop(follower->own);
    bool are_well = follower_watch_parts(follower);
    if (is_once) follower->on_tick(follower);
    turns_close(follower->turns);
    uv_close((uv_handle_t *)&follower->tick, NULL);
    return !follower->has_failed && (!is_once || (follower->is_ending && are_well));
}

#include "lists_cli/lookup/this_host.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/screen.h"
#include "follow/stored.h"
#include "home/directory.h"
#include "home/group_file.h"
#include "home/owner.h"
#include "lists_cli/lookup/wall_view.h"
#include "sightings/blocking.h"

/* A follower notes only every ten minutes that it has heard its member. */
#define THIS_HOST_SILENT_US (UINT64_C(11) * 60 * 1000000)

struct this_host {
    const struct local_host *settings;
    const char *topic;
    struct genesis genesis;
    struct copy_trust trust;
    struct stored_state *state; /* NULL after a failure */
    struct config_detail failure;
    struct blocking_view view;
    struct blocking_counts counts;
};

/* The view. */

static bool this_host_entry(void *context, enum blocking_list list, struct slice subject,
                            struct list_entry *ret_entry) {
    const struct this_host *host = context;
    return stored_entry(host->state, list == BLOCKING_OWN ? OVERLAY_OWN : OVERLAY_GROUP, subject, ret_entry);
}

static bool this_host_frees(const struct override_set *set, const struct subject *subject,
                            struct blocking_sparing *ret_reason) {
    char room[PREFIX_TEXT_BYTES];
    const struct override *found = override_set_find(set, subject);
    if (found == NULL || ret_reason == NULL) return found != NULL;
    (void)screen_cleaned(override_text(found, room), ret_reason->entry, sizeof ret_reason->entry);
    ret_reason->until_us = found->time_s * 1000000;
    return true;
}

static enum blocking_sparer this_host_spare(void *context, const struct subject *subject,
                                            struct blocking_sparing *ret_reason) {
    const struct stored_state *state = ((const struct this_host *)context)->state;
    if (!allowlist_covers(&state->outlets.allowed, subject)) return SPARED_BY_NOTHING;
    if (this_host_frees(&state->own.overrides.sets[OVERRIDE_ALLOWED], subject, ret_reason)) return SPARED_BY_ALLOW;
    if (this_host_frees(&state->own.overrides.sets[OVERRIDE_OBJECTED], subject, ret_reason))
        return SPARED_BY_OBJECTION;
    for (size_t i = 0; i < OVERRIDE_ORIGINS && ret_reason != NULL; i++) {
        if (!this_host_frees(&state->own.overrides.kept.sets[i], subject, ret_reason)) continue;
        memcpy(ret_reason->origin, THIS_HOST_KEPT, sizeof THIS_HOST_KEPT);
        return SPARED_BY_HOST;
    }
    for (const struct allowed_part *part = state->host.first; part != NULL && ret_reason != NULL; part = part->next) {
        if (!this_host_frees(&part->set, subject, ret_reason)) continue;
        (void)screen_cleaned(part->place, ret_reason->origin, sizeof ret_reason->origin);
        break;
    }
    return SPARED_BY_HOST;
}

/* Opening. */

struct this_host *this_host_open(const struct local_host *settings, const char *topic, const struct hash *chain) {
    const char *followed = local_host_option(settings, "--topic");
    if (strcmp(topic, followed != NULL ? followed : TOPIC_THREATS) != 0 || settings->genesis == NULL) return NULL;
    struct this_host *host = calloc(1, sizeof *host);
    CHECK(host != NULL);
    host->settings = settings;
    host->topic = topic;
    /* On a member's machine root acts as the member's user, to whom the follower's files are closed. */
    owner_name(settings->genesis);
    owner_name(settings->state);
    if (genesis_load(settings->genesis, &host->genesis, &host->failure) != STATUS_OK) return host;
    host->trust = (struct copy_trust){.genesis = &host->genesis, .topic = slice_of_text(topic)};
    owner_enter(settings->state);
    const struct hash own = stored_chain(settings->state, &host->genesis);
    bool is_foreign = chain != NULL && !hash_equal(chain, &own);
    if (!is_foreign) host->state = stored_open(settings->state, &host->trust, command_wall_us(), &host->failure);
    owner_leave();
    if (is_foreign) {
        free(host);
        return NULL;
    }
    if (host->state == NULL) return host;
    struct overlay *lists = &host->state->own.overlay;
    host->view = (struct blocking_view){.context = host,
                                        .filter = &lists->filter,
                                        .has_covers = {[BLOCKING_OWN] = lists->choices[OVERLAY_OWN].has_covers,
                                                       [BLOCKING_GROUP] = lists->choices[OVERLAY_GROUP].has_covers},
                                        .entry = this_host_entry,
                                        .spare = this_host_spare};
    return host;
}

bool this_host_has_left(const char *directory) {
    const struct local_host *settings = &local_machine()->host;
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    struct hash chain;
    if (!local_machine()->is_host || settings->genesis == NULL || options_is_url(directory) ||
        config_path(directory, GENESIS_FILE, path, sizeof path) != STATUS_OK)
        return false;
    struct genesis *both = calloc(2, sizeof *both);
    CHECK(both != NULL);
    owner_name(settings->genesis);
    owner_name(settings->state);
    bool is_read = genesis_load(path, &both[0], &detail) == STATUS_OK &&
                   genesis_load(settings->genesis, &both[1], &detail) == STATUS_OK;
    if (is_read) genesis_chain(&both[0], &chain);
    bool has_left = is_read && OWNER_CALL(settings->state, stored_has_left(settings->state, &both[1], &chain));
    free(both);
    return has_left;
}

void this_host_close(struct this_host *host) {
    if (host != NULL && host->state != NULL) stored_close(host->state);
    free(host);
}

const char *this_host_failure(const struct this_host *host) {
    return host->state == NULL ? host->failure.text : NULL;
}

const char *this_host_allow_path(const struct this_host *host) {
    return local_host_option(host->settings, "--allow");
}

/* Answers. */

json_t *this_host_explain(struct this_host *host, const struct subject *subject) {
    struct blocking blocking;
    struct text text = {0};
    if (host->state == NULL) return NULL;
    blocking_explain(&host->view, subject, &blocking);
    blocking_put(&text, &blocking);
    json_t *json = json_loadb(text.data, text.bytes, 0, NULL);
    text_free(&text);
    return json;
}

/* The union of the two lists has an entry wherever one of them blocks something. */
static void this_host_count(void *context, const struct list_entry *united) {
    struct this_host *host = context;
    struct list_entry entry;
    for (enum blocking_list list = 0; list < BLOCKING_LISTS; list++)
        if (this_host_entry(host, list, united->subject, &entry))
            blocking_count(&host->view, list, &entry, &host->counts);
}

/* A follower that starts meanwhile waits for the lock. */
static bool this_host_is_stopped(const struct this_host *host) {
    struct config_detail detail;
    int hold;
    if (directory_hold(host->settings->state, &hold, &detail) != STATUS_OK) return false;
    directory_release(hold);
    return true;
}

static void this_host_note(json_t *troubles, bool is_so, const char *sentence) {
    if (is_so) MUST(json_array_append_new(troubles, command_json_text(sentence)));
}

static json_t *this_host_kept(const struct kept_overrides *kept) {
    static const char *const origins[] = {"allow", "objection", "lift"};
    char room[PREFIX_TEXT_BYTES];
    json_t *all = json_array();
    for (enum override_origin origin = 0; origin <= OVERRIDE_LIFTED; origin++)
        for (const struct override *at = kept->sets[origin].at;
             at != NULL && at < kept->sets[origin].at + kept->sets[origin].count; at++)
            MUST(json_array_append_new(all, json_pack("{s:o, s:s, s:I}", "entry",
                                                      command_json_text(override_text(at, room)), "by",
                                                      origins[origin], "until_us",
                                                      (json_int_t)num_min_u64(at->time_s, UINT32_MAX) * 1000000)));
    return all;
}

json_t *this_host_describe(struct this_host *host) {
    const struct stored_state *state = host->state;
    if (state == NULL)
        return json_pack("{s:s, s:[o]}", "topic", host->topic, "troubles", command_json_text(host->failure.text));
    json_t *troubles = json_array();
    bool is_silent = state->heard_us > 0 && state->heard_us + THIS_HOST_SILENT_US < command_wall_us();
    this_host_note(
        troubles, this_host_is_stopped(host),
        "its follower does not run, so nothing changes in the firewall; see: systemctl status credimus-follow@nftables");
    this_host_note(troubles, state->settings.trouble[0] != '\0', state->settings.trouble);
    this_host_note(troubles, state->is_expired, "the group's list has expired, and blocks nothing");
    this_host_note(troubles, state->is_own_expired, "the member's own list has expired, and blocks nothing");
    host->counts = (struct blocking_counts){0};
    overlay_each(&state->own.overlay, this_host_count, host);
    return json_pack("{s:s, s:o*, s:o, s:o, s:I, s:I, s:I, s:o, s:o}", "topic", host->topic, "kernel",
                     wall_view_read(NULL), "troubles", troubles, "kept", this_host_kept(&state->own.overrides.kept),
                     "blocked", (json_int_t)host->counts.blocked, "by_own",
                     (json_int_t)host->counts.by_list[BLOCKING_OWN], "by_group",
                     (json_int_t)host->counts.by_list[BLOCKING_GROUP], "silent_since_us",
                     is_silent ? json_integer((json_int_t)state->heard_us) : json_null(), "as_of_us",
                     copy_facts(state->copy)->height > 0 ? json_integer((json_int_t)copy_facts(state->copy)->as_of_us)
                                                         : json_null());
}

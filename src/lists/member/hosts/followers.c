#include "hosts/followers.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/render.h"
#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"
#include "hosts/applied.h"
#include "hosts/hosts.h"
#include "http/metrics.h"
#include "http/server/state.h"
#include "wire/lists/delta.h"

/* One that waits for changes comes back every 20 seconds. */
enum { FOLLOWERS_SILENT_US = 60 * 1000000 };
/* Fetching and applying even a large list takes less. */
enum { FOLLOWERS_STUCK_US = 30 * 1000000 };
/* Long enough for a reboot. */
enum { FOLLOWERS_GONE_US = 900 * 1000000 };
/* Tokens that get a series of their own. */
enum { FOLLOWERS_LABELLED = 256 };

/* Visits. */

static struct follower_visit **followers_set_of(struct followers *followers, const struct follower_name *name) {
    struct hash hash;
    uint32_t number;
    sha256_of(slice_of(name, sizeof *name), &hash);
    memcpy(&number, hash.bytes, sizeof number);
    size_t set = name->token[0] != '\0' ? number % FOLLOWERS_NAMED_SETS
                                        : FOLLOWERS_NAMED_SETS + number % FOLLOWERS_ANONYMOUS_SETS;
    return followers->slots + set * FOLLOWERS_SET_SLOTS;
}

/* In a full set a token replaces a follower of its own if it can, so that one with many addresses forgets mostly itself. */
static bool followers_goes_first(const struct follower_visit *a, const struct follower_visit *b, const char *token) {
    bool is_a_own = strcmp(a->name.token, token) == 0, is_b_own = strcmp(b->name.token, token) == 0;
    return is_a_own != is_b_own ? is_a_own : a->last_mono_us < b->last_mono_us;
}

static struct follower_visit *followers_slot_of(struct followers *followers, const struct follower_name *name) {
    struct follower_visit **set = followers_set_of(followers, name), **slot = set;
    for (struct follower_visit **at = set; at < set + FOLLOWERS_SET_SLOTS && *slot != NULL; at++) {
        if (*at != NULL && memcmp(&(*at)->name, name, sizeof *name) == 0) return *at;
        if (*at == NULL || followers_goes_first(*at, *slot, name->token)) slot = at;
    }
    followers->forgotten += *slot != NULL;
    if (*slot == NULL) *slot = malloc(sizeof **slot);
    CHECK(*slot != NULL);
    **slot = (struct follower_visit){.name = *name};
    return *slot;
}

static struct follower_name followers_name_of(const struct request *request) {
    struct follower_name name = {0};
    memcpy(name.topic, request->topic, strlen(request->topic));
    memcpy(name.token, request->caller.name, strlen(request->caller.name));
    (void)caller_spell_address(request, name.address);
    return name;
}

static struct follower_visit *followers_visit_of(const struct request *request) {
    const struct replica_time now = http_now(request->http);
    const struct follower_name name = followers_name_of(request);
    struct follower_visit *visit = followers_slot_of(&hosts_of(request->http)->followers, &name);
    if (visit->visits++ == 0) visit->first_us = now.wall_us;
    visit->last_us = now.wall_us;
    visit->last_mono_us = now.mono_us;
    return visit;
}

static enum status followers_span(struct http *http, const struct follower_visit *visit, struct list_span *ret_span) {
    const struct http_backend *backend = http_backend(http);
    return backend->span(backend->context, slice_of_text(visit->name.topic), visit->height, ret_span);
}

/* A follower that is ahead of a member that is up to date has its list from elsewhere, such as from before a restore. */
bool followers_lacks_list(struct http *http, const struct follower_visit *visit) {
    struct list_span span;
    uint64_t since_us;
    enum status status = followers_span(http, visit, &span);
    return status == STATUS_NOT_FOUND || (status == STATUS_OK && span.has_news) ||
           (status == STATUS_TOO_EARLY && !http_is_stale(http, &since_us));
}

static bool followers_lacks_own(struct http *http, const struct follower_visit *visit) {
    const struct own_topic *topic = own_lists_find(&hosts_of(http)->fleet.own, slice_of_text(visit->name.topic));
    return !visit->progress.is_applied || topic == NULL || visit->own_position != topic->shown ||
           visit->overrides_position != own_overrides_position(&topic->overrides);
}

static uint64_t followers_stalled_since(const struct follower_visit *visit, uint64_t stalled_us, bool has_moved,
                                        bool lacks) {
    if (!lacks) return 0;
    return has_moved || stalled_us == 0 ? visit->last_mono_us : stalled_us;
}

void followers_keep_trouble(char ret_trouble[FOLLOWER_TROUBLE_BYTES], const char *text) {
    (void)snprintf(ret_trouble, FOLLOWER_TROUBLE_BYTES, "%s", text != NULL ? text : "");
    for (char *at = ret_trouble; *at != '\0'; at++)
        if (*at < ' ' || *at > '~') *at = '?';
}

/* One that has no list yet names no height, and shows itself by its header. */
void followers_note(const struct request *request) {
    const char *unapplied = MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, DELTA_UNAPPLIED_HEADER);
    if (!request->delta.has_since && unapplied == NULL) return;
    struct follower_visit *visit = followers_visit_of(request);
    bool has_moved = request->delta.has_since && request->delta.since != visit->asked_height;
    if (request->delta.has_since) visit->height = visit->asked_height = request->delta.since;
    visit->list_mono_us = visit->last_mono_us;
    followers_keep_trouble(visit->unapplied, unapplied);
    visit->list_stalled_us =
        followers_stalled_since(visit, visit->list_stalled_us, has_moved, followers_lacks_list(request->http, visit));
}

void followers_note_own(const struct request *request) {
    struct follower_visit *visit = followers_visit_of(request);
    bool has_moved = visit->own_position != request->delta.since ||
                     visit->overrides_position != hosts_part(request)->own.overrides_since;
    visit->is_host = true;
    visit->own_position = request->delta.since;
    visit->overrides_position = hosts_part(request)->own.overrides_since;
    visit->own_mono_us = http_now(request->http).mono_us;
    visit->progress = hosts_part(request)->own_wanted.progress;
    applied_note(visit);
    benefit_add(&hosts_of(request->http)->fleet.benefit, slice_of_text(request->topic), BENEFIT_DROPPED,
                drop_counter_advance(&visit->drops, visit->progress.dropped_packets), visit->last_us / 1000000);
    visit->height = num_max_u64(visit->height, visit->progress.height);
    visit->own_stalled_us =
        followers_stalled_since(visit, visit->own_stalled_us, has_moved, followers_lacks_own(request->http, visit));
}

void followers_forget(struct followers *followers, const char *token) {
    for (struct follower_visit **set = followers->slots; set < followers->slots + FOLLOWERS_MAX;
         set += FOLLOWERS_SET_SLOTS) {
        size_t kept = 0;
        for (size_t i = 0; i < FOLLOWERS_SET_SLOTS; i++) {
            struct follower_visit *visit = set[i];
            set[i] = NULL;
            if (visit != NULL && strcmp(visit->name.token, token) != 0)
                set[kept++] = visit;
            else
                free(visit);
        }
    }
}

void followers_free(struct followers *followers) {
    for (size_t i = 0; i < FOLLOWERS_MAX; i++) free(followers->slots[i]);
}

/* What readers see. */

enum follower_state { FOLLOWER_CURRENT, FOLLOWER_BEHIND, FOLLOWER_SILENT, FOLLOWER_STATES };
static const char *const follower_state_names[FOLLOWER_STATES] = {"current", "behind", "silent"};

/* One that has stopped asking for the own list, but follows on, no longer counts as a host. */
static bool followers_is_host(const struct follower_visit *visit) {
    return visit->is_host && visit->own_mono_us + FOLLOWERS_SILENT_US >= visit->last_mono_us;
}

/* A host's word is the newer one, since it breaks a waiting request off for news. */
const char *followers_trouble(const struct follower_visit *visit) {
    if (followers_is_host(visit) && visit->progress.trouble[0] != '\0') return visit->progress.trouble;
    return visit->unapplied[0] != '\0' ? visit->unapplied : NULL;
}

static enum follower_state followers_state_of(struct http *http, const struct follower_visit *visit) {
    if (http_now(http).mono_us - visit->last_mono_us > FOLLOWERS_SILENT_US) return FOLLOWER_SILENT;
    bool lacks = visit->unapplied[0] != '\0' || followers_lacks_list(http, visit) ||
                 (followers_is_host(visit) && followers_lacks_own(http, visit));
    return lacks ? FOLLOWER_BEHIND : FOLLOWER_CURRENT;
}

const char *followers_state_name(struct http *http, const struct follower_visit *visit) {
    return follower_state_names[followers_state_of(http, visit)];
}

bool followers_is_ahead(struct http *http, const struct follower_visit *visit) {
    struct list_span span;
    return followers_span(http, visit, &span) == STATUS_TOO_EARLY;
}

/* Only requests count, so a follower that asks seldom is not stuck in between. */
bool followers_is_stuck(struct http *http, const struct follower_visit *visit) {
    return (visit->list_stalled_us > 0 && visit->list_mono_us >= visit->list_stalled_us + FOLLOWERS_STUCK_US &&
            followers_lacks_list(http, visit)) ||
           (visit->own_stalled_us > 0 && visit->own_mono_us >= visit->own_stalled_us + FOLLOWERS_STUCK_US &&
            followers_is_host(visit));
}

/* `named` is the one that the health names so far. */
static void followers_look_at_failing(struct http *http, const struct token_table *table,
                                      const struct follower_visit *visit, struct follower_name *named,
                                      struct followers_health *health) {
    if (http_now(http).mono_us - visit->last_mono_us > FOLLOWERS_GONE_US ||
        (followers_trouble(visit) == NULL && !followers_is_stuck(http, visit)))
        return;
    const struct api_token *token = caller_token_named(http, table, visit->name.token);
    if (token == NULL || token->revoked_us != 0) return;
    if (health->failing++ > 0 && memcmp(named, &visit->name, sizeof visit->name) < 0) return;
    *named = visit->name;
    health->name = visit->name.token;
    health->address = visit->name.address;
    health->says = followers_trouble(visit);
    health->is_ahead = followers_is_ahead(http, visit);
}

/* A host is expected if it has enrolled, or has asked for the own list. Other followers may have turned to another member. */
static void followers_look_at_silent(struct http *http, const struct api_token *token, uint64_t heard_us,
                                     struct followers_health *health) {
    const struct replica_time now = http_now(http);
    uint64_t silent_us = num_min_u64(now.mono_us - num_max_u64(heard_us, http->metrics.started_us),
                                     now.wall_us - num_min_u64(now.wall_us, token->created_us));
    bool is_expected = heard_us > 0 || (token->is_enrolled && token->has_own_too);
    if (!is_expected || token->revoked_us != 0 || silent_us <= FOLLOWERS_GONE_US || health->silent++ > 0) return;
    health->token = token;
    health->silent_us = silent_us;
}

/* Callers without a token are left out, or any stranger could raise an alarm. */
struct followers_health followers_look(struct http *http) {
    const struct token_table *table = caller_table(http);
    struct followers_health health = {0};
    struct follower_name named = {0};
    uint64_t heard_us[TOKENS_MAX] = {0};
    for (size_t i = 0; i < (size_t)FOLLOWERS_SET_SLOTS * FOLLOWERS_NAMED_SETS; i++) {
        const struct follower_visit *visit = hosts_of(http)->followers.slots[i];
        if (visit == NULL) continue;
        followers_look_at_failing(http, table, visit, &named, &health);
        for (uint32_t t = 0; visit->is_host && t < table->count; t++)
            if (strcmp(table->at[t].name, visit->name.token) == 0)
                heard_us[t] = num_max_u64(heard_us[t], visit->last_mono_us);
    }
    for (uint32_t t = 0; t < table->count; t++) followers_look_at_silent(http, &table->at[t], heard_us[t], &health);
    return health;
}

static int followers_compare(const void *first, const void *second) {
    const struct follower_visit *const *a = first, *const *b = second;
    return memcmp(&(*a)->name, &(*b)->name, sizeof(struct follower_name));
}

/* By topic, token and address. The caller frees the array. */
static const struct follower_visit **followers_sorted(const struct followers *followers, size_t *ret_count) {
    const struct follower_visit **visits = calloc(FOLLOWERS_MAX, sizeof(struct follower_visit *));
    size_t count = 0;
    CHECK(visits != NULL);
    for (size_t i = 0; i < FOLLOWERS_MAX; i++)
        if (followers->slots[i] != NULL) visits[count++] = followers->slots[i];
    qsort(visits, count, sizeof(struct follower_visit *), followers_compare);
    *ret_count = count;
    return visits;
}

static void followers_put_one(struct text *text, struct http *http, const struct follower_visit *visit) {
    char time[RFC3339_BYTES];
    text_format(text, "{\"topic\": \"%s\"", visit->name.topic);
    render_word(text, "token", visit->name.token[0] != '\0' ? visit->name.token : NULL);
    render_word(text, "address", visit->name.address[0] != '\0' ? visit->name.address : NULL);
    render_word(text, "state", followers_state_name(http, visit));
    render_word(text, "first_visit", rfc3339_put(visit->first_us, RFC3339_SECONDS, time));
    render_word(text, "last_visit", rfc3339_put(visit->last_us, RFC3339_SECONDS, time));
    if (followers_is_host(visit))
        text_format(text, ", \"applied\": %s, \"dropped_packets\": %" PRIu64,
                    visit->progress.is_applied ? "true" : "false", text_readable(visit->progress.dropped_packets));
    applied_put_kept(text, visit);
    if (followers_is_stuck(http, visit)) text_put_text(text, ", \"stuck\": true");
    if (followers_trouble(visit) != NULL) {
        text_put_text(text, ", \"trouble\": ");
        text_put_string(text, slice_of_text(followers_trouble(visit)));
    }
    text_format(text, ", \"last_visit_us\": %" PRIu64, visit->last_us);
    text_format(text, ", \"height\": %" PRIu64 ", \"visits\": %" PRIu64 "}", text_readable(visit->height),
                visit->visits);
}

void followers_handle(struct request *request) {
    const struct followers *followers = &hosts_of(request->http)->followers;
    struct text text = {0};
    size_t count;
    const struct follower_visit **visits = followers_sorted(followers, &count);
    text_put_text(&text, "{\"followers\": [");
    for (size_t i = 0; i < count; i++) {
        if (i > 0) text_put_text(&text, ",\n");
        followers_put_one(&text, request->http, visits[i]);
    }
    free(visits);
    text_format(&text, "], \"forgotten\": %" PRIu64 ", \"final_height\": %" PRIu64 "}\n", followers->forgotten,
                http_certified_height(request->http));
    answer_json(request, MHD_HTTP_OK, &text);
}

/* One series for each topic and token, whatever its addresses. A token that was revoked is not expected back. */
static void followers_put_last_visits(struct text *text, struct http *http, const struct follower_visit **visits,
                                      size_t count) {
    const struct token_table *table = caller_table(http);
    uint64_t last_us = 0, series = 0;
    metrics_put_head(text, "follower_last_visit_seconds", "gauge", "When a token last followed a list, since 1970.");
    for (size_t i = 0; i < count && series < FOLLOWERS_LABELLED; i++) {
        const struct follower_name *name = &visits[i]->name;
        last_us = num_max_u64(last_us, visits[i]->last_us);
        if (i + 1 < count && memcmp(name, &visits[i + 1]->name, offsetof(struct follower_name, address)) == 0)
            continue;
        const struct api_token *token = name->token[0] != '\0' ? caller_token_named(http, table, name->token) : NULL;
        if (token != NULL && token->revoked_us == 0) {
            text_format(text, "credimus_follower_last_visit_seconds{topic=\"%s\",token=\"%s\"} %" PRIu64 "\n",
                        name->topic, name->token, last_us / 1000000);
            series++;
        }
        last_us = 0;
    }
}

/* Addresses are no labels: there may be thousands, and local services read metrics without a token. */
void followers_put_metrics(struct text *text, struct http *http) {
    uint64_t states[FOLLOWER_STATES] = {0};
    size_t count;
    const struct follower_visit **visits = followers_sorted(&hosts_of(http)->followers, &count);
    metrics_put_head(text, "followers", "gauge", "Followers of a list, by what their last visit showed.");
    for (size_t i = 0; i < count; i++) {
        const char *topic = visits[i]->name.topic;
        states[followers_state_of(http, visits[i])]++;
        if (i + 1 < count && strcmp(topic, visits[i + 1]->name.topic) == 0) continue;
        for (size_t state = 0; state < FOLLOWER_STATES; state++)
            text_format(text, "credimus_followers{topic=\"%s\",state=\"%s\"} %" PRIu64 "\n", topic,
                        follower_state_names[state], states[state]);
        memset(states, 0, sizeof states);
    }
    uint64_t troubled = 0;
    for (size_t i = 0; i < count; i++)
        troubled += followers_trouble(visits[i]) != NULL && followers_state_of(http, visits[i]) != FOLLOWER_SILENT;
    metrics_put_head(text, "followers_troubled", "gauge", "Followers that say that a part of them does not work.");
    text_format(text, "credimus_followers_troubled %" PRIu64 "\n", troubled);
    followers_put_last_visits(text, http, visits, count);
    free(visits);
}

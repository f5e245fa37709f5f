#include "hosts/host_records.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/render.h"
#include "base/num.h"
#include "health/member_health.h"
#include "hosts/allowed.h"
#include "hosts/hosts.h"
#include "http/server/state.h"
#include "text/array.h"

enum {
    /* A follower comes back every 20 seconds, and finds a member that has started within five. */
    HOST_ALIVE_US = 30 * 1000000,
    HOST_RETURN_US = 10 * 1000000,
    /* Two check-ins. */
    HOST_CALLER_US = 150 * 1000000,
    /* Long enough for a reboot, and short enough for its owner to hear within ten minutes. */
    HOST_SILENT_US = 300 * 1000000,
    HOST_ADDRESSES_SHOWN = 8,
};

/* Keeping them. */

static struct host_record *host_records_of(const struct host_records *records, const struct hash *token) {
    for (size_t i = 0; i < records->count; i++)
        if (hash_equal(&records->at[i].token, token)) return &records->at[i];
    return NULL;
}

const struct host_record *host_records_find(const struct http *http, const struct hash *token) {
    return host_records_of(&hosts_of(http)->records, token);
}

static struct host_record *host_records_make_room(struct host_records *records) {
    if (records->count < TOKENS_MAX) {
        records->at = array_extended(records->at, records->count, sizeof *records->at);
        return &records->at[records->count++];
    }
    struct host_record *idlest = records->at;
    for (size_t i = 1; i < records->count; i++)
        if (records->at[i].heard_us < idlest->heard_us) idlest = &records->at[i];
    return idlest;
}

struct host_record *host_records_hear(struct http *http, const struct api_token *token) {
    struct host_record *record = host_records_of(&hosts_of(http)->records, &token->hash);
    if (record == NULL) {
        record = host_records_make_room(&hosts_of(http)->records);
        *record = (struct host_record){.token = token->hash};
    }
    record->heard_us = http_now(http).mono_us;
    return record;
}

/* A machine may get a new id, but does not go back to the old one. */
void host_record_note_caller(struct host_record *record, uint64_t machine, uint64_t now_us) {
    if (machine != 0 && record->callers[1].machine == machine && record->callers[0].machine != 0)
        record->shared_us = record->callers[0].called_us;
    if (record->callers[0].machine != machine) record->callers[1] = record->callers[0];
    record->callers[0] = (struct host_caller){machine, now_us};
}

const char *host_record_trouble(const struct http *http, const struct host_record *record) {
    bool is_fresh = record != NULL && http_now(http).mono_us - record->checked_us <= HOST_SILENT_US;
    return is_fresh && record->trouble[0] != '\0' ? record->trouble : NULL;
}

/* Namesakes and clones. */

static bool host_records_is_other(const char *address, const char *caller, const char *const *own, size_t count) {
    for (size_t i = 0; i < count; i++)
        if (strcmp(own[i], address) == 0) return false;
    return strcmp(address, caller) != 0;
}

bool host_records_may_return(const struct http *http, const struct api_token *token) {
    return host_records_find(http, &token->hash) == NULL &&
           http_now(http).mono_us - http->metrics.started_us < HOST_RETURN_US;
}

/* Behind one NAT or proxy, only the machines' ids differ. */
bool host_records_is_elsewhere(const struct request *request, const struct api_token *token, uint64_t machine,
                               const char *const *addresses, size_t count) {
    char caller[INET6_ADDRSTRLEN] = "";
    const struct host_record *record = host_records_find(request->http, &token->hash);
    uint64_t now_us = http_now(request->http).mono_us;
    bool is_alive = record != NULL && record->enrolled_us > 0 && now_us - record->enrolled_us <= HOST_ALIVE_US;
    (void)caller_spell_address(request, caller);
    bool is_other = is_alive && host_records_is_other(record->enrolled_from, caller, addresses, count);
    for (size_t i = 0; i < FOLLOWERS_MAX; i++) {
        const struct follower_visit *visit = hosts_of(request->http)->followers.slots[i];
        if (visit == NULL || now_us - visit->last_mono_us > HOST_ALIVE_US ||
            strcmp(visit->name.token, token->name) != 0)
            continue;
        is_alive = true;
        is_other |= host_records_is_other(visit->name.address, caller, addresses, count);
    }
    if (record == NULL) return is_other;
    /* One whose follower has stopped still says so. */
    is_alive |= record->trouble[0] != '\0' && now_us - record->checked_us <= HOST_CALLER_US;
    for (const struct host_caller *at = record->callers; at < record->callers + 2; at++)
        is_other |=
            machine != 0 && at->machine != 0 && at->machine != machine && now_us - at->called_us <= HOST_CALLER_US;
    return is_alive && is_other;
}

/* The list. */

struct host_row {
    const struct api_token *token;
    const struct follower_visit *visit; /* the newest; NULL: none */
    const char *allowed[HOST_ADDRESSES_SHOWN];
    size_t allowed_count;
};

static int host_row_compare_names(const void *first, const void *second) {
    return strcmp(((const struct host_row *)first)->token->name, ((const struct host_row *)second)->token->name);
}

static struct host_row *host_row_named(struct host_row *rows, size_t count, const char *name) {
    struct api_token wanted = {0};
    (void)snprintf(wanted.name, sizeof wanted.name, "%s", name);
    return bsearch(&(struct host_row){.token = &wanted}, rows, count, sizeof *rows, host_row_compare_names);
}

static void host_row_add_address(struct host_row *row, const struct allow_entry *entry) {
    if (row == NULL || !entry->is_live || entry->covers.networks.count == 0 ||
        !hash_equal(&entry->key, &row->token->hash))
        return;
    for (size_t i = 0; i < row->allowed_count; i++)
        if (strcmp(row->allowed[i], entry->text) == 0) return;
    if (row->allowed_count < HOST_ADDRESSES_SHOWN) row->allowed[row->allowed_count++] = entry->text;
}

/* By name. A token that has expired stays, since its host has stopped working; one that is revoked was retired. */
static size_t host_rows_gather(struct http *http, struct host_row ret_rows[TOKENS_MAX]) {
    const struct own_allowlist *allowed = allowed_look(http);
    const struct token_table *table = caller_table(http);
    size_t count = 0;
    for (const struct api_token *token = table->at; token != NULL && token < table->at + table->count; token++)
        if (token->revoked_us == 0 && (token->role == ROLE_REPORT || token->role == ROLE_OWN))
            ret_rows[count++] = (struct host_row){.token = token};
    array_sort(ret_rows, count, sizeof *ret_rows, host_row_compare_names);
    for (size_t i = 0; i < FOLLOWERS_MAX; i++) {
        const struct follower_visit *visit = hosts_of(http)->followers.slots[i];
        struct host_row *row = visit != NULL ? host_row_named(ret_rows, count, visit->name.token) : NULL;
        if (row != NULL && (row->visit == NULL || row->visit->last_mono_us < visit->last_mono_us)) row->visit = visit;
    }
    for (unsigned kind = ALLOW_BOOK_DECLARED; kind <= ALLOW_BOOK_SEEN; kind++)
        for (size_t i = 0; i < allowed->books[kind].book.count; i++) {
            const struct allow_entry *entry = &allowed->books[kind].book.at[i];
            host_row_add_address(host_row_named(ret_rows, count, entry->holder), entry);
        }
    return count;
}

/* A host is expected to follow if it has enrolled, or has asked for the own list. Others may only report. */
static uint64_t host_row_silent_us(struct http *http, const struct host_row *row) {
    const struct replica_time now = http_now(http);
    bool is_expected =
        (row->visit != NULL && row->visit->is_host) || (row->token->is_enrolled && row->token->has_own_too);
    uint64_t heard_us = num_max_u64(row->visit != NULL ? row->visit->last_mono_us : 0, http->metrics.started_us);
    return is_expected
               ? num_min_u64(now.mono_us - heard_us, now.wall_us - num_min_u64(now.wall_us, row->token->created_us))
               : 0;
}

/* A list grows old at every host of a halted group, and is no fault of theirs. */
static const char *host_row_follower_trouble(struct http *http, const struct follower_visit *visit) {
    uint64_t since_us;
    if (visit == NULL || http_now(http).mono_us - visit->last_mono_us > HOST_SILENT_US) return NULL;
    const char *says = followers_trouble(visit);
    return says != NULL && (strncmp(says, "list: ", 6) != 0 || !http_is_stale(http, &since_us)) ? says : NULL;
}

struct host_health {
    const char *state, *cause; /* the second is NULL if all is well */
    char trouble[FOLLOWER_TROUBLE_BYTES + 64];
};

/* Alerts go by host_silent and follower_failing, which have other times (hosts/followers.c). So these causes have their own names. */
static struct host_health host_row_judge(struct http *http, const struct host_row *row) {
    struct host_health health = {.state = "trouble"};
    const struct host_record *record = host_records_find(http, &row->token->hash);
    const char *says = host_record_trouble(http, record);
    uint64_t silent_us = host_row_silent_us(http, row);
    if (says == NULL) says = host_row_follower_trouble(http, row->visit);
    if (says != NULL) {
        health.cause = HEALTH_HOSTS_WORD;
        (void)snprintf(health.trouble, sizeof health.trouble, "says: %s", says);
    } else if (silent_us > HOST_SILENT_US) {
        health.state = "silent";
        health.cause = "host_overdue";
        (void)snprintf(health.trouble, sizeof health.trouble, "has not asked for the list for %" PRIu64 " minutes%s",
                       silent_us / 60000000,
                       token_state_at(row->token, http_now(http).wall_us) == TOKEN_EXPIRED ? "; its token has expired"
                                                                                           : "");
    } else if (record != NULL && record->shared_us > 0 &&
               http_now(http).mono_us - record->shared_us <= HOST_CALLER_US) {
        health.cause = "host_cloned";
        (void)snprintf(health.trouble, sizeof health.trouble, "%s",
                       "shares its token with another machine; on the copy, run `credimus setup host` with a line");
    } else if (row->visit != NULL && followers_is_stuck(http, row->visit)) {
        health.cause = "host_stuck";
        (void)snprintf(health.trouble, sizeof health.trouble, "%s",
                       followers_is_ahead(http, row->visit) ? FOLLOWERS_AHEAD : FOLLOWERS_STUCK);
    } else {
        health.cause = row->visit == NULL && row->token->is_enrolled ? "host_awaited" : NULL;
        health.state = health.cause != NULL ? "waiting" : "ok";
    }
    return health;
}

static void host_row_put_state(struct text *text, struct http *http, const struct host_row *row) {
    const struct host_record *record = host_records_find(http, &row->token->hash);
    const struct host_health health = host_row_judge(http, row);
    render_word(text, "state", health.state);
    text_put_text(text, ", \"trouble\": ");
    if (health.trouble[0] != '\0')
        text_put_string(text, slice_of_text(health.trouble));
    else
        text_put_text(text, "null");
    text_format(text, ", \"observes\": %s", record != NULL && record->observes ? "true" : "false");
}

static void host_row_put_time(struct text *text, const char *name, uint64_t time_us) {
    if (time_us > 0)
        text_format(text, ", \"%s\": %" PRIu64, name, text_readable(time_us));
    else
        render_word(text, name, NULL);
}

static void host_row_put(struct text *text, struct http *http, const struct host_row *row) {
    const struct sighting_host *bans = sightings_find_host(hosts_of(http)->fleet.record, row->token->name);
    const struct follower_visit *visit = row->visit;
    text_format(text, "{\"name\": \"%s\"", row->token->name);
    host_row_put_state(text, http, row);
    render_word(text, "token", token_state_name(token_state_at(row->token, http_now(http).wall_us)));
    text_format(text, ", \"bans\": %" PRIu64, bans != NULL ? bans->live : 0);
    host_row_put_time(text, "last_ban_us", bans != NULL ? bans->success_s * 1000000 : 0);
    render_word(text, "address", visit != NULL && visit->name.address[0] != '\0' ? visit->name.address : NULL);
    render_word(text, "follower", visit != NULL ? followers_state_name(http, visit) : NULL);
    host_row_put_time(text, "last_visit_us", visit != NULL ? visit->last_us : 0);
    text_put_text(text, ", \"allowed\": [");
    for (size_t i = 0; i < row->allowed_count; i++) {
        if (i > 0) text_put_text(text, ", ");
        text_put_string(text, slice_of_text(row->allowed[i]));
    }
    text_put_text(text, "]}");
}

static void host_records_put(struct text *text, struct http *http) {
    struct host_row *rows = calloc(TOKENS_MAX, sizeof *rows);
    CHECK(rows != NULL);
    size_t count = host_rows_gather(http, rows);
    text_put_text(text, "{\"hosts\": [");
    for (size_t i = 0; i < count; i++) {
        if (i > 0) text_put_text(text, ",\n");
        host_row_put(text, http, &rows[i]);
    }
    free(rows);
    text_put_text(text, "]}\n");
}

void host_records_handle(struct request *request) {
    struct text text = {0};
    if (!hosts_have_record(request)) return;
    host_records_put(&text, request->http);
    answer_json(request, MHD_HTTP_OK, &text);
}

/* Troubles. */

#define HOST_RETIRE                                                                                                  \
    "Run credimus status there. If it is retired: credimus source remove MEMBER_DIR HOST && " MEMBER_HEALTH_BACKUP

static void host_health_add(const struct host_health *health, const char *name, json_t *troubles) {
    char key[sizeof "host " + TOKEN_NAME_BYTES_MAX];
    const struct health_kind awaited = {key, HEALTH_OK, "A HOST IS AWAITED", "In five minutes that is a warning."};
    const struct health_kind troubled = {key, HEALTH_WARNING, "A HOST IS IN TROUBLE", HOST_RETIRE};
    const struct health_kind silent = {key, HEALTH_WARNING, "A HOST HAS STOPPED FOLLOWING",
                                       "It gets no new bans or unbans. " HOST_RETIRE};
    (void)snprintf(key, sizeof key, "host %s", name);
    json_t *trouble =
        health->trouble[0] == '\0'
            ? health_add(troubles, awaited,
                         "%s has not asked for the list since its set-up, or since the member has started", name)
            : health_add(troubles, strcmp(health->state, "silent") == 0 ? silent : troubled, "%s %s", name,
                         health->trouble);
    health_fill(health_label(health->cause, trouble), "HOST", name);
}

void host_records_judge(struct http *http, json_t *names, json_t *troubles) {
    struct host_row *rows = calloc(TOKENS_MAX, sizeof *rows);
    CHECK(rows != NULL);
    for (size_t i = 0, count = host_rows_gather(http, rows); i < count; i++) {
        const struct host_health health = host_row_judge(http, &rows[i]);
        MUST(json_object_set_new(names, rows[i].token->name, json_true()));
        if (health.cause != NULL) host_health_add(&health, rows[i].token->name, troubles);
    }
    free(rows);
}

#include "hosts/allowed.h"

#include <arpa/inet.h>
#include <unistd.h>

#include "base/num.h"
#include "hosts/hosts.h"
#include "http/server/state.h"
#include "publish/allowlist_packed.h"

enum { ALLOWED_STAMP_EVERY_S = 10, ALLOWED_STAMP_AGE_S = 86400, ALLOWED_GRACE_US = 120 * 1000000 };

static uint64_t allowed_now_s(const struct http *http) { return http_now(http).wall_us / 1000000; }

/* Looking for the table costs a system call, and there may be thousands of entries. After a start, hosts get time to call. */
static bool allowed_vouch(void *context, const struct allow_entry *entry) {
    struct http *http = context;
    struct hosts *hosts = hosts_of(http);
    uint64_t now_s = allowed_now_s(http);
    if (entry->origin == ALLOW_FROM_PARTNER) {
        const struct roster *roster = replica_roster(http_replica(http));
        uint32_t member = allow_fleet_partner_number(entry);
        return member < roster->members && roster_has(roster, member);
    }
    if (hosts->tokens == NULL || hosts->tokens_s != now_s) hosts->tokens = caller_table(http);
    hosts->tokens_s = now_s;
    return allow_fleet_has_token(hosts->tokens, entry, now_s) &&
           (now_s < allow_entry_ends_s(entry) ||
            http_now(http).mono_us - http->metrics.started_us < ALLOWED_GRACE_US);
}

void allowed_open(struct http *http) {
    hosts_of(http)->fleet.allowed.vouches = allowed_vouch;
    hosts_of(http)->fleet.allowed.context = http;
}

/* Notes in the entries that their host has called, if that is news by a day. Returns whether any is. */
static bool allowed_stamp(struct http *http, struct allow_book *book) {
    bool is_any = false;
    for (size_t i = 0; i < book->count; i++) {
        struct allow_entry *entry = &book->at[i];
        uint64_t due_s = num_max_u64(entry->since_s, entry->answered_s) + ALLOWED_STAMP_AGE_S;
        const struct host_record *record = allowed_now_s(http) >= due_s ? host_records_find(http, &entry->key) : NULL;
        if (record == NULL) continue;
        uint64_t heard_s = allowed_now_s(http) - (http_now(http).mono_us - record->heard_us) / 1000000;
        is_any |= heard_s >= due_s;
        if (heard_s >= due_s) entry->answered_s = heard_s;
    }
    return is_any;
}

/* The entries in memory come first, so that a full disk ends nothing. */
static void allowed_renew_declared(struct http *http) {
    char trouble[ALLOW_TROUBLE_BYTES];
    struct fleet *fleet = &hosts_of(http)->fleet;
    struct config_detail detail;
    struct allow_book book;
    int lock;
    hosts_of(http)->stamped = allowed_now_s(http) / ALLOWED_STAMP_EVERY_S;
    if (!allowed_stamp(http, &fleet->allowed.books[ALLOW_BOOK_DECLARED].book) || fleet->directory == NULL ||
        allow_book_lock(fleet->directory, false, &lock, &detail) != STATUS_OK)
        return;
    if (allow_book_load(fleet->directory, ALLOW_BOOK_DECLARED, false, &book, trouble) == STATUS_OK) {
        if (allowed_stamp(http, &book) &&
            allow_book_save(fleet->directory, ALLOW_BOOK_DECLARED, &book, &detail) != STATUS_OK)
            node_log(LOG_WARNING, "%s", detail.text);
        allow_book_free(&book);
    }
    (void)close(lock);
}

struct own_allowlist *allowed_look(struct http *http) {
    struct fleet *fleet = &hosts_of(http)->fleet;
    if (hosts_of(http)->stamped != allowed_now_s(http) / ALLOWED_STAMP_EVERY_S) allowed_renew_declared(http);
    (void)own_allowlist_look(&fleet->allowed, fleet->directory, allowed_now_s(http));
    if (fleet->allowed.has_changed) hosts_wake(http, 0);
    return &fleet->allowed;
}

void allowed_handle(struct request *request) {
    struct text text = {0};
    text.data = allowlist_pack(&allowed_look(request->http)->list, &text.bytes);
    answer_text(request, MHD_HTTP_OK, "application/octet-stream", &text);
}

static void allowed_see(struct http *http, const struct allow_holder *holder, const char *address) {
    struct fleet *fleet = &hosts_of(http)->fleet;
    if (fleet->allowed.changes == 0) (void)allowed_look(http);
    if (!allow_fleet_see(&fleet->allowed, &fleet->filter, holder, address, allowed_now_s(http))) return;
    node_log(LOG_INFO, "%s is allowed from now on, as an address of the %s %s", address,
             allow_origin_name(holder->origin), holder->name);
    hosts_wake(http, 0);
}

void allowed_see_host(struct http *http, const struct api_token *token, const char *address) {
    const struct api_token copy = *token; /* a look may replace the table */
    const struct allow_holder host = allow_fleet_host(&copy);
    (void)host_records_hear(http, &copy);
    if (address != NULL) allowed_see(http, &host, address);
}

void allowed_see_visitor(struct http *http, const struct service_visitor *visitor) {
    if (visitor->token == NULL) {
        const struct allow_holder partner = allow_fleet_partner(visitor->member, visitor->name);
        allowed_see(http, &partner, visitor->address);
    } else if (allow_fleet_is_host(visitor->token)) {
        allowed_see_host(http, visitor->token, visitor->address);
    }
}

/* Declarations. */

static bool allowed_has_lost_token(const struct allow_entry *entry, const void *context) {
    return !allow_fleet_has_token(context, entry, entry->since_s);
}

enum allowed_fate { ALLOWED_TAKEN, ALLOWED_REFUSED, ALLOWED_REMOVED, ALLOWED_FATES };

static void allowed_put_declared(struct text *answer, const struct allow_book *book, const struct api_token *token) {
    static const char *const fields[ALLOWED_FATES] = {"{\"addresses\": [", "], \"refused\": [", "], \"removed\": ["};
    for (enum allowed_fate fate = 0; fate < ALLOWED_FATES; fate++) {
        const char *separator = "";
        text_put_text(answer, fields[fate]);
        for (size_t i = 0; i < book->count; i++) {
            const struct allow_entry *entry = &book->at[i];
            bool is_refused = entry->trouble[0] != '\0';
            if (!hash_equal(&entry->key, &token->hash) || fate != (is_refused                      ? ALLOWED_REFUSED
                                                                   : allow_entry_is_removed(entry) ? ALLOWED_REMOVED
                                                                                                   : ALLOWED_TAKEN))
                continue;
            text_format(answer, "%s%s", separator, is_refused ? "{\"address\": " : "");
            text_put_string(answer, slice_of_text(entry->text));
            if (is_refused) text_format(answer, ", \"detail\": \"%s\"}", entry->trouble);
            separator = ", ";
        }
    }
    text_put_text(answer, "]");
}

void allowed_recall(struct http *http, const struct api_token *token, struct text *answer) {
    allowed_put_declared(answer, &allowed_look(http)->books[ALLOW_BOOK_DECLARED].book, token);
}

/* A book of which no copy is left starts anew, or no host could be set up. */
enum status allowed_declare(struct http *http, const struct api_token *token, const struct allow_wish *wish,
                            struct text *answer, struct config_detail *ret_detail) {
    char trouble[ALLOW_TROUBLE_BYTES];
    struct fleet *fleet = &hosts_of(http)->fleet;
    const struct allow_holder host = allow_fleet_host(token);
    struct allow_book book;
    int lock;
    TRY(allow_book_lock(fleet->directory, false, &lock, ret_detail));
    if (allow_book_load(fleet->directory, ALLOW_BOOK_DECLARED, false, &book, trouble) != STATUS_OK)
        book = (struct allow_book){0};
    const struct token_table *tokens = caller_table(http);
    if (token_find(tokens, &token->hash) != NULL) (void)allow_book_drop(&book, allowed_has_lost_token, tokens);
    size_t first = allow_fleet_declare(&book, &fleet->filter, &host, wish, allowed_now_s(http));
    allowed_put_declared(answer, &book, token);
    allow_fleet_trim_refusals(&book, first, allowed_now_s(http));
    enum status status = book.count <= ALLOW_BOOK_ENTRIES_MAX
                             ? allow_book_save(fleet->directory, ALLOW_BOOK_DECLARED, &book, ret_detail)
                             : STATUS_TOO_MANY;
    allow_book_free(&book);
    (void)close(lock);
    (void)allowed_look(http);
    return status;
}

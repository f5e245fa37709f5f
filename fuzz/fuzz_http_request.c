/* Fuzz target: what a request says before its body, as text: the path with its escapes, cursors, event ids, types of
 * events, names of problems. The first byte chooses a method. A cursor that is taken is written back the same; a path
 * becomes an instance that a URI may have; nothing is read behind the end. */
#include "api/cursor.h"
#include "api/events.h"
#include "api/form.h"
#include "fuzz_wire.h"
#include "hosts/hosts.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "taxii/taxii.h"

static void check_cursor(const char *text) {
    struct cursor cursor;
    struct text written = {0};
    if (cursor_read(text, &cursor) != STATUS_OK) return;
    cursor_put(&written, &cursor);
    require(!written.failed && written.bytes == strlen(text) + 2);
    require(memcmp(written.data + 1, text, strlen(text)) == 0);
    text_free(&written);
}

static void check_instance(const char *path) {
    static const char allowed[] = "/-._~%0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    char instance[REFUSAL_INSTANCE_BYTES];
    refusal_put_instance(path, instance);
    require(strlen(instance) < sizeof instance && strspn(instance, allowed) == strlen(instance));
    for (const char *at = strchr(instance, '%'); at != NULL; at = strchr(at + 1, '%')) require(strlen(at) >= 3);
}

static void check_events(const char *text) {
    static struct events events = {.boot = "5f3c"};
    uint64_t number;
    uint32_t types;
    if (events_read_id(&events, text, &number) == STATUS_OK) {
        require(strncmp(text, "5f3c-", 5) == 0 && number <= INT64_MAX);
    }
    if (events_read_types(text, &types) == STATUS_OK) require(types > 0 && types <= EVENT_TYPES_ALL);
}

union service_states {
    struct hosts_request hosts;
    struct taxii_wanted taxii;
};

static void check_route(const struct route *table, const char *method, const char *path) {
    static union service_states wanted;
    static struct request request = {.service_state = &wanted};
    struct route_match match;
    struct refusal refusal;
    if (router_find(table, method, path, &match) != STATUS_OK) return;
    for (int i = 0; i < ROUTE_KEYS_MAX; i++) {
        route_key *read = match.route->keys[i];
        struct slice key = match.keys[i];
        require((read == NULL) == (key.bytes == 0));
        if (read == NULL) continue;
        require(key.data >= (const uint8_t *)path && key.data + key.bytes <= (const uint8_t *)path + strlen(path));
        if (read(&request, key, &refusal) != STATUS_OK) continue;
        if (read == key_question) require(key.bytes == (size_t)2 * QUESTION_ID_BYTES);
        if (read == key_problem) require(slice_equal(key, slice_of_text(status_name(request.problem))));
    }
}

/* The text as the value of every argument of every route. */
static void check_arguments(const struct route *table, const char *value) {
    static union service_states wanted;
    static struct request request = {.service_state = &wanted};
    for (const struct route *route = table; route->method != NULL; route++) {
        for (const struct route_argument *argument = route->arguments; argument->name != NULL; argument++) {
            uint64_t most = argument->kind == &dockets_limit ? DOCKETS_TABLE_MAX : SEARCH_PAGE_MAX;
            request.limit = 1;
            if (argument->kind->read(&request, value) == STATUS_OK)
                require(request.limit >= 1 && request.limit <= most);
        }
    }
}

/* Whatever a filter says, it makes a valid query. */
static void check_taxii(const char *text) {
    static struct sidecar collection = {.layout = &collection_layout};
    const struct collection_filter filter = {.ids = text, .types = text, .versions = text};
    if (taxii_is_acceptable(text)) require(strchr(text, '/') != NULL);
    require(sidecar_begin(&collection) && !collection_select(&collection, &filter, 0, NULL, NULL));
    require(sidecar_commit(&collection));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const char *const methods[] = {"GET", "POST", "HEAD", "DELETE"};
    if (bytes == 0) return 0;
    char *text = malloc(bytes);
    if (text == NULL) abort();
    memcpy(text, data + 1, bytes - 1);
    text[bytes - 1] = '\0';
    check_cursor(text);
    check_events(text);
    check_taxii(text);
    check_arguments(routes, text);
    check_arguments(hosts_routes, text);
    check_arguments(taxii_service.routes, text);
    size_t before = strlen(text);
    size_t after = router_unescape(text);
    require(after <= before && strlen(text) == after);
    check_instance(text);
    check_route(routes, methods[data[0] % 4], text);
    check_route(hosts_routes, methods[data[0] % 4], text);
    check_route(taxii_service.routes, methods[data[0] % 4], text);
    free(text);
    return 0;
}

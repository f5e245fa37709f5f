/* The endpoints of TAXII 2.1 (taxii/taxii.h). */
#include "taxii/taxii.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/render.h"
#include "codec/rfc3339.h"
#include "http/server/resource.h"
#include "index/publisher.h"

#define TAXII_ALIAS "verdicts"
/* How long a request waits for the publisher: less than the 30 s after which many clients give up. */
enum { TAXII_WAIT_MS = 20000 };

static void taxii_answer(struct request *request, struct text *text) {
    text_put_text(text, "}\n");
    answer_text(request, MHD_HTTP_OK, TAXII_MEDIA_TYPE, text);
}

/* The server. */

static bool taxii_is_host(const char *host) {
    static const char allowed[] = "-._:[]0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    return host != NULL && host[0] != '\0' && strlen(host) < 300 && host[strspn(host, allowed)] == '\0';
}

/* The URL may be relative (4.1.1), but not every client resolves that. So it is absolute, unless a proxy leaves us
 * guessing: a wrong guess would send the subscriber's token elsewhere, or in the clear. */
static void taxii_put_root_url(struct text *text, const struct request *request) {
    bool is_proxied = access_may_be_proxied(request);
    const char *own = http_identity(request->http) != NULL ? "https" : "http";
    const char *scheme = is_proxied ? head_value(request, "X-Forwarded-Proto") : own;
    const char *host = head_value(request, is_proxied ? "X-Forwarded-Host" : MHD_HTTP_HEADER_HOST);
    if (scheme != NULL && (strcmp(scheme, "http") == 0 || strcmp(scheme, "https") == 0) && taxii_is_host(host))
        text_format(text, "\"%s://%s" TAXII_ROOT "\"", scheme, host);
    else
        text_put_text(text, "\"" TAXII_ROOT "\"");
}

void taxii_handle_discovery(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"title\": \"Credimus\", \"default\": ");
    taxii_put_root_url(&text, request);
    text_put_text(&text, ", \"api_roots\": [");
    taxii_put_root_url(&text, request);
    text_put_text(&text, "]");
    taxii_answer(request, &text);
}

void taxii_handle_root(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"title\": ");
    text_put_string(&text, slice_of_text(machine_genesis(http_machine(request->http))->name));
    text_format(&text, ", \"versions\": [\"" TAXII_MEDIA_TYPE "\"], \"max_content_length\": %zu",
                http_body_bytes_max(request->http));
    taxii_answer(request, &text);
}

/* The collection. */

/* The same at every member of the group; it points into `buffer`. */
static const char *taxii_collection_id(const struct request *request, char buffer[INDICATOR_ID_BYTES]) {
    indicator_id("collection", http_index(request->http)->publisher.chain, "", "", buffer);
    return buffer + strlen("collection--");
}

/* False: the path names another one, and the request is answered. */
static bool taxii_find_collection(struct request *request) {
    char id[INDICATOR_ID_BYTES];
    struct slice named = taxii_wanted_by(request)->collection;
    if (slice_equal(named, slice_of_text(TAXII_ALIAS)) ||
        slice_equal(named, slice_of_text(taxii_collection_id(request, id))))
        return true;
    answer_sentence(request, STATUS_NOT_FOUND, "there is no such collection; see " TAXII_ROOT "collections/");
    return false;
}

static void taxii_open_collection(struct text *text, const struct request *request) {
    char id[INDICATOR_ID_BYTES];
    text_format(text,
                "{\"id\": \"%s\", \"alias\": \"" TAXII_ALIAS "\", \"title\": \"Certified verdicts\", "
                "\"description\": \"What the group has certified to be a threat.\", "
                "\"can_read\": true, \"can_write\": false, \"media_types\": [\"" TAXII_STIX_TYPE "\"]",
                taxii_collection_id(request, id));
}

void taxii_handle_collections(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"collections\": [");
    taxii_open_collection(&text, request);
    text_put_text(&text, "}]");
    taxii_answer(request, &text);
}

void taxii_handle_collection(struct request *request) {
    struct text text = {0};
    if (!taxii_find_collection(request)) return;
    taxii_open_collection(&text, request);
    taxii_answer(request, &text);
}

void taxii_handle_write(struct request *request) {
    if (taxii_find_collection(request))
        answer_sentence(request, STATUS_NOT_ALLOWED,
                        "this collection is read-only; use credimus import to add evidence");
}

/* Pages of objects, manifest records and versions. */

static void taxii_put_object(struct text *text, const struct collection_entry *entry) {
    text_put(text, entry->json.data, entry->json.bytes);
}

static void taxii_put_version(struct text *text, const struct collection_entry *entry) {
    char time[RFC3339_BYTES];
    rfc3339_put(entry->version_us, RFC3339_MILLIS, time);
    text_put_string(text, slice_of_text(time));
}

static void taxii_put_record(struct text *text, const struct collection_entry *entry) {
    char time[RFC3339_BYTES];
    text_put_text(text, "{\"id\": ");
    text_put_string(text, entry->id);
    text_format(text, ", \"date_added\": \"%s\", \"version\": ", rfc3339_put(entry->added_us, RFC3339_MICROS, time));
    taxii_put_version(text, entry);
    text_put_text(text, ", \"media_type\": \"" TAXII_STIX_TYPE "\"}");
}

struct taxii_page {
    const char *list;
    void (*put)(struct text *text, const struct collection_entry *entry);
    struct text text;
    uint64_t first_us; /* 0: it is empty */
    uint64_t last_us;
};

static void taxii_add_to_page(void *context, const struct collection_entry *entry) {
    struct taxii_page *page = context;
    if (page->first_us == 0) {
        text_format(&page->text, "{\"%s\": [", page->list);
        page->first_us = entry->added_us;
    } else {
        text_put_text(&page->text, ", ");
    }
    page->last_us = entry->added_us;
    page->put(&page->text, entry);
}

/* Empty lists are forbidden (2). */
static void taxii_answer_page(struct request *request, struct taxii_page *page, bool has_more) {
    char time[RFC3339_BYTES];
    text_format(&page->text, "%s\"more\": %s", page->first_us > 0 ? "], " : "{", has_more ? "true" : "false");
    if (has_more) text_format(&page->text, ", \"next\": \"%" PRIu64 "\"", page->last_us);
    if (page->first_us > 0) {
        answer_header(request, "X-TAXII-Date-Added-First", rfc3339_put(page->first_us, RFC3339_MICROS, time));
        answer_header(request, "X-TAXII-Date-Added-Last", rfc3339_put(page->last_us, RFC3339_MICROS, time));
    }
    taxii_answer(request, &page->text);
}

static void taxii_answer_failure(struct request *request, int error) {
    struct refusal refusal;
    (void)refusal_say(&refusal, STATUS_UNAVAILABLE, "this member can't use its %s: %s", collection_layout.file,
                      sqlite3_errstr(error));
    answer_refusal(request, &refusal);
}

/* Whether the collection has all that was certified when the request came. If not, it waits or is answered. */
static bool taxii_is_current(struct request *request) {
    struct publisher *publisher = &http_index(request->http)->publisher;
    if (taxii_wanted_by(request)->pass == 0) {
        taxii_wanted_by(request)->pass = publisher_request(publisher);
        http_hurry(request->http);
    }
    if (publisher->passes >= taxii_wanted_by(request)->pass) return true;
    if (!waiting_add(request, TAXII_WAIT_MS))
        answer_sentence(request, STATUS_BUSY, "the collection is being brought up to date; try again in a moment");
    return false;
}

/* An object that exists but fails the filters makes an empty page, not a 404. */
static bool taxii_lacks_object(struct sidecar *collection, const char *id) {
    return id[0] != '\0' && !collection_select(collection, &(struct collection_filter){.ids = id}, 0, NULL, NULL);
}

static void taxii_serve(struct request *request, struct taxii_page page) {
    struct sidecar *collection = &http_index(request->http)->publisher.collection;
    if (!taxii_find_collection(request) || !taxii_is_current(request)) return;
    bool is_found = sidecar_begin(collection) && !taxii_lacks_object(collection, taxii_wanted_by(request)->object);
    bool has_more = is_found && collection_select(collection, &taxii_wanted_by(request)->filter, request->limit,
                                                  taxii_add_to_page, &page);
    if (!sidecar_commit(collection))
        taxii_answer_failure(request, collection->error);
    else if (is_found)
        taxii_answer_page(request, &page, has_more);
    else
        answer_sentence(request, STATUS_NOT_FOUND, "there is no such object");
    text_free(&page.text);
}

void taxii_handle_objects(struct request *request) {
    taxii_serve(request, (struct taxii_page){.list = "objects", .put = taxii_put_object});
}

void taxii_handle_manifest(struct request *request) {
    taxii_serve(request, (struct taxii_page){.list = "objects", .put = taxii_put_record});
}

void taxii_handle_versions(struct request *request) {
    taxii_serve(request, (struct taxii_page){.list = "versions", .put = taxii_put_version});
}

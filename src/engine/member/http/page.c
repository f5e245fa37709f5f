/* The live page. Its policy allows no other origin and no inline script or style, so injected markup could neither
 * run nor send anything. */
#include "http/page.h"

#include <inttypes.h>
#include <string.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "http/server/resource.h"

static const char policy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

enum status page_find(struct slice name, const struct page_file **ret_file) {
    for (size_t i = 0; i < page_files_count; i++) {
        if (!slice_equal(name, slice_of_text(page_files[i].name))) continue;
        *ret_file = &page_files[i];
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

const char *page_policy(const char *type) { return strncmp(type, "text/html", 9) == 0 ? policy : NULL; }

static void page_put_member(struct text *text, const struct genesis *genesis, uint32_t place) {
    if (!genesis_has(genesis, place)) {
        text_put_text(text, "null");
        return;
    }
    text_put_text(text, "{\"name\": ");
    text_put_string(text, slice_of_text(genesis->member_names[place]));
    text_put_text(text, ", \"key\": ");
    text_put_hex(text, genesis->keys[place], KEY_BYTES);
    text_put_text(text, "}");
}

static void page_put_predecessor(struct text *text, const struct predecessor *after) {
    text_put_text(text, ", \"after\": {\"chain\": ");
    text_put_hex(text, after->chain.bytes, HASH_BYTES);
    text_format(text, ", \"height\": %" PRIu64 ", \"root\": ", after->height);
    text_put_hex(text, after->root.bytes, HASH_BYTES);
    text_format(text, ", \"state_bytes\": %" PRIu64 ", \"state\": ", after->state_bytes);
    text_put_hex(text, after->state.bytes, HASH_BYTES);
    text_put_text(text, "}");
}

void page_put_genesis(struct text *text, const struct genesis *genesis) {
    text_put_text(text, "{\"credimus\": 1, \"name\": ");
    text_put_string(text, slice_of_text(genesis->name));
    char created[RFC3339_BYTES];
    text_format(text, ", \"created\": \"%s\"", rfc3339_put(genesis->created_us, RFC3339_MICROS, created));
    text_format(text,
                ", \"threshold\": \"%" PRIu32 "/%" PRIu32 "\", \"state_bytes_max\": %" PRIu64 ", \"members\": [",
                genesis->threshold.numerator, genesis->threshold.denominator, genesis->state_bytes_max);
    for (uint32_t m = 0; m < genesis_heads(genesis); m++) {
        if (m > 0) text_put_text(text, ", ");
        page_put_member(text, genesis, m);
    }
    text_put_text(text, "]");
    /* Like genesis.json, this omits the defaults: no vacant places, and rules 1. */
    if (genesis->vacant > 0) text_format(text, ", \"vacant\": %" PRIu32, genesis->vacant);
    if (genesis->rules > RULES_FIRST) text_format(text, ", \"rules\": %" PRIu32, genesis->rules);
    if (genesis->engine != ENGINE_NATIVE) text_format(text, ", \"engine\": \"%s\"", engine_name(genesis->engine));
    if (genesis_succeeds(genesis)) page_put_predecessor(text, &genesis->after);
    text_put_text(text, "}\n");
}

/* Browsers accept gzip unconditionally; a client that adds conditions gets the plain file. */
static bool takes_packed(const struct request *request) {
    const char *accepted =
        MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_ACCEPT_ENCODING);
    const char *at = accepted != NULL ? strstr(accepted, "gzip") : NULL;
    return at != NULL && (at[4] == ',' || at[4] == '\0');
}

static void answer_page_file(struct request *request, const struct page_file *file) {
    struct text text = {0};
    request->is_packed = takes_packed(request);
    struct slice content = request->is_packed ? file->packed : file->content;
    text_put(&text, content.data, content.bytes);
    answer_text(request, MHD_HTTP_OK, file->type, &text);
}

void page_handle(struct request *request) {
    const struct page_file *file;
    MUST(page_find(slice_of_text("index.html"), &file));
    answer_page_file(request, file);
}

void page_handle_file(struct request *request) { answer_page_file(request, request->page_file); }

void page_handle_successors(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct text text = {0};
    if (backend->successors == NULL) {
        answer_sentence(request, STATUS_NOT_FOUND, "this member keeps no successors");
        return;
    }
    const struct slice successors = backend->successors(backend->context);
    text_put(&text, successors.data, successors.bytes);
    answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &text);
}

void page_handle_genesis(struct request *request) {
    struct text text = {0};
    page_put_genesis(&text, machine_genesis(http_machine(request->http)));
    answer_json(request, MHD_HTTP_OK, &text);
}

/* TAXII as a service: its routes, which its own standard describes, and its hooks (taxii/taxii.h). */
#include "taxii/taxii.h"

/* clang-format off */
#define ROUTE_TAXII_PAGED   {"added_after", &taxii_added_after, NULL}, {"limit", &taxii_limit, "1000"}, \
                            {"next", &taxii_next, NULL}, {"match[spec_version]", &taxii_spec_versions, NULL}
#define ROUTE_TAXII_VERSION {"match[version]", &taxii_versions, "last"}
#define ROUTE_TAXII_MATCH   {"match[id]", &taxii_ids, NULL}, {"match[type]", &taxii_types, NULL}, ROUTE_TAXII_VERSION

static const struct route taxii_routes[] = {
    {"GET", TAXII_DISCOVERY, ROLE_READ, .handle = taxii_handle_discovery},
    {"GET", TAXII_ROOT, ROLE_READ, .handle = taxii_handle_root},
    {"GET", TAXII_ROOT "collections/", ROLE_READ, .handle = taxii_handle_collections},
    {"GET", TAXII_COLLECTION, ROLE_READ, .handle = taxii_handle_collection, .keys = {taxii_key_collection}},
    {"GET", TAXII_COLLECTION "manifest/", ROLE_READ, .handle = taxii_handle_manifest,
        .keys = {taxii_key_collection}, .arguments = {ROUTE_TAXII_PAGED, ROUTE_TAXII_MATCH}},
    {"GET", TAXII_COLLECTION "objects/", ROLE_READ, .handle = taxii_handle_objects,
        .keys = {taxii_key_collection}, .arguments = {ROUTE_TAXII_PAGED, ROUTE_TAXII_MATCH}},
    {"GET", TAXII_COLLECTION "objects/{object}/", ROLE_READ, .handle = taxii_handle_objects,
        .keys = {taxii_key_collection, taxii_key_object}, .arguments = {ROUTE_TAXII_PAGED, ROUTE_TAXII_VERSION}},
    {"GET", TAXII_COLLECTION "objects/{object}/versions/", ROLE_READ, .handle = taxii_handle_versions,
        .keys = {taxii_key_collection, taxii_key_object}, .arguments = {ROUTE_TAXII_PAGED}},
    {"POST", TAXII_COLLECTION "objects/", ROLE_READ, .handle = taxii_handle_write, .keys = {taxii_key_collection}},
    {"DELETE", TAXII_COLLECTION "objects/{object}/", ROLE_READ, .handle = taxii_handle_write,
        .keys = {taxii_key_collection, taxii_key_object}, .arguments = {ROUTE_TAXII_PAGED, ROUTE_TAXII_VERSION}},
    {0},
};
/* clang-format on */

const struct service taxii_service = {
    .prefix = "/taxii", /* with /taxii/, where clients of TAXII 2.0 look */
    .routes = taxii_routes,
    .request_bytes = sizeof(struct taxii_wanted),
    .takes_basic = true,
    .refuses_repeats = true,
    .screen = taxii_screen,
    .refuse = taxii_answer_refusal,
};

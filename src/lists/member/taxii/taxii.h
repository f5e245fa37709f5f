/* TAXII 2.1 (OASIS Standard, 2021), read-only: one API root with one collection, the group's certified verdicts
 * (docs/clients/taxii.md). Section numbers in these files are the standard's. */
#ifndef TAXII_TAXII_H
#define TAXII_TAXII_H

#include "http/service.h"
#include "index/collection.h"
#include "publish/indicator.h"

#define TAXII_DISCOVERY  "/taxii2/"
#define TAXII_ROOT       TAXII_DISCOVERY "root/"
#define TAXII_COLLECTION TAXII_ROOT "collections/{collection}/"
#define TAXII_MEDIA_TYPE "application/taxii+json;version=2.1"
#define TAXII_STIX_TYPE  "application/stix+json;version=2.1"

struct taxii_wanted {
    struct slice collection;         /* borrowed from the path, which lives as long as the request */
    char object[INDICATOR_ID_BYTES]; /* that the path names; empty: none */
    struct collection_filter filter;
    uint64_t pass; /* of the publisher, which it waits for; 0: not requested yet */
};

extern const struct service taxii_service;

/* taxii_head.c: what TAXII does differently from the rest of the API. */
struct taxii_wanted *taxii_wanted_by(const struct request *request);
/* Whether an Accept header, which may be NULL, allows TAXII 2.1. */
bool taxii_is_acceptable(const char *accept);
/* As an error message of TAXII 2.1 (3.6). */
void taxii_answer_refusal(struct request *request, const struct refusal *refusal);
/* Refuses a client of TAXII 1 at any path, and one that wants another media type at TAXII's. True if it has. */
bool taxii_screen(struct request *request);
route_key taxii_key_collection, taxii_key_object;
extern const struct argument_kind taxii_added_after, taxii_ids, taxii_limit, taxii_next, taxii_spec_versions,
    taxii_types, taxii_versions;

/* taxii.c: the endpoints. */
void taxii_handle_discovery(struct request *request);
void taxii_handle_root(struct request *request);
void taxii_handle_collections(struct request *request);
void taxii_handle_collection(struct request *request);
void taxii_handle_objects(struct request *request);
void taxii_handle_manifest(struct request *request);
void taxii_handle_versions(struct request *request);
void taxii_handle_write(struct request *request);

#endif

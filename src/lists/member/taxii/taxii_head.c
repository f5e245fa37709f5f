/* TAXII requests before they reach an endpoint: media types, filters and refusals (taxii/taxii.h). */
#include "taxii/taxii.h"

#include <strings.h>

#include "api/form.h"
#include "codec/rfc3339.h"
#include "http/server/request.h"

struct taxii_wanted *taxii_wanted_by(const struct request *request) {
    return request->service_state;
}

/* Media types. */

/* Takes the text before the next semicolon or comma, without blanks and quotes; cut to fit. */
enum { TAXII_TOKEN_BYTES = 32 };
static const char *taxii_take_token(const char *at, char ret_token[TAXII_TOKEN_BYTES]) {
    size_t bytes = 0;
    for (; *at != '\0' && *at != ';' && *at != ','; at++)
        if (strchr(" \t\"", *at) == NULL && bytes + 1 < TAXII_TOKEN_BYTES) ret_token[bytes++] = *at;
    ret_token[bytes] = '\0';
    return at;
}

static bool taxii_type_fits(const char *type) {
    static const char *const types[] = {"application/taxii+json", "application/json", "application/*", "*/*"};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
        if (strcasecmp(type, types[i]) == 0) return true;
    return false;
}

static bool taxii_parameter_fits(const char *parameter) {
    if (strncasecmp(parameter, "q=", 2) == 0) return strpbrk(parameter, "123456789") != NULL;
    return strncasecmp(parameter, "version=", strlen("version=")) != 0 || strcasecmp(parameter, "version=2.1") == 0;
}

bool taxii_is_acceptable(const char *accept) {
    char token[TAXII_TOKEN_BYTES];
    if (accept == NULL) return true;
    do {
        accept = taxii_take_token(accept, token);
        bool fits = taxii_type_fits(token);
        while (*accept == ';') {
            accept = taxii_take_token(accept + 1, token);
            fits &= taxii_parameter_fits(token);
        }
        if (fits) return true;
    } while (*accept++ == ',');
    return false;
}

/* Refusals. */

/* A malformed parameter is 400 here (3.4). */
void taxii_answer_refusal(struct request *request, const struct refusal *refusal) {
    unsigned code = refusal->status == STATUS_BAD_VALUE ? MHD_HTTP_BAD_REQUEST : refusal_code_of(refusal);
    struct text text = {0};
    text_format(&text, "{\"title\": \"%s\", \"description\": ", MHD_get_reason_phrase_for(code));
    text_put_string(&text, slice_of_text(refusal->detail));
    text_format(&text, ", \"error_code\": \"%s\", \"http_status\": \"%u\"}\n", status_name(refusal->status), code);
    if (code == MHD_HTTP_UNAUTHORIZED)
        answer_header(request, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Basic realm=\"Credimus TAXII\"");
    answer_text(request, code, TAXII_MEDIA_TYPE, &text);
}

/* Such clients show their user a status message, which travels with code 200, and hide the body of an HTTP error. */
static bool taxii_refuse_version_1(struct request *request) {
    struct text text = {0};
    if (head_value(request, "X-TAXII-Content-Type") == NULL) return false;
    text_put_text(&text, "<Status_Message xmlns=\"http://taxii.mitre.org/messages/taxii_xml_binding-1.1\" "
                         "message_id=\"0\" in_response_to=\"0\" status_type=\"FAILURE\"><Message>"
                         "TAXII 1 is not supported. Use a TAXII 2.1 client, with the discovery path " TAXII_DISCOVERY
                         "</Message></Status_Message>\n");
    answer_header(request, "X-TAXII-Content-Type", "urn:taxii.mitre.org:message:xml:1.1");
    answer_text(request, MHD_HTTP_OK, "application/xml", &text);
    return true;
}

bool taxii_screen(struct request *request) {
    struct refusal refusal;
    if (taxii_refuse_version_1(request)) return true;
    if (request->service != &taxii_service || taxii_is_acceptable(head_value(request, MHD_HTTP_HEADER_ACCEPT)))
        return false;
    (void)refusal_say(&refusal, STATUS_VERSION,
                      "this server only speaks TAXII 2.1, at " TAXII_DISCOVERY "; send Accept: " TAXII_MEDIA_TYPE);
    refusal.code = MHD_HTTP_NOT_ACCEPTABLE;
    taxii_answer_refusal(request, &refusal);
    return true;
}

/* Path variables. */

enum status taxii_key_collection(struct request *request, struct slice key, struct refusal *ret_refusal) {
    (void)ret_refusal;
    taxii_wanted_by(request)->collection = key;
    return STATUS_OK;
}

enum status taxii_key_object(struct request *request, struct slice key, struct refusal *ret_refusal) {
    struct taxii_wanted *wanted = taxii_wanted_by(request);
    if (key.bytes >= sizeof wanted->object || memchr(key.data, ',', key.bytes) != NULL)
        return refusal_say(ret_refusal, STATUS_NOT_FOUND, "there is no such object");
    memcpy(wanted->object, key.data, key.bytes);
    wanted->filter.ids = wanted->object;
    return STATUS_OK;
}

/* Query arguments. */

/* `next` is the time at which the last object was added, so it says the same as `added_after`. */
static enum status taxii_skip_to(struct request *request, uint64_t time_us) {
    taxii_wanted_by(request)->filter.added_after_us =
        num_max_u64(taxii_wanted_by(request)->filter.added_after_us, time_us);
    return STATUS_OK;
}

static enum status taxii_take_added_after(struct request *request, const char *value) {
    uint64_t time_us;
    bool is_before_1970 = strspn(value, "0123456789") == 4 && value[4] == '-' && strcmp(value, "1970") < 0;
    if (is_before_1970) return STATUS_OK;
    /* The first cuts digits beyond microseconds; the second takes offsets. Clients send both. */
    if (rfc3339_read_utc(slice_of_text(value), &time_us) != STATUS_OK)
        TRY(rfc3339_read(slice_of_text(value), &time_us));
    return taxii_skip_to(request, time_us);
}

static enum status taxii_take_next(struct request *request, const char *value) {
    uint64_t time_us;
    TRY(form_read_number(slice_of_text(value), INT64_MAX, &time_us));
    return taxii_skip_to(request, time_us);
}

/* Asking for more than a page holds is not an error (3.4). */
static enum status taxii_take_limit(struct request *request, const char *value) {
    TRY(form_read_number(slice_of_text(value), INT64_MAX, &request->limit));
    request->limit = num_min_u64(request->limit, SEARCH_PAGE_MAX);
    return request->limit > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status taxii_take_list(const char *value, const char **ret_list) {
    if (value[0] == '\0') return STATUS_BAD_VALUE;
    *ret_list = value;
    return STATUS_OK;
}

static enum status taxii_take_ids(struct request *request, const char *value) {
    return taxii_take_list(value, &taxii_wanted_by(request)->filter.ids);
}

static enum status taxii_take_types(struct request *request, const char *value) {
    return taxii_take_list(value, &taxii_wanted_by(request)->filter.types);
}

static enum status taxii_take_spec_versions(struct request *request, const char *value) {
    return taxii_take_list(value, &taxii_wanted_by(request)->filter.spec_versions);
}

static enum status taxii_take_versions(struct request *request, const char *value) {
    return collection_versions_valid(value) ? taxii_take_list(value, &taxii_wanted_by(request)->filter.versions)
                                            : STATUS_BAD_VALUE;
}

const struct argument_kind taxii_added_after = {taxii_take_added_after, "a time such as 2026-03-01T12:00:00Z"};
const struct argument_kind taxii_ids = {taxii_take_ids, "STIX ids separated by commas"};
const struct argument_kind taxii_limit = {taxii_take_limit, "a whole number, 1 or more"};
const struct argument_kind taxii_next = {taxii_take_next, "the \"next\" of the previous page"};
const struct argument_kind taxii_spec_versions = {taxii_take_spec_versions, "STIX versions separated by commas"};
const struct argument_kind taxii_types = {taxii_take_types, "STIX types separated by commas"};
const struct argument_kind taxii_versions = {taxii_take_versions, "all, or any of first, last and timestamps"};

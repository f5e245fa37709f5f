#include "http/server/services.h"

#include <stdlib.h>

#include "base/check.h"
#include "http/server/state.h"

void services_open(struct http *http, const struct http_config *config) {
    size_t count = 0;
    while (http->services[count] != NULL) count++;
    http->service_states = calloc(count + 1, sizeof *http->service_states);
    CHECK(http->service_states != NULL);
    for (size_t i = 0; i < count; i++) {
        if (http->services[i]->state_bytes == 0) continue;
        http->service_states[i] = calloc(1, http->services[i]->state_bytes);
        CHECK(http->service_states[i] != NULL);
    }
    SERVICES_CALL(http, open, http, config);
}

void services_free(struct http *http) {
    for (size_t i = 0; http->services[i] != NULL; i++) free(http->service_states[i]);
    free(http->service_states);
}

void *http_service_state(const struct http *http, const struct service *service) {
    size_t i = 0;
    for (; http->services[i] != service; i++) CHECK(http->services[i] != NULL);
    return http->service_states[i];
}

bool services_screen(struct request *request) {
    for (const struct service *const *at = request->http->services; *at != NULL; at++)
        if ((*at)->screen != NULL && (*at)->screen(request)) return true;
    return false;
}

enum status services_hear_word(struct http *http, const struct item *item, struct refusal *ret_refusal) {
    for (const struct service *const *at = http->services; *at != NULL; at++)
        if ((*at)->on_word != NULL) TRY((*at)->on_word(http, item, ret_refusal));
    return STATUS_OK;
}

void services_see_caller(const struct request *request, const struct api_token *token) {
    char address[INET6_ADDRSTRLEN];
    const struct api_token copy = *token; /* a service may replace the table */
    const struct service_visitor visitor = {.token = &copy, .address = caller_spell_own_address(request, address)};
    SERVICES_CALL(request->http, on_visitor, request->http, &visitor);
}

void http_on_link(struct http *http, uint32_t member) {
    struct service_visitor visitor = {.member = member};
    if (http->backend.link != NULL &&
        http->backend.link(http->backend.context, member, &visitor.name, &visitor.address))
        SERVICES_CALL(http, on_visitor, http, &visitor);
}

#include "follow/resolver.h"

#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/num.h"
#include "confine/channel.h"
#include "confine/sandbox.h"
#include "subject/subject.h"
#include "wire/line.h"

enum { RESOLVER_FOUND = 200, RESOLVER_NOT_FOUND = 404, RESOLVER_FRAME_BYTES_MAX = 65536 };

/* The parent. */

void resolver_rest(struct resolver *resolver) {
    if (resolver->fetcher != NULL) fetcher_close(resolver->fetcher);
    resolver->fetcher = NULL;
    resolver->asked = NULL;
}

static void resolver_conclude(struct resolver *resolver, struct override_set addresses, const char *why) {
    struct allowed_part *part = resolver->asked;
    resolver->asked = NULL;
    part->stamp = uv_now(resolver->loop) + (why != NULL ? RESOLVER_RETRY_MS : RESOLVER_RENEW_MS);
    resolver->on_answer(resolver->context, part, addresses, why);
}

static void resolver_on_failure(void *context, const char *why) {
    resolver_conclude(context, (struct override_set){0}, why);
    resolver_rest(context);
}

static void resolver_on_entered(void *context, unsigned missing) {
    const struct resolver *resolver = context;
    if (!resolver->accepts_sandbox(resolver->context, missing))
        resolver_on_failure(context, "there is no sandbox to ask in");
}

/* What a name server that filters says. */
static bool resolver_is_void(const char *address) {
    return strcmp(address, "0.0.0.0") == 0 || strcmp(address, "::") == 0;
}

/* Only single addresses count, each of IPv6 for its /64, so even a child that was taken over frees little. */
static void resolver_on_answer(void *context, const struct source_answer *answer) {
    struct override_set addresses = {0};
    struct slice rest = answer->body, line;
    struct subject subject;
    char why[128];
    while (answer->status == RESOLVER_FOUND && addresses.count < RESOLVER_ADDRESSES_MAX &&
           line_take(&rest, &line) == STATUS_OK)
        if (subject_read(SUBJECT_ADDRESS, line, &subject) && !resolver_is_void(subject.text))
            override_set_add_network(&addresses, prefix_subnet(prefix_of(subject.text)));
    override_set_settle(&addresses);
    (void)snprintf(why, sizeof why, "%.*s", (int)num_min_size(rest.bytes, sizeof why), (const char *)rest.data);
    resolver_conclude(context, addresses, addresses.count > 0 ? NULL : why[0] != '\0' ? why : "it has no address");
    resolver_tend(context);
}

static const struct fetcher_listener resolver_listener = {resolver_on_entered, resolver_on_answer,
                                                          resolver_on_failure};

void resolver_tend(struct resolver *resolver) {
    static const struct fetcher_target target = {.url = "", .bytes_max = RESOLVER_FRAME_BYTES_MAX};
    struct source_request request = {.condition = ""};
    struct allowed_part *part = resolver->allowed->first;
    if (resolver->asked != NULL) return;
    while (part != NULL && !(part->is_name && part->stamp <= uv_now(resolver->loop))) part = part->next;
    if (part == NULL) {
        resolver_rest(resolver);
        return;
    }
    resolver->asked = part;
    if (resolver->fetcher == NULL)
        resolver->fetcher = fetcher_start(resolver->loop, resolver->line, &target, &resolver_listener, resolver);
    (void)snprintf(request.path, sizeof request.path, "%s", part->place);
    if (resolver->fetcher != NULL)
        fetcher_ask(resolver->fetcher, &request);
    else
        resolver_on_failure(resolver, strerror(errno));
}

/* The child. */

static uint16_t resolver_look_up(const char *name, struct text *body) {
    struct addrinfo *found;
    char address[NI_MAXHOST];
    unsigned count = 0;
    int error = getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found);
    if (error != 0) {
        text_put_text(body, gai_strerror(error));
        return RESOLVER_NOT_FOUND;
    }
    for (const struct addrinfo *at = found; at != NULL && count++ < RESOLVER_ADDRESSES_MAX; at = at->ai_next)
        if (getnameinfo(at->ai_addr, at->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST) == 0)
            text_format(body, "%s\n", address);
    freeaddrinfo(found);
    return RESOLVER_FOUND;
}

static enum status resolver_serve_one(const struct channel *channel) {
    struct channel_frame frame;
    struct text body = {0};
    uint8_t head[3] = {0}; /* the status, and an empty condition */
    struct writer writer = writer_of(head, sizeof head);
    const char *name;
    TRY(channel_receive(channel, RESOLVER_FRAME_BYTES_MAX, &frame));
    struct reader reader = channel_reader(&frame);
    TRY(channel_take_text(&reader, &name));
    writer_put_u16(&writer, resolver_look_up(name, &body));
    enum status status =
        channel_send(channel, FETCHER_ANSWER, slice_of(head, sizeof head), slice_of(body.data, body.bytes), -1);
    text_free(&body);
    free(frame.data);
    return status;
}

void resolver_serve(int socket) {
    const struct channel channel = {.socket = socket};
    struct channel_frame target;
    if (channel_receive(&channel, RESOLVER_FRAME_BYTES_MAX, &target) != STATUS_OK) _exit(1);
    free(target.data);
    uint8_t missing = (uint8_t)sandbox_enter(&(struct sandbox){.has_network = true}, socket);
    enum status status = channel_send(&channel, FETCHER_ENTERED, slice_of(&missing, 1), slice_of(NULL, 0), -1);
    while (status == STATUS_OK) status = resolver_serve_one(&channel);
    _exit(0);
}

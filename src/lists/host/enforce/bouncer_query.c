/* Lists are separated by commas and compared without regard to case, as CrowdSec does. */
#include "enforce/bouncer_query.h"

#include <strings.h>

#include "subject/host.h"

static bool bouncer_is(struct slice word, const char *text) {
    return word.bytes == strlen(text) && strncasecmp((const char *)word.data, text, word.bytes) == 0;
}

static bool bouncer_is_part(struct slice word, const char *text) {
    for (size_t i = 0, bytes = strlen(text); word.bytes > 0 && i + word.bytes <= bytes; i++)
        if (strncasecmp((const char *)word.data, text + i, word.bytes) == 0) return true;
    return false;
}

static bool bouncer_any(struct slice list, bool (*test)(struct slice, const char *), const char *text) {
    for (size_t begin = 0, end = 0; begin < list.bytes; begin = ++end) {
        while (end < list.bytes && list.data[end] != ',') end++;
        if (test(slice_of(list.data + begin, end - begin), text)) return true;
    }
    return false;
}

/* A web server hands on a link-local visitor's address with its zone, as in "fe80::1%eth0". */
static bool bouncer_take_subject(struct bouncer_query *query, struct slice value) {
    char text[HOST_BYTES_MAX + 1];
    const uint8_t *zone = value.bytes > 0 ? memchr(value.data, '%', value.bytes) : NULL;
    if (zone != NULL && memchr(value.data, ':', (size_t)(zone - value.data)) != NULL)
        value.bytes = (size_t)(zone - value.data);
    if (!host_address(value, text) && !host_network(value, text)) return false;
    query->has_subject = true;
    query->subject = prefix_of(text);
    return true;
}

static void bouncer_take_filter(struct bouncer_query *query, struct slice name, struct slice value) {
    if (bouncer_is(name, "scopes") || bouncer_is(name, "scope")) {
        query->skips_addresses = !bouncer_any(value, bouncer_is, "ip");
        query->skips_networks = !bouncer_any(value, bouncer_is, "range");
        query->skips_all |= query->skips_addresses && query->skips_networks;
    }
    if (bouncer_is(name, "type")) query->skips_all |= !bouncer_is(value, "ban");
    if (bouncer_is(name, "origins")) query->skips_all |= !bouncer_any(value, bouncer_is, BOUNCER_ORIGIN);
    if (bouncer_is(name, "scenarios_containing"))
        query->skips_all |= !bouncer_any(value, bouncer_is_part, query->scenario);
    if (bouncer_is(name, "scenarios_not_containing"))
        query->skips_all |= bouncer_any(value, bouncer_is_part, query->scenario);
}

enum status bouncer_query_take(struct bouncer_query *query, struct slice name, struct slice value) {
    /* An empty subject must not turn a look-up into a request for all bans. */
    if (bouncer_is(name, "ip") || bouncer_is(name, "range"))
        return bouncer_take_subject(query, value) ? STATUS_OK : STATUS_BAD_VALUE;
    if (bouncer_is(name, "value")) query->has_other_subject |= !bouncer_take_subject(query, value);
    if (bouncer_is(name, "contains")) {
        query->wants_within = bouncer_is(value, "false");
        if (!query->wants_within && !bouncer_is(value, "true")) return STATUS_BAD_VALUE;
    }
    if (bouncer_is(name, "startup")) query->is_startup = bouncer_is(value, "true");
    if (value.bytes > 0) bouncer_take_filter(query, name, value);
    return STATUS_OK;
}

/* The bouncer for firewalls applies deletions first, and passes over what it has already. The custom bouncer must not get the same
 * treatment: it leaves out an addition that it has made a moment ago, even after a deletion. */
void bouncer_query_take_agent(struct bouncer_query *query, const char *agent, bool may_keep) {
    bool is_firewall = bouncer_is(slice_of(agent, strcspn(agent, "/")), "crowdsec-firewall-bouncer");
    query->keeps = is_firewall && may_keep;
    query->renews_by_deleting = is_firewall && !may_keep;
}

bool bouncer_query_wants(const struct bouncer_query *query, const struct prefix *piece) {
    if (query->wants_within && query->has_subject && !prefix_contains(&query->subject, piece)) return false;
    return !query->skips_all && !(prefix_is_address(piece) ? query->skips_addresses : query->skips_networks);
}

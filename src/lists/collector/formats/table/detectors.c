#include "formats/table/detectors.h"

#include <stdio.h>

#include "base/check.h"
#include "text/scan.h"
#include "wire/line.h"

static struct slice detector_field(struct detector_event event, const char *name) {
    for (uint32_t i = 0; i < event.count; i++)
        if (column_is(event.columns[i], slice_of_text(name))) return scan_trim(event.values[i]);
    return slice_of_text("");
}

/* Where --only chooses by a field, the detector's own choice by that field gives way. */
static bool detector_is_told(const struct guide *guide, const char *names) {
    for (uint32_t i = 0; i < guide->choices.count; i++)
        if (scan_is(guide->choices.list[i].left, names)) return true;
    return false;
}

static bool detector_has_any(struct slice text, const char *parts) {
    char part[64];
    for (struct slice rest = slice_of_text(parts); rest.bytes > 0;) {
        struct slice next = scan_until(&rest, "|");
        (void)snprintf(part, sizeof part, "%.*s", (int)next.bytes, (const char *)next.data);
        if (scan_has(text, part)) return true;
    }
    return false;
}

static const struct detector_verdict DETECTOR_NOBODY = {{0}, NULL};

static struct detector_verdict detector_accuse(struct slice address) {
    struct address_range range;
    if (range_read(address, &range)) return (struct detector_verdict){address, NULL};
    return (struct detector_verdict){.fault = "it has no address where this detector writes one"};
}

/* Home. */

bool detector_home_add(struct detector_home *home, struct slice text) {
    if (home->count == DETECTOR_HOMES_MAX || !range_read(text, &home->ranges[home->count])) return false;
    home->count++;
    return true;
}

static bool detector_range_has(const struct address_range *range, const struct address_range *address) {
    return range->bits == address->bits && range->first <= address->first && address->last <= range->last;
}

static bool detector_is_home(const struct detector_home *home, struct slice text) {
    struct address_range address, network;
    struct slice inner = slice_of_text("10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 127.0.0.0/8 "
                                       "169.254.0.0/16 fc00::/7 fe80::/10 ::1");
    if (!range_read(text, &address)) return false;
    while (inner.bytes > 0)
        if (range_read(scan_word(&inner), &network) && detector_range_has(&network, &address)) return true;
    for (uint32_t i = 0; i < home->count; i++)
        if (detector_range_has(&home->ranges[i], &address)) return true;
    return false;
}

/* Suricata. */

/* Rules that are made from a list of addresses or names. Emerging Threats keeps these ranges of ids for them. */
static bool suricata_repeats_list(struct detector_event event) {
    uint64_t id = 0;
    if (line_decimal(detector_field(event, "alert.signature_id"), &id) == STATUS_OK &&
        ((id >= 2400000 && id < 2410000) || (id >= 2500000 && id < 2530000)))
        return true;
    return detector_has_any(detector_field(event, "alert.signature"),
                            "ET DROP|ET CINS|ET COMPROMISED|ET TOR Known|ET CNC|ET 3CORESec|ET Threatview|"
                            "Poor Reputation|Block Listed|Blocklisted|Blacklisted|Spamhaus|DShield|Feodo Tracker|"
                            "ThreatFox|SSLBL|URLhaus|listed address|listed domain");
}

/* Honest visitors set off the rules that only inform. */
static bool suricata_is_grave(struct detector_event event, const struct guide *guide) {
    if (detector_is_told(guide, "alert.signature_id alert.signature")) return true;
    struct slice words = detector_field(event, "alert.signature"), first = scan_word(&words);
    if (scan_is(first, "suricata") || (scan_is(first, "et etpro gpl") && scan_is(scan_word(&words), "info policy")))
        return false;
    return detector_is_told(guide, "alert.severity") || scan_is(detector_field(event, "alert.severity"), "1 2");
}

/* Where neither end is known to be ours, only the kind of alert tells an attack from one of our machines calling out. */
static bool suricata_looks_inbound(struct detector_event event) {
    return scan_is(detector_field(event, "direction"), "to_server") &&
           !detector_has_any(detector_field(event, "alert.category"),
                             "Trojan|Command and Control|C2|Malware|Privacy|Policy|Unwanted|Mining|Exploit Kit|"
                             "Credential Theft|Social Engineering|External IP");
}

/* Anybody can forge the sender of a datagram or a SYN. Suricata names `app_proto` only once data has followed a handshake. */
static struct detector_verdict suricata_judge(struct detector_event event, const struct guide *guide,
                                              const struct detector_home *home) {
    if (!scan_is(detector_field(event, "event_type"), "alert") || !scan_is(detector_field(event, "proto"), "tcp") ||
        detector_field(event, "app_proto").bytes == 0 || !suricata_is_grave(event, guide) ||
        suricata_repeats_list(event))
        return DETECTOR_NOBODY;
    struct slice direction = detector_field(event, "direction");
    if (!scan_is(direction, "to_server to_client"))
        return (struct detector_verdict){
            .fault = "it does not say who opened the connection; that takes Suricata 7 or later"};
    bool is_answer = scan_is(direction, "to_client");
    struct slice client = detector_field(event, is_answer ? "dest_ip" : "src_ip");
    struct slice server = detector_field(event, is_answer ? "src_ip" : "dest_ip");
    if (detector_is_home(home, client) || slice_equal(client, detector_field(event, "alert.target.ip")))
        return DETECTOR_NOBODY;
    bool is_inbound = detector_is_home(home, server) || (!home->is_complete && suricata_looks_inbound(event));
    return is_inbound ? detector_accuse(client) : DETECTOR_NOBODY;
}

/* Cowrie. Research scanners connect too, but they don't log in. */

static struct detector_verdict cowrie_judge(struct detector_event event, const struct guide *guide,
                                            const struct detector_home *home) {
    (void)home;
    bool is_login = scan_is(detector_field(event, "eventid"), "cowrie.login.failed cowrie.login.success");
    return is_login || detector_is_told(guide, "eventid") ? detector_accuse(detector_field(event, "src_ip"))
                                                          : DETECTOR_NOBODY;
}

/* CrowdSec. A decision may also be about a country, a network's operator or a user. */

static struct detector_verdict crowdsec_judge(struct detector_event event, const struct guide *guide,
                                              const struct detector_home *home) {
    struct slice value = detector_field(event, "ip"), scope = scan_until(&value, ":");
    (void)home;
    bool is_own =
        scan_is(detector_field(event, "source"), "crowdsec") && scan_is(detector_field(event, "simulated"), "false");
    bool is_ban = detector_is_told(guide, "action") || scan_is(detector_field(event, "action"), "ban");
    return is_own && is_ban && scan_is(scope, "ip range") ? detector_accuse(value) : DETECTOR_NOBODY;
}

static const struct detector_log detectors[] = {
    {"suricata", "Suricata's eve.json",
     "timestamp event_type proto app_proto direction src_ip dest_ip alert.signature_id alert.signature "
     "alert.category alert.severity alert.target.ip",
     .has_home = true, .judge = suricata_judge},
    {"cowrie", "Cowrie's cowrie.json", "timestamp eventid src_ip", .judge = cowrie_judge},
    {"crowdsec", "the output of `cscli decisions list -o raw`", "ip source action simulated", .is_table = true,
     .judge = crowdsec_judge},
};

const struct detector_log *detector_named(const char *name) {
    for (size_t i = 0; i < sizeof detectors / sizeof *detectors; i++)
        if (strcmp(detectors[i].name, name) == 0) return &detectors[i];
    return NULL;
}

/* JSON. */

enum { DETECTOR_PATH_BYTES = 256 };

static void detector_want(struct detector_fields *fields, struct slice name) {
    CHECK(fields->count < DETECTOR_FIELDS_MAX);
    fields->columns[fields->count] = (struct column){name, 0};
    fields->values[fields->count] = slice_of(fields->texts[fields->count], 0);
    fields->count++;
}

/* The values of an array share their field, with ';' between them, as in reader/table/records.h. */
static void detector_keep(struct detector_fields *fields, struct slice path, struct slice value) {
    for (uint32_t i = 0; i < fields->count; i++) {
        if (!column_is((struct column){path, 0}, fields->columns[i].name)) continue;
        size_t at = fields->values[i].bytes;
        (void)snprintf(fields->texts[i] + at, DETECTOR_VALUE_BYTES - at, "%s%.*s", at > 0 ? ";" : "",
                       (int)value.bytes, (const char *)value.data);
        fields->values[i].bytes = strlen(fields->texts[i]);
    }
}

/* A path that is too long, or a key with a dot, which could pass for a path, leaves nothing to match. */
static size_t detector_extend(char path[DETECTOR_PATH_BYTES], size_t bytes, struct slice key) {
    if (bytes + key.bytes + 1 >= DETECTOR_PATH_BYTES || key.bytes == 0 || scan_has(key, "."))
        return DETECTOR_PATH_BYTES;
    if (bytes > 0) path[bytes++] = '.';
    memcpy(path + bytes, key.data, key.bytes);
    return bytes + key.bytes;
}

static enum status detector_walk(struct detector_fields *fields) {
    struct tokens *tokens = &fields->tokens;
    char path[DETECTOR_PATH_BYTES];
    size_t starts[TOKENS_DEPTH_MAX + 1] = {0}, bytes = 0;
    uint32_t depth = 0;
    for (;;) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_END) return STATUS_OK;
        if (token == TOKEN_OBJECT || token == TOKEN_ARRAY)
            starts[++depth] = bytes;
        else if (token == TOKEN_OBJECT_END || token == TOKEN_ARRAY_END)
            bytes = starts[depth--];
        else if (token == TOKEN_KEY)
            bytes = detector_extend(path, starts[depth], tokens_text(tokens));
        else if (token != TOKEN_NULL && bytes < DETECTOR_PATH_BYTES)
            detector_keep(fields, slice_of(path, bytes),
                          token == TOKEN_TRUE    ? slice_of_text("true")
                          : token == TOKEN_FALSE ? slice_of_text("false")
                                                 : tokens_text(tokens));
    }
}

enum status detector_read_event(const struct detector_log *detector, const struct guide *guide, struct slice line,
                                struct detector_fields *ret_fields) {
    ret_fields->count = 0;
    for (struct slice names = slice_of_text(detector->fields); names.bytes > 0;)
        detector_want(ret_fields, scan_word(&names));
    for (uint32_t i = 0; i < guide->choices.count; i++) detector_want(ret_fields, guide->choices.list[i].left);
    tokens_init(&ret_fields->tokens, line);
    ret_fields->tokens.is_lenient = true;
    /* Any key may repeat. Two values of a field that is used are joined, and then mean nothing. */
    ret_fields->tokens.is_map = true;
    return detector_walk(ret_fields);
}

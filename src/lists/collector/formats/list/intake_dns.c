/* Block lists for resolvers: hosts files, dnsmasq, Unbound, BIND, and response policy zones. A name that is given a real
 * address may be redirected for any reason, so it is not listed, and is taken out of a blocked domain. */
#include "formats/list/intake.h"
#include "text/words.h"

enum { RPZ_LABELS_MAX = 9, RPZ_V4_LABELS = 5 };

static bool dns_is_sinkhole(struct slice address) {
    return scan_is(address, "0.0.0.0 127.0.0.1 :: ::1 ::0 0 127.0.0.2 255.255.255.255");
}

enum line_outcome intake_hosts(struct intake *list, struct slice line) {
    struct subject subject;
    struct slice names = scan_before(line, "#");
    struct slice address = scan_word(&names);
    struct slice first = scan_before(names, SCAN_BLANKS);
    enum line_outcome outcome = LINE_BOILERPLATE;
    if (names.bytes == 0) return LINE_OTHER;
    if (!dns_is_sinkhole(address)) {
        if (!subject_read(SUBJECT_ADDRESS, scan_before(address, "%"), &subject)) return LINE_OTHER;
        if (scan_is(address, "127.0.1.1") || scan_is(scan_before(first, "-"), "localhost ip6"))
            return LINE_BOILERPLATE;
        return subject_read(SUBJECT_DOMAIN, first, &subject) ? LINE_BAD : LINE_OTHER;
    }
    if (list->is_in_soa || scan_is(first, "-")) return LINE_OTHER;
    while (names.bytes > 0) {
        struct slice name = scan_word(&names);
        /* The machine's own name, and after it its aliases. */
        if (!scan_has(name, ".") || scan_has(name, ".localdomain") || dns_is_sinkhole(name)) break;
        outcome = intake_worse(outcome, intake_add_names(list, name, EFFECT_LIST, REACH_ITSELF));
    }
    return outcome;
}

/* "*NAME" is whatever ends with NAME, also in the middle of a label. */
static enum line_outcome dnsmasq_add(struct intake *list, struct slice name, enum line_effect effect) {
    if (scan_prefix(&name, "*.")) return intake_add_names(list, name, effect, REACH_ONLY_BELOW);
    if (!scan_begins(name, "*")) {
        (void)scan_prefix(&name, ".");
        return intake_add_names(list, name, effect, REACH_AND_BELOW);
    }
    if (effect != EFFECT_LIST) intake_add_pattern(list, (struct intake_pattern){.text = name});
    return LINE_NARROWER;
}

/* "address=/NAME/.../TARGET". With "server", a target is where to ask, and "#" the usual servers. */
enum line_outcome intake_dnsmasq(struct intake *list, struct slice line) {
    bool is_address = scan_prefix(&line, "address=/");
    if (!is_address && !scan_prefix(&line, "server=/") && !scan_prefix(&line, "local=/")) return LINE_OTHER;
    const uint8_t *slash = memrchr(line.data, '/', line.bytes);
    if (slash == NULL || slash == line.data) return LINE_BAD;
    struct slice names = slice_of(line.data, (size_t)(slash - line.data));
    struct slice target = slice_of(slash + 1, line.bytes - names.bytes - 1);
    bool blocks = target.bytes == 0 || (is_address && (scan_is(target, "#") || dns_is_sinkhole(target)));
    enum line_outcome outcome = LINE_OTHER;
    enum line_effect effect = blocks ? EFFECT_LIST : is_address ? EFFECT_REDIRECT : EFFECT_SPARE;
    while (names.bytes > 0) outcome = intake_worse(outcome, dnsmasq_add(list, scan_until(&names, "/"), effect));
    return effect == EFFECT_REDIRECT ? LINE_BAD : outcome;
}

/* Skips a record's TTL and class. */
static struct slice dns_take_type(struct slice *rest) {
    struct slice word = scan_word(rest);
    while (scan_is(word, "IN") || (scan_begins(word, SCAN_DIGITS) && scan_only(word, SCAN_DIGITS "smhdwSMHDW")))
        word = scan_word(rest);
    return word;
}

/* The data of a zone of the type "redirect" answers for all names in it. */
static enum line_outcome unbound_add_data(struct intake *list, struct slice record) {
    struct subject name;
    struct slice owner = scan_word(&record);
    if (!scan_is(dns_take_type(&record), "A AAAA")) return LINE_BAD;
    if (!dns_is_sinkhole(record)) {
        (void)intake_add_names(list, owner, EFFECT_REDIRECT, REACH_ITSELF);
        return LINE_BAD;
    }
    bool is_zone = subject_read(SUBJECT_DOMAIN, owner, &name) &&
                   filters_have(&list->filters, subject_text(&name), EFFECT_REDIRECT);
    return intake_add_names(list, owner, EFFECT_LIST, is_zone ? REACH_AND_BELOW : REACH_ITSELF);
}

enum line_outcome intake_unbound(struct intake *list, struct slice line) {
    if (scan_is(line, "server:")) return LINE_BOILERPLATE;
    if (scan_prefix(&line, "local-data:")) return unbound_add_data(list, scan_unquote(scan_trim(line)));
    if (!scan_prefix(&line, "local-zone:")) return LINE_OTHER;
    struct slice name = scan_unquote(scan_word(&line));
    if (scan_is(line,
                "always_nxdomain always_null always_refuse always_deny always_nodata deny refuse static inform_deny"))
        return intake_add_names(list, name, EFFECT_LIST, REACH_AND_BELOW);
    if (scan_is(line, "always_transparent")) {
        (void)intake_add_names(list, name, EFFECT_CANCEL, REACH_ITSELF); /* it ignores its data */
        return intake_add_names(list, name, EFFECT_SPARE, REACH_AND_BELOW);
    }
    /* The zone's local-data says what happens. */
    bool redirects = scan_is(line, "redirect inform_redirect");
    if (!redirects && !scan_is(line, "transparent typetransparent inform"))
        return scan_is(line, "nodefault") ? LINE_BOILERPLATE : LINE_BAD;
    (void)intake_add_names(list, name, redirects ? EFFECT_REDIRECT : EFFECT_SPARE, REACH_AND_BELOW);
    return LINE_BOILERPLATE;
}

/* Only the name of its file tells a blocked zone from one that the server really has. */
static bool bind_is_empty(struct slice file) {
    while (scan_has(file, "/")) (void)scan_until(&file, "/");
    while (file.bytes > 0)
        if (words_are(scan_until(&file, "._-"),
                      "null*|block*|empty|sink*|black*|dummy|dead*|void|ad|ads|adblock*|adserver*|malware|spyware*"))
            return true;
    return false;
}

static void bind_take_statement(struct intake *list, struct slice words) {
    struct slice keyword = scan_word(&words), value = scan_unquote(scan_word(&words));
    if (!list->zone.is_open) {
        list->zone.is_open = scan_is(keyword, "zone");
        list->zone.name = value;
    } else if (scan_is(keyword, "type")) {
        list->zone.is_primary = scan_is(value, "master primary");
        list->zone.is_elsewhere = !list->zone.is_primary;
    } else if (scan_is(keyword, "file")) {
        list->zone.is_empty = bind_is_empty(value);
    }
}

static enum line_outcome bind_end_zone(struct intake *list) {
    bool blocks = list->zone.is_primary && list->zone.is_empty, is_elsewhere = list->zone.is_elsewhere;
    enum line_outcome outcome =
        intake_add_names(list, list->zone.name, blocks ? EFFECT_LIST : EFFECT_SPARE, REACH_AND_BELOW);
    memset(&list->zone, 0, sizeof list->zone);
    return blocks ? outcome : is_elsewhere ? LINE_EXCEPTION : LINE_BAD;
}

/* 'zone "NAME" { type master; file "null.zone"; };', on one line or on several. */
enum line_outcome intake_bind(struct intake *list, struct slice line) {
    enum line_outcome outcome = LINE_BOILERPLATE;
    struct slice start = line;
    if (!list->zone.is_open &&
        !(scan_prefix(&start, "zone ") && (scan_begins(scan_trim(start), "\"") || scan_has(start, "{"))))
        return LINE_OTHER;
    while (line.bytes > 0 && !scan_begins(line, "#/")) {
        size_t bytes = 0;
        while (bytes < line.bytes && strchr("{};", line.data[bytes]) == NULL) bytes++;
        bind_take_statement(list, scan_before(line, "{};"));
        uint8_t end = bytes < line.bytes ? line.data[bytes] : ';';
        (void)scan_until(&line, "{};");
        if (!list->zone.is_open) continue;
        list->zone.braces += (end == '{') - (end == '}');
        if (end == '}' && list->zone.braces <= 0) outcome = intake_worse(outcome, bind_end_zone(list));
    }
    return outcome;
}

/* "24.0.2.0.192" is 192.0.2.0/24, and "48.zz.db8.2001" is 2001:db8::/48. */
static enum line_outcome rpz_add_network(struct intake *list, struct slice owner, enum line_effect effect) {
    struct slice labels[RPZ_LABELS_MAX];
    char text[64];
    struct writer writer = writer_of(text, sizeof text);
    size_t count = 0;
    bool has_gap = scan_has(owner, "zz");
    while (owner.bytes > 0 && count < RPZ_LABELS_MAX) labels[count++] = scan_until(&owner, ".");
    if (owner.bytes > 0 || count < 2) return LINE_BAD;
    for (size_t i = count - 1; i > 0; i--) {
        if (!scan_is(labels[i], "zz")) {
            writer_put(&writer, labels[i].data, labels[i].bytes);
        } else if (i == 1 || i == count - 1) {
            writer_put_text(&writer, ":");
        }
        writer_put_text(&writer, i == 1 ? "/" : count == RPZ_V4_LABELS && !has_gap ? "." : ":");
    }
    writer_put(&writer, labels[0].data, labels[0].bytes);
    return writer_status(&writer) == STATUS_OK ? intake_add_addresses(list, writer_slice(&writer), effect) : LINE_BAD;
}

/* An absolute name ends with the zone's own. */
static struct slice rpz_relative(const struct intake *list, struct slice owner) {
    size_t bytes = list->origin.bytes;
    if (!scan_suffix(&owner, ".") || bytes == 0 || owner.bytes <= bytes) return owner;
    struct slice name = slice_of(owner.data, owner.bytes - bytes);
    return slice_equal(slice_of(name.data + name.bytes, bytes), list->origin) && scan_suffix(&name, ".") ? name
                                                                                                         : owner;
}

static enum line_outcome rpz_add(struct intake *list, struct slice owner, enum line_effect effect) {
    /* abuse.ch adds a name to test with. */
    if (scan_prefix(&owner, "testentry.rpz.") || scan_is(owner, "@ localhost")) return LINE_BOILERPLATE;
    if (scan_suffix(&owner, ".rpz-ip")) return rpz_add_network(list, owner, effect);
    if (scan_suffix(&owner, ".rpz-nsdname") || scan_suffix(&owner, ".rpz-nsip") ||
        scan_suffix(&owner, ".rpz-client-ip"))
        return LINE_NARROWER;
    if (!scan_prefix(&owner, "*.")) return intake_add_names(list, owner, effect, REACH_ITSELF);
    enum line_outcome outcome = intake_add_names(list, owner, effect, REACH_ONLY_BELOW);
    return outcome == LINE_BAD ? LINE_NARROWER : outcome;
}

static enum line_outcome rpz_record(struct intake *list, struct slice owner, struct slice type, struct slice target) {
    owner = rpz_relative(list, owner);
    if (list->has_other_origin) return LINE_BAD;
    bool blocks = scan_is(type, "A AAAA") ? dns_is_sinkhole(target) : scan_is(target, ". *. rpz-drop. localhost.");
    enum line_outcome outcome = rpz_add(list, owner, blocks ? EFFECT_LIST_IN_ZONE : EFFECT_SPARE_IN_ZONE);
    return blocks || scan_is(target, "rpz-passthru. rpz-tcp-only.") ? outcome : LINE_BAD;
}

/* The first origin names the zone. Under any other, a record's name is only part of the name that it blocks. */
static void rpz_set_origin(struct intake *list, struct slice origin) {
    (void)scan_suffix(&origin, ".");
    if (list->origin.bytes == 0) list->origin = origin;
    list->has_other_origin = !slice_equal(origin, list->origin);
}

enum line_outcome intake_zone(struct intake *list, struct slice line) {
    struct slice rest = scan_before(line, ";");
    struct slice ownerless = rest;
    if (list->is_in_soa) {
        list->is_in_soa = !scan_has(rest, ")");
        return LINE_BOILERPLATE;
    }
    struct slice owner = scan_word(&rest);
    if (scan_is(owner, "$ORIGIN")) rpz_set_origin(list, rest);
    if (scan_is(owner, "$ORIGIN $TTL") || scan_is(dns_take_type(&ownerless), "NS")) return LINE_BOILERPLATE;
    struct slice type = dns_take_type(&rest);
    if (scan_is(type, "SOA")) {
        if (!scan_is(owner, "@ IN")) rpz_set_origin(list, owner);
        list->is_in_soa = scan_has(rest, "(") && !scan_has(rest, ")");
    }
    if (scan_is(type, "SOA NS TXT")) return LINE_BOILERPLATE;
    return scan_is(type, "CNAME A AAAA") ? rpz_record(list, owner, type, rest) : LINE_OTHER;
}

/* How each format spells a block list (publish/blocklist_syntax.h). */
#include "publish/blocklist_syntax.h"

#include <stdlib.h>

#include "codec/base64.h"
#include "crypto/sha256.h"
#include "subject/host.h"

/* A name in a zone also carries the zone's own name, which is not known here. One overlong name fails the zone. */
enum { ZONE_NAME_BYTES_MAX = 63, TRIGGER_BYTES_MAX = HOST_BYTES_MAX - 1 - ZONE_NAME_BYTES_MAX };

/* Whether that part of a row says something else than the rows above it do. */
static bool syntax_turns(const struct blocklist_row *row, unsigned saying) {
    return (saying == BLOCKLIST_BLOCKS) != (row->turns % 2 == 1);
}

/* Without those that another one contains. The caller frees them. */
static struct prefixes syntax_prefixes(const struct blocklist *list, uint32_t type) {
    struct prefixes set = {0};
    for (size_t i = 0; i < list->rows_count; i++)
        if (list->rows[i].type == type) prefixes_add(&set, prefix_of(list->rows[i].text));
    prefixes_settle(&set);
    return set;
}

static void syntax_put_prefixes(FILE *out, const struct prefixes *set, const char *before, const char *after) {
    char text[PREFIX_TEXT_BYTES];
    for (size_t i = 0; i < set->count; i++) {
        prefix_text(&set->at[i], text);
        (void)fprintf(out, "%s%s%s\n", before, text, after);
    }
}

/* Plain lists. */

/* A reader that strips comments would take "192.0.2.1#@example.org" for an address. */
static bool syntax_list_holds(const struct subject *subject) {
    return subject->kind == SUBJECT_URL || strchr(subject->text, '#') == NULL;
}

/* Sorted rows have their texts all over the memory, so each is asked for a few lines ahead. */
static void syntax_put_lines(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    enum { AHEAD = 8 };
    (void)label;
    for (size_t i = 0; i < list->rows_count; i++) {
        if (i + AHEAD < list->rows_count) __builtin_prefetch(list->rows[i + AHEAD].text);
        if (list->choice.format == BLOCKLIST_HOSTS) (void)fputs_unlocked("0.0.0.0 ", out);
        (void)fputs_unlocked(list->rows[i].text, out);
        (void)putc_unlocked('\n', out);
    }
}

/* nftables. A file is one transaction. It refills two sets and leaves the rest of their table alone. */

static void syntax_put_set(FILE *out, const struct blocklist *list, struct slice topic, uint32_t type) {
    char name[TOPIC_NAME_BYTES_MAX + 32];
    int version = type == BLOCKLIST_IPV6 ? 6 : 4;
    /* nft refuses intervals that overlap, and an empty list of elements. */
    struct prefixes set = syntax_prefixes(list, type);
    (void)snprintf(name, sizeof name, "inet credimus %.*s_v%d", (int)topic.bytes, (const char *)topic.data, version);
    (void)fprintf(out, "add set %s { type ipv%d_addr; flags interval; }\nflush set %s\n", name, version, name);
    if (set.count > 0) (void)fprintf(out, "add element %s {\n", name);
    syntax_put_prefixes(out, &set, "    ", ",");
    if (set.count > 0) (void)fputs("}\n", out);
    free(set.at);
}

static void syntax_put_nft(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)fputs("add table inet credimus\n", out);
    syntax_put_set(out, list, label->topic, BLOCKLIST_IPV4);
    syntax_put_set(out, list, label->topic, BLOCKLIST_IPV6);
}

/* ipset. Each set is filled under another name and then swapped, so that it is never half full. */

/* A set's name has at most 31 characters. */
enum { IPSET_STEM_BYTES_MAX = 28, IPSET_KEPT_BYTES = 19, IPSET_HASH_BYTES = 4 };

static void syntax_name_ipset(struct slice topic, char ret_stem[IPSET_STEM_BYTES_MAX + 1]) {
    struct hash hash;
    (void)snprintf(ret_stem, IPSET_STEM_BYTES_MAX + 1, "%.*s", (int)topic.bytes, (const char *)topic.data);
    if (topic.bytes <= IPSET_STEM_BYTES_MAX) return;
    sha256_of(topic, &hash);
    ret_stem[IPSET_KEPT_BYTES] = '_';
    bytes_to_hex(hash.bytes, IPSET_HASH_BYTES, ret_stem + IPSET_KEPT_BYTES + 1);
}

static void syntax_put_ipset_family(FILE *out, const struct blocklist *list, const char *stem, uint32_t type) {
    char add[IPSET_STEM_BYTES_MAX + 16];
    int version = type == BLOCKLIST_IPV6 ? 6 : 4;
    struct prefixes set = syntax_prefixes(list, type);
    /* The limit costs nothing, and must never change: a set that exists with another one is an error. */
    for (const char *which = "vn"; *which != '\0'; which++)
        (void)fprintf(out, "create %s_%c%d hash:net family %s maxelem 67108864 -exist\n", stem, *which, version,
                      version == 6 ? "inet6" : "inet");
    (void)fprintf(out, "flush %s_n%d\n", stem, version);
    (void)snprintf(add, sizeof add, "add %s_n%d ", stem, version);
    syntax_put_prefixes(out, &set, add, "");
    (void)fprintf(out, "swap %s_n%d %s_v%d\ndestroy %s_n%d\n", stem, version, stem, version, stem, version);
    free(set.at);
}

static void syntax_put_ipset(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    char stem[IPSET_STEM_BYTES_MAX + 1];
    syntax_name_ipset(label->topic, stem);
    syntax_put_ipset_family(out, list, stem, BLOCKLIST_IPV4);
    syntax_put_ipset_family(out, list, stem, BLOCKLIST_IPV6);
}

/* Response policy zones (draft-vixie-dnsop-dns-rpz). */

/* A last label such as rpz-ip or rpz-nsdname would turn a domain into a rule of another kind. */
static bool syntax_rpz_holds(const struct subject *subject) {
    const char *last = strrchr(subject->text, '.');
    return subject->bytes <= TRIGGER_BYTES_MAX && (last == NULL || strncmp(last, ".rpz-", 5) != 0);
}

/* The length, then the parts of the address from last to first, with "zz" in the place of "::". */
static void syntax_put_trigger(FILE *out, const char *text) {
    bool has_gap = false;
    (void)fprintf(out, "%u", prefix_of(text).bits);
    for (size_t end = strcspn(text, "/"); end > 0;) {
        size_t begin = end;
        while (begin > 0 && text[begin - 1] != '.' && text[begin - 1] != ':') begin--;
        if (begin < end) (void)fprintf(out, ".%.*s", (int)(end - begin), text + begin);
        if (begin == end && !has_gap) (void)fputs(".zz", out);
        has_gap = has_gap || begin == end;
        end = begin > 0 ? begin - 1 : 0;
    }
    (void)fputs(".rpz-ip CNAME .\n", out);
}

/* Below a wildcard, a name that exists hides it from all below itself, so both of its parts need a rule. */
static void syntax_put_policy(FILE *out, const struct blocklist_row *row, const char *lead, unsigned saying) {
    if (saying == BLOCKLIST_BLOCKS || row->turns % 2 == 1)
        (void)fprintf(out, "%s%s CNAME %s\n", lead, row->text, saying == BLOCKLIST_BLOCKS ? "." : "rpz-passthru.");
}

static void syntax_put_rpz(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)fprintf(out, "$TTL 300\n" BLOCKLIST_SOA "%u 300 60 604800 300\n@ NS localhost.\n", label->serial);
    for (size_t i = 0; i < list->rows_count; i++) {
        const struct blocklist_row *row = &list->rows[i];
        if (row->type != BLOCKLIST_DOMAIN) {
            syntax_put_trigger(out, row->text);
            continue;
        }
        syntax_put_policy(out, row, "", row->itself);
        syntax_put_policy(out, row, "*.", row->below);
    }
}

/* dnsmasq. A rule is about a name and all below it, unless one for "*." follows. "#" stands for the usual servers. */

static void syntax_put_domain(FILE *out, const char *lead, const char *name, unsigned saying) {
    (void)fprintf(out, saying == BLOCKLIST_BLOCKS ? "address=/%s%s/\n" : "server=/%s%s/#\n", lead, name);
}

static void syntax_put_dnsmasq(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)label;
    for (size_t i = 0; i < list->rows_count; i++) {
        const struct blocklist_row *row = &list->rows[i];
        if (syntax_turns(row, row->itself)) syntax_put_domain(out, "", row->text, row->itself);
        if (row->below != row->itself) syntax_put_domain(out, "*.", row->text, row->below);
    }
}

/* Unbound. A local zone always includes its own name, and only data can block a name alone. */

static void syntax_narrow_unbound(struct blocklist_row *row) {
    if (row->itself == BLOCKLIST_FREES) row->below = BLOCKLIST_FREES;
}

static void syntax_put_unbound(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)label;
    (void)fputs("server:\n", out);
    for (size_t i = 0; i < list->rows_count; i++) {
        const struct blocklist_row *row = &list->rows[i];
        (void)fprintf(out, "local-zone: \"%s.\" %s\n", row->text,
                      row->below == BLOCKLIST_BLOCKS ? "always_nxdomain" : "transparent");
        if (row->itself != row->below)
            (void)fprintf(out, "local-data: \"%s. A 0.0.0.0\"\nlocal-data: \"%s. AAAA ::\"\n", row->text, row->text);
    }
}

/* DNS filters in adblock syntax. Not the nearest rule wins but the strongest, and there are four strengths. */

enum { ADBLOCK_TURNS_MAX = 4 };

static void syntax_narrow_adblock(struct blocklist_row *row) {
    if (row->turns == ADBLOCK_TURNS_MAX) row->itself = row->below = BLOCKLIST_FREES;
}

static void syntax_put_adblock(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)label;
    for (size_t i = 0; i < list->rows_count; i++) {
        const struct blocklist_row *row = &list->rows[i];
        const char *reach = row->itself == row->below ? "||" : syntax_turns(row, row->itself) ? "|" : "||*.";
        (void)fprintf(out, "%s%s%s^%s\n", row->turns % 2 == 1 ? "@@" : "", reach, row->text,
                      row->turns >= 2 ? "$important" : "");
    }
}

/* rbldnsd: one dataset of the type "combined". Each of its parts has the test entry of RFC 5782, section 5. What that
 * forbids to list, 127.0.0.1 and "invalid", passes no filter. */

static void syntax_put_part(FILE *out, const char *type, struct slice topic, const char *test_entry) {
    (void)fprintf(out, "$DATASET %s @\n:127.0.0.2:Credimus list %.*s\n%s\n", type, (int)topic.bytes,
                  (const char *)topic.data, test_entry);
}

static void syntax_put_rbldnsd(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    struct prefixes v4 = syntax_prefixes(list, BLOCKLIST_IPV4), v6 = syntax_prefixes(list, BLOCKLIST_IPV6);
    (void)fputs("$TTL 300\n$SOA 300 localhost. hostmaster.localhost. 0 300 60 604800 300\n", out);
    syntax_put_part(out, "ip4trie", label->topic, "127.0.0.2");
    syntax_put_prefixes(out, &v4, "", "");
    syntax_put_part(out, "ip6trie", label->topic, "0:0:0:0:0:ffff:7f00:2");
    syntax_put_prefixes(out, &v6, "", "");
    syntax_put_part(out, "dnset", label->topic, "test");
    for (size_t i = 0; i < list->rows_count; i++) {
        const struct blocklist_row *row = &list->rows[i];
        const char *sign = row->turns % 2 == 1 ? "!" : "";
        if (row->type != BLOCKLIST_DOMAIN) continue;
        if (syntax_turns(row, row->itself)) (void)fprintf(out, "%s%s\n", sign, row->text);
        if (syntax_turns(row, row->below)) (void)fprintf(out, "%s*.%s\n", sign, row->text);
    }
    free(v4.at);
    free(v6.at);
}

/* Suricata's datasets have one type each, strings in base64, and no networks. */

static bool syntax_dataset_holds(const struct subject *subject) { return subject->kind != SUBJECT_NETWORK; }

static void syntax_put_dataset(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    char encoded[2 * SUBJECT_BYTES_MAX];
    (void)label;
    for (size_t i = 0; i < list->rows_count; i++) {
        struct slice text = slice_of_text(list->rows[i].text);
        if ((list->rows[i].type & (BLOCKLIST_IP | BLOCKLIST_HASH)) == 0) {
            base64_encode(text, encoded);
            text = slice_of(encoded, base64_encoded_bytes(text.bytes));
        }
        (void)fprintf(out, "%.*s\n", (int)text.bytes, (const char *)text.data);
    }
}

const char *const blocklist_format_names[BLOCKLIST_FORMATS + 1] = {BLOCKLIST_FORMAT_NAMES, NULL};

const struct blocklist_syntax blocklist_syntaxes[BLOCKLIST_FORMATS] = {
    [BLOCKLIST_LIST] = {BLOCKLIST_IP | BLOCKLIST_DOMAIN | BLOCKLIST_URL | BLOCKLIST_EMAIL | BLOCKLIST_HASH,
                        BLOCKLIST_TEXT, '#', syntax_list_holds, syntax_put_lines, .has_wildcards = false},
    [BLOCKLIST_HOSTS] = {BLOCKLIST_DOMAIN, 0, '#', NULL, syntax_put_lines, .has_wildcards = false},
    [BLOCKLIST_NFT] = {BLOCKLIST_IP, 0, '#', NULL, syntax_put_nft, .has_wildcards = false},
    [BLOCKLIST_RPZ] = {BLOCKLIST_IP | BLOCKLIST_DOMAIN, 0, ';', syntax_rpz_holds, syntax_put_rpz,
                       .has_wildcards = true, .stops_at_names = true, .wildcard_max = TRIGGER_BYTES_MAX - 2},
    [BLOCKLIST_SURICATA] = {BLOCKLIST_DOMAIN,
                            BLOCKLIST_IP | BLOCKLIST_URL | BLOCKLIST_EMAIL | BLOCKLIST_MD5 | BLOCKLIST_SHA256 |
                                BLOCKLIST_TEXT,
                            0, syntax_dataset_holds, syntax_put_dataset, .has_wildcards = false},
    [BLOCKLIST_DNSMASQ] = {BLOCKLIST_DOMAIN, 0, '#', NULL, syntax_put_dnsmasq, .has_wildcards = true},
    [BLOCKLIST_UNBOUND] = {BLOCKLIST_DOMAIN, 0, '#', NULL, syntax_put_unbound, .has_wildcards = true,
                           .narrow = syntax_narrow_unbound},
    [BLOCKLIST_ADBLOCK] = {BLOCKLIST_DOMAIN, 0, '!', NULL, syntax_put_adblock, .has_wildcards = true,
                           .narrow = syntax_narrow_adblock},
    [BLOCKLIST_IPSET] = {BLOCKLIST_IP, 0, '#', NULL, syntax_put_ipset, .has_wildcards = false},
    [BLOCKLIST_RBLDNSD] = {BLOCKLIST_IP | BLOCKLIST_DOMAIN, 0, '#', NULL, syntax_put_rbldnsd, .has_wildcards = true},
};

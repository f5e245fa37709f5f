/* How each format spells a block list (publish/blocklist_syntax.h). */
#include "publish/blocklist_syntax.h"

#include <stdlib.h>

#include "codec/base64.h"
#include "subject/host.h"

/* A name in a zone also carries the zone's own name, which is not known here. One overlong name fails the zone. */
enum { ZONE_NAME_BYTES_MAX = 63, TRIGGER_BYTES_MAX = HOST_BYTES_MAX - 1 - ZONE_NAME_BYTES_MAX };

/* Plain lists. */

/* A reader that strips comments would take "192.0.2.1#@example.org" for an address. */
static bool syntax_list_holds(const struct subject *subject) {
    return subject->kind == SUBJECT_URL || strchr(subject->text, '#') == NULL;
}

static void syntax_put_lines(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    const char *lead = list->choice.format == BLOCKLIST_HOSTS ? "0.0.0.0 " : "";
    (void)label;
    for (size_t i = 0; i < list->rows_count; i++) (void)fprintf(out, "%s%s\n", lead, list->rows[i].text);
}

/* nftables. A file is one transaction. It refills two sets and leaves the rest of their table alone. */

static void syntax_put_set(FILE *out, const struct blocklist *list, struct slice topic, uint32_t type) {
    char name[TOPIC_NAME_BYTES_MAX + 32], text[PREFIX_TEXT_BYTES];
    struct prefixes set = {0};
    int version = type == BLOCKLIST_IPV6 ? 6 : 4;
    for (size_t i = 0; i < list->rows_count; i++)
        if (list->rows[i].type == type) prefixes_add(&set, prefix_of(list->rows[i].text));
    /* nft refuses intervals that overlap, and an empty list of elements. */
    prefixes_settle(&set);
    (void)snprintf(name, sizeof name, "inet credimus %.*s_v%d", (int)topic.bytes, (const char *)topic.data, version);
    (void)fprintf(out, "add set %s { type ipv%d_addr; flags interval; }\nflush set %s\n", name, version, name);
    if (set.count > 0) (void)fprintf(out, "add element %s {\n", name);
    for (size_t i = 0; i < set.count; i++) {
        prefix_text(&set.at[i], text);
        (void)fprintf(out, "    %s,\n", text);
    }
    if (set.count > 0) (void)fputs("}\n", out);
    free(set.at);
}

static void syntax_put_nft(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)fputs("add table inet credimus\n", out);
    syntax_put_set(out, list, label->topic, BLOCKLIST_IPV4);
    syntax_put_set(out, list, label->topic, BLOCKLIST_IPV6);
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
    (void)fputs(".rpz-ip", out);
}

static void syntax_put_rpz(FILE *out, const struct blocklist *list, const struct blocklist_label *label) {
    (void)fprintf(out, "$TTL 300\n" BLOCKLIST_SOA "%u 300 60 604800 300\n@ NS localhost.\n", label->serial);
    for (size_t i = 0; i < list->rows_count; i++) {
        if (list->rows[i].type == BLOCKLIST_DOMAIN)
            (void)fputs(list->rows[i].text, out);
        else
            syntax_put_trigger(out, list->rows[i].text);
        (void)fputs(" CNAME .\n", out);
    }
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

const char *const blocklist_format_names[BLOCKLIST_FORMATS + 1] = {"list", "hosts", "nft", "rpz", "suricata", NULL};

const struct blocklist_syntax blocklist_syntaxes[BLOCKLIST_FORMATS] = {
    [BLOCKLIST_LIST] = {BLOCKLIST_IP | BLOCKLIST_DOMAIN | BLOCKLIST_URL | BLOCKLIST_EMAIL | BLOCKLIST_HASH,
                        BLOCKLIST_TEXT, '#', syntax_list_holds, syntax_put_lines},
    [BLOCKLIST_HOSTS] = {BLOCKLIST_DOMAIN, 0, '#', NULL, syntax_put_lines},
    [BLOCKLIST_NFT] = {BLOCKLIST_IP, 0, '#', NULL, syntax_put_nft},
    [BLOCKLIST_RPZ] = {BLOCKLIST_IP | BLOCKLIST_DOMAIN, 0, ';', syntax_rpz_holds, syntax_put_rpz},
    [BLOCKLIST_SURICATA] = {BLOCKLIST_DOMAIN,
                            BLOCKLIST_IP | BLOCKLIST_URL | BLOCKLIST_EMAIL | BLOCKLIST_MD5 | BLOCKLIST_SHA256 |
                                BLOCKLIST_TEXT,
                            0, syntax_dataset_holds, syntax_put_dataset},
};

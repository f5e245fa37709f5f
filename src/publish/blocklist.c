/* Decides which entries a block list gets (publish/blocklist.h). */
#include "publish/blocklist.h"

#include <libpsl.h>

#include "publish/blocklist_syntax.h"
#include "text/array.h"

/* Anything wider is the space of a whole country or carrier, not of an attacker. */
enum { V4_BITS_MIN = 10, V6_BITS_MIN = 20 };

/* Blocking these would cut a machine off from itself or from its own network. */
static const char blocklist_reserved[] = "0.0.0.0/8\n10.0.0.0/8\n100.64.0.0/10\n127.0.0.0/8\n169.254.0.0/16\n"
                                         "172.16.0.0/12\n192.168.0.0/16\n224.0.0.0/3\n"
                                         "::/8\nfc00::/7\nfe80::/9\nff00::/8\nlocalhost\nlocaldomain\n";

/* Choices. */

const char *const blocklist_type_names[] = {"ip",  "domain", "url",    "hash",  "ipv4", "ipv6",
                                            "md5", "sha1",   "sha256", "email", "text", NULL};
static const uint32_t blocklist_type_sets[] = {BLOCKLIST_IP,     BLOCKLIST_DOMAIN, BLOCKLIST_URL, BLOCKLIST_HASH,
                                               BLOCKLIST_IPV4,   BLOCKLIST_IPV6,   BLOCKLIST_MD5, BLOCKLIST_SHA1,
                                               BLOCKLIST_SHA256, BLOCKLIST_EMAIL,  BLOCKLIST_TEXT};

bool blocklist_choose_format(struct blocklist_choice *choice, const char *name) {
    for (unsigned i = 0; i < BLOCKLIST_FORMATS; i++) {
        if (strcmp(name, blocklist_format_names[i]) != 0) continue;
        choice->format = (enum blocklist_format)i;
        return true;
    }
    return false;
}

bool blocklist_choose_type(struct blocklist_choice *choice, const char *name) {
    for (size_t i = 0; i < sizeof blocklist_type_sets / sizeof blocklist_type_sets[0]; i++) {
        if (strcmp(name, blocklist_type_names[i]) != 0) continue;
        choice->types = blocklist_type_sets[i];
        return true;
    }
    return false;
}

uint32_t blocklist_types(const struct blocklist_choice *choice) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[choice->format];
    /* A dataset can't mix hashes of two lengths. */
    if (choice->format == BLOCKLIST_SURICATA && choice->types == BLOCKLIST_HASH) return BLOCKLIST_SHA256;
    return choice->types == 0 ? syntax->usual_types : choice->types & (syntax->usual_types | syntax->other_types);
}

/* Entries. */

void blocklist_begin(struct blocklist *list, const struct blocklist_choice *choice, const struct allowlist *allowed) {
    static const struct allowlist nothing;
    char error[ALLOWLIST_ERROR_BYTES];
    *list = (struct blocklist){.choice = *choice, .allowed = allowed != NULL ? allowed : &nothing};
    MUST(allowlist_read(&list->reserved, slice_of_text(blocklist_reserved), error));
    allowlist_settle(&list->reserved);
}

static uint32_t blocklist_type_of(const struct subject *subject) {
    switch (subject->kind) {
    case SUBJECT_ADDRESS:
    case SUBJECT_NETWORK: return strchr(subject->text, ':') != NULL ? BLOCKLIST_IPV6 : BLOCKLIST_IPV4;
    case SUBJECT_DOMAIN: return BLOCKLIST_DOMAIN;
    case SUBJECT_URL: return BLOCKLIST_URL;
    case SUBJECT_EMAIL: return BLOCKLIST_EMAIL;
    case SUBJECT_HASH:
        return subject->bytes == 32   ? BLOCKLIST_MD5
               : subject->bytes == 40 ? BLOCKLIST_SHA1
               : subject->bytes == 64 ? BLOCKLIST_SHA256
                                      : BLOCKLIST_SHA512;
    case SUBJECT_TEXT:
    case SUBJECT_PATTERN:
    case SUBJECT_KINDS: break;
    }
    return BLOCKLIST_TEXT;
}

static void blocklist_keep(struct blocklist *list, const char *text, uint32_t type) {
    char *copy = strdup(text);
    CHECK(copy != NULL);
    list->rows = array_extended(list->rows, list->rows_count, sizeof *list->rows);
    list->rows[list->rows_count++] = (struct blocklist_row){copy, type};
}

/* Keeps what is neither reserved nor allowed, and returns whether that is all of it. At most 129 calls deep. */
// NOLINTNEXTLINE(misc-no-recursion)
static bool blocklist_keep_rest(struct blocklist *list, struct prefix network) {
    char text[PREFIX_TEXT_BYTES];
    enum prefix_cover reserved = prefixes_cover(&list->reserved.networks, &network);
    enum prefix_cover allowed = prefixes_cover(&list->allowed->networks, &network);
    if (reserved == PREFIX_WITHIN || allowed == PREFIX_WITHIN) return false;
    if (reserved == PREFIX_AROUND || allowed == PREFIX_AROUND) {
        (void)blocklist_keep_rest(list, prefix_half(&network, false));
        (void)blocklist_keep_rest(list, prefix_half(&network, true));
        return false;
    }
    prefix_text(&network, text);
    blocklist_keep(list, text, network.is_v6 ? BLOCKLIST_IPV6 : BLOCKLIST_IPV4);
    return true;
}

static enum blocklist_fate blocklist_take_network(struct blocklist *list, struct prefix network) {
    size_t before = list->rows_count;
    if (network.bits < (network.is_v6 ? V6_BITS_MIN : V4_BITS_MIN)) return BLOCKLIST_HUGE;
    bool is_whole = blocklist_keep_rest(list, network);
    if (list->rows_count == before) return BLOCKLIST_ALLOWED;
    list->cut += !is_whole;
    return BLOCKLIST_LISTED;
}

static bool blocklist_is_suffix(struct blocklist *list, const char *domain) {
    if (list->suffixes == NULL) list->suffixes = psl_latest(NULL);
    return psl_is_public_suffix(list->suffixes, domain) != 0;
}

/* Another spelling is left out rather than corrected: objections to the canonical one have not counted against it. */
static enum blocklist_fate blocklist_take(struct blocklist *list, const struct list_entry *entry) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[list->choice.format];
    struct subject subject;
    if (entry->is_disputed && !list->choice.takes_disputed) return BLOCKLIST_DISPUTED;
    if (entry->support < list->choice.min_support) return BLOCKLIST_WEAK;
    subject_of(entry->subject, &subject);
    uint32_t type = blocklist_type_of(&subject);
    if (subject.bytes == 0 || !slice_equal(subject_text(&subject), entry->subject)) return BLOCKLIST_UNFIT;
    if ((type & blocklist_types(&list->choice)) == 0) return BLOCKLIST_OTHER_TYPE;
    if (syntax->holds != NULL && !syntax->holds(&subject)) return BLOCKLIST_UNFIT;
    if (allowlist_covers(&list->reserved, &subject)) return BLOCKLIST_RESERVED;
    if (type == BLOCKLIST_DOMAIN && blocklist_is_suffix(list, subject.text)) return BLOCKLIST_SUFFIX;
    if (allowlist_covers(list->allowed, &subject)) return BLOCKLIST_ALLOWED;
    if (subject.kind == SUBJECT_NETWORK) return blocklist_take_network(list, prefix_of(subject.text));
    blocklist_keep(list, subject.text, type);
    return BLOCKLIST_LISTED;
}

void blocklist_add(struct blocklist *list, const struct list_entry *entry) {
    if (entry->outcome == 0) list->counts[blocklist_take(list, entry)]++;
}

void blocklist_free(struct blocklist *list) {
    for (size_t i = 0; i < list->rows_count; i++) free(list->rows[i].text);
    free(list->rows);
    psl_free(list->suffixes);
    allowlist_free(&list->reserved);
    *list = (struct blocklist){0};
}

/* The file. */

static int blocklist_compare(const void *a, const void *b) {
    return strcmp(((const struct blocklist_row *)a)->text, ((const struct blocklist_row *)b)->text);
}

/* The rest of a cut network can equal another entry. */
static void blocklist_settle(struct blocklist *list) {
    size_t kept = 0;
    array_sort(list->rows, list->rows_count, sizeof *list->rows, blocklist_compare);
    for (size_t i = 0; i < list->rows_count; i++) {
        if (kept > 0 && blocklist_compare(&list->rows[kept - 1], &list->rows[i]) == 0)
            free(list->rows[i].text);
        else
            list->rows[kept++] = list->rows[i];
    }
    list->rows_count = kept;
}

const char *blocklist_marking(enum marking marking) {
    static const char *const labels[MARKINGS] = {"TLP:GREEN", "TLP:AMBER", "TLP:AMBER+STRICT", "TLP:RED"};
    CHECK(marking < MARKINGS);
    return labels[marking];
}

char *blocklist_text(struct blocklist *list, const struct blocklist_label *label, size_t *ret_bytes) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[list->choice.format];
    char *text = NULL;
    FILE *out = open_memstream(&text, ret_bytes);
    CHECK(out != NULL && topic_name_valid(label->topic));
    blocklist_settle(list);
    if (syntax->comment != 0) {
        (void)fprintf(out, "%c Credimus list: %.*s\n", syntax->comment, (int)label->topic.bytes,
                      (const char *)label->topic.data);

        (void)fprintf(out, "%c %s\n", syntax->comment, blocklist_marking(label->marking));
    }
    syntax->put(out, list, label);
    MUST(ferror(out));
    MUST(fclose(out));
    return text;
}

/* Decides which entries a block list gets (publish/blocklist.h). */
#include "publish/blocklist.h"

#include "base/num.h"
#include "publish/blocklist_syntax.h"
#include "publish/nesting.h"
#include "text/array.h"
#include "text/stream.h"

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
    *list =
        (struct blocklist){.choice = *choice, .allowed = allowed != NULL ? allowed : &nothing, .weakest = UINT32_MAX};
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

/* An entry for its subject, or for the names below it. BLOCKLIST_FATES if it lists nothing. */
static enum blocklist_fate blocklist_judge_place(struct blocklist *list, struct list_below said) {
    if (said.place == LIST_ABSENT) return BLOCKLIST_FATES;
    if (said.place == LIST_DISPUTED && !list->choice.takes_disputed) return BLOCKLIST_DISPUTED;
    if (said.support < list->choice.min_support) return BLOCKLIST_WEAK;
    if (said.witnesses < list->weakest) list->weakest = said.witnesses;
    return BLOCKLIST_LISTED;
}

static enum blocklist_fate blocklist_judge_itself(struct blocklist *list, const struct list_entry *entry) {
    uint32_t witnesses = entry->has_witnesses ? entry->witnesses : entry->support;
    return blocklist_judge_place(list, (struct list_below){true, list_entry_place(entry), entry->support, witnesses});
}

static enum blocklist_fate blocklist_judge_subject(const struct blocklist *list, const struct subject *subject,
                                                   enum filter_reason reason) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[list->choice.format];
    if (reason == FILTER_SPELLING) return BLOCKLIST_UNFIT;
    if ((blocklist_type_of(subject) & blocklist_types(&list->choice)) == 0) return BLOCKLIST_OTHER_TYPE;
    if (syntax->holds != NULL && !syntax->holds(subject)) return BLOCKLIST_UNFIT;
    if (reason == FILTER_RESERVED) return BLOCKLIST_RESERVED;
    if (reason == FILTER_SUFFIX) return BLOCKLIST_SUFFIX;
    if (allowlist_covers(list->allowed, subject)) return BLOCKLIST_ALLOWED;
    return reason == FILTER_HUGE ? BLOCKLIST_HUGE : BLOCKLIST_LISTED;
}

/* Returns the fate of the names below it. */
static enum blocklist_fate blocklist_take_name(struct blocklist *list, const struct list_entry *entry,
                                               const char *name, enum blocklist_fate fit, struct blocklist_row row) {
    enum blocklist_fate fate = BLOCKLIST_FATES;
    if (entry->below.is_said) {
        fate = blocklist_judge_place(list, entry->below);
        bool is_allowed_alone = fit == BLOCKLIST_ALLOWED && !allowlist_covers_below(list->allowed, name);
        if (fate == BLOCKLIST_LISTED && !is_allowed_alone) fate = fit;
        if (fate == BLOCKLIST_LISTED && filter_is_suffix(&list->filter, name)) fate = BLOCKLIST_SUFFIX;
        row.below = fate == BLOCKLIST_LISTED ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES;
    }
    if (blocklist_syntaxes[list->choice.format].has_wildcards) {
        if (fit != BLOCKLIST_OTHER_TYPE) nesting_add_name(list, name, row);
        return fate;
    }
    if (row.itself != BLOCKLIST_BLOCKS) return fate == BLOCKLIST_LISTED ? BLOCKLIST_UNFIT : fate;
    list->narrowed += row.below == BLOCKLIST_BLOCKS;
    row.below = BLOCKLIST_FREES;
    nesting_add_row(list, name, row);
    return fate;
}

/* With covers, whatever is not written must also be cut out of what is. */
static enum blocklist_fate blocklist_take(struct blocklist *list, const struct list_entry *entry, uint32_t rank) {
    struct subject subject;
    enum blocklist_fate fate = blocklist_judge_itself(list, entry);
    if (fate != BLOCKLIST_LISTED && !list->choice.has_covers) return fate;
    enum filter_reason reason = filter_judge(&list->filter, entry->subject, &subject);
    enum blocklist_fate fit = blocklist_judge_subject(list, &subject, reason);
    if (fate == BLOCKLIST_LISTED) fate = fit;
    if (reason == FILTER_SPELLING) return fate;
    struct blocklist_row row = {.rank = rank,
                                .type = blocklist_type_of(&subject),
                                .itself = fate == BLOCKLIST_LISTED ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES};
    if (row.type == BLOCKLIST_DOMAIN && list->choice.has_covers) {
        enum blocklist_fate below = blocklist_take_name(list, entry, subject.text, fit, row);
        return fate != BLOCKLIST_FATES ? fate : below;
    }
    row.below = BLOCKLIST_FREES;
    if (fate == BLOCKLIST_LISTED && subject.kind == SUBJECT_NETWORK)
        nesting_add_network(list, prefix_of(subject.text), rank);
    else if (fate == BLOCKLIST_LISTED)
        nesting_add_row(list, subject.text, row);
    else if (list->choice.has_covers && fit == BLOCKLIST_LISTED && (row.type & BLOCKLIST_IP) != 0)
        prefixes_add(&list->holes, prefix_of(subject.text));
    return fate;
}

void blocklist_add_ranked(struct blocklist *list, const struct list_entry *entry, uint32_t rank) {
    CHECK(!list->is_settled);
    enum blocklist_fate fate = blocklist_take(list, entry, rank);
    if (fate != BLOCKLIST_FATES) list->counts[fate]++;
}

bool blocklist_judge_addresses(struct blocklist *list, const struct list_entry *entry, struct prefix *ret_prefix,
                               enum blocklist_saying *ret_saying) {
    struct subject subject;
    enum filter_reason reason = filter_judge(&list->filter, entry->subject, &subject);
    if (blocklist_judge_subject(list, &subject, reason) != BLOCKLIST_LISTED) return false;
    if ((blocklist_type_of(&subject) & BLOCKLIST_IP) == 0) return false;
    *ret_prefix = prefix_of(subject.text);
    *ret_saying = list->choice.has_covers ? BLOCKLIST_FREES : BLOCKLIST_INHERITS;
    if (blocklist_judge_itself(list, entry) == BLOCKLIST_LISTED) *ret_saying = BLOCKLIST_BLOCKS;
    return true;
}

bool blocklist_withstands(const struct blocklist *list, uint32_t *ret_liars) {
    if (list->choice.witnesses == 0) return false;
    *ret_liars = (uint32_t)num_min_u64(list->choice.witnesses, num_max_u64(list->weakest, 1)) - 1;
    return true;
}

void blocklist_free(struct blocklist *list) {
    text_pages_free(&list->texts);
    free(list->rows);
    free(list->networks);
    free(list->holes.at);
    filter_free(&list->filter);
    *list = (struct blocklist){0};
}

/* The file. */

static int blocklist_by_rank(const void *left, const void *right) {
    const struct blocklist_row *a = left, *b = right;
    return a->rank != b->rank ? a->rank > b->rank ? -1 : 1 : strcmp(a->text, b->text);
}

/* The other rows block nothing of their own, but still free what they freed. */
static void blocklist_keep_best(struct blocklist *list) {
    size_t kept = 0, taken = 0;
    nesting_sort(list);
    array_sort(list->rows, list->rows_count, sizeof *list->rows, blocklist_by_rank);
    for (size_t i = 0; i < list->rows_count; i++) {
        struct blocklist_row row = list->rows[i];
        if ((row.itself == BLOCKLIST_BLOCKS || row.below == BLOCKLIST_BLOCKS) && ++taken > list->choice.best) {
            if (row.itself == BLOCKLIST_BLOCKS) row.itself = BLOCKLIST_INHERITS;
            if (row.below == BLOCKLIST_BLOCKS) row.below = BLOCKLIST_INHERITS;
        }
        if (row.itself == BLOCKLIST_BLOCKS || nesting_is_nested_name(list, &row)) list->rows[kept++] = row;
    }
    list->rows_count = kept;
    list->counts[BLOCKLIST_LISTED] = num_min_u64(taken, list->choice.best);
    list->spare = taken - list->counts[BLOCKLIST_LISTED];
}

void blocklist_settle(struct blocklist *list) {
    if (list->is_settled) return;
    list->is_settled = true;
    nesting_cut_networks(list);
    if (list->choice.best > 0) blocklist_keep_best(list);
    nesting_resolve_names(list);
    /* The rest of a cut network can equal another entry. */
    nesting_sort(list);
}

const char *blocklist_marking(enum marking marking) {
    static const char *const labels[MARKINGS] = {"TLP:GREEN", "TLP:AMBER", "TLP:AMBER+STRICT", "TLP:RED"};
    CHECK(marking < MARKINGS);
    return labels[marking];
}

char *blocklist_text(struct blocklist *list, const struct blocklist_label *label, size_t *ret_bytes) {
    const struct blocklist_syntax *syntax = &blocklist_syntaxes[list->choice.format];
    char *text = NULL;
    FILE *out = stream_open(&text, ret_bytes);
    CHECK(topic_name_valid(label->topic));
    blocklist_settle(list);
    if (syntax->comment != 0) {
        (void)fprintf(out, "%c Credimus list: %.*s", syntax->comment, (int)label->topic.bytes,
                      (const char *)label->topic.data);
        if (list->choice.group[0] != '\0' && list->choice.witnesses > 0)
            (void)fprintf(out, " (group %s)", list->choice.group);
        (void)fprintf(out, "\n%c %s\n", syntax->comment, blocklist_marking(label->marking));
    }
    syntax->put(out, list, label);
    MUST(ferror(out));
    MUST(fclose(out));
    return text;
}

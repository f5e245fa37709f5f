#include "publish/filter.h"

#include <libpsl.h>
#include <stdio.h>

#include "subject/host.h"
#include "wire/lists/cover.h"

/* Blocking these would cut a machine off from itself or from its own network. */
static const char *const filter_reserved_networks[] = {
    "0.0.0.0/8",      "10.0.0.0/8",  "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12",
    "192.168.0.0/16", "224.0.0.0/3", "::/8",          "fc00::/7",    "fe80::/9",       "ff00::/8"};
static const char *const filter_reserved_names[] = {"localhost", "localdomain", "local", "home.arpa"};

static const struct {
    const char *name, *words;
} filter_reasons[FILTER_REASONS] = {
    [FILTER_SPELLING] = {"not_canonical", "not in its canonical spelling"},
    [FILTER_RESERVED] = {"reserved", "private, loopback, link-local or multicast"},
    [FILTER_HUGE] = {"huge", "too wide a network"},
    [FILTER_SUFFIX] = {"public_suffix", "on the Public Suffix List"},
};

const char *filter_reason_name(enum filter_reason reason) { return filter_reasons[reason].name; }
const char *filter_reason_words(enum filter_reason reason) { return filter_reasons[reason].words; }

static const struct allowlist *filter_reserved(struct filter *filter) {
    if (filter->reserved.networks.count > 0) return &filter->reserved;
    for (size_t i = 0; i < sizeof filter_reserved_networks / sizeof *filter_reserved_networks; i++)
        allowlist_keep_network(&filter->reserved, prefix_of(filter_reserved_networks[i]), ALLOW_ANY_KIND);
    for (size_t i = 0; i < sizeof filter_reserved_names / sizeof *filter_reserved_names; i++)
        allowlist_keep(&filter->reserved, ALLOW_BELOW, filter_reserved_names[i], ALLOW_ANY_KIND);
    allowlist_settle(&filter->reserved);
    return &filter->reserved;
}

const struct prefixes *filter_networks(struct filter *filter) { return &filter_reserved(filter)->networks; }

static bool filter_is_huge(const char *network) {
    struct prefix prefix = prefix_of(network);
    return prefix.bits < (prefix.is_v6 ? COVER_V6_BITS_MIN : COVER_V4_BITS_MIN);
}

bool filter_is_suffix(struct filter *filter, const char *domain) {
    if (filter->suffixes == NULL) filter->suffixes = psl_latest(NULL);
    return psl_is_public_suffix(filter->suffixes, domain) != 0;
}

/* A company's rule such as "*.compute-1.amazonaws.com" makes a suffix of each machine that it rents out. The rule shows in
 * a sibling that no list can name. */
static bool filter_is_rented(const struct filter *filter, const char *domain) {
    char sibling[HOST_BYTES_MAX + 1];
    (void)snprintf(sibling, sizeof sibling, "_%s", strchr(domain, '.'));
    return psl_is_public_suffix2(filter->suffixes, domain, PSL_TYPE_ICANN) == 0 &&
           psl_is_public_suffix(filter->suffixes, sibling) != 0;
}

enum filter_reason filter_judge(struct filter *filter, struct slice text, struct subject *ret_subject) {
    struct subject own, *subject = ret_subject != NULL ? ret_subject : &own;
    subject_of(text, subject);
    if (subject->bytes == 0 || !slice_equal(subject_text(subject), text)) return FILTER_SPELLING;
    if (allowlist_covers(filter_reserved(filter), subject)) return FILTER_RESERVED;
    if (subject->kind == SUBJECT_NETWORK && filter_is_huge(subject->text)) return FILTER_HUGE;
    bool is_suffix = subject->kind == SUBJECT_DOMAIN && filter_is_suffix(filter, subject->text);
    return is_suffix && !filter_is_rented(filter, subject->text) ? FILTER_SUFFIX : FILTER_PASSES;
}

void filter_free(struct filter *filter) {
    psl_free(filter->suffixes);
    allowlist_free(&filter->reserved);
    *filter = (struct filter){0};
}

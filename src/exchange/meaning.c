/* Meanings (exchange/meaning.h). */
#include "exchange/meaning.h"

#include "exchange/moment.h"
#include "exchange/scan.h"
#include "exchange/words.h"

enum meaning_role meaning_role_of(struct slice name) {
    static const char *const names[] = {
        [MEANING_MARKING] = "tlp tlp-level tlplevel tlp-marking marking markings traffic-light-protocol",
        [MEANING_LABELS] = ("classification verdict disposition reputation category class status action label labels "
                            "tag tags attribute-tag event-tag"),
        [MEANING_ON] = "to-ids active is-active enabled malicious is-malicious",
        [MEANING_OFF] = "revoked deleted expired false-positive whitelisted is-whitelisted iswhitelisted allowlisted",
        [MEANING_EXPIRY] = "valid-until expires expires-at expiry expiration-date expirationtime",
    };
    char spelled[WORDS_BYTES_MAX + 1];
    words_spell(scan_trim(name), spelled);
    for (unsigned role = MEANING_MARKING; role < sizeof names / sizeof names[0]; role++)
        if (scan_is(slice_of_text(spelled), names[role])) return (enum meaning_role)role;
    return MEANING_NONE;
}

/* MARKINGS if the level is not understood. */
static enum marking meaning_level(struct slice level) {
    static const char *const names[MARKINGS] = {"clear white green", "amber",
                                                "amber+strict amber-strict amber_strict", "red"};
    unsigned marking = MARKING_GREEN;
    while (marking < MARKINGS && !scan_is(scan_trim(level), names[marking])) marking++;
    return (enum marking)marking;
}

static void meaning_add_marking(struct meaning *meaning, struct slice level) {
    if (scan_prefix(&level, "tlp") && scan_begins(level, ":-_= ")) (void)scan_until(&level, ":-_= ");
    enum marking marking = meaning_level(level);
    meaning->marking = marking_stricter(meaning->marking, marking < MARKINGS ? marking : MARKING_RED);
}

/* In free text, "TLP:" begins a marking. "TLP " and "tlp-" do so only before a known level. */
static void meaning_find_markings(struct meaning *meaning, struct slice text) {
    while (text.bytes > 0) {
        if (!scan_is(scan_until(&text, " :-_=(/!*"), "tlp")) continue;
        struct slice level = scan_before(scan_trim(text), " .)/!*");
        if (text.data[-1] == ':' || meaning_level(level) < MARKINGS) meaning_add_marking(meaning, level);
    }
}

static void meaning_add_labels(struct meaning *meaning, struct slice labels) {
    while (labels.bytes > 0) {
        struct slice label = scan_until(&labels, ",;|\t\"'[]#\n");
        meaning->is_benign |= words_say_benign(label) || scan_is(label, "allow allowed");
        meaning->is_withdrawn |= scan_is(label, "revoked withdrawn deleted expired delisted");
        meaning_find_markings(meaning, label);
    }
}

bool meaning_add(struct meaning *meaning, enum meaning_role role, struct slice value, uint64_t now_us) {
    uint64_t until_us;
    value = scan_trim(value);
    if (role == MEANING_NONE || value.bytes == 0 || scan_is(value, "- none null n/a never")) return true;
    if (role == MEANING_MARKING) {
        meaning_add_marking(meaning, value);
    } else if (role == MEANING_LABELS) {
        meaning_add_labels(meaning, value);
    } else if (role == MEANING_EXPIRY) {
        if (moment_from_text(value, &until_us) != STATUS_OK) return false;
        meaning->is_withdrawn |= until_us > 0 && until_us < now_us;
    } else {
        bool is_false = scan_is(value, "0 0.0 false f no n off");
        if (!is_false && !scan_is(value, "1.0 true t yes y on") && !scan_only(value, SCAN_DIGITS)) return false;
        meaning->is_withdrawn |= is_false == (role == MEANING_ON);
    }
    return true;
}

bool meaning_is_type(struct slice word) {
    return scan_is(
               scan_before(word, " -_:|"),
               "domain hostname fqdn ip ipv4 ipv6 cidr range url uri email hash filehash md5 sha sha1 sha256 sha512") &&
           !scan_has(word, ".");
}

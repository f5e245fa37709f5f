/* Meanings (reader/field/meaning.h). */
#include "reader/field/meaning.h"

#include <stdio.h>

#include "subject/subject.h"
#include "text/scan.h"
#include "text/words.h"

#define MEANING_FAILURES                                                                                             \
    "error|err|errored|failed|failure|fault|faulty|timeout|timed out|crashed|invalid|aborted|cancel*|skipped|missing"

/* Names. */

enum column_role meaning_role_of(struct slice name) {
    static const struct {
        enum column_role role;
        const char *whole; /* names */
        const char *parts; /* of names */
    } roles[] = {
        {COLUMN_ACTIVE, "ids|active|enabled|malicious|verified|confirmed|valid|block|blocked|actionable",
         "to ids|is active|is enabled|is malicious|is phish*|is malware|is threat|is valid"},
        {COLUMN_REVOKED, "revoked|deleted|expired|removed|disabled|retracted|benign|legitimate|fp|allowed|simulated",
         "false positive|whitelist*|allowlist*|is revoked|is deleted|is expired|is benign|is legit*|is safe"},
        {COLUMN_EXPIRY,
         "revoked at|deleted at|removed at|delisted at|end date|ends at|valid till|blocked until|delete date|deletion date|"
         "date deleted|removal date|date removed|data wykreslenia",
         "valid until|valid to|expires|expiry|expire|expiration*"},
        {COLUMN_VERDICT, "action|result|status|assessment|decision|judgement|judgment|conclusion",
         "classification|verdict|disposition|reputation|recommended action|ioc status|indicator status"},
        {COLUMN_LABELS, "category|categories|class|label|threat|type", "tag|tags|labels|threat type|family"},
        {COLUMN_SCORE, "score|positives|detections|severity|risk|threat level",
         "risk score|threat score|vt score|vt detections|vt malicious"},
    };
    if (marking_is_field(name)) return COLUMN_MARKING;
    while (scan_has(name, ".")) (void)scan_until(&name, ".");
    for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++)
        if (words_are(name, roles[i].whole) || words_occur(name, roles[i].parts)) return roles[i].role;
    return COLUMN_REMARK;
}

/* A sensor's "visibility" or "sensitivity" is a measurement. */
enum column_role meaning_role_in_log(struct slice name) {
    if (marking_is_field(name) && !words_are(name, "visibility|sensitivity|distribution")) return COLUMN_MARKING;
    if (words_are(name, "error|exception|fault|error message|error type|timed out|abstain*")) return COLUMN_ERROR;
    return words_are(name, "status|quality|valid|is valid|health|sensor status") ? COLUMN_STATUS : COLUMN_REMARK;
}

/* Values. */

bool meaning_is_blank(struct slice value) {
    return scan_trim(value).bytes == 0 ||
           words_are(value, "-|--|\xe2\x80\x93|\xe2\x80\x94|n/a|#n/a|na|null|nil|none|nan|?|[]|{}") ||
           (value.data[0] == '#' && words_are(value, "#ref!|#value!|#div/0!|#name?|#num!|#null!|#spill!|#calc!"));
}

bool meaning_abstains(struct slice value) {
    return meaning_is_blank(value) ||
           words_are(value,
                     "skip|unknown|abstain*|abstention|unsure|not sure|uncertain|unclear|undecided|undetermined|"
                     "inconclusive|pending|tie|no vote|no answer|no data|no opinion|not applicable|unavailable|"
                     "unrated|refused|partial|" MEANING_FAILURES);
}

int meaning_truth(struct slice value) {
    return words_are(value, "1|1.0|true|t|yes|y|on") ? 1 : words_are(value, "0|0.0|false|f|no|n|off") ? 0 : -1;
}

void meaning_omit(struct meaning *meaning, struct meaning_reader reader, enum row_omission omission,
                  struct slice cause) {
    if (omission > meaning->omission) meaning->omission = omission;
    (void)names_add(&reader.omissions->causes[omission], cause);
}

static void meaning_mark(struct meaning *meaning, enum marking marking) {
    meaning->marking = marking_stricter(meaning->marking, marking);
}

void meaning_join(struct meaning *meaning, struct meaning more) {
    meaning_mark(meaning, more.marking);
    meaning->is_benign |= more.is_benign;
    meaning->is_withdrawn |= more.is_withdrawn;
    meaning->spares_address |= more.spares_address;
    meaning->spares_host |= more.spares_host;
    if (more.omission > meaning->omission) meaning->omission = more.omission;
}

void meaning_settle(struct meaning *meaning, struct meaning_reader reader, struct slice text) {
    struct subject subject;
    if (!meaning->spares_address && !meaning->spares_host) return;
    subject_of(text, &subject);
    if (meaning->spares_address && (subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK))
        meaning_omit(meaning, reader, OMISSION_REMARK, slice_of_text("a remark says that others use the address"));
    else if (meaning->spares_host && subject.kind != SUBJECT_URL)
        meaning_omit(meaning, reader, OMISSION_REMARK, slice_of_text("a remark says that the host is legitimate"));
}

/* Whether the word has an effect. */
static bool meaning_add_label(struct meaning *meaning, struct meaning_reader reader, struct slice label) {
    bool is_benign = words_say_benign(label) ||
                     words_are(label, "allow|allowed|legit|trusted|good|known good|no threat|not a threat");
    bool is_withdrawn =
        words_are(label, "revoked|withdrawn|deleted|expired|delisted|retracted|removed|deprecated|inactive|disabled");
    bool is_skipped = words_are(label, "skip|do not block|no action|hunt only");
    meaning->is_benign |= is_benign;
    meaning->is_withdrawn |= is_withdrawn;
    if (is_skipped) meaning_omit(meaning, reader, OMISSION_SILENT, label);
    meaning_mark(meaning, marking_of_label(meaning_markings(reader), label));
    return is_benign || is_withdrawn || is_skipped;
}

/* The words with which a remark objects; empty if it doesn't, or only says what a threat pretends to be. */
static struct slice meaning_find_objection(struct slice remark) {
    static const char objections[] =
        "do not block|don t block|do not blanket block|not be blocked|not malicious|non malicious|not inherently malicious|"
        "not attacker|victim ip|victim address|false positive|benign|legitimate|legit|known good|whitelisted|allowlisted|delisted|"
        "correlate only|correlation only|context only|hunting only|hunt only|informational only|not for blocking|"
        "fehlalarm|nicht blockieren|nicht sperren|faux positif|ne pas bloquer|falso positivo|no bloquear|n\xc3\xa3o bloquear|"
        "non bloccare|niet blokkeren";
    static const char pretences[] =
        "posing|poses|masquerad*|impersonat*|mimic*|spoof*|disguis*|fake|typosquat*|look*|imitat*|"
        "pretend*|trojani*|not legit*|not benign|not a false|as a legit*|as legit*|as the legit*";
    struct slice objection =
        words_are(remark, "clean|safe|harmless|goodware|victim|fp|removed") ? remark : words_find(remark, objections);
    if (objection.bytes == 0 || (scan_has(remark, "://") && !scan_has(remark, " "))) return slice_of(NULL, 0);
    bool is_pretence =
        words_are(
            objection,
            "benign|legit*|known good|false positive|whitelisted|allowlisted|delisted|victim *|non malicious") &&
        words_occur(remark, pretences) && !words_occur(remark, "do not block|not malicious|not attacker");
    return is_pretence ? slice_of(NULL, 0) : objection;
}

/* A remark never counts against a subject, since it may be about something else. It only keeps the row from counting,
 * unless the user says what it means. */
static void meaning_add_remark(struct meaning *meaning, struct meaning_reader reader, struct column column,
                               struct slice remark) {
    static const char shared[] =
        "cdn edge|cdn ip|cdn address|cdn node|cloudflare edge|cloudflare ip|cloudflare proxy|cloudflare cdn|akamai edge|"
        "fastly edge|cloudfront edge|be shared|shared host*|shared ip|shared address|shared infra*|public dns|public resolver|"
        "parking ip|parking page|cgnat|carrier grade nat";
    char cause[NAMES_ONE_BYTES + 1];
    enum column_role role;
    if (remark.bytes < 2 || scan_only(remark, SCAN_DIGITS " .,:-")) return;
    meaning_mark(meaning, marking_in_text(meaning_markings(reader), remark));
    struct slice word = guide_map_remark(reader.guide, column, remark);
    if (word.bytes > 0) {
        (void)meaning_add_label(meaning, reader, word);
        return;
    }
    struct slice objection = meaning_find_objection(remark);
    if (words_are(objection, "legit*") && !words_occur(remark, "block*|not malicious|false positive") &&
        words_occur(
            remark,
            "hosted by a legit*|hosted on a legit*|hosted on legit*|legitimate service|legitimate platform")) {
        meaning->spares_host = true;
    } else if (objection.bytes > 0) {
        struct slice name = column.name.bytes > 0 ? column.name : slice_of_text("a remark");
        (void)snprintf(cause, sizeof cause, "%.*s says %.*s", (int)name.bytes, (const char *)name.data,
                       (int)objection.bytes, (const char *)objection.data);
        meaning_omit(meaning, reader, OMISSION_REMARK, slice_of_text(cause));
    } else if (words_occur(remark, shared) && !words_occur(remark, "behind|origin")) {
        meaning->spares_address = true;
    } else if (reader.remarks != NULL && !guide_role(reader.guide, column, &role)) {
        meaning->remark = remarks_add(reader.remarks, column, remark);
    }
}

static void meaning_add_labels(struct meaning *meaning, struct meaning_reader reader, struct column column,
                               struct slice labels) {
    /* A marking may have separators inside: tlp="red". */
    meaning_mark(meaning, marking_in_text(meaning_markings(reader), labels));
    while (labels.bytes > 0) {
        struct slice label = guide_map(reader.guide, column, scan_until(&labels, ",;|\t\"'[]#\n"));
        if (label.bytes > 0 && !meaning_add_label(meaning, reader, label))
            meaning_add_remark(meaning, reader, column, label);
    }
}

void meaning_add_words(struct meaning *meaning, struct meaning_reader reader, struct slice words) {
    if (scan_only(words, SCAN_DIGITS " \t.,:-")) return;
    meaning_add_labels(meaning, reader, (struct column){0}, words);
    while (words.bytes > 0) {
        struct slice word = scan_until(&words, ",;|\t\"#\n");
        if (marking_is_colour(word)) meaning_mark(meaning, marking_of_level(meaning_markings(reader), word));
    }
}

/* A server that is offline or taken down was malicious all the same. */
static bool meaning_confirms(struct slice word) {
    static const char threats[] =
        "malicious|malware|malvertising|phish*|smishing|spam*|scam*|fraud*|suspicious|suspect*|c2|c&c|cnc|botnet|ransomware|"
        "trojan|exploit*|attack*|scanner|scanning|brute force|compromised|hostile|dangerous|threat|bad|block*|blacklist*|"
        "ban|banned|deny|denied|drop|reject|prevent|detect|alert|warn|captcha|confirmed|true positive";
    if (words_are(
            word,
            "active|online|offline|live|alive|up|down|dead|taken down|suspended|new|listed|published|valid|verified|"
            "public|unclassified|tlp clear|tlp white|tlp green"))
        return true;
    return words_occur(word, threats) &&
           !words_occur(word, "no|not|non|never|don t|false|formerly|former|unlikely|low|benign|clean|legit*");
}

static bool meaning_add_verdict(struct meaning *meaning, struct meaning_reader reader, struct column column,
                                struct slice words) {
    bool is_understood = true, was_benign = meaning->is_benign, is_threat = false;
    while (words.bytes > 0) {
        struct slice word = guide_map(reader.guide, column, scan_until(&words, ",;|"));
        if (word.bytes == 0 || meaning_add_label(meaning, reader, word) || marking_restricts(word)) continue;
        if (meaning_abstains(word) || words_are(word, "undetected|unverified|unconfirmed|not found|neutral"))
            meaning_omit(meaning, reader, OMISSION_SILENT, word);
        else if (marking_is_strict_colour(word))
            meaning_mark(meaning, marking_of_level(meaning_markings(reader), word));
        else
            is_understood &= meaning_confirms(word);
        is_threat |= words_name_threat(word);
    }
    if (is_threat && meaning->is_benign && !was_benign) {
        meaning->is_benign = false;
        meaning_omit(meaning, reader, OMISSION_SILENT, slice_of_text("both benign and malicious"));
    }
    return is_understood;
}

/* "3h59m50s" is what is left, as CrowdSec writes it. */
static enum status meaning_add_expiry(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell,
                                      struct blame *ret_blame) {
    uint64_t until_us;
    struct slice value = cell->value;
    if (words_are(value, "never|permanent|indefinite|forever|false") || scan_prefix(&value, "0001-01-01"))
        return STATUS_OK;
    if (scan_only(value, SCAN_DIGITS "-.dhms") && scan_before(value, "dhms").bytes < value.bytes) {
        meaning->is_withdrawn |= scan_begins(value, "-");
        return STATUS_OK;
    }
    TRY(advice_take_time(reader.guide, cell, false, &until_us, ret_blame));
    meaning->is_withdrawn |= until_us > 0 && until_us < reader.now_us;
    return STATUS_OK;
}

/* What keeps a row off a block list is the reason why it is on an allow list. There the first switches keep a row, and the others say nothing. */
#define MEANING_FREES                                                                                                \
    "whitelist|whitelisted|is whitelisted|allowlist|allowlisted|is allowlisted|allowed|benign|is benign|legitimate|is legit*|is safe|fp|false positive"
#define MEANING_ACCUSES "malicious|is malicious|is malware|is phish*|is threat|block|blocked|ids|to ids|actionable"

/* A switch may also be a count, such as that of the scanners that found something. */
static bool meaning_add_switch(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell) {
    int truth = meaning_truth(cell->value);
    if (truth < 0 && meaning_abstains(cell->value)) {
        meaning_omit(meaning, reader, OMISSION_SILENT, cell->value);
        return true;
    }
    if (truth < 0 && scan_only(cell->value, SCAN_DIGITS)) truth = !scan_only(cell->value, "0");
    if (reader.is_allow_list && words_are(cell->column.name, MEANING_FREES))
        meaning->is_withdrawn |= truth == 0;
    else if (!reader.is_allow_list || !words_are(cell->column.name, MEANING_ACCUSES))
        meaning->is_withdrawn |= truth == (cell->role == COLUMN_REVOKED);
    return truth >= 0;
}

static bool meaning_has_failed(const struct cell *cell) {
    struct slice value = cell->value;
    if (cell->role == COLUMN_STATUS)
        return words_are(value, "skip|bad|offline|false|no|" MEANING_FAILURES) ||
               (words_occur(cell->column.name, "valid") && meaning_truth(value) == 0);
    /* A fraction is a margin of error. */
    return meaning_truth(value) != 0 && !words_are(value, "ok|no error") &&
           !(scan_only(value, SCAN_DIGITS ".,+-") && !scan_only(value, SCAN_DIGITS));
}

static void meaning_add_levels(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell) {
    bool is_distribution = words_are(cell->column.name, "distribution|event distribution");
    for (struct slice rest = cell->value; rest.bytes > 0;) {
        struct slice level = guide_map(reader.guide, cell->column, scan_until(&rest, ",;|"));
        meaning_mark(meaning,
                     (is_distribution ? marking_of_distribution : marking_of_level)(meaning_markings(reader), level));
    }
}

/* False if the value is not understood. */
static bool meaning_add_value(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell) {
    switch (cell->role) {
    case COLUMN_MARKING: meaning_add_levels(meaning, reader, cell); return true;
    case COLUMN_LABELS: meaning_add_labels(meaning, reader, cell->column, cell->value); return true;
    case COLUMN_VERDICT: return meaning_add_verdict(meaning, reader, cell->column, cell->value);
    case COLUMN_ACTIVE:
    case COLUMN_REVOKED: return meaning_add_switch(meaning, reader, cell);
    case COLUMN_SCORE:
        if (scan_only(scan_before(cell->value, "/%"), "0.") ||
            words_are(cell->value, "skip|none|clean|safe|benign|no risk"))
            meaning_omit(meaning, reader, OMISSION_SILENT, slice_of_text("a score of 0"));
        /* Mastodon's severities below "suspend". */
        if (words_are(cell->value, "silence|limit|noop")) meaning_omit(meaning, reader, OMISSION_SILENT, cell->value);
        meaning_mark(meaning, marking_of_protocols(meaning_markings(reader), cell->value));
        return !scan_begins(cell->value, "-");
    case COLUMN_STATUS:
    case COLUMN_ERROR:
        if (meaning_has_failed(cell))
            meaning_omit(meaning, reader, OMISSION_SILENT,
                         cell->role == COLUMN_ERROR ? cell->column.name : cell->value);
        return true;
    default: return true;
    }
}

enum status meaning_add(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell,
                        struct blame *ret_blame) {
    struct cell meant = *cell;
    if (cell->role == COLUMN_REMARK) meaning_add_remark(meaning, reader, cell->column, scan_trim(cell->value));
    if (cell->role < COLUMN_MARKING || cell->role > COLUMN_ERROR) return STATUS_OK;
    meant.value = guide_map(reader.guide, cell->column, scan_trim(cell->value));
    if (meaning_is_blank(meant.value) && !(cell->role == COLUMN_SCORE && words_are(meant.value, "none")))
        return STATUS_OK;
    /* A "classification" may be one of secrecy. */
    if (marking_is_colour(meant.value) && marking_restricts(cell->value)) meant.role = COLUMN_MARKING;
    if (cell->role == COLUMN_EXPIRY) return meaning_add_expiry(meaning, reader, &meant, ret_blame);
    if (meaning_add_value(meaning, reader, &meant)) return STATUS_OK;
    struct cell rest = meant;
    rest.value = guide_map_rest(reader.guide, cell->column);
    if (rest.value.bytes > 0 && meaning_add_value(meaning, reader, &rest)) return STATUS_OK;
    meant.value = scan_trim(cell->value);
    (void)advice_refuse(ret_blame, &meant, STATUS_BAD_VALUE, "is not understood, and may change what the row means");
    return advice_remedy(ret_blame, &meant, STATUS_BAD_VALUE,
                         cell->role == COLUMN_VERDICT
                             ? "malicious|benign, revoked, skip; * stands for all such values"
                         : cell->role == COLUMN_SCORE ? "skip|1"
                                                      : "yes|no, skip");
}

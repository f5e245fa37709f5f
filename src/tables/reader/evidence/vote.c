/* Votes (reader/evidence/vote.h). */
#include "reader/evidence/vote.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/limits.h"
#include "base/num.h"
#include "reader/field/logarithm.h"
#include "reader/field/meaning.h"
#include "reader/field/score.h"
#include "text/fields.h"
#include "text/heading.h"
#include "text/scan.h"
#include "text/words.h"

/* Words for one side of a pair. Those of different pairs are not the same: "yes" may answer "is it broken?". */
enum vote_side { SIDE_PASS, SIDE_FAIL, SIDE_YES, SIDE_NO, SIDE_THREAT, SIDE_HARMLESS, SIDE_NONE };

static enum vote_side vote_side_of(struct slice word) {
    static const char *const sides[SIDE_NONE] = {
        [SIDE_PASS] =
            "pass|passed|passes|passing|approve|approved|accept|accepted|ok|okay|lgtm|success|correct|\xe2\x9c\x85|\xe2\x9c\x93|\xe2\x9c\x94",
        [SIDE_FAIL] =
            "fail|failed|fails|failing|failure|reject|rejected|request changes|changes requested|not ok|nok|incorrect|\xe2\x9d\x8c|\xe2\x9c\x97",
        [SIDE_YES] = "yes|y|true|t",
        [SIDE_NO] = "no|n|false|f",
        [SIDE_THREAT] = "malicious|malware|hostile",
    };
    for (enum vote_side side = SIDE_PASS; side < SIDE_HARMLESS; side++)
        if (words_are(word, sides[side])) return side;
    return words_say_benign(word) ? SIDE_HARMLESS : SIDE_NONE;
}

struct slice vote_hypothesis(const json_t *hypotheses, uint32_t h) {
    const char *name = json_string_value(json_array_get(hypotheses, h));
    return slice_of_text(name != NULL ? name : "");
}

/* Without what a writer puts around a word: "**Fail.**". */
static struct slice vote_bare(struct slice word) {
    while (scan_begins(word, " \t\r\n*\"'`[(")) word = slice_of(word.data + 1, word.bytes - 1);
    while (word.bytes > 0 && scan_begins(slice_of(word.data + word.bytes - 1, 1), " \t\r\n*\"'`]).!")) word.bytes--;
    return word;
}

struct slice vote_whole(struct slice word) {
    size_t bytes = word.bytes;
    while (bytes > 0 && word.data[bytes - 1] == '0') bytes--;
    if (bytes < 2 || (word.data[bytes - 1] != '.' && word.data[bytes - 1] != ',')) return word;
    return scan_only(slice_of(word.data, bytes - 1), SCAN_DIGITS "-") ? slice_of(word.data, bytes - 1) : word;
}

struct slice vote_map(const struct guide *guide, struct column column, struct slice word) {
    if (guide == NULL || guide->maps.count == 0) return word;
    struct slice meant = guide_map(guide, column, word);
    if (meant.data == word.data) meant = guide_map(guide, column, vote_whole(word));
    return meant.data == word.data ? word : meant;
}

/* "LABEL_2", "class 2" and "2.0" are all the class 2. */
static void vote_spell(struct slice word, char ret_word[WORDS_BYTES_MAX + 1]) {
    struct slice rest = word = vote_bare(word);
    if (scan_begins(rest, "cClL") && (scan_prefix(&rest, "class") || scan_prefix(&rest, "label"))) {
        (void)(scan_prefix(&rest, "_") || scan_prefix(&rest, " "));
        if (scan_only(rest, SCAN_DIGITS)) word = rest;
    }
    words_spell(vote_whole(word), ret_word);
}

/* The exact name goes before one in another spelling. */
uint32_t vote_find_name(const json_t *hypotheses, struct slice word) {
    char spelled[WORDS_BYTES_MAX + 1], other[WORDS_BYTES_MAX + 1];
    uint32_t found = PLAIN_NO_VOTE;
    vote_spell(word, spelled);
    for (uint32_t h = (uint32_t)json_array_size(hypotheses); h-- > 0;) {
        if (slice_equal(vote_hypothesis(hypotheses, h), word)) return h;
        vote_spell(vote_hypothesis(hypotheses, h), other);
        if (spelled[0] != '\0' && strcmp(spelled, other) == 0) found = h;
    }
    return found;
}

/* The only hypothesis on that side. */
static uint32_t vote_find_side(const json_t *hypotheses, enum vote_side side) {
    uint32_t found = 0, matches = 0;
    for (uint32_t h = 0; h < json_array_size(hypotheses) && side != SIDE_NONE; h++) {
        if (vote_side_of(vote_hypothesis(hypotheses, h)) != side) continue;
        found = h;
        matches++;
    }
    return matches == 1 ? found : PLAIN_NO_VOTE;
}

/* A judge may be called "f" or "n". R puts an X before a number, and points in place of blanks. */
uint32_t vote_find_class(const json_t *hypotheses, const struct guide *guide, struct slice word) {
    char spelled[WORDS_BYTES_MAX + 1];
    word = vote_map(guide, (struct column){0}, word);
    uint32_t h = vote_find_name(hypotheses, word);
    if (h != PLAIN_NO_VOTE || word.bytes < 2) return h;
    bool has_x = word.data[0] == 'X' && word.data[1] <= '9';
    (void)(scan_prefix(&word, "is_") || scan_prefix(&word, "is-") || scan_prefix(&word, "class_") ||
           (has_x && scan_prefix(&word, "X")) ||
           (words_find(word, "is").data == word.data && scan_prefix(&word, "is")));
    words_spell(word, spelled);
    for (char *at = spelled; (at = strchr(at, '.')) != NULL;) *at = '-';
    h = vote_find_name(hypotheses, slice_of_text(spelled));
    return h != PLAIN_NO_VOTE ? h : vote_find_side(hypotheses, vote_side_of(word));
}

uint32_t vote_named_in(const json_t *hypotheses, struct slice name) {
    unsigned named = 0;
    bool is_denied = false;
    if (json_array_size(hypotheses) != 2) return PLAIN_NO_VOTE;
    struct slice whole = heading_of_class(name).word;
    uint32_t h = whole.bytes > 1 ? vote_find_class(hypotheses, NULL, whole) : PLAIN_NO_VOTE;
    if (h != PLAIN_NO_VOTE) return h;
    while (name.bytes > 0) {
        struct slice word = scan_until(&name, " _-.");
        h = word.bytes > 1 && meaning_truth(word) < 0 ? vote_find_class(hypotheses, NULL, word) : PLAIN_NO_VOTE;
        is_denied |= scan_is(word, "not non no");
        if (h != PLAIN_NO_VOTE) named |= 1u << (h ^ is_denied);
    }
    return named == 1 || named == 2 ? named - 1 : PLAIN_NO_VOTE;
}

bool vote_may_be_of_a_run(const json_t *hypotheses, struct slice word) {
    return words_are(word, "ok|okay|success|failed|failure") && vote_find_name(hypotheses, word) == PLAIN_NO_VOTE;
}

/* 1 for a name that affirms, -1 for one that denies, else 0. */
static int vote_leaning(const json_t *hypotheses, uint32_t h) {
    struct slice name = vote_hypothesis(hypotheses, h);
    enum vote_side side = vote_side_of(name);
    if (side != SIDE_NONE) return side % 2 == 0 ? 1 : -1;
    if (words_occur(name, "not|non|no") || words_are(name, "0|-1|negative|neg|ham|legit|normal|healthy|absent"))
        return -1;
    return words_are(name, "1|positive|pos|spam|fraud*|toxic|anomaly|attack|malignant|present") ||
           words_name_threat(name);
}

bool vote_is_affirmative(const json_t *hypotheses, uint32_t hypothesis) {
    return vote_leaning(hypotheses, hypothesis) > vote_leaning(hypotheses, 1 - hypothesis);
}

bool vote_is_even(const json_t *hypotheses) {
    return json_array_size(hypotheses) <= 2 && !vote_is_affirmative(hypotheses, 1);
}

uint32_t vote_mapped(const json_t *hypotheses, const struct guide *guide, struct column column) {
    static const char *const words[] = {"1", "0", "true", "false"};
    if (json_array_size(hypotheses) != 2) return PLAIN_NO_VOTE;
    for (uint32_t i = 0; i < sizeof words / sizeof *words; i++) {
        struct slice word = slice_of_text(words[i]), meant = guide_map(guide, column, word);
        uint32_t h = meant.data != word.data ? vote_find(hypotheses, meant, PLAIN_NO_VOTE) : PLAIN_NO_VOTE;
        if (h != PLAIN_NO_VOTE) return h ^ (i % 2);
    }
    return PLAIN_NO_VOTE;
}

uint32_t vote_affirmed(const json_t *hypotheses, struct slice name, bool is_strict) {
    if (json_array_size(hypotheses) != 2) return PLAIN_NO_VOTE;
    while (scan_has(name, ".")) (void)scan_until(&name, ".");
    uint32_t h = vote_find_name(hypotheses, slice_of_text("1"));
    if (h != PLAIN_NO_VOTE) return vote_leaning(hypotheses, 1 - h) < 0 ? h : PLAIN_NO_VOTE;
    /* Beside "class_0", 1 is whatever else there is. */
    h = vote_find_name(hypotheses, slice_of_text("0"));
    if (h != PLAIN_NO_VOTE && words_occur(vote_hypothesis(hypotheses, 1 - h), "not")) return 1 - h;
    h = vote_find_class(hypotheses, NULL, name);
    if (h == PLAIN_NO_VOTE) h = vote_find_side(hypotheses, SIDE_YES);
    return h == PLAIN_NO_VOTE && !is_strict && vote_is_affirmative(hypotheses, 0) ? 0 : h;
}

/* Beside the hypotheses 1 and 2, or 1 and -1, a 0 is not "false". */
bool vote_is_numbered(const json_t *hypotheses) {
    for (uint32_t h = 0; h < json_array_size(hypotheses); h++)
        if (scan_only(vote_hypothesis(hypotheses, h), SCAN_DIGITS "-") &&
            meaning_truth(vote_hypothesis(hypotheses, h)) < 0)
            return true;
    return false;
}

/* What to advise for a class's number. Only yes and no have theirs: any other order would be a guess. */
static const char *vote_advised(const json_t *hypotheses, struct slice name) {
    char word[WORDS_BYTES_MAX + 1];
    vote_spell(heading_of_class(name).word, word);
    uint32_t yes = vote_affirmed(hypotheses, slice_of_text(""), true);
    uint32_t h =
        scan_is(slice_of_text(word), "0 1") ? vote_find(hypotheses, slice_of_text(word), yes) : PLAIN_NO_VOTE;
    return h != PLAIN_NO_VOTE ? (const char *)vote_hypothesis(hypotheses, h).data : "CLASS";
}

enum status vote_refuse(const json_t *hypotheses, const struct cell *cell, struct blame *ret_blame) {
    if (json_array_size(hypotheses) == 0)
        return advice_refuse(ret_blame, cell, STATUS_MISSING,
                             "is a word, but the question's hypotheses could not be fetched");
    if (scan_is(vote_whole(cell->value), "-1"))
        return advice_refuse(
            ret_blame, cell, STATUS_BAD_VALUE,
            "may be an abstention or a class; if it abstains, add --map=-1=abstain; if it is a class, it must be among the --hypotheses, as in 1,-1");
    struct names classes = {""};
    for (uint32_t h = 0; h < json_array_size(hypotheses); h++)
        (void)names_add(&classes, vote_hypothesis(hypotheses, h));
    (void)advice_refuse(ret_blame, cell, STATUS_BAD_VALUE, "is neither a probability nor one of the hypotheses");
    advice_add(ret_blame, " (%.160s); ", classes.text);
    double number;
    if (cell->role == COLUMN_VOTE && json_array_size(hypotheses) == 2 && score_read(cell->value, true, &number) &&
        number < 0 && number != floor(number))
        advice_add(ret_blame, "if these are logits, add --scores logits; or ");
    advice_add(ret_blame, "say what it means with ");
    advice_map(ret_blame, cell->column, cell->value, vote_advised(hypotheses, cell->value));
    advice_add(ret_blame, " (or abstain)");
    /* Without its label, a confidence would pass for the probability of one class. */
    return cell->role == COLUMN_VOTE ? STATUS_BAD_VALUE : advice_remedy(ret_blame, cell, STATUS_BAD_VALUE, NULL);
}

void vote_advise_order(const json_t *hypotheses, const struct slice *names, struct blame *blame) {
    advice_add(blame, "; say which class each is for, with");
    for (uint32_t h = 0; h < json_array_size(hypotheses); h++) {
        char place[16];
        (void)snprintf(place, sizeof place, "%u", h);
        advice_add(blame, " ");
        struct slice name = names != NULL ? names[h] : slice_of_text(place);
        advice_map(blame, (struct column){0}, name, vote_advised(hypotheses, name));
    }
}

uint32_t vote_find(const json_t *hypotheses, struct slice word, uint32_t affirmed) {
    double number;
    uint32_t h = vote_find_name(hypotheses, word);
    if (h == PLAIN_NO_VOTE) h = vote_find_side(hypotheses, vote_side_of(vote_bare(word)));
    if (h != PLAIN_NO_VOTE) return h;
    int truth = meaning_truth(vote_bare(word));
    /* Spreadsheets save TRUE and FALSE in their user's language. */
    if (words_are(word, "wahr|vrai|verdadero|verdadeiro|vero|waar")) truth = 1;
    if (words_are(word, "falsch|faux|falso|onwaar")) truth = 0;
    /* NumPy writes 2 as 2.000e+00. */
    if (truth < 0 && score_read(word, true, &number) && fabs(number) < INT16_MAX && number == (int)number) {
        char whole[16];
        (void)snprintf(whole, sizeof whole, "%d", (int)number);
        h = vote_find_name(hypotheses, slice_of_text(whole));
        truth = meaning_truth(slice_of_text(whole));
    }
    if (h != PLAIN_NO_VOTE || truth < 0 || affirmed == PLAIN_NO_VOTE || vote_is_numbered(hypotheses)) return h;
    return truth == 1 ? affirmed : 1 - affirmed;
}

bool vote_is_objection(const json_t *hypotheses, uint32_t hypothesis) {
    return vote_is_affirmative(hypotheses, 1 - hypothesis) || (hypothesis == 1 && vote_is_even(hypotheses));
}

double vote_level(struct slice word) {
    static const double levels[] = {0, 0.55, 0.6, 0.75, 0.75, 0.9, 0.95};
    return levels[1 + words_rank(word, "very low|low|medium|moderate|high|very high")];
}

bool vote_has_synonyms(const json_t *hypotheses) {
    for (enum vote_side side = SIDE_PASS; side < SIDE_NONE; side++)
        if (vote_find_side(hypotheses, side) != PLAIN_NO_VOTE) return true;
    return false;
}

bool vote_are_one_word(struct slice first, struct slice second) {
    char one[WORDS_BYTES_MAX + 1], other[WORDS_BYTES_MAX + 1];
    vote_spell(first, one);
    vote_spell(second, other);
    const bool are_words = (int8_t)one[0] >= 'a' && (int8_t)other[0] >= 'a' && meaning_truth(vote_bare(first)) < 0;
    return !are_words || strncmp(one, other, num_min_size(4, num_min_size(strlen(one), strlen(other)))) == 0;
}

bool vote_can_fail(const json_t *hypotheses) {
    return vote_find_side(hypotheses, SIDE_FAIL) < json_array_size(hypotheses);
}

bool vote_abstains(const json_t *hypotheses, struct slice word) {
    bool is_signed = vote_find_name(hypotheses, slice_of_text("-1")) < json_array_size(hypotheses);
    return meaning_abstains(word) || (is_signed && scan_is(vote_whole(word), "0"));
}

static int vote_compare_words(const void *a, const void *b) {
    const char *left = *(const char *const *)a, *right = *(const char *const *)b;
    return (*left == '-') != (*right == '-') ? (*left == '-') - (*right == '-') : strcmp(left, right);
}

json_t *vote_hypotheses_of(const json_t *words) {
    static const char *const pairs[][2] = {{"pass", "fail"}, {"yes", "no"}, {"malicious", "benign"}};
    unsigned used = 0;
    bool is_plain = json_array_size(words) > 0;
    for (uint32_t i = 0; i < json_array_size(words); i++) {
        struct slice word = vote_hypothesis(words, i);
        enum vote_side side = vote_side_of(vote_bare(word));
        used |= side != SIDE_NONE ? 1u << (side / 2) : 0;
        is_plain &= side != SIDE_NONE || meaning_truth(word) >= 0;
    }
    const char *const *pair = pairs[used & 1 ? 0 : used & 4 ? 2 : 1];
    return is_plain ? json_pack("[ss]", pair[0], pair[1]) : vote_sorted(words);
}

json_t *vote_sorted(const json_t *words) {
    const char *sorted[HYPOTHESES_MAX + 1];
    size_t count = json_array_size(words);
    CHECK(count <= HYPOTHESES_MAX + 1);
    for (size_t i = 0; i < count; i++) sorted[i] = json_string_value(json_array_get(words, i));
    if (count < 2) return NULL;
    json_t *hypotheses = json_array();
    qsort(sorted, count, sizeof sorted[0], vote_compare_words);
    for (size_t i = 0; i < count; i++) MUST(json_array_append_new(hypotheses, json_string(sorted[i])));
    return hypotheses;
}

/* With two hypotheses the member takes the logarithm. With more, the judge is equally likely to pick any wrong one. */
void vote_weigh(uint32_t hypotheses, uint32_t hypothesis, int64_t right, json_t *tell) {
    enum { NATS_SCALE = 9 };
    if (hypotheses <= 2) {
        MUST(json_object_set_new(tell, "probability",
                                 evidence_decimal(hypothesis == 0 ? right : VOTE_ONE - right, VOTE_SCALE)));
        return;
    }
    json_t *list = json_array();
    int64_t wrong = logarithm_ratio((uint128)(VOTE_ONE - right), (uint128)right * (hypotheses - 1));
    for (uint32_t h = 0; h < hypotheses; h++)
        MUST(json_array_append_new(list, evidence_decimal(h == hypothesis ? 0 : wrong, NATS_SCALE)));
    MUST(json_object_set_new(tell, "loglik", list));
}

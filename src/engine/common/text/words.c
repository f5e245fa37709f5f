/* Words (text/words.h). */
#include "text/words.h"

#include <stdatomic.h>

#include "base/check.h"
#include "text/scan.h"

void words_spell(struct slice word, char ret_word[WORDS_BYTES_MAX + 1]) {
    size_t bytes = word.bytes <= WORDS_BYTES_MAX ? word.bytes : 0;
    for (size_t i = 0; i < bytes; i++) {
        char letter = (char)word.data[i];
        if (letter >= 'A' && letter <= 'Z') letter = (char)(letter | 0x20);
        ret_word[i] = letter == ' ' || letter == '_' ? '-' : letter;
    }
    ret_word[bytes] = '\0';
}

/* Phrases. */

static bool words_is_upper(uint8_t byte) { return byte >= 'A' && byte <= 'Z'; }
static bool words_is_lower(uint8_t byte) { return byte >= 'a' && byte <= 'z'; }
static uint8_t words_lower(uint8_t byte) { return words_is_upper(byte) ? byte | 0x20 : byte; }

static bool words_is_part(uint8_t byte) {
    return words_is_lower(words_lower(byte)) || (byte >= '0' && byte <= '9') || byte >= 0x80;
}

/* Whether no word goes on from before `at` to it. "sourceIPAddress" has three. */
static bool words_break_at(struct slice text, size_t at) {
    if (at == 0 || at == text.bytes || !words_is_part(text.data[at - 1]) || !words_is_part(text.data[at]))
        return true;
    if (!words_is_upper(text.data[at])) return false;
    return !words_is_upper(text.data[at - 1]) || (at + 2 < text.bytes && words_is_lower(text.data[at + 1]));
}

/* Where the phrase ends if it begins at `at`; 0 if it doesn't. */
static size_t words_match(struct slice text, size_t at, const char *phrase) {
    for (; *phrase != '|' && *phrase != '\0'; phrase++) {
        if (*phrase == ' ' || *phrase == '*') {
            while (at < text.bytes && words_is_part(text.data[at]) == (*phrase == '*')) at++;
        } else if (at == text.bytes || words_lower(text.data[at++]) != (uint8_t)*phrase) {
            return 0;
        }
    }
    return words_break_at(text, at) ? at : 0;
}

/* Every cell of a table meets many lists of phrases, so each list is sorted by initial once, and found again by its address. */

enum { WORDS_LISTS_MAX = 512, WORDS_PHRASES_MAX = 127, WORDS_INITIALS = 64 };

/* Phrases are numbered from 1, and 0 is none. */
struct words_index {
    const char *_Atomic phrases; /* set last, so that other threads can read the rest without a lock */
    atomic_bool is_taken;        /* by one thread; another goes on to the next index meanwhile */
    uint8_t first[WORDS_INITIALS];
    uint8_t next[WORDS_PHRASES_MAX + 1];
    uint16_t at[WORDS_PHRASES_MAX + 1];
};

static void words_sort(const char *phrases, struct words_index *index) {
    uint8_t count = 0;
    for (size_t at = 0; phrases[at] != '\0'; at++) {
        if (at > 0 && phrases[at - 1] != '|') continue;
        CHECK(count < WORDS_PHRASES_MAX && at <= UINT16_MAX);
        index->at[++count] = (uint16_t)at;
    }
    for (; count > 0; count--) {
        uint8_t *first = &index->first[(uint8_t)phrases[index->at[count]] % WORDS_INITIALS];
        index->next[count] = *first;
        *first = count;
    }
    index->phrases = phrases;
}

static const struct words_index *words_index_of(const char *phrases) {
    static struct words_index indexes[WORDS_LISTS_MAX];
    const size_t home = (size_t)((uintptr_t)phrases * UINT64_C(0x9e3779b97f4a7c15) >> 32);
    for (size_t tries = 0;; tries++) {
        struct words_index *index = &indexes[(home + tries) % WORDS_LISTS_MAX];
        CHECK(phrases != NULL && tries < WORDS_LISTS_MAX);
        if (index->phrases == NULL && !atomic_exchange(&index->is_taken, true)) words_sort(phrases, index);
        if (index->phrases == phrases) return index;
    }
}

struct slice words_find(struct slice text, const char *phrases) {
    const struct words_index *index = words_index_of(phrases);
    for (size_t at = 0; at < text.bytes; at++) {
        uint8_t phrase = index->first[words_lower(text.data[at]) % WORDS_INITIALS];
        if (phrase == 0 || !words_is_part(text.data[at]) || !words_break_at(text, at)) continue;
        for (; phrase > 0; phrase = index->next[phrase]) {
            size_t to = words_match(text, at, phrases + index->at[phrase]);
            if (to > 0) return slice_of(text.data + at, to - at);
        }
    }
    return slice_of(NULL, 0);
}

int words_rank(struct slice text, const char *phrases) {
    text = scan_trim(text);
    if (text.bytes == 0) return -1;
    const struct words_index *index = words_index_of(phrases);
    for (uint8_t phrase = index->first[words_lower(text.data[0]) % WORDS_INITIALS]; phrase > 0;
         phrase = index->next[phrase])
        if (words_match(text, 0, phrases + index->at[phrase]) == text.bytes) return phrase - 1;
    return -1;
}

/* Verdicts. */

static bool words_include(struct slice word, const char *const *words) {
    char spelled[WORDS_BYTES_MAX + 1];
    words_spell(word, spelled);
    while (*words != NULL && strcmp(spelled, *words) != 0) words++;
    return *words != NULL;
}

bool words_say_benign(struct slice word) {
    static const char *const words[] = {
        "benign",      "harmless",      "false-positive", "falsepositive", "known-good",  "goodware",
        "clean",       "legitimate",    "safe",           "whitelist",     "whitelisted", "allowlist",
        "allowlisted", "not-malicious", "non-malicious",  "nonmalicious",  NULL};
    return words_include(word, words);
}

bool words_say_malicious(struct slice word) {
    static const char *const words[] = {"malicious-activity", "malicious", "compromised", "malware", NULL};
    return words_include(word, words);
}

bool words_name_threat(struct slice word) {
    static const char *const words[] = {"hostile", "phishing", "threat", "dangerous", "suspicious", NULL};
    return words_say_malicious(word) || words_include(word, words);
}

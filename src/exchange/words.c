/* Words (exchange/words.h). */
#include "exchange/words.h"

#include "exchange/scan.h"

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
static size_t words_match(struct slice text, size_t at, const char *phrase, const char *end) {
    for (; phrase < end; phrase++) {
        if (*phrase == ' ' || *phrase == '*') {
            while (at < text.bytes && words_is_part(text.data[at]) == (*phrase == '*')) at++;
        } else if (at == text.bytes || words_lower(text.data[at++]) != (uint8_t)*phrase) {
            return 0;
        }
    }
    return words_break_at(text, at) ? at : 0;
}

/* Every cell of a table comes here, so the beginnings of words are found once for all phrases. */
struct slice words_find(struct slice text, const char *phrases) {
    enum { STARTS_MAX = 64 };
    size_t starts[STARTS_MAX];
    for (size_t at = 0; at < text.bytes;) {
        size_t count = 0, found = 0;
        for (; at < text.bytes && count < STARTS_MAX; at++)
            if (words_is_part(text.data[at]) && words_break_at(text, at)) starts[count++] = at;
        for (const char *phrase = phrases, *end; count > 0 && *phrase != '\0'; phrase = end + (*end == '|')) {
            end = strchrnul(phrase, '|');
            for (size_t i = 0; i < count; i++) {
                size_t to = words_match(text, starts[i], phrase, end);
                if (to == 0) continue;
                found = to;
                count = i;
            }
        }
        if (found > 0) return slice_of(text.data + starts[count], found - starts[count]);
    }
    return slice_of(NULL, 0);
}

int words_rank(struct slice text, const char *phrases) {
    text = scan_trim(text);
    for (int rank = 0; text.bytes > 0 && *phrases != '\0'; rank++) {
        const char *end = strchrnul(phrases, '|');
        if (words_match(text, 0, phrases, end) == text.bytes) return rank;
        phrases = end + (*end == '|');
    }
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

/* Words (exchange/words.h). */
#include "exchange/words.h"

void words_spell(struct slice word, char ret_word[WORDS_BYTES_MAX + 1]) {
    size_t bytes = word.bytes <= WORDS_BYTES_MAX ? word.bytes : 0;
    for (size_t i = 0; i < bytes; i++) {
        char letter = (char)word.data[i];
        if (letter >= 'A' && letter <= 'Z') letter = (char)(letter | 0x20);
        ret_word[i] = letter == ' ' || letter == '_' ? '-' : letter;
    }
    ret_word[bytes] = '\0';
}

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

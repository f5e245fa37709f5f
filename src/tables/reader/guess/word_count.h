/* Counts how often words occur, in a JSON object whose keys are the words. */
#ifndef READER_WORD_COUNT_H
#define READER_WORD_COUNT_H

#include <jansson.h>
#include <stdint.h>

static inline uint64_t word_count(const json_t *counts, const char *word) {
    return (uint64_t)json_integer_value(json_object_get(counts, word));
}

/* Does nothing if `counts` or `word` is NULL. */
static inline void word_count_add(json_t *counts, const char *word, uint64_t times) {
    const uint64_t count = word_count(counts, word) + times;
    (void)json_object_set_new(counts, word, json_integer((json_int_t)count));
}

#endif

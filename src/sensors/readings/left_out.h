/* Counts the values that are no evidence, by their reason, with an example of each. */
#ifndef READINGS_LEFT_OUT_H
#define READINGS_LEFT_OUT_H

#include <stdint.h>

enum { LEFT_OUT_REASONS_MAX = 24, LEFT_OUT_EXAMPLE_BYTES = 900, LEFT_OUT_SENTENCE_BYTES = 1400 };

struct left_out {
    const char *why; /* a static clause */
    uint64_t count, told;
    char example[LEFT_OUT_EXAMPLE_BYTES];
};

/* All zeros is empty. */
struct left_outs {
    uint32_t count;
    struct left_out reasons[LEFT_OUT_REASONS_MAX];
};

/* The example is that of the first that has not been told. */
void left_outs_add(struct left_outs *all, const char *why, uint64_t count, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Gives a sentence for each reason whose count has grown so many times since it was last told. 1 tells all news. */
void left_outs_tell(struct left_outs *all, uint64_t factor, void (*note)(void *context, char *sentence),
                    void *context);

#endif

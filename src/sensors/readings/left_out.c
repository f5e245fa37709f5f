#include "readings/left_out.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/check.h"

void left_outs_add(struct left_outs *all, const char *why, uint64_t count, const char *format, ...) {
    struct left_out *own = all->reasons;
    if (count == 0) return;
    while (own < all->reasons + all->count && own->why != why) own++;
    CHECK(own < all->reasons + LEFT_OUT_REASONS_MAX);
    all->count += own == all->reasons + all->count;
    own->why = why;
    if (own->count == own->told) {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(own->example, sizeof own->example, format, arguments);
        va_end(arguments);
    }
    own->count += count;
}

void left_outs_tell(struct left_outs *all, uint64_t factor, void (*note)(void *context, char *sentence),
                    void *context) {
    char sentence[LEFT_OUT_SENTENCE_BYTES];
    for (struct left_out *it = all->reasons; it < all->reasons + all->count; it++) {
        if (it->count == it->told || it->count < factor * it->told) continue;
        (void)snprintf(sentence, sizeof sentence, "left out %" PRIu64 " value%s%s, %s%s: %s", it->count,
                       it->count == 1 ? "" : "s", it->told > 0 ? " so far" : "", it->count == 1 ? "" : "such as ",
                       it->example, it->why);
        it->told = it->count;
        note(context, sentence);
    }
}

#include "belief/promise_words.h"

#include "base/check.h"
#include "belief/trimmed.h"

static void promise_put_liars(struct writer *writer, uint32_t members) {
    uint32_t liars = quorum_minority(members);
    if (liars == 0) {
        writer_put_text(writer, ", if no member lies.");
        return;
    }
    writer_put_text(writer, ", even if ");
    writer_put_decimal(writer, liars);
    writer_put_text(writer, " of ");
    writer_put_decimal(writer, members);
    writer_put_text(writer, liars == 1 ? " members lies." : " members lie.");
}

const char *promise_sentence(const struct record_belief *belief, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]) {
    struct writer writer = writer_of(buffer, PROMISE_SENTENCE_BYTES);
    uint32_t one_in = trimmed_one_in(belief->terms.decide_at);
    if (one_in == 1) {
        writer_put_text(&writer, "Its decide-at is so low that a verdict may be wrong more often than right.");
    } else {
        writer_put_text(&writer, belief->status == QUESTION_DECIDED ? "Wrong" : "A verdict would be wrong");
        writer_put_text(&writer, " at most 1 time in ");
        writer_put_decimal(&writer, one_in);
        promise_put_liars(&writer, members);
    }
    writer_put_u8(&writer, 0);
    CHECK(writer_status(&writer) == STATUS_OK);
    return buffer;
}

const char *promise_assumption(enum question_mode mode) {
    return mode == MODE_INDEPENDENT
               ? "This assumes that honest members report true likelihoods of independent evidence."
               : "This assumes that honest members report true likelihoods; their evidence may overlap.";
}

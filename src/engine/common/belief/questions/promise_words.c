#include "belief/questions/promise_words.h"

#include "base/check.h"
#include "belief/questions/trimmed.h"

/* The public struct has a fixed room for the sentence, so beside the longest numbers it goes without the noun. */
static void promise_put_liars(struct writer *writer, uint32_t members) {
    uint32_t liars = members > 0 ? quorum_minority(members) : 0;
    if (liars == 0) {
        writer_put_text(writer, members > 0 ? ", if no member lies." : ", if fewer than a third lie.");
        return;
    }
    writer_put_text(writer, ", even if ");
    writer_put_decimal(writer, liars);
    writer_put_text(writer, " of ");
    writer_put_decimal(writer, members);
    const char *noun = " members", *verb = liars == 1 ? " lies." : " lie.";
    if (writer->bytes + strlen(noun) + strlen(verb) < writer->capacity) writer_put_text(writer, noun);
    writer_put_text(writer, verb);
}

static const char *promise_spell(const char *start, uint32_t one_in, uint32_t members,
                                 char buffer[PROMISE_SENTENCE_BYTES]) {
    struct writer writer = writer_of(buffer, PROMISE_SENTENCE_BYTES);
    if (one_in == 1) {
        writer_put_text(&writer, "Its decide-at is so low that a verdict may be wrong more often than right.");
    } else {
        writer_put_text(&writer, start);
        writer_put_decimal(&writer, one_in);
        writer_put_text(&writer, " gets a wrong verdict");
        promise_put_liars(&writer, members);
    }
    writer_put_u8(&writer, 0);
    CHECK(writer_status(&writer) == STATUS_OK);
    return buffer;
}

const char *promise_sentence(const struct record_belief *belief, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]) {
    return promise_spell(PROMISE_CONDITION ", at most 1 question in ", trimmed_one_in(belief->terms.decide_at),
                         members, buffer);
}

const char *promise_of_cases(uint32_t one_in, bool is_by_class, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]) {
    return promise_spell(is_by_class ? "In each true class, at most 1 case in " : "At most 1 case in ", one_in,
                         members, buffer);
}

const char *promise_assumption(enum question_mode mode) {
    return mode == MODE_INDEPENDENT
               ? "This assumes that honest members report true likelihoods. One member's reports are added up as independent, and so are different members' totals."
               : "This assumes that honest members report true likelihoods. One member's reports are added up as independent; different members may share evidence.";
}

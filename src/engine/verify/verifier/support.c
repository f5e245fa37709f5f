#include "verifier/support.h"

#include "base/bytes.h"
#include "base/check.h"

const char *support_sentence(uint32_t support, char buffer[SUPPORT_SENTENCE_BYTES]) {
    if (support == 0) return "The reports are not enough to reach a verdict.";
    if (support == 1) return "The lead may be too small if one member's reports are thrown out.";
    if (support == 2) return "The lead is enough even if any one member's reports are thrown out.";
    struct writer writer = writer_of(buffer, SUPPORT_SENTENCE_BYTES);
    writer_put_text(&writer, "The lead is enough even if any ");
    writer_put_decimal(&writer, support - 1);
    writer_put_text(&writer, " members' reports are thrown out.");
    writer_put_u8(&writer, 0);
    CHECK(writer_status(&writer) == STATUS_OK);
    return buffer;
}

const char *support_liars_clause(uint32_t withstands, uint32_t members, char buffer[SUPPORT_SENTENCE_BYTES]) {
    bool is_safe = withstands > 0 && withstands >= (members - 1) / 3;
    uint32_t liars = is_safe ? withstands : withstands + 1;
    struct writer writer = writer_of(buffer, SUPPORT_SENTENCE_BYTES);
    writer_put_decimal(&writer, liars);
    writer_put_text(&writer, liars == 1 ? " liar " : " liars ");
    writer_put_text(&writer, is_safe ? "can add nothing" : "could add anything");
    writer_put_u8(&writer, 0);
    CHECK(writer_status(&writer) == STATUS_OK);
    return buffer;
}

const char *support_small_group(uint32_t members) {
    switch (members) {
    case 1: return "One member decides alone: all of this is its word, and stands still while it is down.";
    case 2:
        return "Both members must sign: neither can forge a certificate, but the list freezes while either is down.";
    case 3:
        return "All three members must sign: no two can forge a certificate, but the list freezes while any is down.";
    default: return NULL;
    }
}

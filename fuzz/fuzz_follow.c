/* Fuzz target: a mirror's head that is accepted is written again byte for byte. Any other input is a genesis, after two bytes for
 * its length, and a follower's journal. Whatever that holds, the copy stays a list that verifies, and writes deltas that lead to it. */
#include "follow/head.h"
#include "follow/journal.h"
#include "fuzz_wire.h"

static void fuzz_follow_check(struct verified_copy *copy, const struct copy_trust *trust) {
    struct verified_copy *again = copy_new(trust);
    size_t bytes;
    char *whole = copy_certificate(copy, &bytes);
    require(copy_take(again, slice_of(whole, bytes), 0).verdict == COPY_NEWER);
    require(copy_facts(again)->height == copy_facts(copy)->height);
    const struct slice subjects[] = {slice_of_text("a.example"), slice_of_text("none.example")};
    char *delta = copy_delta(copy, copy_facts(copy), subjects, 2, &bytes);
    require(copy_take(again, slice_of(delta, bytes), 0).verdict == COPY_NO_NEWER);
    free(delta);
    free(whole);
    copy_free(again);
}

static void fuzz_follow_journal(struct slice input) {
    static struct genesis genesis;
    struct reader reader = reader_of(input);
    struct slice encoded;
    uint16_t bytes;
    if (reader_u16(&reader, &bytes) != STATUS_OK || reader_take(&reader, bytes, &encoded) != STATUS_OK) return;
    if (genesis_read(encoded, &genesis) != STATUS_OK) return;
    const struct copy_trust trust = {&genesis, NULL, slice_of_text("threats")};
    struct verified_copy *copy = copy_new(&trust);
    require(journal_replay(copy, slice_of(reader.data, reader.bytes)) <= reader.bytes);
    if (copy_facts(copy)->height > 0) fuzz_follow_check(copy, &trust);
    copy_free(copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    const struct slice input = slice_of(data, bytes);
    struct mirror_head head;
    if (mirror_head_read(input, &head) != STATUS_OK) {
        fuzz_follow_journal(input);
        return 0;
    }
    struct writer writer = writer_for(bytes);
    mirror_head_put(&writer, &head);
    require_same(&writer, input);
    return 0;
}

/* Fuzz target: whatever verifies about a topic is true of the state that the seeds were signed for. They come from
 * tests/oracle/topics.py, whose group has the sample keys. Its only list has "a" and "b" as malicious and "c" as
 * disputed. In a second state it has covers: all below "c.example" is listed, but for "ok.c.example". */
#include "../tests/unit/engine/wire/sample.h"
#include "fuzz_wire.h"
#include "verifier/verify.h"

static void fuzz_claim_genesis(struct genesis *genesis) {
    static const char *const names[] = {"north", "east", "south", "west"};
    uint8_t secret[SECRET_BYTES];
    *genesis = (struct genesis){.name = "lookouts",
                                .created_us = UINT64_C(1704067200000000),
                                .threshold = {3, 4},
                                .members = 4,
                                .state_bytes_max = 1 << 30,
                                .rules = 5};
    for (uint32_t i = 0; i < genesis->members; i++) {
        memcpy(genesis->member_names[i], names[i], strlen(names[i]) + 1);
        sample_key(i, secret, genesis->keys[i]);
    }
}

static bool fuzz_claim_ends_with(struct slice text, const char *end) {
    size_t bytes = strlen(end);
    return text.bytes >= bytes && memcmp(text.data + text.bytes - bytes, end, bytes) == 0;
}

static void fuzz_claim_check_covers(const struct verify_result *result) {
    static const char cover[] = "entry c.example\t0\t2\tdecided\tby=4\tbelow=decided,2,3\n";
    struct cover_key key;
    require(record_topic_has_covers(&result->topic) && verify_withstands(result) == 2);
    if (result->claim == CLAIM_LIST)
        require(result->tally.free == 1 &&
                memmem(result->entries.data, result->entries.bytes, cover, sizeof cover - 1) != NULL);
    if (result->claim == CLAIM_SUBJECT) require(verify_witnesses(result) <= 4);
    if (result->claim != CLAIM_ABSENCE || cover_key_of(result->subject, &key) != COVER_NAME) return;
    require(!slice_equal(result->subject, slice_of_text("c.example")));
    require(!fuzz_claim_ends_with(result->subject, ".c.example") ||
            slice_equal(result->subject, slice_of_text("ok.c.example")));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const char list[] = "entry c\t0\t2\tdisputed\nentry b\t0\t2\tdecided\nentry a\t0\t3\tdecided\n";
    static const struct verify_policy policy = {.wanted = WANTED_ANY};
    static uint8_t scratch[CERTIFICATE_BYTES_MAX];
    static struct genesis genesis;
    struct verify_result result;
    enum verify_step step;
    if (genesis.members == 0) fuzz_claim_genesis(&genesis);
    if (verify_certificate(slice_of(data, bytes), &genesis, &policy, scratch, sizeof scratch, &result, &step) !=
        STATUS_OK)
        return 0;
    if (result.topic.witnesses > 0) {
        fuzz_claim_check_covers(&result);
        return 0;
    }
    bool has_entry = result.subject.bytes == 1 && strchr("abc", result.subject.data[0]) != NULL;
    require(result.has_topic && slice_equal(result.topic_name, slice_of_text(TOPIC_THREATS)));
    require(has_entry == (result.claim == CLAIM_SUBJECT) && result.belief.top == 0);
    require(slice_equal(result.entries, slice_of_text(result.claim == CLAIM_LIST ? list : "")));
    return 0;
}

#include "replica/question_draw.h"

#include "base/check.h"
#include "crypto/ed25519.h"
#include "crypto/secret.h"
#include "machine/questions/track_reads.h"
#include "machine/topic_reads.h"
#include "replica/state.h"

/* The questions of one topic that a tick looks at, the ones in flight included. */
enum { QUESTION_DRAW_STEP = 8192 };

/* A signature is deterministic, and this one is shown to nobody. */
enum status replica_draw_secret(const struct replica *r, struct hash *ret_secret) {
    static const char purpose[] = "credimus/question-draw/1";
    uint8_t message[sizeof purpose - 1 + HASH_BYTES], signature[SIGNATURE_BYTES];
    if (r->signer == NULL) return STATUS_NOT_ALLOWED;
    memcpy(message, purpose, sizeof purpose - 1);
    memcpy(message + sizeof purpose - 1, r->chain.bytes, HASH_BYTES);
    ed25519_sign(r->signer, slice_of(message, sizeof message), signature);
    sha256_of(slice_of(signature, sizeof signature), ret_secret);
    crypto_wipe(signature, sizeof signature);
    return STATUS_OK;
}

bool question_draw_takes(const struct hash *secret, const struct question_id *id, uint32_t check_one_in) {
    struct sha256 sha;
    struct hash hash;
    uint64_t lot;
    sha256_begin(&sha);
    sha256_add(&sha, secret->bytes, HASH_BYTES);
    sha256_add(&sha, id->bytes, QUESTION_ID_BYTES);
    sha256_end(&sha, &hash);
    struct reader reader = reader_of(slice_of(hash.bytes, HASH_BYTES));
    MUST(reader_u64(&reader, &lot));
    return lot % check_one_in == 0;
}

/* An item that is in flight already is refused. */
static void question_draw_publish(struct replica *r, const struct record_topic *topic) {
    struct waiting_question one = {.link = 0};
    struct hash secret;
    for (uint32_t i = 0; i < QUESTION_DRAW_STEP && machine_waiting_next(r->machine, topic->name, true, &one); i++) {
        uint8_t bytes[2 * QUESTION_ID_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        uint64_t seq;
        uint32_t index;
        if (i == 0) MUST(replica_draw_secret(r, &secret));
        const bool is_taken = question_draw_takes(&secret, &one.id, topic->terms.track.check_one_in);
        item_put(&writer,
                 &(struct item){.kind = ITEM_TRUTH,
                                .truth = {.question = one.id, .value = is_taken ? TRUTH_DRAWN : TRUTH_PASSED_OVER}});
        CHECK(writer_status(&writer) == STATUS_OK);
        const enum status status = replica_submit(r, r->now, writer_slice(&writer), slice_of(NULL, 0), &seq, &index);
        if (status != STATUS_OK && status != STATUS_DUPLICATE) break;
    }
    crypto_wipe(&secret, sizeof secret);
}

void replica_draw_questions(struct replica *r) {
    if (r->signer == NULL || !replica_may_write(r)) return;
    const struct slice self = slice_of_text(machine_roster(r->machine)->names[r->self]);
    for (struct machine_topic topic = {0}; machine_topic_next(r->machine, topic.record.name, &topic);)
        if (topic_is_tracked(&topic.record.terms) && slice_equal(track_lone_checker(&topic.record.terms.track), self))
            question_draw_publish(r, &topic.record);
}

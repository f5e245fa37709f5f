/* This member's secret ballots (docs/trust/protocol.md 5, "Rounds").
 *
 * Nothing about them is stored. The salt follows from the key and the question, and the vote is found again by trying each
 * against the commitment in the state. So they are opened after any restart or restore, as long as the key is the same.
 *
 * Invariant: a salt leaves only after a final block has closed the voting. */
#include "base/check.h"
#include "crypto/ed25519.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "replica/state.h"
#include "wire/juries/round.h"

/* Each costs a signature. */
enum { BALLOTS_PER_TURN = 256 };

/* Half of a hash, as hexadecimal text. */
enum { BALLOT_SALT_BYTES = HASH_BYTES };

/* A signature is deterministic, and this one is shown to nobody. The chain is left out, so that a successor's members can
 * open what its predecessor's committed to. */
static struct slice ballots_salt(const struct replica *r, const struct question_id *question,
                                 char ret_salt[BALLOT_SALT_BYTES + 1]) {
    uint8_t message[64], signature[SIGNATURE_BYTES];
    struct writer writer = writer_of(message, sizeof message);
    struct hash hash;
    writer_put_text(&writer, "credimus/ballot-salt/1");
    writer_put(&writer, question->bytes, QUESTION_ID_BYTES);
    ed25519_sign(r->signer, writer_slice(&writer), signature);
    sha256_of(slice_of(signature, sizeof signature), &hash);
    bytes_to_hex(hash.bytes, BALLOT_SALT_BYTES / 2, ret_salt);
    crypto_wipe(signature, sizeof signature);
    crypto_wipe(&hash, sizeof hash);
    return slice_of(ret_salt, BALLOT_SALT_BYTES);
}

enum status replica_hide_vote(const struct replica *r, struct item_tell *tell) {
    char salt[BALLOT_SALT_BYTES + 1];
    if (r->signer == NULL) return STATUS_NOT_ALLOWED;
    tell->content =
        ballot_commitment(r->self, &tell->question, tell->loglik[0], ballots_salt(r, &tell->question, salt));
    crypto_wipe(salt, sizeof salt);
    tell->has_content = true;
    tell->observation = slice_of_text(ROUND_COMMITMENT);
    tell->loglik[0] = BALLOT_ABSTAINS;
    return STATUS_OK;
}

/* False if it has to be tried again. Every other refusal means that this member has nothing to open. */
static bool ballots_open(struct replica *r, const struct question_id *question) {
    char salt[BALLOT_SALT_BYTES + 1];
    uint8_t bytes[2 * BALLOT_SALT_BYTES + QUESTION_ID_BYTES];
    struct item item = {.kind = ITEM_TELL, .tell = {.question = *question, .is_value = true, .loglik_count = 1}};
    enum status status = STATUS_WRONG_OPENING;
    item.tell.observation = ballots_salt(r, question, salt);
    for (int64_t vote = BALLOT_ABSTAINS; vote < JURY_HYPOTHESES_MAX && status == STATUS_WRONG_OPENING; vote++) {
        struct writer writer = writer_of(bytes, sizeof bytes);
        uint64_t seq;
        uint32_t index;
        item.tell.loglik[0] = vote;
        item_put(&writer, &item);
        CHECK(writer_status(&writer) == STATUS_OK);
        status = replica_submit(r, r->now, writer_slice(&writer), slice_of(NULL, 0), &seq, &index);
    }
    return status != STATUS_BUSY;
}

void replica_open_ballots(struct replica *r) {
    if (r->restoring || r->queue_count > 0 || !replica_may_write(r)) return;
    for (uint32_t i = 0; i < BALLOTS_PER_TURN; i++) {
        struct hash place = r->opened;
        struct question_id question;
        if (!machine_opening_next(r->machine, &place, &question) || !ballots_open(r, &question)) return;
        r->opened = place;
    }
}
